namespace PcmkKpatch.Commands;

/// <summary>Services that are down because of a run.</summary>
/// <param name="Node">The node of that run.</param>
/// <param name="Services">The services.</param>
/// <param name="IsNodeNeeded">
/// Pacemaker would start them without our standby. If not, it does not manage them any more since our drain.
/// </param>
internal sealed record RunOutage(string Node, IReadOnlyList<Outage> Services, bool IsNodeNeeded);

/// <summary>
/// Finds the services that are down because of a run. It does not rely on the worker, which may hang, and it gives the
/// same answer on every node. If no service is down, it starts no process.
/// </summary>
internal static class OutageQuery
{
    // A run reads the clock before its drain, and Pacemaker notes whole seconds.
    private static readonly TimeSpan s_rounding = TimeSpan.FromSeconds(1);

    /// <summary>Null if there are none.</summary>
    /// <exception cref="ToolFailedException">It is unknown.</exception>
    public static RunOutage? Read(ClusterQuery cluster, Policy policy, Run? localRun)
    {
        var down = Availability.Of(cluster.View).FindDown(policy.Stranded());
        return down.Count == 0 ? null : ReadNeeded(cluster, policy, localRun) ?? ReadUnmanaged(cluster, down);
    }

    // Law 10, as the run itself asks it. While the cluster moves services, they are always down for a moment.
    private static RunOutage? ReadNeeded(ClusterQuery cluster, Policy policy, Run? localRun)
    {
        var view = cluster.View;
        if (cluster.InOurStandby.Count == 0 || view.Dc is not { } dc
            || !(view.Nodes.Any(node => node.IsLost) || PacemakerCluster.IsIdle(dc)))
            return null;
        using var forecast = new PacemakerForecast();
        foreach (var node in cluster.InOurStandby)
        {
            var before = localRun?.Node == node ? localRun.AttributeBaseline : new Dictionary<string, string>();
            if (new NeededNode(forecast, policy).FindOutages(node, view, before) is { Count: > 0 } outages)
                return new RunOutage(node, outages, IsNodeNeeded: true);
        }

        return null;
    }

    // In maintenance mode, the scheduler plans nothing, with or without our standby. You may have stopped a service
    // yourself then. So only those count that the cluster has stopped on a node during its run.
    private static RunOutage? ReadUnmanaged(ClusterQuery cluster, IReadOnlyList<Outage> down)
    {
        var unmanaged = cluster.View.Resources.Where(resource => !resource.Managed)
            .Where(resource => down.Any(outage => outage.Service == NameOf(resource))).ToList();
        if (unmanaged.Count == 0 || FindRuns(cluster) is not { Count: > 0 } runs)
            return null;
        var stops = OperationHistory.ReadLastStops(CibAdmin.Query().OpenText());
        foreach (var (node, began, ended) in runs)
        {
            var stopped = stops.Where(stop => stop.Node == node && stop.At >= began - s_rounding && stop.At <= ended)
                .Select(stop => stop.Resource).ToHashSet();
            var services = unmanaged.Where(resource => stopped.Contains(resource.Id)).Select(NameOf).ToHashSet();
            if (services.Count > 0)
                return new(node, [.. down.Where(outage => services.Contains(outage.Service))], IsNodeNeeded: false);
        }

        return null;
    }

    // The run in progress, and the last run of each node. Each time is by the clock of its node, like its operations.
    private static List<(string Node, DateTimeOffset Began, DateTimeOffset Ended)> FindRuns(ClusterQuery cluster)
    {
        List<(string, DateTimeOffset, DateTimeOffset)> runs =
        [
            .. cluster.Histories.SelectMany(history => history.Runs.Take(1)
                .Select(run => (history.Node, run.Began, run.Ended))),
        ];
        if (cluster.Token is { State: TokenState.Held or TokenState.Parked, Time: { } since } token)
            runs.Insert(0, (token.Node, since, DateTimeOffset.MaxValue));
        return runs;
    }

    private static string NameOf(ResourceView resource) => resource.Bundle ?? resource.UniqueInstance ?? resource.Id;
}
