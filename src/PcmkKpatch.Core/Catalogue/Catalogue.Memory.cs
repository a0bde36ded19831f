namespace PcmkKpatch.Core;

/// <summary>The issues of the baseline, and of changes that have turned out to be bad.</summary>
public static partial class Catalogue
{
    public static readonly IssueKind FleetBehind = new(
        "fleet.behind", "{nodes} is behind: it lacks versions of the last update", "when it is in service, run")
    { Severity = Severity.Warning, Command = "pcmk-kpatch update --catch-up" };

    public static readonly IssueKind UpdateNoBaseline = new(
        "update.no-baseline",
        "there is nothing to catch up with, because {reason}",
        "update all nodes: pcmk-kpatch update");

    public static readonly IssueKind UpdateNoMatch = new(
        "update.no-match",
        "{names} is not known: {reason}",
        "see what is offered: dnf updateinfo list; dnf check-update");

    public static readonly IssueKind UpdateOlderNode = new(
        "update.older-node",
        "{node} has an older pcmk-kpatch, which does not know these options",
        "upgrade pcmk-kpatch on all nodes first");

    public static readonly IssueKind ChangeTakenBack = new(
        "change.taken-back", "you have taken {what} back, so no node gets it", "install a newer one. Or allow it again")
    { ActionRequired = true, Command = "pcmk-kpatch quarantine --clear {package}" };

    public static readonly IssueKind ChangeFailing = new(
        "change.failing",
        "{service} keeps failing since the nodes have got {change}",
        "see the way back: pcmk-kpatch status");

    public static readonly IssueKind ChangeCrashing = new(
        "change.crashing",
        "{node} has crashed twice within a day with {change}",
        "see the way back: pcmk-kpatch status");
}
