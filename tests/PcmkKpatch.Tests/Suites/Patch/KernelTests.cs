using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>Kernels, health and rollback after a load, and packages before it.</summary>
public sealed class KernelTests
{
    private static readonly Policy s_checked = Timing.Policy with { HealthCheck = "/usr/local/sbin/node-is-well" };

    [Test]
    public void a_problem_that_appears_during_the_drain_prevents_the_load()
    {
        var story = Story.PatchingA();
        story.AtPhase(story.A, Phase.Load, _ =>
            story.A.Kernel.Selinux = new Issue("kernel.selinux", "denied", "allow it"));

        story.UntilFirstRunEnded();

        Assert.That((story.A.Disk.Last!.Verdict, story.A.PatchIsDue()), Is.EqualTo((Verdict.Refused, true)));
        Assert.That(story.A.Disk.Last.Reason, Does.Contain("(kernel.selinux)"));
    }

    [Test]
    public void a_node_is_not_drained_if_selinux_would_deny_the_load()
    {
        var story = Story.PatchingA();
        story.A.Kernel.Selinux = new Issue("kernel.selinux", "denied", "allow it");

        story.UntilReported(story.A, "kernel.selinux");
        Assert.That(story.Token.State, Is.EqualTo(TokenState.Free));
        story.A.Kernel.Selinux = null;
        story.UntilEnded();

        Assert.That(story.A.Disk.Last?.Verdict, Is.EqualTo(Verdict.Patched));
    }

    [Test]
    public void an_older_patch_that_stays_in_force_is_not_drift()
    {
        var story = new Story(new WorldOptions { OldPatchesStay = true });
        story.UntilAllPatched();
        story.World.Nodes.ForEach(n => n.Disk.Installed = SimDisk.Patch(2));
        story.UntilAllPatched("all have the next patch");
        Assert.That(story.A.Kernel.View().Patches.Count(p => p.InForce), Is.EqualTo(2));

        story.A.Reboot();
        story.Until(
            () => story.A.PoweredOn && story.A.PatchAttribute is not null && !story.A.PatchIsDue(),
            "the node is back with the newest patch");

        Assert.That(story.A.Kernel.View().Patches.Count(p => p.InForce), Is.EqualTo(1));
        Assert.That(DriftChecks.Find(story.World.Cluster.ViewOf(story.B)), Is.Empty);
    }

    [TestCase("", true)]
    [TestCase("kernel.unsupported=refuse", false)]
    [TestCase("kernel.unsupported=off", true)]
    public void the_gates_parameter_applies_to_an_unsupported_kernel(string gates, bool patched)
    {
        var story = Story.PatchingA(policy: Timing.Policy with { Gates = gates });
        story.A.Kernel.Support = new KernelSupport(SupportState.Unsupported, "because");

        story.Until(
            () =>
                patched
                    ? !story.A.PatchIsDue()
                    : story.A.Worker.LastMessage.Contains("kernel.unsupported", StringComparison.Ordinal),
            "the patch is in force, or the gate refuses");

        Assert.That(story.A.PatchIsDue(), Is.Not.EqualTo(patched));
    }

    [Test]
    public void a_kernel_warning_during_the_soak_parks_the_node_and_nothing_is_loaded_at_boot()
    {
        var story = Story.PatchingA(LoadOutcome.WarnInSoak);

        story.UntilEnded();

        using (Assert.EnterMultipleScope())
        {
            Assert.That(
                story.A.Disk.Journal,
                Has.Property("Phase").EqualTo(Phase.Parked).And.Property("Verdict").EqualTo(Verdict.Unhealthy));
            Assert.That(story.A.Disk.Journal?.Evidence, Has.Some.Contains("WARNING: CPU: 0"));
            Assert.That(story.InOurStandby(story.A), Is.True);
            Assert.That(story.A.Disk.Boot.Modules, Is.Empty);
        }
    }

    [Test]
    public void a_node_with_unreadable_health_is_not_considered_healthy()
    {
        var story = new Story(new WorldOptions { Faults = new Always("Health.ReadSince", Fault.FailBefore) });
        story.OnlyPatch(story.A);

        story.UntilEnded();

        Assert.That(
            story.A.Disk.Journal,
            Has.Property("Phase").EqualTo(Phase.Parked).And.Property("Reason").Contains("Health.ReadSince"));
    }

    [Test]
    public void a_failing_health_check_prevents_the_drain()
    {
        var story = Story.PatchingA(policy: s_checked);
        story.A.HealthCheckFailure = "replication is behind";

        story.UntilFirstRunEnded();

        Assert.That(
            story.A.Disk.Last,
            Has.Property("Verdict").EqualTo(Verdict.Refused).And.Property("Reason").Contains("replication is behind"));
        Assert.That(story.A.Running, Is.Not.Empty);
        story.A.HealthCheckFailure = null;
        story.UntilAllPatched("it is patched when the check succeeds");
    }

    [Test]
    public void a_failing_health_check_on_the_drained_node_prevents_the_load()
    {
        var story = Story.PatchingA(policy: s_checked);
        story.AtPhase(story.A, Phase.Drain, _ => story.A.HealthCheckFailure = "a disk is missing");

        story.UntilEnded();

        using (Assert.EnterMultipleScope())
        {
            Assert.That(
                story.A.Disk.Last,
                Has.Property("Verdict").EqualTo(Verdict.LoadRefused).And.Property("Reason")
                    .Contains("a disk is missing"));
            Assert.That(story.A.Kernel.View().Patches, Is.Empty);
            Assert.That(story.InOurStandby(story.A), Is.False);
            Assert.That(story.Token.State, Is.EqualTo(TokenState.Halted));
        }
    }

    [Test]
    public void a_node_that_does_not_reboot_is_parked()
    {
        var story = Story.PatchingA(LoadOutcome.WarnInSoak, Timing.Policy with { Rollback = Rollback.Reboot });
        story.A.RebootHangs = true;

        story.UntilPhase(story.A, Phase.Rollback);
        story.World.Run(TimeSpan.FromMinutes(11));

        Assert.That(
            story.A.Disk.Journal,
            Has.Property("Phase").EqualTo(Phase.Parked).And.Property("Reason").Contains("did not reboot"));
        Assert.That(story.Token.State, Is.EqualTo(TokenState.Parked));
        Assert.That(story.InOurStandby(story.A), Is.True);
    }

    [TestCase(Phase.Verify)]
    [TestCase(Phase.Soak)]
    public void a_patch_that_is_disabled_after_the_load_parks_the_node(Phase phase)
    {
        var story = Story.PatchingA();
        story.AtPhase(story.A, phase, _ => story.A.Kernel.Disable(story.A.Disk.Installed!.Name));

        story.UntilEnded();

        Assert.That(story.A.Disk.Journal?.Phase, Is.EqualTo(Phase.Parked));
    }

    [Test]
    public void unrelated_patches_are_reported_and_no_run_starts()
    {
        var story = Story.PatchingA();
        story.A.Disk.Unusable = new Issue("patch.ambiguous", "two patches: which one is meant?", "name one");

        story.World.Run(TimeSpan.FromMinutes(1));

        Assert.That(story.A.Worker.LastMessage, Does.Contain("patch.ambiguous").And.Contain("name one"));
        Assert.That(story.Token.State, Is.EqualTo(TokenState.Free));
    }

    [Test]
    public void unreadable_health_at_the_end_is_read_again()
    {
        var story = Story.PatchingA();
        story.When(
            call => call.Port == "Health.ReadSince" && call.Node.Disk.Journal?.Phase == Phase.Confirm,
            (_, _) => Fault.FailBefore);

        story.UntilEnded();

        Assert.That(story.A.Disk.Last?.Verdict, Is.EqualTo(Verdict.Patched));
    }

    [Test]
    public void an_unhealthy_node_is_rebooted_with_rollback_reboot()
    {
        var story = Story.PatchingA(LoadOutcome.WarnInSoak, Timing.Policy with { Rollback = Rollback.Reboot });

        story.UntilEnded();

        using (Assert.EnterMultipleScope())
        {
            Assert.That(story.A.BootCount, Is.EqualTo(2));
            Assert.That(
                story.A.Disk.Last,
                Has.Property("Verdict").EqualTo(Verdict.Unhealthy).And.Property("Reason")
                    .Contains("rebooted without the patch"));
            Assert.That(story.A.Disk.Quarantined, Is.EqualTo(new[] { story.A.Disk.Installed!.BuildId }));
            Assert.That(story.A.Kernel.View().Patches, Is.Empty);
            Assert.That(story.Token.State, Is.EqualTo(TokenState.Halted));
        }
    }

    // With two of three nodes down, the last one would stop all services.
    [Test]
    public void an_unhealthy_node_is_not_rebooted_while_another_node_is_down([Values] DrainMode drain)
    {
        var soak = TimeSpan.FromMinutes(1);
        var policy = Timing.Policy with { Rollback = Rollback.Reboot, Drain = drain, Soak = soak };
        var story = Story.PatchingA(policy: policy);
        story.UntilPhase(story.A, Phase.Soak);
        var broken = story.World.Nodes[2];
        broken.StaysDown = true;
        broken.PowerOff("it breaks down");
        story.World.Run(TimeSpan.FromSeconds(10));
        story.A.Kernel.Warn();

        story.UntilPhase(story.A, Phase.Parked);

        Assert.That(story.A.BootCount, Is.EqualTo(1));
        Assert.That(story.A.Disk.Journal!.Reason, Does.Contain("(cluster.member-offline)"));
        Assert.That(story.B.Running, Is.Not.Empty);
    }

    // It is unhealthy because of that. Until corosync notices the loss, all nodes seem to be online.
    [Test]
    public void an_unhealthy_node_is_not_rebooted_if_another_node_was_lost_in_the_same_moment([Values] bool isDc)
    {
        var policy = Timing.Policy with { Rollback = Rollback.Reboot, HealthCheck = "/check" };
        var story = new Story(new WorldOptions { Nodes = 2, Policy = policy });
        story.A.Partition!.Dc = isDc ? story.B : story.A;
        story.OnlyPatch(story.A).When(
            call => call is { Port: "Health.RunCheck", Node.Disk.Journal.Phase: Phase.Soak },
            _ =>
            {
                story.B.PowerOff("power cut");
                story.A.HealthCheckFailure = "the other node does not answer";
            });

        story.UntilPhase(story.A, Phase.Parked);

        Assert.That(story.A.BootCount, Is.EqualTo(1));
        Assert.That(story.A.Disk.Journal!.Reason, Does.Contain("(cluster.unclean)"));
    }

    [Test]
    public void an_unhealthy_node_is_rebooted_when_a_new_dc_is_elected()
    {
        var story = Story.PatchingA(LoadOutcome.WarnInSoak, Timing.Policy with { Rollback = Rollback.Reboot });
        story.AtPhase(story.A, Phase.Rollback, world => world.Cluster.Membership.DropDc(story.A.Partition!));

        story.UntilEnded();

        Assert.That(story.A.BootCount, Is.EqualTo(2));
    }

    // The cluster is never idle then. And the database may need the node that is rebooted.
    [Test]
    public void an_unhealthy_node_is_rebooted_if_promotions_on_the_other_node_keep_failing()
    {
        var policy = Timing.Policy with { Rollback = Rollback.Reboot };
        var story = new Story(new WorldOptions { Nodes = 2, Policy = policy });
        story.A.NextLoad = LoadOutcome.WarnInSoak;
        story.OnlyPatch(story.A).AtPhase(
            story.A, Phase.Rollback, world =>
            {
                world.Cluster.Resources.PromotionWillFail.AddRange(Enumerable.Repeat(story.B, 1000));
                story.B.Running.Remove("db");
                world.Cluster.Changed(story.B.Partition!);
            });

        story.Until(() => story.A.BootCount == 2, "the node is rebooted");
    }

    [Test]
    public void an_unhealthy_node_is_not_rebooted_while_packages_are_changed()
    {
        var story = Story.PatchingA(LoadOutcome.WarnInSoak, Timing.Policy with { Rollback = Rollback.Reboot });
        story.AtPhase(story.A, Phase.Soak, _ => story.A.IsChangingPackages = true);
        story.UntilPhase(story.A, Phase.Rollback).World.Run(TimeSpan.FromSeconds(20));
        Assert.That(story.A.BootCount, Is.EqualTo(1));

        story.A.IsChangingPackages = false;
        story.UntilEnded();
        Assert.That(story.A.BootCount, Is.EqualTo(2));
    }

    [TestCase("unstandby", DrainMode.Standby)]
    [TestCase("abort", DrainMode.Standby)]
    [TestCase("abort", DrainMode.None)]
    public void a_node_that_you_return_to_service_before_its_rollback_is_not_rebooted(string action, DrainMode drain)
    {
        var policy = Timing.Policy with { Rollback = Rollback.Reboot, Drain = drain };
        var story = Story.PatchingA(LoadOutcome.WarnInSoak, policy);
        story.AtPhase(story.A, Phase.Soak, _ => story.A.IsChangingPackages = true);
        story.UntilPhase(story.A, Phase.Rollback);
        if (action == "abort")
            story.World.Admin.Abort(story.A);
        else
            story.World.Admin.StandbyOff(story.A);
        story.World.Run(TimeSpan.FromSeconds(10));

        story.A.IsChangingPackages = false;
        story.UntilEnded();

        Assert.That(story.A.BootCount, Is.EqualTo(1));
        Assert.That(story.A.Disk.Last?.Verdict, Is.EqualTo(Verdict.Unhealthy));
        Assert.That(story.Token.State, Is.EqualTo(TokenState.Halted));
    }

    // An abort from before the reversal has failed does not prevent the reboot.
    [Test]
    public void a_stalled_reversal_is_rebooted_with_rollback_reboot([Values] bool isAborted)
    {
        var story = Story.PatchingA(LoadOutcome.StallForGood, Timing.Policy with { Rollback = Rollback.Reboot });
        if (isAborted)
            story.AtPhase(story.A, Phase.Reverse, world => world.Admin.Abort(story.A));

        story.UntilEnded();

        Assert.That(story.A.Disk.Last?.Verdict, Is.EqualTo(Verdict.ReversalStalled));
        Assert.That(story.A.Kernel.InTransition, Is.False);
    }

    [Test]
    public void a_package_is_installed_on_the_drained_node()
    {
        var story = new Story();
        story.World.Nodes.ForEach(n => n.Disk.Installed = SimDisk.Packaged(1));
        story.When(
            call => call.Port == "Packages.Install",
            world =>
                Assert.That(
                    story.World.Nodes.Exists(n => n.Disk.Journal?.Phase == Phase.Install && n.Running.Count == 0),
                    Is.True));

        story.UntilEnded();

        Assert.That(story.World.Nodes.TrueForAll(n => !n.PatchIsDue() && n.Disk.Installed!.Package is null), Is.True);
    }

    [Test]
    public void a_package_that_cannot_be_installed_halts_and_the_node_returns_to_service()
    {
        var story = Story.PatchingA();
        story.A.Disk.Installed = SimDisk.Packaged(1);
        story.A.InstallFails = true;

        story.UntilEnded();

        using (Assert.EnterMultipleScope())
        {
            Assert.That(
                story.A.Disk.Last,
                Has.Property("Verdict").EqualTo(Verdict.InstallFailed).And.Property("Reason")
                    .Contains("the lock is held"));
            Assert.That(story.InOurStandby(story.A), Is.False);
            Assert.That(story.Token.State, Is.EqualTo(TokenState.Halted));
        }
    }
}
