using static PcmkKpatch.Core.Steps.Outcomes;
using static PcmkKpatch.Core.Steps.RunTimes;

namespace PcmkKpatch.Core.Rollout;

/// <summary>The phases that start a drained node with a newer kernel: reboot and rejoin.</summary>
internal sealed partial class NodeRun
{
    // The node is back, still in standby. It takes no resources before it was checked.
    private Outcome Rejoin(Run run)
    {
        // The node may have lost its power before the cluster was allowed to start.
        if (run.Update is { IsAway: true })
            return StartCluster(run);
        var kernel = Ports.Kernel.Read();
        var release = run.Work.Kernel;
        if (kernel.Release != release)
            return Fail(run, Verdict.RebootFailed, DescribeOtherKernel(run, kernel));
        if (run.Update is { IsRebooted: false } update)
            return AtOnce(run.With(update with { IsRebooted = true }));
        var view = Ports.Cluster.Read();
        // A node without network is online in a cluster of its own.
        if (!view.QuorumByMembership || view.Local is not { Online: true, Pending: false })
        {
            return IsOverdue(run)
                ? Fail(run, Verdict.RebootFailed, $"{run.Node} runs {release}, but has not joined the cluster")
                : Wait(run, Poll, $"waiting until {run.Node} has joined the cluster");
        }

        if ((Stops.FindInAnyPhase(run) ?? Stops.FindEndOfStandby(run, view)) is { } end)
            return Fail(run, end);
        if (!Departure.SetRebootToken(run, isRebooting: false))
            return Wait(run, ReadBack, $"{run.Node} is back with {release}");
        // Services may need a while after the boot.
        if (Watch.RunProgram(run) is { } problem
            && Stops.FindNeeded(run, view) is not { Count: > 0 })
        {
            return IsOverdue(run)
                ? Fail(run, Verdict.Unhealthy, $"unhealthy after the reboot: {problem.Why}")
                : Wait(run, IdlePoll, $"{run.Node} runs {release}, but {problem.Why}");
        }

        return ContinueWithNewKernel(run, kernel, view);
    }

    private static string DescribeOtherKernel(Run run, KernelView kernel)
    {
        var remedy = run.Work is { KeepsOldKernel: true, Update: null }
            ? ". Find out why, and make the new one the default to try it again"
            : "";
        return $"{run.Node} started {kernel.Release} instead of {run.Work.Kernel}{remedy}";
    }

    private Outcome ContinueWithNewKernel(Run run, KernelView kernel, ClusterView view)
    {
        var obstacle = run.Work.Patch is null
            ? $"no usable patch for {kernel.Release} was found before the reboot"
            : AskChanges(run.Work, steps => steps.FindWhySkipped(run, kernel, view));
        var patch = obstacle is null ? run.Work.Patch : null;
        // The load may crash the node. When a kernel has started for the first time, kdump builds an initramfs for it.
        if (patch is not null && !IsOverdue(run) && Ports.Host.IsKdumpStarting())
            return Wait(run, IdlePoll, $"{run.Node} runs {kernel.Release}, but kdump is not ready yet");
        Ports.Cluster.BumpCibVersion();
        // What has gone wrong since the boot counts, unless it was the same before the reboot.
        var before = run.HealthBaseline;
        var next = GoToNext(run with
        {
            Patch = patch,
            PatchBaseline = kernel.ListInForce(),
            HealthBaseline = Ports.Health.ReadBaseline() with
            {
                FailedUnits = before?.FailedUnits ?? [],
                Taint = before?.Taint ?? kernel.Taint,
            },
        });
        return obstacle is null || !run.Work.IsPredictable
            ? next
            : next with { Message = $"this run loads no patch: {obstacle}" };
    }
}
