namespace PcmkKpatch.Core;

public static partial class Catalogue
{
    // You may have excluded live patches from updates.
    private const string InstallPatch = "dnf install --best --disableexcludes=all \"kpatch-patch = $(uname -r)\"";

    private const string ReinstallPackage = "dnf reinstall --disableexcludes=all";

    private const string OnRhel = " (RHEL: " + InstallPatch + ")";

    /// <summary>No constant, because every public field is an issue.</summary>
    public static string HowToInstallPatch => InstallPatch;

    private const string CopyAgain =
        "copy the file again, or install its package again: " + ReinstallPackage + " 'kpatch-patch-*'";

    private const string AllowPatch = "if the patch was the cause, install a newer one on all nodes" + OnRhel + ". If "
        + "the rollout is halted: pcmk-kpatch resume. Wait until pcmk-kpatch status shows the newer patch on all "
        + "nodes. Then, or if it was not the cause, run: pcmk-kpatch quarantine --clear";

    // The patch

    public static readonly IssueKind PatchMissing = new(
        "patch.missing",
        "{path} does not exist",
        "copy the file to this node, or correct the parameter patch")
    { ActionRequired = true };

    public static readonly IssueKind PatchUnreadable = new(
        "patch.unreadable", "{path} could not be read: {reason}", "check the file and its folder")
    { ActionRequired = true };

    public static readonly IssueKind PatchChangeable = new(
        "patch.changeable",
        "{reason}",
        "check where the file comes from. Then make it and its folders writable by root only: chown "
            + "root:root; chmod go-w")
    { ActionRequired = true };

    public static readonly IssueKind PatchDamaged = new(
        "patch.damaged", "{path} is damaged: {reason}", CopyAgain)
    { ActionRequired = true };

    public static readonly IssueKind PatchNotElf = new(
        "patch.not-elf",
        "{path} is not a kernel module for this machine",
        "name a kernel module (.ko) that was built for this architecture")
    { ActionRequired = true };

    public static readonly IssueKind PatchNotModule = new(
        "patch.not-module",
        "{path} has no .modinfo section, so it is not a kernel module",
        "name a kernel module (.ko)")
    { ActionRequired = true };

    public static readonly IssueKind PatchNotLivepatch = new(
        "patch.not-livepatch",
        "{path} is a kernel module, but not a live patch",
        "name a module for which modinfo shows \"livepatch: Y\"")
    { ActionRequired = true };

    public static readonly IssueKind PatchCompressed = new(
        "patch.compressed",
        "{path} is compressed ({format})",
        "decompress it, because not every loader can read it")
    { ActionRequired = true };

    public static readonly IssueKind PatchNoVermagic = new(
        "patch.no-vermagic", "{path} does not say for which kernel it was built", CopyAgain)
    { ActionRequired = true };

    public static readonly IssueKind PatchNoBuildId = new(
        "patch.no-build-id",
        "{path} has no build id, so it cannot be told from another build",
        "build it with --build-id")
    { ActionRequired = true };

    public static readonly IssueKind PatchName = new(
        "patch.name",
        "the module in {path} is named {name}, so the file name is wrong",
        "rename the file to {name}.ko")
    { ActionRequired = true };

    public static readonly IssueKind PatchBadName = new(
        "patch.bad-name",
        "{path} is not a valid name for a kernel module",
        "give the file the name with which the patch was built")
    { ActionRequired = true };

    public static readonly IssueKind PatchAmbiguous = new(
        "patch.ambiguous",
        "{path1} and {path2} are different patches, and none is newer",
        "only one patch is loaded. Build one with all fixes: kpatch-build A.patch B.patch. Or name one with the "
            + "parameter patch=PATH, or remove the other")
    { ActionRequired = true };

    public static readonly IssueKind PatchKernel = new(
        "patch.kernel",
        "{path} was built for kernel {kernel}, but {running} is running",
        "install the patch for the running kernel" + OnRhel)
    { ActionRequired = true };

    public static readonly IssueKind PatchUnsigned = new(
        "patch.unsigned",
        "{path} is not signed, and this kernel only loads signed modules ({reason})",
        "install the patch that your vendor signed" + OnRhel)
    { ActionRequired = true };

    public static readonly IssueKind PatchQuarantined = new(
        "patch.quarantined", "this node failed soon after it had loaded {patch}", AllowPatch)
    { ActionRequired = true };

    public static readonly IssueKind PatchQuarantinedElsewhere = new(
        "patch.quarantined-elsewhere", "{node} failed soon after it had loaded {patch}", AllowPatch)
    { ActionRequired = true, IsReportedElsewhere = true };

    public static readonly IssueKind PatchRejected = new(
        "patch.rejected", "the approved file rejects {patch}", "approve a newer patch on the test cluster")
    { ActionRequired = true, IsReportedElsewhere = true };

    public static readonly IssueKind PatchSameName = new(
        "patch.same-name",
        "another build of {patch} is loaded",
        "build it again with another name: kpatch-build --name NAME")
    { ActionRequired = true };

    public static readonly IssueKind PatchLeftOver = new(
        "patch.left-over", "a module {patch} is loaded without effect", "rmmod {patch}")
    { ActionRequired = true };

    public static readonly IssueKind PatchChanged = new(
        "patch.changed", "{path} changed after the checks", "wait for the next run")
    { ActionRequired = true };

    // The package that holds the patch (patch=package)

    public static readonly IssueKind PatchPackage = new(
        "patch.package", "{package} {reason}", "name the module with the parameter patch=PATH")
    { ActionRequired = true };

    public static readonly IssueKind PatchAmbiguousPackage = new(
        "patch.ambiguous-package",
        "dnf offers more than one package for {kernel}: {packages}",
        "name the module with the parameter patch=PATH")
    { ActionRequired = true };

    public static readonly IssueKind PatchTransaction = new(
        "patch.transaction",
        "{package} cannot be installed: {reason}",
        "install by hand what it needs, if necessary on a node in standby")
    { ActionRequired = true };

    public static readonly IssueKind PatchNotAlone = new(
        "patch.not-alone",
        "dnf would not install {package} alone: {packages}",
        "install the other packages first. A run installs the package of the patch and nothing else")
    { ActionRequired = true };

    public static readonly IssueKind PatchSignature = new(
        "patch.signature",
        "dnf does not trust {package}: {reason}",
        "import the vendor's key with rpm --import, or correct gpgcheck of the repository")
    { ActionRequired = true };

    public static readonly IssueKind PatchGone = new(
        "patch.gone",
        "{package} is installed, but it contains no module for {kernel}",
        ReinstallPackage + " {package}")
    { ActionRequired = true };

    // The running kernel

    public static readonly IssueKind KernelLivepatch = new(
        "kernel.livepatch",
        "the kernel {kernel} does not support live patching",
        "boot a kernel with CONFIG_LIVEPATCH")
    { ActionRequired = true };

    public static readonly IssueKind KernelFtrace = new(
        "kernel.ftrace",
        "ftrace is disabled, and live patches need it",
        "sysctl kernel.ftrace_enabled=1. If that fails, the kernel has shut ftrace down: reboot the node")
    { ActionRequired = true };

    public static readonly IssueKind KernelModulesDisabled = new(
        "kernel.modules-disabled",
        "this kernel does not load modules any more (kernel.modules_disabled)",
        "reboot, and find out what set it")
    { ActionRequired = true };

    public static readonly IssueKind KernelSelinux = new(
        "kernel.selinux", "SELinux does not allow {domain} to load a patch ({permission})", "{command}")
    { ActionRequired = true };

    public static readonly IssueKind KernelSelinuxUnknown = new(
        "kernel.selinux-unknown",
        "it is unknown whether SELinux allows loading a patch: {reason}",
        "see: sestatus")
    { ActionRequired = true };

    public static readonly IssueKind KernelTransition = new(
        "kernel.transition",
        "the transition of another live patch is in progress: {patch}",
        "wait until it ends; see: kpatch list")
    { IsNormal = true };

    public static readonly IssueKind KernelUnsupported = new(
        "kernel.unsupported",
        "the kernel's vendor does not support live patching it in a cluster ({reason})",
        "update to a supported kernel, and reboot")
    { IsSettable = true, Level = GateLevel.Warn, ActionRequired = true };

    public static readonly IssueKind KernelPatchUnsupported = new(
        "kernel.patch-unsupported",
        "the kernel's vendor supports live patches in a cluster from {first} on ({reason}), and {patch} is "
            + "older",
        "install a newer patch" + OnRhel)
    { IsSettable = true, Level = GateLevel.Warn, ActionRequired = true };

    public static readonly IssueKind KernelSupportUnknown = new(
        "kernel.support-unknown",
        "it is unknown whether the kernel's vendor supports live patching it in a cluster: {reason}",
        "ask your vendor. Then add the kernel to /etc/pcmk-kpatch/supported-kernels")
    { IsSettable = true, Level = GateLevel.Warn, ActionRequired = true };

    public static readonly IssueKind KernelUnknown = new(
        "kernel.unknown",
        "the state of this node's kernel could not be read: {reason}",
        "see: pcmk-kpatch status")
    { ActionRequired = true };
}
