namespace PcmkKpatch.Core.Updates;

/// <summary>Ends the requests for updates, and remembers what has followed from each.</summary>
public sealed class UpdateMemory(NodePorts ports, Func<Moment> clock)
{
    private IUpdateMemory Memory => ports.Memory;

    /// <summary>
    /// Brings this node's copy of the log and that in the CIB up to date. A request that has ended is deleted, because
    /// only an old configuration can have brought it back (law 14).
    /// </summary>
    public UpdateLog Refresh()
    {
        var log = Store(UpdateLog.Empty);
        while (log.Entries.Count > 0 && ports.Updates.Read() is { } request && log.Find(request.Id) is not null)
            _ = ports.Updates.Swap(request, null);
        return log;
    }

    /// <summary>
    /// Notes the end of a request. From now on, no node acts on it. The caller deletes or replaces it, so that an older
    /// version sees that, too.
    /// </summary>
    /// <param name="request">The request.</param>
    /// <param name="withdrawnBy">The person or node that withdraws it. Null if all its nodes are done.</param>
    public EndedUpdate NoteEnd(UpdateRequest request, string? withdrawnBy)
    {
        var log = Store(UpdateLog.Empty);
        if (log.Find(request.Id) is { } known)
            return known;
        var entry = log.Next(request, withdrawnBy, clock().Wall);
        // An undo counts as soon as one node has gone back.
        if (!request.AsksForHook && (entry.IsFinished || (request.IsUndo && entry.Done.Count > 0)))
            (entry, log) = AddResult(entry, log);
        _ = Store(log with { Entries = [.. log.Entries, entry] });
        return entry;
    }

    /// <summary>Lets updates install the versions again that you have taken back. Returns them.</summary>
    public IReadOnlyList<InstalledPackage> Allow(Func<InstalledPackage, bool> isAllowed)
    {
        var log = Store(UpdateLog.Empty);
        _ = Store(log.Allow(isAllowed));
        return [.. log.TakenBack.Where(isAllowed)];
    }

    private (EndedUpdate, UpdateLog) AddResult(EndedUpdate entry, UpdateLog log)
    {
        Approval? Read(string? id) => id is null ? null : Memory.ReadBaseline(id);
        var (records, baseline) = (Memory.ReadRecords(entry.Id), Read(log.Baseline));
        var afterwards = records.ToDictionary(one => one.Key, one => ReadAfterwards(one.Key, one.Value, entry.Ended));
        List<Approval> nodes = [.. afterwards.Values.OfType<Approval>()];
        Approval? next = null;
        if (entry.Kind == UpdateKind.Undo)
        {
            var former = log.Find(entry.Undoes) is { IsFinished: true } undone ? Read(undone.FormerBaseline) : baseline;
            var gone = Baselines.FindGone(
                records, entry.Done, PastUpdate.FindRecords(entry.Undoes, log, Memory.ReadRecords));
            entry = entry with { TakenBack = Baselines.FindBad(gone, former is null ? nodes : [former, .. nodes]) };
            next = baseline is null ? null : Baselines.TakeBack(baseline, entry.TakenBack, former, nodes);
        }
        else if (entry.Kind != UpdateKind.CatchUp && nodes.Count > 0)
        {
            next = Baselines.Advance(baseline, nodes);
            log = log.Allow(bad => Baselines.HasNewer(next, bad));
        }

        if (next is not null)
            Memory.KeepBaseline(entry.Id, baseline = next);
        var behind = baseline is null ? entry.Behind : FindBehind(baseline, entry.Done, afterwards);
        return (entry with { Baseline = next is null ? entry.Baseline : entry.Id, Behind = behind }, log);
    }

    // Each node says later how it stands. Until then, one that was left out counts as behind, unless it shows that it
    // is not.
    private List<string> FindBehind(
        Approval baseline, IReadOnlyList<string> done, Dictionary<string, Approval?> afterwards)
    {
        var reports = ports.ReadReports(ports.Cluster.Read(asksDc: false));
        bool IsBehind(string node) => done.Contains(node)
            ? afterwards.GetValueOrDefault(node) is { } has && baseline.IsAhead(has.Kernel, () => has.Packages)
            : reports.Of(node) is not { } report || Memory.ReadInventory(node) is not { } inventory
                || baseline.IsAhead(report.Has.Kernel, () => inventory.Packages);
        return [.. reports.View.Nodes.Where(node => node.IsMember).Select(node => node.Name).Where(IsBehind)];
    }

    // Another node may not have published its packages since its reboot. So its record comes on top of them.
    private Approval? ReadAfterwards(string node, PreparedUpdate record, DateTimeOffset now)
    {
        var isHere = node == ports.Host.Node;
        if ((isHere ? ports.Updater.ReadInstalled() : Memory.ReadInventory(node)?.Packages) is not { } installed)
            return null;
        var packages = record.ApplyTo(installed);
        return new()
        {
            Since = now,
            Kernel = record.Kernel,
            Packages = Approval.FindTested(packages, record.Kernel),
            Patch = isHere ? Baselines.FindPatch(ports.Kernel.Read(), packages) : null,
        };
    }

    // The CIB comes last, so that a node never shares what it could forget.
    private UpdateLog Store(UpdateLog news)
    {
        var (kept, shared) = (Memory.ReadKept(), Memory.ReadShared());
        var log = kept.Merge(shared).Merge(news);
        // On a full disk, the other nodes remember it.
        if (log.Text != kept.Text)
            _ = Attempt.Run(() => Memory.Keep(log));
        if (log.Shared.Text != shared.Shared.Text)
            Memory.Share(log.Shared);
        return log;
    }
}
