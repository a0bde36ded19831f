using static PcmkKpatch.Core.Steps.Outcomes;
using static PcmkKpatch.Core.Steps.RunTimes;

namespace PcmkKpatch.Core.Steps;

/// <summary>
/// The trial under load (law 12), on the node that waits for it. If its drain moves services, it has a handover, or
/// waits drained and unchanged, ready to take them back. If not, it waits before its drain, and then passes the gate
/// again. TrialWatch is the other side.
/// </summary>
internal sealed class TrialSteps(RunContext context) : PhaseSteps(context)
{
    // A changed node runs your health_check before it answers.
    private static readonly TimeSpan s_answerTimeout = TimeSpan.FromMinutes(2);

    private TrialWait TrialWait => new(Context);

    // The gate is open. Null if the drain may begin.
    public Outcome? WaitBeforeDrain(Run run, ClusterView view)
    {
        if (run.IsHandover)
            return null;
        bool WillMove() => ServiceMap.Of(view).FindArrivals(Ports.Forecast.Drain(run.Node)).Any();
        var planned = PlanTrial(run, view, WillMove);
        if (planned != run.Trial)
            return AtOnce(run with { Trial = planned });
        return planned is { Step: TrialStep.Watched or TrialStep.Carrying, IsDrained: false }
            ? GoTo(run with { FailureBaseline = view.Failures }, Phase.Trial)
            : null;
    }

    // Only now it is certain where the services are. Null if the node may be changed.
    public Outcome? WaitAfterDrain(Run run, ClusterView view) =>
        PlanTrial(run, view, willMove: () => false) is { Step: not TrialStep.Passed } trial
            ? GoTo(run with { Trial = trial with { IsDrained = true } }, Phase.Trial)
            : null;

    // Returns the trial of the run itself, unless another one is needed now.
    private Trial? PlanTrial(Run run, ClusterView view, Func<bool> willMove)
    {
        if (run.Rehearsal is not null || TrialSubject.Of(run.Work) is not { } wanted)
            return null;
        var planner = new TrialPlanner(Ports.ReadReports(view));
        var passed = run.Trial is { Step: TrialStep.Passed } ? run.Trial : null;
        var subjects = planner.FindSubjects(run.Node, wanted, run.Work.LeavesCluster, run.Work.IsUndo);
        // They are tried in their order. Only a drain that comes after a trial begins that order again.
        var reached = run.Phase == Phase.Gate || passed is { IsDrained: true } ? run.Trial?.Subject : null;
        if (subjects.Contains(reached))
            subjects = [.. subjects.SkipWhile(subject => subject != reached)];
        var needed = subjects.Select(subject => FindNeeded(run, view, planner, subject, willMove));
        return needed.FirstOrDefault(trial => trial is not null) ?? passed;
    }

    // Null if the nodes that have this need no trial, or no further one.
    private Trial? FindNeeded(
        Run run, ClusterView view, TrialPlanner planner, TrialSubject subject, Func<bool> willMove)
    {
        var passed = run.Trial is { Step: TrialStep.Passed } last && last.Subject == subject ? last : null;
        var nodes = planner.FindPatched(run.Node, subject);
        var hasTrials = run.Policy.HasTrials(run.Work.LeavesCluster);
        var load = new ServiceLoad(view, nodes).List();
        var isUntried = hasTrials && load.Except(passed?.Services ?? []).Any() && !planner.HasPassed(subject, load);
        var isDrained = hasTrials && (willMove() || (isUntried && run.HandoverStep == HandoverStep.Failed));
        if (!isUntried && !isDrained && (passed is not null || !planner.IsSoakOwed(run.Node, subject)))
            return null;
        var same = run.Trial is { } own && own.Subject == subject && own.Nodes.SequenceEqual(nodes) ? own : null;
        if (same is { Step: TrialStep.Watched })
            return same.IsDrained == isDrained ? same : same with { IsDrained = isDrained };
        // It has waited between two runs.
        if (same is { Step: TrialStep.Carrying } && !isDrained)
            return same;
        List<Carrier> carriers = [.. nodes.Select(node => new Carrier(node, TrialPlanner.CanAnswer(view, node)))];
        var step = carriers.Exists(carrier => carrier.CanAnswer) ? TrialStep.Asked : TrialStep.Watched;
        return new Trial(carriers, subject, load, isDrained) { Id = run.Id, Step = step, Since = Now.Uptime };
    }

    // No service moves before the changed nodes are on probation, and watch themselves. The gate is asked again then.
    public Outcome WaitAtGate(Run run, Trial trial)
    {
        var view = Ports.Cluster.Read(asksDc: false);
        if (trial.Nodes.FirstOrDefault(node => view.Node(node) is not { IsLost: false }) is { } lost)
            return Fail(run, Verdict.Refused, $"{lost} was lost before its trial under load");
        var step = ContinueTrial(run, view);
        return step is Outcome.Staying { Step.Run: { Trial.Step: TrialStep.Watched } watched }
            ? GoTo(watched, Phase.Gate)
            : step;
    }

    public Outcome WaitForTrial(Run run)
    {
        if (Stops.FindInAnyPhase(run) is { } stop)
            return Fail(run, stop);
        var view = Stops.ReadWhileWaiting(run);
        return Stops.FindInTrial(run, view) is { } end
            ? Fail(run, end)
            : ContinueTrial(run.WithoutCleanedFailures(view), view);
    }

    private Outcome ContinueTrial(Run run, ClusterView view)
    {
        var trial = run.Trial!;
        var question = TrialQuestion.Of(run);
        var needsAnswer = trial.Step is TrialStep.Asked or TrialStep.Carried;
        var answers = new TrialTalk(Ports.Trials).Ask(run, question, needsAnswer);
        // No later run continues such a trial.
        if (TrialTalk.FindEnd(trial, answers) is { } end)
            return Fail(run with { Trial = trial with { Step = TrialStep.Watched } }, end);
        // You may have stopped the agent there meanwhile.
        var silent = trial.Carriers.Where(carrier => answers.GetValueOrDefault(carrier.Node)?.Id != question.Id)
            .ToLookup(carrier => carrier.CanAnswer && TrialPlanner.CanAnswer(view, carrier.Node), one => one.Node);
        if (trial.Step == TrialStep.Asked)
            return silent[true].FirstOrDefault() is { } late ? WaitForAnswer(run, late) : BeginToWatch(run, answers);
        var carried = new ServiceLoad(view, trial.Nodes);
        var load = carried.List();
        if (trial.Step == TrialStep.Watched || load.Except(trial.Services).Any())
            return AtOnce(run with { Trial = TrialWait.BeginToCarry(trial, carried) });
        if (trial.Step == TrialStep.Carrying)
            return Carry(run, trial, carried);
        var open = silent[true].Concat(silent[false].Where(node => !HasSurvivedSilently(run, node)));
        if (open.FirstOrDefault() is { } first)
            return WaitForAnswer(run, first);
        return RepeatAfterRestart(run, carried) ?? EndTrial(run with { Trial = trial with { Services = load } }, view);
    }

    private Outcome AtStep(Run run, Trial trial, TrialStep step) =>
        AtOnce(run with { Trial = trial with { Step = step, Since = Now.Uptime } });

    private Outcome BeginToWatch(Run run, Dictionary<string, TrialAnswer> answers)
    {
        var carriers = run.Trial!.Carriers
            .Select(one => one with { Boot = answers.GetValueOrDefault(one.Node)?.Boot ?? "" });
        return AtStep(run, run.Trial with { Carriers = [.. carriers] }, TrialStep.Watched);
    }

    private Outcome WaitForAnswer(Run run, string node)
    {
        var trial = run.Trial!;
        var waited = Now.Uptime - trial.Since;
        if (waited <= FindStepLimit(run, trial))
        {
            var what = trial.Step == TrialStep.Asked ? "is ready for" : "is healthy after";
            var message = $"waiting until {node} answers that it {what} its trial under load";
            return Wait(run, waited < ShortWait ? Poll : IdlePoll, message);
        }

        // If no worker runs there, the next monitor of the agent starts one.
        return trial.Step == TrialStep.Asked
            ? Fail(run, Verdict.Refused, $"{node} did not answer within {Seconds(run.Policy.ConfirmTimeout)} "
                + "whether it is ready for its trial under load. See pcmk-kpatch status there")
            : Fail(run, Ending.OfTrial(trial, node, "stopped answering"));
    }

    private Outcome Carry(Run run, Trial trial, ServiceLoad carried)
    {
        var left = TrialWait.FindTimeLeft(run, run.Work);
        if (left > run.Policy.Soak)
            return GoTo(TrialWait.Defer(run), Phase.Release);
        if (left > TimeSpan.Zero)
        {
            var message = $"waiting until {trial.Describe()} for {Seconds(run.Policy.Soak)}";
            return Wait(run, left < IdlePoll ? left : IdlePoll, message);
        }

        var time = new ServiceCheck(Ports, Clock).FindMonitorTime(carried, run.Policy);
        return RepeatAfterRestart(run, carried) ?? AtStep(run, trial with { MonitorTime = time }, TrialStep.Carried);
    }

    // You may have restarted a service between two polls, or moved it from one changed node to another. A cleanup hides
    // that, and a failure too, so it counts as a restart. But a service that was failing before is restarted again and
    // again, together with all that depends on it.
    private Outcome? RepeatAfterRestart(Run run, ServiceLoad carried) =>
        run.FailingBefore.Count == 0 && ReadStarts(carried) is var starts && starts.Except(run.Trial!.Starts).Any()
            ? AtStep(run, run.Trial with { Starts = starts }, TrialStep.Carrying)
            : null;

    private IReadOnlyList<string> ReadStarts(ServiceLoad carried) =>
        Ports.Trials.ReadStarts([.. carried.Instances.Select(one => one.Resource)]);

    // No worker answers there. But if that node had crashed, it would not be a member any more by now. And the cluster
    // has monitored its services.
    private bool HasSurvivedSilently(Run run, string node) =>
        Ports.Forecast.LossTimes(node).DetectionTime.IsKnown(out var time, out _)
        && Now.Uptime - run.Trial!.Since is var waited && waited > time + ShortWait
        && (waited > run.Trial.MonitorTime || run.Policy.Soak == TimeSpan.Zero);

    // The trial does not count for drain_timeout.
    private Outcome EndTrial(Run run, ClusterView view)
    {
        var passed = run.Trial! with { Step = TrialStep.Passed };
        Ports.Trials.Send("");
        var time = Elapsed(run);
        run = run with { Trial = passed, TrialTime = run.TrialTime + time, DrainSince = run.DrainSince + time };
        var next = passed.IsDrained ? WaitAfterDrain(run, view) ?? ContinueToChanges(run) : GoTo(run, Phase.Gate);
        return next with { Message = $"the trial is over: {passed.Describe()}" };
    }

    // A trial may have begun in an earlier run.
    public static TimeSpan FindLimit(Run run) =>
        Enumerable.Max([run.Trial!.Since - run.PhaseSince, TimeSpan.Zero]) + FindStepLimit(run, run.Trial);

    private static TimeSpan FindStepLimit(Run run, Trial trial) => trial.Step switch
    {
        TrialStep.Asked => run.Policy.ConfirmTimeout,
        TrialStep.Carrying => run.Policy.Soak + s_answerTimeout,
        TrialStep.Carried => s_answerTimeout + ServiceCheck.Longest(run.Policy) + trial.MonitorTime,
        _ => s_answerTimeout,
    };

    // The changed node quarantines the patch when it is back. But it may never come back (law 7).
    public void QuarantineAfterTrial(Run run)
    {
        if (run is not { FailedInTrial: not null, Trial: { Subject.Patch: { } name } trial }
            || run.Policy.Probation == TimeSpan.Zero
            || StopReasons.FindCrashed(run, trial, Ports.Cluster.Read(asksDc: false)) is not { } crashed)
            return;
        var build = run.Work.Patch!.BuildId;
        // A node that waits for its turn may have been faster.
        if (!Ports.Holds.ReadAll().OfPatches.Any(known => (known.Node, known.Build) == (crashed.Node, build)))
            Ports.Holds.Quarantine(new Quarantine(crashed.Node, crashed.Boot, name, build, Now.Wall));
    }
}
