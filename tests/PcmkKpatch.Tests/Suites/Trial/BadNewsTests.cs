using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>Law 10: you are told at once if no service runs, and soon if a node stays away.</summary>
public sealed class BadNewsTests
{
    private static readonly WorldOptions s_two = new()
    {
        Nodes = 2,
        Policy = Parameters.Defaults with { Order = Timing.Policy.Order },
        Times = WorkerTimes.Default,
    };

    [TestCase(Phase.Update)]
    [TestCase(Phase.Soak)]
    public void a_node_that_returns_without_quorum_names_the_command_within_a_minute(Phase phase)
    {
        var story = Updating();
        story.UntilPhase(story.A, phase).B.StaysDown = true;
        story.B.PowerOff("power cut");
        if (phase == Phase.Soak)
            story.A.PowerOff("power cut");
        var boots = story.A.BootCount;
        story.Until(() => story.A.BootCount > boots, "it boots").World.Run(TimeSpan.FromMinutes(1));

        Assert.That(story.A.Worker.Notices.Select(notice => notice.Why), Has.One.EndWith(": pcs quorum unblock"));
        story.World.Run(TimeSpan.FromMinutes(20));
        Assert.That(story.A.Runtime.RequiredAction, Does.Contain("(cluster.isolated)"));
    }

    [Test]
    public void a_normal_reboot_is_no_news()
    {
        var story = Updating();

        story.Until(() => story.B.Disk.Last is not null, "both are updated", TimeSpan.FromHours(1));

        Assert.That(ListAlarms(story), Is.Empty);
    }

    [TestCase(false, 10)]
    [TestCase(true, 1)]
    public void a_node_that_stays_away_is_reported_after_twice_its_last_absence(bool hasBeenAway, int minutes)
    {
        var story = Updating();
        if (hasBeenAway)
        {
            story.Until(() => story.World.Admin.Updates.Request is null, "both are updated", TimeSpan.FromHours(1));
            story.World.Nodes.ForEach(node => node.Packages.Offered["app"] = "3");
            story.UntilEnded().World.Admin.Updates.Place(SimKernel.Release);
        }

        story.UntilPhase(story.A, Phase.Update).A.StaysDown = true;
        story.World.Run(TimeSpan.FromMinutes(minutes) - TimeSpan.FromSeconds(10));
        Assert.That(ListAlarms(story), Is.Empty);
        story.World.Run(TimeSpan.FromSeconds(45));

        Assert.That(ListAlarms(story), Has.One.Contain("(token.update)"));
    }

    [TestCase(Phase.BeforeReturn)]
    [TestCase(Phase.AfterReturn)]
    public void an_abort_ends_a_hook_that_hangs_on_the_way_back(Phase phase)
    {
        var story = Story.PatchingA(policy: s_two.Policy with { Hook = SimHook.Path });
        (story.A.Hook.Troubled, story.A.Hook.Time) = (phase, TimeSpan.FromHours(1));
        story.A.Hook.Effect = () => story.World.After(TimeSpan.FromSeconds(5), () => story.World.Admin.Abort(story.A));

        story.Until(() => story.A.Disk.Last is not null, "the run ends", TimeSpan.FromMinutes(3));

        story.ExpectEnd(Verdict.HookFailed, TokenState.Halted);
        Assert.That(story.Token.Reason, Does.Contain("anna aborted"));
    }

    private static Story Updating()
    {
        var story = new Story(s_two);
        story.World.Nodes.ForEach(node => node.Disk.Installed = null);
        story.World.Admin.Updates.Place(SimKernel.Release);
        return story;
    }

    private static IEnumerable<string> ListAlarms(Story story) => story.World.Nodes
        .SelectMany(node => node.Worker.Notices.Concat(node.Agent.Notices))
        .Where(notice => notice.Event == Event.ActionRequired).Select(notice => notice.Why);
}
