using System.Text.RegularExpressions;
using Mono.Unix.Native;

namespace PcmkKpatch.Host;

/// <summary>A block device, or one that it is built on.</summary>
/// <param name="Path">For example /dev/mapper/rhel-root.</param>
/// <param name="Type">As lsblk names it: disk, part, lvm, crypt …</param>
internal sealed record DeviceLayer(string Path, string Type);

/// <summary>What util-linux says about block devices.</summary>
internal static partial class BlockDevices
{
    /// <summary>It is a path, or a tag such as UUID=…. Otherwise it is on the network, or in memory.</summary>
    public static bool IsLocal(string source) =>
        IsTag(source) || (source.StartsWith('/') && !source.StartsWith("//", StringComparison.Ordinal));

    /// <summary>The device or file that a path or a tag names. Null if there is none.</summary>
    public static string? Find(string source)
    {
        if (!IsTag(source))
            return Syscall.stat(source, out _) == 0 ? source : null;
        var answer = Tool.TryRun("findfs", [source]);
        return answer.ExitCode switch
        {
            0 => answer.Output.Trim(),
            1 => null,
            _ => throw Tool.Failed("findfs", [source], answer),
        };
    }

    /// <summary>Null if it is no block device.</summary>
    public static ulong? ReadNumber(string? path) => path is not null && Syscall.stat(path, out var stat) == 0
        && (stat.st_mode & FilePermissions.S_IFMT) == FilePermissions.S_IFBLK ? stat.st_rdev : null;

    /// <summary>The device itself, and then each one below it. Empty if it is no block device.</summary>
    public static IReadOnlyList<DeviceLayer> ReadLayers(string? path) => ReadNumber(path) is null
        ? []
        : [.. ParseRaw(Tool.Run("lsblk", ["--inverse", "--raw", "--noheadings", "--paths", "-o", "NAME,TYPE", path!]))
            .Select(row => new DeviceLayer(row[0], row[^1]))];

    /// <summary>The type of the file system that is on it now. Empty if there is none.</summary>
    public static string ReadType(string path)
    {
        string[] arguments = ["--probe", "--match-tag", "TYPE", "--output", "value", path];
        var answer = Tool.TryRun("blkid", arguments);
        return answer.ExitCode is 0 or 2 ? answer.Output.Trim() : throw Tool.Failed("blkid", arguments, answer);
    }

    /// <summary>It is a logical volume of that group. The device mapper doubles each dash of a name.</summary>
    public static bool IsInGroup(string path, string group)
    {
        var mapped = $"/dev/mapper/{group.Replace("-", "--", StringComparison.Ordinal)}-";
        return path.StartsWith($"/dev/{group}/", StringComparison.Ordinal)
            || (path.StartsWith(mapped, StringComparison.Ordinal) && !path[mapped.Length..].StartsWith('-'));
    }

    /// <summary>The rows that --raw prints. A space in a value is \x20 there.</summary>
    public static IEnumerable<string[]> ParseRaw(string output) => output
        .Split('\n', StringSplitOptions.RemoveEmptyEntries)
        .Select(line => line.Replace("%", "%25", StringComparison.Ordinal))
        .Select(line => line.Replace(@"\x", "%", StringComparison.Ordinal))
        .Select(line => line.Split(' ').Select(Uri.UnescapeDataString).ToArray());

    private static bool IsTag(string source) => Tag().IsMatch(source);

    [GeneratedRegex("^(PART)?(UUID|LABEL)=")]
    private static partial Regex Tag();
}
