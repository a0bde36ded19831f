using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>The reboot after an update.</summary>
public sealed partial class UpdateTests
{
    [Test]
    public void a_node_is_not_rebooted_if_its_update_has_broken_its_boot()
    {
        var story = Requested();
        BootObstacle empty = new(Catalogue.RebootLoader, "grub.cfg is empty", "write it again");
        story.AtPhase(story.A, Phase.Update, _ => story.A.BootObstacles = [empty]);

        story.Until(() => story.Token.State == TokenState.Parked, "the node is parked");

        Assert.That(story.Token.Reason, Does.Contain("(reboot.loader)"));
        Assert.That(story.A.BootCount, Is.EqualTo(1));
    }

    [Test]
    public void a_cluster_that_a_timer_starts_is_updated([Values(2, 3)] int nodes)
    {
        var story = Requested(new WorldOptions { Nodes = nodes, Policy = Parameters.Defaults });
        story.World.Nodes.ForEach(node => node.ClusterDelay = TimeSpan.FromSeconds(186));

        ExpectAllUpdated(story.UntilEnded());
    }
}
