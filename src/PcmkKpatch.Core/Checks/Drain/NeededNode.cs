namespace PcmkKpatch.Core.Checks;

/// <summary>Is a node in our standby needed (law 10)? The run and "status" both ask this.</summary>
/// <param name="forecast">The scheduler.</param>
/// <param name="policy">The agent's parameters.</param>
public sealed class NeededNode(IImpactForecast forecast, Policy policy)
{
    /// <summary>Something is down, so it matters what the scheduler says. This starts no process.</summary>
    public bool IsAnythingDown(ClusterView view) => Availability.Of(view).FindDown(policy.Stranded()).Count > 0;

    /// <summary>
    /// The services that are down, and that Pacemaker would bring up if the node's standby ended. This asks the
    /// scheduler, so only call it if anything is down.
    /// </summary>
    /// <param name="node">The node.</param>
    /// <param name="view">The cluster.</param>
    /// <param name="before">The attributes of the node before its drain, as far as they are known.</param>
    public IReadOnlyList<Outage> FindOutages(string node, ClusterView view, IReadOnlyDictionary<string, string> before)
    {
        var changed = before.Where(attribute => view.Node(node)?[attribute.Key] != attribute.Value).ToDictionary();
        return Availability.Of(view).FindNeeded(forecast.Return(node, changed), policy.Stranded());
    }

    /// <summary>The attributes of this node that its resources may change when they stop.</summary>
    public static IReadOnlyDictionary<string, string> FindAttributes(ClusterView view) =>
        (view.Local?.Attributes ?? new Dictionary<string, string>())
            .Where(attribute => !attribute.Key.StartsWith("kpatch-", StringComparison.Ordinal)).ToDictionary();
}
