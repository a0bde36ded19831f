using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>A reboot and a patch are due. "plan" must name the one that the run then does.</summary>
public sealed class DueWorkTests
{
    public enum Obstacle
    {
        None,
        ClusterDisabledAtBoot,
        PackagesAreChanged,
        QuorumNeedsThisNode,
        Hold,
    }

    [TestCase(Obstacle.None, "reboot")]
    [TestCase(Obstacle.ClusterDisabledAtBoot, "patch")]
    [TestCase(Obstacle.PackagesAreChanged, "patch")]
    [TestCase(Obstacle.QuorumNeedsThisNode, "patch")]
    [TestCase(Obstacle.Hold, "nothing")]
    public void the_run_does_what_the_checks_of_all_stages_choose(Obstacle obstacle, string expected)
    {
        var story = Story.WithNewKernel(Story.Rebooting with
        {
            Nodes = 2,
            Policy = Story.Rebooting.Policy with { Gates = "survivable.quorum=warn" },
            WrapPorts = (ports, _) => obstacle == Obstacle.QuorumNeedsThisNode
                ? ports with { Forecast = new TieBreaker(ports.Forecast) }
                : ports,
        });
        story.A.ClusterDisabledAtBoot = obstacle == Obstacle.ClusterDisabledAtBoot;
        story.A.IsChangingPackages = obstacle == Obstacle.PackagesAreChanged;
        story.World.Admin.EditToken(null);
        story.World.Admin.Hold(obstacle == Obstacle.Hold ? story.A : story.B);
        story.World.Run(TimeSpan.FromSeconds(30));

        var planned = Plan(story.World, story.A);
        story.World.Admin.Resume();
        story.World.RunUntil(() => story.A.Disk.History.Count > 0, TimeSpan.FromMinutes(5));

        var done = story.A.Disk.History.LastOrDefault();
        Assert.That(NameOf(planned?.Work), Is.EqualTo(expected));
        Assert.That(NameOf(done?.Work), Is.EqualTo(expected));
    }

    [TestCase(KernelReboot.No, "reboot", false)]
    [TestCase(KernelReboot.Yes, "wait", true)]
    [TestCase(KernelReboot.Yes, null, true)]
    [TestCase(KernelReboot.Needed, "reboot kernel=5.14.0-1", true)]
    [TestCase(KernelReboot.Needed, "unknown kernel=5.14.0-1", true)]
    [TestCase(KernelReboot.Needed, "wait kernel=5.14.0-1", false)]
    [TestCase(KernelReboot.Needed, null, false)]
    public void the_last_self_check_says_whether_a_reboot_is_due(KernelReboot reboot, string? need, bool isDue)
    {
        var policy = Parameters.Defaults with { Reboot = reboot };

        Assert.That(DueWork.FindReboot(policy, "5.14.0-1", "5.14.0-2", need) is not null, Is.EqualTo(isDue));
        Assert.That(DueWork.FindReboot(policy, "5.14.0-2", "5.14.0-1", need), Is.Null);
        Assert.That(DueWork.FindReboot(policy, "5.14.0-1", null, need), Is.Null);
    }

    private static DueTask? Plan(World world, SimNode node)
    {
        var checks = new Preflight(node.Worker.Ports, world.Policy, node.Name, world.MomentOn(node));
        return DueWork.Choose(DueWork.Read(world.Policy, checks.Kernel, checks.Ports), task =>
        {
            var asked = checks.For(task);
            return asked.FindOnThisNode().Concat(asked.Find(Scope.Node))
                .FirstOrDefault(issue => asked.Levels.LevelOf(issue) == GateLevel.Refuse);
        }).Chosen;
    }

    private static string NameOf(Work? work) => work?.Changes switch
    {
        [BootKernel, ..] => "reboot",
        [LoadPatch] => "patch",
        _ => "nothing",
    };
}
