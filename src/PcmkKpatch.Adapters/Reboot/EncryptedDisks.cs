using System.Collections.Concurrent;
using System.Globalization;
using System.Text.RegularExpressions;

namespace PcmkKpatch.Reboot;

/// <summary>Does the boot unlock each encrypted disk that it needs, without you?</summary>
internal static partial class EncryptedDisks
{
    private const string Crypttab = "/etc/crypttab";
    private static readonly TimeSpan s_keyDeadline = TimeSpan.FromMinutes(1);

    // To try a key takes seconds, on purpose. So each is tried once with the same header and the same file.
    private static readonly ConcurrentDictionary<string, bool> s_tried = new();

    /// <param name="needed">The layers of each device that the boot waits for.</param>
    /// <param name="managed">What only the cluster may unlock.</param>
    /// <param name="kernelArguments">The initramfs also unlocks the disks that these name.</param>
    public static IEnumerable<BootObstacle> Check(
        IReadOnlyList<IReadOnlyList<DeviceLayer>> needed, ManagedStorage managed, IReadOnlyList<string> kernelArguments)
    {
        var open = needed.SelectMany(layers => layers.Zip(layers.Skip(1))).Where(pair => pair.First.Type == "crypt")
            .Select(pair => new Disk(Path.GetFileName(pair.First.Path), pair.Second.Path, "", [])).ToList();
        var disks = ReadCrypttab();
        foreach (var disk in disks)
        {
            var isNeeded = open.Exists(one => one.Name == disk.Name);
            if (disk.Has("noauto") && !isNeeded)
                continue;
            var device = BlockDevices.Find(disk.Source);
            if (managed.FindResource(disk.Source, BlockDevices.ReadLayers(device)) is { } resource)
            {
                var what = $"{Crypttab} unlocks {disk.Name}, which belongs to {resource}";
                yield return new(Catalogue.RebootManaged, what, $"delete that line of {Crypttab}");
            }
            else if ((isNeeded || !disk.Has("nofail")) && Check(disk, device) is { } obstacle)
            {
                yield return obstacle;
            }
        }

        foreach (var disk in open.ExceptBy(disks.Select(disk => disk.Name), disk => disk.Name))
        {
            bool IsGiven(string name) => kernelArguments.Any(word => word.StartsWith(name, StringComparison.Ordinal));
            if (!IsGiven("rd.luks."))
                yield return new(Catalogue.RebootMount, $"nothing unlocks {disk.Name}", $"add it to {Crypttab}");
            else if (!IsGiven("rd.luks.key=") && Check(disk, disk.Source) is { } obstacle)
                yield return obstacle;
        }
    }

    // crypttab(5). No tool prints it.
    private static List<Disk> ReadCrypttab() =>
    [
        .. from line in (Files.ReadIfThere(Crypttab, Files.ReadText) ?? "").Split('\n')
           let words = line.Split((char[])[' ', '\t', '\r'], StringSplitOptions.RemoveEmptyEntries)
           where words.Length > 1 && !words[0].StartsWith('#')
           let key = words.ElementAtOrDefault(2) is { } file and not ("none" or "-") ? file : ""
           select new Disk(words[0], words[1], key, words.ElementAtOrDefault(3)?.Split(',') ?? []),
    ];

    private static BootObstacle? Check(Disk disk, string? device)
    {
        if (device is null)
        {
            return new(
                Catalogue.RebootMount,
                $"{Crypttab} needs {disk.Source}, which does not exist",
                $"correct that line of {Crypttab}, or add nofail to its options");
        }

        return FindWhyLocked(disk, device) is { } reason
            ? new(
                Catalogue.RebootPassphrase,
                $"{disk.Name} is encrypted, and {reason}",
                $"name its key file in {Crypttab}, or bind it to a TPM or to Tang: "
                    + $"clevis luks bind -d {device.AsWord()} …")
            : null;
    }

    private static string? FindWhyLocked(Disk disk, string device)
    {
        // On Debian, a program can supply the key. These two ask you for it.
        if (disk.Find("keyscript") is { } script)
            return Path.GetFileName(script) is "decrypt_keyctl" or "askpass" ? $"{script} asks for its key" : null;
        string[] usual = [$"/etc/cryptsetup-keys.d/{disk.Name}.key", $"/run/cryptsetup-keys.d/{disk.Name}.key"];
        var key = disk.Key.Length > 0 ? disk.Key : Array.Find(usual, File.Exists);
        // A key on another device, from a socket, or a random one for swap.
        if (key is not null && (key.Contains(':', StringComparison.Ordinal) || IsSpecial(key)))
            return null;
        var dump = Tool.TryRun("cryptsetup", ["luksDump", disk.Find("header") ?? device]);
        if (HasToken(dump.Output, device))
            return null;
        if (key is null)
            return "has no key file";
        if (!File.Exists(key))
            return $"its key file {key} does not exist";
        // Without LUKS, every key is taken.
        return dump.ExitCode != 0 || Fits(key, disk, device, dump.Output) ? null : $"{key} does not unlock it";
    }

    private static bool IsSpecial(string path) => Mono.Unix.UnixFileSystemInfo.TryGetFileSystemEntry(path, out var file)
        && file is { Exists: true } && (file.IsCharacterDevice || file.IsBlockDevice || file.IsSocket);

    private static bool HasToken(string dump, string device)
    {
        if (dump.Contains(": systemd-tpm2", StringComparison.Ordinal) && !NeedsPin().IsMatch(dump))
            return true;
        // Only clevis itself knows where it keeps its data on LUKS1.
        return Tool.Find("clevis") is not null && (dump.Contains(": clevis", StringComparison.Ordinal)
            || Tool.TryRun("clevis", ["luks", "list", "-d", device]) is { ExitCode: 0, Output.Length: > 0 });
    }

    private static bool Fits(string key, Disk disk, string device, string dump)
    {
        // The test takes up to a gigabyte. It must not push a database out of the memory.
        var kilobytes = Memory().Matches(dump).Select(ReadNumber).DefaultIfEmpty().Max();
        if (kilobytes > ReadNumber(Available().Match(File.ReadAllText("/proc/meminfo"))) / 2)
            return true;
        var options = ((string[])["header", "keyfile-offset", "keyfile-size"])
            .Where(name => disk.Find(name) is not null).Select(name => $"--{name}={disk.Find(name)}");
        string[] arguments = ["open", "--test-passphrase", $"--key-file={key}", .. options, device];
        return s_tried.GetOrAdd($"{string.Join(' ', arguments)} {File.GetLastWriteTimeUtc(key):O} {dump}", _ =>
        {
            var answer = Tool.TryRun("cryptsetup", arguments, s_keyDeadline);
            // 2 is a wrong key, and 1 one that cannot be read.
            return answer.ExitCode <= 2 ? answer.ExitCode == 0 : throw Tool.Failed("cryptsetup", arguments, answer);
        });
    }

    private static long ReadNumber(Match match) => long.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture);

    [GeneratedRegex(@"tpm2-pin:\s+true")]
    private static partial Regex NeedsPin();

    [GeneratedRegex(@"Memory:\s+(\d+)")]
    private static partial Regex Memory();

    [GeneratedRegex(@"MemAvailable:\s+(\d+)")]
    private static partial Regex Available();

    private sealed record Disk(string Name, string Source, string Key, string[] Options)
    {
        public bool Has(string option) => Options.Contains(option);

        public string? Find(string option) =>
            Options.Select(one => one.Split('=', 2)).LastOrDefault(words => words[0] == option)?[^1];
    }
}
