namespace PcmkKpatch.Core.Checks;

/// <summary>Has a run left bans behind (law 5)? The agent lifts them, unless it is stopped on their node.</summary>
public static class BanChecks
{
    /// <summary>Null if there are none, or if their writer still waits until the services have moved.</summary>
    /// <param name="bans">Those of all nodes.</param>
    /// <param name="token">The token.</param>
    /// <param name="view">The cluster.</param>
    /// <param name="isDcIdle">It is only asked if there are bans.</param>
    public static Issue? Check(IReadOnlyList<Ban> bans, Token? token, ClusterView view, Func<bool> isDcIdle)
    {
        var hasWriter = token is { State: TokenState.Held or TokenState.Parked }
            && view.Node(token.Node) is { IsLost: false };
        if (bans.Count == 0 || (hasWriter && !isDcIdle()))
            return null;
        var commands = bans.Select(ban =>
            $"crm_attribute --node {ban.Node.AsWord()} --lifetime reboot --name {ban.Attribute.AsWord()} --delete");
        return Catalogue.ClusterBanned.With(bans, string.Join(" && ", commands));
    }
}
