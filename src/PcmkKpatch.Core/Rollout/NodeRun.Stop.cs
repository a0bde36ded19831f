namespace PcmkKpatch.Core.Rollout;

/// <summary>Why a run must end, or its node must return early: you, a lost node, or a service that is down.</summary>
public sealed partial class NodeRun
{
    // Whatever the run is doing, it must end. The kernel is in a known state.
    private Ending? FindReasonToStop(Run run) => FindReasonToStop(run, out _);

    private Ending? FindReasonToStop(Run run, out Token? token)
    {
        token = null;
        if (ports.Host.IsAbortRequested())
            return new Ending(Verdict.Aborted, DescribeAbort());
        token = ports.Tokens.Read();
        if (token?.IsHeldBy(run.Node, run.Id) != true)
            return new Ending(Verdict.TakenAway, "the token was taken away from this run");
        return run.Rehearsal is { } rehearsal && ports.Rehearsals.Read()?.Id != rehearsal.Id
            ? new Ending(Verdict.Cancelled, "the rehearsal was cancelled")
            : null;
    }

    private string DescribeAbort() =>
        ports.Host.ReadWhoAborted() is { } name ? $"{name} aborted the run" : "the run was aborted";

    // If you end the standby, you want the node back. Do not set it again.
    private Ending? FindEndOfStandby(Run run, ClusterView view)
    {
        // If the journal was lost, it is unknown whether the parked node was drained at all.
        var mayBeSetLater = run.IsStandbyPending && (run.Verdict == Verdict.JournalLost || Elapsed(run) < s_writeLag);
        var isInService = run.Drain == DrainMode.Standby && !mayBeSetLater
            && view.Local is { Online: true, Pending: false, Standby: false };
        return isInService ? new Ending(Verdict.TakenAway, $"the standby of {run.Node} was ended") : null;
    }

    // Before the load: if another member is lost, no load may begin. And the node may be needed (law 10).
    private Ending? FindReasonToReturn(Run run, ClusterView view)
    {
        if (!IsDrainedByUs(run, view))
            return null;
        if (FindCrashInTrial(run, view) is { } crash)
            return crash;
        if (FindLostNode(run, view) is { } lost)
            return new Ending(Verdict.Refused, $"{lost} was lost while {run.Node} was in standby");
        var down = FindServicesThatNeedThisNode(run, view) ?? FindFailingPromotions(run, view);
        return down.Count == 0
            ? null
            : new Ending(Verdict.DrainFailed, $"{string.Join(", ", down)} did not start on another node");
    }

    // After a failed promotion, Pacemaker restarts the instance and tries again, by default without end. Meanwhile, the
    // DC is never idle, and the scheduler always plans a promotion. The second try may succeed, so one failure is not
    // enough. The fail count tells, because crm_mon shows an instance as failed only until it has stopped.
    private static IReadOnlyList<Outage> FindFailingPromotions(Run run, ClusterView view)
    {
        var failing = view.Resources
            .Where(r => run.ResourceBaseline.GetValueOrDefault(r.Id) is { Promoted: > 0 } before
                && r.FailCount >= before.FailCount + 2)
            .Select(r => r.Bundle ?? r.UniqueInstance ?? r.Id).ToHashSet();
        return failing.Count == 0
            ? []
            : [.. Availability.Of(view).FindDown(run.Policy.Stranded()).Where(down => failing.Contains(down.Service))];
    }

    // You may add a node to the cluster during the drain. While it joins, it looks like one that was lost.
    private static string? FindLostNode(Run run, ClusterView view) => view.Nodes
        .FirstOrDefault(node => node.IsLost && node.Name != run.Node && run.NodeBaseline.Contains(node.Name))?.Name;

    // The services that are down because of our standby (law 10). Null if that is unknown, because the cluster is
    // moving resources. But if it has lost a member, do not wait: fencing that one may take minutes.
    private IReadOnlyList<Outage>? FindServicesThatNeedThisNode(Run run, ClusterView view)
    {
        var needed = new NeededNode(ports.Forecast, run.Policy);
        if (!IsDrainedByUs(run, view) || !needed.IsAnythingDown(view))
            return [];
        return view.IsDcIdle || view.Nodes.Any(node => node.IsLost)
            ? needed.FindOutages(run.Node, view, run.AttributeBaseline)
            : null;
    }

    // For a node that waits for a long time. The DC is only asked if the answer matters, because it logs each question.
    private ClusterView ReadWhileWaiting(Run run)
    {
        var view = ports.Cluster.Read(asksDc: false);
        var mayBeDrained = run.Phase == Phase.Drain && view.ActiveOn(run.Node).Count == 0;
        var mayNeedThisNode = new NeededNode(ports.Forecast, run.Policy).IsAnythingDown(view);
        return mayBeDrained || mayNeedThisNode ? ports.Cluster.Read() : view;
    }

    private static bool IsDrainedByUs(Run run, ClusterView view) =>
        run is { Drain: DrainMode.Standby, FoundInStandby: false }
        && view.Local is { Online: true, Pending: false, Unclean: false };
}
