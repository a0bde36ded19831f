using System.Text.RegularExpressions;

namespace PcmkKpatch.Core.Checks;

/// <summary>
/// While you upgrade node by node, older nodes take part in the rollout. They use the same token, but know neither the
/// newer laws, nor newer parameters and spellings.
/// </summary>
public static partial class VersionChecks
{
    // All that 0.1.0 reads. It ignores every other name without a word.
    private static readonly string[] s_knownToOlder =
    [
        "allow_stranded", "blackout", "confirm_timeout", "drain", "drain_timeout", "gate_command", "gates",
        "health_check", "loader", "notify", "order", "patch", "pause", "persist", "probation", "reboot", "retry_delay",
        "rollback", "soak", "timezone", "transition_timeout", "window",
    ];

    // Its agent does not start with any other id in "gates".
    private static readonly string[] s_gatesOfOlder =
    [
        "dlm.drain", "drain.blocked", "drain.failcount", "drain.interleave", "drain.leftover-constraint",
        "drain.orphaned", "drain.unmanaged", "fencing.device-failed", "fencing.disabled", "fencing.last-failed",
        "fencing.no-device", "fencing.recent", "fencing.unknown", "fleet.kernel-drift", "fleet.oldest-alone",
        "fleet.package-drift", "fleet.patch-drift", "fleet.version-drift", "kernel.next-without-patches",
        "kernel.patch-unsupported", "kernel.support-unknown", "kernel.unsupported", "reboot.again",
        "reboot.kernel-incomplete", "reboot.other-kernel", "reboot.unknown", "reboot.wait-for-all",
        "reboot.without-patch", "survivable.capacity", "survivable.quorum", "survivable.stranded", "survivable.unknown",
    ];

    /// <summary>For "status". A rollout works all the same.</summary>
    public static Issue? DescribeOlder(ClusterView view) =>
        FindOlder(view) is { Count: > 0 } older ? Catalogue.VersionOlderNode.With(older) : null;

    /// <summary>An older node would run as if a parameter was not set, or could not read its value.</summary>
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
        : config.Agents.SelectMany(agent => agent.Parameters.Select(parameter => Check(older, agent, parameter)))
            .OfType<Issue>();

    private static Issue? Check(List<string> older, AgentDefinition agent, KeyValuePair<string, string> parameter)
    {
        if (IsIgnoredByOlder(parameter))
            return Catalogue.VersionParameterUnknown.With(older, parameter.Key, agent.Id);
        if (RespellForOlder(parameter.Key, parameter.Value) is not { } plain)
            return null;
        var command = $"pcs resource update {agent.Id} {parameter.Key}={ParameterChecks.Quote(plain)}";
        return Catalogue.VersionValueUnknown.With(older, parameter.Key, command);
    }

    /// <summary>The value as 0.1.0 needs it. Null if it reads this one, or if no release does.</summary>
    public static string? RespellForOlder(string name, string value)
    {
        if (value.Length == 0 || Parameters.Respell(name, value) is not { } plain)
            return null;
        // It knows no parts of a second, and no seconds in a window.
        if (Parameters.IsDuration(name) && !Durations.IsPlain(plain))
            plain = $"{Math.Ceiling(Durations.Read(plain, out _)!.Value.TotalSeconds)}s";
        else if (name == "window")
            plain = Seconds().Replace(plain, "");
        else if (name == "gates")
            plain = string.Join(", ", plain.Split(", ").Where(gate => s_gatesOfOlder.Contains(gate.Split('=')[0])));

        // It allows spaces around the parts of a list, and any letter case in the days of a window and in "UTC".
        static string Squeeze(string text) => text.Replace(" ", "", StringComparison.Ordinal);
        string Reduce(string text) => name switch
        {
            "window" => Squeeze(text).ToUpperInvariant(),
            "blackout" => OneDay().Replace(Squeeze(text), "$1"),
            "order" or "allow_stranded" or "gates" => Squeeze(text),
            "timezone" when plain == "UTC" => text.ToUpperInvariant(),
            _ => text,
        };
        return Reduce(value) == Reduce(plain) ? null : plain;
    }

    private static bool IsIgnoredByOlder(KeyValuePair<string, string> parameter) => parameter.Value.Length > 0
        && !s_knownToOlder.Contains(parameter.Key) && !ParameterChecks.IsOfPacemaker(parameter.Key);

    [GeneratedRegex("(?<=:[0-9]{2}):[0-9]{2}")]
    private static partial Regex Seconds();

    // A range of one day.
    [GeneratedRegex(@"([0-9-]{5,10})\.\.\1(?![0-9-])")]
    private static partial Regex OneDay();
}
