namespace PcmkKpatch.Commands;

/// <summary>
/// Predicts a run on a single node: on this one from its own kernel and files, on another one from what that node
/// publishes.
/// </summary>
internal sealed class NodePlanner(
    NodePorts ports, Fact<ClusterConfig> config, Policy policy, Func<string, DrainMode, Preflight> checks,
    ClusterView view, PlanPurpose purpose)
{
    // It changes neither the kernel nor its patches, and begins whatever the other nodes wait for.
    private readonly bool _isRehearsal = purpose == PlanPurpose.Rehearsal;

    // What the nodes wait for now does not matter for a request that you are about to make.
    private readonly bool _isNewRequest = purpose is PlanPurpose.Rehearsal or PlanPurpose.Update;

    /// <summary>The requested update, or null. It is among the cluster properties.</summary>
    public UpdateRequest? Update { get; } =
        config.OrNull()?.Properties.GetValueOrDefault(CibUpdates.Id) is { } text ? UpdateRequest.Parse(text) : null;

    /// <summary>The patch that is due on this node need not wait for a window.</summary>
    public bool IsUrgent(DateTimeOffset now) =>
        UrgentPatch.Parse(config.OrNull()?.Properties.GetValueOrDefault(Candidates.UrgentId)) is { } urgent
        && Local.OrNull() is { Due: var due } && DueWork.FindPatch(due) is { } patch && urgent.Covers(patch, now);

    /// <summary>Why no run would start on that node. Null if one may.</summary>
    public string? WhyNot(NodeView node) => node switch
    {
        { WhyNotPatched: { } never } => never,
        { Unclean: true } => "it is unclean",
        { Pending: true } => "it is joining",
        { Online: false } => "it is offline",
        { Maintenance: true } => "it is in maintenance mode",
        _ when config.IsKnown(out var known, out _) && AgentChecks.FindKeptAway(known, node.Name) is { } kept =>
            $"the constraint {kept.Id} keeps the agent off it",
        { Standby: true } when node.Published(AttributeNames.State) is null =>
            "it is in standby, where the agent does not run. " + (purpose == PlanPurpose.Update
                ? "Repeat this command when it is back"
                : $"To patch it, run on {node.Name}: pcs resource debug-start {AgentId} --full"),
        _ => null,
    };

    /// <summary>A hold of that node prevents runs there. One of all nodes does not count.</summary>
    public bool IsHeld(NodeView node) => checks(node.Name, policy.Drain).Find(Scope.Node, Stage.Acquire)
        .Any(issue => issue.Id == Catalogue.ScheduleHold.Id);

    private string AgentId => config.OrNull()?.Agents is [var agent, ..] ? agent.Id : "kpatch";

    /// <summary>What the other nodes found when they last checked themselves.</summary>
    public Dictionary<string, NodeFindings> Published => field ??= ReadFindings(view);

    /// <inheritdoc cref="Published"/>
    public static Dictionary<string, NodeFindings> ReadFindings(ClusterView view, bool withThisNode = false)
    {
        var findings = new Dictionary<string, NodeFindings>(StringComparer.Ordinal);
        foreach (var (node, text) in NodeAttributes.ReadPrivate(AttributeNames.Findings))
        {
            var isWanted = view.Node(node) is { IsMember: true, Online: true }
                && (withThisNode || node != view.LocalNode);
            if (isWanted && NodeFindings.Parse(text) is { } known)
                findings[node] = known;
        }

        return findings;
    }

    /// <summary>If attrd does not answer, the nodes have none. The histories are among the properties.</summary>
    public NodeReports Reports => field ??= new(
        view,
        NodeAttributes.ReadPrivate(AttributeNames.Report),
        () => [.. (config.OrNull()?.Properties.Values ?? []).Select(NodeHistory.Parse).OfType<NodeHistory>()]);

    /// <summary>What the node runs, and what is due there. This asks no check.</summary>
    public NodePlan Describe(NodeView node)
    {
        var plan = new NodePlan
        {
            Name = node.Name,
            NotPatched = WhyNot(node),
            Kernel = node.Published(AttributeNames.Kernel),
            Patch = node.Published(AttributeNames.Patch),
            State = NodeState.ToShow(node),
        };
        if (plan.NotPatched is not null)
            return plan;
        if (node.Name != view.LocalNode)
        {
            if (purpose == PlanPurpose.Update)
                return plan with { Due = true, NewKernel = plan.Kernel ?? "", Update = "" };
            if (Update is { IsAgreed: true } && Update.IsOpenOn(node.Name)
                && Work.Of(Update, plan.Kernel ?? "") is var work)
                return plan with { Due = true, NewKernel = work.Kernel, Update = Update.Id };
            var due = Reports.Of(node.Name)?.HasWork;
            var newKernel = due == false ? null : FindNewKernel(node);
            return plan with { Due = newKernel is null ? due : true, NewKernel = newKernel };
        }

        if (Local.OrNull() is not { Kernel: var kernel, Due: var tasks })
            return plan;
        plan = plan with { ReadNow = true, Kernel = kernel.Release, Patch = kernel.InForce };
        return WithTask(plan, tasks is [var first, ..] ? first : null);
    }

    /// <param name="node">The node.</param>
    /// <param name="isSimulated">Ask crm_simulate what would follow.</param>
    public NodePlan Plan(NodeView node, bool isSimulated)
    {
        var plan = Describe(node);
        if (plan.NotPatched is not null)
            return plan;
        plan = plan with { IsSimulated = isSimulated };
        return node.Name == view.LocalNode ? PlanThisNode(plan, node) : PlanOtherNode(plan, node);
    }

    /// <summary>The kind of work whose time is estimated for the runs of these nodes.</summary>
    public Work GuessWork(List<NodePlan> nodes)
    {
        if (nodes.Find(node => node.Update is not null) is { NewKernel: { } kernel })
            return purpose == PlanPurpose.Update ? GuessUpdate(kernel) : Work.Of(Update!, kernel);
        return nodes.Find(node => node.NewKernel is not null) is { NewKernel: { } next } rebooted
            ? new(new BootKernel(rebooted.Kernel ?? "", next))
            : Work.None;
    }

    /// <summary>The issues of that level, as they are reported.</summary>
    public static IReadOnlyList<Issue> AtLevel(GateLevel level, GateLevels levels, IEnumerable<Issue> issues) =>
        [.. issues.Where(issue => levels.LevelOf(issue) == level).Select(levels.Weigh).OfType<Issue>().Distinct()];

    private string DescribeSilence(NodePlan plan) => plan.State switch
    {
        null => "it does not publish its state",
        _ when Reports.Of(plan.Name) is null => "its report is missing",
        var state => state,
    };

    // Adds what every node can find out about that one.
    private NodePlan Complete(NodePlan plan, NodeView node, List<Issue> issues)
    {
        // A reboot drains its node even with drain=none.
        var isRebooted = plan.NewKernel is not null && !_isRehearsal;
        var drain = node.Standby || isRebooted ? DrainMode.Standby : policy.Drain;
        issues.AddRange(checks(node.Name, drain).Find(Scope.Node, plan.IsSimulated ? null : Stage.Acquire));
        // Only the node knows whether it gets a newer Pacemaker.
        if (isRebooted && plan.Update is not null)
            issues.RemoveAll(issue => issue.Id == Catalogue.FleetOldestAlone.Id);
        var levels = policy.Levels(drain, isRebooted);
        // Another node knows best what it waits for. A missing permission is reported once for the whole cluster.
        // No check knows that a node waits for a trial, not even on that node.
        var state = NodeState.Parse(node.State);
        var isWaiting = state.IsKeptWaiting && (!plan.ReadNow || (state.IsWaitingForTrial && !_isRehearsal));
        if (isWaiting && !_isNewRequest && AtLevel(GateLevel.Refuse, levels, issues).Count == 0)
        {
            var words = NodeState.Parse(plan.State!).InWords();
            issues.Add(PublishedWork.WithRemedy(Catalogue.PlanWaiting.With(node.Name, words), node));
        }

        var reboots = drain == DrainMode.None && Preflight.StopsEverything(policy, drain);
        plan = plan with
        {
            Refused = AtLevel(GateLevel.Refuse, levels, issues),
            Warnings = AtLevel(GateLevel.Warn, levels, issues),
            DrainedBy = drain,
        };
        // The checks report why a forecast is unknown.
        return !plan.IsSimulated ? plan : plan with
        {
            Drain = drain == DrainMode.None ? null : Fact.Try(() => ports.Forecast.Drain(node.Name)).OrNull(),
            Reboot = reboots ? Fact.Try(() => ports.Forecast.Drain(node.Name)).OrNull() : null,
            Crash = Fact.Try(() => ports.Forecast.Loss(node.Name)).OrNull(),
        };
    }

    private NodePlan PlanThisNode(NodePlan plan, NodeView node)
    {
        if (!Local.IsKnown(out var local, out var unknown))
            return Complete(plan, node, [Catalogue.KernelUnknown.With(unknown)]);
        NodePlan PlanOf(DueTask? task) => PlanTask(WithTask(plan, task), node, local.Kernel, task);
        // "check" reports what prevents the reboot as it is, because you have asked for reboots.
        return purpose == PlanPurpose.Rollout && local.Due.Count > 1
            ? Choose(local.Due, PlanOf)
            : PlanOf(local.Due is [var first, ..] ? first : null);
    }

    private Fact<LocalWork> Local => field ??= Fact.Try(() =>
    {
        var kernel = ports.Kernel.Read();
        return new LocalWork(
            kernel,
            purpose == PlanPurpose.Update
                ? [new() { Work = GuessUpdate(kernel.Release) }]
                : DueWork.Read(policy, kernel, ports, () => Update));
    });

    // It is not requested yet, so its packages and its kernel are unknown.
    private static Work GuessUpdate(string kernel) =>
        new(new InstallPackages("", Packages: 0, HasPacemaker: true), new BootKernel(kernel, kernel));

    private static NodePlan WithTask(NodePlan plan, DueTask? task) => plan with
    {
        Due = task?.Unusable is null ? task is not null : null,
        DuePatch = task?.Work.PatchAlone?.Name,
        NewKernel = task?.Work.Kernel,
        Update = task?.Work.Update?.Id,
    };

    // If the run would do none of the tasks, the plan is that of the first.
    private static NodePlan Choose(IReadOnlyList<DueTask> due, Func<DueTask, NodePlan> planOf)
    {
        var plans = new List<NodePlan>();
        var choice = DueWork.Choose(due, task =>
        {
            plans.Add(planOf(task));
            return plans[^1].Refused is [var refusal, ..] ? refusal : null;
        });
        if (choice is not { Chosen: not null, Refused: [{ Task.Work: { LeavesCluster: true } work }] })
            return plans[0];
        var what = work.Update is null ? $"no reboot into {work.Kernel}" : "no update";
        var ofReboot = plans[0].Refused.Select(issue =>
            issue.Reword($"{what}: ", "") with { Severity = Severity.Warning });
        return plans[1] with { Warnings = [.. ofReboot, .. plans[1].Warnings] };
    }

    private NodePlan PlanTask(NodePlan plan, NodeView node, KernelView kernel, DueTask? task)
    {
        var preflight = checks(view.LocalNode, policy.Drain);
        List<Issue> issues = [];
        var failure = Attempt.Run(() => issues.AddRange(task switch
        {
            _ when _isRehearsal => preflight.FindOnThisNode(),
            // Your gate_command may refuse this node for months. That only matters if something is due.
            null => [],
            { Unusable: { } unusable } => [unusable],
            _ => (preflight with { Kernel = kernel }).For(task).FindOnThisNode(),
        }));
        return Complete(plan, node, failure is null ? issues : [.. issues, Catalogue.KernelUnknown.With(failure)]);
    }

    private NodePlan PlanOtherNode(NodePlan plan, NodeView node)
    {
        var state = NodeState.Parse(node.State);
        List<Issue> issues = [];
        if (state.ActionRequired && state.IsDue is null && !_isNewRequest)
            issues.Add(PublishedWork.WithRemedy(Catalogue.PlanActionRequired.With(plan.Name, plan.State!), node));
        else if (plan.Due is null && !_isRehearsal)
            issues.Add(Catalogue.PlanUnknown.With(plan.Name, DescribeSilence(plan)));
        if (_isNewRequest && Published.TryGetValue(node.Name, out var own))
            issues.AddRange(PublishedWork.FindInSetup(own).Select(issue => WithAge(issue, node, own)));
        // "check" shows all that the node has found.
        if (purpose == PlanPurpose.Rollout && plan.Due != false && Published.TryGetValue(node.Name, out var found))
        {
            var levels = policy.Levels(policy.Drain);
            var ofKernel = plan.NewKernel is null || plan.NewKernel == plan.Kernel
                ? []
                : PublishedWork.FindOfNewKernel(found);
            issues.AddRange(PublishedWork.FindIssues(node, found, levels).Concat(ofKernel)
                .Select(issue => levels.LevelOf(issue) == GateLevel.Refuse ? WithAge(issue, node, found) : issue));
        }

        return Complete(plan, node, issues);
    }

    private static Issue WithAge(Issue issue, NodeView node, NodeFindings found) => issue with
    {
        Remedy = $"{issue.Remedy}. {node.Name} found this at {TimeText.Utc(found.At)}. To have it look again, run "
            + "there: pcmk-kpatch self-check",
    };

    // The newer kernel into which the node would be rebooted, according to what it publishes.
    private string? FindNewKernel(NodeView node) =>
        node.Published(AttributeNames.Kernel) is { } running
            ? DueWork.FindReboot(
                policy, running, node.Published(AttributeNames.NextKernel), node.Published(AttributeNames.Reboot))?.To
            : null;

    private sealed record LocalWork(KernelView Kernel, IReadOnlyList<DueTask> Due);
}
