using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;
using PcmkKpatch.Tests.Simulation.Laws;

namespace PcmkKpatch.Tests.Suites;

/// <summary>The cluster remembers its updates, and what has turned out to be bad.</summary>
public sealed class MemoryTests
{
    private static readonly InstalledPackage s_newApp = SimPackages.Package("app", "2");
    private static readonly TimeSpan s_long = TimeSpan.FromHours(1);

    [Test]
    public void a_node_that_was_left_out_is_behind_until_it_catches_up_alone()
    {
        var story = UpdatedWithoutLast();
        var (world, late) = (story.World, story.World.Nodes[^1]);
        Assert.That(Read(story).Behind, Is.EqualTo([late.Name]));
        Assert.That(NoticesOf(world, Event.NodesBehind).Single().Why, Does.Contain(late.Name));
        world.Nodes.ForEach(node => node.Packages.Offered["app"] = "3");

        Follow(story, UpdateKind.CatchUp);

        Assert.That(world.Nodes.Select(node => (node.BootCount, node.Packages.Installed.Contains(s_newApp))),
            Is.All.EqualTo((2, true)));
        Assert.That((Read(story).Behind.Count, Adviser.Advise(Read(story)).WhatToDo), Is.EqualTo((0, (string?)null)));
    }

    [Test]
    public void an_update_of_something_else_does_not_hide_that_a_node_is_behind()
    {
        var story = UpdatedWithoutLast();
        var world = story.World;
        world.Nodes.ForEach(node => node.Packages.Offered["lib"] = "3");
        world.Nodes[^1].Packages.Excluded.Add("app");

        world.Admin.Updates.Place();

        UntilDone(story).World.Nodes[^1].Packages.Excluded.Clear();
        Assert.That(Read(story).Behind, Is.EqualTo([world.Nodes[^1].Name]));
    }

    [Test]
    public void a_request_that_has_ended_does_not_run_again_after_a_restore([Values] bool isFinished)
    {
        var story = UpdateTests.Requested();
        var world = story.World;
        world.Admin.Hold(null);
        story.Until(() => world.Admin.Updates.Request!.IsAgreed, "all are ready");
        var backup = story.A.Partition!.Cib.Configuration;
        if (!isFinished)
            world.Admin.Updates.Cancel();
        world.Admin.ClearHold(null);
        UntilDone(story);
        if (isFinished)
        {
            world.Admin.Updates.Undo();
            UntilDone(story);
        }

        var boots = world.Nodes.ConvertAll(node => node.BootCount);

        world.Admin.Push(backup with { Holds = backup.Holds.Clear() });

        world.Run(s_long);
        Assert.That(world.Nodes.Select(node => node.BootCount), Is.EqualTo(boots));
        Assert.That((world.Admin.Updates.Request, Read(story).Log.Entries.Count),
            Is.EqualTo(((UpdateRequest?)null, isFinished ? 2 : 1)));
    }

    [Test]
    public void a_version_that_was_taken_back_is_skipped_and_a_newer_one_is_not()
    {
        var story = UntilDone(UpdateTests.Requested());
        var world = story.World;
        world.Admin.Updates.Undo();
        Assert.That(Read(UntilDone(story)).Behind, Is.Empty);
        world.Nodes.ForEach(node => node.Packages.Offered["lib"] = "3");

        world.Admin.Updates.Place(SimKernel.Release);

        UntilDone(story);
        Assert.That(world.Nodes.Select(node => node.Packages.Installed),
            Has.None.Contain(s_newApp).And.All.Contain(SimPackages.Package("lib", "3")));
        Assert.That(Read(story).Log.TakenBack.Select(bad => bad.Name), Is.EquivalentTo(["app", "kernel"]));
    }

    [Test]
    public void what_a_node_has_only_caught_up_with_is_not_bad()
    {
        var story = UpdatedWithoutLast();
        var world = story.World;
        world.Nodes.ForEach(node => node.Packages.Offered["lib"] = "3");
        world.Admin.Updates.Place();
        UntilDone(story);

        world.Admin.Updates.Undo();

        var seen = Read(UntilDone(story));
        Assert.That(seen.Log.TakenBack, Is.EqualTo([SimPackages.Package("lib", "3")]));
        Assert.That(seen.Behind, Is.EqualTo([world.Nodes[^1].Name]));
    }

    [Test]
    public void a_node_that_has_missed_an_undo_is_told_to_repeat_it()
    {
        var story = UntilDone(UpdateTests.Requested());
        story.World.Admin.Updates.LeftOut.Add(story.B);
        story.World.Admin.Updates.Undo();
        UntilDone(story);

        Follow(story, UpdateKind.Undo);

        UndoTests.ExpectOldVersions(story.World);
    }

    [Test]
    public void a_kernel_that_was_taken_back_is_not_booted_again()
    {
        var story = UntilDone(UpdateTests.Requested(Story.Rebooting));
        story.World.Admin.Updates.Undo();
        UntilDone(story);

        story.World.Nodes.ForEach(node => node.Disk.Boot.SetDefault(SimKernel.NewerRelease));

        story.World.Run(s_long);
        Assert.That(story.World.Nodes.Select(node => (node.Kernel.Running, node.Runtime.Action?.IssueId)),
            Is.All.EqualTo((SimKernel.Release, "change.taken-back")));
    }

    [Test]
    public void a_service_that_keeps_failing_after_the_update_is_answered_with_the_undo([Values(2, 3)] int nodes)
    {
        var story = UntilDone(UpdateTests.Requested(new() { Nodes = nodes }));
        var world = story.World;
        world.Run(s_long);
        Strike(world);
        Assert.That(Adviser.Advise(Read(story)).WhatToDo, Is.Null);

        Strike(world);

        world.Run(s_long);
        Assert.That(world.Nodes.Select(node => node.Packages.Installed), Has.All.Contain(s_newApp));
        Follow(story, UpdateKind.Undo);
        UndoTests.ExpectOldVersions(world);
    }

    [Test]
    public void a_failure_two_days_later_does_not_count_against_the_update()
    {
        var story = UntilDone(UpdateTests.Requested(new() { Nodes = 2 }));
        story.World.Nodes.ForEach(node => node.ClockError = TimeSpan.FromDays(2));

        Strike(story.World);
        Strike(story.World);

        Assert.That(Adviser.Advise(Read(story)).WhatToDo, Is.Null);
    }

    [Test]
    public void a_quarantine_reaches_the_boot_of_the_other_nodes_within_a_monitor()
    {
        var story = new Story().UntilAllPatched();
        var (world, patch) = (story.World, story.B.Disk.Installed!);
        world.Run(TimeSpan.FromMinutes(1));

        world.Cluster.Publish(story.A, new Quarantine(story.A.Name, "boot", patch.Name, patch.BuildId, default));

        world.Run(Timing.Monitor + TimeSpan.FromSeconds(1));
        Assert.That(story.B.Disk.Boot.HasQuarantined, Is.True);
    }

    private static void Strike(World world)
    {
        world.Cluster.Resources.Kill(world.Nodes.Find(node => node.Carries("db"))!, "db");
        world.Run(TimeSpan.FromMinutes(1));
    }

    private static Story UpdatedWithoutLast()
    {
        var story = new Story();
        story.World.Admin.Updates.OfferNewKernel();
        story.World.Admin.Updates.LeftOut.Add(story.World.Nodes[^1]);
        story.World.Admin.Updates.Place();
        return UntilDone(story);
    }

    private static Story UntilDone(Story story) =>
        story.Until(() => story.World.Admin.Updates.Request is null, "the request has ended", s_long).UntilEnded();

    private static Situation Read(Story story) => SimStatus.Read(story.World, story.A)!;

    private static void Follow(Story story, UpdateKind advised)
    {
        Assert.That(Adviser.Advise(Read(story)).Steps.OfType<Step.Update>().Select(step => step.Kind),
            Is.EqualTo([advised]));
        _ = new SimFollower(story.World, Adviser.Advise).Follow(story.A);
        Assert.That(Ending.AllPatched(UntilDone(story).World), Is.True);
    }

    private static IEnumerable<Notice> NoticesOf(World world, Event which) =>
        world.Nodes.SelectMany(node => node.Worker.Notices).Where(notice => notice.Event == which);
}
