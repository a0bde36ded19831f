namespace PcmkKpatch.Core.Ports;

/// <summary>
/// What this node remembers about patches that are on probation, or that crashed it. A change is on the disk when
/// the call returns.
/// </summary>
public interface IProbationStore
{
    /// <summary>The patch on probation. Null if there is none.</summary>
    PatchProbation? Read();

    /// <summary>Begins a probation before the loader starts. It replaces an older one.</summary>
    void Start(PatchProbation probation);

    /// <summary>
    /// The run has ended, and the patch stays in force, so its probation ends after that time. An orderly shutdown ends
    /// it early.
    /// </summary>
    /// <param name="probation">The patch.</param>
    /// <param name="duration">How long the probation lasts.</param>
    /// <param name="uptime">Now.</param>
    /// <param name="awaitsTrial">It does not end by itself then. A worker looks whether the trial has ended.</param>
    void SetEnd(PatchProbation probation, TimeSpan duration, TimeSpan uptime, bool awaitsTrial);

    /// <summary>Ends the probation.</summary>
    void Clear();

    /// <summary>Remembers that the patch crashed this node, until you clear it.</summary>
    void Quarantine(PatchProbation probation);

    /// <summary>What this process has quarantined since the last call, so that you are notified.</summary>
    IReadOnlyList<PatchProbation> TakeNewlyQuarantined();

    /// <summary>The build ids of the patches that crashed this node.</summary>
    IReadOnlyCollection<string> ReadQuarantined();
}

/// <summary>A patch on probation: from before its load until some time after the run.</summary>
/// <param name="Boot">The boot in which it was loaded.</param>
/// <param name="Patch">The name of the module.</param>
/// <param name="BuildId">The build id of the module.</param>
public sealed record PatchProbation(string Boot, string Patch, string BuildId)
{
    /// <summary>The only format that this version reads.</summary>
    public const int KnownFormat = 1;

    public int Format { get; init; } = KnownFormat;

    /// <summary>The uptime at which the probation ends. Null while the run is in progress.</summary>
    public TimeSpan? EndsAt { get; init; }
}
