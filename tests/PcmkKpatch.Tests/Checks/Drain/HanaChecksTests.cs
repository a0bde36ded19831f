using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;
using PcmkKpatch.Tests.Suites;

namespace PcmkKpatch.Tests.Checks;

public sealed class HanaChecksTests
{
    private const string Classic = "ocf::heartbeat:SAPHana";
    private const string Controller = "ocf:suse:SAPHanaController";

    [Test]
    public void a_primary_that_would_not_return_is_refused(
        [Values(Classic, Controller)] string agent, [Values("false", "y", "Yes", null)] string? register)
    {
        var view = Hana(agent, "a", "b");

        Check("a", view, register).Expect("hana.no-register", "hana.takeover");
        Check("b", view, register).Expect();
    }

    [Test]
    public void every_takeover_is_announced(
        [Values(Classic, Controller)] string agent, [Values("true", "True", "yes", "1")] string register) =>
        Check("a", Hana(agent, "a", "b"), register).Expect("hana.takeover");

    [TestCase("a", "hana.scale-out", "hana.takeover")]
    [TestCase("b", "hana.scale-out", "hana.takeover")]
    [TestCase("c", "hana.scale-out")]
    [TestCase("judge")]
    public void a_scale_out_system_is_refused_on_each_of_its_nodes(string node, params string[] ids) =>
        Check(node, Hana(Controller, "a=east", "b=east", "c=west", "d=west"), "true").Expect(ids);

    [Test]
    public void a_scale_out_system_is_recognized_while_one_site_is_down() =>
        Check("b", Hana(Controller, "a=east", "b=east"), "true").Expect("hana.scale-out", "hana.takeover");

    [Test]
    public void a_node_of_an_unknown_site_may_belong_to_the_primary() =>
        Check("c", Hana(Controller, "a", "b", "c", "d"), "false")
            .Expect("hana.scale-out", "hana.no-register", "hana.takeover");

    [TestCase(Controller, "a=east", "b=west", "c=north")]
    [TestCase(Classic, "a", "b", "c")]
    public void a_third_site_is_no_scale_out_system(string agent, params string[] nodes) =>
        Check("c", Hana(agent, nodes), "false").Expect();

    [TestCase("ocf:suse:SAPHanaTopology")]
    [TestCase("ocf:suse:SAPHanaFilesystem")]
    [TestCase("ocf:pacemaker:Stateful")]
    public void other_agents_need_no_configuration(string agent) =>
        HanaChecks.Check(
            "a", Hana(agent, "a", "b", "c"), () => throw new AssertionException("not needed"), Parameters.Defaults)
            .Expect();

    [Test]
    public void a_resource_that_the_configuration_lacks_is_not_known_to_register() =>
        HanaChecks.Check("a", Hana(Classic, "a", "b"), () => Views.Config, Parameters.Defaults)
            .Expect("hana.no-register", "hana.takeover");

    [TestCase(DrainMode.Standby, Rollback.None, "", "hana.no-register")]
    [TestCase(DrainMode.None, Rollback.Reboot, "", "hana.no-register")]
    [TestCase(DrainMode.None, Rollback.None, "", null)]
    [TestCase(DrainMode.Standby, Rollback.None, "hana.no-register=warn", null)]
    [TestCase(DrainMode.Standby, Rollback.None, "hana.no-register=off,hana.takeover=refuse", "hana.takeover")]
    public void a_run_asks_if_it_may_stop_the_database(DrainMode drain, Rollback rollback, string gates, string? id)
    {
        var story = new Story();
        story.Until(() => story.A.Partition is not null, "the node has joined");
        var policy = Timing.Policy with { Drain = drain, Rollback = rollback, Gates = gates };
        var preflight = new Preflight(SimPorts.Of(story.World, story.A), policy, "a", default)
        {
            Cluster = Hana(Classic, "a", "b").With("b", b => b.Publishing(("master-hana", "100"))),
        };

        var issues = preflight.Find(Scope.Node, Stage.Acquire);

        var refusal = issues.FirstOrDefault(issue => preflight.Levels.LevelOf(issue) == GateLevel.Refuse);
        Assert.That(refusal?.Id, Is.EqualTo(id));
    }

    [TestCase("", "hana.no-register")]
    [TestCase("hana.no-register=off,hana.takeover=refuse", "hana.takeover")]
    public void a_gate_keeps_the_primary_on_a_node_that_has_failed_without_a_drain(string gates, string id)
    {
        var story = new Story();
        story.Until(() => story.A.Partition is not null, "the node has joined");
        var policy = Timing.Policy with { Drain = DrainMode.None, Rollback = Rollback.None, Gates = gates };
        var preflight = new Preflight(SimPorts.Of(story.World, story.A), policy, "a", default)
        {
            Cluster = Hana(Classic, "a", "b").With("b", b => b.Publishing(("master-hana", "100"))),
        };

        Assert.That(preflight.FindWhyNoEvacuation()?.Id, Is.EqualTo(id));
    }

    private static IEnumerable<Issue> Check(string node, ClusterView view, string? register) =>
        HanaChecks.Check(
            node, view, () => Views.Config with { Hana = [new("hana", "XYZ", register)] }, Parameters.Defaults);

    // Each node is a name, or name=site. The first one is promoted.
    private static ClusterView Hana(string agent, params string[] nodes)
    {
        var names = nodes.Select(node => node.Split('=')).ToList();
        return Views.Cluster with
        {
            Nodes =
            [
                .. names.Select(words => words is [var name, var site]
                    ? Views.Node(name).Publishing(("hana_xyz_site", site))
                    : Views.Node(words[0])),
                Views.Node("judge"),
            ],
            Resources =
            [
                .. names.Select((words, at) =>
                    Views.Resource("hana", words[0], at == 0 ? "Promoted" : "Unpromoted") with { Agent = agent }),
                Views.Resource("hana", null) with { Agent = agent },
            ],
        };
    }
}
