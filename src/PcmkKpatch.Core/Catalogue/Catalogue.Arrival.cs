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
        "{nodes} has not reported the patch yet; the rollout starts at {time} at the latest",
        "if it is not installed there, install it. Or wait")
    { IsNormal = true, EndsForAllNodes = true };

    public static readonly IssueKind FleetRefuge = new(
        "fleet.refuge",
        "{node} comes last, because it is the refuge for the services of {nodes}",
        "wait until they have run with the patch")
    { IsNormal = true, EndsForAllNodes = true };
}
