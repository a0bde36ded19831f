namespace PcmkKpatch.Core.History;

/// <summary>
/// All runs that one node was seen to publish. The CIB only has its last ones, so every node keeps this copy. What was
/// published may be added in any order, and more than once.
/// </summary>
public sealed class NodeSummaries
{
    public const int KnownFormat = 1;

    /// <summary>Enough for 50 rollouts, even if the node needed four runs for each.</summary>
    public const int MostRuns = 200;

    private const string Kind = "summaries v";
    private const string Gap = "gap";
    private static readonly string s_form = $"{Kind}{KnownFormat} ";

    // The oldest first.
    private readonly List<Entry> _entries;

    public NodeSummaries(string node)
        : this(node, [])
    {
    }

    private NodeSummaries(string node, List<Entry> entries) => (Node, _entries) = (node, entries);

    public string Node { get; }

    /// <summary>The runs, the oldest first.</summary>
    public IEnumerable<PastRun> Runs =>
        _entries.Select(entry => new PastRun(Node, entry.Summary) { FollowsGap = entry.FollowsGap });

    /// <summary>
    /// A line for each run, with the words as they were published: a later version may have added some. The line "gap"
    /// stands where runs may be missing.
    /// </summary>
    public string Text => $"{s_form}node={CibText.Escape(Node)}\n"
        + string.Concat(_entries.Select(entry => $"{(entry.FollowsGap ? $"{Gap}\n" : "")}{entry.Words}\n"));

    /// <summary>A newer version wrote that text, so it must not be replaced.</summary>
    public static bool IsOfNewerVersion(string text) =>
        text.StartsWith(Kind, StringComparison.Ordinal) && !text.StartsWith(s_form, StringComparison.Ordinal);

    /// <summary>Reads <see cref="Text"/>; null if it has another form. A damaged line counts as a gap.</summary>
    public static NodeSummaries? Parse(string text)
    {
        var lines = text.Split('\n');
        if (!text.StartsWith(s_form, StringComparison.Ordinal)
            || CibText.Field(lines[0][s_form.Length..], "node") is not { Length: > 0 } node)
            return null;
        var (entries, isGap) = (new List<Entry>(), false);
        // A last line without its end was cut.
        foreach (var line in lines.Skip(1).SkipLast(1))
        {
            var summary = RunSummary.Parse(line.Split(' '));
            if (summary is not null)
                entries.Add(new(summary, line, isGap));
            isGap = summary is null;
        }

        return new(node, entries);
    }

    /// <summary>The same with those runs.</summary>
    /// <param name="published">Texts of <see cref="NodeHistory"/>. Those of other nodes are ignored.</param>
    public NodeSummaries With(IEnumerable<string> published)
    {
        var byId = new Dictionary<string, Entry>(StringComparer.Ordinal);
        foreach (var entry in _entries.Concat(published.SelectMany(ReadEntries)))
            byId[entry.Summary.Id] = byId.TryGetValue(entry.Summary.Id, out var known) ? Join(known, entry) : entry;
        var entries = byId.Values.ToList();
        entries.Sort(Compare);
        var kept = entries.Where((entry, i) => i + 1 == entries.Count || !IsCountedBy(entry, entries[i + 1])).ToList();
        if (kept.Count > MostRuns)
        {
            kept.RemoveRange(0, kept.Count - MostRuns);
            kept[0] = new(kept[0].Summary, kept[0].Words, followsGap: true);
        }

        return new(Node, kept);
    }

    // Each run of a published text follows the one behind it. What came before the oldest one, the text does not say.
    private List<Entry> ReadEntries(string published)
    {
        var entries = new List<Entry>();
        if (NodeHistory.NodeOf(published) != Node)
            return entries;
        var runs = NodeHistory.SplitRuns(published);
        var isGap = NodeHistory.MayLackRuns(published, runs.Count);
        for (var i = runs.Count - 1; i >= 0; i--)
        {
            var summary = RunSummary.Parse(runs[i]);
            if (summary is not null)
                entries.Add(new(summary, string.Join(' ', runs[i]), isGap));
            isGap = summary is null;
        }

        return entries;
    }

    // A run is published again if it ends again. And it loses its details if newer runs need the room.
    private static Entry Join(Entry one, Entry other)
    {
        var order = one.Summary.Ended.CompareTo(other.Summary.Ended);
        var better = order > 0 || (order == 0 && one.Words.Length > other.Words.Length) ? one : other;
        return new(better.Summary, better.Words, one.FollowsGap && other.FollowsGap);
    }

    private static int Compare(Entry one, Entry other) => one.Summary.Began == other.Summary.Began
        ? string.CompareOrdinal(one.Summary.Id, other.Summary.Id)
        : one.Summary.Began.CompareTo(other.Summary.Began);

    // A node may be refused every few minutes, for weeks. That must not push its other runs out.
    private static bool IsCountedBy(Entry entry, Entry next) =>
        !next.FollowsGap && entry.Summary.IsRepeatedBy(next.Summary);

    private sealed class Entry(RunSummary summary, string words, bool followsGap)
    {
        public RunSummary Summary => summary;

        public string Words => words;

        public bool FollowsGap => followsGap;
    }
}
