namespace PcmkKpatch.Core;

public static partial class Catalogue
{
    // The steps of a boot. You may know of a way that we do not see, so each can be set.

    public static readonly IssueKind RebootLoader = new(
        "reboot.loader", "{node} would not start its system after a reboot: {reason}", "on {node}, {remedy}")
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
    { ActionRequired = true };

    public static readonly IssueKind DrainVolumeUnknown = new(
        "drain.volume-unknown",
        "it is unknown what holds the cluster's volumes on {node}: {reason}",
        "see: lsns --type mnt; findmnt --task PID");
}
