namespace PcmkKpatch.Core.Schedule;

/// <summary>
/// Chooses the node to patch next. The worker and the command "plan" both ask this, so they cannot disagree.
/// </summary>
public static class NextNode
{
    /// <summary>
    /// The node that has the token comes first. Then the parameter "order" decides, and then the name in the free
    /// token. If none of these names a node that is due, it is the one whose run interrupts the fewest services.
    /// </summary>
    /// <param name="order">The parameter "order".</param>
    /// <param name="token">The token. Null if there is none, or if the name in it is to be chosen now.</param>
    /// <param name="due">The nodes that are still to be patched, at least one.</param>
    /// <param name="services">Where the services run now.</param>
    /// <param name="drainEach">
    /// Forecasts what follows if each of these nodes is drained. It is only called if nothing else decides, and only
    /// read as far as needed. Null: only count the services on each node.
    /// </param>
    /// <param name="isIdleLast">No node is drained, so those without services come last.</param>
    public static string Choose(
        Order order,
        Token? token,
        IReadOnlyCollection<string> due,
        ServiceMap services,
        Func<IEnumerable<string>, IEnumerable<Forecast>>? drainEach = null,
        bool isIdleLast = false)
    {
        var named = due.FirstOrDefault(node => token?.IsHeldOn(node) == true)
            ?? order.First(due)
            ?? due.FirstOrDefault(node => node == token?.Next);
        if (named is not null)
            return named;
        var sorted = services.Sort(due, isIdleLast);
        return drainEach is null || sorted.Count == 1
            ? sorted[0]
            : FindBest(services, due, drainEach(sorted)) ?? sorted[0];
    }

    /// <summary>
    /// False if something is due on all nodes. What leaves the first of them always moves to a node that is still to be
    /// patched. So the node with the fewest services is the best one, and forecasts would not change that.
    /// </summary>
    public static bool NeedsForecasts(ClusterView view, IReadOnlyCollection<string> due) =>
        view.Nodes.Any(node => node.IsInService && !due.Contains(node.Name));

    // A service that moves to a node which is still to be patched is interrupted once more later. Null if there is no
    // forecast.
    private static string? FindBest(
        ServiceMap services, IReadOnlyCollection<string> due, IEnumerable<Forecast> forecasts)
    {
        string? best = null;
        var fewest = int.MaxValue;
        foreach (var forecast in forecasts)
        {
            // A live migration interrupts nothing, neither now nor later.
            var misplaced = services.FindArrivals(forecast with { Migrations = [] })
                .Count(arrival => arrival.Node != forecast.Node && due.Contains(arrival.Node));
            if (misplaced < fewest)
                (best, fewest) = (forecast.Node, misplaced);
            if (misplaced == 0)
                break;
        }

        return best;
    }
}
