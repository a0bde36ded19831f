using System.Net;

namespace PcmkKpatch.Report;

/// <summary>A report as one HTML file. It has no script and loads nothing.</summary>
internal static class ReportPage
{
    private const string NotYet = "not yet";

    public static string Of(RolloutReport report)
    {
        var where = report.LocalNode is { } node ? $" on {Html.Name(node)}" : "";
        var by = report.WrittenBy is { } person ? $" for {Html.Name(person)}" : "";
        var title = $"Patches and updates{(report.Cluster is { } name ? $" of {Html.Text(name)}" : "")}";
        var withdrawals = Notes("Withdrawals", [.. report.Withdrawals.Select(one => one.ToString())]);
        var rollouts = string.Concat(report.Rollouts.Select((rollout, i) => Rollout(rollout, $"{i + 1}")).Reverse());
        return $"""
            <!DOCTYPE html>
            <html lang="en">
            <head>
            <meta charset="utf-8">
            <meta name="generator" content="pcmk-kpatch report {report.Version}">
            <meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <meta name="referrer" content="no-referrer">
            <title>{title}, {TimeText.Utc(report.Written)}</title>
            <style>
            {PageStyle.Css}
            </style>
            </head>
            <body>
            {PhaseKind.Definitions}
            <main>
            <h1>{title}: {Html.Text(report.Asked)}</h1>
            <p class="soft">Written {TimeText.Utc(report.Written)}{where}{by}
            by pcmk-kpatch {Html.Text(report.Version)}. Times are in UTC, by the clock of each node.</p>
            {PageOverview.Nodes(report)}{Notes("Notes", report.Notes)}{PageOverview.Rollouts(report)}
            {withdrawals}{rollouts}</main>
            </body>
            </html>

            """;
    }

    private static string Notes(string name, IReadOnlyList<string> notes) => notes.Count == 0 ? "" : $"""
        <ul class="notes" aria-label="{name}">
        {string.Concat(notes.Select(note => $"<li>{Html.Text(note)}</li>\n"))}</ul>

        """;

    private static string Rollout(ReportedRollout rollout, string id) => $"""
        <section class="rollout" aria-labelledby="h-{id}">
        <h2 id="h-{id}">{Html.Text(rollout.Summary)}</h2>
        {Notes("What is unknown", [.. rollout.Unknown.Select(part => $"Unknown: {part.Why}")])}<dl>
        {Fact("Outcome", Outcome(rollout))}
        {Fact("Began", TimeText.Utc(rollout.Began))}
        {Fact("Ended", rollout.Runs.Any(run => run.IsOpen) ? NotYet : TimeText.Utc(rollout.Ended))}
        {Fact("Took", ReportWords.Took(rollout))}
        {Fact("Down", ReportWords.Interruptions(rollout) is { } down ? Html.Text(down) : null)}
        {Fact("Tried", ReportWords.Trials(rollout) is { } tried ? Html.Text(tried) : null)}
        {Fact("Started by", rollout.StartedBy.Count > 0 ? Html.Names(rollout.StartedBy) : null)}
        {Fact("Requested", rollout.Requested is { } asked ? TimeText.Utc(asked) : null)}
        {Fact("Reason", rollout.Reason is { } reason ? Html.Text(reason) : null)}
        {string.Concat(rollout.Fixes.Select(fix => Fact("Fixes", Html.Text(fix.ToString()))))}
        {string.Concat(rollout.Patches.Select(Patch))}</dl>
        <h3>Timeline</h3>
        {Picture(rollout, id)}
        <h3>Nodes</h3>
        {Nodes(rollout)}<h3>Runs</h3>
        {string.Concat(rollout.Runs.Select(Run))}</section>

        """;

    /// <summary>The outcome of a rollout, in its colour.</summary>
    public static string Outcome(ReportedRollout rollout) => Coloured(rollout.Outcome, rollout.Outcome)
        + (rollout.IsComplete ? "" : """ <small class="off">partly unknown</small>""");

    private static string Patch(RolledPatch patch) => $"""
        {Fact("Patch", Html.Text(ReportWords.Patch(patch)))}
        {Fact("Before", patch.From.Count > 0 ? Html.Names(patch.From) : ReportWords.NoPatchBefore)}
        {Fact("Fixes", ReportWords.Cves(patch) is { } cves ? Html.Text(cves) : null)}

        """;

    private static string Picture(ReportedRollout rollout, string id)
    {
        var timeline = new Timeline(rollout, id);
        var phases = timeline.Kinds.Select(kind => $"<li>{kind.Swatch}<b>{kind.Letter}</b> {kind.Legend}</li>\n");
        string[] marked = [PastRollout.Failed, PastRollout.Postponed];
        var ends = marked.Where(outcome => rollout.Runs.Any(run => run.Outcome == outcome)).Select(LegendOfEnd);
        return $"""
            <figure>
            <div class="scroll">
            {timeline.Svg()}</div>
            <ul class="legend" aria-label="What the bars mean">
            {string.Concat(phases)}{string.Concat(ends)}</ul>
            <figcaption>A row for each node, a bar for each phase.
            A hatched column is a time without a known run. It is drawn shorter than it was.</figcaption>
            </figure>
            """;
    }

    private static string LegendOfEnd(string outcome) => $"""
        <li><svg width="18" height="18" viewBox="-9 -9 18 18" aria-hidden="true" focusable="false">
        <g class="mark {Timeline.Css(outcome)}">{Timeline.Mark(outcome)}</g></svg>{outcome}</li>

        """;

    private static string Nodes(ReportedRollout rollout)
    {
        var rows = rollout.Nodes.Select(node =>
        {
            var outcome = rollout.Runs.LastOrDefault(run => run.Node == node.Name)?.Outcome;
            var result = ReportWords.Result(rollout, node) + (node.Now is null ? "" : $"; now: {node.Now}");
            return Row(
                Html.Name(node.Name),
                outcome is null ? Html.Text(result) : Coloured(outcome, result),
                node.Word is null ? "–" : ReportWords.Time(node.Seconds),
                node.AwaySeconds is { } away ? ReportWords.Time(away) : "–");
        });
        const string Caption = "How the last run of each node ended, and how long all its runs took";
        return Table(Caption, ["Node", "Outcome", "Took", "Away"], rows);
    }

    private static string Run(ReportedRun run)
    {
        var away = run.AwaySeconds is { } seconds ? $", the node was away for {ReportWords.Time(seconds)} of it" : "";
        var of = $"of {Html.Name(run.Node)}, run {Html.Text(run.Id)}";
        var phases = run.Phases.Select(phase =>
            Row(Html.Text(phase.Name), TimeText.Utc(phase.Began), ReportWords.Time(phase.Seconds)));
        var moved = run.Moved.Select(move =>
            Row(Html.Name(move.Resource), $"on {Html.Name(move.Node)}{Down(run.DownSeconds, move.Resource)}",
                Returned(run, move.Resource)));
        var stopped = run.Stopped.Select(name => Row(Html.Name(name), "stopped", Returned(run, name)));
        var others = run.ReturnDownSeconds.Keys.Except(run.Moved.Select(move => move.Resource)).Except(run.Stopped)
            .Select(name => Row(Html.Name(name), "–", Returned(run, name)));
        var packages = (run.Packages ?? []).Select(change =>
            Row(Html.Name(change.Name), Html.Text(change.From ?? "–"), Html.Text(change.To ?? "removed")));
        var skipped = (run.Skipped ?? []).Select(package =>
            Row(Html.Name(package.Name), Html.Text(package.Version), Html.Text(package.Reason)));
        var ofSkipped = Table($"Skipped packages {of}", ["Package", "Version", "Why"], skipped);
        var drained = $"Resources that moved or stopped because of the drain {of}";
        return $"""
            <h4>{Html.Name(run.Node)}: {Coloured(run.Outcome, ReportWords.Result(run))}</h4>
            <dl>
            {Fact("Why", run.Why.Length > 0 ? Html.Text(run.Why) : null)}
            {Fact("Delay", ReportWords.Postponed(run))}
            {Fact("Run", Html.Text(run.Id))}
            {Fact("Started by", run.StartedBy is { } by ? Html.Text(by) : null)}
            {Fact("Waited", run.WaitedSeconds is { } waited ? $"{ReportWords.Time(waited)} for its turn" : null)}
            {Fact("Began", TimeText.Utc(run.Began))}
            {Fact("Ended", run.IsOpen ? NotYet : TimeText.Utc(run.Ended))}
            {Fact("Took", ReportWords.Took(run) + away)}
            {Fact("Kernel", ReportWords.Kernels(run) is { } kernels ? Html.Text(kernels) : null)}
            {Fact("Patch", ReportWords.Patches(run) is { } patches ? Html.Text(patches) : null)}
            {Fact("Updated", ReportWords.Packages(run) is { } updated ? Html.Text(updated) : null)}
            </dl>
            {Table($"Packages {of}", ["Package", "Before", "After"], packages) + ofSkipped}
            {Table($"Phases {of}", ["Phase", "Began", "Took"], phases)}
            {Table(drained, ["Resource", "During the drain", "At the end"], moved.Concat(stopped).Concat(others))}
            {Evidence(run.Evidence)}
            """;
    }

    private static string Down(IReadOnlyDictionary<string, double> downtimes, string resource) =>
        downtimes.TryGetValue(resource, out var seconds) ? $", down for {ReportWords.Time(seconds)}" : "";

    private static string Returned(ReportedRun run, string resource)
    {
        var down = Down(run.ReturnDownSeconds, resource);
        if (run.Back.Contains(resource))
            return $"back{down}";
        return down.Length > 0 ? $"moved{down}" : "not back here";
    }

    private static string Evidence(IReadOnlyList<string> evidence) => evidence.Count == 0 ? "" : $"""
        <p class="soft">What was found:</p>
        <pre>{string.Join('\n', evidence.Select(Html.Lines))}</pre>

        """;

    private static string Coloured(string outcome, string text) =>
        $"""<span class="{Timeline.Css(outcome)}">{Html.Text(text)}</span>""";

    // Nothing if there are no rows.
    private static string Table(string caption, string[] heads, IEnumerable<string> rows)
    {
        var body = string.Concat(rows);
        var head = string.Concat(heads.Select(head => $"""<th scope="col">{head}</th>"""));
        return body.Length == 0 ? "" : $"""
            <table>
            <caption>{caption}</caption>
            <thead><tr>{head}</tr></thead>
            <tbody>
            {body}</tbody>
            </table>

            """;
    }

    private static string Row(string head, params string[] cells) => $"""
        <tr><th scope="row">{head}</th>{string.Concat(cells.Select(cell => $"<td>{cell}</td>"))}</tr>

        """;

    // Nothing if there is no value.
    private static string Fact(string name, string? html) => html is null ? "" : $"<dt>{name}</dt><dd>{html}</dd>";
}

/// <summary>Text in a page. Markup in it is escaped, and invisible characters become question marks.</summary>
internal static class Html
{
    private const int Longest = 4000;

    public static string Text(string text) => WebUtility.HtmlEncode(PlainText.Clean(text, Longest));

    /// <summary>Text that keeps its line breaks.</summary>
    public static string Lines(string text) => string.Join('\n', text.Split('\n').Select(Text));

    /// <summary>A name. If it is written from right to left, that does not change the text around it.</summary>
    public static string Name(string name) => $"<bdi>{Text(name)}</bdi>";

    public static string Names(IEnumerable<string> names) => string.Join(", ", names.Select(Name));

    /// <summary>Text that is cut after that many characters.</summary>
    public static string Short(string text, int most) =>
        text.Length <= most ? Text(text) : Text(text[..(most - 1)]) + "…";
}

/// <summary>
/// Writes a page to a new file. Root writes it wherever the administrator says, so it never replaces a file, and
/// refuses a folder in which another user could redirect it.
/// </summary>
internal static class PageFile
{
    private const string StandardOutput = "-";

    /// <exception cref="ToolFailedException">The file cannot be written, or exists already.</exception>
    public static void Write(string file, string page)
    {
        if (file == StandardOutput)
        {
            Console.Out.Write(page);
            return;
        }

        var path = Path.GetFullPath(file);
        if (Problem(path) is { } why)
            throw new ToolFailedException(path, null, why);
        Files.WriteNew(path, page);
    }

    private static string? Problem(string path)
    {
        var folder = Path.GetDirectoryName(path);
        if (folder is null || Directory.Exists(path) || path.EndsWith('/'))
            return "is a folder: name a file in it";
        if (!Directory.Exists(folder))
            return "its folder does not exist";
        const string Remedy = "choose a folder that only root can change, such as /root, "
            + "or let the shell write the file: pcmk-kpatch report --html - >FILE";
        if (RootOnly.ProblemForNewFile(folder) is { } problem)
            return $"{problem}: {Remedy}";
        return File.Exists(path) ? "exists already: delete it, or choose another name" : null;
    }
}
