namespace PcmkKpatch.Commands;

/// <summary>The requested update, for "status", "plan" and "update".</summary>
/// <param name="State">preparing, ready, refused or unreadable.</param>
/// <param name="Kind">all, security, hook, hook-and-reboot, approved, undo or catch-up.</param>
/// <param name="Kernel">The kernel that all nodes run afterwards; empty if it stays, or if only the hook knows.</param>
/// <param name="Open">The nodes that are still to be updated.</param>
/// <param name="Done">The nodes that are updated, or had nothing to do.</param>
/// <param name="Summary">The same as a sentence.</param>
internal sealed record UpdateStatus(
    string State, string Id, string By, DateTime Since, string Kind, string Kernel, IReadOnlyList<string> Open,
    IReadOnlyList<string> Done, string Summary)
{
    /// <summary>The time for which it was requested. Null if none was named.</summary>
    public DateTime? At { get; init; }

    /// <summary>The end of that time. Null if it has none.</summary>
    public DateTime? Until { get; init; }

    /// <summary>When that time has come and a window is open. Null if that is so now, or never.</summary>
    public DateTime? Begins { get; init; }

    /// <summary>The packages of this node. Empty until it is ready.</summary>
    public IReadOnlyList<PackageChange> Packages { get; init; } = [];

    /// <summary>The updates that this node leaves out. Empty until it is ready.</summary>
    public IReadOnlyList<SkippedPackage> Skipped { get; init; } = [];

    public static UpdateStatus Of(UpdateRequest request, Policy policy)
    {
        static string Names(IEnumerable<string> nodes) => string.Join(", ", nodes);
        var what = $"{request.By} requested {request.Describe()} at {TimeText.Utc(request.Since)}";
        var begins = request.IsUnreadable || request.IsRefused ? null : FindStart(request, policy);
        var when = begins is { } start ? $". It {DescribeStart(request, start, policy)}" : "";
        when += request is { Until: { } end, HasBegun: false } ? $". It lapses at {TimeText.Utc(end)}" : "";
        var (state, summary) = request switch
        {
            { IsUnreadable: true } => ("unreadable", "a newer pcmk-kpatch has requested an update: upgrade this node"),
            { IsRefused: true } => ("refused", $"{what}; {request.RefusedBy} has refused it"),
            { IsAgreed: true } => ("ready", $"{what}; still to be updated: {Names(request.Open)}"),
            _ => ("preparing", $"{what}; not ready yet: {Names(request.Nodes.Except(request.Ready))}"),
        };
        var prepared = Fact.Try(() => new UpdateFolder(Paths.Updates).Read(request.Id)).OrNull();
        return new(
            state, request.Id, request.By, request.Since.UtcDateTime, request.Kind.Word(), request.Kernel,
            request.Open, request.Done, summary + when)
        {
            At = request.At?.UtcDateTime,
            Until = request.Until?.UtcDateTime,
            Begins = begins?.UtcDateTime,
            Packages = prepared?.Changes ?? [],
            Skipped = prepared?.Skipped ?? [],
        };
    }

    /// <summary>When the next run of that request can begin. Null if one can now, or never.</summary>
    public static DateTimeOffset? FindStart(UpdateRequest request, Policy policy)
    {
        var now = DateTimeOffset.UtcNow;
        var (timetable, from, time) = ReadTimes(request, policy, now);
        return timetable.NextOpening(from, time) is { } start && start > now ? start : null;
    }

    /// <summary>Null if a run of that request can begin at some time.</summary>
    public static Issue? FindWhyNoRoom(UpdateRequest request, Policy policy)
    {
        var (timetable, from, time) = ReadTimes(request, policy, DateTimeOffset.UtcNow);
        return timetable.NextOpening(from, time) is null
            ? ScheduleChecks.DescribeTooShort(timetable, time, from)
            : null;
    }

    /// <summary>What holds for the next run of that request, from when on, and how long that run may take.</summary>
    public static (Timetable Timetable, DateTimeOffset From, TimeSpan Time) ReadTimes(
        UpdateRequest request, Policy policy, DateTimeOffset now)
    {
        var work = Work.Of(request, "");
        var time = Run.Estimate(policy, Fact.Try(JournalFile.OfThisNode.ReadLast).OrNull(), work);
        return (policy.TimetableFor(work, request, time), request.At > now ? request.At.Value : now, time);
    }

    /// <summary>Its lines in "status" and "plan", each with its head.</summary>
    public IEnumerable<(string Head, string Text)> Lines()
    {
        yield return ("Update", Summary);
        if (Packages.Count > 0)
            yield return ("Packages", $"on this node: {LackingPackages.Name(Packages)}");
        foreach (var same in Skipped.GroupBy(package => package.Reason))
            yield return ("Skipped", $"{string.Join(", ", same.Select(package => package.Name))}: {same.Key}");
    }

    private static string DescribeStart(UpdateRequest request, DateTimeOffset start, Policy policy) =>
        $"{(request.Done.Count > 0 ? "continues" : "begins")} at {policy.Timetable().Describe(start)}";
}
