using static PcmkKpatch.Core.Steps.Outcomes;
using static PcmkKpatch.Core.Steps.RunTimes;

namespace PcmkKpatch.Core.Rollout;

/// <summary>
/// The phases that change the kernel: install, load, verify and soak. If one fails: reverse and rollback.
/// </summary>
internal sealed partial class NodeRun
{
    private Outcome VerifyRehearsal(Run run) => TryUnlessEnded(run, CheckRehearsed);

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
    private Outcome Soak(Run run)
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
        var (dead, wait) = new ServiceCheck(Ports, Clock).Run(run.Policy);
        return dead is null
            ? GoToNext(Succeed(run) with { SoakLeft = wait })
            : Fail(run, Verdict.Unhealthy, $"unhealthy after the load: {dead} has died on {run.Node}");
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
    private Outcome EndSoak(Run run)
    {
        var kernel = Ports.Kernel.Read();
        if (AskChanges(run.Work, steps => steps.CheckInSoak(run, kernel)) is { } undone)
            return undone;
        if (Watch.RunProgram(run) is { } problem)
            return Fail(run, Verdict.Unhealthy, $"unhealthy after the load: {problem.Why}");
        return Watch.ReturnIfHealthy(Succeed(run));
    }
}
