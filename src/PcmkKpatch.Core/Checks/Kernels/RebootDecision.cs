namespace PcmkKpatch.Core.Checks;

/// <summary>What the answer about a reboot follows from.</summary>
public sealed record RebootView
{
    public required KernelView Running { get; init; }

    /// <summary>
    /// The newest installed kernel that can replace the running one. A known null means that there is none.
    /// </summary>
    public required Fact<string?> Newer { get; init; }

    /// <summary>dnf's metadata. A known null means that dnf does not manage this kernel.</summary>
    public required Fact<KernelOffers?> Offers { get; init; }

    /// <summary>The changelog of the running kernel. It is only read if a newer one is known.</summary>
    public required Fact<PackageCves> OfRunning { get; init; }

    /// <summary>The changelog of the newer kernel. It is only read if no advisory names that kernel.</summary>
    public required Fact<PackageCves> OfNewer { get; init; }

    /// <summary>The CVEs in the changelogs of the live patches in force.</summary>
    public required Fact<IReadOnlyList<string>> OfPatches { get; init; }

    /// <summary>False if the parameter patch names a file. Then an update installs no live patch.</summary>
    public bool InstallsPatches { get; init; } = true;

    /// <summary>A newer live patch must be loaded. It may fix more CVEs.</summary>
    public required bool IsPatchDue { get; init; }

    public required Fact<EndOfLife> EndOfLife { get; init; }

    public required Fact<CveSeverities> Severities { get; init; }

    /// <summary>What the live patches in force fix, according to their changelogs and their advisories.</summary>
    public IReadOnlyList<string> Patched =>
        [.. OfPatches.OrNull() ?? [], .. Offers.OrNull()?.FindPatchCves(Running.Release, Running.NamesInForce) ?? []];
}

/// <summary>
/// Finds out whether the reboot of this node can wait. It can only wait with evidence. And reboot=needed acts on the
/// answer "reboot", so what is only inferred is unknown.
/// </summary>
internal sealed class RebootDecision
{
    /// <summary>How long after an advisory a live patch for it is still expected.</summary>
    private const int GraceDays = 30;

    private readonly RebootView _view;
    private readonly DateOnly _today;
    private readonly string? _installed;
    private readonly DateOnly? _yourEnd;
    private readonly PatchSupply? _supply;
    private readonly CveEvidence _evidence;

    public RebootDecision(RebootView view, DateOnly today)
    {
        (_view, _today, _installed) = (view, today, view.Newer.OrNull());
        _yourEnd = view.EndOfLife.OrNull()?.OfKernel(Release);
        if (view.Offers.OrNull() is { } offers)
            _supply = new PatchSupply(Release, offers, today, isEndKnown: _yourEnd is not null);
        _evidence = CveEvidence.Of(view, _installed, today);
    }

    private string Release => _view.Running.Release;

    private string OfDnf => $"dnf's metadata of {_view.Offers.OrNull()?.Date:yyyy-MM-dd}";

    public RebootNeed Decide()
    {
        var chosen = new KernelChoice(_view, _today).Choose();
        var need = AddEnd(CheckCves() with { KernelToInstall = chosen.Release == Release ? null : chosen.Release });
        if (need.Advice == RebootAdvice.InstallKernel)
            need = need with { Why = need.Why + Catalogue.NameKernelOfUpdate(chosen, Release) };
        if (_installed is not null && FindWhyNoPatches() is { } why)
            return need with { Answer = RebootAnswer.Reboot, Why = why, Advice = RebootAdvice.Reboot };
        var unknown = _view.Newer.Unknown ?? _view.EndOfLife.Unknown;
        return unknown is null || need.Answer == RebootAnswer.Reboot
            ? need
            : need with { Answer = RebootAnswer.Unknown, Why = unknown, Advice = RebootAdvice.None };
    }

    // Only the newer kernel gets the next fixes.
    private string? FindWhyNoPatches()
    {
        if (_view.Running.Support is { State: SupportState.Unsupported, Why: var reason })
            return $"live patches for {Release} are not supported ({reason})";
        var hasOwnPatches = _view.IsPatchDue || _view.Running.Patches.Any(patch => patch.InForce);
        var isProven = _view.Offers.OrNull() is { } offers && offers.IsCurrent(_today)
            && offers.Kernels.Count + offers.Patches.Count > 0;
        return isProven && !hasOwnPatches && !_supply!.HasPackages
            ? $"there are no live patches for {Release}, and {_installed} is installed (source: {OfDnf})"
            : null;
    }

    private RebootNeed AddEnd(RebootNeed need)
    {
        need = need with { End = _yourEnd ?? _supply?.End };
        var isOver = _yourEnd < _today;
        if (!isOver && _supply?.WhyEnded is null)
            return need;
        var why = isOver
            ? $"the support of {Release} ended on {_yourEnd:yyyy-MM-dd} (source: {EndOfLife.File})"
            : $"live patches for {Release} have probably ended: {_supply!.WhyEnded} (source: {OfDnf})";
        var isInstalled = _installed is not null && !KernelRelease.IsNewer(need.KernelToInstall ?? "", _installed);
        return need with
        {
            Answer = isOver || need.Answer == RebootAnswer.Reboot ? RebootAnswer.Reboot : RebootAnswer.Unknown,
            Why = need.HasSevereCves ? $"{why}. Also, {need.Why}" : why,
            HaveEnded = true,
            Advice = isInstalled ? RebootAdvice.Reboot : RebootAdvice.InstallKernel,
        };
    }

    private RebootNeed CheckCves()
    {
        var yours = _view.Severities.OrNull() ?? CveSeverities.Empty;
        var open = new OpenCves(_evidence, _view.Patched, yours);
        var need = Weigh(open);
        var source = _evidence.Source == CveEvidence.Dnf
            ? OfDnf
            : $"the changelog of {_evidence.Source} of {_evidence.Date:yyyy-MM-dd}";
        if (yours != CveSeverities.Empty && open.Ids.Count > 0)
            source += $", and {CveSeverities.File}";
        return need with
        {
            Why = _evidence.Source is null ? need.Why : $"{need.Why} (source: {source})",
            Newer = _installed,
            Open = open.Ids.Count == 0 && _evidence.Gap is not null ? null : open.Ids.Count,
            Cves = open.Ids,
            Source = _evidence.Source,
            SourceDate = _evidence.Date,
        };
    }

    private RebootNeed Weigh(OpenCves open)
    {
        if (open.Ids.Count > 0 && _view.Severities.Unknown is { } unreadable)
            return Unknown(unreadable, RebootAdvice.None);
        if (open.FindSevere() is { Count: > 0 } severe)
            return WeighSevere(severe);
        var doubt = open.FindDoubt();
        if (doubt is { IsSevere: true, Why: var why })
            return FindPatchThatMayFix(why) ?? Unknown(why, RebootAdvice.RateCves) with { HasSevereCves = true };
        if (_evidence.Gap is { } gap)
            return Unknown(gap.Why, gap.Advice);
        if (doubt is { Why: var unrated })
            return Unknown(unrated, RebootAdvice.RateCves);
        return new RebootNeed(RebootAnswer.Wait, open.Ids.Count switch
        {
            0 when _evidence.Fixes.Count == 0 => "there is no newer kernel",
            0 => "no open CVE is known",
            1 => "1 CVE is open, and it is not important or critical",
            _ => $"{open.Ids.Count} CVEs are open, and none is important or critical",
        });
    }

    private RebootNeed WeighSevere(IReadOnlyList<SevereCve> severe)
    {
        if (FindPatchThatMayFix(severe[0].Why) is { } waiting)
            return waiting;
        var getsPatches = _supply is { HasPackages: true, WhyEnded: null };
        var overdue = severe.Where(cve => cve.IsYourRating || !getsPatches || LastDayFor(cve) < _today).ToList();
        if (overdue.Count == 0)
        {
            var first = severe.MinBy(LastDayFor)!;
            var why = $"{first.Why}, but a live patch may follow until {LastDayFor(first):yyyy-MM-dd}";
            return Unknown(why, RebootAdvice.None);
        }

        if (_installed is null)
            return Needed(overdue[0], RebootAdvice.InstallKernel);
        // reboot=needed would move all services for nothing.
        return overdue.Find(cve => !KernelRelease.IsNewer(cve.Advisory.Kernel, than: _installed)) is { } fixable
            ? Needed(fixable, RebootAdvice.Reboot)
            : Unknown($"{overdue[0].Why}, but {_installed} does not fix it either", RebootAdvice.InstallKernel) with
            {
                HasSevereCves = true,
            };
    }

    private RebootNeed? FindPatchThatMayFix(string why)
    {
        if (_view.IsPatchDue)
            return Unknown($"{why}, but a live patch is due that may fix it", RebootAdvice.None);
        if (_supply?.FindNewerPatch(_view.Running) is { } package)
            return Unknown($"{why}, but {package} is available and may fix it", RebootAdvice.InstallPatch);
        return _view.OfPatches.Unknown is { } unknown
            ? Unknown($"{why}, but the live patch in force may fix it: {unknown}", RebootAdvice.AskVendor)
            : null;
    }

    private static DateOnly LastDayFor(SevereCve cve) => cve.Advisory.Date.AddDays(GraceDays);

    private static RebootNeed Needed(SevereCve cve, RebootAdvice advice) =>
        new(RebootAnswer.Reboot, $"{cve.Why}. {cve.Advisory.Kernel} has the fix")
        {
            Advice = advice,
            HasSevereCves = true,
        };

    private static RebootNeed Unknown(string why, RebootAdvice advice) =>
        new(RebootAnswer.Unknown, why) { Advice = advice };
}
