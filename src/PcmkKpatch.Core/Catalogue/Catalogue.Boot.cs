namespace PcmkKpatch.Core;

public static partial class Catalogue
{
    /// <summary>RHEL keeps its journal in memory, unless you have created /var/log/journal.</summary>
    public static string WhereCrashesAre =>
        "in /var/crash and /var/log/messages. If its journal survives a boot, also: journalctl -k -b -1";

    // The steps of a boot. You may know of a way that we do not see, so each can be set.

    public static readonly IssueKind RebootLoader = new(
        "reboot.loader", "{node} would not start its system after a reboot: {reason}", "on {node}, {remedy}")
    { IsSettable = true, ActionRequired = true };

    public static readonly IssueKind RebootNewKernel = new(
        "reboot.new-kernel", "{node} might not start a new kernel: {reason}", "on {node}, {remedy}")
    { IsSettable = true, ActionRequired = true };

    public static readonly IssueKind RebootNoWayBack = new(
        "reboot.no-way-back",
        "if a new kernel fails to start, {node} does not return with its old one: {reason}",
        "on {node}, {remedy}")
    { IsSettable = true, Level = GateLevel.Warn, Severity = Severity.Warning };

    public static readonly IssueKind RebootChanged = new(
        "reboot.changed",
        "the next boot of {node} differs from its last one, so it might fail: {reason}",
        "on {node}, {remedy}. If you want the change, add reboot.changed=warn to gates until all nodes have booted")
    { IsSettable = true, ActionRequired = true };

    public static readonly IssueKind RebootPassphrase = new(
        "reboot.passphrase", "{node} would wait for a passphrase after a reboot: {reason}", "on {node}, {remedy}")
    { IsSettable = true, ActionRequired = true };

    public static readonly IssueKind RebootMount = new(
        "reboot.mount", "the boot of {node} would wait for a disk, or fail: {reason}", "on {node}, {remedy}")
    { IsSettable = true, ActionRequired = true };

    public static readonly IssueKind RebootClusterBlocked = new(
        "reboot.cluster-blocked", "Pacemaker would not start on {node} after a reboot: {reason}", "on {node}, {remedy}")
    { IsSettable = true, ActionRequired = true };

    public static readonly IssueKind RebootManaged = new(
        "reboot.managed",
        "the boot of {node} would start what only the cluster may start: {reason}",
        "on each node, {remedy}")
    { IsSettable = true, ActionRequired = true };

    // What keeps a resource from stopping

    public static readonly IssueKind DrainVolumeHeld = new(
        "drain.volume-held",
        "{holder} holds the volume of {resource}, and the cluster does not end that. So {node} could be fenced when "
            + "it is drained",
        "on {node}, run: {command}. Or let the cluster manage it, ordered after {resource}")
    { IsSettable = true, ActionRequired = true };

    public static readonly IssueKind DrainVolumeUnknown = new(
        "drain.volume-unknown",
        "it is unknown what holds the cluster's volumes on {node}: {reason}",
        "see: lsns --type mnt; findmnt --task PID")
    { IsSettable = true };
}
