namespace PcmkKpatch.Core.Checks;

/// <summary>What decides how the cluster treats a node that is silent or lost.</summary>
public sealed record ClusterDesign
{
    public required Fact<ClusterConfig> Config { get; init; }

    public required Fact<VotesView> Votes { get; init; }

    /// <summary>After how much silence corosync declares a node lost.</summary>
    public required Fact<TimeSpan> TokenTimeout { get; init; }

    /// <summary>After what time the watchdog resets a node on which sbd does not run.</summary>
    public required Fact<TimeSpan> Watchdog { get; init; }

    /// <summary>The disks from which sbd takes that time. Empty if it has none.</summary>
    public IReadOnlyList<string> SbdDisks { get; init; } = [];

    /// <summary>Null if it could not be read.</summary>
    public ClusterView? Cluster { get; init; }
}

/// <summary>
/// Does the cluster tolerate a node that pauses for a moment, as it may while loading a patch? And does it lose a
/// node in an orderly way? A run itself checks whether fencing and quorum work at that moment.
/// </summary>
public static class ClusterSetupChecks
{
    // The defaults of corosync 3.1 and of sbd.
    private static readonly TimeSpan s_token = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan s_watchdog = TimeSpan.FromSeconds(5);

    public static IEnumerable<Issue> Check(ClusterDesign design)
    {
        // AgentChecks reports a configuration that cannot be read.
        var properties = design.Config.OrNull()?.Properties;
        return
        [
            .. CheckToken(design.TokenTimeout),
            .. properties is null ? [] : CheckWatchdog(properties, design),
            .. CheckVotes(design, properties),
        ];
    }

    private static IEnumerable<Issue> CheckToken(Fact<TimeSpan> token)
    {
        if (!token.IsKnown(out var timeout, out var unknown))
            yield return Catalogue.CorosyncUnknown.With(unknown);
        else if (timeout < s_token)
            yield return Catalogue.CorosyncToken.With(timeout);
    }

    private static IEnumerable<Issue> CheckWatchdog(
        IReadOnlyDictionary<string, string> properties, ClusterDesign design)
    {
        if (!HasWatchdog(properties))
            yield break;
        if (!design.Watchdog.IsKnown(out var timeout, out var unknown))
        {
            yield return Catalogue.SbdUnknown.With(unknown);
            yield break;
        }

        var silence = design.TokenTimeout.IsKnown(out var known, out _) ? known : TimeSpan.Zero;
        if (timeout < s_watchdog || timeout <= silence)
        {
            var needed = silence < s_watchdog ? s_watchdog : silence + TimeSpan.FromSeconds(2);
            var seconds = Math.Ceiling(needed.TotalSeconds);
            var tooShort = Catalogue.SbdWatchdog.With(timeout, seconds);
            yield return design.SbdDisks.Count == 0
                ? tooShort
                : tooShort with { Remedy = Catalogue.HowToChangeSbdDisks(design.SbdDisks, seconds) };
        }

        if (CheckWatchdogWait(properties, timeout) is { } issue)
            yield return issue;
    }

    /// <summary>The part that can refuse a run. It only reads the watchdog's timeout if there is one.</summary>
    public static IEnumerable<Issue> CheckWatchdogWait(
        IReadOnlyDictionary<string, string> properties, Func<Fact<TimeSpan>> readWatchdog) =>
        HasWatchdog(properties) && readWatchdog().IsKnown(out var timeout, out _)
            && CheckWatchdogWait(properties, timeout) is { } issue
            ? [issue]
            : [];

    private static bool HasWatchdog(IReadOnlyDictionary<string, string> properties) =>
        CibBoolean.IsTrue(properties.GetValueOrDefault("have-watchdog"));

    private static Issue? CheckWatchdogWait(IReadOnlyDictionary<string, string> properties, TimeSpan watchdog)
    {
        // Since Pacemaker 3.0.2, the new name overrides the old one.
        const string NewName = "fencing-watchdog-timeout";
        var name = properties.ContainsKey(NewName) ? NewName : "stonith-watchdog-timeout";
        var text = properties.GetValueOrDefault(name, "0");
        // A negative value means twice the timeout of sbd.
        if (text.TrimStart().StartsWith('-'))
            return null;
        if (TimeText.ParseDuration(text, TimeSpan.FromDays(1)) is not { } wait)
            return Catalogue.SbdUnknown.With($"{name}={text} is not a time");
        var needed = Math.Ceiling(2 * watchdog.TotalSeconds).ToString();
        var command = $"pcs property set {name.AsWord()}={needed.AsWord()}";
        return wait > TimeSpan.Zero && wait < 2 * watchdog
            ? Catalogue.SbdStonithWatchdogTimeout.With(wait, watchdog, command)
            : null;
    }

    private static IEnumerable<Issue> CheckVotes(ClusterDesign design, IReadOnlyDictionary<string, string>? properties)
    {
        if (properties?.GetValueOrDefault("no-quorum-policy")?.ToUpperInvariant() == "IGNORE")
            yield return Catalogue.QuorumIgnored.With();
        if (!design.Votes.IsKnown(out var view, out var unknown))
            yield return Catalogue.QuorumUnknown.With(unknown);
        else if (view is { TwoNode: true, WaitForAll: false })
            yield return Catalogue.QuorumWaitForAll.With();
        else if (view.IsDeviceStopped(design.Cluster))
            yield return Catalogue.QuorumDeviceStopped.With(view.Total, view.Total + view.Absent);
        else if (view is { TwoNode: false, AutoTieBreaker: false, Device: null } && (view.Total + view.Absent) % 2 == 0)
            yield return Catalogue.QuorumEven.With(view.Total + view.Absent);
    }
}

/// <summary>
/// Can a node with GFS2 or shared LVM be drained without harm to the others? The recommendations are those of Red
/// Hat's guide "Configuring GFS2 file systems". The times are those that the resource agents ask for.
/// </summary>
public static class StorageSetupChecks
{
    public const string Daemon = "ocf:pacemaker:controld";
    public const string FileSystem = "ocf:heartbeat:Filesystem";
    public const string LockDaemon = "ocf:heartbeat:lvmlockd";

    private static readonly TimeSpan s_defaultTimeout = TimeSpan.FromSeconds(20);

    // For a resource without a monitor.
    private static readonly OperationDefinition s_monitor =
        new() { Name = "monitor", Interval = "30s", Timeout = "90s" };

    // The metadata of Pacemaker 2.0 to 3.0 and of resource-agents 4.7 to 4.16.
    private static readonly Dictionary<string, (int Start, int Stop)> s_timeouts = new()
    {
        [Daemon] = (90, 100),
        [FileSystem] = (60, 60),
        [LockDaemon] = (90, 90),
    };

    /// <summary>GFS2 needs no-quorum-policy=freeze. So do not advise another value first.</summary>
    public static IEnumerable<Issue> WithOneQuorumPolicy(IReadOnlyList<Issue> issues)
    {
        var ofStorage = issues.FirstOrDefault(issue => issue.Id == Catalogue.StorageNoQuorumPolicy.Id);
        return issues.Select(issue => issue.Id == Catalogue.QuorumIgnored.Id && ofStorage is not null
            ? issue with { Command = ofStorage.Command }
            : issue);
    }

    /// <summary>Nothing if no lock manager is configured.</summary>
    public static IEnumerable<Issue> Check(ClusterConfig config)
    {
        if (!config.Storage.Any(resource => resource.Agent == Daemon))
            return [];
        return
        [
            .. CheckQuorum(config),
            .. config.Storage.SelectMany(CheckClone),
            .. config.Storage.SelectMany(resource => CheckMonitor(resource, config)),
            .. config.Storage.SelectMany(resource => CheckTimeouts(resource, config)),
        ];
    }

    private static IEnumerable<Issue> CheckQuorum(ClusterConfig config)
    {
        var policy = config.Properties.GetValueOrDefault("no-quorum-policy", "stop");
        var freezes = policy.Equals("freeze", StringComparison.OrdinalIgnoreCase);
        if (!freezes && config.Storage.Any(resource => resource.IsGfs2))
            yield return Catalogue.StorageNoQuorumPolicy.With(policy);
    }

    private static IEnumerable<Issue> CheckClone(StorageDefinition resource)
    {
        if (resource.CloneId.Length == 0)
            yield return Catalogue.StorageNotCloned.With(resource.Id);
    }

    private static IEnumerable<Issue> CheckMonitor(StorageDefinition resource, ClusterConfig config)
    {
        bool Fences(OperationDefinition monitor) =>
            monitor.WithDefaults(config.OperationDefaults).OnFail.Equals("fence", StringComparison.OrdinalIgnoreCase);
        var monitors = resource.Operations.Where(operation => operation.Name == "monitor").ToList();
        var wrong = monitors.Count == 0 ? s_monitor : monitors.Find(monitor => !Fences(monitor));
        if (wrong is null)
            yield break;
        var command = (wrong with { OnFail = "fence" }).WriteUpdate(resource.Id);
        yield return Catalogue.StorageOnFail.With(resource.Id, command);
    }

    private static IEnumerable<Issue> CheckTimeouts(StorageDefinition resource, ClusterConfig config)
    {
        var (start, stop) = s_timeouts[resource.Agent];
        foreach (var (name, seconds) in ((string, int)[])[("start", start), ("stop", stop)])
        {
            var operation = resource.Operations.FirstOrDefault(operation => operation.Name == name)
                ?? new OperationDefinition { Name = name };
            var text = operation.WithDefaults(config.OperationDefaults).Timeout;
            var timeout = text.Length == 0 ? s_defaultTimeout : TimeText.ParseDuration(text, TimeSpan.FromDays(30));
            var needed = TimeSpan.FromSeconds(seconds);
            var timeoutNeeded = $"{seconds}s";
            var command = (operation with { Timeout = timeoutNeeded }).WriteUpdate(resource.Id);
            if (timeout is null)
                yield return Catalogue.StorageUnknown.With(name, resource.Id, text, command);
            else if (timeout < needed)
                yield return Catalogue.StorageTimeout.With(name, resource.Id, timeout, needed, command);
        }
    }
}

/// <summary>Do all nodes run the same software and the agent, and do its parameters fit this cluster?</summary>
public static class FleetSetupChecks
{
    /// <param name="view">The cluster.</param>
    /// <param name="config">The configuration in the CIB. Null if it could not be read.</param>
    /// <param name="version">The version of pcmk-kpatch on this node.</param>
    public static IEnumerable<Issue> Check(ClusterView view, ClusterConfig? config, string version)
    {
        // Vendors support a mixture for a limited time only, so each one deserves a warning.
        var issues = DriftChecks.Find(view).Select(drift => drift with { Severity = Severity.Warning }).ToList();
        var online = view.Nodes.Where(node => node.HasJoined).ToList();
        issues.AddRange(online.Select(node => CheckVersion(node, view.LocalNode, version)).OfType<Issue>());
        issues.AddRange(view.Nodes.Where(node => !node.IsMember)
            .Select(node => Catalogue.NodeRemote.With(node.Name) with { Node = node.Name }));
        issues.AddRange(WithoutAgent(view, config));
        issues.AddRange(config is null ? [] : ParameterChecks.CheckMatches(config, view));
        return issues;
    }

    /// <summary>
    /// The nodes on which the agent should be started, but is not. <see cref="AgentChecks"/> reports what the
    /// configuration prevents, and a run stops the agent while its node is in standby.
    /// </summary>
    public static IEnumerable<Issue> WithoutAgent(ClusterView view, ClusterConfig? config)
    {
        if (config is not null && AgentChecks.FindWhyStopped(config) is not null)
            yield break;
        var withAgent = view.FindNodesWithAgent();
        var id = view.Resources.FirstOrDefault(resource => resource.IsOurs)?.Id ?? "kpatch";
        foreach (var node in view.Nodes.Where(node => node.HasJoined))
        {
            var isInRun = NodeState.Parse(node.State).RunPhase is not null;
            var isKeptAway = config is not null && AgentChecks.FindKeptAway(config, node.Name) is not null;
            if (withAgent.Contains(node.Name) || isInRun || isKeptAway)
                continue;
            // The agent publishes its version as soon as it has been started once.
            var first = node.Published(AttributeNames.Product) is null
                ? $"install the package pcmk-kpatch on {node.Name}. If it is installed, see why: crm_mon -1rf"
                : "see why: crm_mon -1rf";
            var remedy = node.Standby
                ? $"pcs node unstandby {node.Name.AsWord()}"
                : $"{first}; then run: pcs resource cleanup {id.AsWord()}";
            yield return Catalogue.NodeWithoutAgent.With(node.Name, remedy) with { Node = node.Name };
        }
    }

    private static Issue? CheckVersion(NodeView node, string local, string version)
    {
        var published = node[AttributeNames.Product];
        if (published == version)
            return null;
        if (node.Name == local)
            return published.Length == 0 ? null : Catalogue.FleetProductStale.With(node.Name, published, version);
        var issue = published.Length == 0
            ? Catalogue.FleetProductUnknown.With(node.Name)
            : Catalogue.FleetProductDrift.With(node.Name, published, local, version);
        return issue with { Node = node.Name };
    }
}
