namespace PcmkKpatch.Tests.Simulation;

/// <summary>
/// One machine: its power, disk and kernel, and its place in the cluster.
/// </summary>
internal sealed partial class SimNode
{
    /// <summary>The mount point of the shared file system.</summary>
    public const string SharedPoint = "/shared";

    private readonly World _world;
    private int _powerCut;

    public SimNode(World world, string name)
    {
        _world = world;
        Name = name;
        CountBoot();
        Kernel = new SimKernel(world, this);
        Worker = new SimWorker(world, this);
        Agent = new SimAgent(world, this);
        Packages = new SimPackages(world, this);
        Hook = new SimHook(world, this);
    }

    public string Name { get; }

    public bool PoweredOn { get; private set; } = true;

    public int BootCount { get; private set; }

    public string BootId { get; private set; } = "";

    public TimeSpan BootedAt { get; private set; }

    /// <summary>How far the node's clock is off. It may jump, because nothing may depend on it.</summary>
    public TimeSpan ClockError { get; set; }

    public SimDisk Disk { get; } = new();

    public SimKernel Kernel { get; private set; }

    public SimPackages Packages { get; }

    public LoadOutcome NextLoad { get; set; }

    /// <summary>The result if the program loads the node's former patch at boot.</summary>
    public LoadOutcome LoadAtBootOutcome { get; set; }

    /// <summary>The units run that come before the cluster.</summary>
    public bool IsBooting { get; private set; }

    public bool InstallFails { get; set; }

    /// <summary>How long dnf checks what it would install.</summary>
    public TimeSpan DryRunTime { get; set; }

    /// <summary>The error that health_check reports. Null if it succeeds.</summary>
    public string? HealthCheckFailure { get; set; }

    /// <summary>How long health_check runs.</summary>
    public TimeSpan HealthCheckTime { get; set; }

    public SimHook Hook { get; }

    public SimCandidates Candidates => Disk.Candidates;

    /// <summary>The error that gate_command reports. Null if it succeeds.</summary>
    public string? GateCommandFailure { get; set; }

    /// <summary>All ports whose name starts like this fail until then.</summary>
    public (string Ports, TimeSpan Until)? FailingTool { get; set; }

    /// <summary>An administrator pushed an old configuration, in which the node is in our standby.</summary>
    public bool IsStandbyRestored { get; set; }

    /// <summary>It is broken and does not boot.</summary>
    public bool StaysDown { get; set; }

    /// <summary>What the node publishes about its reboot. Null if it has not checked that yet.</summary>
    public RebootAnswer? RebootAnswer { get; set; }

    /// <summary>The text of its node attribute.</summary>
    public string? RebootText =>
        RebootAnswer is { } answer ? new RebootNeed(answer, "simulated").TextOf(Kernel.View()) : null;

    /// <summary>The newer kernel panics at each boot.</summary>
    public bool NewerKernelPanics { get; set; }

    /// <summary>"pcs cluster disable": the cluster software does not start at boot.</summary>
    public bool ClusterDisabledAtBoot { get; set; }

    /// <summary>A timer starts the cluster that long after the boot.</summary>
    public TimeSpan ClusterDelay { get; set; }

    public TimeSpan TimerElapsesAt { get; private set; }

    public IReadOnlyList<BootObstacle> BootObstacles { get; set; } = [];

    public IReadOnlyList<VolumeHolder> VolumeHolders { get; set; } = [];

    /// <summary>Its release of Pacemaker is older than that of the other nodes.</summary>
    public bool HasOldPacemaker { get; set; }

    /// <summary>The version of pcmk-kpatch that it publishes.</summary>
    public string Version { get; set; } = "0.4.0";

    /// <summary>systemd accepts the request to reboot, but does not reboot.</summary>
    public bool RebootHangs { get; set; }

    /// <summary>Until then, kdump is being started.</summary>
    public TimeSpan KdumpReadyAt { get; set; }

    /// <summary>dnf is installing packages.</summary>
    public bool IsChangingPackages { get; set; }

    /// <summary>A patch in force cannot be disabled, because some task never leaves it.</summary>
    public bool ReversalStalls { get; set; }

    public SimWorker Worker { get; }

    public SimAgent Agent { get; }

    // What is in /run. It is gone after a reboot.
    public Policy? Wanted { get; set; }

    public TrialNotes? TrialNotes { get; set; }

    public SimRuntime Runtime { get; private set; } = new();

    /// <summary>An administrator typed "pcmk-kpatch abort". This survives a reboot.</summary>
    public bool IsAbortRequested { get; set; }

    public int Aborts { get; set; }

    /// <summary>Who types that. Null if the program does not know it.</summary>
    public string? Aborter { get; set; } = "anna";

    // The place in the cluster. SimCluster changes it.

    /// <summary>Null if the cluster software is stopped here.</summary>
    public Partition? Partition { get; set; }

    /// <summary>It has finished joining.</summary>
    public bool Joined { get; set; }

    /// <summary>When it was last fenced, by the clock of the DC.</summary>
    public DateTimeOffset? LastFenced { get; set; }

    /// <summary>A planted mistake: the program writes to the CIB without asking whether the node has joined.</summary>
    public bool WritesBeforeJoin { get; set; }

    /// <summary>The same for the attribute that the worker publishes in its run.</summary>
    public bool PublishesBeforeJoin { get; set; }

    /// <summary>It saw every node since it booted: wait_for_all, which two_node implies.</summary>
    public bool SawAll { get; set; }

    /// <summary>The CIB on disk from when the cluster software stopped.</summary>
    public Cib? CibOnDisk { get; set; }

    /// <summary>While the node joins, its tools still show its own old CIB.</summary>
    public Cib? CibBeforeJoin { get; set; }

    /// <summary>What the agent and a waiting worker read from the node's own disk.</summary>
    public Cib? CibSeenOnDisk => CibBeforeJoin ?? Partition?.Cib ?? CibOnDisk;

    public StoredCib StoredCib => CibSeenOnDisk?.Stored ?? new(null, null, []);

    /// <summary>What follows when the cluster software has stopped here. Null if it is not being stopped.</summary>
    public Action? AfterStop { get; set; }

    public bool IsStopping => AfterStop is not null;

    /// <summary>systemd has a job for the cluster software.</summary>
    public bool IsStarting { get; set; }

    /// <summary>The job that stops it never ends.</summary>
    public bool StopHangs { get; set; }

    /// <summary>A stop failed here, so the DC must fence the node.</summary>
    public bool StopFailed { get; set; }

    /// <summary>What the worker and the agent published last. They do not publish the same again.</summary>
    public (string State, string? Rehearsed)? Published { get; set; }

    /// <summary>The controller died, so the DC deleted the attributes below from the CIB.</summary>
    public bool HasLostAttributes { get; set; }

    /// <summary>The node attribute with the published state. It is lost when the cluster software stops.</summary>
    public string? StateAttribute { get; set; }

    public string ShownState => _world.Blur.OfState(StateAttribute ?? "");

    public string SinceAttribute { get; set; } = "";

    /// <summary>The private attribute with its question or answer in a trial under load.</summary>
    public string TrialMessage { get; set; } = "";

    public SimReport Report { get; } = new();

    public Halt? PublishedHalt { get; set; }

    public List<Issue> SetupIssues { get; } = [];

    /// <summary>The private attribute with the progress of its run.</summary>
    public string Progress { get; set; } = "";

    /// <summary>The node attribute with the patches in force.</summary>
    public string? PatchAttribute { get; set; }

    /// <summary>Its value before the cluster was restarted. The agent forgets it when it is probed.</summary>
    public string? PatchesBeforeRestart { get; set; }

    /// <summary>The node attribute with the result of the last rehearsal.</summary>
    public string? RehearsedAttribute { get; set; }

    /// <summary>The administrator keeps the cluster software stopped here.</summary>
    public bool ClusterDisabled { get; set; }

    public override string ToString() => Name;

    /// <summary>Loses its power, or panics. For the cluster, this is the same.</summary>
    public void PowerOff(string why)
    {
        if (!PoweredOn)
            return;
        _world.Trace.Note(_world.Now, Name, "goes down:", why);
        _world.Laws.PoweredOff(this);
        PoweredOn = false;
        _powerCut++;
        BootLater(Timing.ManualReset); // Unless it is fenced before.
        Worker.Die();
        Wanted = null;
        TrialNotes = null;
        Runtime = new();
        Published = null;
        _world.Cluster.Membership.Lost(this);
    }

    /// <summary>
    /// A clean reboot: the cluster software stops first, here without taking any time, and a probation ends.
    /// </summary>
    public void Reboot()
    {
        var before = Disk.Probation;
        Worker.ShutDown();
        if (!PoweredOn)
            return;
        if (before?.Boot == BootId && Disk.Probation is null)
            _world.Laws.OnProbation(this, _world.Now);
        if (Disk.Probation is { EndsAt: not null } && Disk.Probation.Boot == BootId)
            _world.Laws.OnProbation(this, _world.Now);
        Disk.EndProbation(BootId);
        _world.Cluster.Membership.LeaveCleanly(this);
        PowerOff("reboots");
        BootLater(Timing.Reboot);
    }

    /// <summary>dnf installs the package that was downloaded before.</summary>
    public string? InstallPackage()
    {
        if (InstallFails)
            return "dnf: the lock is held";
        if (PatchOnDisk is not { } downloaded)
            return "dnf: the downloaded file is gone";
        if (Kernel.Running == SimKernel.Release)
            Disk.Installed = downloaded with { Package = null };
        else
            Disk.InstalledForNewer = downloaded with { Package = null };
        return null;
    }

    /// <summary>A service still ran here when its last drain should have ended.</summary>
    public bool WasSlowToDrain { get; private set; }

    /// <summary>Our standby is about to be set.</summary>
    public void WatchDrain()
    {
        if (Partition?.Cib.StandbyOf(Name).IsOurs != false)
            return;
        WasSlowToDrain = false;
        After(_world.Policy.DrainTimeout, () =>
            WasSlowToDrain |= Partition?.Cib.StandbyOf(Name).IsOurs == true && Running.Count > 0);
    }

    /// <summary>Boots after a while, unless its power is cut again before that.</summary>
    public void BootLater(TimeSpan delay)
    {
        var cut = _powerCut;
        _world.After(delay, () =>
        {
            if (cut == _powerCut)
                Boot();
        });
    }

    public void Boot()
    {
        if (PoweredOn || StaysDown)
            return;
        // A process that ended in a slow port call is still being unwound, so this boot could not start another one.
        if (Worker.InTick)
        {
            BootLater(Timing.Tick);
            return;
        }

        PoweredOn = true;
        CountBoot();
        BootedAt = _world.Now;
        Kernel = new SimKernel(_world, this, Disk.Boot.TakeKernel());
        Running.Clear();
        Dead.Clear();
        Restarts.Clear();
        MountedByHand.Clear();
        SharedNotMounted = false;
        SawAll = IsStarting = false;
        _world.Trace.Note(_world.Now, Name, "boots:", BootId);
        _world.Laws.Boots(this);
        if (NewerKernelPanics && Kernel.Running == SimKernel.NewerRelease)
        {
            PowerOff("the new kernel panics at boot");
            // If it is the default, an administrator chooses the old one at the console, for this boot only.
            Disk.Boot.KernelOnce = SimKernel.Release;
            return;
        }

        LoadAtBoot();
        IsBooting = true;
        Worker.RestorePatch();
        IsBooting = false;
        if (!PoweredOn)
            return;
        _world.Laws.HasBooted(this);
        // The unit always starts it at boot, because the journal may have been lost.
        After(Timing.BootUnit, Worker.Start);
        TimerElapsesAt = _world.Now + ClusterDelay;
        After(Timing.ClusterStart + ClusterDelay, () =>
        {
            if (!ClusterDisabled && !ClusterDisabledAtBoot)
                _world.Cluster.Membership.Join(this);
        });
    }

    /// <summary>Runs an action later, unless the node goes down before.</summary>
    public void After(TimeSpan delay, Action action)
    {
        var cut = _powerCut;
        _world.After(delay, () =>
        {
            if (cut == _powerCut && PoweredOn)
                action();
        });
    }

    /// <summary>The patch on this node's disk for the running kernel. Null if there is none.</summary>
    public PatchModule? PatchOnDisk => Kernel.Running == SimKernel.Release ? Disk.Installed : Disk.InstalledForNewer;

    /// <summary>The patch on this node's disk is neither in force nor older than the one in force.</summary>
    public bool PatchIsDue() => PatchOnDisk is { } module
        && PatchStates.Check(new PatchChoice.Found(module), Kernel.View()) == PatchState.Due;

    /// <summary>The node starts a newer kernel at its next boot, and may be rebooted for that.</summary>
    public bool IsRebootDue() => KernelRelease.IsNewer(Disk.Boot.NextKernel, than: Kernel.Running)
        && (_world.Policy.Reboot == KernelReboot.Yes
            || (_world.Policy.Reboot == KernelReboot.Needed
                && RebootAnswer is not (null or Core.Checks.RebootAnswer.Wait)));

    public bool IsAnythingDue() =>
        PatchIsDue() || IsRebootDue() || CibSeenOnDisk?.ParsedUpdate?.IsOpenOn(Name) == true;

    private void CountBoot()
    {
        BootCount++;
        BootId = $"{Name}.boot{BootCount}";
    }

    // kpatch.service, with our drop-in.
    private void LoadAtBoot()
    {
        if (!Disk.Boot.Enabled || Disk.IsKpatchServicePrevented)
            return;
        foreach (var module in Disk.Boot.Modules.Where(module => module.Release == Kernel.Running))
        {
            _world.Laws.LoadedAtBoot(this, module);
            Kernel.LoadAtBoot(module);
        }
    }
}
