namespace PcmkKpatch.Tests.Simulation;

/// <summary>The ports for the trial under load.</summary>
internal sealed partial class SimPorts
{
    IReadOnlyList<NodeHistory> ITrials.ReadHistories() => Call<NodeHistory[]>(
        "Trials.ReadHistories",
        () => [.. world.Cluster.CibOf(node).Configuration.Histories.Values.Select(one => one.Parsed)]);

    IReadOnlyDictionary<string, string> ITrials.ReadMessages() => Call("Trials.ReadMessages", () =>
        (node.Partition?.Members ?? []).Where(member => member.TrialMessage.Length > 0)
            .ToDictionary(member => member.Name, member => member.TrialMessage));

    void ITrials.Send(string message) => Call("Trials.Send", () => node.TrialMessage = node.Partition is null
        ? throw new ToolFailedException("attrd_updater", 102, "no cluster on this node")
        : message);

    TrialNotes? ITrials.ReadNotes() => Call("Trials.ReadNotes", () => node.TrialNotes);

    void ITrials.WriteNotes(TrialNotes notes) => Call("Trials.WriteNotes", () => node.TrialNotes = notes);

    IReadOnlyList<string> ITrials.ReadStarts(IReadOnlyList<ResourceView> instances) => Call<string[]>(
        "Trials.ReadStarts",
        () => node.Partition is null
            ? throw new ToolFailedException("cibadmin", 102, "no cluster on this node")
            : [.. instances.SelectMany(
                one => one.Nodes, (one, on) => $"{one.Id} {on} {world[on].Starts.GetValueOrDefault(one.Id)}")]);

    bool? ITrials.Monitor(ResourceView resource, TimeSpan limit)
    {
        var resources = world.Cluster.Resources;
        var hangs = node.Dead.Contains(resource.Id) && node.Hanging.Contains(resource.Id);
        world.RunProgram(hangs ? limit : resources.TimeToMonitorByHand, mustEnd: null);
        return Words("Trials.Monitor", () => null) is null && resources.CanBeMonitoredByHand && !hangs
            ? node.Running.ContainsKey(resource.Id) && !node.Dead.Contains(resource.Id)
            : null;
    }

    void ITrials.KeepAway(IReadOnlyList<Ban> bans) =>
        Call("Trials.KeepAway", () => world.Cluster.WriteBans(node, bans, isSet: true));

    void ITrials.EndKeepAway() => Call("Trials.EndKeepAway", () => world.Cluster.LiftAllBans(node));
}
