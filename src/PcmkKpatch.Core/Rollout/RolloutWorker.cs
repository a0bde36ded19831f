namespace PcmkKpatch.Core.Rollout;

/// <summary>
/// What the worker does each time it wakes up: read the journal, step the run in it or begin one, and journal the
/// result. It keeps nothing in memory, so a worker that was killed and started again is the same worker.
/// </summary>
public sealed class RolloutWorker(NodePorts ports, Func<Moment> clock)
{
    private const string Watches = "watching this node for its trial under load";

    private Moment Now => clock();

    private Probation Probation => Probation.Of(ports, clock);

    /// <exception cref="ToolFailedException">Try the same again later.</exception>
    public StepResult Tick()
    {
        var entry = ports.Journal.Read();
        var step = entry.Run is { } run ? Continue(run) : Begin(entry.Damaged);
        step = WithPhaseStart(step, entry.Run);
        if (step.After is null)
            ports.Journal.Close(step.Run);
        else if (step.Run is not null && step.Run != entry.Run)
            step = Write(step, entry.Run);
        // If this fails, the next step or worker tries again.
        var rejected = Fact.Try(() => new Rejections(ports, clock).Apply(entry.Run)).OrNull();
        return step with { PreviousRun = entry.Run, Rejected = rejected ?? [] };
    }

    /// <summary>
    /// Notes that you shut this node down or reboot it. Otherwise the next boot would take that for a crash, and
    /// quarantine the patch.
    /// </summary>
    public void NoteShutdown()
    {
        // The run of an earlier boot says how that one has ended, which may have been a crash.
        var run = ports.Journal.Read().Run is { } stored && stored.Boot == ports.Host.BootId ? stored : null;
        // While the kernel is being changed, a reboot may be the only way out. Then the patch stays on probation. A run
        // that is parked because the node did not reboot has not changed the kernel.
        var isKernelUnsafe = run is { Verdict: not Verdict.RebootFailed } && PhaseTable.RowOf(run.Phase).ChangesKernel;
        if (run is not null && (!isKernelUnsafe || run.Phase == Phase.Parked))
            ports.Journal.Write(run with { IsShutDown = true });
        if (isKernelUnsafe)
            return;
        Probation.EndForShutdown();
        // You may reboot the node during a long pause. It must not return to its old kernel, as it does after a crash.
        // This comes last, because the boot loader may fail or hang.
        if (run is { Phase: Phase.Pause } && new NodeRun(ports, clock).SettleChanges(run)?.Run is { } chosen)
            ports.Journal.Write(chosen with { IsShutDown = true });
    }

    // A node that waits for its own run may still have to answer for the patch that it has.
    private StepResult Continue(Run run)
    {
        if (run.Phase != Phase.Acquire)
            return new NodeRun(ports, clock).Step(run);
        var (poll, isBetweenRuns) = Fact.Try(() => WatchWhileWaiting(run)).OrNull() ?? new Watching(null);
        var step = new NodeRun(ports, clock).Step(run);
        if (poll is null || (step.After is null && ports.Host.IsDebugStart))
            return step;
        if (step.After is not null)
            return step with { After = step.After < poll ? step.After : poll };
        // Something else may become due before that node has waited long enough.
        return isBetweenRuns && step.Run is null
            ? StepResult.Wait(run, poll.Value, Watches) with { State = NodeState.Idle }
            : step with { IsTrialExpected = true };
    }

    private Watching WatchWhileWaiting(Run run)
    {
        var watch = new TrialWatch(ports, clock);
        if (run.Boot != ports.Host.BootId || ports.Host.ReadPolicy() is not { } policy)
            return new(null);
        Probation.EndIfOver(policy, watch);
        return watch.Step(policy, ports.Tokens.Read) is { } poll
            ? new(poll)
            : new(watch.StepBetweenRuns(policy), IsBetweenRuns: true);
    }

    private StepResult WithPhaseStart(StepResult step, Run? before) =>
        step.Run is { } run && run.Phase != before?.Phase ? step with { Run = run.WithPhaseStart(Now.Wall) } : step;

    // Until the gate only the token was changed. If the next phase cannot be journalled, the token is released.
    private StepResult Write(StepResult step, Run? before)
    {
        try
        {
            ports.Journal.Write(step.Run!);
            return step;
        }
        catch (ToolFailedException e) when (before is { Phase: Phase.Gate })
        {
            if (new NodeRun(ports, clock).EndIfOverdue(before.WithoutBaseline(), e) is not { } end)
                throw;
            end = WithPhaseStart(end, before);
            ports.Journal.Write(end.Run!);
            return end;
        }
        catch (ToolFailedException) when (before is { Phase: Phase.Parked } && step.Run!.Phase == Phase.Parked)
        {
            // Only what it tells you has changed, and that must reach you. The next tick would read the old run, so
            // a step that is due at once is taken here.
            return step.After == TimeSpan.Zero
                ? Write(WithPhaseStart(new NodeRun(ports, clock).Step(step.Run), before), before)
                : step;
        }
        catch (ToolFailedException e) when (before is not null)
        {
            step = ReturnWithoutJournal(step, before, e);
            ports.Journal.Write(step.Run!);
            return step;
        }
    }

    // The disk may stay read-only, and that must not keep the node in standby. So end the standby before it is
    // journalled. The next step then sees that it has ended.
    private StepResult ReturnWithoutJournal(StepResult step, Run before, ToolFailedException failure)
    {
        var run = new NodeRun(ports, clock);
        var isKernelUntouched = before is { Phase: Phase.Standby or Phase.Drain or Phase.Trial or Phase.Install }
            or { Phase: Phase.Drained }
            or { Phase: Phase.Reboot, Work.IsRebootRequested: false }
            or { Phase: Phase.Leave, Update.IsAway: false };
        var isReturning = step.Run!.Phase is Phase.BeforeReturn or Phase.Unstandby;
        if (isKernelUntouched && !isReturning && run.EndIfOverdue(before, failure) is { } end)
            step = WithPhaseStart(end, before);
        // Nobody publishes that the node returns, so do not wait for that.
        if (step.Run is { Phase: Phase.BeforeReturn or Phase.Unstandby } back)
            _ = run.Step(back with { Phase = Phase.Unstandby, PhaseSince = TimeSpan.Zero });
        return step;
    }

    private StepResult Begin(string? damaged)
    {
        if (ports.Software.IsBlocked())
        {
            var lost = Catalogue.UpdateJournalLost.With();
            throw new ToolFailedException("the update", null, RequiredAction.Of(lost).ToString()) { Issue = lost };
        }

        // Without a run in the journal, the cluster should have nothing of ours. If it does, the journal was lost.
        var token = ports.Tokens.Read();
        var hasToken = token?.IsHeldOn(ports.Host.Node) == true;
        if (hasToken && ports.Journal.FindEnded(token!.Run) is { } ended)
            return StepResult.AtOnce(new NodeRun(ports, clock).ReleaseAgain(ended));
        if (hasToken || ports.Cluster.ReadStandby().IsOurs)
            return RecoverWithoutJournal(hasToken ? token : null, damaged);
        Probation.EndIfLeftOver(new TrialWatch(ports, clock));
        if (ports.Host.ReadPolicy() is not { } policy)
            return StepResult.Done("the agent is stopped on this node");
        if (!ports.Host.IsDebugStart && new TrialWatch(ports, clock).Step(policy, () => token) is { } poll)
            return new StepResult(null, poll, Watches);
        ports.Host.ClearAbort();
        return StepResult.AtOnce(NewRun(ports.Host.NewRunId(), policy));
    }

    private StepResult RecoverWithoutJournal(Token? token, string? damaged)
    {
        var run = NewRun(token?.Run ?? ports.Host.NewRunId(), ports.Host.ReadPolicy() ?? Parameters.Defaults);
        var found = token is null ? "in the standby of pcmk-kpatch" : "with the token";
        var cause = damaged is null ? "" : $" ({damaged})";
        return new NodeRun(ports, clock).Recover(run, token, $"{found}, but without a journal of its run{cause}");
    }

    private Run NewRun(string id, Policy policy) => new()
    {
        Id = id,
        Node = ports.Host.Node,
        Boot = ports.Host.BootId,
        Started = Now.Wall,
        StartedBy = ports.Host.StartedBy,
        Phase = Phase.Acquire,
        PhaseSince = Now.Uptime,
        Policy = policy,
    };

    // Poll is null if no other node waits for this one.
    private sealed record Watching(TimeSpan? Poll, bool IsBetweenRuns = false);
}
