namespace PcmkKpatch.Core.Stored;

/// <summary>
/// A cluster that is being upgraded from 0.1.0. No run starts beside such a node. The first release only finds the
/// token in its own property set, so it stays there until all nodes are upgraded.
/// </summary>
public static class FirstReleaseNodes
{
    /// <summary>The text of a hold that 0.2.0 has placed against older nodes. It does not hold this version.</summary>
    public const string Guard = "hold node= until= by=pcmk-kpatch "
        + "why=this%20ends%20by%20itself%20when%20pcmk-kpatch%20is%20upgraded%20on%20all%20nodes";

    // Both releases before 0.2.0 call themselves this.
    private const string Version = "0.1.0";

    /// <summary>No run starts beside 0.1.0, or with the token of the first release.</summary>
    public static IEnumerable<Issue> Check(Token? token, ClusterView view)
    {
        var nodes = view.Nodes.Where(IsOld).Select(node => node.Name).ToList();
        if (nodes.Count > 0)
            yield return Catalogue.UpgradeNodesLeft.With(nodes);
        else if (token is { HasOldFormat: true })
            yield return Catalogue.UpgradeTokenOld.With();
    }

    /// <summary>
    /// The properties of the first release may move to today's set. A node that is down may return with that release.
    /// No run starts without it anyway.
    /// </summary>
    /// <param name="token">The token in the property set of the first release, or null.</param>
    /// <param name="view">The cluster, read after the token.</param>
    public static bool MayMove(Token? token, ClusterView view) =>
        token is null || !view.Nodes.Any(node => node.IsLost || IsOld(node));

    private static bool IsOld(NodeView node) => node.IsMember && node.Published(AttributeNames.Product) == Version;
}
