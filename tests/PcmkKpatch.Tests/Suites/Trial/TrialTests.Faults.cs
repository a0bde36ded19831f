using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>A service, a tool or the patched node is lost in the trial.</summary>
public sealed partial class TrialTests
{
    [Test]
    public void a_service_that_does_not_start_with_the_patch_halts_the_rollout()
    {
        var story = Begin(nodes: 3);
        story.World.Cluster.Resources.WillNotStart.Add(("vip", story.A));
        story.World.Admin.Configure("bans vip", c => c with { Bans = [("vip", "nodec")] });
        story.AtPhase(story.B, Phase.Drain, world => world.Admin.UndoConfiguration());

        story.UntilEnded();

        ExpectEndOfB(story, Verdict.TrialFailed, TokenState.Parked);
    }

    [Test]
    public void a_node_that_could_publish_nothing_in_its_run_gets_its_trial()
    {
        var story = new Story(new WorldOptions { Policy = s_policy, PublishingMayFail = true });
        story.World.Admin.Hold(node: null);
        story.World.Run(TimeSpan.FromMinutes(1));
        story.A.FailingTool = ("Publisher.", TimeSpan.MaxValue);

        story.World.Admin.ClearHold(node: null);
        story.Until(() => story.B.Disk.Last is not null, "the run of the second node ends");

        Assert.That(story.B.Disk.Last!.Trial?.Nodes, Is.EqualTo([story.A.Name]));
    }

    [Test]
    public void a_service_that_fails_in_the_trial_halts_the_rollout()
    {
        var story = InTrial();

        story.World.Cluster.Resources.Fail(story.A, "vip");
        story.UntilEnded();

        Assert.That((story.B.PatchIsDue(), story.B.Running.ContainsKey("vip")), Is.EqualTo((true, true)));
        story = InTrial(nodes: 3);
        story.World.Cluster.Resources.Fail(story.A, "db");
        story.UntilEnded();
        ExpectEndOfB(story, Verdict.TrialFailed, TokenState.Parked);
    }

    [Test]
    public void if_you_stop_the_cluster_on_the_patched_node_the_run_is_only_postponed(
        [Values(Phase.Gate, Phase.Trial)] Phase phase, [Values] bool isDrained)
    {
        var story = isDrained ? Begin(nodes: 3) : WithoutMoves();
        story.When(
            call => call.Node == story.B && call.Node.Disk.Journal is { Trial: not null } run && run.Phase == phase,
            world => world.Cluster.Membership.StopStack(story.A));

        story.Until(() => story.B.Disk.Last is not null, "its run ends");

        ExpectEndOfB(story, Verdict.Refused, TokenState.Free);
    }

    [TestCase(Phase.Gate, Verdict.Refused, TokenState.Free, "Trials.")]
    [TestCase(Phase.Trial, Verdict.TrialFailed, TokenState.Parked, "Trials.")]
    [TestCase(Phase.Trial, Verdict.TrialFailed, TokenState.Parked, "Health.")]
    public void no_node_gets_the_patch_if_the_patched_node_does_not_answer(
        Phase phase, Verdict verdict, TokenState token, string tool)
    {
        var story = Begin();
        story.AtPhase(story.B, phase, _ => story.A.FailingTool = (tool, TimeSpan.MaxValue));

        story.Until(() => story.B.Disk.Last is not null, "its run ends", TimeSpan.FromMinutes(10));
        story.World.Run(TimeSpan.FromSeconds(5));

        ExpectEndOfB(story, verdict, token);
    }

    [Test]
    public void a_patch_that_is_removed_from_the_patched_node_was_not_tried()
    {
        var story = InTrial();

        story.A.Disk.Installed = null;
        story.A.Kernel.LoadAtBoot(SimDisk.Patch(0));
        story.Until(() => story.B.Disk.Last is not null, "its run ends");

        ExpectEndOfB(story, Verdict.Refused, TokenState.Free);
    }

    [Test]
    public void a_drained_node_returns_if_it_cannot_ask_any_more()
    {
        var story = Begin();
        story.AtPhase(story.B, Phase.Trial, _ => story.B.FailingTool = ("Trials.ReadMessages", TimeSpan.MaxValue));

        story.Until(() => story.B.Disk.Last is not null, "its run ends");

        ExpectEndOfB(story, Verdict.Refused, TokenState.Free);
    }

    [Test]
    public void a_node_that_cannot_watch_the_trial_any_more_returns_unpatched()
    {
        var story = InTrial();
        story.B.FailingTool = ("Trials.ReadMessages", TimeSpan.MaxValue);

        story.Until(() => story.B.Disk.Last is not null, "its run ends");

        ExpectEndOfB(story, Verdict.Refused, TokenState.Free);
    }

    [Test]
    public void if_you_abort_the_waiting_run_its_node_returns_unpatched()
    {
        var story = InTrial();

        story.World.Admin.Abort(story.B);

        ExpectEndOfB(story.UntilEnded(), Verdict.Aborted, TokenState.Halted);
    }

    [Test]
    public void a_node_that_has_kept_the_patch_of_its_failed_run_is_tried_also_without_its_agent()
    {
        var story = Begin();
        story.AtPhase(story.A, Phase.Soak, world => world.Admin.Abort(story.A)).UntilFirstRunEnded();
        story.AtPhase(story.B, Phase.Drain, world => world.Admin.Pin(SimResources.Agent, story.B));

        story.World.Admin.Resume();
        story.Until(() => story.B.Disk.Last is not null, "the run of the second node ends");

        Assert.That(story.B.Disk.Last!.TrialTime, Is.AtLeast(s_policy.Soak));
    }

    [Test]
    public void a_patched_node_without_its_agent_only_has_to_stay_a_member([Values] bool panics)
    {
        var story = Begin(load: panics ? LoadOutcome.PanicUnderLoad : LoadOutcome.Accept);
        story.AtPhase(story.B, Phase.Gate, world => world.Admin.Pin(SimResources.Agent, story.B));

        story.Until(() => story.B.Disk.Last?.Verdict is Verdict.TrialFailed or Verdict.Patched, "its run ends");

        Assert.That(story.B.Disk.Last!.Trial!.Carriers.Single().CanAnswer, Is.False);
        Assert.That(story.B.Disk.Last.Verdict, Is.EqualTo(panics ? Verdict.TrialFailed : Verdict.Patched));
    }
}
