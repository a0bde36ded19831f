using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>Which kernel a node starts by default after a planned reboot. A new one must be checked first.</summary>
public sealed class DefaultKernelTests
{
    [TestCase(Phase.Reboot)]
    [TestCase(Phase.Rejoin)]
    public void an_abort_during_the_reboot_does_not_make_an_unchecked_kernel_the_default(Phase phase)
    {
        var story = Story.WithNewKernel();
        if (phase == Phase.Reboot)
            story.When(call => call.Port == "Host.Reboot", world => world.Admin.Abort(story.A));
        else
            story.AtPhase(story.A, phase, world => world.Admin.Abort(story.A));
        story.UntilEnded();

        story.ExpectEnd(Verdict.Aborted, TokenState.Halted);
        Assert.That(story.A.Kernel.Running, Is.EqualTo(SimKernel.NewerRelease));
        Assert.That(story.A.Disk.Boot.NextKernel, Is.EqualTo(SimKernel.Release));
        Assert.That(story.A.Disk.Last!.Reason, Does.EndWith($"but will start {SimKernel.Release} at its next boot"));
    }

    [TestCase(true)]
    [TestCase(false)]
    public void a_kernel_without_network_does_not_become_the_default(bool doYouRebootItAtOnce)
    {
        var story = Story.WithNewKernel();
        story.Until(() => !story.A.PoweredOn, "it reboots");
        story.World.Cluster.Membership.Split([story.A]);
        story.UntilPhase(story.A, Phase.Rejoin);
        if (!doYouRebootItAtOnce)
            story.Until(() => story.A.Disk.Journal?.Verdict == Verdict.RebootFailed, "it cannot return");
        Assert.That(story.A.Disk.Boot.NextKernel, Is.EqualTo(SimKernel.Release));

        story.A.Reboot();
        story.World.Cluster.Membership.Heal();
        story.UntilEnded();

        story.ExpectEnd(Verdict.RebootFailed, TokenState.Halted);
    }

    [Test]
    public void a_kernel_that_was_installed_during_the_run_stays_the_default()
    {
        const string Newest = "6.0.0-1";
        var story = Story.WithNewKernel();
        story.AtPhase(story.A, Phase.Soak, _ => story.A.Disk.Boot.DefaultKernel = Newest);
        story.UntilFirstRunEnded();

        Assert.That(story.A.Disk.Boot.NextKernel, Is.EqualTo(Newest));
    }

    [Test]
    public void a_new_kernel_that_cannot_be_made_the_default_is_reported()
    {
        var story = Story.WithNewKernel();
        story.AtPhase(
            story.A, Phase.Soak, world => story.A.FailingTool = ("BootLoader.", world.Now + TimeSpan.FromMinutes(10)));
        story.World.RunUntil(() => story.A.Disk.Last is not null, TimeSpan.FromMinutes(30));

        Assert.That(story.A.Disk.Last!.Verdict, Is.EqualTo(Verdict.Patched));
        Assert.That(story.A.Disk.Last.Reason, Does.Contain($"will start {SimKernel.Release} at its next boot"));
    }

    [Test]
    public void the_log_says_why_a_kernel_is_not_only_tried_once()
    {
        var story = Story.WithNewKernel();
        story.A.Disk.Boot.CanTryOnce = false;

        story.Until(() => !story.A.PoweredOn, "it reboots");

        Assert.That(story.World.Trace.ToString(), Does.Contain("because GRUB cannot write to this file system"));
    }

    [Test]
    public void a_kernel_that_cannot_be_tried_once_and_fails_is_not_started_on_another_node()
    {
        var story = Story.WithNewKernel();
        story.World.Nodes.ForEach(node => (node.Disk.Boot.CanTryOnce, node.NewerKernelPanics) = (false, true));
        story.UntilEnded();
        var boots = story.World.Nodes.ConvertAll(node => node.BootCount);

        story.World.Admin.Resume();
        story.World.Run(TimeSpan.FromMinutes(10));

        Assert.That(story.A.Disk.Boot.DefaultKernel, Is.EqualTo(SimKernel.Release));
        Assert.That(story.World.Nodes.Select(node => node.BootCount), Is.EqualTo(boots));
    }

    [TestCase(true, TokenState.Halted)]
    [TestCase(false, TokenState.Parked)]
    public void after_a_crash_a_new_kernel_gets_services_again_only_if_its_patch_may_be_the_cause(
        bool hasPatch, TokenState token)
    {
        var story = Story.WithNewKernel();
        story.A.Disk.Boot.CanTryOnce = false;
        story.A.Disk.InstalledForNewer = hasPatch ? story.A.Disk.InstalledForNewer : null;
        story.UntilPhase(story.A, Phase.Soak);
        story.A.PowerOff("panic in the soak");
        story.UntilEnded();

        Assert.That((story.A.Kernel.Running, story.Token.State), Is.EqualTo((SimKernel.NewerRelease, token)));
        Assert.That(story.InOurStandby(story.A), Is.EqualTo(token == TokenState.Parked));
    }

    [TestCase(false)]
    [TestCase(true)]
    public void a_parked_node_returns_to_service_with_the_same_kernel_only_if_you_reboot_it(bool isCrash)
    {
        var policy = Story.Rebooting.Policy with { HealthCheck = "/usr/local/bin/check" };
        var story = Story.WithNewKernel(Story.Rebooting with { Policy = policy });
        story.A.Disk.Boot.CanTryOnce = false;
        story.A.Disk.InstalledForNewer = null;
        story.AtPhase(story.A, Phase.Rejoin, _ => story.A.HealthCheckFailure = "the database does not answer");
        story.UntilPhase(story.A, Phase.Parked);
        story.A.HealthCheckFailure = null;
        if (isCrash)
        {
            story.A.PowerOff("the new kernel panics");
            story.Until(() => story.A.BootCount == 3, "it has started again").World.Run(TimeSpan.FromMinutes(1));
            Assert.That((story.Token.State, story.InOurStandby(story.A)), Is.EqualTo((TokenState.Parked, true)));
        }

        story.A.Reboot();
        story.UntilEnded();

        story.ExpectEnd(Verdict.NodeDown, TokenState.Halted);
        Assert.That(story.A.Kernel.Running, Is.EqualTo(SimKernel.NewerRelease));
        Assert.That(story.InOurStandby(story.A), Is.False);
    }

    [TestCase(true, SimKernel.Release)]
    [TestCase(false, SimKernel.NewerRelease)]
    public void a_kernel_that_fails_during_the_pause_is_not_the_default(bool isCrash, string running)
    {
        var story = Pausing();
        if (isCrash)
            story.A.PowerOff("panic under load");
        else
            story.A.Kernel.Warn();
        story.UntilEnded().World.Admin.Abort(story.A);
        story.UntilFirstRunEnded();

        Assert.That(story.A.Kernel.Running, Is.EqualTo(running));
        Assert.That(story.A.Disk.Boot.NextKernel, Is.EqualTo(SimKernel.Release));
        Assert.That(story.A.Disk.Last!.NewestKernel, Is.Null, "you can have it tried again");
    }

    [Test]
    public void a_clean_reboot_during_the_pause_keeps_the_new_kernel_and_does_not_quarantine_the_patch()
    {
        var story = Pausing();
        story.A.Reboot();
        story.UntilFirstRunEnded();

        Assert.That(story.A.Disk.Quarantined, Is.Empty);
        Assert.That(story.A.Kernel.Running, Is.EqualTo(SimKernel.NewerRelease));
        Assert.That(story.A.Disk.Last!.Reason, Does.Contain(SimKernel.NewerRelease).And.Not.Contain("in force"));
    }

    [Test]
    public void a_clean_reboot_during_the_pause_is_no_crash_even_if_the_boot_loader_fails()
    {
        var story = Pausing();
        story.A.FailingTool = ("BootLoader.", story.World.Now + TimeSpan.FromSeconds(1));
        story.A.Reboot();
        story.UntilFirstRunEnded();

        Assert.That(story.A.Disk.Last!.Reason, Does.Contain("was rebooted in its pause"));
        Assert.That(story.A.Disk.Quarantined, Is.Empty);
        Assert.That(story.A.Kernel.Running, Is.EqualTo(SimKernel.Release));
    }

    [TestCase(Verdict.Patched)]
    [TestCase(Verdict.NotPersisted)]
    [TestCase(Verdict.NodeDown)]
    public void a_node_that_you_start_with_its_old_kernel_again_keeps_it(Verdict verdict)
    {
        var story = Pausing();
        story.A.Disk.Boot.FailsAt = verdict == Verdict.NotPersisted ? BootStep.Stage : null;
        if (verdict == Verdict.NodeDown)
            story.A.Reboot();
        story.UntilEnded();
        Assert.That(story.A.Disk.Last!.Verdict, Is.EqualTo(verdict));

        var boots = story.A.BootCount;
        story.A.Disk.Boot.FailsAt = null;
        story.World.Admin.Resume();
        story.A.Disk.Boot.KernelOnce = SimKernel.Release;
        story.A.Reboot();
        story.UntilReported(story.A, "reboot.again");
        story.World.Run(TimeSpan.FromMinutes(10));

        Assert.That((story.A.Kernel.Running, story.A.BootCount), Is.EqualTo((SimKernel.Release, boots + 1)));
        Assert.That(story.A.PatchIsDue(), Is.False, "the patch for that kernel does not wait");
    }

    [Test]
    public void a_rollback_starts_the_same_kernel_again()
    {
        var policy = Timing.Policy with { Rollback = Rollback.Reboot };
        var story = Story.WithNewKernel(new WorldOptions { Policy = policy });
        story.OnlyPatch(story.A).A.NextLoad = LoadOutcome.WarnInSoak;
        story.Until(() => story.A.BootCount == 2 && story.A.Joined, "it comes back");

        Assert.That(story.A.Kernel.Running, Is.EqualTo(SimKernel.Release));
        Assert.That(story.A.Disk.Boot.NextKernel, Is.EqualTo(SimKernel.NewerRelease), "your default stays");
    }

    [Test]
    public void a_kernel_error_at_boot_parks_the_node()
    {
        var story = Story.WithNewKernel();
        story.AtPhase(story.A, Phase.Rejoin, _ => story.A.Kernel.Warn());
        story.UntilPhase(story.A, Phase.Parked);

        Assert.That(story.A.Disk.Boot.NextKernel, Is.EqualTo(SimKernel.Release));
    }

    [Test]
    public void a_unit_of_the_cluster_that_fails_at_boot_parks_the_node()
    {
        var story = Story.WithNewKernel();
        story.AtPhase(story.A, Phase.Rejoin, _ => story.A.Kernel.FailedUnits = ["corosync-qdevice.service"]);
        story.UntilPhase(story.A, Phase.Parked);

        Assert.That(story.A.Disk.Journal!.Reason, Does.Contain("corosync-qdevice.service"));
    }

    [Test]
    public void a_kernel_with_which_services_do_not_return_is_not_the_default()
    {
        var story = Story.WithNewKernel();
        story.AtPhase(story.A, Phase.Rejoin, world => world.Cluster.Resources.WillNotStart.Add(("db", story.A)));
        story.World.RunUntil(() => story.A.Disk.Last is not null, TimeSpan.FromMinutes(30));

        Assert.That(story.A.Disk.Last!.Verdict, Is.EqualTo(Verdict.ResourcesMissing));
        Assert.That(story.A.Disk.Boot.NextKernel, Is.EqualTo(SimKernel.Release));
    }

    [TestCase(true)]
    [TestCase(false)]
    public void a_fault_when_the_boot_loader_is_changed_does_not_leave_the_old_default(bool isPowerCut)
    {
        var story = Story.WithNewKernel();
        var fault = isPowerCut ? Fault.PowerOffAfter : Fault.FailAfter;
        story.When(call => call.Port == "BootLoader.TryOnce", (_, _) => fault);
        story.UntilEnded();

        Assert.That(story.A.Disk.Boot.NextKernel, Is.EqualTo(SimKernel.NewerRelease));
    }

    // The first node runs its new kernel and is back in service.
    private static Story Pausing()
    {
        var policy = Story.Rebooting.Policy with { Pause = TimeSpan.FromSeconds(15) };
        var story = Story.WithNewKernel(Story.Rebooting with { Policy = policy });
        return story.UntilReported(story.A, "pausing");
    }
}
