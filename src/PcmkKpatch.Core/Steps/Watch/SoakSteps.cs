using static PcmkKpatch.Core.Steps.Outcomes;
using static PcmkKpatch.Core.Steps.RunTimes;

namespace PcmkKpatch.Core.Steps;

/// <summary>The phases that watch a changed node: soak and pause. In a rehearsal: verify.</summary>
internal sealed class SoakSteps(RunContext context) : PhaseSteps(context)
{
    // A pause may last for hours, and each look starts processes.
    private static readonly TimeSpan s_pausePoll = TimeSpan.FromSeconds(10);

    public Outcome VerifyRehearsal(Run run) => TryUnlessEnded(run, CheckRehearsed);

    // Is the node healthy, and was no patch loaded meanwhile?
    private Outcome CheckRehearsed(Run run, ClusterView _)
    {
        var patches = Ports.Kernel.Read().Patches.Select(patch => patch.Name);
        var loaded = patches.Except(run.Rehearsal!.PatchBaseline).ToList();
        if (loaded.Count > 0)
        {
            var reason = $"{string.Join(", ", loaded)} was loaded during this rehearsal";
            return Fail(run, Verdict.Unhealthy, reason);
        }

        var health = Watch.Check(run);
        run = Watch.Note(run, health);
        if (health.IsGood)
        {
            var reason = "everything went as in a real run, but no patch was loaded";
            return GoToNext(run with { Verdict = Verdict.Rehearsed, Reason = reason });
        }

        if (health.Problems.Count == 0 && !IsOverdue(run))
            return Wait(run, IdlePoll, health.Unknown!);
        return FailUnhealthy(run, health, run.Drain == DrainMode.None ? "" : "when it was drained");
    }

    // Watch the patched node for a while before any resource returns to it.
    public Outcome Soak(Run run)
    {
        if (Stops.FindInAnyPhase(run) is { } stop)
            return Fail(run, stop);
        var kernel = Ports.Kernel.Read();
        if (AskChanges(run.Work, steps => steps.CheckInSoak(run, kernel)) is { } undone)
            return undone;
        var view = Stops.ReadWhileWaiting(run);
        if (Stops.FindEndOfStandby(run, view) is { } end)
            return Fail(run, end);
        // On a drained node, no failure can be due to the change.
        run = run.WithoutCleanedFailures(view);
        if (run.Drain == DrainMode.Standby && view.Failures.Except(run.FailureBaseline!).Any())
            run = run with { FailureBaseline = view.Failures };
        var done = Succeed(run);
        if (Stops.FindNeeded(run, view) is { Count: > 0 } down)
        {
            var why = $"it returned to service early, because only {run.Node} can run {string.Join(", ", down)}";
            var rest = run.Policy.Soak > Elapsed(run) ? run.Policy.Soak - Elapsed(run) : TimeSpan.Zero;
            return Watch.ReturnIfHealthy(done with { Reason = $"{done.Reason}; {why}", SoakLeft = rest });
        }

        var health = Watch.Check(run, view);
        run = Watch.Note(run, health);
        var isTooLate = Elapsed(run) > run.Policy.Soak + HealthWatch.LongestUnknown && Watch.IsUnknownForLong(run);
        if (health.Problems.Count > 0 || isTooLate)
            return FailUnhealthy(run, health, run.Patch is null ? "after the reboot" : "after the load");
        var left = run.Policy.Soak - Elapsed(run);
        if (health.IsGood && left <= TimeSpan.Zero)
            return FinishSoak(run);
        var next = left > TimeSpan.Zero && left < IdlePoll ? left : IdlePoll;
        return Wait(run, next, $"watching the node for {Seconds(run.Policy.Soak)}; {done.Reason}");
    }

    // With drain=none, the node has had its services. If a monitor is still to come, the pause waits for it.
    private Outcome FinishSoak(Run run)
    {
        if (run.Drain != DrainMode.None || run.Policy.Soak == TimeSpan.Zero)
            return GoToNext(Succeed(run));
        var (problem, wait) = new ServiceCheck(Ports, Clock).Run(run.Policy, run.FailingBefore);
        return problem is null
            ? GoToNext(Succeed(run) with { SoakLeft = wait })
            : Fail(run, Verdict.Unhealthy, $"unhealthy after the load: {problem} on {run.Node}");
    }

    private static Run Succeed(Run run)
    {
        run = run with { SoakLeft = TimeSpan.Zero };
        if (run.Work is { Update: not null, Reboots: false })
            return run with { Verdict = Verdict.Maintained, Reason = $"the hook has done its work on {run.Node}" };
        var updated = run.Update is { } update ? $"{update.DescribeResult()}, " : "";
        var kernel = run.Work.Kernel is { } release ? $"{run.Node} {updated}runs {release}" : "";
        if (run.Patch is not { } patch)
            return run with { Verdict = Verdict.Rebooted, Reason = kernel };
        var separator = kernel.Length > 0 ? ", and " : "";
        return run with { Verdict = Verdict.Patched, Reason = $"{kernel}{separator}{patch.Name} is in force" };
    }

    // The soak is over, but the token cannot be read. The node may still return if its kernel is healthy.
    public Outcome EndSoak(Run run)
    {
        var kernel = Ports.Kernel.Read();
        if (AskChanges(run.Work, steps => steps.CheckInSoak(run, kernel)) is { } undone)
            return undone;
        if (Watch.RunProgram(run) is { } problem)
            return Fail(run, Verdict.Unhealthy, $"unhealthy after the load: {problem.Why}");
        return Watch.ReturnIfHealthy(Succeed(run));
    }

    // The node is patched and back in service. Watch it before the next node may begin: for the parameter pause,
    // or for the rest of its soak if it had to return early (law 12).
    public Outcome Pause(Run run)
    {
        if (!run.Verdict.IsSuccess())
            return GoToNext(run);
        if (!HasToken(run))
            return Fail(run, Verdict.TakenAway, "the token was taken away from this run during its pause");
        // The standby can reappear after a partition heals, because the other side still had it.
        if (Ports.Cluster.ReadStandby().IsOurs)
            return GoTo(WithPauseTime(run), Phase.Unstandby);
        var isSoaking = Elapsed(run) < run.SoakLeft;
        if (Ports.Host.IsAbortRequested())
            return isSoaking ? Fail(run, Verdict.Aborted, Stops.DescribeAbort()) : GoToNext(WithPauseTime(run));
        var view = Ports.Cluster.Read(asksDc: false);
        run = run.WithoutCleanedFailures(view);
        var health = Watch.Check(run, view);
        run = Watch.Note(run, health);
        // If you change the parameter during the pause, the new value counts.
        var pause = (Ports.Host.ReadPolicy() ?? run.Policy).Pause;
        var left = (pause > run.SoakLeft ? pause : run.SoakLeft) - Elapsed(run);
        if (health.Problems.Count > 0 || (left < -HealthWatch.LongestUnknown && Watch.IsUnknownForLong(run)))
            return FailUnhealthy(run, health, isSoaking ? "in the rest of its soak" : "during its pause");
        if (left > TimeSpan.Zero)
        {
            var (poll, what) = isSoaking
                ? (IdlePoll, "it serves the rest of its soak")
                : (s_pausePoll, "pausing before the next node may begin");
            var progress = $"{run.Node} is {run.Verdict.Word()} and in service; {what}";
            return Wait(run, left < poll ? left : poll, progress);
        }

        return health.Unknown is { } unknown
            ? Wait(run, s_pausePoll, unknown)
            : GoToNext(WithPauseTime(run));
    }

    // The pause is over, but the token cannot be read.
    public Outcome EndPause(Run run)
    {
        var health = Watch.Check(run);
        run = Watch.Note(run, health);
        if (health.IsGood)
            return GoToNext(WithPauseTime(run));
        return Watch.WaitForHealth(run, health) ?? FailUnhealthy(run, health, "during its pause");
    }

    // You may change the parameter during the pause. The phase must also end if the parameters cannot be read.
    public TimeSpan FindPauseLimit(Run run)
    {
        var pause = (Fact.Try(Ports.Host.ReadPolicy).OrNull() ?? run.Policy).Pause;
        return pause > run.SoakLeft ? pause : run.SoakLeft;
    }

    private Run WithPauseTime(Run run) => run with { PauseTime = run.PauseTime + Elapsed(run) };
}
