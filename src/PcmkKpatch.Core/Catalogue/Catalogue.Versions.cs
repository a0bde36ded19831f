namespace PcmkKpatch.Core;

public static partial class Catalogue
{
    // Nodes with different versions of pcmk-kpatch

    public static readonly IssueKind VersionOlderNode = new(
        "version.older-node",
        "pcmk-kpatch 0.1.0 still runs on {nodes}. A run there does not wait for a trial under load, and does not get "
            + "its former patch back after a crash",
        "upgrade pcmk-kpatch there. See /usr/share/pcmk-kpatch/docs/upgrade.md")
    { Severity = Severity.Warning, Level = GateLevel.Warn };

    public static readonly IssueKind VersionParameterUnknown = new(
        "version.parameter-unknown",
        "pcmk-kpatch 0.1.0 on {nodes} would ignore the parameter {name}",
        "upgrade pcmk-kpatch there, or remove the parameter: pcs resource update {resource} {name}=. Then run: "
            + "pcmk-kpatch resume")
    { ActionRequired = true };

    public static readonly IssueKind VersionValueUnknown = new(
        "version.value-unknown",
        "pcmk-kpatch 0.1.0 on {nodes} does not understand the value of the parameter {name}",
        "upgrade pcmk-kpatch there, or write it in this way: {command}. Then run: pcmk-kpatch resume")
    { ActionRequired = true };
}
