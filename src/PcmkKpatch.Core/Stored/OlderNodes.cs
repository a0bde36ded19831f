using System.Globalization;

namespace PcmkKpatch.Core.Stored;

/// <summary>
/// A node with 0.3.0 publishes no <see cref="NodeReport"/>. So this guesses one from its attributes and its history.
/// </summary>
public static class OlderNodes
{
    private const string Middle = " s, until ";

    private static readonly Version s_lastWithoutReport = new(0, 3, 0);

    /// <summary>A node on which the agent is stopped does not publish its version.</summary>
    public static bool MayBeOlder(NodeView node) =>
        !Version.TryParse(node[AttributeNames.Product], out var version) || version <= s_lastWithoutReport;

    /// <summary>Null if the node is new enough to publish a report itself.</summary>
    public static NodeReport? Guess(NodeView node, ClusterView view, Func<IReadOnlyList<NodeHistory>> readHistories)
    {
        if (!MayBeOlder(node))
            return null;
        var runs = readHistories().FirstOrDefault(history => history.Node == node.Name)?.Runs ?? [];
        var last = runs.FirstOrDefault(run => !run.HasChangedNothing);
        var update = runs.FirstOrDefault(run => run.Updated is not null);
        var state = NodeState.Parse(node.State);
        var patches = node[AttributeNames.Patch].Split(' ').Where(name => name is not ("" or "none"));
        var has = new Possession(node[AttributeNames.Kernel], [.. patches], update?.Update, update?.IsUndo == true);
        if (last is not null && HasNotPublished(last, node, view))
            has = WithResultOf(last, has, view);
        return new NodeReport(has)
        {
            IsSoakOwed = last is { IsGood: false } && (last.Patch is null || has.Patches.Contains(last.Patch)
                || last.NewKernel is not null),
            Tried = last is { IsGood: true } ? last.Trial : null,
            Returned = runs.Count > 0 ? runs[0].Ended : null,
            Due = GuessDue(state),
            Doing = GuessActivity(state),
        };
    }

    /// <summary>Such a node reads the end of a wait from the text of the progress.</summary>
    public static string AppendCountdown(string text, Countdown countdown) =>
        $"{text} ({Math.Ceiling(countdown.Length.TotalSeconds):0}{Middle}{CibText.Of(countdown.End)})";

    /// <summary>The text without that, and the countdown if it has one.</summary>
    public static (string Text, Countdown? Countdown) SplitCountdown(string text)
    {
        var begin = text.LastIndexOf(" (", StringComparison.Ordinal);
        if (begin < 0 || text[(begin + 2)..].TrimEnd(')').Split(Middle) is not [var number, var end]
            || !int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds)
            || seconds == 0 || CibText.Moment(end) is not { } moment)
            return (text, null);
        return (text[..begin], new(TimeSpan.FromSeconds(seconds), moment));
    }

    // It only publishes its patch while the cluster is idle. Its run was published together with the free token.
    private static bool HasNotPublished(RunSummary last, NodeView node, ClusterView view)
    {
        var state = NodeState.Parse(node.State);
        var isSilent = node[AttributeNames.Kernel].Length == 0;
        // The node may have been unable to publish anything in its run. Both times are by its own clock.
        var isFromBefore = FirstSeen.LastChange(node[AttributeNames.Since]) <= last.Began;
        var mayBeLate = isSilent || isFromBefore || state.RunPhase is not null || state.Word == Verdict.Patched.Word();
        // A run that has failed may have left its change. Without the agent, a node that is in service never tells.
        var mayBeLeft = isSilent && !node.Standby && !view.FindNodesWithAgent().Contains(node.Name);
        return mayBeLate && (last.IsGood || mayBeLeft);
    }

    // A run that names no kernel has kept it. That of a silent node is probably the same as here.
    private static Possession WithResultOf(RunSummary last, Possession has, ClusterView view)
    {
        var kept = has.Kernel.Length > 0 ? has.Kernel : view.Local?[AttributeNames.Kernel] ?? "";
        var kernel = last.Kernel ?? last.NewKernel ?? kept;
        var patches = kernel == has.Kernel ? has.Patches : [];
        return has with { Kernel = kernel, Patches = last.Patch is { } patch ? [.. patches.Union([patch])] : patches };
    }

    // While no window is open, such a node rather says what prevents its reboot or its update.
    private static DueKinds? GuessDue(NodeState state) => state switch
    {
        _ when state.Cause == Catalogue.ScheduleUpdate.Id => DueKinds.Update,
        _ when state.Cause == Catalogue.ScheduleTooShort.Id
            || state.Cause.StartsWith("reboot.", StringComparison.Ordinal) => DueKinds.Reboot | DueKinds.Update,
        { IsDue: true } => DueKinds.Patch | DueKinds.Update | DueKinds.Rehearsal,
        { IsDue: false } => DueKinds.None,
        _ => null,
    };

    private static string? GuessIssueOfRun(NodeState state)
    {
        if (state.Text.StartsWith(NodeState.Outage, StringComparison.Ordinal))
            return Catalogue.ClusterOutage.Id;
        return state.Text.StartsWith(NodeState.NoUndo, StringComparison.Ordinal) ? Catalogue.UpdateImpossible.Id : null;
    }

    private static Activity GuessActivity(NodeState state)
    {
        var issue = state.Cause.Split(' ')[0];
        return state switch
        {
            { RunPhase: { } phase and not Phase.Acquire } =>
                new Activity.Running(phase, SplitCountdown(state.Text).Countdown, GuessIssueOfRun(state)),
            { ActionRequired: true } => new Activity.NeedsYou(issue),
            { Word: "waiting" } => new Activity.Waiting(issue),
            { Word: "refused" or "drain-failed" } => new Activity.Waiting(Catalogue.SchedulePostponed.Id),
            _ => new Activity.Idle(),
        };
    }
}
