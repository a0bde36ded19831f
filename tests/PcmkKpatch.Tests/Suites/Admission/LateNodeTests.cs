using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>The nodes get a patch at different times.</summary>
public sealed class LateNodeTests
{
    private static readonly TimeSpan s_minute = TimeSpan.FromMinutes(1);

    [Test]
    public void the_rollout_names_the_late_nodes_and_starts_when_the_last_one_has_the_patch()
    {
        var story = ArrivingOnA();
        Assert.That(story.A.StateAttribute, Does.StartWith("waiting fleet.patch-awaited:").And.Contain("nodeb, nodec"));

        Deliver(story, story.B);
        story.World.Run(10 * s_minute);
        foreach (var node in (SimNode[])[story.A, story.B])
            Assert.That(node.StateAttribute, Does.Contain("nodec").And.Not.Contain("nodeb"));
        Assert.That(story.World.Nodes.Select(node => node.Disk.Last), Has.All.Null);
        Assert.That(story.A.Worker.Notices, Is.Empty, "this is normal");

        Deliver(story, story.World.Nodes[2]);
        story.UntilAllPatched();
    }

    [Test]
    public void the_configured_order_holds_although_the_first_node_is_late()
    {
        var story = WithoutPatches();
        Deliver(story, story.B);
        Deliver(story, story.World.Nodes[2]);
        story.World.Run(10 * s_minute);
        Deliver(story, story.A);

        story.Until(() => story.Token.State == TokenState.Held, "a node begins");

        Assert.That(story.Token.Node, Is.EqualTo(story.A.Name));
    }

    [Test]
    public void after_half_an_hour_all_nodes_that_have_the_patch_are_patched()
    {
        var story = ArrivingOnA();
        story.World.Run(24 * s_minute);
        Deliver(story, story.B);
        story.World.Run(4 * s_minute);
        Assert.That(story.A.Disk.Last, Is.Null);

        story.UntilAllPatched();

        Assert.That(story.B.Disk.Last?.Verdict, Is.EqualTo(Verdict.Patched), "it does not wait another half hour");
    }

    [TestCase(true)]
    [TestCase(false)]
    public void a_restart_neither_ends_nor_prolongs_the_wait(bool reboots)
    {
        var story = ArrivingOnA();
        story.World.Run(15 * s_minute);
        if (reboots)
            story.A.Reboot();
        else
            story.A.Worker.Die();
        story.World.Run(13 * s_minute);
        Assert.That(story.A.Disk.Last, Is.Null);

        story.UntilAllPatched();
    }

    [Test]
    public void the_time_under_a_hold_counts()
    {
        var story = WithoutPatches();
        story.World.Admin.Hold(null);
        Deliver(story, story.A);
        story.World.Run(31 * s_minute);

        story.World.Admin.ClearHold(null);

        story.UntilAllPatched();
    }

    [Test]
    public void a_held_node_is_not_waited_for()
    {
        var story = ArrivingOnA(nodes: 2);

        story.World.Admin.Hold(story.B);

        story.UntilAllPatched();
    }

    [Test]
    public void a_node_in_standby_is_not_waited_for()
    {
        var story = ArrivingOnA();
        Deliver(story, story.B);

        story.World.Admin.StandbyOn(story.World.Nodes[2]);

        story.UntilAllPatched();
    }

    [Test]
    public void a_node_that_the_agent_avoids_is_not_waited_for()
    {
        var story = ArrivingOnA(nodes: 2);

        story.World.Admin.Pin(SimResources.Agent, story.A);

        story.UntilAllPatched();
    }

    [Test]
    public void a_node_with_another_kernel_is_not_waited_for()
    {
        var story = WithoutPatches(nodes: 2);
        story.B.Disk.InstalledForNewer = null;
        story.B.Disk.Boot.DefaultKernel = SimKernel.NewerRelease;
        story.B.Reboot();
        story.World.Run(s_minute);

        Deliver(story, story.A);

        story.UntilAllPatched();
    }

    [Test]
    public void a_node_with_a_newer_patch_is_not_waited_for()
    {
        var story = WithoutPatches(nodes: 2);
        story.B.Disk.Installed = SimDisk.Patch(2);
        story.UntilAllPatched();

        Deliver(story, story.A);

        story.UntilAllPatched();
    }

    [Test]
    public void a_run_by_hand_does_not_wait_and_neither_does_its_next_attempt()
    {
        var story = ArrivingOnA();
        story.A.NextLoad = LoadOutcome.Refuse;
        story.A.Agent.StartByHand();
        story.UntilFirstRunEnded().ExpectEnd(Verdict.LoadRefused, TokenState.Halted);

        story.A.NextLoad = LoadOutcome.Accept;
        story.World.Admin.Resume();

        story.UntilAllPatched();
    }

    [Test]
    public void a_rehearsal_does_not_wait()
    {
        var story = ArrivingOnA();

        story.World.Admin.Rehearse();

        story.Until(() => story.World.Nodes.TrueForAll(node => node.Disk.Rehearsed.Count == 1), "all went through it");
    }

    [Test]
    public void a_clock_that_is_set_back_does_not_prolong_the_wait()
    {
        var story = ArrivingOnA();

        story.A.ClockError = TimeSpan.FromDays(-1);

        story.UntilAllPatched();
    }

    private static Story WithoutPatches(int nodes = 3)
    {
        var story = new Story(new WorldOptions { Nodes = nodes });
        story.World.Nodes.ForEach(node => node.Disk.Installed = null);
        story.World.Run(s_minute);
        return story;
    }

    private static Story ArrivingOnA(int nodes = 3)
    {
        var story = WithoutPatches(nodes);
        Deliver(story, story.A);
        story.World.Run(s_minute);
        return story;
    }

    private static void Deliver(Story story, SimNode node) =>
        (node.Disk.Installed, node.Disk.Arrival) = (SimDisk.Patch(1), story.World.MomentOn(node).Wall);
}
