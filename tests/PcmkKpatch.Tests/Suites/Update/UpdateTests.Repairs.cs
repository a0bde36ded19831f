using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>A node repairs its update once by itself.</summary>
public sealed partial class UpdateTests
{
    [Test]
    public void a_transaction_that_fails_only_once_needs_nobody(
        [Values(TransactionOutcome.PreFails, TransactionOutcome.PostFails, TransactionOutcome.Killed)]
        TransactionOutcome outcome)
    {
        var story = Failing(outcome);
        story.Until(() => story.A.Packages.IsInstalling, "dnf runs").A.Packages.NextOutcome = default;

        ExpectAllUpdated(story);

        Assert.That((story.A.Disk.Last!.Update!.Repairs, story.A.Packages.Unfinished.Count), Is.EqualTo((1, 0)));
    }

    [Test]
    public void a_power_cut_in_the_transaction_needs_nobody()
    {
        var story = Requested();

        story.Until(() => story.A.Packages.Installed.Contains(s_newApp), "half is installed").A.PowerOff("power cut");

        ExpectAllUpdated(story);
    }

    [Test]
    public void a_parked_node_does_not_leave_for_its_repair_while_another_one_is_missing()
    {
        var story = Failing(TransactionOutcome.PostFails).UntilEnded();
        story.A.Packages.NextOutcome = TransactionOutcome.Complete;
        story.World.Cluster.Membership.StopStack(story.B);
        story.World.Run(TimeSpan.FromSeconds(10));

        story.World.Admin.Updates.Repair(story.A);
        story.UntilReported(story.A, "nodeb");

        Assert.That(story.A.Partition, Is.Not.Null);
        story.World.Cluster.Membership.Join(story.B);
        ExpectAllUpdated(story);
    }
}
