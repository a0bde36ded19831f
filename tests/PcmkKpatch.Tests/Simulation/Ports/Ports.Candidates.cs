namespace PcmkKpatch.Tests.Simulation;

/// <summary>What a node has for the parameters min_age and approved.</summary>
internal sealed class SimCandidates
{
    /// <summary>The content of the file of the parameter approved. Null if it is missing.</summary>
    public string? File { get; set; }

    public List<Candidate> Kept { get; } = [];

    /// <summary>The private attribute, and the boot in which it was written.</summary>
    public (string Text, int Boot) Digests { get; set; } = ("", 0);

    /// <summary>The property in the CIB, as this node sees it.</summary>
    public string? Expedited { get; set; }

    /// <inheritdoc cref="Expedited"/>
    public UrgentPatch? Urgent { get; set; }
}

internal sealed partial class SimPorts : ICandidates
{
    DateTimeOffset ICandidates.Now => world.MomentOn(node).Wall;

    private List<Candidate> Kept => node.Candidates.Kept;

    Fact<Approval> ICandidates.ReadApproved(string path) =>
        Words("Candidates.ReadApproved", () => node.Candidates.File is null ? "no such file" : null) is { } why
            ? Fact.Unknown<Approval>(why)
            : ApprovalReader.Read(node.Candidates.File!);

    IReadOnlyList<Candidate> ICandidates.ReadKept() => Call<Candidate[]>("Candidates.ReadKept", () => [.. Kept]);

    void ICandidates.Keep(PatchModule patch) => Call("Candidates.Keep", () =>
        Kept.Add(new(patch.BuildId, world.MomentOn(node).Wall) { Patch = patch with { Path = $"/kept{patch.Path}" } }));

    void ICandidates.Keep(Approval approval) => Call("Candidates.Keep", () =>
        Kept.Add(new(approval.Digest, world.MomentOn(node).Wall) { Approval = approval }));

    void ICandidates.Mark(string id, CandidateMark mark) => Call("Candidates.Mark", () =>
    {
        var index = Kept.FindIndex(kept => kept.Id == id);
        Kept[index] = index >= 0
            ? Kept[index] with { Marks = [.. Kept[index].Marks, mark] }
            : throw new ToolFailedException(id, null, "no such folder");
    });

    void ICandidates.Forget(string id) => Call("Candidates.Forget", () => Kept.RemoveAll(kept => kept.Id == id));

    string? ICandidates.ReadExpedited() => Call("Candidates.ReadExpedited", () => node.Candidates.Expedited);

    UrgentPatch? ICandidates.ReadUrgent() => Call("Candidates.ReadUrgent", () => node.Candidates.Urgent);

    IReadOnlyDictionary<string, string> ICandidates.ReadDigests() => Call("Candidates.ReadDigests", () =>
        (node.Partition?.Members ?? []).Where(member => member.Candidates.Digests.Boot == member.BootCount)
            .ToDictionary(member => member.Name, member => member.Candidates.Digests.Text));

    void ICandidates.PublishDigests(string text) =>
        Call("Candidates.PublishDigests", () => node.Candidates.Digests = (text, node.BootCount));

    PatchModule? ICandidates.FindInstalled(string build, string release) =>
        ((IPatchCopies)this).FindInstalled(build, release);
}
