namespace PcmkKpatch.Report;

// These records are also the format of "pcmk-kpatch report --json". Names are stable, and new ones may be added.

/// <summary>What "pcmk-kpatch report" reports.</summary>
internal sealed record RolloutReport
{
    /// <summary>What was asked for, in words.</summary>
    public required string Asked { get; init; }

    /// <summary>The name of the cluster; null if it is unknown.</summary>
    public string? Cluster { get; init; }

    public required DateTime Written { get; init; }

    /// <summary>Who has written the report.</summary>
    public string? WrittenBy { get; init; }

    /// <summary>The node that wrote the report; null if its name is unknown.</summary>
    public string? LocalNode { get; init; }

    /// <summary>The version of pcmk-kpatch.</summary>
    public required string Version { get; init; }

    /// <summary>False if the cluster did not answer. Then newer runs of other nodes are missing.</summary>
    public required bool ClusterAsked { get; init; }

    /// <summary>What else you should know, one sentence each.</summary>
    public required IReadOnlyList<string> Notes { get; init; }

    /// <summary>The nodes as they are now. Empty if the cluster did not answer.</summary>
    public required IReadOnlyList<NodeNow> Nodes { get; init; }

    /// <summary>
    /// Whether the reboot of each node into a newer kernel can wait. Empty if the cluster did not answer.
    /// </summary>
    public required IReadOnlyList<RebootStatus> Reboots { get; init; }

    /// <summary>The rollouts, the oldest first.</summary>
    public required IReadOnlyList<ReportedRollout> Rollouts { get; init; }

    /// <summary>The requests for updates that were withdrawn or refused in that time, the oldest first.</summary>
    public IReadOnlyList<ReportedWithdrawal> Withdrawals { get; init; } = [];

    /// <summary>The parts of the time that was asked for in which whole rollouts may be missing.</summary>
    public IReadOnlyList<ReportedGap> Gaps { get; init; } = [];

    /// <summary>What the page lists. Beside the last rollout, it also has the earlier ones.</summary>
    internal Overview Overview { get; init; } = new([], []);
}

/// <summary>The rollouts and the gaps between them, each the oldest first.</summary>
internal sealed record Overview(IReadOnlyList<ReportedRollout> Rollouts, IReadOnlyList<ReportedGap> Gaps);

/// <param name="Name">The node.</param>
/// <param name="Online">Whether it is online.</param>
/// <param name="Kernel">Its kernel; null if it is offline, or has not published it.</param>
/// <param name="Patch">The same for its live patches in force, or "none".</param>
/// <param name="IsUpToDate">False if nothing updates both, because the agent is stopped there.</param>
internal sealed record NodeNow(string Name, bool Online, string? Kernel, string? Patch, bool IsUpToDate);

/// <param name="Kind">As in "status".</param>
/// <param name="Reason">What was given with --reason; null if nothing.</param>
/// <param name="WithdrawnBy">A person, or a node that follows an approved file.</param>
/// <param name="Done">The nodes that were done before.</param>
internal sealed record ReportedWithdrawal(
    string Kind, string RequestedBy, DateTime Requested, string? Reason, string WithdrawnBy, DateTime Withdrawn,
    IReadOnlyList<string> Done)
{
    public static ReportedWithdrawal Of(EndedUpdate entry) => new(
        entry.Kind.Word(), entry.By, entry.Requested.UtcDateTime, entry.Purpose.Length > 0 ? entry.Purpose : null,
        entry.WithdrawnBy!, entry.Ended.UtcDateTime, entry.Done);

    public override string ToString() => $"{WithdrawnBy} withdrew at {TimeText.Utc(Withdrawn)} the "
        + $"{(Kind == UpdateKind.Undo.Word() ? "undo" : "update")}{(Reason is null ? "" : $" ({Reason})")} that "
        + $"{RequestedBy} had requested at {TimeText.Utc(Requested)}"
        + (Done.Count == 0 ? "" : $". It was done on {string.Join(", ", Done)}");
}

/// <summary>A time for which this node has not seen all that those nodes published.</summary>
/// <param name="Nodes">The nodes.</param>
/// <param name="From">The end of the last known run before it; null if there is none.</param>
/// <param name="Until">The start of the next known run.</param>
internal sealed record ReportedGap(IReadOnlyList<string> Nodes, DateTime? From, DateTime Until)
{
    public static ReportedGap Of(HistoryGap gap) =>
        new([gap.Node], gap.Last?.Summary.Ended.UtcDateTime, gap.Next.Summary.Began.UtcDateTime);

    /// <summary>Both as one. The other one does not begin before this one.</summary>
    public ReportedGap With(ReportedGap other) => this with
    {
        Nodes = [.. Nodes.Union(other.Nodes).Order(StringComparer.Ordinal)],
        Until = other.Until > Until ? other.Until : Until,
    };

    public override string ToString()
    {
        var time = From is { } from ? $"between {TimeText.Utc(from)} and" : "before";
        return $"runs of {string.Join(", ", Nodes)} may be missing {time} {TimeText.Utc(Until)}, and whole rollouts "
            + "with them. Each node has its own runs: run pcmk-kpatch report there";
    }
}

internal sealed record ReportedRollout
{
    /// <summary>patched, failed, postponed or under way.</summary>
    public required string Outcome { get; init; }

    /// <summary>Which patch, and the outcome on each node.</summary>
    public required string Summary { get; init; }

    /// <summary>If false, the outcome is that of the known runs, and times and counts may be too low.</summary>
    public bool IsComplete => Unknown.Count == 0;

    /// <summary>What this node cannot know about it.</summary>
    public required IReadOnlyList<UnknownPart> Unknown { get; init; }

    public required DateTime Began { get; init; }

    public required DateTime Ended { get; init; }

    /// <summary>The whole time, including the time between the runs.</summary>
    public required double Seconds { get; init; }

    /// <summary>The interruptions of each service, as far as they are known. The most frequent come first.</summary>
    public required IReadOnlyList<ServiceDowntime> Interruptions { get; init; }

    /// <summary>The trials under load that it has passed: at most one for each node after the first.</summary>
    public IReadOnlyList<ReportedTrial> Trials => [.. Runs.Select(run => run.Trial).OfType<ReportedTrial>()];

    /// <summary>Who started its runs, or requested its update.</summary>
    public required IReadOnlyList<string> StartedBy { get; init; }

    /// <summary>When its update was requested; null if it is none, or if that is unknown.</summary>
    public DateTime? Requested { get; init; }

    /// <summary>What was given with "update --reason"; null if nothing.</summary>
    public string? Reason { get; init; }

    /// <summary>The security advisories that its update has brought.</summary>
    public IReadOnlyList<SecurityFix> Fixes => SecurityFix.Unite(Runs.SelectMany(run => run.Fixes));

    public required IReadOnlyList<RolledPatch> Patches { get; init; }

    /// <summary>First the nodes that had a run, in the order of their runs. Then the others.</summary>
    public required IReadOnlyList<ReportedNode> Nodes { get; init; }

    /// <summary>The runs, the oldest first.</summary>
    public required IReadOnlyList<ReportedRun> Runs { get; init; }
}

/// <param name="Service">A resource or a group, or the promoted role of a clone.</param>
/// <param name="Times">How often it was interrupted.</param>
/// <param name="Seconds">How long it was down in all.</param>
internal sealed record ServiceDowntime(string Service, int Times, double Seconds)
{
    public override string ToString() => $"{Times} of {Service} ({ReportWords.Time(Seconds)})";
}

/// <param name="Name">The node.</param>
/// <param name="Word">The outcome of its last run in the rollout; null if none is known.</param>
/// <param name="Seconds">How long all its runs took.</param>
/// <param name="AwaySeconds">How long it was in standby in all of them; null if that is unknown.</param>
/// <param name="Now">The state of the node now, if it has no run in the last rollout; otherwise null.</param>
internal sealed record ReportedNode(string Name, string? Word, double Seconds, double? AwaySeconds, string? Now);

/// <param name="Nodes">The changed nodes.</param>
/// <param name="Kernel">Their kernel.</param>
/// <param name="Patch">Their patch; null if only the kernel was tried.</param>
/// <param name="Services">What they have carried for soak, before another node got the same.</param>
internal sealed record ReportedTrial(
    IReadOnlyList<string> Nodes, string Kernel, string? Patch, IReadOnlyList<string> Services)
{
    /// <summary>The first of them.</summary>
    public string Node => Nodes[0];

    public override string ToString() =>
        $"{new TrialSubject(Kernel, Patch)} on {string.Join(", ", Nodes)}, with {string.Join(", ", Services)}";
}

/// <param name="Name">The phase.</param>
/// <param name="Began">When it began, by the clock of its node.</param>
/// <param name="Seconds">How long it took.</param>
internal sealed record ReportedPhase(string Name, DateTime Began, double Seconds);

internal sealed record ReportedRun
{
    public required string Id { get; init; }

    public required string Node { get; init; }

    /// <summary>The verdict, as in the journal.</summary>
    public required string Verdict { get; init; }

    /// <summary>The verdict as reports show it. A run that has not ended is under way or parked.</summary>
    public required string Word { get; init; }

    /// <summary>patched, failed, postponed or under way.</summary>
    public required string Outcome { get; init; }

    public required string Why { get; init; }

    /// <summary>When it took the token, or when it was created if it never did. By the clock of its node.</summary>
    public required DateTime Began { get; init; }

    /// <summary>It has not ended.</summary>
    public required bool IsOpen { get; init; }

    /// <summary>When it ended. If it has not, the time of the report.</summary>
    public required DateTime Ended { get; init; }

    public required double Seconds { get; init; }

    /// <summary>How long its node was in standby; null if it never was, or if that is unknown.</summary>
    public double? AwaySeconds { get; init; }

    /// <summary>How long it waited for its turn; null if only its node knows.</summary>
    public double? WaitedSeconds { get; init; }

    public string? StartedBy { get; init; }

    /// <summary>The patch; null if the run ended before it chose one. The same for the next three.</summary>
    public string? Patch { get; init; }

    public string? Build { get; init; }

    public string? Kernel { get; init; }

    public string? Package { get; init; }

    /// <summary>The kernel before its reboot; null if it has not come back from one with the planned kernel.</summary>
    public string? OldKernel { get; init; }

    /// <summary>The same after it.</summary>
    public string? NewKernel { get; init; }

    /// <summary>It has taken an update back.</summary>
    public bool IsUndo { get; init; }

    /// <summary>How many packages it has updated; null if it was no update, or has not installed them all.</summary>
    public int? PackageCount { get; init; }

    /// <summary>These packages, with their old and new versions; null if only its node knows them.</summary>
    public IReadOnlyList<PackageChange>? Packages { get; init; }

    /// <summary>The updates that it has left out, each with its reason; null if only its node knows them.</summary>
    public IReadOnlyList<SkippedPackage>? Skipped { get; init; }

    /// <summary>The security advisories that they have brought.</summary>
    internal IReadOnlyList<SecurityFix> Fixes { get; init; } = [];

    /// <summary>The live patches that were active before.</summary>
    public required IReadOnlyList<string> From { get; init; }

    /// <summary>How many runs in a row were postponed, including this one.</summary>
    public required int TimesPostponed { get; init; }

    public required IReadOnlyList<ReportedPhase> Phases { get; init; }

    /// <summary>The trial under load for which it has waited; null if there was none, or if it failed.</summary>
    public ReportedTrial? Trial { get; init; }

    /// <summary>The resources that the drain moved, and their new nodes.</summary>
    public required IReadOnlyList<ResourcePlacement> Moved { get; init; }

    /// <summary>How long moved resources were down, from their stop until their start elsewhere.</summary>
    public required IReadOnlyDictionary<string, double> DownSeconds { get; init; }

    /// <summary>How long services were down that moved when the node returned, to this node or another one.</summary>
    public required IReadOnlyDictionary<string, double> ReturnDownSeconds { get; init; }

    /// <summary>The resources that were stopped while the node was drained.</summary>
    public required IReadOnlyList<string> Stopped { get; init; }

    /// <summary>The resources of both lists that were active on the node again at the end.</summary>
    public required IReadOnlyList<string> Back { get; init; }

    /// <summary>What was found after a failure: lines of the kernel log, stacks of blocking tasks.</summary>
    public required IReadOnlyList<string> Evidence { get; init; }

    /// <summary>False if this is only a summary, and the node has the whole record.</summary>
    public required bool IsWhole { get; init; }

    public static ReportedRun Of(PastRun run) => new()
    {
        Id = run.Summary.Id,
        Node = run.Node,
        Verdict = run.Summary.Verdict,
        Word = run.Word,
        Outcome = new PastRollout([run]).Outcome,
        Why = run.Summary.Reason,
        Began = run.Summary.Began.UtcDateTime,
        IsOpen = run.IsOpen,
        Ended = run.Summary.Ended.UtcDateTime,
        Seconds = run.Took.TotalSeconds,
        AwaySeconds = run.Away?.TotalSeconds,
        WaitedSeconds = run.Waited?.TotalSeconds,
        StartedBy = run.Summary.StartedBy,
        Patch = run.Summary.Patch,
        Build = run.Summary.Build,
        Kernel = run.Summary.Kernel,
        Package = run.Summary.Package,
        OldKernel = run.Summary.OldKernel,
        NewKernel = run.Summary.NewKernel,
        IsUndo = run.Summary.IsUndo,
        PackageCount = run.Summary.Updated,
        From = run.Summary.From,
        TimesPostponed = run.Summary.TimesPostponed,
        Phases = [.. run.Phases.Select(phase => new ReportedPhase(
            phase.Name, (run.Summary.Began + phase.After).UtcDateTime, phase.Took.TotalSeconds))],
        Trial = run.Summary.Trial is { } trial
            ? new(trial.Nodes, trial.Subject.Kernel, trial.Subject.Patch, trial.Services)
            : null,
        Moved = run.Summary.Drain.Moved,
        DownSeconds = ToSeconds(run.Summary.Drain.Downtimes),
        ReturnDownSeconds = ToSeconds(run.Summary.Drain.ReturnDowntimes),
        Stopped = run.Summary.Drain.Stopped,
        Back = run.Summary.Drain.Returned,
        Evidence = run.Summary.Evidence,
        IsWhole = run.Record is not null,
    };

    private static Dictionary<string, double> ToSeconds(IEnumerable<Downtime> downtimes) =>
        downtimes.ToDictionary(down => down.Resource, down => down.Time.TotalSeconds);
}
