namespace PcmkKpatch.Core.LiveStatus;

/// <summary>
/// One short row for each node. No cell is cut: a column for which there is no room is listed below the table.
/// </summary>
internal sealed class NodeTable
{
    private const string Gap = "  ";

    private static readonly Column s_kernel = new("KERNEL", node => node.Kernel, Word: "Kernel");
    private static readonly Column s_patch = new("PATCH IN FORCE", node => node.Patch, Word: "Patch");

    private readonly IReadOnlyList<LiveNode> _nodes;
    private readonly List<Column> _moved = [];

    private readonly List<Column> _columns =
    [
        new("  NODE", node => (node.IsHere ? "* " : "  ") + node.Name),
        new("CLUSTER", node => node.Cluster),
        s_kernel,
        s_patch,
        new("STATE", node => node.State),
    ];

    public NodeTable(IReadOnlyList<LiveNode> nodes, int width)
    {
        _nodes = nodes;
        if (nodes.Any(node => node.Update.Length > 0))
            _columns.Insert(_columns.Count - 1, new("UPDATE", node => node.Update));
        foreach (var column in (Column[])[s_kernel, s_patch])
        {
            if (_columns.Sum(one => WidthOf(one) + Gap.Length) - Gap.Length <= width)
                break;
            _columns.Remove(column);
            _moved.Insert(0, column);
        }
    }

    /// <summary>The columns for which there is no room: a line for each value.</summary>
    public IEnumerable<LiveLine> Moved => _moved.SelectMany(Describe);

    /// <summary>The heading, and at most so many rows.</summary>
    public IEnumerable<(string Text, Tone Tone)> Lines(int room)
    {
        var shown = _nodes.Count <= room ? _nodes : MostImportant(room - 1);
        var widths = _columns.ConvertAll(WidthOf);
        string Row(Func<Column, string> cell) =>
            string.Join(Gap, _columns.Select((column, i) => cell(column).PadRight(widths[i]))).TrimEnd();
        yield return (Row(column => column.Head), Tone.Plain);
        foreach (var node in shown)
            yield return (Row(column => column.Cell(node)), node.Tone);
        if (_nodes.Count > shown.Count)
            yield return (DescribeOthers([.. _nodes.Except(shown)]), Tone.Plain);
    }

    private int WidthOf(Column column) =>
        _nodes.Select(node => column.Cell(node).Length).Append(column.Head.Length).Max();

    private IEnumerable<LiveLine> Describe(Column column) => _nodes
        .Where(node => column.Cell(node) != LiveNode.Unknown)
        .GroupBy(column.Cell, node => node.Name, StringComparer.Ordinal)
        .Select(group => new LiveLine(column.Word, $"{group.Key} on {LiveNode.Join([.. group], _nodes)}"));

    // Nodes on which you must act come first, then busy ones. They are shown in the cluster's order.
    private List<LiveNode> MostImportant(int count)
    {
        var ranked = _nodes.Index().OrderBy(node => Rank(node.Item.Tone)).ThenBy(node => node.Index);
        return [.. ranked.Take(Math.Max(0, count)).OrderBy(node => node.Index).Select(node => node.Item)];
    }

    private static int Rank(Tone tone) => tone switch
    {
        Tone.Bad => 0,
        Tone.Busy => 1,
        Tone.Plain => 2,
        _ => 3,
    };

    private static string DescribeOthers(IReadOnlyList<LiveNode> nodes)
    {
        var states = nodes
            .GroupBy(node => node.State, StringComparer.Ordinal)
            .OrderByDescending(state => state.Count())
            .Select(state => $"{state.Count()} {state.Key}");
        return $"  … and {nodes.Count} more: {string.Join(", ", states)}";
    }

    private sealed record Column(string Head, Func<LiveNode, string> Cell, string Word = "");
}
