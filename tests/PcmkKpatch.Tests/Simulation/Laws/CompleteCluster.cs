namespace PcmkKpatch.Tests.Simulation.Laws;

/// <summary>
/// The token is only taken, a patch is only loaded, and a node is only rebooted, if the cluster has quorum and all
/// members are online. A load also needs a DC. What counts is what this node's copy of the CIB could show when the tick
/// began.
/// </summary>
internal sealed class CompleteCluster(World world) : Law(world)
{
    private readonly Dictionary<SimNode, (TimeSpan At, bool InCluster)> _tickBegan = [];

    public override void TickBegins(SimNode node) =>
        _tickBegan[node] = (World.Cluster.AsOf(node), node.Partition is not null);

    public override void TokenChanges(SimNode node, Partition partition, Token from, Token to)
    {
        // After a failed trial, it is only taken to steer the services of the crashed node, and to halt the rollout.
        var isForHalt = node.Disk.Journal is { Phase: Phase.Release, Verdict: Verdict.TrialFailed };
        if (from.State == TokenState.Free && to.State == TokenState.Held && !isForHalt)
            Check(node, partition, "takes the token");
    }

    public override void Loading(SimNode node, PatchModule module)
    {
        Check(node, node.Partition, "loads");
        if (node.Partition?.WithoutDcSince < _tickBegan[node].At)
            Violated($"{node} loads without a DC since {node.Partition.WithoutDcSince}");
    }

    public override void Leaving(SimNode node) => Check(node, node.Partition, "leaves");

    public override void Rebooting(SimNode node)
    {
        if (node.Disk.Journal?.Update is not { IsAway: true })
            Check(node, node.Partition, "reboots");
    }

    // An undo needs no node that is down, if more than half of all nodes stay.
    private bool IsUndoWithSpare(SimNode node, Partition partition) =>
        node.Disk.Journal?.Work.IsUndo == true && 2 * (partition.Members.Count - 1) > World.Nodes.Count;

    private void Check(SimNode node, Partition? partition, string does)
    {
        var (began, inCluster) = _tickBegan[node];
        if (partition is null)
        {
            if (!inCluster)
                Violated($"{node} {does} outside of the cluster");
        }
        else if (partition.InquorateSince < began)
        {
            Violated($"{node} {does} without quorum since {partition.InquorateSince}");
        }
        else if (partition.NotWholeSince < began && !IsUndoWithSpare(node, partition))
        {
            Violated($"{node} {does} in a cluster that is not whole since {partition.NotWholeSince}");
        }
    }
}
