namespace PcmkKpatch.Core;

public static partial class Catalogue
{
    // What another version has stored

    public static readonly IssueKind UpgradeNodesLeft = new(
        "upgrade.nodes-left",
        "no run starts, because pcmk-kpatch 0.1.0 still runs on {nodes}",
        "upgrade pcmk-kpatch there. See /usr/share/pcmk-kpatch/docs/install.md")
    { EndsForAllNodes = true };

    public static readonly IssueKind UpgradeTokenOld = new(
        "upgrade.token-old",
        "no run starts, because the token still has the format of an older pcmk-kpatch",
        "upgrade pcmk-kpatch on all nodes, and bring them online. The agent then converts the token. If it does not, "
            + "see why: journalctl -u pcmk-kpatch-run")
    { EndsForAllNodes = true };

    public static readonly IssueKind RecordUnreadable = new(
        "record.unreadable",
        "no run starts, because the cluster property {name} is damaged, or a newer pcmk-kpatch wrote it",
        "if another node runs a newer pcmk-kpatch, upgrade this node. Otherwise look at the property, then delete it: "
            + "crm_attribute --type crm_config --name {name} --delete")
    { ActionRequired = true, EndsForAllNodes = true };
}
