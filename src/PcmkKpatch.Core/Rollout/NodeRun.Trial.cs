namespace PcmkKpatch.Core.Rollout;

/// <summary>
/// The trial under load (law 12), on the node that waits for it. If its drain moves services to the patched node, it
/// waits drained and unpatched, ready to take them back. If not, it waits before its drain, and then passes the gate
/// again. <see cref="TrialWatch"/> is the other side.
/// </summary>
public sealed partial class NodeRun
{
    // The patched node runs your health_check before it answers.
    private static readonly TimeSpan s_answerTimeout = TimeSpan.FromMinutes(2);

    // The gate is open. Null if the drain may begin.
    private StepResult? WaitBeforeDrain(Run run, ClusterView view)
    {
        var planned = PlanTrial(run, view, () => ports.Forecast.Drain(run.Node));
        if (planned != run.Trial)
            return StepResult.AtOnce(run with { Trial = planned });
        return planned is { Step: TrialStep.Watched, IsDrained: false } ? GoTo(run, Phase.Trial) : null;
    }

    // The services may be elsewhere than the forecast said. Null if the kernel may be changed.
    private StepResult? WaitAfterDrain(Run run, ClusterView view)
    {
        if (run.Trial is { Step: TrialStep.Watched } expected && CountFailures(expected, view) > expected.FailCount
            && expected.Services.Except(TrialPlanner.FindLoad(view, expected.Node)).Any())
            return Fail(run, Ending.OfTrial(expected, $"could not start {string.Join(", ", expected.Services)}"));
        run = run with { Trial = PlanTrial(run, view, () => null) };
        return run.Trial is { Step: not TrialStep.Passed } trial
            ? GoTo(run with { Trial = trial with { IsDrained = true } }, Phase.Trial)
            : null;
    }

    // Returns the trial of the run itself, unless another one is needed now.
    private Trial? PlanTrial(Run run, ClusterView view, Func<Forecast?> readDrain)
    {
        if (run.Rehearsal is not null || run.IsByHand || TrialSubject.Of(run.NewKernel, run.Patch) is not { } wanted)
            return null;
        var planner = new TrialPlanner(view, ports.Trials.ReadHistories());
        var passed = run.Trial is { Step: TrialStep.Passed } ? run.Trial : null;
        if (planner.FindSubject(run.Node, wanted, run.NewKernel is not null) is not { } subject)
            return passed;
        var underLoad = run.Policy.HasTrials(run.NewKernel is not null) && planner.FindPassed(subject) is null
            ? planner.Plan(run.Node, subject, readDrain())
            : null;
        if (passed?.Subject == subject && (passed.IsTried || underLoad is null))
            return passed;
        if ((underLoad ?? planner.PlanSoak(run.Node, subject)) is not { } planned)
            return null;
        if (run.Trial is { Step: TrialStep.Watched } same && (same.Node, same.Subject) == (planned.Node, subject))
            return same.IsDrained == planned.IsDrained ? same : same with { IsDrained = planned.IsDrained };
        var step = TrialPlanner.CanAnswer(view, planned.Node) ? TrialStep.Asked : TrialStep.Watched;
        return planned with { Step = step, Since = Now.Uptime, FailCount = CountFailures(planned, view) };
    }

    // No service moves before the patched node is on probation, and watches its kernel. The gate is asked again then.
    private StepResult WaitAtGate(Run run, Trial trial)
    {
        if (ports.Cluster.Read(asksDc: false).Node(trial.Node) is not { IsLost: false })
            return Fail(run, Verdict.Refused, $"{trial.Node} was lost before its trial under load");
        var step = ContinueTrial(run, view: null);
        return step.Run is { Phase: Phase.Gate, Trial.Step: TrialStep.Watched } watched
            ? GoTo(watched, Phase.Gate)
            : step;
    }

    private StepResult WaitForTrial(Run run)
    {
        if (Stops.FindInAnyPhase(run) is { } stop)
            return Fail(run, stop);
        var view = Stops.ReadWhileWaiting(run);
        return Stops.FindInTrial(run, view) is { } end ? Fail(run, end) : ContinueTrial(run, view);
    }

    // The view is only needed after the patched node has answered for the first time.
    private StepResult ContinueTrial(Run run, ClusterView? view)
    {
        var trial = run.Trial!;
        var answer = Ask(run, trial);
        if (answer?.Problem is { } problem)
        {
            var failure = Ending.OfTrial(trial, "became unhealthy");
            return Fail(run, failure with { Reason = $"{failure.Reason}: {problem}" });
        }

        if (answer is not null && (!answer.HasSubject || (trial.Boot.Length > 0 && answer.Boot != trial.Boot)))
            return Fail(run, Verdict.Refused, $"{trial.Node} has rebooted, or does not have {trial.Subject} any more");
        var isAnswered = answer?.Id == IdOf(trial);
        return trial.Step switch
        {
            TrialStep.Asked when isAnswered => AtStep(run, trial with { Boot = answer!.Boot }, TrialStep.Watched),
            TrialStep.Asked => WaitForAnswer(run, trial),
            TrialStep.Watched => BeginToCarry(run, trial, view!),
            TrialStep.Carrying => Carry(run, trial, view!),
            _ => isAnswered || HasSurvivedSilently(trial) ? EndTrial(run, Passed(trial)) : WaitForAnswer(run, trial),
        };
    }

    // Each step that waits for an answer has a new question. Returns the last answer to this run, if there is one.
    private TrialAnswer? Ask(Run run, Trial trial)
    {
        var messages = ports.Trials.ReadMessages();
        var asked = messages.GetValueOrDefault(run.Node, "");
        var question = new TrialQuestion(run.Id, IdOf(trial), trial.Node, trial.Subject).Text;
        var isNew = trial.Step is TrialStep.Asked or TrialStep.Carried && asked != question;
        // An attribute daemon that is restarted may forget it.
        if (isNew || asked.Length == 0)
            ports.Trials.Send(question);
        return TrialAnswer.Parse(messages.GetValueOrDefault(trial.Node, "")) is { } answer && answer.Run == run.Id
            ? answer
            : null;
    }

    private static string IdOf(Trial trial) => trial.Since.Ticks.ToString();

    private StepResult AtStep(Run run, Trial trial, TrialStep step) =>
        StepResult.AtOnce(run with { Trial = trial with { Step = step, Since = Now.Uptime } });

    private static Trial Passed(Trial trial) => trial with { Step = TrialStep.Passed };

    private StepResult WaitForAnswer(Run run, Trial trial)
    {
        var waited = Now.Uptime - trial.Since;
        if (waited <= FindStepLimit(run, trial))
        {
            var what = trial.Step == TrialStep.Asked ? "is ready for" : "is healthy after";
            var message = $"waiting until {trial.Node} answers that it {what} its trial under load";
            return StepResult.Wait(run, waited < RunTimes.ShortWait ? s_poll : s_idlePoll, message);
        }

        // If no worker runs there, the next monitor of the agent starts one.
        return trial.Step == TrialStep.Asked
            ? Fail(run, Verdict.Refused, $"{trial.Node} did not answer within {Seconds(run.Policy.ConfirmTimeout)} "
                + "whether it is ready for its trial under load. See pcmk-kpatch status there")
            : Fail(run, Ending.OfTrial(trial, "stopped answering"));
    }

    // If the patched node has nothing to carry after all, the rollout goes on. A later run may have the trial.
    private StepResult BeginToCarry(Run run, Trial trial, ClusterView view)
    {
        var carrying = trial with { Services = TrialPlanner.FindLoad(view, trial.Node) };
        if (carrying.Services.Count == 0 && trial.Services.Count > 0)
            return EndTrial(run, null);
        return AtStep(run, carrying with { FailCount = CountFailures(carrying, view) }, TrialStep.Carrying);
    }

    private StepResult Carry(Run run, Trial trial, ClusterView view)
    {
        var services = string.Join(", ", trial.Services);
        if (CountFailures(trial, view) > trial.FailCount)
            return Fail(run, Ending.OfTrial(trial, $"had a failure of {services}"));
        // You may move or disable services. Only those count that stay there all the time.
        List<string> stayed = [.. trial.Services.Intersect(TrialPlanner.FindLoad(view, trial.Node))];
        if (stayed.Count < trial.Services.Count)
        {
            var fewer = trial with { Services = stayed };
            return stayed.Count == 0
                ? BeginToCarry(run, trial, view)
                : StepResult.AtOnce(run with { Trial = fewer with { FailCount = CountFailures(fewer, view) } });
        }

        var left = run.Policy.Soak - (Now.Uptime - trial.Since);
        if (left <= TimeSpan.Zero)
            return AtStep(run, trial, TrialStep.Carried);
        var what = services.Length > 0 ? $"carried {services}" : "run";
        var message = $"waiting until {trial.Node} has {what} with {trial.Subject} for {Seconds(run.Policy.Soak)}";
        return StepResult.Wait(run, left < s_idlePoll ? left : s_idlePoll, message);
    }

    private static int CountFailures(Trial trial, ClusterView view) => view.Resources
        .Where(resource => trial.Services.Contains(ServiceMap.NameOf(resource, isPromoted: true)))
        .DistinctBy(resource => resource.Id).Sum(resource => resource.FailCount);

    // No worker answers there. But corosync does: if that node had crashed, it would not be a member any more by now.
    private bool HasSurvivedSilently(Trial trial) => trial.Boot.Length == 0
        && ports.Forecast.LossTimes(trial.Node).DetectionTime.IsKnown(out var time, out _)
        && Now.Uptime - trial.Since > time + RunTimes.ShortWait;

    // The trial does not count for drain_timeout.
    private StepResult EndTrial(Run run, Trial? result)
    {
        var wasDrained = run.Trial!.IsDrained;
        ports.Trials.Send("");
        var time = Elapsed(run);
        run = run with { Trial = result, TrialTime = run.TrialTime + time, DrainSince = run.DrainSince + time };
        var next = wasDrained ? ContinueToKernel(run) : GoTo(run, Phase.Gate);
        return result is { IsTried: true } ? next with { Message = DescribeTrial(result) } : next;
    }

    private static string DescribeTrial(Trial trial) =>
        $"{trial.Node} has carried {string.Join(", ", trial.Services)} with {trial.Subject}, and is healthy";

    private static TimeSpan FindStepLimit(Run run, Trial trial) => trial.Step switch
    {
        TrialStep.Asked => run.Policy.ConfirmTimeout,
        TrialStep.Carrying => run.Policy.Soak + s_answerTimeout,
        _ => s_answerTimeout,
    };

    // The patched node quarantines the patch when it is back. But it may never come back (law 7).
    private void QuarantineAfterTrial(Run run)
    {
        if (run is not { Verdict: Verdict.TrialFailed, Trial: { Subject.Patch: { } name } trial }
            || run.Policy.Probation == TimeSpan.Zero
            || !StopReasons.HasCrashed(run, trial, ports.Cluster.Read(asksDc: false)))
            return;
        var build = (run.NewKernel?.Patch ?? run.Patch)!.BuildId;
        ports.Holds.Quarantine(new Quarantine(trial.Node, trial.Boot, name, build, Now.Wall));
    }
}
