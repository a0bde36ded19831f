namespace PcmkKpatch.Tests.Simulation.Laws;

/// <summary>
/// Law 7. If a node goes down while a build is being loaded or validated, no node loads that build again until an
/// administrator allows it. This is tracked here from what really happened, not from the files on the node.
/// </summary>
internal sealed class NoSecondLoad(World world) : Law(world)
{
    private readonly Dictionary<SimNode, string> _onProbation = [];
    private readonly Dictionary<SimNode, TimeSpan> _until = [];
    private readonly List<(SimNode Node, string BuildId)> _crashed = [];

    public override void Loading(SimNode node, PatchModule module)
    {
        // Other nodes learn about the crash when the node is back. Until then, a node is offline, so nothing is loaded.
        if (_crashed.Find(t => t.BuildId == module.BuildId && (t.Node == node || t.Node.Joined)) is
            { Node: { } crashed })
            Violated($"{node} loads {module.Name}, which took {crashed} down before");
        if (node.Disk.Quarantined.Contains(module.BuildId))
            Violated($"{node} loads {module.Name}, which is quarantined there");
        if (node.Disk.Probation is not { } mark || mark.BuildId != module.BuildId)
            Violated($"{node} loads {module.Name} without a mark on disk");
        else if (mark.Boot != node.BootId)
            Violated($"{node} loads {module.Name} over the mark of an earlier boot");
        _onProbation[node] = module.BuildId;
        _until.Remove(node);
    }

    public override void LoadedAtBoot(SimNode node, PatchModule module)
    {
        if (_crashed.Contains((node, module.BuildId)))
            Violated($"{node} loads {module.Name} at boot, which took it down before");
    }

    // At boot, a node cannot ask the others. So what it learns when it checks itself must take effect before.
    public override void SelfChecked(SimNode node)
    {
        var known = World.Cluster.CibOf(node).Quarantines.Select(one => one.Build);
        var bad = _crashed.Select(t => t.BuildId).Intersect(known).ToHashSet();
        if (node.Disk.Boot.Modules.Find(module => bad.Contains(module.BuildId)) is { } left)
            Violated($"{node} still loads {left.Name} at boot, which took a node down before");
    }

    public override void OnProbation(SimNode node, TimeSpan until) => _until[node] = until;

    // The orderly reboot of an undo ends the probation, as yours does.
    public override void Rebooting(SimNode node)
    {
        if (node.Disk is { Journal.Work.IsUndo: true, Probation: null })
            _onProbation.Remove(node);
    }

    public override void PoweredOff(SimNode node)
    {
        // The patch was replaced since the run was released. The same as below.
        if (node.Disk.Journal is { Phase: Phase.Release } run && IsOver(node, run))
            _onProbation.Remove(node);
        if (_onProbation.Remove(node, out var build) && !(_until.Remove(node, out var until) && until <= World.Now))
            _crashed.Add((node, build));
    }

    // The run has ended. Without the patch in force, or with probation=0, the probation ends, too.
    public override void Journalled(SimNode node, Run run)
    {
        if (run.Phase == Phase.Release && IsOver(node, run))
            _onProbation.Remove(node);
        // An administrator has loaded the patch of this run. It has replaced the one before.
        if (run is { Phase: Phase.Verify, Rehearsal: null, Patch: { } patch } && node.Kernel.HasInForce(patch)
            && _onProbation.GetValueOrDefault(node, patch.BuildId) != patch.BuildId)
        {
            _onProbation[node] = patch.BuildId;
            _until.Remove(node);
        }
    }

    private static bool IsOver(SimNode node, Run run) =>
        run.Rehearsal is null
        && (run.Policy.Probation == TimeSpan.Zero || run.Patch is null || !node.Kernel.HasInForce(run.Patch));

    public override void QuarantineCleared(SimNode node) => _crashed.RemoveAll(t => t.Node == node);
}
