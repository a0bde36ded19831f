using System.Globalization;
using System.Text;

namespace PcmkKpatch.Host;

/// <summary>
/// The worker's heartbeat, which can be checked without contacting the worker. The worker says by when it will give the
/// next one. That time is the modification time of its lock file, counted from the boot, so changing the clock cannot
/// make a worker look late.
/// </summary>
internal static class Heartbeat
{
    // How long the worker may be busy without starting a tool: it copies a module to a slow disk, or looks at all
    // tasks.
    private static readonly TimeSpan s_withoutTool = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan s_untilSecondCheck = TimeSpan.FromMilliseconds(500);

    // Only the thread that takes the steps of the run promises heartbeats. When a tool ends in another thread, this one
    // may still wait for a slower one.
    [ThreadStatic]
    private static bool s_isWorker;

    /// <summary>From now on, this thread is the worker.</summary>
    public static void Begin(FileStream workerLock)
    {
        s_isWorker = true;
        try
        {
            workerLock.SetLength(0);
            workerLock.Write(Encoding.ASCII.GetBytes($"{Environment.ProcessId}\n"));
        }
        catch (IOException)
        {
            // /run may be full. The process id only helps administrators.
        }

        Promise(TimeSpan.Zero);
    }

    /// <summary>
    /// Promises the next heartbeat for soon after that time. Does nothing in any thread except the worker.
    /// </summary>
    public static void Promise(TimeSpan busy)
    {
        if (!s_isWorker)
            return;
        try
        {
            File.SetLastWriteTimeUtc(Paths.Lock, DateTime.UnixEpoch + ThisHost.Now().Uptime + busy + s_withoutTool);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The worker then looks late. That is correct, because /run does not work.
        }
    }

    /// <summary>Finds a worker that is alive but makes no progress. Returns null if there is none.</summary>
    public static StuckWorker? FindStuckWorker()
    {
        if (Overdue() is null)
            return null;
        // A new worker has the lock for a moment before it replaces the heartbeat of the worker before it.
        Thread.Sleep(s_untilSecondCheck);
        if (Overdue() is not { } overdue || !WorkerLock.IsHeld())
            return null;
        var process = ReadProcess();
        return new StuckWorker(overdue, process, process is { } id ? TaskStates.ReadState($"/proc/{id}") : null);
    }

    private static TimeSpan? Overdue()
    {
        var late = ThisHost.Now().Uptime - (File.GetLastWriteTimeUtc(Paths.Lock) - DateTime.UnixEpoch);
        // If there is no file, .NET returns the year 1601.
        return late > TimeSpan.Zero && File.Exists(Paths.Lock) ? late : null;
    }

    private static int? ReadProcess()
    {
        var text = Fact.Try(() => Files.ReadSmall(Paths.Lock)).OrNull();
        return int.TryParse(text, NumberStyles.AllowTrailingWhite, CultureInfo.InvariantCulture, out var id)
            ? id : null;
    }
}
