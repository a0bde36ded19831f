using static PcmkKpatch.Core.Steps.Outcomes;
using static PcmkKpatch.Core.Steps.RunTimes;

namespace PcmkKpatch.Core.Steps;

/// <summary>The last phase of every run: release.</summary>
internal sealed class ReleaseSteps(RunContext context) : PhaseSteps(context)
{
    private SteeringSteps SteeringSteps => new(Context);

    private TrialSteps TrialSteps => new(Context);

    private TurnOrder Turns => new(Ports, Clock);

    private RetryCounts Retries => new(Ports.Journal);

    // The end of every run, successful or not: the token becomes free, or the rollout is halted.
    public Outcome Release(Run run)
    {
        // A partition may have brought our standby back.
        if (Ports.Cluster.ReadStandby().IsOurs)
            return GoTo(run, Phase.Unstandby);
        if (run.Steering != Steering.None)
            return SteerInService(run) ?? SteeringSteps.EndSteering(run);
        if (run.Hook is { IsOver: false })
            return GoTo(run, Phase.AfterReturn);
        if (AskChanges(run.Work, steps => steps.PrepareRelease(run)) is { } step)
            return step;
        Probation.SetEnd(run, ending => AwaitsTrial(ending, onlyFirst: true));
        if (run.IsSuccess())
            new PatchKeeper(Ports).NoteSuccess();
        var failedDrains = Retries.CountFailedDrains(run);
        if (failedDrains != run.FailedDrains)
            return AtOnce(run with { FailedDrains = failedDrains });
        var token = Ports.Tokens.Read();
        if (MayChangeToken(run, token))
            return ReleaseToken(run, token);
        // The success of another node does not cancel this failure. Wait for the token, and then halt the rollout. A
        // parked holder halts it by itself.
        if (HasUnreportedFailure(run) && token is { State: TokenState.Held or TokenState.Unreadable })
        {
            var until = token.State == TokenState.Held
                ? $"{token.Node} has released the token"
                : "the token, which another version wrote, is free";
            // Journal this: if the node crashes now, it has not released anything.
            run = run with { TokenRelease = TokenRelease.WaitsToHalt };
            return WaitForYou(run, IdlePoll, new($"{run.Reason}. The rollout is halted as soon as {until}"));
        }

        return EndRun(run, token);
    }

    // A changed node has crashed while this one waited in service, and its services must not go to another changed one.
    // Only the holder of the token steers. Null if there is nothing to wait for.
    private Outcome? SteerInService(Run run)
    {
        if (run is not { Verdict: Verdict.TrialFailed, Trial.IsDrained: false } || Elapsed(run) > run.ConfirmLimit)
            return null;
        var view = Ports.Cluster.Read(asksDc: run.Steering == Steering.On);
        if (run.Steering == Steering.On)
            return SteeringSteps.EndSteeringIfIdle(run, view) ?? Wait(run, Poll, "the services are moving");
        if (!view.Nodes.Any(node => node.Unclean))
            return null;
        if (Ports.Tokens.Read() is { State: TokenState.Free } free)
            _ = Ports.Tokens.Swap(free, Token.Held(run.Node, run.Id, run.Boot, Now.Wall, run.UseOfToken(), ""));
        return HasToken(run) ? SteeringSteps.Steer(run) : null;
    }

    private bool MayChangeToken(Run run, Token? token)
    {
        if (token?.IsHeldBy(run.Node, run.Id) == true)
            return true;
        // A failure halts the rollout even if the token was deleted, freed by hand, or names an older run of this node.
        return HasUnreportedFailure(run)
            && (token is null or { State: TokenState.Free } || token.IsHeldOn(run.Node));
    }

    private Outcome ReleaseToken(Run run, Token? token)
    {
        if (!run.IsReleaseRetry)
            TrialSteps.QuarantineAfterTrial(run);
        new UpdatePreparation(Ports, Clock).NoteEnd(run);
        var after = FindNextToken(run, token);
        var ended = run with { Ended = Now.Wall, TimesPostponed = Retries.CountTimesPostponed(run) };
        if (run is { Rehearsal: null, IsReleaseRetry: false })
            ended = PublishHalt(ended, after);
        return Ports.Tokens.Release(token, after, ended)
            ? Wait(ended with { TokenRelease = TokenRelease.Begun }, ReadBack, "releasing the token")
            : Wait(run, ReadBack, "the token was changed at the same moment; trying again");
    }

    // If this fails, the token is released all the same. The next worker publishes it.
    private Run PublishHalt(Run run, Token? token)
    {
        var hasHalted = token is { State: TokenState.Halted } && !run.Verdict.IsSuccess();
        if (hasHalted || Ports.Journal.ReadLast() is { HasHalted: true })
            _ = Attempt.Run(() => Ports.Halts.Publish(hasHalted ? new Halt(run.Node, run.Id) : null));
        return run with { HasHalted = hasHalted };
    }

    private Token? FindNextToken(Run run, Token? token)
    {
        // You started the run by hand, and no rollout is allowed. So there is none to halt, and nothing to resume. A
        // rehearsal is different: the other nodes need no permission for it, so only a halt ends it. And only a halt
        // tells another node that it has failed in its trial.
        if (run is { HasPrivateToken: true, Rehearsal: null, FailedInTrial: null }
            && token is not { State: TokenState.Free })
            return null;
        Token Halt(string reason) => Token.Halted(run.Node, run.Id, run.Boot, Now.Wall, reason, run.UseOfToken()) with
        {
            Failure = run.FirstFailure(),
        };

        if (run.FailedDrains >= Run.MostFailedDrains)
            return Halt($"{run.Node} was drained {run.FailedDrains} times without loading a patch: {run.Reason}");
        if (run.Verdict.Halts() || run.FailedInTrial is not null)
            return Halt(run.Rehearsal is null ? run.Reason : $"rehearsal failed: {run.Reason}");
        return run.HasPrivateToken ? null : Token.FreeFor(Turns.ChooseNextNode(run));
    }

    // The token is released, but the side of a partition that loses would undo this when the sides meet. So the run
    // only ends if the cluster has quorum, every member is in a known state, and a DC has confirmed it. Another node
    // only takes the token from an idle DC. After that, the DC may be busy with its drain for a long time.
    private Outcome EndRun(Run run, Token? token)
    {
        var isTaken = token is { State: TokenState.Held } && !token.IsHeldOn(run.Node);
        var view = Ports.Cluster.Read(asksDc: !isTaken);
        var isCertain = view.QuorumByMembership && !view.Nodes.Any(node => node is { IsMember: true, Unclean: true });
        var isConfirmed = isTaken || view.IsDcIdle || Elapsed(run) > IdleTimeout;
        if (!isCertain || !isConfirmed)
            return Wait(run, Poll, "the token is released; waiting until the cluster has confirmed it");
        Ports.Host.ClearAbort();
        var ended = run with
        {
            Ended = run.Ended ?? Now.Wall,
            TimesPostponed = Retries.CountTimesPostponed(run),
            NewestKernel = FindNewestKernel(run),
            ExpectsTrial = run.IsSuccess() && AwaitsTrial(run, onlyFirst: false),
        };
        return Stay(StepResult.Done($"{run.Verdict.Word()}: {run.Reason}", ended) with
        {
            IsRolloutHalted = token is { State: TokenState.Halted or TokenState.Parked },
            IsRolloutComplete = run.Verdict.IsSuccess() && StepNotices.IsRolloutComplete(run.Patch, view),
            LeftOut = StepNotices.FindLeftOut(run.Patch, view),
        });
    }

    // You may start an older kernel again, and the node is patched there. That does not change the newest one.
    private string? FindNewestKernel(Run run)
    {
        var before = Ports.Journal.ReadLast()?.NewestKernel;
        // If the old kernel stayed the default, you can make the new one the default to have it tried again.
        if (!run.HasReachedKernel || run.Work.KeepsOldKernel)
            return before;
        var kernel = run.Work.Kernel ?? run.Patch!.Release;
        return before is not null && KernelRelease.IsNewer(before, than: kernel) ? before : kernel;
    }

    // The run changed the kernel and failed, or a trial has failed, and it could not write that into the token yet.
    // A run that has waited in service has no token. So if its node has crashed, only "resume" can say that it did.
    private bool HasUnreportedFailure(Run run) => run.TokenRelease == TokenRelease.Begun
        ? run is { FailedInTrial: not null, HasHalted: false } && !Ports.Halts.ReadResumed().Contains(run.Id)
        : run.FailedInTrial is not null || (run.HasReachedKernel && run.Verdict.Halts());

    // The next node will try under load what this run has put on its node.
    private bool AwaitsTrial(Run run, bool onlyFirst) => TrialSubject.Of(run.Work) is { } wanted
        && wanted with { Patch = run.Patch?.Name } is var subject
        && !(onlyFirst && run.Trial is { IsTried: true } trial && trial.Subject.Covers(subject))
        && new TrialWatch(Ports, Clock).IsAwaited(subject, run.Policy, run.Work.LeavesCluster, onlyFirst);
}
