namespace PcmkKpatch.Core.Checks;

/// <summary>Is the cluster complete? If a node crashed now, would the others notice and handle it?</summary>
public static class ClusterChecks
{
    public static IEnumerable<Issue> Check(ClusterView view)
    {
        if (view.Local is null)
            yield return Catalogue.ClusterSelf.With(view.LocalNode);
        else if (!view.Local.IsMember)
            yield return Catalogue.ClusterRemote.With(view.LocalNode, view.Local.WhyNotPatched!);
        if (view.Dc is null)
            yield return Catalogue.ClusterDc.With();
        if (!view.QuorumByCib)
            yield return Catalogue.ClusterQuorum.With();
        if (!view.QuorumByMembership)
            yield return Catalogue.ClusterQuorumMembership.With();
        if (view.Maintenance)
            yield return Catalogue.ClusterMaintenance.With();
        if (view.StopAllResources)
            yield return Catalogue.ClusterStopAll.With();
        foreach (var node in view.Nodes.Where(node => node.IsMember))
        {
            if (node.Unclean)
                yield return Catalogue.ClusterUnclean.With(node.Name);
            else if (node.Pending)
                yield return Catalogue.ClusterPending.With(node.Name);
            else if (!node.Online)
                yield return Catalogue.ClusterMemberOffline.With(node.Name);
            else if (node.Maintenance)
                yield return Catalogue.ClusterNodeMaintenance.With(node.Name);
        }
    }

    /// <summary>
    /// The same for an undo, which you may need because a node is down. It does not wait for a node that is certainly
    /// down, if the others keep quorum while one of them is out.
    /// </summary>
    public static IEnumerable<Issue> CheckForUndo(ClusterView view, Func<VotesView?> readVotes) =>
        Check(view).Where(issue => issue.Id != Catalogue.ClusterMemberOffline.Id || !view.FencingEnabled
            || QuorumChecks.Check(Fact.Try(readVotes).OrNull(), view).Any());

    /// <summary>How to get quorum on this node. Null if it has it.</summary>
    public static Issue? CheckIsolation(ClusterView view, Func<VotesView?> readVotes)
    {
        if (view.QuorumByMembership)
            return null;
        // "unblock" only works with wait_for_all, which two_node implies.
        string[] command = Fact.Try(readVotes).OrNull() is { WaitForAll: false } votes
            ? ["expected-votes", $"{votes.Total}"]
            : ["unblock"];
        var others = view.Nodes.Where(node => node.IsMember && node.Name != view.LocalNode).ToList();
        // The CIB may be older than the loss.
        var lost = others.Exists(node => node.IsLost) ? others.FindAll(node => node.IsLost) : others;
        return Catalogue.ClusterIsolated.With(view.LocalNode, lost.ConvertAll(node => node.Name), command);
    }
}

/// <summary>May a node take the token? The atomic change of the token has the last word.</summary>
public static class TokenChecks
{
    /// <summary>
    /// What to do if the rollout is halted, and you want a rehearsal. "resume" also allows real runs, so a hold must
    /// prevent them.
    /// </summary>
    public const string HowToRehearseAgain = "fix the cause. Then set a hold, so that no patch is loaded, and rehearse "
        + "again: pcmk-kpatch hold --all && pcmk-kpatch resume && pcmk-kpatch rehearse. To allow the rollout after "
        + "that: pcmk-kpatch hold --clear --all. If the first command says \"already held\", leave out both "
        + "hold commands";

    /// <summary>No rollout was ever allowed, or the token was deleted.</summary>
    public static IEnumerable<Issue> CheckPermission(Token? token) =>
        token is null ? [Catalogue.TokenMissing.With()] : [];

    /// <param name="token">Null if there is none.</param>
    /// <param name="policy">The agent's parameters.</param>
    /// <param name="now">This moment.</param>
    public static IEnumerable<Issue> Check(Token? token, Policy policy, Moment now)
    {
        switch (token?.State)
        {
            case null or TokenState.Free:
                break;
            case TokenState.Held when policy.IsOverdue(token, now.Wall):
                yield return DescribeOverdue(token);
                break;
            case TokenState.Held:
                yield return Catalogue.TokenHeld.With(token.Node, token.Since);
                break;
            case TokenState.Parked:
                yield return Catalogue.TokenParked.With(token.Node, token.Since, token.Reason);
                break;
            case TokenState.Halted:
                yield return Catalogue.TokenHalted.With(token.Node, token.Since, token.Reason);
                break;
            default:
                yield return Catalogue.TokenUnreadable.With(token.Text);
                break;
        }
    }

    /// <summary>Why a token is still held, and what to do.</summary>
    public static Issue DescribeOverdue(Token token) => token.Use switch
    {
        TokenUse.Reboot => Catalogue.TokenReboot.With(token.Node, token.Since),
        TokenUse.Update => Catalogue.TokenUpdate.With(token.Node, token.Since),
        _ => Catalogue.TokenOverdue.With(token.Node, token.Since),
    };
}

/// <summary>
/// May you take the token from its holder? Only if the holder is certainly down: the cluster says so, or you do by
/// naming it. A holder that is in the cluster, or joining it, ends its run by itself.
/// </summary>
public static class ReleaseChecks
{
    // Without quorum or a DC, the state of the holder may be out of date.
    private static readonly string[] s_untrustworthyView =
        [Catalogue.ClusterDc.Id, Catalogue.ClusterQuorum.Id, Catalogue.ClusterQuorumMembership.Id];

    /// <param name="token">The token. It must be changed from this very text, or not at all.</param>
    /// <param name="view">The cluster, read after the token.</param>
    /// <param name="confirmed">The node that you confirmed to be down. Null if none.</param>
    public static IEnumerable<Issue> Check(Token? token, ClusterView view, string? confirmed) => token?.State switch
    {
        null or TokenState.Free => [Catalogue.ReleaseFree.With()],
        TokenState.Halted => [Catalogue.ReleaseHalted.With(token.Reason)],
        TokenState.Unreadable => [Catalogue.ReleaseUnreadable.With(token.Text)],
        _ => ClusterChecks.Check(view).Where(issue => s_untrustworthyView.Contains(issue.Id))
            .Concat(CheckHolder(token.Node, view, confirmed)),
    };

    private static IEnumerable<Issue> CheckHolder(string holder, ClusterView view, string? confirmed)
    {
        if (confirmed is not null && confirmed != holder)
            yield return Catalogue.ReleaseOtherNode.With(holder, confirmed);
        switch (view.Node(holder))
        {
            case { Pending: true }:
                yield return Catalogue.ReleasePending.With(holder);
                break;
            case { Online: true }:
                yield return Catalogue.ReleaseOnline.With(holder);
                break;
            case { Unclean: true } when confirmed is null:
                yield return Catalogue.ReleaseUnclean.With(holder);
                break;
            case null when confirmed is null:
                yield return Catalogue.ReleaseUnknown.With(holder);
                break;
            case not null when confirmed is null && !view.FencingEnabled:
                yield return Catalogue.ReleaseNoFencing.With(holder);
                break;
            default:
                break;
        }
    }
}
