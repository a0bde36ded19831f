using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>You push a configuration that you have saved before the first node was updated.</summary>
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
}
