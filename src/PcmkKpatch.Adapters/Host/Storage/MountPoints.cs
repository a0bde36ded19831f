namespace PcmkKpatch.Host;

/// <summary>
/// Finds where the cluster mounts a file system. If the parameter "directory" contains a link, the Filesystem agent
/// uses its target, like readlink -f. This only reads links, and none in a shared file system: any access to that waits
/// while another node is being fenced.
/// </summary>
internal static class MountPoints
{
    private const int MostLinks = 40;

    /// <summary>Adds the target of each mount point to the names of its resource.</summary>
    /// <param name="resources">The resources that use lockspaces.</param>
    /// <param name="mounts">Everything that is mounted on this node.</param>
    public static IReadOnlyList<StorageResource> Resolve(
        IReadOnlyList<StorageResource> resources, IEnumerable<SharedMount> mounts)
    {
        var shared = FindShared(mounts);
        return
        [
            .. resources.Select(resource => resource with
            {
                Names = [.. resource.Names.Union(MountPointsOf(resource).Select(point => Resolve(point, shared)))],
            }),
        ];
    }

    /// <summary>The mount points of the file systems that may be frozen.</summary>
    public static IReadOnlySet<string> FindShared(IEnumerable<SharedMount> mounts) =>
        mounts.Where(mount => !IsLocal(mount)).Select(mount => mount.Point).ToHashSet();

    /// <param name="path">An absolute path.</param>
    /// <param name="shared">The mount points of file systems that may be frozen. Nothing in them is touched.</param>
    public static string Resolve(string path, IReadOnlySet<string> shared)
    {
        var (at, left, links) = ("/", path, 0);
        while (left.Length > 0 && links < MostLinks)
        {
            var names = left.Split('/', 2);
            var next = Path.GetFullPath(names[0], at);
            if (shared.Contains(next))
                break;
            var rest = names.Length > 1 ? names[1] : "";
            if (new FileInfo(next).LinkTarget is { } target)
            {
                links++;
                at = target.StartsWith('/') ? "/" : at;
                left = $"{target}/{rest}";
            }
            else
            {
                (at, left) = (next, rest);
            }
        }

        return Path.GetFullPath(left.TrimStart('/'), at);
    }

    // An unknown kind of file system may wait for another machine, as NFS does.
    private static bool IsLocal(SharedMount mount) =>
        mount.Kind is not (Lockspaces.Gfs2 or LockspaceView.Ocfs2)
        && (mount.Point == "/" || mount.Kind == "tmpfs" || mount.Device.StartsWith("/dev/", StringComparison.Ordinal));

    private static IEnumerable<string> MountPointsOf(StorageResource resource) =>
        resource.Kind == StorageResourceKind.FileSystem ? resource.Names.Where(name => name.StartsWith('/')) : [];
}
