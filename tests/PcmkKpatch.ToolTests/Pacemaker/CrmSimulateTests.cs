using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Pacemaker;

/// <summary>
/// Forecasts by the real scheduler, for a cluster of three nodes at rest (Cibs/forecast.xml). Each test also checks
/// that no file is left behind.
/// </summary>
internal sealed partial class CrmSimulateTests
{
    private CibFile _cib = null!;

    [SetUp]
    public void Begin() => _cib = new CibFile("forecast");

    [TearDown]
    public void End() => _cib.Dispose();

    [Test]
    public void a_forecast_lists_moves_migrations_and_stops_and_leaves_the_live_cib_unchanged() => Here(() =>
    {
        const string Drain =
            """
            move web n1 > n2
            move disk n1 > n3
            move address n1 > n3
            migrate vm n1 > n2
            stranded pinned n1
            clone lock
            clone db
            promote db n2
            demote db n1
            """;
        var before = _cib.Text;
        using var forecast = new PacemakerForecast();
        Assert.That(Words(forecast.Drain("n1")), Is.EqualTo(Drain));
        // After a crash, nothing can migrate.
        Assert.That(Words(forecast.Loss("n1")), Is.EqualTo(Drain.Replace("migrate vm", "move vm")));
        Assert.That(_cib.Text, Is.EqualTo(before));
    });

    [Test]
    public void draining_a_node_with_only_clones_moves_nothing() => Here(() =>
    {
        using var forecast = new PacemakerForecast();
        Assert.That(Words(forecast.Drain("n3")), Is.EqualTo("clone lock\nclone db"));
        Assert.That(Words(forecast.Loss("n3")), Is.EqualTo("clone lock\nclone db"));
    });

    [TestCase("utilization")]
    [TestCase("balanced")]
    public void a_resource_that_cannot_move_for_lack_of_capacity_is_reported(string strategy) => Here(() =>
    {
        _cib.Replace("<node id=\"1\" uname=\"n1\"/>",
            "<node id=\"1\" uname=\"n1\">" + Utilization("n1", 8) + "</node>");
        _cib.Replace("<node id=\"2\" uname=\"n2\"/>",
            "<node id=\"2\" uname=\"n2\">" + Utilization("n2", 2) + "</node>");
        _cib.Replace("<primitive id=\"web\" class=\"ocf\" provider=\"pacemaker\" type=\"Dummy\"/>",
            "<primitive id=\"web\" class=\"ocf\" provider=\"pacemaker\" type=\"Dummy\">"
            + Utilization("web", 4) + "</primitive>");
        _cib.Add("configuration/crm_config/cluster_property_set",
            $"<nvpair id=\"o-p\" name=\"placement-strategy\" value=\"{strategy}\"/>");
        using var forecast = new PacemakerForecast();
        var drain = forecast.Drain("n1");

        Assert.That(drain.LackingCapacity, Is.EqualTo((string[])["web"]));
        Assert.That(drain.Stops.Select(stop => stop.Resource), Is.EquivalentTo((string[])["web", "pinned"]));
        Assert.That(forecast.Loss("n1").LackingCapacity, Is.EqualTo((string[])["web"]));
    });

    [Test]
    public void a_resource_that_depends_on_a_moved_one_is_restarted() => Here(() =>
    {
        Primitive("follower").Ran("n2", "follower", "start").Probed("follower")
            .Add("configuration/constraints", "<rsc_order id=\"after\" first=\"web\" then=\"follower\"/>");
        Assert.That(Words(Ask(now => now.Drain("n1"))), Does.Contain("elsewhere follower n2 > n2"));
    });

    [Test]
    public void a_resource_that_depends_on_a_stranded_one_is_stranded() => Here(() =>
    {
        Primitive("follower").Ran("n2", "follower", "start").Probed("follower")
            .Add("configuration/constraints", "<rsc_order id=\"after\" first=\"pinned\" then=\"follower\"/>");
        Assert.That(
            Ask(now => now.Drain("n1")).Stops,
            Is.EqualTo((ResourcePlacement[])[new("pinned", "n1"), new("follower", "n2")]));
    });

    [Test]
    public void a_globally_unique_clone_instance_moves_with_its_number() => Here(() =>
    {
        Clone(
            "farm",
            "<nvpair id=\"farm-u\" name=\"globally-unique\" value=\"true\"/>"
            + "<nvpair id=\"farm-x\" name=\"clone-max\" value=\"2\"/>");
        _cib.Ran("n1", "farm:0", "start").Ran("n2", "farm:1", "start");
        (string, string)[] probes =
        [
            ("n1", "farm:1"), ("n2", "farm:0"), ("n3", "farm:0"), ("n3", "farm:1"),
        ];
        foreach (var (node, instance) in probes)
            _cib.Ran(node, instance, "probe", 7);
        Assert.That(Words(Ask(now => now.Drain("n1"))), Does.Contain("move farm:0 n1 > n3"));
    });

    [Test]
    public void a_clone_instance_moves_if_clone_max_leaves_a_node_free() => Here(() =>
    {
        Clone("pair", "<nvpair id=\"pair-x\" name=\"clone-max\" value=\"2\"/>");
        _cib.Ran("n1", "pair", "start").Ran("n2", "pair", "start").Probed("pair");
        Assert.That(
            Words(Ask(now => now.Drain("n1"))),
            Does.Contain("move pair n1 > n3").And.Not.Contain("clone pair"));
    });

    // The resource is banned from two of three nodes. Without the third one it cannot run.
    [Test]
    public void a_ban_leaves_fewer_nodes_to_run_on() => Here(() =>
    {
        foreach (var node in (string[])["n2", "n3"])
            _cib.Add(
                "configuration/constraints",
                $"<rsc_location id=\"cli-ban-web-on-{node}\" rsc=\"web\" node=\"{node}\" score=\"-INFINITY\"/>");
        using var forecast = new PacemakerForecast();
        Assert.That(forecast.Drain("n1").Stops, Does.Contain(new ResourcePlacement("web", "n1")));
        Assert.That(forecast.Loss("n1").Stops, Does.Contain(new ResourcePlacement("web", "n1")));
    });

    [Test]
    public void draining_a_node_already_in_standby_moves_nothing() => Here(() =>
    {
        Assert.That(
            Shell.Run("crm_attribute", ["-N", "n3", "-n", "standby", "-v", "on", "-l", "reboot"]).ExitCode, Is.Zero);
        var forecast = Ask(now => now.Drain("n3"));
        Assert.That(forecast.Pending, Has.Some.EqualTo("stop lock on n3"));
        Assert.That(Words(forecast with { Pending = [] }), Is.Empty);
    });

    // Executes what the scheduler plans.
    private void LetTimePass(params string[] events) =>
        Assert.That(
            Shell.Run(
                "crm_simulate",
                ["--simulate", "--xml-file", _cib.Path, "--save-output", _cib.Path, .. events]).ExitCode,
            Is.Zero);

    [Test]
    public void actions_that_are_pending_anyway_are_not_attributed_to_the_drain() => Here(() =>
    {
        Primitive("new").Probed("new");
        var forecast = Ask(now => now.Drain("n3"));
        Assert.That(
            forecast.Pending, Is.EqualTo((string[])["start new on n2"]).Or.EqualTo((string[])["start new on n3"]));
        Assert.That(Words(forecast with { Pending = [] }), Does.Not.Contain("> n1").And.Not.Contain("stranded"));
    });

    // "a" is disabled, so neither "b" nor the group can start. The monitor of the group is in every plan all the same.
    [Test]
    public void a_disabled_resource_on_which_others_depend_is_not_pending_work() => Here(() =>
    {
        const string Disabled = "<nvpair id=\"a-r\" name=\"target-role\" value=\"Stopped\"/>";
        const string Monitor = "<operations><op id=\"c-m\" name=\"monitor\" interval=\"10s\"/></operations>";
        _cib.Add("configuration/resources", Dummy("a", $"<meta_attributes id=\"a-o\">{Disabled}</meta_attributes>"))
            .Add("configuration/resources", Dummy("b"))
            .Add("configuration/resources", $"<group id=\"g\">{Dummy("c", Monitor)}</group>")
            .Add("configuration/constraints", "<rsc_order id=\"a-b\" first=\"a\" then=\"b\"/>")
            .Add("configuration/constraints", "<rsc_order id=\"b-g\" first=\"b\" then=\"g\"/>")
            .Probed("a").Probed("b").Probed("c");
        using var forecast = new PacemakerForecast();
        Assert.That(forecast.Drain("n1").Pending, Is.Empty);

        var view = PacemakerCluster.View(forecast.Mon(), "n1", quorumByMembership: true, isDcIdle: true);
        var run = forecast.Rollout(view, ["n1"], Parameters.Defaults.NodeOrder(), token: null).Single();
        Assert.That(run.Interrupted, Is.EqualTo((string[])["db", "pinned", "stack", "web"]));
    });

    [Test]
    public void fencing_that_is_already_due_is_not_blamed_on_the_drain() => Here(() =>
    {
        _cib.Ran("n1", "web", "stop", 1);
        var forecast = Ask(now => now.Drain("n1"));
        Assert.That(forecast.Pending, Has.Some.EqualTo("fence n1"));
        Assert.That(forecast.Fences, Is.Empty);
    });

    [Test]
    public void a_forecast_works_for_node_names_with_special_characters() => Here(() =>
    {
        const string Name = "\"n'1\"; touch <x>&";
        _cib.Replace("uname=\"n1\"", $"uname=\"{System.Security.SecurityElement.Escape(Name)}\"");
        using var forecast = new PacemakerForecast();
        Assert.That(Words(forecast.Drain(Name)), Does.Contain($"stranded pinned {Name}"));
        Assert.That(Words(forecast.Loss(Name)), Does.Contain($"stranded pinned {Name}"));
    });

    [Test]
    public void a_forecast_for_an_unknown_node_is_an_error() => Here(() =>
    {
        Assert.That(
            () => Ask(now => now.Drain("n9")),
            Throws.TypeOf<ToolFailedException>().With.Message.Contains("states of the node"));
        Assert.That(() => Ask(now => now.Loss("n9")), Throws.TypeOf<ToolFailedException>());
    });

    // crm_simulate itself forecasts nothing then, with exit code 0.
    [Test]
    public void an_empty_CIB_is_a_failure() => Here(() =>
    {
        using (new Replacement("cibadmin", "echo '<cib/>'"))
            Assert.That(() => Ask(now => now.Drain("n1")), Throws.TypeOf<ToolFailedException>());
    }, "/usr");

    // GraphTests have the graphs that cannot be read.
    [TestCase(
        "exit 0",
        "exit code 0: it reported success, but its output cannot be read: Could not find file 'graph.xml'.")]
    [TestCase("echo \"sorry, no $3\" >&2; exit 70", "exit code 70: sorry, no cib.xml")]
    public void a_tool_with_an_error_or_without_output_is_a_failure(string script, string says) => Here(() =>
    {
        using (new Replacement("crm_simulate", script))
        {
            ToolFailedException?[] failures =
            [
                Assert.Throws<ToolFailedException>(() => Ask(now => now.Drain("n1"))),
                Assert.Throws<ToolFailedException>(() => Ask(now => now.Loss("n1"))),
            ];
            Assert.That(failures.Select(failure => failure!.Message.Shown), Is.All.EqualTo($"crm_simulate: {says}"));
        }
    }, "/usr");

    [Test]
    public void a_missing_crm_simulate_is_reported() => Here(() =>
    {
        File.Delete("/usr/sbin/crm_simulate");
        Assert.That(
            () => Ask(now => now.Drain("n1")),
            Throws.TypeOf<ToolFailedException>().With.Message.EqualTo("crm_simulate: not installed on this node"));
    }, "/usr");

    [Test]
    public void only_root_can_read_the_temporary_cib_copies() => Here(() =>
    {
        const string Look = "stat -c '%a %U' \"$3\" \"${3%/*}\" >>/run/seen; exec /usr/sbin/crm_simulate.real \"$@\"";
        const string Shadows = "/var/lib/pacemaker/cib";
        var before = Directory.GetFiles(Shadows);
        using (new Replacement("crm_simulate", Look))
            Ask(now => now.Drain("n1"));
        Assert.That(
            File.ReadAllLines("/run/seen"), Is.EqualTo((string[])["600 root", "700 root", "600 root", "700 root"]));
        Assert.That(Directory.GetFiles(Shadows), Is.EqualTo(before));
    }, "/usr");

    [Test]
    public void files_of_a_killed_process_are_deleted_by_the_next_forecast() => Here(() =>
    {
        foreach (var name in (string[])["4194305-x", "nobody", ""])
        {
            Directory.CreateDirectory(Paths.Scratch + name);
            File.WriteAllText($"{Paths.Scratch}{name}/cib.xml", "secret");
        }

        Directory.CreateDirectory(Paths.Scratch + "1-alive");
        Ask(now => now.Drain("n1"));
        Assert.That(Directory.GetFileSystemEntries(Paths.Runtime), Is.EqualTo((string[])[Paths.Scratch + "1-alive"]));
        Directory.Delete(Paths.Scratch + "1-alive");
    });

    [Test]
    public void a_forecast_reads_the_cib_once_and_shares_its_plans() => Here(() =>
    {
        static string Count(string tool) => $"echo {tool} >>/run/asked; exec /usr/sbin/{tool}.real \"$@\"";
        using (new Replacement("crm_simulate", Count("crm_simulate")))
        using (new Replacement("cibadmin", Count("cibadmin")))
        using (var forecast = new PacemakerForecast())
        {
            forecast.CloneOrders();
            forecast.Drain("n1");
            forecast.Loss("n1");
            forecast.MoveConstraints();
            Assert.That(
                File.ReadAllLines("/run/asked"),
                Is.EqualTo((string[])["cibadmin", "crm_simulate", "crm_simulate", "crm_simulate"]),
                "as it is, drained, lost");
        }
    }, "/usr");

    // A run waits for the DC between its checks and this choice.
    [Test]
    public void the_choice_of_the_next_node_sees_a_changed_cib() => Here(() =>
    {
        using var forecast = new PacemakerForecast();
        Assert.That(forecast.Drain("n1").Pending, Is.Empty);
        Primitive("new").Probed("new");
        Assert.That(forecast.DrainEach(["n1"]).Single().Pending, Has.Some.StartsWith("start new on "));
    });

    // As in a very large cluster. The reason is in docs/dev/decisions.md.
    [Test]
    [Category("Long")]
    public void nodes_are_not_compared_if_a_simulation_is_slow() => Here(() =>
    {
        using (new Replacement("crm_simulate", "sleep 6; exec /usr/sbin/crm_simulate.real \"$@\""))
        using (var forecast = new PacemakerForecast())
        {
            Assert.That(forecast.DrainEach(["n1", "n2"]), Is.Empty);
        }
    }, "/usr");

    private static T Ask<T>(Func<PacemakerForecast, T> ask)
    {
        using var forecast = new PacemakerForecast();
        return ask(forecast);
    }

    private static string Utilization(string of, int memory) =>
        $"<utilization id=\"{of}-u\"><nvpair id=\"{of}-u-m\" name=\"memory\" value=\"{memory}\"/></utilization>";

    private CibFile Primitive(string id) => _cib.Add("configuration/resources", Dummy(id));

    private static string Dummy(string id, string content = "") =>
        $"<primitive id=\"{id}\" class=\"ocf\" provider=\"pacemaker\" type=\"Dummy\">{content}</primitive>";

    private void Clone(string id, string meta) => _cib.Add("configuration/resources",
        $"<clone id=\"{id}-clone\"><meta_attributes id=\"{id}-m\">{meta}</meta_attributes>"
        + $"<primitive id=\"{id}\" class=\"ocf\" provider=\"pacemaker\" type=\"Dummy\"/></clone>");

    private static string Words(Forecast forecast) => string.Join('\n',
    [
        .. forecast.Moves.Select(m => $"move {m.Resource} {m.From} > {m.To}"),
        .. forecast.Migrations.Select(m => $"migrate {m.Resource} {m.From} > {m.To}"),
        .. forecast.Stops.Select(s => $"stranded {s.Resource} {s.Node}"),
        .. forecast.StopsOfClones.Select(s => $"clone {s}"),
        .. forecast.Promotions.Select(p => $"promote {p.Resource} {p.Node}"),
        .. forecast.Demotions.Select(p => $"demote {p.Resource} {p.Node}"),
        .. forecast.Fences.Select(f => $"fence {f}"),
        .. forecast.OtherMoves.Select(m => $"elsewhere {m.Resource} {m.From} > {m.To}"),
        .. forecast.Pending.Select(p => $"pending {p}"),
    ]);

    // Runs a test with a /run of its own. No file may be left there.
    private static void Here(Action test, params string[] folders) => MountNamespace.Run(() =>
    {
        test();
        Assert.That(Directory.Exists(Paths.Runtime) ? Directory.GetFileSystemEntries(Paths.Runtime) : [], Is.Empty);
    }, folders);

    // Replaces a tool by a script. The script can call the tool by the name TOOL.real.
    private sealed class Replacement : IDisposable
    {
        private readonly string _path;

        public Replacement(string name, string script)
        {
            _path = $"/usr/sbin/{name}";
            File.Move(_path, _path + ".real");
            Shell.WriteProgram(_path, script);
        }

        public void Dispose() => File.Move(_path + ".real", _path, overwrite: true);
    }
}
