namespace PcmkKpatch.Tests.Simulation.Laws;

/// <summary>
/// Law 10. A failed trial halts the rollout and names a changed node, whatever happens to the node that has waited. If
/// a bad change was the only trouble, it is a node which that change has harmed. A kernel only gets the blame if its
/// node has run another one. Not checked: a token that an administrator has taken away, or that another node has.
/// </summary>
internal sealed class BlameIsTrue(World world) : Law(world)
{
    private readonly HashSet<SimNode> _harmed = [];
    private readonly HashSet<string> _withFailedTrial = [];
    private readonly HashSet<string> _owingHalt = [];
    private readonly HashSet<(SimNode Node, string Release)> _kernels = [];

    public override void Harmed(SimNode node) => _harmed.Add(node);

    public override void Journalled(SimNode node, Run run)
    {
        _kernels.Add((node, node.Kernel.Running));
        if (run.Verdict == Verdict.TrialFailed && _withFailedTrial.Add(run.Id))
            _owingHalt.Add(run.Id);
    }

    public override void TokenTakenAway(Token token) => _owingHalt.Clear();

    public override void TokenChanges(SimNode node, Partition partition, Token from, Token to)
    {
        if (node.Disk.Journal?.Id is not { } run)
            return;
        if (to.Failure is { StartsSameKernel: true } && _kernels.Count(one => one.Node == node) == 1)
            Violated($"{node} blames its kernel, but it has never run another one");
        if (!_withFailedTrial.Contains(run) || to.State is TokenState.Held or TokenState.Parked)
            return;
        if (to.FailedNode is not { } blamed || blamed == node.Name)
            Violated($"{node} forgets which node has failed in its trial: '{to}'");
        else if (_harmed.Count > 0 && !HasOtherTrouble() && !_harmed.Contains(World[blamed]))
            Violated($"{node} blames {blamed}, but the change has harmed {string.Join(", ", _harmed)}");
        _owingHalt.Remove(run);
    }

    public override void Closing(SimNode node, Run? run)
    {
        if (run is not null && _owingHalt.Remove(run.Id) && node.Partition?.Cib.ParsedToken.State == TokenState.Free)
            Violated($"{node} ends its run after a failed trial, and the rollout is not halted");
    }

    private bool HasOtherTrouble() =>
        World.Laws.Marks.Keys.Any(mark => mark.StartsWith("fault: ", StringComparison.Ordinal))
        || World.Nodes.Exists(node => !_harmed.Contains(node)
            && (node.BootCount > 1 || Taint.NewTrouble(0, node.Kernel.Taint).Count > 0));
}
