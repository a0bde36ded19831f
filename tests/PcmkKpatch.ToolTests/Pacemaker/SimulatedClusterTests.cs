using PcmkKpatch.Tests;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Pacemaker;

/// <summary>Simulations of several transitions, with the real scheduler.</summary>
internal sealed class SimulatedClusterTests
{
    // The scheduler plans the same actions for it again and again.
    [Test]
    public void a_simulation_that_never_comes_to_rest_ends_when_it_repeats_itself()
    {
        using var cib = new CibFile("hana-scale-out");
        var node = CrmMon.Ask().Nodes[0].Name;
        using var cluster = new SimulatedCluster(CibAdmin.Query(), [], new SimulationBudget(4, TimeSpan.Zero));

        Assert.That(cluster.Apply(copy => copy.SetStandby(node)), Is.Not.Null.And.Not.Empty);
    }

    [Test]
    public void a_simulation_that_outlasts_the_budget_is_ended_and_is_no_failure() => MountNamespace.Run(
        () =>
        {
            var file = Sources.Path("tests/PcmkKpatch.ToolTests/Cibs/rollouts/two-nodes.xml");
            var cib = new CibDocument(File.ReadAllBytes(file));
            Shell.WriteProgram("/usr/sbin/crm_simulate", "exec sleep 600");
            using var cluster = new SimulatedCluster(cib, [], new SimulationBudget(0, TimeSpan.FromSeconds(2)));

            Assert.That(cluster.Apply(copy => copy.SetStandby("node1")), Is.Null);
        },
        "/usr/sbin");

    [Test]
    public void without_time_the_runs_are_estimated_from_single_drains()
    {
        using var cib = new CibFile("rollouts/two-nodes");
        var view = PacemakerCluster.View(CrmMon.Ask(), "node1", quorumByMembership: true, isDcIdle: true);
        List<string> nodes = [.. view.Nodes.Select(node => node.Name)];
        using var known = new Simulation(CibAdmin.Query);
        nodes.ForEach(node => known.Drain(node));
        using var rollout = new RolloutSimulation(CibAdmin.Query(), view, known, new(0, TimeSpan.Zero));

        var runs = rollout.Play(nodes, Parameters.Defaults.NodeOrder(), token: null).ToList();

        Assert.That(runs.Select(run => run.IsEstimated), Is.EqualTo((bool[])[true, true]));
        Assert.That(runs.Sum(run => run.Interrupted.Count), Is.EqualTo(4), "as if they were simulated");
    }
}
