namespace PcmkKpatch.Core.History;

/// <summary>
/// The last runs of one node, as one value in the CIB. So every node knows how a rollout went on the others, even if
/// they are down.
/// </summary>
/// <param name="Node">The node.</param>
/// <param name="Runs">Its last runs, the newest first.</param>
public sealed record NodeHistory(string Node, IReadOnlyList<RunSummary> Runs)
{
    /// <summary>The longest text. With 32 nodes this makes the CIB at most 128 kB larger.</summary>
    public const int LongestText = 4000;

    public const int MostRuns = 3;

    private const string Form = "history v1 ";

    /// <summary>When its last update ended that has succeeded, and was not taken back. Null if none is known.</summary>
    public DateTimeOffset? LastUpdate { get; private init; }

    /// <summary>Writes the last runs. If the text gets too long, the older runs lose their details first.</summary>
    /// <param name="node">The node.</param>
    /// <param name="ended">The runs that ended, the newest first.</param>
    public static string Text(string node, IEnumerable<Run> ended)
    {
        ended = [.. ended];
        var updated = FindLastUpdate(ended) is { } time ? $" last-update={CibText.Of(time)}" : "";
        var head = $"{Form}node={CibText.Escape(node)}{updated}";
        var runs = ended.Take(MostRuns).Select(RunSummary.Of).ToList();
        for (var count = runs.Count; count > 0; count--)
        {
            for (var detailed = count; detailed >= 0; detailed--)
            {
                var words = runs.Take(count).Select((run, i) => run.Text(withDetails: i < detailed));
                var text = $"{head} {string.Join(' ', words)}";
                if (text.Length <= LongestText)
                    return text;
            }
        }

        return head;
    }

    /// <summary>Reads such a text; null if it has another form. Skips words that do not form a run.</summary>
    public static NodeHistory? Parse(string text) => NodeOf(text) is { } node
        ? new(node, [.. SplitRuns(text).Select(RunSummary.Parse).OfType<RunSummary>()])
        {
            LastUpdate = new CibWords(text.Split(' ', 5)).Moment("last-update"),
        }
        : null;

    /// <summary>The node of such a text; null if it has another form.</summary>
    public static string? NodeOf(string text) => text.StartsWith(Form, StringComparison.Ordinal)
        && CibText.Field(text[Form.Length..].Split(' ', 2)[0], "node") is { Length: > 0 } node ? node : null;

    /// <summary>The words of each run in such a text, the newest run first.</summary>
    internal static List<List<string>> SplitRuns(string text)
    {
        var runs = new List<List<string>>();
        foreach (var word in text.Split(' '))
        {
            if (word.StartsWith("run=", StringComparison.Ordinal))
                runs.Add([]);
            if (runs.Count > 0)
                runs[^1].Add(word);
        }

        return runs;
    }

    // An undo is about the update before it.
    private static DateTimeOffset? FindLastUpdate(IEnumerable<Run> ended)
    {
        var updates = ended.Where(run => run.Update is { IsInstalled: true }).GroupBy(run => run.Update!.Id).ToList();
        bool IsUndo(int i) => i >= 0 && updates[i].First().Work.IsUndo;
        return updates.Where((_, i) => !IsUndo(i) && !IsUndo(i - 1)).Select(runs => runs.First())
            .FirstOrDefault(run => run.Verdict.IsSuccess())?.Ended;
    }

    /// <summary>The node may have older runs than those in the text: it has its most runs, or little room.</summary>
    internal static bool MayLackRuns(string text, int runs) => runs >= MostRuns || text.Length > LongestText / 2;
}
