using System.Text.Json.Serialization;

namespace PcmkKpatch.Commands;

/// <summary>The output of "pcmk-kpatch rehearse --json". Names are stable; new ones can be added.</summary>
internal sealed record RehearsalReport
{
    public const string Good = "rehearsed";
    public const string Failed = "failed";
    public const string Cancelled = "cancelled";
    public const string IsRefused = "refused";

    /// <summary>rehearsed, failed, cancelled or refused.</summary>
    public required string Outcome { get; init; }

    public required string Summary { get; init; }

    /// <summary>What to do next, or null.</summary>
    public string? WhatToDo { get; init; }

    /// <summary>Null if the rehearsal was refused.</summary>
    public string? Id { get; init; }

    public IReadOnlyList<Issue> Refused { get; init; } = [];

    public IReadOnlyList<RehearsedNode> Nodes { get; init; } = [];

    public void Print()
    {
        Print("Rehearse", Summary);
        if (WhatToDo is not null)
            Print("To do", WhatToDo);
        foreach (var (head, text) in Refused.SelectMany(refusal => refusal.Lines("Refused")))
            Print(head, text);

        foreach (var node in Nodes)
        {
            Terminal.Print("");
            PrintNode(node);
        }
    }

    private static void PrintNode(RehearsedNode node)
    {
        Print($"{node.Name}:", node.Ended);
        if (node.Moved.Count > 0)
            Print("  Moved", string.Join(", ", node.Moved.Select(move => $"{move.Resource} to {move.Node}")));
        if (node.Stopped.Count > 0)
            Print("  Stopped", $"{string.Join(", ", node.Stopped)}: ran nowhere while the node was drained");
        if (node.Back.Count > 0)
            Print("  Back", string.Join(", ", node.Back));
        foreach (var warning in node.Warnings)
            Print("  Warning", warning);
    }

    private static void Print(string head, string value) => Terminal.Print($"{head,-8} {value}");
}

/// <summary>One node in a rehearsal.</summary>
/// <param name="Verdict">
/// How it ended there; null if the node did not take part. Then the rest is null or empty.
/// </param>
/// <param name="DrainSeconds">How long the drain took.</param>
/// <param name="ReturnSeconds">
/// How long it took from the end of the standby until every resource was active again.
/// </param>
/// <param name="Moved">The resources that the drain moved, and where to.</param>
/// <param name="Stopped">The resources that ran nowhere while the node was drained.</param>
/// <param name="Back">Those of both that were active on the node again at the end.</param>
/// <param name="Warnings">What a real run would warn of, or be refused for.</param>
internal sealed record RehearsedNode(
    string Name,
    string? Verdict,
    string? Why,
    double? DrainSeconds,
    double? ReturnSeconds,
    IReadOnlyList<ResourcePlacement> Moved,
    IReadOnlyList<string> Stopped,
    IReadOnlyList<string> Back,
    IReadOnlyList<string> Warnings)
{
    public static RehearsedNode Of(string name, RehearsalOutcome? outcome) => new(
        Name: name,
        Verdict: outcome?.Verdict,
        Why: outcome?.Reason,
        DrainSeconds: outcome?.Drain.DrainTime?.TotalSeconds,
        ReturnSeconds: outcome?.Drain.ReturnTime?.TotalSeconds,
        Moved: outcome?.Drain.Moved ?? [],
        Stopped: outcome?.Drain.Stopped ?? [],
        Back: outcome?.Drain.Returned ?? [],
        Warnings: outcome?.Warnings ?? []);

    [JsonIgnore]
    public string Ended
    {
        get
        {
            if (Verdict is null)
                return "did not take part";
            string?[] parts = [Verdict, Time("drained in", DrainSeconds), Time("back in service after", ReturnSeconds)];
            return $"{string.Join(", ", parts.OfType<string>())}: {Why}";
        }
    }

    private static string? Time(string what, double? seconds) =>
        seconds is { } time ? $"{what} {time:0.0} s" : null;
}
