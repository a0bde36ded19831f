using static PcmkKpatch.Core.Steps.Outcomes;
using static PcmkKpatch.Core.Steps.RunTimes;

namespace PcmkKpatch.Core.Steps;

/// <summary>The phases that take the node out of service: standby and drain.</summary>
internal sealed class DrainSteps(RunContext context) : PhaseSteps(context)
{
    // The agent mariadb waits a minute for a node that is missing, and then for its next monitor.
    private static readonly TimeSpan s_longestElection = TimeSpan.FromMinutes(2);

    private DrainWatch DrainWatch => new(Context);

    private TrialSteps TrialSteps => new(Context);

    // The gate is open. Journal what the cluster looks like now, because it must look like this again afterwards.
    public Outcome BeginDrain(Run run, ClusterView view)
    {
        run = WithBaselines(run, view);
        return run.Drain == DrainMode.None ? ContinueDrained(run, view) : GoToNext(run);
    }

    public Run WithBaselines(Run run, ClusterView view)
    {
        var locks = run.Drain == DrainMode.None ? [] : Ports.Lockspaces.Read().Uses();
        var grows = run.Drain != DrainMode.None && (run.Policy.DrainTimeoutGrows || run.Policy.ConfirmTimeoutGrows);
        return run with
        {
            DrainSince = Now.Uptime,
            MoveTimes = grows ? Ports.Forecast.MoveTimes(run.Node) : null,
            IsStandbyPending = run.NeedsStandby(),
            NodeBaseline = [.. view.Nodes.Where(node => !node.IsLost).Select(node => node.Name)],
            AttributeBaseline = NeededNode.FindAttributes(view),
            ResourceBaseline = Baseline.Of(view),
            FailureBaseline = view.Failures,
            StorageBaseline = [.. locks.Select(use => use.Key)],
        };
    }

    public Outcome Standby(Run run)
    {
        if (Stops.FindInAnyPhase(run) is { } stop)
            return Fail(run, stop);
        var standby = Ports.Cluster.ReadStandby();
        // Ours was requested earlier, maybe more than once. So it may be written once more, also over one that you have
        // typed since the gate. Therefore the run must still ask whether its node is needed.
        if (standby.IsOurs || standby.IsAdministrators)
            return GoToNext(run);
        // A shared file system may have been mounted since the gate. During the drain it is too late to notice that.
        if (DrainWatch.CheckLockspaces(run, run.Drain) is [var issue, ..])
        {
            return issue.Id == Catalogue.DlmUnknown.Id && !IsOverdue(run)
                ? Wait(run, IdlePoll, issue.Why)
                : Refuse(run, issue);
        }

        if (IsOverdue(run))
            return Fail(run, Verdict.DrainFailed, "the attribute standby could not be set");
        // The gate has just asked the DC.
        var view = Ports.Cluster.Read(asksDc: false);
        if (view.Local is { Online: true, Pending: false } && StopReasons.FindLostNode(run, view) is { } lost)
            return Fail(run, Verdict.Refused, $"{lost} was lost before {run.Node} was drained");
        if (!DrainWatch.IsStatePublished(run, view))
            return Wait(run, ReadBack, "publishing that this node is about to be drained");
        if (CheckLastTime(run, view) is { } refused)
            return refused;
        if (Ports.Cluster.ReadStandby() != standby)
            return Wait(run, ReadBack, $"the standby of {run.Node} has just been changed");
        Ports.Cluster.SetStandby();
        // Usually, the CIB has it when crm_attribute returns.
        return Ports.Cluster.ReadStandby().IsOurs
            ? GoToNext(run with { IsStandbyPending = false })
            : Wait(run, ReadBack, $"putting {run.Node} in standby");
    }

    // Laws 4 and 16. Since the gate, a volume may have come into use, or a replica may have fallen behind. Null if the
    // standby may be set.
    private Outcome? CheckLastTime(Run run, ClusterView view)
    {
        var began = Now;
        var checks = new Preflight(Ports, run.Policy, run.Node, began)
        {
            Cluster = view,
            Work = Work.Of(run.Patch),
            Drain = DrainMode.Standby,
        };
        if (checks.Ask(Stage.Standby).Refusal is { } issue)
            return Refuse(run, issue);
        // A database, or your gate_command, may have taken long to answer.
        if (Now.Uptime - began.Uptime < Poll)
            return null;
        if (Stops.FindInAnyPhase(run) is { } stop)
            return Fail(run, stop);
        if (StopReasons.FindLostNode(run, Ports.Cluster.Read(asksDc: false)) is { } lost)
            return Fail(run, Verdict.Refused, $"{lost} was lost before {run.Node} was drained");
        return DrainWatch.CheckLockspaces(run, run.Drain) is [var mounted, ..] ? Refuse(run, mounted) : null;
    }

    public Outcome Drain(Run run) => TryUnlessEnded(run, WaitUntilDrained);

    private Outcome WaitUntilDrained(Run run, ClusterView view)
    {
        DrainWatch.WakeStoppingLockDaemon(run, view);
        // If the standby ended during a live migration, Pacemaker might stop the resource on both nodes and start it
        // again: pcmk__primitive_create_actions() in lib/pacemaker/pcmk_sched_primitive.c. So the time limit starts
        // again. This ends, because each migration has a timeout, and one that failed is not tried again. Only if a
        // service is down, the standby ends earlier.
        if (view.ActiveOn(run.Node, resource => resource.Role == "Migrating").Count > 0)
            run = run with { DrainSince = Now.Uptime };
        if (DrainWatch.CheckDrained(run, view) is not [var issue, ..] issues)
            return WaitForElection(run, view) ?? ContinueDrained(run, view);
        // After the gate, a lockspace came into use that the cluster does not manage. Return to service at once: then
        // resources that are not stopping yet keep running.
        if (issues.Find(other => other.Id == Catalogue.DlmUnmanaged.Id) is { } unmanaged)
        {
            // The agent ocf:pacemaker:controld sends SIGTERM only once, and dlm_controld usually ignores it while a
            // lockspace is in use. But if the daemon ends while the cluster is not stopping it, the node is fenced.
            const string Later = "When the lockspace is gone, run: "
                + "pgrep -f '/controld stop$' && killall -TERM dlm_controld";
            var warning = new RequiredAction(unmanaged.Why, $"{unmanaged.Remedy}. {Later}");
            return Refuse(run with { FenceWarning = warning.ToString() }, unmanaged);
        }

        return IsOverdue(run)
            ? Fail(run, Verdict.DrainFailed, $"not drained after {Seconds(run.DrainLimit)}: {issue.Why}")
            : Wait(run, PollWhileMoving(Elapsed(run)), issue.Why);
    }

    private Outcome? WaitForElection(Run run, ClusterView view)
    {
        if (StopReasons.FindOpenElection(run, view) is not { } database)
            return null;
        run = run.Waiting(Now);
        return run.TimeWaited(Now) > s_longestElection || IsOverdue(run)
            ? Fail(run, Verdict.DrainFailed, $"no other node has become the primary of {database}")
            : Wait(run, Poll, $"waiting until the agent of {database} has chosen the next primary");
    }

    // The node is drained, or does not have to be.
    private Outcome ContinueDrained(Run run, ClusterView view)
    {
        if (run.Evacuation == Evacuation.Begun)
            return GoTo(run, Phase.Parked);
        run = run with { DrainRecord = DrainRecord.AfterDrain(run, view, Now, DrainWatch.ReadDowntimes) };
        if (run.IsHandover)
            return HandoverSteps.EndDrain(run);
        if (run.Phase == Phase.Drain && TrialSteps.WaitAfterDrain(run, view) is { } wait)
            return wait;
        if (run.Trial is null or { Step: TrialStep.Passed })
            return ContinueToChanges(run);
        // No service is new to the change.
        Ports.Trials.Send("");
        return ContinueToChanges(run with { Trial = null });
    }
}
