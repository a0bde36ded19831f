using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>What a node does between two monitors if the cluster's configuration changes.</summary>
public sealed class WakeUpTests
{
    [TestCase(true, true, true)]
    [TestCase(true, false, false)]
    [TestCase(false, true, false)]
    public void the_worker_starts_if_the_next_monitor_would_start_it(bool isDue, bool isMonitored, bool isStarted)
    {
        var story = AtRest();
        story.A.Disk.Installed = isDue ? SimDisk.Patch(1) : null;

        WakeUp.StartWorkerIfNeeded(story.A.Agent, Timing.Policy, () => isMonitored);

        Assert.That(story.A.Worker.Runs, Is.EqualTo(isStarted));
    }

    [Test]
    public void no_worker_starts_while_another_node_is_parked()
    {
        var story = Story.PatchingA(LoadOutcome.Warn).UntilEnded();
        story.B.Agent.HasOldFiles = true;
        var life = story.B.Worker.Life;

        WakeUp.StartWorkerIfNeeded(story.B.Agent, Timing.Policy, () => true);

        Assert.That(story.B.Worker.Life, Is.EqualTo(life));
    }

    private static Story AtRest()
    {
        var story = new Story(Timing.Policy);
        story.World.Nodes.ForEach(node => node.Disk.Installed = null);
        return story.UntilEnded();
    }
}
