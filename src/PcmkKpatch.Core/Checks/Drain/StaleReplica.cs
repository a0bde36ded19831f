namespace PcmkKpatch.Core.Checks;

/// <summary>
/// Law 16: a replica in our standby misses writes. If the primary is lost then, some agents would let the cluster
/// promote that copy. So the standby stays.
/// </summary>
public static class StaleReplica
{
    /// <summary>The databases of such agents that should have a primary, and have none.</summary>
    public static IReadOnlyList<string> FindWithoutPrimary(ClusterView view) =>
    [
        .. from resource in view.Resources
           where (resource.IsClone || resource.Bundle is not null) && AgentProfile.Of(resource).PromotesStaleCopy
           where resource is { Disabled: false, IsKeptUnpromoted: false }
           group resource by resource.Id into instances
           where !instances.Any(instance => instance.Promoted && IsUsable(instance, view))
           select instances.Key,
    ];

    /// <summary>Why the standby of this run must stay. Null if it may end, also because gates accepts that.</summary>
    public static Issue? Find(Run run, ClusterView view, IImpactForecast forecast)
    {
        var resource = FindWithoutPrimary(view).FirstOrDefault(id => MayLackWrites(id, run, view, forecast));
        var issue = resource is null ? null : Catalogue.ReplicaStale.With(resource, run.Node);
        return issue is not null && run.Policy.Levels(run.Drain).LevelOf(issue) == GateLevel.Refuse ? issue : null;
    }

    /// <summary>Each of these databases runs on another node, so the cluster may be about to promote it.</summary>
    public static bool MayBePromotedElsewhere(ClusterView view, string node) => FindWithoutPrimary(view).All(id =>
        view.Resources.Any(other => other.Id == id && !IsOn(other, node, view) && IsUsable(other, view)));

    private static bool MayLackWrites(string resource, Run run, ClusterView view, IImpactForecast forecast)
    {
        // If the journal was lost, nothing is known.
        if (run.ResourceBaseline.GetValueOrDefault(resource) is not { } before)
            return run.ResourceBaseline.Count == 0;
        var isInBundle = view.Resources.Any(instance => instance.Id == resource && instance.Bundle is not null);
        if (before.Promoted == 0 || !(isInBundle || before.Nodes.Contains(run.Node)))
            return false;
        // The drain has not stopped it yet, so it has followed its primary to the end.
        var isRunning = view.Resources.Any(instance => instance.Id == resource && IsOn(instance, run.Node, view)
            && instance.Role is "Unpromoted" or "Demoting");
        var wasLastPrimary = before.PromotedNodes.Contains(run.Node) && !HasDrained(run)
            && before.Nodes.All(other => other == run.Node || WasNeverPromoted(resource, other, run, view, forecast));
        var hasFollowed = isRunning && !run.HasEndedStandby && !before.PromotedNodes.Contains(run.Node);
        return !hasFollowed && !wasLastPrimary;
    }

    // A drain only ends when another node has the primary.
    private static bool HasDrained(Run run) =>
        run.Evacuation == Evacuation.Begun || run is { Evacuation: Evacuation.None, DrainRecord: not null };

    private static bool WasNeverPromoted(
        string resource, string other, Run run, ClusterView view, IImpactForecast forecast)
    {
        if (view.Node(other) is not { IsLost: false } node || node.LastFenced >= run.TokenTaken)
            return false;
        var hasFailed = view.Failures.Except(run.FailureBaseline ?? [])
            .Any(failure => failure.Resource == resource && failure.Node == other);
        if (!hasFailed)
            return view.ActiveOn(other, instance => instance.Id == resource).Count > 0;
        var failures = forecast.LastFailures().Where(failure => failure.Resource == resource && failure.Node == other);
        return failures.MaxBy(failure => failure.At)?.Operation == "promote";
    }

    private static bool IsOn(ResourceView instance, string node, ClusterView view) =>
        instance.Active && new ServiceLoad(view, [node]).Includes(instance);

    private static bool IsUsable(ResourceView instance, ClusterView view) =>
        instance.Active && instance.Nodes.Any(node => view.Node(node) is { Online: true, Unclean: false });
}
