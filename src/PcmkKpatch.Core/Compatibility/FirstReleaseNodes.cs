namespace PcmkKpatch.Core.Compatibility;

/// <summary>What happens next to the properties of the first release.</summary>
public enum PropertyStep
{
    /// <summary>Nothing, for now.</summary>
    Wait,

    /// <summary>Place <see cref="FirstReleaseNodes.Guard"/>.</summary>
    Guard,

    /// <summary>Move them to today's property set, and delete the guard.</summary>
    Move,
}

/// <summary>
/// A cluster in which nodes may still run the first release. They only find the token in their own property set, so it
/// stays there until they are upgraded. Meanwhile, runs finish, but none starts.
/// </summary>
public static class FirstReleaseNodes
{
    /// <summary>The build ids of the patches that crashed the node, separated by commas.</summary>
    public const string QuarantineAttribute = "kpatch-quarantine";

    // The second release publishes these, but each of them only if it is known.
    private static readonly string[] s_laterAttributes =
        [AttributeNames.Packages, AttributeNames.NextKernel, AttributeNames.Reboot];

    /// <summary>The text of the hold that keeps older nodes from starting a run. Newer nodes ignore it.</summary>
    public const string Guard = "hold node= until= by=pcmk-kpatch "
        + "why=this%20ends%20by%20itself%20when%20pcmk-kpatch%20is%20upgraded%20on%20all%20nodes";

    /// <summary>No run starts beside the first release, or with its token.</summary>
    public static IEnumerable<Issue> Check(Token? token, ClusterView view)
    {
        var hasOldToken = token?.FirstReleaseText is not null;
        bool Prevents(NodeView node) => hasOldToken ? node.HasOlderVersion : RunsFirstRelease(node);
        var nodes = view.Nodes.Where(node => node.IsMember && Prevents(node)).Select(node => node.Name).ToList();
        if (nodes.Count > 0)
            yield return Catalogue.UpgradeNodesLeft.With(nodes);
        else if (hasOldToken)
            yield return Catalogue.UpgradeTokenOld.With();
    }

    /// <param name="token">The token in the property set of the first release, or null.</param>
    /// <param name="hasGuard">The guard is in the CIB.</param>
    /// <param name="view">The cluster, read after the token.</param>
    public static PropertyStep ChooseStep(Token? token, bool hasGuard, ClusterView view)
    {
        // A node that is down may return with the first release, and finish its run. No run starts without it anyway.
        var mayBeNeeded = view.Nodes.Any(node => node.IsLost || (node.IsMember && node.HasOlderVersion));
        if (token is null || (token.State is TokenState.Free or TokenState.Halted && !mayBeNeeded))
            return PropertyStep.Move;
        return hasGuard ? PropertyStep.Wait : PropertyStep.Guard;
    }

    /// <summary>
    /// The quarantines that nodes publish in the attribute of the first release. It is gone when their agent stops, so
    /// they are copied into the CIB. The boot is unknown.
    /// </summary>
    public static IEnumerable<Quarantine> FindQuarantines(ClusterView view, DateTimeOffset now) =>
        from node in view.Nodes
        where node.Name != view.LocalNode && (node.HasOlderVersion || node[AttributeNames.Product].Length == 0)
        from build in node[QuarantineAttribute].Split(',')
        where build.Length > 0 && build.All(char.IsAsciiHexDigit)
        select new Quarantine(node.Name, BootOfCopy(node.Name), "a patch", build, now);

    /// <summary>The quarantine is such a copy.</summary>
    public static bool IsCopy(Quarantine quarantine) => quarantine.Boot == BootOfCopy(quarantine.Node);

    private static bool RunsFirstRelease(NodeView node)
    {
        var lacksLater = node[AttributeNames.Since].Length > 0 && !s_laterAttributes.Any(node.Attributes.ContainsKey);
        return node.HasOlderVersion && (lacksLater || node[QuarantineAttribute].Length > 0);
    }

    private static string BootOfCopy(string node) => $"of-{node}";
}
