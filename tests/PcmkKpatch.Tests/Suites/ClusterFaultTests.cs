using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>Races, partitions and restored tokens.</summary>
public sealed class ClusterFaultTests
{
    [Test]
    public void of_two_nodes_only_one_takes_the_token()
    {
        var story = new Story();
        // While one node is about to write, the others get to the same point.
        story.When(call => call.Port == "Token.Swap", world => world.RunDuringCall(TimeSpan.FromSeconds(2)));

        story.Until(() => story.Token.State == TokenState.Held, "one has the token");
        story.World.Run(TimeSpan.FromSeconds(1));

        var beyond = story.World.Nodes.Where(n => n.Disk.Journal is { Phase: not Phase.Acquire }).ToList();
        Assert.That(beyond.Select(n => n.Name), Is.EqualTo(new[] { story.Token.Node }));
        story.UntilAllPatched("all are patched, one after the other");
    }

    [TestCase(2)]
    [TestCase(3)]
    public void nodes_with_one_fence_device_each_are_patched(int nodes)
    {
        var story = new Story(new WorldOptions { Nodes = nodes, FencePerNode = true });

        story.UntilAllPatched();
    }

    [TestCase(false, "cluster.member-offline")]
    [TestCase(true, "cluster.pending")]
    public void a_run_waits_while_another_node_is_not_in_the_cluster(bool isCorosyncLeft, string issue)
    {
        var story = new Story();
        story.World.Nodes[2].ClusterDisabled = true;
        story.World.Cluster.Membership.StopStack(story.World.Nodes[2], isCorosyncLeft);

        story.World.Run(TimeSpan.FromMinutes(10));
        Assert.That(story.Token.State, Is.EqualTo(TokenState.Free));
        Assert.That(story.A.Worker.LastMessage, Does.Contain(issue));

        story.World.Cluster.Membership.Join(story.World.Nodes[2]);
        story.UntilAllPatched();
    }

    // crm_mon shows such a node as joining. It never comes online by itself.
    [Test]
    public void a_drained_node_returns_if_pacemaker_is_stopped_on_another_node()
    {
        var story = Story.PatchingA();
        var other = story.World.Nodes[2];
        // Nothing runs there any more, so Pacemaker stops at once.
        story.InAdministratorsStandby(other);
        story.AtPhase(
            story.A, Phase.Drain, world => world.Cluster.Membership.StopStack(other, isCorosyncLeft: true));

        story.UntilFirstRunEnded();

        story.ExpectEnd(Verdict.Refused, TokenState.Free);
        Assert.That(story.A.Disk.Last!.Reason, Is.EqualTo($"{other} was lost while {story.A} was in standby"));
    }

    // pcs cluster node add noded --start
    [Test]
    public void a_node_that_is_added_to_the_cluster_does_not_end_the_drain()
    {
        var story = Story.PatchingA();
        story.UntilPhase(story.A, Phase.Drain);
        var added = new SimNode(story.World, "noded") { Disk = { Installed = null } };
        story.World.Nodes.Add(added);
        story.World.Cluster.Membership.Join(added);

        story.UntilFirstRunEnded();

        story.ExpectEnd(Verdict.Patched, TokenState.Free);
    }

    [Test]
    public void a_parked_node_creates_a_deleted_token_again()
    {
        var story = Story.PatchingA(LoadOutcome.Warn);
        story.Until(() => story.Token.State == TokenState.Parked, "it is parked");
        story.World.Admin.EditToken(null);
        Assert.That(story.Token.State, Is.Not.EqualTo(TokenState.Parked));

        story.Until(() => story.Token.State == TokenState.Parked, "it says so again");

        Assert.That(story.A.Disk.Journal?.Phase, Is.EqualTo(Phase.Parked));
    }

    [Test]
    public void a_node_in_its_run_blocks_others_even_if_the_token_was_freed()
    {
        var story = new Story();
        story.B.Disk.Installed = null;
        story.UntilPhase(story.A, Phase.Drain).Until(() => story.A.StateAttribute == "drain", "it has published so");
        story.A.Worker.Die();
        story.B.Disk.Installed = SimDisk.Patch(1);
        story.World.Admin.EditToken(Token.Free.Text);

        story.World.Run(TimeSpan.FromMinutes(1));

        Assert.That(story.Token.State, Is.EqualTo(TokenState.Free));
        Assert.That(story.B.Worker.LastMessage, Does.Contain("fleet.away").And.Contain("drain"));
        story.A.Worker.Start();
        story.UntilEnded();
    }

    [Test]
    public void no_side_of_a_partition_takes_the_token()
    {
        var story = new Story();
        story.World.Cluster.Membership.Split([story.A]);

        story.World.Run(TimeSpan.FromSeconds(5));

        Assert.That(
            story.World.Cluster.Partitions.Select(p => p.Cib.ParsedToken.State), Has.All.EqualTo(TokenState.Free));
        story.World.Cluster.Membership.Heal();
        story.UntilAllPatched();
    }

    [TestCase(2)]
    [TestCase(3)]
    public void a_partition_while_taking_the_token_is_noticed_before_the_drain(int nodes)
    {
        var story = new Story(new WorldOptions { Nodes = nodes });
        // When this node takes the token, its side has no DC, and its CIB still shows a complete cluster.
        story.When(
            call => call.Port == "Token.Swap" && call.Node != story.A,
            world => world.Cluster.Membership.Split([story.A]));
        story.A.Disk.Installed = null;

        story.Until(() => story.World.Cluster.Membership.IsSplit, "it splits");
        story.World.Run(TimeSpan.FromSeconds(4.5));

        Assert.That(story.World.Nodes.Where(story.InOurStandby), Is.Empty);
        Assert.That(
            story.World.Nodes.Select(n => n.Disk.Journal?.Phase),
            Has.All.Matches<Phase?>(p =>
                p is null or Phase.Acquire or Phase.Gate or Phase.Standby or Phase.Unstandby or Phase.Release));
        story.World.Cluster.Membership.Heal();
        story.UntilAllPatched();
    }

    // With two nodes, both sides have quorum. There, the other node is unclean.
    [TestCase(2)]
    [TestCase(3)]
    public void a_release_on_the_losing_side_of_a_partition_is_repeated(int nodes)
    {
        var story = new Story(new WorldOptions { Nodes = nodes });
        story.OnlyPatch(story.B);
        // The release only reaches the losing side, because the other side changes its CIB more often.
        story.When(call => call.Port == "Token.Swap" && call.Node.Disk.Journal?.Phase == Phase.Release, world =>
        {
            world.Cluster.Membership.Split([story.B]);
            world.After(TimeSpan.FromSeconds(1), () =>
            {
                world.Cluster.SetPermanent(story.A, story.A, "on", Writer.Administrator);
                world.Cluster.SetPermanent(story.A, story.A, null, Writer.Administrator);
            });
        });
        story.Until(() => story.World.Cluster.Membership.IsSplit, "it splits at the release");

        story.World.Run(TimeSpan.FromSeconds(3));
        Assert.That(story.B.Partition!.Cib.ParsedToken.State, Is.EqualTo(TokenState.Free));
        Assert.That(story.B.Disk.Journal?.Phase, Is.EqualTo(Phase.Release), "what it gave back may come back");

        story.World.Cluster.Membership.Heal();
        Assert.That(story.Token.State, Is.EqualTo(TokenState.Held), "it came back");
        story.UntilEnded();
        Assert.That(story.B.Disk.Last?.Verdict, Is.EqualTo(Verdict.Patched));
        Assert.That(story.Token.State, Is.EqualTo(TokenState.Free));
    }

    // The drain of the next node keeps the DC busy.
    [Test]
    public void a_run_ends_even_if_the_dc_is_busy_when_another_node_has_the_token()
    {
        var story = Story.PatchingA();
        var next = story.World.Nodes[2];
        story.When(
            call => call.Port == "Cluster.Read" && story.A.Disk.Journal is { TokenRelease: TokenRelease.Begun },
            world =>
            {
                world.Cluster.Resources.WillNotStop.Add("db");
                world.Cluster.Membership.StopStack(story.B);
                world.Admin.EditToken(Token.Held(next.Name, "run-c", next.BootId, world.MomentOn(next).Wall).Text);
            });
        story.Until(() => story.Token.IsHeldOn(next.Name), "the next node has the token");

        story.World.Run(TimeSpan.FromSeconds(1));

        Assert.That(story.A.Disk.Last?.Verdict, Is.EqualTo(Verdict.Patched));
    }

    [TestCase(false)]
    [TestCase(true)]
    public void a_released_token_that_reappears_is_released_again(bool whileTheNextRunWaits)
    {
        var story = Story.PatchingA();
        story.UntilEnded();
        var ended = story.A.Disk.Last!;
        var old = Token.Held(ended.Node, ended.Id, ended.Boot, ended.Started);
        if (whileTheNextRunWaits)
        {
            story.World.Cluster.WriteToken(story.A.Partition!, Token.Halted("nodeb", "r", "b", ended.Started, "").Text);
            story.A.Disk.Installed = SimDisk.Patch(2);
            story.UntilPhase(story.A, Phase.Acquire);
        }

        // A CIB is restored from a file that was saved during the run.
        story.World.Cluster.WriteToken(story.A.Partition!, old.Text);
        story.A.Disk.Installed = SimDisk.Patch(2);
        if (whileTheNextRunWaits)
            story.Until(() => story.Token.State == TokenState.Halted, "the halt is back").World.Admin.Resume();

        story.UntilAllPatched("the second patch is in force");
    }

    [Test]
    public void a_token_with_an_unknown_run_halts_the_rollout()
    {
        var story = Story.PatchingA();
        story.World.Cluster.WriteToken(story.A.Partition!, Token.Halted("nodeb", "r", "b", default, "").Text);
        story.UntilPhase(story.A, Phase.Acquire);
        story.World.Cluster.WriteToken(story.A.Partition!, Token.Held(story.A.Name, "long-ago", "b", default).Text);

        story.UntilEnded();

        Assert.That(story.A.Disk.Last?.Verdict, Is.EqualTo(Verdict.JournalLost));
        Assert.That(story.Token is { State: TokenState.Halted, Run: "long-ago" }, Is.True);
    }

    // That run was killed during a load.
    [Test]
    public void a_token_with_an_unknown_run_parks_a_node_whose_kernel_is_not_safe()
    {
        var story = Story.PatchingA();
        story.World.Cluster.WriteToken(story.A.Partition!, Token.Halted("nodeb", "r", "b", default, "").Text);
        story.UntilPhase(story.A, Phase.Acquire);
        story.A.Disk.Probation = new PatchProbation(story.A.BootId, "kpatch_1", "ab01");
        story.World.Cluster.WriteToken(story.A.Partition!, Token.Held(story.A.Name, "long-ago", "b", default).Text);

        story.UntilEnded();

        Assert.That(story.Token is { State: TokenState.Parked, Run: "long-ago" }, Is.True);
    }

    // A backup of the CIB was made during the first run.
    [Test]
    public void an_old_token_does_not_quarantine_a_patch_that_crashed_nothing()
    {
        var story = Story.PatchingA();
        story.Until(() => story.Token.State == TokenState.Held, "it has the token");
        var old = story.Token;
        story.UntilAllPatched("the first patch is in force");
        story.A.Disk.Installed = SimDisk.Patch(2);
        story.UntilAllPatched("the second patch is in force");
        story.A.Reboot();
        story.Until(() => story.A is { Wanted: not null, Worker.Runs: false }, "it is back in service");

        story.World.Admin.EditToken(old.Text);
        story.UntilEnded();

        story.ExpectEnd(Verdict.JournalLost, TokenState.Halted);
        Assert.That(story.A.Disk.Quarantined, Is.Empty);
    }

    [Test]
    public void a_node_that_was_fenced_during_its_drain_returns_to_service_and_halts()
    {
        var story = Story.PatchingA();
        story.UntilPhase(story.A, Phase.Drain);
        story.World.Run(TimeSpan.FromSeconds(1));
        story.A.PowerOff("power cut");

        story.UntilEnded();

        using (Assert.EnterMultipleScope())
        {
            story.ExpectEnd(Verdict.NodeDown, TokenState.Halted);
            Assert.That(story.A.Disk.Quarantined, Is.Empty, "no load was tried");
            Assert.That(story.InOurStandby(story.A), Is.False);
        }
    }

    [Test]
    public void without_a_dc_a_node_is_not_back_in_service()
    {
        var story = new Story();
        story.OnlyPatch(story.B).AtPhase(story.B, Phase.Confirm, _ => story.A.PowerOff("the DC's power is cut"));
        story.Until(() => !story.A.PoweredOn, "the DC is down");

        story.World.Run(TimeSpan.FromSeconds(3));
        Assert.That(
            story.B.Disk.Journal?.Phase, Is.EqualTo(Phase.Confirm), "what the CIB shows is older than the loss");

        story.UntilEnded();
        Assert.That(story.B.Disk.Last?.Verdict, Is.EqualTo(Verdict.Patched));
    }

    [Test]
    public void a_standby_that_cannot_be_set_ends_the_run_and_is_tried_later()
    {
        var story = new Story(new WorldOptions { Faults = new Always("Cluster.SetStandby", Fault.FailBefore) });
        story.OnlyPatch(story.A).UntilFirstRunEnded();

        Assert.That(
            story.A.Disk.Last,
            Has.Property("Verdict").EqualTo(Verdict.DrainFailed).And.Property("Reason").Contains("could not be set"));
        Assert.That(story.Token.State, Is.EqualTo(TokenState.Free));
        story.World.Faults = new NoFaults();
        story.UntilAllPatched("it is patched when the standby can be set");
    }

    [Test]
    public void a_standby_that_is_written_late_is_still_cleared()
    {
        var story = new Story(new WorldOptions { StandbyLag = TimeSpan.FromSeconds(3) });
        story.OnlyPatch(story.A);
        // Aborted before the attribute daemon has written the standby.
        story.When(
            call => call.Port == "Cluster.ReadStandby" && call.Node.Disk.Journal?.Phase == Phase.Standby,
            world => world.Admin.Abort(story.A));

        story.UntilEnded();

        Assert.That(story.A.Disk.Last?.Verdict, Is.EqualTo(Verdict.Aborted));
        Assert.That(story.InOurStandby(story.A), Is.False);
    }

    [Test]
    public void an_unreadable_token_is_not_changed()
    {
        var story = new Story();
        story.World.Cluster.WriteToken(story.A.Partition!, "held2 by=someone");

        story.World.Run(TimeSpan.FromMinutes(5));

        Assert.That(story.Token.Text, Is.EqualTo("held2 by=someone"));
        Assert.That(story.World.Nodes.TrueForAll(n => n.Disk.Last is null));
        Assert.That(story.A.Worker.LastMessage, Does.Contain("held2 by=someone"));
    }

    [Test]
    public void a_clock_that_was_set_back_does_not_prevent_the_next_run()
    {
        var story = Story.PatchingA();
        story.World.Cluster.Resources.WillNotStop.Add("db");
        story.Until(() => story.A.Disk.Last is { Verdict: Verdict.DrainFailed }, "the first run drains too slowly");

        story.A.ClockError = TimeSpan.FromDays(-400);
        story.World.Cluster.Resources.WillNotStop.Clear();

        story.UntilAllPatched("the second run patches");
    }

    // With the default parameters, because the run must seem to take longer than the window.
    [Test]
    public void a_clock_that_was_set_forward_by_an_hour_does_not_keep_a_window_of_an_hour_closed()
    {
        var story = Story.PatchingA(policy: Parameters.Defaults with { Order = "nodea", TimeZone = "UTC" });
        story.AtPhase(story.A, Phase.Soak, _ => story.A.ClockError = TimeSpan.FromHours(1));
        story.UntilAllPatched("the first patch is in force");

        story.A.Disk.Installed = SimDisk.Patch(2);
        story.World.Admin.ChangeParameters(story.World.Policy with { Window = "Sun 03:00-04:00" });

        story.UntilAllPatched("the second patch is in force");
    }
}
