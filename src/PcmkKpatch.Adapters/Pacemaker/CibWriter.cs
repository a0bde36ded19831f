namespace PcmkKpatch.Pacemaker;

/// <summary>
/// Runs the tools that change the CIB. Every program of ours writes through this class, so none of them writes on a
/// node that is not part of the cluster: see <see cref="Membership"/>.
/// </summary>
internal static class CibWriter
{
    private const string Quorum = "/cib/configuration/crm_config/cluster_property_set/nvpair[@name='no-quorum-policy'";

    /// <summary>Reads this node's membership. Tests replace it, because a CIB in a file has no members.</summary>
    public static Func<Membership> ReadMembership { get; set; } = AskCluster;

    /// <exception cref="ToolFailedException">The tool failed, or this node must not write.</exception>
    public static string Run(string tool, IReadOnlyList<string> arguments)
    {
        RequireMembership();
        return Tool.Run(tool, arguments);
    }

    /// <exception cref="ToolFailedException">The tool did not answer, or this node must not write.</exception>
    public static ToolAnswer TryRun(string tool, IReadOnlyList<string> arguments)
    {
        RequireMembership();
        return Tool.TryRun(tool, arguments);
    }

    /// <exception cref="ToolFailedException">This node must not write, or that is unknown.</exception>
    public static void RequireMembership()
    {
        if (ReadMembership().FindWhyNoWrite() is { } why)
            throw new ToolFailedException("the CIB", null, why);
    }

    /// <summary>
    /// The status is never on the disk, so only a DC can have written this. A remote node has no CIB of its own.
    /// </summary>
    public static bool HasJoined(string node) =>
        CibAdmin.Has($"/cib/status/node_state[@uname=\"{node}\" and (@join='member' or @remote_node='true')]");

    private static Membership AskCluster()
    {
        var hasQuorum = BackgroundQuery.Start(CrmNode.HasQuorum);
        var node = CrmNode.LocalName();
        var hasJoined = HasJoined(node);
        return new Membership(node, hasJoined, hasQuorum.Await() || CibAdmin.Has($"{Quorum} and @value='ignore']"));
    }
}
