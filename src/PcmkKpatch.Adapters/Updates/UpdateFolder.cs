using System.Text.Json;

namespace PcmkKpatch.Updates;

/// <summary>
/// The records of the last updates, and what dnf has printed here in each attempt. The record of this node is ID.json,
/// and the copy of another one's is ID@NODE.json.
/// </summary>
internal sealed class UpdateFolder(string folder)
{
    // A record for each node, and two files for each attempt: enough for the 50 rollouts of a report, with 16 nodes.
    private const int MostFiles = 1000;

    public string LogOf(string attempt) => Path.Combine(folder, $"{attempt}.log");

    public string ExitCodeOf(string attempt) => Path.Combine(folder, $"{attempt}.exit");

    public string RepairMarkOf(string id) => Path.Combine(folder, $"{id}.unrepaired");

    public string BaselineOf(string id) => Path.Combine(folder, $"{id}.baseline");

    /// <summary>Null if there is no record of that request.</summary>
    /// <param name="id">The request.</param>
    /// <param name="node">Another node. Null for this one.</param>
    /// <exception cref="ToolFailedException">It is damaged, or a newer version wrote it.</exception>
    public PreparedUpdate? Read(string id, string? node = null)
    {
        // The id may come from the CIB, which can contain anything.
        var path = RecordOf(id, node);
        if (!id.All(char.IsAsciiLetterOrDigit) || Files.ReadIfThere(path, File.ReadAllBytes) is not { } json)
            return null;
        try
        {
            return Records.ReadPrepared(json);
        }
        catch (JsonException e)
        {
            throw new ToolFailedException(path, null, e.Message);
        }
    }

    /// <summary>The record of each node that has got ready for that request, as far as this node has them.</summary>
    public IReadOnlyDictionary<string, PreparedUpdate> ReadAll(string id, string localNode)
    {
        var others = ListRecords().Where(name => name.Id == id && name.Node is not null).Select(name => name.Node!);
        return others.Select(node => (Node: node, Record: Read(id, node))).Append((Node: localNode, Record: Read(id)))
            .Where(one => one.Record is { Problem: null }).DistinctBy(one => one.Node)
            .ToDictionary(one => one.Node, one => one.Record!);
    }

    /// <summary>The requests for which that node has got ready, the newest first. Null stands for this node.</summary>
    public IEnumerable<string> ListIds(string? node) =>
        ListRecords().Where(name => name.Node == node).Select(name => name.Id);

    public void Write(PreparedUpdate prepared, string? node = null)
    {
        RootOnly.CreateFolder(folder);
        var path = RecordOf(prepared.Id, node);
        Files.WriteDurably(path, JsonSerializer.SerializeToUtf8Bytes(prepared, Records.Default.PreparedUpdate));
        var others = Directory.GetFiles(folder).Where(file => file != path);
        foreach (var old in others.OrderByDescending(File.GetLastWriteTimeUtc).Skip(MostFiles))
            Files.Delete(old);
    }

    private IEnumerable<(string Id, string? Node)> ListRecords() =>
        from file in Directory.Exists(folder) ? Directory.GetFiles(folder, "*.json") : []
        orderby File.GetLastWriteTimeUtc(file) descending
        let name = Path.GetFileNameWithoutExtension(file).Split('@')
        select (name[0], name is [_, var node] ? Uri.UnescapeDataString(node) : null);

    private string RecordOf(string id, string? node) =>
        Path.Combine(folder, node is null ? $"{id}.json" : $"{id}@{Uri.EscapeDataString(node)}.json");
}
