namespace PcmkKpatch.Tests.Simulation;

/// <summary>A lock daemon that misses the signal to stop.</summary>
internal sealed partial class SimResources
{
    private void MissSignal(SimNode node)
    {
        node.Running[LockDaemon] = Stopping;
        var timeout = _stopTimeouts[node] = world.Now + Timing.LockDaemonStop;
        node.After(Timing.LockDaemonStop, () =>
        {
            if (!IsLockDaemonStopping(node) || _stopTimeouts[node] != timeout)
                return;
            node.Running[LockDaemon] = "Started";
            world.Laws.Mark("fenced for a missed signal");
            if (node.Partition is { } partition)
                world.Cluster.Membership.StopFailed(partition, node);
        });
    }

    /// <summary>A daemon that has missed the signal ends now. If a lockspace is in use, that fences its node.</summary>
    public void WakeLockDaemon(SimNode node)
    {
        world.Laws.Mark("connected to the lock daemon");
        if (!IsLockDaemonStopping(node) || node.Partition is not { } partition)
            return;
        node.Running.Remove(LockDaemon);
        world.Laws.Mark("lock daemon woken");
        if (node.MountedByHand.Count > 0)
            world.Cluster.Membership.StopFailed(partition, node);
        world.Cluster.Changed(partition);
    }

    private static bool IsLockDaemonStopping(SimNode node) => node.Running.GetValueOrDefault(LockDaemon) == Stopping;
}
