namespace PcmkKpatch.Core.Runs;

/// <summary>What makes a run a rehearsal, and what it notes for the administrator who requested it.</summary>
public sealed record RehearsalNotes
{
    private const int MostKept = 8;

    /// <summary>The id of the <see cref="RehearsalRequest"/>.</summary>
    public required string Id { get; init; }

    /// <summary>The patches in the kernel at the start. The rehearsal must not change them.</summary>
    public IReadOnlyList<string> PatchBaseline { get; init; } = [];

    /// <summary>
    /// What a real run would report, or would be refused for. Problems of the patch do not refuse a rehearsal.
    /// </summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>
    /// True if the node has taken part in a rehearsal with this run, whatever the verdict. False if the run never had
    /// the token, or only released it because the agent was stopped.
    /// </summary>
    public static bool IsCompleted(Run ended) =>
        ended is { Rehearsal: not null, TokenTaken: not null, Verdict: not Verdict.AgentStopped };

    /// <summary>True if the node must still take part in the requested rehearsal.</summary>
    public static bool IsWanted(
        RehearsalRequest request, string node, IEnumerable<Run> rehearsed, DateTimeOffset now) =>
        request.Includes(node) && !request.IsExpired(now) && !rehearsed.Any(run => run.Rehearsal?.Id == request.Id);

    /// <summary>
    /// The rehearsals that the node remembers, the last one first. It remembers several, so that it recognizes an old
    /// request that comes back with an old CIB.
    /// </summary>
    public static IReadOnlyList<Run> Keep(IEnumerable<Run> before, Run ended)
    {
        var last = ended.WithoutBaseline() with { Evidence = [] };
        return [.. before.Where(run => run.Id != ended.Id).Prepend(last).Take(MostKept)];
    }
}

/// <summary>
/// How a rehearsal ended on a node, as the node publishes it: "ID VERDICT", then words key=value. Long lists are cut:
/// the node's own record has everything.
/// </summary>
public sealed record RehearsalOutcome
{
    private const int LongestSentence = 160;
    private const int MostResources = 20;
    private const int MostWarnings = 4;

    /// <summary>The id of the rehearsal.</summary>
    public required string Id { get; init; }

    /// <summary>The verdict's word.</summary>
    public required string Verdict { get; init; }

    public string Reason { get; init; } = "";

    /// <summary>See <see cref="Run.DrainRecord"/>.</summary>
    public DrainRecord Drain { get; init; } = new();

    /// <summary>See <see cref="RehearsalNotes.Warnings"/>.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    public bool IsGood => Verdict == Protocol.Verdict.Rehearsed.Word();

    /// <summary>
    /// What a node publishes about its rehearsals: the result of the requested one, because other nodes wait for it,
    /// otherwise that of the last one. Empty if there is none.
    /// </summary>
    /// <param name="rehearsed">The node's rehearsals, the last one first.</param>
    /// <param name="request">The current request, or null.</param>
    public static string TextToPublish(IReadOnlyList<Run> rehearsed, RehearsalRequest? request)
    {
        if (rehearsed is not [var last, ..])
            return "";
        var requested = rehearsed.FirstOrDefault(run => run.Rehearsal?.Id == request?.Id);
        return Of(requested ?? last)?.ToString() ?? "";
    }

    /// <summary>The outcome of a rehearsal; null for a real run.</summary>
    public static RehearsalOutcome? Of(Run ended) => ended.Rehearsal is not { } notes ? null : new()
    {
        Id = notes.Id,
        Verdict = ended.Verdict.Word(),
        Reason = ended.Reason,
        Drain = ended.DrainRecord ?? new(),
        Warnings = notes.Warnings,
    };

    /// <summary>The nodes that have not taken part yet. Nodes that the cluster no longer knows do not count.</summary>
    public static IReadOnlyList<string> FindOpen(RehearsalRequest request, ClusterView view) =>
        [.. request.Nodes.Where(name => view.Node(name) is { } node && On(node)?.Id != request.Id)];

    /// <summary>The outcome that the node publishes; null if it publishes none.</summary>
    public static RehearsalOutcome? On(NodeView node) => Parse(node[AttributeNames.Rehearsal]);

    /// <summary>Reads what a node published; null if it is no outcome.</summary>
    public static RehearsalOutcome? Parse(string text)
    {
        if (text.Split(' ') is not [{ Length: > 0 } id, { Length: > 0 } verdict, .. var rest])
            return null;
        var words = new CibWords(rest);
        return new()
        {
            Id = Uri.UnescapeDataString(id),
            Verdict = Uri.UnescapeDataString(verdict),
            Reason = words.Text("why") ?? "",
            Drain = DrainRecord.Parse(words),
            Warnings = words.List("warnings"),
        };
    }

    /// <summary>The text that the node publishes.</summary>
    public override string ToString()
    {
        static string Seconds(TimeSpan? time) => time is { } known ? CibText.OfSeconds(known) : "";
        var moved = Drain.Moved.Take(MostResources).Select(move => (move.Resource, move.Node));
        var stopped = Drain.Stopped.Take(MostResources);
        var back = Drain.Returned.Take(MostResources);
        var warnings = Warnings.Take(MostWarnings).Select(warning => CibText.Clip(warning, LongestSentence));
        return $"{CibText.Escape(Id)} {CibText.Escape(Verdict)}"
            + $" drain={Seconds(Drain.DrainTime)} return={Seconds(Drain.ReturnTime)} moved={CibText.Pairs(moved)}"
            + $" stopped={CibText.List(stopped)} back={CibText.List(back)}"
            + $" why={CibText.Escape(CibText.Clip(Reason, LongestSentence))} warnings={CibText.List(warnings)}";
    }
}

/// <summary>Whether a rehearsal still runs, or how it ended for the whole cluster.</summary>
public enum RehearsalEnd
{
    Running,

    /// <summary>Every requested node that still exists took part.</summary>
    Done,

    /// <summary>A run failed. No other node starts until an administrator resumes the rollout.</summary>
    Halted,

    /// <summary>The request was withdrawn, and no node takes part any more.</summary>
    Cancelled,

    /// <summary>The request is too old for another node to start, and no node takes part any more.</summary>
    Expired,
}

/// <summary>
/// Follows a rehearsal on all nodes. It remembers each published outcome, because the node may be down or in standby
/// later.
/// </summary>
/// <param name="request">The request to follow.</param>
public sealed class RehearsalProgress(RehearsalRequest request)
{
    private readonly Dictionary<string, RehearsalOutcome> _outcomes = [];

    public RehearsalOutcome? OutcomeOn(string node) => _outcomes.GetValueOrDefault(node);

    /// <summary>Updates the progress from the current state of the cluster.</summary>
    /// <param name="current">The current request, or null.</param>
    /// <param name="token">The token, or null.</param>
    /// <param name="view">The cluster.</param>
    /// <param name="now">The system clock.</param>
    public RehearsalEnd Update(RehearsalRequest? current, Token? token, ClusterView view, DateTimeOffset now)
    {
        foreach (var node in request.Nodes.Select(view.Node).OfType<NodeView>())
        {
            if (RehearsalOutcome.On(node) is { } outcome && outcome.Id == request.Id)
                _outcomes[node.Name] = outcome;
        }

        if (request.Nodes.All(node => _outcomes.ContainsKey(node) || view.Node(node) is null))
            return RehearsalEnd.Done;
        if (token is { State: TokenState.Halted or TokenState.Parked })
            return RehearsalEnd.Halted;
        if (token is { IsRehearsal: true })
            return RehearsalEnd.Running;
        if (current?.Id != request.Id)
            return RehearsalEnd.Cancelled;
        return request.IsExpired(now) ? RehearsalEnd.Expired : RehearsalEnd.Running;
    }
}
