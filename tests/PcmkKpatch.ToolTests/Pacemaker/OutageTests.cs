using System.Xml.Linq;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Pacemaker;

/// <summary>Is a service down, and does it need the drained node (law 10)? The real scheduler answers.</summary>
internal sealed class OutageTests
{
    private static readonly Dictionary<string, string> s_none = [];

    [Test]
    public void a_drain_that_demotes_the_primary_on_another_node_is_refused() => Here("demoted-elsewhere", cib =>
    {
        Assert.That(CheckDrain("elm").Single().Why, Does.EndWith(": ledger (as promoted)"));
    });

    [Test]
    public void a_drain_that_stops_an_instance_of_a_unique_clone_is_refused() => Here("unique-clone", cib =>
    {
        Assert.That(CheckDrain("oak").Single().Why, Does.Match(": door:[01]$"));

        cib.Replace("name=\"clone-node-max\" value=\"1\"", "name=\"clone-node-max\" value=\"2\"");
        using var forecast = new PacemakerForecast();
        Assert.That(CheckDrain("oak"), Is.Empty);
        var interrupted = ServiceMap.Of(View("oak")).FindInterrupted(forecast.Drain("oak"));
        Assert.That(interrupted.Single(), Does.StartWith("door:"));
    });

    [Test]
    public void only_services_that_run_nowhere_need_the_drained_node() => Here("forecast", cib =>
    {
        Drain(cib, "n1");
        Assert.That(FindNeeded("n1", s_none), Is.EqualTo(["pinned"]));
        Assert.That(FindNeeded("n2", s_none), Is.Empty);

        Simulate(cib, "--node-down", "n2", "--node-down", "n3");
        Assert.That(FindNeeded("n1", s_none), Is.SupersetOf(["pinned", "web", "disk", "address", "vm", "db"]));
    });

    // Its agent has deleted the promotion score when it stopped, so the scheduler would only plan a start.
    [Test]
    public void a_primary_needs_the_drained_node_if_the_others_are_in_maintenance() => Here("forecast", cib =>
    {
        var before = NeededNode.FindAttributes(View("n1"));
        foreach (var other in (string[])["n2", "n3"])
            cib.Publish(other, ("maintenance", "true"));
        Drain(cib, "n1");
        cib.Publish("n1", ("master-db", null));

        Assert.That(FindNeeded("n1", before), Does.Contain("db (as promoted)"));
        Assert.That(FindNeeded("n1", s_none), Does.Not.Contain("db (as promoted)"));
    });

    [Test]
    public void a_clone_that_you_have_demoted_does_not_need_the_drained_node() => Here("demoted-elsewhere", cib =>
    {
        var before = NeededNode.FindAttributes(View("oak"));
        var document = cib.Xml;
        document.Descendants("clone").Elements("meta_attributes").Single()
            .Add(XElement.Parse("<nvpair id=\"role\" name=\"target-role\" value=\"Unpromoted\"/>"));
        document.Save(cib.Path);
        Drain(cib, "oak");

        Assert.That(FindNeeded("oak", before), Is.Empty);
    });

    [Test]
    public void the_scheduler_is_only_asked_again_if_the_cib_has_changed() => Here("forecast", cib =>
    {
        using var forecast = new PacemakerForecast();
        var first = forecast.Return("n1", s_none);
        Assert.That(forecast.Return("n1", s_none), Is.SameAs(first));

        new PacemakerCluster(() => "n1").SetStandby();
        Assert.That(forecast.Return("n1", s_none).WithStandby, Has.Count.GreaterThan(first.WithStandby.Count));
    });

    [TestCase("INFINITY", null, 0)]
    [TestCase("INFINITY", "2", 2)]
    [TestCase("INFINITY", "INFINITY", CibScore.Infinity)]
    [TestCase(null, "INFINITY", CibScore.Infinity)]
    public void our_fail_count_is_no_failure(string? ours, string? real, int count) => Here("forecast", cib =>
    {
        cib.Publish("n1", (new Ban("pinned", "n1").Attribute, ours), ("fail-count-pinned#monitor_10000", real));
        using var forecast = new PacemakerForecast();
        int[] expected = count == 0 ? [] : [count];

        Assert.That(View("n1").Failures.Select(failure => failure.Count), Is.EqualTo(expected));
        Assert.That(forecast.FailCounts().Select(failure => failure.Count), Is.EqualTo(expected));
        Assert.That(View("n1").Resources.Any(resource => resource.FailCount > 0), Is.EqualTo(count > 0));
        Assert.That(Bans.Read(), Is.EqualTo(ours is null ? [] : (Ban[])[new("pinned", "n1")]));
    });

    // The scheduler really stops these services. None of them is an outage, but one that is banned everywhere is.
    [TestCase("disk", "Stopped", "", "address")]
    [TestCase("db-clone", "Unpromoted", "", "db")]
    [TestCase("db-clone", "Unpromoted", "colocation rsc='web' with-rsc='db-clone' with-rsc-role='Master'", "db web")]
    [TestCase("db-clone", "Unpromoted", "order first='db-clone' first-action='promote' then='vm' then-action='start'",
        "db vm")]
    [TestCase("web", "Stopped", "order first='web' then='stack' symmetrical='true'", "address disk")]
    [TestCase("web", "Stopped", "colocation rsc='db-clone' rsc-role='Master' with-rsc='web'", "db")]
    [TestCase("web", "Stopped", "colocation: web vm stack", "address disk vm")]
    [TestCase("vm", "Stopped", "colocation: web | vm | stack", "web")]
    [TestCase("vm", "Stopped", "order: web | vm | stack", "address disk")]
    [TestCase("web", "Started", "ticket rsc='stack' ticket='site'", "address disk")]
    public void what_you_have_stopped_is_no_outage_nor_what_depends_on_it(
        string id, string role, string constraint, string down) => Here("forecast", cib =>
    {
        var document = cib.Xml;
        document.Descendants().First(one => (string?)one.Attribute("id") == id).AddFirst(XElement.Parse(
            $"<meta_attributes id='m'><nvpair id='role' name='target-role' value='{role}'/></meta_attributes>"));
        document.Save(cib.Path);
        if (constraint.Length > 0)
            cib.Add("configuration/constraints", ToConstraint(constraint));
        cib.Add("configuration/constraints", "<rsc_location id='ban' rsc='pinned' node='n1' score='-INFINITY'/>");
        Simulate(cib);

        var outages = StatusQuery.ReadOutages(View("n1"), Parameters.Defaults);

        var all = Availability.Of(outages.View).FindDown(["pinned"]).Select(outage => outage.Service);
        Assert.That(all, Is.EquivalentTo(down.Split(' ')));
        Assert.That(outages.Stuck, Is.EqualTo([new Outage("pinned")]));
        var allowing = Parameters.Defaults with { AllowStranded = "pinned" };
        Assert.That(StatusQuery.ReadOutages(outages.View, allowing).Stuck, Is.Empty);
    });

    [TestCase("pgsql", "db-data-status", "LATEST")]
    [TestCase("mysql", "db_REPL_INFO", "n2|bin.000001|4")]
    [TestCase("redis", "db_REPL_INFO", "n2")]
    public void the_last_primary_is_named(string agent, string name, string value) => Here("forecast", cib =>
    {
        cib.Replace("provider=\"pacemaker\" type=\"Stateful\"", $"provider=\"heartbeat\" type=\"{agent}\"");
        string[] place = agent == "pgsql" ? ["--node", "n2", "--lifetime", "forever"] : ["--type", "crm_config"];
        Assert.That(Shell.Run("crm_attribute", [.. place, "--name", name, "--update", value]).ExitCode, Is.Zero);
        foreach (var node in (string[])["n1", "n3"])
            cib.Publish(node, ("fail-count-db#start_0", "INFINITY"));
        Simulate(cib, "--node-down", "n2");

        var issue = StatusQuery.ReadOutages(View("n1"), Parameters.Defaults).ToIssue()!;

        Assert.That(issue.Why, Does.Contain("n2 has the newest data of db"));
        Assert.That(issue.Remedy, Does.Contain("pcs cluster start n2"));
    });

    // "order first='a' then='b'", or with sets: "order: a b | c".
    private static string ToConstraint(string text)
    {
        var (kind, rest) = (text.Split(' ', ':')[0], text.Split(' ', 2)[1]);
        var head = $"<rsc_{kind} id='c'" + (kind == "colocation" ? " score='INFINITY'" : "");
        static string ToSet(string ids, int index) => $"<resource_set id='set{index}'>"
            + $"{string.Concat(ids.Split(' ').Select(id => $"<resource_ref id='{id}'/>"))}</resource_set>";
        return rest.Contains('=')
            ? $"{head} {rest}/>"
            : $"{head}>{string.Concat(rest.Split(" | ").Select(ToSet))}</rsc_{kind}>";
    }

    private static void Drain(CibFile cib, string node)
    {
        new PacemakerCluster(() => node).SetStandby();
        Simulate(cib);
    }

    // An instance is only promoted after it has started.
    private static void Simulate(CibFile cib, params string[] events)
    {
        foreach (var arguments in (string[][])[events, []])
        {
            var answer = Shell.Run("crm_simulate", ["-Q", "-S", "-x", cib.Path, "-O", cib.Path, .. arguments]);
            Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
        }
    }

    private static ClusterView View(string node) =>
        PacemakerCluster.View(CrmMon.Ask(), node, quorumByMembership: true, isDcIdle: true);

    private static List<Issue> CheckDrain(string node)
    {
        using var forecast = new PacemakerForecast();
        return [.. ImpactChecks.CheckDrain(forecast.Drain(node), View(node), [], forecast.FailCounts)];
    }

    private static List<string> FindNeeded(string node, IReadOnlyDictionary<string, string> before)
    {
        using var forecast = new PacemakerForecast();
        var outages = new NeededNode(forecast, Parameters.Defaults).FindOutages(node, View(node), before);
        return [.. outages.Select(outage => outage.ToString())];
    }

    private static void Here(string name, Action<CibFile> test)
    {
        using var cib = new CibFile(name);
        Simulate(cib);
        MountNamespace.Run(() => test(cib));
    }
}
