namespace PcmkKpatch.Commands;

/// <summary>The likely order of a rollout, and how often it interrupts each service.</summary>
/// <param name="Order">The nodes that take part.</param>
/// <param name="Interruptions">Null if they are not known.</param>
/// <param name="Runs">Null if the rollout was not simulated.</param>
internal sealed record LikelyRollout(
    List<string> Order, IReadOnlyList<ServiceInterruptions>? Interruptions, List<SimulatedRun>? Runs)
{
    /// <summary>What could not be simulated, or null.</summary>
    public string? Note { get; init; }
}

/// <summary>Plays the rollout for "plan" and "rehearse", as far as there is time for that.</summary>
internal sealed class PlanRollout(
    PacemakerForecast snapshot, ClusterView view, Policy policy, PlanPurpose purpose, Progress progress)
{
    /// <param name="planner">Knows all nodes.</param>
    /// <param name="planned">The plans of the nodes that you asked for.</param>
    /// <param name="token">The token, or null.</param>
    public LikelyRollout Find(NodePlanner planner, List<NodePlan> planned, Token? token)
    {
        NodePlan PlanOf(NodeView node) => planned.Find(plan => plan.Name == node.Name) ?? planner.Describe(node);
        var possible = view.Nodes.Where(node => planner.WhyNot(node) is null).ToList();
        if (purpose == PlanPurpose.Rehearsal)
            possible = possible.FindAll(node => planned.Exists(plan => plan.Name == node.Name));
        // Without the agent, no node says whether something is due there. So the plan shows a rollout of all nodes.
        var isAnyDue = purpose != PlanPurpose.Rehearsal && possible.Exists(node => PlanOf(node).Due == true);
        var due = isAnyDue ? possible.FindAll(node => PlanOf(node).Due != false) : [];
        var nodes = due.Count > 0 ? due : possible;
        // A held node does not take part. If all are held, the plan shows the rollout after that.
        if (nodes.FindAll(node => !planner.IsHeld(node)) is { Count: > 0 } free)
            nodes = free;
        // A reboot drains its node even with drain=none.
        var rebooted = due.FindAll(node => PlanOf(node).NewKernel is not null).ConvertAll(node => node.Name);
        var isIdleLast = policy.Drain == DrainMode.None && rebooted.Count == 0;
        var byServices = ServiceMap.Of(view).Sort(nodes.Select(node => node.Name), isIdleLast);
        List<string> sorted = [.. policy.NodeOrder().Sort(byServices)];
        var drained = policy.Drain == DrainMode.None ? sorted.FindAll(rebooted.Contains) : sorted;
        if (policy.Drain == DrainMode.None && drained.Count == 0)
            return new(sorted, [], null);
        if (purpose == PlanPurpose.Check || drained.Count == 0 || planned.Exists(plan => !plan.IsSimulated))
            return new(sorted, null, null);
        return Play(sorted, drained, token);
    }

    /// <summary>
    /// The checks only need the first transition of a drain, but others may follow. This simulates them in the
    /// background, for the nodes in their order and as far as there is time.
    /// </summary>
    public Task<Dictionary<string, Forecast>> StartWholeDrains(List<NodePlan> planned)
    {
        var moving = planned.FindAll(plan => purpose == PlanPurpose.Rollout && MayContinue(plan));
        return moving.Count == 0
            ? Task.FromResult(new Dictionary<string, Forecast>())
            : snapshot.StartWholeDrains([.. moving.Select(plan => plan.Drain!)], MemberCount);
    }

    /// <summary>The first transition of the drain moves or stops something, so another one may follow.</summary>
    public static bool MayContinue(NodePlan plan) => plan.Drain?.ListActions().Any() == true;

    /// <summary>Counts one more interruption for each of these services.</summary>
    public static IReadOnlyList<ServiceInterruptions>? AddStops(
        IReadOnlyList<ServiceInterruptions>? known, IEnumerable<string> services) => known is null
        ? null
        : Count(known.SelectMany(one => Enumerable.Repeat(one.Service, one.Times)).Concat(services));

    private int MemberCount => view.Nodes.Count(node => node.IsMember);

    private LikelyRollout Play(List<string> sorted, List<string> drained, Token? token)
    {
        var runs = new List<SimulatedRun>();
        progress.Show("simulating the rollout");
        var failure = Attempt.Run(() =>
        {
            foreach (var run in snapshot.Rollout(view, drained, policy.NodeOrder(), token))
            {
                runs.Add(run);
                progress.Show($"simulating the rollout, {runs.Count} of {drained.Count} runs");
            }
        });
        if (failure is not null)
            return new(sorted, null, null) { Note = $"the rollout could not be simulated: {failure}" };
        var estimated = runs.Count(run => run.IsEstimated);
        var interruptions = Count(runs.SelectMany(run => run.Interrupted));
        return new([.. runs.Select(run => run.Node).Union(sorted)], interruptions, runs)
        {
            Note = estimated == 0
                ? null
                : $"the interruptions by {estimated} of {runs.Count} runs are estimated from single drains, because "
                    + "to simulate the whole rollout takes too long here",
        };
    }

    private static IReadOnlyList<ServiceInterruptions> Count(IEnumerable<string> interrupted) =>
    [
        .. interrupted.CountBy(service => service)
            .Select(count => new ServiceInterruptions(count.Key, count.Value))
            .OrderByDescending(service => service.Times).ThenBy(service => service.Service, StringComparer.Ordinal),
    ];
}
