using PcmkKpatch.Core.Stored;

namespace PcmkKpatch.Commands;

/// <summary>Reads the <see cref="Situation"/>.</summary>
internal static class StatusQuery
{
    /// <summary>Starts to ask. The returned function waits for the cluster's answer.</summary>
    public static Func<Situation> Begin(IHost host)
    {
        var cluster = ClusterQuery.Begin(() => host.Node);
        return () =>
        {
            var answer = Fact.Try(cluster);
            var here = ReadLocal();
            if (answer.OrNull() is null && FindNodeOutside(here) is { } node)
                return ClusterQuery.Without(node) with { Here = here };
            return Complete(answer.OrNull() ?? cluster(), here, host.ReadPolicy());
        };
    }

    /// <summary>If a service is down, this also asks why.</summary>
    public static Situation Complete(Situation cluster, LocalState here, Policy? wanted)
    {
        using var forecast = new PacemakerForecast();
        return new OutageQuery(forecast, () => ReadResources(cluster.View), PacemakerCluster.IsIdle)
            .AddTo(cluster with { Here = here, Wanted = wanted });
    }

    /// <summary>Law 8: whatever the cause is.</summary>
    /// <exception cref="ToolFailedException">It is unknown.</exception>
    public static Outages ReadOutages(ClusterView view, Policy policy)
    {
        using var forecast = new PacemakerForecast();
        return Outages.Read(view, () => ReadResources(view), forecast, policy);
    }

    /// <summary>It only matters for a quarantine. To ask dnf would take too long.</summary>
    public static Situation WithInstalledPatch(this Situation seen, IKernel kernel, string release)
    {
        if (seen.Quarantines.Count == 0 || Parameters.IsPackage(seen.Policy.Patch))
            return seen;
        var choice = Fact.Try(() => new Selection(seen.Policy, kernel, new Candidates()).Choose(release)).OrNull();
        return seen with { InstalledPatch = (choice as PatchChoice.Found)?.Module };
    }

    public static LocalState ReadLocal()
    {
        var journal = JournalFile.OfThisNode.Read();
        var isAlive = WorkerLock.IsHeld();
        var stuck = isAlive ? Heartbeat.FindStuckWorker() : null;
        return new LocalState(journal, isAlive, stuck, ActionRequiredFile.Read())
        {
            LastRun = Fact.Try(JournalFile.OfThisNode.ReadLast).OrNull(),
            UnreadablePatch = Fact.Try(new ProbationStore().Read).Unknown
                ?? Fact.Try(ProbationStore.List).Unknown,
            UnreadableRun = Fact.Try(JournalFile.OfThisNode.FindUnreadable).IsKnown(out var why, out var error)
                ? why
                : error,
        };
    }

    private static ClusterView ReadResources(ClusterView view) => view with { Resources = CrmMon.Ask().Resources };

    // The name of this node, if an update explains why its cluster is stopped. Otherwise null.
    private static string? FindNodeOutside(LocalState here)
    {
        if (here.Journal.Run is { Update: not null, Phase: >= Phase.Leave } run)
            return run.Node;
        return File.Exists(Paths.Updating) ? Environment.MachineName : null;
    }
}

/// <summary>Reads what the cluster says about itself and the rollout.</summary>
internal static class ClusterQuery
{
    /// <summary>
    /// Starts all tools at once, so that it takes only as long as the slowest of them, crm_mon. The returned function
    /// waits for their answers.
    /// </summary>
    /// <param name="node">Gives this node's name in the cluster.</param>
    public static Func<Situation> Begin(Func<string> node)
    {
        var mon = BackgroundQuery.Start(CrmMon.Ask);
        var quorum = BackgroundQuery.Start(CrmNode.HasQuorum);
        var stored = BackgroundQuery.Start(CibAdmin.QueryConfiguration);
        var name = BackgroundQuery.Start(node);
        var progress = BackgroundQuery.Start(() => NodeAttributes.ReadPrivate(AttributeNames.Progress));
        var reports = BackgroundQuery.Start(() => NodeAttributes.ReadPrivate(AttributeNames.Report));
        var lacks = BackgroundQuery.Start(() => NodeAttributes.ReadPrivate(AttributeNames.Lacks));
        var standings = BackgroundQuery.Start(ReadStandings);
        var bans = BackgroundQuery.Start(Bans.Read);
        var halts = BackgroundQuery.Start(ReadHalts);
        return () =>
        {
            var view = PacemakerCluster.View(mon.Await(), name.Await(), quorum.Await(), isDcIdle: false);
            var (records, cib) = stored.Await();
            var configured = cib.IsKnown(out var known, out var why)
                ? Fact.Try(known.GetClusterConfig)
                : Fact.Unknown<ClusterConfig>(why);
            var (shown, now) = (view.WithStates(progress.Await()), DateTimeOffset.UtcNow);
            return new Situation(shown, records.Token, now)
            {
                Rehearsal = records.Rehearsal,
                Holds = [.. records.Holds.Where(stored => stored.Hold.InForce(now))],
                Histories = [.. records.Histories.Select(NodeHistory.Parse).OfType<NodeHistory>()],
                ReportTexts = reports.Await(),
                InOurStandby = records.InOurStandby,
                Quarantines = records.Quarantines,
                Halts = halts.Await(),
                Resumed = FindResumed(configured),
                StoredIssues = [.. FindStoredIssues(records, view)],
                Update = records.Update,
                Log = records.Log,
                Urgent = UrgentPatch.Parse(configured.OrNull()?.Properties.GetValueOrDefault(Candidates.UrgentId)),
                Standings = standings.Await(),
                Name = configured.OrNull()?.Properties.GetValueOrDefault("cluster-name"),
                Configured = configured.OrNull()?.Policy.OrNull(),
                AgentIssue = FindAgentIssue(configured, view),
                Lacks = [.. FindLacks(shown, lacks.Await())],
                TrialEnd = ReadTrialEnd(view),
                LeftBans = BanChecks.Check(
                    bans.Await(), records.Token, view, () => Fact.IsTrue(PacemakerCluster.IsIdle)),
            };
        };
    }

    /// <summary>All that a node knows whose cluster is stopped.</summary>
    public static Situation Without(string node)
    {
        var stored = CibOnDisk.Read();
        return Situation.Outside(node, stored.Token, DateTimeOffset.UtcNow) with
        {
            Update = stored.Update,
            Name = ReadStoredName(),
        };
    }

    /// <summary>The name of the cluster, while that does not answer. Pacemaker copies it there from corosync.</summary>
    public static string? ReadStoredName() => CibOnDisk.ReadValue("cib-bootstrap-options-cluster-name");

    public static IReadOnlyDictionary<string, NodeStanding> ReadStandings() =>
        NodeAttributes.ReadPrivate(AttributeNames.Standing)
            .ToDictionary(one => one.Key, one => NodeStanding.Parse(one.Value));

    /// <summary>Empty if attrd does not answer.</summary>
    public static IReadOnlyList<Halt> ReadHalts() =>
        [.. Fact.Try(new CibHalts().ReadPublished).OrNull()?.Values ?? []];

    public static IReadOnlyList<string> FindResumed(Fact<ClusterConfig> config) =>
        config.OrNull()?.Properties.GetValueOrDefault(CibHalts.ResumedId)?.Split(' ') ?? [];

    public static ClusterConfig ReadConfig() => Cib.Parse(CibAdmin.Query().WithoutHistories()).GetClusterConfig();

    /// <summary>Until when a node waits between two runs. Null if none does, and then this starts no process.</summary>
    public static DateTimeOffset? ReadTrialEnd(ClusterView view) =>
        view.Nodes.Any(node => NodeState.Parse(node.State).IsWaitingForTrial)
            ? TrialQuestion
                .FindBetweenRuns(NodeAttributes.ReadPrivate(AttributeNames.Trial), () => view, DateTimeOffset.UtcNow)
                .Max(waiting => waiting.Question.Until)
            : null;

    private static IEnumerable<Issue> FindStoredIssues(CibAdmin.Ours records, ClusterView view) => records.Unreadable
        .Select(name => Catalogue.RecordUnreadable.With(name))
        .Concat(records.Holds.Where(stored => stored.Hold.IsUnreadable)
            .Select(stored => Catalogue.ScheduleHoldUnknown.With(stored.Hold.Text)))
        .Concat(FirstReleaseNodes.Check(records.Token, view));

    private static IEnumerable<Finding> FindLacks(ClusterView view, IReadOnlyDictionary<string, string> published) =>
        from node in view.Nodes
        let issue = PatchDelay.FindPublished(node, published.GetValueOrDefault(node.Name, ""))
        where issue is not null
        select new Finding(issue, node.Name);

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
