namespace PcmkKpatch.Core.Checks;

/// <summary>Which nodes only wait for the one that has a problem.</summary>
public static class Blame
{
    private static IssueKind[] OfOtherNode =>
    [
        Catalogue.TokenParked, Catalogue.TokenHalted, Catalogue.TokenOverdue, Catalogue.TokenReboot,
        Catalogue.TokenUpdate, Catalogue.PatchQuarantinedElsewhere, Catalogue.PatchRejected,
    ];

    /// <summary>The node only waits for what the token, or a quarantine in the CIB, says already.</summary>
    public static bool IsOnlyWaiting(NodeState state) => OfOtherNode.Any(kind => kind.Id == state.Cause);

    /// <summary>The same for the text in which a worker says why you must act.</summary>
    public static bool IsOnlyWaiting(string requiredAction)
    {
        var why = NodeState.SplitRemedy(requiredAction).Why;
        return OfOtherNode.Any(kind => why.EndsWith($"({kind.Id})", StringComparison.Ordinal));
    }
}
