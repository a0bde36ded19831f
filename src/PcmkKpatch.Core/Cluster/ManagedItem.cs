namespace PcmkKpatch.Core.Cluster;

/// <summary>Something on a node that only the cluster may start, mount or activate.</summary>
/// <param name="Resource">The resource that manages it.</param>
/// <param name="Kind">What it is.</param>
/// <param name="Name">Its name on the node.</param>
public sealed record ManagedItem(string Resource, ManagedKind Kind, string Name);

/// <summary>Something that would keep a volume in use when the cluster has stopped its resources.</summary>
/// <param name="Resource">The resource of the volume.</param>
/// <param name="Who">A process, a service, a container or a mount.</param>
/// <param name="Command">What ends it.</param>
public sealed record VolumeHolder(string Resource, string Who, string Command);

public enum ManagedKind
{
    /// <summary>A systemd unit that runs on one node at a time.</summary>
    Unit,

    /// <summary>A systemd unit that runs on all nodes. It does no harm if systemd also starts it.</summary>
    ClonedUnit,

    /// <summary>The name of a service, or of its program, that does the same as an OCF agent.</summary>
    Service,

    /// <summary>The folder on which a file system is mounted.</summary>
    MountPoint,

    /// <summary>The same for a bind mount. Its device is not the cluster's.</summary>
    BindPoint,

    /// <summary>A mount point whose agent kills no process in order to unmount it.</summary>
    PointWithoutKill,

    /// <summary>A block device: its path, or a tag such as UUID=….</summary>
    Device,

    /// <summary>A device that an agent names which we do not know. That agent frees it when it stops.</summary>
    UsedDevice,

    VolumeGroup,

    /// <summary>The file that defines a virtual machine of libvirt.</summary>
    Machine,

    /// <summary>The name or a label of a container. Any agent may run one, so this is each word that it gets.</summary>
    Container,
}
