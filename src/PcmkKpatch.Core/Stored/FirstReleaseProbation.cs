namespace PcmkKpatch.Core.Stored;

/// <summary>What becomes of a probation that nobody has ended.</summary>
public enum ForgottenProbation
{
    /// <summary>It is still the probation of this node.</summary>
    Continues,

    /// <summary>It says nothing against the patch.</summary>
    IsOver,

    /// <summary>The patch may have crashed the node.</summary>
    IsQuarantined,
}

/// <summary>The patch that the first release has put on probation.</summary>
public static class FirstReleaseProbation
{
    /// <summary>The first release has this member in the place of "ends_at", also in a quarantine.</summary>
    public const string EndMember = "proved_at";

    /// <summary>
    /// The second release does not know the file, and leaves it even at an orderly shutdown. So if that release has run
    /// on the node since, a boot after a successful run is no sign of a crash.
    /// </summary>
    /// <param name="probation">What the first release wrote.</param>
    /// <param name="boot">The id of this boot.</param>
    /// <param name="hasNewer">The second release has a patch on probation, too.</param>
    public static ForgottenProbation CheckForgotten(PatchProbation probation, string boot, bool hasNewer)
    {
        if (probation.Boot == boot)
            return hasNewer ? ForgottenProbation.IsOver : ForgottenProbation.Continues;
        return probation.EndsAt is null ? ForgottenProbation.IsQuarantined : ForgottenProbation.IsOver;
    }
}
