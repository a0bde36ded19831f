namespace PcmkKpatch.Core.History;

/// <summary>A time in which a node may have had runs that this node has not seen.</summary>
/// <param name="Last">The known run before it; null if there is none.</param>
/// <param name="Next">The known run after it.</param>
public sealed record HistoryGap(PastRun? Last, PastRun Next)
{
    public string Node => Next.Node;

    /// <summary>A missing run may belong to that rollout.</summary>
    public bool Touches(PastRollout rollout) => Next.Summary.Began >= rollout.Began && MayBeFollowed(Last, rollout);

    /// <summary>The run after that one may belong to the rollout. A node that has succeeded in it is done.</summary>
    internal static bool MayBeFollowed(PastRun? last, PastRollout rollout) => last?.Summary is not { } run
        || run.Began < rollout.Began
        || (run.Began <= rollout.Ended && !run.IsGood);
}

/// <summary>Something about a rollout that this node cannot know.</summary>
/// <param name="Node">The node that knows it.</param>
/// <param name="Why">What is unknown, and why, as a sentence.</param>
public sealed record UnknownPart(string Node, string Why);

/// <summary>Finds what is missing in the rollouts that this node knows, so that a report can say it.</summary>
public sealed class MissingRuns
{
    private readonly IReadOnlyList<PastRun> _runs;
    private readonly IReadOnlyDictionary<string, string> _silent;

    /// <param name="runs">All known runs.</param>
    /// <param name="silent">The nodes whose newest runs cannot be seen now, each with the reason.</param>
    public MissingRuns(IEnumerable<PastRun> runs, IReadOnlyDictionary<string, string> silent)
    {
        (_runs, _silent) = (RolloutHistory.Distinct(runs), silent);
        Gaps =
        [
            .. _runs.GroupBy(run => run.Node, StringComparer.Ordinal)
                .SelectMany(ofNode => ofNode.Prepend(null).Zip(ofNode, (last, next) => new HistoryGap(last, next)))
                .Where(gap => gap.Next.FollowsGap),
        ];
    }

    public IReadOnlyList<HistoryGap> Gaps { get; }

    /// <summary>What this node does not know about that rollout, ordered by node.</summary>
    public IReadOnlyList<UnknownPart> Find(PastRollout rollout)
    {
        var missed = Gaps.Where(gap => gap.Touches(rollout)).Select(gap => gap.Node).Distinct(StringComparer.Ordinal)
            .Select(node => Describe(rollout, node, "this node has not seen all that it published"));
        var unseen = _silent.Where(silent => MayHaveNewerRun(silent.Key, rollout))
            .Select(silent => Describe(rollout, silent.Key, silent.Value));
        var parts = missed.Concat(unseen).Concat(rollout.Runs.Select(FindIn).OfType<UnknownPart>());
        return [.. parts.OrderBy(part => part.Node, StringComparer.Ordinal)];
    }

    /// <summary>What this node does not know about that run; null if its figures are complete.</summary>
    public static UnknownPart? FindIn(PastRun run)
    {
        var see = $"Run there: pcmk-kpatch report {run.Summary.Id.AsWord()}";
        if (run.Token is not null)
            return new(run.Node, $"the phases and interruptions of {run.Node}, because its run has not ended. {see}");
        return run is { Summary.MayLackResources: true, Away: not null }
            ? new(run.Node, $"whether {run.Node} interrupted more services, because its summary is cut. {see}")
            : null;
    }

    private bool MayHaveNewerRun(string node, PastRollout rollout)
    {
        var last = _runs.LastOrDefault(run => run.Node == node);
        return last is not { IsOpen: true } && HistoryGap.MayBeFollowed(last, rollout);
    }

    private static UnknownPart Describe(PastRollout rollout, string node, string why)
    {
        var what = rollout.Runs.Any(run => run.Node == node) ? "more runs" : "a run";
        return new(node, $"whether {node} had {what}, because {why}");
    }
}
