using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Published;

/// <summary>Whether and where the patch is tried under load (law 12).</summary>
internal sealed partial class PlanTests
{
    [Test]
    [Category("Gate")]
    public void a_node_that_is_patched_already_carries_the_services_of_the_next_one()
    {
        Says("n2", "idle");
        _cib.Publish("n3", ("kpatch-patch", "kpatch_1_2"));

        using var report = Json();
        var trial = report.RootElement.GetProperty("trial");

        Assert.That((Text(trial, "node"), Text(trial, "waiting_node")), Is.EqualTo(("n3", "n1")));
        Assert.That(trial.GetProperty("is_drained").GetBoolean());
        Assert.That(trial.GetProperty("services").EnumerateArray().Select(one => one.GetString()), Has.Member("stack"));
    }

    [Test]
    public void if_no_service_moves_to_the_patched_node_the_next_one_waits_before_its_drain()
    {
        Want(Parameters + "order=n2,n1\n");
        _cib.Publish("n3", ("kpatch-patch", "kpatch_1_2"));

        Assert.That(Plan().Output, Does.Match("\nTrial    n3 carries .* while n2 waits before its drain. n1 waits "));
    }

    [Test]
    public void a_trial_with_other_services_does_not_count()
    {
        var trial = new Trial([new("n2", true)], new("5.14.0-1", "kpatch_1_2"), ["web"], true)
        {
            Step = TrialStep.Passed,
        };
        var run = Runs.Full with { Node = "n3", Verdict = Verdict.Patched, Trial = trial };
        _cib.SetProperty(CibHistory.IdOf("n3"), NodeHistory.Text("n3", [run]));
        _cib.Publish("n3", ("kpatch-patch", "kpatch_1_2"));

        Assert.That(Plan().Output, Does.Contain("\nTrial    n3 carries "));
    }

    [Test]
    public void without_a_drain_the_services_of_the_last_unpatched_node_have_no_refuge()
    {
        Want(Parameters + "drain=none\norder=n2,n1\n");
        _cib.Publish("n3", ("kpatch-patch", "kpatch_1_2"));

        Assert.That(Plan().Output, Does.Match("\nRefuge   none for .*web"));
    }

    [TestCase("drain=none\n", "due", "each node is watched with its services")]
    [TestCase("", "idle", "none, because only one node gets the patch")]
    public void the_plan_says_why_there_is_no_trial(string parameter, string other, string text)
    {
        Want(Parameters + parameter);
        Says("n2", other);

        Assert.That(Plan().Output, Does.Contain($"\nTrial    {text}"));
    }
}
