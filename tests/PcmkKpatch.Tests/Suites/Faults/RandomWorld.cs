using PcmkKpatch.Tests.Simulation;
using PcmkKpatch.Tests.Simulation.Laws;

namespace PcmkKpatch.Tests.Suites;

/// <summary>
/// A world drawn from a seed: nodes, parameters, kernels and faults. The same seed always gives the same world.
/// </summary>
internal static class RandomWorld
{
    /// <summary>Plays the world to its end. Throws <see cref="LawViolatedException"/>.</summary>
    public static World Play(int seed, int traceKept = 200, bool blursWords = false)
    {
        var random = new Random(seed);
        var world = Draw(seed, random, traceKept, blursWords);
        var bad = DrawBadChange(world, new Random(seed * 31));
        // No law may be violated while faults happen.
        world.Run(random.Seconds(5, HasDefaults(seed) ? 1200 : 120));
        // Afterwards, every run must end.
        bad?.End();
        world.Nodes.ForEach(node => node.HealthCheckFailure = null);
        Chaos.Stop(world);
        Ending.Require(world);
        AdviceIsEnough.Require(world, random.NodeOf(world));
        return world;
    }

    // Every second world has the product's parameters and times. The others have short ones, which finds more errors in
    // less time.
    private static bool HasDefaults(int seed) => int.IsEvenInteger(seed);

    private static World Draw(int seed, Random random, int traceKept, bool blursWords)
    {
        // A second source, so that new properties do not change the old ones. Its seed is drawn, because Random begins
        // with related numbers if two seeds are close to each other.
        var more = new Random(new Random(~seed).Next());
        var shared = more.Next(3) == 0;
        var world = new World(new WorldOptions
        {
            Shared = shared,
            FencePerNode = more.Next(3) == 0,
            OldPatchesStay = more.Next(3) == 0,
            Nodes = random.Next(1000) switch { 0 => 32, < 400 => 3, < 800 => 2, _ => 5 },
            TraceKept = traceKept,
            BlursWords = blursWords,
            StandbyLag = random.Next(3) == 0 ? random.Seconds(0.001, 3) : TimeSpan.Zero,
            Policy = DrawPolicy(seed, random, more) with { Gates = shared ? "dlm.drain=warn" : "" },
            Faults = new Chaos(random, shared),
            Times = HasDefaults(seed) ? WorkerTimes.Default : Timing.Worker,
            PublishingMayFail = HasDefaults(seed),
        });
        DrawNodes(world, random);
        DrawNewKernel(world, more);
        // Such a world is about many waiting nodes, so only a few have a patch to load.
        if (world.Nodes.Count == 32)
            world.Nodes.ForEach(node => node.Disk.Installed = random.Next(8) == 0 ? node.Disk.Installed : null);
        // Drawn last, so that all other worlds stay the same.
        if (!shared && more.Next(4) == 0)
            ((Chaos)world.Faults).Add(ClusterIncidents.MaintenanceRestart);
        // Longer than drain_timeout, unless that has its default.
        if (more.Next(8) == 0)
            world.Cluster.Resources.MigrationTime = Timing.Policy.DrainTimeout + TimeSpan.FromSeconds(5);
        world.Cluster.Resources.LockDaemonMissesSignal = more.Next(4) == 0;
        if (more.Next(3) == 0)
            world.Admin.RequireTicket("vip");
        if (more.Next(2) == 0)
            world.Nodes.ForEach(node => DrawFormerPatch(node, more));
        if (seed % 3 == 1)
            ((Chaos)world.Faults).CutsPowerIn = Phase.Join;
        if (seed % 5 == 0)
            world.Nodes.ForEach(node => (node.Disk.Boot.ServiceInstalled, node.Disk.Boot.Enabled) = (false, false));
        if (more.Next(4) == 0 && world.Nodes.Count < 32)
            DrawUpdate(world, more);
        DrawServices(world, more);
        if (world.Policy.HealthCheck is not null)
            ((Chaos)world.Faults).Add(new("health_check fails", FailHealthCheck));
        return world;
    }

    private static void DrawServices(World world, Random random)
    {
        var resources = world.Cluster.Resources;
        if (random.Next(4) == 0)
        {
            resources.DatabaseAgent = SimResources.Mysql;
            resources.TimeToCatchUp = random.Seconds(0, 20);
            ((Chaos)world.Faults).Add(ClusterIncidents.ReplicasLag);
        }

        // It moves back, so that node gets no handover. Without a probation, a patch could crash it again and again.
        if (random.Next(4) == 0 && world.Policy.Probation > TimeSpan.Zero)
            resources.Homes["app"] = world.Nodes[1];
    }

    // It only harms one service. A crash is left out, because without a probation it would never end.
    private static BadChange? DrawBadChange(World world, Random random)
    {
        var update = world.Admin.Updates.Request?.Id;
        var hasNewKernel = world.Nodes[0].Disk.Boot.DefaultKernel == SimKernel.NewerRelease;
        bool IsOn(SimNode node) => (update, hasNewKernel) switch
        {
            (not null, _) => node.Packages.Completed?.Id == update,
            (_, true) => node.Kernel.Running == SimKernel.NewerRelease,
            _ => node.Kernel.HasInForce(SimDisk.Patch(1).Name),
        };
        return random.Next(update is not null || hasNewKernel ? 2 : 4) != 0 ? null : new BadChange(
            world, IsOn, ((string[])["db", "vip", "app"])[random.Next(3)],
            ((Harm[])[Harm.Die, Harm.Hang, Harm.Warn, Harm.Warn])[random.Next(4)],
            random.Seconds(0, 2 * world.Policy.Soak.TotalSeconds)).Begin();
    }

    // Often for longer than a node waits for it after a crash.
    private static void FailHealthCheck(World world, PortCall call, Random random)
    {
        var node = random.Next(2) == 0 ? call.Node : random.NodeOf(world);
        node.HealthCheckFailure = "exit code 1";
        world.After(random.Seconds(1, 180), () => node.HealthCheckFailure = null);
        if (random.Next(2) == 0)
            world.After(TimeSpan.Zero, () => node.PowerOff("panic"));
    }

    // An administrator requests an update, and may withdraw it or take it back.
    private static void DrawUpdate(World world, Random random)
    {
        var hasNewKernel = random.Next(3) != 0 || world.Nodes[0].Disk.Boot.DefaultKernel == SimKernel.NewerRelease;
        if (hasNewKernel && random.Next(2) == 0)
            world.Admin.Updates.OfferNewKernel();
        foreach (var node in world.Nodes)
        {
            node.Packages.NextOutcome = random.Next(4) == 0 ? Any<TransactionOutcome>(random) : default;
            node.Disk.Boot.CanTryOnce &= random.Next(4) != 0;
        }

        if (world.Policy.Hook is not null && random.Next(2) == 0)
            world.Admin.Updates.Place("", hasNewKernel ? UpdateKind.HookAndReboot : UpdateKind.Hook);
        else
            world.Admin.Updates.Place(hasNewKernel ? SimKernel.NewerRelease : SimKernel.Release);
        if (random.Next(6) == 0)
            world.After(random.Seconds(1, 60), world.Admin.Updates.Cancel);
        if (world.Admin.Updates.Request is { AsksForHook: false } && random.Next(3) == 0)
            world.After(TimeSpan.FromSeconds(20), () => world.Admin.Updates.UndoIfPossible(tries: 20));
    }

    // The node has an earlier patch in force. The package of the next one has removed its file.
    private static void DrawFormerPatch(SimNode node, Random random)
    {
        var former = SimDisk.Patch(0);
        node.Kernel.LoadAtBoot(former);
        node.Disk.Boot.Enabled = true;
        // The node may not have had the time to copy it.
        if (random.Next(8) != 0)
            node.Disk.Copies[former.BuildId] = SimDisk.CopyOf(former);
        node.LoadAtBootOutcome = random.Next(8) == 0 ? LoadOutcome.Refuse : LoadOutcome.Accept;
    }

    // A world with the default parameters draws them too, so that everything else in it stays the same.
    private static Policy DrawPolicy(int seed, Random random, Random more)
    {
        var drawn = Timing.Policy with
        {
            Rollback = Any<Rollback>(random),
            Persist = Any<Persist>(random),
            Probation = random.Next(4) == 0 ? TimeSpan.Zero : Timing.Policy.Probation,
            Pause = random.Next(3) == 0 ? random.Seconds(1, 40) : TimeSpan.Zero,
            Drain = random.Next(2) == 0 ? DrainMode.Standby : Any<DrainMode>(random),
            Reboot = more.Next(3) == 0 ? KernelReboot.Yes : KernelReboot.No,
        };
        return HasDefaults(seed) ? Parameters.Defaults : drawn with
        {
            Hook = seed % 3 == 0 ? SimHook.Path : null,
            HealthCheck = seed % 4 == 1 ? "/usr/local/bin/healthy" : null,
        };
    }

    private static void DrawNodes(World world, Random random)
    {
        var outcomes = Enum.GetValues<LoadOutcome>();
        var skewed = random.Next(3) == 0;
        foreach (var node in world.Nodes)
        {
            node.NextLoad = random.Next(3) == 0 ? outcomes[random.Next(outcomes.Length)] : LoadOutcome.Accept;
            // Without a probation, nothing prevents such a patch from crashing its node again and again. That is what
            // the parameter means.
            if (node.NextLoad == LoadOutcome.PanicLate && world.Options.Policy.Probation == TimeSpan.Zero)
                node.NextLoad = LoadOutcome.PanicSoon;
            if (random.Next(4) == 0)
                node.Disk.Installed = SimDisk.Packaged(1);
            node.InstallFails = random.Next(10) == 0;
            node.Disk.Boot.FailsAt = random.Next(10) == 0 ? (BootStep)random.Next(4) : null;
            if (random.Next(10) == 0)
                node.Disk.Boot.Modules.Add(SimDisk.Patch(random.Next(2) * 2));
            if (skewed)
                node.ClockError = TimeSpan.FromSeconds(random.Next(-5000, 5000));
        }

        if (world.Nodes.Exists(node => node.Disk.Installed?.Package is not null))
            world.Policy = world.Policy with { Patch = "package" };
    }

    // An administrator has installed a newer kernel. It may not start, and there may be no patch for it.
    private static void DrawNewKernel(World world, Random random)
    {
        if (world.Policy.Reboot == KernelReboot.No || random.Next(3) == 0)
            return;
        var hasPatch = random.Next(3) != 0;
        foreach (var node in world.Nodes)
        {
            node.Disk.Boot.DefaultKernel = SimKernel.NewerRelease;
            node.Disk.Boot.CanTryOnce = random.Next(3) != 0;
            node.Disk.InstalledForNewer = hasPatch ? node.Disk.InstalledForNewer : null;
            if (hasPatch && node.Disk.Installed?.Package is not null)
                node.Disk.InstalledForNewer = SimDisk.Packaged(1, SimKernel.NewerRelease);
            node.NewerKernelPanics = random.Next(8) == 0;
        }
    }

    private static T Any<T>(Random random)
        where T : struct, Enum => Enum.GetValues<T>()[random.Next(Enum.GetValues<T>().Length)];
}
