namespace PcmkKpatch.Tests.Simulation;

/// <summary>Where the cluster remembers its updates.</summary>
internal sealed partial class SimPorts : IUpdateMemory
{
    UpdateLog IUpdateMemory.ReadShared() =>
        Call("Memory.ReadShared", () => world.Cluster.CibOf(node).Configuration.Log);

    void IUpdateMemory.Share(UpdateLog log) => Call("Memory.Share", () => world.Cluster.Share(node, log));

    UpdateLog IUpdateMemory.ReadKept() => Packages.Log;

    void IUpdateMemory.Keep(UpdateLog log)
    {
        if (node.Partition?.Cib.ParsedUpdate is { } request && Packages.Log.Find(request.Id) is null
            && log.Find(request.Id) is { IsFinished: true })
        {
            // The laws check the end of a request when it is noted, because any node may delete it afterwards.
            world.Laws.UpdateChanges(node, request, to: null);
        }

        world.Admin.Updates.Ended.UnionWith(log.Entries.Select(entry => entry.Id));
        Call("Memory.Keep", () => Packages.Log = UpdateLog.Parse(log.Text));
    }

    Approval? IUpdateMemory.ReadBaseline(string id) => Call("Memory.ReadBaseline", () => Packages.FindBaseline(id));

    void IUpdateMemory.KeepBaseline(string id, Approval baseline) => Call("Memory.KeepBaseline", () =>
        Packages.Baselines[id] = ApprovalReader.Read(baseline.Text).IsKnown(out var read, out var why)
            ? read
            : throw new InvalidOperationException(why));

    Inventory? IUpdateMemory.ReadInventory(string name) => Call("Memory.ReadInventory", () =>
        node.Partition?.Members.Find(member => member.Name == name)?.Packages.Installed is { } installed
            ? new Inventory(installed.ToDictionary(package => package, _ => DateTimeOffset.UnixEpoch))
            : null);

    IReadOnlyDictionary<string, PreparedUpdate> IUpdateMemory.ReadRecords(string id) =>
        Call("Memory.ReadRecords", () => Packages.ReadRecords(id));
}
