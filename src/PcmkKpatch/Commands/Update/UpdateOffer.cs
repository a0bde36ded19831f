namespace PcmkKpatch.Commands;

/// <summary>What "update" shows before it asks: the packages, the kernel, and what the services do.</summary>
internal sealed class UpdateOffer(PlanReport plan, ClusterView view, IReadOnlyList<Issue> warnings)
{
    /// <summary>Law 10 does not hold meanwhile.</summary>
    public const string NoEarlyReturn =
        "a node cannot return to service while it installs updates and reboots, even if "
        + "a service then runs nowhere";

    private const int Indent = 9;

    // A run would wait for these, and so does the update.
    private static readonly string[] s_passing =
    [
        "schedule.", "token.", "rehearsal.", "update.", "approved.", Catalogue.ReplicaStarting.Id,
        Catalogue.DrainForecastBusy.Id,
    ];

    /// <summary>The nodes that take part, in their likely order.</summary>
    public IReadOnlyList<string> Nodes { get; } =
        [.. plan.Nodes.Where(node => node.NotPatched is null).Select(node => node.Name)];

    /// <summary>The kernel that each of them runs.</summary>
    public IReadOnlyDictionary<string, string> Kernels =>
        Nodes.ToDictionary(node => node, node => view.Node(node)![AttributeNames.Kernel]);

    public static UpdateOffer Read(Services services, ClusterView view)
    {
        using var progress = new Progress();
        return services.Preview((ports, snapshot) =>
        {
            var plan = new PlanCommand(ports, snapshot, PlanPurpose.Update, progress).Report(asked: null);
            return new UpdateOffer(plan, view, CheckCommand.FindWarnings(ports, snapshot, plan));
        });
    }

    /// <summary>What you must fix first.</summary>
    public IReadOnlyList<Issue> FindObstacles()
    {
        var withAgent = view.FindNodesWithAgent();
        List<Issue> issues = [.. Refusals.Where(issue => !IsPassing(issue))];
        // The run of another node may have stopped it for a while.
        var stopped = Nodes.Where(node => !withAgent.Contains(node) && !view.Node(node)!.Standby);
        if (issues.Count == 0)
            issues.AddRange(stopped.Select(node => Catalogue.UpdateNoAgent.With(node)));
        return issues;
    }

    // The plan does not know the new kernel, so it has checked the patch for the old one.
    private IEnumerable<Issue> Refusals =>
        plan.Join(GateLevel.Refuse).Where(issue => !issue.Id.StartsWith("patch.", StringComparison.Ordinal));

    /// <param name="preview">What dnf would do on this node.</param>
    /// <param name="kernel">Which kernel would run, and why.</param>
    /// <param name="running">The kernel of this node.</param>
    public void Print(UpdatePreview preview, UpdateKernel kernel, string running)
    {
        var changes = preview.Changes;
        var width = changes.Select(change => change.Name.Length).DefaultIfEmpty().Max();
        foreach (var change in changes)
            Terminal.Print($"  {change.Name.PadRight(width)}  {change.DescribeVersions()}");
        var count = PreparedUpdate.Count(changes.Count);
        Write("Packages", changes.Count == 0
            ? $"none on {view.LocalNode}. Other nodes may have some"
            : $"{count} on {view.LocalNode}, {preview.Bytes / 1e6:0.#} MB. The other nodes must get the same versions");
        foreach (var skipped in preview.Skipped)
            Write("Skipped", skipped.ToString());
        Write("Kernel", kernel.Describe(running));
        if (changes.Count > 0 || Kernels.Values.Any(release => release != kernel.Release))
            PrintCourse("updated and rebooted");
        else
            Write("Next", "the other nodes ask their dnf. Only one that finds updates leaves the cluster for them");
    }

    /// <param name="hook">Its path.</param>
    /// <param name="reboots">Each node reboots after it.</param>
    public void Print(string hook, bool reboots)
    {
        Write("Hook", $"{hook} drained, while the cluster is stopped on that node. It is never killed");
        PrintCourse(reboots ? "and rebooted after the hook" : "and not rebooted");
    }

    private void PrintCourse(string afterDrain)
    {
        Write("Order", $"{string.Join(", ", Nodes)} (likely). Each is drained once, {afterDrain}");
        foreach (var node in plan.Nodes.Where(node => node.NotPatched is not null))
            Write("Left out", $"{node.Name}: {node.NotPatched}");
        Write("Expect", plan.Interruptions switch
        {
            null => "the services of each node move to other nodes, or stop",
            [] => "no service is interrupted",
            var services => $"interruptions: {string.Join(", ", services)}",
        });
        Write("When", DescribeStart());
        Write("Note", NoEarlyReturn);
        foreach (var (head, text) in warnings.SelectMany(issue => issue.Lines("Warning")))
            Write(head, text);
    }

    public string DescribeStart() => Refusals.FirstOrDefault(IsPassing) switch
    {
        null => plan.When.Summary,
        { } issue when ScheduleChecks.IsOfTimetable(issue.Id) => plan.When.Summary,
        { } issue => NodeState.JoinRemedy($"not yet, because {issue.Why}", issue.Remedy),
    };

    private static bool IsPassing(Issue issue) =>
        s_passing.Any(family => issue.Id.StartsWith(family, StringComparison.Ordinal));

    private static void Write(string head, string text) => TerminalText.WriteWrapped(Console.Out, head, text, Indent);
}
