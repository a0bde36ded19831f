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
        var fresh = new Situation(Views.Cluster, null, s_now);
        var half = fresh with { View = fresh.View.With("a", Rehearsed) };

        Assert.That(half.WithoutToken(), Does.Contain("pcmk-kpatch rehearse").And.EndWith(Resume));
        Assert.That((half with { View = half.View.With("b", Rehearsed) }).WithoutToken(), Does.Not.Contain("rehearse"));
        Assert.That(After(Verdict.Patched).WithoutToken(), Does.Not.Contain("rehearse").And.Not.Contain("report"));
        Assert.That(After(Verdict.Stalled).WithoutToken(), Does.Contain("report").And.Not.Contain("rehearse"));
    }

    [Test]
    public void each_halt_names_a_command_that_shows_its_cause([Values] Verdict verdict) => Assert.That(
        After(verdict).ToDo(),
        verdict == Verdict.Aborted
            ? Is.EqualTo($"let the rollout continue: {Resume}")
            : Does.Match($": (journalctl|pcmk-kpatch|crm_mon|df) .*Then .*: {Resume}$"));

    [Test]
    public void after_a_failed_trial_you_look_at_the_patched_node()
    {
        var failed = s_halted with { Failure = new(Verdict.TrialFailed, "b", Suspect.Patch) };

        Assert.That((After(Verdict.TrialFailed) with { Token = failed }).ToDo(), Does.StartWith("on b, "));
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
        var advice = After(Verdict.RebootFailed) with { Histories = [new("a", [RunSummary.Of(failed)])] };

        Assert.That((advice with { Update = request }).ToDo(), Does.Match($"update --cancel. .*{Resume}$"));
        Assert.That(
            (advice with { Update = request with { Kind = UpdateKind.Approved } }).ToDo(),
            Does.StartWith("first give all nodes an approved file without this update"));
        advice = advice with { Histories = [new("a", [RunSummary.Of(failed with { Verdict = Verdict.Unhealthy })])] };
        Assert.That((advice with { Update = request }).ToDo(), Does.EndWith(": pcmk-kpatch update --undo"));
    }

    [Test]
    public void after_a_failed_rehearsal_a_hold_comes_first() => Assert.That(
        new Situation(Views.Cluster, Token.Halted("a", "r", "b", s_now, "x", TokenUse.Rehearsal), s_now)
            .ToDo(),
        Is.EqualTo(TokenChecks.HowToRehearseAgain));

    [Test]
    public void a_quarantine_leaves_out_the_steps_that_are_done()
    {
        NodeView Patched(NodeView node) => node.Publishing((AttributeNames.Patch, s_newer.Name));
        var crashed = After(Verdict.NodeDown) with { Quarantines = [s_bad], InstalledPatch = Views.Module };
        var installed = crashed with { InstalledPatch = s_newer };
        var half = crashed with { Token = Token.Free, View = crashed.View.With("a", Patched) };
        var all = half with { View = half.View.With("b", Patched) };

        Assert.That(crashed.ToDo(), Does.EndWith(Resume).And.Not.Contain(Clear));
        Assert.That(crashed.AfterResume(), Does.StartWith("install a newer patch").And.Not.Contain(Clear));
        Assert.That(installed.AfterResume(), Does.Match($"^a newer patch is installed.*{Clear}$"));
        Assert.That(half.AfterResume(), Does.Contain("When all nodes have it").And.Not.Contain(Resume));
        Assert.That(all.AfterResume(), Does.Match($"^all nodes have a newer patch[^.]*: {Clear}$"));
    }

    [Test]
    public void an_earlier_quarantine_does_not_hide_why_another_patch_has_failed() => Assert.That(
        (After(Verdict.Stalled) with { Quarantines = [s_bad with { Build = "0123" }] }).ToDo(),
        Is.EqualTo(After(Verdict.Stalled).ToDo()));

    [Test]
    public void a_parked_node_is_only_rebooted_if_the_cluster_is_complete_now()
    {
        var offline = Views.Cluster.With("b", node => node with { Online = false });
        var refused = s_unhealthy with { RollbackRefusedBy = Catalogue.ClusterMemberOffline.Id };

        Assert.That(ForParked(Parked(), offline), Does.Match("^do not reboot a .*: pcs cluster start b"));
        Assert.That(ForParked(Parked(refused)), Does.StartWith("do not reboot a").And.Not.Contain("{"));
        Assert.That(ForParked(Parked(refused), Views.Cluster), Does.StartWith("reboot a"));
    }

    [TestCase("reboot.cluster-disabled", ": pcs cluster enable a. Only after that")]
    [TestCase("reboot.wait-for-all", "pcs quorum update wait_for_all=1")]
    [TestCase("survivable.quorum", "add a quorum device")]
    [TestCase("reboot.unit-enabled", "run on a: pcmk-kpatch check")]
    [TestCase("of-a.later-version", "run on a: pcmk-kpatch check")]
    public void what_has_prevented_a_rollback_is_fixed_before_a_reboot(string id, string step)
    {
        var parked = Parked(s_unhealthy with { RollbackRefusedBy = id });

        Assert.That(
            ForParked(parked, Views.Cluster),
            Does.StartWith("do not reboot a yet").And.Contain(step).And.Not.Contain("evil"));
    }

    [Test]
    public void a_bad_kernel_must_not_start_again([Values] bool isSame) => Assert.That(
        ForParked(Parked(s_unhealthy with { StartsSameKernel = isSame })).Contains("grubby"),
        Is.EqualTo(isSame));

    [Test]
    public void a_pasted_reboot_only_reaches_the_parked_node()
    {
        Assert.That(ForParked(Parked(), Views.Cluster), Does.EndWith(": systemctl reboot"));
        Assert.That(
            ForParked(Parked(), Views.Cluster with { LocalNode = "b" }),
            Does.EndWith(": ssh a systemctl reboot"));
    }

    [TestCase(UpdateKind.All, ": pcmk-kpatch update --undo$")]
    [TestCase(UpdateKind.Hook, ": pcmk-kpatch update --cancel$")]
    [TestCase(null, "--undo.*: systemctl reboot$")]
    public void a_bad_update_is_stopped_before_anything_else(UpdateKind? requested, string advice) => Assert.That(
        ForParked(Parked(use: TokenUse.Update), Views.Cluster, requested), Does.Match(advice));

    [Test]
    public void a_node_that_still_has_its_services_is_not_rebooted() => Assert.That(
        ForParked(Parked(s_unhealthy with { KeepsServices = true })),
        Does.StartWith("do not reboot a yet"));

    [TestCase(Verdict.RebootFailed, "update --cancel")]
    [TestCase(Verdict.Unhealthy, "update --undo")]
    public void plan_and_check_say_what_status_says(Verdict verdict, string command)
    {
        var failed = Views.Run with { Verdict = verdict, Changes = [new InstallPackages("u1", 1, false)] };
        var seen = After(verdict) with
        {
            Histories = [new("a", [RunSummary.Of(failed)])],
            Update = new() { Id = "u1", Kernel = "2", Nodes = ["a"], By = "anna", Since = s_now },
        };
        var issue = TokenChecks.Check(seen.Token, seen.Policy, new(s_now, TimeSpan.Zero)).Single();

        Assert.That(Adviser.Fit(issue, () => seen).Remedy, Is.EqualTo(seen.ToDo()).And.Contain(command));
        Assert.That(issue.Remedy, Does.Not.Contain(Resume));
    }

    [TestCase(UpdateKind.Undo, "pcmk-kpatch update --undo")]
    [TestCase(UpdateKind.Hook, "pcmk-kpatch update --hook")]
    public void a_refused_request_is_repeated_as_it_was(UpdateKind kind, string command)
    {
        var request = new UpdateRequest { Id = "u", Kind = kind, Kernel = "", Nodes = ["a"], By = "b", Since = s_now };
        var seen = new Situation(Views.Cluster, Token.Free, s_now) { Update = request.WithRefusal("a", "it is full") };

        Assert.That(Adviser.Advise(seen).Steps.Single().Command, Is.EqualTo(command));
    }

    [TestCase(true, "freeze")]
    [TestCase(false, "stop")]
    public void only_one_quorum_policy_is_advised(bool hasGfs2, string policy)
    {
        List<Issue> issues = [Catalogue.QuorumIgnored.With()];
        if (hasGfs2)
            issues.Add(Catalogue.StorageNoQuorumPolicy.With("ignore"));

        Assert.That(
            StorageSetupChecks.WithOneQuorumPolicy(issues).Select(issue => issue.Command), Has.All.EndWith(policy));
    }

    [Test]
    public void after_a_rehearsal_a_patch_is_only_installed_once([Values] bool isInstalled) => Assert.That(
        Step.Join(Adviser.ListStepsAfterRehearsal(isInstalled)).Contains("dnf"), Is.EqualTo(!isInstalled));

    [Test]
    public void what_a_node_has_published_as_an_error_is_a_warning_if_runs_only_warn() => Assert.That(
        new NodeFindings(s_now, [Catalogue.KernelSupportUnknown.With("x")]).Weigh(GateLevels.Default).Single().Severity,
        Is.EqualTo(Severity.Warning));

    private static string ForParked(Token token, ClusterView? view = null, UpdateKind? requested = UpdateKind.All) =>
        Step.Join(Adviser.ListStepsForParked(token, requested, view));

    private static Token Parked(Failure? failure = null, TokenUse use = TokenUse.Run) =>
        Token.Parked("a", "r", "b", s_now, "oops. To do: run evil", use) with { Failure = failure ?? s_unhealthy };

    private static Situation After(Verdict verdict)
    {
        var run = RunSummary.Of(Views.Run with { Verdict = verdict, Patch = Views.Module });
        return new(Views.Cluster, s_halted, s_now) { Histories = [new NodeHistory("a", [run])] };
    }
}

file static class Asking
{
    extension(Situation seen)
    {
        public string ToDo() => Step.Join(Adviser.Advise(seen).Steps);

        public string AfterResume() => (seen with { Token = Token.Free }).ToDo();

        public string WithoutToken() =>
            Adviser.Fit(Catalogue.TokenMissing.With(), () => seen with { Token = null }).Remedy;
    }
}
