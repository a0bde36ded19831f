namespace PcmkKpatch.Core.Steps;

/// <summary>What a step of a run leads to: continue at once, wait, or done.</summary>
/// <param name="Run">The run, to be journalled before its next step. Null if there is none.</param>
/// <param name="After">When to step again. Null if the worker is done.</param>
/// <param name="Message">What is happening, in a sentence.</param>
public sealed record StepResult(Run? Run, TimeSpan? After, string Message)
{
    /// <summary>It only continues if you do this. Null if it continues by itself.</summary>
    public RequiredAction? Action { get; private init; }

    public bool ActionRequired => Action is not null;

    /// <summary>
    /// Nothing is left that you must fix. If a run waits for something else, that is unknown, because it has not asked
    /// the later checks. It only asks them all while it waits for its window.
    /// </summary>
    public bool IsProblemOver => !ActionRequired
        && (After is null || Run is not { Phase: Phase.Acquire } || ScheduleChecks.IsOfTimetable(State?.Cause ?? ""));

    /// <summary>Another node, or debug-start, reports the same already.</summary>
    public bool IsReportedElsewhere { get; init; }

    /// <summary>What was quarantined in this step, because the approved file rejects it.</summary>
    public IReadOnlyList<Quarantine> Rejected { get; init; } = [];

    /// <summary>What is due on the node. Null if this step has not looked.</summary>
    public DueKinds? Due { get; init; }

    /// <summary>The id of the issue that refuses the smallest work that is due. The state may name another.</summary>
    public string? Obstacle { get; init; }

    /// <summary>The run before the step. Null if there was none.</summary>
    public Run? PreviousRun { get; init; }

    /// <summary>The run has ended, and the rollout is halted.</summary>
    public bool IsRolloutHalted { get; init; }

    /// <summary>The run succeeded, and no other node has a patch due.</summary>
    public bool IsRolloutComplete { get; init; }

    /// <summary>The remote and guest nodes that lack the patch of that rollout. You must load it there.</summary>
    public IReadOnlyList<string> LeftOut { get; init; } = [];

    /// <summary>This step is the last of its run, but the worker stays for a trial under load.</summary>
    public bool IsTrialExpected
    {
        get => field || (After is null && Run is { ExpectsTrial: true } or { Verdict: Verdict.Deferred });
        init;
    }

    /// <summary>
    /// A debug-start is over when a run has released its token, unless that run was deferred. If no run begins before
    /// you act, debug-start fails, and none may begin later.
    /// </summary>
    public bool EndsDebugStart => (ActionRequired && Run?.Phase == Phase.Acquire)
        || Run is { TokenRelease: TokenRelease.Begun, Verdict: not Verdict.Deferred };

    /// <summary>
    /// What the node publishes now. Null for no change. Each change makes the DC abort its current work, and it starts
    /// nothing new until all running stops have ended. So a run publishes the drain before it sets the standby, the
    /// return before it ends the standby, and nothing in between. The drain and the result are published right after
    /// the token was changed, when no resources move.
    /// </summary>
    public NodeState? State
    {
        get => field ?? FindState();
        init;
    }

    /// <summary>
    /// The run moves no resources now, so the node may publish all its attributes. That includes the release: the next
    /// node begins when it sees the result, and an attribute that came later would delay its drain.
    /// </summary>
    public bool MayPublishAll => After is null || Run is null or { Phase: Phase.Acquire or Phase.Soak }
        or { Phase: Phase.Parked } or { Phase: Phase.Release, TokenRelease: TokenRelease.Begun };

    /// <summary>
    /// How the run is progressing. Null if no run is in progress. This goes into a private attribute, which does not
    /// disturb the DC.
    /// </summary>
    public NodeState? Progress
    {
        get
        {
            if (Run is null or { Phase: Phase.Acquire } || After is null)
                return null;
            // This message begins with its phase.
            if (Run.Phase == Phase.Parked && Message.Length > 0)
                return NodeState.Parse(Message);
            var progress = NodeState.During(Run) with { Word = Run.Phase.Word(), Text = Message };
            progress = Run.IsHandover ? progress.AsHandover() : progress;
            return ActionRequired ? progress.WithActionRequired() : progress;
        }
    }

    /// <summary>Step again at once.</summary>
    public static StepResult AtOnce(Run run) => new(run, TimeSpan.Zero, "");

    /// <summary>Step again later.</summary>
    public static StepResult Wait(Run run, TimeSpan after, string message) => new(run, after, message);

    /// <summary>Step again later, but nothing will change before you act.</summary>
    public static StepResult WaitForYou(Run run, TimeSpan after, RequiredAction action) =>
        new(run, after, action.ToString()) { Action = action with { IsParked = run.Phase == Phase.Parked } };

    /// <summary>Nothing more to do.</summary>
    public static StepResult Done(string message, Run? ended = null) => new(ended, null, message);

    private NodeState? FindState()
    {
        if (ActionRequired)
            return Run?.Phase == Phase.Parked ? Progress : NodeState.RequireAction(Message);
        // A node that only watches itself has not looked whether anything is due.
        if (Run is null)
            return After is null ? NodeState.Idle : null;
        if (After is null || Run is { Phase: Phase.Release, TokenRelease: TokenRelease.Begun })
            return NodeState.After(Run);
        var hasOnlyBegun = After == TimeSpan.Zero && !IsPublishedAtOnce(Run.Phase);
        var isShort = Run.Phase == Phase.Load || hasOnlyBegun;
        return isShort ? null : NodeState.During(Run);
    }

    // These are published when they begin. Other phases are only published if the run waits in them.
    private static bool IsPublishedAtOnce(Phase phase) => phase.CallsHook() || phase
        is Phase.Gate or Phase.Standby or Phase.Drain or Phase.Reboot or Phase.Rejoin or Phase.Install
        or Phase.Rollback or Phase.Unstandby or Phase.Confirm or Phase.Pause or Phase.Parked;
}

/// <summary>
/// The notices that a step sends. They are found by comparing the run before and after the step, and each is sent
/// once. If the worker is killed in between, it is lost.
/// </summary>
public static class StepNotices
{
    public static IEnumerable<Notice> Find(StepResult step)
    {
        if (step.Run is not { } run)
            yield break;
        if (FindProgress(step, run) is var (progress, text))
            yield return new Notice(progress, run.Node, text) { Run = run };
        // A run that only releases its token once more was reported when it ended. And you cancel a request yourself.
        if (step.After is not null || run.IsReleaseRetry || run.Verdict == Verdict.Cancelled)
            yield break;
        var end = FindEnd(run, step);
        // The node does not try a rehearsal again.
        var next = end == Event.RunPostponed && run.Rehearsal is not null ? "; see pcmk-kpatch rehearse --follow" : "";
        yield return new Notice(end, run.Node, run.Reason + next) { Run = run };
        if (step.IsRolloutComplete)
            yield return new Notice(Event.RolloutFinished, run.Node, DescribeComplete(run, step.LeftOut)) { Run = run };
    }

    /// <inheritdoc cref="StepResult.LeftOut"/>
    public static IReadOnlyList<string> FindLeftOut(PatchModule? patch, ClusterView view) =>
        [.. view.Nodes.Where(node => !node.IsMember && patch?.IsMissingOn(node) == true).Select(node => node.Name)];

    /// <summary>
    /// True if every other member publishes that nothing is due, and has this patch if it runs the same kernel. False
    /// if a member is offline or publishes nothing.
    /// </summary>
    public static bool IsRolloutComplete(PatchModule? patch, ClusterView view) =>
        view.Nodes.Where(node => node.IsMember && node.Name != view.LocalNode).All(node => IsUpToDate(node, patch));

    private static string DescribeComplete(Run run, IReadOnlyList<string> leftOut)
    {
        var done = run switch
        {
            { Work.IsUndo: true } => "the update is taken back on all cluster nodes",
            { Update: not null } => "all cluster nodes have the update",
            { Patch: { } patch } => $"all cluster nodes with kernel {patch.Release} have {patch.Name}",
            _ => "no patch and no reboot is due on any cluster node",
        };
        return leftOut.Count == 0
            ? done
            : $"{done}. But you must load {run.Patch!.Name} by hand on {string.Join(", ", leftOut)}, because no run "
                + "starts on a remote or guest node";
    }

    private static bool IsUpToDate(NodeView node, PatchModule? patch) =>
        node.Online && node[AttributeNames.Kernel].Length > 0
        && NodeState.Parse(node.State).IsDue == false
        && patch?.IsMissingOn(node) != true;

    private static (Event Event, string Text)? FindProgress(StepResult step, Run run)
    {
        if (step.PreviousRun is { } before)
        {
            var isBeginning = before.Phase == Phase.Gate && run.Verdict == Verdict.Undecided;
            if (isBeginning && run.Phase is not (Phase.Gate or Phase.BeforeDrain or Phase.Trial or Phase.Release))
                return (Event.RunStarted, DescribeTask(run));
            if (before.Phase == Phase.Drain
                && run.Phase is Phase.Trial or Phase.Leave or Phase.Reboot or Phase.Install or Phase.Load
                    or Phase.Drained or Phase.Verify
                || (before.Phase == Phase.Drain && run.Verdict == Verdict.Deferred))
                return (Event.NodeDrained, "the node is drained");
            if (before.Phase == Phase.Parked && run.Phase == Phase.Standby)
                return (Event.NodeParked, $"{run.Reason}. The services leave {run.Node} now");
            if (before.Phase == Phase.Verify && run.Phase == Phase.Soak)
                return (Event.PatchInForce, $"{run.Patch!.Name} is in force");
            if (before.Verdict != Verdict.NodeDown && run.Verdict == Verdict.NodeDown)
                return (Event.NodeCrashed, run.Reason);
        }

        if (!step.ActionRequired || step.IsReportedElsewhere)
            return null;
        return (run.Phase == Phase.Parked ? Event.NodeParked : Event.ActionRequired, step.Message);
    }

    private static string DescribeTask(Run run) => run switch
    {
        { Rehearsal: not null } => "the rehearsal begins",
        { IsHandover: true } => "the handover begins: the node is drained, and returns unchanged",
        _ => $"the run begins: {run.Work.Describe()}",
    };

    private static Event FindEnd(Run run, StepResult step)
    {
        if (run.Verdict == Verdict.Patched)
            return Event.NodePatched;
        if (run.Verdict == Verdict.Rebooted)
            return Event.NodeRebooted;
        if (run.Verdict == Verdict.Maintained)
            return Event.NodeMaintained;
        if (run.Verdict == Verdict.Rehearsed)
            return Event.NodeRehearsed;
        if (run.Verdict == Verdict.Deferred)
            return Event.RunDeferred;
        if (step.IsRolloutHalted)
            return Event.RolloutHalted;
        return run.Verdict.Halts() ? Event.RunFailed : Event.RunPostponed;
    }
}
