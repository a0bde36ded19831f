using static PcmkKpatch.Core.Steps.Outcomes;
using static PcmkKpatch.Core.Steps.RunTimes;

namespace PcmkKpatch.Core.Steps;

/// <summary>The phase that reboots a node whose kernel is not safe: rollback.</summary>
internal sealed class RollbackSteps(RunContext context) : PhaseSteps(context)
{
    private Departure Departure => new(Context);

    private DrainWatch DrainWatch => new(Context);

    public Outcome RollBack(Run run)
    {
        if (Ports.Host.IsAbortRequested())
            return ReturnToService(run);
        if (Elapsed(run) > RebootTimeout)
        {
            var reason = $"{run.Reason}; {run.Node} did not reboot within {Seconds(RebootTimeout)}";
            return LeaveParked(run with { Reason = reason });
        }

        // While the run waits, you may end the standby. Then the node has its services again, so it must not go down.
        if (Stops.FindEndOfStandby(run, Ports.Cluster.Read(asksDc: false)) is { } end)
            return ReturnToService(run with { Reason = $"{run.Reason}; then {end.Reason}" });
        if (WaitBeforeRollback(run) is { } wait)
            return wait;
        // Up to version 256, systemd interrupts an update of packages. A node that reboots twice is no problem here.
        if (Ports.Host.FindInhibitor() is { } inhibitor && inhibitor.Id == Catalogue.RebootInhibited.Id)
            return Wait(run, IdlePoll, inhibitor.Why);
        AnnounceRollback(run);
        Ports.Cluster.BumpCibVersion();
        // You do not want a newer kernel that was installed meanwhile to start now. If the boot loader cannot start the
        // running one again, a reboot is still better than this kernel.
        var running = Ports.Kernel.Read().Release;
        if (!run.Work.LeavesCluster
            && Ports.BootLoader.ReadNextKernel().IsKnown(out var next, out _) && next != running)
            _ = Ports.BootLoader.TryOnce(running, afterwards: null);
        // The reboot is orderly: the cluster software stops first, so nobody fences the node. The patch was not
        // persisted yet, so it is gone afterwards.
        Ports.Host.Reboot();
        return Wait(run, Minute, $"rebooting {run.Node}: {run.Reason}");
    }

    // Otherwise the other nodes would report that this one is lost. The token still names the patch, because the node
    // may never come back (law 7). A rollback must not wait for this.
    private void AnnounceRollback(Run run) => _ = Fact.Try(() =>
        Ports.Tokens.Read() is { State: TokenState.Held, IsReboot: false } token && token.IsHeldBy(run.Node, run.Id)
        && Ports.Tokens.Swap(token, Token.Held(
            run.Node, run.Id, run.Boot, Now.Wall, TokenUse.Reboot, token.Build,
            Departure.FindLongestAbsence(run, TokenUse.Reboot))));

    // Null if the unhealthy node may be rebooted now. If it must not be rebooted, it is parked.
    private Outcome? WaitBeforeRollback(Run run)
    {
        var isLossVisible = IsLossVisible(run);
        var view = Ports.Cluster.Read(asksDc: isLossVisible);
        List<Issue> issues =
        [
            // If another node is down, the rest may lose quorum without this one, and stop all services.
            .. ClusterChecks.Check(view),
            // The node was not drained, so the reboot stops everything on it. That may fence it, and the cause may be
            // new.
            .. run.Drain == DrainMode.None ? DrainWatch.CheckLockspaces(run, DrainMode.Standby) : [],
        ];
        if (issues is not [var issue, ..])
        {
            // A DC that has just crashed does not answer, but crm_mon still names it. One that never gets idle tries
            // to start something again and again, and may need this node for that.
            return isLossVisible && (view.IsDcIdle || Elapsed(run) > IdleTimeout)
                ? WaitUntilRebootIsSafe(run, view)
                : Wait(run, IdlePoll, "before the reboot, making sure that no other node was lost");
        }

        return WaitOrPark(run, issue);
    }

    // The same question as before a planned reboot. What is certain decides, even if something else is unknown.
    private Outcome? WaitUntilRebootIsSafe(Run run, ClusterView view)
    {
        var issues = RebootSafety.CheckRollback(Ports, view, run.Node, run.Policy, run.Drain);
        // Laws 4 and 16: a node that was not drained still has its volumes, and may run a primary.
        var checks = new Preflight(Ports, run.Policy, run.Node, Now) { Cluster = view, Work = Work.Of(run.Patch) };
        if (run.Drain == DrainMode.None && checks.Ask(Stage.Standby).Refusal is { } refusal)
            issues = issues.Append(refusal);
        return issues.OrderBy(MayPass).FirstOrDefault() is { } issue ? WaitOrPark(run, issue) : null;
    }

    private static Outcome WaitOrPark(Run run, Issue issue) => MayPass(issue)
        ? Wait(run, IdlePoll, issue.Why)
        : LeaveParked(run with
        {
            Reason = $"{run.Reason}; not rebooted, because {issue}",
            RollbackRefusedBy = issue.Id,
        });

    // Without a DC, it is unknown whether another node is down. Usually, a new one is elected within seconds. And a
    // tool that has failed may answer the next time.
    private static bool MayPass(Issue issue) => issue.Id == Catalogue.ClusterDc.Id
        || issue.Id == Catalogue.DlmUnknown.Id
        || issue.Id == Catalogue.DrainVolumeUnknown.Id
        || issue.Id == Catalogue.SurvivableUnknown.Id
        || issue.Id == Catalogue.RebootUnknown.Id;

    // The node may only be unhealthy because another one was lost. Until corosync notices that, all seem to be online.
    private bool IsLossVisible(Run run) => Elapsed(run) >= ShortWait
        && Ports.Forecast.LossTimes(run.Node).DetectionTime.IsKnown(out var time, out _) && Elapsed(run) >= time;
}
