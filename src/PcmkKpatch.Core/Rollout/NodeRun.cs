using static PcmkKpatch.Core.Rollout.PhaseTable;
using static PcmkKpatch.Core.Steps.Outcomes;
using static PcmkKpatch.Core.Steps.RunTimes;

namespace PcmkKpatch.Core.Rollout;

/// <summary>
/// One node's run. It asks the owner that <see cref="PhaseTable"/> names for its phase, and chooses the next phase from
/// the outcome. It also decides what follows a failure.
/// </summary>
internal sealed class NodeRun(NodePorts ports, Func<Moment> clock)
    : PhaseSteps(new RunContext(ports, clock, FindLimit, CreateSteps))
{
    private AcquireSteps AcquireSteps => new(Context);

    private EvacuationSteps EvacuationSteps => new(Context);

    private RecoverySteps RecoverySteps => new(Context);

    private SteeringSteps SteeringSteps => new(Context);

    /// <summary>Tries the run's phase once.</summary>
    /// <exception cref="ToolFailedException">Try the same step again later.</exception>
    public StepResult Step(Run run)
    {
        if (run.Boot != Ports.Host.BootId)
            return Follow(RecoverySteps.ContinueAfterReboot(run));
        // systemctl soft-reboot: the worker was stopped, but the kernel still runs.
        run = run with { IsShutDown = false };
        if (RecoverySteps.WaitForTimer(run) is { } wait)
            return Follow(wait);
        run = CheckVerdict(run);
        if (run is { Steering: Steering.Due, Phase: Phase.Standby or Phase.Confirm })
            return Follow(SteeringSteps.Steer(run));
        try
        {
            AcquireSteps.RenewToken(run);
            return Follow(RowOf(run.Phase).Step(Context, run));
        }
        catch (ToolFailedException e)
        {
            if (EndIfOverdue(run, e) is { } end)
                return end;
            throw;
        }
    }

    /// <summary>
    /// Ends a phase if a tool still fails a minute after its limit. A phase checks its limit after it has read the
    /// cluster, so a tool that always fails would keep the run there forever.
    /// </summary>
    /// <returns>Null if there is time left, or if the phase can only try again.</returns>
    public StepResult? EndIfOverdue(Run run, ToolFailedException failure)
    {
        if (FindLimit(Context, run) + Minute is not { } limit || Elapsed(run) <= limit)
            return null;
        var phase = run.Phase.Word();
        var reason = $"phase {phase} ended after {Seconds(limit)}, because a tool still failed: {failure.Message}";
        return Follow(RowOf(run.Phase).IfOverdue(Context, run, new Overdue(reason, failure.Message)));
    }

    /// <summary>Ends a run whose journal was lost.</summary>
    public StepResult Recover(Run run, Token? token, string found) =>
        Follow(RecoverySteps.EndLostRun(run, token, found));

    /// <summary>The run had ended, but the token names it again.</summary>
    public Run ReleaseAgain(Run ended) => RecoverySteps.RepeatRelease(ended);

    /// <summary>Does now what the changes would do before the token is released. Null if there is nothing.</summary>
    public StepResult? SettleChanges(Run run) =>
        AskChanges(run.Work, steps => steps.PrepareRelease(run)) is { } outcome ? Follow(outcome) : null;

    private Run CheckVerdict(Run run)
    {
        // Check the patch again at every step. If it was removed or replaced, halt the rollout.
        if (run.Verdict == Verdict.Patched && !Ports.Kernel.Read().HasInForce(run.Patch!))
        {
            var reason = $"{run.Patch!.Name} was in force, but has been removed or replaced";
            run = run with { Verdict = Verdict.LoadRefused, Reason = reason };
        }

        // An abort on the way back does nothing more than halt the rollout.
        if (run is { Phase: Phase.Release, IsReleaseRetry: false, TokenRelease: not TokenRelease.Begun }
            && !run.Verdict.Halts() && Ports.Host.IsAbortRequested())
            run = run with { Verdict = Verdict.Aborted, Reason = $"{Stops.DescribeAbort()}; {run.Reason}" };
        return run;
    }

    private StepResult Follow(Outcome outcome)
    {
        var step = outcome switch
        {
            Outcome.Done(var run) => Enter(run, FindNextPhase(run, run.Phase)),
            Outcome.Ready(var run) => Follow(RowOf(FindNextPhase(run, run.Phase)).Prepare(Context, run)),
            Outcome.Jump(var run, var phase, var isWaiting) => Enter(run, phase, isWaiting),
            // A run that failed returns its node to service like any other.
            Outcome.Returning(var run) => Enter(run, FindNextPhase(run, Phase.Soak)),
            Outcome.Parking(var run) => Follow(ChooseWayToPark(run)),
            Outcome.Failed(var run, var verdict, var reason) => Follow(ChooseWayBack(run, verdict, reason)),
            Outcome.Staying(var result) => result,
        };
        return outcome.Message is { } message ? step with { Message = message } : step;
    }

    private StepResult Enter(Run run, Phase phase, bool isWaiting = false) => StepResult.AtOnce(run with
    {
        Phase = phase,
        PhaseSince = Now.Uptime,
        WaitingSince = isWaiting ? Now.Uptime : null,
        Ended = null,
    });

    // The run cannot continue. Decides where it goes from this phase. It stays here while the node's health cannot be
    // read.
    private Outcome ChooseWayBack(Run run, Verdict verdict, string reason)
    {
        if (run is { Evacuation: Evacuation.Begun, Phase: Phase.Standby or Phase.Drain })
            return EvacuationSteps.EndEvacuation(run, verdict, reason);
        run = run with { Verdict = verdict, Reason = reason };
        return run.Phase switch
        {
            Phase.Confirm or Phase.Pause when run is { Verdict: Verdict.Unhealthy, Rehearsal: null }
                and { Evacuation: Evacuation.None, HasMissingResources: false } => EvacuationSteps.ParkInService(run),
            // The services that its drain has moved come back.
            Phase.Drain or Phase.Trial or Phase.Drained when verdict == Verdict.TrialFailed && run.Trial!.IsDrained =>
                ReturnToService(run with { Steering = Steering.Due }),
            Phase.Acquire or Phase.Trial when verdict == Verdict.TrialFailed && run.Trial!.Carriers.Count > 1 =>
                GoTo(run with { Steering = Steering.Due }, Phase.Release),
            // Nothing was changed yet, or the node is back in service.
            Phase.Gate or Phase.BeforeDrain => GoTo(run, Phase.Release),
            _ when !run.Phase.IsOutOfService() => GoTo(run, Phase.Release),
            Phase.Trial when !run.Trial!.IsDrained => GoTo(run, Phase.Release),
            // First remove what the loader left in the kernel. If it is unknown whether it was started, look there.
            Phase.Load when Probation.WasStarted(run) != false => ReverseFailedLoad(run),
            // Only a reboot makes the kernel safe again, or you decide.
            _ when run.IsKernelUnsafe() => LeaveUnsafeKernel(run),
            // The kernel was changed. The node only returns to service if it is healthy.
            Phase.Reverse or Phase.Verify or Phase.Soak when run.Rehearsal is null => Watch.ReturnIfHealthy(run),
            _ => ReturnToService(run),
        };
    }

    // The loader was started, so this is a failed load, whatever the reason was.
    private static Outcome ReverseFailedLoad(Run run) =>
        GoTo(run.Verdict.Halts() ? run : run with { Verdict = Verdict.LoadRefused }, Phase.Reverse);

    private Outcome LeaveUnsafeKernel(Run run)
    {
        // A reboot removes the patch. It only helps against the new kernel itself if the old one starts then.
        var doesRebootHelp = run.Patch is not null || run.Work.KeepsOldKernel;
        var mayReboot = run.Policy.Rollback == Rollback.Reboot && doesRebootHelp;
        return KeepOutOfService(run, mayReboot ? Phase.Rollback : Phase.Parked);
    }

    // Only a node that has joined the cluster can tell the others that it is parked.
    private Outcome ChooseWayToPark(Run run) => run.Update is { IsAway: true } update
        ? GoTo(run.With(update with { MustPark = true }), Phase.Join)
        : KeepOutOfService(run, Phase.Parked);

    // An abort that you requested before this was known must not return the node to service.
    private Outcome KeepOutOfService(Run run, Phase phase)
    {
        Ports.Host.ClearAbort();
        if (phase == Phase.Parked && run is { Drain: DrainMode.None, IsStandbyPending: false })
            run = run with { Evacuation = Evacuation.Due };
        return GoTo(run, phase);
    }
}
