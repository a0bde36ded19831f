namespace PcmkKpatch.Reboot;

/// <summary>
/// The arguments of the next boot, compared with those of the last one, which has worked. Messages only have their
/// names, because a value may be a password (law 17).
/// </summary>
internal static class KernelArguments
{
    private const string OfNewKernels = "/etc/kernel/cmdline";

    // What GRUB and packages set, and what the guides for databases and for hardening recommend. None ends a boot.
    private static readonly string[] s_harmless =
    [
        "BOOT_IMAGE", "initrd", "ro", "rw", "quiet", "rhgb", "splash", "loglevel", "vt.handoff", "console",
        "consoleblank", "earlyprintk", "log_buf_len", "crashkernel", "resume", "panic", "nmi_watchdog", "psi",
        "transparent_hugepage", "hugepages", "hugepagesz", "default_hugepagesz", "numa_balancing", "elevator", "tsx",
        "skew_tick", "tsc", "rcupdate.rcu_normal_after_boot", "intel_idle.max_cstate", "processor.max_cstate",
        "intel_pstate", "nosmt", "mitigations", "pti", "spectre_v2", "spec_store_bypass_disable", "l1tf", "mds",
        "audit", "audit_backlog_limit", "vsyscall", "page_poison", "slub_debug", "slab_nomerge", "init_on_alloc",
        "init_on_free", "page_alloc.shuffle", "randomize_kstack_offset", "rd.shell", "rd.emergency",
    ];

    // You type these at the console, for one boot.
    private static readonly string[] s_ofRepair = ["rd.break", "single", "emergency", "rescue", "enforcing", "init"];

    public static IReadOnlyList<string> ReadRunning() => GrubScript.ReadWords(Files.ReadText("/proc/cmdline"));

    /// <summary>GRUB names the kernel's file in each boot.</summary>
    public static bool AreFromGrub() => FindValue(ReadRunning(), "BOOT_IMAGE") is not null;

    /// <summary>The value of the last argument with that name. Null if there is none.</summary>
    public static string? FindValue(IEnumerable<string> arguments, string name) =>
        arguments.LastOrDefault(word => word.StartsWith($"{name}=", StringComparison.Ordinal))?[(name.Length + 1)..];

    /// <summary>What has changed since the last boot, and the devices that are not there or not this node's.</summary>
    public static IEnumerable<BootObstacle> Check(IReadOnlyList<string> arguments, ManagedStorage managed)
    {
        if (AreFromGrub() && DescribeChanges(arguments) is { } changes)
        {
            yield return new(
                Catalogue.RebootChanged, $"the kernel gets other arguments: {changes}",
                "compare /proc/cmdline with the default entry of GRUB, and take the change back");
        }

        foreach (var (argument, device) in arguments.Select(one => (one, FindDevice(one))))
        {
            var remedy = $"remove it: grubby --update-kernel=ALL --remove-args={argument.AsWord()}. "
                + "Without grubby: edit /etc/default/grub, and run update-grub";
            if (!BlockDevices.IsLocal(device))
                continue;
            if (managed.FindResource(device, []) is { } resource)
                yield return new(Catalogue.RebootManaged, $"the kernel argument {argument} names {resource}", remedy);
            else if (IsAwaited(NameOf(argument), device) && BlockDevices.Find(device) is null)
                yield return new(Catalogue.RebootMount, $"the kernel argument {argument} names no device", remedy);
        }
    }

    /// <summary>
    /// Since RHEL 9, the entry of a new kernel gets its arguments from a file, which may be from the node's image. If
    /// GRUB's settings are newer, the file is first written again.
    /// </summary>
    public static (string Reason, string Remedy)? CheckThoseOfNewKernels() =>
        File.GetLastWriteTimeUtc(OfNewKernels) >= File.GetLastWriteTimeUtc("/etc/default/grub")
        && Files.ReadIfThere(OfNewKernels, Files.ReadText) is { } text
        && !text.Contains("kernelopts", StringComparison.Ordinal)
        && DescribeChanges([.. GrubScript.ReadWords(text).Where(word => word[0] != '$')], ReadTuned()) is { } changes
            ? ($"it would get other arguments from {OfNewKernels}: {changes}", "compare that with /proc/cmdline")
            : null;

    // tuned adds its variable to each new entry.
    private static List<string> ReadTuned() =>
        GrubScript.ReadWords(Files.ReadVariable("/etc/tuned/bootcmdline", "TUNED_BOOT_CMDLINE") ?? "");

    private static string? DescribeChanges(IReadOnlyList<string> arguments, IEnumerable<string>? more = null)
    {
        var (next, last) = (arguments.Concat(more ?? []).Select(Spell).ToList(), ReadRunning().Select(Spell).ToList());
        // Check() looks for the device of a new volume. A volume that is gone needs no argument any more.
        var added = next.Except(last).Where(one => !IsOfVolume(one));
        var removed = last.Except(next).Where(one => !s_ofRepair.Contains(NameOf(one))
            && !(IsOfVolume(one) && BlockDevices.Find(FindDevice(one)) is null));
        var names = added.Concat(removed).Select(NameOf).Except(s_harmless).ToList();
        return names.Count == 0 ? null : string.Join(", ", names);
    }

    private static string NameOf(string argument) => argument.Split('=')[0];

    private static bool IsOfVolume(string argument) => NameOf(argument) is "rd.lvm.lv" or "rd.lvm.vg";

    // The same disk has several names.
    private static string Spell(string argument) =>
        argument.Split('=', 2) is ["root", var root] && BlockDevices.IsLocal(root)
        && BlockDevices.ReadNumber(BlockDevices.Find(root)) is { } number ? $"root={number}" : argument;

    private static string FindDevice(string argument) => argument.Split('=', 2) switch
    {
        ["rd.lvm.lv", var volume] => $"/dev/{volume}",
        ["rd.lvm.vg", var group] => $"/dev/{group}/",
        ["rd.luks.uuid", var id] => $"UUID={id.Replace("luks-", "", StringComparison.Ordinal)}",
        ["resume", var device] => device,
        _ => "",
    };

    // dracut also takes the beginning of a UUID. Debian's initramfs continues without the device to resume.
    private static bool IsAwaited(string name, string device) => name switch
    {
        "rd.luks.uuid" => Guid.TryParse(device["UUID=".Length..], out _),
        "resume" => Tool.Find("dracut") is not null,
        _ => true,
    };
}
