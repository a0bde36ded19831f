using System.IO.Hashing;
using System.Runtime.InteropServices;
using System.Text;
using PcmkKpatch.Core.Stored;

namespace PcmkKpatch.Host;

/// <summary>
/// This node's copy of the runs that all nodes have published, one file for each node.
/// </summary>
internal static class SummaryFolder
{
    private const string Extension = ".txt";

    /// <summary>
    /// Copies what is new in the CIB on this node's disk. Only pcmk-kpatch-wake.service calls this, after each change
    /// of that file, so there is one writer. Most changes have nothing new.
    /// </summary>
    /// <exception cref="ToolFailedException">A copy cannot be read or written. The next call tries again.</exception>
    public static void CopyNews()
    {
        var published = CibOnDisk.ReadValues(CibAdmin.HistoryPrefix);
        var before = File.Exists(Paths.Copied) ? Files.ReadSmall(Paths.Copied) : "";
        var news = published.Where(text => !before.Contains(HashOf(text), StringComparison.Ordinal)).ToList();
        if (news.Count == 0)
            return;
        Paths.Prepare();
        var all = WithBackups(published);
        foreach (var node in news.Select(NodeHistory.NodeOf).OfType<string>())
            Copy(node, all);
        Files.Write(Paths.Copied, string.Concat(published.Select(HashOf)));
    }

    /// <summary>The copies, with what is not copied yet. This changes nothing.</summary>
    /// <param name="published">The histories that the cluster has now.</param>
    /// <param name="leftOut">Gets the path of each file that cannot be read.</param>
    public static IReadOnlyList<NodeSummaries> Read(IEnumerable<string> published, Action<string> leftOut)
    {
        var copies = new List<NodeSummaries>();
        var paths = Directory.Exists(Paths.Summaries) ? Directory.GetFiles(Paths.Summaries, $"*{Extension}") : [];
        foreach (var path in paths)
        {
            if (Fact.Try(() => NodeSummaries.Parse(Files.ReadText(path))).OrNull() is { } copy)
                copies.Add(copy);
            else
                leftOut(path);
        }

        var all = WithBackups(published.Concat(CibOnDisk.ReadValues(CibAdmin.HistoryPrefix)));
        var others = all.Select(NodeHistory.NodeOf).OfType<string>().Select(node => new NodeSummaries(node));
        return [.. copies.Concat(others).DistinctBy(copy => copy.Node).Select(copy => copy.With(all))];
    }

    private static void Copy(string node, List<string> published)
    {
        var path = Path.Combine(Paths.Summaries, CibHistory.XmlName(node) + Extension);
        var before = File.Exists(path) ? Files.ReadSmall(path) : "";
        if (NodeSummaries.IsOfNewerVersion(before))
            return;
        var after = (NodeSummaries.Parse(before) ?? new NodeSummaries(node)).With(published).Text;
        if (after == before)
            return;
        RootOnly.CreateFolder(Paths.Summaries);
        Files.WriteDurably(path, Encoding.UTF8.GetBytes(after));
    }

    // systemd does not report a change while the service is running, and the disk may have been full for a while.
    private static List<string> WithBackups(IEnumerable<string> published) =>
    [
        .. CibOnDisk.ReadFormerValues(CibAdmin.HistoryPrefix).Concat(published).Distinct(StringComparer.Ordinal)
            .Select(FirstReleaseWords.TranslateHistory),
    ];

    private static string HashOf(string text) =>
        $"{XxHash64.HashToUInt64(MemoryMarshal.AsBytes(text.AsSpan())):x16}\n";
}
