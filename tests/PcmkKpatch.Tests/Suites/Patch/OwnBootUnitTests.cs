using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>Nodes without kpatch.service. Our own unit loads their patch at boot.</summary>
public sealed class OwnBootUnitTests
{
    [Test]
    public void a_patch_survives_each_reboot_without_another_run([Values(2, 3)] int nodes)
    {
        var story = WithoutService(new Story(new WorldOptions { Nodes = nodes })).UntilEnded();
        var run = story.A.Disk.Last!.Id;

        for (var boots = 0; boots < 2; boots++)
        {
            Assert.That(Reboot(story).Select(patch => patch.BuildId), Is.EqualTo([story.A.Disk.Installed!.BuildId]));
            Assert.That(story.UntilEnded().A.Disk.Last!.Id, Is.EqualTo(run));
        }
    }

    [Test]
    public void it_also_survives_if_you_disable_the_service()
    {
        var story = Story.PatchingA().UntilEnded();
        story.A.Disk.Boot.Enabled = false;

        Assert.That(Reboot(story), Has.Count.EqualTo(1));
    }

    [Test]
    public void a_patch_that_has_crashed_the_node_on_probation_is_not_loaded()
    {
        var story = WithoutService(Story.PatchingA(LoadOutcome.PanicLate));
        story.Until(() => story.A.Disk.Boot.Modules.Count == 1, "it is persisted");
        story.Until(() => story.A is { BootCount: 2, Joined: true }, "it comes back");

        Assert.That(story.A.Kernel.View().Patches, Is.Empty);
        Assert.That(Reboot(story.UntilEnded()), Is.Empty);
    }

    [Test]
    public void the_former_patch_returns_at_each_boot_after_the_new_one_has_crashed_the_node()
    {
        var story = WithoutService(Story.PatchingA()).UntilEnded();
        (story.A.Disk.Installed, story.A.NextLoad) = (SimDisk.Patch(2), LoadOutcome.PanicLate);
        story.Until(() => story.A.Disk.Quarantined.Count == 1, "the newer patch is quarantined");

        Assert.That(story.A.Kernel.HasInForce(SimDisk.Patch(1)));
        Assert.That(Reboot(story.UntilEnded()).Single().BuildId, Is.EqualTo(SimDisk.Patch(1).BuildId));
    }

    [Test]
    public void a_quarantined_patch_is_not_loaded_although_its_copy_is_still_there()
    {
        var story = WithoutService(Story.PatchingA()).UntilEnded();
        story.A.Disk.Quarantined.Add(story.A.Disk.Installed!.BuildId);

        Assert.That(Reboot(story), Is.Empty);
    }

    [Test]
    public void a_patch_is_not_loaded_before_its_run_has_persisted_it()
    {
        var story = WithoutService(Story.PatchingA());
        story.A.Disk.Boot.Modules.Add(story.A.Disk.Installed!);
        story.UntilPhase(story.A, Phase.Soak);

        Assert.That(Reboot(story), Is.Empty);
    }

    [Test]
    public void if_the_load_at_boot_fails_a_new_run_loads_the_patch([Values] bool isToolFailing)
    {
        var story = WithoutService(Story.PatchingA()).UntilEnded();
        story.A.LoadAtBootOutcome = LoadOutcome.Refuse;
        story.A.FailingTool = isToolFailing ? ("Boot.FindLeftToUs", TimeSpan.MaxValue) : null;

        Assert.That(Reboot(story), Is.Empty);
        story.Until(() => !story.A.PatchIsDue(), "a run has loaded it");
    }

    private static Story WithoutService(Story story)
    {
        story.World.Nodes.ForEach(node => node.Disk.Boot.ServiceInstalled = false);
        return story;
    }

    // Returns the patches that the node has when it joins.
    private static IReadOnlyList<LivePatch> Reboot(Story story)
    {
        var boots = story.A.BootCount;
        story.A.Reboot();
        story.Until(() => story.A.BootCount > boots && story.A.Joined, "it comes back");
        return story.A.Kernel.View().Patches;
    }
}
