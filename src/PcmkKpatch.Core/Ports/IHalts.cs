namespace PcmkKpatch.Core.Ports;

/// <summary>
/// The token says that the rollout is halted, but an old configuration replaces the token. So the node whose run has
/// halted it also says so outside of the configuration, and "resume" names that run.
/// </summary>
public interface IHalts
{
    /// <summary>Publishes the id of this node's last run. Empty if that has not halted the rollout.</summary>
    void Publish(string run);

    /// <summary>These ids, by node.</summary>
    IReadOnlyDictionary<string, string> ReadPublished();

    /// <summary>The ids of the runs after which you have resumed the rollout, the newest first.</summary>
    IReadOnlyList<string> ReadResumed();

    void WriteResumed(IReadOnlyList<string> runs);
}
