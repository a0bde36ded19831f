using System.IO.Compression;
using System.Text.Json;

namespace PcmkKpatch.Pacemaker;

/// <summary>The request for an update in the CIB, and what each node has prepared in private attributes.</summary>
internal sealed class CibUpdates : IUpdates
{
    /// <summary>The id of the request's nvpair.</summary>
    public const string Id = "pcmk-kpatch-update";

    public UpdateRequest? Read() => CibAdmin.QueryOwn(Id) is { } text ? UpdateRequest.Parse(text) : null;

    public bool Swap(UpdateRequest? from, UpdateRequest? to)
    {
        // A newer version may still need it.
        if (from is { IsUnreadable: true })
            throw new ToolFailedException(CibAdmin.Name, null, $"this version did not write the request: {from}");
        return CibStore.Swap(Id, from?.Text, to?.Text);
    }

    public string ReadList(string node) => ReadAttribute(AttributeNames.Update, node);

    public PreparedUpdate? ReadRecord(string node) => Unpack(ReadAttribute(AttributeNames.UpdateRecord, node));

    public void Publish(PreparedUpdate? prepared)
    {
        var record = prepared is not null && Pack(prepared) is { Length: <= UpdateList.LongestText } text ? text : "";
        NodeAttributes.PublishPrivately(AttributeNames.UpdateRecord, record);
        NodeAttributes.PublishPrivately(AttributeNames.Update, prepared is null ? "" : UpdateList.Text(prepared));
    }

    public void Announce(Notice notice, Policy policy) => _ = Notifier.Announce(notice, policy.Notify);

    private static string Pack(PreparedUpdate prepared)
    {
        using var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionLevel.Optimal))
            JsonSerializer.Serialize(gzip, prepared, Records.Default.PreparedUpdate);
        return Convert.ToBase64String(packed.ToArray());
    }

    // Null if it is empty, or from a newer version. The update needs only the list.
    private static PreparedUpdate? Unpack(string text)
    {
        try
        {
            using var packed = new MemoryStream(Convert.FromBase64String(text));
            using var gzip = new GZipStream(packed, CompressionMode.Decompress);
            using var json = new MemoryStream();
            gzip.CopyTo(json);
            return Records.ReadPrepared(json.ToArray());
        }
        catch (Exception e) when (e is FormatException or InvalidDataException or JsonException)
        {
            return null;
        }
    }

    // One node at a time, because the values of all may not fit into one message of attrd.
    private static string ReadAttribute(string name, string node)
    {
        var answer = Tool.TryRun("attrd_updater", ["--query", "--node", node, "--name", name]);
        return NodeAttributes.Parse(answer.Output).GetValueOrDefault(node, "");
    }
}
