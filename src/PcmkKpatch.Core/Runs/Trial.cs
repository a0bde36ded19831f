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
    public static TrialSubject? Of(KernelChange? newKernel, PatchModule? patch)
    {
        if (newKernel is not null)
            return new(newKernel.To, newKernel.Patch?.Name) { Update = newKernel.Update?.Id };
        return patch is null ? null : new(patch.Release, patch.Name);
    }

    /// <summary>A trial of this has also tried the other.</summary>
    public bool Covers(TrialSubject other) => Kernel == other.Kernel
        && (other.Patch is null || Patch == other.Patch) && (other.Update is null || Update == other.Update);

    public bool IsIn(KernelView kernel) =>
        kernel.Release == Kernel && (Patch is null || kernel.Patch(Patch) is { InForce: true });

    public bool IsPublishedBy(NodeView node) => node[AttributeNames.Kernel] == Kernel
        && (Patch is null || node[AttributeNames.Patch].Split(' ').Contains(Patch));

    public override string ToString() => Update is null ? Patch ?? $"kernel {Kernel}" : "the update";
}

/// <summary>How far a trial is.</summary>
public enum TrialStep
{
    /// <summary>The patched node was asked to watch itself, and has not answered yet.</summary>
    Asked,

    /// <summary>It watches itself, so services may move there.</summary>
    Watched,

    /// <summary>It carries services.</summary>
    Carrying,

    /// <summary>It has carried them for soak, and was asked whether it is still healthy.</summary>
    Carried,

    /// <summary>It has answered that it is.</summary>
    Passed,
}

/// <summary>
/// The trial under load (law 12), as the run that waits for it journals it. That run does not change its own kernel
/// before the patched node has carried services for soak, and has answered afterwards.
/// </summary>
/// <param name="Node">The patched node.</param>
/// <param name="Subject">What it has, and the waiting node lacks.</param>
/// <param name="Services">
/// What it carries. Before that: what it is expected to. Empty if it has nothing to carry, and only has to make up for
/// a soak that its own run did not finish.
/// </param>
/// <param name="IsDrained">The other node waits drained, because the services come from there.</param>
public sealed record Trial(string Node, TrialSubject Subject, IReadOnlyList<string> Services, bool IsDrained)
{
    public TrialStep Step { get; init; }

    /// <summary>When this step began, since the boot of the waiting node.</summary>
    public TimeSpan Since { get; init; }

    /// <summary>The boot id of the patched node. Empty before it has answered, or if it cannot.</summary>
    public string Boot { get; init; } = "";

    /// <summary>How many failures of the services the cluster has counted.</summary>
    public int FailCount { get; init; }

    /// <summary>The patched node has carried services, and has survived that.</summary>
    [JsonIgnore]
    public bool IsTried => Step == TrialStep.Passed && Services.Count > 0;

    /// <summary>The trial in the words of a published run; null if there are none.</summary>
    internal static Trial? Parse(CibWords words)
    {
        var subject = words.List("trial");
        if (subject is not [var node, var kernel, ..] || words.List("carried") is not { Count: > 0 } services)
            return null;
        var tried = new TrialSubject(kernel, subject.ElementAtOrDefault(2)) { Update = words.Text("tried") };
        return new(node, tried, services, IsDrained: false) { Step = TrialStep.Passed };
    }

    internal string Text(int mostServices) =>
        $"trial={CibText.List([Node, Subject.Kernel, Subject.Patch ?? ""])} "
        + $"carried={CibText.List(Services.Take(mostServices))}"
        + (Subject.Update is { } update ? $" tried={CibText.Escape(update)}" : "");
}
