using System.Text.RegularExpressions;

namespace PcmkKpatch.Host;

/// <summary>A line of /proc/PID/mountinfo: see proc(5) and mount_namespaces(7).</summary>
/// <param name="Id">The mount.</param>
/// <param name="Parent">The mount in which its mount point is.</param>
/// <param name="Device">The number of its file system. All mounts of one file system have the same.</param>
/// <param name="Root">The folder of the file system that it shows.</param>
/// <param name="Point">The mount point.</param>
/// <param name="Source">The mounted device.</param>
internal sealed record KernelMount(string Id, string Parent, string Device, string Root, string Point, string Source)
{
    /// <summary>The group whose members share all mounts and unmounts in them. Null if it is in none.</summary>
    public string? Peers { get; init; }

    /// <summary>The group from which it only receives them.</summary>
    public string? Master { get; init; }
}

/// <summary>The mounts of one mount namespace.</summary>
internal sealed partial class MountTable(string mountInfo)
{
    public IReadOnlyList<KernelMount> Mounts { get; } =
        [.. mountInfo.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(Parse)];

    /// <summary>Null for the root, and if a process sees only a part of its namespace.</summary>
    public KernelMount? FindParent(KernelMount mount) =>
        Mounts.FirstOrDefault(other => other.Id == mount.Parent && other.Id != mount.Id);

    public IEnumerable<KernelMount> FindChildren(KernelMount mount) =>
        Mounts.Where(other => other.Parent == mount.Id && other.Id != mount.Id);

    /// <summary>The mount point as a path in the parent's file system. That is the same in every namespace.</summary>
    public static string FindPlace(KernelMount mount, KernelMount parent) =>
        Path.GetFullPath(Path.GetRelativePath(parent.Point, mount.Point), $"/{parent.Root.TrimStart('/')}");

    private static KernelMount Parse(string line)
    {
        var words = line.Split(' ');
        var dash = Array.IndexOf(words, "-", startIndex: Math.Min(6, words.Length));
        if (dash < 0 || words.Length < dash + 3)
            throw new ToolFailedException("mountinfo", null, "has an unexpected line");
        string? Find(string tag) =>
            Array.Find(words[6..dash], word => word.StartsWith(tag, StringComparison.Ordinal))?[tag.Length..];
        return new(words[0], words[1], words[2], Unescape(words[3]), Unescape(words[4]), Unescape(words[dash + 2]))
        {
            Peers = Find("shared:"),
            Master = Find("master:"),
        };
    }

    /// <summary>Blanks, tabs, line breaks and backslashes are written as \040 and so on.</summary>
    public static string Unescape(string word) =>
        Octal().Replace(word, code => ((char)Convert.ToInt32(code.Groups[1].Value, 8)).ToString());

    [GeneratedRegex(@"\\([0-7]{3})")]
    private static partial Regex Octal();
}
