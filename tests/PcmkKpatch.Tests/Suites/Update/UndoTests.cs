using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>"pcmk-kpatch update --undo".</summary>
public sealed partial class UndoTests
{
    private static readonly InstalledPackage s_newApp = SimPackages.Package("app", "2");
    private static readonly InstalledPackage s_oldApp = SimPackages.Package("app", "1");
    private static readonly TimeSpan s_long = TimeSpan.FromHours(1);

    [Test]
    public void after_a_failed_trial_the_parked_node_goes_back_and_the_cluster_is_whole(
        [Values(2, 3)] int nodes, [Values(Harm.Die, Harm.Warn, Harm.Crash)] Harm harm)
    {
        var story = new Story(new WorldOptions { Nodes = nodes, Policy = Parameters.Defaults });
        var failed = FailTrial(story.World, harm);
        var boots = story.World.Nodes
            .ConvertAll(node => node.BootCount + (node.Packages.Installed.Contains(s_newApp) ? 1 : 0));
        Assert.That(failed.Runtime.RequiredAction, Does.EndWith(": pcmk-kpatch update --undo"));

        story.World.Admin.Updates.Undo();

        ExpectAllBack(story);
        Assert.That(story.World.Nodes.Select(node => node.BootCount), Is.EqualTo(boots));
        Assert.That((failed.Disk.History[0].Work.IsUndo, failed.Disk.History[1].Verdict),
            Is.EqualTo((true, Verdict.Unhealthy)));
        Assert.That(failed.Disk.Quarantined, Has.Count.EqualTo(harm == Harm.Crash ? 1 : 0));
    }

    [Test]
    public void it_also_ends_the_halt_after_a_replica_has_not_started_with_the_update([Values(2, 3)] int nodes)
    {
        var story = UpdateTests.Requested(new() { Nodes = nodes, Policy = Parameters.Defaults });
        BreakDatabase(story.World, Harm.NoStart);
        story.Until(() => story.Token.State == TokenState.Halted, "it halts", s_long).UntilEnded();
        Assert.That(Adviser.Advise(SimStatus.Read(story.World, story.A)!).WhatToDo, Does.EndWith("--undo"));

        story.World.Admin.Updates.Undo();

        ExpectAllBack(story);
    }

    [Test]
    public void the_parked_node_takes_its_former_patch_and_asks_no_repository_for_a_newer_one()
    {
        var story = new Story(Timing.Policy with { Patch = "package" }).UntilAllPatched();
        var failed = FailTrial(story.World);
        failed.Disk.Installed = SimDisk.Packaged(2);

        story.World.Admin.Updates.Undo();

        story.Until(() => failed.Disk.Last is { Work.IsUndo: true }, "its undo has ended", s_long);
        Assert.That((failed.Disk.Last!.Verdict, failed.Kernel.View().InForce),
            Is.EqualTo((Verdict.Patched, SimDisk.Patch(1).Name)));
    }

    [Test]
    public void it_never_starts_by_itself()
    {
        var story = new Story();
        var failed = FailTrial(story.World);

        story.World.Run(s_long);

        Assert.That((story.Token.State, failed.Packages.Installed.Contains(s_newApp)),
            Is.EqualTo((TokenState.Parked, true)));
    }

    [Test]
    public void the_next_rollout_is_not_halted_again()
    {
        var story = new Story();
        FailTrial(story.World);
        story.World.Admin.Updates.Undo();
        ExpectAllBack(story);

        story.World.Nodes.ForEach(node => node.Disk.Installed = SimDisk.Patch(1));

        story.UntilAllPatched();
    }

    [Test]
    public void a_finished_update_is_taken_back_one_node_at_a_time_with_the_former_patch([Values(2, 3)] int nodes)
    {
        var story = new Story(new WorldOptions { Nodes = nodes }).UntilAllPatched();
        story.World.Nodes.ForEach(node => node.Packages.OfferedPatch = SimDisk.Packaged(1, SimKernel.NewerRelease));
        story.World.Admin.Updates.Place();
        story.UntilEnded();
        Assert.That(LastUpdates(story), Has.None.Null);

        story.World.Admin.Updates.Undo();

        ExpectAllBack(story);
        Assert.That(story.World.Nodes.Select(node => node.Kernel.View().InForce),
            Is.All.EqualTo(SimDisk.Patch(1).Name));
        Assert.That(story.World.Nodes.Count(node => node.Disk.Last!.Trial is { IsTried: true }), Is.Positive);
        Assert.That(LastUpdates(story), Is.All.Null);
    }

    [Test]
    public void a_second_undo_drains_nobody()
    {
        var story = UpdateTests.Requested().UntilEnded();
        story.World.Admin.Updates.Undo();
        ExpectAllBack(story);

        story.World.Admin.Updates.Undo();

        ExpectAllBack(story);
        Assert.That(story.World.Nodes.Select(node => node.BootCount), Is.All.EqualTo(3));
    }

    [Test]
    public void only_the_named_package_goes_back_and_each_node_keeps_its_kernel()
    {
        var story = new Story();
        var failed = FailTrial(story.World);
        var kernels = story.World.Nodes.ConvertAll(node => node.Kernel.Running);

        story.World.Admin.Updates.Undo("app");

        story.Until(() => story.World.Admin.Updates.Request is null, "it ends").UntilEnded();
        Assert.That(failed.Packages.Installed, Does.Contain(s_oldApp).And.Contain(SimPackages.Package("lib", "2")));
        Assert.That(story.World.Nodes.Select(node => node.Kernel.Running), Is.EqualTo(kernels));
    }

    [Test]
    public void a_node_whose_scriptlet_has_failed_goes_back_and_keeps_the_record_of_that()
    {
        var story = UpdateTests.Requested();
        story.A.Packages.NextOutcome = TransactionOutcome.PostFails;
        story.UntilEnded().A.Packages.NextOutcome = TransactionOutcome.Complete;

        story.World.Admin.Updates.Undo();

        ExpectAllBack(story);
        Assert.That(story.A.Disk.History[^1].Verdict, Is.EqualTo(Verdict.UpdateFailed));
    }

    [Test]
    public void it_ends_the_halt_and_the_failed_node_comes_first_whatever_the_order()
    {
        var story = UpdateTests.Requested(new() { Policy = Timing.Policy with { Order = "nodea,nodeb,nodec" } });
        var (world, last) = (story.World, story.World.Nodes[^1]);
        story.UntilPhase(last, Phase.Soak);
        last.Kernel.Warn();
        story.UntilEnded().World.Admin.ReturnToService(last);
        Assert.That(story.UntilEnded().Token.State, Is.EqualTo(TokenState.Halted));

        world.Admin.Updates.Undo();

        ExpectAllBack(story);
        Assert.That(world.Nodes.MinBy(node => node.Disk.Last!.Ended), Is.SameAs(last));
    }

    [Test]
    public void a_patch_that_is_new_to_the_node_has_its_trial_before_the_undo_loads_it()
    {
        var story = UpdateTests.Requested(new() { Policy = Parameters.Defaults with { Order = "nodea,nodeb,nodec" } });
        var world = story.World;
        story.UntilPhase(story.A, Phase.Soak).A.Kernel.Warn();
        story.UntilEnded().World.Admin.ReturnToService(story.A);
        story.UntilEnded().World.Admin.Hold(story.A);
        world.Nodes.ForEach(node => node.Disk.Installed = SimDisk.Patch(1));
        world.Admin.Updates.Undo();
        story.Until(() => story.B.Disk.Journal?.Phase == Phase.Soak, "nodeb has the patch", s_long);

        world.Admin.ClearHold(story.A);

        ExpectAllBack(story);
        Assert.That(story.A.Disk.Last!.Trial?.Subject.Patch, Is.EqualTo(SimDisk.Patch(1).Name));
    }

    [Test]
    public void a_halt_of_the_undo_itself_stays()
    {
        var story = UpdateTests.Requested().UntilEnded();
        story.World.Nodes.ForEach(node => node.Packages.NextOutcome = TransactionOutcome.FailsAtOnce);

        story.World.Admin.Updates.Undo();

        story.UntilEnded().World.Run(s_long);
        Assert.That(story.Token.State, Is.EqualTo(TokenState.Halted));
        Assert.That(story.World.Nodes.Sum(node => node.Disk.History.Count(run => run.Work.IsUndo)), Is.EqualTo(1));
    }

    [Test]
    public void a_node_that_fails_after_its_undo_is_not_told_to_undo_again()
    {
        var story = new Story();
        var failed = FailTrial(story.World);
        story.World.Admin.Updates.Undo();

        story.UntilPhase(failed, Phase.Soak);
        failed.Kernel.Warn();

        story.UntilEnded().World.Run(s_long);
        Assert.That((story.Token.State, failed.BootCount), Is.EqualTo((TokenState.Parked, 3)));
        Assert.That(failed.Runtime.RequiredAction, Does.EndWith("systemctl reboot").And.Not.Contain("--undo"));
    }

    [Test]
    public void if_a_former_version_cannot_be_had_nothing_changes()
    {
        var story = new Story();
        var failed = FailTrial(story.World);
        failed.Packages.Obstacle = "no repository has app-1";

        story.World.Admin.Updates.Undo();

        story.Until(() => story.World.Admin.Updates.Request!.IsRefused, "it is refused").World.Run(s_long);
        Assert.That((story.Token.State, failed.BootCount), Is.EqualTo((TokenState.Parked, 2)));
    }

    [Test]
    public void the_parked_node_stays_while_another_one_is_down_or_its_test_fails()
    {
        var story = new Story();
        var failed = FailTrial(story.World);
        var other = story.World.Nodes.Find(node => node != failed)!;
        story.World.Admin.Updates.Undo();
        story.Until(() => failed.Packages.List.Length > 0, "it has its packages");

        failed.Packages.Obstacle = "the disk is full";
        story.UntilReported(failed, NodeState.NoUndo);
        story.World.Admin.MaintenanceOn(other);
        failed.Packages.Obstacle = null;
        story.UntilReported(failed, Catalogue.ClusterNodeMaintenance.Id);

        Assert.That((failed.BootCount, story.InOurStandby(failed)), Is.EqualTo((2, true)));
        var undo = story.World.Admin.Updates.Request;
        story.World.Admin.UndoConfiguration();
        story.World.Admin.Configure("keeps the request", configuration => configuration with { Update = undo });
        ExpectAllBack(story);
    }

    [Test]
    public void the_parked_node_stays_if_you_withdraw_it_at_the_last_moment()
    {
        var story = new Story();
        var failed = FailTrial(story.World);
        story.World.Admin.Updates.Undo();

        story.World.Faults = new Once(
            (world, call) => call.Port == "Updates.Swap" && world.Admin.Updates.Request is { IsAgreed: true }
                && call.Node == failed,
            (world, _) =>
            {
                world.Admin.Updates.Cancel();
                return Fault.None;
            });

        story.World.Run(s_long);
        Assert.That((story.Token.State, failed.BootCount, failed.Packages.Installed.Contains(s_newApp)),
            Is.EqualTo((TokenState.Parked, 2, true)));
    }

    [Test]
    public void the_parked_node_does_not_leave_while_its_token_is_gone()
    {
        var story = new Story();
        var failed = FailTrial(story.World);
        story.World.Admin.Updates.Undo();
        Phase? afterStep = null;

        var edit = new Once((_, call) => call.Port == "Token.Swap" && call.Node == failed, (world, _) =>
        {
            world.Admin.EditToken(null);
            world.After(TimeSpan.Zero, () => afterStep = failed.Disk.Journal!.Phase);
            return Fault.None;
        });
        story.World.Faults = edit;

        story.Until(() => edit.Happened, "the token is deleted");
        Assert.That(afterStep, Is.EqualTo(Phase.Parked));
        ExpectAllBack(story);
    }

    [Test]
    public void a_power_cut_in_its_transaction_is_repaired()
    {
        var story = new Story();
        var failed = FailTrial(story.World);
        story.World.Admin.Updates.Undo();

        story.Until(() => failed.Packages.IsHalfUpdated && failed.Packages.Installed.Contains(s_oldApp), "dnf runs");
        failed.PowerOff("a power cut");

        ExpectAllBack(story);
    }

    [Test]
    public void an_approved_file_that_you_take_back_is_not_followed_again()
    {
        var story = new Story(ApprovedTests.Options);
        story.World.Nodes.ForEach(node => node.Disk.Installed = null);
        ApprovedTests.Give(story, ApprovedTests.File(story, patch: null, app: "2"));
        BreakDatabase(story.World, Harm.Die);
        story.Until(() => story.Token.State == TokenState.Parked, "a node is parked").UntilEnded();

        story.World.Admin.Updates.Undo();

        ExpectAllBack(story);
        story.World.Run(s_long);
        Assert.That(story.World.Nodes.Select(node => node.Packages.Installed), Has.None.Contain(s_newApp));
    }

    [Test]
    public void the_live_patch_of_an_update_goes_too_if_the_kernel_stays(
        [Values] bool hadPatch, [Values] bool failsOnce)
    {
        var story = new Story(new WorldOptions { Nodes = 2 });
        foreach (var node in story.World.Nodes)
        {
            node.Disk.Installed = hadPatch ? SimDisk.Patch(1) : null;
            node.Packages.Installed.UnionWith(hadPatch ? [SimPackages.PackageOf(SimDisk.Patch(1))] : []);
            node.Packages.OfferedPatch = SimDisk.Packaged(2);
        }

        story.UntilAllPatched().World.Admin.Updates.Place(SimKernel.Release);
        story.UntilEnded().World.Admin.Updates.Undo();
        story.World.Faults = new Once(
            (_, call) => failsOnce && call is { Port: "Boot.RemoveBuilds", Node.Disk.Journal.Phase: Phase.Update },
            (_, _) => Fault.FailBefore);

        ExpectAllBack(story);
        story.World.Nodes.ForEach(node => node.Reboot());
        story.World.Run(TimeSpan.FromMinutes(5));
        Assert.That(story.World.Nodes.Select(node => node.Kernel.View().InForce),
            Is.All.EqualTo(hadPatch ? SimDisk.Patch(1).Name : "none"));
    }

    /// <summary>Plays an update, and requests its undo.</summary>
    internal static void Request(SimAdmin admin, bool hasFailed)
    {
        if (hasFailed)
        {
            FailTrial(admin.World);
        }
        else
        {
            admin.Updates.OfferNewKernel();
            admin.Updates.Place();
            Simulation.Laws.Ending.Require(admin.World);
        }

        admin.Updates.Undo();
    }

    internal static void ExpectOldVersions(World world)
    {
        Assert.That(world.Nodes.Select(node => node.Packages.Installed), Has.All.Contain(s_oldApp));
        Assert.That(world.Nodes.Select(node => node.Packages.Installed), Has.None.Contain(s_newApp));
        Assert.That(world.Nodes.Select(node => (node.Kernel.Running, node.Disk.Boot.NextKernel)),
            Is.All.EqualTo((SimKernel.Release, SimKernel.Release)), world.Trace.ToString);
    }

    // Plays an update that harms the database, until its node is parked and empty. Returns that node.
    private static SimNode FailTrial(World world, Harm harm = Harm.Die)
    {
        world.Admin.Updates.OfferNewKernel();
        world.Admin.Updates.Place();
        BreakDatabase(world, harm);
        Assert.That(world.RunUntil(() => world.Cluster.TokenNow.State == TokenState.Parked, s_long), Is.True,
            world.Cluster.TokenNow.Text);
        Simulation.Laws.Ending.Require(world);
        return world[world.Cluster.TokenNow.Node];
    }

    private static void BreakDatabase(World world, Harm harm) =>
        new BadChange(world, node => node.Packages.Installed.Contains(s_newApp), "db", harm, world.Policy.Soak / 2)
            .Begin();

    private static IEnumerable<DateTimeOffset?> LastUpdates(Story story) =>
        new SimPorts(story.World, story.A) { IsReliable = true }.All.Trials.ReadHistories()
            .Select(history => history.LastUpdate);

    private static void ExpectAllBack(Story story)
    {
        var world = story.World;
        Assert.That(world.RunUntil(() => world.Admin.Updates.Request is null, s_long), Is.True,
            () => string.Join('\n', world.Nodes.Select(node => node.Worker.LastMessage)));
        story.UntilEnded();
        ExpectOldVersions(world);
        Assert.That((story.Token.State, world.Nodes.Exists(story.InOurStandby)), Is.EqualTo((TokenState.Free, false)));
        Assert.That(world.Nodes.Exists(node => node.Carries("db")), Is.True);
    }
}
