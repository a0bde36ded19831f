using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>A drain ends if a service does not start on the other node.</summary>
public sealed partial class NeededNodeTests
{
    [Test]
    public void a_needed_node_returns_although_our_late_standby_has_replaced_yours()
    {
        var options = new WorldOptions { Nodes = 2, Policy = Parameters.Defaults };
        var story = new Story(options with { StandbyLag = TimeSpan.FromSeconds(3) });
        story.OnlyPatch(story.A).UntilReported(story.A, "putting nodea in standby");
        story.World.Admin.StandbyOn(story.A);
        story.Until(() => story.InOurStandby(story.A), "our standby is written");

        BreaksDown(story.B);

        story.Until(() => story.A.Carries("vip"), "it takes the services back", TimeSpan.FromSeconds(30));
    }

    [Test]
    public void a_drain_ends_if_a_service_does_not_start_on_the_other_node()
    {
        var story = TwoNodes();
        story.World.Cluster.Resources.WillNotStart.Add(("vip", story.B));
        story.UntilFirstRunEnded();

        Assert.That(story.A.Disk.Last!.Verdict, Is.EqualTo(Verdict.DrainFailed));
        Assert.That(story.A.Disk.Last.Reason, Is.EqualTo("vip did not start on another node"));
        Assert.That(story.World.Laws.Marks.Keys, Does.Not.Contain("load"));
        Assert.That(story.A.Running, Does.ContainKey("vip"));
    }

    // The cluster tries a failed promotion again and again, so it is never idle. The second try may succeed.
    [TestCase(1, Verdict.Patched)]
    [TestCase(1000, Verdict.DrainFailed)]
    public void a_drain_ends_if_promotions_on_the_other_node_keep_failing(int failures, Verdict verdict)
    {
        var story = TwoNodes();
        story.World.Cluster.Resources.PromotionWillFail.AddRange(Enumerable.Repeat(story.B, failures));
        story.Until(() => story.A.Running.Count == 0, "the node is drained");
        var drained = story.World.Now;

        story.Until(
            () => story.World.Nodes.Exists(node => node.Running.GetValueOrDefault("db") == "Promoted"),
            "the database is back");

        Assert.That(story.World.Now - drained, Is.LessThan(TimeSpan.FromMinutes(1)));
        story.UntilFirstRunEnded();
        Assert.That(story.A.Disk.Last!.Verdict, Is.EqualTo(verdict), story.A.Disk.Last.Reason);
    }

    [Test]
    public void after_three_failed_drains_the_rollout_halts()
    {
        var story = TwoNodes();
        var drains = 0;
        story.World.Cluster.Resources.WillNotStart.Add(("vip", story.B));
        for (; drains < 10 && story.Token.State != TokenState.Halted; drains++)
        {
            var last = story.A.Disk.Last?.Id;
            Assert.That(
                story.World.RunUntil(() => story.A.Disk.Last is { } run && run.Id != last, TimeSpan.FromDays(2)),
                Is.True);
        }

        Assert.That(drains, Is.EqualTo(Run.MostFailedDrains));
        Assert.That(story.Token.Reason, Does.Contain("was drained 3 times"));

        story.World.Admin.Resume();
        story.UntilPhase(story.A, Phase.Drain);
    }
}
