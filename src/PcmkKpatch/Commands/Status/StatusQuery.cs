using PcmkKpatch.Core.Stored;

namespace PcmkKpatch.Commands;

/// <summary>What this node and the cluster say about the rollout in one moment.</summary>
/// <param name="Wanted">The parameters of the agent; null if it is not started here.</param>
internal sealed record StatusQuery(ClusterQuery Cluster, LocalState Here, Policy? Wanted)
{
    private const string HowToFixPatchRecord = "if a newer pcmk-kpatch wrote the file, upgrade this node. Otherwise "
        + "find out which patch has crashed this node, remove that patch, and delete the file";

    /// <summary>Starts to ask. The returned function waits for the cluster's answer.</summary>
    public static Func<StatusQuery> Begin(IHost host)
    {
        var cluster = ClusterQuery.Begin(() => host.Node);
        return () =>
        {
            var answer = Fact.Try(cluster);
            var here = LocalState.Read();
            if (answer.OrNull() is null && here.FindNodeOutside() is { } node)
                return new StatusQuery(ClusterQuery.Without(node), here, Wanted: null) { IsOutside = true };
            return Of(answer.OrNull() ?? cluster(), here, host.ReadPolicy());
        };
    }

    /// <summary>If a service is down, this also asks why.</summary>
    public static StatusQuery Of(ClusterQuery cluster, LocalState here, Policy? wanted)
    {
        var query = new StatusQuery(cluster, here, wanted);
        var down = Fact.Try(() => OutageQuery.ReadAll(cluster.View, query.Policy));
        // The scheduler was asked already. If the services come up anyway, no node is needed.
        if (down.OrNull() is { Stuck.Count: 0 })
            return query with { Down = down };
        var needed = Fact.Try(() => OutageQuery.ReadNeeded(cluster, query.Policy, here.Journal.Run));
        return query with { Down = down, Outage = needed };
    }

    /// <summary>The services that are down because of a run; null if there are none.</summary>
    public Fact<RunOutage?> Outage { get; init; } = Fact.Known<RunOutage?>(null);

    /// <summary>All that should run, and are neither running nor moving. Null if that was not asked.</summary>
    public Fact<Outages>? Down { get; init; }

    /// <summary>The cluster is stopped on this node for an update, so only its own files are known.</summary>
    public bool IsOutside { get; private init; }

    /// <summary>The time by which ages and countdowns are shown.</summary>
    public DateTimeOffset Now { get; init; } = DateTimeOffset.UtcNow;

    /// <summary>How to let the rollout begin or continue.</summary>
    public RolloutAdvice Steps => new(Cluster.View, Cluster.Token, Cluster.Histories)
    {
        Quarantines = Cluster.Quarantines,
        Installed = InstalledPatch,
        Update = Cluster.Update,
    };

    /// <inheritdoc cref="RolloutAdvice.Installed"/>
    public PatchModule? InstalledPatch { get; init; }

    /// <summary>This node is in the standby of a run.</summary>
    public bool InOurStandby => Cluster.InOurStandby.Contains(Cluster.View.LocalNode);

    /// <summary>The agent's parameters. A run's standby stops the agent, so they come from the cluster first.</summary>
    public Policy Policy => Cluster.Policy ?? Wanted ?? Parameters.Defaults;

    /// <summary>The token was taken longer ago than any run takes.</summary>
    public bool TokenIsOld => Cluster.Token is { } token && Policy.IsOverdue(token, Now);

    /// <summary>It only matters for a quarantine. To ask dnf would take too long.</summary>
    public StatusQuery WithInstalledPatch(IKernel kernel, string release)
    {
        if (Cluster.Quarantines.Count == 0 || Parameters.IsPackage(Policy.Patch))
            return this;
        var choice = Fact.Try(() => new Selection(Policy, kernel, new Candidates()).Choose(release)).OrNull();
        return this with { InstalledPatch = (choice as PatchChoice.Found)?.Module };
    }

    /// <summary>No run starts, because a record cannot be read, or because the upgrade is not complete.</summary>
    public IEnumerable<Advice> FindStoredProblems()
    {
        if (Here.UnreadablePatch is { } why)
            yield return new($"no run starts on {Cluster.View.LocalNode}: {why}", HowToFixPatchRecord);
        var holds = Cluster.Holds.Where(stored => stored.Hold.IsUnreadable);
        var issues = ScheduleChecks.CheckRecords(Here.UnreadableRun)
            .Concat(Cluster.Unreadable.Select(name => Catalogue.RecordUnreadable.With(name)))
            .Concat(holds.Select(stored => Catalogue.ScheduleHoldUnknown.With(stored.Hold.Text)))
            .Concat(FirstReleaseNodes.Check(Cluster.Token, Cluster.View));
        foreach (var issue in issues)
            yield return new(issue.ToString(), issue.Remedy);
    }

    public Advice Explain() => IsOutside ? UpdateStatus.ExplainOutside(Here) : new StatusDiagnosis(this).Explain();
}

/// <summary>What this node's own files say. They can be read if the cluster is down, too.</summary>
/// <param name="Stuck">The worker that is alive and makes no progress, or null.</param>
/// <param name="ActionRequired">Why the worker needs you, or null.</param>
internal sealed record LocalState(
    JournalEntry Journal,
    bool WorkerAlive,
    StuckWorker? Stuck,
    string? ActionRequired)
{
    /// <summary>Why a probation or a quarantine on this node cannot be read, or null.</summary>
    public string? UnreadablePatch { get; init; }

    /// <summary>Why the record of a run that has ended cannot be read, or null.</summary>
    public string? UnreadableRun { get; init; }

    /// <summary>The name of this node, if an update explains why its cluster is stopped. Otherwise null.</summary>
    public string? FindNodeOutside()
    {
        if (Journal.Run is { Update: not null, Phase: >= Phase.Leave } run)
            return run.Node;
        return File.Exists(Paths.Updating) ? Environment.MachineName : null;
    }

    public static LocalState Read()
    {
        var journal = JournalFile.OfThisNode.Read();
        var isAlive = WorkerLock.IsHeld();
        var stuck = isAlive ? Heartbeat.FindStuckWorker() : null;
        return new LocalState(journal, isAlive, stuck, ActionRequiredFile.Read())
        {
            UnreadablePatch = Fact.Try(new ProbationStore().Read).Unknown
                ?? Fact.Try(ProbationStore.List).Unknown,
            UnreadableRun = Fact.Try(JournalFile.OfThisNode.FindUnreadable).IsKnown(out var why, out var error)
                ? why
                : error,
        };
    }
}

/// <summary>What the cluster says about itself and the rollout in one moment.</summary>
/// <param name="View">The cluster. Whether its DC is idle is not asked.</param>
/// <param name="Token">The token, or null if there is none.</param>
/// <param name="Rehearsal">The requested rehearsal, or null.</param>
/// <param name="Holds">The holds in force.</param>
/// <param name="Histories">The last runs of each node. Records that this version cannot read are left out.</param>
internal sealed record ClusterQuery(
    ClusterView View,
    Token? Token,
    RehearsalRequest? Rehearsal,
    IReadOnlyList<StoredHold> Holds,
    IReadOnlyList<NodeHistory> Histories)
{
    /// <summary>
    /// Starts all tools at once, so that it takes only as long as the slowest of them, crm_mon. The returned function
    /// waits for their answers.
    /// </summary>
    /// <param name="node">Gives this node's name in the cluster.</param>
    public static Func<ClusterQuery> Begin(Func<string> node)
    {
        var mon = BackgroundQuery.Start(CrmMon.Ask);
        var quorum = BackgroundQuery.Start(CrmNode.HasQuorum);
        var stored = BackgroundQuery.Start(CibAdmin.QueryConfiguration);
        var name = BackgroundQuery.Start(node);
        var progress = BackgroundQuery.Start(() => NodeAttributes.ReadPrivate(AttributeNames.Progress));
        var lacks = BackgroundQuery.Start(() => NodeAttributes.ReadPrivate(AttributeNames.Lacks));
        var bans = BackgroundQuery.Start(Bans.Read);
        return () =>
        {
            var view = PacemakerCluster.View(mon.Await(), name.Await(), quorum.Await(), isDcIdle: false);
            var (records, cib) = stored.Await();
            var configured = cib.IsKnown(out var known, out var why)
                ? Fact.Try(known.GetClusterConfig)
                : Fact.Unknown<ClusterConfig>(why);
            return new ClusterQuery(
                View: view.WithStates(progress.Await()),
                Token: records.Token,
                Rehearsal: records.Rehearsal,
                Holds: [.. records.Holds.Where(stored => stored.Hold.InForce(DateTimeOffset.UtcNow))],
                Histories: [.. records.Histories.Select(NodeHistory.Parse).OfType<NodeHistory>()])
            {
                InOurStandby = records.InOurStandby,
                Quarantines = records.Quarantines,
                Unreadable = records.Unreadable,
                Update = records.Update,
                Name = configured.OrNull()?.Properties.GetValueOrDefault("cluster-name"),
                Policy = configured.OrNull()?.Policy.OrNull(),
                AgentIssue = FindAgentIssue(configured, view),
                Lacks = lacks.Await(),
                TrialEnd = ReadTrialEnd(view),
                LeftBans = BanChecks.Check(
                    bans.Await(), records.Token, view, () => Fact.IsTrue(PacemakerCluster.IsIdle)),
            };
        };
    }

    /// <summary>All that a node knows whose cluster is stopped.</summary>
    public static ClusterQuery Without(string node)
    {
        var self = new NodeView
        {
            Name = node,
            IsMember = true,
            Online = false,
            Standby = true,
            Maintenance = false,
            Pending = false,
            Unclean = false,
        };
        var view = new ClusterView
        {
            LocalNode = node,
            Dc = null,
            QuorumByCib = false,
            QuorumByMembership = false,
            Maintenance = false,
            StopAllResources = false,
            IsDcIdle = false,
            Nodes = [self],
            Resources = [],
        };
        var stored = CibOnDisk.Read();
        return new(view, stored.Token, Rehearsal: null, Holds: [], Histories: [])
        {
            Update = stored.Update,
            Name = ReadStoredName(),
        };
    }

    /// <summary>The name of the cluster, while that does not answer. Pacemaker copies it there from corosync.</summary>
    public static string? ReadStoredName() => CibOnDisk.ReadValue("cib-bootstrap-options-cluster-name");

    /// <summary>The name of the cluster, or null.</summary>
    public string? Name { get; init; }

    /// <inheritdoc cref="ClusterMetricsView.LastUpdate"/>
    public DateTimeOffset? LastUpdate => Histories.Max(history => history.LastUpdate);

    /// <summary>The requested update, or null.</summary>
    public UpdateRequest? Update { get; init; }

    /// <summary>The nodes in the standby of a run.</summary>
    public IReadOnlyList<string> InOurStandby { get; init; } = [];

    /// <summary>The patches that no node loads.</summary>
    public IReadOnlyList<Quarantine> Quarantines { get; init; } = [];

    /// <inheritdoc cref="HoldsView.Unreadable"/>
    public IReadOnlyList<string> Unreadable { get; init; } = [];

    /// <summary>The agent's parameters, also if it is stopped on this node. Null if they are unknown.</summary>
    public Policy? Policy { get; init; }

    /// <summary>What each node has published about a patch that it lacks.</summary>
    public IReadOnlyDictionary<string, string> Lacks { get; init; } = new Dictionary<string, string>();

    /// <inheritdoc cref="ReadTrialEnd"/>
    public DateTimeOffset? TrialEnd { get; init; }

    /// <summary>Names the fail counts that a run has left behind; null if there are none.</summary>
    public Issue? LeftBans { get; init; }

    /// <summary>What keeps the agent from being started; null if nothing does.</summary>
    public Issue? AgentIssue { get; init; }

    /// <summary>The nodes in our standby that have no run: the token does not name them.</summary>
    public IReadOnlyList<string> LeftInStandby => [.. InOurStandby.Where(node => Token?.HasRunOn(node) != true)];

    public static ClusterConfig ReadConfig() => Cib.Parse(CibAdmin.Query().WithoutHistories()).GetClusterConfig();

    /// <summary>Until when a node waits between two runs. Null if none does, and then this starts no process.</summary>
    public static DateTimeOffset? ReadTrialEnd(ClusterView view) =>
        view.Nodes.Any(node => NodeState.Parse(node.State).IsWaitingForTrial)
            ? TrialQuestion
                .FindBetweenRuns(NodeAttributes.ReadPrivate(AttributeNames.Trial), () => view, DateTimeOffset.UtcNow)
                .Max(waiting => waiting.Question.Until)
            : null;

    private static Issue? FindAgentIssue(Fact<ClusterConfig> configured, ClusterView view)
    {
        if (!configured.IsKnown(out var config, out _))
            return null;
        var issues = AgentChecks.Check(configured, view).ToList();
        string[] leaveNodesOut =
        [
            Catalogue.AgentNotCloned.Id, Catalogue.AgentCloneMax.Id, Catalogue.AgentOptIn.Id,
            Catalogue.AgentNoMonitor.Id,
        ];
        var first = issues.Find(issue => issue.Severity == Severity.Error || leaveNodesOut.Contains(issue.Id))
            ?? issues.Find(issue => issue.Id == Catalogue.AgentDisabled.Id);
        if (first is not null)
            return first;
        var missing = AgentChecks.FindMissing(view).Where(node => AgentChecks.FindKeptAway(config, node) is null);
        // The cluster starts the agent within seconds after a node has joined.
        if (missing.FirstOrDefault() is { } node && view.Dc is not null && PacemakerCluster.IsIdle(view.Dc))
            return FleetSetupChecks.WithoutAgent(view, config).FirstOrDefault(issue => issue.Node == node);
        // You keep the agent off a node, so you need not act.
        var keptAway = issues.Find(issue => issue.Id == Catalogue.AgentRemoved.Id)
            ?? issues.Find(issue => issue.Id == Catalogue.AgentKeptAway.Id);
        return keptAway is null ? null : keptAway with { Severity = Severity.Note };
    }
}
