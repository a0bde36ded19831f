using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>The trial knows from the reports which nodes have the change.</summary>
public sealed partial class TrialTests
{
    [Test]
    public void a_node_that_cannot_say_what_it_is_getting_is_neither_drained_nor_patched()
    {
        var story = Story.PatchingA();
        story.A.FailingTool = ("Reports.Publish", TimeSpan.MaxValue);

        story.Until(() => story.A.Disk.Last is not null, "its run ends", TimeSpan.FromMinutes(15));

        story.ExpectEnd(Verdict.Refused, TokenState.Free);
        Assert.That((story.A.PatchIsDue(), story.A.Disk.Last!.DrainRecord), Is.EqualTo((true, (DrainRecord?)null)));
    }

    [Test]
    public void a_node_that_can_report_nothing_after_its_load_gets_its_trial()
    {
        var story = new Story(new WorldOptions { Policy = s_policy, PublishingMayFail = true });
        story.AtPhase(story.A, Phase.Load, _ => story.A.FailingTool = ("Reports.Publish", TimeSpan.MaxValue));

        story.Until(() => story.B.Disk.Last is not null, "the run of the second node ends");

        Assert.That(story.A.Report.Published!.Has.Patches, Is.Empty);
        Assert.That(story.B.Disk.Last!.Trial?.Nodes, Is.EqualTo([story.A.Name]));
    }

    [Test]
    public void no_run_reads_the_history_of_nodes_that_report([Values] bool reboots)
    {
        var story = reboots ? Story.WithNewKernel() : new Story(s_policy);
        var isRead = false;
        // Only the estimate of its absence needs it.
        story.When(
            call => call is { Port: "Trials.ReadHistories", Node.Disk.Journal.Phase: not Phase.Reboot },
            _ => isRead = true);

        story.UntilEnded();

        Assert.That(isRead, Is.False);
    }

    [Test]
    public void no_run_begins_while_the_report_of_another_node_is_missing()
    {
        var story = new Story(s_policy);
        story.B.Report.IsUnknown = true;
        story.World.Admin.Hold(node: null);
        story.World.Run(TimeSpan.FromMinutes(1));
        story.World.Admin.Hold(story.B);
        story.World.Admin.ClearHold(node: null);

        story.UntilReported(story.A, Catalogue.FleetSilent.Id);
        story.B.Report.IsUnknown = false;

        story.UntilResult(story.A);
    }

    [Test]
    public void a_node_with_the_last_release_gets_its_trial_without_a_report()
    {
        var story = new Story(s_policy);
        (story.A.Version, story.A.Report.IsUnknown) = ("0.3.0", true);

        story.Until(() => story.B.Disk.Last is not null, "the run of the second node ends");

        Assert.That(story.B.Disk.Last!.Trial?.Nodes, Is.EqualTo([story.A.Name]));
    }

    [Test]
    public void after_a_restart_of_the_cluster_a_node_in_standby_reports_what_it_has()
    {
        var story = new Story(s_policy).UntilEnded();
        story.InAdministratorsStandby(story.A).Until(() => story.A.Wanted is null, "its agent is stopped");
        story.World.Cluster.Membership.StopStack(story.A);
        story.Until(() => story.A.Partition is null, "it has left");

        story.World.Cluster.Membership.Join(story.A);
        story.Until(() => story.A.Report.Published is not null, "it is probed");

        Assert.That(story.A.Report.Published!.Has.Patches, Is.EqualTo([SimDisk.Patch(1).Name]));
    }

    [Test]
    public void a_node_that_was_upgraded_makes_its_report_from_its_runs()
    {
        var story = new Story(s_policy).UntilEnded();
        story.World.Run(TimeSpan.FromMinutes(5));
        var before = story.B.Report.Attribute;

        (story.B.Report.Attribute, story.B.Report.Kept, story.B.Runtime.SentReport) = (null, null, null);

        story.Until(() => story.B.Report.Attribute == before, "it reports again", 2 * Timing.Monitor);
    }
}
