using Mono.Unix.Native;

namespace PcmkKpatch.Updates;

/// <summary>
/// The packages of the running kernel, such as kernel-core and kernel-modules-extra. A new kernel gets the same ones.
/// </summary>
internal sealed class KernelPackages
{
    // They have the version of a kernel, but only one of each is installed.
    private static readonly string[] s_notOfKernel = ["-tools", "-headers", "-abi", "-doc", "-macros"];

    private readonly IReadOnlyList<InstalledPackage> _installed;
    private readonly List<string> _names;

    // "+rt" in 5.14.0-427.13.1.el9_4.x86_64+rt. Its packages are kernel-rt-core and so on.
    private readonly string _variant;

    public KernelPackages(string running, IReadOnlyList<InstalledPackage> installed)
    {
        _installed = installed;
        _variant = running[running.Split('+')[0].Length..];
        _names =
        [
            .. installed.Where(package => ReleaseOf(package) == running).Select(package => package.Name)
                .Where(name => name == "kernel" || name.StartsWith("kernel-", StringComparison.Ordinal))
                .Where(name => !s_notOfKernel.Any(part => name.Contains(part, StringComparison.Ordinal))),
        ];
    }

    /// <summary>5.14.0-427.13.1.el9_4 for 5.14.0-427.13.1.el9_4.x86_64.</summary>
    public static string VersionOf(string release) => release[..Math.Max(0, release.LastIndexOf('.'))];

    /// <summary>The kernels among these packages that are of the same kind as the running one.</summary>
    public IEnumerable<string> FindReleases(IEnumerable<InstalledPackage> packages) =>
        packages.Where(package => IsCore(package.Name) && _names.Contains(package.Name)).Select(ReleaseOf);

    /// <summary>What dnf must install for that kernel, beside what arrives anyway.</summary>
    public IEnumerable<string> FindMissing(string release, IEnumerable<InstalledPackage> arriving)
    {
        var present = _installed.Concat(arriving).Where(package => ReleaseOf(package) == release);
        return _names.Except(present.Select(package => package.Name)).Select(name => $"{name}-{release.Split('+')[0]}");
    }

    /// <summary>
    /// A scriptlet makes the initramfs, so rpm does not know its size. If an old kernel is removed, that makes room.
    /// </summary>
    /// <exception cref="ToolFailedException">/boot is too full.</exception>
    public static void RequireRoomToBoot(IReadOnlyList<PackageChange> changes)
    {
        var kernels = changes.Where(change => IsCore(change.Name)).ToList();
        if (kernels.Count == 0 || kernels.Exists(kernel => kernel.To is null) || !Directory.Exists("/boot"))
            return;
        // The rescue image has all drivers, and is made only once.
        static long FindLargest(string pattern) => new DirectoryInfo("/boot").GetFiles(pattern)
            .Where(file => !file.Name.Contains("rescue", StringComparison.Ordinal))
            .Select(file => file.Length).DefaultIfEmpty().Max();
        RequireRoom("/boot", FindLargest("initramfs-*") + FindLargest("vmlinuz-*"));
    }

    /// <exception cref="ToolFailedException">The folder has less room.</exception>
    public static void RequireRoom(string folder, long bytes)
    {
        if (Syscall.statvfs(folder, out var stat) != 0)
            throw Posix.Failed(folder);
        var free = stat.f_bfree * stat.f_frsize;
        if (free < (ulong)bytes)
        {
            throw new ToolFailedException(
                folder, null, $"the update needs {(bytes >> 20) + 1} MiB there, but only {free >> 20} MiB are free");
        }
    }

    private static bool IsCore(string name) =>
        name.StartsWith("kernel-", StringComparison.Ordinal) && name.EndsWith("-core", StringComparison.Ordinal)
        && !name.Contains("-modules", StringComparison.Ordinal);

    private string ReleaseOf(InstalledPackage package) => $"{package.Version}.{package.Architecture}{_variant}";
}
