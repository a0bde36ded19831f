namespace PcmkKpatch.Tests.Simulation;

/// <summary>The state of a node according to the CIB.</summary>
internal enum MemberState
{
    /// <summary>It was stopped cleanly or fenced, so none of its resources run.</summary>
    Down,

    /// <summary>It was lost, or never seen. It must be fenced before its resources are started elsewhere.</summary>
    Unclean,

    Pending,

    /// <summary>Pacemaker was stopped cleanly, but corosync runs. crm_mon shows this like a node that joins.</summary>
    WithoutPacemaker,

    Online,
}

/// <summary>Nodes that can reach each other: one membership, one CIB, one DC.</summary>
internal sealed class Partition(Cib cib)
{
    /// <summary>The nodes that are really in it, whether that was noticed or not.</summary>
    public List<SimNode> Members { get; } = [];

    public Cib Cib { get; set; } = cib;

    public Dictionary<SimNode, MemberState> MemberStates { get; } = [];

    /// <summary>
    /// The DC according to the CIB. During an election, this is still the old one, which may be in another partition.
    /// </summary>
    public SimNode? Dc { get; set; }

    public bool QuorumByMembership { get; set; }

    public bool QuorumByCib { get; set; }

    /// <summary>Since when the CIB has shown a missing node. Null if none is missing.</summary>
    public TimeSpan? NotWholeSince { get; set; }

    /// <summary>Since when the membership has had no quorum.</summary>
    public TimeSpan? InquorateSince { get; set; }

    /// <summary>Since when there has been no DC. The CIB has not been updated since then.</summary>
    public TimeSpan? WithoutDcSince { get; set; }

    /// <summary>The membership has changed, but nobody has noticed yet.</summary>
    public bool NoticePending { get; set; }

    /// <summary>
    /// Counts the changes of the membership, so that what was planned for an earlier one does not happen.
    /// </summary>
    public int Membership { get; set; }

    /// <summary>The DC is executing an action.</summary>
    public bool GraphRuns { get; set; }

    /// <summary>It was merged into another one, or all of its nodes are down.</summary>
    public bool Gone { get; set; }

    /// <summary>Resources that failed here. They are not tried again.</summary>
    public HashSet<(string Id, SimNode Node)> Failed { get; } = [];

    public MemberState StateOf(SimNode node) => MemberStates.GetValueOrDefault(node, MemberState.Unclean);
}
