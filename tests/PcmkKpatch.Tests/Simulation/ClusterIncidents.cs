namespace PcmkKpatch.Tests.Simulation;

/// <summary>Faults of the cluster: its network, DC, fencing, resources and copies of the CIB.</summary>
internal static class ClusterIncidents
{
    public static readonly IReadOnlyList<Incident> All =
    [
        new("network splits", Split),
        new("network heals", (world, _, _) => world.Cluster.Membership.Heal()),
        new("DC changes", DropDc),
        new("controller dies", (world, _, random) => world.Cluster.LoseAttributes(random.NodeOf(world))),
        new("CIB is outdated", DelayCib),
        new("fence device fails", FencingFails),
        new("running node confirmed as down", ConfirmedWhileRunning),
        new("stop hangs", HangingStop),
        new("stop fails", FailingStop),
        new("start fails", FailingStart),
        new("cluster stopped on a node", StopStack),
        new("cluster stopped on every node", StopEveryStack),
    ];

    /// <summary>Not possible with a shared file system, because its lock daemon needs corosync.</summary>
    public static readonly Incident MaintenanceRestart =
        new("cluster restarted in maintenance mode", RestartInMaintenance);

    /// <summary>It only matters if the database holds data.</summary>
    public static readonly Incident ReplicasLag = new("replicas lag", Lag);

    private static void Lag(World world, PortCall call, Random random)
    {
        foreach (var node in world.Nodes.Where(_ => random.Next(4) != 0))
        {
            node.LagsSince ??= world.Now;
            world.After(random.Seconds(1, 120), () => node.LagsSince = null);
        }
    }

    private static void Split(World world, PortCall call, Random random)
    {
        world.Cluster.Membership.Split([.. world.Nodes.Where(_ => random.Next(2) == 0)]);
        if (random.Next(3) != 0)
            world.After(random.Seconds(0.1, 15), world.Cluster.Membership.Heal);
    }

    private static void DropDc(World world, PortCall call, Random random)
    {
        if (call.Node.Partition is { } partition)
            world.Cluster.Membership.DropDc(partition);
    }

    private static void DelayCib(World world, PortCall call, Random random) =>
        world.Cluster.DelayCib(random.NodeOf(world), random.Seconds(0.05, 1.5));

    private static void FencingFails(World world, PortCall call, Random random)
    {
        world.Cluster.Membership.FencingFails = true;
        world.After(random.Seconds(10, 120), () => world.Cluster.Membership.FencingFails = false);
    }

    // An administrator sees an unclean node in crm_mon, and confirms that it is down without checking.
    private static void ConfirmedWhileRunning(World world, PortCall call, Random random)
    {
        world.Cluster.Membership.FencingFails = true;
        world.Cluster.Membership.Split([random.NodeOf(world)]);
        world.After(Timing.TokenTimeout + Timing.Election + random.Seconds(0.1, 2), () =>
        {
            world.Nodes.ForEach(world.Admin.ConfirmWhileRunning);
            world.Cluster.Membership.FencingFails = false;
        });
        world.After(random.Seconds(6, 30), world.Cluster.Membership.Heal);
    }

    private static void HangingStop(World world, PortCall call, Random random)
    {
        world.Cluster.Resources.WillNotStop.Add("db");
        world.After(random.Seconds(5, 60), world.Admin.RepairResources);
    }

    private static void FailingStop(World world, PortCall call, Random random) =>
        world.Cluster.Resources.StopWillFail.Add(random.Next(2) == 0 ? "db" : "vip");

    private static void FailingStart(World world, PortCall call, Random random)
    {
        world.Cluster.Resources.WillNotStart.Add(("vip", random.Next(2) == 0 ? null : random.NodeOf(world)));
        world.After(random.Seconds(5, 90), world.Admin.RepairResources);
    }

    private static void StopStack(World world, PortCall call, Random random) =>
        Restart(world, random.NodeOf(world), random.Seconds(1, 20), isCorosyncLeft: random.Next(2) == 0);

    private static void StopEveryStack(World world, PortCall call, Random random)
    {
        foreach (var node in world.Nodes)
            Restart(world, node, random.Seconds(5, 15));
    }

    // As for an upgrade of Pacemaker.
    private static void RestartInMaintenance(World world, PortCall call, Random random)
    {
        var after = random.Seconds(1, 20);
        world.Admin.MaintenanceOn(null);
        foreach (var node in random.Next(2) == 0 ? world.Nodes : [random.NodeOf(world)])
            world.Cluster.Membership.RestartInMaintenance(node, after);
        world.After(after + random.Seconds(5, 60), world.Admin.UndoConfiguration);
    }

    private static void Restart(World world, SimNode node, TimeSpan after, bool isCorosyncLeft = false) =>
        world.Cluster.Membership.StopStack(
            node, isCorosyncLeft, then: () => node.After(after, () => world.Cluster.Membership.Join(node)));
}
