namespace PcmkKpatch.Core;

public static partial class Catalogue
{
    private const string InstallModules = "install them for that kernel, for example: dnf install "
        + "kernel-modules-extra-{kernel}. Modules of other vendors, such as DRBD, need a package of their own";

    public static readonly IssueKind RebootModulesNeeded = new(
        "reboot.modules-needed", "{node} needs kernel modules that {kernel} does not have: {modules}", InstallModules)
    { IsSettable = true, ActionRequired = true };

    // This only warns, because another minor release may have renamed or merged a module.

    public static readonly IssueKind RebootModulesMissing = new(
        "reboot.modules-missing", "{node} uses kernel modules that {kernel} does not have: {modules}", InstallModules)
    { IsSettable = true, Level = GateLevel.Warn, Severity = Severity.Warning, ActionRequired = true };

    public static readonly IssueKind RebootModulesUnknown = new(
        "reboot.modules-unknown",
        "it is unknown whether the next kernel of {node} has the modules that are in use: {reason}",
        "have the list of its modules written: depmod RELEASE")
    { IsSettable = true, ActionRequired = true };
}
