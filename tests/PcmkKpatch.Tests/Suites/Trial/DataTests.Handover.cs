using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>The node of the primary hands it over, and waits as its replica.</summary>
public sealed partial class DataTests
{
    private static readonly TimeSpan s_long = TimeSpan.FromHours(1);

    [Test]
    public void a_crash_in_the_trial_loses_no_write_and_needs_nobody(
        [Values(2, 3)] int nodes, [Values(30, 500)] int seconds)
    {
        var story = InTrial(Begin(nodes));
        story.World.Run(TimeSpan.FromSeconds(seconds));

        story.B.StaysDown = true;
        story.B.PowerOff("panic under db");
        story.Until(() => story.World.Nodes.Exists(SimResources.IsTakingWrites), "it is up", TimeSpan.FromSeconds(15));
        story.Until(() => story.Token.State == TokenState.Halted, "the rollout halts", TimeSpan.FromSeconds(15));

        Assert.That((Lost(story), story.A.PatchIsDue()), Is.EqualTo((TimeSpan.Zero, true)));
        Assert.That(story.A.Partition!.Cib.Quarantines.Single().Node, Is.EqualTo(story.B.Name));
    }

    [Test]
    public void a_crash_before_the_replica_has_caught_up_loses_none_either([Values(1, 2, 20)] int seconds)
    {
        var story = Begin();
        story.World.Cluster.Resources.TimeToCatchUp = TimeSpan.FromSeconds(30);
        InTrial(story).World.Run(TimeSpan.FromSeconds(seconds));

        story.B.PowerOff("panic under db");
        story.UntilEnded();

        Assert.That((Lost(story), story.A.Disk.Last!.Verdict), Is.EqualTo((TimeSpan.Zero, Verdict.TrialFailed)));
    }

    [Test]
    public void the_primary_moves_once_and_its_replica_runs_throughout_its_trial([Values(1, 10)] int minutes)
    {
        var story = InTrial(Begin(policy: s_policy with { Probation = TimeSpan.FromMinutes(minutes) }));
        story.Until(() => story.A.Disk.Last is not null, "the handover ends");
        var began = story.World.Now;

        story.Until(() => !story.World.Cluster.Resources.Follows(story.A), "the replica stops", s_long);
        Assert.That(story.World.Now - began, Is.AtLeast(TimeSpan.FromMinutes(minutes) - TimeSpan.FromSeconds(2)));
        story.UntilAllPatched();

        var verdicts = story.A.Disk.History.Select(run => run.Verdict);
        Assert.That(verdicts, Is.EquivalentTo([Verdict.Deferred, Verdict.Patched]));
        Assert.That((story.B.Carries("db"), Lost(story)), Is.EqualTo((true, TimeSpan.Zero)));
    }

    [Test]
    public void a_replica_that_does_not_catch_up_waits_drained_and_nothing_is_blamed()
    {
        var story = InTrial(Begin());
        story.A.LagsSince = story.World.Now;

        story.Until(() => !story.A.PatchIsDue(), "it is patched", s_long).UntilAllPatched();

        Assert.That(story.A.Disk.History.Count(run => run.IsHandover), Is.EqualTo(1));
        Assert.That(story.A.Disk.Last!.Trial, Has.Property("IsDrained").True.And.Property("IsTried").True);
    }

    [Test]
    public void if_a_service_would_move_back_or_does_the_node_waits_drained([Values] bool isForeseen)
    {
        var story = Begin();
        if (isForeseen)
            story.World.Cluster.Resources.Homes["vip"] = story.A;
        else
            story.AtPhase(story.A, Phase.Drain, world => world.Cluster.Resources.Homes["vip"] = story.A);

        story.UntilAllPatched();

        Assert.That(story.A.Disk.History.Count(run => run.IsHandover), Is.EqualTo(isForeseen ? 0 : 1));
        Assert.That(story.A.Disk.Last!.Trial, Has.Property("IsDrained").True.And.Property("IsTried").True);
    }

    [Test]
    public void if_the_replica_cannot_be_promoted_the_old_primary_takes_over_again_by_itself()
    {
        var story = Begin();
        story.AtPhase(story.A, Phase.Gate, world => world.Cluster.Resources.PromotionWillFail.AddRange(
            Enumerable.Repeat(story.B, 2)));

        story.Until(() => story.A.Disk.Last is not null, "its run ends");

        Assert.That((story.A.Disk.Last!.Verdict.IsSuccess(), Lost(story)), Is.EqualTo((false, TimeSpan.Zero)));
        Assert.That(story.World.Nodes.Exists(SimResources.IsTakingWrites));
    }

    private static Story InTrial(Story story) =>
        story.Until(() => story.B.Carries("db"), "the changed node has the primary");
}
