using NUnit.Framework;

namespace PcmkKpatch.Tests.Suites;

/// <summary>A node has started its new kernel, but the patch for that kernel cannot be loaded.</summary>
public sealed class PatchAfterRebootTests
{
    [Test]
    public void a_run_says_which_check_refuses_the_patch_after_the_reboot()
    {
        var story = Story.WithNewKernel();
        var build = story.A.Disk.InstalledForNewer!.BuildId;
        story.AtPhase(story.A, Phase.Rejoin, _ => story.A.Disk.Quarantined.Add(build));
        story.UntilPhase(story.A, Phase.Soak);

        Assert.That(story.A.Disk.Journal!.Patch, Is.Null);
        Assert.That(story.A.Worker.Messages, Has.Some.Match(@"loads no patch: .*\(patch.quarantined\)"));
    }

    [Test]
    public void a_run_says_that_the_new_kernel_has_a_newer_patch_already()
    {
        var story = Story.WithNewKernel();
        var newer = story.A.Disk.InstalledForNewer! with { Name = "kpatch_9_9", BuildId = "b009" };
        story.AtPhase(story.A, Phase.Rejoin, _ => story.A.Kernel.LoadAtBoot(newer));
        story.UntilPhase(story.A, Phase.Soak);

        Assert.That(story.A.Kernel.HasInForce(newer));
        Assert.That(story.A.Worker.Messages, Has.Some.Contain("loads no patch: a newer patch"));
    }

    [Test]
    public void a_run_says_which_node_was_lost_before_it_could_patch_the_new_kernel()
    {
        var story = Story.WithNewKernel();
        story.UntilPhase(story.A, Phase.Rejoin);
        story.A.KdumpReadyAt = story.World.Now + TimeSpan.FromMinutes(5);
        story.UntilReported(story.A, "kdump is not ready");
        story.B.PowerOff("power cut");
        story.UntilPhase(story.A, Phase.Soak);

        Assert.That(story.A.Disk.Journal!.Patch, Is.Null);
        Assert.That(story.A.Worker.Messages, Has.Some.Contain($"loads no patch: {story.B.Name} was lost"));
    }
}
