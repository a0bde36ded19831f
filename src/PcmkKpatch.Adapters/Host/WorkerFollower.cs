namespace PcmkKpatch.Host;

/// <summary>Shows the worker's messages until it is done. The worker continues if this ends earlier.</summary>
internal static class WorkerFollower
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan s_spare = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Returns true when a run has ended or no worker is running, and false shortly before the operation times out. It
    /// does not wait for the next worker, which the next monitor may start a second later.
    /// </summary>
    /// <param name="since">The time before the worker was started. Wait for a run that ends later.</param>
    /// <param name="timeout">How long the operation may still take; null for no limit.</param>
    /// <param name="isOver">Called repeatedly. Returns true if there is another reason to end.</param>
    /// <param name="to">Receives the lines.</param>
    /// <param name="shown">The result of <see cref="SkipPast"/>, or 0 to show all that the worker has said.</param>
    public static bool UntilDone(
        DateTimeOffset since, TimeSpan? timeout, Func<bool> isOver, TextWriter to, long shown = 0)
    {
        var runs = new EndedRuns();
        var end = timeout is { } limit ? ThisHost.Now().Uptime + limit - s_spare : TimeSpan.MaxValue;
        var idleSince = (TimeSpan?)null;
        while (true)
        {
            shown = Show(shown, to);
            var now = ThisHost.Now().Uptime;
            // systemd may be about to restart a worker that has just ended.
            idleSince = WorkerLock.IsHeld() ? null : idleSince ?? now;
            var isIdle = now - idleSince > s_spare && !File.Exists(Paths.Journal);
            if (isOver() || isIdle || HasEnded(runs.Last(), since))
                break;
            if (now > end)
            {
                to.WriteLine("the timeout of this operation is over. The run continues: pcmk-kpatch status");
                return false;
            }

            Thread.Sleep(s_pause);
        }

        // The worker reports how the run ended just after its end.
        Thread.Sleep(s_pause);
        Show(shown, to);
        return true;
    }

    /// <summary>Where the messages of a running worker end now.</summary>
    public static long SkipPast() => WorkerLock.IsHeld() ? Show(0, TextWriter.Null) : 0;

    // Another run follows a deferred one.
    private static bool HasEnded(Run? last, DateTimeOffset since) =>
        last?.Ended >= since && last.Verdict != Verdict.Deferred;

    private static long Show(long from, TextWriter to)
    {
        try
        {
            const FileShare WithAll = FileShare.ReadWrite | FileShare.Delete;
            using var file = new FileStream(Paths.Progress, FileMode.Open, FileAccess.Read, WithAll);
            if (file.Length < from)
                from = 0;
            file.Seek(from, SeekOrigin.Begin);
            using var reader = new StreamReader(file);
            if (reader.ReadToEnd() is { Length: > 0 } lines)
                to.Write(ProgramOutputFile.ShowByHand(lines));
            to.Flush();
            return file.Position;
        }
        catch (FileNotFoundException)
        {
            return 0;
        }
    }
}
