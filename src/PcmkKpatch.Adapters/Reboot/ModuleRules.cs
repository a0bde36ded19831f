using System.Globalization;
using Mono.Unix.Native;

namespace PcmkKpatch.Reboot;

/// <summary>
/// Would modprobe still load the modules that are in use? A role for hardening forbids some, and nothing shows until
/// the next boot. The last boot has proven all rules that are older than itself.
/// </summary>
/// <param name="root">The folder that has etc, proc and sys.</param>
internal sealed class ModuleRules(string root = "/")
{
    // Lines like "fat 102400 1 vfat, Live 0xffffffffc0a00000": the name, the size, and how many and which use it.
    private Dictionary<string, string[]> Loaded => field ??= ReadLines($"{root}proc/modules")
        .Where(words => words.Length > 3).DistinctBy(words => words[0]).ToDictionary(words => words[0]);

    public IEnumerable<BootObstacle> Check(DateTimeOffset booted)
    {
        var files = Files.ReadIfThere($"{root}etc/modprobe.d", folder => Directory.GetFiles(folder, "*.conf")) ?? [];
        return
            from file in files.Order(StringComparer.Ordinal)
            where Syscall.stat(file, out var status) == 0 && status.st_ctime > booted.ToUnixTimeSeconds()
            from rule in ReadLines(file)
            where rule.Length > 1 && Forbids(rule, rule[1].Replace('-', '_'))
            select new BootObstacle(
                Catalogue.RebootChanged, $"{file} forbids the module {rule[1]}, which is in use", "delete that line");
    }

    private static IEnumerable<string[]> ReadLines(string file) =>
        (Files.ReadIfThere(file, Files.ReadText) ?? "").Replace("\\\n", "", StringComparison.Ordinal).Split('\n')
            .Select(line => line.Split((char[])[' ', '\t', '\r'], StringSplitOptions.RemoveEmptyEntries));

    // A blacklist only counts if a device or a mount asks for the module, and not a program by its name.
    private bool Forbids(string[] rule, string module) => Loaded.ContainsKey(module) && rule[0] switch
    {
        "install" => !rule.Any(word => Path.GetFileName(word) is "modprobe" or "insmod") && IsInUse(module),
        "blacklist" => HasDevice(module) || ReadLines($"{root}proc/mounts").Any(one => one is [_, _, var type, ..]
            && type == module),
        _ => false,
    };

    private bool IsInUse(string module)
    {
        if (!Loaded.TryGetValue(module, out var words))
            return false;
        var holders = words[3].Split(',').Where(Loaded.ContainsKey).ToList();
        var hasOthers = int.TryParse(words[2], CultureInfo.InvariantCulture, out var users) && users > holders.Count;
        return hasOthers || HasDevice(module) || holders.Exists(IsInUse);
    }

    // The folder of a driver has a link to each of its devices, and one to its module.
    private bool HasDevice(string module) =>
        (Files.ReadIfThere($"{root}sys/module/{module}/drivers", Directory.GetDirectories) ?? [])
            .SelectMany(Directory.GetDirectories).Any(device => Path.GetFileName(device) != "module");
}
