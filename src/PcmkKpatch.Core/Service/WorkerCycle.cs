namespace PcmkKpatch.Core.Service;

/// <summary>
/// One worker process: step, publish, try again, or end. Its caller owns the lock, the signals and the sleep. What the
/// run needs is in the journal, so a worker that was killed only forgets what it has already said.
/// </summary>
public sealed class WorkerCycle(NodePorts ports, WorkerPorts worker, WorkerTimes times)
{
    // With the growing pauses, this is after about a minute.
    private const int FailuresUntilNotice = 6;

    private readonly IWorkerProcess _process = worker.Process;
    private readonly WorkerNotices _notices = new(ports, worker, times);
    private readonly WorkerPublishing _publishing = new(ports, worker);
    private readonly QuorumWatch _quorum = new(ports, worker.Process);
    private readonly OutageWatch _outages = new(ports, worker.Process, worker.Notifier.Sent);
    private StoredCib? _cibBeforeStep;
    private long _lastStart;
    private string? _startedByHand;
    private int _failures;
    private bool _isTrialExpected;
    private TimeSpan? _doneSince;

    /// <summary>The process has ended, and systemd must start another one.</summary>
    public bool NeedsRestart { get; private set; }

    /// <summary>Comes before the first step.</summary>
    public void Begin()
    {
        // You may have allowed a patch on another node since.
        _publishing.PublishQuarantines();
        if (Attempt.Run(ReportPatchNotRestored) is { } failure)
            worker.Log.NotPublished(failure);
        // At boot, the cluster may not run yet. Then the agent's start brings another worker.
        _ = Attempt.Run(() => new Halts(ports.Halts).PublishAgain(ports.Journal.ReadLast()));
    }

    /// <returns>How long to wait before the next call. Null if the process ends.</returns>
    public TimeSpan? Advance()
    {
        if (_doneSince is { } since)
        {
            _publishing.PublishAgain();
            return Finish(since);
        }

        // The last step failed, and the new program may have the fix. systemd starts it, also on a drained node.
        if (_failures > 0 && _process.IsReplaced)
        {
            worker.Log.Replaced();
            NeedsRestart = true;
            return null;
        }

        _cibBeforeStep = _process.ReadCib();
        return TryStep() ?? Finish(_process.Now.Uptime);
    }

    /// <summary>
    /// A wait ends early if the token or one of your requests changes, after a debug-start, or if the agent is
    /// stopped. All of that is in files on this node, so this starts no process.
    /// </summary>
    public bool HasNews()
    {
        if (_doneSince is not null)
            return false;
        var (before, now) = (_cibBeforeStep!, _process.ReadCib());
        return now.Token != before.Token || now.Rehearsal != before.Rehearsal || now.Update != before.Update
            || _process.LastStart != _lastStart;
    }

    /// <summary>
    /// The process got SIGTERM. After a plain kill, the run must continue, because the node may be in standby. systemd
    /// never restarts a worker that it stops itself: on your request, for a shutdown, or before the package is removed.
    /// </summary>
    public void Stop()
    {
        // If this fails, the next boot takes the shutdown for a crash.
        if (Fact.IsTrue(_process.IsShuttingDown))
            _ = Attempt.Run(_process.NoteShutdown);
        NeedsRestart = !Fact.IsTrue(MayStayStopped);
    }

    /// <summary>An error in this program ends the process, and systemd starts it again and again.</summary>
    public void ReportCrash(string why)
    {
        var node = _process.NameOfNode;
        var whatToDo = $"if {node} is in standby and journalctl -k -b shows no kernel error, return it to service: "
            + $"pcs node unstandby {node.AsWord()}";
        _notices.RequireAction(Event.ActionRequired, new RequiredAction(why, whatToDo));
    }

    // Returns how long to wait before the next step, or null if this was the last.
    private TimeSpan? TryStep()
    {
        try
        {
            return Step();
        }
        catch (Exception e) when (Failures.IsOfToolOrFile(e))
        {
            return IsWaitingWithoutCluster() ? null : PauseAfter(e);
        }
    }

    private TimeSpan? Step()
    {
        var began = _process.Now.Uptime;
        _lastStart = _process.LastStart;
        _isTrialExpected = false;
        var isByHand = ports.Host.IsDebugStart;
        var step = _process.Tick();
        _failures = 0;
        step = _quorum.AddTo(step);
        // You typed debug-start during this step. It would fail with a reason that may not apply to it.
        if (step is { ActionRequired: true, Run.Phase: Phase.Acquire } && _process.LastStart != _lastStart)
            return TimeSpan.Zero;
        FollowDebugStart(step, isByHand);
        var notices = _notices.Report(step);
        _publishing.Publish(step);
        _notices.Notify(notices);
        if (_outages.Find(step, _cibBeforeStep?.Token) is { } outage)
            _notices.Announce(outage);
        // It would run the next patch with the old program. The agent starts the next worker.
        if (step.Run is { Phase: Phase.Acquire } && _process.IsReplaced)
        {
            worker.Log.Replaced();
            return null;
        }

        _isTrialExpected = step.IsTrialExpected;
        return step.After is { } wait ? WaitLongerIfSlow(wait, _process.Now.Uptime - began) : null;
    }

    // The standby of a handover stops the agent, and that ends a debug-start. But it asks for the next run, too.
    private void FollowDebugStart(StepResult step, bool isByHand)
    {
        if (isByHand || step.Run?.IsHandover != true)
            _startedByHand = isByHand ? ports.Host.StartedBy : null;
        if (isByHand && step.EndsDebugStart)
            _process.EndDebugStart();
        else if (!isByHand && _startedByHand is { } name && step is { After: null, Run.Verdict: Verdict.Deferred })
            _process.ContinueDebugStart(name);
        else
            return;
        _lastStart = _process.LastStart;
    }

    // On a slow node a step may take longer than the wait. Then wait as long as it took, to leave time for others. But
    // at most twice as long as planned, because the step itself may only have waited: a DC that was just told of a
    // change answers after a second.
    private static TimeSpan WaitLongerIfSlow(TimeSpan wait, TimeSpan took) =>
        TimeSpan.FromTicks(Math.Clamp(took.Ticks, wait.Ticks, 2 * wait.Ticks));

    // Take the same step again, a little later each time. NodeRun.EndIfOverdue ends the phase if this takes too long.
    private TimeSpan PauseAfter(Exception error)
    {
        var pause = TimeSpan.FromSeconds(Math.Min(times.LongestPause.TotalSeconds, Math.Pow(2, _failures++)));
        var isReported = _failures >= FailuresUntilNotice;
        var ofQuorum = _quorum.FindProblem(Fact.Try(ports.Journal.Read).OrNull()?.Run);
        _notices.ReportFailure(error, pause, notifies: isReported && ofQuorum is null);
        if (ofQuorum is not null)
            _notices.RequireAction(Event.ActionRequired, ofQuorum);
        _publishing.PublishFailure(error as ToolFailedException ?? new("a file", null, error.Message), isReported);
        return pause;
    }

    // You stopped the cluster on this node while the worker waited for its turn. The agent starts the next worker.
    private bool IsWaitingWithoutCluster() =>
        Fact.IsTrue(() => ports.Journal.Read().Run is { Phase: Phase.Acquire } && !_process.MayClusterRun());

    // The last step is done. But the cluster is busy when it has just started the agent, and the other nodes do not
    // know this one yet. And systemd may have been too slow for the last notices.
    private TimeSpan? Finish(TimeSpan since)
    {
        var isComplete = _process.Now.Uptime - since >= times.LongestTryToPublish
            || (_notices.SendUnsent() && _publishing.IsComplete);
        _doneSince = isComplete ? null : since;
        if (!isComplete)
            return times.PauseToPublish;
        if (_isTrialExpected || IsNeededAgain())
            return TimeSpan.Zero;
        return _publishing.MayShowRun && Fact.IsTrue(_process.MayClusterRun) ? times.LongestPause : null;
    }

    // While this worker was publishing, the agent did not start another one. Our standby may have come back since
    // then, or you have tried the agent by hand.
    private bool IsNeededAgain() =>
        Fact.IsTrue(() => _process.LastStart != _lastStart || ports.Cluster.ReadStandby().IsOurs);

    private void ReportPatchNotRestored()
    {
        var keeper = new PatchKeeper(ports);
        if (keeper.FindFailure(() => _process.NameOfNode) is not { } failure)
            return;
        _notices.Announce(failure);
        keeper.ForgetFailure();
    }

    private bool MayStayStopped()
    {
        if (ports.Journal.Read() is { Damaged: null, Run: null or { Phase: Phase.Acquire } })
            return true;
        var job = _process.ReadJob();
        if (job == "stop" && IsLeftAlone())
        {
            const string Remedy = "start the worker: systemctl start pcmk-kpatch-run";
            _notices.RequireAction(
                Event.ActionRequired, new RequiredAction("the worker was stopped during its run", Remedy));
        }

        return job is not null;
    }

    // Nothing starts the next worker. The agent would, but the standby has stopped it, or you have started it by hand.
    // If the cluster is stopped here, or the node shuts down, the next start of the cluster also starts the worker.
    private bool IsLeftAlone() => (ports.Host.IsDebugStart || ports.Host.ReadPolicy() is null)
        && _process.MayClusterRun() && !_process.IsShuttingDown();
}
