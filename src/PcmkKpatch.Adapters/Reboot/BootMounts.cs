using System.Text.RegularExpressions;

namespace PcmkKpatch.Reboot;

/// <summary>A file system or a swap space that is configured for the boot.</summary>
/// <param name="Origin">Where that is configured: a file, or a unit.</param>
/// <param name="Source">What is mounted.</param>
/// <param name="Point">Where.</param>
/// <param name="Type">The type of its file system.</param>
/// <param name="Options">Its options.</param>
internal sealed record BootMount(string Origin, string Source, string Point, string Type, string[] Options)
{
    public bool IsBind => Options.Any(option => option is "bind" or "rbind");

    /// <summary>It is mounted at boot, or at the first access.</summary>
    public bool IsAutomatic => !Options.Contains("noauto") || IsOnDemand;

    /// <summary>The boot waits for it.</summary>
    public bool IsRequired => IsAutomatic && !IsOnDemand && !Options.Contains("nofail");

    private bool IsOnDemand => Options.Any(option => option is "x-systemd.automount" or "comment=systemd.automount");
}

/// <summary>
/// What a boot mounts. findmnt reads /etc/fstab, but its --verify does not tell whether a boot succeeds: it fails for a
/// missing UUID with nofail, and for a missing folder that systemd creates, and only warns of a missing /dev/sdb1.
/// </summary>
internal static partial class BootMounts
{
    public const string Fstab = "/etc/fstab";

    // Their source is only a name.
    private static readonly string[] s_withoutDevice =
        ["tmpfs", "ramfs", "proc", "sysfs", "devpts", "devtmpfs", "hugetlbfs", "debugfs", "overlay", "virtiofs", "9p"];

    // Other types may have several names, or be unknown to blkid.
    private static readonly string[] s_checkedTypes = ["ext2", "ext3", "ext4", "xfs", "btrfs", "swap", "gfs2", "auto"];

    /// <exception cref="ToolFailedException">A line cannot be read. systemd may misread it, too.</exception>
    public static IReadOnlyList<BootMount> ReadFstab()
    {
        if (Files.ReadIfThere(Fstab, Files.ReadText) is not { } text)
            return [];
        using var scratch = new ScratchFolder();
        var copy = scratch.At("fstab");
        Files.Write(copy, CommentAfterOptions().Replace(text, "$1"));
        string[] arguments =
            ["--fstab", "--tab-file", copy, "--raw", "--noheadings", "--output", "SOURCE,TARGET,FSTYPE,OPTIONS"];
        var answer = Tool.TryRun("findmnt", arguments);
        // It exits with 1 if the file has no entry, and with 0 if it has skipped a line.
        if (answer.ExitCode > 1 || !answer.Errors.IsEmpty)
            throw Tool.Failed("findmnt", ["--fstab"], answer);
        return
        [
            .. BlockDevices.ParseRaw(answer.Output).Select(row => row is [var source, var point, var type, var options]
                ? new BootMount(Fstab, source, point, type, options.Split(','))
                : throw Tool.Failed("findmnt", ["--fstab"], answer)),
        ];
    }

    /// <summary>Checks all mounts, and the encrypted disks that they and /etc/crypttab need.</summary>
    public static IReadOnlyList<BootObstacle> Check(
        IEnumerable<BootMount> mounts, ManagedStorage managed, IReadOnlyList<string> kernelArguments)
    {
        var obstacles = new List<BootObstacle>();
        var needed = new List<IReadOnlyList<DeviceLayer>>();
        foreach (var mount in mounts.Where(mount => mount.IsAutomatic))
        {
            // The kernel has mounted /dev/root itself.
            var hasDevice = BlockDevices.IsLocal(mount.Source) && !mount.IsBind && mount.Source != "/dev/root"
                && !s_withoutDevice.Contains(mount.Type) && !mount.Type.StartsWith("fuse", StringComparison.Ordinal);
            var device = hasDevice ? BlockDevices.Find(mount.Source) : null;
            var layers = BlockDevices.ReadLayers(device);
            if (managed.FindResource(mount, layers) is { } resource)
            {
                obstacles.Add(new(
                    Catalogue.RebootManaged,
                    $"{mount.Origin} mounts {mount.Point}, which belongs to {resource}",
                    mount.Origin == Fstab ? $"delete that line of {Fstab}" : $"remove that from {mount.Origin}"));
            }
            else if (hasDevice && mount.IsRequired)
            {
                needed.Add(layers);
                if (FindProblem(mount, device) is { } problem)
                    obstacles.Add(new(Catalogue.RebootMount, problem, Advise(mount)));
            }
        }

        return [.. obstacles, .. EncryptedDisks.Check(needed, managed, kernelArguments)];
    }

    private static string Advise(BootMount mount) => mount.Origin == Fstab
        ? $"correct that line of {Fstab}, or add nofail to its options"
        : $"correct {mount.Origin}";

    private static string? FindProblem(BootMount mount, string? device)
    {
        if (device is null)
            return $"{mount.Origin} needs {mount.Source}, which does not exist";
        if (mount.Type.Length == 0 || mount.Options.Contains("x-systemd.makefs") || Directory.Exists(device))
            return null;
        var found = BlockDevices.ReadType(device);
        var fits = !(s_checkedTypes.Contains(found) || s_checkedTypes.Contains(mount.Type))
            || mount.Type.Split(',').Any(type => Fits(type, found));
        return fits
            ? null
            : $"{mount.Origin} expects {mount.Type} on {mount.Source}, but it has "
                + (found.Length > 0 ? found : "no file system");
    }

    private static bool Fits(string type, string found) =>
        type == found || (type == "auto" && found.Length > 0) || (type, found) is ("ext4", "ext2" or "ext3");

    // systemd accepts it in the place of the two numbers, but findmnt does not.
    [GeneratedRegex(@"^([ \t]*(?:[^\s#]\S*[ \t]+){4,})#.*$", RegexOptions.Multiline)]
    private static partial Regex CommentAfterOptions();
}
