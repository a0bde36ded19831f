namespace PcmkKpatch.Tests.Simulation.Laws;

/// <summary>
/// Law 10. A node in our standby returns to service if a service is down that only this node could run. Not checked: a
/// node whose kernel is uncertain, one whose worker cannot act because the node is not in the cluster, and a standby
/// that an old configuration brought back while the agent was stopped there.
/// </summary>
internal sealed class NoServiceDown(World world) : Law(world)
{
    // The worker checks every two seconds. With faults, its tools may hang and fail for minutes.
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan s_limitWithFaults = TimeSpan.FromMinutes(5);
    private readonly Dictionary<SimNode, TimeSpan> _neededUntil = [];

    public override void TimePasses(TimeSpan until)
    {
        foreach (var node in World.Nodes)
        {
            if (!IsNeeded(node))
            {
                _neededUntil.Remove(node);
                continue;
            }

            _neededUntil.TryAdd(node, World.Now + (World.Faults is Chaos ? s_limitWithFaults : s_limit));
            if (until > _neededUntil[node])
                Violated($"only {node} could run {string.Join(", ", OnlyStartsOn(node))}, and it stays in our standby");
        }
    }

    public override void AsksForPackages(SimNode node)
    {
        if (IsDrainedByUs(node) && node.Disk.Journal?.Phase is not (null or Phase.Acquire))
            Violated($"{node} asks dnf in phase {node.Disk.Journal!.Phase}, and cannot return to service meanwhile");
    }

    private bool IsNeeded(SimNode node)
    {
        // The kernel counts as good until the loader starts.
        var isUncertain = node.Disk.Journal?.Phase
            is Phase.Reverse or Phase.Verify or Phase.Rollback or Phase.Parked
            || (node.Disk.Journal?.Phase == Phase.Load && node.Disk.Probation is { EndsAt: null });
        return IsDrainedByUs(node) && !isUncertain && !IsRestoredUnnoticed(node) && OnlyStartsOn(node).Any()
            && !WaitsForMigration(node) && !HasStaleCopy(node);
    }

    // Law 16 comes first. The node cannot know whether a primary that has crashed took any write.
    private bool HasStaleCopy(SimNode node)
    {
        var (resources, partition) = (World.Cluster.Resources, node.Partition!);
        return resources.HasData && resources.ShouldHavePrimary(partition)
            && !World.Nodes.Exists(one => partition.StateOf(one) == MemberState.Online && one.Carries("db"))
            && node.Disk.Journal?.Policy.Gates.Contains("replica.stale", StringComparison.Ordinal) != true;
    }

    // A real DC plans nothing new before the actions in progress have ended, so it would start nothing without our
    // standby either. If a member is lost, the node must return all the same.
    private bool WaitsForMigration(SimNode node) => node.Running.ContainsValue(SimResources.Migrating)
        && World.Nodes.TrueForAll(one => node.Partition!.StateOf(one) == MemberState.Online);

    // Nothing of ours runs on the node, and Pacemaker starts nothing there. Only an administrator can end it.
    private static bool IsRestoredUnnoticed(SimNode node) => node.IsStandbyRestored
        && node is { Disk.Journal: null or { Phase: Phase.Acquire }, Wanted: null, Worker.Runs: false };

    private static bool IsDrainedByUs(SimNode node) => node.Partition is { Cib: var cib }
        && !cib.Configuration.Standby.IsEmpty
        && cib.StandbyOf(node.Name) is { IsOurs: true, IsAdministrators: false };

    private IEnumerable<string> OnlyStartsOn(SimNode node) =>
        World.Cluster.Resources.OnlyStartsOn(node.Partition!, node);
}
