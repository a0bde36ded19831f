using static PcmkKpatch.Core.Steps.Outcomes;
using static PcmkKpatch.Core.Steps.RunTimes;

namespace PcmkKpatch.Core.Steps;

/// <summary>The phases that return the node to service, also after a failure: unstandby and confirm.</summary>
internal sealed class ReturnSteps(RunContext context) : PhaseSteps(context)
{
    private const string AfterFailedHook = "do by hand what the hook could not do. Then: pcmk-kpatch resume";

    // PAF recommends a monitor every 15 seconds.
    private static readonly TimeSpan s_primaryMonitor = TimeSpan.FromSeconds(20);

    private DrainWatch DrainWatch => new(Context);

    private HandoverSteps HandoverSteps => new(Context);

    private SteeringSteps SteeringSteps => new(Context);

    public Outcome Unstandby(Run run)
    {
        if (Ports.Cluster.ReadStandby().IsOurs)
        {
            if (WaitBeforeReturn(run) is { } wait)
                return wait;
            // Read it again, because you may have put the node in standby during your health_check.
            if (Ports.Cluster.ReadStandby().IsOurs)
            {
                Ports.Cluster.ClearStandby();
                run = run with { HasEndedStandby = true };
            }

            // Usually, the CIB has changed when crm_attribute returns.
            if (Ports.Cluster.ReadStandby().IsOurs)
                return Wait(run, ReadBack, $"ending the standby of {run.Node}");
        }
        else if (Elapsed(run) > WriteLag)
        {
            // You may have ended it, and so accepted a loss.
            run = run with { HasEndedStandby = false };
        }

        // crm_attribute may have been killed while its write was on the way to the DC. If that write arrived after
        // the token was released, the node would stay in standby.
        return run.IsStandbyPending && Elapsed(run) < WriteLag
            ? Wait(run, Poll, "waiting for a standby that was requested earlier and may still be written")
            : GoToNext(run);
    }

    // A node that crashed returns in our standby, without resources. Until it has joined the cluster, it must not
    // write. Then your health_check decides whether it may run resources, unless only this node can run them.
    private Outcome? WaitBeforeReturn(Run run)
    {
        // After anything but a crash, the node returns even if the DC is busy.
        var view = Ports.Cluster.Read(asksDc: run.Verdict == Verdict.NodeDown);
        var isLate = Elapsed(run) > run.Policy.ConfirmTimeout;
        if (view.Local is not { Online: true, Pending: false })
            return isLate ? null : Wait(run, Poll, $"waiting until {run.Node} has joined the cluster");
        if ((HandoverSteps.WatchReturn(run, view) ?? WaitForPrimaryElsewhere(run, view)) is { } other)
            return other;
        if (!DrainWatch.IsStatePublished(run, view))
            return Wait(run, ReadBack, "publishing that this node is about to return");
        if (run.Verdict != Verdict.NodeDown || Ports.Host.IsAbortRequested())
            return null;
        // Your health_check may take long, so the primary is looked for again.
        if (Watch.RunProgram(run) is not { } problem || IsNeededAfterCrash(run, view))
            return WaitForPrimaryElsewhere(run, Ports.Cluster.Read(asksDc: false));
        return isLate
            ? GoTo(run with { Reason = $"{run.Reason}; it stays in standby, because {problem.Why}" }, Phase.Parked)
            : Wait(run, IdlePoll, $"{run.Node} is back, but stays in standby: {problem.Why}");
    }

    // Law 16 comes before law 10. You accept the loss by ending the standby.
    private Outcome? WaitForPrimaryElsewhere(Run run, ClusterView view)
    {
        // After the wait, the phase begins again, with its limits.
        if (StaleReplica.Find(run, view, Ports.Forecast) is not { } issue)
            return run.WaitingSince is null ? null : GoTo(run, Phase.Unstandby);
        run = run.Waiting(Now);
        if (run.TimeWaited(Now) < Minute && StaleReplica.MayBePromotedElsewhere(view, run.Node))
            return Wait(run, Poll, "waiting until another node has the primary");
        return WaitForYou(run, IdlePoll, RequiredAction.Of(issue));
    }

    // If this is still unknown a minute after the limit, the node is parked, because it is unhealthy.
    private bool IsNeededAfterCrash(Run run, ClusterView view)
    {
        try
        {
            return Stops.FindNeeded(run, view) is { Count: > 0 };
        }
        catch (ToolFailedException) when (Elapsed(run) > run.Policy.ConfirmTimeout + Minute)
        {
            return false;
        }
    }

    // The node is back in service when everything runs again that ran before. This also holds for a run that failed,
    // because the drain of the next node relies on this one. If something does not return, the run ends anyway.
    public Outcome Confirm(Run run)
    {
        var view = Ports.Cluster.Read();
        // If the drain ended early, its stops may still be running.
        DrainWatch.WakeStoppingLockDaemon(run, view);
        // The standby can reappear after a partition heals, because the other side still had it.
        if (view.Local is { Online: true, Pending: false, Standby: true } && Ports.Cluster.ReadStandby().IsOurs)
            return GoTo(run, Phase.Unstandby);
        if ((HandoverSteps.WatchReturn(run, view) ?? TakeStandbyBack(run, view)) is { } other)
            return other;
        if (SteeringSteps.EndSteeringIfIdle(run, view) is { } steered)
            return steered;
        var missing = FindMissing(run, view);
        var poll = missing is null ? IdlePoll : PollWhileMoving(Elapsed(run));
        // This is asked last, because it starts processes.
        missing ??= DrainWatch.FindMissingStorage(run, view);
        if (missing is null)
        {
            run = DrainRecord.AfterReturn(run, view, Now, DrainWatch.ReadDowntimes);
            return WaitForPrimary(run, view) ?? HandoverSteps.WaitForReplicas(run, view) ?? EndConfirm(run, view);
        }

        if (IsOverdue(run))
            return GiveUpWaiting(run, missing);
        // What the hook could not do may be why they do not return.
        if (run.Hook is { HasFailed: true })
            return WaitForYou(run, poll, new RequiredAction(run.Reason, AfterFailedHook));
        return run.FenceWarning is { } warning
            ? WaitForYou(
                run, poll, Stored.JoinedText.Read($"{run.Node} returns to service, because of this: {warning}"))
            : Wait(run, poll, $"waiting for the resources: {missing}");
    }

    // The cluster needs seconds to notice that a node has crashed, so the primary may have been lost before the standby
    // ended. Nothing is promoted before that node is fenced.
    private Outcome? TakeStandbyBack(Run run, ClusterView view)
    {
        var isCatchingUp = run.IsHandover
            ? run.Handover!.Step < HandoverStep.Done
            : run.DrainRecord?.ReturnTime is null;
        if (!run.HasEndedStandby || !isCatchingUp
            || !view.Nodes.Any(node => node.Unclean && node.Name != run.Node) || !view.QuorumByMembership
            || StaleReplica.Find(run, view, Ports.Forecast) is null
            || !HasToken(run) || Ports.Cluster.ReadStandby().IsOn)
            return null;
        Ports.Cluster.SetStandby();
        return GoTo(run with { IsStandbyPending = true }, Phase.Unstandby);
    }

    // When PAF stops a PostgreSQL replica, the replica keeps its promotion score. Only a monitor of the primary changes
    // it: _check_locations() in PAF's script/pgsqlms. So after a short standby, as in a rehearsal, the old score says
    // that the replica has caught up, although it may not even be connected.
    private Outcome? WaitForPrimary(Run run, ClusterView view)
    {
        static bool KeepsOldScore(ResourceView resource) => AgentProfile.Of(resource).KeepsOldScore;
        return Elapsed(run) < s_primaryMonitor && view.ActiveOn(run.Node, KeepsOldScore).Count > 0
            ? Wait(run, IdlePoll, $"waiting until the primary has checked the replica on {run.Node}")
            : null;
    }

    // What has not returned to the node yet. Null if everything has.
    private string? FindMissing(Run run, ClusterView view)
    {
        if (view.Local is not { Online: true, Pending: false, Unclean: false } local)
            return $"{run.Node} is not online";
        if (!view.IsDcIdle)
            return "the cluster is still moving resources";
        // Pacemaker empties such a node, but sets no attribute.
        if (local.Standby && !Ports.Cluster.ReadStandby().IsOn)
            return $"{run.Node} is in standby, because a resource failed there (on-fail=standby)";
        // This standby is yours. If it came after the gate, the resources cannot return.
        var hadResources = run.ResourceBaseline.Values.Any(before => before.Nodes?.Contains(run.Node) == true);
        if (local.Standby && (!run.FoundInStandby || hadResources))
            return null;
        // A node that has failed in the trial is about to be drained, so its own instances need not return.
        var nodes = view.Nodes.Select(one => one.Name == run.FailedInTrial ? one with { Standby = true } : one);
        var missing = Baseline.Missing(run.ResourceBaseline, view with { Nodes = [.. nodes] }, mayLag: run.IsHandover);
        return missing.Count > 0 ? string.Join("; ", missing) : null;
    }

    // The resources are back. Check once more whether the node is healthy under its load.
    private Outcome EndConfirm(Run run, ClusterView view)
    {
        // While the node was down, you may have released its token. Ask only now: before the node has joined, it
        // reads the old CIB from its disk.
        if (run is { Verdict: Verdict.NodeDown, TokenRelease: not TokenRelease.Begun } && !HasToken(run))
        {
            // If you have resumed the rollout since, this run must not halt it again.
            if (run.TokenRelease == TokenRelease.NotBegun)
                run = run with { TokenRelease = TokenRelease.Begun };
            return Fail(run, Verdict.TakenAway, $"{run.Reason}; meanwhile its token was taken away");
        }

        if (!run.Verdict.IsSuccessOrRehearsed())
            return GoToNext(run);
        var health = Watch.Check(run, view);
        run = Watch.Note(run, health);
        if (health.Problems.Count == 0 && health.Unknown is { } unknown && !IsOverdue(run))
            return Wait(run, IdlePoll, unknown);
        if (health.IsGood)
            return GoToNext(run);
        var when = run.Drain == DrainMode.None ? "at the end of its run" : "after its resources returned";
        return FailUnhealthy(run, health, when);
    }

    public static Outcome GiveUpWaiting(Run run, string missing)
    {
        var reason = $"resources did not return within {Seconds(run.ConfirmLimit)}: {missing}";
        run = run with { HasMissingResources = true };
        return run.Verdict.Halts()
            ? Fail(run, run.Verdict, $"{run.Reason}; {reason}")
            : Fail(run, Verdict.ResourcesMissing, reason);
    }
}
