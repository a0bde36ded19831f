namespace PcmkKpatch.Host;

/// <summary>
/// Finds what would still hold a volume after the cluster has stopped its resources. The Filesystem agent unmounts its
/// folder, all mounts in it, and the other mounts of its device. If one is busy, it kills the processes that use it.
/// But a copy of the mount in another namespace does not make it busy, so the agent succeeds, and kills nothing.
/// </summary>
/// <param name="items">What the cluster stops on this node.</param>
/// <param name="host">A process that has the mounts of Pacemaker.</param>
internal sealed class VolumeHolders(IReadOnlyList<ManagedItem> items, string host = "1")
{
    private readonly ManagedStorage _storage = new(items);
    private readonly ClusterProcesses _cluster = new(items);
    private readonly NodeProcess _host = new(host);

    private MountTable Table => field ??= _host.ReadMounts() is { Mounts.Count: > 0 } table
        ? table
        : throw new ToolFailedException($"/proc/{host}/mountinfo", null, "cannot be read");

    /// <exception cref="ToolFailedException">That cannot be determined.</exception>
    public IReadOnlyList<VolumeHolder> Read() =>
        Fact.Try(Find).IsKnown(out var holders, out var unknown)
            ? holders
            : throw new ToolFailedException("/proc", null, unknown);

    private List<VolumeHolder> Find()
    {
        // A file server does not mind another mount.
        var mounted = _storage.FindPoints(ManagedKind.MountPoint).SelectMany(item => Table.Mounts
            .Where(mount => mount.Point == item.Name && mount.Source.StartsWith("/dev/", StringComparison.Ordinal))
            .Select(mount => new Volume(item.Resource, mount))).ToList();
        var points = _storage.FindPoints(ManagedKind.MountPoint, ManagedKind.BindPoint).ToList();
        var unmounted = Table.Mounts.Where(mount => mounted.Exists(volume => volume.Mount.Device == mount.Device)
            || points.Exists(point => ManagedStorage.IsWithin(mount.Point, point.Name))).ToList();
        List<NodeProcess> processes = [.. NodeProcess.ReadAll()];
        return
        [
            .. FindMounts(mounted, unmounted)
                .Concat(FindNamespaces(processes, mounted, unmounted)).Concat(FindUsers(processes, mounted)).Distinct(),
        ];
    }

    private string? FindResource(KernelMount mount, List<Volume> mounted) =>
        mounted.Find(volume => volume.Mount.Device == mount.Device)?.Resource
        ?? items.FirstOrDefault(item =>
            item.Kind == ManagedKind.VolumeGroup && BlockDevices.IsInGroup(mount.Source, item.Name))?.Resource;

    // You have mounted another volume of the group, or an image that is on the volume.
    private IEnumerable<VolumeHolder> FindMounts(List<Volume> mounted, List<KernelMount> unmounted) =>
        from mount in Table.Mounts.Except(unmounted)
        let image = SysFile.LineIfThere($"/sys/dev/block/{mount.Device}/loop/backing_file") ?? ""
        let resource = FindResource(mount, mounted)
            ?? mounted.Find(volume => ManagedStorage.IsWithin(image, volume.Mount.Point))?.Resource
        where resource is not null
        select new VolumeHolder(resource, $"the mount on {mount.Point}", $"umount {mount.Point.AsWord()}");

    private IEnumerable<VolumeHolder> FindNamespaces(
        List<NodeProcess> processes, List<Volume> mounted, List<KernelMount> unmounted)
    {
        var own = _host.View.Namespace;
        // A process with another root shows only the mounts below that.
        var spaces = processes.Select(process => (Process: process, process.View))
            .Where(one => one.View.Namespace != own)
            .GroupBy(one => one.View.Namespace is "" ? one.Process.Id : one.View.Namespace)
            .Select(space => (
                Members: space.Select(one => one.Process).ToList(),
                Table: space.GroupBy(one => one.View.Root).Select(ReadFirst).MaxBy(table => table.Mounts.Count)!))
            .ToList();
        var masters = spaces.SelectMany(space => space.Table.Mounts).Concat(Table.Mounts)
            .Where(mount => mount is { Peers: not null, Master: not null })
            .DistinctBy(mount => mount.Peers).ToDictionary(mount => mount.Peers!, mount => mount.Master!);
        var unmounts = new Unmounts(Table, unmounted, masters);
        return
            from space in spaces
            from mount in space.Table.Mounts
            let resource = FindResource(mount, mounted)
            where resource is not null && !unmounts.Reach(mount, space.Table)
            // The namespace ends with its last process.
            let process = space.Members.Find(process => !_cluster.Contains(process) && process.Name.Length > 0)
            where process is not null
            select Describe(process, resource);
    }

    // A process may have ended meanwhile.
    private static MountTable ReadFirst(IEnumerable<(NodeProcess Process, (string, string) View)> members) => members
        .Select(one => one.Process.ReadMounts()).FirstOrDefault(table => table.Mounts.Count > 0) ?? new("");

    // The agent kills no process that has opened the device itself, and with force_unmount=false none at all.
    private IEnumerable<VolumeHolder> FindUsers(List<NodeProcess> processes, List<Volume> mounted)
    {
        var folders = _storage.FindPoints(ManagedKind.PointWithoutKill).ToList();
        var groups = items.Where(item => item.Kind == ManagedKind.VolumeGroup && Directory.Exists($"/dev/{item.Name}"));
        var inGroups = groups.SelectMany(
            item => Directory.GetFiles($"/dev/{item.Name}"), (item, path) => (item.Resource, Path: path));
        static string Resolve(string path) => MountPoints.Resolve(path, new HashSet<string>());
        // tgtd, for example, closes a device when the cluster removes its LUN.
        var freed = _storage.FindPoints(ManagedKind.UsedDevice).Select(item => item.Name).ToHashSet();
        var devices = mounted.Select(volume => (volume.Resource, Path: volume.Mount.Source))
            .Concat(inGroups.Where(device => !freed.Contains(Resolve(device.Path))))
            .ToLookup(device => Resolve(device.Path), device => device.Resource);
        var own = Environment.ProcessId.ToString(System.Globalization.CultureInfo.InvariantCulture);
        return
            from process in folders.Count + devices.Count > 0 ? processes : []
            // udev looks at a device for a moment.
            where process.Id != own && _cluster.IsForeign(process) && process.Service != "systemd-udevd.service"
            from file in process.ReadOpenFiles()
            let resource = devices[file].FirstOrDefault()
                ?? folders.Find(folder => ManagedStorage.IsWithin(file, folder.Name))?.Resource
            where resource is not null
            select Describe(process, resource);
    }

    private static VolumeHolder Describe(NodeProcess process, string resource) => process switch
    {
        { Container: var (tool, id) } => new(resource, $"the container {id[..12]}", $"{tool} stop {id[..12]}"),
        { Service: { } unit, IsOfLogin: false } => new(resource, unit, $"systemctl stop {unit.AsWord()}"),
        _ => new(resource, $"process {process.Id} ({process.Name})", $"kill {process.Id:D}"),
    };

    private sealed record Volume(string Resource, KernelMount Mount);

    /// <summary>How the kernel passes the cluster's unmounts on: propagate_umount() in fs/pnode.c.</summary>
    private sealed class Unmounts(MountTable host, List<KernelMount> unmounted, Dictionary<string, string> masters)
    {
        /// <summary>A mount goes with the one at the same place in its parent's master, unless it has others.</summary>
        public bool Reach(KernelMount mount, MountTable table) =>
            table.FindParent(mount) is { } parent
            && unmounted.Exists(origin => host.FindParent(origin) is { Peers: { } group } above
                && Receives(parent, group)
                && MountTable.FindPlace(origin, above) == MountTable.FindPlace(mount, parent))
            && table.FindChildren(mount).All(child => Reach(child, table));

        private bool Receives(KernelMount mount, string group)
        {
            var master = mount.Master;
            // The tables are read one after the other, and the kernel reuses numbers. So they may show a circle.
            for (var step = 0; step < masters.Count && master is not null && master != group; step++)
                master = masters.GetValueOrDefault(master);
            return mount.Peers == group || master == group;
        }
    }
}
