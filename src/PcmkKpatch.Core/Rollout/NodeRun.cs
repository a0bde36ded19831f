namespace PcmkKpatch.Core.Rollout;

/// <summary>
/// One node's run. It goes through the table in NodeRun.Phases.cs. The journal names each phase before it is tried, so
/// a worker that was killed starts again right there. A phase first reads what is left to do, may be killed after any
/// change, and never sleeps. A rehearsal skips the phases that change the kernel.
/// </summary>
public sealed partial class NodeRun(NodePorts ports, Func<Moment> clock)
{
    // A step may take minutes, because it starts your own programs. So a phase is timed from its real beginning.
    private Moment Now => clock();

    // The parts answer questions. Only this class changes a phase or a verdict.
    private StopReasons Stops => new(
        ports.Host, ports.Tokens, ports.Holds, ports.Rehearsals, ports.Updates, ports.Cluster, ports.Forecast, clock);

    private TurnOrder Turns =>
        new(ports.Host, ports.Cluster, ports.Forecast, ports.Rehearsals, ports.Updates, clock);

    private HealthWatch Watch => new(ports.Health, ports.Kernel, ports.Holds, Stops, clock);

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
        if (WaitForTimer(run) is { } wait)
            return wait;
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

        if (run is { Steering: Steering.Due, Phase: Phase.Standby or Phase.Confirm })
            return Steer(run);
        try
        {
            RenewToken(run);
            return RowOf(run.Phase).Step(this, run);
        }
        catch (ToolFailedException e)
        {
            if (EndIfOverdue(run, e) is { } end)
                return end;
            throw;
        }
    }

    // The other nodes report a token that is older than any run takes. They do not know how slow the resources may be.
    private void RenewToken(Run run)
    {
        var isSlow = run.Phase switch
        {
            Phase.Drain => Elapsed(run) > run.Policy.DrainTimeout,
            Phase.Confirm => Elapsed(run) > run.Policy.ConfirmTimeout,
            _ => false,
        };
        if (isSlow && !IsOverdue(run) && ports.Tokens.Read() is { State: TokenState.Held } token
            && token.IsHeldBy(run.Node, run.Id) && token.IsOlderThan(s_tokenRenewal, Now.Wall))
            _ = ports.Tokens.Swap(token, Token.Held(run.Node, run.Id, token.Boot, Now.Wall, token.Use, token.Build));
    }

    // First ask whether the run may continue. An abort works even if the cluster cannot be read.
    private StepResult TryUnlessEnded(Run run, Func<Run, ClusterView, StepResult> phase)
    {
        if (Stops.FindInAnyPhase(run) is { } stop)
            return Fail(run, stop);
        var isSlowDrain = run.Phase == Phase.Drain && Elapsed(run) >= RunTimes.ShortWait;
        var view = isSlowDrain ? Stops.ReadWhileWaiting(run) : ports.Cluster.Read();
        if (EndSteeringIfIdle(run, view) is { } steered)
            return steered;
        var end = Stops.FindBeforeChange(run, view);
        return end is null ? phase(run, view) : Fail(run, end);
    }

    private static bool IsSuccess(Run run) => run.Verdict.IsSuccess() && !run.IsReleaseRetry;

    // The phase is done: on to the next one that has something to do.
    private StepResult GoToNext(Run run) => GoTo(run, FindNextPhase(run, run.Phase));

    private Run WithTokenTaken(Run run) => run with { TokenTaken = Now.Wall, TokenSince = Now.Uptime };

    // The run cannot continue. Decides where it goes from this phase. It stays here while the node's health cannot be
    // read.
    private StepResult Fail(Run run, Verdict verdict, string reason)
    {
        if (run is { Evacuation: Evacuation.Begun, Phase: Phase.Standby or Phase.Drain })
            return EndEvacuation(run, verdict, reason);
        run = run with { Verdict = verdict, Reason = reason };
        return run.Phase switch
        {
            Phase.Confirm or Phase.Pause when run is { Verdict: Verdict.Unhealthy, Rehearsal: null }
                and { Evacuation: Evacuation.None, HasMissingResources: false } => ParkInService(run),
            // The services that its drain has moved come back.
            Phase.Drain or Phase.Trial when verdict == Verdict.TrialFailed && run.Trial!.IsDrained =>
                ReturnToService(run with { Steering = Steering.Due }),
            // Nothing was changed yet, or the node is back in service.
            Phase.Gate or Phase.BeforeDrain => GoTo(run, Phase.Release),
            _ when !run.Phase.IsOutOfService() => GoTo(run, Phase.Release),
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
        && run.Phase is Phase.Rejoin or Phase.Reverse or Phase.Verify or Phase.Soak or Phase.BeforeReturn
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
        return RowOf(run.Phase).IfOverdue(this, run, new Overdue(reason, failure.Message));
    }

    private bool IsOverdue(Run run) => Elapsed(run) > FindLimit(run);

    private TimeSpan? FindLimit(Run run) => RowOf(run.Phase).Limit(this, run);

    private static readonly TimeSpan s_minute = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_tokenRenewal = TimeSpan.FromMinutes(20);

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
        Work = run.Work,
        IsRehearsal = run.Rehearsal is not null,
        Drain = run.Drain,
        HasHadTrial = run.Trial?.Step == TrialStep.Passed,
    };

    private static TokenUse UseOfToken(Run run) => run.Rehearsal is null ? TokenUse.Run : TokenUse.Rehearsal;
}
