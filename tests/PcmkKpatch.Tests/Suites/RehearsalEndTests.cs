using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;
using PcmkKpatch.Tests.Simulation.Laws;
using static PcmkKpatch.Tests.Suites.RehearsalWorld;

namespace PcmkKpatch.Tests.Suites;

/// <summary>Rehearsals that do not end normally: cancelled, failed, killed, or restored by an old CIB.</summary>
public sealed class RehearsalEndTests
{
    [Test]
    public void resources_that_do_not_return_halt_the_rollout()
    {
        var story = RequestedOnA();
        story.AtPhase(story.A, Phase.Unstandby, world => world.Cluster.Resources.WillNotStart.Add(("db", null)));

        story.Until(() => story.A.Disk.HasRehearsed(First), "it ends");

        Assert.That(Ended(story.A).Verdict, Is.EqualTo(Verdict.ResourcesMissing));
        Assert.That(story.Token.IsFailedRehearsal, Is.True);
    }

    [Test]
    public void a_rehearsal_cancelled_during_the_drain_ends_without_a_halt()
    {
        var story = RequestedOnA();
        story.AtPhase(story.A, Phase.Drain, world => world.Admin.CancelRehearsal());

        story.UntilEnded();

        using (Assert.EnterMultipleScope())
        {
            Assert.That(Ended(story.A).Verdict, Is.EqualTo(Verdict.Cancelled));
            Assert.That(story.Token.State, Is.EqualTo(TokenState.Free));
            Assert.That(story.InOurStandby(story.A), Is.False);
            Assert.That(
                story.World.Nodes.FindAll(node => node.Disk.Rehearsed.Count > 0), Is.EqualTo((SimNode[])[story.A]));
        }
    }

    [TestCase("rehearsal v2 of a later version")]
    [TestCase(null)]
    public void a_rehearsal_cancelled_at_the_gate_changes_nothing(string? instead)
    {
        var story = RequestedOnA();
        story.AtPhase(story.A, Phase.Gate, world =>
            world.Admin.Configure("writes over it", c => c with { Rehearsal = instead }));
        story.UntilEnded();

        Assert.That(Ended(story.A).Verdict, Is.EqualTo(Verdict.Cancelled));
        Assert.That(story.World.Laws.Marks.Keys, Does.Not.Contain("phase Standby"));
    }

    [Test]
    public void an_unreadable_request_prevents_nothing()
    {
        var story = new Story();
        story.World.Admin.Configure("writes a later version's request", c =>
            c with { Rehearsal = "rehearsal v2 id=r nodes=nodea by=b since=s" });

        story.UntilAllPatched();

        Assert.That(story.World.Nodes.TrueForAll(node => node.Disk.Rehearsed.Count == 0), Is.True);
        Assert.That(story.A.Partition!.Cib.Configuration.Rehearsal, Does.StartWith("rehearsal v2"));
    }

    [Test]
    public void an_expired_request_drains_no_node_and_prevents_nothing()
    {
        var story = new Story();
        var longAgo = story.World.MomentOn(story.A).Wall - RehearsalRequest.ValidFor - TimeSpan.FromDays(1);
        story.World.Admin.Configure("pushes a configuration of old", c =>
            c with { Rehearsal = RehearsalRequest.Of("old", ["nodea", "nodeb"], "anna", longAgo).Text });

        story.UntilEnded();

        Assert.That(Ending.AllPatched(story.World), Is.True);
        Assert.That(story.World.Nodes.TrueForAll(node => node.Disk.Rehearsed.Count == 0), Is.True);
    }

    [Test]
    public void a_request_restored_by_an_old_cib_is_not_repeated()
    {
        var story = Requested();
        var old = story.A.Partition!.Cib.Configuration;
        story.UntilEnded();
        story.World.Admin.CancelRehearsal();
        story.World.Admin.Rehearse();
        story.Until(
            () =>
                story.World.Nodes.TrueForAll(node => node.Disk.Rehearsed.Count == 2)
                && story.Token.State == TokenState.Free,
            "a second one");

        story.World.Admin.Push(old with { Token = story.Token.Text });
        story.When(call => call.Port == "Cluster.SetStandby", _ => Assert.Fail("it is gone through again"));
        story.World.Run(TimeSpan.FromMinutes(3));

        Assert.That(story.World.Nodes.TrueForAll(node => node.Disk.Rehearsed.Count == 2), Is.True);

        story.World.Faults = new NoFaults();
        story.World.Nodes.ForEach(node => node.Disk.Installed = SimDisk.Patch(1));
        story.UntilAllPatched("it prevents nothing");
    }

    [Test]
    public void a_token_of_an_ended_rehearsal_restored_by_an_old_cib_is_released()
    {
        var story = Requested();
        CibConfiguration? old = null;
        story.AtPhase(story.A, Phase.Drain, _ => old = story.A.Partition!.Cib.Configuration);
        story.UntilEnded();

        story.World.Admin.Push(old!);
        story.UntilEnded();

        Assert.That(story.Token.State, Is.EqualTo(TokenState.Free));
        Assert.That(story.A.Disk.Rehearsed, Has.Count.EqualTo(1));
        Assert.That(Ended(story.A).Verdict, Is.EqualTo(Verdict.Rehearsed));
    }

    [Test]
    public void a_node_that_waits_for_another_rehearsal_releases_its_restored_token()
    {
        var story = Requested();
        CibConfiguration? old = null;
        story.AtPhase(story.A, Phase.Drain, _ => old = story.A.Partition!.Cib.Configuration);
        story.UntilEnded();
        story.World.Admin.CancelRehearsal();
        story.World.Admin.Rehearse();
        // No monitor starts it in maintenance mode.
        story.A.Worker.Start();
        story.World.Admin.MaintenanceOn(null);
        story.UntilReported(story.A, "cluster.maintenance");

        story.World.Admin.EditToken(old!.Token);
        story.World.Admin.UndoConfiguration();
        story.UntilEnded();

        Assert.That(story.World.Nodes.TrueForAll(node => node.Disk.HasRehearsed("rehearsal2")), Is.True);
        Assert.That(story.Token.State, Is.EqualTo(TokenState.Free));
    }

    [Test]
    public void a_patch_loaded_by_hand_during_the_rehearsal_is_found()
    {
        var story = RequestedOnA();
        story.AtPhase(story.A, Phase.Drain, _ => story.A.Kernel.LoadAtBoot(SimDisk.Patch(1)));

        story.Until(() => story.A.Disk.HasRehearsed(First), "it ends");

        Assert.That(Ended(story.A).Verdict, Is.EqualTo(Verdict.Unhealthy));
        Assert.That(Ended(story.A).Reason, Does.Contain("kpatch_5_14_0_362_1_1"));
        Assert.That(story.Token.State, Is.EqualTo(TokenState.Halted));
    }

    [TestCase(Phase.Verify, "/check: disk full", true)]
    [TestCase(Phase.Confirm, "/check: disk full", true)]
    [TestCase(Phase.Gate, "/check: disk full: see /check in nodea:output (health.check)", false)]
    public void the_health_check_is_asked_as_in_a_real_run(Phase phase, string why, bool halts)
    {
        var story = RequestedOnA(new WorldOptions { Policy = Timing.Policy with { HealthCheck = "/check" } });
        story.AtPhase(story.A, phase, _ => story.A.HealthCheckFailure = "disk full");

        story.Until(() => story.A.Disk.HasRehearsed(First), "it ends");

        Assert.That(Ended(story.A).Reason, Does.Contain(why));
        Assert.That(Ended(story.A).Verdict, Is.EqualTo(halts ? Verdict.Unhealthy : Verdict.Refused));
        Assert.That(story.InOurStandby(story.A), Is.False);
    }

    [Test]
    public void unreadable_health_is_read_again_and_then_reported()
    {
        var story = RequestedOnA(new WorldOptions { Faults = new Always("Health.ReadSince", Fault.FailBefore) });

        story.Until(() => story.A.Disk.HasRehearsed(First), "it ends");

        Assert.That(Ended(story.A).Verdict, Is.EqualTo(Verdict.Unhealthy));
        Assert.That(Ended(story.A).Reason, Does.Contain("Health.ReadSince"));
    }

    [Test]
    public void an_unstandby_by_the_administrator_ends_the_rehearsal()
    {
        var story = RequestedOnA();
        story.AtPhase(story.A, Phase.Verify, world => world.Admin.StandbyOff(story.A));

        story.Until(() => story.A.Disk.HasRehearsed(First), "it ends");

        Assert.That(Ended(story.A).Verdict, Is.EqualTo(Verdict.TakenAway));
    }

    [Test]
    public void an_abort_ends_the_rehearsal_on_the_drained_node()
    {
        var story = RequestedOnA();
        story.AtPhase(story.A, Phase.Verify, world => world.Admin.Abort(story.A));

        story.Until(() => story.A.Disk.HasRehearsed(First), "it ends");

        Assert.That((Ended(story.A).Verdict, story.Token.IsFailedRehearsal), Is.EqualTo((Verdict.Aborted, true)));
    }

    [Test]
    public void a_node_that_crashes_returns_to_service_and_halts_the_rollout()
    {
        var story = Requested();
        story.When(
            call => call.Node == story.A && story.A.Disk.Journal?.Phase == Phase.Drain, (_, _) => Fault.PowerOffBefore);
        story.UntilEnded();

        Assert.That((Ended(story.A).Verdict, story.Token.IsFailedRehearsal), Is.EqualTo((Verdict.NodeDown, true)));

        story.World.Admin.Resume();
        story.UntilEnded();
        Assert.That(
            story.World.Nodes.FindAll(node => node.Disk.Rehearsed.Count > 0),
            Is.EqualTo((SimNode[])[story.A]),
            "the halt has ended the rehearsal");
    }

    [Test]
    public void a_node_that_crashes_while_waiting_takes_part_when_it_is_back()
    {
        var story = Requested();
        SimNode? Waiting() =>
            story.World.Nodes.Find(node =>
                node.Disk.Journal is { Phase: Phase.Acquire } && node.Disk.Rehearsed.Count == 0);
        story.Until(() => story.Token.IsRehearsal && Waiting() is not null, "one is in it, another one waits");
        var waiting = Waiting()!;
        waiting.PowerOff("a power cut");
        story.UntilEnded();
        story.World.Admin.Resume();
        story.UntilEnded();

        Assert.That(Ended(waiting).Verdict, Is.EqualTo(Verdict.Rehearsed));
    }

    [Test]
    public void a_node_whose_agent_was_stopped_at_the_gate_takes_part_when_it_is_started()
    {
        var story = RequestedOnA();
        story.AtPhase(story.A, Phase.Gate, _ => story.A.Agent.Stop());
        story.Until(() => story.World.Laws.Marks.ContainsKey("verdict AgentStopped"), "it releases the token");
        Assert.That(story.A.Disk.Rehearsed, Is.Empty);

        story.A.Agent.Start();
        story.UntilEnded();

        Assert.That(Ended(story.A).Verdict, Is.EqualTo(Verdict.Rehearsed));
    }

    [Test]
    public void a_lost_journal_halts_the_rollout()
    {
        var story = RequestedOnA();
        story.Until(() => story.InOurStandby(story.A), "it is in standby");
        story.A.Disk.LoseJournal(damaged: false);
        story.UntilEnded();

        story.ExpectEnd(Verdict.JournalLost, TokenState.Halted);
    }

    [Test]
    public void a_node_that_left_the_cluster_is_not_waited_for()
    {
        var story = new Story();
        var request = RehearsalRequest.Of("gone", ["noded"], "anna", story.World.MomentOn(story.A).Wall);
        story.World.Admin.Configure("requests a rehearsal of a node that is gone", c =>
            c with { Rehearsal = request.Text });

        story.UntilAllPatched();
    }

    [Test]
    public void a_node_in_standby_does_not_delay_the_patches_of_the_others()
    {
        var story = new Story();
        story.World.Nodes.ForEach(node => node.Disk.Installed = null);
        story.InAdministratorsStandby(story.B).World.Admin.Rehearse();

        UntilOthersArePatched(story);

        Assert.That(story.B.Disk.Rehearsed, Is.Empty);
    }

    // If the connection breaks on which you typed "rehearse", nobody removes the request. And the reboot deletes the
    // attribute that says that the node took part.
    [Test]
    public void a_node_that_was_rebooted_in_standby_after_the_rehearsal_does_not_delay_the_others()
    {
        var story = Requested().UntilEnded();
        story.InAdministratorsStandby(story.B).B.Reboot();
        story.Until(() => story.B.Joined, "it is back");

        UntilOthersArePatched(story);

        Assert.That(story.B.RehearsedAttribute, Is.Null);
    }

    private static void UntilOthersArePatched(Story story)
    {
        var others = story.World.Nodes.FindAll(node => node != story.B);
        others.ForEach(node => node.Disk.Installed = SimDisk.Patch(1));
        story.Until(() => others.TrueForAll(node => !node.PatchIsDue()), "the others are patched");
    }
}
