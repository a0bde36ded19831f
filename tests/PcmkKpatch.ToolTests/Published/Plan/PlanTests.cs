using System.Text.Json;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Published;

/// <summary>
/// "plan" of the published binary, with files in the place of the kernel's, and with the real cibadmin, crm_mon and
/// crm_simulate on a CIB of three nodes at rest. The tools that need a running cluster are replaced by scripts.
/// </summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Category("Long")]
internal sealed partial class PlanTests : IDisposable
{
    private const string Parameters = "allow_stranded=pinned\n";

    private readonly Sandbox _box = new("forecast");
    private readonly CibFile _cib;
    private readonly BuiltModule _module = new(
        "kpatch-1-2.ko", "name=kpatch_1_2", "livepatch=Y", "vermagic=5.14.0-1 SMP ");

    public PlanTests()
    {
        _cib = _box.Cib;
        _cib.Token = "free";
        _box.Dc("S_IDLE");
        _box.Mounts = Sandbox.KernelFiles("5.14.0-1");
        Want(Parameters);
        Install();
        Says("n2", "due");
        Says("n3", "idle");
    }

    public void Dispose()
    {
        _module.Dispose();
        _box.Dispose();
    }

    [Test]
    [Category("Gate")]
    public void plan_shows_what_a_rollout_would_do_on_each_node()
    {
        var (before, left) = (_cib.Text, _box.Left());
        var answer = Plan();
        Assert.That((answer.ExitCode, answer.Errors), Is.EqualTo((0, "")), answer.ToString());
        foreach (var line in (string[])
                [
                    "Plan     a run could begin now on n2, n1\n",
                    "Order    n2, n1 (likely)\n",
                    "Expect   4 interruptions: 1 of db, 1 of pinned, 1 of stack, 1 of web\n",
                    "Trial    n2 carries db, lock, vm, web for 60 s after its run, while n1 waits drained and ",
                    "\nRefuge   none for pinned: ",
                    "When     now, and at any time\n",
                    "Takes    about 80 s a node, estimated from the parameters; 4 min for all 2\n",
                    "Quorum   without this node, 2 of 3 votes remain; quorum requires 2\n",
                    "Kernel   n1, n2, n3: it is not known whether the reboot can wait: ",
                    "n1 (this node): kernel 5.14.0-1, no patch in force; kpatch_1_2 is due\n",
                    "  Drain    web to n2; disk, address to n3; vm to n2 without a stop; db demoted on n1; "
                        + "db promoted on n2; pinned runs nowhere; its instances of lock, db stop\n",
                    "  Crash    web, vm to n2; disk, address to n3; db promoted on n2; pinned runs nowhere; its "
                        + "instances of lock, db stop\n",
                    "\nn2: kernel 5.14.0-1, kpatch_1_1 in force; a patch is due (state: due)\n",
                    "\nn3: kernel 5.14.0-1, kpatch_1_1 in force; no patch is due (state: idle)\n",
                ])
            Assert.That(answer.Output, Does.Contain(line));
        Assert.That(answer.Output, Does.Not.Contain("Refused"));
        Assert.That(_cib.Text, Is.EqualTo(before));
        Assert.That(_box.Left(), Is.EqualTo(left));
    }

    [Test]
    [Category("Gate")]
    public void the_json_output_has_the_same_content()
    {
        using var report = Json();
        var root = report.RootElement;
        Assert.That(
            (Text(root, "outcome"), Text(root, "local_node"), root.GetProperty("agent_started").GetBoolean()),
            Is.EqualTo(("ready", "n1", true)));
        Assert.That(
            (root.GetProperty("estimated_seconds").GetInt64(), root.GetProperty("estimated_seconds_of_all").GetInt64()),
            Is.EqualTo((80, 222)));
        Assert.That(root.GetProperty("when").GetProperty("now").GetBoolean());
        var node = Node(root, "n1");
        Assert.That(
            (Text(node, "due_patch"), node.GetProperty("read_now").GetBoolean(), node.GetProperty("due").GetBoolean()),
            Is.EqualTo(("kpatch_1_2", true, true)));
        Assert.That(
            node.GetProperty("drain").GetProperty("migrations")[0].GetRawText(),
            Does.Match("\"resource\": \"vm\",\\s+\"from\": \"n1\",\\s+\"to\": \"n2\""));
        Assert.That(Node(root, "n3").GetProperty("due").GetBoolean(), Is.False);
    }

    [Test]
    public void plan_shows_no_drain_if_drain_is_none()
    {
        Want("drain=none\nallow_stranded=pinned\n");
        var answer = Plan("--node", "n1");
        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
        Assert.That(
            answer.Output,
            Does.Contain("\n  Drain    none: every resource stays where it is")
                .And.Contain("\n  Crash    web, vm to n2"));
        using var report = Json("--node", "n1");
        var node = Node(report.RootElement, "n1");
        Assert.That(
            (Text(node, "drained_by"), node.GetProperty("drain").ValueKind), Is.EqualTo(("none", JsonValueKind.Null)));
    }

    [Test]
    public void plan_can_be_limited_to_one_node()
    {
        var answer = Plan("--node", "n2");
        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
        Assert.That(
            answer.Output,
            Does.Contain("could begin now on n2\n").And.Contain("\n  Drain    fence to n3; ")
                .And.Not.Contain("\nn1:")
                .And.Not.Contain("\nn3:"));
        Assert.That(Ids(Json("--node", "n9"), 1), Does.Contain("plan.no-node"));
    }

    [Test]
    public void plan_shows_the_gates_even_if_no_patch_is_due()
    {
        File.Delete(Directory.GetFiles(_box.Library("kpatch/5.14.0-1"))[0]);
        Says("n2", "patched");
        var answer = Plan();
        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
        Assert.That(
            answer.Output,
            Does.Contain("Plan     no patch is due on n2, n3, n1\n")
                .And.Contain("n1 (this node): kernel 5.14.0-1, no patch in force; no patch is due\n"));
        Want($"window={Sandbox.ClosedWindow}\n");
        Assert.That(Plan().Output, Does.Contain("(schedule.window)\n  To do "));
    }

    [Test]
    public void plan_shows_the_window_in_the_time_zone_of_the_node()
    {
        Want($"{Parameters}window=Sat 01:00-05:00\n");
        var shown = Plan().Output;
        Assert.That(shown, Does.Contain(" UTC (Sat "));
        Assert.That(_box.Run([_box.Program, "plan"], ("TZ", "Asia/Tokyo")).Output, Is.EqualTo(shown));
    }

    [Test]
    public void plan_reports_waiting_nodes_and_nodes_without_a_state()
    {
        Says("n2", null);
        Says("n3", "waiting kernel.transition: its own reason");
        File.Delete(Directory.GetFiles(_box.Library("kpatch/5.14.0-1"))[0]);
        var answer = Plan();
        Assert.That(answer.ExitCode, Is.EqualTo(2), answer.ToString());
        Assert.That(
            answer.Output,
            Does.Contain("no run could begin now on n2, n3: plan.unknown, plan.waiting\n")
                .And.Contain("whether a patch is due on n2: it does not publish its state (plan.unknown)"));
    }

    // As before the agent is configured. Without the services of n1, the rollout would seem to interrupt nothing.
    [Test]
    public void plan_has_all_nodes_if_it_is_not_known_where_a_patch_is_due()
    {
        Says("n2", null);
        Says("n3", null);
        File.Delete(Directory.GetFiles(_box.Library("kpatch/5.14.0-1"))[0]);
        Assert.That(Plan().Output, Does.Contain("\nExpect   4 interruptions: "));
    }

    [Test]
    public void plan_lists_nodes_that_cannot_be_patched_with_the_reason()
    {
        _cib.Add("configuration/nodes", "<node id=\"4\" uname=\"n4\"/>")
            .Add(
                "configuration/nodes",
                "<node id=\"5\" uname=\"n5\"><instance_attributes id=\"n5-a\"><nvpair id=\"n5-s\" "
                    + "name=\"standby\" value=\"on\"/></instance_attributes></node>")
            .Add(
                "status",
                "<node_state id=\"4\" uname=\"n4\" in_ccm=\"false\" crmd=\"offline\" join=\"down\" expected=\"down\"/>")
            .Add(
                "status",
                "<node_state id=\"5\" uname=\"n5\" in_ccm=\"true\" crmd=\"online\" join=\"member\" "
                    + "expected=\"member\"/>")
            .Add(
                "configuration/resources",
                "<primitive id=\"far\" class=\"ocf\" provider=\"pacemaker\" type=\"remote\"/>");
        var answer = Plan();
        Assert.That(
            answer.Output,
            Does.Contain("\nn4: not patched: it is offline\n")
                .And.Contain("To patch it, run on n5: pcs resource debug-start kpatch --full\n")
                .And.Contain("\nfar: not patched: it is a remote node and must be patched by hand\n"));
        Assert.That(answer.Output, Does.Contain("node n4 is offline (cluster.member-offline)\n  To do "));
        var far = Plan("--node", "far", "--json");
        using var report = JsonDocument.Parse(far.Output);
        Assert.That(
            (far.ExitCode, Text(Node(report.RootElement, "far"), "not_patched")),
            Is.EqualTo((2, "it is a remote node and must be patched by hand")));
    }

    [TestCase("window=CLOSED\n", "drain.stranded", "schedule.window")]
    [TestCase("patch=/nowhere/kpatch.ko\n", "patch.missing")]
    [Category("Gate")]
    public void parameters_can_make_plan_refuse_a_run(string parameters, params string[] ids)
    {
        Want(parameters.Replace("CLOSED", Sandbox.ClosedWindow));
        Assert.That(Ids(Json("--node", "n1"), 1), Is.SupersetOf(ids));
    }

    [TestCase("", 8, 0, true)]
    [TestCase("gates=fleet.patch-drift=refuse\n", 8, 2, false)]
    [TestCase("", 6, 0, false)]
    public void different_patches_are_a_warning_after_7_days(
        string parameters, int days, int exitCode, bool warns)
    {
        Want(Parameters + parameters);
        var since = DateTimeOffset.UtcNow.AddDays(-days);
        var stamp = since.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", System.Globalization.CultureInfo.InvariantCulture);
        _cib.Publish(
            "n1",
            ("kpatch-kernel", "5.14.0-1"),
            ("kpatch-patch", "none"),
            ("kpatch-since", $"kernel={stamp} patch={stamp}"));
        foreach (var node in (string[])["n2", "n3"])
            _cib.Publish(node, ("kpatch-since", $"kernel={stamp} patch={stamp}"));
        var answer = Plan();
        Assert.That(answer.ExitCode, Is.EqualTo(exitCode), answer.ToString());
        var time = since.UtcDateTime.ToString("yyyy-MM-dd HH:mm", System.Globalization.CultureInfo.InvariantCulture);
        var what = $"the nodes have different live patches since {time} UTC: kpatch_1_1 on n2, n3; none on n1";
        Assert.That(
            answer.Output.Contains(
                $"Warning  {what} (fleet.patch-drift)\n", StringComparison.Ordinal),
            Is.EqualTo(warns),
            answer.Output);
        if (!warns)
            return;
        using var report = Json();
        var warnings = report.RootElement.GetProperty("warnings").EnumerateArray();
        var warning = warnings.Single(entry => Text(entry, "id") == "fleet.patch-drift");
        Assert.That(Text(warning, "since"), Does.StartWith(stamp[..16]));
    }

    [Test]
    public void a_disabled_agent_refuses_the_run_with_the_command_that_enables_it()
    {
        _cib.Disable("kpatch-clone");
        var answer = Plan();
        Assert.That(answer.ExitCode, Is.EqualTo(2), answer.ToString());
        Assert.That(
            answer.Output,
            Does.Contain("\nPlan     no run could begin now").And.Contain(
                "\nRefused  kpatch-clone is disabled, so no run starts (agent.disabled)\n"
                    + "  Type   pcs resource enable kpatch-clone\n"));
    }

    [Test]
    public void a_node_from_which_the_agent_is_kept_is_not_patched()
    {
        Says("n3", null);
        _cib.Add(
            "configuration/constraints",
            "<rsc_location id=\"never\" rsc=\"kpatch-clone\" node=\"n3\" score=\"-INFINITY\"/>");
        Assert.That(
            Plan().Output,
            Does.Contain("\nn3: not patched: the constraint never keeps the agent off it")
                .And.Not.Contain("plan.unknown"));
    }

    [Test]
    public void a_hold_of_one_node_does_not_hold_other_nodes()
    {
        var hold = Hold.Of("n1", null, "audit", "anna").Text;
        _cib.Add(
            "configuration/nodes/node",
            $"<instance_attributes id=\"n1-a\"><nvpair id=\"n1-h\" name=\"kpatch-hold\" value=\"{hold}\"/>"
                + "</instance_attributes>");
        var answer = Plan();
        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
        Assert.That(
            answer.Output,
            Does.Contain("could begin now on n2; not on n1\n").And.Contain("Order    n2 (likely)\n")
                .And.Contain("\nRefused  anna has put n1 on hold: audit (schedule.hold)"));
        _cib.HoldAll("freeze");
        Assert.That(
            Plan().Output,
            Does.Contain("\nRefused  anna has put all nodes on hold: freeze (schedule.hold-all)")
                .And.Contain("Order    n2 (likely)\n"),
            "what is said of all is said once, and n1 is still held after that");
    }

    private void Want(string parameters)
    {
        _cib.Configure(parameters);
        _box.Lay(_box.Runtime("parameters"), parameters);
    }

    private void Install()
    {
        Directory.CreateDirectory(_box.Library("kpatch/5.14.0-1"));
        File.Copy(_module.Path, _box.Library("kpatch/5.14.0-1/kpatch-1-2.ko"), overwrite: true);
    }

    // What a node with a patch in force publishes. Null if it publishes nothing.
    private void Says(string node, string? state)
    {
        _cib.Unpublish(node);
        if (state is not null)
            _cib.Publish(node, ("kpatch-kernel", "5.14.0-1"), ("kpatch-patch", "kpatch_1_1"), ("kpatch-state", state));
    }

    private Answer Plan(params string[] options) => _box.Verb(["plan", .. options]);

    private JsonDocument Json(params string[] options)
    {
        var answer = Plan([.. options, "--json"]);
        Assert.That(answer.Errors, Is.Empty, answer.ToString());
        return JsonDocument.Parse(answer.Output);
    }

    // The ids of all that refuses, with what to do about each.
    private static string[] Ids(JsonDocument report, int exitCode)
    {
        using (report)
        {
            var root = report.RootElement;
            Assert.That(Text(root, "outcome"), Is.EqualTo(exitCode == 0 ? "ready" : "refused"));
            var refused = root.GetProperty("refused")
                .EnumerateArray()
                .Concat(
                    root.GetProperty("nodes")
                        .EnumerateArray()
                        .SelectMany(n => n.GetProperty("refused").EnumerateArray()))
                .ToList();
            Assert.That(refused.Select(r => Text(r, "remedy")), Has.All.Not.Empty);
            return [.. refused.Select(r => Text(r, "id")!)];
        }
    }

    private static JsonElement Node(JsonElement root, string name) =>
        root.GetProperty("nodes").EnumerateArray().Single(n => Text(n, "name") == name);

    private static string? Text(JsonElement element, string name) => element.GetProperty(name).GetString();
}
