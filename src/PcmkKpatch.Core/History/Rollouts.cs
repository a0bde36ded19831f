namespace PcmkKpatch.Core.History;

/// <summary>A run of any node, as far as this node knows it.</summary>
/// <param name="Node">The node.</param>
/// <param name="Summary">The run in short. All times are by that node's clock.</param>
public sealed record PastRun(string Node, RunSummary Summary)
{
    /// <summary>The complete record; null if only the other node has it.</summary>
    public Run? Record { get; init; }

    /// <summary>The token, if nothing else is known of the run, because it has not ended on another node.</summary>
    public Token? Token { get; private init; }

    /// <summary>Runs of this node may be missing right before this one.</summary>
    public bool FollowsGap { get; init; }

    /// <summary>The run has not ended. Its summary then describes the current state.</summary>
    public bool IsOpen => Record is { Ended: null } || Token is not null;

    public bool IsParked => Record is { Ended: null, Phase: Phase.Parked } || Token is { State: TokenState.Parked };

    /// <summary>The run continues, and its verdict is open.</summary>
    public bool IsUnderWay => IsOpen && Summary.Verdict == Verdict.Undecided.Word() && !IsParked && !IsNodeLost;

    // Its node has left the cluster without a planned reboot.
    private bool IsNodeLost { get; init; }

    /// <summary>The run's result or state, in one or two words.</summary>
    public string Word
    {
        get
        {
            if (IsUnderWay)
                return PastRollout.UnderWay;
            if (Token is not null)
                return IsParked ? "parked" : "unfinished";
            return IsParked ? $"parked, {Summary.Verdict}" : Summary.Verdict;
        }
    }

    public TimeSpan Took => Summary.Took;

    public IReadOnlyList<PhaseTime> Phases => Summary.Phases;

    /// <summary>
    /// How long the run waited for the token; null if it never got it, or if only the other node knows.
    /// </summary>
    public TimeSpan? Waited =>
        Record?.TokenTaken is { } taken ? TimeSpan.FromTicks(Math.Max(0, (taken - Record.Started).Ticks)) : null;

    /// <summary>How long the node was in standby for the run; null if it was not.</summary>
    public TimeSpan? Away
    {
        get
        {
            if (Phases.FirstOrDefault(phase => phase.Name == Phase.Standby.Word()) is not { } standby)
                return null;
            var unstandby = Phases.LastOrDefault(phase => phase.Name == Phase.Unstandby.Word());
            var end = unstandby is null ? Took : unstandby.After + unstandby.Took;
            return end > standby.After ? end - standby.After : TimeSpan.Zero;
        }
    }

    /// <summary>A run of this node.</summary>
    /// <param name="record">The complete record.</param>
    /// <param name="now">Counts as the end of a run that continues.</param>
    public static PastRun Of(Run record, DateTimeOffset now) =>
        new(record.Node, RunSummary.Of(record with { Ended = record.Ended ?? now })) { Record = record };

    /// <summary>The run that the token names, unless it has ended or is a rehearsal.</summary>
    /// <param name="token">The token.</param>
    /// <param name="node">The node that it names; null if the cluster does not know it.</param>
    /// <param name="now">Counts as the end of the run.</param>
    public static PastRun? Of(Token token, NodeView? node, DateTimeOffset now)
    {
        if (!token.HasRunOn(token.Node) || token.Use == TokenUse.Rehearsal)
            return null;
        var began = token.Time < now ? token.Time.Value : now;
        var isLost = token.WasTakenFromNode || (node is not { Online: true } && !token.IsReboot);
        var published = node is null ? null : NodeState.ToShow(node);
        var state = isLost
            ? $"{token.Node} has left the cluster in its run"
            : NodeState.Parse(published ?? "").InWords();
        var summary = new RunSummary
        {
            Id = token.Run,
            Verdict = Verdict.Undecided.Word(),
            Reason = token.Reason.Length > 0 ? token.Reason : state,
            Began = began,
            Ended = now,
            Build = token.Build.Length > 0 ? token.Build : null,
            Phases = token.State == TokenState.Parked ? [new(Phase.Parked.Word(), TimeSpan.Zero, now - began)] : [],
        };
        return new(token.Node, summary) { Token = token, IsNodeLost = isLost };
    }

    /// <summary>The runs that a node published.</summary>
    public static IEnumerable<PastRun> Of(NodeHistory published) =>
        published.Runs.Select(run => new PastRun(published.Node, run));
}

/// <summary>The runs of all nodes that belong to one rollout.</summary>
/// <param name="Runs">At least one run, in the order in which they began.</param>
public sealed record PastRollout(IReadOnlyList<PastRun> Runs)
{
    /// <summary>The last run of every node succeeded.</summary>
    public const string Patched = "patched";

    /// <summary>The last run of a node failed.</summary>
    public const string Failed = "failed";

    /// <summary>A node tries again later, and none failed.</summary>
    public const string Postponed = "postponed";

    /// <summary>A node has waited for a trial, and has had no run since. Nothing has gone wrong.</summary>
    public const string Deferred = "deferred";

    /// <summary>A run continues.</summary>
    public const string UnderWay = "under way";

    public DateTimeOffset Began => Runs.Min(run => run.Summary.Began);

    public DateTimeOffset Ended => Runs.Max(run => run.Summary.Ended);

    /// <summary>The whole time, with the breaks between the runs.</summary>
    public TimeSpan Took => Ended - Began;

    /// <summary>The last run of each node, in the order in which the nodes began.</summary>
    public IReadOnlyList<PastRun> LastOfEach =>
        [.. Runs.GroupBy(run => run.Node, StringComparer.Ordinal).Select(runs => runs.Last())];

    /// <summary>
    /// <see cref="Patched"/>, <see cref="Failed"/>, <see cref="Postponed"/>, <see cref="Deferred"/> or
    /// <see cref="UnderWay"/>.
    /// </summary>
    public string Outcome
    {
        get
        {
            var last = LastOfEach;
            if (last.Any(run => run.IsUnderWay))
                return UnderWay;
            if (last.Any(run => run.IsParked || !(run.Summary.IsGood || run.Summary.IsPostponed)))
                return Failed;
            if (last.Any(run => run.Summary is { IsPostponed: true, IsDeferred: false }))
                return Postponed;
            return last.Any(run => run.Summary.IsDeferred) ? Deferred : Patched;
        }
    }

    /// <summary>The patches of this rollout, in the order of their first runs.</summary>
    public IReadOnlyList<RolledPatch> Patches
    {
        get
        {
            var runs = Runs.Where(run => run.Summary.Patch is not null);
            var patches = runs.GroupBy(run => (run.Summary.Patch, run.Summary.Build, run.Summary.Kernel));
            return [.. patches.Select(RolledPatch.Of)];
        }
    }

    /// <summary>Who started its runs, or requested its update.</summary>
    public IReadOnlyList<string> StartedBy =>
        [.. Runs.Select(run => run.Summary.StartedBy).OfType<string>().Distinct(StringComparer.Ordinal)];

    /// <summary>The patches and the result on each node: "kpatch_1: patched on n1, n2; stalled on n3".</summary>
    public string Summary
    {
        get
        {
            var names = Patches.Select(patch => patch.Name).Distinct(StringComparer.Ordinal).ToList();
            if (IsUpdate)
                names = [Runs.Any(run => run.Summary.IsUndo) ? "undo of an update" : "update"];
            var results = LastOfEach
                .GroupBy(Describe, StringComparer.Ordinal)
                .Select(runs => $"{runs.Key} {string.Join(", ", runs.Select(run => run.Node))}");
            return (names.Count > 0 ? $"{string.Join(", ", names)}: " : "") + string.Join("; ", results);
        }
    }

    /// <summary><see cref="Summary"/> with the times.</summary>
    public string Sentence => $"{Summary}; began {TimeText.Utc(Began)}, took {TimeText.Duration(Took)}";

    private bool IsUpdate => Runs.Any(run => run.Summary.Update is not null);

    // A node that has seen a trial fail has not failed itself.
    private string Describe(PastRun run) => EnumText.Parse<Verdict>(run.Word) switch
    {
        { } verdict when IsUpdate && verdict.IsSuccess() => "done on",
        Verdict.Rebooted => "rebooted into a new kernel:",
        Verdict.TrialFailed => "unchanged after a failed trial:",
        _ => $"{run.Word} on",
    };
}

/// <summary>A patch of a rollout.</summary>
/// <param name="Name">The module's name.</param>
/// <param name="Build">The build id, or null.</param>
/// <param name="Kernel">The kernel release, or null.</param>
/// <param name="Package">The package, or null.</param>
/// <param name="From">The live patches that were in force before, on any of the nodes.</param>
/// <param name="Nodes">The nodes that had a run for this patch.</param>
public sealed record RolledPatch(
    string Name,
    string? Build,
    string? Kernel,
    string? Package,
    IReadOnlyList<string> From,
    IReadOnlyList<string> Nodes)
{
    /// <summary>
    /// The CVEs that it fixes according to its package's changelog. Null if that cannot be read on this node.
    /// </summary>
    public IReadOnlyList<string>? Cves { get; init; }

    /// <summary>
    /// The version that was in force before. Only the CVEs that later versions fix are listed. Null if all are.
    /// </summary>
    public string? CvesAfter { get; init; }

    /// <summary>The patch that those runs have in common.</summary>
    internal static RolledPatch Of(IEnumerable<PastRun> runs)
    {
        var summaries = runs.Select(run => run.Summary).ToList();
        var patch = summaries[0];
        var before = summaries.SelectMany(run => run.From).Where(name => name != patch.Patch);
        return new(
            Name: patch.Patch!,
            Build: patch.Build,
            Kernel: patch.Kernel,
            Package: summaries.Select(run => run.Package).FirstOrDefault(package => package is not null),
            From: [.. before.Distinct(StringComparer.Ordinal)],
            Nodes: [.. runs.Select(run => run.Node).Distinct(StringComparer.Ordinal)]);
    }
}

/// <summary>
/// Finds out which runs belong to one rollout. No node stores that: each knows only its own runs, and nodes with
/// different kernels have different builds of the same patch.
/// </summary>
public static class RolloutHistory
{
    /// <summary>A node may join a rollout up to this time after the rollout's last run.</summary>
    public static readonly TimeSpan LongestBreak = TimeSpan.FromHours(24);

    /// <summary>
    /// Groups the runs into rollouts, the first one first. A run belongs to the previous rollout if that already has
    /// the same update, or the same build. Otherwise it must be no update, it must begin within a day after it, its
    /// node must have neither another build nor a success there, and its kernel no other patch.
    /// </summary>
    public static IReadOnlyList<PastRollout> Group(IEnumerable<PastRun> runs)
    {
        var rollouts = new List<List<PastRun>>();
        foreach (var run in Each(runs))
        {
            if (rollouts is not [.., var last] || !Belongs(run, last))
                rollouts.Add([]);
            rollouts[^1].Add(run);
        }

        return [.. rollouts.Select(rollout => new PastRollout(rollout))];
    }

    /// <summary>
    /// Each run once, in the order in which they began. If several runs of one build were postponed in a row, only
    /// the last of them, because it counts the others.
    /// </summary>
    public static IReadOnlyList<PastRun> Each(IEnumerable<PastRun> runs)
    {
        var sorted = Distinct(runs);
        var repeated = sorted
            .GroupBy(run => run.Node, StringComparer.Ordinal)
            .SelectMany(ofNode => ofNode.Zip(ofNode.Skip(1)))
            .Where(pair => pair.First.Summary.IsRepeatedBy(pair.Second.Summary))
            .Select(pair => pair.First)
            .ToHashSet(ReferenceEqualityComparer.Instance);
        return [.. sorted.Where(run => !repeated.Contains(run))];
    }

    /// <summary>The best copy of each run, in the order in which they began.</summary>
    internal static IReadOnlyList<PastRun> Distinct(IEnumerable<PastRun> runs) =>
    [
        .. runs.GroupBy(run => (run.Node, run.Summary.Id))
            .Select(copies => copies.MinBy(Completeness)! with { FollowsGap = copies.All(copy => copy.FollowsGap) })
            .OrderBy(run => run.Summary.Began)
            .ThenBy(run => run.Node, StringComparer.Ordinal)
            .ThenBy(run => run.Summary.Id, StringComparer.Ordinal),
    ];

    // A run may be known four times: as the record of its end, as the journal, as a summary, and from the token.
    private static int Completeness(PastRun run) => run switch
    {
        { Record.Ended: not null } => 0,
        { Record: not null } => 1,
        { Token: null } => 2,
        _ => 3,
    };

    private static bool Belongs(PastRun run, List<PastRun> rollout)
    {
        if (run.Summary.Update is { } update)
            return rollout.Exists(other => other.Summary.Update == update);
        var build = run.Summary.Build;
        if (build is not null && rollout.Exists(other => other.Summary.Build == build))
            return true;
        if (rollout.Exists(other => IsOtherPatchOfKernel(other.Summary, run.Summary)))
            return false;
        var isDone = rollout.Exists(
            other => other.Node == run.Node && (other.Summary.IsGood || IsOtherBuild(other.Summary.Build, build)));
        // The probation may be longer than any other break.
        var hasWaited = rollout[^1].Summary.IsDeferred && rollout[^1].Node == run.Node;
        return !isDone && (hasWaited || run.Summary.Began - rollout.Max(other => other.Summary.Ended) <= LongestBreak);
    }

    private static bool IsOtherPatchOfKernel(RunSummary run, RunSummary other) =>
        run.Kernel is not null && run.Kernel == other.Kernel && run.Patch != other.Patch;

    // A run that chose no patch matches every build.
    private static bool IsOtherBuild(string? build, string? other) =>
        build is not null && other is not null && build != other;
}
