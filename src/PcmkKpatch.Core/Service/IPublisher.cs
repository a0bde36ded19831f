namespace PcmkKpatch.Core.Service;

/// <summary>
/// What a node tells the others. Attributes are only written if they have changed, and only then is onlyIf asked,
/// because that starts tools.
/// </summary>
public interface IPublisher
{
    /// <summary>A DC has accepted this node. Before that, attrd would write to its own CIB (law 5).</summary>
    bool HasJoined();

    /// <summary>The DC has nothing to do. This implies that the node has joined.</summary>
    bool IsIdle();

    /// <summary>What the other nodes read about this one now.</summary>
    NodeState ReadState();

    /// <summary>Publishes only what the node is doing.</summary>
    void Publish(NodeState state, Func<bool> onlyIf);

    /// <summary>Publishes all attributes of the node.</summary>
    /// <param name="kernel">The kernel as it was just read.</param>
    /// <param name="rehearsed">The result of this node's rehearsals. Null leaves the published one unchanged.</param>
    /// <param name="state">What the node is doing.</param>
    /// <param name="onlyIf">Whether it may write now.</param>
    /// <returns>False if something is not published yet.</returns>
    bool PublishAll(KernelView kernel, string? rehearsed, NodeState state, Func<bool> onlyIf);

    /// <summary>Publishes how the run is progressing, in a private attribute. That never reaches the CIB.</summary>
    /// <param name="text">Empty if there is no run.</param>
    /// <param name="inBackground">Do not wait for attrd. A later text never overtakes this one.</param>
    void PublishProgress(string text, bool inBackground);

    /// <summary>What <see cref="NodeReport.Lasting"/> was in the last report. Null if there is none.</summary>
    NodeReport? ReadKeptReport();

    /// <summary>The report that the cluster has from this version has that <see cref="NodeReport.Outline"/>.</summary>
    bool HasReported(string outline);

    /// <inheritdoc cref="IReports.Publish"/>
    void PublishReport(NodeReport report);

    /// <summary>Publishes this node's last runs, unless the CIB has them.</summary>
    void PublishHistory();

    /// <summary>The attributes may be gone, so the next call publishes all again.</summary>
    void Forget();

    /// <summary>The same after a restart of the cluster. The versions may be new, so a self-check is due.</summary>
    void NoteRestart();
}
