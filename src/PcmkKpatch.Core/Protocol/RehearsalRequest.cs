namespace PcmkKpatch.Core.Protocol;

/// <summary>An administrator's request to rehearse the rollout. It is one value in the CIB.</summary>
public sealed record RehearsalRequest
{
    /// <summary>
    /// How long nodes may start with a requested rehearsal. This is longer than a week's windows and a holiday's
    /// blackout together, but short enough that the administrator remembers the request.
    /// </summary>
    public static readonly TimeSpan ValidFor = TimeSpan.FromDays(14);

    private const int LongestText = 8000;
    private const int LongestName = 60;

    private RehearsalRequest(string text) => Text = text;

    /// <summary>The exact text in the CIB. Requests with the same text are equal.</summary>
    public string Text { get; }

    /// <summary>This version does not understand the text. It is shown, but no node acts on it or changes it.</summary>
    public bool IsUnreadable { get; private init; } = true;

    /// <summary>Identifies the rehearsal. A node takes part in each only once.</summary>
    public string Id { get; private init; } = "";

    /// <summary>The nodes that must take part.</summary>
    public IReadOnlyList<string> Nodes { get; private init; } = [];

    /// <summary>Who requested it.</summary>
    public string By { get; private init; } = "";

    /// <summary>When it was requested, by the clock of that node: 2026-01-31T22:15:00Z.</summary>
    public string Since { get; private init; } = "";

    public static RehearsalRequest Of(string id, IEnumerable<string> nodes, string by, DateTimeOffset since)
    {
        var name = CibText.Escape(CibText.Clip(by, LongestName));
        return Parse(
            $"rehearsal v1 id={CibText.Escape(id)} nodes={CibText.List(nodes)} by={name} since={CibText.Of(since)}");
    }

    /// <summary>Reads a request. Never throws: unknown text gives a request that <see cref="IsUnreadable"/>.</summary>
    public static RehearsalRequest Parse(string text)
    {
        var words = text.Split(' ');
        if (text.Length > LongestText || words.Length != 6 || words[0] != "rehearsal" || words[1] != "v1"
            || !CibText.IsPlain(text.Replace(",", "", StringComparison.Ordinal))
            || CibText.Field(words[2], "id") is not { Length: > 0 } id
            || CibText.Items(words[3], "nodes") is not { Count: > 0 } nodes
            || CibText.Field(words[4], "by") is not { } by
            || CibText.Field(words[5], "since") is not { } since
            || CibText.Moment(since) is null)
            return new RehearsalRequest(text);
        return new RehearsalRequest(text) { IsUnreadable = false, Id = id, Nodes = nodes, By = by, Since = since };
    }

    /// <summary>
    /// True if the request is too old for a node to start. So a forgotten request, or one from an old configuration,
    /// neither drains a node nor delays a patch. A time in the future does not count as old.
    /// </summary>
    public bool IsExpired(DateTimeOffset now) => CibText.Moment(Since) is { } since && now - since > ValidFor;

    public bool Includes(string node) => Nodes.Contains(node);

    public bool Equals(RehearsalRequest? other) => other is not null && Text == other.Text;

    public override int GetHashCode() => Text.GetHashCode(StringComparison.Ordinal);

    public override string ToString() => Text;
}
