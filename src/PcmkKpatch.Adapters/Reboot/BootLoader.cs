using System.Collections.Concurrent;
using Mono.Unix.Native;

namespace PcmkKpatch.Reboot;

/// <summary>
/// GRUB, whose tools have other names on each distribution. RHEL also has grubby, which knows the menu in
/// /boot/loader/entries, and on s390x that of zipl. Otherwise, the menu is in grub.cfg. The next kernel is never
/// guessed from the installed ones.
/// </summary>
internal sealed class BootLoader : IBootLoader
{
    private const string EfiConfig = "/etc/grub2-efi.cfg";

    // GRUB's own script 00_header has the same list.
    private static readonly string[] s_readOnly =
        ["btrfs", "cpiofs", "newc", "odc", "romfs", "squash4", "tarfs", "zfs"];

    // The last answers of grubby, with what they depend on.
    private readonly ConcurrentDictionary<string, (string Settings, string Answer)> _answers = new();

    // The beginning of the names of GRUB's tools, which is also the name of its folder in /boot.
    private static string? Grub => Array.Find(["grub2", "grub"], name => Tool.Find($"{name}-editenv") is not null);

    /// <summary>False for example in a container, or if the host starts its kernel by other means.</summary>
    public static bool IsInstalled => HasGrubby || Grub is not null;

    private static bool HasGrubby => Tool.Find("grubby") is not null;

    public Fact<string> ReadNextKernel() => Fact.Try(() =>
    {
        var variables = ReadVariables();
        var once = variables.GetValueOrDefault(GrubVariables.Next, "");
        return once.Length > 0 ? ReadMenu().ReleaseOf(once) : FindDefaultKernel(variables);
    });

    /// <summary>Null if no boot loader that we know is installed.</summary>
    public GrubEntry? ReadNextEntry() => IsInstalled
        ? ReadMenu().FindNext(ReadVariables(), Grub is { } grub ? GrubMenu.ParseConfig(ReadConfig(grub)) : null)
        : null;

    /// <summary>Null if GRUB can read all files that lead to its menu.</summary>
    public static BootObstacle? CheckConfigs() => Grub is { } grub
        ? LoaderChecks.FindEfiConfigs().Append(FindConfig(grub))
            .Select(file => LoaderChecks.CheckConfig(grub, file)).FirstOrDefault(obstacle => obstacle is not null)
        : null;

    public string? FindWhyNoPatches(string release) => NodeFacts.Read() is { } facts && facts.NextKernel == release
        ? facts.WhyNoPatches
        : "this node has not looked for one yet; to do that now, run on it: pcmk-kpatch self-check";

    // grubby answers with the saved entry, even if GRUB's settings name another default.
    private string FindDefaultKernel(Dictionary<string, string> variables) =>
        HasGrubby && (Grub is null || ReadSettingsForGrubby()?.Default == "saved")
            ? GrubMenu.ReleaseIn(AskGrubby("--default-kernel").Trim())
            : ReadMenu().DefaultRelease(variables.GetValueOrDefault(GrubVariables.Saved, ""));

    public string? CheckFiles(string release) => Attempt.Run(() =>
    {
        var files = ReadMenu().FilesOf(release, File.Exists);
        foreach (var file in files.Where(file => !File.Exists(file) || ReadSize(file) == 0))
            throw new FormatException($"{file} is missing or empty");
        // The package has the kernel there on RHEL, and a script copies it to /boot. On SLES, /boot has a link to it.
        var (original, copy) = ($"/lib/modules/{release}/vmlinuz", $"/boot/vmlinuz-{release}");
        if (File.Exists(original) && ReadSize(copy) != ReadSize(original))
            throw new FormatException($"{copy} is not a complete copy of {original}");
        if (!LoaderChecks.IsReadable(files[^1]))
            throw new FormatException($"{files[^1]} is damaged");
    });

    public string? TryOnce(string release, string? afterwards) => Attempt.Run(() =>
    {
        var grub = Grub ?? throw new FormatException("GRUB's tools are not installed");
        CheckWritable(grub);
        var menu = ReadMenu();
        var variables = ReadVariables();
        var saved = variables.GetValueOrDefault(GrubVariables.Saved, "");
        var changes = afterwards is null ? [] : menu.ChangesForDefault(afterwards).ToList();
        // An earlier call may have changed the default already, and noted the one before it.
        if (changes.Count > 0 && changes[0] != $"{GrubVariables.Saved}={saved}")
            changes.Add($"{GrubVariables.Before}={(saved.Length > 0 ? saved : GrubMenu.First)}");
        // A kernel can have several entries, for example one with your own arguments. Start the one that you chose.
        string[] defaults = [saved, variables.GetValueOrDefault(GrubVariables.Before, "")];
        var chosen = Array.Find(defaults, entry => entry is not ("" or GrubMenu.First) && menu.Starts(entry, release));
        changes.Add($"{GrubVariables.Next}={chosen ?? menu.EntryFor(release)}");
        // One write changes all. With grub-set-default and then grub-reboot, only the first change might be made.
        Tool.Run($"{grub}-editenv", ["-", "set", .. changes]);
    });

    public string? SetDefault(string release) => Attempt.Run(() =>
    {
        string[] changes = [.. ChangeDefault(release), $"{GrubVariables.Next}=", $"{GrubVariables.Before}="];
        if (Grub is { } grub)
            Tool.Run($"{grub}-editenv", ["-", "set", .. changes]);
    });

    // Returns what must also change in GRUB's environment.
    private string[] ChangeDefault(string release)
    {
        var variables = ReadVariables();
        var before = variables.GetValueOrDefault(GrubVariables.Before, "");
        // SLES removes old kernels at boot. If the saved entry is gone, restore the one from before the try.
        var isRemoved = before.Length > 0 && !ReadMenu().Has(variables.GetValueOrDefault(GrubVariables.Saved, ""));
        if (!isRemoved && FindDefaultKernel(variables) == release)
            return [];
        // The default may be "the first entry", which is always the newest kernel. It must stay like that.
        if (before == GrubMenu.First || (before.Length > 0 && ReadMenu().Starts(before, release)))
            return [$"{GrubVariables.Saved}={before}"];
        // "grubby --set-default" reports success even if GRUB's environment is full, or if GRUB ignores it.
        if (Grub is not null)
            return ReadMenu().ChangesForDefault(release);
        Tool.Run("grubby", ["--set-default", $"/boot/vmlinuz-{release}"]);
        return [];
    }

    private static long ReadSize(string path)
    {
        using var file = Files.Open(path);
        return file.Length;
    }

    private static Dictionary<string, string> ReadVariables()
    {
        if (Grub is not { } grub)
            return [];
        CheckReadable($"/boot/{grub}/grubenv");
        return GrubVariables.Parse(Tool.Run($"{grub}-editenv", ["-", "list"]));
    }

    // grubby is a script that starts many processes, and a worker that waits asks it every two seconds.
    private string AskGrubby(string question)
    {
        string[] files = ["/boot/loader/entries", "/etc/default/grub", "/boot/grub2/grub.cfg", "/etc/zipl.conf"];
        var environment = Grub is { } grub ? Tool.Run($"{grub}-editenv", ["-", "list"]) : "";
        var changed = files.Select(file => $"{File.GetLastWriteTimeUtc(file):O}");
        var settings = string.Join('\n', changed.Append(environment));
        if (_answers.TryGetValue(question, out var last) && last.Settings == settings)
            return last.Answer;
        var answer = Tool.Run("grubby", [question]);
        _answers[question] = (settings, answer);
        return answer;
    }

    private GrubMenu ReadMenu()
    {
        if (HasGrubby && ReadSettingsForGrubby() is { } settings)
            return GrubMenu.ParseGrubby(AskGrubby("--info=ALL"), settings.Default);
        return Grub is { } grub
            ? GrubMenu.ParseConfig(ReadConfig(grub))
            : throw new FormatException("neither grubby nor GRUB's tools are installed on this node");
    }

    // On RHEL 8, the place of grub.cfg depends on the firmware.
    private static string FindConfig(string grub) =>
        Directory.Exists("/sys/firmware/efi") && File.Exists(EfiConfig) ? EfiConfig : $"/boot/{grub}/grub.cfg";

    private static string ReadConfig(string grub) => Files.ReadText(FindConfig(grub));

    // Null if GRUB has a menu of its own. RHEL still writes the entries that grubby shows, but GRUB does not know them.
    private static GrubSettings? ReadSettingsForGrubby()
    {
        var settings = GrubSettings.Read();
        // The setting has no effect before grub2-mkconfig has run.
        if (settings.UsesEntryFiles is not ("" or "true") && Grub is { } grub
            && !ReadConfig(grub).Split('\n').Any(line => line.Trim() == "blscfg"))
            return null;
        // Images of RHEL 8.4 and 8.5 have a grub.cfg that ignores the settings: osbuild/osbuild-composer#2418.
        string[] made = ["/boot/grub2/grub.cfg", EfiConfig];
        var readsSaved = settings.Default.Length == 0 && made.Where(File.Exists).Any(file =>
            Files.ReadText(file).Contains(GrubMenu.SavedEntry, StringComparison.Ordinal));
        return readsSaved ? settings with { Default = "saved" } : settings;
    }

    // The package grub2-efi makes it a link to the EFI partition, also on machines with a BIOS, for example in Azure's
    // images of RHEL 8. GRUB's tools follow it, but with a BIOS, GRUB itself finds nothing there.
    private static void CheckReadable(string file)
    {
        if (Directory.Exists("/sys/firmware/efi") || new FileInfo(file).LinkTarget is null)
            return;
        var target = File.ResolveLinkTarget(file, returnFinalTarget: true)!.FullName;
        if (FindDevice(Path.GetDirectoryName(target)!) != FindDevice(Path.GetDirectoryName(file)!))
        {
            throw new FormatException(
                $"GRUB cannot read {file}, because it is a link to another file system, and this machine has a BIOS. "
                    + $"Replace the link with the file: rm {file.AsWord()} && cp {target.AsWord()} {file.AsWord()}");
        }
    }

    private static ulong FindDevice(string folder) =>
        Syscall.stat(folder, out var stat) == 0 ? stat.st_dev : throw Posix.Failed(folder);

    // GRUB clears the entry for the next boot before it starts that. If it cannot, the entry stays for all boots.
    private static void CheckWritable(string grub)
    {
        var file = $"/boot/{grub}/grubenv";
        // What is between the file system and the disk, for example "lvm". Nothing for a partition.
        var layers = Tool.Run($"{grub}-probe", ["--target=abstraction", file]).Trim();
        var fileSystem = Tool.Run($"{grub}-probe", ["--target=fs", file]).Trim();
        if (layers.Length > 0)
            throw new FormatException($"GRUB cannot write to {file}, because it is on {layers}");
        if (s_readOnly.Contains(fileSystem))
            throw new FormatException($"GRUB cannot write to {file}, because it is on {fileSystem}");
    }
}
