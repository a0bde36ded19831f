namespace PcmkKpatch.Core.Checks;

/// <summary>
/// Can a node hand its services over to the changed nodes, and wait for their trial in service (law 12)? The run and
/// "plan" both ask this. If it cannot, it waits drained, and only for soak.
/// </summary>
/// <param name="view">The cluster before the drain.</param>
/// <param name="policy">The agent's parameters.</param>
/// <param name="work">What the node is to get.</param>
/// <param name="forecast">The scheduler.</param>
public sealed class Handover(ClusterView view, Policy policy, Work work, IImpactForecast forecast)
{
    /// <summary>How long a node that is in service waits for a trial. An update may shorten that.</summary>
    public static TimeSpan FindWait(Policy policy, Work work) =>
        work.IsUndo || policy.Probation < policy.Soak || !policy.HasTrials(work.LeavesCluster)
            ? policy.Soak
            : policy.Probation;

    /// <summary>The promoted instances on these nodes that hold data.</summary>
    public static IEnumerable<ResourceView> FindPrimaries(ClusterView view, IReadOnlyCollection<string> nodes) =>
        new ServiceLoad(view, nodes).Instances.Select(one => one.Resource)
            .Where(resource => resource.Promoted && AgentProfile.Of(resource).HoldsData);

    /// <summary>Why this node gets no handover. Null if it gets one.</summary>
    /// <param name="drain">The forecast of its drain.</param>
    /// <param name="interruptedByReturn">What its return moves, if that was simulated after the runs before it.</param>
    public string? FindWhyNot(Forecast drain, IReadOnlyList<string>? interruptedByReturn = null)
    {
        var hasData = new ServiceLoad(view, [drain.Node]).Instances.Any(one =>
            one.Resource.Role is "Promoted" or "Unpromoted" && AgentProfile.Of(one.Resource).HoldsData);
        if (FindWait(policy, work) <= (hasData ? TimeSpan.Zero : policy.Soak))
            return "the trial would gain nothing by it";
        var stays = FindPrimaries(view, [drain.Node]).Select(primary =>
            AgentProfile.Of(primary).FindWhyNoReturn(primary, work.Update is not null, policy, forecast));
        if (stays.FirstOrDefault(why => why is not null) is { } unaided)
            return unaided;
        // You have allowed that in allow_stranded. But only data is worth a second stop.
        if (!hasData && drain.Stops is [var stopped, ..])
            return $"{stopped.Resource} would be stopped twice";
        return (interruptedByReturn ?? forecast.InterruptedByReturn(drain.Node)) is [_, ..] services
            ? $"{string.Join(", ", services)} would move again when {drain.Node} returns"
            : null;
    }
}
