using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>"pcmk-kpatch update --at", and live patches that come while an update waits.</summary>
public sealed partial class UpdateTests
{
    private static readonly TimeSpan s_later = TimeSpan.FromHours(1);

    [Test]
    public void the_nodes_get_ready_at_once_and_begin_at_that_time_in_their_order([Values(2, 3)] int nodes)
    {
        var story = Scheduled(new() { Nodes = nodes, Policy = Parameters.Defaults with { Order = "nodeb,nodea" } });
        var at = story.World.Admin.Updates.Request!.At;
        Assert.That(story.World.Nodes.Select(node => node.StateAttribute), Is.All.StartWith("waiting schedule.update"));

        story.Until(() => story.World.Admin.Updates.Request is null, "it ends", 2 * s_later).UntilEnded();

        var runs = story.World.Nodes.Select(node => node.Disk.Last!).OrderBy(run => run.TokenTaken).ToList();
        Assert.That(runs[0].Node, Is.EqualTo(story.B.Name));
        Assert.That(runs[0].TokenTaken - at, Is.InRange(TimeSpan.Zero, TimeSpan.FromMinutes(1)));
    }

    [Test]
    public void a_live_patch_does_not_wait_for_it_nor_for_nodes_that_do()
    {
        var story = Scheduled(new() { Policy = Timing.Policy with { Order = "nodea,nodeb,nodec" } });

        story.World.Nodes.ForEach(node => node.Disk.Installed = SimDisk.Patch(1));

        story.Until(() => story.World.Nodes.TrueForAll(node => node.Disk.Results.Any()), "all are patched");
        var (first, second) = (story.A.Disk.Last!, story.B.Disk.History.MinBy(run => run.Started)!);
        Assert.That(second.TokenTaken - first.Ended, Is.InRange(TimeSpan.Zero, TimeSpan.FromSeconds(45)));
        Assert.That(story.World.Nodes.Select(node => (node.BootCount, node.Disk.Last!.Verdict)),
            Is.All.EqualTo((1, Verdict.Patched)));
    }

    [Test]
    public void a_live_patch_that_waits_too_is_named()
    {
        var story = Scheduled(new());
        story.World.Admin.Hold(node: null);

        story.B.Disk.Installed = SimDisk.Patch(1);

        story.Until(() => story.B.StateAttribute!.Contains(SimDisk.Patch(1).Name), "its state names the patch");
    }

    [Test]
    public void a_newer_live_patch_than_its_own_does_not_stop_it()
    {
        var story = Scheduled(new(), offered: SimDisk.Packaged(1));
        foreach (var node in story.World.Nodes)
        {
            node.Disk.Installed = SimDisk.Patch(2);
            node.Packages.Installed.Add(SimPackages.PackageOf(SimDisk.Patch(2)));
        }

        story.Until(() => story.World.Admin.Updates.Request is null, "it ends", 2 * s_later).UntilEnded();

        Assert.That(story.World.Nodes.Select(node => node.Packages.Installed), Has.All.Contain(s_newApp));
        Assert.That(story.World.Nodes.Select(node => node.Kernel.View().InForce),
            Is.All.EqualTo(SimDisk.Patch(2).Name));
    }

    [Test]
    public void each_run_says_who_has_asked_and_what_its_node_had_before()
    {
        var story = new Story().UntilAllPatched();
        story.World.Admin.Updates.Place();
        var asked = story.World.Admin.Updates.Request!.Since;

        var run = NodeHistory.Parse(NodeHistory.Text("a", story.UntilEnded().A.Disk.History))!.Runs[0];

        Assert.That((run.StartedBy, run.OldKernel, run.NewKernel, run.From.Single()),
            Is.EqualTo(("anna", SimKernel.Release, SimKernel.NewerRelease, SimDisk.Patch(1).Name)));
        Assert.That(run.Requested, Is.EqualTo(asked).Within(TimeSpan.FromSeconds(1)));
        Assert.That(story.B.Packages.ReadPast(run.Update!).Records.Keys, Is.EquivalentTo(["nodea", "nodeb", "nodec"]));
    }

    private static Story Scheduled(WorldOptions options, PatchModule? offered = null)
    {
        var story = new Story(options);
        story.World.Nodes.ForEach(node => (node.Disk.Installed, node.Packages.OfferedPatch) = (null, offered));
        story.World.Admin.Updates.Place(SimKernel.Release, after: s_later);
        story.World.Run(TimeSpan.FromMinutes(5));
        return story;
    }
}
