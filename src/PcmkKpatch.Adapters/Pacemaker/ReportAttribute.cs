using System.Text;

namespace PcmkKpatch.Pacemaker;

/// <summary>
/// This node's report: in a private attribute, in a file that says what attrd has, and in one that lasts. The agent
/// only uses this. <see cref="ReportExchange"/> would link the JSON serializer into it.
/// </summary>
internal static class ReportAttribute
{
    // Its name in /proc/PID/comm.
    private const string Daemon = "pacemaker-attrd";

    public static NodeReport? ReadSent() =>
        ReadNote() is [var daemon, var text, _] && !HasEnded(daemon) ? NodeReport.Parse(text) : null;

    public static bool HasSent(string outline) =>
        ReadNote() is [var daemon, _, var sent] && sent == $"{ThisProgram.Version} {outline}" && !HasEnded(daemon);

    public static NodeReport? ReadKept() => NodeReport.Parse(Files.ReadIfThere(Paths.Report, Files.ReadSmall) ?? "");

    public static void Publish(NodeReport report)
    {
        Keep(report);
        if (ReadNote() is [var former, ..] && HasEnded(former))
        {
            NodeAttributes.Forget();
            Forget();
        }

        var (text, note) = ((report with { Product = ThisProgram.Version }).Text, ReadNote());
        if (note is [_, var sent, _] && sent == text)
            return;
        var daemon = note is [var known, _, _] ? known : FindDaemon();
        // attrd may take the value even if the tool fails.
        Forget();
        NodeAttributes.PublishPrivately(AttributeNames.Report, text);
        var outline = $"{ThisProgram.Version} {report.Outline}";
        // Without this note, the next call publishes it again.
        _ = Attempt.Run(() => Files.Write(Paths.SentReport, $"{daemon}\n{text}\n{outline}"));
    }

    public static void Forget()
    {
        if (File.Exists(Paths.SentReport))
            File.Delete(Paths.SentReport);
    }

    // An outdated file would say too little. Without one, the agent has the worker make the report.
    public static void Keep(NodeReport report)
    {
        var text = report.Lasting.Text + "\n";
        if (Fact.Try(() => Files.ReadIfThere(Paths.Report, Files.ReadSmall)).OrNull() != text
            && Attempt.Run(() => Files.WriteDurably(Paths.Report, Encoding.UTF8.GetBytes(text))) is not null)
            _ = Attempt.Run(() => Files.Delete(Paths.Report));
    }

    // An attribute daemon that is restarted has lost all attributes of its node. No probe follows.
    private static bool HasEnded(string daemon) => daemon != "0"
        && !Fact.IsTrue(() => Files.ReadIfThere($"/proc/{daemon}/comm", Files.ReadSmall) == $"{Daemon}\n");

    private static string[]? ReadNote() => Files.ReadIfThere(Paths.SentReport, Files.ReadSmall)?.Split('\n');

    private static string FindDaemon() => NodeProcess.ReadAll().FirstOrDefault(one => one.Name == Daemon)?.Id ?? "0";
}

/// <summary>The reports of all nodes.</summary>
internal sealed class ReportExchange : IReports
{
    public IReadOnlyDictionary<string, string> ReadAll() => NodeAttributes.Read(AttributeNames.Report);

    // On a full disk, a run may only be in one of the two places.
    public IReadOnlyList<Run> ReadOwnRuns() => JournalFile.OfThisNode.ReadLast() is { } last
        ? [.. HistoryFolder.OfThisNode.RunsWith(last)]
        : [.. HistoryFolder.OfThisNode.Runs()];

    public NodeReport? ReadSent() => ReportAttribute.ReadSent();

    public NodeReport? ReadKept() => ReportAttribute.ReadKept();

    public void Keep(NodeReport report) => ReportAttribute.Keep(report);

    public void Publish(NodeReport report) => ReportAttribute.Publish(report);
}
