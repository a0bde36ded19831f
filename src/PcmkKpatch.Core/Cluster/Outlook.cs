namespace PcmkKpatch.Core.Cluster;

/// <summary>What the CIB says about services that are down.</summary>
/// <param name="Planned">What the scheduler plans now.</param>
/// <param name="OnPurpose">
/// What you have disabled or left without a primary, what lacks its ticket, and all that cannot run without those.
/// </param>
public sealed record Outlook(IReadOnlyList<PlannedAction> Planned, IReadOnlyList<Outage> OnPurpose)
{
    /// <summary>The cluster properties.</summary>
    public IReadOnlyDictionary<string, string> Properties { get; init; } = new Dictionary<string, string>();

    /// <summary>The permanent attributes of all nodes. crm_mon does not show those of a node that is offline.</summary>
    public IReadOnlyList<(string Node, string Name, string Value)> Attributes { get; init; } = [];

    public bool IsOnPurpose(Outage outage) =>
        OnPurpose.Any(one => one.Service == outage.Resource && (outage.IsOfPrimary || !one.IsOfPrimary));
}
