namespace PcmkKpatch.Core.LiveStatus;

/// <summary>What "pcmk-kpatch status" shows at one moment.</summary>
public sealed record LiveStatusView
{
    /// <summary>When the cluster was read.</summary>
    public required DateTimeOffset At { get; init; }

    /// <summary>The lines above the nodes.</summary>
    public required IReadOnlyList<LiveLine> Head { get; init; }

    public required IReadOnlyList<LiveNode> Nodes { get; init; }

    /// <summary>The lines below the nodes, the most important ones first.</summary>
    public IReadOnlyList<LiveLine> Notes { get; init; } = [];

    /// <summary>
    /// Why the last attempt to read the cluster failed, so that this view is older; null if it did not.
    /// </summary>
    public string? Problem { get; init; }
}

/// <summary>A line above or below the nodes: a label and its text.</summary>
public sealed record LiveLine(string Word, string Text, Tone Tone = Tone.Plain)
{
    /// <summary>The text changes all the time, so a change is no news.</summary>
    public bool IsTransient { get; init; }

    /// <summary>The text is advice, and each command in it gets a line of its own.</summary>
    public bool HasCommands { get; init; }

    /// <summary>A line that begins with a bar, which shows how far something has come.</summary>
    /// <param name="word">The label.</param>
    /// <param name="share">From 0 to 1.</param>
    /// <param name="text">The same in words.</param>
    public static LiveLine WithBar(string word, double share, string text)
    {
        const int Length = 12;
        var bar = new string('#', (int)(share * Length)).PadRight(Length, '-');
        return new(word, $"[{bar}] {text}") { IsTransient = true };
    }
}

/// <summary>How urgent a line is. It decides the colour.</summary>
public enum Tone
{
    Plain,

    /// <summary>Finished.</summary>
    Good,

    /// <summary>In progress.</summary>
    Busy,

    /// <summary>An administrator must act.</summary>
    Bad,
}

/// <summary>How far the rollout is, and when it will end.</summary>
/// <param name="Done">The number of these nodes on which no patch is due.</param>
/// <param name="Nodes">
/// The number of nodes on which the agent runs. It does not run on a node that you put in standby.
/// </param>
/// <param name="Left">The remaining time, estimated from earlier runs; null if there are none.</param>
public sealed record CompletionEstimate(int Done, int Nodes, TimeSpan? Left)
{
    // After a node releases the token, the next node's worker notices it within this time.
    private static readonly TimeSpan s_betweenNodes = TimeSpan.FromSeconds(1);

    /// <summary>Estimates the end of the rollout; null if no rollout is under way.</summary>
    /// <param name="view">The cluster.</param>
    /// <param name="token">The token.</param>
    /// <param name="histories">The last runs of all nodes.</param>
    /// <param name="policy">The agent's parameters.</param>
    /// <param name="now">The system clock.</param>
    /// <param name="trialEnd">Until when a node waits for a trial between two runs, or null.</param>
    /// <param name="update">The requested update, or null.</param>
    /// <param name="countdown">The wait in which the run with the token is, or null.</param>
    /// <param name="work">What the runs do. Null for a live patch.</param>
    public static CompletionEstimate? Of(
        ClusterView view, Token? token, IReadOnlyList<NodeHistory> histories, Policy policy, DateTimeOffset now,
        DateTimeOffset? trialEnd = null, UpdateRequest? update = null, Countdown? countdown = null, Work? work = null)
    {
        var isBetweenRuns = token is { State: TokenState.Free } && trialEnd is not null;
        if (token is null || !(isBetweenRuns || token is { State: TokenState.Held, IsRehearsal: false }))
            return null;
        var nodes = view.Nodes.Where(node => node.IsMember && (node.Name == token.Node || node.State.Length > 0))
            .ToList();
        var open = nodes.Count(node => node.Name == token.Node || NodeState.Parse(node.State).IsDue != false);
        var times = histories.Select(history => RolloutEstimate.FindTime(history.Runs, policy, work ?? Work.None))
            .OfType<TimeSpan>().Order().ToList();
        if (times.Count == 0 || open == 0)
            return new CompletionEstimate(nodes.Count - open, nodes.Count, null);
        var perNode = times[times.Count / 2] + policy.Soak + policy.Pause;
        var state = NodeState.Parse(view.Node(token.Node)?.State ?? "");
        var current = (isBetweenRuns, state.IsHandover) switch
        {
            (true, _) => trialEnd!.Value - now + perNode,
            (_, true) => perNode,
            _ => Enumerable.Max([Remaining(perNode, token, now), CertainTime(state, countdown, policy, now)]),
        };
        var runs = current + ((open - 1) * (perNode + s_betweenNodes));
        // Each later node may wait until the changed ones have carried its services.
        var waits = policy.HasTrials(token.IsReboot || update is not null) ? open - (state.IsHandover ? 0 : 1) : 0;
        var wait = update is { IsUndo: true } ? policy.Soak : Enumerable.Max([policy.Soak, policy.Probation]);
        var left = runs + (waits * wait);
        // An update shortens these waits to end in its window.
        var closes = update is null ? null : policy.TimetableFor(Work.Of(update, ""), update).Open(now);
        if (closes - now is { } window && window < left)
            left = Enumerable.Max([window, runs + (waits * policy.Soak)]);
        return new(nodes.Count - open, nodes.Count, left);
    }

    /// <summary>The estimate in one line.</summary>
    public string Describe(DateTimeOffset now)
    {
        var done = $"{Done} of {Nodes} nodes done";
        if (Left is not { } left)
            return done;
        var end = (now + left).UtcDateTime.ToString("HH:mm");
        return $"{done}; end at about {end} UTC, in {About(left)}";
    }

    // Rounded: "90 s", "12 min", "1.5 h".
    private static string About(TimeSpan time)
    {
        if (time.TotalSeconds < 90)
            return $"{Math.Max(0, Math.Ceiling(time.TotalSeconds)):0} s";
        return time.TotalMinutes < 90
            ? $"{Math.Ceiling(time.TotalMinutes):0} min"
            : $"{time.TotalHours:0.#} h";
    }

    // If the current run takes longer than usual, it may end at any time.
    private static TimeSpan Remaining(TimeSpan timePerNode, Token token, DateTimeOffset now)
    {
        var passed = token.Time is { } since && now > since ? now - since : TimeSpan.Zero;
        return passed < timePerNode ? timePerNode - passed : TimeSpan.Zero;
    }

    // But not before its countdown, and the waits that follow it.
    private static TimeSpan CertainTime(NodeState state, Countdown? countdown, Policy policy, DateTimeOffset now) =>
        (countdown?.TimeLeft(now) ?? TimeSpan.Zero)
        + (state.RunPhase < Phase.Soak ? policy.Soak : TimeSpan.Zero)
        + (state.RunPhase < Phase.Pause ? policy.Pause : TimeSpan.Zero);
}

/// <summary>
/// Decides how often to read the cluster, so that all reads together need at most a share of one processor. On a small
/// cluster that is every few seconds. On a large one, where crm_mon alone takes seconds, it is less often.
/// </summary>
/// <param name="share">The share of one processor.</param>
/// <param name="atLeast">The shortest time between two reads.</param>
public sealed class PollBudget(double share, TimeSpan atLeast)
{
    private TimeSpan _notBefore;

    /// <summary>Records a read.</summary>
    /// <param name="elapsed">The time since the start.</param>
    /// <param name="spent">The processor time since the start.</param>
    public void Charge(TimeSpan elapsed, TimeSpan spent)
    {
        var (earliest, affordable) = (elapsed + atLeast, spent / share);
        _notBefore = earliest > affordable ? earliest : affordable;
    }

    /// <summary>How long to wait until the next read.</summary>
    public TimeSpan TimeToWait(TimeSpan elapsed) => _notBefore > elapsed ? _notBefore - elapsed : TimeSpan.Zero;
}
