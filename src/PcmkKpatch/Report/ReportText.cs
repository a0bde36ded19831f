namespace PcmkKpatch.Report;

/// <summary>A report as text for a terminal. Sentences are wrapped at 80 columns.</summary>
internal static class ReportText
{
    private const int Indent = 10;

    /// <param name="report">The report.</param>
    /// <param name="isDetailed">You have asked for one run. Then it also has the phases and the build id.</param>
    public static string Of(RolloutReport report, bool isDetailed = false)
    {
        var text = new StringWriter();
        void Line(string head, string? value) => TerminalText.WriteWrapped(text, head, value, Indent);
        var by = report.LocalNode is { } node ? $", as {node} knows it" : "";
        Line("Report", $"{report.Asked}{by}; times are in UTC, by each node's own clock");
        Line("Cluster", report.Cluster);
        foreach (var withdrawal in report.Withdrawals)
            Line("Withdrawn", withdrawal.ToString());
        foreach (var note in report.Notes)
            Line("Note", note);
        foreach (var gap in report.Gaps)
            Line("Unknown", gap.ToString());
        foreach (var rollout in report.Rollouts.Reverse())
        {
            text.Write("\n");
            WriteRollout(Line, rollout, isDetailed);
            foreach (var run in rollout.Runs)
            {
                text.Write("\n");
                WriteRun(text, Line, run, isDetailed);
            }
        }

        return text.ToString();
    }

    private static void WriteRollout(Action<string, string?> line, ReportedRollout rollout, bool isDetailed)
    {
        line("Rollout", rollout.Summary);
        foreach (var part in rollout.Unknown)
            line("Unknown", part.Why);
        line("Began", TimeText.Utc(rollout.Began));
        line("Took", ReportWords.Took(rollout));
        line("Down", ReportWords.Interruptions(rollout));
        line("Tried", ReportWords.Trials(rollout));
        // Most runs are started by the agent. A name may contain a comma.
        var people = rollout.StartedBy.Where(name => name != WorkerUnit.ByTheCluster).ToList();
        line("By", people.Count > 0 ? string.Join("; ", people) : null);
        line("Requested", rollout.Requested is { } asked ? TimeText.Utc(asked) : null);
        line("Reason", rollout.Reason);
        foreach (var fix in rollout.Fixes)
            line("Fixes", fix.ToString());
        foreach (var patch in rollout.Patches)
        {
            line("Patch", ReportWords.Patch(isDetailed ? patch : patch with { Build = null }));
            line("  Before", List(patch.From) ?? ReportWords.NoPatchBefore);
            line("  Fixes", ReportWords.Cves(patch));
        }

        foreach (var node in rollout.Nodes.Where(node => node.Now is not null))
            line("No result", $"of {node.Name}: {node.Now}");
        var idle = rollout.Nodes.Where(node => ReportWords.Result(rollout, node) == ReportWords.NoRun);
        line("No run on", List(idle.Where(node => node.Now is null).Select(node => node.Name)));
    }

    private static void WriteRun(StringWriter text, Action<string, string?> line, ReportedRun run, bool isDetailed)
    {
        string Returned(string resource) => ReportWords.Returned(run, resource);
        TerminalText.WriteWrapped(text, "", $"{run.Node}: {ReportWords.Run(run)} (run {run.Id})", 0);
        line("  Why", run.Why.Length > 0 ? run.Why : null);
        line("  Delay", ReportWords.Postponed(run));
        line("  By", run.StartedBy != WorkerUnit.ByTheCluster && run.PackageCount is null ? run.StartedBy : null);
        line("  Waited", run.WaitedSeconds is { } waited ? $"{ReportWords.Time(waited)} for its turn" : null);
        line("  Began", TimeText.Utc(run.Began) + (run.IsOpen ? "" : $", ended {TimeText.Utc(run.Ended)}"));
        if (isDetailed)
            line("  Phases", List(run.Phases.Select(phase => $"{phase.Name} {ReportWords.Time(phase.Seconds)}")));
        line("  Kernel", ReportWords.Kernels(run));
        line("  Patch", ReportWords.Patches(run));
        line("  Updated", ReportWords.Packages(run));
        foreach (var change in (run.Packages ?? []).Select(change => $"{change.Name} {change.DescribeVersions()}"))
            text.Write($"{"",-Indent}{PlainText.Clean(change, Terminal.LongestLine)}\n");
        foreach (var skipped in run.Skipped ?? [])
            line("  Skipped", skipped.ToString());
        line("  Moved", List(run.Moved.Select(move => ReportWords.Moved(run, move))));
        line("  Stopped", List(run.Stopped));
        line("  Back", List(run.Back.Select(Returned)));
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

    public const string NoRun = "no run";

    /// <summary>How the last run of the node ended, or that none is known.</summary>
    public static string Result(ReportedRollout rollout, ReportedNode node)
    {
        if (rollout.Runs.LastOrDefault(run => run.Node == node.Name) is { } last)
            return Result(last);
        return rollout.Unknown.Any(part => part.Node == node.Name) ? "unknown" : NoRun;
    }

    /// <summary>The verdict of an update is that of its last part, such as the load of a patch.</summary>
    public static string Result(ReportedRun run) => run switch
    {
        { PackageCount: null or 0 } or { Outcome: not PastRollout.Patched } => run.Word,
        { IsUndo: true } => "update taken back",
        _ => "updated",
    };

    /// <summary>How long the rollout took.</summary>
    public static string Took(ReportedRollout rollout) => AtLeast(rollout, Time(rollout.Seconds));

    /// <summary>How long the run took. Of a parked run, other nodes only know since when it is parked.</summary>
    public static string Took(ReportedRun run) => run.IsOpen ? $"at least {Time(run.Seconds)}" : Time(run.Seconds);

    /// <summary>A figure of the rollout. It may be too low if something is unknown.</summary>
    public static string AtLeast(ReportedRollout rollout, string figure) =>
        rollout.IsComplete ? figure : $"at least {figure}";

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
        return services.Count == 0 ? null : $"{AtLeast(rollout, count)}: {string.Join(", ", services)}";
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
        return $"{Result(run)}; took {Took(run)}{away}";
    }

    /// <summary>The old and the new kernel; null if the run has not rebooted its node.</summary>
    public static string? Kernels(ReportedRun run) => run.OldKernel switch
    {
        null => null,
        var old when old == run.NewKernel => $"{old}, as before",
        var old => $"{old} -> {run.NewKernel}",
    };

    /// <summary>The same for its live patches.</summary>
    public static string? Patches(ReportedRun run) => run.OldKernel is null
        ? null
        : $"{(run.From.Count > 0 ? string.Join(", ", run.From) : "none")} -> {run.Patch ?? "none was loaded"}";

    /// <summary>How many packages the run has updated, and where they are listed; null if it was no update.</summary>
    public static string? Packages(ReportedRun run) => run.PackageCount switch
    {
        null or 0 => null,
        { } count when run is { Packages: null, IsWhole: false } =>
            $"{PreparedUpdate.Count(count)}; for the list, run on {run.Node}: pcmk-kpatch report {run.Id.AsWord()}",
        { } count => PreparedUpdate.Count(count),
    };

    /// <summary>How often runs were postponed in a row; null if this was not, or is the first one.</summary>
    public static string? Postponed(ReportedRun run) =>
        run.TimesPostponed > 1 ? $"postponed {run.TimesPostponed} times in a row" : null;

    public static string Time(double seconds) => TimeText.Duration(TimeSpan.FromSeconds(seconds));

    private static string Down(IReadOnlyDictionary<string, double> downtimes, string resource) =>
        downtimes.TryGetValue(resource, out var seconds) ? $" (down for {Time(seconds)})" : "";
}
