namespace PcmkKpatch.Core.Cluster;

/// <summary>
/// Whether this node may write to the CIB (law 5). Until it has joined, or without quorum, it only writes to a copy of
/// its own. Each write raises the version of that copy. When the node meets the others, the highest version replaces
/// their configuration and their tickets: do_dc_join_filter_offer() in daemons/controld/controld_join_dc.c.
/// </summary>
/// <param name="Node">This node.</param>
/// <param name="HasJoined">A DC has accepted the node, so it has the CIB of that DC.</param>
/// <param name="HasQuorum">It has quorum, or the cluster needs none (no-quorum-policy=ignore).</param>
public sealed record Membership(string Node, bool HasJoined, bool HasQuorum)
{
    /// <summary>Why this node must not change the CIB now. Null if it may.</summary>
    public string? FindWhyNoWrite()
    {
        if (!HasJoined)
            return $"{Node} has not joined the cluster yet, so it changes nothing. Try again when it is online";
        return HasQuorum ? null : $"{Node} has no quorum, so it changes nothing. Use a node that has quorum";
    }
}
