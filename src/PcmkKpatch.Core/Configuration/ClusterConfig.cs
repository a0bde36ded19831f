namespace PcmkKpatch.Core.Configuration;

/// <summary>The element that directly contains a resource.</summary>
public enum Wrapping
{
    /// <summary>The resource is on its own, and runs once.</summary>
    None,

    Clone,

    /// <summary>The older form of a promotable clone.</summary>
    Master,

    /// <summary>A group, which may itself be in a clone.</summary>
    Group,
}

/// <summary>A meta attribute, and the element that sets it.</summary>
/// <param name="Value">The value.</param>
/// <param name="Owner">The id of the resource, group or clone; empty for a default of all resources.</param>
public sealed record Meta(string Value, string Owner);

/// <summary>An operation of a resource. Each text is as it stands in the CIB, and empty if it is not set.</summary>
public sealed record OperationDefinition
{
    /// <summary>start, stop, monitor …</summary>
    public required string Name { get; init; }

    public string Interval { get; init; } = "";

    public string Timeout { get; init; } = "";

    public string OnFail { get; init; } = "";

    public bool Enabled { get; init; } = true;

    /// <summary>What is in force: the cluster's defaults count for what the operation does not set.</summary>
    public OperationDefinition WithDefaults(IReadOnlyDictionary<string, string> defaults) => this with
    {
        Timeout = Timeout.Length > 0 ? Timeout : defaults.GetValueOrDefault("timeout", ""),
        OnFail = OnFail.Length > 0 ? OnFail : defaults.GetValueOrDefault("on-fail", ""),
    };

    /// <summary>
    /// The command that sets this. It has all options, because pcs resets those that are missing.
    /// </summary>
    public string WriteUpdate(string resource)
    {
        (string Name, string Value)[] options =
            [("interval", Interval is "0" or "0s" ? "" : Interval), ("timeout", Timeout), ("on-fail", OnFail)];
        var set = options.Where(option => option.Value.Length > 0).Select(option => $"{option.Name}={option.Value}");
        return $"pcs resource update {resource.AsWord()} op {set.Prepend(Name).AsWords()}";
    }
}

/// <summary>A resource in the CIB that uses this agent.</summary>
public sealed record AgentDefinition
{
    public required string Id { get; init; }

    public Wrapping Wrapping { get; init; }

    /// <summary>The id of the clone or group that directly contains it; empty if there is none.</summary>
    public string Wrapper { get; init; } = "";

    /// <summary>
    /// The meta attributes in force: its own, otherwise those of its clone or group, otherwise the defaults.
    /// </summary>
    public IReadOnlyDictionary<string, Meta> Meta { get; init; } = new Dictionary<string, Meta>();

    public IReadOnlyDictionary<string, string> Parameters { get; init; } = new Dictionary<string, string>();

    /// <summary>
    /// Names the attribute set or template that is not resolved, so that the parameters are unknown. Null if they are
    /// known.
    /// </summary>
    public string? ParametersNotFollowed { get; init; }

    public IReadOnlyList<OperationDefinition> Operations { get; init; } = [];

    /// <summary>The id that commands need for the whole resource: that of its clone or group if there is one.</summary>
    public string Whole => Wrapper.Length > 0 ? Wrapper : Id;
}

/// <summary>A location constraint that never lets a resource run on a node (score -INFINITY).</summary>
/// <param name="Id">The id of the constraint.</param>
/// <param name="Resource">The resource.</param>
/// <param name="Node">The node.</param>
public sealed record KeptAway(string Id, string Resource, string Node)
{
    /// <summary>The ids of our own constraints begin with this.</summary>
    public const string OwnPrefix = "pcmk-kpatch-removed-";

    /// <summary>
    /// It keeps the agent off a node from which the package was removed. Without it, the cluster would try to start the
    /// missing agent.
    /// </summary>
    public bool IsOurs => Id.StartsWith(OwnPrefix, StringComparison.Ordinal);
}

/// <summary>The configuration in the CIB of this agent, and of what it depends on.</summary>
public sealed record ClusterConfig
{
    /// <summary>All resources that use this agent. There should be exactly one.</summary>
    public required IReadOnlyList<AgentDefinition> Agents { get; init; }

    public required IReadOnlyDictionary<string, string> Properties { get; init; }

    public required IReadOnlyDictionary<string, string> OperationDefaults { get; init; }

    public required IReadOnlyList<KeptAway> KeptAway { get; init; }

    /// <summary>The resources of shared storage that uses a distributed lock manager (DLM).</summary>
    public IReadOnlyList<StorageDefinition> Storage { get; init; } = [];

    /// <summary>The resources that run SAP HANA with system replication.</summary>
    public IReadOnlyList<HanaDefinition> Hana { get; init; } = [];

    /// <summary>The parameters of each resource, with all values that its rules may give. They may be secret.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<KeyValuePair<string, string>>> ResourceParameters { get; init; } =
        new Dictionary<string, IReadOnlyList<KeyValuePair<string, string>>>();

    /// <summary>The agent's parameters, or why they are unknown.</summary>
    public Fact<Policy> Policy => Agents switch
    {
        [] => Fact.Unknown<Policy>("the agent is not configured in the cluster"),
        [{ ParametersNotFollowed: { } what }] => Fact.Unknown<Policy>($"{what} is not supported here"),
        [var agent] => Parsed(agent),
        _ => Fact.Unknown<Policy>($"the agent is configured {Agents.Count} times"),
    };

    private static Fact<Policy> Parsed(AgentDefinition agent) =>
        Configuration.Parameters.Parse(name => agent.Parameters.GetValueOrDefault(name), out var errors) is { } policy
            ? Fact.Known(policy)
            : Fact.Unknown<Policy>(string.Join("; ", errors));

    /// <summary>
    /// The attribute sets and templates that are not resolved, one phrase each. Their values are unknown.
    /// </summary>
    public IReadOnlyList<string> NotFollowed { get; init; } = [];
}

/// <summary>A resource of shared storage that uses DLM: a lock daemon, or the mount of a GFS2 file system.</summary>
public sealed record StorageDefinition
{
    public required string Id { get; init; }

    /// <summary>Such as ocf:pacemaker:controld.</summary>
    public required string Agent { get; init; }

    /// <summary>The id of the clone that contains it, directly or in a group; empty if there is none.</summary>
    public string CloneId { get; init; } = "";

    public bool IsGfs2 { get; init; }

    public IReadOnlyList<OperationDefinition> Operations { get; init; } = [];
}

/// <summary>A resource that runs SAP HANA with system replication.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Sid">Its parameter SID.</param>
/// <param name="AutomatedRegister">Its parameter AUTOMATED_REGISTER; null if the value in force is unknown.</param>
public sealed record HanaDefinition(string Id, string Sid, string? AutomatedRegister)
{
    /// <summary>
    /// The old primary becomes the secondary after a takeover. The agents ask ocf_is_true() of resource-agents, which
    /// knows other words than Pacemaker.
    /// </summary>
    public bool Registers => AutomatedRegister is "yes" or "true" or "1" or "YES" or "TRUE" or "True" or "ja" or "on"
        or "ON";

    /// <summary>The provider is "suse" or "heartbeat", depending on the distribution.</summary>
    public static bool IsAgent(string agent) => agent.Split(':')[^1] is "SAPHana" or "SAPHanaController";
}
