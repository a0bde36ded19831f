namespace PcmkKpatch.Core.Checks;

/// <summary>
/// What was active in the cluster before the drain. After the node returns to service the same must be active again, on
/// any node: a resource need not move back.
/// </summary>
public static class Baseline
{
    /// <summary>
    /// The level of every resource, by its id. This program's own agent does not count: you may remove it from another
    /// node during a run.
    /// </summary>
    public static IReadOnlyDictionary<string, ResourceLevel> Of(ClusterView view) =>
        view.Resources.Where(resource => !resource.IsOurs).GroupBy(resource => resource.Id)
            .ToDictionary(instances => instances.Key, instances => LevelOf(instances, view));

    /// <summary>
    /// What is missing compared with the baseline, one sentence each. A resource that the administrator deleted,
    /// disabled or set to unmanaged is not missing. Nor are instances of other nodes that were removed, or that are
    /// offline, in standby or in maintenance now.
    /// </summary>
    /// <param name="before">The baseline.</param>
    /// <param name="view">The cluster.</param>
    /// <param name="mayLag">A replica only has to run.</param>
    public static IReadOnlyList<string> Missing(
        IReadOnlyDictionary<string, ResourceLevel> before, ClusterView view, bool mayLag = false)
    {
        var now = Of(view);
        var changedByAdministrator = view.Resources.Where(r => r.Disabled || !r.Managed).Select(r => r.Id).ToHashSet();
        var missing = new List<string>();
        foreach (var (id, was) in before.OrderBy(p => p.Key, StringComparer.Ordinal))
        {
            if (changedByAdministrator.Contains(id) || !now.TryGetValue(id, out var level))
                continue;
            var isStopped = level.Active < was.Active && MustStartAgain(id, was, level, view);
            if (isStopped && level.Active == 0)
                missing.Add($"{id} is down");
            else if (isStopped)
                missing.Add($"{id} is active {level.Active} of {was.Active} times");
            else if (level.Promoted < Math.Min(was.Promoted, level.Active))
                missing.Add($"{id} is promoted {level.Promoted} of {was.Promoted} times");
            else if (was.Healthy && !level.Healthy)
                missing.Add($"{id} is failed or blocked");
            else if (!mayLag && level.Score < was.Score)
                missing.Add($"{id} has not caught up on every node (its promotion score was {was.Score})");
            else if (!mayLag && level.Behind.Except(was.Behind).Any())
                missing.Add($"{id} has not caught up on every node (its {id}-data-status was STREAMING)");
        }

        return missing;
    }

    // Fewer instances run than before. That is no fault if the administrator has changed the clone.
    private static bool MustStartAgain(string id, ResourceLevel was, ResourceLevel level, ClusterView view)
    {
        var instances = view.Resources.Where(r => r.Id == id).ToList();
        // With a lower clone-max, all instances that are left are active.
        if (instances.TrueForAll(r => r.Active))
            return false;
        // A clone may be banned from another node. So if it still runs, and has not failed, it only has to run here.
        var onlyHere = level.Active > 0 && !instances.Exists(r => r.FailCount > 0);
        // An unavailable node may still be shown with its old instances, for example before it is fenced. Those do not
        // replace an instance that is missing elsewhere.
        bool Counts(string node) => node == view.LocalNode
            || (!onlyHere && view.Node(node) is { Online: true, Standby: false, Maintenance: false });
        return level.Nodes.Count(Counts) < was.Nodes.Count(Counts);
    }

    private static ResourceLevel LevelOf(IGrouping<string, ResourceView> instances, ClusterView view)
    {
        var profile = AgentProfile.Of(instances.First());
        var promoted = instances.Count(r => r.Promoted);
        // DRBD with two primaries is promoted again before it has caught up. Only a monitor raises its score then.
        // Galera keeps its score while promoted.
        bool IsScored(ResourceView r) =>
            r.Active && (r.Role == "Unpromoted" || (r.Promoted && promoted > 1 && r.HasPromotedMonitor));
        return new ResourceLevel(
            Active: instances.Count(r => r.Active),
            Promoted: promoted,
            Healthy: !instances.Any(r => r.Failed || r.Blocked),
            Nodes: [.. instances.OrderByDescending(r => r.Promoted).SelectMany(r => r.Nodes)])
        {
            Score = instances.Where(r => IsScored(r) && profile.IsScoreCurrent).SelectMany(r => r.Nodes)
                .Min(node => (int?)ScoreOf(instances.Key, view.Node(node))),
            FailCount = instances.Max(r => r.FailCount),
            Behind =
            [
                .. instances.Where(r => r.Role == "Unpromoted").SelectMany(r => r.Nodes)
                    .Where(node => profile.IsCatchingUp(instances.Key, view.Node(node))),
            ],
        };
    }

    // Agents set it with crm_master or crm_attribute --promotion. Without a score the instance cannot be promoted.
    private static int ScoreOf(string resource, NodeView? node) =>
        CibScore.Read(node?[$"master-{resource}"]) ?? -CibScore.Infinity;
}
