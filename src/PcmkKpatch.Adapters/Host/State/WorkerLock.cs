namespace PcmkKpatch.Host;

/// <summary>Makes sure that a node has only one worker. The lock (flock) ends with the process that holds it.</summary>
internal static class WorkerLock
{
    /// <summary>Takes the lock. Keep it open.</summary>
    /// <returns>Null if another worker has the lock.</returns>
    public static FileStream? TryTake()
    {
        try
        {
            var file = new FileStream(Paths.Lock, new FileStreamOptions
            {
                Mode = FileMode.OpenOrCreate,
                Access = FileAccess.ReadWrite,
                BufferSize = 0,
                UnixCreateMode = Files.ForRoot,
            });
            if (Posix.TryLock(file.SafeFileHandle))
                return file;
            file.Dispose();
            return null;
        }
        catch (IOException e) when (e is not (FileNotFoundException or DirectoryNotFoundException))
        {
            // /run may be read-only. Then there may be another worker.
            return null;
        }
    }

    /// <summary>Checks whether a worker is alive.</summary>
    public static bool IsHeld()
    {
        if (!File.Exists(Paths.Lock))
            return false;
        using var probe = TryTake();
        return probe is null;
    }
}
