using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;
using PcmkKpatch.Tests.Simulation.Laws;

namespace PcmkKpatch.Tests.Suites;

/// <summary>A node is only rebooted if it can come back, and only drained if its stop can succeed.</summary>
public sealed class ComebackTests
{
    private static readonly BootObstacle s_locked = new(Catalogue.RebootPassphrase, "data is encrypted", "bind it");
    private static readonly VolumeHolder s_container = new("app", "the container backup", "podman stop backup");

    [Test]
    public void a_node_is_not_rebooted_until_its_boot_would_succeed([Values(2, 3)] int nodes)
    {
        var story = Rebooting(nodes);
        story.A.BootObstacles = [s_locked];
        story.Until(
            () => story.A.Worker.LastMessage.Contains("reboot.passphrase"), "it is named", TimeSpan.FromHours(1));
        story.World.Run(TimeSpan.FromMinutes(30));
        Assert.That(story.A.BootCount, Is.EqualTo(1));

        story.A.BootObstacles = [];

        story.Until(() => story.A.Kernel.Running == SimKernel.NewerRelease, "it reboots", TimeSpan.FromHours(3));
    }

    [Test]
    public void a_boot_that_breaks_during_the_drain_ends_the_run()
    {
        var story = Story.WithNewKernel();
        story.AtPhase(story.A, Phase.Drain, _ => story.A.BootObstacles = [s_locked]);

        story.World.RunUntil(() => story.A.Disk.Last is not null, TimeSpan.FromMinutes(30));

        Assert.That((story.A.Disk.Last?.RefusedBy, story.A.BootCount), Is.EqualTo(("reboot.passphrase", 1)));
    }

    [Test]
    public void a_rollback_does_not_reboot_a_node_that_would_not_come_back()
    {
        var story = Story.PatchingA(LoadOutcome.WarnInSoak, Timing.Policy with { Rollback = Rollback.Reboot });
        story.A.BootObstacles = [s_locked];

        story.Until(() => story.Token.State == TokenState.Parked, "the node is parked");

        Assert.That(story.A.Disk.Journal!.Reason, Does.Contain("(reboot.passphrase)"));
        Assert.That(story.A.BootCount, Is.EqualTo(1));
    }

    // The longer delay is more than any time limit of the run.
    [Test]
    public void a_cluster_that_a_timer_starts_is_rebooted_without_an_alarm(
        [Values(2, 3)] int nodes, [Values(186, 1200)] int seconds)
    {
        var story = Rebooting(nodes);
        story.World.Nodes.ForEach(node => node.ClusterDelay = TimeSpan.FromSeconds(seconds));

        story.UntilEnded(TimeSpan.FromHours(6));

        Assert.That(story.World.Nodes.Select(node => node.Kernel.Running), Is.All.EqualTo(SimKernel.NewerRelease));
        Assert.That(story.World.Nodes.Select(node => node.Disk.Last!.Verdict.IsSuccess()), Is.All.True);
        var notices = story.World.Nodes.SelectMany(node => node.Worker.Notices.Concat(node.Agent.Notices));
        Assert.That(notices.Where(notice => notice.Event == Event.ActionRequired), Is.Empty);
    }

    [Test]
    public void a_rollback_waits_for_the_timer()
    {
        var story = Story.PatchingA(LoadOutcome.WarnInSoak, Timing.Policy with { Rollback = Rollback.Reboot });
        story.A.ClusterDelay = TimeSpan.FromMinutes(5);

        story.UntilEnded();

        story.ExpectEnd(Verdict.Unhealthy, TokenState.Halted);
        Assert.That((story.A.BootCount, story.InOurStandby(story.A)), Is.EqualTo((2, false)));
    }

    [Test]
    public void a_node_is_not_drained_while_a_container_holds_its_volume([Values(2, 3)] int nodes)
    {
        var (story, node) = WithVolume(nodes);
        node.VolumeHolders = [s_container];

        story.Until(() => node.Disk.Last is not null, "its run ends", TimeSpan.FromHours(3));

        Assert.That((node.Disk.Last!.RefusedBy, node.Disk.Last.DrainSince is null),
            Is.EqualTo(("drain.volume-held", true)));
        node.VolumeHolders = [];
        story.Until(() => Ending.AllPatched(story.World), "all are patched", TimeSpan.FromHours(6));
    }

    [Test]
    public void a_container_that_starts_after_the_gate_prevents_the_standby([Values(2, 3)] int nodes)
    {
        var (story, node) = WithVolume(nodes);
        story.AtPhase(node, Phase.Standby, _ => node.VolumeHolders = [s_container]);

        story.Until(() => node.Disk.Last is not null || story.InOurStandby(node), "it acts", TimeSpan.FromHours(3));

        Assert.That((node.Disk.Last?.RefusedBy, story.InOurStandby(node)), Is.EqualTo(("drain.volume-held", false)));
    }

    // The node is the one that has the volume.
    private static (Story Story, SimNode Node) WithVolume(int nodes)
    {
        var story = new Story(new WorldOptions
        {
            Nodes = nodes,
            Policy = Parameters.Defaults,
            WrapPorts = (ports, _) => ports with { Cluster = new WithFileSystems(ports.Cluster) },
        });
        story.World.Config = story.World.Config with
        {
            ResourceParameters = new Dictionary<string, IReadOnlyList<KeyValuePair<string, string>>>
            {
                ["app"] = [new("directory", "/srv/app")],
            },
        };
        story.Until(() => story.World.Nodes.Exists(one => one.Running.ContainsKey("app")), "it runs");
        return (story, story.World.Nodes.Single(one => one.Running.ContainsKey("app")));
    }

    private static Story Rebooting(int nodes) => Story.WithNewKernel(
        new WorldOptions { Nodes = nodes, Policy = Parameters.Defaults with { Reboot = KernelReboot.Yes } });

    private sealed class WithFileSystems(ICluster inner) : ForwardingCluster(inner)
    {
        public override ClusterView Read(bool asksDc)
        {
            var view = base.Read(asksDc);
            static ResourceView Change(ResourceView resource) =>
                resource.Id == "app" ? resource with { Agent = "ocf:heartbeat:Filesystem" } : resource;
            return view with { Resources = [.. view.Resources.Select(Change)] };
        }
    }
}
