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
