namespace PcmkKpatch.Core;

public static partial class Catalogue
{
    /// <summary>For a node on which no run starts. No constant, because every public field is an issue.</summary>
    public static string HowToPatchByHand =>
        "see \"A remote node needs a patch\" in /usr/share/pcmk-kpatch/docs/troubleshooting.md";

    // This node

    public static readonly IssueKind DiskFull = new(
        "disk.full",
        "only {free} MiB are free in {folder}, so a run cannot start",
        "free some space; see: df -h; du -xh --max-depth=1 /var")
    { ActionRequired = true };

    public static readonly IssueKind DiskSpace = new(
        "disk.space",
        "{free} MiB are free in {folder}, but a run may need {needed}",
        "free some space; see: df -h; du -xh --max-depth=1 /var")
    { Severity = Severity.Warning };

    public static readonly IssueKind DiskUnknown = new(
        "disk.unknown", "the free space in {folder} could not be read: {reason}", "df -h {folder}")
    { Severity = Severity.Warning };

    public static readonly IssueKind UpdaterEnabled = new(
        "updater.enabled",
        "{unit} installs packages while this node is in service. That can restart Pacemaker, and replaces the "
            + "libraries of running services",
        "disable it, and use pcmk-kpatch update instead")
    { Command = "systemctl disable --now {unit}", Severity = Severity.Warning };

    public static readonly IssueKind UpdaterUnknown = new(
        "updater.unknown",
        "it is unknown whether this node updates itself: {reason}",
        "see: systemctl list-unit-files --state=enabled")
    { Severity = Severity.Warning };

    public static readonly IssueKind NodeCibOutdated = new(
        "node.cib-outdated",
        "Pacemaker has stopped writing the CIB to the disk of this node, so the agent decides by an old one",
        "fix the cause, such as a full disk; see: journalctl -t pacemaker-based. Then restart Pacemaker, which moves "
            + "the services of this node")
    { Command = "systemctl restart pacemaker", Severity = Severity.Warning };

    // Storage that this node shares with others (DLM)

    public static readonly IssueKind DlmUnmanaged = new(
        "dlm.unmanaged",
        "the lockspace {lockspace} is in use here, but no cluster resource on {node} manages it: it would "
            + "keep dlm_controld from stopping, and {node} would be fenced",
        "{remedy}");

    public static readonly IssueKind DlmDrain = new(
        "dlm.drain",
        "{lockspaces}: locked together with other nodes. If {node} crashed while loading the patch without a "
            + "drain, all nodes that write there would stop for {noticed} until the crash is noticed, for {fenced} "
            + "until {node} is fenced, and then until its journal is replayed",
        "put the node in standby before loading: pcs resource update kpatch drain=standby. Or accept the "
            + "risk: add dlm.drain=warn to gates, and repeat what is set there: pcs resource update kpatch gates=…")
    { IsSettable = true };

    public static readonly IssueKind DlmUnknown = new(
        "dlm.unknown",
        "it is unknown what this node locks together with other nodes: {reason}",
        "see: dlm_tool ls; /sys/kernel/dlm; cibadmin --query");

    // What loads live patches

    public static readonly IssueKind KpatchMissing = new(
        "kpatch.missing", "loader=kpatch, but the kpatch utility is not installed")
    { Command = "dnf install kpatch" };

    public static readonly IssueKind KpatchVersion = new(
        "kpatch.version",
        "kpatch {version} is installed, but only {known} were tested",
        "try it with a test patch first, or set loader=kernel")
    { Severity = Severity.Warning };

    public static readonly IssueKind KpatchUnknown = new(
        "kpatch.unknown",
        "the version of the kpatch utility could not be read: {reason}",
        "see: kpatch version")
    { Severity = Severity.Warning };

    public static readonly IssueKind KpatchServiceStale = new(
        "kpatch.service-stale", "files of kpatch.service changed, and systemd has not read them yet")
    { Command = "systemctl daemon-reload", Severity = Severity.Warning };

    public static readonly IssueKind KpatchServiceUnknown = new(
        "kpatch.service-unknown",
        "the state of kpatch.service could not be read: {reason}",
        "see: systemctl status kpatch.service")
    { Severity = Severity.Warning };

    public static readonly IssueKind KpatchDropIn = new(
        "kpatch.drop-in",
        "the drop-in {file} is not in effect, so kpatch.service would load a patch at boot that crashed this "
            + "node",
        "if the file is missing, install pcmk-kpatch again. Then have systemd read it")
    { Command = "systemctl daemon-reload", ActionRequired = true };

    public static readonly IssueKind KpatchQuarantined = new(
        "kpatch.quarantined",
        "this node may load a patch at boot that has crashed a node: {reason}",
        "the command prevents that, or says why it cannot")
    { Command = "pcmk-kpatch self-check", Severity = Severity.Warning };

    public static readonly IssueKind KpatchNotExcluded = new(
        "kpatch.not-excluded",
        "{package} is not excluded from regular updates: dnf update loads a newer patch at once, on a node with active "
            + "resources",
        "the command replaces the excludepkgs of all repositories, so add yours to the list")
    { Command = "dnf config-manager --save --setopt='*.excludepkgs=kpatch-patch*'", Severity = Severity.Warning };

    // Kernels and their live patches

    public static readonly IssueKind KernelTainted = new(
        "kernel.tainted",
        "this kernel has had errors since it was booted: {signs}",
        "see: journalctl -k. A live patch does not repair it: {remedy}")
    { Severity = Severity.Warning };

    public static readonly IssueKind KernelNoPatches = new(
        "kernel.no-patches",
        "no package contains live patches for {kernel}",
        "update all nodes; that refreshes dnf's metadata, and prefers a kernel with live patches")
    { Command = UpdateCommand, Severity = Severity.Warning };

    public static readonly IssueKind KernelOnlyEmptyPatch = new(
        "kernel.only-empty-patch",
        "for {kernel} there is only the empty package {package} so far",
        "live patches will follow")
    { Severity = Severity.Note };

    public static readonly IssueKind KernelPatchNotInstalled = new(
        "kernel.patch-not-installed",
        "dnf offers the live patch {package}, but it is not installed",
        "have the nodes install this and each later patch by themselves")
    { Command = "pcs resource update kpatch patch=package", Severity = Severity.Warning };

    public static readonly IssueKind PatchOverdue = new(
        "patch.overdue", "a live patch has been waiting since {time}", "see what it waits for")
    { Command = "pcmk-kpatch plan", Severity = Severity.Warning };

    public static readonly IssueKind KernelPatchesUnknown = new(
        "kernel.patches-unknown",
        "it is unknown whether live patches for {kernel} exist: {reason}",
        "get dnf's current metadata")
    { Command = "dnf makecache --refresh", Severity = Severity.Warning };

    public static readonly IssueKind KernelNoDnf = new(
        "kernel.no-dnf",
        "dnf does not manage {kernel}, so it is unknown whether live patches for it exist",
        "ask your vendor")
    { Severity = Severity.Note };

    public static readonly IssueKind KernelRebootDue = new(
        "kernel.reboot-due",
        "kernel {newest} is installed, but {running} is running",
        "{remedy}. Then install the live patch for {newest}, unless patch=package is set: pcmk-kpatch check shows the "
            + "command")
    { Severity = Severity.Warning };

    public static readonly IssueKind KernelNextWithoutPatches = new(
        "kernel.next-without-patches",
        "this node starts {kernel} at its next boot, and no live patch for it is known: {reason}",
        "install a kernel that has them; " + SeeKernels)
    { IsSettable = true, Level = GateLevel.Warn, ActionRequired = true };

    public static readonly IssueKind KernelNextOlder = new(
        "kernel.next-older",
        "this node starts {kernel} at its next boot, which is older than the running kernel",
        "make the running one the default (without grubby: grub-set-default)")
    { Severity = Severity.Warning, Command = "grubby --set-default /boot/vmlinuz-{running}" };

    public static readonly IssueKind KernelNextUnknown = new(
        "kernel.next-unknown",
        "it is unknown which kernel this node starts at its next boot: {reason}",
        "see: grubby --default-kernel, or grub-editenv list")
    { Severity = Severity.Warning };

    public static readonly IssueKind KernelInstalledUnknown = new(
        "kernel.installed-unknown",
        "the installed kernels could not be read: {reason}",
        "see: ls /lib/modules /boot")
    { Severity = Severity.Warning };

    public static readonly IssueKind KernelEndOfLife = new(
        "kernel.end-of-life",
        "the support for kernel {kernel} of {node} {ends}",
        "update the kernel, and reboot")
    { Severity = Severity.Warning };

    public static readonly IssueKind PatchEndOfLife = new(
        "patch.end-of-life",
        "the support for {patch} of {node} {ends}",
        "install a newer patch" + OnRhel + ", or update the kernel and reboot")
    { Severity = Severity.Warning };

    public static readonly IssueKind EndOfLifeUnknown = new(
        "end-of-life.unknown",
        "the table of supported kernels and patches could not be read: {reason}",
        "correct the file; for its format, see FILES in: man 8 pcmk-kpatch")
    { Severity = Severity.Warning };

    // What the nodes run

    public static readonly IssueKind FleetUnknown = new(
        "fleet.unknown",
        "the {what} of {nodes} cannot be determined",
        "check that the agent is started there")
    { Severity = Severity.Warning };

    public static readonly IssueKind FleetProductStale = new(
        "fleet.product-stale",
        "{node} still publishes version {old} of pcmk-kpatch, but {new} is installed",
        "wait for the next monitor of the agent")
    { Severity = Severity.Note };

    public static readonly IssueKind FleetProductUnknown = new(
        "fleet.product-unknown",
        "{node} does not publish its version of pcmk-kpatch",
        "check that the package is installed and the agent is started on {node}")
    { Severity = Severity.Warning };

    public static readonly IssueKind FleetProductDrift = new(
        "fleet.product-drift",
        "{node} has pcmk-kpatch {version1}, but {local} has {version2}",
        "install the newer version on every node")
    { Severity = Severity.Warning };

    public static readonly IssueKind NodeRemote = new(
        "node.remote",
        "{node} is a remote or guest node, where pcmk-kpatch does not load patches",
        "patch it by hand")
    { Severity = Severity.Note };

    public static readonly IssueKind NodeWithoutAgent = new(
        "node.without-agent", "the agent is not started on {node}, so no run starts there", "{remedy}")
    { Severity = Severity.Warning };
}
