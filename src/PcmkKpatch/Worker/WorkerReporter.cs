using System.Diagnostics;
using Microsoft.Extensions.Logging;

namespace PcmkKpatch.Worker;

/// <summary>
/// Says what the worker does: a log line for each step, a notice for what an administrator must know, and why you must
/// act.
/// </summary>
internal sealed class WorkerReporter(IHost host, ProbationStore probation, ILogger log)
{
    // The agent reports a stuck worker. If it takes another step, it is not stuck any more.
    private static readonly Event[] s_needAction =
        [Event.NodeParked, Event.ActionRequired, Event.WorkerBlocked, Event.WorkerStuck];

    private static readonly TimeSpan s_pauseAfterFailure = TimeSpan.FromMinutes(1);
    private readonly List<Notice> _unsent = [];
    private readonly Stopwatch _sinceFailure = new();
    private string _lastMessage = "";
    private int _loggedEvidence;

    /// <summary>
    /// Logs a step. Returns its notices: the caller passes them to <see cref="Notify"/> after everything else is done.
    /// </summary>
    public IReadOnlyList<Notice> Report(StepResult step)
    {
        var notices = LogStep(step);
        LogNewEvidence(step.Run);
        var quarantined = probation.TakeNewlyQuarantined().Select(patch => Quarantined(patch, step.Run)).ToList();
        quarantined.ForEach(Log);
        notices.AddRange(quarantined);
        UpdateRequiredAction(step, notices);
        return notices;
    }

    /// <summary>Logs why the worker cannot continue: a tool failed, or a disk is full.</summary>
    public void ReportFailure(Exception failure, TimeSpan wait, bool notify)
    {
        log.CannotContinue(host.NameOfNode(), wait.TotalSeconds, failure.Message);
        // This is after about a minute. The problem may never end by itself, and the node may be in standby.
        if (notify)
        {
            var why = $"the worker cannot continue: {failure.Message}. Fix that, and it continues by itself";
            RequireAction(Event.WorkerBlocked, why);
        }

        // Until the problem is fixed, nothing else sends what is left.
        Notify([]);
    }

    /// <summary>Logs a notice that belongs to no step, and sends it.</summary>
    public void Announce(Notice notice)
    {
        Log(notice);
        Notify([notice]);
    }

    /// <summary>Reports that you stopped the worker during its run, and that nothing starts it again.</summary>
    public void ReportStop() => RequireAction(
        Event.ActionRequired,
        NodeState.JoinRemedy(
            "the worker was stopped during its run", "start the worker: systemctl start pcmk-kpatch-run"));

    /// <summary>Reports an error in this program, which ends the process.</summary>
    public void ReportInternalError(Exception error)
    {
        var why = $"the worker keeps crashing: {InternalError.Line(error)}";
        try
        {
            // This comes first, because the rest may run into the same error.
            ActionRequiredFile.Write(why);
            var node = host.NameOfNode();
            var whatToDo = $"if {node} is in standby and journalctl -k -b shows no kernel error, return it to service: "
                + $"pcs node unstandby {node}";
            RequireAction(Event.ActionRequired, NodeState.JoinRemedy(why, whatToDo));
        }
        catch (Exception e) when (InternalError.Log(e))
        {
            log.Failed(why);
        }
    }

    /// <summary>
    /// Starts the administrator's notify program for each notice. If systemd does not start it, the notices are sent a
    /// minute later.
    /// </summary>
    public void Notify(IReadOnlyList<Notice> notices)
    {
        _unsent.AddRange(notices);
        if (!_sinceFailure.IsRunning || _sinceFailure.Elapsed > s_pauseAfterFailure)
            SendUnsent();
    }

    /// <summary>Sends what could not be sent before. Returns false if something is still left.</summary>
    public bool SendUnsent()
    {
        _sinceFailure.Reset();
        while (_unsent is [var notice, ..])
        {
            if (Notifier.Send(host, notice) is { } failure)
            {
                log.NotNotified(notice.Node, failure.Why);
                if (failure.MayPass)
                {
                    _sinceFailure.Start();
                    return false;
                }
            }

            NoticeLog.Add(notice);
            _unsent.RemoveAt(0);
        }

        return true;
    }

    // Logs a step once, however often it is repeated. A step that waits without a message is not logged.
    private List<Notice> LogStep(StepResult step)
    {
        var phase = step.Run?.Phase.Word() ?? "";
        var message = $"{phase} {step.Message}";
        var isNew = message != _lastMessage;
        _lastMessage = message;
        var isWorthALine = step.Message.Length > 0 || step.After is null || step.After == TimeSpan.Zero;
        if (!isNew || !isWorthALine)
            return [];

        List<Notice> notices = [.. StepNotices.Find(step).Where(notice => !NoticeLog.WasSent(notice))];
        var first = notices.FirstOrDefault();
        // The line of the step is also the journal entry of the first notice.
        using (first is null ? null : log.BeginScope(first))
            Log(step, phase, first);
        notices.Skip(1).ToList().ForEach(Log);
        return notices;
    }

    private void Log(StepResult step, string phase, Notice? notice)
    {
        var node = host.NameOfNode();
        if (step.ActionRequired)
            log.ActionRequired(node, step.Message);
        else if (step.After is null && step.Run is null)
            log.NothingToDo(node, step.Message);
        else if (step.After is null)
            log.Ended(node, step.Message);
        else if (step.Message.Length > 0)
            log.Progress(node, phase, $": {step.Message}");
        else
            log.Progress(node, phase, notice is null ? "" : $": {notice.Why}");
    }

    private void Log(Notice notice)
    {
        using (log.BeginScope(notice))
            log.Announce(notice.Node, notice.Why);
    }

    private void LogNewEvidence(Run? run)
    {
        foreach (var evidence in run?.Evidence.Skip(_loggedEvidence) ?? [])
            log.Found(host.NameOfNode(), evidence);
        _loggedEvidence = run?.Evidence.Count ?? 0;
    }

    // If the node crashed after its run, no run is left, and the agent has not started yet. Then only the record of the
    // last run names the notify program.
    private Notice Quarantined(PatchProbation patch, Run? run)
    {
        var what = $"this node crashed while {patch.Patch} (build {patch.BuildId}) was on probation";
        return new Notice(Event.PatchQuarantined, host.NameOfNode(), $"{what}, so it will not be loaded again")
        {
            Run = run ?? JournalFile.OfThisNode.ReadLast(),
        };
    }

    private void RequireAction(Event which, string why)
    {
        var notice = new Notice(which, host.NameOfNode(), why);
        ActionRequiredFile.Write(why);
        if (NoticeLog.WasSent(notice) || _unsent.Contains(notice))
            return;
        Announce(notice);
    }

    private void UpdateRequiredAction(StepResult step, List<Notice> notices)
    {
        var isStillStarting = step is { After: not null, Run.Phase: Phase.Acquire, Message.Length: 0 };
        if (step.ActionRequired)
        {
            ActionRequiredFile.Write(step.Message);
            // The worker has taken a step. If it is blocked later, that is a new problem.
            NoticeLog.Reset(Event.WorkerBlocked);
        }
        else if (!isStillStarting)
        {
            ActionRequiredFile.Clear();
            var over = s_needAction.Where(which => step.IsProblemOver || which != Event.ActionRequired).ToList();
            NoticeLog.Reset(over);
            _unsent.RemoveAll(notice => over.Contains(notice.Event));
        }

        // This run came further than the one that was postponed, so announce it if a run is postponed again.
        var hasBegun = notices.Exists(notice => notice.Event == Event.RunStarted);
        var endedOtherwise = step.After is null && notices.Exists(notice => notice.Event != Event.RunPostponed);
        if (hasBegun || endedOtherwise)
            NoticeLog.Reset(Event.RunPostponed);
    }
}
