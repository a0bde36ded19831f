using System.Net;

namespace PcmkKpatch.Report;

/// <summary>A report as one HTML file. It has no script and loads nothing.</summary>
internal static class ReportPage
{
    public static string Of(RolloutReport report)
    {
        var where = report.LocalNode is { } node ? $" on {Html.Name(node)}" : "";
        var rollouts = string.Concat(report.Rollouts.Select((rollout, i) => Rollout(rollout, $"{i + 1}")));
        return $"""
            <!DOCTYPE html>
            <html lang="en">
            <head>
            <meta charset="utf-8">
            <meta name="generator" content="pcmk-kpatch report {report.Version}">
            <meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <meta name="referrer" content="no-referrer">
            <title>Live patch report of {TimeText.Utc(report.Written)}</title>
            <style>
            {PageStyle.Css}
            </style>
            </head>
            <body>
            {PhaseKind.Definitions}
            <main>
            <h1>Kernel live patches: {Html.Text(report.Asked)}</h1>
            <p class="soft">Written {TimeText.Utc(report.Written)}{where} by pcmk-kpatch {Html.Text(report.Version)}.
            Times are in UTC, by the clock of each node.</p>
            {Notes(report.Notes)}{rollouts}</main>
            </body>
            </html>

            """;
    }

    private static string Notes(IReadOnlyList<string> notes) => notes.Count == 0 ? "" : $"""
        <ul class="notes" aria-label="Notes">
        {string.Concat(notes.Select(note => $"<li>{Html.Text(note)}</li>\n"))}</ul>

        """;

    private static string Rollout(ReportedRollout rollout, string id) => $"""
        <section class="rollout" aria-labelledby="h-{id}">
        <h2 id="h-{id}">{Html.Text(rollout.Summary)}</h2>
        <dl>
        {Fact("Outcome", Coloured(rollout.Outcome, rollout.Outcome))}
        {Fact("Began", TimeText.Utc(rollout.Began))}
        {Fact("Ended", TimeText.Utc(rollout.Ended))}
        {Fact("Took", ReportWords.Time(rollout.Seconds))}
        {Fact("Down", ReportWords.Interruptions(rollout) is { } down ? Html.Text(down) : null)}
        {Fact("Tried", ReportWords.Trials(rollout) is { } tried ? Html.Text(tried) : null)}
        {Fact("Started by", rollout.StartedBy.Count > 0 ? Html.Names(rollout.StartedBy) : null)}
        {string.Concat(rollout.Patches.Select(Patch))}</dl>
        <h3>Timeline</h3>
        {Picture(rollout, id)}
        <h3>Nodes</h3>
        {Nodes(rollout)}<h3>Runs</h3>
        {string.Concat(rollout.Runs.Select(Run))}</section>

        """;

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
            A hatched column is a time in which no node had a run. It is drawn shorter than it was.</figcaption>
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
            return Row(
                Html.Name(node.Name),
                outcome is null ? Html.Text($"no result; now: {node.Now}") : Coloured(outcome, node.Word!),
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
        var drained = $"Resources that moved or stopped because of the drain {of}";
        return $"""
            <h4>{Html.Name(run.Node)}: {Coloured(run.Outcome, run.Word)}</h4>
            <dl>
            {Fact("Why", run.Why.Length > 0 ? Html.Text(run.Why) : null)}
            {Fact("Delay", ReportWords.Postponed(run))}
            {Fact("Run", Html.Text(run.Id))}
            {Fact("Started by", run.StartedBy is { } by ? Html.Text(by) : null)}
            {Fact("Waited", run.WaitedSeconds is { } waited ? $"{ReportWords.Time(waited)} for its turn" : null)}
            {Fact("Began", TimeText.Utc(run.Began))}
            {Fact("Ended", TimeText.Utc(run.Ended))}
            {Fact("Took", ReportWords.Time(run.Seconds) + away)}
            </dl>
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

/// <summary>The style sheet, for screens of any width, light and dark, and for paper.</summary>
internal static class PageStyle
{
    /// <summary>All text has a contrast of at least 4.5 to its background (WCAG 2).</summary>
    public const string Css =
        """
        :root {
          color-scheme: light dark;
          --paper: #ffffff; --ink: #1b1f24; --soft: #57606a; --rule: #d0d7de; --band: #f4f6f8;
          --good: #0a5c2b; --bad: #a1101c; --off: #7a4b00;
          --gate: #d5d9de; --standby: #cdbcf2; --drain: #f6c667; --load: #7dbcf3; --reverse: #f4a57c;
          --reboot: #e3b7dd; --watch: #9adfb0; --confirm: #86d9d9; --end: #e6e2b8; --parked: #f3a9c4; --other: #eceff2;
        }
        @media screen and (prefers-color-scheme: dark) {
          :root {
            --paper: #14181d; --ink: #e6e9ed; --soft: #a9b2bc; --rule: #3a424c; --band: #1d232a;
            --good: #6fdc9a; --bad: #ff9a9a; --off: #f2c14e;
            --gate: #464d56; --standby: #57428f; --drain: #6f4b00; --load: #0f5490; --reverse: #83370f;
            --reboot: #6d2f66; --watch: #1d6338; --confirm: #115a61; --end: #55572a; --parked: #80204a;
            --other: #333a42;
          }
        }
        * { box-sizing: border-box; }
        html { -webkit-text-size-adjust: 100%; }
        body {
          margin: 0 auto; padding: 1rem; max-width: 62rem; background: var(--paper); color: var(--ink);
          font: 1rem/1.5 system-ui, "Segoe UI", "Liberation Sans", "DejaVu Sans", sans-serif; overflow-wrap: anywhere;
        }
        h1 { font-size: 1.5rem; line-height: 1.25; margin: 0 0 .25rem; }
        h2 { font-size: 1.2rem; line-height: 1.3; margin: 0 0 .75rem; }
        h3 { font-size: 1.05rem; margin: 1.5rem 0 .5rem; }
        h4 { font-size: 1rem; margin: 1.25rem 0 .25rem; }
        p { margin: .25rem 0; }
        .soft, figcaption, caption { color: var(--soft); }
        .good { color: var(--good); } .bad { color: var(--bad); } .off { color: var(--off); }
        .rollout { border-top: 2px solid var(--rule); margin-top: 1.5rem; padding-top: 1.25rem; }
        .notes {
          background: var(--band); border-left: 4px solid var(--soft); margin: 1rem 0;
          padding: .5rem .75rem .5rem 1.75rem;
        }
        dl {
          display: grid; grid-template-columns: minmax(5.5rem, max-content) minmax(0, 1fr); gap: .2rem 1rem;
          margin: .5rem 0;
        }
        dt { color: var(--soft); } dd { margin: 0; }
        table { border-collapse: collapse; table-layout: fixed; width: 100%; margin: .5rem 0 1rem; }
        caption { text-align: left; padding-bottom: .25rem; }
        th, td {
          border-bottom: 1px solid var(--rule); padding: .3rem .5rem .3rem 0; text-align: left; vertical-align: top;
        }
        thead th { border-bottom: 2px solid var(--rule); } thead th:first-child { width: 34%; }
        tbody th { font-weight: 600; }
        pre {
          background: var(--band); margin: .25rem 0 1rem; padding: .5rem .75rem;
          font: .85rem/1.45 ui-monospace, "DejaVu Sans Mono", monospace; white-space: pre-wrap;
          overflow-wrap: anywhere;
        }
        figure { margin: 1rem 0; }
        .legend {
          display: flex; flex-wrap: wrap; gap: .25rem 1.25rem; list-style: none; margin: .5rem 0; padding: 0;
          font-size: .875rem;
        }
        .legend svg { vertical-align: -2px; margin-right: .3rem; }
        .defs { position: absolute; }
        .scroll { overflow-x: auto; }
        .timeline { display: block; min-width: 640px; }
        .timeline text { font: 12px ui-monospace, "DejaVu Sans Mono", monospace; fill: var(--ink); }
        .timeline .label { fill: var(--soft); }
        .timeline .name { font-size: 13px; font-weight: 600; unicode-bidi: isolate; }
        .timeline .letter { font-weight: 700; }
        .timeline .word.good { fill: var(--good); } .timeline .word.bad { fill: var(--bad); }
        .timeline .word.off { fill: var(--off); } .timeline .word.none { fill: var(--soft); }
        .row, .tick { stroke: var(--rule); stroke-width: 1; }
        .tick { stroke-dasharray: 2 3; }
        .bar { stroke: var(--ink); stroke-width: .5; }
        .lines { stroke: var(--ink); stroke-width: 1; stroke-opacity: .22; fill: none; }
        .k-gap { fill: var(--band); }
        .k-gate { fill: var(--gate); } .k-standby { fill: var(--standby); } .k-drain { fill: var(--drain); }
        .k-load { fill: var(--load); } .k-reverse { fill: var(--reverse); } .k-reboot { fill: var(--reboot); }
        .k-watch { fill: var(--watch); } .k-confirm { fill: var(--confirm); } .k-end { fill: var(--end); }
        .k-parked { fill: var(--parked); } .k-other { fill: var(--other); }
        .mark circle { fill: var(--paper); stroke: currentColor; stroke-width: 2; }
        .mark path { stroke: currentColor; stroke-width: 2; fill: none; }
        @page { size: A4; margin: 15mm; }
        @media print {
          body { padding: 0; max-width: none; font-size: 10pt; }
          h1, h2, h3, h4, caption { break-after: avoid; break-inside: avoid; }
          h2 { break-after: auto; }
          tr, figure, .legend li { break-inside: avoid; }
          .rollout + .rollout { break-before: page; }
          .timeline, .legend svg { print-color-adjust: exact; -webkit-print-color-adjust: exact; break-inside: avoid; }
        }
        """;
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
