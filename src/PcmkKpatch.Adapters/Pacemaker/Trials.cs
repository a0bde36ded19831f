using System.Text.Json;

namespace PcmkKpatch.Pacemaker;

/// <summary>The trial under load: its messages in a private attribute, and this node's notes in a file.</summary>
internal sealed class Trials : ITrials
{
    public IReadOnlyList<NodeHistory> ReadHistories() =>
        [.. CibAdmin.QueryOurs().Histories.Select(NodeHistory.Parse).OfType<NodeHistory>()];

    public IReadOnlyDictionary<string, string> ReadMessages() => NodeAttributes.Read(AttributeNames.Trial);

    public void Send(string message) => NodeAttributes.PublishPrivately(AttributeNames.Trial, message);

    public TrialNotes? ReadNotes()
    {
        try
        {
            return Files.ReadIfThere(Paths.Trial, Files.ReadBytes) is { } json
                ? JsonSerializer.Deserialize(json, Records.Default.TrialNotes)
                : null;
        }
        catch (JsonException)
        {
            // Another version wrote it. The node then compares its health with the end of its own run again.
            return null;
        }
    }

    public void WriteNotes(TrialNotes notes) =>
        Files.Write(Paths.Trial, JsonSerializer.Serialize(notes, Records.Default.TrialNotes));

    public IReadOnlyList<string> ReadStarts(IReadOnlyList<ResourceView> instances) =>
        OperationHistory.ReadStarts(CibAdmin.Query().OpenText(), instances);

    public bool? Monitor(ResourceView resource, TimeSpan limit) =>
        Fact.Try(() => MonitorByHand.Run(resource, limit)).IsKnown(out var runs, out _) ? runs : null;

    public void KeepAway(IReadOnlyList<Ban> bans) => Bans.Set(bans);

    public void EndKeepAway() => Bans.Lift(Bans.Read());
}
