using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>Planned reboots into a newer kernel, with the parameter reboot=yes.</summary>
public sealed class RebootTests
{
    [Test]
    public void every_node_gets_the_new_kernel_and_its_patch()
    {
        var story = Story.WithNewKernel();
        story.UntilEnded();

        Assert.That(story.World.Nodes.Select(n => n.Kernel.Running), Is.All.EqualTo(SimKernel.NewerRelease));
        Assert.That(story.World.Nodes.Select(n => n.Disk.Last!.Verdict), Is.All.EqualTo(Verdict.Patched));
        Assert.That(story.World.Nodes.Select(n => n.BootCount), Is.All.EqualTo(2), "each node is drained once");
        Assert.That(story.World.Nodes.Select(n => n.Disk.Boot.DefaultKernel), Is.All.EqualTo(SimKernel.NewerRelease));
    }

    [Test]
    public void a_package_for_the_new_kernel_is_chosen_before_the_drain()
    {
        var story = Story.WithNewKernel();
        story.World.Nodes.ForEach(node => node.Disk.InstalledForNewer = SimDisk.Packaged(1, SimKernel.NewerRelease));
        story.UntilEnded();

        Assert.That(story.World.Nodes.Select(n => n.PatchIsDue()), Is.All.False);
        Assert.That(story.World.Nodes.Select(n => n.BootCount), Is.All.EqualTo(2));
    }

    [Test]
    public void the_token_names_the_patch_for_the_new_kernel_after_the_reboot()
    {
        var story = Story.WithNewKernel();
        story.Until(() => story.Token.IsReboot, "a node reboots");
        Assert.That(story.Token.Build, Is.Empty);

        story.Until(() => !story.Token.IsReboot, "it is back");

        Assert.That(story.Token.Build, Is.EqualTo(SimDisk.Patch(1, SimKernel.NewerRelease).BuildId));
    }

    [TestCase(30, 30)]
    [TestCase(300, 40)]
    public void the_load_waits_for_kdump_until_confirm_timeout(int duration, int expected)
    {
        var story = Story.WithNewKernel();
        story.UntilPhase(story.A, Phase.Rejoin);
        var since = story.World.Now;
        story.A.KdumpReadyAt = since + TimeSpan.FromSeconds(duration);
        story.UntilPhase(story.A, Phase.Load);

        Assert.That((story.World.Now - since).TotalSeconds, Is.EqualTo(expected).Within(3));
    }

    [Test]
    public void a_node_without_a_patch_for_its_new_kernel_is_rebooted()
    {
        var story = Story.WithNewKernel();
        story.World.Nodes.ForEach(node => node.Disk.InstalledForNewer = null);
        story.UntilEnded();

        Assert.That(story.World.Nodes.Select(n => n.Disk.Last!.Verdict), Is.All.EqualTo(Verdict.Rebooted));
        Assert.That(story.A.Worker.Messages, Has.Some.Contain("(reboot.without-patch)"));
    }

    [Test]
    public void no_node_is_rebooted_if_the_patch_for_its_new_kernel_is_quarantined()
    {
        var story = Story.WithNewKernel();
        var newer = SimDisk.Patch(1, SimKernel.NewerRelease);
        story.World.Nodes.ForEach(node => node.Disk.Quarantined.Add(newer.BuildId));
        story.World.Run(TimeSpan.FromMinutes(10));

        Assert.That(story.A.Worker.Messages, Has.Some.Contain("(patch.quarantined)"));
        Assert.That(story.World.Nodes.Select(n => n.BootCount), Is.All.EqualTo(1));
        Assert.That(story.World.Nodes.Select(n => n.PatchIsDue()), Is.All.False, "the other patch does not wait");
    }

    [Test]
    public void without_the_parameter_only_the_patch_is_loaded()
    {
        var story = Story.WithNewKernel(new WorldOptions());
        story.UntilEnded();

        Assert.That(
            story.World.Nodes.Select(n => (n.BootCount, n.Disk.Last!.Verdict)), Is.All.EqualTo((1, Verdict.Patched)));
    }

    [TestCase(RebootAnswer.Reboot, SimKernel.NewerRelease)]
    [TestCase(RebootAnswer.Wait, SimKernel.Release)]
    [TestCase(RebootAnswer.Unknown, SimKernel.Release)]
    public void with_reboot_needed_the_answer_decides(RebootAnswer answer, string kernel)
    {
        var policy = Timing.Policy with { Reboot = KernelReboot.Needed };
        var story = Story.WithNewKernel(new WorldOptions { Policy = policy });
        story.World.Nodes.ForEach(node => node.RebootAnswer = answer);
        if (answer == RebootAnswer.Unknown)
            story.UntilReported(story.A, "reboot.need-unknown");
        else
            story.UntilEnded();

        Assert.That(story.A.Kernel.Running, Is.EqualTo(kernel));
        Assert.That(story.A.PatchIsDue(), Is.False, "the patch for that kernel does not wait");
    }

    [Test]
    public void a_node_that_comes_back_with_its_old_kernel_halts_the_rollout()
    {
        var story = Story.WithNewKernel();
        story.A.NewerKernelPanics = true;
        story.UntilEnded();

        using (Assert.EnterMultipleScope())
        {
            story.ExpectEnd(Verdict.RebootFailed, TokenState.Halted);
            Assert.That(story.A.Kernel.Running, Is.EqualTo(SimKernel.Release), "the new one was tried once");
            Assert.That(story.B.BootCount, Is.EqualTo(1), "the others stay as they are");
        }
    }

    [Test]
    public void a_node_that_does_not_come_back_keeps_the_token()
    {
        var story = Story.WithNewKernel();
        story.UntilPhase(story.A, Phase.Reboot);
        story.A.StaysDown = true;
        story.World.Run(TimeSpan.FromHours(3));

        Assert.That(story.Token.IsHeldOn(story.A.Name), Is.True);
        Assert.That(story.World.Nodes.Where(n => n != story.A).Select(n => n.BootCount), Is.All.EqualTo(1));
    }

    [Test]
    public void the_token_says_that_the_node_reboots()
    {
        var story = Story.WithNewKernel();
        story.Until(() => !story.A.PoweredOn, "it reboots");
        Assert.That(story.Token.IsReboot, Is.True);

        story.Until(() => story.A.Disk.Journal?.Phase == Phase.Soak, "it is back");
        Assert.That((story.Token.State, story.Token.IsReboot), Is.EqualTo((TokenState.Held, false)));
    }

    [Test]
    public void a_power_cut_at_boot_returns_to_the_old_kernel()
    {
        var story = Story.WithNewKernel();
        story.Until(() => !story.A.PoweredOn, "it reboots");
        story.Until(() => story.A.PoweredOn, "it boots");
        story.A.PowerOff("power cut");
        story.UntilEnded();

        Assert.That(story.A.Disk.Last!.Verdict, Is.EqualTo(Verdict.RebootFailed), "the new kernel was tried once");
        Assert.That(story.Token.State, Is.EqualTo(TokenState.Halted));
    }

    [Test]
    public void a_rehearsal_says_what_prevents_the_reboot()
    {
        var story = Story.WithNewKernel();
        story.A.ClusterDisabledAtBoot = true;
        story.World.Admin.Rehearse();
        story.Until(() => story.A.Disk.Rehearsed.Count > 0, "it has rehearsed");

        Assert.That(story.A.BootCount, Is.EqualTo(1));
        Assert.That(story.A.Disk.Rehearsed[0].Rehearsal!.Warnings, Has.Some.Contains("reboot.cluster-disabled"));
    }

    [Test]
    public void a_node_that_would_not_return_to_the_cluster_is_not_rebooted()
    {
        var story = Story.WithNewKernel();
        story.World.Nodes.ForEach(node => node.ClusterDisabledAtBoot = true);
        story.UntilReported(story.A, "reboot.cluster-disabled");

        Assert.That(story.A.Kernel.HasInForce(SimDisk.Patch(1)), Is.True, "its patch does not wait for that");
    }

    [TestCase("", SimKernel.NewerRelease)]
    [TestCase("kernel.next-without-patches=refuse", SimKernel.Release)]
    public void you_are_warned_before_a_reboot_into_a_kernel_without_live_patches(string gates, string kernel)
    {
        var policy = Story.Rebooting.Policy with { Gates = gates };
        var story = Story.WithNewKernel(Story.Rebooting with { Policy = policy });
        story.World.Nodes.ForEach(node =>
            (node.Disk.InstalledForNewer, node.Disk.Boot.WhyNoPatches) = (null, "no package contains one"));
        story.World.Run(TimeSpan.FromMinutes(10));

        Assert.That(story.A.Worker.Messages, Has.Some.Contain("(kernel.next-without-patches)"));
        Assert.That(story.A.Worker.Messages, Has.None.Contain("(reboot.without-patch)"), "it is reported once");
        Assert.That(story.World.Nodes.Select(n => n.Kernel.Running), Is.All.EqualTo(kernel));
        Assert.That(story.World.Nodes.Select(n => n.PatchIsDue()), Is.All.False);
    }

    // With auto_tie_breaker, one of two nodes loses quorum when the other one is away.
    [Test]
    public void a_node_is_not_rebooted_if_the_other_one_may_lose_quorum()
    {
        var story = Story.WithNewKernel(Story.Rebooting with
        {
            Nodes = 2,
            Policy = Story.Rebooting.Policy with { Gates = "survivable.quorum=warn" },
            WrapPorts = (ports, _) => ports with { Forecast = new TieBreaker(ports.Forecast) },
        });
        story.Until(() => story.A.Disk.Last?.Verdict == Verdict.Refused, "the reboot is refused");

        Assert.That(story.A.Disk.Last!.Reason, Does.Contain("survivable.quorum"));
        Assert.That(story.A.Kernel.HasInForce(SimDisk.Patch(1)), Is.True, "its patch does not wait for that");
        Assert.That(story.World.Nodes.Select(n => n.BootCount), Is.All.EqualTo(1));
    }

    [Test]
    public void the_last_node_with_an_old_pacemaker_is_not_rebooted()
    {
        var story = Story.WithNewKernel();
        story.A.HasOldPacemaker = true;
        story.UntilEnded();

        Assert.That(story.A.Disk.Last!.Reason, Does.Contain("fleet.oldest-alone"));
        Assert.That(story.A.Kernel.HasInForce(SimDisk.Patch(1)), Is.True, "its patch does not wait for that");
    }

    [Test]
    public void no_node_is_rebooted_before_all_have_the_new_kernel()
    {
        var story = Story.WithNewKernel();
        story.B.Disk.Boot.DefaultKernel = SimKernel.Release;
        story.UntilReported(story.A, "reboot.other-kernel");
        story.B.Disk.Boot.DefaultKernel = SimKernel.NewerRelease;
        story.UntilEnded();

        Assert.That(story.World.Nodes.Select(n => n.Kernel.Running), Is.All.EqualTo(SimKernel.NewerRelease));
    }

    [Test]
    public void a_node_that_is_unhealthy_with_its_new_kernel_is_parked()
    {
        var story = Story.WithNewKernel(Story.Rebooting with
        {
            Policy = Story.Rebooting.Policy with { HealthCheck = "/usr/local/bin/check" },
        });
        story.AtPhase(story.A, Phase.Rejoin, _ => story.A.HealthCheckFailure = "the database does not answer");
        story.UntilEnded();

        Assert.That((story.A.Disk.Journal?.Phase, story.Token.State), Is.EqualTo((Phase.Parked, TokenState.Parked)));
        Assert.That(story.A.Running, Is.Empty, "it takes no resources");
    }

    [TestCase(true, SimKernel.Release, Phase.Acquire)]
    [TestCase(false, SimKernel.NewerRelease, Phase.Parked)]
    public void a_rollback_returns_the_node_only_if_the_old_kernel_starts(bool canTryOnce, string kernel, Phase phase)
    {
        var policy = Story.Rebooting.Policy with { HealthCheck = "/usr/local/bin/check", Rollback = Rollback.Reboot };
        var story = Story.WithNewKernel(Story.Rebooting with { Policy = policy });
        story.A.Disk.Boot.CanTryOnce = canTryOnce;
        story.UntilPhase(story.A, Phase.Soak);
        story.A.HealthCheckFailure = "the database does not answer";
        story.UntilPhase(story.A, Phase.Rollback);
        story.A.HealthCheckFailure = null;
        story.UntilEnded();

        Assert.That(story.A.Kernel.Running, Is.EqualTo(kernel));
        Assert.That(story.A.Disk.Journal?.Phase ?? Phase.Acquire, Is.EqualTo(phase));
        Assert.That(story.A.BootCount, Is.EqualTo(3));
    }

    [TestCase("abort", Verdict.Aborted)]
    [TestCase("unstandby", Verdict.Aborted)]
    [TestCase("reboot", Verdict.Patched)]
    public void a_node_that_does_not_reboot_is_parked_until_you_act(string action, Verdict verdict)
    {
        var story = Story.WithNewKernel();
        story.World.Nodes.ForEach(node => node.RebootHangs = true);
        story.UntilPhase(story.A, Phase.Reboot);
        story.World.Run(TimeSpan.FromMinutes(15));

        Assert.That(
            (story.A.Disk.Journal?.Phase, story.A.Disk.Journal?.Verdict),
            Is.EqualTo((Phase.Parked, Verdict.RebootFailed)));

        if (action == "abort")
            story.World.Admin.Abort(story.A);
        else if (action == "unstandby")
            story.World.Admin.StandbyOff(story.A);
        else
            story.A.Reboot();
        if (action == "reboot")
            story.Until(() => story.Token.State == TokenState.Held, "the token does not say that it is parked");
        story.UntilFirstRunEnded();

        Assert.That(story.A.Disk.Last!.Verdict, Is.EqualTo(verdict));
        Assert.That(story.A.Disk.Boot.DefaultKernel, Is.EqualTo(SimKernel.NewerRelease));
    }

    [Test]
    public void a_run_that_has_requested_a_reboot_continues_if_you_reboot_the_node_first()
    {
        var story = Story.WithNewKernel();
        story.A.RebootHangs = true;
        story.Until(() => story.A.Disk.Journal is { Work.IsRebootRequested: true }, "it has requested the reboot");
        story.World.Run(TimeSpan.FromSeconds(5));
        story.A.Reboot();
        story.UntilFirstRunEnded();

        Assert.That((story.A.Disk.Last!.Verdict, story.A.BootCount), Is.EqualTo((Verdict.Patched, 2)));
    }

    [TestCase(Phase.Gate)]
    [TestCase(Phase.Reboot)]
    public void a_node_is_not_rebooted_into_another_kernel_than_planned(Phase phase)
    {
        var story = Story.WithNewKernel();
        story.AtPhase(story.A, phase, _ => story.A.Disk.Boot.DefaultKernel = SimKernel.Release);
        story.UntilFirstRunEnded();

        Assert.That(story.A.BootCount, Is.EqualTo(1));
    }

    [TestCase(Phase.Reboot, Verdict.Refused)]
    [TestCase(Phase.Rejoin, Verdict.RebootFailed)]
    public void a_reboot_ends_even_if_no_tool_answers(Phase phase, Verdict verdict)
    {
        var story = Story.WithNewKernel();
        story.AtPhase(story.A, phase, world => story.A.FailingTool = ("Cluster.", world.Now + TimeSpan.FromMinutes(5)));
        story.World.RunUntil(() => story.A.Disk.Last is not null, TimeSpan.FromMinutes(30));

        Assert.That(story.A.Disk.Last!.Verdict, Is.EqualTo(verdict));
    }

    [Test]
    public void a_crash_that_could_not_be_noted_after_the_reboot_is_noted_before_the_load()
    {
        var story = Story.WithNewKernel();
        story.AtPhase(
            story.A, Phase.Rejoin, _ => story.A.Disk.Probation = new PatchProbation("nodea.boot1", "kpatch_0", "b00d"));
        story.UntilFirstRunEnded();

        Assert.That(story.A.Disk.Quarantined, Is.EqualTo(new[] { "b00d" }));
    }

    [Test]
    public void a_node_is_not_rebooted_while_packages_are_changed()
    {
        var story = Story.WithNewKernel();
        story.AtPhase(story.A, Phase.Drain, _ => story.A.IsChangingPackages = true);
        story.UntilPhase(story.A, Phase.Reboot);
        story.World.Run(TimeSpan.FromSeconds(20));
        Assert.That(story.A.BootCount, Is.EqualTo(1));

        story.A.IsChangingPackages = false;
        story.UntilEnded();
        Assert.That(story.A.Kernel.Running, Is.EqualTo(SimKernel.NewerRelease));
    }

    [Test]
    public void your_standby_prevents_the_reboot_but_not_the_patch()
    {
        var story = new Story(Story.Rebooting);
        story.InAdministratorsStandby(story.A);
        story.World.Nodes.ForEach(node => node.Disk.Boot.DefaultKernel = SimKernel.NewerRelease);
        story.A.Wanted = Story.Rebooting.Policy;
        story.A.Worker.Start();
        story.Until(() => story.A.Disk.Last?.Verdict == Verdict.Patched, "the patch is loaded");

        Assert.That(story.A.BootCount, Is.EqualTo(1));
    }

    [Test]
    public void a_node_that_you_put_in_standby_during_the_drain_is_not_rebooted()
    {
        var story = Story.WithNewKernel();
        story.AtPhase(story.A, Phase.Drain, world => world.Admin.StandbyOn(story.A));
        story.UntilFirstRunEnded();

        Assert.That(story.A.BootCount, Is.EqualTo(1));
    }

    [Test]
    public void a_node_without_the_agent_does_not_prevent_the_reboots()
    {
        var story = Story.WithNewKernel();
        story.World.Admin.StandbyOn(story.B);
        story.Until(() => story.A.Kernel.Running == SimKernel.NewerRelease, "the other node is rebooted");
    }
}
