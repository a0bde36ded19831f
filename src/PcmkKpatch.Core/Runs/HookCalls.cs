namespace PcmkKpatch.Core.Runs;

/// <summary>
/// The hook of a run. It is journalled before the first call, so the last one goes to the same program, whatever
/// happens in between.
/// </summary>
/// <param name="Program">Its path.</param>
public sealed record HookCalls(string Program)
{
    /// <summary>After that many boots during calls, no more is made: the hook may be the cause.</summary>
    public const int MostBoots = 2;

    /// <summary>How often the node has booted during a call.</summary>
    public int Boots { get; init; }

    /// <summary>A call has failed.</summary>
    public bool HasFailed { get; init; }

    /// <summary>The last call has ended.</summary>
    public bool IsOver { get; init; }
}

/// <summary>One call of the hook.</summary>
/// <param name="Program">Its path.</param>
/// <param name="Argument">The name of the phase.</param>
/// <param name="Variables">They describe the run.</param>
public sealed record HookCall(string Program, string Argument, IReadOnlyDictionary<string, string> Variables)
{
    public static HookCall Of(Run run, Phase phase) => new(
        run.Hook!.Program,
        phase.Word(),
        new Dictionary<string, string>
        {
            ["PCMK_KPATCH_NODE"] = run.Node,
            ["PCMK_KPATCH_RUN"] = run.Id,
            ["PCMK_KPATCH_TASK"] = run is { Rehearsal: null, IsHandover: false } ? run.Work.Word : "rehearsal",
            ["PCMK_KPATCH_PATCH"] = run.IsHandover ? "" : run.Work.Patch?.Name ?? "",
            ["PCMK_KPATCH_VERDICT"] = run.Verdict.Word(),
        });

    public override string ToString() => $"{Program} {Argument}";
}

/// <summary>How a call has ended.</summary>
/// <param name="Failure">Why it has failed. Null if it has succeeded, or had to end.</param>
public sealed record HookAnswer(string? Failure);
