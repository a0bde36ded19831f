namespace PcmkKpatch.Tests.Simulation.Laws;

/// <summary>
/// Law 16. No acknowledged write is lost because the program has ended its standby while the database had no primary,
/// unless gates accepts that. What counts is what the cluster knew when the tick began.
/// </summary>
internal sealed class NoStalePrimary(World world) : Law(world)
{
    private readonly Dictionary<SimNode, TimeSpan> _tickBegan = [];
    private readonly HashSet<SimNode> _returnedStale = [];
    private TimeSpan _hadPrimary;

    private SimResources Resources => World.Cluster.Resources;

    public override void TickBegins(SimNode node) => _tickBegan[node] = World.Now;

    // A node that has crashed is the primary until corosync has noticed that, and a DC has written it down.
    public override void TimePasses(TimeSpan until)
    {
        if (Resources.HasData && World.Nodes.Exists(node => node.PoweredOn && node.Carries("db")))
            _hadPrimary = until;
    }

    public override void StandbyAsked(SimNode node, bool set)
    {
        var known = _hadPrimary + Timing.TokenTimeout + Timing.Election;
        var isKnown = known < _tickBegan[node] && known < World.Cluster.AsOf(node);
        var isAccepted = node.Disk.Journal?.Policy.Gates.Contains("replica.stale", StringComparison.Ordinal) == true;
        var isWanted = node.Partition is { } partition && Resources.ShouldHavePrimary(partition);
        if (!set && isKnown && isWanted && !isAccepted && !node.Running.ContainsKey("db"))
            _returnedStale.Add(node);
    }

    public override void ResourceChanges(SimNode node, string resource, string? role)
    {
        if (role != "Promoted")
            return;
        if (_returnedStale.Contains(node) && node.Writes < Resources.Writes)
            Violated($"{node} is promoted after our standby, without the writes of {Resources.Writes - node.Writes}");
        _returnedStale.Clear();
    }
}
