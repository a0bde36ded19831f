using System.Text;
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

    public string ReadList(string node) => PackedAttribute.Read(AttributeNames.Update, node);

    // Null if it is empty, or from a newer version. The update needs only the list.
    public PreparedUpdate? ReadRecord(string node)
    {
        var json = PackedAttribute.Unpack(PackedAttribute.Read(AttributeNames.UpdateRecord, node));
        try
        {
            return Records.ReadPrepared(Encoding.UTF8.GetBytes(json ?? ""));
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public void Publish(PreparedUpdate? prepared)
    {
        var record = prepared is null
            ? ""
            : PackedAttribute.Pack(JsonSerializer.Serialize(prepared, Records.Default.PreparedUpdate));
        NodeAttributes.PublishPrivately(AttributeNames.UpdateRecord, record);
        NodeAttributes.PublishPrivately(AttributeNames.Update, prepared is null ? "" : UpdateList.Text(prepared));
    }

    public void Announce(Notice notice, Policy policy) => _ = Notifier.Announce(notice, policy.Notify);
}
