namespace PcmkKpatch.Core.Stored;

/// <summary>
/// Up to 0.3.0, a failure was only stored as a sentence. These are the words of those releases. A node that runs one of
/// them looks for the same words, so today's reasons still have them.
/// </summary>
public static class FormerFailure
{
    /// <summary>The failure of a parked or halted token that has none beside it.</summary>
    public static Failure Guess(Token token)
    {
        var reason = token.Reason;
        if (token is { State: TokenState.Halted, WasTakenFromNode: false } && FindFailedInTrial(reason) is { } node)
            return new(Verdict.TrialFailed, node, Suspect.None);
        var suspect = token switch
        {
            _ when reason.StartsWith("the update has failed: ", StringComparison.Ordinal) => Suspect.HalfUpdate,
            { Use: TokenUse.Update } => Suspect.Packages,
            _ when StartsSameKernel(reason) => Suspect.Kernel,
            { Build.Length: > 0 } => Suspect.Patch,
            _ => Suspect.None,
        };
        return new(Verdict.Undecided, token.Node, suspect)
        {
            StartsSameKernel = StartsSameKernel(reason),
            RollbackRefusedBy = FindRollbackRefusal(reason),
            KeepsServices = Has(reason, "; its services stay there, because "),
        };
    }

    // Like "n2 crashed in phase confirm (n1 had a failure of db in its trial under load with …)".
    internal static string? FindFailedInTrial(string reason) =>
        reason.Split(" in its trial under load with ") is [var before, _, ..]
            ? before.Split(" (")[^1].Split(' ')[0]
            : null;

    // A node that has crashed is also parked if it fails its health_check.
    internal static bool StartsSameKernel(string reason) => Has(reason, "; rebooted, but it started ")
        || (Has(reason, " crashed in phase ") && !Has(reason, "; it stays in standby, because "));

    // The reason ends with the id in brackets.
    internal static string? FindRollbackRefusal(string reason) =>
        Has(reason, "; not rebooted, because ") ? reason[(reason.LastIndexOf('(') + 1)..].Split(')')[0] : null;

    private static bool Has(string reason, string words) => reason.Contains(words, StringComparison.Ordinal);
}
