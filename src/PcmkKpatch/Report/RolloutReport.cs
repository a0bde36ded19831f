namespace PcmkKpatch.Report;

// These records are also the format of "pcmk-kpatch report --json". Names are stable, and new ones may be added.

/// <summary>What "pcmk-kpatch report" reports.</summary>
internal sealed record RolloutReport
{
    /// <summary>What was asked for, in words.</summary>
    public required string Asked { get; init; }

    public required DateTime Written { get; init; }

    /// <summary>The node that wrote the report; null if its name is unknown.</summary>
    public string? LocalNode { get; init; }

    /// <summary>The version of pcmk-kpatch.</summary>
    public required string Version { get; init; }

    /// <summary>False if the cluster did not answer. Then the report has only the runs of this node.</summary>
    public required bool ClusterAsked { get; init; }

    /// <summary>What else you should know, one sentence each.</summary>
    public required IReadOnlyList<string> Notes { get; init; }

    /// <summary>
    /// Whether the reboot of each node into a newer kernel can wait. Empty if the cluster did not answer.
    /// </summary>
    public required IReadOnlyList<RebootStatus> Reboots { get; init; }

    /// <summary>The rollouts, the oldest first.</summary>
    public required IReadOnlyList<ReportedRollout> Rollouts { get; init; }
}

internal sealed record ReportedRollout
{
    /// <summary>patched, failed, postponed or under way.</summary>
    public required string Outcome { get; init; }

    /// <summary>Which patch, and the outcome on each node.</summary>
    public required string Summary { get; init; }

    public required DateTime Began { get; init; }

    public required DateTime Ended { get; init; }

    /// <summary>The whole time, including the time between the runs.</summary>
    public required double Seconds { get; init; }

    /// <summary>The interruptions of each service, as far as they are known. The most frequent come first.</summary>
    public required IReadOnlyList<ServiceDowntime> Interruptions { get; init; }

    /// <summary>The trials under load that it has passed: usually one, or none if that was not possible.</summary>
    public IReadOnlyList<ReportedTrial> Trials => [.. Runs.Select(run => run.Trial).OfType<ReportedTrial>()];

    /// <summary>Who started its runs.</summary>
    public required IReadOnlyList<string> StartedBy { get; init; }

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
/// <param name="Word">The outcome of its last run in the rollout; null if it had none.</param>
/// <param name="Seconds">How long all its runs took.</param>
/// <param name="AwaySeconds">How long it was in standby in all of them; null if that is unknown.</param>
/// <param name="Now">The state of the node now, if no run of it has ended; otherwise null.</param>
internal sealed record ReportedNode(string Name, string? Word, double Seconds, double? AwaySeconds, string? Now);

/// <param name="Node">The patched node.</param>
/// <param name="Kernel">Its kernel.</param>
/// <param name="Patch">Its patch; null if only the kernel was tried.</param>
/// <param name="Services">What it has carried for soak, before another node got the same.</param>
internal sealed record ReportedTrial(string Node, string Kernel, string? Patch, IReadOnlyList<string> Services)
{
    public override string ToString() =>
        $"{new TrialSubject(Kernel, Patch)} on {Node}, with {string.Join(", ", Services)}";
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
        Ended = run.Summary.Ended.UtcDateTime,
        Seconds = run.Took.TotalSeconds,
        AwaySeconds = run.Away?.TotalSeconds,
        WaitedSeconds = run.Waited?.TotalSeconds,
        StartedBy = run.Summary.StartedBy,
        Patch = run.Summary.Patch,
        Build = run.Summary.Build,
        Kernel = run.Summary.Kernel,
        Package = run.Summary.Package,
        From = run.Summary.From,
        TimesPostponed = run.Summary.TimesPostponed,
        Phases = [.. run.Phases.Select(phase => new ReportedPhase(
            phase.Name, (run.Summary.Began + phase.After).UtcDateTime, phase.Took.TotalSeconds))],
        Trial = run.Summary.Trial is { } trial
            ? new(trial.Node, trial.Subject.Kernel, trial.Subject.Patch, trial.Services)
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

/// <summary>A report as text for a terminal. Sentences are wrapped at 80 columns.</summary>
internal static class ReportText
{
    private const int Indent = 10;

    public static string Of(RolloutReport report)
    {
        var text = new StringWriter();
        void Line(string head, string? value) => TerminalText.WriteWrapped(text, head, value, Indent);
        var by = report.LocalNode is { } node ? $", as {node} knows it" : "";
        Line("Report", $"{report.Asked}{by}; times are in UTC, by each node's own clock");
        foreach (var note in report.Notes)
            Line("Note", note);
        foreach (var rollout in report.Rollouts)
        {
            text.Write("\n");
            WriteRollout(Line, rollout);
            foreach (var run in rollout.Runs)
            {
                text.Write("\n");
                WriteRun(text, Line, run);
            }
        }

        return text.ToString();
    }

    private static void WriteRollout(Action<string, string?> line, ReportedRollout rollout)
    {
        line("Rollout", rollout.Summary);
        line("Began", TimeText.Utc(rollout.Began));
        line("Took", ReportWords.Time(rollout.Seconds));
        line("Down", ReportWords.Interruptions(rollout));
        line("Tried", ReportWords.Trials(rollout));
        line("By", List(rollout.StartedBy));
        foreach (var patch in rollout.Patches)
        {
            line("Patch", ReportWords.Patch(patch));
            line("  Before", List(patch.From) ?? ReportWords.NoPatchBefore);
            line("  Fixes", ReportWords.Cves(patch));
        }

        foreach (var node in rollout.Nodes.Where(node => node.Word is null))
            line("No result", $"of {node.Name}: {node.Now}");
    }

    private static void WriteRun(StringWriter text, Action<string, string?> line, ReportedRun run)
    {
        string Returned(string resource) => ReportWords.Returned(run, resource);
        TerminalText.WriteWrapped(text, "", $"{run.Node}: {ReportWords.Run(run)} (run {run.Id})", 0);
        line("  Why", run.Why.Length > 0 ? run.Why : null);
        line("  Delay", ReportWords.Postponed(run));
        line("  By", run.StartedBy);
        line("  Waited", run.WaitedSeconds is { } waited ? $"{ReportWords.Time(waited)} for its turn" : null);
        line("  Began", $"{TimeText.Utc(run.Began)}, ended {TimeText.Utc(run.Ended)}");
        line("  Phases", List(run.Phases.Select(phase => $"{phase.Name} {ReportWords.Time(phase.Seconds)}")));
        line("  Moved", List(run.Moved.Select(move => ReportWords.Moved(run, move))));
        line("  Stopped", List(run.Stopped));
        if (run.Moved.Count + run.Stopped.Count > 0)
            line("  Back", List(run.Back.Select(Returned)) ?? "nothing: what had moved did not return");
        line("  Others", List(run.ReturnDownSeconds.Keys.Except(run.Back).Select(Returned)));
        foreach (var found in run.Evidence.SelectMany(found => found.Split('\n')).Where(found => found.Length > 0))
            text.Write($"{"  Found",-Indent}{PlainText.Clean(found, Terminal.LongestLine)}\n");
    }

    // Returns null for an empty list, so that its line is left out.
    private static string? List(IEnumerable<string> items) =>
        string.Join(", ", items) is { Length: > 0 } list ? list : null;
}

/// <summary>Phrases that the terminal and the page have in common.</summary>
internal static class ReportWords
{
    public const string NoPatchBefore = "no live patch was active, as far as that was recorded";

    /// <summary>The patch, its kernel and where it came from.</summary>
    public static string Patch(RolledPatch patch)
    {
        var kernel = patch.Kernel is null ? "" : $" for kernel {patch.Kernel}";
        var build = patch.Build is null ? "" : $", build {patch.Build}";
        var package = patch.Package is null ? "" : $", of {patch.Package}";
        return $"{patch.Name}{kernel}{build}{package}; on {string.Join(", ", patch.Nodes)}";
    }

    /// <summary>The security flaws that the patch fixes; null if they are unknown.</summary>
    public static string? Cves(RolledPatch patch)
    {
        if (patch.Cves is null)
            return null;
        var since = patch.CvesAfter is null ? "" : $" since {patch.CvesAfter}, which was active before";
        return patch.Cves.Count == 0
            ? $"its package's changelog names no CVE{since}"
            : $"{string.Join(", ", patch.Cves)}: all that its package's changelog names{since}";
    }

    /// <summary>The interruptions of all services, in the words of a plan; null if none is known.</summary>
    public static string? Interruptions(ReportedRollout rollout)
    {
        var services = rollout.Interruptions;
        var count = PlanText.Count(services.Sum(service => service.Times));
        return services.Count == 0 ? null : $"{count}: {string.Join(", ", services)}";
    }

    /// <summary>With which services the patch was tried under load; null if no trial is known.</summary>
    public static string? Trials(ReportedRollout rollout) =>
        rollout.Trials.Count == 0 ? null : string.Join("; ", rollout.Trials);

    /// <summary>Where a resource went, and how long it was down if that is known.</summary>
    public static string Moved(ReportedRun run, ResourcePlacement move) =>
        $"{move.Resource} to {move.Node}{Down(run.DownSeconds, move.Resource)}";

    /// <summary>A resource that is back or moved again, and how long it was down for that if it is known.</summary>
    public static string Returned(ReportedRun run, string resource) =>
        $"{resource}{Down(run.ReturnDownSeconds, resource)}";

    /// <summary>How a run ended, how long it took, and how long its node was in standby.</summary>
    public static string Run(ReportedRun run)
    {
        var away = run.AwaySeconds is { } seconds ? $", away for {Time(seconds)}" : "";
        return $"{run.Word}; took {Time(run.Seconds)}{away}";
    }

    /// <summary>How often runs were postponed in a row; null if this was not, or is the first one.</summary>
    public static string? Postponed(ReportedRun run) =>
        run.TimesPostponed > 1 ? $"postponed {run.TimesPostponed} times in a row" : null;

    public static string Time(double seconds) => TimeText.Duration(TimeSpan.FromSeconds(seconds));

    private static string Down(IReadOnlyDictionary<string, double> downtimes, string resource) =>
        downtimes.TryGetValue(resource, out var seconds) ? $" (down for {Time(seconds)})" : "";
}
