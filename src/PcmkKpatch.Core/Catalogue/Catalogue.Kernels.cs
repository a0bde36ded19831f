namespace PcmkKpatch.Core;

public static partial class Catalogue
{
    private const string SeeKernels = "see /usr/share/pcmk-kpatch/docs/update.md";
    private const string UpdateCommand = "pcmk-kpatch update";
    private const string CheckAgain = "pcmk-kpatch self-check";

    private const string FindKernel = "enable the repositories of EUS or of a newer minor release, or end what keeps "
        + $"the kernel. Then: {UpdateCommand}; {SeeKernels}";

    /// <summary>A sentence to add to a reason: what an update would do about it.</summary>
    public static string NameKernelOfUpdate(UpdateKernel chosen, string running) => chosen switch
    {
        _ when chosen.Release != running => $". An update changes to {chosen.Release}",
        { LeftOut: var (newest, why) } => $". An update leaves {newest} out, because {why}",
        _ => ". The repositories have no newer kernel",
    };

    /// <summary>The issue with what an update would do about it. Unchanged if that is not known.</summary>
    public static Issue WithKernelOfUpdate(Issue issue, UpdateKernel? chosen, string running)
    {
        if (chosen is null)
            return issue;
        issue = issue with { Why = issue.Why + NameKernelOfUpdate(chosen, running) };
        return chosen.Release == running ? issue : issue with { Remedy = "update all nodes", Command = UpdateCommand };
    }

    /// <summary>What to do about the answer whether a reboot can wait. Null if there is nothing to do.</summary>
    public static string? Describe(RebootAdvice advice, string? kernel) => advice switch
    {
        RebootAdvice.Refresh => $"get dnf's current metadata: dnf makecache --refresh; {CheckAgain}",
        RebootAdvice.Repositories => "enable a repository with current kernels and their advisories (see: dnf "
            + $"repolist). Then: dnf makecache --refresh; {CheckAgain}",
        RebootAdvice.AskVendor => "read your vendor's advisories for the kernel",
        RebootAdvice.RateCves => $"look up the open CVEs, and write their severities into {CveSeverities.File}. Or "
            + "reboot into the newest kernel",
        RebootAdvice.InstallPatch => $"install the patch: {HowToInstallPatch}",
        RebootAdvice.InstallKernel => kernel is null ? FindKernel : $"update all nodes: {UpdateCommand}",
        RebootAdvice.Reboot => $"reboot the nodes, one at a time. With reboot=yes, pcmk-kpatch does that; {SeeKernels}",
        _ => null,
    };

    public static readonly IssueKind KernelPatchesEnded = new(
        "kernel.patches-ended", "live patches for {kernel} have probably ended: {reason}", FindKernel)
    { Severity = Severity.Warning };

    public static readonly IssueKind KernelPatchesEnding = new(
        "kernel.patches-ending", "live patches for {kernel} probably end around {date}", FindKernel)
    { Severity = Severity.Note };

    public static readonly IssueKind KernelCvesOpen = new("kernel.cves-open", "{answer}", "{remedy}")
    { Severity = Severity.Warning };

    public static readonly IssueKind CveSeveritiesUnknown = new(
        "cve-severities.unknown",
        "your severities of CVEs could not be read: {reason}",
        "correct the file; for its format, see FILES in: man 8 pcmk-kpatch")
    { Severity = Severity.Warning };

    public static readonly IssueKind EndOfLifeUnused = new(
        "end-of-life.unused",
        EndOfLife.File + " has dates for {names}, which no node runs",
        "correct or delete these lines; pcmk-kpatch status shows the kernel and patch of each node")
    { Severity = Severity.Warning, ShortensLists = true };
}
