namespace PcmkKpatch.Tests.Simulation;

/// <summary>What administrators do during a rollout. Some of it is a mistake.</summary>
internal static class AdministratorActions
{
    public static readonly IReadOnlyList<Incident> All =
    [
        new("standby", (world, _, random) => world.Admin.StandbyOn(random.NodeOf(world))),
        new("unstandby", (world, _, random) => world.Admin.StandbyOff(random.NodeOf(world))),
        new("transient standby", TransientStandby),
        new("maintenance", Maintenance),
        new("hold", Hold),
        new("rehearsal", Rehearsal),
        new("agent disabled", (world, _, random) =>
            ForAWhile(world, random, () => world.Admin.Disable(SimResources.Agent))),
        new("resource disabled", (world, _, random) => ForAWhile(world, random, () => world.Admin.Disable("vip"))),
        new("agent deleted", (world, _, random) =>
            ForAWhile(world, random, () => world.Admin.Delete(SimResources.Agent))),
        new("resource deleted", (world, _, random) => ForAWhile(world, random, () => world.Admin.Delete("app"))),
        new("resource enabled that only one node may run", EnableOnOneNode),
        new("resource unmanaged", (world, _, random) => ForAWhile(world, random, () => world.Admin.Unmanage("app"))),
        new("database demoted and promoted", DemoteAndPromote),
        new("parameters changed", ChangeParameters),
        new("abort", (world, _, random) => world.Admin.Abort(random.NodeOf(world))),
        new("resume", (world, _, _) => world.Admin.Resume()),
        new("release", (world, _, _) => world.Admin.Release()),
        new("token edited by hand", EditToken),
        new("old configuration pushed", PushOld),
        new("node rebooted cleanly", Reboot),
    ];

    /// <summary>Only possible with a shared file system.</summary>
    public static readonly IReadOnlyList<Incident> WithSharedStorage =
    [
        new("shared file system mounted by hand", MountByHand),
    ];

    private static void ForAWhile(World world, Random random, Action what)
    {
        what();
        if (random.Next(4) != 0)
            world.After(random.Seconds(1, 60), world.Admin.UndoConfiguration);
    }

    // The attribute daemon has no compare-and-set. So nobody can protect a standby that is typed between the program's
    // read and its write. Here it is typed between two ticks, while no write is pending and the node's copy of the CIB
    // is current.
    private static void TransientStandby(World world, PortCall call, Random random)
    {
        var node = random.NodeOf(world);
        var lasts = random.Seconds(1, 20);
        world.After(TimeSpan.Zero, () =>
        {
            if (node.Worker.InTick || world.Cluster.StandbyBusy(node) || world.Cluster.AsOf(node) < world.Now)
                return;
            world.Admin.TransientStandbyOn(node);
            node.After(lasts, () => world.Admin.TransientStandbyOff(node));
        });
    }

    private static void EnableOnOneNode(World world, PortCall call, Random random)
    {
        world.Admin.Disable("vip");
        world.Admin.Pin("vip", call.Node);
        world.After(random.Seconds(1, 20), () => world.Admin.Enable("vip"));
        world.After(random.Seconds(20, 90), world.Admin.UndoConfiguration);
    }

    private static void DemoteAndPromote(World world, PortCall call, Random random)
    {
        world.Admin.Demote("db");
        world.After(random.Seconds(1, 60), () => world.Admin.Promote("db"));
    }

    private static void Hold(World world, PortCall call, Random random)
    {
        var node = random.Next(2) == 0 ? null : random.NodeOf(world);
        world.Admin.Hold(node);
        world.After(random.Seconds(1, 60), () => world.Admin.ClearHold(node));
    }

    private static void Rehearsal(World world, PortCall call, Random random)
    {
        world.Admin.Rehearse(random.Next(3) == 0 ? [random.NodeOf(world)] : []);
        if (random.Next(3) == 0)
            world.After(random.Seconds(1, 120), world.Admin.CancelRehearsal);
    }

    private static void Maintenance(World world, PortCall call, Random random) =>
        ForAWhile(world, random, () => world.Admin.MaintenanceOn(random.Next(2) == 0 ? null : random.NodeOf(world)));

    private static void ChangeParameters(World world, PortCall call, Random random) =>
        world.Admin.ChangeParameters(world.Policy with
        {
            Rollback = (Rollback)random.Next(2),
            Persist = (Persist)random.Next(2),
            Soak = random.Seconds(0, 8),
            Pause = random.Next(2) == 0 ? random.Seconds(1, 40) : TimeSpan.Zero,
            Drain = (DrainMode)random.Next(2),
        });

    private static void EditToken(World world, PortCall call, Random random) =>
        world.Admin.EditToken(random.Next(4) switch { 0 => null, 1 => "held v9", _ => Token.Free.Text });

    private static void PushOld(World world, PortCall call, Random random)
    {
        if (world.Cluster.Partitions.FirstOrDefault(p => p.QuorumByCib) is { } partition)
        {
            var old = partition.Cib.Configuration;
            world.After(random.Seconds(0.5, 60), () =>
            {
                if (world.Faults is not NoFaults)
                    world.Admin.Push(old);
            });
        }
    }

    private static void MountByHand(World world, PortCall call, Random random)
    {
        var node = random.NodeOf(world);
        if (world.Admin.Mount(node) is { } name)
            world.After(random.Seconds(1, 90), () => world.Admin.Unmount(node, name));
    }

    private static void Reboot(World world, PortCall call, Random random)
    {
        var node = random.NodeOf(world);
        world.After(TimeSpan.Zero, () =>
        {
            if (node.PoweredOn)
                node.Reboot();
        });
    }
}
