using System.Text;
using Mono.Unix.Native;

namespace PcmkKpatch.Reboot;

/// <summary>The files that GRUB reads at the next boot. The first is beside what the firmware starts.</summary>
/// <param name="name">grub2 or grub: its folder in /boot, and the beginning of the names of its tools.</param>
internal sealed class GrubFiles(string name)
{
    private const string Efi = "/sys/firmware/efi";
    private const string EfiVendors = "/boot/efi/EFI";
    private const string OfFirmware = "8be4df61-93ca-11d2-aa0d-00e098032b8c";

    // GRUB's own script 00_header has the same list.
    private static readonly string[] s_readOnly =
        ["btrfs", "cpiofs", "newc", "odc", "romfs", "squash4", "tarfs", "zfs"];

    private string Main => $"/boot/{name}/grub.cfg";

    private string First => field ??= FindOnEfiPartition() ?? Main;

    /// <summary>The file with the menu. Since RHEL 9, the one on the EFI partition only names it.</summary>
    private string Config => field ??= First != Main && LeadsOn(Read(First)) ? Main : First;

    private string EnvironmentFile => Beside("grubenv");

    /// <summary>The variables in the grubenv that GRUB reads.</summary>
    public IReadOnlyDictionary<string, string> Variables => field ??= ReadVariables();

    public GrubMenu Menu => field ??= new GrubScript(
        Variables, file => Files.ReadIfThere(Beside(file), Files.ReadText), EntryFiles.Read)
        .Parse(Files.ReadText(Config));

    /// <summary>Null in a container, for example, or if the node starts a unified kernel image.</summary>
    public static GrubFiles? Find() =>
        Array.Find(["grub2", "grub"], name => Tool.Find($"{name}-editenv") is not null) is { } found
        && new GrubFiles(found) is var files && (KernelArguments.AreFromGrub() || File.Exists(files.First))
            ? files
            : null;

    /// <summary>Null if GRUB can read all files that lead to its menu.</summary>
    public BootObstacle? CheckConfig() => CheckConfig(First) ?? (First == Config ? null : CheckConfig(Config));

    /// <summary>Null unless GRUB reads a menu of which the installation of a kernel knows nothing.</summary>
    public string? FindStaleMenu()
    {
        // Without entry files, RHEL 8 writes its menu through this link.
        const string Link = "/etc/grub2-efi.cfg";
        var isWritten = Config == Main || Menu.HasEntryFiles
            || (File.Exists(Link) && File.ResolveLinkTarget(Link, returnFinalTarget: true)?.FullName == Config);
        return isWritten ? null : Config;
    }

    /// <summary>One write changes all, so a crash cannot leave only a part of the changes.</summary>
    public void Change(IEnumerable<string> variables) => Change(EnvironmentFile, variables);

    /// <summary>The variables after that change. It is only made in a copy.</summary>
    public IReadOnlyDictionary<string, string> ChangeCopy(IEnumerable<string> variables)
    {
        using var scratch = new ScratchFolder();
        var copy = scratch.At("grubenv");
        if (File.Exists(EnvironmentFile))
            Files.Copy(EnvironmentFile, copy, Files.ForRoot);
        Change(copy, variables);
        return ReadVariables(copy);
    }

    /// <summary>GRUB clears the entry for the next boot before it starts that. If it cannot, the entry stays.</summary>
    public void RequireWritable()
    {
        var file = File.Exists(EnvironmentFile) ? EnvironmentFile : Config;
        // What is between the file system and the disk, for example "lvm". Nothing for a partition.
        var layers = Tool.Run($"{name}-probe", ["--target=abstraction", file]).Trim();
        var fileSystem = Tool.Run($"{name}-probe", ["--target=fs", file]).Trim();
        if (layers.Length > 0 || s_readOnly.Contains(fileSystem))
        {
            var place = layers.Length > 0 ? layers.ReplaceLineEndings(" ") : fileSystem;
            throw new FormatException($"GRUB cannot write to {EnvironmentFile}, because it is on {place}");
        }
    }

    private static string Read(string file) => Files.ReadIfThere(file, Files.ReadText) ?? "";

    private static bool HasMenu(string text) =>
        GrubScript.ReadCommands(text).Any(words => words[0] is "blscfg" or "menuentry" or "boot");

    private static bool LeadsOn(string text) =>
        !HasMenu(text) && GrubScript.ReadCommands(text).Any(words => words[0] is "configfile" or "source");

    // If the firmware has started the program for removable media, that leads to the folder of its own distribution.
    private static string? FindOnEfiPartition()
    {
        if (!Directory.Exists(Efi) || !Directory.Exists(EfiVendors))
            return null;
        var folders = Directory.GetDirectories(EfiVendors).Where(folder => File.Exists($"{folder}/grub.cfg"));
        var (started, system) = (ReadStartedOption(), Files.ReadVariable("/etc/os-release", "ID"));
        (bool, bool, bool) Rank(string vendor) => (
            vendor != "boot" && started.Contains($@"\efi\{vendor}\", StringComparison.OrdinalIgnoreCase),
            vendor == (system is "rhel" or "ol" ? "redhat" : system),
            vendor != "boot");
        return folders.MaxBy(folder => Rank(Path.GetFileName(folder).ToLowerInvariant())) is { } best
            ? $"{best}/grub.cfg"
            : null;
    }

    // Each variable begins with four bytes of attributes. The option has the path of its program in UTF-16.
    private static string ReadStartedOption() =>
        SysFile.BytesIfThere($"{Efi}/efivars/BootCurrent-{OfFirmware}") is [_, _, _, _, var low, var high]
        && SysFile.BytesIfThere($"{Efi}/efivars/Boot{high:X2}{low:X2}-{OfFirmware}") is { } option
            ? Encoding.Latin1.GetString(option).Replace("\0", "", StringComparison.Ordinal)
            : "";

    private static ulong FindDevice(string folder) =>
        Syscall.stat(folder, out var stat) == 0 ? stat.st_dev : throw Posix.Failed(folder);

    private string Beside(string file) => Path.Combine(Path.GetDirectoryName(Config)!, file);

    private BootObstacle? CheckConfig(string file)
    {
        var (text, tool) = (Read(file), $"{name}-script-check");
        // mkconfig must not replace the file that only names the real one.
        var remedy = file != Main && File.Exists(Main)
            ? "delete it, and install GRUB's packages again"
            : $"run: {name}-mkconfig -o {file.AsWord()}";
        BootObstacle Broken(string how) => new(Catalogue.RebootLoader, $"{file} {how}", remedy);
        if (string.IsNullOrWhiteSpace(text))
            return Broken("is missing or empty");
        // RHEL has it in grub2-tools, which a small system may lack.
        if (Tool.Find(tool) is not null && Tool.TryRun(tool, [file]).ExitCode != 0)
            return Broken($"is damaged, says {tool}");
        return file == Config && !HasMenu(text) ? Broken("has no menu") : null;
    }

    private void Change(string file, IEnumerable<string> variables) =>
        Tool.Run($"{name}-editenv", [file, "set", .. variables]);

    // The tool would create a missing file.
    private Dictionary<string, string> ReadVariables(string file) =>
        File.Exists(file) ? GrubVariables.Parse(Tool.Run($"{name}-editenv", [file, "list"])) : [];

    // The package grub2-efi makes it a link to the EFI partition, for example in Azure's images of RHEL 8. GRUB's tools
    // follow that, but GRUB itself finds nothing there.
    private Dictionary<string, string> ReadVariables()
    {
        var file = EnvironmentFile;
        if (new FileInfo(file).LinkTarget is not null
            && File.ResolveLinkTarget(file, returnFinalTarget: true)!.FullName is var target
            && FindDevice(Path.GetDirectoryName(target)!) != FindDevice(Path.GetDirectoryName(file)!))
        {
            throw new FormatException(
                $"GRUB cannot read {file}, because it is a link to another file system. Replace the link with the "
                    + $"file: rm {file.AsWord()} && cp {target.AsWord()} {file.AsWord()}");
        }

        return ReadVariables(file);
    }
}

/// <summary>
/// The entries of RHEL's menu. grubby is no source for them: that of RHEL 8.10 hides those of another machine id, which
/// a node has if it was made from an image.
/// </summary>
internal static class EntryFiles
{
    private const string Folder = "/boot/loader/entries";

    /// <summary>GRUB reads an id like the name, version and release of a package. The highest comes first.</summary>
    public static IComparer<string> Order { get; } = Comparer<string>.Create((one, other) =>
        Split(one).Zip(Split(other), (a, b) => RpmVersion.Order.Compare($"{a}-0", $"{b}-0"))
            .FirstOrDefault(order => order != 0));

    public static IEnumerable<(string Id, string Text)> Read() =>
        from file in Directory.Exists(Folder) ? Directory.GetFiles(Folder, "*.conf") : []
        where !Path.GetFileName(file).StartsWith('.')
        select (Path.GetFileNameWithoutExtension(file), Files.ReadText(file));

    private static string[] Split(string id) => id.Split('-') is [.. var name, var version, var release]
        ? [string.Join('-', name), version, release]
        : [id, "", ""];
}
