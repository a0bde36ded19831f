using static PcmkKpatch.Core.Steps.Outcomes;
using static PcmkKpatch.Core.Steps.RunTimes;

namespace PcmkKpatch.Core.Steps;

/// <summary>
/// The phases around the time outside of the cluster: leave and rejoin. If an update fails: repair and join. Red Hat
/// demands that the cluster is stopped on a node while its packages change. So from then on, the run can neither read
/// its token nor return its node early. It only goes forward.
/// </summary>
internal sealed class MembershipSteps(RunContext context) : PhaseSteps(context)
{
    private Departure Departure => new(Context);

    private DrainWatch DrainWatch => new(Context);

    // Everything is checked again before each request, because the worker may have been killed after the last one.
    public Outcome Leave(Run run)
    {
        var state = run.Update!.IsAway ? Ports.Software.ReadState() : ClusterState.Running;
        if (state == ClusterState.Running)
            return TryUnlessEnded(run, StopCluster);
        if (state == ClusterState.InBetween && IsOverdue(run))
            return Fail(run, Verdict.UpdateFailed, $"the cluster did not stop on {run.Node}, so nothing was installed");
        Ports.Software.BlockAndStop();
        return state == ClusterState.Stopped ? GoToNext(run) : Departure.WaitForStop(run);
    }

    private Outcome StopCluster(Run run, ClusterView view)
    {
        var kernel = Ports.Kernel.Read();
        if (DrainWatch.CheckBeforeChange(run, kernel, view) is { } issue)
            return IsOverdue(run) ? Refuse(run, issue) : Wait(run, Poll, issue.Why);
        if (Departure.FindWhyNotLeave(run, kernel) is { } why)
            return Fail(run, Verdict.Refused, why);
        if (!Departure.SetRebootToken(run, isRebooting: true))
            return Wait(run, ReadBack, "publishing that this node is about to leave the cluster");
        if (!run.Update!.IsAway)
            return AtOnce(run.With(run.Update with { IsAway = true }));
        Ports.Cluster.BumpCibVersion();
        Ports.Software.BlockAndStop();
        return Departure.WaitForStop(run);
    }

    // The node is back, still in standby. It takes no resources before it was checked.
    public Outcome Rejoin(Run run)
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

    // Half of Pacemaker may be new. If it crashed, the node would be fenced, so it does not even join in standby, and
    // an abort does not count.
    public Outcome WaitForRepair(Run run)
    {
        if (Ports.Updater.IsRepairRequested())
            return Departure.BeginRepair(run);
        if (!Ports.Software.IsBlocked())
            return LeaveParked(run with { Reason = UpdateHasFailed + run.Reason });
        var issue = Catalogue.UpdateIncomplete.With(run.Node, run.Reason);
        var action = RequiredAction.Of(issue);
        Ports.Software.Explain(action.ToString());
        return WaitForYou(run, IdlePoll, action);
    }

    // The parked node has joined, so it leaves the cluster as it did before the update. Null if it stays for now.
    public Outcome? RepairParked(Run run)
    {
        if (!run.HasFailedUpdate || !Ports.Updater.IsRepairRequested() || !HasToken(run))
            return null;
        if (DrainWatch.CheckBeforeChange(run, Ports.Kernel.Read(), Ports.Cluster.Read()) is { } issue)
            return WaitForYou(run, IdlePoll, RequiredAction.Of(issue, "parked: "));
        if (!Departure.SetRebootToken(run, isRebooting: true))
            return Wait(run, ReadBack, "parked: about to leave the cluster for the repair");
        Ports.Cluster.BumpCibVersion();
        return Departure.BeginRepair(run);
    }

    // The cluster is only started once: if the DC refuses this node, each try would disturb the others.
    public Outcome Join(Run run)
    {
        if (run.Update!.IsAway)
            return StartCluster(run);
        var view = Fact.Try(() => Ports.Cluster.Read(asksDc: false)).OrNull();
        if (view is { QuorumByMembership: true, Local: { Online: true, Pending: false } })
            return run.Update.MustPark ? LeaveParked(run) : GoToNext(run);
        if (Ports.Updater.IsRepairRequested() && Ports.Software.ReadState() != ClusterState.Running)
            return Departure.BeginRepair(run);
        if (Elapsed(run) <= run.Policy.ConfirmTimeout)
            return Wait(run, IdlePoll, $"waiting until {run.Node} has joined the cluster");
        var issue = Catalogue.UpdateNotJoined.With(run.Node, run.Reason);
        return WaitForYou(run, IdlePoll, RequiredAction.Of(issue));
    }

    private Outcome StartCluster(Run run)
    {
        Ports.Software.UnblockAndStart();
        return AtOnce(run.With(run.Update! with { IsAway = false }));
    }
}
