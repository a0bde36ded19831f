namespace PcmkKpatch.Commands;

/// <summary>What an update is expected to change on one node.</summary>
/// <param name="Node">The node.</param>
/// <param name="Packages">Null if it has not published its packages.</param>
/// <param name="Running">Its kernel now. Empty if that is unknown.</param>
/// <param name="Kernel">Its kernel afterwards.</param>
internal sealed record NodeChanges(string Node, IReadOnlyList<PackageChange>? Packages, string Running, string Kernel)
{
    internal bool IsChanged => Packages is not [] || Kernel != Running;

    /// <summary>It is the same for nodes with the same changes.</summary>
    internal string Outline => string.Join(' ', (Packages ?? []).Select(change => change.Describe()).Append(Running));

    /// <summary>One line for each package. It names its nodes, unless that is all of them.</summary>
    public static IEnumerable<string> ListPackages(IReadOnlyList<NodeChanges> nodes)
    {
        var known = nodes.Where(node => node.Packages is not null).ToList();
        var changes = known.SelectMany(node => node.Packages!, (node, change) => (node.Node, Change: change))
            .GroupBy(one => one.Change, one => one.Node).OrderBy(same => same.Key.Name, StringComparer.Ordinal)
            .ThenBy(same => same.Key.DescribeVersions(), StringComparer.Ordinal).ToList();
        var width = changes.Select(same => same.Key.Name.Length).DefaultIfEmpty().Max();
        return changes.Select(same => $"  {same.Key.Name.PadRight(width)}  {same.Key.DescribeVersions()}"
            + (same.Count() == known.Count ? "" : $", only on {string.Join(", ", same)}"));
    }

    public static string DescribeCounts(IReadOnlyList<NodeChanges> nodes) => Join(nodes, node => node.Packages switch
    {
        null => "unknown",
        [] => "none",
        var some => PreparedUpdate.Count(some.Count),
    });

    public static string DescribeKernels(IReadOnlyList<NodeChanges> nodes) => Join(
        nodes, node => $"{node.Kernel}, {(node.Kernel == node.Running ? "as now" : $"instead of {node.Running}")},");

    private static string Join(IReadOnlyList<NodeChanges> nodes, Func<NodeChanges, string> describe) => string.Join(
        "; ",
        nodes.GroupBy(describe, node => node.Node).Select(same => $"{same.Key} on {string.Join(", ", same)}"));
}
