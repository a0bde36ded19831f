namespace PcmkKpatch.Core.Rollout;

/// <summary>
/// One node's run. It goes through the phases below in order. The journal names each phase before it is tried, so a
/// worker that was killed starts again right there. A phase first reads what is left to do, may be killed after any
/// change, and never sleeps. A rehearsal skips the phases that change the kernel.
/// </summary>
public sealed partial class NodeRun(NodePorts ports, Func<Moment> clock)
{
    // The whole run. A phase that has nothing to do in this run is skipped.
    private static readonly Phase[] s_phases =
    [
        Phase.Acquire, Phase.Gate, Phase.Standby, Phase.Drain, Phase.Trial, Phase.Reboot, Phase.Rejoin, Phase.Install,
        Phase.Load, Phase.Verify, Phase.Soak, Phase.Unstandby, Phase.Confirm, Phase.Pause, Phase.Persist, Phase.Release,
    ];

    // A step may take minutes, because it starts your own programs. So a phase is timed from its real beginning.
    private Moment Now => clock();

    // The parts answer questions. Only this class changes a phase or a verdict.
    private StopReasons Stops => new(ports.Host, ports.Tokens, ports.Rehearsals, ports.Cluster, ports.Forecast, clock);

    private TurnOrder Turns => new(ports.Host, ports.Cluster, ports.Forecast, ports.Rehearsals, clock);

    private HealthWatch Watch => new(ports.Health, ports.Kernel, Stops, clock);

    private Probation Probation => Probation.Of(ports, clock);

    private RetryCounts Retries => new(ports.Journal);

    /// <summary>Tries the run's phase once.</summary>
    /// <exception cref="ToolFailedException">Try the same step again later.</exception>
    public StepResult Step(Run run)
    {
        if (run.Boot != ports.Host.BootId)
            return ContinueAfterReboot(run);
        // systemctl soft-reboot: the worker was stopped, but the kernel still runs.
        run = run with { IsShutDown = false };
        // Check the patch again at every step. If it was removed or replaced, halt the rollout.
        if (run.Verdict == Verdict.Patched && !ports.Kernel.Read().HasInForce(run.Patch!))
        {
            var reason = $"{run.Patch!.Name} was in force, but has been removed or replaced";
            run = run with { Verdict = Verdict.LoadRefused, Reason = reason };
        }

        // An abort on the way back does nothing more than halt the rollout.
        if (run is { Phase: Phase.Release, IsReleaseRetry: false, TokenRelease: not TokenRelease.Begun }
            && !run.Verdict.Halts() && ports.Host.IsAbortRequested())
            run = run with { Verdict = Verdict.Aborted, Reason = $"{Stops.DescribeAbort()}; {run.Reason}" };

        try
        {
            return TryPhase(run);
        }
        catch (ToolFailedException e)
        {
            if (EndIfOverdue(run, e) is { } end)
                return end;
            throw;
        }
    }

    private StepResult TryPhase(Run run) => run.Phase switch
    {
        Phase.Acquire => Acquire(run),
        Phase.Gate => Gate(run),
        Phase.Standby => Standby(run),
        Phase.Drain => TryUnlessEnded(run, Drain),
        Phase.Trial => WaitForTrial(run),
        Phase.Reboot => TryUnlessEnded(run, Reboot),
        Phase.Rejoin => Rejoin(run),
        Phase.Install => TryUnlessEnded(run, Install),
        Phase.Load => Load(run),
        Phase.Verify => run.Rehearsal is null ? Verify(run) : TryUnlessEnded(run, VerifyRehearsal),
        Phase.Soak => Soak(run),
        Phase.Unstandby => Unstandby(run),
        Phase.Confirm => Confirm(run),
        Phase.Pause => Pause(run),
        Phase.Persist => PersistPatch(run),
        Phase.Release => Release(run),
        // Only a run that failed reaches these phases.
        Phase.Reverse => Reverse(run),
        Phase.Rollback => RollBack(run),
        Phase.Parked => Park(run),
    };

    // First ask whether the run may continue. An abort works even if the cluster cannot be read.
    private StepResult TryUnlessEnded(Run run, Func<Run, ClusterView, StepResult> phase)
    {
        if (Stops.FindInAnyPhase(run) is { } stop)
            return Fail(run, stop);
        var isSlowDrain = run.Phase == Phase.Drain && Elapsed(run) >= RunTimes.ShortWait;
        var view = isSlowDrain ? Stops.ReadWhileWaiting(run) : ports.Cluster.Read();
        var end = Stops.FindBeforeChange(run, view);
        return end is null ? phase(run, view) : Fail(run, end);
    }

    private static bool HasNothingToDo(Phase phase, Run run) => phase switch
    {
        Phase.Standby => run.FoundInStandby || run.Drain == DrainMode.None,
        Phase.Drain => run.Drain == DrainMode.None,
        Phase.Trial => run.Trial is not { IsDrained: true, Step: not TrialStep.Passed },
        Phase.Reboot or Phase.Rejoin => run.NewKernel is null,
        Phase.Install => run.Patch?.Package is null,
        Phase.Load => run.Patch is null,
        Phase.Verify => run.Patch is null && run.Rehearsal is null,
        Phase.Soak => run.Rehearsal is not null,
        Phase.Unstandby => run.Drain == DrainMode.None && !run.IsStandbyPending,
        Phase.Confirm => run.IsReleaseRetry,
        Phase.Pause => !IsSuccess(run) || (run.Policy.Pause == TimeSpan.Zero && run.SoakLeft == TimeSpan.Zero),
        Phase.Persist => !IsSuccess(run) || run.Patch is null || run.Policy.Persist == Persist.No,
        _ => false,
    };

    private static bool IsSuccess(Run run) => run.Verdict.IsSuccess() && !run.IsReleaseRetry;

    // The phase is done: on to the next one that has something to do.
    private StepResult GoToNext(Run run) => GoTo(run, FindNextPhase(run, run.Phase));

    private Run WithTokenTaken(Run run) => run with { TokenTaken = Now.Wall, TokenSince = Now.Uptime };

    private static Phase FindNextPhase(Run run, Phase phase) =>
        s_phases.SkipWhile(next => next != phase).Skip(1).First(next => !HasNothingToDo(next, run));

    // The run cannot continue. Decides where it goes from this phase. It stays here while the node's health cannot be
    // read.
    private StepResult Fail(Run run, Verdict verdict, string reason)
    {
        run = run with { Verdict = verdict, Reason = reason };
        return run.Phase switch
        {
            // Nothing was changed yet, or the node is back in service.
            Phase.Acquire or Phase.Gate or Phase.Confirm or Phase.Pause or Phase.Persist => GoTo(run, Phase.Release),
            Phase.Trial when !run.Trial!.IsDrained => GoTo(run, Phase.Release),
            // First remove what the loader left in the kernel. If it is unknown whether it was started, look there.
            Phase.Load when Probation.WasStarted(run) != false => ReverseFailedLoad(run),
            // Only a reboot makes the kernel safe again, or you decide.
            _ when IsKernelUnsafe(run) => LeaveUnsafeKernel(run),
            // The kernel was changed. The node only returns to service if it is healthy.
            Phase.Reverse or Phase.Verify or Phase.Soak when run.Rehearsal is null => ReturnIfHealthy(run),
            _ => ReturnToService(run),
        };
    }

    private StepResult Fail(Run run, Ending ending) => Fail(run, ending.Verdict, ending.Reason);

    private StepResult Refuse(Run run, Issue issue) =>
        Fail(run with { RefusedBy = issue.Id }, Verdict.Refused, issue.ToString());

    private static bool IsKernelUnsafe(Run run) => run.Rehearsal is null
        && run.Phase is Phase.Rejoin or Phase.Reverse or Phase.Verify or Phase.Soak
        && run.Verdict is Verdict.Unhealthy or Verdict.ReversalStalled;

    // A run that failed returns its node to service like any other.
    private StepResult ReturnToService(Run run) => GoTo(run, FindNextPhase(run, Phase.Soak));

    private StepResult GoTo(Run run, Phase phase) =>
        StepResult.AtOnce(run with { Phase = phase, PhaseSince = Now.Uptime, WaitingSince = null, Ended = null });

    /// <summary>
    /// Ends a phase if a tool still fails a minute after its limit. A phase checks its limit after it has read the
    /// cluster, so a tool that always fails would keep the run there forever.
    /// </summary>
    /// <returns>Null if there is time left, or if the phase can only try again.</returns>
    public StepResult? EndIfOverdue(Run run, ToolFailedException failure)
    {
        if (FindLimit(run) + s_minute is not { } limit || Elapsed(run) <= limit)
            return null;
        var phase = run.Phase.Word();
        var reason = $"phase {phase} ended after {Seconds(limit)}, because a tool still failed: {failure.Message}";
        return run.Phase switch
        {
            Phase.Standby or Phase.Drain => Fail(run, Verdict.DrainFailed, reason),
            Phase.Reboot => EndReboot(run, reason),
            Phase.Rejoin => Fail(run, Verdict.RebootFailed, reason),
            Phase.Install => Fail(run, Verdict.InstallFailed, reason),
            Phase.Soak => EndSoak(run),
            Phase.Confirm => GiveUpWaiting(run, failure.Message),
            Phase.Pause => EndPause(run),
            Phase.Persist => Fail(run, Verdict.NotPersisted, reason),
            _ => Fail(run, Verdict.Refused, reason),
        };
    }

    private bool IsOverdue(Run run) => Elapsed(run) > FindLimit(run);

    // How long the phase may take. Null if it can only try again.
    private TimeSpan? FindLimit(Run run) => run.Phase switch
    {
        Phase.Gate => s_idleTimeout,
        Phase.Standby => s_standbyTimeout,
        Phase.Drain => TimeLeftToDrain(run),
        Phase.Trial => run.Trial!.Since - run.PhaseSince + FindStepLimit(run, run.Trial),
        Phase.Reboot => TimeLeftToDrain(run) + (run.NewKernel!.IsRebootRequested ? s_rebootTimeout : s_minute),
        Phase.Rejoin or Phase.Confirm => run.Policy.ConfirmTimeout,
        Phase.Install => s_installTimeout,
        // The checks before the load have less time.
        Phase.Load => TimeLeftToDrain(run) + run.Policy.TransitionTimeout,
        // In a real run, this phase only reads the kernel.
        Phase.Verify when run.Rehearsal is not null => HealthWatch.LongestUnknown,
        Phase.Soak => run.Policy.Soak,
        Phase.Pause => FindPauseLimit(run),
        Phase.Persist => s_persistTimeout,
        _ => null,
    };

    // You may change the parameter during the pause. The phase must also end if the parameters cannot be read.
    private TimeSpan FindPauseLimit(Run run)
    {
        var pause = (Fact.Try(ports.Host.ReadPolicy).OrNull() ?? run.Policy).Pause;
        return pause > run.SoakLeft ? pause : run.SoakLeft;
    }

    private static readonly TimeSpan s_minute = TimeSpan.FromMinutes(1);

    // How soon to read again: after a change of our own, if something is in progress, and if it may take forever.
    private static readonly TimeSpan s_readBack = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan s_poll = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan s_idlePoll = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_movePoll = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan s_usualMove = TimeSpan.FromSeconds(2);

    private TimeSpan Elapsed(Run run) => run.TimeInPhase(Now);

    // While resources move. Most need only a moment. If it takes long, read less often, because the DC logs each
    // question.
    private static TimeSpan PollWhileMoving(TimeSpan waited)
    {
        if (waited < s_usualMove)
            return s_movePoll;
        return waited < RunTimes.ShortWait ? s_poll : s_idlePoll;
    }

    private static string Seconds(TimeSpan time) => $"{time.TotalSeconds:0} s";

    private bool HasToken(Run run) => ports.Tokens.Read()?.IsHeldBy(run.Node, run.Id) == true;

    private Preflight PreflightOf(Run run, KernelView kernel) => new(ports, run.Policy, run.Node, Now)
    {
        Kernel = kernel,
        Patch = run.Patch,
        NewKernel = run.NewKernel,
        IsRehearsal = run.Rehearsal is not null,
        Drain = run.Drain,
        HasHadTrial = run.Trial?.Step == TrialStep.Passed,
    };

    private static TokenUse UseOfToken(Run run) => run.Rehearsal is null ? TokenUse.Run : TokenUse.Rehearsal;
}
