namespace PcmkKpatch.Tests.Simulation;

/// <summary>Services that die, and the failures that the cluster counts.</summary>
internal sealed partial class SimResources
{
    private const int Infinity = 1_000_000;

    public TimeSpan MonitorInterval { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>If not, a monitor by hand has no clear result.</summary>
    public bool CanBeMonitoredByHand { get; set; } = true;

    public TimeSpan TimeToMonitorByHand { get; set; }

    /// <summary>Resources whose operations may take an hour each.</summary>
    public List<string> Slow { get; } = [];

    /// <summary>Resources whose start has not ended yet.</summary>
    public List<string> StillStarting { get; } = [];

    public TimeSpan TimeoutOf(string id) => Slow.Contains(id) ? TimeSpan.FromHours(1) : TimeSpan.FromSeconds(20);

    /// <summary>In the worst case, its monitor has just run.</summary>
    public void Kill(SimNode node, string id)
    {
        world.Trace.Note(world.Now, node.Name, "loses", id);
        node.Dead.Add(id);
        node.After(MonitorInterval, () =>
        {
            if (!node.Dead.Remove(id) || !node.Running.ContainsKey(id) || node.Partition is not { } partition)
                return;
            node.Restarts[id] = node.Restarts.GetValueOrDefault(id) + 1;
            world.Cluster.Changed(partition);
        });
    }

    public List<FailCount> ListFailures(Partition partition) =>
    [
        .. partition.Failed.Select(failed => new FailCount(failed.Id, failed.Node.Name, Infinity, Infinity)),
        .. partition.Members.SelectMany(
            node => node.Restarts, (node, count) => new FailCount(count.Key, node.Name, count.Value, Infinity)),
    ];
}
