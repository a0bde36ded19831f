namespace PcmkKpatch.Tests.Simulation.Laws;

/// <summary>
/// The journal names each call of the hook. If a run has made one, it makes the last one too, unless its journal is
/// lost, or the node has booted twice during calls.
/// </summary>
internal sealed class HookIsBalanced(World world) : Law(world)
{
    private readonly HashSet<string> _owing = [];

    public override void HookCalled(SimNode node, HookCall call)
    {
        var run = node.Disk.Journal;
        var phase = run?.Phase == Phase.Update ? Phase.Drained : run?.Phase;
        // The journal may be lost during the step.
        if (run is not null && phase?.Word() != call.Argument)
            Violated($"{node} calls {call} in phase {run.Phase}");
        var id = call.Variables["PCMK_KPATCH_RUN"];
        _ = call.Argument == Phase.AfterReturn.Word() ? _owing.Remove(id) : _owing.Add(id);
    }

    public override void Closing(SimNode node, Run? run)
    {
        // A hook that cannot be started has failed without a call.
        if (run is { Hook: { Boots: < HookCalls.MostBoots, HasFailed: false } } && _owing.Contains(run.Id))
            Violated($"the run of {node} ends without the last call of its hook");
        if (run is { Hook.IsOver: false })
            Violated($"the run of {node} ends without phase after-return");
    }
}
