namespace PcmkKpatch.Tests.Simulation;

/// <summary>Faults of a machine: its power, tools, disk, clock and kernel.</summary>
internal static class NodeIncidents
{
    public static readonly IReadOnlyList<Incident> All =
    [
        new("another node's power cut", PowerOffAny),
        new("another node fails for good", BreakDown),
        new("tool fails for a while", FailsForAWhile),
        new("slow tool", Slow, random => random.Next(4) == 0 ? Fault.FailAfter : Fault.None),
        new("hanging tool", Hangs, random => random.Next(2) == 0 ? Fault.FailBefore : Fault.FailAfter),
        new("journal lost", LoseJournal),
        new("clock jumps", ClockJumps),
        new("kernel warns", (_, call, _) => call.Node.Kernel.Warn()),
        new("patch transition ends after all", TransitionEnds),
        new("patch disabled by hand", TurnedBack),
        new("patch loaded by hand", LoadedByHand),
        new("new patch installed", (world, _, random) => random.NodeOf(world).Disk.Installed = SimDisk.Patch(2)),
        new("package upgraded", (_, call, _) => call.Node.Disk.UpgradePackage(SimDisk.Patch(2))),
        new("patch file removed", PatchRemoved),
        new("disk fills up", DiskFills),
        new("program upgraded", (_, call, _) => call.Node.Worker.IsReplaced = true),
        new("worker terminated", (world, call, _) =>
            world.After(TimeSpan.Zero, () => call.Node.Worker.Terminate(job: null))),
    ];

    /// <summary>Only possible with a shared file system.</summary>
    public static readonly IReadOnlyList<Incident> WithSharedStorage =
    [
        new("shared file system not mounted again", SharedNotMounted),
    ];

    private static void PowerOffAny(World world, PortCall call, Random random)
    {
        var node = random.NodeOf(world);
        node.PowerOff("power cut");
        if (random.Next(2) == 0)
            node.BootLater(random.Seconds(1, 20));
    }

    // It is repaired when the faults stop.
    private static void BreakDown(World world, PortCall call, Random random)
    {
        var node = random.NodeOf(world);
        if (node != call.Node)
        {
            node.StaysDown = true;
            node.PowerOff("it breaks down");
        }
    }

    private static void FailsForAWhile(World world, PortCall call, Random random)
    {
        string[] tools =
        [
            "Cluster.", "Attributes.", "Token.", "Forecast.", "Health.", "Packages.", "Probation.", "Journal.Write",
            "Publisher.", "Quarantines.", "Update", "Software.",
        ];
        call.Node.FailingTool = (tools[random.Next(tools.Length)], world.Now + random.Seconds(5, 150));
    }

    // The call takes a while, and the world continues.
    private static void Slow(World world, PortCall call, Random random)
    {
        if (world.Depth < 2)
            world.RunDuringCall(random.Seconds(0.01, 12));
    }

    private static void Hangs(World world, PortCall call, Random random)
    {
        if (world.Depth < 2)
            world.RunDuringCall(random.Seconds(20, 90));
    }

    // If the journal is lost, only the CIB remembers the run. So it is not lost during a partition, because then one
    // side's CIB is lost too.
    private static void LoseJournal(World world, PortCall call, Random random)
    {
        var damaged = random.Next(2) == 0;
        world.After(TimeSpan.Zero, () =>
        {
            if (!call.Node.Worker.InTick && !world.Cluster.Membership.IsSplit)
                call.Node.Disk.LoseJournal(damaged);
        });
    }

    private static void ClockJumps(World world, PortCall call, Random random) =>
        random.NodeOf(world).ClockError = TimeSpan.FromSeconds(random.Next(-100000, 100000));

    private static void TransitionEnds(World world, PortCall call, Random random)
    {
        if (call.Node.PatchOnDisk is { } module)
            call.Node.Kernel.Finish(module.Name);
    }

    private static void TurnedBack(World world, PortCall call, Random random)
    {
        if (call.Node is { PatchOnDisk: { } module, Kernel.InTransition: true })
            call.Node.Kernel.Disable(module.Name);
    }

    // It succeeds at once. What a load by hand does to a node is not the program's fault.
    private static void LoadedByHand(World world, PortCall call, Random random)
    {
        var module = random.Next(4) == 0 ? SimDisk.Patch(2, call.Node.Kernel.Running) : call.Node.PatchOnDisk;
        if (module is not null
            && call.Node.PoweredOn
            && !call.Node.Kernel.InTransition
            && !call.Node.Kernel.View().Modules.Contains(module.Name))
            call.Node.Kernel.LoadAtBoot(module);
    }

    private static void PatchRemoved(World world, PortCall call, Random random)
    {
        var disk = random.NodeOf(world).Disk;
        if (disk.Installed is not { } module)
            return;
        disk.Installed = null;
        world.After(random.Seconds(1, 60), () => disk.Installed ??= module);
    }

    private static void SharedNotMounted(World world, PortCall call, Random random)
    {
        var node = random.NodeOf(world);
        node.SharedNotMounted = true;
        world.After(random.Seconds(1, 90), () => node.SharedNotMounted = false);
    }

    private static void DiskFills(World world, PortCall call, Random random)
    {
        var boot = random.NodeOf(world).Disk.Boot;
        boot.FailsAt = (BootStep)random.Next(4);
        world.After(random.Seconds(1, 120), () => boot.FailsAt = null);
    }
}
