namespace PcmkKpatch.Core.History;

/// <summary>What an estimate is based on, the best first.</summary>
public enum EstimateSource
{
    Run,
    Rehearsal,
    Parameters,
}

/// <summary>
/// How long a rollout will probably take. <see cref="Run.Estimate"/> answers another question: it decides whether a run
/// fits into a window, so without a last run it assumes a slow one.
/// </summary>
/// <param name="OfOne">The mean time of a run, without its pause and a trial.</param>
/// <param name="OfAll">The time of all runs with their pauses, without a trial.</param>
/// <param name="Source">The best that any node has published.</param>
public sealed record RolloutEstimate(TimeSpan OfOne, TimeSpan OfAll, EstimateSource Source)
{
    // What a run needs besides its drain, its soak and its return: the checks, the load, and the token.
    private static readonly TimeSpan s_overhead = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_usualMoves = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan s_usualReboot = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan s_betweenNodes = TimeSpan.FromSeconds(1);

    /// <param name="view">The cluster.</param>
    /// <param name="order">The nodes that take part.</param>
    /// <param name="histories">The last runs of all nodes.</param>
    /// <param name="policy">The agent's parameters.</param>
    /// <param name="next">What the runs do.</param>
    public static RolloutEstimate Of(
        ClusterView view, IReadOnlyList<string> order, IReadOnlyList<NodeHistory> histories, Policy policy, Work next)
    {
        var reboot = next.LeavesCluster ? s_usualReboot : TimeSpan.Zero;
        var known = new Dictionary<string, (TimeSpan Time, EstimateSource Source)>(StringComparer.Ordinal);
        foreach (var node in view.Nodes)
        {
            var runs = histories.Where(history => history.Node == node.Name).SelectMany(history => history.Runs);
            if (FindTime(runs, policy, next) is { } ofRun)
                known[node.Name] = (ofRun, EstimateSource.Run);
            else if (RehearsalOutcome.On(node) is { IsGood: true, Drain: var drain })
                known[node.Name] = (TimeOf(drain) + s_overhead + reboot, EstimateSource.Rehearsal);
        }

        // A node that has published nothing is probably like the others.
        var usual = known.Count == 0
            ? s_usualMoves + s_overhead + reboot
            : TimeSpan.FromSeconds(known.Values.Average(work => work.Time.TotalSeconds));
        var seconds = order.Select(node => known.TryGetValue(node, out var work) ? work.Time : usual)
            .DefaultIfEmpty(usual).Average(work => work.TotalSeconds);
        var ofOne = TimeSpan.FromSeconds(seconds) + policy.Soak;
        var source = known.Values.Select(work => work.Source).DefaultIfEmpty(EstimateSource.Parameters).Min();
        return new(ofOne, order.Count * (ofOne + policy.Pause + s_betweenNodes), source);
    }

    private static TimeSpan TimeOf(DrainRecord drain) =>
        (drain.DrainTime ?? TimeSpan.Zero) + (drain.ReturnTime ?? TimeSpan.Zero);

    /// <summary>
    /// The last good run of this kind, without the times that the parameters set: they may have changed since.
    /// </summary>
    internal static TimeSpan? FindTime(IEnumerable<RunSummary> runs, Policy policy, Work next)
    {
        string[] waits = [Phase.Soak.Word(), Phase.Trial.Word(), Phase.Pause.Word()];
        if (runs.FirstOrDefault(run => run.IsGood && run.IsLike(next)) is not { } last)
            return null;
        var waited = last.Phases.Where(phase => waits.Contains(phase.Name)).Sum(phase => phase.Took.TotalSeconds);
        var work = last.Took - TimeSpan.FromSeconds(waited);
        // If it took longer, its worker was stopped for a while, or the clock was set.
        return work <= policy.LongestRun ? work : null;
    }
}
