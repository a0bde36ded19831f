namespace PcmkKpatch.Reboot;

/// <summary>Reads what the answer about a reboot of this node, and the kernel of an update, follow from.</summary>
internal static class RebootReader
{
    private const string NotRead = "it was not read";
    // A self-check has five minutes, and must also publish its results if dnf hangs.
    private static readonly TimeSpan s_deadline = TimeSpan.FromSeconds(45);

    /// <summary>The metadata that dnf has. Null without dnf. Debian can have dnf, but not for its kernels.</summary>
    /// <param name="release">The running kernel.</param>
    /// <param name="askMore">Gets dnf afterwards, because it takes seconds to start.</param>
    public static DnfKernels? ReadCache(string release, Action<DnfSession>? askMore = null)
    {
        if (Tool.Find("dnf") is null || !PackageList.IsFromRpm(release))
            return null;
        using var dnf = new DnfSession(DnfView.Cached, s_deadline);
        var kernels = dnf.ListKernels(release);
        if (kernels.Offers is { Kernels: [] } or { Patches: [] } && kernels.Unavailable.Count > 0)
            throw DnfSession.NoMetadata();
        askMore?.Invoke(dnf);
        return kernels;
    }

    /// <param name="running">The running kernel.</param>
    /// <param name="offers">dnf's metadata.</param>
    /// <param name="isPatchDue">A newer live patch must be loaded.</param>
    public static RebootView Read(KernelView running, Fact<KernelOffers?> offers, bool isPatchDue)
    {
        static Fact<T> ReadIf<T>(bool isNeeded, Func<T> read) =>
            isNeeded ? Fact.Try(read) : Fact.Unknown<T>(NotRead);
        var release = running.Release;
        var newer = Fact.Try(() => KernelUpdateChecks.FindNewer(release, InstalledKernels.Read()));
        var named = (offers.OrNull()?.Advisories ?? []).Select(advisory => advisory.Kernel).ToList();
        var installed = newer.OrNull();
        var hasFixes = installed is not null || KernelUpdateChecks.FindNewer(release, named) is not null;
        var isCurrent = offers.OrNull()?.IsCurrent(DateOnly.FromDateTime(DateTime.UtcNow)) == true;
        var needsChangelog = installed is not null && !(isCurrent && named.Contains(installed));
        return new RebootView
        {
            Running = running,
            Newer = newer,
            Offers = offers,
            OfRunning = ReadIf(hasFixes, () => Changelogs.ReadKernel(release)),
            OfNewer = ReadIf(needsChangelog, () => Changelogs.ReadKernel(installed!)),
            OfPatches = Fact.Try(() => Changelogs.ReadPatches(running)),
            IsPatchDue = isPatchDue,
            EndOfLife = SupportFile.ReadEndOfLife(),
            Severities = SupportFile.ReadSeverities(),
        };
    }
}
