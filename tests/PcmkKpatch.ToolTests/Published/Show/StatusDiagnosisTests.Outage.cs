namespace PcmkKpatch.ToolTests.Published;

// A node or a service is away.
public sealed partial class StatusDiagnosisTests
{
    [TestCase(9, true)]
    [TestCase(11, false)]
    public void a_node_that_is_away_is_unknown_until_it_is_overdue(int minutes, bool isUnknown)
    {
        var token = Token.Held("n2", "run-1", "boot", s_now.AddMinutes(-minutes), TokenUse.Update);
        var here = new LocalState(new JournalEntry(null), WorkerAlive: false, Stuck: null, ActionRequired: null);

        var advice = new StatusQuery(With(token, Node("n2") with { Online = false }), here, Wanted: null).Explain();

        Assert.That((advice.IsUnknown, advice.WhatToDo is null), Is.EqualTo((isUnknown, isUnknown)));
    }

    [TestCase("waiting trial.probation: n2 stays unchanged")]
    [TestCase("deferred: n2 stays unchanged")]
    public void a_node_that_waits_for_a_trial_was_not_refused(string state)
    {
        var deferred = Support.Runs.Full with { Verdict = Verdict.Deferred };
        var history = NodeHistory.Parse(NodeHistory.Text("n2", [deferred]));
        var cluster = With(Token.Free, Published("kpatch-state", state)) with { Histories = [history!] };

        Says(cluster, "^the rollout is in a trial: n2 stays unchanged$", null);
    }

    [Test]
    public void a_service_that_is_down_after_a_failure_needs_you()
    {
        var failed = Tests.Views.Resource("db", null) with { FailCount = 1 };

        Says(With(Token.Free) with { View = s_view with { Resources = [failed] } }, "db has failed$", "crm_mon -1rf$");
    }
}
