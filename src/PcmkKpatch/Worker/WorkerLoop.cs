using System.Diagnostics;
using System.Runtime.InteropServices;
using Microsoft.Extensions.Logging;

namespace PcmkKpatch.Worker;

/// <summary>pcmk-kpatch run: takes one step of the run after another until there is nothing left to do.</summary>
internal sealed class WorkerLoop
{
    private const int FailuresUntilNotice = 6;
    private static readonly TimeSpan s_longestPause = TimeSpan.FromSeconds(15);

    // How long, and after which pause, to try again to publish the last step.
    private static readonly TimeSpan s_longestTryToPublish = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_pauseToPublish = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan s_tokenPoll = TimeSpan.FromMilliseconds(250);

    // After a shorter wait, the run continues before you could see why it waits.
    private static readonly TimeSpan s_shortestVisible = TimeSpan.FromMilliseconds(250);

    private readonly NodePorts _ports;
    private readonly Func<PacemakerForecast> _beginForecast;
    private readonly ILogger _log;
    private readonly WorkerReporter _reporter;
    private DateTime _lastStart;
    private int _failures;
    private StepResult? _unpublished;
    private bool _historyPublished;
    private bool _isTrialExpected;
    private bool _isFailurePublished;
    private string? _publishedProgress;
    private Task<string?>? _earlierProgress;

    public WorkerLoop(NodePorts ports, Func<PacemakerForecast> beginForecast, ProbationStore probation, ILogger log)
    {
        _ports = ports;
        _beginForecast = beginForecast;
        _log = log;
        _reporter = new WorkerReporter(ports.Host, probation, log);
    }

    /// <summary>Runs until done. Returns the exit code: if it is not 0, systemd starts the worker again.</summary>
    public int Execute()
    {
        try
        {
            return Run();
        }
        catch (Exception e) when (!IsToolFailure(e) && InternalError.Log(e))
        {
            _reporter.ReportInternalError(e);
            return 1;
        }
    }

    private int Run()
    {
        using var workerLock = TakeLock();
        if (workerLock is null)
        {
            // It may have been killed, but still wait in the kernel. So systemd tries again until it has ended.
            _log.AlreadyRunning();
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
        // You may have allowed a patch on another node since.
        Try(() => CibQuarantines.Update(_ports.Host));
        Try(ReportPatchNotRestored);

        while (!stop.IsCancellationRequested)
        {
            // The last step failed, and the new program may have the fix. systemd starts it, also on a drained node.
            if (_failures > 0 && IsReplaced())
            {
                _log.Replaced();
                return 1;
            }

            Heartbeat.Promise(TimeSpan.Zero);
            var before = CibOnDisk.Read();
            if (Step() is not { } wait)
            {
                PublishAfterTheEnd(stop.Token.WaitHandle);
                if (!_isTrialExpected && !IsNeededAgain())
                    return 0;
                continue;
            }

            Heartbeat.Promise(wait);
            Wait(wait, before, stop.Token.WaitHandle);
        }

        _log.Stopping();
        NoteShutdown();
        return FactReader.Try(EndBySignal).IsKnown(out var exitCode, out _) ? exitCode : 1;
    }

    // Ends early if the token changes, if you request a rehearsal, after a debug-start, or if the agent is stopped. All
    // of that is in files on this node, so reading it starts no process.
    private void Wait(TimeSpan time, CibOnDisk.RolloutState before, WaitHandle stop)
    {
        var began = Stopwatch.GetTimestamp();
        while (time - Stopwatch.GetElapsedTime(began) is { Ticks: > 0 } left)
        {
            var isStopped = stop.WaitOne(left < s_tokenPoll ? left : s_tokenPoll);
            var now = CibOnDisk.Read();
            if (isStopped || now.Token != before.Token || now.Rehearsal != before.Rehearsal
                || ReadLastStart() != _lastStart)
                return;
        }
    }

    private void ReportPatchNotRestored()
    {
        var keeper = new PatchKeeper(_ports);
        if (keeper.FindFailure(_ports.Host.NameOfNode) is not { } failure)
            return;
        _reporter.Announce(failure);
        keeper.ForgetFailure();
    }

    // If this fails, the next boot takes the shutdown for a crash.
    private void NoteShutdown() => Attempt.Run(() =>
    {
        if (SystemdUnits.IsShuttingDown())
            new RolloutWorker(_ports, ThisHost.Now).NoteShutdown();
    });

    // Returns the exit code. After a plain kill, the run must continue, because the node may be in standby. systemd
    // only restarts a worker that fails. It never restarts one that it stops itself: on your request, for a shutdown,
    // or before the package is removed.
    private int EndBySignal()
    {
        if (_ports.Journal.Read() is { Damaged: null, Run: null or { Phase: Phase.Acquire } })
            return 0;
        var job = SystemdUnits.ReadJob(WorkerUnit.Name);
        if (job == "stop" && IsLeftAlone())
            _reporter.ReportStop();
        return job is null ? 1 : 0;
    }

    // Nothing starts the next worker. The agent would, but the standby has stopped it, or you have started it by hand.
    // If the cluster is stopped here, or the node shuts down, the next start of the cluster also starts the worker.
    private bool IsLeftAlone() => (_ports.Host.IsDebugStart || _ports.Host.ReadPolicy() is null)
        && SystemdUnits.MayClusterRun() && !SystemdUnits.IsShuttingDown();

    // Takes one step. Returns how long to wait before the next one, or null if this was the last.
    private TimeSpan? Step()
    {
        try
        {
            var began = Environment.TickCount64;
            _lastStart = ReadLastStart();
            _isTrialExpected = false;
            var isByHand = _ports.Host.IsDebugStart;
            var step = Tick();
            _failures = 0;
            // You typed debug-start during this step. It would fail with a reason that may not apply to it.
            if (step is { ActionRequired: true, Run.Phase: Phase.Acquire } && ReadLastStart() != _lastStart)
                return TimeSpan.Zero;
            if (isByHand && step.EndsDebugStart)
            {
                WorkerUnit.NoteStartedBy(WorkerUnit.ByTheCluster);
                _lastStart = ReadLastStart();
            }

            Report(step);
            // It would run the next patch with the old program. The agent starts the next worker.
            if (step.Run is { Phase: Phase.Acquire } && IsReplaced())
            {
                _log.Replaced();
                return null;
            }

            _isTrialExpected = step.IsTrialExpected;
            return step.After is { } wait ? WaitLongerIfSlow(wait, Environment.TickCount64 - began) : null;
        }
        catch (Exception e) when (IsToolFailure(e))
        {
            if (IsWaitingWithoutCluster())
                return null;
            // Take the same step again, a little later each time. NodeRun.EndIfOverdue ends the phase if this takes too
            // long.
            var pause = TimeSpan.FromSeconds(Math.Min(s_longestPause.TotalSeconds, Math.Pow(2, _failures++)));
            var isReported = _failures >= FailuresUntilNotice;
            _reporter.ReportFailure(e, pause, notify: isReported);
            var failure = e as ToolFailedException ?? new ToolFailedException("a file", null, e.Message);
            Try(() => PublishFailure(failure, isReported));
            return pause;
        }
    }

    // All checks of a step share one forecast. The next step sees the cluster as it is then.
    private StepResult Tick()
    {
        using var forecast = _beginForecast();
        return new RolloutWorker(_ports with { Forecast = forecast }, ThisHost.Now).Tick();
    }

    // The package was upgraded.
    private static bool IsReplaced() =>
        new FileInfo("/proc/self/exe").LinkTarget?.EndsWith(" (deleted)", StringComparison.Ordinal) == true;

    // You stopped the cluster on this node while the worker waited for its turn. The agent starts the next worker.
    private bool IsWaitingWithoutCluster() => FactReader.IsTrue(
        () => _ports.Journal.Read().Run is { Phase: Phase.Acquire } && !SystemdUnits.MayClusterRun());

    private static bool IsToolFailure(Exception e) =>
        e is ToolFailedException or IOException or UnauthorizedAccessException;

    // On a slow node a step may take longer than the wait. Then wait as long as it took, to leave time for others. But
    // at most twice as long as planned, because the step itself may only have waited: a DC that was just told of a
    // change answers after a second.
    private static TimeSpan WaitLongerIfSlow(TimeSpan wait, long milliseconds)
    {
        var took = TimeSpan.FromMilliseconds(milliseconds);
        return took <= wait ? wait : TimeSpan.FromTicks(Math.Min(took.Ticks, 2 * wait.Ticks));
    }

    private void Report(StepResult step)
    {
        var notices = _reporter.Report(step);
        // The history comes first. A node that sees that this one is patched must also find its run.
        Try(() => PublishRecords(step));
        Try(() => PublishState(step));
        Try(() => PublishProgress(step));
        _reporter.Notify(notices);
    }

    // The cluster is busy when it has just started the agent, and the other nodes do not know this one yet. After a
    // minute, the agent's monitor publishes the state. And systemd may have been too slow for the last notices.
    private void PublishAfterTheEnd(WaitHandle stop)
    {
        var began = Stopwatch.GetTimestamp();
        while (Stopwatch.GetElapsedTime(began) < s_longestTryToPublish)
        {
            var isNotified = _reporter.SendUnsent();
            if ((_unpublished is null && isNotified) || stop.WaitOne(s_pauseToPublish))
                return;
            Heartbeat.Promise(s_pauseToPublish);
            if (_unpublished is { } step)
                Try(() => PublishState(step));
        }
    }

    // While this worker was publishing, the agent did not start another one. Our standby may have come back since
    // then, or you have tried the agent by hand.
    private bool IsNeededAgain() =>
        FactReader.IsTrue(() => ReadLastStart() != _lastStart || _ports.Cluster.ReadStandby().IsOurs);

    private static DateTime ReadLastStart() => File.GetLastWriteTimeUtc(Paths.StartedBy);

    private void Try(Action publish)
    {
        try
        {
            publish();
        }
        catch (Exception e) when (IsToolFailure(e))
        {
            _log.NotPublished(e.Message);
        }
    }

    // Never during a run, because Pacemaker checks everything again after each change of its configuration. If this
    // fails, the next step or worker publishes them.
    private void PublishRecords(StepResult step)
    {
        var isOver = step.After is null;
        if (!isOver && step.Run is { Phase: not Phase.Acquire })
            return;
        CibQuarantines.Update(_ports.Host);
        var hasNewRun = isOver && step.Run is not null;
        if (_historyPublished && !hasNewRun)
            return;
        CibHistory.Publish(_ports.Host.Node);
        _historyPublished = true;
    }

    // Other nodes wait until this one has published something. In a run, they would show its last progress forever.
    private void PublishFailure(ToolFailedException failure, bool isReported)
    {
        if (_ports.Journal.Read().Run is { Phase: not Phase.Acquire } run)
        {
            _earlierProgress?.Await();
            _publishedProgress = null;
            _isFailurePublished = true;
            var progress = NodeState.OfFailure(run, failure, isReported);
            NodeAttributes.PublishPrivately(AttributeNames.Progress, progress.ToAttribute());
        }
        else if (_ports.Host.ReadPolicy() is not null)
        {
            PublishAllIfIdle(NodeState.OfFailure(failure, isReported));
        }
    }

    // Each change delays the services that are moving. So a run only publishes its phases, and those at the right
    // moments. Everything else waits until the cluster is idle.
    private void PublishState(StepResult step)
    {
        // If this fails, it is not tried again.
        _unpublished = null;
        var isInRun = step.Run is { Phase: not Phase.Acquire };
        if (step.State is not { } state || (!isInRun && _ports.Host.ReadPolicy() is null))
            return;
        try
        {
            if (step.MayPublishAll && !PublishAllIfIdle(state))
                _unpublished = step;
        }
        finally
        {
            // Other nodes wait for it.
            if (isInRun)
                NodePublisher.Publish(state);
        }
    }

    private bool PublishAllIfIdle(NodeState state)
    {
        var rehearsed = _ports.Journal.ReadRehearsals();
        // If there are several, publish the one that was asked for: other nodes wait for it. An old configuration may
        // have brought that request back.
        var request = rehearsed.Count > 1 ? _ports.Rehearsals.Read() : null;
        var outcome = RehearsalOutcome.TextToPublish(rehearsed, request);
        return NodePublisher.Publish(_ports.Kernel.Read(), outcome, state, onlyIfIdle: true);
    }

    // Publishes only what lasts long enough to be seen.
    private void PublishProgress(StepResult step)
    {
        var isNewPhase = step.Run?.Phase != step.PreviousRun?.Phase;
        var mayTakeLong = isNewPhase && step.Run is { Phase: Phase.Gate or Phase.Install or Phase.Load }
            or { Phase: Phase.Confirm, Policy.HealthCheck: not null };
        var progress = step.Progress?.ToString() ?? "";
        if ((step.After < s_shortestVisible && !mayTakeLong && !_isFailurePublished) || progress == _publishedProgress)
            return;
        void Publish() => NodeAttributes.PublishPrivately(AttributeNames.Progress, progress);
        // An older text must not arrive later.
        _earlierProgress?.Await();
        // The next step begins at once, and does not wait for attrd. If this fails, status only lacks a detail.
        if (mayTakeLong)
            _earlierProgress = BackgroundQuery.Start(() => Attempt.Run(Publish));
        else
            Publish();
        (_publishedProgress, _isFailurePublished) = (progress, false);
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
