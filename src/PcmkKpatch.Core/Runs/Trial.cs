using System.Text.Json.Serialization;

namespace PcmkKpatch.Core.Runs;

/// <summary>What is tried under load: a live patch, a new kernel, or the packages of an update.</summary>
/// <param name="Kernel">The release of the kernel.</param>
/// <param name="Patch">The name of the patch; null if only the kernel is tried.</param>
public sealed record TrialSubject(string Kernel, string? Patch)
{
    /// <summary>The id of the update; null if no packages are tried.</summary>
    public string? Update { get; init; }

    /// <summary>What the run puts on its node; null if it has not chosen anything.</summary>
    public static TrialSubject? Of(Work work) => (work.Kernel ?? work.Patch?.Release) is { } kernel
        ? new(kernel, work.Patch?.Name) { Update = work.Update?.Id }
        : null;

    /// <summary>A trial of this has also tried the other.</summary>
    public bool Covers(TrialSubject other) => Kernel == other.Kernel
        && (other.Patch is null || Patch == other.Patch) && (other.Update is null || Update == other.Update);

    public bool IsIn(KernelView kernel) =>
        kernel.Release == Kernel && (Patch is null || kernel.Patch(Patch) is { InForce: true });

    public override string ToString() => Update is null ? Patch ?? $"kernel {Kernel}" : "the update";
}

/// <summary>How far a trial is.</summary>
public enum TrialStep
{
    /// <summary>The changed nodes were asked to watch themselves, and have not all answered yet.</summary>
    Asked,

    /// <summary>They watch themselves, so services may move there.</summary>
    Watched,

    /// <summary>They carry services.</summary>
    Carrying,

    /// <summary>They have carried them for long enough, and were asked whether they are still healthy.</summary>
    Carried,

    /// <summary>They have answered that they are.</summary>
    Passed,
}

/// <summary>A changed node in a trial.</summary>
/// <param name="Node">Its name.</param>
/// <param name="CanAnswer">A worker will run there. If not, the node only has to stay a member.</param>
/// <param name="Boot">Its boot id. Empty before it has answered.</param>
public sealed record Carrier(string Node, bool CanAnswer, string Boot = "");

/// <summary>
/// The trial under load (law 12), as the run that waits for it journals it. That run does not change its own node
/// before the changed nodes have carried their services for long enough, and have answered afterwards.
/// </summary>
/// <param name="Carriers">The changed nodes.</param>
/// <param name="Subject">What they have, and the waiting node lacks.</param>
/// <param name="Services">
/// What they carry, as in <see cref="ServiceLoad.List"/>. It may be empty if one of them only has to make up for a soak
/// that its own run did not finish.
/// </param>
/// <param name="IsDrained">The other node waits drained, because its drain moves services.</param>
public sealed record Trial(
    IReadOnlyList<Carrier> Carriers, TrialSubject Subject, IReadOnlyList<string> Services, bool IsDrained)
{
    /// <summary>The id of the run that has begun it. A later run of that node may continue it.</summary>
    public string Id { get; init; } = "";

    public TrialStep Step { get; init; }

    /// <summary>When this step began, since the boot of the waiting node.</summary>
    public TimeSpan Since { get; init; }

    /// <summary>Since when all services are carried, by the same clock.</summary>
    public TimeSpan CarriedSince { get; init; }

    /// <summary>The starts of the services when they began to be carried. A later one was a restart.</summary>
    public IReadOnlyList<string> Starts { get; init; } = [];

    /// <summary>How long the cluster may need after the soak to find that one of them is dead or hangs.</summary>
    public TimeSpan MonitorTime { get; init; }

    [JsonIgnore]
    public IReadOnlyList<string> Nodes => [.. Carriers.Select(carrier => carrier.Node)];

    /// <summary>The services are carried or were, and the node waits for that in service.</summary>
    [JsonIgnore]
    public bool IsInService => !IsDrained && Step >= TrialStep.Carrying;

    /// <summary>The changed nodes have carried services, and have survived that.</summary>
    [JsonIgnore]
    public bool IsTried => Step == TrialStep.Passed && Services.Count > 0;

    public string Describe()
    {
        var what = Services.Count > 0 ? $"carried {string.Join(", ", ServiceLoad.Names(Services))}" : "run";
        return $"{string.Join(", ", Nodes)} {(Carriers.Count == 1 ? "has" : "have")} {what} with {Subject}";
    }
}

/// <summary>A trial that has passed, as the run that waited for it publishes it.</summary>
/// <param name="Nodes">The changed nodes.</param>
/// <param name="Subject">What they had.</param>
/// <param name="Services">What they have carried. The list may be cut.</param>
/// <param name="Load">The <see cref="ServiceLoad.Digest"/> of all of that. Empty if 0.2.0 has published it.</param>
public sealed record PassedTrial(
    IReadOnlyList<string> Nodes, TrialSubject Subject, IReadOnlyList<string> Services, string Load)
{
    /// <summary>Null if it has not passed, or if there was nothing to carry.</summary>
    public static PassedTrial? Of(Trial? trial) => trial is { IsTried: true }
        ? new(trial.Nodes, trial.Subject, ServiceLoad.Names(trial.Services), ServiceLoad.Digest(trial.Services))
        : null;

    /// <summary>The trial in the words of a published run; null if there are none.</summary>
    internal static PassedTrial? Parse(CibWords words)
    {
        var subject = words.List("trial");
        if (subject is not [var node, var kernel, ..] || words.List("carried") is not { Count: > 0 } services)
            return null;
        var tried = new TrialSubject(kernel, subject.ElementAtOrDefault(2)) { Update = words.Text("tried") };
        return new([node, .. words.List("also")], tried, services, words.Text("load") ?? "");
    }

    internal string Text(int mostNames) =>
        $"trial={CibText.List([Nodes[0], Subject.Kernel, Subject.Patch ?? ""])} "
        + $"carried={CibText.List(Services.Take(mostNames))}"
        + (Subject.Update is { } update ? $" tried={CibText.Escape(update)}" : "")
        + $" also={CibText.List(Nodes.Skip(1).Take(mostNames))} load={CibText.Escape(Load)}";
}
