namespace PcmkKpatch.Core.Checks;

/// <summary>Which node has a problem, and which ones only wait for that node.</summary>
public static class Blame
{
    /// <summary>In the reason of a failed trial. That reason begins with the name of the patched node.</summary>
    public const string InTrial = " in its trial under load with ";

    private static IssueKind[] OfOtherNode =>
    [
        Catalogue.TokenParked, Catalogue.TokenHalted, Catalogue.TokenOverdue, Catalogue.TokenReboot,
        Catalogue.TokenUpdate, Catalogue.PatchQuarantinedElsewhere, Catalogue.PatchRejected,
    ];

    /// <summary>The node whose failure has halted the rollout. Null if it is not halted.</summary>
    public static string? FindFailedNode(Token? token) => token switch
    {
        not { State: TokenState.Halted } => null,
        // The run that waited for the trial has halted the rollout, but its own node is unchanged.
        _ => FindInReason(token.Reason) ?? token.Node,
    };

    /// <summary>The node that has failed in a trial. Null if the reason is another one.</summary>
    public static string? FindInReason(string reason) =>
        reason.Contains(InTrial, StringComparison.Ordinal) ? reason.Split(' ')[0] : null;

    /// <summary>The run of another node has halted the rollout, because this one has failed in its trial.</summary>
    public static bool HasFailedInTrial(Token? token, string node) =>
        FindFailedNode(token) == node && token!.Node != node;

    /// <summary>The node only waits for what the token, or a quarantine in the CIB, says already.</summary>
    public static bool IsOnlyWaiting(NodeState state) => OfOtherNode.Any(kind => kind.Id == state.Cause);

    /// <summary>The same for the text in which a worker says why you must act.</summary>
    public static bool IsOnlyWaiting(string requiredAction)
    {
        var why = NodeState.SplitRemedy(requiredAction).Why;
        return OfOtherNode.Any(kind => why.EndsWith($"({kind.Id})", StringComparison.Ordinal));
    }
}
