namespace PcmkKpatch.Tests.Simulation.Laws;

/// <summary>
/// Law 13. If a node boots its old kernel after a failed run, it gets the patch that it had before, or you are
/// notified. Not if that patch is quarantined, or with persist=no. And a patch is only deleted if it was replaced in
/// the kernel.
/// </summary>
internal sealed class NoLessProtected(World world) : Law(world)
{
    private readonly Dictionary<SimNode, Before> _before = [];
    private readonly Dictionary<SimNode, List<string>> _wasInForce = [];

    public override void TickBegins(SimNode node)
    {
        if (node.Disk.Journal?.Phase
            is not (Phase.Gate or Phase.Drain or Phase.Trial or Phase.Drained or Phase.Install or Phase.Rejoin))
            return;
        if (_before.GetValueOrDefault(node) is { } before && before.Run != node.Disk.Journal.Id)
            _before[node] = before with { HasNextRun = true };
        _wasInForce.TryAdd(node, []);
        _wasInForce[node].AddRange(node.Kernel.View().Patches.Select(patch => patch.Name).Except(_wasInForce[node]));
    }

    public override void Journalled(SimNode node, Run run)
    {
        if (run is not { Rehearsal: null, DrainSince: not null }
            || node.Disk.Journal is not { Phase: Phase.Gate, DrainSince: null })
            return;
        _before.Remove(node);
        var kernel = node.Kernel.View();
        if (run.Policy.Persist != Persist.No && kernel.Patch(kernel.InForce) is { BuildId: { } build } patch
            && _wasInForce.GetValueOrDefault(node)?.Contains(patch.Name) == true)
            _before[node] = new(run.Id, kernel.Release, patch.Name, build);
    }

    // What is noted on the disk comes a moment before the end of the run.
    public override void TokenChanges(SimNode node, Partition partition, Token from, Token to) => NoteSuccess(node);

    public override void PoweredOff(SimNode node) => NoteSuccess(node);

    public override void Closing(SimNode node, Run? run) => NoteSuccess(node);

    public override void RestoreFailed(SimNode node) => _before.Remove(node);

    public override void HasBooted(SimNode node)
    {
        if (_before.GetValueOrDefault(node) is not { } before || before.Release != node.Kernel.Running)
            return;
        _before.Remove(node);
        var crashed = node.Disk.Probation?.BuildId;
        var hasFailed = !before.HasSucceeded || crashed is not null;
        var isQuarantined = crashed == before.Build || node.Disk.Quarantined.Contains(before.Build)
            || node.CibOnDisk?.Quarantines.Any(one => one.Build == before.Build) == true;
        // The next run had passed its gate, but not journalled that. The patch that this one had before has crashed.
        isQuarantined |= before.HasNextRun && node.Disk.Fallback?.Patches.Any(one => one.BuildId == crashed) == true;
        // You have asked for the undo of the update that had brought it, and the node had none before that.
        var isTakenBack = node.Disk.Journal?.Work is { Update: InstallPackages undo, Patch: null }
            && undo.LeavingPatch == before.Build;
        if (hasFailed && !isQuarantined && !isTakenBack
            && node.Kernel.View().Patches.Count == 0 && node.Disk.Fallback?.Problem is null)
            Violated($"{node} had {before.Name} before its run failed, and boots without any patch");
        World.Laws.Mark(node.Kernel.HasInForce(before.Name) ? "booted with its former patch" : "booted after a run");
    }

    public override void DeletesPatch(SimNode node, string path)
    {
        var name = Path.GetFileNameWithoutExtension(path).Replace('-', '_');
        if (node.Disk.Journal?.PatchBaseline?.Contains(name) != true || node.Kernel.HasInForce(name))
            Violated($"{node} deletes {path}, which was not replaced in the kernel");
    }

    private void NoteSuccess(SimNode node)
    {
        if (node.Disk.Journal is { Phase: Phase.Release } run && run.Verdict.IsSuccess()
            && _before.GetValueOrDefault(node) is { } before)
            _before[node] = before with { HasSucceeded = true };
    }

    private sealed record Before(
        string Run, string Release, string Name, string Build, bool HasSucceeded = false, bool HasNextRun = false);
}
