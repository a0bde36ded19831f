using PcmkKpatch.Tests;

namespace PcmkKpatch.ToolTests.Published;

/// <summary>What the token says for and against a rollout.</summary>
internal sealed partial class PlanTests
{
    [Test]
    public void a_patch_is_due_on_another_node_that_waits_until_the_rollout_may_continue()
    {
        _cib.Token = Token.Halted("n3", "r", "b", DateTimeOffset.UtcNow, "oops").Text;
        Says("n2", "action-required token.halted: n3 halted the rollout: oops. To do: fix the cause");

        Assert.That(
            Plan().Output,
            Does.Match("\nn2: .*; a patch is due ").And.Contain("(token.halted)\n  To do ")
                .And.Not.Contain("plan.unknown"));
    }

    [Test]
    public void after_an_update_has_halted_plan_says_what_status_says()
    {
        var now = DateTimeOffset.UtcNow;
        var request = new UpdateRequest { Id = "u1", Kernel = "2", Nodes = ["n1", "n2", "n3"], By = "a", Since = now };
        var run = Views.Run with
        {
            Node = "n3",
            Verdict = Verdict.RebootFailed,
            Reason = "oops",
            Changes = [new InstallPackages(request.Id, 1, HasPacemaker: false)],
            Ended = now,
        };
        _cib.Token = Token.Halted("n3", run.Id, "b", now, run.Reason).Text;
        _cib.SetProperty(CibUpdates.Id, request.Text);
        _cib.SetProperty(CibAdmin.HistoryPrefix + "n3", NodeHistory.Text("n3", [run]));

        Assert.That(_box.Verb("status").Output, Does.Contain("pcmk-kpatch update --cancel"));
        Assert.That(Plan().Output, Does.Contain("pcmk-kpatch update --cancel"));
    }

    [Test]
    public void a_missing_permission_is_not_repeated_for_each_node()
    {
        _cib.Token = null;
        Says("n2", "waiting token.missing: no rollout is allowed");

        Assert.That(
            Plan().Output,
            Does.Match("\nn2: .*; a patch is due ").And.Contain("(token.missing)").And.Not.Contain("plan.waiting"));
    }

    [Test]
    public void plan_shows_that_you_must_act_on_another_node()
    {
        Says("n2", "action-required patch.damaged: the patch is damaged. To do: install it again");

        Assert.That(Ids(Json("--node", "n2"), 1), Is.EqualTo((string[])["plan.action-required"]));
    }
}
