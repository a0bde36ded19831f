namespace PcmkKpatch.Tests.Simulation.Laws;

/// <summary>
/// Law 16. The node of a primary is not drained, nor rebooted with it, while all replicas lag. What counts is what was
/// true when the tick began, and in the CIB that the node has, because the world may change later.
/// </summary>
internal sealed class NoDataLost(World world) : Law(world)
{
    private readonly Dictionary<SimNode, TimeSpan> _tickBegan = [];

    public override void TickBegins(SimNode node) => _tickBegan[node] = World.Now;

    public override void StandbyAsked(SimNode node, bool set)
    {
        if (set)
            MustHaveReplica(node, "is put in standby");
    }

    public override void Rebooting(SimNode node)
    {
        if (node.Disk.Journal is { Phase: Phase.Rollback, Drain: DrainMode.None })
            MustHaveReplica(node, "is rebooted, undrained,");
    }

    private void MustHaveReplica(SimNode node, string what)
    {
        if (World.Cluster.Resources.DatabaseAgent == SimResources.Stateful || !node.Carries("db"))
            return;
        var began = _tickBegan[node];
        var isKnownPrimary = node.PromotedAt < began && node.PromotedAt < World.Cluster.AsOf(node);
        if (isKnownPrimary && World.Nodes.TrueForAll(other => other == node || other.LagsSince < began))
            Violated($"{node} {what} with the primary of db, although no replica has its data");
    }
}
