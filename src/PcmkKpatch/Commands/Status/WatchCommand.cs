using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text;

namespace PcmkKpatch.Commands;

/// <summary>
/// pcmk-kpatch status --watch: the rollout live, until Ctrl-C. On a terminal the screen is drawn again and again.
/// Otherwise every change is one line.
/// </summary>
internal sealed class WatchCommand(Watcher watcher)
{
    /// <summary>Returns the exit code of the last "status".</summary>
    public int Execute()
    {
        using var wake = new AutoResetEvent(false);
        var isStopped = false;
        void Stop(PosixSignalContext context)
        {
            context.Cancel = true;
            Volatile.Write(ref isStopped, true);
            wake.Set();
        }

        using var screen = Screen.Open();
        using var onInterrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
        using var onTerminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
        using var onHangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, Stop);
        void Redraw(PosixSignalContext context) => wake.Set();
        using var onResize = screen is null ? null : PosixSignalRegistration.Create(PosixSignal.SIGWINCH, Redraw);
        using var onContinue = screen is null ? null : PosixSignalRegistration.Create(PosixSignal.SIGCONT, Redraw);
        LiveStatusView? shown = null;
        while (true)
        {
            // Ctrl-C also stops the tools that are running, because they share the terminal. Do not show their errors.
            var now = watcher.Read();
            if (Volatile.Read(ref isStopped))
                break;
            Show(screen, shown, now);
            shown = now;
            var isWoken = wake.WaitOne(watcher.Wait());
            if (Volatile.Read(ref isStopped))
                break;
            if (isWoken && screen is not null)
                Show(screen, shown, now);
        }

        if (shown is not { Problem: null })
            return Exit.NotDone;
        return watcher.ActionRequired ? Exit.ActionRequired : Exit.NothingToDo;
    }

    private static void Show(Screen? screen, LiveStatusView? before, LiveStatusView now)
    {
        if (screen is null)
        {
            var lines = LiveLog.Between(before, now);
            if (lines.Count > 0)
                Posix.WriteToOutput(Encoding.UTF8.GetBytes(string.Concat(lines.Select(line => line + "\n"))));
            return;
        }

        var (width, height) = Screen.Size();
        screen.Draw(LiveScreen.Of(now, width, height, Screen.MayColour));
    }
}

/// <summary>
/// Reads the status again and again, and uses only a small share of one processor, however large the cluster is.
/// Between two complete reads it reads only what is cheap: the states that the nodes publish, and this node's files.
/// </summary>
/// <param name="every">How often to read, if the share allows it.</param>
internal sealed class Watcher(SysKernel kernel, IHost host, TimeSpan every)
{
    // The target is 2 %. The states may use half of it, so that some is left for complete reads.
    private const double Share = 0.016;

    // After so many intervals without a complete read, the published states are read alone.
    private const int IntervalsUntilStates = 3;

    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly PollBudget _completeReads = new(Share, every);
    private readonly PollBudget _stateReads = new(Share / 2, TimeSpan.Zero);
    private TimeSpan _spentOnStates;
    private Situation? _query;
    private KernelView? _kernel;
    private LiveStatusView? _last;
    private TimeSpan _lastCompleteRead;

    public bool ActionRequired { get; private set; }

    /// <summary>How long to wait before the next read.</summary>
    public TimeSpan Wait()
    {
        var untilComplete = _completeReads.TimeToWait(_clock.Elapsed);
        return untilComplete > TimeSpan.Zero && untilComplete <= 2 * every ? untilComplete : every;
    }

    public LiveStatusView Read()
    {
        // The complete read after a failure waits for its time, too. Otherwise a slow cluster would get no rest.
        if (_query is null && _last is { Problem: not null } failed
            && _completeReads.TimeToWait(_clock.Elapsed) > TimeSpan.Zero)
            return failed;
        try
        {
            if (_query is null || _completeReads.TimeToWait(_clock.Elapsed) == TimeSpan.Zero)
                ReadAll();
            else
                ReadChanges();
            return _last = View(_query!);
        }
        catch (Exception e) when (e is ToolFailedException or IOException or UnauthorizedAccessException)
        {
            // The next read may succeed. It is a complete one: what is cheap to read does not show that the cluster
            // answers again.
            _query = null;
            _completeReads.Charge(_clock.Elapsed, ProcessorTime.Spent());
            var last = _last ?? new LiveStatusView { At = DateTimeOffset.UtcNow, Head = [], Nodes = [] };
            return _last = last with { Problem = e.Message };
        }
    }

    private void ReadAll()
    {
        var query = StatusQuery.Begin(host);
        _kernel = kernel.Read();
        _query = query().WithInstalledPatch(kernel, _kernel.Release);
        _lastCompleteRead = _clock.Elapsed;
        _completeReads.Charge(_lastCompleteRead, ProcessorTime.Spent());
    }

    private void ReadChanges()
    {
        var cluster = _query!;
        // What this node says and what the cluster says must be from the same moment. Otherwise a run that has just
        // ended looks like one that was lost.
        var here = StatusQuery.ReadLocal();
        if (CibOnDisk.Read() is { Token: { } token } onDisk)
            cluster = cluster with { Token = token, InOurStandby = onDisk.InOurStandby };
        if (_clock.Elapsed - _lastCompleteRead > IntervalsUntilStates * every
            && _stateReads.TimeToWait(_clock.Elapsed) == TimeSpan.Zero)
            cluster = ReadStates(cluster);
        _query = cluster with { Here = here };
    }

    private Situation ReadStates(Situation seen)
    {
        var before = ProcessorTime.Spent();
        var view = seen.View.WithStates(NodeAttributes.Read(AttributeNames.State))
            .WithStates(NodeAttributes.ReadPrivate(AttributeNames.Progress));
        seen = seen with { View = view, ReportTexts = NodeAttributes.ReadPrivate(AttributeNames.Report) };
        _spentOnStates += ProcessorTime.Spent() - before;
        _stateReads.Charge(_clock.Elapsed, _spentOnStates);
        return seen;
    }

    private LiveStatusView View(Situation query)
    {
        var current = query with { Now = DateTimeOffset.UtcNow };
        var report = StatusCommand.Report(current, _kernel!);
        ActionRequired = report.WhatToDo is not null;
        return new StatusPage(current, report).View();
    }
}
