namespace PcmkKpatch.Core;

public static partial class Catalogue
{
    // A patch arrives on the nodes

    public static readonly IssueKind KpatchUnguarded = new(
        "kpatch.unguarded",
        "a kpatch-patch package loads its patch at once, on a node with active resources, because {reason}",
        "install the RPM of pcmk-kpatch. Until then, exclude live patches from updates, run \"dnf kpatch manual\", and "
            + "add --setopt=tsflags=noscripts to each dnf command that installs one")
    { Severity = Severity.Warning };

    public static readonly IssueKind KpatchTriggersUnknown = new(
        "kpatch.triggers-unknown",
        "it is unknown whether a kpatch-patch package loads its patch at once: {reason}",
        "see: rpm -q --filetriggers pcmk-kpatch")
    { Severity = Severity.Warning };

    public static readonly IssueKind FleetPatchAwaited = new(
        "fleet.patch-awaited",
        "the patch is not installed on {nodes} yet; the rollout starts at {time} at the latest",
        "install it there, or wait")
    { IsNormal = true, EndsForAllNodes = true };
}
