namespace PcmkKpatch.Core.Cluster;

/// <summary>
/// The storage that this node's kernel shares with other nodes through the distributed lock manager (dlm).
/// </summary>
public sealed record LockspaceView
{
    /// <summary>The file system type whose lockspace the kernel does not report with the mount.</summary>
    public const string Ocfs2 = "ocfs2";

    /// <summary>Prefix of lvmlockd's lockspaces; the volume group's name follows.</summary>
    public const string OfLvm = "lvm_";

    /// <summary>The lockspace that lvmlockd uses for everything that belongs to no volume group.</summary>
    public const string OfLvmItself = OfLvm + "global";

    private const int LengthOfVolumeId = 32;

    // Only LVM itself may use these names, for the parts of a volume: lib/misc/lvm-string.c. The UUID of a device says
    // the same, but not for RAID before LVM 2.03.36.
    private static readonly string[] s_parts =
    [
        "_cdata", "_cmeta", "_corig", "_cpool", "_cvol", "_wcorig", "_mimage", "_mlog", "_rimage", "_rmeta", "_tdata",
        "_tmeta", "_vdata", "_imeta", "_iorig", "_pmspare", "_vorigin", "pvmove",
    ];

    public static LockspaceView None { get; } = new() { Lockspaces = [] };

    /// <summary>The sorted names of the lockspaces.</summary>
    public required IReadOnlyList<string> Lockspaces { get; init; }

    /// <summary>The mounted file systems that use a lockspace.</summary>
    public IReadOnlyList<SharedMount> Mounts { get; init; } = [];

    /// <summary>
    /// The active logical volumes by their device mapper names: group-volume, with each dash of a name doubled.
    /// </summary>
    public IReadOnlyList<string> Volumes { get; init; } = [];

    public bool IsEmpty => Lockspaces.Count == 0;

    /// <summary>Every mount with its lockspace, and every lockspace without a mount.</summary>
    public IReadOnlyList<LockspaceUse> Uses() =>
    [
        .. Mounts.Select(mount => new LockspaceUse(mount.Lockspace ?? mount.Kind, mount)),
        .. Lockspaces.Where(name => !IsOfMount(name)).Select(name => new LockspaceUse(name, null)),
    ];

    /// <summary>The active volumes of a group, without those that are deactivated together with another one.</summary>
    public IEnumerable<string> FindVolumes(string group)
    {
        var prefix = group.Replace("-", "--", StringComparison.Ordinal) + "-";
        foreach (var device in Volumes.Where(device => device.StartsWith(prefix, StringComparison.Ordinal)))
        {
            // No name begins with a dash. A part can have one more dash, such as group-volume-real.
            var name = device[prefix.Length..];
            var isOfGroup = !name.StartsWith('-');
            var hasSuffix = name.Replace("--", "", StringComparison.Ordinal).Contains('-', StringComparison.Ordinal);
            var isPart = hasSuffix || s_parts.Any(part => name.Contains(part, StringComparison.Ordinal));
            var isSnapshot = Volumes.Contains($"{device}-cow");
            if (isOfGroup && !isPart && !isSnapshot)
                yield return name.Replace("--", "-", StringComparison.Ordinal);
        }
    }

    /// <summary>The name has the form of ocfs2's lockspaces.</summary>
    public static bool IsOfVolume(string name) => name.Length == LengthOfVolumeId && name.All(char.IsAsciiHexDigit);

    private bool IsOfMount(string name)
    {
        if (Mounts.Any(mount => mount.Lockspace == name))
            return true;
        // The kernel does not say which ocfs2 volume a lockspace belongs to. So if there are not more such lockspaces
        // than mounted ocfs2 volumes, all of them count as used by a mount.
        var volumes = Mounts.Where(mount => mount.Lockspace is null).Select(mount => mount.Number).Distinct();
        return IsOfVolume(name) && Lockspaces.Count(IsOfVolume) <= volumes.Count();
    }
}

/// <summary>A mounted cluster file system.</summary>
/// <param name="Kind">gfs2 or ocfs2.</param>
/// <param name="Device">The mounted device, such as /dev/mapper/shared-data.</param>
/// <param name="Number">The device's number, such as 253:4. All mounts of one file system have the same.</param>
/// <param name="Point">The mount point.</param>
/// <param name="Lockspace">The lockspace; null for ocfs2, because the kernel does not report it with the mount.</param>
public sealed record SharedMount(string Kind, string Device, string Number, string Point, string? Lockspace);

/// <summary>A lockspace and a mount that uses it.</summary>
/// <param name="Lockspace">The lockspace's name, or the file system type if the name is not known.</param>
/// <param name="Mount">Null if no mount uses it.</param>
public sealed record LockspaceUse(string Lockspace, SharedMount? Mount)
{
    /// <summary>Identifies this use in a run's journal.</summary>
    public string Key => Mount is null ? Lockspace : $"{Lockspace} {Mount.Point}";

    /// <summary>Splits a <see cref="Key"/>. The name of a lockspace never contains a slash.</summary>
    public static (string Lockspace, string? Point) Parts(string key)
    {
        var end = key.IndexOf(" /", StringComparison.Ordinal);
        return end < 0 ? (key, null) : (key[..end], key[(end + 1)..]);
    }

    public override string ToString() =>
        Mount is null ? Lockspace : $"{Lockspace} ({Mount.Kind} of {Mount.Device} on {Mount.Point})";
}

/// <summary>A cluster resource that uses lockspaces, according to the CIB.</summary>
/// <param name="Id">The resource's id, without a clone's instance number.</param>
/// <param name="Kind">Its type.</param>
/// <param name="Names">The mount point of a file system, or the name of a volume group. All values that the resource's
/// rules may give.</param>
public sealed record StorageResource(string Id, StorageResourceKind Kind, IReadOnlyList<string> Names)
{
    /// <summary>The volumes that a resource for a volume group activates. Empty if it activates all.</summary>
    public IReadOnlyList<string> Volumes { get; init; } = [];

    public bool MountsAt(string point) =>
        Kind == StorageResourceKind.FileSystem && Names.Any(name => WithoutSlash(name) == point);

    private static string WithoutSlash(string path) => path.Length > 1 ? path.TrimEnd('/') : path;
}

public enum StorageResourceKind
{
    /// <summary>ocf:heartbeat:Filesystem, or another one that mounts a file system.</summary>
    FileSystem,

    /// <summary>ocf:heartbeat:lvmlockd.</summary>
    LockDaemon,

    /// <summary>ocf:heartbeat:LVM-activate with vg_access_mode=lvmlockd.</summary>
    VolumeGroup,
}

/// <summary>
/// Compares the shared storage with what was there before the drain, as the baseline does for resources. The
/// cluster can show a resource as active although its mount is gone: the agent's monitor runs every 30 seconds and
/// never checks the lockspace.
/// </summary>
public static class StorageBaselines
{
    /// <summary>
    /// What is missing although its resource is active on this node, one sentence each. Storage whose resource moved
    /// away, was disabled or is unmanaged is not missing.
    /// </summary>
    /// <param name="before">What was there before, as <see cref="LockspaceUse.Key"/>.</param>
    /// <param name="seen">What is there now.</param>
    /// <param name="readResources">Reads the resources that use lockspaces. Only called if something is
    /// missing.</param>
    /// <param name="view">The cluster.</param>
    public static IReadOnlyList<string> Missing(
        IReadOnlyCollection<string> before,
        LockspaceView seen,
        Func<IReadOnlyList<StorageResource>> readResources,
        ClusterView view)
    {
        var missing = before.Except(seen.Uses().Select(use => use.Key)).Order(StringComparer.Ordinal).ToList();
        if (missing.Count == 0)
            return [];

        var activeHere = view.ActiveOn(view.LocalNode, resource => resource is { Managed: true, Disabled: false });
        var here = readResources().Where(resource => activeHere.Contains(resource.Id)).ToList();
        var expected = missing.Select(LockspaceUse.Parts).Where(use => IsExpected(use, here, before));
        return [.. expected.Select(use => Describe(use, seen))];
    }

    // lvmlockd joins its global lockspace with the first volume group and leaves it with the last one, so the lockspace
    // is only expected together with a group. Lockspaces of groups without a resource, and those of ocfs2, cannot be
    // assigned.
    private static bool IsExpected(
        (string Lockspace, string? Point) use, List<StorageResource> here, IReadOnlyCollection<string> before)
    {
        if (use.Point is { } point)
            return here.Exists(resource => resource.MountsAt(point));
        if (use.Lockspace != LockspaceView.OfLvmItself)
            return IsOfGroup(use.Lockspace, here);
        return here.Exists(resource => resource.Kind == StorageResourceKind.LockDaemon)
            && before.Any(key => IsOfGroup(key, here));
    }

    private static bool IsOfGroup(string lockspace, List<StorageResource> here)
    {
        if (!lockspace.StartsWith(LockspaceView.OfLvm, StringComparison.Ordinal))
            return false;
        var group = lockspace[LockspaceView.OfLvm.Length..];
        return here.Exists(r => r.Kind == StorageResourceKind.VolumeGroup && r.Names.Contains(group));
    }

    private static string Describe((string Lockspace, string? Point) use, LockspaceView seen)
    {
        if (use.Point is null)
            return $"the node has not rejoined the lockspace {use.Lockspace}";
        return seen.Lockspaces.Contains(use.Lockspace)
            ? $"the file system of the lockspace {use.Lockspace} is not mounted on {use.Point}"
            : $"the node has not rejoined the lockspace {use.Lockspace}, or {use.Point} is not mounted";
    }
}
