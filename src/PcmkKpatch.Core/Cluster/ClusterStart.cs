namespace PcmkKpatch.Core.Cluster;

/// <summary>How the cluster software starts on a node.</summary>
/// <param name="IsEnabled">systemd starts Pacemaker at boot, at once or by a timer.</param>
/// <param name="StartState">
/// Pacemaker's PCMK_node_start_state. "default" keeps a standby; with another value, Pacemaker changes it when the node
/// joins.
/// </param>
/// <param name="LosesSbd">sbd is running, but systemd does not start it at boot.</param>
/// <param name="EnabledUnits">The units that systemd starts at boot, although only the cluster may do that.</param>
public sealed record ClusterStart(
    Fact<bool> IsEnabled, Fact<string> StartState, Fact<bool> LosesSbd, Fact<IReadOnlyList<string>> EnabledUnits)
{
    /// <summary>What is in the way at each step from the boot loader to Pacemaker.</summary>
    public IReadOnlyList<Fact<IReadOnlyList<BootObstacle>>> Steps { get; init; } = [];

    /// <summary>Null if the kernel of the next boot has all its files.</summary>
    public IncompleteKernel? IncompleteKernel { get; init; }

    /// <summary>How long after the boot a timer starts Pacemaker at the latest. Zero if there is none.</summary>
    public TimeSpan Delay { get; init; }

    /// <summary>corosync-qdevice is running, but systemd does not start it at boot.</summary>
    public Fact<bool> LosesQuorumDevice { get; init; } = Fact.Known(false);

    /// <summary>A known null means that sbd does not start at boot, or starts without a delay.</summary>
    public Fact<SbdDelay?> SbdDelay { get; init; } = Fact.Known<SbdDelay?>(null);

    /// <summary>A known null means that the next kernel has all modules that are in use.</summary>
    public Fact<MissingModules?> MissingModules { get; init; } = Fact.Known<MissingModules?>(null);
}

/// <summary>Something that would stop a boot, or that the boot must not do.</summary>
/// <param name="Kind">Its issue, which has the placeholders node, reason and remedy.</param>
/// <param name="Reason">What it is.</param>
/// <param name="Remedy">What you do about it.</param>
public sealed record BootObstacle(IssueKind Kind, string Reason, string Remedy)
{
    public Issue ToIssue(string node) => Kind.With(node, Reason, Remedy);
}

/// <summary>A kernel whose file or initramfs is missing or damaged.</summary>
public sealed record IncompleteKernel(string Release, string Problem);

/// <summary>Kernel modules that are loaded now, but that the kernel of the next boot does not have.</summary>
/// <param name="Kernel">Its release.</param>
/// <param name="Names">The modules.</param>
/// <param name="IsNeeded">One of them cannot have been renamed or merged, so what uses it would fail.</param>
public sealed record MissingModules(string Kernel, IReadOnlyList<string> Names, bool IsNeeded = false);

/// <summary>A delayed start of sbd.</summary>
/// <param name="Delay">How long sbd waits.</param>
/// <param name="StartTimeout">After what time systemd gives up. Then Pacemaker does not start either.</param>
public sealed record SbdDelay(TimeSpan Delay, TimeSpan StartTimeout);
