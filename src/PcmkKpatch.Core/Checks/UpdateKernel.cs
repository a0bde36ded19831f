namespace PcmkKpatch.Core.Checks;

/// <summary>The kernel that all nodes run after an update.</summary>
/// <param name="Release">Its release.</param>
/// <param name="HasPatches">The repositories have a package with live patches for it.</param>
/// <param name="LeftOut">The newest kernel, if it is another one. It has no live patches.</param>
public sealed record UpdateKernel(string Release, bool HasPatches, string? LeftOut)
{
    /// <summary>
    /// Red Hat makes live patches for about one kernel in a quarter. So this is the newest one that has them, or the
    /// newest one if none has. It may be older than the running one, but not of an older minor release, because the
    /// patches for that have usually ended.
    /// </summary>
    /// <param name="running">The release of the running kernel.</param>
    /// <param name="available">The kernels that are installed, or can be.</param>
    /// <param name="withPatches">The kernels for which there are live patches.</param>
    public static UpdateKernel Choose(string running, IEnumerable<string> available, IEnumerable<string> withPatches)
    {
        bool MayRun(string release) => release == running || KernelRelease.IsNewer(release, than: running)
            || (KernelRelease.IsNewer(running, than: release)
                && FindMinorRelease(release) == FindMinorRelease(running));
        var candidates = available.Append(running).Where(MayRun).ToList();
        var newest = FindNewest(candidates)!;
        return FindNewest(candidates.Intersect(withPatches)) is { } patched
            ? new(patched, HasPatches: true, LeftOut: patched == newest ? null : newest)
            : new(newest, HasPatches: false, LeftOut: null);
    }

    public string Describe(string running)
    {
        var which = this switch
        {
            { HasPatches: false } => "no repository has live patches for it, or for another kernel that could run",
            { LeftOut: null } => "it is the newest kernel, and has live patches",
            _ => $"it is the newest kernel with live patches; {LeftOut} has none",
        };
        var change = Release == running ? "as now" : $"instead of {running}";
        return $"{Release}, {change}: {which}";
    }

    private static string? FindNewest(IEnumerable<string> releases) => releases.Aggregate(
        (string?)null, (newest, next) => newest is null || KernelRelease.IsNewer(next, than: newest) ? next : newest);

    // "el9_4" in 5.14.0-427.13.1.el9_4.x86_64.
    private static string? FindMinorRelease(string release) =>
        Array.Find(release.Split('.'), part => part.StartsWith("el", StringComparison.Ordinal));
}
