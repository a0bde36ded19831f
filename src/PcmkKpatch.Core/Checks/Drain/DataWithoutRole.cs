namespace PcmkKpatch.Core.Checks;

/// <summary>Law 16 for replicated data of which the cluster promotes nothing.</summary>
public static class DataWithoutRole
{
    /// <summary>
    /// DRBD 9 promotes a device by itself when it is mounted, and the cluster need not know of it at all. This node
    /// must not leave with the only good copy.
    /// </summary>
    public static IEnumerable<Issue> CheckDrbd(NodePorts ports, ClusterView view, Policy policy, DateTimeOffset now)
    {
        var (replicas, node) = (ports.Forecast.Replicas, view.LocalNode);
        // ReplicaEvidence checks these, also if the tool does not answer.
        var promotable = view.Resources.Where(resource => AgentProfile.Of(resource) is DrbdProfile).ToList();
        if (!Fact.Try(replicas.ReadDrbd).IsKnown(out var devices, out var why))
        {
            var isCovered = promotable.Count > 0 || policy.GateCommand is not null;
            return isCovered ? [] : [Catalogue.WhetherPeerHasData(node, why)];
        }

        bool IsPromotable(DrbdResource device) =>
            promotable.Exists(one => (replicas.ReadParameter(one.Id, "drbd_resource") ?? one.Id) == device.Name);
        return devices.Where(device => IsOnlyCopy(device) && !IsPromotable(device))
            .Select(device => Describe(device, ports, view, now));
    }

    /// <summary>A store that replicates by itself runs as a plain clone, and we cannot ask it.</summary>
    public static IEnumerable<Issue> CheckStores(string node, ClusterView view, Policy policy) =>
        policy.GateCommand is not null
            ? []
            : view.ActiveOn(node, one => one is { IsClone: true, Role: "Started" } && AgentProfile.Of(one).IsStore)
                .Select(store => Catalogue.ReplicaUnchecked.With(store));

    // A disk is Consistent if DRBD does not know yet whether it is the newest.
    private static bool IsOnlyCopy(DrbdResource device) =>
        (device.IsPrimary || device.Disks.Any(disk => disk is "UpToDate" or "Consistent"))
        && device.Peers.Count > 0 && !device.Peers.Any(peer => peer.HasData);

    private static Issue Describe(DrbdResource device, NodePorts ports, ClusterView view, DateTimeOffset now)
    {
        var (node, name) = (view.LocalNode, $"the DRBD resource {device.Name}");
        var returned = view.Nodes.Select(other => other.Name)
            .FirstOrDefault(other => other != node && ReplicaEvidence.HasJustReturned(other, ports, view, now));
        return returned is not null
            ? Catalogue.ReplicaStarting.With(node, name, returned)
            : Catalogue.ReplicaBehind.With(node, name, "no peer is up to date", "drbdadm status");
    }
}
