using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>An administrator releases the token of a node that is down, and the node comes back.</summary>
public sealed class ReleaseTests
{
    private static readonly Phase[] s_phases =
    [
        Phase.Standby,
        Phase.Drain,
        Phase.Load,
        Phase.Verify,
        Phase.Soak,
        Phase.Unstandby,
        Phase.Confirm,
        Phase.Persist,
    ];

    [TestCaseSource(nameof(s_phases))]
    public void a_released_holder_that_returns_ends_its_run_and_the_rollout_stays_halted(Phase phase)
    {
        var story = DownIn(phase);
        var run = story.A.Disk.Journal!.Id;
        story.World.Admin.Release();
        Assert.That(
            (story.Token.State, story.Token.Run, story.Token.ReleasedBy),
            Is.EqualTo((TokenState.Halted, run, "anna")));

        story.UntilEnded();

        using (Assert.EnterMultipleScope())
        {
            Assert.That(story.A.PoweredOn, "it came back");
            Assert.That(
                story.A.Disk.Last, Has.Property("Id").EqualTo(run).And.Property("Verdict").EqualTo(Verdict.TakenAway));
            Assert.That(story.A.Disk.Last?.Reason, Does.Match($"(in its|while it was) {phase.InWords()}"));
            Assert.That(story.Token.ReleasedBy, Is.EqualTo("anna"), "the run must not change the token any more");
            Assert.That(story.InOurStandby(story.A), Is.False);
        }

        CheckStillRunning(story);
    }

    [Test]
    public void a_released_holder_that_returns_does_not_halt_a_resumed_rollout()
    {
        var story = DownIn(Phase.Load);
        story.World.Admin.Release();
        story.World.Admin.Resume();
        // Otherwise the node would load it in its next run.
        story.A.Disk.Installed = null;

        story.UntilEnded();

        story.ExpectEnd(Verdict.TakenAway, TokenState.Free);
    }

    [Test]
    public void a_run_that_crashed_during_its_release_did_not_lose_its_token()
    {
        var story = Story.PatchingA();
        story.When(
            call =>
                call.Node == story.A && call.Port == "Token.Swap" && story.A.Disk.Journal?.Phase == Phase.Release,
            (_, _) => Fault.PowerOffAfter);

        story.UntilEnded();

        Assert.That(story.A.Disk.Last?.Verdict, Is.EqualTo(Verdict.NodeDown));
    }

    [Test]
    public void a_released_holder_that_crashed_during_the_load_still_quarantines_the_patch()
    {
        var story = Story.PatchingA(LoadOutcome.PanicInLoad);
        story.Until(() => !story.A.PoweredOn, "it dies");
        UntilFenced(story);
        story.World.Admin.Release();

        story.UntilEnded();

        Assert.That(story.A.Disk.Quarantined, Is.EqualTo(new[] { story.A.Disk.Installed!.BuildId }));
        Assert.That(story.A.Disk.Last?.Verdict, Is.EqualTo(Verdict.TakenAway));

    }

    // If the node never comes back, "release" takes it from there.
    [TestCase(TokenState.Held)]
    [TestCase(TokenState.Parked)]
    public void the_token_names_the_patch_of_the_run(TokenState state)
    {
        var story = Story.PatchingA(state == TokenState.Parked ? LoadOutcome.Warn : LoadOutcome.Accept);

        story.Until(() => story.Token.State == state, "it has the token");

        Assert.That(story.Token.Build, Is.EqualTo(story.A.Disk.Installed!.BuildId));
    }

    [Test]
    public void a_released_parked_holder_returns_to_service_without_a_second_notice()
    {
        var story = Story.PatchingA(LoadOutcome.Warn);
        story.UntilEnded();
        var why = story.Token.Reason;
        story.A.PowerOff("power cut");
        UntilFenced(story);
        story.World.Admin.Release();
        Assert.That(
            story.Token.Reason,
            Does.StartWith("released by anna, ").And.Contain(why[..40]),
            "why it was parked is not lost");

        story.UntilEnded();

        Assert.That(story.A.Disk.Last?.Verdict, Is.EqualTo(Verdict.TakenAway));
        Assert.That(story.InOurStandby(story.A), Is.False);
    }

    // The administrator stopped the cluster software, but the worker still runs. For the cluster, this looks like a
    // node without power.
    [TestCase(Phase.Standby)]
    [TestCase(Phase.Drain)]
    [TestCase(Phase.Load)]
    [TestCase(Phase.Soak)]
    public void a_released_holder_that_was_still_running_changes_nothing_more(Phase phase)
    {
        var story = Story.PatchingA();
        story.AtPhase(story.A, phase, world => world.Cluster.Membership.StopStack(story.A));
        story.Until(() => story.A.Partition is null, "its stack is stopped");
        var loads = story.World.Laws.Marks.GetValueOrDefault("load");
        story.World.Admin.ReleaseUnchecked();
        Assert.That(story.Token.State, Is.EqualTo(TokenState.Halted));
        story.World.Run(TimeSpan.FromSeconds(5));
        story.World.Cluster.Membership.Join(story.A);

        story.UntilEnded();

        // The release has quarantined the patch, so a node that has it in force has failed.
        var run = story.A.Disk.Last ?? story.A.Disk.Journal!;
        Assert.That(run.Verdict, Is.EqualTo(phase == Phase.Soak ? Verdict.Unhealthy : Verdict.TakenAway));
        Assert.That(
            story.World.Laws.Marks.GetValueOrDefault("load"), Is.EqualTo(loads), "nothing is loaded without the token");
        Assert.That(story.InOurStandby(story.A), Is.False);
    }

    [Test]
    public void a_crash_on_probation_quarantines_the_patch_even_if_an_old_token_repeats_the_release()
    {
        var story = Story.PatchingA();
        story.Until(() => story.Token.State == TokenState.Held, "it has the token");
        var held = story.Token;
        story.Until(
            () =>
                story.A.Disk is { Journal: null, Last.Verdict: Verdict.Patched }
                && story.Token.State == TokenState.Free,
            "it is patched, and on probation");
        // In this order, because the worker first reads the old token from the CIB on its disk.
        story.World.Admin.EditToken(held.Text);
        story.A.PowerOff("panics");

        story.UntilEnded();

        Assert.That(story.A.Disk.Quarantined, Has.Count.EqualTo(1));
        Assert.That(story.Token.State, Is.Not.EqualTo(TokenState.Held));
    }

    // The standby stopped the agent, so nothing checks the token there.
    [TestCase(TokenState.Held)]
    [TestCase(TokenState.Parked)]
    public void an_abort_releases_an_old_token_of_a_node_in_the_administrators_standby(TokenState state)
    {
        var story = new Story();
        story.A.NextLoad = state == TokenState.Parked ? LoadOutcome.Warn : LoadOutcome.Accept;
        story.OnlyPatch(story.A).Until(() => story.Token.State == state, "it has the token");
        var old = story.Token;
        if (state == TokenState.Parked)
            story.World.Admin.ReturnToService(story.A);
        story.UntilEnded();
        story.World.Admin.StandbyOn(story.A);
        story.Until(() => story.A.Wanted is null, "its agent is stopped");
        story.World.Admin.EditToken(old.Text);
        story.World.Run(TimeSpan.FromMinutes(1));
        Assert.That(story.Token, Is.EqualTo(old), "it is not noticed");

        story.World.Admin.Abort(story.A);

        var ended = state == TokenState.Parked ? TokenState.Halted : TokenState.Free;
        story.Until(() => story.Token.State == ended && !story.A.Worker.Runs, "it is given back, as the run had ended");
        Assert.That(story.A.Partition!.Cib.InStandby(story.A.Name), "the standby is the administrator's");
    }

    [Test]
    public void a_holder_that_is_back_keeps_its_token()
    {
        var story = DownIn(Phase.Drain);
        story.Until(() => story.A.Joined, "it is back");

        story.World.Admin.ReleaseUnchecked();

        Assert.That(story.Token.IsHeldOn(story.A.Name), "the holder ends its run itself");
        story.UntilEnded();
        Assert.That(story.A.Disk.Last?.Verdict, Is.EqualTo(Verdict.NodeDown));
    }

    [Test]
    public void an_overdue_holder_is_reported_by_the_waiting_nodes()
    {
        var story = new Story();
        story.World.Nodes[2].Disk.Installed = null;
        story.AtPhase(story.A, Phase.Load, _ => story.A.Worker.Die());
        story.B.Disk.Installed = null;
        story.Until(
            () => story.A.Disk.Journal?.Phase == Phase.Load && !story.A.Worker.Runs,
            "its worker is gone and is not restarted");
        story.B.Disk.Installed = SimDisk.Patch(1);

        story.World.Run(TimeSpan.FromMinutes(1));
        Assert.That(story.B.Worker.LastMessage, Does.StartWith("waiting for its turn: ").And.Contain(story.A.Name));
        story.World.Run(story.World.Options.Policy.LongestRun);

        Assert.That(story.B.Worker.LastMessage, Does.Contain("(token.overdue)"));
    }

    [TestCase("free")]
    [TestCase(null)]
    [TestCase("held v9")]
    public void a_failed_load_halts_even_if_the_token_was_taken_away(string? by)
    {
        var story = new Story();
        story.A.NextLoad = LoadOutcome.Refuse;
        story.OnlyPatch(story.A).AtPhase(story.A, Phase.Load, world => world.Admin.EditToken(by));
        story.Until(
            () => story.A.Disk.Journal?.Phase == Phase.Release || story.A.Disk.Last is not null,
            "it releases the token");
        if (Token.Parse(by ?? "free").State == TokenState.Unreadable)
        {
            story.UntilReported(story.A, "The rollout is halted as soon as");
            story.World.Admin.EditToken("free");
        }

        story.UntilEnded();

        Assert.That((story.Token.State, story.Token.Node), Is.EqualTo((TokenState.Halted, story.A.Name)));
        Assert.That(story.A.Disk.Last?.Verdict.Halts(), Is.True);
        story.A.Disk.Installed = null;
        story.World.Admin.Resume();
        story.World.Run(TimeSpan.FromMinutes(1));
        Assert.That(story.Token, Is.EqualTo(Token.Free), "it is expected once");
    }

    [Test]
    public void a_failed_load_halts_when_the_next_holder_releases_the_token()
    {
        var story = Story.PatchingA();
        story.AtPhase(story.A, Phase.Load, world =>
            world.Admin.EditToken(
                Token.Held(story.B.Name, "run-b", story.B.BootId, world.MomentOn(story.B).Wall).Text));
        story.UntilReported(story.A, $"The rollout is halted as soon as {story.B}");

        story.UntilEnded();

        story.ExpectEnd(Verdict.TakenAway, TokenState.Halted);
    }

    [Test]
    public void a_node_that_crashes_while_waiting_to_halt_halts_when_it_is_back()
    {
        var story = Story.PatchingA();
        story.AtPhase(story.A, Phase.Load, world => world.Admin.EditToken("held v9"));
        story.Until(() => story.A.Disk.Journal is { TokenRelease: TokenRelease.WaitsToHalt }, "it waits");
        story.A.PowerOff("power cut");
        story.World.Admin.EditToken("free");

        story.UntilEnded();

        Assert.That((story.Token.State, story.Token.Node), Is.EqualTo((TokenState.Halted, story.A.Name)));
    }

    private static Story DownIn(Phase phase)
    {
        var story = Story.PatchingA();
        story.AtPhase(story.A, phase, _ => story.A.PowerOff("power cut"));
        story.Until(() => !story.A.PoweredOn, $"it goes down in {phase}");
        UntilFenced(story);
        return story;
    }

    private static void UntilFenced(Story story) =>
        story.Until(() => story.B.Partition!.StateOf(story.A) == MemberState.Down, "it is fenced");

    private static void CheckStillRunning(Story story)
    {
        story.World.Admin.RepairKernel(story.A);
        story.World.Admin.Resume();
        story.UntilAllPatched("the rollout continues after resume");
    }
}
