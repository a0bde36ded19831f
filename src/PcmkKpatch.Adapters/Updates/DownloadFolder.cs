using Mono.Unix.Native;

namespace PcmkKpatch.Updates;

/// <summary>The files of the packages of an update. They stay until its run has ended.</summary>
internal static class DownloadFolder
{
    // Pacemaker stores the CIB on the same file system, and never writes it again after a failure.
    private const long Reserve = 64L << 20;

    private static readonly TimeSpan s_deadline = TimeSpan.FromHours(6);

    /// <summary>rpm expands macros and patterns in the name of a file, so it only has harmless characters.</summary>
    public static string PathOf(InstalledPackage package)
    {
        var name = $"{package.Name}-{package.Version.Split(':')[^1]}.{package.Architecture}.rpm";
        static string Escape(char c) => char.IsAsciiLetterOrDigit(c) || "._+-~^".Contains(c) ? $"{c}" : $"={(int)c:x}";
        return Path.Combine(Paths.Downloads, string.Concat(name.Select(Escape)));
    }

    /// <exception cref="ToolFailedException">There is no room, or one cannot be had or trusted.</exception>
    public static void Download(DnfSession dnf, IReadOnlyList<InstalledPackage> packages, long bytes = 0)
    {
        if (packages.Count == 0)
            return;
        RootOnly.CreateFolder(Paths.Downloads);
        RequireRoom(Paths.Downloads, bytes + Reserve);
        if (dnf.Download(packages.Distinct().ToDictionary(package => package, PathOf), s_deadline) is { } distrust)
            throw new ToolFailedException("the download", null, distrust);
    }

    /// <summary>Downloads each file again that is gone or damaged. If all are there, no repository is asked.</summary>
    public static void Complete(PreparedUpdate prepared)
    {
        var packages = prepared.ListArriving();
        var intact = Rpm.FindIntact([.. packages.Select(PathOf).Where(File.Exists)]);
        if (packages.Where(package => !intact.Contains(PathOf(package))).ToList() is not { Count: > 0 } lost)
            return;
        using var dnf = new DnfSession(DnfView.Current, DnfUpdate.Deadline);
        Download(dnf, lost);
    }

    /// <summary>rpm's own test of the transaction, which includes the room on each file system.</summary>
    /// <exception cref="ToolFailedException">It is impossible.</exception>
    public static IReadOnlyList<PackageChange> Test(PreparedUpdate prepared)
    {
        if (prepared.Changes.Count == 0)
            return [];
        using var dnf = new DnfSession(DnfView.Files, DnfUpdate.Deadline);
        var found = dnf.Resolve(new ResolveQuestion
        {
            Files = [.. prepared.ListArriving().Select(PathOf)],
            Remove = prepared.IsUndo ? prepared.ListRemoved() : [],
        });
        if ((prepared.IsUndo ? found.DescribeProblem() : found.FindObstacle()) is { } problem)
            throw new ToolFailedException("the test of the transaction", null, problem);
        dnf.Test();
        var changes = found.ListChanges();
        RequireRoomToBoot(changes);
        return changes;
    }

    // A scriptlet makes the initramfs, so rpm does not know its size. If an old kernel is removed, that makes room.
    private static void RequireRoomToBoot(IReadOnlyList<PackageChange> changes)
    {
        var kernels = changes.Where(change => change.Name.Split('-') is ["kernel", .. var kind, "core"]
            && !kind.Contains("modules")).ToList();
        if (kernels.Count == 0 || kernels.Exists(kernel => kernel.To is null) || !Directory.Exists("/boot"))
            return;
        // The rescue image has all drivers, and is made only once.
        static long FindLargest(string pattern) => new DirectoryInfo("/boot").GetFiles(pattern)
            .Where(file => !file.Name.Contains("rescue", StringComparison.Ordinal))
            .Select(file => file.Length).DefaultIfEmpty().Max();
        RequireRoom("/boot", FindLargest("initramfs-*") + FindLargest("vmlinuz-*"));
    }

    private static void RequireRoom(string folder, long bytes)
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
}
