namespace PcmkKpatch.Core;

/// <summary>The issues of the parameters approved and min_age, and of "pcmk-kpatch approve".</summary>
public static partial class Catalogue
{
    public static readonly IssueKind ScheduleMinAge = new(
        "schedule.min-age", "{what} waits until {end} (min_age)", "for an urgent fix, run: pcmk-kpatch expedite")
    { IsNormal = true };

    public static readonly IssueKind ApprovedUnreadable = new(
        "approved.unreadable",
        "the approved file {path} cannot be used: {reason}",
        "correct it, or copy it again from the test cluster: pcmk-kpatch approve")
    { ActionRequired = true };

    public static readonly IssueKind ApprovedPending = new(
        "approved.pending", "the cluster follows a new approved file: {reason}", "wait")
    { IsNormal = true, EndsForAllNodes = true };

    public static readonly IssueKind ApprovedDiffers = new(
        "approved.differs", "on {nodes}, {path} is not the same as on {node}", "copy the same file to all nodes")
    { ActionRequired = true };

    public static readonly IssueKind ApprovedOther = new(
        "approved.other",
        "{what} is not approved in {path}",
        "run it on your test cluster, and copy the new file from there: pcmk-kpatch approve");

    public static readonly IssueKind ApprovedTakenBack = new(
        "approved.taken-back",
        "the update is halted, because {path} no longer approves {packages}",
        "take it back on the nodes that have it: pcmk-kpatch update --undo. Or only withdraw it: pcmk-kpatch update "
            + "--cancel")
    { ActionRequired = true, ShortensLists = true };

    public static readonly IssueKind ApprovedKernelUnknown = new(
        "approved.kernel-unknown",
        "{path} names the kernel {kernel}, but it is not installed, and no repository has it",
        "correct the file, or copy it again from the test cluster: pcmk-kpatch approve")
    { Severity = Severity.Warning };

    public static readonly IssueKind ApprovedPatchMissing = new(
        "approved.patch-missing",
        "the approved patch {patch} with the build id {build} is not installed, and dnf cannot install it",
        "install it. If a newer package is installed, go back with dnf downgrade")
    { ActionRequired = true };

    public static readonly IssueKind ApprovedUnlisted = new(
        "approved.unlisted",
        "{node} lacks important or critical fixes for {packages}, which the approved file does not name",
        "install them: pcmk-kpatch update --security");

    public static readonly IssueKind ApproveUnfinished = new(
        "approve.unfinished",
        "this cluster has not finished a rollout successfully: {reason}",
        "see what is missing: pcmk-kpatch status");

    public static readonly IssueKind ApproveFailed = new(
        "approve.failed",
        "{services} has failed on {node}",
        "find out why: crm_mon -1rf. Only if the change was not the cause: pcs resource cleanup");

    public static readonly IssueKind ApproveDown = new(
        "approve.down",
        "{services} does not run, so it was not tested",
        "start it. If it is to stay stopped, disable it");

    public static readonly IssueKind ApproveEarly = new(
        "approve.early", "not every service has run with the change for soak yet", "try again after {time}");
}
