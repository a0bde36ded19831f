namespace PcmkKpatch.Tests.Simulation;

/// <summary>
/// How long things take in the simulated world. Only the proportions matter. Short times keep the simulation fast.
/// </summary>
internal static class Timing
{
    /// <summary>Corosync's token timeout: a lost node is noticed after this time.</summary>
    public static readonly TimeSpan TokenTimeout = TimeSpan.FromSeconds(3);

    /// <summary>How long it takes to elect a new DC. Until then, the CIB is not updated.</summary>
    public static readonly TimeSpan Election = TimeSpan.FromSeconds(1);

    public static readonly TimeSpan Fencing = TimeSpan.FromSeconds(4);
    public static readonly TimeSpan Reboot = TimeSpan.FromSeconds(10);

    /// <summary>If nobody fences a node that is down, an administrator resets it after this time.</summary>
    public static readonly TimeSpan ManualReset = TimeSpan.FromMinutes(1);

    public static readonly TimeSpan BootUnit = TimeSpan.FromSeconds(1);
    public static readonly TimeSpan ClusterStart = TimeSpan.FromSeconds(3);
    public static readonly TimeSpan Join = TimeSpan.FromSeconds(2);

    /// <summary>One action of the DC: a start, a stop or a promotion.</summary>
    public static readonly TimeSpan Action = TimeSpan.FromMilliseconds(400);

    /// <summary>The timeout for the stop of the lock daemon, as Red Hat's guide sets it.</summary>
    public static readonly TimeSpan LockDaemonStop = TimeSpan.FromSeconds(100);

    public static readonly TimeSpan PatchTransition = TimeSpan.FromMilliseconds(1200);
    public static readonly TimeSpan ErrorSoon = TimeSpan.FromMilliseconds(900);
    public static readonly TimeSpan ErrorInSoak = TimeSpan.FromSeconds(3);
    public static readonly TimeSpan ErrorUnderLoad = TimeSpan.FromSeconds(3);
    public static readonly TimeSpan ErrorLate = TimeSpan.FromSeconds(12);
    public static readonly TimeSpan Monitor = TimeSpan.FromSeconds(10);

    /// <summary>systemd restarts a killed worker.</summary>
    public static readonly TimeSpan WorkerRestart = TimeSpan.FromSeconds(1);

    /// <summary>The product's own times, with the long ones shortened.</summary>
    public static readonly WorkerTimes Worker = new()
    {
        LongestPause = TimeSpan.FromSeconds(1),
        SelfCheckInterval = TimeSpan.FromMinutes(1),
        TimeToReturn = TimeSpan.Zero,
    };

    /// <summary>The least time between two ticks of a worker, so that others can act in between.</summary>
    public static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(20);

    /// <summary>The least time from one look at the cluster to the next.</summary>
    public static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(100);

    public static readonly Policy Policy = new()
    {
        Patch = "installed",
        DrainTimeout = TimeSpan.FromSeconds(30),
        TransitionTimeout = TimeSpan.FromSeconds(6),
        ConfirmTimeout = TimeSpan.FromSeconds(40),
        RetryDelay = TimeSpan.FromSeconds(15),
        Soak = TimeSpan.FromSeconds(4),
        Probation = TimeSpan.FromSeconds(10),
        // Without an order, the first node waits until all others have noticed the patch.
        Order = "nodea,nodeb,nodec,noded,nodee",
    };
}
