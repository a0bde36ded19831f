namespace PcmkKpatch.Core.Runs;

// Both messages are values of the private attribute kpatch-trial, so they never disturb the DC. An answer repeats the
// id of its question. That proves that it is newer than the question, without any clock.

/// <summary>What the node with the token asks the changed nodes: watch yourself, and say if you are healthy.</summary>
/// <param name="Run">The run that asks.</param>
/// <param name="Id">Differs for each question of that run.</param>
/// <param name="Nodes">The changed nodes.</param>
/// <param name="Subject">What they are expected to have.</param>
/// <param name="IsLast">The soak is over, so they also make sure that their services still run.</param>
public sealed record TrialQuestion(
    string Run, string Id, IReadOnlyList<string> Nodes, TrialSubject Subject, bool IsLast)
{
    /// <inheritdoc cref="Runs.Run.FailingBefore"/>
    public IReadOnlyList<string> FailingBefore { get; init; } = [];

    public string Text => $"question run={CibText.Escape(Run)} id={CibText.Escape(Id)} node={CibText.List(Nodes)} "
        + $"kernel={CibText.Escape(Subject.Kernel)} patch={CibText.Escape(Subject.Patch ?? "")} "
        + $"last={(IsLast ? "yes" : "no")} failing={CibText.List(FailingBefore)}";

    /// <summary>The question that the holder of the token asks this node; null if there is none.</summary>
    /// <param name="node">This node.</param>
    /// <param name="token">The token.</param>
    /// <param name="messages">The attribute of each node.</param>
    public static TrialQuestion? Find(string node, Token token, IReadOnlyDictionary<string, string> messages)
    {
        var text = messages.GetValueOrDefault(token.Node, "").Split(' ');
        var words = new CibWords(text);
        return text[0] == "question" && words.Text("run") == token.Run && words.List("node").Contains(node)
            && words.Text("id") is { } id && words.Text("kernel") is { } kernel
            ? new(token.Run, id, words.List("node"), new(kernel, words.Text("patch")), words.Text("last") == "yes")
            {
                FailingBefore = words.List("failing"),
            }
            : null;
    }
}

/// <summary>What the patched node answers.</summary>
/// <param name="Run">The run that has asked.</param>
/// <param name="Id">The id of its last question.</param>
/// <param name="Boot">The boot id of the patched node.</param>
/// <param name="HasSubject">It runs that kernel, and has that patch in force.</param>
/// <param name="Problem">Why it is unhealthy; null if it is healthy.</param>
public sealed record TrialAnswer(string Run, string Id, string Boot, bool HasSubject, string? Problem)
{
    private const int LongestProblem = 200;

    public string Text => $"answer run={CibText.Escape(Run)} id={CibText.Escape(Id)} boot={CibText.Escape(Boot)} "
        + $"has={(HasSubject ? "yes" : "no")} problem={CibText.Escape(CibText.Clip(Problem ?? "", LongestProblem))}";

    /// <summary>Null if the text is no answer.</summary>
    public static TrialAnswer? Parse(string message)
    {
        var text = message.Split(' ');
        var words = new CibWords(text);
        return text[0] == "answer" && words.Text("run") is { } run && words.Text("id") is { } id
            ? new(run, id, words.Text("boot") ?? "", words.Text("has") == "yes", words.Text("problem"))
            : null;
    }
}

/// <summary>What a patched node notes while it watches itself. It is gone after a reboot.</summary>
/// <param name="Run">The run that waits.</param>
/// <param name="Subject">What is tried.</param>
/// <param name="Baseline">What the node's health is compared with.</param>
/// <param name="Problem">What it has found; null if it is healthy.</param>
public sealed record TrialNotes(string Run, TrialSubject Subject, HealthBaseline Baseline, string? Problem)
{
    /// <summary>The last question for which the node has checked its services; null if there was none.</summary>
    public string? Checked { get; init; }

    /// <summary>It does not answer before this time since its boot, because a monitor is still to come.</summary>
    public TimeSpan NotBefore { get; init; }
}
