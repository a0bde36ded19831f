namespace PcmkKpatch.Core.Protocol;

/// <summary>
/// An administrator's instruction that no run may start, on one node or on all. It is one value in the CIB.
/// </summary>
public sealed record Hold
{
    private const int LongestText = 4000;
    private const int LongestReason = 160;
    private const int LongestName = 60;

    private Hold(string text) => Text = text;

    /// <summary>The exact text in the CIB. Holds with the same text are equal.</summary>
    public string Text { get; }

    /// <summary>
    /// This version does not understand the text. It then counts as a hold of all nodes that never expires.
    /// </summary>
    public bool IsUnreadable { get; private init; } = true;

    /// <summary>The node; null for all nodes.</summary>
    public string? Node { get; private init; }

    /// <summary>When the hold expires; null if an administrator must clear it.</summary>
    public DateTimeOffset? Until { get; private init; }

    /// <summary>Who placed the hold; null if that is not known.</summary>
    public string? By { get; private init; }

    public string Reason { get; private init; } = "";

    /// <param name="node">Null for the hold of all nodes.</param>
    public static string HowToClear(string? node) => $"pcmk-kpatch hold --clear {node?.AsWord() ?? "--all"}";

    /// <summary>Creates a hold.</summary>
    /// <param name="node">The node; null or empty for all nodes.</param>
    /// <param name="until">When the hold expires, to the second; null for never.</param>
    /// <param name="reason">The reason, cut after 160 characters.</param>
    /// <param name="by">Who places the hold, cut after 60 characters; or null.</param>
    public static Hold Of(string? node, DateTimeOffset? until, string reason, string? by)
    {
        var expiry = until is { } moment ? CibText.Of(moment) : "";
        var name = CibText.Escape(CibText.Clip(by ?? "", LongestName));
        var why = CibText.Escape(CibText.Clip(reason, LongestReason));
        return Parse($"hold node={CibText.Escape(node ?? "")} until={expiry} by={name} why={why}");
    }

    /// <summary>Reads a hold. Never throws: unknown text gives a hold that <see cref="IsUnreadable"/>.</summary>
    public static Hold Parse(string text)
    {
        var words = text.Split(' ');
        if (text.Length > LongestText || !CibText.IsPlain(text) || words.Length != 5 || words[0] != "hold"
            || CibText.Field(words[1], "node") is not { } node
            || CibText.Field(words[2], "until") is not { } until
            || CibText.Field(words[3], "by") is not { } by
            || CibText.Field(words[4], "why") is not { } why)
            return new Hold(text);
        var expiry = CibText.Moment(until);
        return new Hold(text)
        {
            IsUnreadable = expiry is null && until.Length > 0,
            Node = OrNull(node),
            Until = expiry,
            By = OrNull(by),
            Reason = why,
        };
    }

    /// <summary>True if the hold is for that node or for all nodes.</summary>
    public bool AppliesTo(string node) => IsUnreadable || Node is null || Node == node;

    /// <summary>True if the hold has not expired.</summary>
    public bool InForce(DateTimeOffset now) => Until is not { } until || now < until;

    public override string ToString() => Text;

    private static string? OrNull(string value) => value.Length > 0 ? value : null;
}

/// <summary>A hold and its place in the CIB.</summary>
/// <param name="Node">The node that has it as an attribute. Null if it is a cluster property, for all nodes.</param>
/// <param name="Id">The id of its nvpair.</param>
/// <param name="Hold">The hold.</param>
public sealed record StoredHold(string? Node, string Id, Hold Hold)
{
    /// <summary>
    /// Parses the text of a hold. Its place in the CIB says which node it holds, not its text: the node may have been
    /// renamed, or the text copied.
    /// </summary>
    public static StoredHold Of(string? node, string id, string text)
    {
        var hold = Hold.Parse(text);
        if (!hold.IsUnreadable && hold.Node != node)
            hold = Hold.Of(node, hold.Until, hold.Reason, hold.By);
        return new StoredHold(node, id, hold);
    }
}
