namespace PcmkKpatch.Commands;

/// <summary>
/// The report as text, at most 80 columns wide. Only commands are not broken, so that they can be copied.
/// </summary>
/// <param name="all">Also show what needs no action.</param>
internal sealed class CheckText(bool all)
{
    private const int Indent = 9;

    // What was printed before the report was complete. Null if nothing had to be waited for.
    private HashSet<string>? _printed;

    /// <summary>Prints what is new, except about the nodes that are about to publish: that may only be late.</summary>
    public void PrintKnown(CheckReport report, IReadOnlyList<string> awaited)
    {
        var text = new StringWriter();
        if (_printed is null)
            Write(text, "Waiting", $"until these nodes have checked themselves: {string.Join(", ", awaited)}");
        _printed ??= [];
        bool MayBeLate(Issue finding) => finding.Id.StartsWith("fleet.", StringComparison.Ordinal)
            || awaited.Any(node => finding.Node == node || finding.Names(node));
        WriteFindings(text, Choose(report).Where(finding => !MayBeLate(finding)));
        Console.Out.Write(text);
    }

    public void Print(CheckReport report) => Console.Out.Write(Of(report));

    /// <summary>The result and its findings. After a wait, the new findings come first, and the result last.</summary>
    public string Of(CheckReport report)
    {
        var text = new StringWriter();
        if (_printed is null)
            WriteResult(text, report);
        WriteFindings(text, Choose(report));
        if (_printed is not null)
        {
            text.Write("\n");
            WriteResult(text, report);
        }

        return text.ToString();
    }

    private List<Issue> Choose(CheckReport report) => [.. report.Findings.Where(one => all || NeedsAction(one))];

    private void WriteResult(StringWriter text, CheckReport report)
    {
        Write(text, "Check", CheckReport.Summarize(Choose(report)).Summary);
        var others = report.Nodes.Where(node => node.Name != report.LocalNode && node.CheckedAt is not null).ToList();
        if (all && others.Count > 0)
            Write(text, "Others", string.Join(", ", others.Select(DescribeAge)));
        if (report.NotChecked.Count > 0)
        {
            var nodes = string.Join(", ", report.NotChecked);
            Write(text, "Next", $"not checked yet: the kernels, files and services of {nodes}. A node checks "
                + "itself when its agent starts. Then run this again");
        }
    }

    private void WriteFindings(StringWriter text, IEnumerable<Issue> findings)
    {
        foreach (var finding in findings.Where(one => _printed?.Add(one.ToString()) != false))
        {
            text.Write("\n");
            Write(text, finding.Severity.ToString(), finding.ToString());
            Write(text, "  To do", finding.Remedy.Length > 0 ? finding.Remedy : null);
            if (finding.Command is { } command)
                text.Write($"{"  Type",-Indent}{PlainText.Clean(command, Terminal.LongestLine)}\n");
        }
    }

    private static bool NeedsAction(Issue finding) => finding.Severity != Severity.Note || finding.Command is not null;

    private static string DescribeAge(NodeCheck node)
    {
        var minutes = Math.Max(0, (int)(DateTime.UtcNow - node.CheckedAt!.Value).TotalMinutes);
        return $"{node.Name} checked itself {minutes} min ago";
    }

    private static void Write(StringWriter text, string head, string? sentence) =>
        TerminalText.WriteWrapped(text, head, sentence, Indent);
}
