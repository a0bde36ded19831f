using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;
using PcmkKpatch.Tests.Simulation.Laws;

namespace PcmkKpatch.Tests.Suites;

/// <summary>The simulated world must behave like a real cluster.</summary>
public sealed class SimulatorTests
{
    // The law keeps the program from doing this. Here, a tool of the administrator does it.
    [Test]
    public void a_cib_that_is_changed_before_the_join_wins_by_its_epoch([Values] bool isChanged)
    {
        var story = new Story();
        var world = story.World;
        world.Nodes.ForEach(node => node.Disk.Installed = null);
        world.Admin.RequireTicket("vip");
        story.A.PowerOff("power cut");
        story.Until(() => story.A.CibBeforeJoin is not null, "it begins to join");

        if (isChanged)
            world.Cluster.WriteOn(story.A, cib => cib.SetQuarantine("key", Quarantine.Cleared));
        story.UntilEnded();

        Assert.That(world.Nodes.Exists(node => node.Running.ContainsKey("vip")), Is.EqualTo(!isChanged));
    }

    [Test]
    public void a_standby_stops_our_agent_too_and_moves_all_resources()
    {
        var world = Quiet();
        world.Admin.StandbyOn(world.Nodes[0]);
        world.Run(TimeSpan.FromSeconds(10));

        Assert.That(world.Nodes[0].Running, Is.Empty);
        Assert.That(world.Nodes[0].Wanted, Is.Null);
        Assert.That(world.Nodes.SelectMany(n => n.Running.Keys).Count(id => id is "vip" or "app"), Is.EqualTo(2));
        Assert.That(world.Nodes.SelectMany(n => n.Running.Values).Count(role => role == "Promoted"), Is.EqualTo(1));
    }

    [Test]
    public void a_lost_node_becomes_unclean_is_fenced_and_returns_with_a_new_boot_id()
    {
        var world = Quiet();
        var (here, lost) = (world.Nodes[0], world.Nodes[2]);
        lost.PowerOff("power cut");
        NodeView Seen() => world.Cluster.ViewOf(here).Node(lost.Name)!;

        Assert.That(Seen().Online, Is.True);
        world.Run(Timing.TokenTimeout);
        Assert.That(Seen().Unclean, Is.True);
        world.Run(Timing.Fencing);
        Assert.That(Seen() is { Online: false, Unclean: false, Pending: false }, Is.True);
        world.Run(TimeSpan.FromSeconds(30));
        Assert.That(Seen().Online, Is.True);
        Assert.That(lost.BootId, Is.EqualTo("nodec.boot2"));
    }

    // As in Golden/*/pending.crm_mon.xml: see determine_online_status_fencing() in Pacemaker's lib/pengine/unpack.c.
    [Test]
    public void a_node_on_which_only_corosync_runs_is_online_pending_and_in_standby()
    {
        var world = Quiet();
        world.Cluster.Membership.StopStack(world.Nodes[2], isCorosyncLeft: true);
        world.Run(TimeSpan.FromSeconds(10));

        var view = world.Cluster.ViewOf(world.Nodes[0]);
        Assert.That(view.Node("nodec") is { Online: true, Pending: true, Standby: true, Unclean: false }, Is.True);
        Assert.That(view.IsDcIdle, Is.True, "the DC does not wait for it");
    }

    [Test]
    public void a_lost_node_keeps_its_permanent_standby_and_loses_the_transient_one()
    {
        var world = Quiet();
        var node = world.Nodes[1];
        world.Admin.TransientStandbyOn(node);
        world.Admin.StandbyOn(node);
        node.PowerOff("power cut");
        world.Run(TimeSpan.FromSeconds(17.5));

        Assert.That(world.Cluster.CibOf(world.Nodes[0]).StandbyOf(node.Name), Is.EqualTo(new Standby(null, "on")));
    }

    [Test]
    public void in_a_partition_the_smaller_side_loses_quorum_and_the_side_without_the_dc_notices_last()
    {
        var world = Quiet();
        var (dc, other) = (world.Nodes[0], world.Nodes[1]);
        world.Cluster.Membership.Split([dc]);

        world.Run(Timing.TokenTimeout);
        Assert.That(world.Cluster.ViewOf(dc) is { QuorumByMembership: false, QuorumByCib: false }, Is.True);
        Assert.That(world.Cluster.ViewOf(other) is { QuorumByMembership: true, IsDcIdle: false }, Is.True);
        Assert.That(world.Cluster.ViewOf(other).Node(dc.Name)!.Online, Is.True, "its CIB is older than the split");

        world.Run(Timing.Election);
        Assert.That(world.Cluster.ViewOf(other).Node(dc.Name)!.Unclean, Is.True);
    }

    [Test]
    public void after_a_partition_the_cib_with_more_changes_wins()
    {
        var world = Quiet();
        world.Cluster.Membership.Split([world.Nodes[0]]);
        world.Cluster.SetPermanent(world.Nodes[0], world.Nodes[0], "on", Writer.Administrator);
        world.Cluster.SetPermanent(world.Nodes[1], world.Nodes[1], "on", Writer.Administrator);
        world.Cluster.SetPermanent(world.Nodes[1], world.Nodes[2], "on", Writer.Administrator);
        world.Cluster.Membership.Heal();

        Assert.That(
            world.Cluster.CibOf(world.Nodes[0]).Configuration.Standby.Keys,
            Is.EquivalentTo(new[] { "nodeb", "nodec" }));
    }

    [Test]
    public void an_outage_that_passes_its_limit_between_two_events_violates_the_law()
    {
        var policy = Parameters.Defaults with { Patch = Timing.Policy.Patch, Soak = TimeSpan.FromMinutes(5) };
        var story = new Story(new WorldOptions { Nodes = 2, Policy = policy });
        var world = story.OnlyPatch(story.A).UntilPhase(story.A, Phase.Soak).World;
        story.A.Worker.Die();
        story.B.StaysDown = true;
        story.B.PowerOff("it breaks down");
        story.Until(() => world.Cluster.Resources.OnlyStartsOn(story.A.Partition!, story.A).Any(), "it is needed");
        world.Run(TimeSpan.FromSeconds(15));

        var violation = Assert.Throws<LawViolatedException>(() => world.Run(TimeSpan.FromTicks(1)));
        Assert.That(violation.Law, Is.EqualTo(nameof(NoServiceDown)));
    }

    private static World Quiet()
    {
        var world = new World(new WorldOptions());
        world.Nodes.ForEach(n => n.Disk.Installed = null);
        world.Run(TimeSpan.FromSeconds(5));
        return world;
    }
}
