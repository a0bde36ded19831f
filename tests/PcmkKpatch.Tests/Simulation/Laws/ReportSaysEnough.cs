namespace PcmkKpatch.Tests.Simulation.Laws;

/// <summary>
/// Law 12. The report of a node may be missing. But if there is one, it names the running kernel, and each patch and
/// update that a run has put on the node. Not checked: an update whose run has failed before it found the packages
/// complete.
/// </summary>
internal sealed class ReportSaysEnough(World world) : Law(world)
{
    private readonly Dictionary<SimNode, (string Boot, TrialSubject Patch)> _loaded = [];
    private readonly Dictionary<SimNode, string> _updated = [];

    public override void Loading(SimNode node, PatchModule module) =>
        _loaded[node] = (node.BootId, new(module.Release, module.Name));

    // The kernel has refused it, or it was reversed. If it has that patch later, an administrator has loaded it.
    public override void Journalled(SimNode node, Run run)
    {
        if (run is { Phase: Phase.Unstandby or Phase.Release, Patch: { } patch }
            && node.Kernel.View().Patch(patch.Name) is null)
            _loaded.Remove(node);
    }

    // A run only boots its packages if they are complete.
    public override void Rebooting(SimNode node)
    {
        if (node is { Disk.Journal: { Phase: Phase.Reboot, Update: { } update }, Packages.Completed: var (id, _) }
            && id == update.Id)
            _updated[node] = id;
    }

    public override void Leaving(SimNode node) => _updated.Remove(node);

    public override void Installing(SimNode node, PreparedUpdate update) => _updated.Remove(node);

    public override void CheckWorld()
    {
        foreach (var node in World.Nodes)
        {
            if (node is { PoweredOn: true, Report.Published: { } report })
                Check(node, report);
        }
    }

    private void Check(SimNode node, NodeReport report)
    {
        if (report.Has.Kernel != node.Kernel.Running)
            Violated($"{node} runs {node.Kernel.Running}, but reports {report.Text}");
        if (_loaded.TryGetValue(node, out var loaded) && loaded.Boot == node.BootId
            && node.Kernel.HasOnTop(loaded.Patch.Patch!) && !report.MayHave(loaded.Patch))
            Violated($"a run has loaded {loaded.Patch} on {node}, which reports {report.Text}");
        if (_updated.TryGetValue(node, out var update) && report.Has.Update != update)
            Violated($"a run has installed the update {update} on {node}, which reports {report.Text}");
    }
}
