using static PcmkKpatch.Core.Steps.Outcomes;
using static PcmkKpatch.Core.Steps.RunTimes;

namespace PcmkKpatch.Core.Rollout;

/// <summary>
/// The phases that install updates on a drained node: leave and update. If that fails: repair and join. Red Hat demands
/// that the cluster is stopped on a node while its packages change. So from then on, the run can neither read its token
/// nor return its node early. It only goes forward.
/// </summary>
internal sealed partial class NodeRun
{
    // Everything is checked again before each request, because the worker may have been killed after the last one.
    private Outcome Leave(Run run)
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

    // Half of Pacemaker may be new. If it crashed, the node would be fenced, so it does not even join in standby.
    private Outcome WaitForRepair(Run run)
    {
        if (Ports.Updater.IsRepairRequested())
            return Departure.BeginRepair(run);
        if (Ports.Host.IsAbortRequested())
            return ReturnToService(run with { Reason = $"{run.Reason}; then {Stops.DescribeAbort()}" });
        if (!Ports.Software.IsBlocked())
            return LeaveParked(run with { Reason = ParkedAdvice.AfterUpdate + run.Reason });
        var issue = Catalogue.UpdateIncomplete.With(run.Node, run.Reason);
        var text = NodeState.JoinRemedy(issue.ToString(), issue.Remedy);
        Ports.Software.Explain(text);
        return WaitForYou(run, IdlePoll, text);
    }

    // The parked node has joined, so it leaves the cluster as it did before the update. Null if it stays for now.
    private Outcome? RepairParked(Run run)
    {
        if (!run.HasFailedUpdate || !Ports.Updater.IsRepairRequested() || !HasToken(run))
            return null;
        if (DrainWatch.CheckBeforeChange(run, Ports.Kernel.Read(), Ports.Cluster.Read()) is { } issue)
            return WaitForYou(run, IdlePoll, NodeState.JoinRemedy($"parked: {issue}", issue.Remedy));
        if (!Departure.SetRebootToken(run, isRebooting: true))
            return Wait(run, ReadBack, "parked: about to leave the cluster for the repair");
        Ports.Cluster.BumpCibVersion();
        return Departure.BeginRepair(run);
    }

    // The cluster is only started once: if the DC refuses this node, each try would disturb the others.
    private Outcome Join(Run run)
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
        return WaitForYou(run, IdlePoll, NodeState.JoinRemedy(issue.ToString(), issue.Remedy));
    }

    private Outcome StartCluster(Run run)
    {
        Ports.Software.UnblockAndStart();
        return AtOnce(run.With(run.Update! with { IsAway = false }));
    }
}
