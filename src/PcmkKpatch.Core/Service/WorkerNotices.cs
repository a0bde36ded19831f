namespace PcmkKpatch.Core.Service;

/// <summary>
/// Says what the worker does: a log line for each step, a notice for what an administrator must know, and why you must
/// act.
/// </summary>
internal sealed class WorkerNotices(NodePorts ports, WorkerPorts worker, WorkerTimes times)
{
    // The agent reports a stuck worker. If it takes another step, it is not stuck any more.
    private static readonly Event[] s_needAction =
        [Event.NodeParked, Event.ActionRequired, Event.WorkerBlocked, Event.WorkerStuck];

    private readonly INotifier _notifier = worker.Notifier;
    private readonly IWorkerLog _log = worker.Log;
    private readonly List<Notice> _unsent = [];
    private TimeSpan? _failedAt;
    private string _lastMessage = "";
    private int _loggedEvidence;

    /// <summary>
    /// Logs a step. Returns its notices: the caller passes them to <see cref="Notify"/> after everything else is done.
    /// </summary>
    public IReadOnlyList<Notice> Report(StepResult step)
    {
        var notices = LogStep(step);
        LogNewEvidence(step.Run);
        var quarantined = ports.Probation.TakeNewlyQuarantined().Select(one => Quarantined(one, step.Run)).ToList();
        quarantined.AddRange(step.Rejected.Select(one => Quarantined(one, step.PreviousRun)));
        quarantined.ForEach(_log.Announce);
        notices.AddRange(quarantined);
        UpdateRequiredAction(step, notices);
        return notices;
    }

    /// <summary>Logs why the worker cannot continue: a tool failed, or a disk is full.</summary>
    public void ReportFailure(Exception error, TimeSpan pause, bool notifies)
    {
        _log.CannotContinue(error.Message, pause);
        // The problem may never end by itself, and the node may be in standby.
        if (notifies)
        {
            const string Head = "the worker cannot continue: ";
            RequireAction(Event.WorkerBlocked, error is ToolFailedException { Issue: { } issue }
                ? RequiredAction.Of(issue, Head)
                : new($"{Head}{error.Message}. Fix that, and it continues by itself"));
        }

        // Until the problem is fixed, nothing else sends what is left.
        Notify([]);
    }

    /// <summary>Logs a notice that belongs to no step, and sends it.</summary>
    public void Announce(Notice notice)
    {
        _log.Announce(notice);
        Notify([notice]);
    }

    public void RequireAction(Event which, RequiredAction action)
    {
        var notice = new Notice(which, worker.Process.NameOfNode, action.ToString());
        _notifier.RequireAction(action);
        if (!_notifier.Sent.WasSent(notice) && !_unsent.Contains(notice))
            Announce(notice);
    }

    /// <summary>Starts the notify program for each notice. If systemd does not start it, they are sent later.</summary>
    public void Notify(IReadOnlyList<Notice> notices)
    {
        _unsent.AddRange(notices);
        if (_failedAt is null || worker.Process.Now.Uptime - _failedAt > times.PauseToNotify)
            SendUnsent();
    }

    /// <summary>Sends what could not be sent before. Returns false if something is still left.</summary>
    public bool SendUnsent()
    {
        _failedAt = null;
        while (_unsent is [var notice, ..])
        {
            if (_notifier.Send(notice) is { } failure)
            {
                _log.NotNotified(notice, failure.Why);
                if (failure.MayPass)
                {
                    _failedAt = worker.Process.Now.Uptime;
                    return false;
                }
            }

            _notifier.Sent.Add(notice);
            _unsent.RemoveAt(0);
        }

        return true;
    }

    // Logs a step once, however often it is repeated. A step that waits without a message is not logged.
    private List<Notice> LogStep(StepResult step)
    {
        var message = $"{step.Run?.Phase.Word()} {step.Message}";
        var isNew = message != _lastMessage;
        _lastMessage = message;
        var isWorthALine = step.Message.Length > 0 || step.After is null || step.After == TimeSpan.Zero;
        if (!isNew || !isWorthALine)
            return [];

        List<Notice> notices = [.. StepNotices.Find(step).Where(notice => !_notifier.Sent.WasSent(notice))];
        _log.Step(step, notices.FirstOrDefault());
        notices.Skip(1).ToList().ForEach(_log.Announce);
        return notices;
    }

    private void LogNewEvidence(Run? run)
    {
        foreach (var evidence in run?.Evidence.Skip(_loggedEvidence) ?? [])
            _log.Found(evidence);
        _loggedEvidence = run?.Evidence.Count ?? 0;
    }

    // If the node crashed after its run, no run is left, and the agent has not started yet. Then only the record of the
    // last run names the notify program.
    private Notice Quarantined(PatchProbation patch, Run? run)
    {
        var what = $"this node failed soon after it had loaded {patch.Patch} (build {patch.BuildId})";
        return new Notice(Event.PatchQuarantined, worker.Process.NameOfNode, $"{what}, so it will not be loaded again")
        {
            Run = run ?? ports.Journal.ReadLast(),
        };
    }

    private Notice Quarantined(Quarantine rejected, Run? run) => new(
        Event.PatchQuarantined, worker.Process.NameOfNode, $"{rejected.ToIssue().Why}, so it will not be loaded again")
    {
        Run = run,
    };

    private void UpdateRequiredAction(StepResult step, List<Notice> notices)
    {
        var isStillStarting = step is { After: not null, Run.Phase: Phase.Acquire, Message.Length: 0 };
        if (step.Action is { } action)
        {
            _notifier.RequireAction(action);
            // See AgentCycle.IsParked.
            if (action.IsParked)
                worker.Process.RequestProbe();
            // The worker has taken a step. If it is blocked later, that is a new problem.
            _notifier.Sent.Reset(Event.WorkerBlocked);
        }
        else if (!isStillStarting)
        {
            _notifier.ClearRequiredAction();
            var over = s_needAction.Where(which => step.IsProblemOver || which != Event.ActionRequired).ToList();
            _notifier.Sent.Reset(over);
            _unsent.RemoveAll(notice => over.Contains(notice.Event));
        }

        // This run came further than the one that was postponed, so announce it if a run is postponed again.
        var hasBegun = notices.Exists(notice => notice.Event == Event.RunStarted);
        var endedOtherwise = step.After is null && notices.Exists(notice => notice.Event != Event.RunPostponed);
        if (hasBegun || endedOtherwise)
            _notifier.Sent.Reset(Event.RunPostponed);
    }
}
