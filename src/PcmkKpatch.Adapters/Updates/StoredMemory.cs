using System.Text;

namespace PcmkKpatch.Updates;

/// <summary>
/// The log of updates in the CIB and on the disk. Baselines and inventories are too large for the CIB, so the nodes
/// pass them on in private attributes.
/// </summary>
internal sealed class StoredMemory(IHost host) : IUpdateMemory
{
    private readonly UpdateFolder _folder = new(Paths.Updates);

    /// <summary>From this node's disk alone. So it is also there for dnf and at boot, without a cluster.</summary>
    public static BadChanges ReadBadChanges() => new(
        [.. CibOnDisk.ReadValues(CibAdmin.QuarantinePrefix).Select(Quarantine.Parse).OfType<Quarantine>()],
        ReadLog().TakenBack);

    /// <summary>The same for the log.</summary>
    public static UpdateLog ReadLog() => ReadFile().Merge(UpdateLog.Parse(CibOnDisk.ReadValue(CibAdmin.LogId)));

    /// <summary>Null deletes it, because an old one could say that a CVE is fixed.</summary>
    public static void Publish(Inventory? inventory) => NodeAttributes.PublishPrivately(
        AttributeNames.Inventory, inventory is null ? "" : PackedAttribute.Pack(inventory.Text));

    public UpdateLog ReadShared() => UpdateLog.Parse(CibAdmin.QueryOwn(CibAdmin.LogId));

    public void Share(UpdateLog log) => _ = CibAdmin.Put(new CibValue(CibAdmin.LogId, log.Text));

    public UpdateLog ReadKept() => ReadFile();

    public void Keep(UpdateLog log)
    {
        Paths.Prepare();
        Files.WriteDurably(Paths.UpdateLog, Encoding.UTF8.GetBytes(log.Text + "\n"));
    }

    public Approval? ReadBaseline(string id) => Parse(Files.ReadIfThere(_folder.BaselineOf(id), Files.ReadText))
        ?? FindPublished(id).Select(one => Parse(PackedAttribute.Unpack(one.Packed))).FirstOrDefault(one => one is { });

    public void KeepBaseline(string id, Approval baseline)
    {
        var path = _folder.BaselineOf(id);
        if (Files.ReadIfThere(path, Files.ReadText) != baseline.Text)
        {
            RootOnly.CreateFolder(Paths.Updates);
            Files.WriteDurably(path, Encoding.UTF8.GetBytes(baseline.Text));
        }

        // Two are enough: the one that is left still has it while the other one reboots.
        var others = FindPublished(id).Count(one => one.Node != host.Node);
        NodeAttributes.PublishPrivately(
            AttributeNames.Baseline, others < 2 ? $"{id} {PackedAttribute.Pack(baseline.Text)}" : "");
    }

    public Inventory? ReadInventory(string node) =>
        Inventory.Parse(PackedAttribute.Unpack(PackedAttribute.Read(AttributeNames.Inventory, node)));

    public IReadOnlyDictionary<string, PreparedUpdate> ReadRecords(string id) => _folder.ReadAll(id, host.Node);

    private static UpdateLog ReadFile() => UpdateLog.Parse(Files.ReadIfThere(Paths.UpdateLog, Files.ReadText));

    private static Approval? Parse(string? text) => text is null ? null : ApprovalReader.Read(text).OrNull();

    private static IEnumerable<(string Node, string Packed)> FindPublished(string id) =>
        from published in NodeAttributes.Read(AttributeNames.Baseline)
        let words = published.Value.Split(' ')
        where words.Length == 2 && words[0] == id
        select (published.Key, words[1]);
}
