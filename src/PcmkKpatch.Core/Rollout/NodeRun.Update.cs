using static PcmkKpatch.Core.Steps.Outcomes;
using static PcmkKpatch.Core.Steps.RunTimes;

namespace PcmkKpatch.Core.Rollout;

/// <summary>
/// The phases that install updates on a drained node: leave and update. If that fails: repair and join. Red Hat demands
/// that the cluster is stopped on a node while its packages change. So from then on, the run can neither read its token
/// nor return its node early. It only goes forward.
/// </summary>
internal sealed partial class NodeRun
{
    private static readonly TimeSpan s_startTimeout = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan s_longTransaction = TimeSpan.FromHours(1);

    // Null if the gate may continue.
    private Outcome? TestUpdate(Run run)
    {
        if (run.Update is RunHook)
            return UpdateChecks.CheckHook(run.Policy, run.Node) is { } unset ? Refuse(run, unset) : null;
        if (run.Update is not InstallPackages { IsTested: false } update)
            return null;
        var issue = UpdateChecks.CheckTransaction(Ports.Updater, run.Work, Ports.Kernel.Read(), run.Node);
        return issue is null ? GoTo(run.With(update with { IsTested = true }), Phase.Gate) : Refuse(run, issue);
    }

    // Everything is checked again before each request, because the worker may have been killed after the last one.
    private Outcome Leave(Run run)
    {
        var state = run.Update!.IsAway ? Ports.Software.ReadState() : ClusterState.Running;
        if (state == ClusterState.Running)
            return TryUnlessEnded(run, StopCluster);
        if (state == ClusterState.InBetween && IsOverdue(run))
            return Fail(run, Verdict.UpdateFailed, $"the cluster did not stop on {run.Node}, so nothing was installed");
        Ports.Software.BlockAndStop();
        return state == ClusterState.Stopped ? GoToNext(run) : WaitForStop(run);
    }

    private Outcome StopCluster(Run run, ClusterView view)
    {
        var kernel = Ports.Kernel.Read();
        if (DrainWatch.CheckBeforeChange(run, kernel, view) is { } issue)
            return IsOverdue(run) ? Refuse(run, issue) : Wait(run, Poll, issue.Why);
        if (Departure.FindWhyNotLeave(run, kernel) is { } why)
            return Fail(run, Verdict.Refused, why);
        if (!Departure.SetRebootToken(run, isRebooting: true))
            return Wait(run, ReadBack, "publishing that this node is about to leave the cluster");
        if (!run.Update!.IsAway)
            return AtOnce(run.With(run.Update with { IsAway = true }));
        Ports.Cluster.BumpCibVersion();
        Ports.Software.BlockAndStop();
        return WaitForStop(run);
    }

    private static Outcome WaitForStop(Run run) => Wait(run, Poll, $"stopping the cluster on {run.Node}");

    // This phase has no time limit, because a transaction that is killed leaves the node half updated.
    private Outcome InstallUpdate(Run run)
    {
        var attempt = $"{run.Id}-{run.Update!.Repairs}";
        var hook = run.Update is RunHook ? HookCall.Of(run, Phase.Drained) : null;
        var transaction = Ports.Updater.ReadTransaction(attempt, hook);
        var progress = DescribeWork(run);
        return transaction.State switch
        {
            TransactionState.NotStarted when Elapsed(run) <= s_startTimeout => StartTransaction(run, attempt),
            TransactionState.NotStarted when run.Update.Repairs == 0 =>
                Fail(run, Verdict.UpdateFailed, $"nothing was changed on {run.Node}: the transaction was not started"),
            TransactionState.NotStarted => LeaveIncomplete(run, "the repair was not started"),
            TransactionState.Running when Elapsed(run) <= s_longTransaction => Wait(run, Poll, progress),
            TransactionState.Running => WaitForYou(run, IdlePoll, NodeState.JoinRemedy(
                $"{progress} takes more than an hour", "see what it waits for: systemctl status pcmk-kpatch-update")),
            TransactionState.Interrupted => RepairOnce(run) ?? LeaveIncomplete(run, "the transaction was interrupted"),
            TransactionState.Ended when run.Update is RunHook => EndWorkOfHook(run, transaction.Error),
            TransactionState.Ended => VerifyUpdate(run, transaction.Error),
        };
    }

    private Outcome StartTransaction(Run run, string attempt)
    {
        // Before a repair, corosync may run.
        if (!Ports.Software.IsBlocked() || Ports.Software.ReadState() != ClusterState.Stopped)
        {
            Ports.Software.BlockAndStop();
            return WaitForStop(run);
        }

        var isRepair = run.Update!.Repairs > 0 || Ports.Updater.NeedsRepair(run.Update.Id);
        if (run.Update is RunHook)
            Ports.Updater.StartHook(attempt, HookCall.Of(run, Phase.Drained));
        else
            Ports.Updater.StartTransaction(attempt, ReadPrepared(run), isRepair);
        return Wait(run, Poll, DescribeWork(run));
    }

    private static string DescribeWork(Run run) => run.Update is InstallPackages packages
        ? $"installing {packages.Describe()}"
        : $"calling {HookCall.Of(run, Phase.Drained)}";

    // Nothing tells what a hook that has failed has left behind.
    private Outcome EndWorkOfHook(Run run, string? error)
    {
        if (error is not null)
            return LeaveIncomplete(run, $"the hook {HookCall.Of(run, Phase.Drained)} has failed: {error}");
        var hook = run.Work.Find<RunHook>()!;
        return ContinueUpdated(run.With(hook with { Expected = hook.Running }));
    }

    private PreparedUpdate ReadPrepared(Run run) => Ports.Updater.ReadPrepared(run.Update!.Id)
        ?? throw new ToolFailedException("the list of packages", null, "it is gone");

    // dnf exits with 0 after many failures, so only the RPM database counts (law 9).
    private Outcome VerifyUpdate(Run run, string? error)
    {
        if (!Fact.Try(() => UpdateResult.Of(ReadPrepared(run), Ports.Updater.ReadInstalled()))
            .IsKnown(out var result, out var unknown))
        {
            run = run.Waiting(Now);
            return run.TimeWaited(Now) > Minute
                ? LeaveIncomplete(run, $"it cannot be verified: {unknown}")
                : Wait(run, IdlePoll, unknown);
        }

        if (result.Problem is { } problem)
        {
            // After an interruption, files may have changed although the database has not.
            return result.IsUntouched && run.Update!.Repairs == 0
                ? Fail(run, Verdict.UpdateFailed, $"nothing was installed on {run.Node}: {error ?? problem.Why}")
                : RepairOnce(run) ?? LeaveIncomplete(run, error is null ? problem.ToString() : $"{problem}; {error}");
        }

        // A scriptlet has failed. The RPM database does not show that.
        if (error is not null)
            return RepairOnce(run) ?? ParkAfterUpdate(run, error);
        Ports.Updater.NoteNeedsRepair(run.Update!.Id, false);
        return ContinueUpdated(run);
    }

    // A later run must repair the packages too, if you abort this one. Null if it has tried a repair already.
    private Outcome? RepairOnce(Run run)
    {
        Ports.Updater.NoteNeedsRepair(run.Update!.Id, true);
        return run.Update.Repairs == 0
            ? Departure.BeginRepair(run) with { Message = "the transaction has not completed, so it is repeated once" }
            : null;
    }

    private Outcome ContinueUpdated(Run run)
    {
        run = run.With(run.Update! with { IsInstalled = true });
        return AskChanges(run.Work, steps => steps.ContinueAfterUpdate(run)) ?? GoToNext(run);
    }

    private Outcome LeaveIncomplete(Run run, string reason)
    {
        KeepNodeBootable(run);
        Ports.Host.ClearAbort();
        return GoTo(run with { Verdict = Verdict.UpdateFailed, Reason = reason }, Phase.Repair);
    }

    // Half of Pacemaker may be new. If it crashed, the node would be fenced, so it does not even join in standby.
    private Outcome WaitForRepair(Run run)
    {
        if (Ports.Updater.IsRepairRequested())
            return Departure.BeginRepair(run);
        if (Ports.Host.IsAbortRequested())
            return ReturnToService(run with { Reason = $"{run.Reason}; then {Stops.DescribeAbort()}" });
        if (!Ports.Software.IsBlocked())
            return LeaveParked(run with { Reason = ParkedAdvice.AfterUpdate + run.Reason });
        var issue = Catalogue.UpdateIncomplete.With(run.Node, run.Reason);
        var text = NodeState.JoinRemedy(issue.ToString(), issue.Remedy);
        Ports.Software.Explain(text);
        return WaitForYou(run, IdlePoll, text);
    }

    // The parked node has joined, so it leaves the cluster as it did before the update. Null if it stays for now.
    private Outcome? RepairParked(Run run)
    {
        if (!run.HasFailedUpdate || !Ports.Updater.IsRepairRequested() || !HasToken(run))
            return null;
        if (DrainWatch.CheckBeforeChange(run, Ports.Kernel.Read(), Ports.Cluster.Read()) is { } issue)
            return WaitForYou(run, IdlePoll, NodeState.JoinRemedy($"parked: {issue}", issue.Remedy));
        if (!Departure.SetRebootToken(run, isRebooting: true))
            return Wait(run, ReadBack, "parked: about to leave the cluster for the repair");
        Ports.Cluster.BumpCibVersion();
        return Departure.BeginRepair(run);
    }

    // The cluster is only started once: if the DC refuses this node, each try would disturb the others.
    private Outcome Join(Run run)
    {
        if (run.Update!.IsAway)
            return StartCluster(run);
        var view = Fact.Try(() => Ports.Cluster.Read(asksDc: false)).OrNull();
        if (view is { QuorumByMembership: true, Local: { Online: true, Pending: false } })
            return run.Update.MustPark ? LeaveParked(run) : GoToNext(run);
        if (Ports.Updater.IsRepairRequested() && Ports.Software.ReadState() != ClusterState.Running)
            return Departure.BeginRepair(run);
        if (Elapsed(run) <= run.Policy.ConfirmTimeout)
            return Wait(run, IdlePoll, $"waiting until {run.Node} has joined the cluster");
        var issue = Catalogue.UpdateNotJoined.With(run.Node, run.Reason);
        return WaitForYou(run, IdlePoll, NodeState.JoinRemedy(issue.ToString(), issue.Remedy));
    }

    private Outcome StartCluster(Run run)
    {
        Ports.Software.UnblockAndStart();
        return AtOnce(run.With(run.Update! with { IsAway = false }));
    }
}
