using System.Text;
using Mono.Unix.Native;

namespace PcmkKpatch.Host;

/// <summary>
/// Reads this node's distributed locks from the kernel's own files. /sys/kernel/dlm has a folder for each lockspace,
/// and /proc/self/mountinfo has the mounts. /sys/fs/gfs2 has a folder for each GFS2 file system, named by its lock
/// table (CLUSTER:LOCKSPACE). This starts no process, and costs nearly nothing on a machine without DLM.
/// It can also wake dlm_controld.
/// </summary>
/// <param name="root">The folder that holds sys and proc.</param>
/// <param name="daemonSocket">The abstract socket of dlm_controld: DLMC_SOCK_PATH in its dlm_controld.h.</param>
internal sealed class Lockspaces(string root = "/", string daemonSocket = "dlmc_sock") : ILockspaces
{
    public const string Gfs2 = "gfs2";

    private const string MountInfo = "proc/self/mountinfo";
    private const int LongestMountInfo = 16 * 1024 * 1024;

    public LockspaceView Read()
    {
        var lockspaces = Entries("sys/kernel/dlm");
        if (lockspaces.Count == 0)
            return LockspaceView.None;
        var hasVolumes = lockspaces.Any(name => name.StartsWith(LockspaceView.OfLvm, StringComparison.Ordinal));
        return new LockspaceView
        {
            Lockspaces = lockspaces,
            Mounts = [.. SharedMounts(lockspaces)],
            Volumes = hasVolumes ? [.. Volumes()] : [],
        };
    }

    // A new connection is an event for the daemon's main loop. It needs no request. If the daemon is gone, or does not
    // accept connections, there is nothing to wake.
    public void WakeDaemon()
    {
        const UnixSocketFlags Flags = UnixSocketFlags.SOCK_CLOEXEC | UnixSocketFlags.SOCK_NONBLOCK;
        var socket = Syscall.socket(UnixAddressFamily.AF_UNIX, UnixSocketType.SOCK_STREAM, Flags, 0);
        if (socket < 0)
            return;
        _ = Syscall.connect(socket, new SockaddrUn(daemonSocket, linuxAbstractNamespace: true));
        _ = Syscall.close(socket);
    }

    private IEnumerable<SharedMount> SharedMounts(IReadOnlyCollection<string> lockspaces)
    {
        foreach (var mount in ReadMounts())
        {
            if (mount.Kind == LockspaceView.Ocfs2)
                yield return mount;
            // A GFS2 with lock_nolock, or one that withdrew from its lockspace, has no lockspace. No other node waits
            // for it.
            if (mount.Kind == Gfs2 && LockspaceOf(mount) is var lockspace && lockspaces.Contains(lockspace))
                yield return mount with { Lockspace = lockspace };
        }
    }

    private string LockspaceOf(SharedMount mount)
    {
        const string Tables = $"sys/fs/{Gfs2}";
        var table = Entries(Tables).FirstOrDefault(
            table => SysFile.LineIfThere(At($"{Tables}/{table}/id")) == mount.Number);
        if (table is null)
        {
            var what = $"the file system {mount.Device} on {mount.Point}";
            throw new ToolFailedException($"/{Tables}", null, $"{what} is missing there, so its lockspace is unknown");
        }

        return table[(table.IndexOf(':', StringComparison.Ordinal) + 1)..];
    }

    /// <summary>Everything that is mounted on this node, also what it does not share.</summary>
    public IEnumerable<SharedMount> ReadMounts()
    {
        // proc(5): "36 35 98:0 /mnt1 /mnt2 rw,noatime master:1 - ext3 /dev/root rw,errors=continue". There may be any
        // number of fields before the dash.
        foreach (var line in ReadMountInfo().Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            var words = line.Split(' ');
            var dash = Array.IndexOf(words, "-", startIndex: Math.Min(6, words.Length));
            if (dash < 0 || words.Length < dash + 4)
                throw new ToolFailedException(At(MountInfo), null, $"has an unexpected line: {line}");
            yield return new SharedMount(
                Kind: words[dash + 1],
                Device: MountTable.Unescape(words[dash + 2]),
                Number: words[2],
                Point: MountTable.Unescape(words[4]),
                Lockspace: null);
        }
    }

    private string ReadMountInfo()
    {
        var path = At(MountInfo);
        try
        {
            using var stream = File.OpenRead(path);
            var bytes = new byte[LongestMountInfo];
            var length = stream.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false);
            if (length == bytes.Length)
                throw new ToolFailedException(path, null, $"is longer than {LongestMountInfo / 1024 / 1024} MiB");
            return Encoding.UTF8.GetString(bytes, 0, length);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new ToolFailedException(path, null, e.Message);
        }
    }

    // A multipath device, an encrypted device or a partition may have the name of a volume. Its UUID differs.
    private IEnumerable<string> Volumes() => Entries("sys/block")
        .Select(block => At($"sys/block/{block}/dm"))
        .Where(device => SysFile.LineIfThere($"{device}/uuid")?.StartsWith("LVM-", StringComparison.Ordinal) == true)
        .Select(device => SysFile.LineIfThere($"{device}/name"))
        .OfType<string>();

    // Not only folders: in /sys/block each entry is a link to one.
    private IReadOnlyList<string> Entries(string folder)
    {
        try
        {
            var paths = Directory.GetFileSystemEntries(At(folder));
            return [.. paths.Select(path => Path.GetFileName(path)).Order(StringComparer.Ordinal)];
        }
        // Something that exists but is no folder is an error.
        catch (DirectoryNotFoundException) when (!Path.Exists(At(folder)))
        {
            return [];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new ToolFailedException(At(folder), null, e.Message);
        }
    }

    private string At(string path) => Path.Combine(root, path);
}
