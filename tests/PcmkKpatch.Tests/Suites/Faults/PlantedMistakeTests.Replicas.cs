using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;
using PcmkKpatch.Tests.Simulation.Laws;

namespace PcmkKpatch.Tests.Suites;

/// <summary>Law 16.</summary>
public sealed partial class PlantedMistakeTests
{
    [Test]
    public void taking_a_replica_that_runs_for_one_that_has_the_data() => Caught(
        nameof(NoDataLost),
        (_, ports, _) => ports with { Forecast = new TrustsReplicas(ports.Forecast, () => true) },
        story => LagForAMinute(WithData(story).World));

    [Test]
    public void relying_on_what_the_replicas_had_at_the_gate() => Caught(
        nameof(NoDataLost),
        (_, ports, node) => ports with
        {
            Forecast = new TrustsReplicas(ports.Forecast, () => node.Disk.Journal?.Phase == Phase.Standby),
        },
        story => WithData(story).When(
            call => call.Node.Disk.Journal?.Phase == Phase.Gate && call.Port == "Forecast.Loss", LagForAMinute));

    private static Story WithData(Story story)
    {
        story.World.Cluster.Resources.DatabaseAgent = SimResources.Mysql;
        return story.OnlyPatch(story.A);
    }

    private static void LagForAMinute(World world)
    {
        world.Nodes.ForEach(node => node.LagsSince = world.Now - TimeSpan.FromSeconds(1));
        world.After(TimeSpan.FromMinutes(1), () => world.Nodes.ForEach(node => node.LagsSince = null));
    }

    private sealed class TrustsReplicas(IImpactForecast inner, Func<bool> trusts) : ForwardingForecast(inner), IReplicas
    {
        public override IReplicas Replicas => trusts() ? this : base.Replicas;

        public string? ReadParameter(string resource, string name) => null;

        public DateTimeOffset? ReadStart(string resource, string node) => null;

        public IReadOnlyList<ReplicaState> Ask(ReplicaTool tool, string resource, IReadOnlyList<NodeView> replicas) =>
            [.. replicas.Select(_ => ReplicaState.CaughtUp)];

        public CommitRule ReadCommitRule(ReplicaTool tool, string resource, bool isPrimary) => CommitRule.None;

        public IReadOnlyList<DrbdResource> ReadDrbd() => [];

        public bool IsCalledBy(string program, string hook) => false;
    }
}
