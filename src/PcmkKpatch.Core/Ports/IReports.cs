namespace PcmkKpatch.Core.Ports;

/// <summary>Where the nodes exchange their <see cref="NodeReport"/>.</summary>
public interface IReports
{
    /// <summary>The text that each node has published. That of a node is gone when it leaves the cluster.</summary>
    IReadOnlyDictionary<string, string> ReadAll();

    /// <summary>The runs that have ended on this node, from its own disk. The newest comes first.</summary>
    IReadOnlyList<Run> ReadOwnRuns();

    /// <summary>What this node has published last. Null if that may be lost. Starts no process.</summary>
    NodeReport? ReadSent();

    /// <summary>What <see cref="NodeReport.Lasting"/> was in the last report. Null if there is none.</summary>
    NodeReport? ReadKept();

    /// <summary>Only keeps what lasts of it, on this node's disk. Does not throw.</summary>
    void Keep(NodeReport report);

    /// <summary>Publishes it, and keeps what lasts. Starts no process if it has not changed.</summary>
    void Publish(NodeReport report);
}
