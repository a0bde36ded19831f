namespace PcmkKpatch.Core.Checks;

/// <summary>
/// A volume of the cluster must be free after its unmount. Otherwise its volume group or its DRBD device cannot stop,
/// and the node is fenced (law 4). Or it stays mounted while another node mounts it, too.
/// </summary>
public static class VolumeChecks
{
    /// <summary>What would still hold a volume when the cluster has stopped all its resources on this node.</summary>
    public static IReadOnlyList<Issue> Check(
        NodePorts ports, Func<ClusterView> readCluster, Policy policy, DrainMode drain)
    {
        if (!Preflight.StopsEverything(policy, drain))
            return [];
        var view = readCluster();
        var node = view.LocalNode;
        var stopped = view.Resources.Where(one => one is { Active: true, Managed: true } && one.Nodes.Contains(node));
        IReadOnlyList<VolumeHolder> ReadHolders()
        {
            var items = ManagedItems.Find(stopped, ports.Forecast.Config());
            var hasVolumes = items.Any(item => item.Kind is ManagedKind.MountPoint or ManagedKind.PointWithoutKill
                or ManagedKind.VolumeGroup);
            return hasVolumes ? ports.Host.ReadVolumeHolders(items) : [];
        }

        return Fact.Try(ReadHolders).IsKnown(out var holders, out var unknown)
            ? [.. holders.Select(one => Catalogue.DrainVolumeHeld.With(one.Who, one.Resource, node, one.Command))]
            : [Catalogue.DrainVolumeUnknown.With(node, unknown)];
    }
}
