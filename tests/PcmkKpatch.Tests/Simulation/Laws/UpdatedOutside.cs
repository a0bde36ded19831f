namespace PcmkKpatch.Tests.Simulation.Laws;

/// <summary>
/// Law 14. Packages only change on a node that is out of the cluster, and only after all nodes have theirs and agree on
/// the versions. A node that is half updated neither joins nor reboots. And law 9: a node only counts as updated if it
/// has all packages, and has booted with them.
/// </summary>
internal sealed class UpdatedOutside(World world) : Law(world)
{
    private readonly Dictionary<(SimNode Node, string Update), InstalledPackage[]> _before = [];

    public override void Closing(SimNode node, Run? run)
    {
        if (run is { Update: InstallPackages { IsInstalled: true } update } && run.Verdict.IsSuccess()
            && node.Packages.Prepared.GetValueOrDefault(update.Id)?.ListArriving() is { } files
            && files.FirstOrDefault(node.Packages.Unfinished.Contains) is { } package)
            Violated($"{node} reports {package.Name} as updated, although its scriptlet has failed");
    }

    public override void StandbyAsked(SimNode node, bool set)
    {
        if (!set || node.Disk.Journal?.Update is not InstallPackages update)
            return;
        var lists = World.Nodes.Except(World.Admin.Updates.LeftOutOf(update.Id))
            .Select(other => other.Packages.Prepared.GetValueOrDefault(update.Id)).ToList();
        if (lists.Exists(list => list is not { Problem: null }))
            Violated($"{node} is drained before all nodes have their packages: {World.Admin.Updates.Request}");
        var versions = lists.SelectMany(list => list!.Changes).GroupBy(change => change.Name, change => change.To);
        if (!update.IsUndo && versions.FirstOrDefault(package => package.Distinct().Count() > 1) is { } differing)
            Violated($"{node} is drained although the nodes differ in {differing.Key}");
    }

    public override void Installing(SimNode node, PreparedUpdate update)
    {
        if (node.Partition is not null || !node.Packages.IsClusterBlocked)
            Violated($"{node} changes its packages while the cluster can run there");
        if (!update.IsUndo)
        {
            _before.TryAdd((node, update.Id), [.. node.Packages.Installed]);
            return;
        }

        // Law 13.
        var had = _before.GetValueOrDefault((node, World.Admin.Updates.UndoneBy(update.Id))) ?? [];
        if (update.ListArriving().Except(had).FirstOrDefault() is { } other)
            Violated($"the undo gives {node} {other}, which it did not have before the update");
    }

    public override void Joining(SimNode node) => CheckWhole(node, "joins");

    public override void Rebooting(SimNode node) => CheckWhole(node, "is rebooted");

    public override void UpdateChanges(SimNode node, UpdateRequest from, UpdateRequest? to)
    {
        // A node withdraws the request for an approved file that is outdated.
        var isWithdrawn = to is null && from is { Kind: UpdateKind.Approved } and ({ IsRefused: true } or { Done: [] });
        // And any other one, when you have named such a file.
        isWithdrawn |= to is null && from is { Kind: UpdateKind.All, Digest: "" } && node.Wanted?.Approved is not null;
        // And one that has ended, after an old configuration has brought it back.
        isWithdrawn |= to is null && World.Admin.Updates.Ended.Contains(from.Id);
        // And one whose time is over.
        isWithdrawn |= to is null && from.Until <= World.MomentOn(node).Wall && node.Packages.Completed?.Id != from.Id;
        if (isWithdrawn || to?.Done.Contains(node.Name) == false
            || (!from.AsksForHook && node.Packages.Prepared[from.Id].Changes.Count == 0))
            return;
        if (node.Packages.Completed is not var (id, boot) || id != from.Id
            || (boot == node.BootCount && from.Kind != UpdateKind.Hook))
            Violated($"{node} counts as updated, but has not booted with all packages");
    }

    private void CheckWhole(SimNode node, string does)
    {
        if (node.Packages.IsInstalling || node.Packages.IsHalfUpdated)
            Violated($"{node} {does} while it is half updated");
    }
}
