using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using Mono.Unix.Native;

namespace PcmkKpatch.Host;

/// <summary>
/// System calls that .NET does not offer. A failure is a <see cref="ToolFailedException"/> that names the file.
/// </summary>
internal static partial class Posix
{
    /// <summary>The descriptor of standard output.</summary>
    public const int StandardOutput = 1;

    // flock(2)
    private const int Exclusive = 2;
    private const int WithoutWaiting = 4;

    public static bool IsRoot => Syscall.geteuid() == 0;

    public static bool IsWritable(string folder) => Syscall.access(folder, AccessModes.W_OK) == 0;

    /// <summary>Opens a file, but never through a link.</summary>
    public static int Open(string path, OpenFlags flags, UnixFileMode mode = Files.ForRoot)
    {
        var fd = Syscall.open(path, flags | OpenFlags.O_CLOEXEC | OpenFlags.O_NOFOLLOW, (FilePermissions)mode);
        return fd >= 0 ? fd : throw Failed(path);
    }

    /// <summary>Locks an open file until it is closed. Mono.Unix has no flock().</summary>
    /// <returns>False if it is locked already.</returns>
    public static bool TryLock(SafeFileHandle file) => ChangeLock(file, Exclusive | WithoutWaiting) == 0;

    /// <summary>Writes all bytes at that offset.</summary>
    public static unsafe void WriteAt(int fd, string path, long offset, ReadOnlySpan<byte> bytes)
    {
        fixed (byte* start = bytes)
        {
            for (var done = 0; done < bytes.Length;)
            {
                var written = Syscall.pwrite(fd, start + done, (ulong)(bytes.Length - done), offset + done);
                if (written > 0)
                    done += (int)written;
                else if (written == 0)
                    throw Failed(path, Errno.EIO);
                else if (Stdlib.GetLastError() is var errno and not Errno.EINTR)
                    throw Failed(path, errno);
            }
        }
    }

    /// <summary>
    /// Writes all bytes to standard output. .NET's own stream ignores that nobody reads them any more, and a live view
    /// would then run forever.
    /// </summary>
    /// <exception cref="IOException">Nobody reads standard output.</exception>
    public static unsafe void WriteToOutput(ReadOnlySpan<byte> bytes)
    {
        fixed (byte* start = bytes)
        {
            for (var done = 0; done < bytes.Length;)
            {
                var written = Syscall.write(StandardOutput, start + done, (ulong)(bytes.Length - done));
                if (written > 0)
                    done += (int)written;
                else if (written == 0 || Stdlib.GetLastError() != Errno.EINTR)
                    throw new IOException("standard output cannot be written");
            }
        }
    }

    /// <summary>Waits until the content of the file is on the disk.</summary>
    public static void Sync(int fd, string path)
    {
        if (Syscall.fsync(fd) != 0)
            throw Failed(path);
    }

    /// <summary>Waits until the file's entry in its folder is on the disk.</summary>
    public static void SyncFolder(string path)
    {
        var folder = Path.GetDirectoryName(path)!;
        var fd = Syscall.open(folder, OpenFlags.O_RDONLY | OpenFlags.O_DIRECTORY | OpenFlags.O_CLOEXEC);
        if (fd < 0)
            throw Failed(folder);
        try
        {
            Sync(fd, folder);
        }
        finally
        {
            _ = Syscall.close(fd);
        }
    }

    /// <summary>The error of the last system call.</summary>
    public static ToolFailedException Failed(string path) => Failed(path, Stdlib.GetLastError());

    /// <summary>The same for an error that is known.</summary>
    public static ToolFailedException Failed(string path, Errno errno) => new(path, null, Stdlib.strerror(errno));

    [LibraryImport("libc", EntryPoint = "flock")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int ChangeLock(SafeFileHandle file, int operation);
}
