namespace PcmkKpatch.Pacemaker;

/// <summary>The run of one node in a simulated rollout.</summary>
/// <param name="Node">The node.</param>
/// <param name="Interrupted">A service for each time that it stops or is demoted.</param>
/// <param name="Before">Where the services run before the drain.</param>
/// <param name="Arrivals">The services that the drain moves, and their new nodes.</param>
internal sealed record SimulatedRun(
    string Node, IReadOnlyList<string> Interrupted, ServiceMap Before,
    IReadOnlyList<(string Service, string Node)> Arrivals)
{
    /// <summary>There was no time to simulate it after the runs before it.</summary>
    public bool IsEstimated { get; init; }

    /// <summary>The services that the return of the node interrupts, or migrates.</summary>
    public IReadOnlyList<string> InterruptedByReturn { get; init; } = [];
}

/// <summary>Plays a whole rollout: one node after the other is drained and returns to service.</summary>
/// <param name="cib">The CIB now.</param>
/// <param name="view">The cluster now.</param>
/// <param name="known">What was simulated for that CIB already; null if nothing was.</param>
/// <param name="budget">Limits the simulations; null for no limit.</param>
internal sealed class RolloutSimulation(
    CibDocument cib, ClusterView view, Simulation? known = null, SimulationBudget? budget = null) : IDisposable
{
    private readonly SimulatedCluster _cluster =
        new(cib, known?.FindPlannedAnyway() ?? [], budget ?? SimulationBudget.Unlimited);

    private ServiceMap _services = ServiceMap.Of(view);

    /// <summary>Plays one run after the other, in their likely order.</summary>
    /// <param name="nodes">The nodes that are drained.</param>
    /// <param name="order">The parameter "order".</param>
    /// <param name="token">The token now. Null if there is none.</param>
    public IEnumerable<SimulatedRun> Play(IEnumerable<string> nodes, Order order, Token? token)
    {
        var left = nodes.ToHashSet();
        Func<IEnumerable<string>, IEnumerable<Forecast>>? drainEach =
            NextNode.NeedsForecasts(view, left) ? DrainEach : null;
        while (left.Count > 0)
        {
            var node = NextNode.Choose(order, token, left, _services, drainEach);
            // From now on, each run that ends chooses the next node.
            token = null;
            drainEach = DrainEach;
            left.Remove(node);
            yield return Simulate(node) ?? Estimate(node);
        }
    }

    /// <inheritdoc cref="IImpactForecast.InterruptedByReturn"/>
    public IReadOnlyList<string> FindInterruptedByReturn(string node) =>
        (Simulate(node) ?? Estimate(node)).InterruptedByReturn;

    public void Dispose() => _cluster.Dispose();

    // Null if the budget is used up.
    private SimulatedRun? Simulate(string node)
    {
        if (_cluster.Apply(copy => copy.SetStandby(node)) is not { } drain
            || _cluster.Apply(copy => copy.ClearStandby(node)) is not { } back)
            return null;
        var (before, interrupted, arrivals) = (_services, new List<string>(), new List<(string, string)>());
        var again = new List<string>();
        foreach (var transition in drain.Concat(back))
        {
            var plan = Forecast.OfDrain(node, [], transition);
            if (drain.Contains(transition))
                arrivals.AddRange(_services.FindArrivals(plan));
            else
                again.AddRange(_services.FindInterrupted(plan).Concat(plan.Migrations.Select(move => move.Resource)));
            interrupted.AddRange(_services.FindInterrupted(plan));
            _services = _services.After(plan);
        }

        return new SimulatedRun(node, interrupted, before, [.. arrivals.Distinct()])
        {
            InterruptedByReturn = [.. again.Distinct()],
        };
    }

    // The drain does what it would do now, and also interrupts the services that earlier runs have moved to the node.
    private SimulatedRun Estimate(string node)
    {
        var before = _services;
        if (known?.FindDrain(node) is not { } plan)
            return new SimulatedRun(node, before.On(node), before, []) { IsEstimated = true };
        _services = before.After(plan);
        var interrupted = before.FindInterrupted(plan).Union(before.On(node).Except(ServiceMap.Of(view).On(node)));
        return new SimulatedRun(node, [.. interrupted], before, [.. before.FindArrivals(plan)]) { IsEstimated = true };
    }

    private IEnumerable<Forecast> DrainEach(IEnumerable<string> nodes)
    {
        using var simulation = new Simulation(() => _cluster.Cib);
        using var forecasts = simulation.DrainEach(nodes).GetEnumerator();
        while (budget?.TryTake() != false && forecasts.MoveNext())
            yield return forecasts.Current;
    }
}
