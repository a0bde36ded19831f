using static PcmkKpatch.Core.Steps.Outcomes;
using static PcmkKpatch.Core.Steps.RunTimes;

namespace PcmkKpatch.Core.Steps;

/// <summary>The phase that waits until a run is due and may begin, and takes the token: acquire.</summary>
internal sealed class AcquireSteps(RunContext context) : PhaseSteps(context)
{
    private static readonly TimeSpan s_tokenRenewal = TimeSpan.FromMinutes(20);

    // A window may stay closed for weeks, and each poll starts processes. But when it opens, no node may notice that so
    // late that it loses its turn.
    private static readonly TimeSpan s_windowPoll = TimeSpan.FromSeconds(30);

    // A change of the token ends each wait. So this only matters if Pacemaker has stopped writing its CIB to the disk,
    // and for the first question of a trial, which a waiting node may answer that much later.
    private static readonly TimeSpan s_tokenPoll = TimeSpan.FromSeconds(10);

    private EvacuationSteps EvacuationSteps => new(Context);

    private RecoverySteps RecoverySteps => new(Context);

    private TrialWait TrialWait => new(Context);

    private TurnOrder Turns => new(Ports, Clock);

    public Outcome Acquire(Run run)
    {
        // This node was made from a copy of another node's disk. The next worker begins a run of its own.
        if (run.Node != Ports.Host.Node)
            return Stay(StepResult.Done($"the run in the journal belongs to {run.Node}"));
        var token = Ports.Tokens.Read();
        if (token?.IsHeldOn(run.Node) == true)
            return ContinueWithToken(run, token);
        run = run.WithoutBaseline();
        // Our standby stops the agent too. An old CIB that was pushed from a file may have brought it back.
        if (Ports.Host.ReadPolicy() is not { } policy)
        {
            run = TrialWait.Forget(run);
            return Ports.Cluster.ReadStandby().IsOurs
                ? RecoverySteps.EndLostRun(run, token: null, "in the standby of pcmk-kpatch, but without a run")
                : Stay(StepResult.Done("the agent is stopped on this node"));
        }

        run = run with { Policy = policy };
        new Halts(Ports.Halts).Remember(token, Ports.Journal.ReadLast);
        return EvacuationSteps.ParkAfterTrial(run, token) ?? AcquireForWork(run, token);
    }

    private Outcome AcquireForWork(Run run, Token? token)
    {
        var policy = run.Policy;
        // A requested rehearsal comes first. It does not matter whether a patch is due.
        run = WithRequestedRehearsal(run);
        new UpdatePreparation(Ports, Clock).Step(policy);
        var kernel = Ports.Kernel.Read();
        var due = run.Rehearsal is null ? DueWork.Read(policy, kernel, Ports) : [new DueTask()];
        if (due is [{ Work.IsUndo: true }, ..] && new UndoSteps(Context).EndHalt(run, token) is { } resumed)
            return resumed;
        run = TrialWait.Resume(run, due);
        var outcome = TrialWait.WaitForEnd(run, token, due) ?? AcquireForTask(run, token, kernel, due);
        return outcome is Outcome.Staying stay
            ? stay with { Step = stay.Step with { Due = OwnReport.KindsOf(due) } }
            : outcome;
    }

    private Outcome AcquireForTask(Run run, Token? token, KernelView kernel, IReadOnlyList<DueTask> due)
    {
        // A rehearsal, and a run that you start by hand, do not need an allowed rollout.
        var isPrivate = token is null && (run.Rehearsal is not null || Ports.Host.IsDebugStart);
        var checks = PreflightOf(run.With(Work.None), kernel) with
        {
            Token = token,
            NeedsToken = !isPrivate,
            AsksDc = false,
        };
        // The checks of the chosen task have read the cluster already.
        var asked = checks;
        var choice = DueWork.Choose(due, task => (asked = checks.For(task)).Ask(Stage.Acquire).Refusal);
        if (choice is { Chosen: null, Refused.Count: 0 })
            return EndWithoutWork();
        if (choice.Chosen is not { } chosen)
        {
            // A waiting node may have no cluster to ask.
            _ = Attempt.Run(() => LostNodes.QuarantinePatches(asked));
            return Stay(WaitFor(run, ChooseReported(choice, due)) with { Obstacle = choice.Refused[^1].Why.Id });
        }

        if (LateNodes.Find(asked) is { } late)
            return Stay(WaitFor(run, late));
        if (TrialWait.WaitForOtherNode(run, asked.Cluster, due) is { } wait)
            return wait;
        // The gate chooses the patch for the running kernel again.
        var (work, patch) = (chosen.Work.LeavesCluster ? chosen.Work : Work.None, chosen.Work.PatchAlone);
        if (Turns.FindNodeAhead(run.With(work), token, patch, asked.Reports) is { } ahead)
            return WaitForTurnOf(ahead, run);
        // If the DC still sleeps because of the last release, wait for it here, and not with the token.
        var view = Ports.Cluster.Read();
        if ((WaitWhileMoving(run, view) ?? LetBetterNodeBegin(run, token, patch, view)) is { } later)
            return later;
        run = TrialWait.TakeOver(run, chosen.Work).With(WithPatch(work, run.Policy));
        return TakeToken(run with { HasPrivateToken = isPrivate }, token, view, due);
    }

    // An update may have been withdrawn during this step, and no other step follows.
    private Outcome EndWithoutWork()
    {
        new UpdatePreparation(Ports, Clock).CleanUp();
        return Stay(StepResult.Done("no patch is due on this node"));
    }

    // The request in the CIB only shows the update, so its node names the patch.
    private static Issue ChooseReported(DueChoice choice, IReadOnlyList<DueTask> due)
    {
        var issue = choice.Refused.Select(refused => refused.Why).Aggregate(ChooseReported);
        return due[0].Work.Update is not null && DueWork.FindPatch(due) is { } patch && !issue.Kind.ActionRequired
            ? issue with { Why = $"the live patch {patch.Name} is due, too, but {issue.Why}" }
            : issue;
    }

    // A reboot and a patch may be due. If the patch only waits for its window, report what prevents the reboot. But do
    // not ask you yet whether to reboot: after the load, the node checks again whether that can wait.
    private static Issue ChooseReported(Issue ofReboot, Issue ofPatch) =>
        (ScheduleChecks.IsOfTimetable(ofPatch.Id) && ofReboot.Id != Catalogue.RebootNeedUnknown.Id
            && ofReboot.Id != Catalogue.ScheduleUpdate.Id)
        || ofReboot.Id == Catalogue.UpdateRefused.Id || ofPatch.Id == Catalogue.ApprovedPending.Id
            ? ofReboot
            : ofPatch;

    private Run WithRequestedRehearsal(Run run)
    {
        var request = Ports.Rehearsals.Read();
        var isRequested = request is not null
            && RehearsalNotes.IsWanted(request, run.Node, Ports.Journal.ReadRehearsals(), Now.Wall);
        if (!isRequested)
            return run with { Rehearsal = null };
        return run.Rehearsal?.Id == request!.Id ? run : run with { Rehearsal = new RehearsalNotes { Id = request.Id } };
    }

    private StepResult WaitFor(Run run, Issue issue)
    {
        var isAway = issue.Id == Catalogue.FleetAway.Id;
        run = isAway ? run.Waiting(Now) : run with { WaitingSince = null };
        // The last run has just released the token, and publishes in a moment that its node is back in service. If that
        // takes longer, the token was freed by hand.
        if (isAway && run.TimeWaited(Now) < ShortWait)
            return WaitForNode(run, issue.Why) with { After = Poll };
        // While all windows are closed, there is time for everything but what you have just requested.
        var isClosed = run.Rehearsal is null && issue.Id != Catalogue.UpdatePreparing.Id
            && run.Policy.Timetable().Open(Now.Wall) is null
            && run.Policy.Timetable(ofReboots: true).Open(Now.Wall) is null;
        // Each question about the replicas logs in to a database.
        var isLong = isClosed || ScheduleChecks.IsOfTimetable(issue.Id) || issue.Id == Catalogue.ScheduleMinAge.Id
            || issue.Id == Catalogue.ScheduleUpdate.Id || issue.Id == Catalogue.ReplicaNeeded.Id
            || issue.Id == Catalogue.ReplicaBehind.Id || issue.Id == Catalogue.ReplicaUnknown.Id;
        var poll = isLong ? s_windowPoll : IdlePoll;
        // Before the first rollout, it is normal that none is allowed. Later, something has deleted the token. A run
        // that you started by hand before the first rollout had a token of its own.
        var isFirstRollout = issue.Id == Catalogue.TokenMissing.Id
            && Ports.Journal.ReadLast() is null or { HasPrivateToken: true };
        var isAcknowledged = Catalogue.IsOfQuarantine(issue.Id)
            && Quarantine.AreAcknowledged(Ports.Holds.ReadAll().OfPatches, Ports.Halts.ReadResumed());
        if (issue.Kind.ActionRequired && !isFirstRollout && !isAcknowledged)
        {
            return StepResult.WaitForYou(run, poll, RequiredAction.Of(issue)) with
            {
                State = NodeState.RequireAction($"{new RequiredAction(issue.Why, issue.Remedy)}", issue.Id),
                IsReportedElsewhere = issue.Kind.IsReportedElsewhere,
            };
        }

        // You want a run now. So debug-start fails at once, and does not wait for a window or the end of a hold.
        if (Ports.Host.IsDebugStart && issue.Id.StartsWith("schedule.", StringComparison.Ordinal))
        {
            return StepResult.WaitForYou(run, IdlePoll, RequiredAction.Of(issue)) with
            {
                State = NodeState.WaitingFor(issue),
                IsReportedElsewhere = true,
            };
        }

        return issue.Id == Catalogue.TokenHeld.Id
            ? WaitForNode(run, issue.Why) with { After = s_tokenPoll }
            : StepResult.Wait(run, poll, issue.ToString()) with { State = NodeState.WaitingFor(issue) };
    }

    // A node that has just joined publishes its quarantine before the cluster is idle. If the cluster stays busy, take
    // the token all the same, because the gate reports that.
    private Outcome? WaitWhileMoving(Run run, ClusterView view)
    {
        if (view.IsDcIdle || Turns.HasWaitedEnough(run))
            return null;
        run = run.Waiting(Now);
        var poll = PollWhileMoving(run.TimeWaited(Now));
        return Stay(WaitForNode(run, "the cluster is still moving resources") with { After = poll });
    }

    private Outcome? LetBetterNodeBegin(Run run, Token? token, PatchModule? patch, ClusterView view) =>
        Turns.FindBetterNode(run, token, patch, view) is { } better && Ports.Tokens.Swap(token, Token.FreeFor(better))
            ? WaitForTurnOf(better, run)
            : null;

    private Outcome WaitForTurnOf(string next, Run run) =>
        Stay(WaitForNode(run.Waiting(Now), $"it is the turn of {next}"));

    private static StepResult WaitForNode(Run run, string why) =>
        StepResult.Wait(run, IdlePoll, $"waiting for its turn: {why}") with { State = NodeState.WaitingForNode };

    private Outcome TakeToken(Run run, Token? token, ClusterView view, IReadOnlyList<DueTask> due)
    {
        if (token is not null && new Halts(Ports.Halts).FindLost(run.Node, Now.Wall) is { } halted)
        {
            _ = Ports.Tokens.Swap(token, halted);
            return Wait(run, ReadBack, $"{halted.Node}: {halted.Reason}");
        }

        // Journal the run before it takes the token. The baseline is the largest part of the record, so the journal has
        // enough space for it later. And if the worker is killed right after it took the token, it knows its run.
        Ports.Journal.Write(run with { ResourceBaseline = Baseline.Of(view) });
        // If this node crashes during the load and never comes back, only the token says which patch it was.
        var build = DueWork.FindPatch(due)?.BuildId ?? "";
        return Ports.Tokens.Swap(token, Token.Held(run.Node, run.Id, run.Boot, Now.Wall, run.UseOfToken(), build))
            ? GoToNext(run.WithTokenTaken(Now))
            : Wait(run, TimeSpan.Zero, "another node took the token first");
    }

    // This node already has the token. If that is from before this boot, the run was just about to take it, and has
    // journalled its baseline for that. Otherwise the disk was restored, and the run may have crashed this node.
    private Outcome ContinueWithToken(Run run, Token token)
    {
        var isOfRun = token.Run == run.Id && (token.Boot == run.Boot || run.ResourceBaseline.Count > 0);
        run = run.WithoutBaseline();
        if (isOfRun)
            return GoToNext(run.WithTokenTaken(Now));
        return Ports.Journal.FindEnded(token.Run) is { } ended
            ? AtOnce(RecoverySteps.RepeatRelease(ended))
            : RecoverySteps.EndLostRun(
                run with { Id = token.Run }, token, "with a token that its journal does not know");
    }

    // The other nodes report a token that is older than any run takes. They do not know how slow the resources may be.
    public void RenewToken(Run run)
    {
        var isSlow = run.Phase switch
        {
            Phase.Drain => Elapsed(run) > run.Policy.DrainTimeout,
            Phase.Confirm => Elapsed(run) > run.Policy.ConfirmTimeout,
            _ => false,
        };
        if (isSlow && !IsOverdue(run) && Ports.Tokens.Read() is { State: TokenState.Held } token
            && token.IsHeldBy(run.Node, run.Id) && token.IsOlderThan(s_tokenRenewal, Now.Wall))
            _ = Ports.Tokens.Swap(token, Token.Held(run.Node, run.Id, token.Boot, Now.Wall, token.Use, token.Build));
    }
}
