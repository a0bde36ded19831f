using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;
using PcmkKpatch.Tests.Simulation.Laws;
using static PcmkKpatch.Tests.Suites.PlantedMistakes;

namespace PcmkKpatch.Tests.Suites;

/// <summary>
/// Drains that fail or take too long, the return of the resources, and a restart of the cluster.
/// </summary>
public sealed partial class PlantedMistakeTests
{
    [Test]
    public void loading_although_a_service_did_not_start_elsewhere() => Caught(
        nameof(NoServiceDown),
        (_, ports, _) => ports with { Cluster = new IgnoresStoppedServices(ports.Cluster) },
        NotStartedElsewhere,
        Timing.Policy with { Soak = TimeSpan.FromMinutes(5) },
        nodes: 2);

    [Test]
    public void repeating_a_failed_drain_forever() => Caught(
        nameof(Ending),
        (_, ports, _) => ports with { Journal = new ForgetsFailedDrains(ports.Journal) },
        NotStartedElsewhere,
        Timing.Policy with { Gates = "service.failing=off" },
        nodes: 2);

    // The drain takes nearly all of its time. Then another node is in maintenance mode until this one returns.
    [Test]
    public void counting_drain_timeout_twice() => Caught(
        nameof(Ending),
        (_, ports, _) => ports with { Journal = new CountsDrainTimeoutTwice(ports.Journal) },
        story =>
        {
            story.World.Cluster.Resources.WillNotStop.Add("db");
            story.World.After(TimeSpan.FromSeconds(170), story.World.Admin.RepairResources);
            story.OnlyPatch(story.A).AtPhase(story.A, Phase.Load, world =>
            {
                world.Admin.MaintenanceOn(story.World.Nodes[2]);
                story.AtPhase(story.A, Phase.Unstandby, _ => world.Admin.UndoConfiguration());
            });
        },
        Timing.Policy with { DrainTimeout = TimeSpan.FromMinutes(3) });

    // The migration takes a little longer than drain_timeout. If it is cut off, the resource starts on the node again.
    [Test]
    public void ending_the_standby_during_a_live_migration() => Caught(
        nameof(Ending),
        (_, ports, _) => ports with { Cluster = new IgnoresLiveMigrations(ports.Cluster) },
        story => story.OnlyPatch(story.A).World.Cluster.Resources.MigrationTime = TimeSpan.FromSeconds(130),
        Timing.Policy with { DrainTimeout = TimeSpan.FromMinutes(2) });

    // An administrator puts another node in standby meanwhile.
    [Test]
    public void waiting_for_clone_instances_that_cannot_start() => Caught(
        nameof(Ending),
        (_, ports, node) => ports with { Cluster = new ExpectsEveryInstance(node, ports.Cluster) },
        story => story.OnlyPatch(story.A).AtPhase(story.A, Phase.Confirm, world => world.Admin.StandbyOn(story.B)),
        Timing.Policy with { ConfirmTimeout = TimeSpan.FromMinutes(10) });

    // In maintenance mode, the agents are only probed. If they publish nothing then, each node waits for the others.
    [Test]
    public void taking_a_probe_for_a_monitor() => Caught(
        nameof(Ending),
        (_, ports, node) =>
        {
            node.Agent.MissesProbes = true;
            return ports;
        },
        story =>
        {
            var world = story.World;
            world.Admin.MaintenanceOn(null);
            story.Until(() => world.Nodes.TrueForAll(n => n.PatchAttribute is not null), "all have published");
            world.Nodes.ForEach(n => world.Cluster.Membership.RestartInMaintenance(n, TimeSpan.FromSeconds(5)));
            world.After(TimeSpan.FromSeconds(20), world.Admin.UndoConfiguration);
        });

    private static void NotStartedElsewhere(Story story) =>
        story.OnlyPatch(story.A).World.Cluster.Resources.WillNotStart.Add(("vip", story.B));

    /// <summary>Takes a live migration for a slow stop.</summary>
    private sealed class IgnoresLiveMigrations(ICluster inner) : ForwardingCluster(inner)
    {
        public override ClusterView Read(bool asksDc = true)
        {
            var seen = base.Read(asksDc);
            return seen with
            {
                Resources =
                [
                    .. seen.Resources.Select(r => r.Role == SimResources.Migrating ? r with { Role = "Stopping" } : r),
                ],
            };
        }
    }
}
