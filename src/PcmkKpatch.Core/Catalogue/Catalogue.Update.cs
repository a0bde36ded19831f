namespace PcmkKpatch.Core;

/// <summary>The issues of "pcmk-kpatch update".</summary>
public static partial class Catalogue
{
    private const string RequestAgain = "request the update again: pcmk-kpatch update --cancel; pcmk-kpatch update";

    private const string RepairUpdate = "on that node, fix the cause. Then install the packages once more, and let the "
        + "run continue: pcmk-kpatch update --repair";

    public static readonly IssueKind UpdateNoDnf = new(
        "update.no-dnf",
        "{node} cannot be updated, because {reason}",
        "have a hook do it: pcmk-kpatch update --hook. One for apt is in /usr/share/pcmk-kpatch/hooks");

    public static readonly IssueKind UpdateNoAgent = new(
        "update.no-agent",
        "{node} cannot be updated, because the agent is not started there",
        "see why: pcmk-kpatch check");

    public static readonly IssueKind UpdateNoHook = new(
        "update.no-hook",
        "the hook is to do the work, but {node} has none",
        "set the parameter hook; see /usr/share/pcmk-kpatch/docs/update.md");

    public static readonly IssueKind UpdatePreparing = new(
        "update.preparing",
        "the nodes get ready for the update",
        "wait. To withdraw the update: pcmk-kpatch update --cancel")
    { IsNormal = true, EndsForAllNodes = true };

    public static readonly IssueKind ScheduleUpdate = new(
        "schedule.update", "the update waits until {time}", "wait. To withdraw it: pcmk-kpatch update --cancel")
    { IsNormal = true, EndsForAllNodes = true };

    public static readonly IssueKind UpdateFailedFirst = new(
        "update.failed-first", "{node} has failed, so the undo begins there", "wait")
    { IsNormal = true };

    public static readonly IssueKind UndoNothing = new(
        "undo.nothing", "there is no update to take back: {reason}", "see what was done: pcmk-kpatch report");

    public static readonly IssueKind UndoNotNow = new(
        "undo.not-now", "no update can be taken back now, because {reason}", "see what to do: pcmk-kpatch status");

    public static readonly IssueKind UndoPackage = new(
        "undo.package", "{package} cannot be taken back: {reason}", "see what can: pcmk-kpatch update --undo");

    public static readonly IssueKind UndoMissing = new(
        "undo.missing",
        "no repository of {node} has {packages} any more",
        "offer that in a repository of your own. Or name the other packages: pcmk-kpatch update --undo PACKAGE")
    { ShortensLists = true };

    public static readonly IssueKind UndoMinor = new(
        "undo.minor",
        "Red Hat does not support going back to an earlier minor release: {change}",
        "name the packages of other vendors that are to go back: pcmk-kpatch update --undo PACKAGE");

    public static readonly IssueKind UndoConflict = new(
        "undo.conflict",
        "dnf cannot take the update back on {node}: {reason}",
        "fix that. Or name the packages that are to go back: pcmk-kpatch update --undo PACKAGE");

    public static readonly IssueKind UpdateRefused = new(
        "update.refused",
        "the update has ended on {node}, before its drain: {reason}",
        "fix that, and request it again: pcmk-kpatch update. Or withdraw it: pcmk-kpatch update --cancel")
    { ActionRequired = true };

    public static readonly IssueKind UpdateDiffers = new(
        "update.differs",
        "{other} would install {package} {version}, but {node} would have {own}",
        "give all nodes the same repositories, exclusions and version locks");

    public static readonly IssueKind UpdateUnknown = new(
        "update.unknown",
        "it is not known what {node} needs, because {reason}",
        "see which repositories answer, and which advisories they have: dnf repolist --refresh -v; dnf updateinfo");

    public static readonly IssueKind UpdateConflict = new(
        "update.conflict",
        "dnf cannot update {node}: {reason}",
        "fix that, or exclude that package on all nodes. To try it: dnf upgrade --assumeno");

    public static readonly IssueKind UpdateKernel = new(
        "update.kernel", "{node} must not change to {kernel}, because {reason}", RequestAgain);

    public static readonly IssueKind UpdateLost = new(
        "update.lost", "the list of the packages that {node} has downloaded is gone", RequestAgain);

    public static readonly IssueKind UpdateImpossible = new(
        "update.impossible",
        "the update cannot be installed on {node}: {reason}",
        "fix that. The node tries again by itself");

    public static readonly IssueKind UpdateChanged = new(
        "update.changed", "{packages} changed on {node} after the download", RequestAgain);

    public static readonly IssueKind UpdateMissing = new(
        "update.missing", "the RPM database lacks {packages}", RepairUpdate);

    public static readonly IssueKind UpdateDoubled = new(
        "update.doubled", "the RPM database has both the old and the new version of {packages}", RepairUpdate);

    public static readonly IssueKind UpdateIncomplete = new(
        "update.incomplete",
        "{node} stays out of the cluster, because its update is incomplete: {reason}",
        "fix that cause, and repeat the update. On {node}: pcmk-kpatch update --repair");

    public static readonly IssueKind UpdateNoWindow = new(
        "update.no-window", "no window limits reboots, so they would take place at any hour", "name one")
    { Command = "pcs resource update kpatch reboot_window='second Sat 22:00-04:00'" };

    public static readonly IssueKind UpdateJournalLost = new(
        "update.journal-lost",
        "this node stays out of the cluster, because the journal of its update is lost, and that may be incomplete",
        "check the packages with \"dnf check\", and repair them. Then let the node join")
    { Command = "rm /var/lib/pcmk-kpatch/updating && pcs cluster start" };

    public static readonly IssueKind UpdateNotJoined = new(
        "update.not-joined",
        "{node} cannot join the cluster after this: {reason}",
        "on {node}, see: journalctl -u corosync -u pacemaker. If its Pacemaker is too old for the other nodes, install "
            + "the packages once more: pcmk-kpatch update --repair. Or fix the cause, and run: pcs cluster start");

    public static readonly IssueKind TokenUpdate = new(
        "token.update",
        "{node} has left the cluster to install updates, and has not returned since {since}",
        "log in there, or look at its console, and run: pcmk-kpatch status. Do not reset it while dnf is running. If "
            + "it will never come back: pcmk-kpatch release")
    { ActionRequired = true };
}
