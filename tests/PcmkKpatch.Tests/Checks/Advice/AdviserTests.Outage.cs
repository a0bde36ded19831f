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

    [Test]
    public void a_service_that_is_down_after_a_failure_needs_you()
    {
        var failed = Views.Resource("db", null) with { FailCount = 1 };

        Says(With(Token.Free) with { View = s_view with { Resources = [failed] } }, "db has failed$", "crm_mon -1rf$");
    }
}
