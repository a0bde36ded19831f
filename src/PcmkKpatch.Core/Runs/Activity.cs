namespace PcmkKpatch.Core.Runs;

/// <summary>What a node is doing, as a part of its <see cref="NodeReport"/>.</summary>
public closed record Activity
{
    internal string Text => this switch
    {
        Idle => "doing=idle",
        Waiting(var issue) => $"doing=waiting issue={CibText.Escape(issue)}",
        NeedsYou(var issue) => $"doing=needs-you issue={CibText.Escape(issue)}",
        Running(var phase, var wait, var issue) => $"doing=running phase={phase.Word()}"
            + (wait is null ? "" : $" wait={CibText.OfSeconds(wait.Length)} until={CibText.Of(wait.End)}")
            + (issue is null ? "" : $" issue={CibText.Escape(issue)}"),
    };

    // What only a later version knows counts as a wait for an unknown reason.
    internal static Activity Parse(CibWords words) => words.Text("doing") switch
    {
        "idle" => new Idle(),
        "needs-you" => new NeedsYou(words.Text("issue") ?? ""),
        "running" when EnumText.Parse<Phase>(words.Text("phase") ?? "") is { } phase => new Running(
            phase,
            words.Seconds("wait") is { Ticks: > 0 } wait && words.Moment("until") is { } end ? new(wait, end) : null,
            words.Text("issue")),
        _ => new Waiting(words.Text("issue") ?? ""),
    };

    /// <summary>It has no run, and knows of nothing that prevents one.</summary>
    public sealed record Idle : Activity;

    /// <summary>No run can begin yet.</summary>
    /// <param name="Issue">The id of what prevents the smallest work that is due. Empty if a tool fails.</param>
    public sealed record Waiting(string Issue) : Activity;

    /// <summary>No run begins before you act.</summary>
    /// <param name="Issue">As in <see cref="Waiting"/>.</param>
    public sealed record NeedsYou(string Issue) : Activity;

    /// <summary>Its run has the token.</summary>
    /// <param name="Phase">The last phase that lasted long enough to be seen.</param>
    /// <param name="Countdown">The wait in which the run is, or null.</param>
    /// <param name="Issue">The id of the issue because of which it needs you, or null.</param>
    public sealed record Running(Phase Phase, Countdown? Countdown = null, string? Issue = null) : Activity;
}
