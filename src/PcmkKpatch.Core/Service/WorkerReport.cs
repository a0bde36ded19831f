namespace PcmkKpatch.Core.Service;

/// <summary>Keeps the node's <see cref="NodeReport"/> true while the worker runs.</summary>
public sealed class WorkerReport(NodePorts ports)
{
    // There may be a hundred files, and only this process adds one.
    private IReadOnlyList<Run>? _ended;
    private NodeReport? _last;

    /// <param name="step">The step that was just journalled.</param>
    /// <param name="running">What the run shows of itself. Null if it does not stay long enough to be seen.</param>
    public void Publish(StepResult step, Activity.Running? running)
    {
        var run = step.Run;
        // The cluster is stopped on this node, or not started yet. An undo adds a record before that.
        var isAway = run is { Update.IsAway: true } or { Phase: Phase.Rejoin }
            or { Phase: Phase.Reboot, Work.IsRebootRequested: true };
        if (isAway || step.After is null)
            _ended = null;
        if (isAway)
        {
            // The update is then known even if the journal is lost.
            if (run!.Update is { IsInstalled: true } update && ports.Reports.ReadKept()?.Has.Update != update.Id)
                ports.Reports.Keep(OwnReport.Of(ports, ports.Reports.ReadOwnRuns(), run));
            return;
        }

        _ended ??= ports.Reports.ReadOwnRuns();
        var before = _last ?? ports.Reports.ReadSent();
        _last = OwnReport.Of(ports, _ended, run) with
        {
            Due = FindDue(step, before?.Due),
            Doing = FindActivity(step) ?? running ?? before?.Doing ?? new Activity.Idle(),
        };
        ports.Reports.Publish(_last);
    }

    /// <summary>A step has failed, but it may have ended its run before that.</summary>
    public void ForgetRuns() => _ended = null;

    /// <summary>A tool fails before a run has begun, so no other node must wait for the turn of this one.</summary>
    public void PublishFailure(bool isReported)
    {
        Activity doing = isReported ? new Activity.NeedsYou("") : new Activity.Waiting("");
        var report = OwnReport.Of(ports, ports.Reports.ReadOwnRuns(), current: null);
        ports.Reports.Publish(_last = report with { Due = (_last ?? ports.Reports.ReadSent())?.Due, Doing = doing });
    }

    // Only the last step of a rehearsal publishes that the node has taken part.
    private static bool IsOver(StepResult step) =>
        step.After is null || step.Run is { Phase: Phase.Release, TokenRelease: TokenRelease.Begun, Rehearsal: null };

    // A rehearsal does not look at what else is due.
    private static DueKinds? FindDue(StepResult step, DueKinds? before) => step.Run switch
    {
        { Rehearsal: not null } when IsOver(step) => before & ~DueKinds.Rehearsal,
        { Rehearsal: not null } => (before ?? DueKinds.None) | DueKinds.Rehearsal,
        null or { Phase: Phase.Acquire } => step.Due ?? before,
        { Verdict: var verdict } when IsOver(step) && verdict.IsSuccess() => DueKinds.None,
        { Verdict: var verdict } when IsOver(step) && verdict.Halts() => null,
        var run => OwnReport.KindOf(run.Work),
    };

    // Null if the step does not tell.
    private static Activity? FindActivity(StepResult step)
    {
        if (IsOver(step) && step.Run is { DelaysNextRun: true })
            return new Activity.Waiting(Catalogue.SchedulePostponed.Id);
        if (IsOver(step))
            return new Activity.Idle();
        if (step.Run is not { Phase: Phase.Acquire } || step.State is not { } state)
            return null;
        var issue = step.Obstacle ?? state.Cause.Split(' ')[0];
        if (step.ActionRequired)
            return new Activity.NeedsYou(issue);
        return issue.Length > 0 ? new Activity.Waiting(issue) : new Activity.Idle();
    }
}
