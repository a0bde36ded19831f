namespace PcmkKpatch.Core.Approved;

/// <summary>
/// The patches and approved files that this node has seen. It keeps a copy of each, because a newer one may replace it
/// before it is old enough. Those copies only exist with the parameters min_age and approved.
/// </summary>
public interface ICandidates
{
    /// <summary>This node's clock.</summary>
    DateTimeOffset Now { get; }

    /// <summary>Reads the file of the parameter approved. Does not throw.</summary>
    Fact<Approval> ReadApproved(string path);

    IReadOnlyList<Candidate> ReadKept();

    /// <summary>Keeps a copy, unless the patch has been replaced meanwhile.</summary>
    void Keep(PatchModule patch);

    void Keep(Approval approval);

    void Mark(string id, CandidateMark mark);

    void Forget(string id);

    /// <summary>The id of what you have expedited last, for the whole cluster. Null if there is none.</summary>
    string? ReadExpedited();

    /// <summary>The patch that need not wait for a window. Null if there is none.</summary>
    UrgentPatch? ReadUrgent();

    /// <summary>What each node has published about its approved file.</summary>
    IReadOnlyDictionary<string, string> ReadDigests();

    void PublishDigests(string text);

    /// <summary>The installed file with that build, whichever is the newest. Null if there is none.</summary>
    PatchModule? FindInstalled(string build, string release);
}

/// <summary>The copy of a patch, or of an approved file.</summary>
/// <param name="Id">The build id of the patch, or the digest of the file.</param>
/// <param name="Seen">When this node first saw it.</param>
public sealed record Candidate(string Id, DateTimeOffset Seen)
{
    public PatchModule? Patch { get; init; }

    public Approval? Approval { get; init; }

    public IReadOnlyCollection<CandidateMark> Marks { get; init; } = [];
}

public enum CandidateMark
{
    /// <summary>It need not wait for min_age.</summary>
    Expedited,

    /// <summary>This node has all that it may get of this approved file, or you have taken that back.</summary>
    Followed,
}
