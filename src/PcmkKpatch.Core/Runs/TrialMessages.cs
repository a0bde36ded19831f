namespace PcmkKpatch.Core.Runs;

// Both messages are values of the private attribute kpatch-trial, so they never disturb the DC. An answer repeats the
// id of its question. That proves that it is newer than the question, without any clock.

/// <summary>What the node that waits asks the changed nodes: watch yourself, and say if you are healthy.</summary>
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

    /// <inheritdoc cref="Runs.Trial.Id"/>
    public string Trial { get; init; } = Run;

    /// <summary>They also say whether their primaries have a replica with their data.</summary>
    public bool AsksForReplicas { get; init; }

    /// <summary>Until when the node waits without the token. Null if it has the token.</summary>
    public DateTimeOffset? Until { get; init; }

    public string Text => $"question run={CibText.Escape(Run)} id={CibText.Escape(Id)} node={CibText.List(Nodes)} "
        + $"kernel={CibText.Escape(Subject.Kernel)} patch={CibText.Escape(Subject.Patch ?? "")} "
        + $"last={(IsLast ? "yes" : "no")} failing={CibText.List(FailingBefore)} trial={CibText.Escape(Trial)} "
        + $"replicas={(AsksForReplicas ? "yes" : "no")} until={(Until is { } time ? CibText.Of(time) : "")}";

    /// <summary>Each step of a trial has another question.</summary>
    public static TrialQuestion Of(Run run)
    {
        var trial = run.Trial!;
        var isLast = trial.Step == TrialStep.Carried && run.Policy.Soak > TimeSpan.Zero;
        return new(run.Id, trial.Since.Ticks.ToString(), trial.Nodes, trial.Subject, isLast)
        {
            FailingBefore = run.FailingBefore,
            Trial = trial.Id,
        };
    }

    /// <summary>The question that the holder of the token asks this node; null if there is none.</summary>
    /// <param name="node">This node.</param>
    /// <param name="token">The token.</param>
    /// <param name="messages">The attribute of each node.</param>
    public static TrialQuestion? Find(string node, Token token, IReadOnlyDictionary<string, string> messages) =>
        Parse(messages.GetValueOrDefault(token.Node, "")) is { } question && question.Run == token.Run
        && question.Nodes.Contains(node) ? question : null;

    /// <summary>The nodes that wait without the token, and their questions.</summary>
    /// <param name="messages">The attribute of each node.</param>
    /// <param name="readCluster">A worker that was stopped may have left its question. Its state tells that.</param>
    /// <param name="now">The time.</param>
    public static IEnumerable<(string Node, TrialQuestion Question)> FindBetweenRuns(
        IReadOnlyDictionary<string, string> messages, Func<ClusterView> readCluster, DateTimeOffset now) =>
        from message in messages.OrderBy(message => message.Key, StringComparer.Ordinal)
        let question = Parse(message.Value)
        where question?.Until > now && NodeState.Parse(readCluster().Node(message.Key)?.State ?? "").IsDue != false
        select (message.Key, question);

    /// <summary>Null if the text is no question.</summary>
    public static TrialQuestion? Parse(string message)
    {
        var text = message.Split(' ');
        var words = new CibWords(text);
        if (text[0] != "question" || words.Text("run") is not { } run || words.Text("id") is not { } id
            || words.Text("kernel") is not { } kernel)
            return null;
        return new(run, id, words.List("node"), new(kernel, words.Text("patch")), words.Text("last") == "yes")
        {
            FailingBefore = words.List("failing"),
            Trial = words.Text("trial") ?? run,
            AsksForReplicas = words.Text("replicas") == "yes",
            Until = words.Moment("until"),
        };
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

    /// <summary>A primary there has no replica with its data. Null if the node was not asked, or cannot tell.</summary>
    public bool? IsReplicaBehind { get; init; }

    public string Text => $"answer run={CibText.Escape(Run)} id={CibText.Escape(Id)} boot={CibText.Escape(Boot)} "
        + $"has={(HasSubject ? "yes" : "no")} problem={CibText.Escape(CibText.Clip(Problem ?? "", LongestProblem))}"
        + IsReplicaBehind switch { true => " behind=yes", false => " behind=no", null => "" };

    /// <summary>Null if the text is no answer.</summary>
    public static TrialAnswer? Parse(string message)
    {
        var text = message.Split(' ');
        var words = new CibWords(text);
        return text[0] == "answer" && words.Text("run") is { } run && words.Text("id") is { } id
            ? new(run, id, words.Text("boot") ?? "", words.Text("has") == "yes", words.Text("problem"))
            {
                IsReplicaBehind = words.Text("behind") is { } behind ? behind != "no" : null,
            }
            : null;
    }
}

/// <summary>What a patched node notes while it watches itself. It is gone after a reboot.</summary>
/// <param name="Run">The <see cref="Trial.Id"/>.</param>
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
