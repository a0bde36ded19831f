namespace PcmkKpatch.Core.Checks;

/// <summary>An open CVE that is important or critical, or an advisory that has at least one.</summary>
/// <param name="Advisory">The advisory that fixes it.</param>
/// <param name="Why">Half a sentence.</param>
/// <param name="IsYourRating">You have rated it, not the vendor.</param>
internal sealed record SevereCve(Advisory Advisory, string Why, bool IsYourRating);

/// <summary>
/// The CVEs that newer kernels fix, but neither the running one nor its live patches. Severities decide, because the
/// kernel team gives a CVE number to nearly every fix. But an advisory only has the severity of its worst CVE. So an
/// important one is only certainly open if all CVEs of its advisory are.
/// </summary>
internal sealed class OpenCves
{
    private readonly CveSeverities _yours;
    private readonly List<(Advisory Advisory, List<string> Open)> _advisories;

    /// <param name="evidence">What newer kernels fix.</param>
    /// <param name="patched">The CVEs of the live patches in force.</param>
    /// <param name="yours">Your list, which overrides the advisories.</param>
    public OpenCves(CveEvidence evidence, IReadOnlyList<string> patched, CveSeverities yours)
    {
        _yours = yours;
        var closed = evidence.OfRunning.Concat(patched).ToHashSet();
        _advisories =
        [
            .. evidence.Fixes.OrderByDescending(advisory => advisory.Severity).ThenBy(advisory => advisory.Date)
                .Select(advisory => (advisory, advisory.Cves.Where(cve => !closed.Contains(cve)).ToList())),
        ];
    }

    /// <summary>All of them, the most severe ones first.</summary>
    public IReadOnlyList<string> Ids => field ??=
    [
        .. _advisories.SelectMany(one => one.Open.Select(cve => (Id: cve, Rank: Rank(cve, one.Advisory))))
            .OrderByDescending(cve => cve.Rank).Select(cve => cve.Id).Distinct(),
    ];

    /// <summary>What is certainly open, and important or critical.</summary>
    public IReadOnlyList<SevereCve> FindSevere() =>
        [.. _advisories.Select(one => FindSevere(one.Advisory, one.Open)).OfType<SevereCve>()];

    /// <summary>
    /// What is open, and is or may be important or critical. An advisory stands for its CVEs if it names none.
    /// </summary>
    public Dictionary<string, CveSeverity> FindMaybeSevere()
    {
        var found = new Dictionary<string, CveSeverity>();
        foreach (var (advisory, open) in _advisories)
        {
            var vendors = advisory.Severity ?? (advisory.IsSecurity ? CveSeverity.Important : null);
            var rated = advisory is { IsSecurity: true, Cves: [] }
                ? [(advisory.Id, vendors)]
                : open.Select(cve => (Id: cve, Severity: _yours.Find(cve) ?? vendors));
            foreach (var (id, severity) in rated.Where(one => one.Severity >= CveSeverity.Important))
                found.TryAdd(id, severity!.Value);
        }

        return found;
    }

    /// <summary>Why an open CVE may be important or critical. Null if none can be.</summary>
    /// <returns>The reason, and whether the vendor has rated the advisory so.</returns>
    public (string Why, bool IsSevere)? FindDoubt()
    {
        foreach (var (advisory, open) in _advisories)
        {
            if (FindDoubt(advisory, open) is { } why)
                return (why, IsSevere(advisory));
        }

        return null;
    }

    private SevereCve? FindSevere(Advisory advisory, List<string> open)
    {
        if (open.MaxBy(_yours.Find) is { } worst && _yours.Find(worst) is >= CveSeverity.Important and var severity)
            return new(advisory, $"{worst} is {severity.Word()} and open", IsYourRating: true);
        var isCertain = IsSevere(advisory) && IsAllOpen(advisory, open) && open.TrueForAll(c => _yours.Find(c) is null);
        return isCertain ? new(advisory, $"{Describe(advisory)}, and none of its CVEs is fixed here", false) : null;
    }

    private string? FindDoubt(Advisory advisory, List<string> open)
    {
        if (advisory.Severity < CveSeverity.Important)
            return null;
        if (advisory is { IsSecurity: true, Cves: [] })
            return $"{advisory.Id} does not name its CVEs";
        if (open.Find(cve => _yours.Find(cve) is null) is { } unrated)
        {
            return IsSevere(advisory)
                ? $"{Describe(advisory)}, maybe because of {unrated}, which is open"
                : $"the severity of {unrated} is not known";
        }

        // Your list may be older than the advisory.
        var isContradicted = IsSevere(advisory) && IsAllOpen(advisory, open) && !open.Exists(_yours.Lists);
        return isContradicted ? $"{Describe(advisory)}, but {CveSeverities.File} lists none of its CVEs" : null;
    }

    private CveSeverity? Rank(string cve, Advisory advisory) => _yours.Find(cve) ?? advisory.Severity;

    private static bool IsSevere(Advisory advisory) => advisory.Severity >= CveSeverity.Important;

    private static bool IsAllOpen(Advisory advisory, List<string> open) =>
        open.Count > 0 && open.Count == advisory.Cves.Count;

    private static string Describe(Advisory advisory) => $"{advisory.Id} is {advisory.Severity!.Value.Word()}";
}
