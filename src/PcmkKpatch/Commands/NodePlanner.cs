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
            "it is in standby, where the agent does not run. To patch it, run on "
                + $"{node.Name}: pcs resource debug-start {AgentId} --full",
        _ => null,
    };

    /// <summary>A hold of that node prevents runs there. One of all nodes does not count.</summary>
    public bool IsHeld(NodeView node) => checks(node.Name, policy.Drain).Find(Scope.Node, Stage.Acquire)
        .Any(issue => issue.Id == Catalogue.ScheduleHold.Id);

    private string AgentId => config.OrNull()?.Agents is [var agent, ..] ? agent.Id : "kpatch";

    /// <param name="node">The node.</param>
    /// <param name="isSimulated">Ask crm_simulate what would follow.</param>
    public NodePlan Plan(NodeView node, bool isSimulated)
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
        var issues = new List<Issue>();
        plan = node.Name == view.LocalNode ? PlanThisNode(plan, issues) : PlanOtherNode(plan, node, issues);
        // A reboot drains its node even with drain=none.
        var isRebooted = plan.NewKernel is not null && !_isRehearsal;
        var drain = node.Standby || isRebooted ? DrainMode.Standby : policy.Drain;
        issues.AddRange(checks(node.Name, drain).Find(Scope.Node, isSimulated ? null : Stage.Acquire));
        var levels = policy.Levels(drain, isRebooted);
        // Another node knows best what it waits for. A missing permission is reported once for the whole cluster.
        var isWaiting = !plan.ReadNow && NodeState.Parse(node.State).IsKeptWaiting;
        if (isWaiting && !_isRehearsal && AtLevel(GateLevel.Refuse, levels, issues).Count == 0)
            issues.Add(Catalogue.PlanWaiting.With(node.Name, plan.State!));
        var reboots = drain == DrainMode.None && Preflight.StopsEverything(policy, drain);
        plan = plan with
        {
            Refused = AtLevel(GateLevel.Refuse, levels, issues),
            Warnings = AtLevel(GateLevel.Warn, levels, issues),
            DrainedBy = drain,
            IsSimulated = isSimulated,
        };
        // The checks report why a forecast is unknown.
        return !isSimulated ? plan : plan with
        {
            Drain = drain == DrainMode.None ? null : FactReader.Try(() => ports.Forecast.Drain(node.Name)).OrNull(),
            Reboot = reboots ? FactReader.Try(() => ports.Forecast.Drain(node.Name)).OrNull() : null,
            Crash = FactReader.Try(() => ports.Forecast.Loss(node.Name)).OrNull(),
        };
    }

    /// <summary>The issues of that level, as they are reported.</summary>
    public static IReadOnlyList<Issue> AtLevel(GateLevel level, GateLevels levels, IEnumerable<Issue> issues) =>
        [.. issues.Where(issue => levels.LevelOf(issue) == level).Select(levels.Weigh).OfType<Issue>().Distinct()];

    private NodePlan PlanThisNode(NodePlan plan, List<Issue> issues)
    {
        try
        {
            var kernel = ports.Kernel.Read();
            plan = plan with { ReadNow = true, Kernel = kernel.Release, Patch = kernel.InForce };
            var newKernel = DueWork.ReadReboot(policy, kernel, ports);
            var choice = newKernel is null ? ports.Kernel.Choose(policy.Patch, kernel.Release) : null;
            var patch = choice is not null && DueWork.Find(null, choice, kernel) is [var task] ? task.Patch : null;
            plan = plan with
            {
                Due = choice is PatchChoice.Unusable ? null : newKernel is not null || patch is not null,
                DuePatch = patch?.Name,
                NewKernel = newKernel?.To,
            };
            var preflight = checks(view.LocalNode, policy.Drain);
            if (!_isRehearsal)
            {
                if (choice is PatchChoice.Unusable unusable)
                    issues.Add(unusable.Why);
                // Your gate_command may refuse this node for months. That only matters if something is due.
                if (newKernel is null && patch is null)
                    return plan;
                preflight = preflight with { Kernel = kernel, Patch = patch, NewKernel = newKernel };
            }

            issues.AddRange(preflight.Find(Scope.ThisNode));
            issues.AddRange(preflight.Find(Scope.Patch));
            issues.AddRange(preflight.Find(Scope.Reboot));
            // A reboot takes longer than a patch, so a window may be too short only for this node.
            var ofCluster = newKernel is null ? [] : preflight.Find(Scope.Cluster);
            string[] tooShort = [Catalogue.ScheduleTimeLeft.Id, Catalogue.ScheduleTooShort.Id];
            issues.AddRange(ofCluster.Where(issue => tooShort.Contains(issue.Id)));
        }
        catch (ToolFailedException e)
        {
            issues.Add(Catalogue.KernelUnknown.With(e.Message));
        }

        return plan;
    }

    private NodePlan PlanOtherNode(NodePlan plan, NodeView node, List<Issue> issues)
    {
        var state = NodeState.Parse(node.State);
        var due = state.IsDue;
        if (due is null && !_isRehearsal)
        {
            issues.Add(state.ActionRequired
                ? Catalogue.PlanActionRequired.With(plan.Name, plan.State!)
                : Catalogue.PlanUnknown.With(plan.Name, plan.State ?? "it does not publish its state"));
        }

        var newKernel = due == false ? null : FindNewKernel(node);
        if (newKernel is not null)
            return plan with { Due = true, NewKernel = newKernel };
        return plan with { Due = due };
    }

    /// <summary>The newer kernel into which the node would be rebooted, according to what it publishes.</summary>
    public string? FindNewKernel(NodeView node) =>
        node.Published(AttributeNames.Kernel) is { } running
            ? DueWork.FindReboot(
                policy, running, node.Published(AttributeNames.NextKernel), node.Published(AttributeNames.Reboot))?.To
            : null;
}
