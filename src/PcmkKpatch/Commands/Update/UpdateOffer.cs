using PcmkKpatch.Core.Stored;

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
    public IReadOnlyList<Issue> FindObstacles(UpdateRequest request)
    {
        var older = Nodes.Select(view.Node).Where(node => node!.Published(AttributeNames.Product) is not null)
            .FirstOrDefault(node => OlderNodes.MayBeOlder(node!));
        var isNew = request.IsChosen || request.Purpose.Length > 0 || request.Until is not null;
        if (older is not null && (isNew || request.Kind == UpdateKind.CatchUp))
            return [Catalogue.UpdateOlderNode.With(older.Name)];
        // The failure that an undo is for is no obstacle, and each run checks itself.
        if (request.IsUndo)
            return [.. ClusterChecks.CheckForUndo(view, ReadVotes)];
        var withAgent = view.FindNodesWithAgent();
        List<Issue> issues = [.. Refusals.Where(issue => !IsPassing(issue))];
        // The run of another node may have stopped it for a while.
        var stopped = Nodes.Where(node => !withAgent.Contains(node) && !view.Node(node)!.Standby);
        if (issues.Count == 0)
            issues.AddRange(stopped.Select(node => Catalogue.UpdateNoAgent.With(node)));
        return issues;
    }

    private static VotesView? ReadVotes()
    {
        using var forecast = new PacemakerForecast();
        return forecast.Votes();
    }

    // The plan does not know the new kernel, so it has checked the patch for the old one.
    private IEnumerable<Issue> Refusals =>
        plan.Join(GateLevel.Refuse).Where(issue => !issue.Id.StartsWith("patch.", StringComparison.Ordinal));

    /// <summary>Adds what happens in the cluster.</summary>
    public UpdateProposal Complete(UpdateProposal proposal, UpdateRequest request, Policy policy) => proposal with
    {
        Nodes = request.Nodes,
        OfNodes = [.. proposal.OfNodes.Where(one => request.Nodes.Contains(one.Node))],
        When = DescribeStart(request, policy),
        Interruptions = request.Failure is null ? plan.Interruptions?.Select(one => $"{one}").ToList() : null,
        Warnings = warnings,
        // The plan does not know which nodes have the update, and an undo does not wait for the probation.
        Trial = request.IsUndo ? null : plan.Trial,
        EstimatedSeconds = request.IsUndo ? null : plan.EstimatedSecondsOfAll,
    };

    public void Print(UpdateProposal proposal, UpdateRequest request)
    {
        // They come first, so that nothing stands between the facts and the question.
        foreach (var (head, text) in ListWarnings(proposal.Warnings, request.IsUndo))
            Write(head, text);
        if (!request.AsksForHook)
            PrintPackages(proposal);
        foreach (var (head, text) in proposal.Remarks)
            Write(head, text);
        if (request.AsksForHook || proposal.OfNodes.Any(node => node.IsChanged))
            PrintCourse(proposal, request);
        else
            Write("Next", "each node asks its dnf. Only one that has something to change leaves the cluster");
    }

    /// <summary>You type an undo in an incident. That is no time to fix the setup, so it gets one line.</summary>
    public static IEnumerable<(string Head, string Text)> ListWarnings(IReadOnlyList<Issue> warnings, bool isUndo) =>
        isUndo && warnings.Count > 0
            ? [("Warnings", $"{warnings.Count}, which do not prevent the undo. See: pcmk-kpatch check")]
            : warnings.SelectMany(issue => issue.Lines("Warning"));

    private static void PrintPackages(UpdateProposal proposal)
    {
        foreach (var line in NodeChanges.ListPackages(proposal.OfNodes))
            Terminal.Print(line);
        Write("Packages", NodeChanges.DescribeCounts(proposal.OfNodes));
        foreach (var fix in proposal.Fixes)
            Write("Fixes", fix.ToString());
        foreach (var skipped in proposal.Skipped)
            Write("Skipped", skipped.ToString());
        Write("Kernel", proposal.KernelWhy ?? "as now");
    }

    private void PrintCourse(UpdateProposal proposal, UpdateRequest request)
    {
        var what = request switch
        {
            { AsksForHook: true } => "Each is drained once",
            { Kind: UpdateKind.CatchUp } => "Each that is behind is drained once, updated and rebooted",
            { IsUndo: true } => "Each that has the update is drained once, and rebooted",
            _ => "Each is drained once, updated and rebooted",
        };
        var handovers = proposal.Trial?.Handovers.Count > 0 ? ". A handover drains a node once more" : "";
        Write("Order", $"{string.Join(", ", proposal.Nodes)} (likely). {what}{handovers}");
        foreach (var node in plan.Nodes.Where(node => !proposal.Nodes.Contains(node.Name)))
            Write("Left out", $"{node.Name}: {node.NotPatched}");
        Write("Expect", proposal.Interruptions switch
        {
            null => "the services of each node move to other nodes, or stop",
            [] => "no service is interrupted",
            var services => $"interruptions: {string.Join(", ", services)}",
        });
        foreach (var (head, text) in proposal.Trial?.Lines() ?? [])
            Write(head, text);
        if (proposal.EstimatedSeconds is not null)
            Write("Takes", PlanText.DescribeTime(plan));
        Write("When", proposal.When);
        Write("Note", NoEarlyReturn);
    }

    private string DescribeStart(UpdateRequest request, Policy policy)
    {
        var (timetable, from, time) = UpdateStatus.ReadTimes(request, policy, DateTimeOffset.UtcNow);
        if (request.At is not null && timetable.NextOpening(from, time) is { } start)
        {
            return $"at {timetable.Describe(start)}. " + (request.Until is { } end
                ? $"If no node has begun by {timetable.Describe(end)}, the request lapses"
                : "This time has no end: if something is in the way then, it begins later");
        }

        var when = PlanSummary.When(timetable, time, from).Summary;
        if (request.IsUndo && StatusQuery.ReadOutages(view, policy).Stuck is { Count: > 0 } down)
            return $"without a window, as long as {Outage.Describe(down)}";
        if (request.Failure is { } failure)
            return $"on {failure.Node} first, and at once if it is parked. On other nodes: {when}";
        return Refusals.FirstOrDefault(issue => IsPassing(issue) && !ScheduleChecks.IsOfTimetable(issue.Id)) is { } wait
            ? new RequiredAction($"not yet, because {wait.Why}", wait.Remedy).ToString()
            : when;
    }

    private static bool IsPassing(Issue issue) =>
        s_passing.Any(family => issue.Id.StartsWith(family, StringComparison.Ordinal));

    private static void Write(string head, string text) => TerminalText.WriteWrapped(Console.Out, head, text, Indent);
}
