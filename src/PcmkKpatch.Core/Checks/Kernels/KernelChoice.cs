namespace PcmkKpatch.Core.Checks;

/// <summary>The kernel that all nodes run after an update.</summary>
/// <param name="Release">Its release.</param>
/// <param name="Why">Half a sentence.</param>
/// <param name="LeftOut">The newest kernel, and why it was not chosen. Null if it was.</param>
public sealed record UpdateKernel(string Release, string Why, (string Release, string Why)? LeftOut)
{
    public string Describe(string running) =>
        $"{Release}, {(Release == running ? "as now" : $"instead of {running}")}: {Why}";
}

/// <summary>
/// Rates each kernel together with its live patch. "update" installs the best one, and "status" advises it. No
/// important or critical CVE may open again (law 13), and as few as possible stay open. Only then do live patches
/// count, which Red Hat makes for about one kernel in a quarter.
/// </summary>
public sealed class KernelChoice
{
    private const int MostNamed = 3;

    private readonly RebootView _view;
    private readonly DateOnly _today;
    private readonly KernelOffers _offers;
    private readonly CveSeverities _yours;
    private readonly List<Advisory> _fixes;
    private readonly List<OfferedKernel> _kernels;
    private readonly List<string> _onlyPatched;
    private readonly Dictionary<string, CveSeverity> _openNow;

    public KernelChoice(RebootView view, DateOnly today)
    {
        (_view, _today) = (view, today);
        _offers = view.Offers.OrNull() ?? new KernelOffers([], [], Date: null);
        _yours = view.Severities.OrNull() ?? CveSeverities.Empty;
        _kernels = [.. _offers.Kernels.Concat(_offers.InstalledKernels).DistinctBy(kernel => kernel.Release)];
        // Old metadata proves nothing about today, but what it says about its kernels is still true.
        _fixes = [.. _offers.Advisories.Union(CveEvidence.Of(view, view.Newer.OrNull(), today).Fixes)];
        _onlyPatched = [.. view.Patched.Except(_fixes.SelectMany(fix => fix.Cves))];
        _openNow = FindOpen(Running, view.Patched);
    }

    private string Running => _view.Running.Release;

    /// <param name="isSecurityOnly">The kernel only changes if it has a security update.</param>
    /// <param name="others">The kernels of the other nodes. If possible, they can change to it, too.</param>
    public UpdateKernel Choose(bool isSecurityOnly = false, IEnumerable<string>? others = null)
    {
        var newestFirst = _kernels.Select(kernel => kernel.Release).Where(MayFollow).Append(Running)
            .OrderDescending(KernelRelease.Order).Select(release => new Rating(this, release)).ToList();
        string? FindWhyNot(Rating one) => one.Release == Running
            ? null
            : this.FindWhyNot(one.Release, () => one.Open) ?? (isSecurityOnly ? FindWhyNoFix(one.Release) : null);
        List<string> ofOthers = [.. (others ?? []).Distinct().Where(other => other != Running)];
        bool IsPossible(Rating one) => FindWhyNot(one) is null;
        bool SuitsAll(Rating one) => IsPossible(one) && ofOthers.TrueForAll(other => CanFollow(one, other));
        Func<Rating, bool> suits = newestFirst.Exists(SuitsAll) ? SuitsAll : IsPossible;

        // A repository has hundreds of kernels, so only those are rated that can still be better.
        var best = newestFirst.First(suits);
        foreach (var other in newestFirst.TakeWhile(_ => best is not { Open.Count: 0, WhyNoPatches: null }))
        {
            var mayBeBetter = best.Open.Count > 0 || other.WhyNoPatches is null;
            if (mayBeBetter && suits(other) && other.Merit.CompareTo(best.Merit) > 0)
                best = other;
        }

        var newest = newestFirst[0];
        var withPatches = newestFirst.Find(one => one.WhyNoPatches is null && suits(one));
        return new UpdateKernel(
            best.Release,
            ExplainWin(best, withPatches, isNewest: newest == best),
            newest == best ? null : (newest.Release, FindWhyNot(newest) ?? ExplainLoss(newest, best)));
    }

    /// <summary>Why this node must not change to that kernel. Null if it may.</summary>
    /// <param name="release">The kernel.</param>
    /// <param name="patch">The name of the live patch that it would get. Null if there is none.</param>
    public string? FindWhyNot(string release, string? patch) => release == Running
        ? null
        : FindWhyNot(release, () => FindOpen(release, _offers.FindPatchCves(release, patch is null ? [] : [patch])));

    private string? FindWhyNot(string release, Func<Dictionary<string, CveSeverity>> findOpen)
    {
        if (_offers.Obstacles.GetValueOrDefault(release) is { } obstacle)
            return obstacle;
        if (!KernelRelease.IsNewer(release, than: Running) && FindWhyNoWayBack(Running, release) is { } why)
            return why;
        return findOpen().Keys.Except(_openNow.Keys).ToList() is { Count: > 0 } reopened
            ? $"it would open {Name(reopened)} again"
            : null;
    }

    private bool MayFollow(string release) => KernelRelease.IsNewer(release, than: Running)
        || (KernelRelease.IsNewer(Running, than: release) && KernelRelease.IsSameMinor(release, Running));

    private bool CanFollow(Rating candidate, string other) => !KernelRelease.IsNewer(other, than: candidate.Release)
        || (FindWhyNoWayBack(other, candidate.Release) is null
            && !candidate.Open.Keys.Except(FindOpen(other, []).Keys).Any());

    private string? FindWhyNoWayBack(string from, string to)
    {
        if (!KernelRelease.IsNewer(from, than: to) || !KernelRelease.IsSameMinor(to, from))
            return $"{from} cannot go back to another minor release or kind of kernel";
        var between = _kernels.Select(kernel => kernel.Release).Where(release =>
            KernelRelease.IsNewer(release, than: to) && KernelRelease.IsNewer(from, than: release));
        return between.Append(from).FirstOrDefault(release => !IsNamed(release)) is { } unnamed
            ? $"it is older than {unnamed}, and no advisory says what that fixes"
            : null;
    }

    private string? FindWhyNoFix(string release) => _fixes.Exists(fix => fix.IsSecurity
        && KernelRelease.IsNewer(fix.Kernel, than: Running) && !KernelRelease.IsNewer(fix.Kernel, than: release))
        ? null
        : "it is no security update";

    private Dictionary<string, CveSeverity> FindOpenAfterUpdate(string release)
    {
        var patch = _view.InstallsPatches ? _offers.FindPatch(release)?.Module : null;
        var patched = _offers.FindPatchCves(release, patch is null ? [] : [patch]);
        return FindOpen(release, release == Running ? [.. patched, .. _view.Patched] : patched);
    }

    private Dictionary<string, CveSeverity> FindOpen(string release, IReadOnlyList<string> patched)
    {
        var isBuiltOnRunning = release == Running
            || (KernelRelease.IsNewer(release, than: Running) && KernelRelease.IsSameMinor(release, Running));
        var changelog = isBuiltOnRunning ? _view.OfRunning.OrNull()?.Ids : null;
        var evidence = CveEvidence.Of(release, _fixes, changelog ?? []);
        var open = new OpenCves(evidence, patched, _yours).FindMaybeSevere();
        // Red Hat only makes live patches for important and critical CVEs.
        foreach (var cve in HasFixesOfPatch(release) ? [] : _onlyPatched.Except(patched).Except(evidence.OfRunning))
        {
            if ((_yours.Find(cve) ?? CveSeverity.Important) is >= CveSeverity.Important and var severity)
                open[cve] = severity;
        }

        return open;
    }

    // Without any advisory, no kernel could ever follow a live patch. But a live patch is made from a kernel's fix.
    private bool HasFixesOfPatch(string release)
    {
        var made = _offers.FindPatches(Running, _view.Running.NamesInForce).Max(package => (DateOnly?)package.Built);
        return !IsNamed(release) && KernelRelease.IsNewer(release, than: Running)
            && _kernels.Find(kernel => kernel.Release == release)?.Built >= made;
    }

    private bool IsNamed(string release) => _fixes.Exists(fix => fix.Kernel == release);

    private string? FindWhyNoPatches(string release)
    {
        var yourEnd = _view.EndOfLife.OrNull()?.OfKernel(release);
        return new PatchSupply(release, _offers, _today, isEndKnown: yourEnd is not null) switch
        {
            { HasPackages: false } => "it has no live patches",
            { WhyEnded: not null } => "its live patches have probably ended",
            _ => yourEnd < _today ? "its live patches have ended" : null,
        };
    }

    private static string ExplainWin(Rating best, Rating? withPatches, bool isNewest)
    {
        var why = best.WhyNoPatches switch
        {
            null when isNewest => "it is the newest kernel, and gets live patches",
            null => "it is the newest suitable kernel that gets live patches",
            _ when withPatches is { } other =>
                $"{best.WhyNoPatches}, but it closes {Name(other.Open.Keys.Except(best.Open.Keys))}, and "
                + $"{other.Release} with its live patch does not",
            _ => $"{best.WhyNoPatches}, and no other suitable kernel gets any",
        };
        return best.Open.Count == 0 ? why : $"{why}. Still open, and maybe important: {Name(best.Open.Keys)}";
    }

    private string ExplainLoss(Rating loser, Rating best)
    {
        if (loser.Open.Keys.Except(best.Open.Keys).ToList() is { Count: > 0 } open)
            return $"it would leave {Name(open)} open";
        return loser.WhyNoPatches + (IsNamed(loser.Release) ? "" : ". No advisory says what it fixes");
    }

    private static string Name(IEnumerable<string> cves)
    {
        var all = cves.ToList();
        var more = all.Count > MostNamed ? $" and {all.Count - MostNamed} more" : "";
        return string.Join(", ", all.Take(MostNamed)) + more;
    }

    private sealed class Rating(KernelChoice choice, string release)
    {
        private readonly Lazy<string?> _whyNoPatches = new(() => choice.FindWhyNoPatches(release));

        public string Release => release;

        public Dictionary<string, CveSeverity> Open => field ??= choice.FindOpenAfterUpdate(release);

        public string? WhyNoPatches => _whyNoPatches.Value;

        /// <summary>The higher, the better.</summary>
        public (int, int, bool) Merit =>
            (-Open.Values.Count(severity => severity == CveSeverity.Critical), -Open.Count, WhyNoPatches is null);
    }
}
