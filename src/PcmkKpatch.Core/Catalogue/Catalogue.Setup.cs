namespace PcmkKpatch.Core;

/// <summary>What "pcmk-kpatch check" reports: how the cluster and its nodes are set up.</summary>
public static partial class Catalogue
{
    // How the agent is configured

    public static readonly IssueKind AgentNone = new(
        "agent.none", "this agent is not configured in the cluster, so nothing is patched")
    { Command = "pcs resource create kpatch ocf:pcmk:kpatch clone" };

    public static readonly IssueKind AgentSeveral = new(
        "agent.several",
        "this agent is configured {count} times instead of once: {resources}",
        "keep the one with the parameters that you want, and delete the others")
    { Command = "pcs resource delete {last}", ActionRequired = true, EndsForAllNodes = true };

    public static readonly IssueKind AgentNotCloned = new(
        "agent.not-cloned", "{resource} is not a clone, so it only patches the node on which it runs")
    { Command = "pcs resource clone {resource}", Severity = Severity.Warning };

    public static readonly IssueKind AgentInGroup = new(
        "agent.in-group", "{resource} is in the group {group}, but must be a clone of its own")
    {
        Command = "pcs resource group remove {group} {resource} && pcs resource clone {resource}",
        ActionRequired = true,
        EndsForAllNodes = true,
    };

    public static readonly IssueKind AgentMaster = new(
        "agent.master", "{clone} is a promotable clone, and this agent cannot be promoted")
    {
        Command = "pcs resource unclone {resource} && pcs resource clone {resource}",
        ActionRequired = true,
        EndsForAllNodes = true,
    };

    public static readonly IssueKind AgentPromotable = new(
        "agent.promotable", "{clone} is promotable, and this agent cannot be promoted")
    { Command = "{command}", ActionRequired = true, EndsForAllNodes = true };

    public static readonly IssueKind AgentGloballyUnique = new(
        "agent.globally-unique",
        "{clone} is globally unique, so several instances may run on one node",
        "if crm_mon crashes afterwards, delete the resource and create it again")
    { Command = "{command}", ActionRequired = true, EndsForAllNodes = true };

    public static readonly IssueKind AgentCloneMax = new(
        "agent.clone-max", "{clone} has clone-max={value}, so it does not run on every node")
    { Command = "{command}", Severity = Severity.Warning };

    public static readonly IssueKind AgentCloneNodeMax = new(
        "agent.clone-node-max", "{clone} has clone-node-max={value}, but one instance must run on each node")
    { Command = "{command}", ActionRequired = true, EndsForAllNodes = true };

    public static readonly IssueKind AgentRemoved = new(
        "agent.removed",
        "the removal of pcmk-kpatch keeps the agent off {node}, so {node} is not patched",
        "install the package on {node}. If it is installed, run there: pcmk-kpatch keep-off --lift")
    { Severity = Severity.Warning };

    public static readonly IssueKind AgentKeptAway = new(
        "agent.kept-away", "the constraint {constraint} keeps {resource} off {node}, so {node} is not patched")
    { Command = "pcs constraint delete {constraint}", Severity = Severity.Warning };

    public static readonly IssueKind AgentOptIn = new(
        "agent.opt-in",
        "the agent is not started on {nodes}: resources only run on nodes that a constraint allows "
            + "(symmetric-cluster=false)")
    { Command = "pcs constraint location {clone} prefers {nodes}", Severity = Severity.Warning };

    public static readonly IssueKind AgentDisabled = new(
        "agent.disabled", "{resource} is disabled, so no run starts")
    { Command = "pcs resource enable {resource}", Severity = Severity.Note };

    public static readonly IssueKind AgentUnmanaged = new(
        "agent.unmanaged", "{resource} is not managed, so the cluster neither starts nor stops it")
    { Command = "pcs resource manage {resource}", Severity = Severity.Warning };

    public static readonly IssueKind AgentMaintenance = new(
        "agent.maintenance", "{resource} is in maintenance mode, so the cluster neither starts nor stops it")
    { Command = "{command}", Severity = Severity.Warning };

    public static readonly IssueKind AgentMigrationThreshold = new(
        "agent.migration-threshold",
        "migration-threshold={value} without a failure-timeout: a node on which the agent failed that often "
            + "is not patched until you clean up {resource}")
    { Command = "pcs resource meta {resource} failure-timeout=10min", Severity = Severity.Warning };

    public static readonly IssueKind AgentFailureTimeout = new(
        "agent.failure-timeout",
        "failure-timeout={value} is so short that nobody sees a failure, and the agent is restarted again "
            + "and again")
    { Command = "pcs resource meta {resource} failure-timeout=10min", Severity = Severity.Warning };

    public static readonly IssueKind AgentParameterUnknown = new(
        "agent.parameter-unknown",
        "{resource} has a parameter {parameter}, which this version does not know. The nearest one is {nearest}",
        "correct its name, or remove it. To see all names: pcs resource describe ocf:pcmk:kpatch")
    { Command = "{command}", ActionRequired = true, EndsForAllNodes = true };

    public static readonly IssueKind AgentParameterMisplaced = new(
        "agent.parameter-misplaced",
        "{name} is set as a meta attribute of {owner}, where it has no effect",
        "set the parameter {parameter} of {resource} instead, and remove the meta attribute")
    { Command = "{command}", ActionRequired = true, EndsForAllNodes = true };

    public static readonly IssueKind AgentMetaMisplaced = new(
        "agent.meta-misplaced", "{name} is set as a parameter of {resource}, but is a meta attribute of Pacemaker")
    { Command = "{command}", Severity = Severity.Warning, Level = GateLevel.Warn };

    public static readonly IssueKind AgentParameter = new(
        "agent.parameter", "{reason}", "correct the value. The command restores the default")
    { Command = "{command}" };

    public static readonly IssueKind AgentNoMonitor = new(
        "agent.no-monitor", "{resource} has no recurring monitor, so no new patch is noticed")
    { Command = "{command}", Severity = Severity.Warning };

    public static readonly IssueKind AgentIntervalLong = new(
        "agent.interval-long",
        "the monitor of {resource} runs only every {time}, so a new patch or a hanging worker is noticed late")
    { Command = "{command}", Severity = Severity.Warning };

    public static readonly IssueKind AgentIntervalShort = new(
        "agent.interval-short",
        "the monitor of {resource} runs every {time}, which is more often than necessary")
    { Command = "{command}", Severity = Severity.Warning };

    public static readonly IssueKind AgentTimeout = new(
        "agent.timeout",
        "the {operation} operation of {resource} has a timeout of {value}, but the agent needs {needed}")
    { Command = "{command}", Severity = Severity.Warning };

    public static readonly IssueKind AgentOnFail = new(
        "agent.on-fail",
        "if the {operation} operation of {resource} fails, the cluster reacts with on-fail={value}, although "
            + "the node is healthy")
    { Command = "{command}", ActionRequired = true, EndsForAllNodes = true };

    public static readonly IssueKind AgentUnknown = new(
        "agent.unknown",
        "the configuration of the agent could not be read: {reason}",
        "see: cibadmin --query; crm_resource --resource ID --query-xml")
    { Severity = Severity.Warning };

    public static readonly IssueKind AgentOperationUnknown = new(
        "agent.operation-unknown",
        "the {operation} operation of {resource} has a time that is not understood: {value}")
    { Command = "{command}", Severity = Severity.Warning };

    // What follows if a node is silent or lost

    public static readonly IssueKind CorosyncToken = new(
        "corosync.token",
        "corosync declares a node lost after {time} of silence, but loading a patch may pause a large "
            + "machine that long")
    { Command = "pcs cluster config update totem token=3000", Severity = Severity.Warning };

    public static readonly IssueKind CorosyncUnknown = new(
        "corosync.unknown",
        "corosync's token timeout could not be read: {reason}",
        "see: corosync-cmapctl runtime.config.totem.token")
    { Severity = Severity.Warning };

    public static readonly IssueKind SbdWatchdog = new(
        "sbd.watchdog",
        "the watchdog resets a node that pauses for {time}, which is too short",
        "set SBD_WATCHDOG_TIMEOUT={seconds}, or at least 35 if there is a quorum device. pcs stonith sbd enable resets "
            + "every option that you do not name, so see the present ones first: pcs stonith sbd config. Then stop and "
            + "start the cluster on all nodes")
    { Severity = Severity.Warning };

    /// <summary>For sbd.watchdog, if the timeout is that of a disk.</summary>
    public static string HowToChangeSbdDisks(IEnumerable<string> disks, double seconds) =>
        "sbd takes this time from its disks, so write their headers again: pcs cluster stop --all && sbd -d "
        + $"{string.Join(" -d ", disks)} -1 {seconds} -4 {2 * seconds} create; pcs cluster start --all. But "
        + $"{StopsAllServices}. stonith-timeout must be longer than {2 * seconds} s";

    public static readonly IssueKind SbdStonithWatchdogTimeout = new(
        "sbd.stonith-watchdog-timeout",
        "the cluster assumes a node is off after {time}, but its watchdog needs {needed}. It must wait twice "
            + "that long")
    { Command = "{command}", ActionRequired = true, EndsForAllNodes = true };

    public static readonly IssueKind SbdUnknown = new(
        "sbd.unknown",
        "the watchdog's timeout could not be read: {reason}",
        "see: pcs stonith sbd config; pcs property")
    { Severity = Severity.Warning };

    public static readonly IssueKind QuorumIgnored = new(
        "quorum.ignored", "no-quorum-policy=ignore: if the cluster splits, both halves run the services")
    { Command = "pcs property set no-quorum-policy=stop", Severity = Severity.Warning };

    public static readonly IssueKind QuorumWaitForAll = new(
        "quorum.wait-for-all",
        "two_node without wait_for_all: a node that starts while it cannot see the other one fences it",
        StopsAllServices)
    {
        Command = "pcs cluster stop --all && pcs quorum update wait_for_all=1; pcs cluster start --all",
        Severity = Severity.Warning,
    };

    public static readonly IssueKind QuorumEven = new(
        "quorum.even",
        "{votes} votes and no quorum device: if the cluster splits into halves, neither has quorum",
        "if sbd runs without a shared disk, first set SBD_WATCHDOG_TIMEOUT=35, and stop the cluster at a quiet time: "
            + "pcs cluster stop --all. Then add a quorum device: pcs quorum device add model net host=HOST "
            + "algorithm=ffsplit. If you stopped the cluster, start it again: pcs cluster start --all")
    { Severity = Severity.Warning };

    public static readonly IssueKind QuorumDeviceStopped = new(
        "quorum.device-stopped",
        "all nodes are online, but only {votes} of {expected} expected votes are cast: the quorum device is stopped",
        HowToStartQuorumDevice)
    { Severity = Severity.Warning };

    public static readonly IssueKind QuorumUnknown = new(
        "quorum.unknown", "the votes could not be read: {reason}", "see: corosync-quorumtool -s")
    { Severity = Severity.Warning };

    public static readonly IssueKind ClockUnsynchronized = new(
        "clock.unsynchronized",
        "the clock of this node is not synchronized, but maintenance windows and holds depend on it")
    { Command = "timedatectl set-ntp true", Severity = Severity.Warning };

    public static readonly IssueKind ClockUnknown = new(
        "clock.unknown", "it is unknown whether the clock is synchronized: {reason}", "see: timedatectl")
    { Severity = Severity.Warning };

    // Shared storage

    public static readonly IssueKind StorageNoQuorumPolicy = new(
        "storage.no-quorum-policy",
        "no-quorum-policy={value}: nodes without quorum would stop GFS2, which needs quorum itself, and "
            + "would be fenced")
    { Command = "pcs property set no-quorum-policy=freeze", Severity = Severity.Warning };

    public static readonly IssueKind StorageNotCloned = new(
        "storage.not-cloned", "{resource} is not in a clone, so it runs on one node only")
    { Command = "pcs resource clone {resource} meta interleave=true", Severity = Severity.Warning };

    public static readonly IssueKind StorageOnFail = new(
        "storage.on-fail",
        "if the monitor of {resource} fails, its node is not fenced, and the other nodes wait for its locks")
    { Command = "{command}", Severity = Severity.Warning };

    public static readonly IssueKind StorageTimeout = new(
        "storage.timeout",
        "the {operation} operation of {resource} has a timeout of {value}, but its agent needs {needed}",
        "if a stop takes too long, the node is fenced")
    { Command = "{command}", Severity = Severity.Warning };

    public static readonly IssueKind StorageUnknown = new(
        "storage.unknown",
        "the {operation} operation of {resource} has a timeout that is not understood: {value}")
    { Command = "{command}", Severity = Severity.Warning };
}
