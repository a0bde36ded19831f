namespace PcmkKpatch.Host;

/// <summary>Tells which resource of the cluster a mount or a device belongs to, under whatever name.</summary>
internal sealed class ManagedStorage(IReadOnlyList<ManagedItem> items)
{
    private readonly Lazy<List<(string Resource, ulong? Number)>> _devices = new(() =>
    [
        .. items.Where(item => item.Kind is ManagedKind.Device or ManagedKind.UsedDevice)
            .Where(item => BlockDevices.IsLocal(item.Name))
            .Select(item => (item.Resource, BlockDevices.ReadNumber(BlockDevices.Find(item.Name)))),
    ]);

    private readonly Lazy<IReadOnlySet<string>> _shared =
        new(() => MountPoints.FindShared(new Lockspaces().ReadMounts()));

    /// <summary>The items of these kinds, each with the folder that the kernel shows for it.</summary>
    public IEnumerable<ManagedItem> FindPoints(params ManagedKind[] kinds) => items
        .Where(item => kinds.Contains(item.Kind) && item.Name.StartsWith('/'))
        .Select(item => item with { Name = Resolve(item.Name) });

    /// <summary>Null if the mount has nothing to do with the cluster.</summary>
    public string? FindResource(BootMount mount, IReadOnlyList<DeviceLayer> layers) =>
        FindPoints(ManagedKind.MountPoint, ManagedKind.BindPoint).FirstOrDefault(item =>
            (mount.Point.StartsWith('/') && Resolve(mount.Point) == item.Name)
            || (mount.Source.StartsWith('/') && IsWithin(Resolve(mount.Source), item.Name)))?.Resource
        // The same export of a file server may also be mounted elsewhere.
        ?? (BlockDevices.IsLocal(mount.Source) ? FindResource(mount.Source, layers) : null);

    /// <summary>Null if neither the device nor one below it belongs to the cluster.</summary>
    public string? FindResource(string source, IReadOnlyList<DeviceLayer> layers)
    {
        List<string> names = [source, .. layers.Select(layer => layer.Path)];
        var numbers = layers.Select(layer => BlockDevices.ReadNumber(layer.Path)).Where(number => number is not null);
        var named = items.FirstOrDefault(item => item.Kind switch
        {
            ManagedKind.Device or ManagedKind.UsedDevice => names.Contains(item.Name),
            ManagedKind.VolumeGroup => names.Exists(name => BlockDevices.IsInGroup(name, item.Name)),
            _ => false,
        });
        return named?.Resource ?? _devices.Value.Find(device => numbers.Contains(device.Number)).Resource;
    }

    /// <summary>The volume groups that LVM activates when it finds their disks.</summary>
    public IEnumerable<BootObstacle> CheckVolumeGroups() =>
        from item in items.Where(item => item.Kind == ManagedKind.VolumeGroup).DistinctBy(item => item.Name)
        where IsActivatedAtBoot(item.Name)
        select new BootObstacle(
            Catalogue.RebootManaged,
            $"LVM activates the volume group {item.Name}, which belongs to {item.Resource}",
            "leave it out of auto_activation_volume_list in /etc/lvm/lvm.conf, or run once: vgchange "
                + $"--setautoactivation n {item.Name.AsWord()}");

    public static bool IsWithin(string path, string folder) =>
        path == folder || path.StartsWith($"{folder.TrimEnd('/')}/", StringComparison.Ordinal);

    private string Resolve(string path) => Path.TrimEndingDirectorySeparator(MountPoints.Resolve(path, _shared.Value));

    // A system id moves away with the resource, and a shared group needs lvmlockd, which the cluster starts.
    private static bool IsActivatedAtBoot(string group)
    {
        // LVM has --setautoactivation since 2.03.12. "vg_all" has the fields that this version knows.
        string[] arguments =
            ["--readonly", "--noheadings", "--nameprefixes", "--unquoted", "--rows", "--options", "vg_all", group];
        var answer = Tool.TryRun("vgs", arguments);
        // It does not see the group, or may not use it.
        if (answer.ExitCode != 0)
            return false;
        var fields = GrubVariables.Parse(answer.Output.Replace(" ", "", StringComparison.Ordinal));
        string Field(string name, string other = "") => fields.GetValueOrDefault($"LVM2_VG_{name}", other);
        return Field("SYSTEMID").Length == 0 && Field("LOCK_TYPE") is "" or "none"
            && Field("AUTOACTIVATION", other: "enabled") == "enabled"
            && IsListed("volume_list", group) && IsListed("auto_activation_volume_list", group);
    }

    // Without a list, LVM activates everything. The agent removes its tag from the group when it stops.
    private static bool IsListed(string list, string group) =>
        Tool.TryRun("lvmconfig", [$"activation/{list}"]) is var answer
        && (answer.ExitCode != 0 || answer.Output.Split('"').Any(entry => entry.Split('/')[0] == group));
}
