namespace PcmkKpatch.Core.Checks;

/// <summary>The CVEs that a package fixes according to its changelog.</summary>
/// <param name="Package">The package with its version.</param>
/// <param name="Newest">The date of the newest entry.</param>
/// <param name="Ids">The CVEs, newest first.</param>
public sealed record PackageCves(string Package, DateOnly Newest, IReadOnlyList<string> Ids);

/// <summary>What is missing for an answer, and what provides it.</summary>
internal sealed record EvidenceGap(string Why, RebootAdvice Advice);

/// <summary>
/// What newer kernels fix: from dnf's advisories, or from the changelog of an installed kernel that has no advisory.
/// </summary>
internal sealed record CveEvidence
{
    /// <summary>The name of the source if it is not a changelog.</summary>
    public const string Dnf = "dnf";

    // Red Hat publishes a kernel every 2 to 6 weeks for each release that it supports.
    private const int KernelLastsDays = 90;

    /// <summary>The advisories of newer kernels. A changelog counts as one without a severity.</summary>
    public IReadOnlyList<Advisory> Fixes { get; private init; } = [];

    /// <summary>The CVEs that the running kernel fixes already.</summary>
    public IReadOnlyList<string> OfRunning { get; private init; } = [];

    /// <summary>Why more CVEs may be open than these. Null if the evidence is complete.</summary>
    public EvidenceGap? Gap { get; private init; }

    /// <summary><see cref="Dnf"/>, or the package whose changelog was read. Null if there is no source.</summary>
    public string? Source { get; private init; }

    public DateOnly? Date { get; private init; }

    /// <summary>What these advisories say about a kernel, which need not be the running one.</summary>
    /// <param name="kernel">Its release.</param>
    /// <param name="advisories">Those of all kernels.</param>
    /// <param name="changelog">The CVEs that it fixes according to its changelog.</param>
    public static CveEvidence Of(string kernel, IReadOnlyList<Advisory> advisories, IReadOnlyList<string> changelog)
    {
        var byAge = advisories.ToLookup(advisory => KernelRelease.IsNewer(advisory.Kernel, than: kernel));
        bool IsOfOwnMinor(Advisory advisory) => KernelRelease.IsSameMinor(advisory.Kernel, kernel);
        // With EUS, an older minor release may get a fix after this kernel was built.
        var later = byAge[true].Where(IsOfOwnMinor).SelectMany(advisory => advisory.Cves).ToHashSet();
        // A fix for a minor release appears again in the first advisory of the next one.
        var closed = byAge[false].SelectMany(advisory =>
            IsOfOwnMinor(advisory) ? advisory.Cves : advisory.Cves.Where(cve => !later.Contains(cve)));
        return new CveEvidence { Fixes = [.. byAge[true]], OfRunning = [.. closed, .. changelog] };
    }

    /// <param name="view">What was read.</param>
    /// <param name="installed">The newest installed kernel, if it is newer than the running one.</param>
    /// <param name="today">The date.</param>
    public static CveEvidence Of(RebootView view, string? installed, DateOnly today)
    {
        var running = view.Running.Release;
        var offers = view.Offers.OrNull();
        var advisories = offers?.IsCurrent(today) == true ? offers.Advisories : [];
        var evidence = Of(running, advisories, view.OfRunning.OrNull()?.Ids ?? []) with
        {
            Source = offers?.Date is null ? null : Dnf,
            Date = offers?.Date,
        };
        var fixes = evidence.Fixes.ToList();
        var offered = (offers?.Kernels ?? []).Select(kernel => kernel.Release);
        var unnamed = offered.Where(kernel => KernelRelease.IsNewer(kernel, than: running))
            .Except(fixes.Select(advisory => advisory.Kernel)).ToList();
        var gap = FindGapOfDnf(view, today);
        if (installed is null || fixes.Exists(advisory => advisory.Kernel == installed))
            return evidence with { Gap = gap ?? FindGapOfAdvisories(unnamed) };

        if (FindGapOfChangelog(view, installed) is { } why)
        {
            var ofDnf = gap ?? FindGapOfAdvisories([installed])!;
            return evidence with { Gap = ofDnf with { Why = $"{ofDnf.Why}, and {why}" } };
        }

        evidence = evidence.WithChangelog(view.OfNewer.OrNull()!, installed);
        var beyond = unnamed.FindAll(kernel => KernelRelease.IsNewer(kernel, than: installed));
        return evidence with
        {
            Gap = FindGapOfAdvisories(beyond) ?? FindGapOfMinor(running, installed)
                ?? (IsOld(evidence.Date!.Value, today) ? gap : null),
        };
    }

    private CveEvidence WithChangelog(PackageCves changelog, string kernel)
    {
        var others = changelog.Ids.Except(Fixes.SelectMany(advisory => advisory.Cves)).ToList();
        return this with
        {
            Fixes = [.. Fixes, new Advisory(changelog.Package, kernel, changelog.Newest, others)],
            Source = changelog.Package,
            Date = changelog.Newest,
        };
    }

    // dnf also prints nothing for a repository that was frozen long ago, a DVD, or no repository at all.
    private static EvidenceGap? FindGapOfDnf(RebootView view, DateOnly today)
    {
        if (!view.Offers.IsKnown(out var offers, out var unknown))
            return new(unknown, RebootAdvice.Refresh);
        if (offers is null)
            return new("dnf does not manage this kernel, so there are no advisories", RebootAdvice.AskVendor);
        if (offers.Kernels.Count == 0)
            return new($"no repository has a kernel like {view.Running.Release}", RebootAdvice.Repositories);
        if (!offers.IsCurrent(today))
            return new($"dnf's metadata is older than {KernelOffers.LastsDays} days", RebootAdvice.Refresh);
        var built = offers.Kernels.Max(kernel => kernel.Built);
        return IsOld(built, today)
            ? new($"the repositories have had no new kernel since {built:yyyy-MM-dd}", RebootAdvice.Repositories)
            : null;
    }

    private static EvidenceGap? FindGapOfAdvisories(List<string> unnamed) =>
        unnamed.Count == 0 ? null : new($"no advisory says what {unnamed[^1]} fixes", RebootAdvice.Repositories);

    private static string? FindGapOfChangelog(RebootView view, string installed)
    {
        if (!view.OfNewer.IsKnown(out var changelog, out var unknown))
            return unknown;
        return changelog.Ids.Count == 0 ? $"the changelog of {installed} names no CVEs" : view.OfRunning.Unknown;
    }

    // It begins with the work on its own minor release.
    private static EvidenceGap? FindGapOfMinor(string running, string installed) =>
        KernelRelease.IsSameMinor(running, installed)
            ? null
            : new($"{installed} has no advisory, and its changelog only covers its own minor release",
                RebootAdvice.Repositories);

    private static bool IsOld(DateOnly kernel, DateOnly today) => kernel.AddDays(KernelLastsDays) < today;
}
