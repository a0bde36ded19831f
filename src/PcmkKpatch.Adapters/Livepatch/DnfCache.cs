namespace PcmkKpatch.Livepatch;

/// <summary>
/// What the metadata that dnf has says about kernels, however old it is. Only <see cref="Fill"/> downloads anything.
/// </summary>
internal static class DnfCache
{
    private const string NoCache = "Cache-only enabled but no cache";
    private const string NoMetadata = "it has no metadata of a repository, as after dnf clean";

    // A self-check has five minutes, and must also publish its results if dnf hangs. It stops asking after a failure.
    private static readonly TimeSpan s_deadline = TimeSpan.FromSeconds(45);
    private static readonly TimeSpan s_fillDeadline = TimeSpan.FromMinutes(2);

    /// <summary>The kernels of the same kind as that one, and all live patches.</summary>
    public static KernelOffers ReadOffers(string release)
    {
        var package = new KernelPackage(release);
        var answer = Ask(DnfOutput.KernelQuery(package));
        var kernels = DnfOutput.ParseKernels(answer.Output, package);
        var patches = DnfOutput.ParsePatches(Ask(DnfOutput.PatchQuery).Output);
        // With skip_if_unavailable, dnf goes on without that repository.
        if ((kernels.Count == 0 || patches.Count == 0) && answer.Errors.Contains(NoCache, StringComparison.Ordinal))
            throw new ToolFailedException("dnf", null, NoMetadata);
        DateOnly? today = kernels.Count + patches.Count > 0 ? DateOnly.FromDateTime(DateTime.UtcNow) : null;
        var date = DnfOutput.ParseLastCheck(answer.Errors) ?? today;
        return new KernelOffers([.. kernels.Select(one => one.Kernel).Distinct()], patches, date)
        {
            Repository = kernels.OrderBy(one => one.Kernel.Built).Select(one => one.Repository).LastOrDefault(),
        };
    }

    /// <summary>
    /// The advisories of all kernels of the same kind as that one, and when that repository made its metadata. Their
    /// CVEs are only read if one is about a newer kernel, because dnf then prints those of all packages.
    /// </summary>
    public static (IReadOnlyList<Advisory> All, DateOnly? Made) ReadAdvisories(string release, string? repository)
    {
        var package = new KernelPackage(release);
        string[] query = ["updateinfo", "list", "--all", "--verbose", package.Name];
        var list = Ask(query).Output;
        var advisories = DnfOutput.ParseAdvisories(list, withCves: "", package);
        if (advisories.Any(advisory => KernelRelease.IsNewer(advisory.Kernel, than: release)))
            advisories = DnfOutput.ParseAdvisories(list, Ask([.. query, "--with-cve"]).Output, package);
        return (advisories, DnfOutput.ParseMade(list, repository));
    }

    /// <summary>True if a query has failed for that reason only because dnf has no metadata.</summary>
    public static bool IsEmpty(string? reason) => reason?.EndsWith(NoMetadata, StringComparison.Ordinal) == true;

    /// <summary>Downloads the metadata, as dnf-makecache.timer does.</summary>
    public static void Fill() => Dnf.Ask(["makecache"], s_fillDeadline);

    // This waits for dnf's lock, because a failure would last until the next self-check.
    private static ToolAnswer Ask(IReadOnlyList<string> query)
    {
        try
        {
            return Dnf.Ask([.. query, "--cacheonly", Dnf.WithExcluded], s_deadline);
        }
        catch (ToolFailedException e) when (e.Reason.Contains(NoCache, StringComparison.Ordinal))
        {
            throw new ToolFailedException("dnf", null, NoMetadata);
        }
    }
}
