namespace PcmkKpatch.Tests.Simulation.Laws;

/// <summary>
/// A node whose kernel reported errors since the load, or is still in a transition, stays out of service until an
/// administrator ends the standby, or aborts the run while it is parked or waits for its rollback. What counts is the
/// state when the tick began that decides. An error after the node's return to service does not drain it again.
/// </summary>
internal sealed class UnhealthyNodeStaysDrained(World world) : Law(world)
{
    private readonly Dictionary<SimNode, (string? Run, ulong Taint)> _atLoad = [];
    private readonly Dictionary<SimNode, bool> _unhealthyAtTick = [];
    private readonly List<SimNode> _abortedKnowing = [];
    private readonly List<SimNode> _abortedInTick = [];

    public override void TickBegins(SimNode node)
    {
        _abortedInTick.Remove(node);
        _unhealthyAtTick[node] = IsUnhealthy(node);
    }

    public override void Loading(SimNode node, PatchModule module)
    {
        // A run that tries to load its patch again does not forget the errors since its first attempt.
        var run = node.Disk.Journal?.Id;
        if (!_atLoad.TryGetValue(node, out var before) || before.Run != run)
            _atLoad[node] = (run, node.Kernel.Taint);
    }

    public override void AbortRequested(SimNode node)
    {
        if (node.Disk.Journal is { Phase: Phase.Parked or Phase.Rollback } or { Evacuation: Evacuation.Begun })
            _abortedKnowing.Add(node);
        else if (node.Worker.InTick)
            _abortedInTick.Add(node);
    }

    public override void PoweredOff(SimNode node) => Forget(node);

    public override void Closing(SimNode node, Run? run) => Forget(node);

    public override void Journalled(SimNode node, Run run)
    {
        // The abort came while this phase was being journalled. It is impossible to say which was first.
        if (run.Phase is Phase.Parked or Phase.Rollback && _abortedInTick.Remove(node))
            _abortedKnowing.Add(node);
        if (run.Phase is Phase.Unstandby or Phase.Confirm
            && node.Disk.Journal?.Phase is not (Phase.Unstandby or Phase.Confirm)
            && _unhealthyAtTick.GetValueOrDefault(node)
            && IsUnhealthy(node)
            && !_abortedKnowing.Contains(node)
            && !IsOutOfStandby(node, run))
            Violated($"{node} returns to service with an uncertain kernel ({run.Verdict}: {run.Reason})");
        if (run.Phase is Phase.Pause or Phase.Persist or Phase.Release)
            Forget(node);
    }

    private static bool IsOutOfStandby(SimNode node, Run run) =>
        run.Drain == DrainMode.Standby && node.Partition?.Cib.InStandby(node.Name) == false;

    private bool IsUnhealthy(SimNode node) => _atLoad.TryGetValue(node, out var before)
        && (Taint.NewTrouble(before.Taint, node.Kernel.Taint).Count > 0 || node.Kernel.InTransition);

    private void Forget(SimNode node)
    {
        _atLoad.Remove(node);
        _abortedKnowing.RemoveAll(n => n == node);
    }
}
