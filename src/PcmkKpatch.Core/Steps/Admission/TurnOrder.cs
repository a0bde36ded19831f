namespace PcmkKpatch.Core.Steps;

/// <summary>Whose turn it is: which node takes the free token next.</summary>
internal sealed class TurnOrder(NodePorts ports, Func<Moment> clock)
{
    // The parameter "order" is a preference, not a lock. So a node does not wait forever for the one before it.
    private static readonly TimeSpan s_turnTimeout = TimeSpan.FromSeconds(60);

    // The agent's monitor looks every 30 seconds.
    private static readonly TimeSpan s_timeToNotice = TimeSpan.FromSeconds(45);

    /// <summary>The run has waited so long for its turn that it takes the token as soon as it can.</summary>
    public bool HasWaitedEnough(Run run) => run.TimeWaited(clock()) > s_turnTimeout;

    /// <summary>The other node whose turn it is. Null if this one may take the token.</summary>
    public string? FindNodeAhead(Run run, Token? token, PatchModule? patch, NodeReports reports)
    {
        // You asked for this node.
        if (ports.Host.IsDebugStart)
            return null;
        var (view, due) = (reports.View, FindDueNodes(run, token, patch, reports));
        // A waiting node asks this at each poll. That is too often for forecasts.
        var next = NextNode.Choose(run.Policy.NodeOrder(), token, due, ServiceMap.Of(view), null, IsIdleLast(run));
        return next == run.Node || HasWaitedEnough(run) ? null : next;
    }

    /// <summary>
    /// If the token names no node that is due, this is the one with the fewest services. But if a node is held, or was
    /// patched before a halt, services can move there and stay. Then another node may be the better one.
    /// </summary>
    /// <returns>That node, according to the scheduler's forecasts. Null if this one should begin.</returns>
    public string? FindBetterNode(Run run, Token? token, PatchModule? patch, ClusterView view)
    {
        if (token is null || ports.Host.IsDebugStart)
            return null;
        var due = FindDueNodes(run, token, patch, ports.ReadReports(view));
        if (IsNextDue(token, due) || !NextNode.NeedsForecasts(view, due))
            return null;
        return ChooseNextNode(run, view, due) is { } next && next != run.Node ? next : null;
    }

    /// <summary>A node that ends its run knows best that the cluster is at rest, so it chooses for all.</summary>
    /// <returns>Null if any may be next, or if this is unknown: the token must be released all the same.</returns>
    public string? ChooseNextNode(Run run) => Fact.Try(() =>
    {
        var view = ports.Cluster.Read(asksDc: false);
        HashSet<string> due = [.. FindWaiting(run, ports.ReadReports(view), FindOpen(run, view))];
        // Its turn is not over.
        return run.Verdict == Verdict.Deferred && due.Count > 0 ? run.Node : ChooseNextNode(run, view, due);
    }).OrNull();

    // Null if only one is left: if it never took the token, its name would stay there, and decide the next rollout.
    private string? ChooseNextNode(Run run, ClusterView view, HashSet<string> due)
    {
        if (due.Count < 2)
            return null;
        Func<IEnumerable<string>, IEnumerable<Forecast>>? drainEach =
            run.Drain == DrainMode.None ? null : ports.Forecast.DrainEach;
        var order = run.Policy.NodeOrder();
        return Fact.Try(() => NextNode.Choose(order, null, due, ServiceMap.Of(view), drainEach, IsIdleLast(run)))
            .OrNull();
    }

    private static bool IsIdleLast(Run run) => run.Drain == DrainMode.None;

    // This node, and the others on which something is due. If nobody has chosen one of them, some may not have noticed
    // yet that something is due.
    private HashSet<string> FindDueNodes(Run run, Token? token, PatchModule? patch, NodeReports reports)
    {
        var open = FindOpen(run, reports.View);
        var due = FindWaiting(run, reports, open).Append(run.Node).ToHashSet();
        if (IsNextDue(token, due) || run.TimeWaited(clock()) > s_timeToNotice)
            return due;
        var request = run.Update is null ? null : ports.Updates.Read();
        due.UnionWith(FindUnaware(reports, patch));
        due.UnionWith(FindUnaware(reports, DueKinds.Rehearsal, open.Contains));
        due.UnionWith(FindUnaware(reports, DueKinds.Update, node => request?.IsOpenOn(node) == true));
        return due;
    }

    // The node that the token names may have been held or refused since.
    private static bool IsNextDue(Token? token, HashSet<string> due) => token?.Next is { } next && due.Contains(next);

    // The other nodes that would take the token now. In a rehearsal, those that have taken part wait for its end.
    private static IEnumerable<string> FindWaiting(Run run, NodeReports reports, IReadOnlyList<string> open)
    {
        // A node that waits for the time of an update holds up no live patch.
        bool IsWaiting(string node) => reports.Of(node) is { WantsToken: true } report
            && (run.Update is not null || report.Doing != new Activity.Waiting(Catalogue.ScheduleUpdate.Id));
        var waiting = reports.View.FindOthersInService().Select(node => node.Name).Where(IsWaiting);
        return run.Rehearsal is null ? waiting : waiting.Intersect(open);
    }

    /// <summary>The other nodes that lack this patch, and on which none is due yet.</summary>
    public static IEnumerable<string> FindUnaware(NodeReports reports, PatchModule? patch) =>
        FindUnaware(reports, DueKinds.Patch, node => patch is not null && reports.Of(node)!.Has.Lacks(patch));

    private static IEnumerable<string> FindUnaware(NodeReports reports, DueKinds kind, Func<string, bool> needsIt) =>
        reports.View.FindOthersInService().Select(node => node.Name)
            .Where(node => reports.Of(node)?.Due?.HasFlag(kind) == false && needsIt(node));

    // The nodes that have not taken part in this rehearsal yet. None in a real run.
    private IReadOnlyList<string> FindOpen(Run run, ClusterView view) =>
        run.Rehearsal is not null && ports.Rehearsals.Read() is { } request
            ? RehearsalOutcome.FindOpen(request, view)
            : [];
}
