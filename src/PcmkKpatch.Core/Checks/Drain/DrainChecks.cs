namespace PcmkKpatch.Core.Checks;

/// <summary>
/// Is this node drained, and has the cluster finished moving resources? No patch is loaded before that (law 3).
/// </summary>
public static class DrainChecks
{
    public static IEnumerable<Issue> Check(ClusterView view, DrainMode mode)
    {
        var active = mode == DrainMode.None ? [] : view.ActiveOn(view.LocalNode);
        if (view.Local is not { Online: true })
            yield return Catalogue.DrainOffline.With(view.LocalNode);
        else if (mode == DrainMode.Standby && !view.Local.Standby)
            yield return Catalogue.DrainStandby.With(view.LocalNode);
        if (active.Count > 0)
            yield return Catalogue.DrainActive.With(active);
        else if (!view.IsDcIdle)
            yield return Catalogue.DrainClusterBusy.With();
    }
}

/// <summary>
/// What would happen if this node was put in standby, or was lost? No node is drained if that fences a node, or leaves
/// a resource without any node that can run it (law 4).
/// </summary>
public static class ImpactChecks
{
    /// <summary>
    /// If all other nodes are in standby, no service and no fence device can move. The later checks would report that,
    /// but not the cause.
    /// </summary>
    /// <param name="node">The node that is drained.</param>
    /// <param name="view">The cluster.</param>
    /// <param name="mayStop">The ids of resources that may stay stopped meanwhile.</param>
    public static IEnumerable<Issue> CheckOthers(string node, ClusterView view, IReadOnlyCollection<string> mayStop)
    {
        var allowed = ResourceNames.Resolve(mayStop, view);
        var mustMove = view.Resources
            .Where(resource => resource.Nodes.Contains(node) && !resource.IsOurs && !resource.IsFenceDevice)
            .Any(resource => !new Outage(resource.Bundle ?? resource.Id).IsAllowedBy(allowed));
        var others = view.Nodes.Where(other => other.IsMember && other.Name != node).ToList();
        // crm_mon also shows a node that is joining as in standby.
        var areAllInStandby = others.TrueForAll(other => other is { Standby: true, Pending: false });
        if (mustMove && others.Count > 0 && areAllInStandby)
            yield return Catalogue.FleetStandby.With(others.Select(other => other.Name).ToList());
    }

    /// <param name="forecast">The forecast of the standby.</param>
    /// <param name="view">The cluster for which the forecast was made.</param>
    /// <param name="mayStop">The ids of resources that may stay stopped meanwhile.</param>
    /// <param name="readFailCounts">Only called if a resource has no other node.</param>
    public static IEnumerable<Issue> CheckDrain(
        Forecast forecast, ClusterView view, IReadOnlyCollection<string> mayStop,
        Func<IReadOnlyList<FailCount>> readFailCounts)
    {
        if (forecast.Pending.Count > 0)
            yield return Catalogue.DrainForecastBusy.With(forecast.Pending);
        if (forecast.Fences.Count > 0)
            yield return Catalogue.DrainForecastFence.With(forecast.Node, forecast.Fences);
        if (FindWithoutCapacity(forecast, view, mayStop) is { Count: > 0 } withoutCapacity)
            yield return Catalogue.DrainCapacity.With(forecast.Node, withoutCapacity);
        if (FindStranded(forecast, view, mayStop) is not { Count: > 0 } stranded)
            yield break;
        var failures = readFailCounts().Where(failure => failure.IsThresholdReached && failure.Node != forecast.Node)
            .Where(failure => stranded.Exists(outage => outage.Service == failure.Resource)).ToList();
        foreach (var failure in failures)
            yield return Catalogue.DrainFailedElsewhere.With(failure.Resource, failure.Node);
        // The others may only depend on one that has failed.
        if (failures.Count == 0)
            yield return Catalogue.DrainStranded.With(forecast.Node, stranded);
    }

    /// <param name="forecast">The forecast of the node's loss.</param>
    /// <param name="view">The cluster for which the forecast was made.</param>
    /// <param name="mayStop">The ids of resources that may stay stopped meanwhile.</param>
    public static IEnumerable<Issue> CheckLoss(Forecast forecast, ClusterView view, IReadOnlyCollection<string> mayStop)
    {
        if (FindWithoutCapacity(forecast, view, mayStop) is { Count: > 0 } withoutCapacity)
            yield return Catalogue.SurvivableCapacity.With(forecast.Node, withoutCapacity);
        if (FindStranded(forecast, view, mayStop) is { Count: > 0 } stranded)
            yield return Catalogue.SurvivableStranded.With(forecast.Node, stranded);
    }

    /// <summary>
    /// When the node returns, its clones start there. If another clone starts after one of them and lacks
    /// interleave=true, it restarts on all nodes. The forecast of the standby does not show that. A bundle counts as a
    /// clone.
    /// </summary>
    /// <param name="node">The node.</param>
    /// <param name="view">The cluster.</param>
    /// <param name="orders">The clones that lack interleave=true.</param>
    public static IEnumerable<Issue> CheckReturn(string node, ClusterView view, IReadOnlyList<CloneOrder> orders) =>
        orders.Where(order => RestartsElsewhere(order, node, view)).Select(order => order.Then.Id).Distinct()
            .Select(clone => Catalogue.DrainInterleave.With(clone));

    private static bool RestartsElsewhere(CloneOrder order, string node, ClusterView view)
    {
        var first = FindNodes(order.First, view, order.IsAfterPromotion);
        var then = FindNodes(order.Then, view);
        // With interleave=true, it would stop on each node where the first one is not active. So do not suggest that.
        return first.Contains(node) && then.IsSubsetOf(first) && then.Any(other => other != node);
    }

    private static HashSet<string> FindNodes(CloneMembers clone, ClusterView view, bool isPromoted = false)
    {
        // The containers of a bundle run on the cluster's nodes, and what is in them runs on guest nodes.
        bool IsInContainer(ResourceView resource) =>
            resource.Bundle is not null && resource.Nodes.Any(node => view.Node(node)?.GuestOf is not null);
        return view.Resources.Where(resource => resource is { Active: true, Managed: true })
            .Where(resource => clone.Resources.Contains(resource.Id) || resource.Bundle == clone.Id)
            .Where(resource => !IsInContainer(resource) && (resource.Promoted || !isPromoted))
            .SelectMany(resource => resource.Nodes).ToHashSet();
    }

    private static List<Outage> FindWithoutCapacity(
        Forecast forecast, ClusterView view, IReadOnlyCollection<string> mayStop)
    {
        var lacking = forecast.Stops.Where(stop => forecast.LackingCapacity.Contains(stop.Resource));
        var services = Availability.Of(view);
        var strandedAnyway = services.FindStranded(forecast with { Stops = [] }, mayStop);
        return [.. services.FindStranded(forecast with { Stops = [.. lacking] }, mayStop).Except(strandedAnyway)];
    }

    private static List<Outage> FindStranded(Forecast forecast, ClusterView view, IReadOnlyCollection<string> mayStop)
    {
        var withoutCapacity = FindWithoutCapacity(forecast, view, mayStop).Select(outage => outage.Service);
        var stranded = Availability.Of(view).FindStranded(forecast, mayStop);
        return [.. stranded.ExceptBy(withoutCapacity, outage => outage.Service)];
    }
}

/// <summary>
/// Can the active resources leave the node, and come back? The scheduler's forecast answers the first part. These
/// checks find the causes, and you can fix them beforehand.
/// </summary>
public static class MoveChecks
{
    public static IEnumerable<Issue> Check(
        string node,
        ClusterView view,
        IReadOnlyList<MoveConstraint> constraints,
        IReadOnlyList<FailCount> failCounts,
        Moment now)
    {
        var here = view.Resources.Where(resource => resource.Active && resource.Nodes.Contains(node))
            .DistinctBy(resource => resource.Id).ToList();
        foreach (var resource in here)
        {
            if (resource.Blocked)
                yield return Catalogue.DrainBlocked.With(resource.Id, node);
            else if (resource.Orphaned)
                yield return Catalogue.DrainOrphaned.With(resource.Id, node);
            // In maintenance mode nothing is managed, and ClusterChecks reports that.
            else if (!resource.Managed && !view.Maintenance)
                yield return Catalogue.DrainUnmanaged.With(resource.Id, node);
        }

        foreach (var constraint in constraints.Where(constraint => !(constraint.Until <= now.Wall)))
        {
            var concernsNode = constraint.Node == node || constraint.Node.Length == 0;
            var attracts = constraint.IsPreference && here.Exists(resource => resource.Id == constraint.Resource);
            if (concernsNode || attracts)
                yield return Catalogue.DrainLeftoverConstraint.With(constraint.Id, constraint.Resource);
        }

        foreach (var failure in failCounts.Where(failure => failure.IsThresholdReached && failure.Node != node))
        {
            // Our own agent stops with the drain, and need not move.
            if (here.Exists(resource => resource.Id == failure.Resource && !resource.IsOurs))
                yield return Catalogue.DrainFailcount.With(failure.Resource, failure.Node);
        }
    }
}
