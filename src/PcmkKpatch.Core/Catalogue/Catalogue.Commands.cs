namespace PcmkKpatch.Core;

public static partial class Catalogue
{
    // The packages of Pacemaker restart it.
    private const string StopAndReturn =
        "pcs node standby; pcs cluster stop. After the upgrade: pcs cluster start --wait; pcs node unstandby";

    private const string StopBeforeUpgrade = "Before you upgrade Pacemaker on a node, run there: " + StopAndReturn;

    // Services that cannot run

    public static readonly IssueKind ClusterOutage = new("cluster.outage", "{outage}", "{remedy}")
    { Severity = Severity.Warning };

    public static readonly IssueKind ClusterBanned = new(
        "cluster.banned",
        "a run has left fail counts that keep {bans}",
        "the agent deletes them within two minutes, if it is started on that node. To delete them now")
    { Command = "{command}", Severity = Severity.Warning };

    // The other nodes

    public static readonly IssueKind FleetAway = new(
        "fleet.away",
        "{node} is still in its run ({state})",
        "wait until it is back in service; on {node}, see: pcmk-kpatch status")
    { IsNormal = true, EndsForAllNodes = true };

    public static readonly IssueKind FleetStandby = new(
        "fleet.standby",
        "all other nodes are in standby: {nodes}",
        "pcs node unstandby {nodes}. Or, if a resource failed there: pcs resource cleanup");

    public static readonly IssueKind FleetSilent = new(
        "fleet.silent",
        "{node} has not published its state",
        "wait: it does that within a minute after its agent was started")
    { IsNormal = true, EndsForAllNodes = true };

    public static readonly IssueKind FleetKernelDrift = new(
        "fleet.kernel-drift",
        "the nodes run different kernels{since}: {values}",
        "bring all nodes to the same kernel")
    { IsSettable = true, Level = GateLevel.Warn };

    public static readonly IssueKind FleetPatchDrift = new(
        "fleet.patch-drift",
        "the nodes have different live patches{since}: {values}",
        "see what delays the rollout: pcmk-kpatch status")
    { IsSettable = true, Level = GateLevel.Warn };

    public static readonly IssueKind FleetVersionDrift = new(
        "fleet.version-drift",
        "the nodes run different versions of the cluster software{since}: {values}",
        "bring all nodes to the same versions of Pacemaker and corosync. " + StopBeforeUpgrade)
    { IsSettable = true, Level = GateLevel.Warn };

    public static readonly IssueKind FleetPackageDrift = new(
        "fleet.package-drift",
        "the nodes have different packages{since}: {values}",
        $"install the same packages on all nodes. {StopBeforeUpgrade}. The command diff shows how two nodes differ")
    { Command = "{command}", IsSettable = true, Level = GateLevel.Warn };

    public static readonly IssueKind FleetOldestAlone = new(
        "fleet.oldest-alone",
        "{node} is the last node with its release of Pacemaker, and all others are newer: after a crash or a reboot, "
            + "it cannot join the cluster again before it is upgraded",
        "upgrade Pacemaker on {node} first. Before you do that, run there: " + StopAndReturn)
    { IsSettable = true, Level = GateLevel.Warn };

    // When a run may start

    public static readonly IssueKind ScheduleWindow = new(
        "schedule.window", "no maintenance window is open", "{remedy}")
    { IsNormal = true, EndsForAllNodes = true };

    public static readonly IssueKind ScheduleBlackout = new(
        "schedule.blackout", "a blackout is in force until {end}", "{remedy}")
    { IsNormal = true, EndsForAllNodes = true };

    public static readonly IssueKind ScheduleTimeLeft = new(
        "schedule.time-left", "{what} may take {duration}, but the window closes at {end}", "{remedy}")
    { IsNormal = true };

    public static readonly IssueKind ScheduleTooShort = new(
        "schedule.too-short",
        "no window has room for {what}, which may take {duration}",
        "change the parameters {window} and blackout. After a faster run, a shorter window is enough again")
    { ActionRequired = true };

    public static readonly IssueKind ScheduleRange = new(
        "schedule.range",
        "{what} may take {duration}, and has no room before the end that was named for it, {end}",
        "request it for a longer time, and within the windows if there are any")
    { IsNormal = true };

    public static readonly IssueKind SchedulePostponed = new(
        "schedule.postponed",
        "{runs} on this node ended with: {reason}. The next one starts after {time}",
        "wait. If you have fixed the cause, try now: pcs resource update kpatch retry_delay=1min")
    { IsNormal = true };

    public static readonly IssueKind ScheduleHold = new(
        "schedule.hold",
        "{person} has put {node} on hold{end}",
        "to remove the hold, run: pcmk-kpatch hold --clear {node}")
    { IsNormal = true };

    public static readonly IssueKind ScheduleHoldAll = new(
        "schedule.hold-all",
        "{person} has put all nodes on hold{end}",
        "to remove the hold, run: pcmk-kpatch hold --clear --all")
    { IsNormal = true, EndsForAllNodes = true };

    public static readonly IssueKind ScheduleHoldUnknown = new(
        "schedule.hold-unknown",
        "a hold could not be read: {reason}",
        "if another node runs a newer pcmk-kpatch, upgrade this node. To remove the hold, run: pcmk-kpatch "
            + "hold; pcmk-kpatch hold --clear NODE");

    public static readonly IssueKind ScheduleRecordUnknown = new(
        "schedule.record-unknown",
        "the results of the last runs on this node could not be read: {reason}",
        "use the version that wrote them; or delete the file, and the next run starts as if there had been none")
    { ActionRequired = true };

    // Rehearsals

    public static readonly IssueKind RehearsalUnderWay = new(
        "rehearsal.under-way",
        "a rehearsal by {person} has been in progress since {since}; still to take part: {nodes}",
        "wait; see: pcmk-kpatch rehearse --follow. To cancel it: pcmk-kpatch rehearse --cancel")
    { IsNormal = true, EndsForAllNodes = true };

    public static readonly IssueKind RehearsalNoAgent = new(
        "rehearsal.no-agent",
        "the agent is not started on {node}",
        "see: crm_mon. Or rehearse the other nodes one by one with --node");

    public static readonly IssueKind RehearsalNoNode = new(
        "rehearsal.no-node", "no node can take part: {reason}", "see: pcmk-kpatch plan");

    public static readonly IssueKind RehearsalVersion = new(
        "rehearsal.version",
        "{node} has pcmk-kpatch {version1}, and {local} has {version2}: it may not support rehearsals",
        "install the same version on every node");

    public static readonly IssueKind RehearsalUnknown = new(
        "rehearsal.unknown",
        "the requested rehearsal could not be read: {reason}",
        "check that the CIB can be read: cibadmin --query");

    // Your own checks

    public static readonly IssueKind GateCommand = new(
        "gate.command",
        "{program} does not allow a run: {reason}",
        "fix what it reports. The next run asks it again");

    public static readonly IssueKind HealthCheck = new(
        "health.check", "{reason}", "fix what your health_check reports. The next run asks it again");

    // What plan and check could not determine

    public static readonly IssueKind PlanNoNode = new(
        "plan.no-node", "the cluster does not know a node {node}", "write its name as in: crm_node -l");

    public static readonly IssueKind PlanWaiting = new(
        "plan.waiting", "{node} reports: {state}", "for the details, run on {node}: pcmk-kpatch plan")
    { IsNormal = true };

    public static readonly IssueKind PlanActionRequired = new(
        "plan.action-required", "{node}: {state}", "see what to do, on {node}: pcmk-kpatch status");

    public static readonly IssueKind PlanUnknown = new(
        "plan.unknown",
        "it is unknown whether a patch is due on {node}: {reason}",
        "check that the agent is started on {node}, and run there: pcmk-kpatch plan")
    { Severity = Severity.Warning };

    public static readonly IssueKind PlanParametersUnknown = new(
        "plan.parameters-unknown",
        "the agent's parameters could not be read, so their defaults are assumed: {reason}",
        "see: pcmk-kpatch check")
    { Severity = Severity.Warning };

    public static readonly IssueKind PlanFailed = new(
        "plan.failed", "it is unknown what a run would meet now: {reason}", "see: pcmk-kpatch plan");

    // Why the command release refuses

    public static readonly IssueKind ReleaseFree = new(
        "release.free",
        "no node is in a run",
        "there is nothing to release. If a node crashed soon after it was patched, hold the rollout before you remove "
            + "that node, because its patch may be the cause: pcmk-kpatch hold --all");

    public static readonly IssueKind ReleaseHalted = new(
        "release.halted",
        "the rollout is halted, and no node is in a run: {reason}",
        "see how to continue: pcmk-kpatch status");

    public static readonly IssueKind ReleaseUnreadable = new(
        "release.unreadable",
        "the state of the rollout was written by another version: {text}",
        "upgrade pcmk-kpatch on this node");

    public static readonly IssueKind ReleaseOtherNode = new(
        "release.other-node",
        "{holder} is in its run, not {node}",
        "if {holder} is down, name {holder}");

    public static readonly IssueKind ReleaseOnline = new(
        "release.online",
        "{node} is in the cluster",
        "see what it is doing, and what to do: pcmk-kpatch status");

    public static readonly IssueKind ReleasePending = new(
        "release.pending",
        "{node} is joining the cluster",
        "wait: it ends its run by itself. If it is not online after a minute: pcs cluster start {node}");

    public static readonly IssueKind ReleaseUnclean = new(
        "release.unclean",
        "{node} is unclean, so it may still be running",
        "wait until it is fenced; see: stonith_admin --history {node}. If fencing cannot work, make sure "
            + "that it is powered off, then run: pcmk-kpatch release --confirm {node}");

    public static readonly IssueKind ReleaseUnknown = new(
        "release.unknown",
        "the cluster does not know {node} any more, so it may still be running",
        "make sure that it is powered off, then run: pcmk-kpatch release --confirm {node}");

    public static readonly IssueKind ReleaseNoFencing = new(
        "release.no-fencing",
        "fencing is disabled, so {node} may still be running",
        "make sure that it is powered off, then run: pcmk-kpatch release --confirm {node}");
}
