using System.Diagnostics;

namespace PcmkKpatch.Commands;

/// <summary>Who needs the plan.</summary>
internal enum PlanPurpose
{
    /// <summary>A rollout only drains the nodes on which something is due.</summary>
    Rollout,

    /// <summary>A rehearsal drains all nodes.</summary>
    Rehearsal,

    /// <summary>"update" is about to request an update, which drains and reboots all nodes.</summary>
    Update,

    /// <summary>"check" only needs the issues, so no rollout is simulated.</summary>
    Check,
}

/// <summary>pcmk-kpatch plan: what would happen if a rollout began now. Changes nothing.</summary>
internal sealed class PlanCommand(NodePorts ports, PacemakerForecast snapshot, PlanPurpose purpose, Progress progress)
{
    private static readonly TimeSpan s_longestSimulation = TimeSpan.FromSeconds(30);

    public static Subcommand Define(Services services)
    {
        var node = Subcommand.Text("--node", "NODE", "Only this node");
        var json = Subcommand.Json();
        return new(
            CommandGroup.Everyday, "plan", "what would happen if a rollout began now", [node, json],
            parsed => Execute(services, parsed.GetValue(node), parsed.GetValue(json)))
        {
            Description = "Shows on which nodes a patch is due, what prevents a rollout, and which resources would "
                + "move or stop. Changes nothing. Exit code 2 means that a patch is due and cannot be loaded now.",
            Example = "pcmk-kpatch plan --node node2",
        };
    }

    /// <param name="services">What the command uses.</param>
    /// <param name="node">The only node to plan; null for all.</param>
    /// <param name="purpose">Who needs the plan.</param>
    /// <param name="showKnown">See <see cref="Report"/>.</param>
    public static PlanReport ReportOf(
        Services services, string? node, PlanPurpose purpose, Action<PlanReport>? showKnown = null)
    {
        using var progress = new Progress();
        return services.Preview(
            (ports, snapshot) => new PlanCommand(ports, snapshot, purpose, progress).Report(node, showKnown));
    }

    private static int Execute(Services services, string? node, bool json)
    {
        var report = ReportOf(services, node, PlanPurpose.Rollout, json ? null : PlanText.PrintKnown);
        if (json)
            Terminal.PrintJson(report, CommandJson.Default.PlanReport);
        else
            PlanText.PrintForecast(report);
        if (report.LocalNode is null)
            return Exit.NotDone;
        return report.Outcome == PlanReport.IsRefused ? Exit.ActionRequired : Exit.NothingToDo;
    }

    /// <param name="asked">The only node to plan; null for all.</param>
    /// <param name="showKnown">Gets the plan before any check or simulation: the nodes, the window and quorum.</param>
    public PlanReport Report(string? asked, Action<PlanReport>? showKnown = null)
    {
        var (now, wanted) = (ThisHost.Now(), ports.Host.ReadPolicy());
        var (issues, config) = (new List<Issue>(), Fact.Try(snapshot.Config));
        var policy = ReadPolicy(config, wanted, issues);
        var view = OrIssue(() => ports.Cluster.Read(), Catalogue.ClusterUnknown, issues) ?? Nothing;
        asked = asked is null ? null : Names.FindNode(asked, view.Nodes.Select(node => node.Name)) ?? asked;
        var nodes = view.Nodes.Where(node => asked is null || node.Name == asked).ToList();
        var token = OrIssue(ports.Tokens.Read, Catalogue.TokenUnknown, issues);
        var holds = OrIssue(ports.Holds.ReadAll, Catalogue.ScheduleHoldUnknown, issues) ?? new([], []);
        Preflight Checks(string node, DrainMode drain) => new(ports, policy, node, now)
        {
            Cluster = view,
            Holds = holds,
            Token = token,
            IsRehearsal = purpose == PlanPurpose.Rehearsal,
            Drain = drain,
        };
        var planner = new NodePlanner(ports, config, policy, Checks, view, purpose);
        snapshot.PrepareAll([.. nodes.Where(node => planner.WhyNot(node) is null).Select(node => node.Name)]);
        var (known, timetable) = Describe(view, policy, planner, nodes.ConvertAll(planner.Describe), now);
        showKnown?.Invoke(known);
        // Without the cluster there is nothing else to say.
        if (view != Nothing)
            CheckCluster(Checks(view.LocalNode, policy.Drain) with { Planned = timetable }, asked, issues);

        var seen = AddRecords(new(view, token, now.Wall) { Configured = policy }, config, holds, planner);
        var advised = issues.ConvertAll(issue => Adviser.Fit(issue, () => Complete(seen)));
        var report = known with
        {
            AgentStarted = wanted is not null,
            Refused = NodePlanner.AtLevel(GateLevel.Refuse, policy.Levels(policy.Drain), advised),
            Warnings = NodePlanner.AtLevel(GateLevel.Warn, policy.Levels(policy.Drain), issues),
            Nodes = PlanNodes(planner, nodes, view),
            Notes = [.. Notes(wanted is not null, policy, view, planner)],
        };
        return PlanSummary.Complete(AddRollout(report, planner, policy, seen));
    }

    private static Situation AddRecords(
        Situation seen, Fact<ClusterConfig> config, HoldsView holds, NodePlanner planner)
    {
        // The histories are among the cluster properties.
        var properties = config.OrNull()?.Properties.Values ?? [];
        var parked = seen.Token is { State: TokenState.Parked } token ? seen.View.Node(token.Node) : null;
        return seen with
        {
            Update = planner.Update,
            Histories = [.. properties.Select(NodeHistory.Parse).OfType<NodeHistory>()],
            InOurStandby = parked is { Standby: true } ? [parked.Name] : [],
            Quarantines = holds.OfPatches,
            Resumed = ClusterQuery.FindResumed(config),
        };
    }

    private static Situation Complete(Situation seen) =>
        StatusQuery.Complete(seen with { Halts = ClusterQuery.ReadHalts() }, StatusQuery.ReadLocal(), wanted: null);

    private (PlanReport, Timetable) Describe(
        ClusterView view, Policy policy, NodePlanner planner, List<NodePlan> nodes, Moment now)
    {
        // A run decides by this time whether it fits into a window.
        var work = planner.GuessWork(nodes);
        var time = Run.Estimate(policy, ports.Journal.ReadLast(), work);
        var timetable = policy.TimetableFor(work, planner.Update, time);
        if (!work.LeavesCluster && planner.IsUrgent(now.Wall))
            timetable = timetable with { Windows = Windows.None };
        var report = new PlanReport
        {
            View = view,
            LocalNode = view == Nothing ? null : view.LocalNode,
            OrderParameter = policy.Order,
            When = PlanSummary.When(timetable, time, now.Wall),
            Windows = [.. PlanWindows.Of(policy, now.Wall)],
            Quorum = Fact.Try(() => QuorumChecks.Describe(ports.Forecast.Votes())).OrNull(),
            Reboots = RebootStatus.Of(view.Nodes),
            Drifts = [.. DriftChecks.Find(view).Select(PlanDrift.Of)],
            Nodes = nodes,
            Update = planner.Update is { } update ? UpdateStatus.Of(update, policy) : null,
        };
        return (report, timetable);
    }

    private PlanReport AddRollout(PlanReport report, NodePlanner planner, Policy policy, Situation known)
    {
        var (view, planned) = (known.View, report.Nodes.ToList());
        var player = new PlanRollout(snapshot, view, policy, purpose, progress);
        var wholeDrains = player.StartWholeDrains(planned);
        var rollout = player.Find(planner, planned, known.Token);
        var drains = wholeDrains.Await();
        var nodes = Sort(planned, rollout.Order)
            .ConvertAll(plan => plan with { Drain = drains.GetValueOrDefault(plan.Name) ?? plan.Drain });
        var work = planner.GuessWork(nodes);
        var handovers = new PlanHandovers(view, policy, work, ports.Forecast, nodes);
        var trial = purpose is not (PlanPurpose.Rollout or PlanPurpose.Update) || view == Nothing
            ? null
            : PlanTrial.Of(view, new TrialPlanner(planner.Reports), nodes, rollout, policy, handovers);
        var estimate = RolloutEstimate.Of(view, rollout.Order, known.Histories, policy, work);
        // A handover only drains its node, and lets it return.
        var ofMoves = RolloutEstimate.Of(view, rollout.Order, known.Histories, policy, Work.None).OfOne - policy.Soak;
        var ofTrial = TimeSpan.FromSeconds(trial?.Seconds ?? 0) + ((trial?.Handovers.Count ?? 0) * ofMoves);
        return report with
        {
            Order = rollout.Order,
            Interruptions = PlanRollout.AddStops(rollout.Interruptions, trial?.StoppedTwice ?? []),
            Trial = trial,
            EstimatedSeconds = (long)Math.Round(estimate.OfOne.TotalSeconds),
            EstimatedFrom = estimate.Source.Word(),
            EstimatedByHistory = estimate.Source != EstimateSource.Parameters,
            EstimatedSecondsOfAll = (long)Math.Round((estimate.OfAll + ofTrial).TotalSeconds),
            Notes = [.. report.Notes, .. new[] { rollout.Note, DescribeSkipped(planned, drains) }.OfType<string>()],
            Nodes = nodes,
        };
    }

    private static string? DescribeSkipped(List<NodePlan> planned, Dictionary<string, Forecast> wholeDrains)
    {
        const string Because = "because that takes too long here. For one of them: pcmk-kpatch plan --node NODE";
        if (planned.Count(plan => !plan.IsSimulated) is > 0 and var skipped)
            return $"{skipped} nodes were not simulated, {Because}";
        var cut = planned.Where(PlanRollout.MayContinue).Select(plan => plan.Name).Except(wholeDrains.Keys).ToList();
        return cut.Count == 0
            ? null
            : $"only the first transition of the drain was simulated for {string.Join(", ", cut)}, {Because}";
    }

    private void CheckCluster(Preflight preflight, string? asked, List<Issue> issues)
    {
        List<Issue> Find() => [.. preflight.Find(Scope.Cluster)];
        issues.AddRange(OrIssue(Find, Catalogue.PlanFailed, issues) ?? []);
        if (asked is not null && preflight.Cluster.Node(asked) is null)
            issues.Add(Catalogue.PlanNoNode.With(asked));
    }

    // In a very large cluster one simulation takes ten seconds, and each node needs two. This node comes first.
    private List<NodePlan> PlanNodes(NodePlanner planner, List<NodeView> nodes, ClusterView view)
    {
        var clock = Stopwatch.StartNew();
        var plans = new Dictionary<string, NodePlan>(StringComparer.Ordinal);
        foreach (var node in nodes.OrderByDescending(node => node.Name == view.LocalNode))
        {
            var isSimulated = clock.Elapsed < s_longestSimulation;
            if (isSimulated && planner.WhyNot(node) is null)
                progress.Show($"checking a run on {node.Name}");
            plans[node.Name] = planner.Plan(node, isSimulated);
        }

        return [.. nodes.Select(node => plans[node.Name])];
    }

    // Those in the order come first, and those that cannot be patched last.
    private static List<NodePlan> Sort(List<NodePlan> nodes, List<string> order) =>
    [
        .. order.Select(name => nodes.Find(node => node.Name == name)).OfType<NodePlan>(),
        .. nodes.Where(node => !order.Contains(node.Name)).OrderBy(node => node.NotPatched is not null),
    ];

    // The CIB has the current parameters of every node. What the agent noted on this node is missing while it is
    // stopped, as it is for some seconds after each change.
    private static Policy ReadPolicy(Fact<ClusterConfig> configured, Policy? started, List<Issue> issues)
    {
        if (configured.IsKnown(out var config, out var reason))
        {
            if (AgentChecks.FindWhyStopped(config) is { } stopped)
                issues.Add(stopped);
            if (config.Policy.IsKnown(out var policy, out reason))
                return policy;
        }

        if (started is null && config is not { Agents: [] })
            issues.Add(Catalogue.PlanParametersUnknown.With(reason));
        return started ?? Parameters.Defaults;
    }

    // The cluster does not answer.
    private static ClusterView Nothing { get; } = new()
    {
        LocalNode = "",
        Dc = null,
        QuorumByCib = false,
        QuorumByMembership = false,
        Maintenance = false,
        StopAllResources = false,
        IsDcIdle = true,
        Nodes = [],
        Resources = [],
    };

    private static T? OrIssue<T>(Func<T?> read, IssueKind kind, List<Issue> issues)
        where T : class
    {
        try
        {
            return read();
        }
        catch (ToolFailedException e)
        {
            issues.Add(kind.With(e.Message));
            return null;
        }
    }

    // If the file cannot be read, a check reports that.
    private static string? DescribeUntested(Policy policy)
    {
        if (policy.Approved is not { } path || new Candidates().ReadApproved(path).OrNull() is not { } file)
            return null;
        return Fact.Try(() => file.FindUntested(Rpm.ReadInstalled())).OrNull() is { Count: > 0 } names
            ? $"not tested, because {path} lacks them or has older versions: {string.Join(", ", names)}"
            : null;
    }

    private static IEnumerable<string> Notes(bool isStarted, Policy policy, ClusterView view, NodePlanner planner)
    {
        if (!isStarted)
            yield return "the agent is not started on this node. No run begins here until it is";
        if (planner.Update is { IsRefused: false })
            yield return UpdateOffer.NoEarlyReturn;
        if (policy.HealthCheck is { } check)
            yield return $"{check} was not run. A run does that";
        if (planner.Update is null && LackingPackages.DescribeApproved(policy) is { } lacking)
            yield return $"of the approved file, {lacking}";
        if (DescribeUntested(policy) is { } untested)
            yield return untested;
        if (Parameters.IsPackage(policy.Patch) && policy.Approved is null)
            yield return "the newest package is the one that dnf reported last. A run asks dnf again";
        foreach (var problem in policy.NodeOrder().Problems(view))
            yield return problem;
        if (!view.IsDcIdle)
            yield return "the cluster is still moving resources. A run waits until that has ended";
        var others = view.Nodes.Where(node => node.Name != view.LocalNode && planner.WhyNot(node) is null).ToList();
        if (policy.GateCommand is { } program && others.Count > 0)
            yield return $"{program} was not asked on the other nodes. A run there does that";
        if (others.FindAll(node => !planner.Published.ContainsKey(node.Name)) is { Count: > 0 } silent)
        {
            yield return $"the kernels and files of {string.Join(", ", silent.Select(node => node.Name))} are not "
                + "checked yet. A node does that when its agent starts";
        }
    }
}
