namespace PcmkKpatch.Core.Checks;

/// <summary>The source is github.com/SUSE/SAPHanaSR, classic and angi.</summary>
internal sealed class HanaProfile : AgentProfile
{
    internal override string? CostOfAbsence =>
        "the primary keeps its log for this secondary, so its log area can fill, and then SAP HANA stops";

    private protected override string[] Names =>
        ["heartbeat:SAPHana", "heartbeat:SAPHanaController", "suse:SAPHana", "suse:SAPHanaController"];

    public override string? FindWhyNoReturn(
        ResourceView primary, bool isUpdate, Policy policy, IImpactForecast forecast) =>
        forecast.Config().Hana.Any(hana => hana.Id == primary.Id && hana.Registers)
            ? null
            : "without AUTOMATED_REGISTER=true, the old primary does not become the secondary";

    // get_SRHOOK(): what HANA itself has reported last counts, and otherwise what the agent has polled. A secondary
    // that is in sync gets the score 100. SAPHanaSR-ScaleOut has one "glob" value for its two sites.
    internal override ReplicaState Read(Replica replica)
    {
        var prefix = FindPrefix(replica);
        var site = replica.Attribute($"{prefix}_site");
        var properties = replica.Forecast.Config().Properties;
        string?[] reports =
        [
            properties.GetValueOrDefault($"{prefix}_site_srHook_{site}")
                ?? properties.GetValueOrDefault($"{prefix}_glob_srHook"),
            properties.GetValueOrDefault($"{prefix}_site_srPoll_{site}"),
            replica.Attribute($"{prefix}_sync_state") ?? properties.GetValueOrDefault($"{prefix}_glob_sync_state"),
        ];
        return Array.Find(reports, report => report is not (null or "" or "SWAIT")) is { } state
            ? CaughtUpIf(state == "SOK" && replica.Score is not < 0)
            : CaughtUpIf(replica.Score == 100 && reports[0] != "SWAIT");
    }

    internal override bool HasOwnCopy(Replica replica)
    {
        var name = $"{FindPrefix(replica)}_site";
        var primaries = replica.View.Resources.Where(one => one.Promoted && one.Id == replica.Instance.Id);
        return replica.Attribute(name) is not { } site
            || primaries.SelectMany(one => one.Nodes).All(node => replica.View.Node(node)?[name] != site);
    }

    // A site may have several nodes.
    internal override bool IsPartOfPrimary(
        string node, List<ResourceView> instances, List<Replica> others, ClusterView view, IReplicas replicas) =>
        HanaChecks.IsPrimary(node, replicas.ReadParameter(instances[0].Id, "SID") ?? "", instances, view);

    private static string FindPrefix(Replica replica) => $"hana_{replica.Parameter("SID")?.ToLowerInvariant()}";
}

/// <summary>The instance ASCS or SCS holds the locks of an SAP system, and its ERS has their copy.</summary>
internal sealed class SapInstanceProfile : AgentProfile
{
    // The slowest monitor in the vendors' guides runs every two minutes.
    private static readonly TimeSpan s_timeOfMove = TimeSpan.FromMinutes(5);

    // A monitor by hand is a probe, and with MINIMAL_PROBE a probe does not look for the instance.
    public override bool CanBeMonitoredByHand => false;

    private protected override string[] Names => ["heartbeat:SAPInstance"];

    /// <summary>The instances that are no clones, of all systems.</summary>
    public static IEnumerable<ResourceView> FindAll(ClusterView view) =>
        view.Resources.Where(resource => !resource.IsClone && Of(resource) is SapInstanceProfile);

    // With ENSA1, ERS ends itself when ASCS has taken its locks: article 000021333 of SUSE's knowledge base.
    public override bool IsCausedByMove(
        ResourceView failed, string node, string operation, DateTimeOffset at, ClusterView view, IReplicas replicas)
    {
        if (operation != "monitor" || SapInstance.Read(failed, replicas) is not { IsErs: true } ers)
            return false;
        bool HasJustArrived(ResourceView server) => server.Nodes.Contains(node)
            && (server.Role == "Starting" || (at - replicas.ReadStart(server.Id, node))?.Duration() < s_timeOfMove);
        return FindAll(view).Select(resource => SapInstance.Read(resource, replicas))
            .Any(server => server.HoldsLocks && server.Sid == ers.Sid && HasJustArrived(server.Resource));
    }
}

/// <summary>A resource of the agent SAPInstance, with the parts of its InstanceName, such as RH1_ASCS00_host.</summary>
internal sealed record SapInstance(ResourceView Resource, string Sid, string Name)
{
    public bool HoldsLocks => Name is ['A', 'S', 'C', 'S', ..] or ['S', 'C', 'S', ..];

    public bool IsErs => Name is ['E', 'R', 'S', ..];

    public static SapInstance Read(ResourceView resource, IReplicas replicas) =>
        replicas.ReadParameter(resource.Id, "InstanceName")?.Split('_') is [var sid, var name, ..]
            ? new(resource, sid, name)
            : new(resource, "", "");
}
