using System.Collections.Concurrent;

namespace PcmkKpatch.Reboot;

/// <summary>The first steps of a boot: GRUB's configuration, and the arguments that it gives to the kernel.</summary>
internal static class LoaderChecks
{
    private const string EfiVendors = "/boot/efi/EFI";

    // kernel-command-line(7), dracut.cmdline(7) and initramfs-tools(7). Each ends the boot in a shell or a question.
    private static readonly string[] s_stops =
    [
        "single", "s", "S", "1", "-s", "-b", "rescue", "emergency", "rd.rescue", "rd.break", "break",
        "rd.cmdline", "systemd.confirm_spawn",
    ];

    private static readonly TimeSpan s_unpackDeadline = TimeSpan.FromMinutes(2);

    // To unpack an initramfs takes seconds, so each version of a file is read once.
    private static readonly ConcurrentDictionary<(string, DateTime), bool> s_readable = new();

    /// <summary>False if the system's own tool cannot list this initramfs: it may be cut off.</summary>
    public static bool IsReadable(string initramfs) =>
        Array.Find(["lsinitrd", "lsinitramfs"], name => Tool.Find(name) is not null) is not { } tool
        || s_readable.GetOrAdd(
            (initramfs, File.GetLastWriteTimeUtc(initramfs)),
            _ => Tool.TryRun(tool, [initramfs], s_unpackDeadline).ExitCode == 0);

    /// <summary>Null if GRUB can read its configuration, and finds a menu in it.</summary>
    /// <param name="grub">The beginning of the names of GRUB's tools.</param>
    /// <param name="file">The file that has the menu, or that leads to it.</param>
    public static BootObstacle? CheckConfig(string grub, string file)
    {
        var text = Files.ReadIfThere(file, Files.ReadText) ?? "";
        var commands = text.Split('\n').Select(line => line.Trim().Split(' ', '\t')[0]).ToList();
        var main = $"/boot/{grub}/grub.cfg";
        var tool = $"{grub}-script-check";
        // Since RHEL 9, the file on the EFI partition only names the real one, and mkconfig must not replace it.
        var remedy = file.StartsWith(EfiVendors, StringComparison.Ordinal) && File.Exists(main)
            ? "delete it, and install GRUB's packages again"
            : $"run: {grub}-mkconfig -o {file}";
        BootObstacle Broken(string how) => new(Catalogue.RebootLoader, $"{file} {how}", remedy);
        if (string.IsNullOrWhiteSpace(text))
            return Broken("is missing or empty");
        // RHEL has it in grub2-tools, which a small system may lack.
        if (Tool.Find(tool) is not null && Tool.TryRun(tool, [file]).ExitCode != 0)
            return Broken($"is damaged, says {tool}");
        if (commands.Exists(word => word is "blscfg" or "menuentry" or "boot"))
            return null;
        return file != main && commands.Exists(word => word is "configfile" or "source")
            ? CheckConfig(grub, main)
            : Broken("has no menu");
    }

    /// <summary>The files of GRUB on the EFI partition, which it reads first.</summary>
    public static IEnumerable<string> FindEfiConfigs() => Directory.Exists("/sys/firmware/efi")
        ? ((string[])["redhat", "centos", "almalinux", "rocky", "debian", "ubuntu"])
            .Select(vendor => $"{EfiVendors}/{vendor}/grub.cfg").Where(File.Exists)
        : [];

    /// <summary>The arguments that stop the boot, or that name a device that is not there or not this node's.</summary>
    public static IEnumerable<BootObstacle> CheckArguments(IReadOnlyList<string> arguments, ManagedStorage managed)
    {
        foreach (var argument in arguments)
        {
            var (name, value) = argument.Split('=', 2) is [var left, var right] ? (left, right) : (argument, "");
            var remedy = $"remove it: grubby --update-kernel=ALL --remove-args={argument.AsWord()}. "
                + "Without grubby: edit /etc/default/grub, and run update-grub";
            var device = name switch
            {
                "rd.lvm.lv" => $"/dev/{value}",
                "rd.lvm.vg" => $"/dev/{value}/",
                "rd.luks.uuid" => $"UUID={value.Replace("luks-", "", StringComparison.Ordinal)}",
                "resume" => value,
                _ => "",
            };
            if (IsStop(name, value))
                yield return new(Catalogue.RebootLoader, $"the kernel gets the argument {argument}", remedy);
            else if (!BlockDevices.IsLocal(device))
                continue;
            else if (managed.FindResource(device, []) is { } resource)
                yield return new(Catalogue.RebootManaged, $"the kernel argument {argument} names {resource}", remedy);
            // dracut also takes the beginning of a UUID. Debian's initramfs continues without the device to resume.
            else if (IsAwaited(name, device) && BlockDevices.Find(device) is null)
                yield return new(Catalogue.RebootMount, $"the kernel argument {argument} names no device", remedy);
        }
    }

    /// <summary>The value of the last argument with that name. Null if there is none, or if it is a variable.</summary>
    public static string? FindValue(IEnumerable<string> arguments, string name) =>
        arguments.LastOrDefault(word => word.StartsWith($"{name}=", StringComparison.Ordinal))?[(name.Length + 1)..]
            is { } value && !value.Contains('$', StringComparison.Ordinal) ? value : null;

    private static bool IsAwaited(string name, string device) => name switch
    {
        "rd.luks.uuid" => Guid.TryParse(device["UUID=".Length..], out _),
        "resume" => Tool.Find("dracut") is not null,
        _ => true,
    };

    private static bool IsStop(string name, string value) => name switch
    {
        // Only of systemd is it known that it starts the cluster.
        "init" => Path.GetFileName(value) is not ("systemd" or "init"),
        "systemd.mask" => value is BootUnits.Pacemaker or "corosync.service",
        // With a value, it says what follows an emergency.
        "rd.emergency" => value.Length == 0,
        _ => s_stops.Contains(name) && value is not ("0" or "no" or "false"),
    };
}
