using System.Text.Json.Serialization;

namespace PcmkKpatch.Core.Cluster;

/// <summary>How much of one resource was active in the whole cluster before the node was drained.</summary>
/// <param name="Active">The number of active instances.</param>
/// <param name="Promoted">The number of promoted instances.</param>
/// <param name="Healthy">No instance was failed or blocked.</param>
/// <param name="Nodes">The nodes of the active instances. Those of promoted instances come first.</param>
public sealed record ResourceLevel(int Active, int Promoted, bool Healthy, IReadOnlyList<string> Nodes)
{
    /// <summary>
    /// The lowest promotion score of an instance that could be promoted, or of all if several are promoted and
    /// monitored; null if there is none. The agent of a database lowers it while the instance has not caught up.
    /// </summary>
    public int? Score { get; init; }

    /// <summary>How many failures of the resource the cluster counted, on all nodes.</summary>
    public int FailCount { get; init; }

    /// <summary>The nodes whose PostgreSQL replicas run, but do not receive all data from the primary.</summary>
    public IReadOnlyList<string> Behind { get; init; } = [];

    /// <summary>The nodes of the promoted instances.</summary>
    [JsonIgnore]
    public IEnumerable<string> PromotedNodes => Nodes.Take(Promoted);
}
