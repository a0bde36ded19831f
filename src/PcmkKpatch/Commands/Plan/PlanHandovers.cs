namespace PcmkKpatch.Commands;

/// <summary>Asks <see cref="Handover"/> about the simulated runs, as each of them will find the cluster.</summary>
internal sealed class PlanHandovers(
    ClusterView view, Policy policy, Work work, IImpactForecast forecast, List<NodePlan> nodes)
{
    /// <summary>How long a node that is in service waits for a trial.</summary>
    public TimeSpan Wait => Handover.FindWait(policy, work);

    /// <summary>An update shortens that to end in its window.</summary>
    public bool MayBeShorter => work.Update is not null && Wait > policy.Soak
        && !policy.TimetableFor(work).Windows.AreNone;

    /// <summary>Why the node of that run gets no handover. Null if it gets one.</summary>
    public string? FindWhyNot(SimulatedRun run)
    {
        var answer = Fact.Try(() => new Handover(Before(run), policy, work, forecast).FindWhyNot(
            nodes.Find(node => node.Name == run.Node)?.Drain ?? forecast.Drain(run.Node), run.InterruptedByReturn));
        return answer.IsKnown(out var why, out var unknown) ? why : $"that is unknown: {unknown}";
    }

    /// <summary>The databases whose only unchanged copy is on the node of that run.</summary>
    /// <param name="run">The run.</param>
    /// <param name="changed">The nodes that have the change by then.</param>
    public IEnumerable<string> FindLastCopies(SimulatedRun run, IReadOnlyList<string> changed)
    {
        var others = view.Nodes.Where(node => node.IsMember).Select(node => node.Name).Except([.. changed, run.Node]);
        return FindDatabases([run.Node]).Except(FindDatabases([.. others]));
    }

    private IEnumerable<string> FindDatabases(IReadOnlyCollection<string> on) =>
        new ServiceLoad(view, on).Instances.Where(one => IsCopy(one.Resource)).Select(one => one.Service);

    private static bool IsCopy(ResourceView resource) =>
        resource.Role is "Promoted" or "Unpromoted" && AgentProfile.Of(resource).HoldsData;

    // The earlier runs have moved primaries to this node, or away from it.
    private ClusterView Before(SimulatedRun run)
    {
        var here = new ServiceLoad(view, [run.Node]);
        var (now, then) = (ServiceMap.Of(view).On(run.Node), run.Before.On(run.Node));
        ResourceView WithRole(ResourceView resource) => ServiceMap.NameOf(resource, isPromoted: true) switch
        {
            { } service when then.Contains(service) => resource with { Role = "Promoted" },
            { } service when now.Contains(service) => resource with { Role = "Unpromoted" },
            _ => resource,
        };
        return view with
        {
            Resources = [.. view.Resources.Select(one => IsCopy(one) && here.Includes(one) ? WithRole(one) : one)],
        };
    }
}
