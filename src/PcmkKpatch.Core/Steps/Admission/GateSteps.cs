using static PcmkKpatch.Core.Steps.Outcomes;
using static PcmkKpatch.Core.Steps.RunTimes;

namespace PcmkKpatch.Core.Steps;

/// <summary>The phase that makes sure, with the token, that nothing prevents the run: gate.</summary>
internal sealed class GateSteps(RunContext context) : PhaseSteps(context)
{
    private static readonly TimeSpan s_attributeTimeout = TimeSpan.FromSeconds(30);

    private Departure Departure => new(Context);

    private DrainSteps DrainSteps => new(Context);

    private TrialSteps TrialSteps => new(Context);

    public Outcome Gate(Run run)
    {
        if (Stops.FindInAnyPhase(run, out var token) is { } stop)
            return Fail(run, stop);
        if (Ports.Host.ReadPolicy() is not { } policy)
            return Fail(run, Ending.AgentStopped);
        run = run with { Policy = policy };
        return run.Trial is { Step: TrialStep.Asked } trial
            ? TrialSteps.WaitAtGate(run, trial)
            : AskChanges(run.Work, steps => steps.CheckAtGate(run)) ?? AskGate(run, token!);
    }

    private Outcome AskGate(Run run, Token token)
    {
        var kernel = Ports.Kernel.Read();
        var chosen = run.Work.LeavesCluster ? null : ChoosePatch(run.Policy, kernel.Release);
        if ((Departure.FindWhyNotLeave(run, kernel) ?? FindWhyPatchChanged(run, chosen, token)) is { } why)
            return TryWithoutReboot(run, kernel, why) ?? Fail(run, Verdict.Refused, why);
        // Up to Pacemaker 2.1.5, the DC sleeps now, because the token was changed. The checks use that time. But with
        // patch=package, dnf may have taken minutes.
        var isDcAsleep = Elapsed(run) < DcSleep;
        // This is usually the only try. Later ones mostly wait until resources have moved, and need no forecast.
        if (isDcAsleep)
            Ports.Forecast.Prepare(run.Node);
        run = run with
        {
            Patch = run.Rehearsal is null ? chosen : null,
            FoundInStandby = Ports.Cluster.ReadStandby().IsAdministrators,
        };
        // The run needs the node's health after the drain. If it can never be read, the run must end before that.
        _ = Ports.Health.ReadBaseline();
        var preflight = PreflightOf(run, kernel) with { AsksDc = !isDcAsleep };
        var gate = preflight.Ask(Stage.Gate);
        if (gate.Refusal is { } refusal)
            return TryWithoutReboot(run, kernel, refusal.ToString()) ?? Refuse(run, refusal);
        if (!isDcAsleep && WaitUntilIdle(run, preflight.Cluster) is { } wait)
            return wait;
        var risk = preflight.Ask(Stage.Risk);
        // A refusal only counts if the cluster has finished moving resources. While the DC sleeps, that is unknown.
        if (risk.Refusal is not null && isDcAsleep)
            return Wait(run, ReadBack, "");
        if (risk.Refusal is { } danger)
            return WaitForAttributes(run, danger)
                ?? TryWithoutReboot(run, kernel, danger.ToString()) ?? Refuse(run, danger);
        List<Issue> warnings = [.. gate.Warnings, .. risk.Warnings];
        // This may ask dnf about the next kernel.
        run = run.Rehearsal is null ? run : NoteWhatARunWouldMeet(run, warnings, preflight);
        var view = Ports.Cluster.Read();
        run = NoteFailingServices(run, preflight.Cluster);
        return AskAgainIfChanged(run, preflight.Cluster, view) ?? TrialSteps.WaitBeforeDrain(run, view)
            ?? Pass(new HandoverSteps(Context).Choose(run, view), kernel, view, warnings);
    }

    private Outcome Pass(Run run, KernelView kernel, ClusterView view, List<Issue> warnings)
    {
        OwnReport.AnnounceChange(Ports, run);
        if (HookSteps.BeginHook(run) is { } hook)
            return hook;
        if (run.Rehearsal is null && !new PatchKeeper(Ports).PrepareRun(run, kernel))
            return Fail(run, Verdict.Refused, "the patch was removed or replaced after the run had taken the token");
        var text = string.Join("; ", warnings.Select(warning => $"warning: {warning}"));
        return DrainSteps.BeginDrain(run, view) with { Message = text };
    }

    // The checks have let these pass, because gates accepts them, or because the run is an undo.
    private Run NoteFailingServices(Run run, ClusterView view)
    {
        var failing = new ServiceFailures(view, Ports.Forecast).FindFailing(run.Policy, Now.Wall);
        return failing.Except(run.FailingBefore).ToList() is [_, ..] more
            ? run with { FailingBefore = [.. run.FailingBefore, .. more] }
            : run;
    }

    // A node that has just returned may lack an attribute that a constraint needs, so some resources cannot run there.
    // For example, ocf:pacemaker:ping deletes "pingd" when it stops, and sets it only some seconds after its start.
    private Outcome? WaitForAttributes(Run run, Issue danger) =>
        (danger.Id == Catalogue.DrainStranded.Id || danger.Id == Catalogue.SurvivableStranded.Id)
            && Elapsed(run) < s_attributeTimeout
            ? Wait(run, IdlePoll, danger.Why)
            : null;

    // Null if the cluster has finished moving resources. Only an answer of the DC proves that the CIB is newer than our
    // token: a side of a partition that lost the DC shows an old one until it has another.
    private Outcome? WaitUntilIdle(Run run, ClusterView view)
    {
        if (view.IsDcIdle)
            return null;
        // Your programs may have taken minutes before that. This time never starts again, so the gate always ends.
        run = run.Waiting(Now);
        if (run.TimeWaited(Now) > IdleTimeout)
            return Fail(run, Verdict.Refused, $"the cluster was still moving resources after {Seconds(IdleTimeout)}");
        return Wait(
            run, PollWhileMoving(run.TimeWaited(Now)), "waiting until the cluster has finished moving resources");
    }

    // Your programs may have taken minutes. If resources move now, or another node has left since, the forecast is out
    // of date. Then the next step asks all checks again.
    private Outcome? AskAgainIfChanged(Run run, ClusterView before, ClusterView view)
    {
        if (WaitUntilIdle(run, view) is { } busy)
            return busy;
        static IEnumerable<string> Others(ClusterView view) => view.FindOthersInService().Select(node => node.Name);
        var left = Others(before).Except(Others(view));
        return left.FirstOrDefault() is { } other
            ? Wait(run, ReadBack, $"{other} went out of service, so all checks are asked again")
            : null;
    }

    // If only the reboot is refused, the patch for the running kernel does not wait for it. Null if none can be loaded.
    private Outcome? TryWithoutReboot(Run run, KernelView kernel, string why)
    {
        // An undo ends the wait for the trial of that patch, so it would only be deferred again.
        if (!run.Work.LeavesCluster || (run.Work.IsUndo && Ports.Journal.ReadLast()?.Verdict == Verdict.Deferred))
            return null;
        var due = DueWork.Find(reboot: null, Ports.ChoosePatch(run.Policy, kernel.Release), kernel);
        var checks = PreflightOf(run.With(Work.None), kernel) with { NeedsToken = false };
        return DueWork.Choose(due, task => checks.For(task).Ask(Stage.Acquire).Refusal).Chosen is not null
            ? AtOnce(run.With(Work.None)) with { Message = $"not rebooted: {why}" }
            : null;
    }

    // If this node crashes during the load and never comes back, the build in its token is quarantined. So the token
    // must name the patch that is loaded.
    private static string? FindWhyPatchChanged(Run run, PatchModule? chosen, Token token) => chosen switch
    {
        _ when run is not { Rehearsal: null, Work.LeavesCluster: false } => null,
        null => "the patch does not exist any more",
        { } patch when patch.IsBuild(token.Build) => null,
        { } patch => $"the patch was replaced by {patch.Name} after the run had taken the token",
    };

    // The checks of the patch do not stop a rehearsal. Note what they would say.
    private Run NoteWhatARunWouldMeet(Run run, List<Issue> warnings, Preflight rehearsal)
    {
        var kernel = rehearsal.Kernel;
        var due = DueWork.Read(run.Policy, kernel, Ports);
        var ofPatch = rehearsal with { IsRehearsal = false, Work = Work.Of(DueWork.FindPatch(due)) };
        var work = due.Select(task => task.Work).FirstOrDefault(work => work.LeavesCluster) ?? Work.None;
        var realRun = ofPatch with { Work = work };
        List<Issue> issues =
            [.. warnings, .. ofPatch.Find(Scope.Patch, Stage.Gate), .. realRun.Find(Scope.Reboot, Stage.Gate)];
        issues.AddRange(due.Select(task => task.Unusable).OfType<Issue>());
        issues.AddRange(StepsOf(work).Select(steps => steps.Rehearse(work, kernel, run.Node)).OfType<Issue>());
        // A reboot always drains the node, and gates cannot switch off all of its checks.
        if (work.LeavesCluster)
            issues = [.. issues.Union(realRun.Find(Scope.Node, Stage.Risk))];
        var levels = realRun.Levels;
        var notes = run.Rehearsal! with
        {
            PatchBaseline = [.. kernel.Patches.Select(patch => patch.Name)],
            Warnings =
            [
                .. issues.Where(issue => levels.LevelOf(issue) == GateLevel.Warn).Select(issue => issue.ToString()),
                .. issues.Where(issue => levels.LevelOf(issue) == GateLevel.Refuse)
                    .Select(issue => $"a real run would be refused: {issue}"),
            ],
        };
        return run with { Rehearsal = notes };
    }
}
