namespace PcmkKpatch.Core.Ports;

/// <summary>
/// Our own copies of patch files. A package manager may replace or delete the originals at any time: during a run, or
/// before a node needs its old patch again (law 13). A change is on the disk when the call returns.
/// </summary>
public interface IPatchCopies
{
    /// <summary>Copies the file of this module, unless an equal copy exists.</summary>
    /// <returns>False if the file is gone, or is another build now.</returns>
    bool Keep(PatchModule module);

    /// <summary>Our copy of that build. Null if there is none.</summary>
    PatchModule? Find(string build);

    /// <summary>The installed file of that build. Null if there is none.</summary>
    PatchModule? FindInstalled(string build, string release);

    /// <summary>Deletes the copies of all other builds.</summary>
    void DeleteExcept(IReadOnlyCollection<string> builds);

    /// <summary>Null if there is none.</summary>
    Fallback? ReadFallback();

    /// <summary>Null deletes it.</summary>
    void WriteFallback(Fallback? fallback);
}

/// <summary>The patches that a node had before its last run. It gets them back if that run fails (law 13).</summary>
/// <param name="Boot">The boot in which they were last in force, or in which they were restored.</param>
/// <param name="Release">Their kernel.</param>
/// <param name="Patches">The patches.</param>
/// <param name="Replacement">The build id of the patch that the run loads. Empty if it only reboots.</param>
/// <param name="Loader">The parameter loader.</param>
/// <param name="TransitionTimeout">The parameter transition_timeout.</param>
public sealed record Fallback(
    string Boot, string Release, IReadOnlyList<FormerPatch> Patches, string Replacement, Loader Loader,
    TimeSpan TransitionTimeout)
{
    /// <summary>The only format that this version reads.</summary>
    public const int KnownFormat = 1;

    public int Format { get; init; } = KnownFormat;

    public FallbackState State { get; init; }

    /// <summary>Why they were not restored. They are not tried again, and the next worker notifies you.</summary>
    public string? Problem { get; init; }
}

/// <summary>A patch that was in force before a run.</summary>
public sealed record FormerPatch(string Name, string BuildId);

/// <summary>Whether the next boot needs the <see cref="Fallback"/>.</summary>
public enum FallbackState
{
    /// <summary>It does, because the run has not succeeded.</summary>
    Needed,

    /// <summary>Only if the new patch crashes this node on probation, or is quarantined.</summary>
    Replaced,

    /// <summary>They were restored. kpatch.service loads them again, as soon as the probation has ended.</summary>
    Restored,
}
