namespace PcmkKpatch.Core.Service;

/// <summary>When the worker tells the other nodes what. A failure is only logged: the run must go on.</summary>
internal sealed class WorkerPublishing(NodePorts ports, WorkerPorts worker)
{
    // After a shorter wait, the run continues before you could see why it waits.
    private static readonly TimeSpan s_shortestVisible = TimeSpan.FromMilliseconds(250);

    private readonly IPublisher _publisher = worker.Publisher;
    private readonly WorkerReport _report = new(ports);
    private StepResult? _unpublished;
    private bool _isHistoryPublished;
    private bool _isFailurePublished;
    private string? _progress;
    private Countdown? _countdown;

    /// <summary>False while the last step waits until the cluster is idle.</summary>
    public bool IsComplete => _unpublished is null;

    /// <summary>False when this node is known not to say that it is in a run. The others would wait for it.</summary>
    public bool MayShowRun { get; private set; } = true;

    public void Publish(StepResult step)
    {
        MayShowRun |= step.Run is { Phase: not Phase.Acquire };
        // The report comes first. The next node begins when it sees the state.
        Try(() => _report.Publish(step, IsVisible(step) ? FindRunning(step) : null));
        // The cluster is stopped on this node.
        if (step.Run?.Update is { IsAway: true })
            return;
        // A node with 0.3.0 that sees that this one is patched must also find its run.
        Try(() => PublishRecords(step));
        Try(() => PublishState(step));
        Try(() => PublishProgress(step));
        if (MayShowRun && (step.After is null || step.Run is null or { Phase: Phase.Acquire }))
            Try(ReplaceEndedRun);
    }

    public void PublishAgain()
    {
        if (_unpublished is { } step)
            Try(() => PublishState(step));
    }

    public void PublishQuarantines() => Try(UpdateQuarantines);

    /// <summary>Other nodes wait until this one has published something. In a run, they show its progress.</summary>
    public void PublishFailure(ToolFailedException failure, bool isReported) => Try(() =>
    {
        _report.ForgetRuns();
        if (ports.Journal.Read().Run is { Phase: not Phase.Acquire } run)
        {
            (_progress, _isFailurePublished) = (null, true);
            var progress = NodeState.OfFailure(run, failure, isReported);
            _publisher.PublishProgress(progress.ToAttribute(), inBackground: false);
        }
        else if (ports.Host.ReadPolicy() is not null)
        {
            Try(() => _report.PublishFailure(isReported));
            PublishAllIfIdle(NodeState.OfFailure(failure, isReported));
        }
    });

    private void Try(Action publish)
    {
        if (Attempt.Run(publish) is { } failure)
            worker.Log.NotPublished(failure);
    }

    private void UpdateQuarantines() => CrashRecords.Update(worker.Quarantines, ports.Host, worker.Process.Now.Wall);

    // Never during a run, because Pacemaker checks everything again after each change of its configuration. If this
    // fails, the next step or worker publishes them.
    private void PublishRecords(StepResult step)
    {
        var isOver = step.After is null;
        if (!isOver && step.Run is { Phase: not Phase.Acquire })
            return;
        UpdateQuarantines();
        var hasNewRun = isOver && step.Run is not null;
        if (_isHistoryPublished && !hasNewRun)
            return;
        _publisher.PublishHistory();
        _isHistoryPublished = true;
    }

    // Each change delays the services that are moving. So a run only publishes its phases, and those at the right
    // moments. Everything else waits until the cluster is idle.
    private void PublishState(StepResult step)
    {
        // If this fails, only the result of a run is published later: see ReplaceEndedRun.
        _unpublished = null;
        var isInRun = step.Run is { Phase: not Phase.Acquire };
        if (step.State is not { } state || (!isInRun && ports.Host.ReadPolicy() is null))
            return;
        if (step.MayPublishAll)
            Try(() => _unpublished = PublishAllIfIdle(state) ? null : step);
        // Other nodes wait for it. But a node that has only just joined must not delay the services that return to it.
        var mayWait = step.Run is { Phase: Phase.Confirm } && !state.ActionRequired;
        if (isInRun)
            _publisher.Publish(state, onlyIf: () => _publisher.HasJoined() && (!mayWait || _publisher.IsIdle()));
    }

    // The result of a run is lost if attrd fails or the worker is killed. The agent cannot make up for that while it is
    // stopped, or while a worker runs.
    private void ReplaceEndedRun()
    {
        MayShowRun = _publisher.ReadState().RunPhase is not (null or Phase.Acquire);
        if (!MayShowRun)
            return;
        _publisher.Forget();
        var result = ports.Journal.ReadLast() is { } last ? NodeState.After(last) : NodeState.Idle;
        _publisher.Publish(result, onlyIf: _publisher.HasJoined);
    }

    private bool PublishAllIfIdle(NodeState state)
    {
        var rehearsed = ports.Journal.ReadRehearsals();
        // If there are several, publish the one that was asked for: other nodes wait for it. An old configuration may
        // have brought that request back.
        var request = rehearsed.Count > 1 ? ports.Rehearsals.Read() : null;
        var outcome = RehearsalOutcome.TextToPublish(rehearsed, request);
        return _publisher.PublishAll(ports.Kernel.Read(), outcome, state, onlyIf: _publisher.IsIdle);
    }

    // Only what lasts long enough to be seen is published.
    private static bool IsVisible(StepResult step) => !(step.After < s_shortestVisible) || MayTakeLong(step);

    private static bool MayTakeLong(StepResult step) => step.Run?.Phase != step.PreviousRun?.Phase
        && step.Run is { Phase: Phase.Gate or Phase.Install or Phase.Load }
            or { Phase: Phase.BeforeDrain or Phase.Drained or Phase.BeforeReturn or Phase.AfterReturn }
            or { Phase: Phase.Confirm, Policy.HealthCheck: not null };

    private void PublishProgress(StepResult step)
    {
        if (!IsVisible(step) && !_isFailurePublished)
            return;
        var progress = DescribeProgress(step);
        if (progress == _progress)
            return;
        // The next step begins at once, and does not wait for attrd. If this fails, status only lacks a detail.
        _publisher.PublishProgress(progress, inBackground: MayTakeLong(step));
        (_progress, _isFailurePublished) = (progress, false);
    }

    private string DescribeProgress(StepResult step)
    {
        if (step.Progress is not { } progress)
            return "";
        if (FindRunning(step)?.Countdown is { } countdown && progress.Text.Length > 0)
            progress = progress with { Text = Stored.OlderNodes.AppendCountdown(progress.Text, countdown) };
        return progress.ToString();
    }

    private Activity.Running? FindRunning(StepResult step)
    {
        if (step is not { Progress: not null, Run: { } run })
            return null;
        // If you change the parameter during the pause, the new value counts.
        var policy = run.Phase == Phase.Pause ? ports.Host.ReadPolicy() : null;
        var countdown = Countdown.Of(run with { Policy = policy ?? run.Policy }, worker.Process.Now);
        // The two clocks are not read at the same moment. That must not look like a new end.
        if (!((countdown?.End - _countdown?.End)?.Duration() < TimeSpan.FromSeconds(1)))
            _countdown = countdown;
        return new(run.Phase, _countdown, step.Action?.IssueId);
    }
}
