namespace PcmkKpatch.Tests.Simulation;

/// <summary>Our resource agent on a node, and the operations that Pacemaker runs for it.</summary>
internal sealed class SimAgent(World world, SimNode node)
{
    // Counts starts and stops, so that the monitor of an earlier start ends.
    private int _life;
    private TimeSpan _selfCheckDue;

    /// <summary>A planted mistake: the agent takes a probe for a monitor.</summary>
    public bool MissesProbes { get; set; }

    public void Start()
    {
        _life++;
        node.Wanted = world.Policy;
        // The cluster may have been restarted, and lost the attributes. The worker publishes them again.
        node.Published = null;
        _selfCheckDue = world.Now;
        // Once at each start, even if no patch is due, to clean up after an earlier run.
        node.Worker.Start();
        KeepMonitoring(_life);
    }

    public void Stop()
    {
        _life++;
        node.Wanted = null;
        StartWorkerInOurStandby();
    }

    /// <summary>The cluster does this after the node has joined.</summary>
    public void Probe()
    {
        if (!MissesProbes)
            node.PatchesBeforeRestart = null;
        world.Cluster.UpdateQuarantines(node);
        StartWorkerInOurStandby();
    }

    // An old CIB, or a partition, restored our standby. It keeps the agent stopped.
    private void StartWorkerInOurStandby()
    {
        if (node.CibSeenOnDisk?.StandbyOf(node.Name).IsOurs == true)
            node.Worker.Start();
    }

    private void KeepMonitoring(int life)
    {
        if (life != _life)
            return;
        // Pacemaker monitors nothing while it is stopped here, or in maintenance mode.
        if (node.Partition?.Cib.InMaintenance(node.Name) == false)
            Monitor();
        node.After(Timing.Monitor, () => KeepMonitoring(life));
    }

    private void Monitor()
    {
        node.Wanted = world.Policy;
        PublishUnlessWorking();
        var isInterrupted = node.Disk is { Journal: not null } or { Damaged: true } or { Probation.EndsAt: null };
        if (node.IsAnythingDue() || isInterrupted || IsTokenLeftBehind() || IsRehearsalRequested()
            || node.Disk.Probation?.EndsAt <= world.MomentOn(node).Uptime || IsAskedForTrial())
            node.Worker.Start();
        if (_selfCheckDue <= world.Now)
        {
            _selfCheckDue = world.Now + Timing.SelfCheck;
            node.After(Timing.Tick, node.Worker.CheckNode);
        }
    }

    private void PublishUnlessWorking()
    {
        if (node.Worker.Runs)
            return;
        world.Cluster.UpdateQuarantines(node);
        world.Cluster.PublishIfIdle(node, (node.IsAnythingDue() ? NodeState.Due : NodeState.Idle).ToString());
    }

    private bool IsTokenLeftBehind() => node.CibSeenOnDisk?.ParsedToken.IsHeldOn(node.Name) == true;

    private bool IsAskedForTrial() =>
        node.CibSeenOnDisk?.ParsedToken is { State: TokenState.Held } token
        && TrialWatch.MayBeAsked(world.Policy, node.Kernel.View())
        && node.Partition!.Members.ToDictionary(member => member.Name, member => member.TrialMessage) is var messages
        && TrialQuestion.Find(node.Name, token, messages) is not null;

    private bool IsRehearsalRequested() =>
        node.CibSeenOnDisk?.ParsedRequest is { } request
        && RehearsalNotes.IsWanted(request, node.Name, node.Disk.Rehearsed, world.MomentOn(node).Wall);
}
