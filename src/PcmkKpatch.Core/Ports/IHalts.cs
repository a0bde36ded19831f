namespace PcmkKpatch.Core.Ports;

/// <summary>
/// The token says that the rollout is halted, but an old configuration replaces the token. So each node that knows of a
/// halt also says so outside of the configuration, and "resume" names its run.
/// </summary>
public interface IHalts
{
    /// <summary>Publishes the last halt that this node knows. Null if it knows none.</summary>
    void Publish(Halt? halt);

    /// <summary>These halts, by the node that has published them.</summary>
    IReadOnlyDictionary<string, Halt> ReadPublished();

    /// <summary>The ids of the runs after which you have resumed the rollout, the newest first.</summary>
    IReadOnlyList<string> ReadResumed();

    void WriteResumed(IReadOnlyList<string> runs);
}
