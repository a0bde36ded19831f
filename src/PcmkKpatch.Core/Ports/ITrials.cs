namespace PcmkKpatch.Core.Ports;

/// <summary>How the waiting node and the patched node talk in a trial under load (law 12).</summary>
public interface ITrials
{
    /// <summary>The last runs of all nodes, for estimates and for nodes that publish no report.</summary>
    IReadOnlyList<NodeHistory> ReadHistories();

    /// <summary>The question or answer of each node. That of a node is gone when it leaves the cluster.</summary>
    IReadOnlyDictionary<string, string> ReadMessages();

    /// <summary>Replaces the message of this node. An empty text deletes it.</summary>
    void Send(string message);

    /// <summary>What this node has noted in its last trial since it booted. Null if there was none.</summary>
    TrialNotes? ReadNotes();

    void WriteNotes(TrialNotes notes);

    /// <summary>
    /// A text for the last start or promotion of each of these instances, or for the probe that has replaced it
    /// after a cleanup. The next one has another text.
    /// </summary>
    IReadOnlyList<string> ReadStarts(IReadOnlyList<ResourceView> instances);

    /// <summary>Runs the monitor of a resource on this node, without the cluster. Does not throw.</summary>
    /// <returns>Whether the resource runs. Null if that is not certain.</returns>
    bool? Monitor(ResourceView resource, TimeSpan limit);

    /// <summary>Pacemaker does not run each resource on its node, as if they had failed there too often.</summary>
    void KeepAway(IReadOnlyList<Ban> bans);

    /// <summary>Ends that for all resources and nodes. Their real failures stay.</summary>
    void EndKeepAway();
}
