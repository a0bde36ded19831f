using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;
using PcmkKpatch.Tests.Simulation.Laws;

namespace PcmkKpatch.Tests.Suites;

/// <summary>The pause between two nodes. The first one is back in service, but its run still holds the token.</summary>
public sealed class PauseTests
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMinutes(2);
    private static readonly Policy s_pausing = Timing.Policy with
    {
        Pause = s_pause,
        HealthCheck = "/usr/local/sbin/node-is-well",
    };

    [Test]
    public void the_next_node_starts_only_after_the_pause()
    {
        var story = new Story(s_pausing);
        var first = Paused(story);
        var began = story.World.Now;
        using (Assert.EnterMultipleScope())
        {
            Assert.That(story.InOurStandby(first), Is.False, "it is back in service");
            Assert.That(first.Running, Is.Not.Empty);
            Assert.That(first.Disk.Boot.Modules, Is.Empty, "it is not loaded at boot yet");
            Assert.That(first.StateAttribute, Is.EqualTo("pause"));
        }

        story.Until(
            () => story.Token.State != TokenState.Held || story.Token.Node != first.Name, "it releases the token");

        Assert.That(
            story.World.Now - began, Is.InRange(s_pause - TimeSpan.FromSeconds(1), s_pause + TimeSpan.FromSeconds(5)));
        Assert.That(first.Disk.Last?.Verdict, Is.EqualTo(Verdict.Patched).Or.Null);
        Assert.That(first.Disk.Boot.Modules, Has.Count.EqualTo(1));
        story.World.Run(TimeSpan.FromMinutes(20));
        Assert.That(Ending.AllPatched(story.World), Is.True);
    }

    [Test]
    public void the_pause_does_not_count_for_the_next_window()
    {
        var story = Story.PatchingA(policy: s_pausing);
        story.UntilEnded();

        Assert.That(story.A.Disk.Last!.PauseTime, Is.GreaterThanOrEqualTo(s_pause));
        Assert.That(Run.Estimate(s_pausing, story.A.Disk.Last, Work.None), Is.LessThan(TimeSpan.FromMinutes(1)));
    }

    [Test]
    public void a_shorter_pause_takes_effect_at_once()
    {
        var story = Pausing(s_pausing with { Pause = TimeSpan.FromHours(20) });
        story.World.Admin.ChangeParameters(s_pausing with { Pause = TimeSpan.Zero });

        story.UntilEnded();

        story.ExpectEnd(Verdict.Patched, TokenState.Free);
    }

    [Test]
    public void the_pause_ends_even_if_the_parameters_cannot_be_read()
    {
        var story = Pausing();
        story.World.Faults = new Always("Host.ReadPolicy", Fault.FailBefore);

        story.UntilFirstRunEnded();

        story.ExpectEnd(Verdict.Patched, TokenState.Free);
        Assert.That(story.A.Disk.Last!.PauseTime, Is.GreaterThanOrEqualTo(s_pause));
    }

    [Test]
    public void disabling_the_agent_does_not_end_the_pause()
    {
        var story = Pausing();
        var began = story.World.Now;
        story.World.Admin.Disable(SimResources.Agent);

        story.UntilFirstRunEnded();

        Assert.That(story.World.Now - began, Is.GreaterThan(s_pause - TimeSpan.FromSeconds(1)));
        Assert.That(story.A.Disk.Last!.Verdict, Is.EqualTo(Verdict.Patched));
    }

    [Test]
    public void a_token_taken_away_during_the_pause_halts()
    {
        var story = Pausing();
        story.World.Admin.EditToken(Token.Free.Text);

        story.UntilEnded();

        story.ExpectEnd(Verdict.TakenAway, TokenState.Halted);
        Assert.That(story.A.PatchIsDue(), Is.False);
    }

    [TestCase(true)]
    [TestCase(false)]
    public void a_problem_during_the_pause_parks_the_node(bool kernel)
    {
        var story = Pausing();
        if (kernel)
            story.A.Kernel.Warn();
        else
            story.A.HealthCheckFailure = "exit code 1: orders are slow";

        story.UntilEnded();

        using (Assert.EnterMultipleScope())
        {
            story.ExpectParked();
            Assert.That(story.Token.Reason, Does.Contain(kernel ? "WARNING" : "orders are slow"));
            Assert.That(story.A.PatchIsDue(), Is.False);
            Assert.That(story.A.Disk.Boot.Modules, Is.Empty);
        }
    }

    [Test]
    public void unreadable_health_at_the_end_of_the_pause_is_read_again_and_then_parks()
    {
        var story = Pausing();
        story.World.Faults = new Always("Health.ReadSince", Fault.FailBefore);
        story.World.Run(s_pause + TimeSpan.FromSeconds(30));
        Assert.That(story.A.Worker.LastMessage, Does.Contain("Health.ReadSince"));

        story.UntilEnded().ExpectParked();
    }

    [Test]
    public void a_patch_removed_during_the_pause_halts()
    {
        var story = Pausing();
        story.A.Kernel.LoadAtBoot(SimDisk.Patch(2));

        story.UntilEnded();

        story.ExpectEnd(Verdict.LoadRefused, TokenState.Halted);
    }

    [Test]
    public void a_crash_during_the_pause_quarantines_the_patch_and_halts()
    {
        var story = Pausing();
        story.A.PowerOff("panic under load");

        story.UntilEnded();

        using (Assert.EnterMultipleScope())
        {
            story.ExpectEnd(Verdict.NodeDown, TokenState.Halted);
            Assert.That(story.A.Disk.Last?.Reason, Does.Contain("in its pause"));
            Assert.That(story.A.Disk.Quarantined, Has.Count.EqualTo(1));
        }
    }

    [Test]
    public void our_standby_that_reappears_during_the_pause_is_cleared()
    {
        var story = Pausing();
        story.World.Run(TimeSpan.FromMinutes(1));
        story.World.Cluster.SetPermanent(story.A, story.A, Standby.OurValue, Writer.Cluster);

        story.UntilEnded();

        Assert.That((story.A.Disk.Last?.Verdict, story.InOurStandby(story.A)), Is.EqualTo((Verdict.Patched, false)));
        Assert.That(
            story.A.Disk.Last!.PauseTime, Is.GreaterThan(s_pause + TimeSpan.FromSeconds(50)), "both parts of it");
    }

    // Only the first node has a patch to load.
    private static Story Pausing(Policy? policy = null)
    {
        var story = Story.PatchingA(policy: policy ?? s_pausing);
        Paused(story);
        return story;
    }

    private static SimNode Paused(Story story)
    {
        story.Until(
            () =>
                story.World.Nodes.Exists(n =>
                    n.Disk.Journal?.Phase == Phase.Pause
                    && n.Worker.LastMessage.Contains("pausing", StringComparison.Ordinal)),
            "a node pauses");
        return story.World.Nodes.Find(n => n.Disk.Journal?.Phase == Phase.Pause)!;
    }
}
