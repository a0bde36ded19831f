namespace PcmkKpatch.Core.Checks;

/// <summary>
/// While you upgrade node by node, older nodes take part in the rollout. They use the same token, but know neither the
/// newer laws nor newer parameters.
/// </summary>
public static class VersionChecks
{
    // All that 0.1.0 reads. It ignores every other name without a word.
    private static readonly string[] s_knownToOlder =
    [
        "allow_stranded", "blackout", "confirm_timeout", "drain", "drain_timeout", "gate_command", "gates",
        "health_check", "loader", "notify", "order", "patch", "pause", "persist", "probation", "reboot", "retry_delay",
        "rollback", "soak", "timezone", "transition_timeout", "window",
    ];

    /// <summary>For "status". A rollout works all the same.</summary>
    public static Issue? DescribeOlder(ClusterView view) =>
        FindOlder(view) is { Count: > 0 } older ? Catalogue.VersionOlderNode.With(older) : null;

    /// <summary>An older node would run as if a parameter was not set.</summary>
    public static IEnumerable<Issue> Check(Token? token, ClusterView view, ClusterConfig config) =>
        MayOlderNodesRun(token) ? Check(FindOlder(view), config) : [];

    /// <summary>
    /// The same for those who halt the rollout, or let it continue. It includes nodes on which the agent is just being
    /// restarted, and only reads the CIB if there is an older node.
    /// </summary>
    public static Issue? FindIgnoredParameter(Token? token, ICluster cluster, Func<ClusterConfig> readConfig)
    {
        if (!MayOlderNodesRun(token))
            return null;
        List<string> older =
        [
            .. cluster.ReadVersions().Where(node => node.Value == NodeView.OlderVersion).Select(node => node.Key)
                .Order(StringComparer.Ordinal),
        ];
        return older.Count == 0 ? null : Check(older, readConfig()).FirstOrDefault();
    }

    // Beside the first release, no run starts anyway. A halt would outlast its upgrade.
    private static bool MayOlderNodesRun(Token? token) => token?.FirstReleaseText is null;

    private static List<string> FindOlder(ClusterView view) =>
        [.. view.Nodes.Where(node => node is { IsMember: true, HasOlderVersion: true }).Select(node => node.Name)];

    private static IEnumerable<Issue> Check(List<string> older, ClusterConfig config) => older.Count == 0
        ? []
        : config.Agents.SelectMany(agent => agent.Parameters.Where(IsIgnoredByOlder)
            .Select(parameter => Catalogue.VersionParameterUnknown.With(older, parameter.Key, agent.Id)));

    private static bool IsIgnoredByOlder(KeyValuePair<string, string> parameter) => parameter.Value.Length > 0
        && !s_knownToOlder.Contains(parameter.Key) && !ParameterChecks.IsOfPacemaker(parameter.Key);
}
