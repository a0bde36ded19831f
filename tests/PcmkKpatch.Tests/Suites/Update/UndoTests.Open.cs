using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>The way back is open when you need it, and leads each node to what it had.</summary>
public sealed partial class UndoTests
{
    [Test]
    public void a_node_that_has_caught_up_in_the_bad_update_takes_no_other_one_back_with_it()
    {
        var story = new Story(new WorldOptions { Policy = Timing.Policy with { Order = "nodec,nodea,nodeb" } });
        var (updates, late) = (story.World.Admin.Updates, story.World.Nodes[2]);
        updates.OfferNewKernel();
        updates.LeftOut.Add(late);
        updates.Place();
        story.Until(() => updates.Request is null, "the good update has ended", s_long).UntilEnded();
        story.World.Nodes.ForEach(node => node.Packages.Offered["app"] = "3");
        updates.Place();
        story.UntilPhase(late, Phase.Soak);
        late.Kernel.Warn();
        story.UntilEnded();

        updates.Undo();

        story.Until(() => updates.Request is null, "the undo has ended", s_long).UntilEnded();
        Assert.That((late.Packages.Installed.Contains(s_oldApp), late.Kernel.Running),
            Is.EqualTo((true, SimKernel.Release)));
        Assert.That(
            story.World.Nodes.Take(2).Select(node => (node.BootCount, node.Packages.Installed.Contains(s_newApp))),
            Is.All.EqualTo((2, true)));
    }

    [Test]
    public void it_only_waits_for_the_window_while_all_services_run([Values] bool isDown)
    {
        var story = UpdateTests.Requested(new() { Nodes = 2 }).UntilEnded();
        var world = story.World;
        var later = world.MomentOn(story.A).Wall.AddDays(2).DayOfWeek;
        world.Admin.ChangeParameters(world.Policy with { Window = $"{later} 02:00-06:00" });
        if (isDown)
        {
            BreakDatabase(world, Harm.NoStart);
            world.Nodes.ForEach(node => node.Running.Remove("db"));
            world.Cluster.Changed(story.A.Partition!);
        }

        world.Run(TimeSpan.FromMinutes(2));
        world.Admin.Updates.Undo();

        world.Run(s_long);
        Assert.That(world.Nodes.Exists(node => node.Packages.Installed.Contains(s_oldApp)), Is.EqualTo(isDown),
            story.A.Worker.LastMessage);
        Assert.That(world.Nodes.Exists(node => node.Carries("db")), Is.True);
    }

    [TestCase(5, true)]
    [TestCase(3, false)]
    public void it_needs_no_node_that_is_down_if_the_others_keep_quorum(int nodes, bool goesBack)
    {
        var story = UpdateTests.Requested(new() { Nodes = nodes }).UntilEnded();
        var (world, down) = (story.World, story.World.Nodes[^1]);
        down.StaysDown = true;
        down.PowerOff("its board is broken");
        world.Run(TimeSpan.FromMinutes(5));

        world.Admin.Updates.LeftOut.Add(down);
        world.Admin.Updates.Undo();

        world.Run(s_long);
        Assert.That(world.Nodes.SkipLast(1).Select(node => node.Packages.Installed.Contains(s_oldApp)),
            Is.All.EqualTo(goesBack), story.A.Worker.LastMessage);
    }
}
