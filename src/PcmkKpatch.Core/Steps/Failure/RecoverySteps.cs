using static PcmkKpatch.Core.Steps.Outcomes;
using static PcmkKpatch.Core.Steps.RunTimes;

namespace PcmkKpatch.Core.Steps;

/// <summary>How a run continues after a boot, without its journal, or with a token that it had released.</summary>
internal sealed class RecoverySteps(RunContext context) : PhaseSteps(context)
{
    // The node has booted since the last step. A patch that was only loaded is gone.
    public Outcome ContinueAfterReboot(Run before)
    {
        var cause = FindBootCause(before);
        // Health values of another boot cannot be compared with those of this one.
        var run = before with
        {
            Boot = Ports.Host.BootId,
            IsShutDown = false,
            StartsSameKernel = false,
            RollbackRefusedBy = null,
            HealthBaseline = null,
            // The boot has removed the lockspace that the warning was about.
            FenceWarning = null,
            Hook = before.Phase.CallsHook() ? before.Hook! with { Boots = before.Hook.Boots + 1 } : before.Hook,
        };
        var quarantined = Probation.QuarantineAfterBoot(run);
        // It only waited for its turn.
        if (run.Phase == Phase.Acquire)
            return GoTo(new TrialWait(Context).Forget(run), Phase.Acquire);
        return cause switch
        {
            BootCause.PlannedReboot => ContinueAfterPlannedReboot(run, before.HealthBaseline),
            BootCause.Rollback => ReturnAfterRollback(run),
            // The phase finds out by itself what has become of the packages.
            BootCause.DuringUpdate => GoTo(run with { HealthBaseline = before.HealthBaseline }, run.Phase),
            // The patch is loaded at boot, so nothing has changed.
            BootCause.Orderly when quarantined is null && IsPatchedAtBoot(run) =>
                GoTo(run with { HealthBaseline = Ports.Health.ReadBaseline() }, run.Phase),
            BootCause.Orderly or BootCause.Crash => EndInterruptedRun(run, cause, quarantined),
        };
    }

    // Some clusters start minutes after the boot, so that a fence ends first. No time limit runs until then.
    public Outcome? WaitForTimer(Run run)
    {
        if (run.Phase is Phase.Acquire or Phase.Update or Phase.Repair || !Ports.Host.IsClusterDelayed())
            return null;
        var drainSince = run.Phase == Phase.Rejoin ? Now.Uptime : run.DrainSince;
        run = run with { PhaseSince = Now.Uptime, DrainSince = drainSince };
        return Wait(run, IdlePoll, $"waiting until a timer starts the cluster on {run.Node}");
    }

    private static BootCause FindBootCause(Run run) => run switch
    {
        { Phase: Phase.Reboot, Work.IsRebootRequested: true } => BootCause.PlannedReboot,
        // The node did not reboot in time, so the run was parked, and you have rebooted the node since.
        { Phase: Phase.Parked or Phase.Join, Verdict: Verdict.RebootFailed } => BootCause.PlannedReboot,
        // The node could not join the cluster, so you have rebooted it to get the old kernel back.
        { Phase: Phase.Rejoin, IsShutDown: true } => BootCause.PlannedReboot,
        { Phase: Phase.Rollback } => BootCause.Rollback,
        { Phase: Phase.Update or Phase.Repair or Phase.Join } => BootCause.DuringUpdate,
        { IsShutDown: true } => BootCause.Orderly,
        _ => BootCause.Crash,
    };

    private bool IsPatchedAtBoot(Run run) =>
        run is { Verdict: Verdict.Patched, Patch: { } patch } && Ports.Kernel.Read().HasInForce(patch);

    // The drain's time limit is counted from the boot.
    private Outcome ContinueAfterPlannedReboot(Run run, HealthBaseline? healthBefore)
    {
        run = run with { DrainSince = Now.Uptime, HealthBaseline = healthBefore };
        return GoTo(run with { Verdict = Verdict.Undecided, Reason = "" }, Phase.Rejoin);
    }

    // The reboot was ours, so the verdict that asked for it stays.
    private Outcome ReturnAfterRollback(Run run)
    {
        // The new kernel itself may be the cause, and it has started again.
        if (run is { Verdict: Verdict.Unhealthy, Work.Kernel: { } release } && Ports.Kernel.Read().Release == release)
            return ParkWithSameKernel(run);
        return ReturnToService(run with { Reason = $"{run.Reason}; rebooted without the patch" });
    }

    // The node crashed, or you rebooted it. It returns to service if its kernel is good, and the run ends.
    private Outcome EndInterruptedRun(Run run, BootCause cause, PatchProbation? quarantined)
    {
        var reason = DescribeInterruption(run, cause, quarantined);
        var running = run.Work.IsRebootRequested ? Ports.Kernel.Read().Release : null;
        if (run is { Phase: Phase.Gate } or { Phase: Phase.Trial, Trial.IsDrained: false })
            return Fail(run, Verdict.Refused, reason);
        // It may have released the token right before.
        if (run is { Phase: Phase.Release, TokenRelease: TokenRelease.NotBegun })
            run = run with { TokenRelease = TokenRelease.Begun };
        // You rebooted the node because its new kernel had failed.
        if (run.Verdict == Verdict.RebootFailed)
            return ReturnToService(run);
        // If you reboot a node that is parked, or after the load, only you know whether the patch was the reason.
        var isHarmless = cause == BootCause.Orderly && run.Phase != Phase.Parked && !run.HasReachedKernel;
        // The run has failed before, so it halts the rollout all the same.
        if (isHarmless && run.Verdict != Verdict.Undecided && run.Verdict.Halts())
            return ReturnToService(run);
        var verdict = isHarmless ? Verdict.Refused : Verdict.NodeDown;
        // When you requested the abort, the node had not crashed. So the abort does not skip your health_check now.
        if (verdict == Verdict.NodeDown)
            Ports.Host.ClearAbort();
        // If no patch can be the cause, it may be the new kernel, which has started again.
        var isParked = cause == BootCause.Crash && quarantined is null && run.Phase.IsOutOfService()
            && running is not null && running == run.Work.Kernel;
        run = run with { Verdict = verdict, Reason = reason };
        return isParked
            ? ParkWithSameKernel(run)
            : ReturnToService(run with { Reason = reason + (running is null ? "" : $". It runs {running} again") });
    }

    // An update need not bring a kernel. Then there is no former one.
    private static Outcome ParkWithSameKernel(Run run) => LeaveParked(run with
    {
        Reason = run.Reason + (run.Work.ChangesKernel ? $"; rebooted, but it started {run.Work.Kernel} again" : ""),
        StartsSameKernel = run.Work.ChangesKernel,
    });

    private static string DescribeInterruption(Run run, BootCause cause, PatchProbation? quarantined)
    {
        var what = cause == BootCause.Orderly ? "was rebooted" : "crashed";
        var when = run.Phase is Phase.Soak or Phase.Pause ? "in its" : "while it was";
        var reason = $"{run.Node} {what} {when} {run.Phase.InWords()}";
        if (quarantined is not null)
            reason += $", soon after the load of {quarantined.Patch}, so that patch is quarantined";
        // An older node takes the first word for the node that has failed.
        if (run.FailedInTrial is not null)
            return $"{run.Reason}; then {reason}";
        // What a successful run has reported is not true any more.
        return run.Reason.Length > 0 && !run.Verdict.IsSuccess() ? $"{reason} ({run.Reason})" : reason;
    }

    /// <summary>
    /// The token names this node for a run that has ended: the release was undone by a partition, or by an old CIB
    /// that was pushed from a file. The same may have brought our standby back. The run ends once more with its old
    /// verdict.
    /// </summary>
    public Run RepeatRelease(Run ended)
    {
        var run = ended.WithoutBaseline() with
        {
            Boot = Ports.Host.BootId,
            Ended = null,
            IsReleaseRetry = true,
            Phase = Ports.Cluster.ReadStandby().IsOurs ? Phase.Unstandby : Phase.Release,
            PhaseSince = Now.Uptime,
            IsStandbyPending = false,
        };
        if (ended.Verdict != Verdict.Patched || Ports.Kernel.Read().HasInForce(ended.Patch!))
            return run;
        var reason = $"the token named a run again that had ended with: {ended.Reason}";
        return run with { Verdict = Verdict.Refused, Reason = reason };
    }

    /// <summary>
    /// The journal of a run was lost, but its token or its standby is still there. So this run ends it, and halts the
    /// rollout.
    /// </summary>
    /// <param name="run">A run that has not begun.</param>
    /// <param name="token">The token of the lost run. Null if it does not name this node.</param>
    /// <param name="found">What was found.</param>
    public Outcome EndLostRun(Run run, Token? token, string found)
    {
        var lost = run with
        {
            Rehearsal = null,
            // The parameter drain may have been changed since, so it is unknown how the lost run drained the node.
            IsStandbyPending = true,
            // And it may have kept services away from other nodes.
            Steering = Steering.On,
            Verdict = Verdict.JournalLost,
            Reason = $"{run.Node} was found {found}",
        };
        var hasBegunLoad = Probation.RecoverWithoutJournal(
            () => token is { Build.Length: > 0 } && token.Boot != run.Boot && !IsOutdated(token) ? token : null);
        // If the lost run had changed the kernel, you must decide.
        var isKernelUnsafe = hasBegunLoad || Ports.Kernel.Read().Patches.Any(patch => patch.InTransition);
        return isKernelUnsafe ? LeaveParked(lost) : GoTo(lost, Phase.Unstandby);
    }

    // This node has ended a later run, so an old CIB was restored. But if the disk was restored, the last run that it
    // knows is older than the token.
    private bool IsOutdated(Token token) =>
        Ports.Journal.ReadLast() is { } last && token.IsOlderThan(TimeSpan.Zero, last.Started);

    // Why the node has booted during a run.
    private enum BootCause
    {
        // Also if you rebooted a node while its kernel was being changed, because that is not noted.
        Crash,

        // You rebooted the node.
        Orderly,

        // The run has requested the reboot into the new kernel. You may have repeated it.
        PlannedReboot,

        // The run has rebooted the node to remove the patch, or to get the old kernel back.
        Rollback,

        // The run had stopped the cluster on this node, so it does not matter why.
        DuringUpdate,
    }
}
