using System.Diagnostics;

namespace PcmkKpatch.Commands;

/// <summary>Who needs the plan.</summary>
internal enum PlanPurpose
{
    /// <summary>A rollout only drains the nodes on which something is due.</summary>
    Rollout,

    /// <summary>A rehearsal drains all nodes.</summary>
    Rehearsal,

    /// <summary>"check" only needs the issues, so no rollout is simulated.</summary>
    Check,
}

/// <summary>pcmk-kpatch plan: what would happen if a rollout began now. Changes nothing.</summary>
internal sealed class PlanCommand(NodePorts ports, PacemakerForecast snapshot, PlanPurpose purpose)
{
    private static readonly TimeSpan s_untilProgress = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan s_longestSimulation = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan s_longestRollout = TimeSpan.FromMinutes(1);

    // The simulations for the single nodes took so long that there is no time for more.
    private bool _isSlow;

    public static Subcommand Define(Services services)
    {
        var node = Subcommand.Text("--node", "NODE", "Only this node");
        var json = Subcommand.Json();
        return new(
            CommandGroup.Look, "plan", "what would happen if a rollout began now", [node, json],
            parsed => Execute(ReportOf(services, parsed.GetValue(node)), parsed.GetValue(json)))
        {
            Description = "Shows on which nodes a patch is due, what prevents a rollout, and which resources would "
                + "move or stop. Changes nothing. Exit code 2 means that a patch is due and cannot be loaded now.",
            Example = "pcmk-kpatch plan --node node2",
        };
    }

    /// <param name="services">What the command uses.</param>
    /// <param name="node">The only node to plan; null for all.</param>
    /// <param name="purpose">Who needs the plan.</param>
    public static PlanReport ReportOf(
        Services services, string? node, PlanPurpose purpose = PlanPurpose.Rollout) => services.Preview(
            (ports, snapshot) => new PlanCommand(ports, snapshot, purpose).Report(node));

    private static int Execute(PlanReport report, bool json)
    {
        if (json)
            Terminal.PrintJson(report, CommandJson.Default.PlanReport);
        else
            PlanText.Print(report);
        if (report.LocalNode is null)
            return Exit.NotDone;
        return report.Outcome == PlanReport.IsRefused ? Exit.ActionRequired : Exit.NothingToDo;
    }

    /// <param name="asked">The only node to plan; null for all.</param>
    public PlanReport Report(string? asked)
    {
        var (now, wanted) = (ThisHost.Now(), ports.Host.ReadPolicy());
        var (issues, config) = (new List<Issue>(), FactReader.Try(snapshot.Config));
        var policy = ReadPolicy(config, wanted, issues);
        var last = ports.Journal.ReadLast();
        var view = OrIssue(() => ports.Cluster.Read(), Catalogue.ClusterUnknown, issues) ?? Nothing;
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
        // Without the cluster there is nothing else to say.
        if (view != Nothing)
            CheckCluster(Checks(view.LocalNode, policy.Drain), asked, issues);

        var planner = new NodePlanner(ports, config, policy, Checks, view, purpose);
        var notes = Notes(wanted is not null, policy, view, planner).ToList();
        var planned = PlanNodes(planner, asked, view, notes);
        var (order, interruptions, runs) = FindOrder(policy, token, view, planner, planned, notes);
        var nodes = Sort(planned, order);
        var withReboot = nodes.Exists(node => node.NewKernel is not null);
        var estimate = Run.Estimate(policy, last, withReboot);
        var trial = FindTrial(view, nodes, runs, policy);
        return PlanSummary.Complete(AddClusterFacts(view, new PlanReport
        {
            Outcome = "",
            Summary = "",
            LocalNode = view == Nothing ? null : view.LocalNode,
            AgentStarted = wanted is not null,
            Order = order,
            OrderParameter = policy.Order,
            Interruptions = interruptions,
            Trial = trial,
            When = PlanSummary.When(policy.Timetable(), estimate, now.Wall),
            EstimatedSeconds = (long)estimate.TotalSeconds,
            EstimatedByHistory = Run.IsComparable(policy, last, withReboot),
            EstimatedSecondsOfAll = (long)EstimateAll(order.Count, estimate, trial, policy).TotalSeconds,
            Refused = NodePlanner.AtLevel(GateLevel.Refuse, policy.Levels(policy.Drain), issues),
            Warnings = NodePlanner.AtLevel(GateLevel.Warn, policy.Levels(policy.Drain), issues),
            Notes = notes,
            Nodes = nodes,
        }));
    }

    private PlanReport AddClusterFacts(ClusterView view, PlanReport report) => report with
    {
        Quorum = FactReader.Try(() => QuorumChecks.Describe(ports.Forecast.Votes())).OrNull(),
        Reboots = RebootStatus.Of(view.Nodes),
        Drifts = [.. DriftChecks.Find(view).Select(PlanDrift.Of)],
    };

    // The histories are among the cluster properties. If those cannot be read, a trial that is done is planned again.
    private PlanTrial? FindTrial(ClusterView view, List<NodePlan> nodes, List<SimulatedRun>? runs, Policy policy)
    {
        if (purpose != PlanPurpose.Rollout || view == Nothing)
            return null;
        var properties = FactReader.Try(snapshot.Config).OrNull()?.Properties.Values ?? [];
        var planner = new TrialPlanner(view, [.. properties.Select(NodeHistory.Parse).OfType<NodeHistory>()]);
        return PlanTrial.Of(view, planner, nodes, runs, policy);
    }

    private static TimeSpan EstimateAll(int nodes, TimeSpan ofOne, PlanTrial? trial, Policy policy) =>
        (nodes * (ofOne + policy.Pause)) + (trial?.Node is null ? TimeSpan.Zero : policy.Soak);

    private static void CheckCluster(Preflight preflight, string? asked, List<Issue> issues)
    {
        List<Issue> Find() => [.. preflight.Find(Scope.Cluster)];
        issues.AddRange(OrIssue(Find, Catalogue.PlanFailed, issues) ?? []);
        if (asked is not null && preflight.Cluster.Node(asked) is null)
            issues.Add(Catalogue.PlanNoNode.With(asked));
    }

    // In a very large cluster one simulation takes ten seconds, and each node needs two. This node comes first.
    private List<NodePlan> PlanNodes(NodePlanner planner, string? asked, ClusterView view, List<string> notes)
    {
        var nodes = view.Nodes.Where(node => asked is null || node.Name == asked).ToList();
        var clock = Stopwatch.StartNew();
        var plans = new Dictionary<string, NodePlan>(StringComparer.Ordinal);
        foreach (var node in nodes.OrderByDescending(node => node.Name == view.LocalNode))
        {
            var isSimulated = clock.Elapsed < s_longestSimulation;
            using var progress = isSimulated && planner.WhyNot(node) is null
                ? ShowIfSlow(clock, $"simulating {node.Name}, {plans.Count + 1} of {nodes.Count}")
                : null;
            plans[node.Name] = planner.Plan(node, isSimulated);
        }

        _isSlow = clock.Elapsed > s_longestSimulation;
        if (plans.Values.Count(plan => !plan.IsSimulated) is > 0 and var skipped)
        {
            notes.Add($"{skipped} nodes were not simulated, because that takes too long here. For one of them: "
                + "pcmk-kpatch plan --node NODE");
        }

        return [.. nodes.Select(node => plans[node.Name])];
    }

    // The first simulation alone may take half a minute. So a timer shows this while it runs.
    private static Timer ShowIfSlow(Stopwatch clock, string message)
    {
        var left = s_untilProgress - clock.Elapsed;
        return new(
            _ => ShowProgress(message), null, left > TimeSpan.Zero ? left : TimeSpan.Zero, Timeout.InfiniteTimeSpan);
    }

    private static void ShowProgress(string message)
    {
        if (!Console.IsErrorRedirected)
            Console.Error.WriteLine(message);
    }

    // The likely order, and how often it interrupts each service.
    private LikelyRollout FindOrder(
        Policy policy, Token? token, ClusterView view, NodePlanner planner, List<NodePlan> planned, List<string> notes)
    {
        bool? IsDue(NodeView node) => planned.Find(plan => plan.Name == node.Name) is { } plan
            ? plan.Due
            : NodeState.Parse(node.State).IsDue;
        bool IsRebooted(NodeView node) => planned.Find(plan => plan.Name == node.Name) is { } plan
            ? plan.NewKernel is not null
            : planner.FindNewKernel(node) is not null;
        var possible = view.Nodes.Where(node => planner.WhyNot(node) is null).ToList();
        if (purpose == PlanPurpose.Rehearsal)
            possible = possible.FindAll(node => planned.Exists(plan => plan.Name == node.Name));
        // Without the agent, no node says whether something is due there. So the plan shows a rollout of all nodes.
        var isAnyDue = purpose != PlanPurpose.Rehearsal && possible.Exists(node => IsDue(node) == true);
        var due = isAnyDue ? possible.FindAll(node => IsDue(node) != false) : [];
        var nodes = due.Count > 0 ? due : possible;
        // A held node does not take part. If all are held, the plan shows the rollout after that.
        if (nodes.FindAll(node => !planner.IsHeld(node)) is { Count: > 0 } free)
            nodes = free;
        var order = policy.NodeOrder();
        List<string> sorted = [.. order.Sort(ServiceMap.Of(view).Sort(nodes.Select(node => node.Name)))];
        // A reboot drains its node even with drain=none.
        var rebooted = due.FindAll(IsRebooted).ConvertAll(node => node.Name);
        var drained = policy.Drain == DrainMode.None ? sorted.FindAll(rebooted.Contains) : sorted;
        if (policy.Drain == DrainMode.None && drained.Count == 0)
            return new(sorted, [], null);
        if (purpose == PlanPurpose.Check || drained.Count == 0)
            return new(sorted, null, null);
        var runs = PlayRollout(view, order, token, drained, notes);
        // A rehearsal shows no notes, so you would not learn that some interruptions are missing.
        var fewestRuns = purpose == PlanPurpose.Rehearsal ? drained.Count : 1;
        var interruptions = runs.Count < fewestRuns ? null : CountInterruptions(runs);
        var all = runs.Count < drained.Count ? null : runs;
        return new([.. runs.Select(run => run.Node).Union(sorted)], interruptions, all);
    }

    private static IReadOnlyList<ServiceInterruptions> CountInterruptions(List<SimulatedRun> runs) =>
    [
        .. runs.SelectMany(run => run.Interrupted).CountBy(service => service)
            .Select(count => new ServiceInterruptions(count.Key, count.Value))
            .OrderByDescending(service => service.Times).ThenBy(service => service.Service, StringComparer.Ordinal),
    ];

    // The runs in their likely order, as far as there is time to simulate them.
    private List<SimulatedRun> PlayRollout(
        ClusterView view, Order order, Token? token, List<string> nodes, List<string> notes)
    {
        var runs = new List<SimulatedRun>();
        var clock = Stopwatch.StartNew();
        var limit = purpose == PlanPurpose.Rollout ? s_longestRollout : s_longestSimulation;
        var failure = _isSlow ? null : Attempt.Run(() =>
        {
            foreach (var run in snapshot.Rollout(view, nodes, order, token))
            {
                runs.Add(run);
                if (clock.Elapsed > limit)
                    break;
                if (clock.Elapsed > s_untilProgress)
                    ShowProgress($"simulating the rollout, {runs.Count} of {nodes.Count} runs");
            }
        });
        if (runs.Count < nodes.Count)
        {
            notes.Add($"the interruptions by {nodes.Count - runs.Count} of {nodes.Count} runs are not known: "
                + (failure ?? "to simulate them takes too long here"));
        }

        return runs;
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

    private static IEnumerable<string> Notes(bool isStarted, Policy policy, ClusterView view, NodePlanner planner)
    {
        if (!isStarted)
            yield return "the agent is not started on this node. No run begins here until it is";
        if (policy.HealthCheck is { } check)
            yield return $"{check} was not run. A run does that";
        if (Parameters.IsPackage(policy.Patch))
            yield return "the newest package is the one that dnf reported last. A run asks dnf again";
        foreach (var problem in policy.NodeOrder().Problems(view))
            yield return problem;
        if (!view.IsDcIdle)
            yield return "the cluster is still moving resources. A run waits until that has ended";
        if (view.Nodes.Any(node => node.Name != view.LocalNode && planner.WhyNot(node) is null))
            yield return "run pcmk-kpatch plan on the other nodes, too: only they can check their kernels and files";
    }

    // The runs are null unless all of them were simulated.
    private sealed record LikelyRollout(
        List<string> Order, IReadOnlyList<ServiceInterruptions>? Interruptions, List<SimulatedRun>? Runs);
}
