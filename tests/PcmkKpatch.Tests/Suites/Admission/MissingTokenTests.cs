using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>Law 11: without a token no rollout begins. Only an administrator creates one.</summary>
public sealed class MissingTokenTests
{
    [Test]
    public void without_a_token_no_run_starts()
    {
        var story = WithoutToken();
        story.World.Run(TimeSpan.FromMinutes(10));

        Assert.That(story.World.Nodes.Select(node => node.Disk.Last), Has.All.Null);
        Assert.That(story.A.Worker.LastMessage, Is.EqualTo("no rollout is allowed (token.missing)"));
        Assert.That(story.A.StateAttribute, Is.EqualTo("waiting token.missing: no rollout is allowed"));
        Assert.That(story.World.Nodes.SelectMany(node => node.Worker.Notices), Is.Empty, "this is normal");

        story.World.Admin.Resume();
        story.UntilAllPatched();
    }

    [Test]
    public void you_are_notified_if_the_permission_disappears_after_a_rollout()
    {
        var story = new Story();
        story.UntilEnded();
        story.World.Admin.EditToken(null);
        story.World.Nodes.ForEach(node => node.Disk.Installed = SimDisk.Patch(2));

        story.World.Run(TimeSpan.FromMinutes(10));

        Assert.That(story.A.Worker.LastMessage, Does.Contain("(token.missing)").And.Contain("pcmk-kpatch status"));
        Assert.That(
            story.A.StateAttribute,
            Does.StartWith("action-required token.missing: no rollout is allowed. To do: see how")
                .And.EndWith("pcmk-kpatch status"),
            "what to do is published as a whole");
        Assert.That(story.A.Worker.Notices[^1].Event, Is.EqualTo(Event.ActionRequired));
    }

    // Otherwise the window would pass unused.
    [TestCase(false, "token.missing")]
    [TestCase(true, "schedule.hold-all")]
    public void the_missing_permission_is_reported_before_the_window_opens(bool isHeld, string issue)
    {
        var policy = Timing.Policy with { TimeZone = "UTC", Window = "Sat 22:00-23:00" };
        var story = WithoutToken(new WorldOptions { Policy = policy });
        if (isHeld)
            story.World.Admin.Hold(null);

        story.World.Run(TimeSpan.FromMinutes(1));

        Assert.That(story.A.Worker.LastMessage, Does.Contain($"({issue})"));
    }

    [Test]
    public void a_halted_rollout_stays_halted_if_its_token_disappears()
    {
        var story = new Story();
        story.A.NextLoad = LoadOutcome.Refuse;
        story.Until(() => story.Token.State == TokenState.Halted, "it is halted");
        var patched = story.World.Nodes.Count(node => !node.PatchIsDue());
        story.World.Admin.EditToken(null);

        story.World.Run(TimeSpan.FromMinutes(10));

        Assert.That(story.World.Nodes.Count(node => !node.PatchIsDue()), Is.EqualTo(patched));
    }

    [Test]
    public void a_rehearsal_needs_no_token_and_leaves_none()
    {
        var story = WithoutToken();
        story.World.Admin.Rehearse();

        story.Until(() => story.World.Nodes.TrueForAll(node => node.Disk.Rehearsed.Count == 1), "all went through it");
        story.World.Run(TimeSpan.FromMinutes(1));

        Assert.That(story.A.Partition!.Cib.Token, Is.Null);
        Assert.That(story.World.Nodes.TrueForAll(node => node.PatchIsDue()));
    }

    [TestCase(false)]
    [TestCase(true)]
    public void a_run_started_by_hand_needs_no_token_and_leaves_none(bool isWorkerKilled)
    {
        var story = WithoutToken();
        story.B.Agent.StartByHand();
        if (isWorkerKilled)
            story.When(call => call.Node == story.B && call.Port == "Token.Swap", (_, _) => Fault.CrashAfter);

        story.Until(() => !story.B.PatchIsDue() && story.B.Disk.Journal is null, "that node is patched");
        story.World.Run(TimeSpan.FromMinutes(1));

        Assert.That(story.A.Partition!.Cib.Token, Is.Null);
        Assert.That(story.A.PatchIsDue(), Is.True);

        story.World.Nodes.ForEach(node => node.Disk.Installed = SimDisk.Patch(2));
        story.World.Run(TimeSpan.FromMinutes(10));

        Assert.That(story.B.Worker.LastMessage, Is.EqualTo("no rollout is allowed (token.missing)"), "this is normal");
    }

    // "resume" would also allow all other nodes, so it must not be necessary. Law 7 holds without the token.
    [TestCase(LoadOutcome.Refuse, true)]
    [TestCase(LoadOutcome.PanicInLoad, false)]
    public void a_run_started_by_hand_that_fails_leaves_no_token_and_can_be_repeated_by_hand(
        LoadOutcome load, bool isLoadedThen)
    {
        var story = WithoutToken();
        story.B.NextLoad = load;
        story.B.Agent.StartByHand();
        story.Until(() => story.B.Disk.Last is not null, "it fails");
        story.World.Run(TimeSpan.FromMinutes(10));

        Assert.That(story.A.Partition!.Cib.Token, Is.Null);
        Assert.That(story.World.Laws.Marks["load"], Is.EqualTo(1), "no node tries it by itself");

        story.B.NextLoad = LoadOutcome.Accept;
        story.B.Agent.StartByHand();
        story.World.Run(TimeSpan.FromMinutes(5));

        Assert.That(story.B.PatchIsDue(), Is.EqualTo(!isLoadedThen));
    }

    [Test]
    public void a_run_started_by_hand_does_not_wait_because_the_last_one_was_refused()
    {
        var policy = Timing.Policy with { HealthCheck = "/usr/local/sbin/check", RetryDelay = TimeSpan.FromHours(1) };
        var story = WithoutToken(new WorldOptions { Policy = policy });
        story.B.HealthCheckFailure = "replication is behind";
        story.B.Agent.StartByHand();
        story.Until(() => story.B.Disk.Last?.Verdict == Verdict.Refused, "it is refused");

        story.B.HealthCheckFailure = null;
        story.B.Agent.StartByHand();

        story.Until(() => !story.B.PatchIsDue(), "the next run begins at once");
    }

    // Otherwise it would begin days later, when you do not expect it any more.
    [TestCase(true, "(schedule.hold-all). To do: to remove the hold, run: pcmk-kpatch hold --clear --all")]
    [TestCase(false, "(schedule.window). To do: wait until ")]
    public void debug_start_fails_at_once_while_no_run_may_start(bool isHeld, string why)
    {
        var window = isHeld ? "" : "Sat 22:00-23:00";
        var policy = Timing.Policy with { TimeZone = "UTC", Window = window };
        var story = WithoutToken(new WorldOptions { Policy = policy });
        if (isHeld)
            story.World.Admin.Hold(null);
        story.B.Agent.StartByHand();

        story.Until(() => !story.B.Runtime.IsDebugStart, "debug-start is over");

        Assert.That(story.B.Worker.Messages, Has.Some.Contain(why));
        Assert.That(story.B.Worker.Notices, Is.Empty);
        Assert.That(story.B.PatchIsDue());
    }

    [TestCase("free", "halted node=nodeb ")]
    [TestCase(null, null)]
    public void a_run_started_by_hand_that_fails_halts_a_rollout_only_if_it_was_allowed_meanwhile(
        string? token, string? after)
    {
        var story = WithoutToken();
        story.OnlyPatch(story.B).B.Agent.StartByHand();
        story.AtPhase(story.B, Phase.Load, world => world.Admin.EditToken(token));

        story.UntilEnded();

        Assert.That(story.B.Disk.Last!.Verdict, Is.EqualTo(Verdict.TakenAway));
        Assert.That(story.A.Partition!.Cib.Token, after is null ? Is.Null : Does.StartWith(after));
    }

    private static Story WithoutToken(WorldOptions? options = null)
    {
        var story = new Story(options);
        story.World.Admin.EditToken(null);
        return story;
    }
}
