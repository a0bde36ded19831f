using NUnit.Framework;

namespace PcmkKpatch.Tests.Checks;

/// <summary>The next step fits the present state.</summary>
public sealed class AdviceTests
{
    private const string Resume = "pcmk-kpatch resume";
    private const string Clear = "pcmk-kpatch quarantine --clear";

    private static readonly DateTimeOffset s_now = Views.Run.Started;
    private static readonly Failure s_unhealthy = new(Verdict.Unhealthy, "a", Suspect.Patch);
    private static readonly Token s_halted = Token.Halted("a", "r", "b", s_now, "it failed");
    private static readonly Quarantine s_bad = new("a", "b", "kpatch_1_1", "abcd", s_now);
    private static readonly PatchModule s_newer = Views.Module with { Name = "kpatch_1_2", BuildId = "ef01" };

    [Test]
    public void a_rehearsal_is_only_advised_if_nothing_was_tried_yet()
    {
        NodeView Rehearsed(NodeView node) => node.Publishing((AttributeNames.Rehearsal, "3f2a rehearsed"));
        var fresh = new RolloutAdvice(Views.Cluster, null, []);
        var half = fresh with { View = fresh.View.With("a", Rehearsed) };

        Assert.That(half.HowToAllow(), Does.Contain("pcmk-kpatch rehearse").And.EndWith(Resume));
        Assert.That((half with { View = half.View.With("b", Rehearsed) }).HowToAllow(), Does.Not.Contain("rehearse"));
        Assert.That(After(Verdict.Patched).HowToAllow(), Does.Not.Contain("rehearse").And.Not.Contain("report"));
        Assert.That(After(Verdict.Stalled).HowToAllow(), Does.Contain("report").And.Not.Contain("rehearse"));
    }

    [Test]
    public void each_halt_names_a_command_that_shows_its_cause([Values] Verdict verdict) => Assert.That(
        After(verdict).HowToContinue(),
        verdict == Verdict.Aborted
            ? Is.EqualTo($"let the rollout continue: {Resume}")
            : Does.Match($": (journalctl|pcmk-kpatch|crm_mon|df) .*Then .*: {Resume}$"));

    [Test]
    public void after_a_failed_trial_you_look_at_the_patched_node()
    {
        var failed = s_halted with { Failure = new(Verdict.TrialFailed, "b", Suspect.Patch) };

        Assert.That((After(Verdict.TrialFailed) with { Token = failed }).HowToContinue(), Does.StartWith("on b, "));
    }

    [Test]
    public void after_a_kernel_has_not_started_the_update_is_withdrawn_first()
    {
        var failed = Views.Run with
        {
            Verdict = Verdict.RebootFailed,
            Changes = [new InstallPackages("u1", 1, HasPacemaker: false), new BootKernel("1", "2")],
        };
        var request = new UpdateRequest { Id = "u1", Kernel = "2", Nodes = ["a"], By = "anna", Since = s_now };
        var advice = new RolloutAdvice(Views.Cluster, s_halted, [new("a", [RunSummary.Of(failed)])]);

        Assert.That((advice with { Update = request }).HowToContinue(), Does.EndWith($"update --cancel && {Resume}"));
        Assert.That(
            (advice with { Update = request with { Kind = UpdateKind.Approved } }).HowToContinue(),
            Does.StartWith("first give all nodes an approved file without this update"));
        advice = advice with { Histories = [new("a", [RunSummary.Of(failed with { Verdict = Verdict.Unhealthy })])] };
        Assert.That((advice with { Update = request }).HowToContinue(), Does.EndWith(": pcmk-kpatch update --undo"));
    }

    [Test]
    public void after_a_failed_rehearsal_a_hold_comes_first() => Assert.That(
        new RolloutAdvice(Views.Cluster, Token.Halted("a", "r", "b", s_now, "x", TokenUse.Rehearsal), [])
            .HowToContinue(),
        Is.EqualTo(TokenChecks.HowToRehearseAgain));

    [Test]
    public void a_quarantine_leaves_out_the_steps_that_are_done()
    {
        NodeView Patched(NodeView node) => node.Publishing((AttributeNames.Patch, s_newer.Name));
        var crashed = After(Verdict.NodeDown) with { Quarantines = [s_bad], Installed = Views.Module };
        var installed = crashed with { Installed = s_newer };
        var half = crashed with { Token = Token.Free, View = crashed.View.With("a", Patched) };
        var all = half with { View = half.View.With("b", Patched) };

        Assert.That(crashed.HowToContinue(), Does.EndWith(Resume).And.Not.Contain(Clear));
        Assert.That(crashed.HowToEndQuarantine(), Does.StartWith("install a newer patch").And.Not.Contain(Clear));
        Assert.That(installed.HowToEndQuarantine(), Does.Match($"^a newer patch is installed.*{Clear}$"));
        Assert.That(half.HowToEndQuarantine(), Does.Contain("When all nodes have it").And.Not.Contain(Resume));
        Assert.That(all.HowToEndQuarantine(), Does.Match($"^all nodes have a newer patch[^.]*: {Clear}$"));
    }

    [Test]
    public void an_earlier_quarantine_does_not_hide_why_another_patch_has_failed() => Assert.That(
        (After(Verdict.Stalled) with { Quarantines = [s_bad with { Build = "0123" }] }).HowToContinue(),
        Is.EqualTo(After(Verdict.Stalled).HowToContinue()));

    [Test]
    public void a_parked_node_is_only_rebooted_if_the_cluster_is_complete_now()
    {
        var offline = Views.Cluster.With("b", node => node with { Online = false });
        var refused = s_unhealthy with { RollbackRefusedBy = Catalogue.ClusterMemberOffline.Id };

        Assert.That(ParkedAdvice.Find(Parked(), offline), Does.Match("^do not reboot a .*: pcs cluster start b"));
        Assert.That(ParkedAdvice.Find(Parked(refused)), Does.StartWith("do not reboot a").And.Not.Contain("{"));
        Assert.That(ParkedAdvice.Find(Parked(refused), Views.Cluster), Does.StartWith("reboot a"));
    }

    [TestCase("reboot.cluster-disabled", ": pcs cluster enable a. After that")]
    [TestCase("reboot.wait-for-all", "pcs quorum update wait_for_all=1")]
    [TestCase("survivable.quorum", "add a quorum device")]
    [TestCase("reboot.unit-enabled", "run on a: pcmk-kpatch check")]
    [TestCase("of-a.later-version", "run on a: pcmk-kpatch check")]
    public void what_has_prevented_a_rollback_is_fixed_before_a_reboot(string id, string step)
    {
        var parked = Parked(s_unhealthy with { RollbackRefusedBy = id });

        Assert.That(
            ParkedAdvice.Find(parked, Views.Cluster),
            Does.StartWith("do not reboot a yet").And.Contain(step).And.Not.Contain("evil"));
    }

    [Test]
    public void a_bad_kernel_must_not_start_again([Values] bool isSame) => Assert.That(
        ParkedAdvice.Find(Parked(s_unhealthy with { StartsSameKernel = isSame })).Contains("grubby"),
        Is.EqualTo(isSame));

    [Test]
    public void a_pasted_reboot_only_reaches_the_parked_node()
    {
        Assert.That(ParkedAdvice.Find(Parked(), Views.Cluster), Does.EndWith(": systemctl reboot"));
        Assert.That(
            ParkedAdvice.Find(Parked(), Views.Cluster with { LocalNode = "b" }),
            Does.EndWith(": ssh a systemctl reboot"));
    }

    [TestCase(UpdateKind.All, ": pcmk-kpatch update --undo$")]
    [TestCase(UpdateKind.Hook, ": pcmk-kpatch update --cancel$")]
    [TestCase(null, "--undo.*: systemctl reboot$")]
    public void a_bad_update_is_stopped_before_anything_else(UpdateKind? requested, string advice) => Assert.That(
        ParkedAdvice.Find(Parked(use: TokenUse.Update), Views.Cluster, requested), Does.Match(advice));

    [Test]
    public void a_node_that_still_has_its_services_is_not_rebooted() => Assert.That(
        ParkedAdvice.Find(Parked(s_unhealthy with { KeepsServices = true })),
        Does.StartWith("do not reboot a yet"));

    private static Token Parked(Failure? failure = null, TokenUse use = TokenUse.Run) =>
        Token.Parked("a", "r", "b", s_now, "oops. To do: run evil", use) with { Failure = failure ?? s_unhealthy };

    private static RolloutAdvice After(Verdict verdict)
    {
        var run = RunSummary.Of(Views.Run with { Verdict = verdict, Patch = Views.Module });
        return new(Views.Cluster, s_halted, [new NodeHistory("a", [run])]);
    }
}
