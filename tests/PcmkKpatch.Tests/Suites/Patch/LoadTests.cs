using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>Other patches, and patches that are loaded or removed by hand during a run.</summary>
public sealed class LoadTests
{
    [Test]
    public void a_cumulative_patch_replaces_the_older_one()
    {
        var story = Story.PatchingA();
        story.A.Kernel.LoadAtBoot(SimDisk.Patch(9));
        story.A.Disk.Installed = SimDisk.Patch(10);

        story.UntilEnded();

        Assert.That(story.A.Disk.Last?.Verdict, Is.EqualTo(Verdict.Patched));
        Assert.That(InForce(story.A), Is.EqualTo(new[] { SimDisk.Patch(10).Name }));
    }

    [Test]
    public void a_stalled_cumulative_patch_leaves_the_older_one_in_force()
    {
        var story = Story.PatchingA();
        story.A.Kernel.LoadAtBoot(SimDisk.Patch(9));
        story.A.Disk.Installed = SimDisk.Patch(10);
        story.A.NextLoad = LoadOutcome.Stall;

        story.UntilEnded();

        Assert.That(story.A.Disk.Last?.Verdict, Is.EqualTo(Verdict.Stalled));
        Assert.That(InForce(story.A), Is.EqualTo(new[] { SimDisk.Patch(9).Name }));
    }

    [Test]
    public void no_run_starts_if_a_newer_patch_is_in_force()
    {
        var story = Story.PatchingA();
        story.A.Kernel.LoadAtBoot(SimDisk.Patch(2));

        story.UntilEnded();

        Assert.That(story.A.Disk.Last, Is.Null);
        Assert.That(InForce(story.A), Is.EqualTo(new[] { SimDisk.Patch(2).Name }));
    }

    [Test]
    public void a_newer_patch_loaded_by_hand_during_the_run_is_not_replaced()
    {
        var story = Story.PatchingA();
        story.AtPhase(story.A, Phase.Load, _ => story.A.Kernel.LoadAtBoot(SimDisk.Patch(2)));

        story.UntilEnded();

        using (Assert.EnterMultipleScope())
        {
            story.ExpectEnd(Verdict.Refused, TokenState.Free);
            Assert.That(InForce(story.A), Is.EqualTo(new[] { SimDisk.Patch(2).Name }));
            Assert.That(story.InOurStandby(story.A), Is.False);
        }
    }

    // A second load would be refused.
    [TestCase(Phase.Standby)]
    [TestCase(Phase.Drain)]
    [TestCase(Phase.Load)]
    public void the_same_patch_loaded_by_hand_during_the_run_is_verified_and_not_loaded_again(Phase phase)
    {
        var story = Story.PatchingA();
        story.AtPhase(story.A, phase, _ => story.A.Kernel.LoadAtBoot(story.A.Disk.Installed!));
        story.A.NextLoad = LoadOutcome.Refuse;

        story.UntilEnded();

        Assert.That(story.A.Disk.Last?.Verdict, Is.EqualTo(Verdict.Patched));
        Assert.That(InForce(story.A), Is.EqualTo(new[] { story.A.Disk.Installed!.Name }));
    }

    [TestCase(LoadOutcome.PanicSoon)]
    [TestCase(LoadOutcome.PanicLate)]
    public void the_same_patch_loaded_by_hand_gets_a_probation_too(LoadOutcome outcome)
    {
        var story = Story.PatchingA();
        story.AtPhase(story.A, Phase.Load, _ => story.A.Kernel.Load(story.A.Disk.Installed!));
        story.A.NextLoad = outcome;

        story.UntilEnded();

        Assert.That(story.A.Disk.Quarantined, Is.EqualTo(new[] { story.A.Disk.Installed!.BuildId }));
    }

    [Test]
    public void a_transition_reversed_by_hand_halts()
    {
        var story = Story.PatchingA();
        story.When(
            call => call.Node == story.A && story.A.Kernel.InTransition,
            _ => story.A.Kernel.Disable(story.A.Disk.Installed!.Name));

        story.UntilEnded();

        Assert.That(story.A.Disk.Last?.Verdict, Is.EqualTo(Verdict.Stalled));
        Assert.That(story.A.Disk.Last?.Reason, Does.Contain("from outside the run"));
        Assert.That(InForce(story.A), Is.Empty);
    }

    [Test]
    public void tasks_that_blocked_the_transition_during_the_loaders_wait_are_recorded()
    {
        var story = new Story(
            new WorldOptions { WrapPorts = (ports, _) => ports with { Kernel = new LoaderThatGaveUp(ports.Kernel) } });

        story.OnlyPatch(story.A).UntilEnded();

        using (Assert.EnterMultipleScope())
        {
            story.ExpectEnd(Verdict.Stalled, TokenState.Halted);
            Assert.That(
                story.A.Disk.Last?.Reason,
                Is.EqualTo("kpatch: error: failed to load module kpatch (transition stalled)"));
            Assert.That(
                story.A.Disk.Last?.Evidence,
                Is.EqualTo(new[] { "not switched: daemon[8] in nfs_wait < schedule" }));
        }
    }

    [Test]
    public void a_patch_without_effect_on_a_loaded_module_parks_the_node()
    {
        var story = new Story(
            new WorldOptions { WrapPorts = (ports, _) => ports with { Kernel = new WithoutEffect(ports.Kernel) } });

        story.OnlyPatch(story.A).UntilEnded();

        Assert.That(story.A.Disk.Journal?.Phase, Is.EqualTo(Phase.Parked));
        Assert.That(story.A.Disk.Journal?.Reason, Does.EndWith("ext4"));
    }

    private static string[] InForce(SimNode node) =>
        [.. node.Kernel.View().Patches.Where(p => p.InForce).Select(p => p.Name)];

    // kpatch load waits for the transition, reverses it, unloads the patch, and only then returns.
    private sealed class LoaderThatGaveUp(IKernel inner) : ForwardingKernel(inner)
    {
        public override LoadAnswer Load(PatchModule module, Loader loader) =>
            new("kpatch: error: failed to load module kpatch (transition stalled)", Stalled: true)
            {
                Blocked = new PatchTransition(1, [new Blocker(8, "daemon", ["nfs_wait", "schedule"])]),
            };
    }

    // The patch is in force, but it did not change the module ext4.
    private sealed class WithoutEffect(IKernel inner) : ForwardingKernel(inner)
    {
        private static readonly Dictionary<string, bool> s_objects = new() { ["vmlinux"] = true, ["ext4"] = false };

        public override KernelView Read()
        {
            var kernel = base.Read();
            return kernel with { Patches = [.. kernel.Patches.Select(patch => patch with { Objects = s_objects })] };
        }
    }
}
