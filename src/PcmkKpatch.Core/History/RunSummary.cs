using System.Globalization;

namespace PcmkKpatch.Core.History;

/// <summary>
/// A run that ended, in short, as its node publishes it in the CIB. Long lists are cut: the node's own record has
/// everything.
/// </summary>
public sealed record RunSummary
{
    private const int LongestSentence = 240;
    private const int MostResources = 12;
    private const int MostEvidence = 4;

    /// <summary>The run's id.</summary>
    public required string Id { get; init; }

    /// <summary>The verdict's word. A later version may have verdicts that this one does not know.</summary>
    public required string Verdict { get; init; }

    public string Reason { get; init; } = "";

    /// <summary>When the run took the token. If it never did, when it started. By its node's clock.</summary>
    public required DateTimeOffset Began { get; init; }

    /// <summary>Never before <see cref="Began"/>.</summary>
    public required DateTimeOffset Ended { get; init; }

    /// <summary>Who started the run, or requested its update. Null if that is unknown.</summary>
    public string? StartedBy { get; init; }

    /// <summary>The patch's module name; null if the run had not chosen a patch.</summary>
    public string? Patch { get; init; }

    /// <summary>The patch's build id, or null.</summary>
    public string? Build { get; init; }

    /// <summary>The kernel release of the patch, or null.</summary>
    public string? Kernel { get; init; }

    /// <summary>The patch's package, or null.</summary>
    public string? Package { get; init; }

    /// <summary>The id of the update to which the run belongs, or null.</summary>
    public string? Update { get; init; }

    /// <summary>How many packages that update has changed; null if the run has not installed them all.</summary>
    public int? Updated { get; init; }

    /// <summary>When that update was requested, or null.</summary>
    public DateTimeOffset? Requested { get; init; }

    /// <summary>It has taken an earlier one back.</summary>
    public bool IsUndo { get; init; }

    /// <summary>The kernel before the run; null if it has not come back from a reboot with the planned one.</summary>
    public string? OldKernel { get; init; }

    /// <summary>The same after it.</summary>
    public string? NewKernel { get; init; }

    /// <summary>The live patches that were in force before.</summary>
    public IReadOnlyList<string> From { get; init; } = [];

    /// <summary>See <see cref="Run.TimesPostponed"/>.</summary>
    public int TimesPostponed { get; init; }

    /// <summary>The phases since the run took the token.</summary>
    public IReadOnlyList<PhaseTime> Phases { get; init; } = [];

    /// <summary>See <see cref="Run.DrainRecord"/>.</summary>
    public DrainRecord Drain { get; init; } = new();

    /// <summary>The trial under load for which the run has waited; null if there was none, or if it failed.</summary>
    public PassedTrial? Trial { get; init; }

    /// <summary>What was found about a failure: lines of the kernel log, stacks of tasks.</summary>
    public IReadOnlyList<string> Evidence { get; init; } = [];

    /// <summary>
    /// The lists of <see cref="Drain"/> were published without their ends, or not at all. The first release also
    /// published no downtimes.
    /// </summary>
    public bool MayLackResources { get; private init; }

    public TimeSpan Took => Ended - Began;

    public bool IsGood => EnumText.Parse<Verdict>(Verdict)?.IsSuccess() == true;

    /// <summary>The run left the kernel unchanged, and the node tries again later.</summary>
    public bool IsPostponed => Verdict == Protocol.Verdict.Refused.Word()
        || Verdict == Protocol.Verdict.DrainFailed.Word()
        || Verdict == Protocol.Verdict.Cancelled.Word()
        || Verdict == Protocol.Verdict.AgentStopped.Word()
        || IsDeferred;

    /// <summary>Nothing has gone wrong: the node waits for a trial.</summary>
    public bool IsDeferred => Verdict == Protocol.Verdict.Deferred.Word();

    /// <summary>A run may also be postponed after its node was updated, for example if another node is lost.</summary>
    public bool HasChangedNothing => IsPostponed && Updated is null;

    /// <summary>The next run was postponed for the same patch. It counts this one, which need not be kept.</summary>
    public bool IsRepeatedBy(RunSummary next) =>
        HasChangedNothing && !IsDeferred && next.IsPostponed && Build == next.Build;

    /// <summary>As <see cref="Work.IsLike"/>, by what a node publishes.</summary>
    public bool IsLike(Work work) => Phases.Any(phase => phase.Name == Phase.Reboot.Word()) == work.Reboots
        && (Update is null, Updated > 0) == (work.Update is null, work.Update is InstallPackages);

    public static RunSummary Of(Run run)
    {
        var began = run.TokenTaken ?? run.Started;
        // The clock may have been set back during the run.
        var ended = run.Ended is { } end && end > began ? end : began;
        var phases = run.Timeline.Where(start => start.Phase != Phase.Acquire);
        var starts = phases.Select(start => (start.Phase.Word(), start.At - began));
        var reboot = run.Work.Find<BootKernel>();
        var boot = run.HasReachedKernel || run.Update is { IsRebooted: true } ? reboot : null;
        return new()
        {
            Id = run.Id,
            Verdict = run.Verdict.Word(),
            Reason = run.Reason,
            Began = began,
            Ended = ended,
            StartedBy = run.Update is { By: [_, ..] by } ? by : run.StartedBy,
            Patch = run.Patch?.Name,
            Build = run.Patch?.BuildId,
            Kernel = run.Patch?.Release,
            Package = run.Patch?.Package,
            Update = run.Update?.Id,
            Updated = run.Update is { IsInstalled: true } update ? update.Packages : null,
            Requested = run.Update?.Requested,
            IsUndo = run.Work.IsUndo,
            OldKernel = boot?.From,
            NewKernel = boot?.To,
            From = reboot?.PatchesBefore.Split(' ', StringSplitOptions.RemoveEmptyEntries) ?? run.PatchBaseline ?? [],
            TimesPostponed = run.TimesPostponed,
            Phases = PhaseTime.Between([.. starts], ended - began),
            Drain = run.DrainRecord ?? new(),
            Trial = PassedTrial.Of(run.Trial),
            Evidence = run.Evidence,
        };
    }

    /// <summary>Reads the words of one run; null if a required one is missing.</summary>
    internal static RunSummary? Parse(IReadOnlyList<string> text)
    {
        var words = new CibWords(text);
        if (words.Text("run") is not { } id
            || words.Text("verdict") is not { } verdict
            || words.Moment("began") is not { } began
            || words.Moment("ended") is not { } ended
            || ended < began)
            return null;
        _ = int.TryParse(words.Text("postponed"), NumberStyles.None, CultureInfo.InvariantCulture, out var times);
        var starts = words.Pairs("phases").Select(pair => (pair.First, After: CibText.Seconds(pair.Second)));
        var drain = DrainRecord.Parse(words);
        var longest = Math.Max(
            Math.Max(drain.Moved.Count, drain.Stopped.Count),
            Math.Max(drain.Downtimes.Count, drain.ReturnDowntimes.Count));
        return new()
        {
            Id = id,
            Verdict = verdict,
            Reason = words.Text("why") ?? "",
            Began = began,
            Ended = ended,
            StartedBy = words.Text("by"),
            Patch = words.Text("patch"),
            Build = words.Text("build"),
            Kernel = words.Text("kernel"),
            Package = words.Text("package"),
            Update = words.Text("update"),
            Updated = int.TryParse(words.Text("updated"), CultureInfo.InvariantCulture, out var count) ? count : null,
            Requested = words.Moment("asked"),
            IsUndo = words.Text("undo") is not null,
            OldKernel = words.Text("old"),
            NewKernel = words.Text("new"),
            From = words.List("from"),
            TimesPostponed = times,
            Phases = PhaseTime.Between(
                [.. starts.Where(start => start.After is not null).Select(start => (start.First, start.After!.Value))],
                ended - began),
            Drain = drain,
            MayLackResources = longest >= MostResources || !text.Any(word => CibText.Field(word, "again") is not null),
            Trial = PassedTrial.Parse(words),
            Evidence = words.List("evidence"),
        };
    }

    /// <summary>The run as words for the CIB.</summary>
    /// <param name="withDetails">Includes the moved resources and the evidence.</param>
    internal string Text(bool withDetails)
    {
        var phases = Phases.Select(phase => (phase.Name, CibText.OfSeconds(phase.After)));
        var text = $"run={CibText.Escape(Id)} verdict={CibText.Escape(Verdict)}"
            + $" began={CibText.Of(Began)} ended={CibText.Of(Ended)} by={CibText.Escape(StartedBy ?? "")}"
            + $" patch={CibText.Escape(Patch ?? "")} build={CibText.Escape(Build ?? "")}"
            + $" kernel={CibText.Escape(Kernel ?? "")} package={CibText.Escape(Package ?? "")}"
            + $" from={CibText.List(From.Take(MostResources))}"
            + $" postponed={TimesPostponed}"
            + $" phases={CibText.Pairs(phases)} why={CibText.Escape(CibText.Clip(Reason, LongestSentence))}";
        // The next node needs these, so they are no details.
        if (Update is not null)
            text += $" update={CibText.Escape(Update)} updated={Updated}";
        if (Requested is { } asked)
            text += $" asked={CibText.Of(asked)}{(IsUndo ? " undo=yes" : "")}";
        if (OldKernel is not null)
            text += $" old={CibText.Escape(OldKernel)} new={CibText.Escape(NewKernel!)}";
        if (Trial is not null)
            text += $" {Trial.Text(MostResources)}";
        if (!withDetails)
            return text;
        var moved = Drain.Moved.Take(MostResources).Select(move => (move.Resource, move.Node));
        static string Down(IEnumerable<Downtime> downtimes) => CibText.Pairs(
            downtimes.Take(MostResources).Select(down => (down.Resource, CibText.OfSeconds(down.Time))));
        var evidence = IsGood ? [] : Evidence.Take(MostEvidence).Select(line => CibText.Clip(line, LongestSentence));
        return text
            + $" moved={CibText.Pairs(moved)} down={Down(Drain.Downtimes)} again={Down(Drain.ReturnDowntimes)}"
            + $" stopped={CibText.List(Drain.Stopped.Take(MostResources))}"
            + $" back={CibText.List(Drain.Returned.Take(MostResources))} evidence={CibText.List(evidence)}";
    }
}

/// <summary>One phase of a run that ended.</summary>
/// <param name="Name">The phase's word.</param>
/// <param name="After">When it started, measured from the start of the run.</param>
/// <param name="Took">How long it took.</param>
public sealed record PhaseTime(string Name, TimeSpan After, TimeSpan Took)
{
    /// <summary>
    /// Calculates the times from the starts. If the clock was set during the run, no time is negative or longer than
    /// the run.
    /// </summary>
    /// <param name="starts">When each phase started, measured from the start of the run.</param>
    /// <param name="total">How long the run took.</param>
    public static IReadOnlyList<PhaseTime> Between(
        IReadOnlyList<(string Name, TimeSpan After)> starts, TimeSpan total)
    {
        TimeSpan Start(int i) => i < starts.Count ? Limit(starts[i].After, total) : total;
        TimeSpan Duration(int i) => Limit(Start(i + 1) - Start(i), total);
        return [.. starts.Select((start, i) => new PhaseTime(start.Name, Start(i), Duration(i)))];
    }

    private static TimeSpan Limit(TimeSpan time, TimeSpan longest) =>
        TimeSpan.FromTicks(Math.Clamp(time.Ticks, 0, longest.Ticks));
}
