using System.Diagnostics;
using System.Runtime.InteropServices;
using Microsoft.Extensions.Logging;

namespace PcmkKpatch.Worker;

/// <summary>pcmk-kpatch run: the lock, the signals and the sleep around <see cref="WorkerCycle"/>.</summary>
internal sealed class WorkerLoop(WorkerCycle cycle, ILogger log)
{
    /// <summary>Runs until done. Returns the exit code: if it is not 0, systemd starts the worker again.</summary>
    public int Execute()
    {
        try
        {
            return Run();
        }
        catch (Exception e) when (!Failures.IsOfToolOrFile(e) && InternalError.Log(e))
        {
            ReportCrash($"the worker keeps crashing: {InternalError.Line(e)}");
            return 1;
        }
    }

    private int Run()
    {
        using var workerLock = TakeLock();
        if (workerLock is null)
        {
            // It may have been killed, but still wait in the kernel. So systemd tries again until it has ended.
            log.AlreadyRunning();
            return 1;
        }

        using var stop = new CancellationTokenSource();
        using var onTerm = PosixSignalRegistration.Create(PosixSignal.SIGTERM, context =>
        {
            context.Cancel = true;
            stop.Cancel();
        });
        Heartbeat.Begin(workerLock);
        File.Delete(Paths.Progress);
        cycle.Begin();
        while (!stop.IsCancellationRequested)
        {
            Heartbeat.Promise(TimeSpan.Zero);
            if (cycle.Advance() is not { } wait)
                return cycle.NeedsRestart ? 1 : 0;
            Heartbeat.Promise(wait);
            Wait(wait, stop.Token.WaitHandle);
        }

        log.Stopping();
        cycle.Stop();
        return cycle.NeedsRestart ? 1 : 0;
    }

    private void Wait(TimeSpan time, WaitHandle stop)
    {
        var (began, poll) = (Stopwatch.GetTimestamp(), WorkerTimes.Default.NewsPoll);
        while (time - Stopwatch.GetElapsedTime(began) is { Ticks: > 0 } left)
        {
            if (stop.WaitOne(left < poll ? left : poll) || cycle.HasNews())
                return;
        }
    }

    private void ReportCrash(string why)
    {
        try
        {
            // This comes first, because the rest may run into the same error.
            ActionRequiredFile.Write(new(why));
            cycle.ReportCrash(why);
        }
        catch (Exception e) when (InternalError.Log(e))
        {
            log.Failed(why);
        }
    }

    // The agent takes the lock for a moment when it checks whether a worker is alive. So try several times.
    private static FileStream? TakeLock()
    {
        Paths.Prepare();
        for (var tries = 0; tries < 20; tries++)
        {
            if (WorkerLock.TryTake() is { } taken)
                return taken;
            Thread.Sleep(100);
        }

        return null;
    }
}
