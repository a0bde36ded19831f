namespace PcmkKpatch.Tests.Simulation;

/// <summary>The ports through which the worker's process and the agent tell the other nodes about this one.</summary>
internal sealed partial class SimPorts : IPublisher, IQuarantineRecords
{
    bool IPublisher.HasJoined() =>
        Call("Publisher.HasJoined", () => SimCluster.HasJoined(node) || node.PublishesBeforeJoin);

    // Right after a partition has healed, this cluster has not noted yet that the node must join again. A real node has
    // no DC then, or one that is busy with that join.
    bool IPublisher.IsIdle() => Call(
        "Publisher.IsIdle", () => node is { Joined: true, Partition: { } there } && world.Cluster.IsDcIdle(there));

    NodeState IPublisher.ReadState() => Call("Publisher.ReadState", () => NodeState.Parse(node.StateAttribute ?? ""));

    void IPublisher.Publish(NodeState state, Func<bool> onlyIf)
    {
        var text = state.ToAttribute();
        if (node.StateAttribute != text && onlyIf())
            Call("Publisher.Publish", () => world.Cluster.PublishState(node, text));
    }

    bool IPublisher.PublishAll(KernelView kernel, string? rehearsed, NodeState state, Func<bool> onlyIf)
    {
        var (patches, now, before) = (kernel.InForce, world.MomentOn(node).Wall, node.Disk.FirstSeen);
        node.Disk.FirstSeen = before.With(FirstSeen.Kernel, kernel.Release, now).With(FirstSeen.Patch, patches, now);
        if (node.Disk.FirstSeen != before)
            node.Runtime.SelfCheckedAt = null;
        rehearsed ??= node.RehearsedAttribute;
        var values = (state.ToAttribute(), rehearsed is { Length: > 0 } ? rehearsed : null);
        if (node.Published == values && node.PatchAttribute == patches
            && node.SinceAttribute == node.Disk.FirstSeen.Text)
            return true;
        if (!onlyIf())
            return false;
        Call("Publisher.PublishAll", () => world.Cluster.PublishAll(node, values, patches));
        return true;
    }

    void IPublisher.PublishProgress(string text, bool inBackground) =>
        Call("Publisher.PublishProgress", () => node.Progress = text);

    void IPublisher.PublishHistory()
    {
        if (node.Disk.History.Count > 0)
            Call("Publisher.PublishHistory", () => world.Cluster.PublishHistory(node));
    }

    void IPublisher.Forget() =>
        (node.Published, node.PatchesBeforeRestart, node.Runtime.SentReport) = (null, null, null);

    void IPublisher.NoteRestart()
    {
        ((IPublisher)this).Forget();
        node.Runtime.SelfCheckedAt = null;
    }

    // A story may quarantine a build without a crash.
    IReadOnlyList<PatchProbation> IQuarantineRecords.ReadOwn() => node.Disk.Quarantined.ConvertAll(build =>
        node.Disk.Crashes.GetValueOrDefault(build) ?? new PatchProbation("earlier", build, build));

    PatchProbation? IQuarantineRecords.ReadProbation() => node.Disk.Probation;

    string? IQuarantineRecords.ReadStored(Quarantine crash) =>
        node.CibSeenOnDisk?.Configuration.Quarantines.GetValueOrDefault(SimCluster.KeyOf(crash));

    void IQuarantineRecords.Publish(Quarantine crash) =>
        Call("Quarantines.Publish", () => world.Cluster.Publish(node, crash));

    void IQuarantineRecords.Clear(Quarantine crash) =>
        Call("Quarantines.Clear", () => world.Cluster.Clear(node, crash));
}
