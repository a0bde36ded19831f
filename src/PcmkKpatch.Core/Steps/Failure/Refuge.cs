namespace PcmkKpatch.Core.Steps;

/// <summary>Where the services of a node must not go after a change has failed.</summary>
internal static class Refuge
{
    /// <summary>
    /// Each service that the run has found on its node, for each other node that has the change. Empty if no unchanged
    /// node is in service. Clones are left out, because only its agent can choose a primary safely. One resource of a
    /// group takes the others along.
    /// </summary>
    public static IReadOnlyList<Ban> FindBans(Run run, ClusterView view, NodePorts ports)
    {
        var isLeaving = run.Evacuation != Evacuation.None;
        var subject = isLeaving ? TrialSubject.Of(run.Work) : run.Trial!.Subject;
        if (subject is null)
            return [];
        var changed = new TrialPlanner(ports.ReadReports(view)).FindPatched(run.Node, subject);
        if (isLeaving && view.FindOthersInService().All(node => changed.Contains(node.Name)))
            return [];
        var resources = view.Resources.Where(resource => resource is { IsClone: false, Bundle: null })
            .Where(resource => IsOnItsWay(resource, run, view))
            .GroupBy(resource => ServiceMap.NameOf(resource, isPromoted: false)).Where(group => group.Key is not null);
        return [.. resources.SelectMany(_ => changed, (group, node) => new Ban(group.First().Id, node))];
    }

    // A node that waits in service has none of its own to take back. Only those of a crashed node move then.
    private static bool IsOnItsWay(ResourceView resource, Run run, ClusterView view) =>
        run is { Evacuation: Evacuation.None, Trial.IsDrained: false }
            ? resource.Nodes.Any(node => view.Node(node) is { Unclean: true })
            : run.ResourceBaseline.GetValueOrDefault(resource.Id)?.Nodes.Contains(run.Node) == true;
}
