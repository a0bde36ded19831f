namespace PcmkKpatch.Report;

/// <summary>The two tables at the top of the page: the nodes as they are now, and a row for each rollout.</summary>
internal static class PageOverview
{
    private const string Unknown = "unknown";
    private static readonly string[] s_ofNodes = ["Node", "Kernel", "Live patch", "Open CVEs"];
    private static readonly string[] s_ofRollouts = ["Began (UTC)", "Outcome", "What", "Took", "Interruptions"];

    public static string Nodes(RolloutReport report)
    {
        const string Head = "<h2>The nodes now</h2>\n";
        if (!report.ClusterAsked)
            return $"{Head}<p>Their kernels and patches are unknown, because the cluster does not answer.</p>\n";
        var rows = report.Nodes.Select(node => Row(
            s_ofNodes,
            Html.Name(node.Name) + Remark(DescribeState(node)),
            Html.Text(node.Kernel ?? Unknown),
            Html.Text(node.Patch ?? Unknown),
            OpenCves(report.Reboots.FirstOrDefault(reboot => reboot.Node == node.Name))));
        return Head + Table("nodes", "What each node has published", s_ofNodes, rows);
    }

    public static string Rollouts(RolloutReport report)
    {
        var (rollouts, gaps) = report.Overview;
        var rows = rollouts.Select(rollout => (Time: rollout.Began, Html: Row(report, rollout)))
            .Concat(gaps.Select(gap => (Time: gap.From ?? DateTime.MinValue, Html: Row(gap))))
            .OrderBy(row => row.Time).Select(row => row.Html).Reverse();
        var caption = rollouts.Count > report.Rollouts.Count
            ? "The newest first. For the details of earlier ones, write the report with --since"
            : "The newest first";
        return $"<h2>Rollouts</h2>\n{Table("rollouts", caption, s_ofRollouts, rows)}";
    }

    private static string? DescribeState(NodeNow node) => node switch
    {
        { Online: false } => "offline",
        { IsUpToDate: false, Kernel: not null } => "its agent is stopped, so this row may be old",
        _ => null,
    };

    private static string OpenCves(RebootStatus? reboot)
    {
        var count = reboot switch
        {
            { Open: > 0 } => $"{reboot.Open}",
            { Open: 0 } or { Answer: "wait" } => "none known",
            _ => Unknown,
        };
        // The notes below the table name the CVEs, once for all nodes that have the same.
        return reboot?.Answer == "reboot" ? $"""{count}, <span class="bad">a reboot is needed</span>""" : count;
    }

    private static string Row(RolloutReport report, ReportedRollout rollout)
    {
        var began = rollout.Began.ToString("yyyy-MM-dd HH:mm:ss");
        var section = report.Rollouts.ToList().FindIndex(shown => shown.Runs[0].Id == rollout.Runs[0].Id);
        var idle = rollout.Nodes.Where(node => ReportWords.Result(rollout, node) == ReportWords.NoRun)
            .Select(node => node.Name).Intersect(report.Nodes.Select(node => node.Name));
        var knowing = rollout.Unknown.Select(part => part.Node).Distinct();
        var failed = rollout.Runs.Count(run => run.Outcome == PastRollout.Failed);
        return Row(
            s_ofRollouts,
            section < 0 ? began : $"""<a href="#h-{section + 1}">{began}</a>""",
            ReportPage.Outcome(rollout)
                + Remark(failed > 0 && rollout.Outcome != PastRollout.Failed ? $"failed runs: {failed}" : null),
            Html.Text(rollout.Summary) + Remark("no run on", idle) + Remark("see also the report of", knowing),
            ReportWords.Took(rollout),
            ReportWords.AtLeast(rollout, $"{rollout.Interruptions.Sum(service => service.Times)}"));
    }

    private static string Row(ReportedGap gap) => $"""
        <tr><td class="off" colspan="{s_ofRollouts.Length}">Unknown: {Html.Text(gap.ToString())}</td></tr>

        """;

    // On a narrow screen, each cell has a line of its own, and shows the name of its column.
    private static string Row(string[] columns, string head, params string[] cells)
    {
        var named = cells.Select((cell, i) => $"""<td data-column="{columns[i + 1]}">{cell}</td>""");
        return $"""<tr><th scope="row">{head}</th>{string.Concat(named)}</tr>""" + "\n";
    }

    private static string Remark(string? text) => text is null ? "" : $" <small>{Html.Text(text)}</small>";

    private static string Remark(string text, IEnumerable<string> nodes) =>
        string.Join(", ", nodes) is { Length: > 0 } names ? Remark($"{text} {names}") : "";

    private static string Table(string css, string caption, string[] columns, IEnumerable<string> rows) => $"""
        <table class="overview {css}">
        <caption>{caption}</caption>
        <thead><tr>{string.Concat(columns.Select(column => $"""<th scope="col">{column}</th>"""))}</tr></thead>
        <tbody>
        {string.Concat(rows)}</tbody>
        </table>

        """;
}
