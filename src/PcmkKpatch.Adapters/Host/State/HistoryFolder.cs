using System.Text.Json;

namespace PcmkKpatch.Host;

/// <summary>
/// The records of this node's last runs, one file each. They are for administrators, and for the other nodes.
/// Their names begin with the time, so they sort by time. If several runs in a row were postponed, only the last one
/// is kept. It says how many there were.
/// </summary>
internal sealed class HistoryFolder(string folder)
{
    public const int MostRuns = 100;

    private const int LongestId = 64;
    private readonly HashSet<string> _readable = [];

    public static HistoryFolder OfThisNode { get; } = new(Paths.History);

    /// <summary>
    /// Keeps the record of a run. A failure is ignored, because it must not keep the run from ending.
    /// </summary>
    public void Keep(Run ended)
    {
        try
        {
            RootOnly.CreateFolder(folder);
            var path = Path.Combine(folder, NameOf(ended));
            // The list of what was active before is long, and says nothing about the run.
            var record = ended with { ResourceBaseline = new Dictionary<string, ResourceLevel>() };
            Files.WriteDurably(path, JsonSerializer.SerializeToUtf8Bytes(record, Records.Default.Run));

            var paths = RecordPaths();
            var index = paths.IndexOf(path);
            if (index > 0 && Read(paths[index - 1]) is { } before && IsPostponedAgain(ended, before))
                Files.Delete(paths[index - 1]);
            foreach (var old in paths.SkipLast(MostRuns))
                Files.Delete(old);
        }
        catch (Exception e) when (e is ToolFailedException or IOException or UnauthorizedAccessException)
        {
        }
    }

    /// <summary>The last runs, the newest first, without the records that this version cannot read.</summary>
    public IEnumerable<Run> Runs() => RecordPaths().AsEnumerable().Reverse().Select(Read).OfType<Run>();

    /// <summary>The same as soon as that run is kept. Does not throw: the run must end.</summary>
    public IEnumerable<Run> RunsWith(Run ended)
    {
        try
        {
            var others = Runs().Where(run => run.Id != ended.Id).ToList();
            var isPostponedAgain = others is [var before, ..] && IsPostponedAgain(ended, before);
            return [ended, .. others.Skip(isPostponedAgain ? 1 : 0)];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [ended];
        }
    }

    /// <summary>The records that this version cannot read.</summary>
    public IReadOnlyList<string> Unreadable() => [.. RecordPaths().Where(path => Read(path) is null)];

    /// <summary>Why one of them cannot be read; null if all can. A waiting worker asks this often.</summary>
    public string? FindUnreadable()
    {
        foreach (var path in RecordPaths().Where(path => !_readable.Contains(path)))
        {
            // The worker may have deleted it just now.
            if (Read(path) is null && File.Exists(path))
                return $"{path} is damaged, or a newer pcmk-kpatch wrote it";
            _readable.Add(path);
        }

        return null;
    }

    private List<string> RecordPaths() =>
        Directory.Exists(folder) ? [.. Directory.GetFiles(folder, "*.json").Order(StringComparer.Ordinal)] : [];

    private static Run? Read(string path)
    {
        try
        {
            return Records.ReadRun(Files.ReadBytes(path));
        }
        catch (Exception e) when (e is JsonException or IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static bool IsPostponedAgain(Run run, Run before) =>
        RunSummary.Of(before).IsRepeatedBy(RunSummary.Of(run));

    // The id may come from the token in the CIB, which can contain anything.
    private static string NameOf(Run run)
    {
        var id = string.Concat(run.Id.Take(LongestId).Select(c => char.IsAsciiLetterOrDigit(c) ? c : '_'));
        return $"{run.Started.UtcDateTime:yyyyMMdd'T'HHmmss'Z'}-{id}.json";
    }
}
