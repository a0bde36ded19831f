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
        Assert.That(trial.GetProperty("is_drained").GetBoolean(), "pinned would be stopped twice");
        Assert.That(trial.GetProperty("services").EnumerateArray().Select(one => one.GetString()), Has.Member("stack"));
    }

    [Test]
    public void if_no_service_moves_to_the_patched_node_the_next_one_waits_before_its_drain()
    {
        Want(Parameters + "order=n2,n1\n");
        _cib.Publish("n3", ("kpatch-patch", "kpatch_1_2"));

        Assert.That(Plan().Output, Does.Match("\nTrial    n3 carries .* while n2 waits before its drain. n1 waits "));
    }

    // n1 has the primary. A node has data to hand over also if it only gets the primary from the run before.
    [TestCase("redis", "n1", "", null)]
    [TestCase("redis", "n2", "", null)]
    [TestCase("redis", "n1", "probation=24h\n", null)]
    [TestCase("pgsql", "n1", "", "its lock file")]
    [TestCase("pgsql", "n2", "", "its lock file")]
    public void the_last_node_of_a_database_has_a_handover_or_the_plan_says_why_not(
        string agent, string last, string parameters, string? why)
    {
        HaveTwoNodes($"order={(last == "n1" ? "n2,n1" : "n1,n2")}\n{parameters}");
        AddDatabase(agent);

        using var report = Json();
        var (root, trial) = (report.RootElement, report.RootElement.GetProperty("trial"));

        var seconds = (why, parameters) switch { (not null, _) => 60, (_, "") => 600, _ => 86_400 };
        Assert.That(trial.GetProperty("seconds").GetInt32(), Is.EqualTo(seconds), trial.ToString());
        Assert.That(root.GetProperty("estimated_seconds_of_all").GetInt32() - seconds, Is.InRange(160, 200));
        Assert.That(trial.GetProperty("handovers").GetArrayLength(), Is.EqualTo(why is null ? 1 : 0));
        var text = string.Join(' ', Plan().Output.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries));
        Assert.That(text, Does.Contain(why is null
            ? $"while {last} waits in service, after a handover"
            : $"data has no refuge with its data. {last} waits drained, because {why}"));
    }

    [Test]
    public void no_run_could_begin_on_a_node_that_waits_for_its_trial()
    {
        var until = DateTimeOffset.UtcNow.AddSeconds(200);
        var question = new TrialQuestion("run-1", "1", ["n3"], new("5.14.0-1", "kpatch_1_2"), false) { Until = until };
        _box.Tool(
            "attrd_updater", $"case $* in *-trial) echo 'name=\"t\" host=\"n1\" value=\"{question.Text}\"';; esac");
        Says("n1", "waiting trial.probation: n1 stays unchanged");
        Says("n2", "idle");
        _cib.Publish("n3", ("kpatch-patch", "kpatch_1_2"));

        var report = Json();

        Assert.That(report.RootElement.GetProperty("trial").GetProperty("seconds").GetInt32(), Is.InRange(1, 200));
        Assert.That(Ids(report, 1), Is.EqualTo((string[])["plan.waiting"]));
    }

    private void AddDatabase(string agent)
    {
        _cib.Add("configuration/resources", $"""
            <clone id="data-clone">
              <primitive id="data" class="ocf" provider="heartbeat" type="{agent}"/>
              <meta_attributes id="data-m"><nvpair id="data-p" name="promotable" value="true"/></meta_attributes>
            </clone>
            """);
        _cib.Publish("n1", ("master-data", "10"));
        _cib.Publish("n2", ("master-data", "5"));
        for (var transition = 0; transition < 2; transition++)
            Assert.That(Shell.Run("crm_simulate", ["-Q", "-S", "-x", _cib.Path, "-O", _cib.Path]).ExitCode, Is.Zero);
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
