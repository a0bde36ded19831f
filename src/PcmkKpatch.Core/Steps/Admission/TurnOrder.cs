namespace PcmkKpatch.Core.Steps;

/// <summary>Whose turn it is: which node takes the free token next.</summary>
internal sealed class TurnOrder(
    IHost host, ICluster cluster, IImpactForecast forecast, IRehearsalStore rehearsals, IUpdates updates,
    Func<Moment> clock)
{
    // The parameter "order" is a preference, not a lock. So a node does not wait forever for the one before it.
    private static readonly TimeSpan s_turnTimeout = TimeSpan.FromSeconds(60);

    // The agent's monitor looks every 30 seconds.
    private static readonly TimeSpan s_timeToNotice = TimeSpan.FromSeconds(45);

    /// <summary>The run has waited so long for its turn that it takes the token as soon as it can.</summary>
    public bool HasWaitedEnough(Run run) => run.TimeWaited(clock()) > s_turnTimeout;

    /// <summary>The other node whose turn it is. Null if this one may take the token.</summary>
    public string? FindNodeAhead(Run run, Token? token, PatchModule? patch, ClusterView view)
    {
        // You asked for this node.
        if (host.IsDebugStart)
            return null;
        var due = FindDueNodes(run, token, patch, view);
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
        if (token is null || host.IsDebugStart)
            return null;
        var due = FindDueNodes(run, token, patch, view);
        if (IsNextDue(token, due) || !NextNode.NeedsForecasts(view, due))
            return null;
        return ChooseNextNode(run, view, due) is { } next && next != run.Node ? next : null;
    }

    /// <summary>A node that ends its run knows best that the cluster is at rest, so it chooses for all.</summary>
    /// <returns>Null if any may be next, or if this is unknown: the token must be released all the same.</returns>
    public string? ChooseNextNode(Run run) => Fact.Try(() =>
    {
        var view = cluster.Read(asksDc: false);
        HashSet<string> due = [.. FindWaiting(run, view, FindOpen(run, view))];
        // Its turn is not over.
        return run.Verdict == Verdict.Deferred && due.Count > 0 ? run.Node : ChooseNextNode(run, view, due);
    }).OrNull();

    // Null if only one is left: if it never took the token, its name would stay there, and decide the next rollout.
    private string? ChooseNextNode(Run run, ClusterView view, HashSet<string> due)
    {
        if (due.Count < 2)
            return null;
        Func<IEnumerable<string>, IEnumerable<Forecast>>? drainEach =
            run.Drain == DrainMode.None ? null : forecast.DrainEach;
        var order = run.Policy.NodeOrder();
        return Fact.Try(() => NextNode.Choose(order, null, due, ServiceMap.Of(view), drainEach, IsIdleLast(run)))
            .OrNull();
    }

    private static bool IsIdleLast(Run run) => run.Drain == DrainMode.None;

    // This node, and the others on which something is due. If nobody has chosen one of them, some may not have noticed
    // yet that something is due.
    private HashSet<string> FindDueNodes(Run run, Token? token, PatchModule? patch, ClusterView view)
    {
        var open = FindOpen(run, view);
        var due = FindWaiting(run, view, open).Append(run.Node).ToHashSet();
        if (!IsNextDue(token, due) && run.TimeWaited(clock()) <= s_timeToNotice)
            due.UnionWith(FindUnaware(patch, view, open).Concat(FindUnawareOfUpdate(run, view)));
        return due;
    }

    // The nodes may get ready so fast that one has not published yet that it waits.
    private IEnumerable<string> FindUnawareOfUpdate(Run run, ClusterView view) =>
        run.Update is null || updates.Read() is not { } request ? [] : view.FindOthersInService()
            .Where(node => request.IsOpenOn(node.Name) && NodeState.Parse(node.State).IsDue != true)
            .Select(node => node.Name);

    // The node that the token names may have been held or refused since.
    private static bool IsNextDue(Token? token, HashSet<string> due) => token?.Next is { } next && due.Contains(next);

    // The other nodes that would take the token now. In a rehearsal, those that have taken part wait for its end.
    private static IEnumerable<string> FindWaiting(Run run, ClusterView view, IReadOnlyList<string> open)
    {
        // A node that waits for the time of an update holds up no live patch.
        bool IsWaiting(NodeState state) =>
            state.IsWaitingForToken && (run.Update is not null || state.Cause != Catalogue.ScheduleUpdate.Id);
        var waiting = view.FindOthersInService().Where(node => IsWaiting(NodeState.Parse(node.State)))
            .Select(node => node.Name);
        return run.Rehearsal is null ? waiting : waiting.Intersect(open);
    }

    /// <summary>
    /// The other nodes that say that nothing is due, but lack this patch or have not taken part in this rehearsal.
    /// </summary>
    public static IEnumerable<string> FindUnaware(PatchModule? patch, ClusterView view, IReadOnlyList<string> open) =>
        view.FindOthersInService().Where(node => IsUnaware(node, patch, open)).Select(node => node.Name);

    private static bool IsUnaware(NodeView node, PatchModule? patch, IReadOnlyList<string> open)
    {
        var state = NodeState.Parse(node.State);
        var lacksPatch = patch?.IsMissingOn(node) == true;
        // The result of a run stays until a monitor finds the cluster idle. A node publishes that it has taken part in
        // a rehearsal a moment later than that result.
        if (EnumText.Parse<Verdict>(state.Word)?.IsSuccessOrRehearsed() == true)
            return lacksPatch;
        return SaysNothingOfPatch(state) && (lacksPatch || open.Contains(node.Name));
    }

    // While no window is open, a node rather says what prevents its reboot or its update.
    private static bool SaysNothingOfPatch(NodeState state) => state == NodeState.Idle
        || state.Cause == Catalogue.ScheduleUpdate.Id
        || state.Cause == Catalogue.ScheduleTooShort.Id || state.Cause.StartsWith("reboot.", StringComparison.Ordinal);

    // The nodes that have not taken part in this rehearsal yet. None in a real run.
    private IReadOnlyList<string> FindOpen(Run run, ClusterView view) =>
        run.Rehearsal is not null && rehearsals.Read() is { } request
            ? RehearsalOutcome.FindOpen(request, view)
            : [];
}
