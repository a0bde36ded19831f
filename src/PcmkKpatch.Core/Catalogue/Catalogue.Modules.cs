namespace PcmkKpatch.Core;

public static partial class Catalogue
{
    // The modules of the next kernel. They only warn, because a newer kernel may have renamed or merged one.

    public static readonly IssueKind RebootModulesMissing = new(
        "reboot.modules-missing",
        "{node} uses kernel modules that {kernel} does not have: {modules}",
        "install them for that kernel, for example: dnf install kernel-modules-extra-{kernel}. Modules of other "
            + "vendors, such as DRBD, need a package of their own")
    { IsSettable = true, Level = GateLevel.Warn, Severity = Severity.Warning, ActionRequired = true };

    public static readonly IssueKind RebootModulesUnknown = new(
        "reboot.modules-unknown",
        "it is unknown whether the next kernel of {node} has the modules that are in use: {reason}",
        "have the list of its modules written: depmod RELEASE")
    { IsSettable = true, Level = GateLevel.Warn, Severity = Severity.Warning, ActionRequired = true };
}
