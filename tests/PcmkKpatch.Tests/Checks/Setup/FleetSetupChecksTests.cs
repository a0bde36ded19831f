using NUnit.Framework;

namespace PcmkKpatch.Tests.Checks;

public sealed class FleetSetupChecksTests
{
    private static readonly ClusterView s_well = Views.Cluster with
    {
        Nodes = [Node("a"), Node("b")],
        Resources = [Views.Agent("a"), Views.Agent("b")],
    };

    [Test]
    public void equal_nodes_have_no_issues() => Assert.That(Check(s_well), Is.Empty);

    [Test]
    public void a_different_pcmk_kpatch_version_is_reported()
    {
        var finding = Check(s_well with { Nodes = [Node("a"), Node("b", version: "0.2.0")] }).Single();

        Assert.That(
            (finding.Id, finding.Severity, finding.Node), Is.EqualTo(("fleet.product-drift", Severity.Warning, "b")));
        Assert.That(finding.Why, Does.Contain("0.2.0").And.Contain("0.1.0"));
    }

    [Test]
    public void a_node_that_does_not_publish_its_version_is_unknown() =>
        Check(s_well with { Nodes = [Node("a", version: ""), Node("b", version: "")] })
            .Expect("warning fleet.product-unknown");

    [Test]
    public void after_an_upgrade_this_node_may_still_publish_its_old_version() =>
        Check(s_well with { Nodes = [Node("a", version: "0.0.9"), Node("b")] }).Expect("note fleet.product-stale");

    [Test]
    public void different_kernels_and_missing_values_are_reported()
    {
        var other = Node("b").Publishing(("kpatch-kernel", "6.1"));
        Check(s_well with { Nodes = [Node("a"), other] }).Expect("warning fleet.kernel-drift");
        Check(s_well with { Nodes = [Node("a"), Views.Node("b")] })
            .Expect("warning fleet.unknown", "warning fleet.product-unknown");
    }

    [Test]
    public void remote_nodes_are_listed() =>
        Check(s_well with { Nodes = [Node("a"), Node("b"), Views.Node("far") with { IsMember = false }] })
            .Expect("note node.remote");

    [TestCase(false, "see why: crm_mon -1rf; then run: pcs resource cleanup kpatch")]
    [TestCase(true, "pcs node unstandby b")]
    public void a_node_without_the_agent_is_reported(bool standby, string remedy)
    {
        var finding = Check(
                s_well with
                {
                    Nodes = [Node("a"), Node("b") with { Standby = standby }],
                    Resources = [Views.Agent("a")],
                }
            )
            .Single();

        Assert.That((finding.Id, finding.Node), Is.EqualTo(("node.without-agent", "b")));
        Assert.That(finding.Remedy, Is.EqualTo(remedy));
    }

    [Test]
    public void a_new_node_needs_the_package() => Assert.That(
        FleetSetupChecks.WithoutAgent(s_well with { Nodes = [Views.Node("new")] }, config: null).Single().Remedy,
        Does.StartWith("install the package pcmk-kpatch on new"));

    [Test]
    public void a_node_without_the_agent_is_not_reported_if_that_has_a_known_reason()
    {
        var agent = new AgentDefinition { Id = "kpatch", Wrapping = Wrapping.Clone, Wrapper = "kpatch-clone" };
        var stopped = new Dictionary<string, Meta> { ["target-role"] = new("Stopped", "kpatch-clone") };
        var drained = Node("b").Publishing(("kpatch-state", "drain")) with { Standby = true };
        var view = s_well with { Resources = [Views.Agent("a")] };

        Assert.That(Check(view with { Nodes = [Node("a"), drained] }), Is.Empty, "its run has stopped it");
        Check(view, Config(agent)).Expect("warning node.without-agent");
        Assert.That(Check(view, Config(agent) with { KeptAway = [new("never", "kpatch-clone", "b")] }), Is.Empty);
        Assert.That(Check(view, Config(agent with { Meta = stopped })), Is.Empty);
        Assert.That(Check(view, Config()), Is.Empty);
    }

    [Test]
    public void an_offline_node_is_not_checked() =>
        Assert.That(
            Check(
                s_well with
                {
                    Nodes = [Node("a"), Views.Node("b") with { Online = false }],
                    Resources = [Views.Agent("a")],
                }),
            Is.Empty);

    private static NodeView Node(string name, string version = "0.1.0") => Views.Node(name)
        .Publishing(("kpatch-kernel", "5.14"), ("kpatch-patch", "none"), ("kpatch-product", version));

    private static ClusterConfig Config(params AgentDefinition[] agents) => Views.Config with { Agents = agents };

    private static List<Issue> Check(ClusterView view, ClusterConfig? config = null) =>
        [.. FleetSetupChecks.Check(view, config, "0.1.0")];
}
