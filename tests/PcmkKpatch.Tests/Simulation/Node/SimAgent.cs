namespace PcmkKpatch.Tests.Simulation;

/// <summary>The operations that Pacemaker runs on a node, around the real <see cref="AgentCycle"/>.</summary>
internal sealed class SimAgent(World world, SimNode node) : IAgentNode
{
    private readonly SimPorts _ports = new(world, node) { IsReliable = true };

    // Counts starts and stops, so that the monitor of an earlier start ends.
    private int _life;
    private TimeSpan _startedAt;
    private (object?, UpdateLog?) _checked;

    /// <summary>A planted mistake: the agent takes a probe for a monitor.</summary>
    public bool MissesProbes { get; set; }

    /// <summary>Why the last monitor found the resource degraded. Null if it did not.</summary>
    public string? Degraded { get; private set; }

    /// <summary>The notices that were sent.</summary>
    public List<Notice> Notices { get; } = [];

    /// <summary>systemd starts no unit.</summary>
    public bool IsSystemdFailing { get; set; }

    /// <summary>The heartbeat of the worker is late.</summary>
    public bool IsWorkerStuck { get; set; }

    /// <summary>The last answer of dnf is old.</summary>
    public bool IsPackageQueryDue { get; set; }

    /// <summary>An older version has left files.</summary>
    public bool HasOldFiles { get; set; }

    /// <summary>"pcs status" shows a failed action of the agent on this node.</summary>
    public bool WasDegraded { get; private set; }

    /// <summary>How often a monitor has started a tool to ask for the traces of a run.</summary>
    public int Queries { get; private set; }

    BanNote? IAgentNode.BanNote { get => node.Runtime.BanNote; set => node.Runtime.BanNote = value; }

    IHost IAgentNode.Host => _ports;

    DateTimeOffset IAgentNode.Now => world.MomentOn(node).Wall;

    TimeSpan IAgentNode.Uptime => world.MomentOn(node).Uptime;

    bool IAgentNode.IsWorkerRunning => node.Worker.Runs;

    bool IAgentNode.HasJournal => node.Disk is { Journal: not null } or { Damaged: true };

    bool IAgentNode.HasRuns => node.Disk.Last is not null && !node.Report.IsUnknown;

    TimeSpan IAgentNode.TimeSinceStart => world.Now - _startedAt;

    TimeSpan IAgentNode.TimeSinceSelfCheck => world.Now - node.Runtime.SelfCheckedAt ?? TimeSpan.MaxValue;

    bool IAgentNode.HasNewsForSelfCheck => _checked != ReadWhatToCheck();

    private AgentCycle Cycle => field ??= new(this, _ports, _ports, world.Options.Times);

    public void Start()
    {
        Start(isByHand: false);
        KeepMonitoring(++_life);
    }

    /// <summary>pcs resource debug-start. Pacemaker does not know of it, so no monitor follows.</summary>
    public void StartByHand() => Start(isByHand: true);

    public void Stop()
    {
        _life++;
        if (node.Wanted is not null)
            Survive(Cycle.Stop);
    }

    /// <summary>The cluster does this after the node has joined.</summary>
    public void Probe()
    {
        if (node.Wanted is null)
            Cycle.ProbeStopped();
        else
            Monitor(isProbe: !MissesProbes);
    }

    /// <summary>The probe that the worker asks for. The cluster stops the agent again at once.</summary>
    public void ProbeIfParked() => WasDegraded |= Cycle.IsParked;

    StoredCib IAgentNode.ReadCib() => world.Blur.Of(node.StoredCib, node);

    KernelView IAgentNode.ReadKernel() => node.Kernel.View();

    (KernelView Kernel, IReadOnlyList<DueTask> Due) IAgentNode.ReadDue(Policy policy)
    {
        var kernel = node.Kernel.View();
        var reboot = DueWork.FindReboot(policy, kernel.Release, node.Disk.Boot.NextKernel, node.RebootText);
        var choice = policy is { Approved: null, MinAge.Ticks: 0 }
            ? node.Disk.Choose(policy.Patch, kernel.Release)
            : _ports.All.ChoosePatch(policy, kernel.Release);
        return (kernel, DueWork.Find(reboot, choice, kernel));
    }

    bool IAgentNode.IsApprovalOpen(Policy policy) => Selection.Of(policy, _ports.All).IsOpen;

    IReadOnlyList<Run> IAgentNode.ReadRehearsals() => node.Disk.Rehearsed;

    PatchProbation? IAgentNode.ReadProbation() => node.Disk.Probation;

    bool IAgentNode.IsPackageQueryDue(string release) => IsPackageQueryDue;

    void IAgentNode.ForgetPackageQuery() => IsPackageQueryDue = false;

    RunTraces? IAgentNode.ReadTraces(string? holder)
    {
        Queries++;
        if (node.Partition is not { } partition)
            return null;
        var isOffline = world.Nodes.Find(known => known.Name == holder) is { } found
            && partition.StateOf(found) is MemberState.Down or MemberState.Unclean;
        return new(isOffline, [.. node.KeptAway.Select(id => new Ban(id, node.Name))]);
    }

    void IAgentNode.Lift(IReadOnlyList<Ban> bans) => world.Cluster.WriteBans(node, bans, isSet: false);

    IReadOnlyDictionary<string, string> IAgentNode.ReadTrialMessages() => ((ITrials)_ports).ReadMessages();

    string? IAgentNode.FindStuckWorker() => IsWorkerStuck ? "the worker hangs" : null;

    RequiredAction? IAgentNode.ReadRequiredAction() => world.Blur.Of(node.Runtime.Action);

    void IAgentNode.ClearRequiredAction() => node.Runtime.Action = null;

    void IAgentNode.StartWorker(bool isByHand)
    {
        node.Runtime.NoteStart(isByHand);
        RequireSystemd();
        node.Worker.Start();
    }

    void IAgentNode.NoteDebugStart() => node.Runtime.NoteStart(isByHand: true);

    bool IAgentNode.NoteStop()
    {
        node.Wanted = null;
        if (node.Worker.Runs)
            node.Runtime.NoteStart(isByHand: false);
        return node.Worker.Runs;
    }

    void IAgentNode.StartSelfCheck()
    {
        (node.Runtime.SelfCheckedAt, _checked) = (world.Now, ReadWhatToCheck());
        RequireSystemd();
        node.After(Timing.Tick, node.Worker.CheckNode);
    }

    void IAgentNode.StartCleanup()
    {
        RequireSystemd();
        WasDegraded = false;
    }

    void IAgentNode.Announce(Notice notice, Policy policy)
    {
        if (!node.Runtime.Sent.WasSent(notice))
            Notices.Add(notice);
        node.Runtime.Sent.Add(notice);
    }

    void IAgentNode.Warn(string warning) => world.Trace.Note(world.Now, node.Name, "the agent warns:", warning);

    private void Start(bool isByHand)
    {
        (node.Wanted, _startedAt) = (world.Policy, world.Now);
        ((IPublisher)_ports).NoteRestart();
        Cycle.Start(isByHand);
    }

    private void KeepMonitoring(int life)
    {
        if (life != _life)
            return;
        // Pacemaker monitors nothing while it is stopped here, or in maintenance mode.
        if (node.Partition?.Cib.InMaintenance(node.Name) == false)
            Monitor(isProbe: false);
        node.After(Timing.Monitor, () => KeepMonitoring(life));
    }

    private void Monitor(bool isProbe)
    {
        Degraded = Cycle.Monitor(node.Wanted = world.Policy, isProbe);
        WasDegraded |= Degraded is not null;
    }

    private (object?, UpdateLog?) ReadWhatToCheck() =>
        (node.CibSeenOnDisk?.Configuration.Quarantines, node.CibSeenOnDisk?.Configuration.Log);

    private void RequireSystemd()
    {
        if (IsSystemdFailing)
            throw new ToolFailedException("systemctl", 1, "simulated: systemd does not answer");
    }

    // A stop always succeeds.
    private void Survive(Action stop)
    {
        try
        {
            stop();
        }
        catch (ToolFailedException e)
        {
            world.Trace.Note(world.Now, node.Name, "the agent warns:", e.Message);
        }
    }
}
