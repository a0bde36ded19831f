namespace PcmkKpatch.Core.Checks;

/// <summary>Fits what the catalogue advises to what has happened in this cluster already.</summary>
/// <param name="View">The cluster.</param>
/// <param name="Histories">The last runs of all nodes.</param>
/// <param name="Quarantines">The patches that have crashed a node.</param>
/// <param name="Token">The token. Null if there is none.</param>
public sealed record Remedies(
    ClusterView View, IReadOnlyList<NodeHistory> Histories, IReadOnlyList<Quarantine> Quarantines, Token? Token)
{
    private const string Resume = "pcmk-kpatch resume";

    public Issue Fit(Issue issue)
    {
        if (issue.Id == Catalogue.TokenMissing.Id)
            return issue with { Remedy = HowToAllow() };
        if (issue.Id == Catalogue.TokenHalted.Id && HowToResumeAfterCrash() is { } remedy)
            return issue with { Remedy = remedy };
        return issue;
    }

    /// <summary>GFS2 needs no-quorum-policy=freeze. So do not advise another value first.</summary>
    public static IEnumerable<Issue> WithOneQuorumPolicy(IReadOnlyList<Issue> issues)
    {
        var ofStorage = issues.FirstOrDefault(issue => issue.Id == Catalogue.StorageNoQuorumPolicy.Id);
        return issues.Select(issue => issue.Id == Catalogue.QuorumIgnored.Id && ofStorage is not null
            ? issue with { Command = ofStorage.Command }
            : issue);
    }

    /// <summary>What follows a successful rehearsal, if no rollout is allowed yet.</summary>
    /// <param name="isPatchInstalled">You have installed a patch already, or a run does that.</param>
    public static string AfterRehearsal(bool isPatchInstalled) => isPatchInstalled
        ? $"allow the rollout: {Resume}"
        : $"install the patch on all nodes (RHEL: {Catalogue.HowToInstallPatch}). Then run: {Resume}";

    private string HowToAllow()
    {
        var lastRuns = Histories.SelectMany(history => history.Runs.Where(run => !run.IsPostponed).Take(1)).ToList();
        if (lastRuns.Exists(run => !run.IsGood))
            return $"a run has failed, so first see why: pcmk-kpatch report. Then allow the rollout: {Resume}";
        var members = View.Nodes.Where(node => node.IsInService);
        var isTried = lastRuns.Count > 0 || members.All(node => RehearsalOutcome.On(node)?.IsGood == true);
        return isTried
            ? $"allow it: {Resume}"
            : $"rehearse first: pcmk-kpatch rehearse (services fail over). Then allow it: {Resume}";
    }

    private string? HowToResumeAfterCrash()
    {
        var last = Histories.Where(history => history.Node == Token?.Node).SelectMany(history => history.Runs).Take(1);
        if (last.ToList() is not [{ } run] || run.Verdict != Verdict.NodeDown.Word() || run.Id != Token!.Run)
            return null;
        var see = $"see why {Token.Node} went down, in /var/crash or there with: journalctl -k -b -1";
        return Quarantines.FirstOrDefault(crash => crash.Node == Token.Node && crash.Build == run.Build) is { } crashed
            ? $"{see}. No node loads {crashed.Patch} again, so it is safe to continue with a newer patch: {Resume}"
            : $"{see}. Then run: {Resume}";
    }
}
