namespace PcmkKpatch.Core.Compatibility;

/// <summary>Translates what the first release publishes about its runs. Today's words stay as they are.</summary>
public static class FirstReleaseWords
{
    private const string NeedsYou = "needs attention: ";
    private const string InRehearsal = ": rehearsal";

    /// <summary>The same view, with today's words in the attributes of older nodes.</summary>
    public static ClusterView Translate(ClusterView view) => view with
    {
        Nodes = [.. view.Nodes.Select(node => node.HasOlderVersion ? Translate(node) : node)],
    };

    /// <summary>The last runs of a node, as it has published them in the CIB.</summary>
    public static string TranslateHistory(string text) => string.Join(' ', text.Split(' ').Select(TranslateField));

    /// <summary>The first release writes a verdict without hyphens, and has other names for two of them.</summary>
    public static string TranslateVerdict(string word) => word.ToUpperInvariant() switch
    {
        "DRAINTOOSLOW" => Verdict.DrainFailed.Word(),
        "NOTSETTLED" => Verdict.ResourcesMissing.Word(),
        _ when word.All(char.IsAsciiLetter) && Enum.TryParse<Verdict>(word, ignoreCase: true, out var verdict) =>
            verdict.Word(),
        _ => word,
    };

    private static NodeView Translate(NodeView node) => node with
    {
        Attributes = node.Attributes.ToDictionary(pair => pair.Key, pair => pair.Key switch
        {
            AttributeNames.State => TranslateState(pair.Value),
            AttributeNames.Rehearsal => TranslateRehearsal(pair.Value),
            _ => pair.Value,
        }),
    };

    private static string TranslateState(string text)
    {
        if (text.StartsWith(NeedsYou, StringComparison.Ordinal))
            return NodeState.RequireAction(text[NeedsYou.Length..]).ToString();
        if (text.StartsWith("waiting for ", StringComparison.Ordinal))
            return NodeState.WaitingForNode.ToString();
        var state = NodeState.Parse(text);
        return text == state.Word + InRehearsal
            ? new NodeState(state.Word, state.Text).ToString()
            : (state with { Word = TranslateVerdict(state.Word) }).ToString();
    }

    private static string TranslateRehearsal(string text) => string.Join(
        ' ', text.Split(' ').Select((word, at) => at == 1 ? TranslateVerdict(word) : TranslateField(word)));

    private static string TranslateField(string word) => word.Split('=', 2) switch
    {
        ["verdict", var verdict] => $"verdict={TranslateVerdict(verdict)}",
        ["tries", var times] => $"postponed={times}",
        ["home", var seconds] => $"return={seconds}",
        _ => word,
    };
}
