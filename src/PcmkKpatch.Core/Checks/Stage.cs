namespace PcmkKpatch.Core.Checks;

/// <summary>When a run asks a check. Several are asked more than once, because the answer may change.</summary>
[Flags]
public enum Stage
{
    /// <summary>Before it takes the token.</summary>
    Acquire = 1,

    /// <summary>With the token, before anything is changed.</summary>
    Gate = 2,

    /// <summary>
    /// As for <see cref="Gate"/>, but a refusal only counts when the cluster has finished moving resources.
    /// </summary>
    Risk = 4,

    /// <summary>Right before the reboot or the load.</summary>
    Load = 8,

    /// <summary>Before the services leave a node that has failed.</summary>
    Evacuation = 16,

    /// <summary>Right before the standby, whatever it is for.</summary>
    Standby = 32,
}

/// <summary>What a check is about, and so who can ask it.</summary>
public enum Scope
{
    /// <summary>The cluster. Every node gets the same answer.</summary>
    Cluster,

    /// <summary>A node. Every node can ask it about each other.</summary>
    Node,

    /// <summary>This node. Only the node itself can ask it.</summary>
    ThisNode,

    /// <summary>The patch that is due on this node. A rehearsal does not ask it.</summary>
    Patch,

    /// <summary>The reboot into a newer kernel that is due on this node.</summary>
    Reboot,

    /// <summary>Only a run asks it.</summary>
    Run,
}
