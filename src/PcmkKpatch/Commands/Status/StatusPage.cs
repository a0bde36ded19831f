namespace PcmkKpatch.Commands;

/// <summary>
/// What "status" says, with and without --watch, and in which order. Each thing is said once. The phases and the
/// reasons to wait are shown as the nodes publish them, so a new one needs nothing here.
/// </summary>
internal sealed class StatusPage(Situation query, StatusReport report)
{
    private readonly List<LiveNode> _nodes =
    [
        .. query.View.Nodes.Zip(report.Nodes, (node, status) =>
            LiveNode.Of(node, report.LocalNode, query.Token) with
            {
                Kernel = status.Kernel ?? LiveNode.Unknown,
                Patch = status.Patch ?? LiveNode.Unknown,
                Update = new UpdateColumn(query).Describe(node),
            }),
    ];

    private readonly Advice _advice = Adviser.Advise(query);

    private Token? Token => query.Token;

    private bool IsRunning => Token is { State: TokenState.Held };

    // No run is under way or waits for its trial, no update is requested, and you need not act.
    private bool IsCalm => report is { WhatToDo: null, IsUnknown: false } && Token is null or { State: TokenState.Free }
        && query is { TrialEnd: null, Update: null or { IsRefused: true } };

    private (string Text, bool IsAdvice)? Reboot => IsCalm ? StatusNotes.DescribeReboot(query.View, _nodes) : null;

    public LiveStatusView View() =>
        new() { At = query.Now, Head = [.. Head()], Nodes = _nodes, Notes = [.. Details(), .. Outputs(), .. Notes()] };

    private IEnumerable<LiveLine> Head()
    {
        var services = report.Services;
        yield return new("Services", services.Summary, services.AllRun == false ? Tone.Bad : Tone.Plain);
        yield return new("Rollout", report.Summary, ToneOfVerdict());
        var otherwise = Lacks().Select(line => line.Word).FirstOrDefault() switch
        {
            { } head => $"see {head} below",
            _ => Reboot is { IsAdvice: true } ? "nothing urgent, but see Reboot below" : "nothing",
        };
        yield return new("To do", report.WhatToDo ?? report.Hint ?? otherwise) { HasCommands = true };
        // If you must act, nobody knows when it ends.
        if (report.WhatToDo is not null || report.IsUnknown)
            yield break;
        var holder = query.View.Node(Token?.Node ?? "");
        var countdown = holder is null ? null : query.Reports.FindCountdown(holder);
        var estimate = CompletionEstimate.Of(
            query.View, Token, query.Histories, query.Policy, query.Now, query.TrialEnd, query.Update, countdown,
            query.Work);
        if (estimate is { Nodes: > 0 })
        {
            var share = (double)estimate.Done / estimate.Nodes;
            yield return LiveLine.WithBar("Progress", share, estimate.Describe(query.Now));
        }

        if (countdown is not null && NodeState.Parse(holder!.State).Word is [var first, .. var rest])
        {
            var left = TimeSpan.FromSeconds(Math.Ceiling(countdown.TimeLeft(query.Now).TotalSeconds));
            var text = $"{Duration(left)} of {Duration(countdown.Length)} left";
            yield return LiveLine.WithBar(char.ToUpperInvariant(first) + rest, 1 - (left / countdown.Length), text);
        }
    }

    private Tone ToneOfVerdict()
    {
        if (report.WhatToDo is not null)
            return Tone.Bad;
        if (IsRunning)
            return Tone.Busy;
        var members = query.View.Nodes.Where(node => node.IsMember);
        return members.All(node => node.Online && NodeState.Parse(node.State).IsDue == false) ? Tone.Good : Tone.Plain;
    }

    // What the nodes wait for. Nodes with the same text share a line, unless the summary has that text.
    private IEnumerable<LiveLine> Details() => _nodes
        .GroupBy(node => node.Detail, node => node.Name, StringComparer.Ordinal)
        .Where(group => group.Key.Length > 0 && !group.Contains(_advice.Quoted))
        .Select(group => new LiveLine("Detail", $"{LiveNode.Join([.. group], _nodes)}: {group.Key}"));

    private IEnumerable<LiveLine> Outputs()
    {
        var detail = _nodes.Find(node => node.Name == report.LocalNode)?.Detail;
        return ProgramOutputFile
            .ExplainWithLastRun(
                [report.Summary, detail, query.Here.ActionRequired?.ToString(), report.LocalRun?.Why,
                    .. report.Warnings])
            .Select(line => new LiveLine("Output", $"{report.LocalNode}: {line}"));
    }

    // What the nodes lack. While an update is requested, its own lines say more.
    private IEnumerable<LiveLine> Lacks()
    {
        if (query.Update is { IsRefused: false } || IsRunning)
            yield break;
        var isAdvised = _advice.Steps.Any(step => step is Step.Update { Kind: UpdateKind.CatchUp });
        if (report.Behind.Count > 0 && !isAdvised && Catalogue.FleetBehind.With(report.Behind) is var behind)
            yield return new("Behind", $"{behind.Why}; {Step.Of(behind)}") { HasCommands = true };
        if (report.LeftOpen is { } open)
            yield return new("Open", open) { HasCommands = true };
        if (StatusNotes.DescribeCritical(query.View, _nodes) is { } critical)
            yield return new("Security", critical) { HasCommands = true };
    }

    private IEnumerable<LiveLine> Notes()
    {
        if (!query.IsOutside && (report.Dc is null || !report.Quorum))
            yield return new("Cluster", $"DC {report.Dc ?? "none"}, {(report.Quorum ? "quorum" : "NO QUORUM")}");
        foreach (var hold in report.Holds)
            yield return new("Held", hold.ToString());
        if (report.JournalDamaged is { } damaged)
            yield return new("Journal", damaged);
        foreach (var patch in report.Quarantined.Where(patch => patch != _advice.Quarantine?.Patch))
            yield return new("Refused", $"{patch} is quarantined, so no node loads it");
        foreach (var warning in report.Warnings)
            yield return new("Warning", warning) { HasCommands = true };
        foreach (var (head, text) in report.Update?.Lines() ?? [])
            yield return new(head, text);
        if (report.Approved is { } approved)
            yield return new("Approved", approved) { HasCommands = true };
        if (report.Rehearsal is { } rehearsal)
            yield return new("Rehearse", rehearsal.ToString()) { HasCommands = true };
        foreach (var line in Lacks())
            yield return line;
        if (Reboot is var (reboot, _))
            yield return new("Reboot", reboot) { HasCommands = true };
        if (IsCalm && StatusNotes.DescribeImbalance(query) is { } imbalance)
            yield return new("Balance", imbalance) { HasCommands = true };
        foreach (var drift in report.Drifts.Where(IsWorthALine))
        {
            var comparison = drift.Command is { } command ? $". To compare them: {command}" : "";
            yield return new("Differs", drift.Why + comparison) { HasCommands = true };
        }

        if (Token is { State: TokenState.Halted or TokenState.Parked, Time: { } since })
            yield return new("Since", TimeText.Utc(since));
        if (Token?.Next is { } next)
            yield return new("Next", next);
        if (report.LastRollout is { } last && Token is null or { State: TokenState.Free or TokenState.Unreadable })
            yield return new("Last", last.Summary);
    }

    // The table shows the kernel, the patch and the update of each node, and whether they are unknown. Since when they
    // have differed only matters if nothing else explains it.
    private bool IsWorthALine(Issue drift)
    {
        if (drift.Id == Catalogue.FleetKernelDrift.Id || drift.Id == Catalogue.FleetPatchDrift.Id)
            return !IsRunning && report.WhatToDo is null;
        return drift.Id != Catalogue.FleetUnknown.Id && !_nodes.Exists(node => node.Update.Length > 0);
    }

    private static string Duration(TimeSpan time) =>
        time.TotalSeconds < 10 ? $"{time.TotalSeconds:0} s" : TimeText.Duration(time);
}
