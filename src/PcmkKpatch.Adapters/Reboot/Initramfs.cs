using System.Collections.Concurrent;

namespace PcmkKpatch.Reboot;

/// <summary>The file from which a kernel mounts its root.</summary>
internal static class Initramfs
{
    private static readonly TimeSpan s_unpackDeadline = TimeSpan.FromMinutes(2);

    // To unpack one takes seconds, so each version of a file is read once.
    private static readonly ConcurrentDictionary<(string, DateTime), bool> s_readable = new();

    /// <summary>False if the system's own tool cannot list it: it may be cut off.</summary>
    public static bool IsReadable(string initramfs) =>
        Array.Find(["lsinitrd", "lsinitramfs"], name => Tool.Find(name) is not null) is not { } tool
        || s_readable.GetOrAdd(
            (initramfs, File.GetLastWriteTimeUtc(initramfs)),
            _ => Tool.TryRun(tool, [initramfs], s_unpackDeadline).ExitCode == 0);
}
