using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>Law 13: after a failed run, a node boots with the patch that it had. A run has its own copy.</summary>
public sealed class FormerPatchTests
{
    private static readonly PatchModule s_first = SimDisk.Patch(1);
    private static readonly PatchModule s_second = SimDisk.Patch(2);

    [Test]
    public void the_node_returns_with_the_patch_that_it_had(
        [Values(LoadOutcome.PanicInLoad, LoadOutcome.PanicSoon, LoadOutcome.PanicLate, LoadOutcome.Warn)]
        LoadOutcome load)
    {
        var story = WithSecondPatch(load, Timing.Policy with { Rollback = Rollback.Reboot });

        UntilBack(story);
        Assert.That(story.A.Kernel.HasInForce(s_first));

        story.UntilEnded().A.Reboot();
        story.Until(() => story.A.Joined, "it is back again");
        Assert.That(story.A.Kernel.HasInForce(s_first));
        Assert.That(story.A.Disk.Boot.Modules, Is.EqualTo([s_first]));
    }

    [Test]
    public void a_patch_that_a_package_has_loaded_is_restored_too([Values] bool isNamed)
    {
        var story = Story.PatchingA(policy: Timing.Policy with { Patch = isNamed ? s_first.Path : "installed" });
        story.A.Kernel.LoadAtBoot(s_first);
        story.Until(() => story.A.Disk.Copies.Count > 0, "the node checks itself");
        story.A.Disk.UpgradePackage(s_second);
        story.World.Admin.ChangeParameters(Timing.Policy);
        story.A.NextLoad = LoadOutcome.PanicInLoad;

        Assert.That(UntilBack(story).A.Kernel.HasInForce(s_first));
    }

    [Test]
    public void if_the_new_patch_has_crashed_another_node_this_one_boots_with_the_old_one()
    {
        var story = WithSecondPatch(LoadOutcome.Accept);
        story.Until(() => story.A.Disk.Last!.Patch == s_second, "it has the second patch");
        story.B.NextLoad = LoadOutcome.PanicInLoad;
        story.B.Disk.Installed = s_second;
        story.Until(() => story.A.Disk.Boot.HasQuarantined, "it is not loaded at boot any more");

        story.A.Reboot();

        Assert.That(UntilBack(story).A.Kernel.HasInForce(s_first));
    }

    [Test]
    public void after_a_good_run_nothing_is_restored([Values] bool isUninstalled)
    {
        var story = WithSecondPatch(LoadOutcome.Accept);
        story.Until(() => story.A.Disk.Last!.Patch == s_second, "it has the second patch");
        if (isUninstalled)
        {
            story.A.Disk.Installed = null;
            story.A.Disk.Boot.Modules.Clear();
        }

        story.A.Reboot();

        Assert.That(UntilBack(story).A.Kernel.View().InForce, Is.EqualTo(isUninstalled ? "none" : s_second.Name));
    }

    [Test]
    public void nothing_is_restored_with_persist_no_or_if_the_old_patch_is_quarantined([Values] bool isQuarantined)
    {
        var persist = isQuarantined ? Persist.Auto : Persist.No;
        var story = WithSecondPatch(LoadOutcome.PanicInLoad, Timing.Policy with { Persist = persist });
        if (isQuarantined)
            story.World.Cluster.Publish(story.B, new Quarantine("nodeb", "b", s_first.Name, s_first.BuildId, default));

        Assert.That(UntilBack(story).A.Kernel.View().InForce, Is.EqualTo("none"));
    }

    [Test]
    public void if_that_load_fails_the_node_returns_and_you_are_notified_once(
        [Values(LoadOutcome.Refuse, LoadOutcome.Stall, LoadOutcome.PanicInLoad, LoadOutcome.Accept)] LoadOutcome load)
    {
        var story = WithSecondPatch(LoadOutcome.PanicInLoad);
        story.A.LoadAtBootOutcome = load;
        if (load == LoadOutcome.Accept)
            story.A.Disk.Copies.Clear();

        UntilBack(story).UntilEnded();

        Assert.That((story.A.Kernel.View().InForce, story.InOurStandby(story.A)), Is.EqualTo(("none", false)));
        Assert.That(story.A.Kernel.View().Modules, Does.Not.Contain(s_first.Name), "it would prevent the next run");
        var notice = story.A.Worker.Notices.Single(IsNotRestored);
        Assert.That(notice.Why, Does.Contain(s_first.Name));
    }

    [Test]
    public void if_that_load_cannot_be_reversed_you_are_told_to_reboot()
    {
        var story = WithSecondPatch(LoadOutcome.PanicInLoad);
        story.A.LoadAtBootOutcome = LoadOutcome.StallForGood;

        UntilBack(story).Until(() => story.A.Worker.Notices.Any(IsNotRestored), "you are notified");

        Assert.That(story.A.Worker.Notices.Single(IsNotRestored).Why, Does.Contain("reboot"));
    }

    [Test]
    public void without_kpatch_service_each_boot_restores_the_patch([Values] bool isDiskFull)
    {
        var story = WithSecondPatch(LoadOutcome.PanicInLoad);
        (story.A.Disk.Boot.ServiceInstalled, story.A.Disk.Boot.Enabled) = (isDiskFull, isDiskFull);
        story.A.FailingTool = isDiskFull ? ("Boot.RemoveBuilds", story.World.Now + TimeSpan.FromSeconds(60)) : null;

        UntilBack(story).UntilEnded().A.Reboot();

        Assert.That(UntilBack(story).A.Kernel.HasInForce(s_first));
    }

    [Test]
    public void a_run_finishes_with_its_own_copy_if_the_package_is_upgraded(
        [Values(Phase.Drain, Phase.Load, Phase.Soak)] Phase phase)
    {
        var story = Story.PatchingA();
        story.AtPhase(story.A, phase, _ => story.A.Disk.UpgradePackage(s_second)).UntilFirstRunEnded();

        Assert.That((story.A.Disk.Last!.Verdict, story.A.Disk.Last.Patch), Is.EqualTo((Verdict.Patched, s_first)));
        story.UntilAllPatched("the next run loads the new one");
        Assert.That(story.A.Disk.Copies.Keys, Is.EquivalentTo([s_first.BuildId, s_second.BuildId]));
    }

    [Test]
    public void a_patch_that_is_gone_before_it_was_copied_drains_nothing()
    {
        var story = Story.PatchingA();
        story.When(call => call.Port == "Copies.Keep", _ => story.A.Disk.Installed = null).UntilFirstRunEnded();

        story.ExpectEnd(Verdict.Refused, TokenState.Free);
        Assert.That(story.A.Disk.Last!.DrainSince, Is.Null);
    }

    [TestCase("copy", "patch.changed")]
    [TestCase("selinux", "kernel.selinux")]
    public void a_drained_node_does_not_wait_for_what_cannot_pass(string what, string id)
    {
        var story = Story.PatchingA(policy: Parameters.Defaults with { Order = "nodea" });
        story.AtPhase(story.A, Phase.Load, _ =>
        {
            story.A.Kernel.Selinux = what == "selinux" ? new Issue(id, "denied", "allow it") : null;
            story.A.Disk.Copies.Clear();
            story.A.Disk.Installed = null;
        });

        story.UntilFirstRunEnded();

        Assert.That(story.A.Disk.Last!.RefusedBy, Is.EqualTo(id));
        Assert.That(story.World.Now, Is.LessThan(TimeSpan.FromMinutes(1)));
    }

    // The first node has the first patch, and its probation is over. Then the vendor's package replaces it.
    private static Story WithSecondPatch(LoadOutcome load, Policy? policy = null)
    {
        var story = Story.PatchingA(policy: policy).UntilEnded();
        story.A.Disk.UpgradePackage(s_second);
        story.A.NextLoad = load;
        return story;
    }

    private static bool IsNotRestored(Notice notice) => notice.Event == Event.PatchNotRestored;

    private static Story UntilBack(Story story) =>
        story.Until(() => !story.A.PoweredOn, "it goes down").Until(() => story.A.Joined, "it is back");
}
