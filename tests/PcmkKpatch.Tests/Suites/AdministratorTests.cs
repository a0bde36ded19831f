using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>
/// What administrators do during a run: standby, abort, resume, taking the token away, replacing the patch.
/// </summary>
public sealed class AdministratorTests
{
    [Test]
    public void no_run_starts_if_a_standby_stopped_the_agent()
    {
        var story = new Story();
        story.InAdministratorsStandby(story.A);
        story.When(call => call.Port == "Token.Swap" && call.Node == story.A, _ => Assert.Fail("it takes the token"));

        story.Until(() => !story.B.PatchIsDue() && story.Token.State == TokenState.Free, "the other node is patched");

        Assert.That(story.A.PatchIsDue(), Is.True);
    }

    [Test]
    public void a_restarted_agent_starts_the_next_run_without_a_delay()
    {
        var story = Story.PatchingA();
        story.AtPhase(story.A, Phase.Gate, _ => story.A.Agent.Stop());
        story.Until(() => story.A.Disk.Last is { Verdict: Verdict.AgentStopped }, "the run at the gate gives up");
        var began = story.World.Now;

        story.A.Agent.Start();
        story.Until(() => !story.A.PatchIsDue(), "it is patched");

        Assert.That(story.World.Now - began, Is.LessThan(story.World.Options.Policy.RetryDelay));
    }

    [TestCase(Phase.Standby)]
    [TestCase(Phase.Drain)]
    public void a_standby_by_the_administrator_during_the_run_stays(Phase phase)
    {
        var story = Story.PatchingA();
        story.AtPhase(story.A, phase, world => world.Admin.StandbyOn(story.A));

        story.UntilEnded();

        Assert.That(story.A.Disk.Last?.Verdict, Is.EqualTo(Verdict.Patched));
        Assert.That(story.InOurStandby(story.A), Is.False);
        Assert.That(story.A.Partition!.Cib.InStandby(story.A.Name), Is.True);
    }

    [Test]
    public void a_transient_standby_by_the_administrator_stays()
    {
        var story = Story.PatchingA();
        story.UntilPhase(story.A, Phase.Drain);
        story.World.Admin.TransientStandbyOn(story.A);

        story.UntilEnded();

        Assert.That(story.A.Disk.Last?.Verdict, Is.EqualTo(Verdict.Patched));
        Assert.That(story.A.Partition!.Cib.Transient[story.A.Name], Is.EqualTo("on"));
    }

    [Test]
    public void a_standby_that_you_type_right_before_the_drain_stays()
    {
        var story = Story.PatchingA();
        story.When(
            call => call.Port == "Cluster.ReadNodes" && story.A.Disk.Journal?.Phase == Phase.Standby,
            world => world.Admin.StandbyOn(story.A));

        story.UntilFirstRunEnded();

        Assert.That(story.A.Partition!.Cib.StandbyOf(story.A.Name).IsAdministrators, Is.True);
        Assert.That(story.A.PatchIsDue(), Is.False);
    }

    [Test]
    public void an_unstandby_by_the_administrator_ends_the_run_before_the_load()
    {
        var story = Story.PatchingA();
        story.UntilPhase(story.A, Phase.Drain);
        story.World.Admin.StandbyOff(story.A);

        story.UntilEnded();

        Assert.That(story.A.Disk.Last?.Verdict, Is.EqualTo(Verdict.TakenAway));
        Assert.That(story.World.Laws.Marks.Keys, Does.Not.Contain("load"));
    }

    [Test]
    public void an_unstandby_by_the_administrator_prevents_the_installation_of_the_package()
    {
        var story = Story.PatchingA();
        story.A.Disk.Installed = SimDisk.Packaged(1);
        story.AtPhase(story.A, Phase.Install, world => world.Admin.StandbyOff(story.A));

        story.UntilFirstRunEnded();

        Assert.That(story.A.Disk.Last!.Verdict, Is.EqualTo(Verdict.TakenAway));
        Assert.That(story.A.Disk.Installed!.Package, Is.Not.Null);
    }

    [TestCase(Phase.Gate)]
    [TestCase(Phase.Standby)]
    [TestCase(Phase.Drain)]
    public void an_aborted_run_halts_and_the_node_returns_to_service(Phase phase)
    {
        var story = Story.PatchingA();
        story.AtPhase(story.A, phase, world => world.Admin.Abort(story.A));

        story.UntilEnded();

        using (Assert.EnterMultipleScope())
        {
            story.ExpectEnd(Verdict.Aborted, TokenState.Halted);
            Assert.That(story.InOurStandby(story.A), Is.False);
            Assert.That(story.A.IsAbortRequested, Is.False, "it is carried out once");
            Assert.That(story.World.Laws.Marks.Keys, Does.Not.Contain("load"));
        }
    }

    [TestCase("anna", "anna aborted the run")]
    [TestCase(null, "the run was aborted")]
    public void the_reason_of_an_abort_names_who_requested_it(string? name, string reason)
    {
        var story = Story.PatchingA();
        story.A.Aborter = name;
        story.AtPhase(story.A, Phase.Drain, world => world.Admin.Abort(story.A));

        story.UntilEnded();

        Assert.That(story.A.Disk.Last!.Reason, Is.EqualTo(reason));
    }

    // The patch is in force, and that stays.
    [TestCase(Phase.Unstandby)]
    [TestCase(Phase.Confirm)]
    [TestCase(Phase.Pause)]
    [TestCase(Phase.Persist)]
    [TestCase(Phase.Release)]
    public void an_abort_on_the_way_back_halts_the_rollout(Phase phase)
    {
        var story = new Story(new WorldOptions
        {
            Policy = Timing.Policy with { Pause = phase == Phase.Pause ? TimeSpan.FromHours(8) : TimeSpan.Zero },
        });
        story.AtPhase(story.A, phase, world => world.Admin.Abort(story.A));

        story.UntilEnded();

        story.ExpectEnd(Verdict.Aborted, TokenState.Halted);
        Assert.That((story.A.PatchIsDue(), story.B.PatchIsDue()), Is.EqualTo((false, true)));
        Assert.That(story.A.Disk.Boot.Modules, Is.EqualTo(new[] { story.A.Disk.Installed }), "and at the next boot");
        Assert.That(story.A.IsAbortRequested, Is.False, "it is carried out once");
        Assert.That(story.World.Laws.Marks["phase Unstandby"], Is.EqualTo(1));
    }

    [Test]
    public void a_reboot_after_an_abort_does_not_continue_the_rollout()
    {
        var story = new Story();
        story.UntilPhase(story.A, Phase.Load).World.Admin.Abort(story.A);
        story.UntilPhase(story.A, Phase.Confirm).A.Reboot();

        story.UntilEnded();

        Assert.That(story.Token.State, Is.EqualTo(TokenState.Halted));
    }

    [TestCase(Verdict.TakenAway)]
    [TestCase(Verdict.InstallFailed)]
    public void a_reboot_after_a_failure_does_not_continue_the_rollout(Verdict verdict)
    {
        var story = Story.PatchingA();
        if (verdict == Verdict.InstallFailed)
            (story.A.Disk.Installed, story.A.InstallFails) = (SimDisk.Packaged(1), true);
        else
            story.UntilPhase(story.A, Phase.Drain).World.Admin.StandbyOff(story.A);
        // Not during the step itself, because then the worker could not note the shutdown.
        story.AtPhase(story.A, Phase.Confirm, world => world.After(TimeSpan.Zero, story.A.Reboot));

        story.UntilEnded();

        Assert.That(story.A.BootCount, Is.EqualTo(2));
        story.ExpectEnd(verdict, TokenState.Halted);
    }

    [Test]
    public void an_abort_during_the_transition_reverses_it()
    {
        var story = Story.PatchingA();
        story.Until(() => story.A.Kernel.InTransition, "the patch transition is under way");
        story.World.Admin.Abort(story.A);

        story.UntilEnded();

        story.ExpectEnd(Verdict.Aborted, TokenState.Halted);
        Assert.That(story.A.PatchIsDue(), Is.True);
    }

    [Test]
    public void after_an_abort_unreadable_health_is_read_again()
    {
        var story = Story.PatchingA();
        story.UntilPhase(story.A, Phase.Soak).World.Admin.Abort(story.A);
        story.When(call => call.Port == "Health.ReadSince", (_, _) => Fault.FailBefore);

        story.UntilEnded();

        Assert.That(story.A.Disk.Last?.Verdict, Is.EqualTo(Verdict.Aborted));
    }

    [Test]
    public void an_abort_from_before_the_node_was_parked_does_not_return_it_to_service()
    {
        var story = Story.PatchingA(LoadOutcome.StallForGood);
        story.UntilPhase(story.A, Phase.Reverse);
        story.World.Admin.Abort(story.A);

        story.UntilEnded();
        Assert.That(story.Token.State, Is.EqualTo(TokenState.Parked));

        story.World.Admin.Abort(story.A);
        story.UntilEnded();
        Assert.That(story.Token.State, Is.EqualTo(TokenState.Halted));
    }

    [Test]
    public void a_run_that_lost_its_token_loads_nothing_and_returns_to_service()
    {
        var story = Story.PatchingA();
        story.UntilPhase(story.A, Phase.Drain);
        story.World.Laws.TokenTakenAway(story.Token);
        story.World.Cluster.WriteToken(story.A.Partition!, Token.Free.Text);
        story.A.Disk.Installed = null;

        story.UntilEnded();

        Assert.That(story.A.Disk.Last?.Verdict, Is.EqualTo(Verdict.TakenAway));
        Assert.That(story.World.Laws.Marks.Keys, Does.Not.Contain("load"));
    }

    [Test]
    public void a_token_taken_away_at_the_gate_leaves_the_node_unchanged()
    {
        var story = Story.PatchingA();
        story.AtPhase(story.A, Phase.Gate, world =>
        {
            world.Laws.TokenTakenAway(story.Token);
            world.Cluster.WriteToken(story.A.Partition!, Token.Free.Text);
            story.A.Disk.Installed = null;
        });

        story.UntilEnded();

        Assert.That(story.A.Disk.Last?.Verdict, Is.EqualTo(Verdict.TakenAway));
        Assert.That(story.World.Laws.Marks.Keys, Does.Not.Contain("phase Standby"));
    }

    [Test]
    public void a_second_patch_is_rolled_out_after_the_first_one()
    {
        var story = new Story();
        story.UntilAllPatched("the first patch is in force everywhere");
        story.World.Nodes.ForEach(n => n.Disk.Installed = SimDisk.Patch(2));

        story.UntilAllPatched("the second patch is in force everywhere");

        // Installing the older package again does not change the kernel.
        story.World.Nodes.ForEach(n => n.Disk.Installed = SimDisk.Patch(1));
        Assert.That(story.World.Nodes.TrueForAll(n => !n.PatchIsDue()));
    }

    [Test]
    public void a_halted_rollout_continues_after_resume()
    {
        var story = new Story();
        story.A.NextLoad = story.B.NextLoad = story.World.Nodes[2].NextLoad = LoadOutcome.Refuse;
        story.UntilEnded();
        Assert.That(story.Token.State, Is.EqualTo(TokenState.Halted));

        story.World.Nodes.ForEach(n => n.NextLoad = LoadOutcome.Accept);
        story.World.Admin.Resume();

        story.UntilAllPatched();
    }
}
