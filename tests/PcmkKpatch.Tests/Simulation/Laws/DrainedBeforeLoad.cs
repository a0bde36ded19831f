namespace PcmkKpatch.Tests.Simulation.Laws;

/// <summary>
/// Law 3. A patch is only loaded, and a node is only rebooted into its new kernel, if the drain is complete and the
/// token was seen. Without a drain, the DC must be idle. What counts is whether this was true at some moment
/// of that tick, because the world may change between a check and what follows.
/// </summary>
internal sealed class DrainedBeforeLoad(World world) : Law(world)
{
    private readonly Dictionary<SimNode, (bool Drained, bool Held)> _inTick = [];

    public override void TickBegins(SimNode node)
    {
        if (node.Disk.Journal?.Phase is Phase.Load or Phase.Leave or Phase.Reboot)
            _inTick[node] = default;
        else
            _inTick.Remove(node);
    }

    public override void CheckWorld()
    {
        if (_inTick.Count == 0)
            return;
        foreach (var node in World.Nodes)
        {
            if (node.Worker.InTick && _inTick.TryGetValue(node, out var seen))
                _inTick[node] = (
                    seen.Drained || IsDrained(node),
                    seen.Held
                        || HoldsToken(node)
                        || (node.Partition is not null && HoldsToken(node, World.Cluster.CibOf(node))));
        }
    }

    public override void Loading(SimNode node, PatchModule module) => Check(node, "loads");

    public override void Leaving(SimNode node) => Check(node, "leaves");

    public override void Rebooting(SimNode node)
    {
        if (node.Disk.Journal is { Phase: Phase.Reboot, Update: null })
            Check(node, "reboots");
    }

    private void Check(SimNode node, string what)
    {
        CheckWorld();
        var (drained, held) = _inTick.GetValueOrDefault(node);
        if (!World.ConfiguredDrains.Contains(node.Disk.Journal!.Policy.Drain))
            Violated($"{node} is drained by {node.Disk.Journal.Policy.Drain}, which is not configured");
        if (!drained)
            Violated($"{node} {what} while {string.Join(", ", node.Running.Keys)} is active on it");
        if (!held)
            Violated($"{node} {what} without the token: '{node.Partition?.Cib.Token}'");
    }

    private bool IsDrained(SimNode node) =>
        node.Disk.Journal!.Drain switch
        {
            DrainMode.None => node.Partition is { } partition
                && (World.Cluster.IsDcIdle(partition) || World.Cluster.AsOf(node) < World.Now),
            _ => node.Running.Count == 0,
        };
}
