namespace PcmkKpatch.Tests.Simulation;

/// <summary>Services that prefer a node more than they stick to the one on which they run.</summary>
internal sealed partial class SimResources
{
    /// <summary>The node that each such primitive prefers.</summary>
    public Dictionary<string, SimNode> Homes { get; } = [];

    public IEnumerable<string> FindMovingTo(SimNode node) =>
        Homes.Where(home => home.Value == node && node.Running.ContainsKey(home.Key)).Select(home => home.Key);

    private SimNode? FindHome(Partition partition, SimResource resource) =>
        Homes.GetValueOrDefault(resource.Id) is { } home && partition.Members.Contains(home)
        && MayStart(partition, home, resource) ? home : null;
}
