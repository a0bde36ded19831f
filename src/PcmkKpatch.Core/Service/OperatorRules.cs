namespace PcmkKpatch.Core.Service;

/// <summary>What "abort" does. Unless it refuses, it then starts the worker if none is running.</summary>
/// <param name="Refusal">Why nothing is changed, or null.</param>
/// <param name="WritesRequest">There is a run to abort. If not, the worker only releases a token that is left.</param>
public sealed record AbortPlan(string? Refusal, bool WritesRequest = false);

/// <summary>What "release" does, in this order.</summary>
/// <param name="Refusal">Why nothing is changed, or null.</param>
/// <param name="Quarantine">The patch that may have crashed the holder, or null.</param>
/// <param name="Next">Replaces the token that was read.</param>
public sealed record ReleasePlan(Issue? Refusal, Quarantine? Quarantine = null, Token? Next = null);

/// <summary>What "resume" does, in this order.</summary>
/// <param name="Refusal">Why nothing is changed, or null.</param>
/// <param name="Cancels">The rehearsal that must not continue, or null.</param>
/// <param name="Next">Replaces the token that was read. Null if it stays.</param>
public sealed record ResumePlan(string? Refusal, RehearsalRequest? Cancels = null, Token? Next = null);

/// <summary>What your commands do to a rollout. A command applies the plan and prints, and decides nothing.</summary>
public static class OperatorRules
{
    /// <param name="journal">The journal of this node.</param>
    /// <param name="node">Returns the name of this node.</param>
    /// <param name="readToken">Reads the token.</param>
    public static AbortPlan Abort(JournalEntry journal, Func<string> node, Func<Token?> readToken) => journal switch
    {
        // The token can name a run that has ended, for example after an old CIB was restored. If the agent is stopped
        // here, as in an administrator's standby, only this command notices that.
        { Run: null, Damaged: null } when readToken() is var token => new(
            token?.IsHeldOn(node()) == true ? null : $"this node has no run to abort. {NameHolder(token, node())}"),
        // The same may happen after a worker has ended while it waited. Or the run has just taken the token.
        { Run: { Phase: Phase.Acquire } waiting } when readToken() is var token && token?.IsHeldOn(node()) != true =>
            new("this node is only waiting for its turn, and nothing was changed. " + (token?.State == TokenState.Parked
                ? NameHolder(token, waiting.Node)
                : $"To prevent that its run begins: pcmk-kpatch hold {waiting.Node.AsWord()}")),
        { Run.Phase: Phase.Repair } => new("this node is half updated, so it must not join the cluster. Fix the cause, "
            + "and repeat its update: pcmk-kpatch update --repair. Only if you have repaired it by hand: "
            + "rm /var/lib/pcmk-kpatch/updating && pcs cluster start, and then repeat this command"),
        _ => new(Refusal: null, WritesRequest: true),
    };

    /// <summary>Null if "update --repair" may have the packages of this node installed once more.</summary>
    public static string? FindWhyNoRepair(Run? run, Func<ClusterState> readState, Func<Token?> readToken) =>
        run?.Phase switch
        {
            Phase.Repair => null,
            Phase.Parked when run.HasFailedUpdate => null,
            Phase.Join when readState() != ClusterState.Running => null,
            _ => $"no update waits for a repair on this node. {NameHolder(readToken(), run?.Node)}",
        };

    /// <summary>Null if the token allows "update --undo".</summary>
    public static string? FindWhyNoUndo(Token? token) => token switch
    {
        { State: TokenState.Held } => $"{token.Node} is in its run",
        { State: TokenState.Parked, Use: not TokenUse.Update } => $"{token.Node} is parked",
        _ => null,
    };

    private static string NameHolder(Token? token, string? here) =>
        token is { State: TokenState.Held or TokenState.Parked } && token.Node != here
            ? $"{token.Node} is {(token.State == TokenState.Parked ? "parked" : "in its run")}. See what to do there: "
                + "pcmk-kpatch status"
            : "See what to do: pcmk-kpatch status";

    /// <summary>
    /// The rollout is halted then, not free: you look at what that node left behind first, and "resume" is a second
    /// decision.
    /// </summary>
    /// <param name="token">The token.</param>
    /// <param name="view">The cluster, read after the token. So the holder's state is never older than it.</param>
    /// <param name="confirmed">The node that is down according to you. Null if the cluster must know it.</param>
    /// <param name="by">Who you are.</param>
    /// <param name="now">The time.</param>
    public static ReleasePlan Release(Token? token, ClusterView view, string? confirmed, string by, DateTimeOffset now)
    {
        if (ReleaseChecks.Check(token, view, confirmed).FirstOrDefault() is { } issue)
            return new(issue);
        // Only the node knows whether it crashed with the patch, and it may never come back (law 7).
        Quarantine? suspect = token!.Build.Length > 0 ? new(token.Node, token.Boot, "a patch", token.Build, now) : null;
        return new(Refusal: null, suspect, Token.Released(token, by, DescribeRelease(token, confirmed), now));
    }

    public static string DescribeRelease(Token token, string? confirmed) =>
        confirmed is null ? $"because {token.Node} is down" : $"who says that {token.Node} is down";

    /// <param name="token">The token.</param>
    /// <param name="lacksAgent">Asks whether it is certain that the agent is not configured.</param>
    /// <param name="readRehearsal">Reads the requested rehearsal.</param>
    public static ResumePlan Resume(Token? token, Func<bool> lacksAgent, Func<RehearsalRequest?> readRehearsal) =>
        token?.State switch
        {
            _ when token is { HasOldFormat: true } && Catalogue.UpgradeTokenOld.With() is var old =>
                new(RequiredAction.Of(old, "nothing was changed, and ").ToString()),
            null when lacksAgent() => new("nothing was allowed, because the agent is not configured. Type: "
                + $"{Catalogue.AgentNone.Command}. Then: pcmk-kpatch check"),
            null => new(Refusal: null, Next: Token.Free),
            TokenState.Free => new(Refusal: null),
            // A halt also ends a rehearsal, but after Ctrl-C its request is still there. The other nodes would take
            // part as soon as the token is free. A hold does not prevent that.
            TokenState.Halted =>
                new(Refusal: null, readRehearsal() is { IsUnreadable: false } request ? request : null, Token.Free),
            TokenState.Held =>
                new($"nothing was changed, because {token.Node} is in its run. Try again when it has ended"),
            // Only "status" knows whether services are down. Then a reboot would be wrong.
            TokenState.Parked =>
                new(new RequiredAction($"{token.Node} is parked: {token.Reason}", "see pcmk-kpatch status").ToString()),
            _ => new($"this version cannot read the token: {token.Text}. Another node runs a newer pcmk-kpatch: "
                + "upgrade this node"),
        };
}
