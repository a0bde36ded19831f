namespace PcmkKpatch.Core;

/// <summary>
/// Everything that this program can complain about. Each issue is declared once: its words, and what follows from it.
/// "check --explain" and a manual page are made from this list. An id never changes, because scripts and the
/// parameter "gates" name it. A field is named like its id.
/// </summary>
public static partial class Catalogue
{
    // pcs replaces the whole value of a parameter.
    private const string LetThemStop = "let them stop: add them to allow_stranded, and repeat what is set there: pcs "
        + "resource update kpatch allow_stranded=…";

    private const string StopsAllServices = "this stops all services for some minutes, so choose a quiet time";

    private static Dictionary<string, IssueKind>? s_byId;

    /// <summary>For survivable.quorum, if a quorum device is configured, but does not vote.</summary>
    public static string HowToStartQuorumDevice => "on each node, start the quorum device: systemctl enable --now "
        + "corosync-qdevice. If it still does not vote, see: corosync-qdevice-tool -s";

    /// <summary>For survivable.quorum, if sbd would reset the node that is left.</summary>
    public static string HowToKeepLastNode => "add a quorum device, or give sbd a shared disk. See \"Two nodes\" in "
        + "/usr/share/pcmk-kpatch/docs/your-cluster.md";

    /// <summary>Every issue, sorted by its id. The agent's metadata list them in this order.</summary>
    public static IReadOnlyList<IssueKind> All => [.. ById.Values.OrderBy(kind => kind.Id, StringComparer.Ordinal)];

    /// <summary>The ids that the parameter "gates" can set.</summary>
    public static IEnumerable<string> SettableIds => All.Where(kind => kind.IsSettable).Select(kind => kind.Id);

    private static Dictionary<string, IssueKind> ById => s_byId ??= typeof(Catalogue).GetFields()
        .Select(declared => declared.GetValue(null)).OfType<IssueKind>()
        .ToDictionary(kind => kind.Id, StringComparer.Ordinal);

    /// <summary>
    /// The declaration of an issue. One that only another version knows refuses, because it may be serious.
    /// </summary>
    public static IssueKind Find(string id) => ById.GetValueOrDefault(id) ?? new IssueKind(id, "");

    /// <summary>
    /// True if the parameter "gates" can set this issue. The agent asks this at each monitor, so it reads only one
    /// field.
    /// </summary>
    public static bool IsSettable(string id)
    {
        var words = id.Split('.', '-').Where(word => word.Length > 0);
        var field = string.Concat(words.Select(word => char.ToUpperInvariant(word[0]) + word[1..]));
        return typeof(Catalogue).GetField(field)?.GetValue(null) is IssueKind { IsSettable: true } kind
            && kind.Id == id;
    }

    /// <summary>True if this version knows the issue, and you must fix something.</summary>
    public static bool IsProblem(string id) => ById.TryGetValue(id, out var kind) && !kind.IsNormal;

    /// <summary>A node with that issue only waits for what the token or a quarantine says already.</summary>
    public static bool IsOfOtherNode(string? id) => ((IssueKind[])
        [TokenParked, TokenHalted, TokenOverdue, TokenReboot, TokenUpdate, PatchQuarantinedElsewhere, PatchRejected])
        .Any(kind => kind.Id == id);

    /// <summary>That id says that a patch is quarantined.</summary>
    public static bool IsOfQuarantine(string id) =>
        id == PatchQuarantined.Id || id == PatchQuarantinedElsewhere.Id || id == PatchRejected.Id;

    // The cluster as a whole

    public static readonly IssueKind ClusterSelf = new(
        "cluster.self",
        "the cluster does not know a node {node}",
        "compare the node's name in: crm_node -n; crm_node -l");

    public static readonly IssueKind ClusterRemote = new(
        "cluster.remote",
        "{node} is not patched: {reason}",
        "run this command on a cluster node. To patch {node} by hand, " + HowToPatchByHand);

    public static readonly IssueKind ClusterDc = new(
        "cluster.dc", "the cluster has no DC", "wait until one is elected; see: crm_mon");

    public static readonly IssueKind ClusterQuorum = new(
        "cluster.quorum", "the cluster has no quorum", "bring the missing nodes back");

    public static readonly IssueKind ClusterQuorumMembership = new(
        "cluster.quorum-membership",
        "this node's corosync membership has no quorum",
        "bring the missing nodes back; see: corosync-quorumtool -s");

    public static readonly IssueKind ClusterIsolated = new(
        "cluster.isolated",
        "{node} has no quorum, so it cannot run any service. It cannot see {others}",
        "ask a node that has quorum, or bring {others} back. Only if you are certain that those are powered off, run "
            + "on {node}: pcs quorum {command}");

    public static readonly IssueKind ClusterMaintenance = new(
        "cluster.maintenance", "the cluster is in maintenance mode", "pcs property set maintenance-mode=false");

    public static readonly IssueKind ClusterStopAll = new(
        "cluster.stop-all", "the cluster keeps all resources stopped", "pcs property set stop-all-resources=false");

    public static readonly IssueKind ClusterUnclean = new(
        "cluster.unclean",
        "node {node} is unclean",
        "wait until it is fenced; see: crm_mon; stonith_admin --history '*'");

    public static readonly IssueKind ClusterPending = new(
        "cluster.pending",
        "node {node} is joining the cluster",
        "wait a minute. If it is not online then: pcs cluster start {node}");

    public static readonly IssueKind ClusterMemberOffline = new(
        "cluster.member-offline", "node {node} is offline", "start the cluster on it: pcs cluster start {node}");

    public static readonly IssueKind ClusterNodeMaintenance = new(
        "cluster.node-maintenance", "node {node} is in maintenance mode", "pcs node unmaintenance {node}");

    public static readonly IssueKind ClusterUnknown = new(
        "cluster.unknown",
        "the state of the cluster could not be read: {reason}",
        "check that the cluster runs on this node: crm_mon");

    // The token, which allows one node at a time

    public static readonly IssueKind TokenMissing = new(
        "token.missing",
        "no rollout is allowed",
        "see how to allow it: pcmk-kpatch status")
    { IsNormal = true, ActionRequired = true };

    public static readonly IssueKind TokenHeld = new(
        "token.held",
        "{node} has been in its run since {since}",
        "wait until its run has ended; see: pcmk-kpatch status")
    { IsNormal = true };

    public static readonly IssueKind TokenOverdue = new(
        "token.overdue",
        "{node} has been in its run since {since}, which is longer than a run takes",
        "see why: pcmk-kpatch status")
    { ActionRequired = true };

    public static readonly IssueKind TokenDown = new(
        "token.down",
        "{node} is down during its run, which began {since}",
        "switch it on, and start its cluster. It then finishes its own run. If it will never come back: "
            + "pcmk-kpatch release")
    { ActionRequired = true };

    public static readonly IssueKind TokenReboot = new(
        "token.reboot",
        "{node} has not returned from its reboot since {since}",
        "look at its console. If it hangs, restart it: pcs stonith fence {node}. If sbd is your only fencing, reset it "
            + "at its console or management board. When it is back, it finishes its own run. If it will never come "
            + "back: pcmk-kpatch release")
    { ActionRequired = true };

    public static readonly IssueKind TokenParked = new(
        "token.parked",
        "{node} has been parked since {since}: {reason}",
        "see what to do: pcmk-kpatch status")
    { IsReportedElsewhere = true, ActionRequired = true };

    public static readonly IssueKind TokenHalted = new(
        "token.halted",
        "{node} halted the rollout at {since}: {reason}",
        "see what to do: pcmk-kpatch status")
    { IsReportedElsewhere = true, ActionRequired = true };

    public static readonly IssueKind TokenUnreadable = new(
        "token.unreadable",
        "the state of the rollout was written by another version: {text}",
        "upgrade pcmk-kpatch on this node")
    { ActionRequired = true };

    public static readonly IssueKind TokenUnknown = new(
        "token.unknown",
        "the state of the rollout could not be read: {reason}",
        "check that the CIB can be read: cibadmin --query");

    // If this node hangs while it loads the patch: fencing and quorum

    public static readonly IssueKind FencingDisabled = new(
        "fencing.disabled",
        "fencing is disabled: a node that hangs while loading the patch would not be isolated",
        HowToEnableFencing([]))
    { IsSettable = true };

    /// <summary>For fencing.disabled, with the properties that turn fencing off.</summary>
    public static string HowToEnableFencing(IEnumerable<string> properties) =>
        "configure a fence device, then run: pcs property set "
        + string.Join(' ', properties.DefaultIfEmpty("stonith-enabled").Select(name => $"{name}=true"));

    public static readonly IssueKind FencingNoDevice = new(
        "fencing.no-device",
        "no device can fence {node}, and there is no watchdog",
        "configure a fence device: pcs stonith create. If there are fencing levels, add it to them: pcs stonith level "
            + "add. See: stonith_admin --list-registered")
    { IsSettable = true };

    public static readonly IssueKind FencingDeviceFailed = new(
        "fencing.device-failed",
        "{node} cannot be fenced, because these devices failed, are stopped or cannot run on another node: {devices}",
        "see: pcs stonith status; pcs constraint location. Fix the device, then run: pcs stonith cleanup")
    { IsSettable = true };

    public static readonly IssueKind FencingLastFailed = new(
        "fencing.last-failed",
        "the last attempt to fence {node} failed {time}",
        "see: stonith_admin --history '*' --verbose. Fix the device, then run: stonith_admin --history '*' "
            + "--cleanup")
    { IsSettable = true };

    public static readonly IssueKind FencingPending = new(
        "fencing.pending",
        "{node} is being fenced ({action})",
        "wait until it is fenced; see: stonith_admin --history '*' --verbose")
    { IsNormal = true };

    public static readonly IssueKind FencingRecent = new(
        "fencing.recent",
        "{node} was fenced recently, {time}",
        "check that the cluster is healthy. A run starts {minutes} minutes after the last fence. To start earlier, add "
            + "fencing.recent=off to gates, and repeat what is set there: pcs resource update kpatch gates=…")
    { IsSettable = true, IsNormal = true };

    public static readonly IssueKind FencingUnknown = new(
        "fencing.unknown",
        "it is unknown whether {node} can be fenced: {reason}",
        "see: pcs stonith status; stonith_admin --list-registered")
    { IsSettable = true };

    public static readonly IssueKind SurvivableQuorum = new(
        "survivable.quorum",
        "{votes}",
        "bring the missing nodes back. If the cluster has an even number of votes, add a quorum device: pcs "
            + "quorum device add. With two nodes and without sbd, this is enough: pcs cluster stop --all && pcs quorum "
            + $"update auto_tie_breaker=0; pcs cluster start --all. But {StopsAllServices}")
    { IsSettable = true };

    public static readonly IssueKind SurvivableStranded = new(
        "survivable.stranded",
        "if {node} crashed, these resources could not run on any other node: {resources}",
        "allow them on another node (see: pcs constraint location), or " + LetThemStop)
    { IsSettable = true };

    public static readonly IssueKind SurvivableCapacity = new(
        "survivable.capacity",
        "if {node} crashed, no other node would have enough capacity for {resources}",
        "see: pcs node utilization; pcs resource utilization. Or " + LetThemStop)
    { IsSettable = true };

    public static readonly IssueKind SurvivableUnknown = new(
        "survivable.unknown",
        "it is unknown what would follow if this node crashed: {reason}",
        "see: corosync-quorumtool -s; crm_simulate --live-check")
    { IsSettable = true };

    // A reboot: into a newer kernel, or as a rollback

    public static readonly IssueKind RebootAgain = new(
        "reboot.again",
        "{node} has run {kernel} before, but was then started with {running}",
        "to keep {running}, make it the default: grubby --set-default /boot/vmlinuz-{running} (without grubby: "
            + "grub-set-default). To return to {kernel}, put {node} in standby and reboot it yourself")
    { IsSettable = true, ActionRequired = true };

    public static readonly IssueKind RebootOtherKernel = new(
        "reboot.other-kernel",
        "{node} would start {other} at its next boot, not {kernel}",
        "on {node}, install {kernel}. If it is installed, make it the default: grubby --set-default "
            + "/boot/vmlinuz-{kernel} (without grubby: grub-set-default). Then run there: pcmk-kpatch self-check")
    { IsSettable = true };

    public static readonly IssueKind RebootClusterDisabled = new(
        "reboot.cluster-disabled",
        "{node} would not return to the cluster after a reboot, because Pacemaker is not started at boot",
        "pcs cluster enable {node}")
    { IsSettable = true, ActionRequired = true };

    public static readonly IssueKind RebootSbdDisabled = new(
        "reboot.sbd-disabled",
        "{node} would have no watchdog after a reboot, because sbd is running but not enabled",
        "on {node}, run: systemctl enable sbd. If you have disabled sbd on purpose, restart the cluster instead: pcs "
            + $"cluster stop --all; pcs cluster start --all. But {StopsAllServices}")
    { ActionRequired = true };

    public static readonly IssueKind RebootSbdDelay = new(
        "reboot.sbd-delay",
        "{node} would not return to the cluster after a reboot: sbd waits {delay} at its start (SBD_DELAY_START), but "
            + "systemd gives up after {timeout}",
        "on {node}, run: systemctl edit sbd.service. Below [Service], add: TimeoutStartSec={seconds}")
    { ActionRequired = true };

    public static readonly IssueKind RebootQdeviceDisabled = new(
        "reboot.qdevice-disabled",
        "{node} would not get the vote of the quorum device after a reboot, because corosync-qdevice is running but "
            + "not enabled",
        "on {node}, run: systemctl enable corosync-qdevice")
    { IsSettable = true, ActionRequired = true };

    public static readonly IssueKind RebootShutdownLock = new(
        "reboot.shutdown-lock",
        "{node} is not drained, so with shutdown-lock=true its services would stay down until it is back",
        "drain it: pcs resource update kpatch drain=. Or unset the property: pcs property set shutdown-lock=")
    { IsSettable = true };

    public static readonly IssueKind RebootNoRollback = new(
        "reboot.no-rollback",
        "if {node} is unhealthy after the load, it is parked in spite of rollback=reboot: {reason}",
        "{remedy}")
    { IsSettable = true, Level = GateLevel.Warn };

    public static readonly IssueKind RebootUnitEnabled = new(
        "reboot.unit-enabled",
        "systemd would start these services when {node} boots, so the cluster would find them active on two nodes, and "
            + "restart them: {units}",
        "on each node, run: systemctl disable {units}. The cluster still starts them")
    { IsSettable = true, ActionRequired = true };

    public static readonly IssueKind RebootStartState = new(
        "reboot.start-state",
        "on {node}, PCMK_node_start_state={state} would end the standby when the node joins, before it was checked",
        "remove the line from /etc/sysconfig/pacemaker (Debian: /etc/default/pacemaker)")
    { ActionRequired = true };

    public static readonly IssueKind RebootWaitForAll = new(
        "reboot.wait-for-all",
        "without wait_for_all, {node} would fence the other node if it cannot see it after the reboot",
        StopsAllServices)
    {
        Command = "pcs cluster stop --all && pcs quorum update wait_for_all=1; pcs cluster start --all",
        IsSettable = true,
    };

    public static readonly IssueKind RebootWithoutPatch = new(
        "reboot.without-patch",
        "{node} would return from its reboot into {kernel} without a live patch: {reason}",
        "if there is one, install it before the reboot: dnf install --disableexcludes=all "
            + "\"kpatch-patch = {kernel}\". Otherwise {node} is drained again for it")
    { IsSettable = true, Level = GateLevel.Warn };

    public static readonly IssueKind RebootInhibited = new(
        "reboot.inhibited", "a reboot of {node} would interrupt {program}", "wait; see: systemd-inhibit --list")
    { IsNormal = true };

    public static readonly IssueKind RebootTwice = new(
        "reboot.twice",
        "because of {file}, {node} would reboot twice, and might then run its old kernel",
        "put {node} in standby and reboot it yourself, or delete {file}")
    { IsSettable = true, ActionRequired = true };

    public static readonly IssueKind RebootKernelIncomplete = new(
        "reboot.kernel-incomplete",
        "{node} might not boot {kernel}: {reason}",
        "free some space in /boot, and run: kernel-install add {kernel} /lib/modules/{kernel}/vmlinuz. On Debian: "
            + "apt install --reinstall linux-image-{kernel}")
    { IsSettable = true, ActionRequired = true };

    public static readonly IssueKind RebootNeedUnknown = new(
        "reboot.need-unknown",
        "reboot=needed is set, but it is unknown whether the reboot of {node} can wait: {reason}",
        "decide yourself. To reboot the nodes: pcs resource update kpatch reboot=yes")
    { ActionRequired = true };

    public static readonly IssueKind RebootNeedUnchecked = new(
        "reboot.need-unchecked",
        "{node} has not checked yet whether its reboot can wait",
        "wait a few minutes")
    { IsNormal = true };

    public static readonly IssueKind RebootUnknown = new(
        "reboot.unknown",
        "it is unknown whether {node} would return to the cluster after a reboot: {reason}",
        "see: systemctl is-enabled pacemaker")
    { IsSettable = true };
}
