namespace PcmkKpatch.Commands;

/// <summary>Services that are down, and that Pacemaker would start without our standby of that node.</summary>
internal sealed record RunOutage(string Node, IReadOnlyList<Outage> Services);

/// <summary>
/// Finds the services that are down, and why. It does not rely on the worker, which may hang, and it gives the same
/// answer on every node. If no service is down, it starts no process.
/// </summary>
internal static class OutageQuery
{
    /// <summary>
    /// Law 10, as the run itself asks it. While the cluster moves services, they are always down for a moment. Null if
    /// no node is needed.
    /// </summary>
    /// <exception cref="ToolFailedException">It is unknown.</exception>
    public static RunOutage? ReadNeeded(ClusterQuery cluster, Policy policy, Run? localRun)
    {
        var view = cluster.View;
        using var forecast = new PacemakerForecast();
        var needed = new NeededNode(forecast, policy);
        if (cluster.InOurStandby.Count == 0 || !needed.IsAnythingDown(view) || view.Dc is not { } dc
            || !(view.Nodes.Any(node => node.IsLost) || PacemakerCluster.IsIdle(dc)))
            return null;
        foreach (var node in cluster.InOurStandby)
        {
            var before = localRun?.Node == node ? localRun.AttributeBaseline : new Dictionary<string, string>();
            if (needed.FindOutages(node, view, before) is { Count: > 0 } outages)
                return new RunOutage(node, outages);
        }

        return null;
    }

    /// <summary>
    /// Law 16: a node in our standby whose copy may lack writes. Only its journal can tell that it does not. So on
    /// other nodes, and if that is unknown, each such database without a primary counts. Null if there is none.
    /// </summary>
    /// <param name="query">The cluster and this node.</param>
    /// <param name="isMoving">While a primary moves, it is not lost.</param>
    public static Issue? FindStale(StatusQuery query, Func<string, bool> isMoving)
    {
        var view = query.Cluster.View;
        if (query.Cluster.InOurStandby is not [var node, ..] || !view.QuorumByMembership
            || StaleReplica.FindWithoutPrimary(view).FirstOrDefault(id => !isMoving(id)) is not { } database)
            return null;
        using var forecast = new PacemakerForecast();
        if (query.Here.Journal.Run is { Phase: not Phase.Acquire } run && run.Node == node
            && Fact.Try(() => StaleReplica.Find(run, view, forecast)).IsKnown(out var certain, out _))
            return certain;
        var issue = Catalogue.ReplicaStale.With(database, node);
        return query.Policy.Levels(DrainMode.Standby).LevelOf(issue) == GateLevel.Refuse ? issue : null;
    }

    /// <summary>Law 8: whatever the cause is.</summary>
    /// <exception cref="ToolFailedException">It is unknown.</exception>
    public static Outages ReadAll(ClusterView view, Policy policy)
    {
        using var forecast = new PacemakerForecast();
        return Outages.Read(view, () => view with { Resources = CrmMon.Ask().Resources }, forecast, policy);
    }
}
