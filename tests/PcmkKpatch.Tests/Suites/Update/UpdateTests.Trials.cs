using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>An updated node gets its trial, also if the cluster does not show its update at first.</summary>
public sealed partial class UpdateTests
{
    // For a minute after its run, the worker only waits for a trial. Then it ends. The next node comes before that one
    // in the order, so it does not wait for its turn.
    [Test]
    public void a_node_whose_update_the_cluster_has_forgotten_still_gets_its_trial(
        [Values(2, 3)] int nodes, [Values(1, 121, 124, 127)] int secondsLater)
    {
        var story = Requested(new() { Nodes = nodes }, SimKernel.Release);
        var (world, admin) = (story.World, story.World.Admin);
        world.Nodes.ForEach(admin.Hold);
        story.Until(() => admin.Updates.Request!.IsAgreed, "all are ready");
        var saved = story.B.Partition!.Cib.Configuration;
        admin.ClearHold(story.B);
        story.Until(() => story.B.Disk.Last is not null, "one node is updated");
        world.Run(TimeSpan.FromSeconds(secondsLater));

        admin.Push(saved with { Holds = saved.Holds.Remove(story.A.Name) });
        story.Until(() => story.A.Disk.Last is not null, "the next node is updated");

        Assert.That(story.A.Disk.Last!.Trial?.Nodes, Is.EqualTo([story.B.Name]));
        Assert.That(story.B.BootCount, Is.EqualTo(2));
    }

    [Test]
    public void a_node_reports_its_update_after_the_loss_of_its_journal([Values(Phase.Rejoin, Phase.Soak)] Phase phase)
    {
        var story = Requested();
        story.UntilPhase(story.A, phase);
        var id = story.A.Disk.Journal!.Update!.Id;

        story.A.Disk.LoseJournal(damaged: false);
        story.Until(() => story.A.Report.Published is { IsSoakOwed: true, Getting: null }, "it has noticed that");

        Assert.That(story.A.Report.Published!.Has.Update, Is.EqualTo(id));
    }

    [Test]
    public void no_node_is_updated_while_another_one_has_not_published_its_kernel()
    {
        var story = Requested(new() { PublishingMayFail = true }, SimKernel.Release);
        story.B.FailingTool = ("Publisher.", TimeSpan.MaxValue);

        story.UntilReported(story.A, Catalogue.FleetSilent.Id);
        story.B.FailingTool = null;

        story.UntilEnded();
        Assert.That(story.World.Nodes.Select(node => node.Disk.Last!.Verdict), Is.All.EqualTo(Verdict.Rebooted));
    }

    [Test]
    public void a_run_that_was_refused_after_its_update_stays_in_the_history()
    {
        var story = Requested().UntilFirstRunEnded();
        var updated = RunSummary.Of(story.A.Disk.Last! with { Verdict = Verdict.Refused });
        var unchanged = updated with { Updated = null };

        Assert.That((updated.IsRepeatedBy(unchanged), unchanged.IsRepeatedBy(updated)), Is.EqualTo((false, true)));
    }
}
