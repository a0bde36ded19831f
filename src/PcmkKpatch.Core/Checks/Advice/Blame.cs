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
    public static bool IsOnlyWaiting(NodeState state) => IsOfOtherNode(state.Cause);

    /// <summary>The same for the id of the issue for which it waits.</summary>
    public static bool IsOfOtherNode(string? issueId) => OfOtherNode.Any(kind => kind.Id == issueId);
}
