namespace PcmkKpatch.ToolTests.Published;

/// <summary>What the plan takes from the other nodes, and how it reports what several of them share.</summary>
internal sealed partial class PlanTests
{
    [Test]
    public void what_another_node_has_found_in_its_patch_refuses_its_run()
    {
        var found = new NodeFindings(DateTimeOffset.UtcNow, [Catalogue.PatchUnsigned.With("a.ko", "lockdown")]);
        _box.Tool("attrd_updater", $"echo 'name=\"kpatch-findings\" host=\"n2\" value=\"{found.Text}\"'");

        Assert.That(Ids(Json("--node", "n2"), 1), Is.EqualTo((string[])["patch.unsigned"]));
        Assert.That(Plan().Output, Does.Contain("\nRefused  n2: a.ko is not signed").And.Contain("; not on n2\n"));
    }

    [Test]
    public void the_estimate_follows_the_rehearsal_of_another_node()
    {
        _cib.Publish("n2", ("kpatch-state", "rehearsed"), ("kpatch-rehearsed", "1 rehearsed drain=40 return=5"));
        var report = new NodeReport(new Possession("5.14.0-1", ["kpatch_1_1"]))
        {
            Due = DueKinds.Patch,
            Product = ThisProgram.Version,
        };
        var line = $"name=\"kpatch-report\" host=\"n2\" value=\"{report.Text}\"";
        _box.Tool("attrd_updater", $"case $* in *kpatch-report*) echo '{line}' ;; *) exit 78 ;; esac");

        Assert.That(
            Plan().Output,
            Does.Contain("\nTakes    about 110 s a node, estimated from the last rehearsal; 5 min for all 2\n")
                .And.Not.Contain("plan.unknown"));
    }

    [Test]
    public void a_resource_that_cannot_move_is_one_finding()
    {
        Want("");

        Assert.That(Ids(Json("--node", "n1"), 1), Is.EqualTo((string[])["drain.stranded"]));
    }

    // The simulations go on until the first lines are there.
    [Test]
    public void the_nodes_are_printed_before_any_simulation_has_ended()
    {
        _box.Tool(
            "crm_simulate",
            $"until grep -q ^When /run/shown; do sleep 0.1; done; exec {_box.RealTool("crm_simulate")} \"$@\"");

        var answer = _box.Run(["sh", "-c", "\"$0\" plan >/run/shown; cat /run/shown", _box.Program]);

        Assert.That(answer.Output, Does.StartWith("n1 (this node): ").And.Contain("\nPlan     a run could begin now"));
    }

    [Test]
    public void a_slow_plan_shows_its_progress_on_a_terminal()
    {
        _box.Tool(
            "crm_simulate",
            $"until grep -qF ... /run/shown; do sleep 0.1; done; exec {_box.RealTool("crm_simulate")} \"$@\"");

        var answer = _box.Run(["script", "--quiet", "--flush", "--command", $"{_box.Program} plan", "/run/shown"]);

        Assert.That(answer.Output, Does.Contain(" ...\r\n").And.Contain("\nPlan     a run could begin now"));
    }
}
