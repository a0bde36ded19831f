using NUnit.Framework;

namespace PcmkKpatch.Tests.Checks;

// A node or a service is away.
public sealed partial class AdviserTests
{
    [TestCase(9, true)]
    [TestCase(11, false)]
    public void a_node_that_is_away_is_unknown_until_it_is_overdue(int minutes, bool isUnknown)
    {
        var token = Token.Held("n2", "run-1", "boot", s_now.AddMinutes(-minutes), TokenUse.Update);

        var advice = Adviser.Advise(With(token, Node("n2") with { Online = false }));

        Assert.That((advice.IsUnknown, advice.WhatToDo is null), Is.EqualTo((isUnknown, isUnknown)));
    }

    [TestCase("waiting trial.probation: n2 stays unchanged")]
    [TestCase("deferred: n2 stays unchanged")]
    public void a_node_that_waits_for_a_trial_was_not_refused(string state)
    {
        var deferred = Views.Run with { Verdict = Verdict.Deferred };
        var history = NodeHistory.Parse(NodeHistory.Text("n2", [deferred]));
        var cluster = With(Token.Free, Published("kpatch-state", state)) with { Histories = [history!] };

        Says(cluster, "^the rollout is in a trial: n2 stays unchanged$", null);
    }

    [TestCase(UpdateKind.All, "updated")]
    [TestCase(UpdateKind.Undo, "restored")]
    public void an_update_is_not_called_a_patch(UpdateKind kind, string word)
    {
        var request = new UpdateRequest { Id = "u", Kind = kind, Kernel = "", Nodes = ["n2"], By = "a", Since = s_now };

        Says(With(s_held) with { Update = request }, $"^n2 is being {word} ", null);
        Says(With(Token.Free) with { Update = request }, $"^no node is being {word}", null);
    }

    [TestCase("due")]
    [TestCase("waiting token.missing: no rollout is allowed")]
    [TestCase("waiting schedule.window: no maintenance window is open")]
    public void with_a_closed_window_you_learn_when_the_rollout_begins(string state)
    {
        var policy = Parameters.Defaults with { TimeZone = "UTC", Window = "Sat 02:00-05:00" };
        var monday = new DateTimeOffset(2026, 3, 2, 12, 0, 0, TimeSpan.Zero);
        var seen = With(Token.Free, Published("kpatch-state", state)) with { Configured = policy, Now = monday };

        Says(seen, "The next run begins at .*2026-03-07 02:00", null);
    }

    [Test]
    public void a_service_that_is_down_after_a_failure_needs_you()
    {
        var failed = Views.Resource("db", null) with { FailCount = 1 };

        Says(With(Token.Free) with { View = s_view with { Resources = [failed] } }, "db has failed$", "crm_mon -1rf$");
    }
}
