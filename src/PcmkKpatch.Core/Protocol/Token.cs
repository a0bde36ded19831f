namespace PcmkKpatch.Core.Protocol;

/// <summary>Whether a run may start on some node.</summary>
public enum TokenState
{
    /// <summary>No run holds the token: the next node may start.</summary>
    Free,

    /// <summary>A run holds the token.</summary>
    Held,

    /// <summary>A run holds the token, and its node is parked: an administrator must act.</summary>
    Parked,

    /// <summary>The rollout is halted. No run starts until an administrator runs pcmk-kpatch resume.</summary>
    Halted,

    /// <summary>This version does not understand the text. It never changes such a token.</summary>
    Unreadable,
}

/// <summary>What a node does with the token, or did before the rollout was halted.</summary>
public enum TokenUse
{
    /// <summary>It patches itself.</summary>
    Run,

    /// <summary>It takes part in a rehearsal. Perhaps no rollout was ever allowed.</summary>
    Rehearsal,

    /// <summary>It is rebooting, into a newer kernel or as a rollback. So it is down, and that is no crash.</summary>
    Reboot,

    /// <summary>It has left the cluster to install updates, and then reboots.</summary>
    Update,
}

/// <summary>The run that has halted the rollout.</summary>
public sealed record Halt(string Node, string Run);

/// <summary>
/// The rollout token: one value in the CIB, for example "held node=n1 run=3f2a boot=… since=… for=run build=… …".
/// It is only changed by compare-and-set on its whole text, so at most one node holds it.
/// </summary>
public sealed record Token
{
    // Enough for the whole reason, because other nodes only know it from here.
    private const int LongestReason = 1000;
    private const string NextWord = "next";

    private Token(TokenState state, string text) => (State, Text) = (state, text);

    public static Token Free { get; } = new(TokenState.Free, "free");

    public TokenState State { get; }

    /// <summary>The exact text in the CIB. Tokens with the same text are equal.</summary>
    public string Text { get; }

    /// <summary>The CIB has it in the words of the first release. Only its conversion changes it.</summary>
    public bool HasOldFormat { get; init; }

    /// <summary>The holder's node; empty if the token is free or unreadable.</summary>
    public string Node { get; private init; } = "";

    /// <summary>The id of the holder's run.</summary>
    public string Run { get; private init; } = "";

    /// <summary>The boot id of the holder's node when it took the token.</summary>
    public string Boot { get; private init; } = "";

    /// <summary>When this text was written, by the writer's clock: 2026-01-31T22:15:00Z.</summary>
    public string Since { get; private init; } = "";

    /// <summary>The same as a time; null if it cannot be read.</summary>
    public DateTimeOffset? Time => CibText.Moment(Since);

    /// <summary>What the node does, or did, with the token.</summary>
    public TokenUse Use { get; private init; }

    /// <summary>The administrator who took the token from a node that is down; empty if nobody did.</summary>
    public string ReleasedBy { get; private init; } = "";

    /// <summary>The build id of the patch that the run may load. Empty if there is none.</summary>
    public string Build { get; private init; } = "";

    /// <summary>Why the node is parked, or the rollout is halted. Only for administrators: it may be cut.</summary>
    public string Reason { get; private init; } = "";

    /// <summary>The same as data. Null unless the token is parked or halted.</summary>
    public Failure? Failure
    {
        get => State is TokenState.Parked or TokenState.Halted ? field ?? Stored.FormerFailure.Guess(this) : null;
        init;
    }

    /// <summary>The node whose failure has halted the rollout. Null if it is not halted.</summary>
    public string? FailedNode => State == TokenState.Halted ? Failure!.Node : null;

    /// <summary>The node that should take the free token next; null if any node may.</summary>
    public string? Next { get; private init; }

    /// <summary>True if an administrator took the token from a node that is down.</summary>
    public bool WasTakenFromNode => ReleasedBy.Length > 0;

    public bool IsRehearsal => State == TokenState.Held && Use == TokenUse.Rehearsal;

    /// <summary>A failed rehearsal halted the rollout.</summary>
    public bool IsFailedRehearsal => State == TokenState.Halted && Use == TokenUse.Rehearsal;

    /// <summary>The holder is out of the cluster on purpose, and returns after a reboot.</summary>
    public bool IsReboot => State == TokenState.Held && Use is TokenUse.Reboot or TokenUse.Update;

    /// <summary>After this time, the holder should be back in the cluster. Null if it has not said that.</summary>
    public TimeSpan? LongestAbsence { get => IsReboot ? field : null; private init; }

    /// <summary>The free token that this node should take next. Null: any node may.</summary>
    public static Token FreeFor(string? next) =>
        next is null ? Free : Parse($"{Free.Text} {NextWord}={CibText.Escape(next)}");

    public static Token Held(
        string node,
        string run,
        string boot,
        DateTimeOffset since,
        TokenUse use = TokenUse.Run,
        string build = "",
        TimeSpan? longestAbsence = null) => Make(
            "held", node, run, boot, since, use, build, by: "",
            why: longestAbsence is { } time ? $"back within {CibText.OfSeconds(time)} s" : "");

    public static Token Parked(
        string node,
        string run,
        string boot,
        DateTimeOffset since,
        string why,
        TokenUse use = TokenUse.Run,
        string build = "") => Make("parked", node, run, boot, since, use, build, by: "", why);

    public static Token Halted(
        string node, string run, string boot, DateTimeOffset since, string why, TokenUse use = TokenUse.Run) =>
        Make("halted", node, run, boot, since, use, build: "", by: "", why);

    /// <summary>
    /// The token after you took it from a node that is down. It is halted, not free, because you must check the cluster
    /// before the next node starts. It still names the run, because its node may come back.
    /// </summary>
    /// <param name="from">The token that was checked.</param>
    /// <param name="by">Who released it.</param>
    /// <param name="why">Why that is safe.</param>
    /// <param name="since">Now.</param>
    public static Token Released(Token from, string by, string why, DateTimeOffset since)
    {
        var before = from.State == TokenState.Parked ? $"; {from.Node} was parked: {from.Reason}" : "";
        var reason = $"released by {by}, {why}{before}";
        return Make("halted", from.Node, from.Run, from.Boot, since, from.Use, build: "", by, reason) with
        {
            Failure = from.Failure,
        };
    }

    /// <summary>The token with the failure that the CIB has beside it, unless that is of another run.</summary>
    public Token With(string? failure) =>
        failure is not null && State is TokenState.Parked or TokenState.Halted
            ? this with { Failure = Failure.Parse(failure, Run) }
            : this;

    /// <summary>The run of another node has halted the rollout, because this one has failed in its trial.</summary>
    public bool HasFailedInTrial(string node) => FailedNode == node && Node != node;

    /// <summary>True if that run holds the token, parked or not.</summary>
    public bool IsHeldBy(string node, string run) => IsHeldOn(node) && Run == run;

    /// <summary>True if any run of that node holds the token, parked or not.</summary>
    public bool IsHeldOn(string node) => State is TokenState.Held or TokenState.Parked && Node == node;

    /// <summary>
    /// True if a run will end our standby of that node. If you took the token from the node while it was down, the run
    /// does that when the node is back.
    /// </summary>
    public bool HasRunOn(string node) => IsHeldOn(node) || (WasTakenFromNode && Node == node);

    /// <summary>
    /// True if the text is older than that. An unreadable time and one in the future do not count as old.
    /// </summary>
    public bool IsOlderThan(TimeSpan age, DateTimeOffset now) => now - Time > age;

    /// <summary>Reads a token. Never throws: unknown text gives <see cref="TokenState.Unreadable"/>.</summary>
    public static Token Parse(string text)
    {
        if (text == Free.Text)
            return Free;

        var unreadable = new Token(TokenState.Unreadable, text);
        var words = text.Split(' ');
        if (!CibText.IsPlain(text))
            return unreadable;
        if (words is ["free", var last] && CibText.Field(last, NextWord) is { } next)
            return new Token(TokenState.Free, text) { Next = next };

        TokenState? state = words[0] switch
        {
            "held" => TokenState.Held,
            "parked" => TokenState.Parked,
            "halted" => TokenState.Halted,
            _ => null,
        };
        if (state is null || words.Length != 9
            || CibText.Field(words[1], "node") is not { Length: > 0 } node
            || CibText.Field(words[2], "run") is not { Length: > 0 } run
            || CibText.Field(words[3], "boot") is not { } boot
            || CibText.Field(words[4], "since") is not { } since
            || EnumText.Parse<TokenUse>(CibText.Field(words[5], "for") ?? "") is not { } use
            || CibText.Field(words[6], "build") is not { } build
            || CibText.Field(words[7], "by") is not { } by
            || CibText.Field(words[8], "why") is not { } why)
            return unreadable;
        return new Token(state.Value, text)
        {
            Node = node,
            Run = run,
            Boot = boot,
            Since = since,
            Use = use,
            Build = build,
            ReleasedBy = by,
            Reason = why,
            LongestAbsence = words[8].Split("%20") is ["why=back", "within", var seconds, "s"]
                ? CibText.Seconds(seconds)
                : null,
        };
    }

    public override string ToString() => Text;

    private static Token Make(
        string state,
        string node,
        string run,
        string boot,
        DateTimeOffset since,
        TokenUse use,
        string build,
        string by,
        string why)
    {
        var reason = CibText.Escape(CibText.Clip(why, LongestReason));
        return Parse(
            $"{state} node={CibText.Escape(node)} run={CibText.Escape(run)} boot={CibText.Escape(boot)}"
            + $" since={CibText.Of(since)} for={use.Word()} build={CibText.Escape(build)}"
            + $" by={CibText.Escape(by)} why={reason}");
    }
}
