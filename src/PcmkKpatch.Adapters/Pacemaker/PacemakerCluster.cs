using System.Diagnostics;

namespace PcmkKpatch.Pacemaker;

/// <summary>The cluster through Pacemaker's own tools.</summary>
/// <param name="node">Returns this node's name in the cluster.</param>
/// <param name="ask">Returns the output of crm_mon. By default, crm_mon runs at each call.</param>
internal sealed class PacemakerCluster(Func<string> node, Func<CrmMon>? ask = null) : ICluster
{
    // A DC that died is still named until another one is elected, and crmadmin would wait 30 s for it. One that is
    // alive answers within a second or two.
    private static readonly TimeSpan s_dcDeadline = TimeSpan.FromSeconds(5);

    // Without this, crmadmin of 2.1.5 to 2.1.8 keeps a processor busy while it waits: pcmk__send_ipc_request() in
    // lib/common/ipc_client.c. 2.0 reads milliseconds, and later versions seconds, so our own deadline always ends it.
    private const string ToolTimeout = "--timeout=30000";

    // Between the questions to a DC that is checking the cluster, in milliseconds.
    private static readonly int[] s_pauses = [20, 40, 80, 160];

    private static readonly TimeSpan s_restoreInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_restoreDeadline = TimeSpan.FromSeconds(5);

    private readonly ReturnForecasts _returns = new();
    private string? _dc;
    private long? _restored;
    private CrmMon? _newest;

    /// <summary>
    /// Whether a read also restores lost attributes. The worker needs that: without its promotion score, a replica
    /// counts as one that has not caught up.
    /// </summary>
    public bool RestoresAttributes { get; init; }

    /// <summary>
    /// Has the attribute daemon write the attributes of all nodes to the CIB again, see
    /// <see cref="ClusterView.HasLostAttributes"/>.
    /// </summary>
    public static void RestoreAttributes()
    {
        CibWriter.RequireMembership();
        Tool.Run("attrd_updater", ["--refresh"], s_restoreDeadline);
    }

    /// <summary>Deletes the history of a resource on a node. The cluster then probes the resource there.</summary>
    public static void Refresh(string resource, string node) =>
        CibWriter.DeleteHistory("--refresh", "--resource", resource, "--node", node);

    /// <summary>
    /// Asks the DC before and after crm_mon. Otherwise a resource that moved meanwhile could be shown as stopped in a
    /// cluster that has finished, as if it could not start anywhere.
    /// </summary>
    public ClusterView Read(bool asksDc = true)
    {
        var hasQuorum = BackgroundQuery.Start(CrmNode.HasQuorum);
        var wasIdle = asksDc && (_dc is null || IsIdle(_dc));
        var mon = _newest = (ask ?? CrmMon.Ask)();
        var isSameDc = _dc is null || _dc == mon.Dc;
        _dc = mon.Dc;
        var isIdle = wasIdle && isSameDc && _dc is not null && IsIdle(_dc);
        var view = View(mon, node(), hasQuorum.Await(), isIdle);
        // A node that has just joined publishes its attributes as soon as the cluster is idle.
        if (RestoresAttributes && view.HasLostAttributes && IsRestoreDue
            && (asksDc ? isIdle : _dc is not null && IsIdle(_dc)))
            Restore();
        return view;
    }

    /// <summary>The forecast for the next step of a run. It shares crm_mon's answer with that step.</summary>
    public PacemakerForecast BeginForecast()
    {
        _newest = null;
        return new PacemakerForecast(() => _newest ?? CrmMon.Ask()) { Returns = _returns };
    }

    private bool IsRestoreDue =>
        _restored is not { } last || Stopwatch.GetElapsedTime(last) >= s_restoreInterval;

    private void Restore()
    {
        _restored = Stopwatch.GetTimestamp();
        try
        {
            RestoreAttributes();
        }
        catch (ToolFailedException)
        {
            // The view is correct all the same, and the attributes are still missing in the next one.
        }
    }

    /// <summary>Combines what the tools said.</summary>
    public static ClusterView View(CrmMon mon, string localNode, bool quorumByMembership, bool isDcIdle) =>
        new ClusterView
        {
            LocalNode = localNode,
            Dc = mon.Dc,
            QuorumByCib = mon.WithQuorum,
            QuorumByMembership = quorumByMembership,
            Maintenance = mon.Maintenance,
            StopAllResources = mon.StopAllResources,
            FencingEnabled = mon.Fencing == true,
            IsDcIdle = isDcIdle,
            Nodes = mon.Nodes,
            Resources = mon.Resources,
            Failures = mon.Failures,
        }.WithoutOldAttributes();

    public Standby ReadStandby() => FirstReleaseStandby.AddTo(CibAdmin.QueryStandby(node()), node());

    public void SetStandby() => ChangeStandby("--update", Standby.OurValue);

    public void ClearStandby()
    {
        if (FirstReleaseStandby.Clear(node()))
            return;
        // If there are two such attributes, crm_attribute deletes neither. Since 2.1.5 it exits with 0 all the same:
        // cib__delete_node_attr() in lib/cib/cib_attrs.c.
        var output = ChangeStandby("--delete");
        if (!output.StartsWith("Multiple attributes match", StringComparison.Ordinal))
            return;
        var matches = string.Join(' ', output.Split([' ', '\t', '\n'], StringSplitOptions.RemoveEmptyEntries));
        var command = $"crm_attribute --node {node().AsWord()} --name standby --id ID --delete";
        throw new ToolFailedException("crm_attribute", null, $"{matches}. None was deleted. Delete one: {command}");
    }

    public void BumpCibVersion() => CibWriter.BumpVersion();

    public IReadOnlyList<Downtime> ReadDowntimes(DateTimeOffset since) =>
        OperationHistory.ReadDowntimes(CibAdmin.Query().OpenText(), since);

    // crm_attribute has no compare-and-set. So look for your standby last, right before the write.
    private string ChangeStandby(params string[] change) => CibWriter.Run(
        "crm_attribute", ["--node", node(), "--lifetime", "forever", "--name", "standby", .. change],
        isStillWanted: () => ReadStandby() is var standby && (standby.IsOurs || !CibBoolean.IsTrue(standby.Permanent)));

    /// <summary>The cluster has a DC, and it has nothing left to do.</summary>
    public static bool IsIdle()
    {
        const string Label = "Designated Controller is: ";
        try
        {
            // Unlike crm_mon, this is as fast in a large cluster as in a small one.
            var answer = Tool.TryRun("crmadmin", ["--dc_lookup", ToolTimeout], s_dcDeadline).Output.Trim();
            // Without a DC, the name is missing, or "not yet elected".
            return answer.StartsWith(Label, StringComparison.Ordinal) && answer[Label.Length..] is { Length: > 0 } dc
                && !dc.Contains(' ', StringComparison.Ordinal) && IsIdle(dc);
        }
        catch (ToolFailedException e) when (e.TooSlow)
        {
            return false;
        }
    }

    /// <summary>The DC has nothing left to do. One that does not answer in time counts as busy.</summary>
    public static bool IsIdle(string dc)
    {
        // After a change of a cluster property, the DC of 2.1.5 and earlier sleeps for a second, answers, and only then
        // checks the cluster. A moment later it knows whether there is anything to do.
        var state = ReadState(dc);
        foreach (var pause in s_pauses)
        {
            if (state != "S_POLICY_ENGINE")
                break;
            Thread.Sleep(pause);
            state = ReadState(dc);
        }

        return state == "S_IDLE";
    }

    // Null if the DC does not answer in time.
    // 2.0 says "Status of crmd@n1: S_IDLE (ok)", 2.1 "Controller on n1 in state S_IDLE: ok". A node may be called S_1.
    private static string? ReadState(string dc)
    {
        string[] arguments = ["--status", dc, ToolTimeout];
        try
        {
            var answer = Tool.TryRun("crmadmin", arguments, s_dcDeadline);
            var words = answer.Output.Split([' ', '\n', ':']);
            return Array.FindLast(words, word => word.StartsWith("S_", StringComparison.Ordinal))
                ?? throw Tool.Failed("crmadmin", arguments, answer);
        }
        catch (ToolFailedException e) when (e.TooSlow)
        {
            return null;
        }
    }
}

/// <summary>
/// Predicts the effect of draining or losing a node. Each source is read once, at the first question. So use one
/// forecast for a command, or for one step of a run. A source that failed is not read again, so a tool that hangs
/// delays the command once and not for every node.
/// </summary>
internal sealed class PacemakerForecast : IImpactForecast, IDisposable
{
    private readonly Lazy<CrmMon> _mon;
    private readonly Lazy<CibDocument> _document = new(CibAdmin.Query);
    private readonly Lazy<Cib> _cib;
    private readonly Lazy<IReadOnlyList<string>> _registered = new(StonithAdmin.Registered);
    private readonly Lazy<VotesView> _votes = new(Pacemaker.Votes.Read);
    private readonly Lazy<IReadOnlyList<FailCount>> _failCounts;
    private readonly Lazy<IReadOnlyList<LastFailure>> _lastFailures;
    private readonly Dictionary<string, Task<IReadOnlyList<string>>> _able = new(StringComparer.Ordinal);
    private readonly Lazy<Simulation> _simulation;
    private readonly Dictionary<string, Forecast> _forecasts = new(StringComparer.Ordinal);

    /// <param name="ask">Returns the output of crm_mon. By default, crm_mon runs.</param>
    public PacemakerForecast(Func<CrmMon>? ask = null)
    {
        _mon = new(ask ?? CrmMon.Ask);
        _cib = new(() => Cib.Parse(_document.Value.WithoutHistories()));
        // Usually nothing has failed. In a large cluster, crm_mon needs seconds to say that.
        _failCounts = new(() => _document.Value.MayHaveFailCounts ? Pacemaker.FailCounts.Ask() : []);
        _lastFailures = new(() => OperationHistory.ReadLastFailures(_document.Value.WithoutHistories()));
        _simulation = new(() => new Simulation(() => _document.Value));
    }

    /// <summary>The worker keeps it from one step to the next.</summary>
    public ReturnForecasts Returns { get; init; } = new();

    public IReplicas Replicas => new Databases.Replicas(() => _cib.Value, () => _document.Value);

    public CrmMon Mon() => _mon.Value;

    public ClusterConfig Config() => _cib.Value.GetClusterConfig();

    public FencingView Fencing(string node)
    {
        var able = StartSmallTools(node);
        return Pacemaker.Fencing.Read(
            node, Mon, () => _registered.Value, able.Await, () => _cib.Value, () => Drain(node));
    }

    public void Prepare(string node)
    {
        // If /run has no room for a simulation, the forecast itself reports that.
        _ = Attempt.Run(() => _simulation.Value.Prepare(node));
        _ = StartSmallTools(node);
    }

    /// <summary>Starts what the checks of these nodes will ask, and does not wait for it.</summary>
    public void PrepareAll(IReadOnlyList<string> nodes)
    {
        _ = Attempt.Run(() => _simulation.Value.PrepareAll(nodes));
        foreach (var node in nodes)
            _ = StartSmallTools(node);
    }

    // These are small, also in a large cluster, so they run beside crm_mon. The checks need the votes next.
    // Returns the devices that can fence the node.
    private Task<IReadOnlyList<string>> StartSmallTools(string node)
    {
        if (_able.TryGetValue(node, out var started))
            return started;
        _ = BackgroundQuery.Start(() => _registered.Value);
        _ = BackgroundQuery.Start(() => _votes.Value);
        return _able[node] = BackgroundQuery.Start(() => StonithAdmin.Able(node));
    }

    public VotesView Votes() =>
        _votes.Value with { IsLastNodeReset = _votes.Value.TwoNode && Sbd.NeedsCluster(_cib.Value) };

    /// <inheritdoc cref="RolloutSimulation.Play"/>
    public IEnumerable<SimulatedRun> Rollout(ClusterView view, IEnumerable<string> nodes, Order order, Token? token)
    {
        var budget = _simulation.Value.FindBudget(view.Nodes.Count(node => node.IsMember));
        using var rollout = new RolloutSimulation(_document.Value, view, _simulation.Value, budget);
        foreach (var run in rollout.Play(nodes, order, token))
            yield return run;
    }

    /// <inheritdoc cref="Simulation.StartWholeDrains"/>
    public Task<Dictionary<string, Forecast>> StartWholeDrains(IReadOnlyList<Forecast> drains, int members) =>
        _simulation.Value.StartWholeDrains(drains, members);

    public Forecast Drain(string node) => Predict($"drain {node}", node, simulation => simulation.Drain(node));

    /// <summary>
    /// This reads the CIB again: a run has waited for the DC since its checks, so resources may have moved.
    /// </summary>
    public IEnumerable<Forecast> DrainEach(IEnumerable<string> nodes)
    {
        using var simulation = new Simulation(CibAdmin.Query);
        foreach (var forecast in simulation.DrainEach(nodes))
            yield return forecast;
    }

    public Forecast Loss(string node) => Predict($"loss {node}", node, simulation => simulation.Loss(node));

    /// <summary>This looks at the CIB again: a run asks it repeatedly while your health_check runs.</summary>
    public ReturnForecast Return(string node, IReadOnlyDictionary<string, string> attributes) =>
        Returns.Read(node, attributes);

    public Outlook Outlook(string node)
    {
        using var simulation = new Simulation(CibAdmin.Query);
        return simulation.Outlook(node);
    }

    public IReadOnlyList<string> InterruptedByReturn(string node)
    {
        using var rollout = new RolloutSimulation(
            _document.Value, PacemakerCluster.View(Mon(), node, true, true), _simulation.Value);
        return rollout.FindInterruptedByReturn(node);
    }

    public IReadOnlyList<MoveConstraint> MoveConstraints() => _cib.Value.GetMoveConstraints();

    public MoveTimes MoveTimes(string node) => Core.Cluster.MoveTimes.Of(Drain(node), _cib.Value.GetTimeout);

    public IReadOnlyList<CloneOrder> CloneOrders() => _cib.Value.GetCloneOrders();

    public IReadOnlyList<FailCount> FailCounts() => _failCounts.Value;

    public IReadOnlyList<LastFailure> LastFailures() => _lastFailures.Value;

    public MonitorSettings Monitor(string resource) => new(
        _cib.Value.GetTimeout(resource, "monitor"),
        HasRules: _cib.Value.FindPrimitive(resource)?.InheritedParameters.NotFollowed is not null);

    public IReadOnlyList<StorageResource> StorageResources() =>
        MountPoints.Resolve(_cib.Value.GetStorageResources(), new Lockspaces().ReadMounts());

    public LossTimes LossTimes(string node) => new()
    {
        DetectionTime = Fact.Try(CorosyncTimes.Noticed),
        FencingTime = FenceConfig.LongestFence(() => _cib.Value, node),
    };

    /// <summary>Deletes the copies of the CIB.</summary>
    public void Dispose()
    {
        if (_simulation.IsValueCreated)
            _simulation.Value.Dispose();
    }

    private Forecast Predict(string question, string node, Func<Simulation, Forecast> ask)
    {
        ClusterView ReadView() => PacemakerCluster.View(Mon(), node, quorumByMembership: true, isDcIdle: true);
        return _forecasts[question] = _forecasts.GetValueOrDefault(question)
            ?? Databases.Elections.Follow(ask(_simulation.Value), ReadView, () => _document.Value, ask);
    }
}
