using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>What is loaded at boot after a run, and the probation of a new patch.</summary>
public sealed class PersistTests
{
    [Test]
    public void a_verified_patch_is_loaded_at_boot()
    {
        var story = new Story().UntilEnded();

        foreach (var node in story.World.Nodes)
            Assert.That(
                node.Disk.Boot,
                Has.Property("Enabled").True.And.Property("Modules").EqualTo(new[] { node.Disk.Installed }));
    }

    [Test]
    public void an_older_patch_is_no_longer_loaded_at_boot()
    {
        var story = Story.PatchingA();
        story.A.Disk.Boot.Modules.AddRange([SimDisk.Patch(2), SimDisk.Patch(9)]);
        story.A.Disk.Installed = SimDisk.Patch(10);

        story.UntilEnded();

        Assert.That(story.A.Disk.Boot.Modules, Is.EqualTo(new[] { story.A.Disk.Installed }));
        Assert.That(story.A.Worker.Messages, Has.Some.EndsWith($": {SimDisk.Patch(2).Path}, {SimDisk.Patch(9).Path}"));
    }

    [Test]
    public void if_the_copy_fails_the_log_does_not_say_that_anything_is_deleted()
    {
        var story = Story.PatchingA();
        story.A.Disk.Boot.Modules.Add(SimDisk.Patch(0));
        story.A.Disk.Boot.FailsAt = BootStep.Stage;

        story.UntilEnded();

        Assert.That(story.A.Worker.Messages, Has.Some.Contains("cannot be prepared").And.None.Contains("deleting"));
    }

    [Test]
    public void a_newer_patch_that_is_loaded_at_boot_stays()
    {
        var story = Story.PatchingA();
        story.A.Disk.Boot.Modules.Add(SimDisk.Patch(2));

        story.UntilEnded();

        Assert.That(story.A.Disk.Last?.Verdict, Is.EqualTo(Verdict.NotPersisted));
        Assert.That(story.A.Disk.Boot.Modules, Is.EqualTo(new[] { SimDisk.Patch(2) }));
    }

    [Test]
    public void with_persist_no_nothing_is_loaded_at_boot()
    {
        var story = new Story(Timing.Policy with { Persist = Persist.No }).UntilEnded();

        Assert.That(story.A.Disk.Last?.Verdict, Is.EqualTo(Verdict.Patched));
        Assert.That(story.A.Disk.Boot.Modules, Is.Empty);
    }

    [Test]
    public void a_failing_persist_step_halts_and_never_leaves_two_patches_at_boot([Values] BootStep step)
    {
        var story = Story.PatchingA();
        story.A.Disk.Boot.Modules.Add(SimDisk.Patch(0));
        story.A.Disk.Boot.FailsAt = step;

        story.UntilEnded();

        using (Assert.EnterMultipleScope())
        {
            Assert.That(story.A.Disk.Last?.Verdict, Is.EqualTo(Verdict.NotPersisted));
            Assert.That(story.A.Disk.Last?.Reason, Does.Contain("No space left on device"));
            Assert.That(story.A.PatchIsDue(), Is.False);
            PatchModule[] left = step == BootStep.Commit ? [] : [SimDisk.Patch(0)];
            Assert.That(story.A.Disk.Boot.Modules, Is.EqualTo(left));
            Assert.That(story.Token.State, Is.EqualTo(TokenState.Halted));
        }
    }

    [Test]
    public void a_patch_that_is_disabled_before_persist_is_not_loaded_at_boot()
    {
        var story = Story.PatchingA();
        story.AtPhase(story.A, Phase.Persist, _ => story.A.Kernel.Disable(story.A.Disk.Installed!.Name));

        story.UntilEnded();

        story.ExpectEnd(Verdict.LoadRefused, TokenState.Halted);
        Assert.That(story.A.Disk.Boot.Modules, Is.Empty);
    }

    [Test]
    public void a_crash_on_probation_quarantines_the_patch_on_every_node()
    {
        var story = Story.PatchingA(LoadOutcome.PanicLate);
        story.Until(() => story.A.Disk.Boot.Modules.Count == 1, "it is set up to be loaded at boot");
        story.Until(() => story.A.BootCount == 2 && story.A.Joined, "it comes back");

        story.B.Disk.Installed = story.A.Disk.Installed;
        story.UntilEnded();

        using (Assert.EnterMultipleScope())
        {
            Assert.That(story.A.Disk.Boot.Modules, Is.Empty);
            Assert.That(story.A.Kernel.View().Patches, Is.Empty);
            Assert.That(story.A.Disk.Quarantined, Is.Not.Empty);
            Assert.That(story.B.PatchIsDue(), Is.True);
            Assert.That(story.B.Worker.LastMessage, Does.Contain("patch.quarantined-elsewhere"));
        }
    }

    [Test]
    public void the_earlier_patch_is_loaded_at_boot_again_after_a_newer_one_was_quarantined()
    {
        var story = Story.PatchingA().UntilEnded();
        story.A.Disk.Installed = SimDisk.Patch(2);
        story.A.NextLoad = LoadOutcome.PanicSoon;
        story.Until(() => story.A.Disk.Quarantined.Count == 1, "the newer patch is quarantined");
        story.UntilEnded();

        story.A.Reboot();
        story.Until(() => story.A is { BootCount: 3, Joined: true }, "it comes back");

        Assert.That(
            story.A.Kernel.View().Patches.Select(patch => patch.BuildId),
            Is.EqualTo(new[] { SimDisk.Patch(1).BuildId }));
    }

    [Test]
    public void a_patch_that_crashed_another_node_is_not_loaded_at_boot()
    {
        var story = new Story(new WorldOptions { Nodes = 2 });
        story.B.NextLoad = LoadOutcome.PanicLate;
        story.Until(() => story.A.Disk.Boot.Modules.Count == 1, "the first node would load it at boot");
        story.Until(() => story.B.Disk.Quarantined.Count == 1, "it has crashed the second node");
        story.Until(() => story.A.Disk.Boot.Modules.Count == 0, "the first node has checked itself");

        story.A.PowerOff("a panic with the services of the second node");
        story.Until(() => story.A is { BootCount: 2, Joined: true }, "it comes back");

        Assert.That(story.A.Kernel.View().Patches, Is.Empty);
        story.UntilEnded();
    }

    [Test]
    public void a_patch_is_loaded_at_boot_again_when_no_node_refuses_it_any_more()
    {
        var story = new Story(new WorldOptions { Nodes = 2 });
        story.B.NextLoad = LoadOutcome.PanicLate;
        story.Until(() => story.A.Disk.Boot.Modules.Count == 1, "the first node would load it at boot");
        story.Until(() => story.B.Disk.Quarantined.Count == 1, "it has crashed the second node");
        story.Until(() => story.A.Disk.Boot.Modules.Count == 0, "the first node has checked itself");

        // Nobody knows what a node refuses that is down.
        story.B.StaysDown = true;
        story.B.PowerOff("power cut");
        story.World.Run(3 * Timing.Worker.SelfCheckInterval);
        Assert.That(story.A.Disk.Boot.Modules, Is.Empty);

        story.B.StaysDown = false;
        story.B.Boot();
        story.Until(() => story.B.Joined, "it comes back");
        story.World.Run(3 * Timing.Worker.SelfCheckInterval);
        Assert.That(story.A.Disk.Boot.Modules, Is.Empty);

        story.B.NextLoad = LoadOutcome.Accept;
        story.World.Admin.RepairKernel(story.B);
        story.Until(() => story.A.Disk.Boot.Modules.Count == 1, "the first node would load it at boot again");
        story.UntilEnded();
    }

    // The agent never runs there, so the node publishes nothing but its quarantine.
    [Test]
    public void a_node_in_standby_does_not_prevent_that_a_patch_is_loaded_at_boot_again()
    {
        var story = new Story();
        story.World.Admin.StandbyOn(story.World.Nodes[2]);
        story.B.NextLoad = LoadOutcome.PanicLate;
        story.Until(() => story.B.Disk.Quarantined.Count == 1, "it has crashed the second node");
        story.Until(() => story.A.Disk.Boot.Modules.Count == 0, "the first node has checked itself");

        story.B.NextLoad = LoadOutcome.Accept;
        story.World.Admin.RepairKernel(story.B);

        story.Until(() => story.A.Disk.Boot.Modules.Count == 1, "the first node would load it at boot again");
    }

    [Test]
    public void nothing_is_loaded_at_boot_while_a_quarantined_patch_cannot_be_renamed()
    {
        var story = Story.PatchingA(LoadOutcome.PanicLate);
        story.A.FailingTool = ("Boot.RemoveBuilds", TimeSpan.FromMinutes(2));
        story.Until(() => story.A.Disk.Quarantined.Count == 1, "it is quarantined");

        story.A.Reboot();
        story.Until(() => story.A is { BootCount: 3, Joined: true }, "it comes back");

        Assert.That(story.A.Kernel.View().Patches, Is.Empty);
        story.UntilEnded();
        Assert.That(story.A.Disk.Boot.Modules, Is.Empty);
    }

    [Test]
    public void a_clean_reboot_ends_the_probation()
    {
        var story = Story.PatchingA();
        story.Until(() => story.A.Disk.Probation is { EndsAt: not null }, "it is on probation");

        story.A.Reboot();
        story.Until(() => story.A.BootCount == 2 && story.A.Joined, "it comes back");

        Assert.That(story.A.Disk.Quarantined, Is.Empty);
        Assert.That(story.A.PatchIsDue(), Is.False, "kpatch.service loaded it");
    }

    [TestCase(Phase.Acquire, false)]
    [TestCase(Phase.Drain, false)]
    [TestCase(Phase.Reboot, false)]
    [TestCase(Phase.Soak, true)]
    [TestCase(Phase.Confirm, true)]
    public void a_clean_reboot_during_a_run_is_no_crash(Phase phase, bool wasLoaded)
    {
        var story = phase == Phase.Reboot ? Story.WithNewKernel() : new Story();
        // The second node waits until the first one is patched.
        var node = phase == Phase.Acquire ? story.B : story.A;
        // The run does not reboot the node while dnf is running.
        if (phase == Phase.Reboot)
            story.AtPhase(node, Phase.Drain, _ => node.IsChangingPackages = true);
        story.UntilPhase(node, phase);

        node.IsChangingPackages = false;
        node.Reboot();
        // Only you know whether the patch was the reason.
        if (wasLoaded)
        {
            story.Until(() => node.Disk.Last is not null, "the run ends");
            Assert.That(node.Disk.Last!.Reason, Does.Match($"was rebooted [a-z ]+ {phase.InWords()}"));
            Assert.That(story.Token.State, Is.EqualTo(TokenState.Halted));
            story.World.Admin.Resume();
        }

        story.UntilAllPatched();
        Assert.That((node.Disk.Quarantined, node.BootCount), Is.EqualTo((Array.Empty<string>(), 2)));
    }

    // Red Hat's packages set up the patch to be loaded at boot when they are installed.
    [TestCase(false, Verdict.Patched)]
    [TestCase(true, Verdict.Unhealthy)]
    public void a_run_continues_after_a_clean_reboot_that_has_loaded_the_patch(bool warnsAfterwards, Verdict verdict)
    {
        var story = new Story(Timing.Policy with { Pause = TimeSpan.FromSeconds(30) });
        story.A.Disk.Boot.Modules.Add(SimDisk.Patch(1));
        story.A.Disk.Boot.Enabled = true;
        story.UntilPhase(story.A, Phase.Pause);

        story.A.Reboot();
        story.Until(() => (story.A.BootCount, story.A.Disk.Journal?.Boot) == (2, story.A.BootId), "it continues");
        if (warnsAfterwards)
            story.A.Kernel.Warn();
        story.UntilEnded();

        var run = story.A.Disk.Journal ?? story.A.Disk.Last!;
        Assert.That((run.Verdict, story.A.BootCount), Is.EqualTo((verdict, 2)));
    }

    [Test]
    public void a_patch_of_another_family_that_would_be_loaded_at_boot_is_reported()
    {
        var story = new Story();
        story.World.Nodes.ForEach(node => node.Disk.Boot.Modules.Add(Built("livepatch-fix")));
        story.Until(() => story.Token.State == TokenState.Halted, "the rollout halts");

        Assert.That(story.A.Disk.Last!.Verdict, Is.EqualTo(Verdict.NotPersisted));
        Assert.That(story.A.Disk.Last.Reason, Does.Contain("kpatch uninstall livepatch-fix"));
    }

    // The names do not tell which one is newer, but the kernel has replaced the first one.
    [Test]
    public void a_patch_of_another_family_that_was_replaced_is_no_longer_loaded_at_boot()
    {
        var story = Story.PatchingA();
        var earlier = Built("livepatch-fix");
        story.A.Disk.Boot.Modules.Add(earlier);
        story.A.Kernel.LoadAtBoot(earlier);
        story.A.Disk.Installed = Built("livepatch-fix-2");

        story.UntilEnded();

        story.ExpectEnd(Verdict.Patched, TokenState.Free);
        Assert.That(story.A.Disk.Last!.PatchBaseline, Is.EqualTo(new[] { earlier.Name }));
        Assert.That(story.A.Disk.Boot.Modules, Is.EqualTo(new[] { story.A.Disk.Installed }));
    }

    [Test]
    public void a_patch_of_another_family_that_stays_in_force_is_still_loaded_at_boot()
    {
        var story = new Story(new WorldOptions { OldPatchesStay = true });
        story.OnlyPatch(story.A);
        PatchModule[] both = [Built("livepatch-fix"), story.A.Disk.Installed!];
        story.A.Disk.Boot.Modules.AddRange(both);
        story.A.Disk.Boot.Enabled = true;
        story.A.Kernel.LoadAtBoot(both[0]);

        story.UntilEnded();

        story.ExpectEnd(Verdict.Patched, TokenState.Free);
        Assert.That(story.A.Disk.Boot.Modules, Is.EqualTo(both));
    }

    // The boot loads the newer one first, so this one would cover it.
    [Test]
    public void a_newer_patch_that_was_loaded_during_the_run_is_not_covered_at_boot()
    {
        var policy = Timing.Policy with { Pause = TimeSpan.FromSeconds(10) };
        var story = new Story(new WorldOptions { OldPatchesStay = true, Policy = policy });
        story.OnlyPatch(story.A);
        var newer = SimDisk.Patch(2);
        story.AtPhase(story.A, Phase.Pause, _ =>
        {
            story.A.Kernel.Load(newer);
            story.A.Disk.Boot.Modules.Add(newer);
        });

        story.UntilFirstRunEnded();

        story.ExpectEnd(Verdict.NotPersisted, TokenState.Halted);
        Assert.That(story.A.Disk.Boot.Modules, Is.EqualTo(new[] { newer }));
    }

    // A patch that you built.
    private static PatchModule Built(string name) => SimDisk.Patch(1) with
    {
        Name = name.Replace('-', '_'),
        Path = $"/usr/lib/kpatch/{SimKernel.Release}/{name}.ko",
        BuildId = $"f{name.Length}",
    };

    [Test]
    public void a_clean_reboot_before_the_first_step_does_not_hide_a_crash()
    {
        var story = new Story();
        story.UntilPhase(story.A, Phase.Drain);
        story.A.PowerOff("power cut");
        story.A.Boot();
        story.A.Worker.Start();

        story.A.Reboot();

        story.Until(() => story.A.Disk.Last is not null, "the run ends");
        Assert.That(story.A.Disk.Last!.Verdict, Is.EqualTo(Verdict.NodeDown));
        Assert.That(story.Token.State, Is.EqualTo(TokenState.Halted));
    }
}
