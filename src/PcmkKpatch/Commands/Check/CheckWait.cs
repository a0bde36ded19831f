namespace PcmkKpatch.Commands;

/// <summary>
/// A node needs some seconds after the start of its agent to check itself and to publish. "check" waits for that, so
/// that it does not warn of what is only new.
/// </summary>
internal static class CheckWait
{
    private static readonly TimeSpan s_timeToPublish = TimeSpan.FromMinutes(1);

    public static TimeSpan Longest => TimeSpan.FromSeconds(30);

    public static TimeSpan Pause => TimeSpan.FromSeconds(1);

    /// <summary>The nodes that are about to publish. Empty if there are none, or the cluster does not answer.</summary>
    public static List<string> FindAwaited(ICluster cluster, PacemakerForecast snapshot) => Fact.Try(() =>
    {
        var (config, view) = (snapshot.Config(), cluster.Read());
        var findings = NodePlanner.ReadFindings(view);
        bool HasPublished(NodeView node) =>
            node.State.Length > 0 && (node.Name == view.LocalNode || findings.ContainsKey(node.Name));
        // A busy cluster may be about to start the agent.
        bool IsStarting(NodeView node) =>
            (!view.IsDcIdle && !view.FindNodesWithAgent().Contains(node.Name)) || IsNew(node.Name);
        var expected = view.Nodes.Where(node => node.IsInService && AgentChecks.FindWhyStopped(config) is null
            && AgentChecks.FindKeptAway(config, node.Name) is null);
        return expected.Where(node => !HasPublished(node) && IsStarting(node)).Select(node => node.Name).ToList();
    }).OrNull() ?? [];

    /// <summary>The agent has begun there so recently that its next monitor may publish more.</summary>
    public static bool IsNew(string node) =>
        Fact.IsTrue(() => AgentHistory.HasBegunAfter(node, DateTimeOffset.UtcNow - s_timeToPublish));
}
