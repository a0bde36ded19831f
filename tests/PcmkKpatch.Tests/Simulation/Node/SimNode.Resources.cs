namespace PcmkKpatch.Tests.Simulation;

/// <summary>What runs on the node.</summary>
internal sealed partial class SimNode
{
    /// <summary>The active resources with their roles.</summary>
    public Dictionary<string, string> Running { get; } = [];

    /// <summary>How often each was started or promoted here.</summary>
    public Dictionary<string, int> Starts { get; } = [];

    /// <summary>Those of them that have died. The cluster has not noticed that yet.</summary>
    public HashSet<string> Dead { get; } = [];

    /// <summary>Of those, the ones whose monitor does not return.</summary>
    public HashSet<string> Hanging { get; } = [];

    /// <summary>How often the cluster has noticed that.</summary>
    public Dictionary<string, int> Restarts { get; } = [];

    /// <summary>The resources whose fail count the program has raised here.</summary>
    public HashSet<string> KeptAway { get; } = [];

    /// <summary>The lockspaces of file systems that were mounted by hand.</summary>
    public List<string> MountedByHand { get; } = [];

    /// <summary>The shared file system is not mounted, although its resource is active.</summary>
    public bool SharedNotMounted { get; set; }

    /// <summary>When the database was last promoted here.</summary>
    public TimeSpan PromotedAt { get; set; }

    /// <summary>When the database was last started here.</summary>
    public TimeSpan ReplicaSince { get; set; }

    /// <summary>The writes that its copy of the database has.</summary>
    public TimeSpan Writes { get; set; }

    /// <summary>Since when its replica lacks data of the primary. Null if it has all.</summary>
    public TimeSpan? LagsSince { get; set; }

    /// <summary>A replica only waits.</summary>
    public bool Carries(string service) => Running.GetValueOrDefault(service) is "Started" or "Promoted";

    public bool HasShared => Running.ContainsKey(SimResources.FileSystem) && !SharedNotMounted;

    public LockspaceView Locks()
    {
        const string OfShared = "shared";
        // During an unmount, the lockspace outlives the mount.
        var isUnmounting = Partition is { } partition && partition.Cib.InStandby(Name);
        SharedMount[] mounts =
        [
            .. HasShared && !isUnmounting
                ? [new("gfs2", "/dev/shared", "253:0", SharedPoint, OfShared)]
                : (SharedMount[])[],
            .. MountedByHand.Select(name => new SharedMount("gfs2", $"/dev/{name}", name, $"/mnt/{name}", name)),
        ];
        return new LockspaceView
        {
            Lockspaces =
            [
                .. mounts.Select(mount => mount.Lockspace!),
                .. HasShared && isUnmounting ? [OfShared] : (string[])[],
            ],
            Mounts = mounts,
        };
    }
}
