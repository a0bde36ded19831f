namespace PcmkKpatch.Tests.Simulation.Laws;

/// <summary>
/// While the cluster moves the services of a drained or returning node, its run changes no attribute in the CIB. Each
/// change makes the DC start its work again, and it starts no service before the slowest stop has ended. Allowed: what
/// needs an administrator or has needed one, and attributes that were lost. Not checked with faults, because a killed
/// worker publishes late.
/// </summary>
internal sealed class NoDelayedServices(World world) : Law(world)
{
    public override void StatePublished(SimNode node, string state)
    {
        if (World.Faults is NoFaults
            && node is { StateAttribute: not null, Partition: { } partition, Disk.Journal: { } run }
            && IsMovingServices(run)
            && !World.Cluster.IsDcIdle(partition)
            && !NodeState.Parse(state).ActionRequired && !NodeState.Parse(node.StateAttribute).ActionRequired)
            Violated($"{node} publishes '{state}' in phase {run.Phase}, while the cluster moves its services");
    }

    private static bool IsMovingServices(Run run) =>
        run is { Phase: Phase.Drain or Phase.Confirm, Drain: DrainMode.Standby, FoundInStandby: false };
}
