namespace PcmkKpatch.Pacemaker;

/// <summary>The request for an update in the CIB, and the list of each node in a private attribute.</summary>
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

    // One node at a time, because the lists of all may not fit into one message of attrd.
    public string ReadList(string node)
    {
        var answer = Tool.TryRun("attrd_updater", ["--query", "--node", node, "--name", AttributeNames.Update]);
        return NodeAttributes.Parse(answer.Output).GetValueOrDefault(node, "");
    }

    public void PublishList(string text) => NodeAttributes.PublishPrivately(AttributeNames.Update, text);
}
