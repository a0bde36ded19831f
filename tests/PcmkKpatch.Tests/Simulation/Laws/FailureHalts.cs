namespace PcmkKpatch.Tests.Simulation.Laws;

/// <summary>
/// After a load, a run only frees the token if the patch is in force. Any other result, even a crash of the node, halts
/// the rollout. What counts is the state now or at the beginning of the tick, because the patch may be removed at any
/// time.
/// </summary>
internal sealed class FailureHalts(World world) : Law(world)
{
    private readonly Dictionary<SimNode, PatchModule> _tried = [];
    private readonly HashSet<SimNode> _inForceAtTick = [];

    public override void TickBegins(SimNode node)
    {
        if (_tried.TryGetValue(node, out var module) && node.Kernel.HasInForce(module))
            _inForceAtTick.Add(node);
        else
            _inForceAtTick.Remove(node);
    }

    public override void Loading(SimNode node, PatchModule module) => _tried[node] = module;

    public override void TokenTakenAway(Token token) => _tried.Remove(World[token.Node]);

    public override void TokenChanges(SimNode node, Partition partition, Token from, Token to)
    {
        if (to.State == TokenState.Free
            && _tried.TryGetValue(node, out var module)
            && !node.Kernel.HasInForce(module)
            && !_inForceAtTick.Contains(node))
            Violated($"{node} frees the token, but {module.Name} is not in force");
        // The undo that you request for a parked node is your answer to its failure.
        var isTakenBack = to.State == TokenState.Held && partition.Cib.ParsedUpdate?.Answers(from) == true;
        if (to.State is TokenState.Free or TokenState.Halted || isTakenBack)
            _tried.Remove(node);
    }
}
