namespace PcmkKpatch.Core.History;

/// <summary>What the members of the cluster say of themselves at one moment.</summary>
/// <param name="view">The cluster.</param>
/// <param name="published">The text of each node's <see cref="NodeReport"/>.</param>
/// <param name="readHistories">Only called for a node that may be too old to publish one.</param>
public sealed class NodeReports(
    ClusterView view, IReadOnlyDictionary<string, string> published, Func<IReadOnlyList<NodeHistory>> readHistories)
{
    private readonly Dictionary<string, NodeReport?> _known = [];
    private IReadOnlyList<NodeHistory>? _histories;

    public ClusterView View => view;

    /// <summary>The other nodes in service that run the agent, but have no report. No run begins without it.</summary>
    public IEnumerable<string> Missing => view.FindOthersInService().Select(node => node.Name)
        .Where(node => Of(node) is null && view.FindNodesWithAgent().Contains(node));

    /// <summary>The text of a progress, without what only an older node reads in it.</summary>
    public static string Trim(string progress) => Stored.OlderNodes.SplitCountdown(progress).Text;

    /// <summary>The wait in which the run of that node is, or null.</summary>
    public Countdown? FindCountdown(NodeView node) =>
        Of(node.Name)?.Doing is Activity.Running run && run.Phase == NodeState.Parse(node.State).RunPhase
            ? run.Countdown
            : null;

    /// <summary>Null if that is unknown, or if the node is not a member that is online.</summary>
    public NodeReport? Of(string node)
    {
        if (!_known.TryGetValue(node, out var report))
            report = _known[node] = view.Node(node) is { IsMember: true, Online: true } member ? Read(member) : null;
        return report;
    }

    private NodeReport? Read(NodeView node)
    {
        var product = node.Published(AttributeNames.Product);
        if (NodeReport.Parse(published.GetValueOrDefault(node.Name, "")) is not { } report
            || (product is not null && product != report.Product && Stored.OlderNodes.MayBeOlder(node)))
            return Stored.OlderNodes.Guess(node, view, () => _histories ??= readHistories());
        // An agent that is stopped leaves its last report. What the node has is still true.
        return report.Doing is Activity.Running || view.FindNodesWithAgent().Contains(node.Name)
            ? report
            : report.Lasting with { Getting = report.Getting };
    }
}
