namespace PcmkKpatch.Livepatch;

/// <summary>Reads what the answer about a reboot of this node follows from.</summary>
internal static class RebootReader
{
    private const string NotRead = "it was not read";

    /// <summary>dnf's metadata. Null without dnf. Debian can have dnf, but not for its kernels.</summary>
    public static KernelOffers? ReadOffers(string release) =>
        Tool.Find("dnf") is not null && PackageList.IsFromRpm(release) ? DnfCache.ReadOffers(release) : null;

    /// <param name="running">The running kernel.</param>
    /// <param name="offers">What <see cref="ReadOffers"/> returned.</param>
    /// <param name="isPatchDue">A newer live patch must be loaded.</param>
    public static RebootView Read(KernelView running, Fact<KernelOffers?> offers, bool isPatchDue)
    {
        static Fact<T> ReadIf<T>(bool isNeeded, Func<T> read) =>
            isNeeded ? FactReader.Try(read) : Fact.Unknown<T>(NotRead);
        var release = running.Release;
        var newer = FactReader.Try(() => KernelUpdateChecks.FindNewer(release, InstalledKernels.Read()));
        var advisories = ReadIf(offers.OrNull()?.Date is not null, () =>
        {
            var metadata = offers.OrNull()!;
            var (all, made) = DnfCache.ReadAdvisories(release, metadata.Repository);
            // A frozen copy of a repository stays old, however often dnf asks it.
            if (made < metadata.Date)
                offers = Fact.Known<KernelOffers?>(metadata with { Date = made });
            return all;
        });
        var named = (advisories.OrNull() ?? []).Select(advisory => advisory.Kernel).ToList();
        var installed = newer.OrNull();
        var hasFixes = installed is not null || KernelUpdateChecks.FindNewer(release, named) is not null;
        var isCurrent = offers.OrNull()?.IsCurrent(DateOnly.FromDateTime(DateTime.UtcNow)) == true;
        var needsChangelog = installed is not null && !(isCurrent && named.Contains(installed));
        return new RebootView
        {
            Running = running,
            Newer = newer,
            Offers = offers,
            Advisories = advisories,
            OfRunning = ReadIf(hasFixes, () => Changelogs.ReadKernel(release)),
            OfNewer = ReadIf(needsChangelog, () => Changelogs.ReadKernel(installed!)),
            OfPatches = ReadIf(hasFixes, () => Changelogs.ReadPatches(running)),
            IsPatchDue = isPatchDue,
            EndOfLife = SupportFile.ReadEndOfLife(),
            Severities = SupportFile.ReadSeverities(),
        };
    }
}
