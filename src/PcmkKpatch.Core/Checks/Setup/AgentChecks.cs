namespace PcmkKpatch.Core.Checks;

/// <summary>Is this agent configured once, as an anonymous clone that runs on every node, without doing harm?</summary>
public static class AgentChecks
{
    private const int ManyFailures = 100;

    /// <param name="config">The configuration in the CIB.</param>
    /// <param name="view">The cluster. Null if it could not be read.</param>
    public static IEnumerable<Issue> Check(Fact<ClusterConfig> config, ClusterView? view)
    {
        if (!config.IsKnown(out var known, out var unknown))
            return [Catalogue.AgentUnknown.With(unknown)];
        if (known.Agents.Count == 0)
            return [Catalogue.AgentNone.With()];
        if (known.Agents.Count > 1)
            return [DescribeSeveral([.. known.Agents.Select(agent => agent.Id)])];

        var agent = known.Agents[0];
        return
        [
            .. CheckForm(agent, known, view),
            .. CheckMeta(agent),
            .. ParameterChecks.Check(agent),
            .. OperationChecks.Check(agent, known.OperationDefaults),
            .. known.NotFollowed.Select(what => Catalogue.AgentUnknown.With($"{what} is not supported here")),
        ];
    }

    /// <summary>
    /// If several resources use this agent, each of them writes its parameters to the same file again and again. Then
    /// retry_delay has no effect, because the parameters seem to have changed since the last run.
    /// </summary>
    public static IEnumerable<Issue> CheckStarted(ClusterView view)
    {
        var ids = view.Resources.Where(resource => resource is { IsOurs: true, Active: true })
            .Select(resource => resource.Id).Distinct().ToList();
        return ids.Count > 1 ? [DescribeSeveral(ids)] : [];
    }

    /// <summary>The nodes on which the agent could be started, but is not.</summary>
    public static IReadOnlyList<string> FindMissing(ClusterView view)
    {
        if (view.Maintenance || view.StopAllResources)
            return [];
        var withAgent = view.FindNodesWithAgent();
        return
        [
            .. view.Nodes
                .Where(node => node is { IsInService: true, Pending: false })
                .Select(node => node.Name).Where(name => !withAgent.Contains(name)),
        ];
    }

    /// <summary>Why the agent is started on no node: it is not configured, or disabled. Otherwise null.</summary>
    public static Issue? FindWhyStopped(ClusterConfig config) => config.Agents switch
    {
        [] => Catalogue.AgentNone.With(),
        [var agent] when IsDisabled(agent) => Catalogue.AgentDisabled.With(agent.Whole),
        _ => null,
    };

    /// <summary>The constraint that keeps the agent off the node; null if there is none.</summary>
    public static KeptAway? FindKeptAway(ClusterConfig config, string node) =>
        config.KeptAway.FirstOrDefault(kept => kept.Node == node && config.Agents.Any(agent => IsAbout(kept, agent)));

    private static Issue DescribeSeveral(List<string> ids) => Catalogue.AgentSeveral.With(ids.Count, ids, ids[^1]);

    private static IEnumerable<Issue> CheckForm(AgentDefinition agent, ClusterConfig config, ClusterView? view)
    {
        if (agent.Wrapping == Wrapping.None)
            return [Catalogue.AgentNotCloned.With(agent.Id)];
        if (agent.Wrapping == Wrapping.Group)
            return [Catalogue.AgentInGroup.With(agent.Id, agent.Wrapper)];
        return
        [
            .. agent.Wrapping == Wrapping.Master ? [Catalogue.AgentMaster.With(agent.Wrapper, agent.Id)] : (Issue[])[],
            .. CheckClone(agent, view),
            .. CheckConstraints(agent, config, view),
        ];
    }

    private static IEnumerable<Issue> CheckClone(AgentDefinition agent, ClusterView? view)
    {
        if (FindTrue(agent, "promotable") is { } promotable)
            yield return Catalogue.AgentPromotable.With(agent.Wrapper, Remove(promotable, "promotable"));
        if (FindTrue(agent, "globally-unique") is { } unique)
            yield return Catalogue.AgentGloballyUnique.With(agent.Wrapper, Remove(unique, "globally-unique"));
        if (agent.Meta.TryGetValue("clone-max", out var max))
        {
            var isEnough = int.TryParse(max.Value, out var most) && most >= view?.Nodes.Count(node => node.IsMember);
            if (!isEnough)
                yield return Catalogue.AgentCloneMax.With(agent.Wrapper, max.Value, Remove(max, "clone-max"));
        }

        if (agent.Meta.TryGetValue("clone-node-max", out var each) && each.Value != "1")
            yield return Catalogue.AgentCloneNodeMax.With(agent.Wrapper, each.Value, Remove(each, "clone-node-max"));
    }

    private static IEnumerable<Issue> CheckConstraints(AgentDefinition agent, ClusterConfig config, ClusterView? view)
    {
        var members = view?.Nodes.Where(node => node.IsMember).Select(node => node.Name).ToList();
        foreach (var kept in config.KeptAway.Where(kept => IsAbout(kept, agent)))
        {
            if (members?.Contains(kept.Node) == false)
                continue;
            yield return kept.IsOurs
                ? Catalogue.AgentRemoved.With(kept.Node)
                : Catalogue.AgentKeptAway.With(kept.Id, kept.Resource, kept.Node);
        }

        var isOptIn = !CibBoolean.IsTrue(config.Properties.GetValueOrDefault("symmetric-cluster", "true"));
        if (isOptIn && !IsDisabled(agent) && view is not null && FindMissing(view) is { Count: > 0 } missing)
            yield return Catalogue.AgentOptIn.With(missing, agent.Wrapper);
    }

    private static bool IsAbout(KeptAway kept, AgentDefinition agent) =>
        kept.Resource == agent.Id || kept.Resource == agent.Wrapper;

    private static IEnumerable<Issue> CheckMeta(AgentDefinition agent)
    {
        if (IsDisabled(agent))
            yield return Catalogue.AgentDisabled.With(agent.Whole);
        if (!CibBoolean.IsTrue(agent.Meta.GetValueOrDefault("is-managed")?.Value ?? "true"))
            yield return Catalogue.AgentUnmanaged.With(agent.Whole);
        if (FindTrue(agent, "maintenance") is { } maintenance)
            yield return Catalogue.AgentMaintenance.With(agent.Whole, Remove(maintenance, "maintenance"));
        if (CheckFailureTimeout(agent) is { } issue)
            yield return issue;
    }

    // After migration-threshold failures, the agent stays off the node until they are forgotten.
    private static Issue? CheckFailureTimeout(AgentDefinition agent)
    {
        var threshold = agent.Meta.GetValueOrDefault("migration-threshold")?.Value;
        var text = agent.Meta.GetValueOrDefault("failure-timeout")?.Value ?? "0";
        if (Durations.ReadIntervalAsPacemaker(text) is not { } timeout)
            return Catalogue.AgentUnknown.With($"failure-timeout={text} is not a time");
        if (timeout == TimeSpan.Zero)
        {
            // Guides for SAP set 5000 as the default of all resources, which means never.
            var isNever = threshold?.TrimStart('+').ToUpperInvariant() is null or "INFINITY"
                || (long.TryParse(threshold, out var failures) && failures is 0 or >= ManyFailures);
            return isNever ? null : Catalogue.AgentMigrationThreshold.With(threshold!, agent.Id);
        }

        return timeout < TimeSpan.FromMinutes(1) ? Catalogue.AgentFailureTimeout.With(text, agent.Id) : null;
    }

    private static bool IsDisabled(AgentDefinition agent) =>
        "Stopped".Equals(agent.Meta.GetValueOrDefault("target-role")?.Value, StringComparison.OrdinalIgnoreCase);

    private static Meta? FindTrue(AgentDefinition agent, string name) =>
        agent.Meta.TryGetValue(name, out var meta) && CibBoolean.IsTrue(meta.Value) ? meta : null;

    private static string Remove(Meta meta, string name) => meta.Owner.Length > 0
        ? $"pcs resource meta {meta.Owner.AsWord()} {name.AsWord()}="
        : $"pcs resource defaults update {name.AsWord()}=";
}

/// <summary>Are the agent's operations configured as its metadata asks, and does their failure do no harm?</summary>
internal static class OperationChecks
{
    private const string Monitor = "monitor";

    // Pacemaker's default.
    private static readonly TimeSpan s_defaultTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan s_shortestInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_longestInterval = TimeSpan.FromMinutes(5);
    private static readonly string[] s_harmful = ["fence", "standby", "block", "stop"];

    /// <param name="agent">The agent's resource.</param>
    /// <param name="defaults">The cluster's defaults for operations.</param>
    public static IEnumerable<Issue> Check(AgentDefinition agent, IReadOnlyDictionary<string, string> defaults)
    {
        foreach (var name in (string[])["start", "stop", Monitor])
        {
            var configured = agent.Operations.Where(operation => operation.Name == name).ToList();
            foreach (var operation in configured.Count > 0 ? configured : [new OperationDefinition { Name = name }])
            {
                var command = WriteCommand(agent, operation, defaults);
                var inForce = operation.WithDefaults(defaults);
                var issues = CheckInterval(agent, inForce, command)
                    .Concat(CheckTimeout(agent, inForce, command))
                    .Concat(CheckOnFail(agent, inForce, command));
                foreach (var issue in issues)
                    yield return issue;
            }
        }
    }

    // Corrects the options that are wrong, and keeps the others.
    private static string WriteCommand(
        AgentDefinition agent, OperationDefinition operation, IReadOnlyDictionary<string, string> defaults)
    {
        var needed = Metadata.Timeout(operation.Name);
        if (operation.Name == Monitor && !agent.Operations.Any(other => other.Name == Monitor))
        {
            return $"pcs resource op add {agent.Id.AsWord()} monitor "
                + $"interval={Write(Metadata.Interval)} timeout={Write(needed)}";
        }

        var interval = IsGood(ParseInterval(operation.Interval)) ? operation.Interval : Write(Metadata.Interval);
        var onFail = IsHarmful(operation.Name, operation.OnFail) ? "" : operation.OnFail;
        var isDefaultHarmful = IsHarmful(operation.Name, defaults.GetValueOrDefault("on-fail", ""));
        var corrected = operation with
        {
            Interval = operation.Name == Monitor ? interval : "",
            Timeout = Parse(operation.Timeout) >= needed ? operation.Timeout : Write(needed),
            OnFail = onFail.Length == 0 && isDefaultHarmful ? "restart" : onFail,
        };
        return corrected.WriteUpdate(agent.Id);
    }

    private static IEnumerable<Issue> CheckInterval(
        AgentDefinition agent, OperationDefinition operation, string command)
    {
        if (operation.Name != Monitor)
            yield break;
        var interval = ParseInterval(operation.Interval);
        if (!operation.Enabled || interval == TimeSpan.Zero)
            yield return Catalogue.AgentNoMonitor.With(agent.Id, command);
        else if (interval is null)
            yield return Catalogue.AgentOperationUnknown.With(Monitor, agent.Id, operation.Interval, command);
        else if (interval > s_longestInterval)
            yield return Catalogue.AgentIntervalLong.With(agent.Id, interval, command);
        else if (interval < s_shortestInterval)
            yield return Catalogue.AgentIntervalShort.With(agent.Id, interval, command);
    }

    private static IEnumerable<Issue> CheckTimeout(
        AgentDefinition agent, OperationDefinition operation, string command)
    {
        // A missing monitor is reported as that.
        if (operation is { Name: Monitor, Interval: "" })
            yield break;
        var timeout = operation.Timeout.Length > 0 ? Parse(operation.Timeout) : s_defaultTimeout;
        var needed = Metadata.Timeout(operation.Name);
        if (timeout is null)
            yield return Catalogue.AgentOperationUnknown.With(operation.Name, agent.Id, operation.Timeout, command);
        else if (timeout < needed)
            yield return Catalogue.AgentTimeout.With(operation.Name, agent.Id, timeout, needed, command);
    }

    private static IEnumerable<Issue> CheckOnFail(
        AgentDefinition agent, OperationDefinition operation, string command)
    {
        if (IsHarmful(operation.Name, operation.OnFail))
            yield return Catalogue.AgentOnFail.With(operation.Name, agent.Id, operation.OnFail, command);
    }

    // A stop that fails fences the node anyway, and this agent's stop never fails.
    private static bool IsHarmful(string operation, string onFail) =>
        operation != "stop" && s_harmful.Contains(onFail, StringComparer.OrdinalIgnoreCase);

    private static bool IsGood(TimeSpan? interval) => interval >= s_shortestInterval && interval <= s_longestInterval;

    private static TimeSpan? ParseInterval(string text) =>
        text.Length == 0 ? TimeSpan.Zero : Durations.ReadIntervalAsPacemaker(text);

    private static TimeSpan? Parse(string text) =>
        text.Length == 0 ? TimeSpan.Zero : TimeText.ParseDuration(text, TimeSpan.FromDays(30));

    private static string Write(TimeSpan time) => $"{time.TotalSeconds:0.##}s";
}
