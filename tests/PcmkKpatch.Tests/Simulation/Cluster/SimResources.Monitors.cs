namespace PcmkKpatch.Tests.Simulation;

/// <summary>Services that die, and the failures that the cluster counts.</summary>
internal sealed partial class SimResources
{
    private const int Infinity = 1_000_000;

    private readonly Dictionary<(string Id, SimNode Node), (string Operation, TimeSpan At)> _lastFailures = [];

    public TimeSpan MonitorInterval { get; set; } = TimeSpan.FromSeconds(10);

    public TimeSpan MonitorTimeout { get; set; } = TimeSpan.FromSeconds(20);

    /// <summary>If not, a monitor by hand has no clear result.</summary>
    public bool CanBeMonitoredByHand { get; set; } = true;

    public TimeSpan TimeToMonitorByHand { get; set; }

    /// <summary>Resources whose operations may take an hour each.</summary>
    public List<string> Slow { get; } = [];

    /// <summary>Resources whose start has not ended yet.</summary>
    public List<string> StillStarting { get; } = [];

    public TimeSpan TimeoutOf(string id) => Slow.Contains(id) ? TimeSpan.FromHours(1) : TimeSpan.FromSeconds(20);

    /// <summary>In the worst case, its monitor has just run. If it hangs, the next one ends at its timeout.</summary>
    public void Kill(SimNode node, string id, bool hangs = false)
    {
        world.Trace.Note(world.Now, node.Name, "loses", id);
        node.Dead.Add(id);
        _ = hangs ? node.Hanging.Add(id) : node.Hanging.Remove(id);
        node.After(MonitorInterval + (hangs ? MonitorTimeout : TimeSpan.Zero), () =>
        {
            if (!node.Dead.Remove(id) || !node.Running.ContainsKey(id) || node.Partition is not { } partition)
                return;
            node.Restarts[id] = node.Restarts.GetValueOrDefault(id) + 1;
            node.Starts[id] = node.Starts.GetValueOrDefault(id) + 1;
            NoteFailure(node, id, "monitor");
            world.Cluster.Changed(partition);
        });
    }

    public List<LastFailure> ListLastFailures(SimNode reader)
    {
        var start = world.MomentOn(reader).Wall - world.Now;
        return
        [
            .. _lastFailures.Select(
                one => new LastFailure(one.Key.Id, one.Key.Node.Name, one.Value.Operation, start + one.Value.At)),
        ];
    }

    private void CountFatal(Partition partition, SimNode node, string id, string operation)
    {
        partition.Failed.Add((id, node));
        NoteFailure(node, id, operation);
    }

    private void NoteFailure(SimNode node, string id, string operation) =>
        _lastFailures[(id, node)] = (operation, world.Now);

    public List<FailCount> ListFailures(Partition partition) =>
    [
        .. partition.Failed.Select(failed => new FailCount(failed.Id, failed.Node.Name, Infinity, Infinity)),
        .. partition.Members.SelectMany(
            node => node.Restarts, (node, count) => new FailCount(count.Key, node.Name, count.Value, Infinity)),
    ];
}
