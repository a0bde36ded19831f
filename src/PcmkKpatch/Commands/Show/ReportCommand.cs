namespace PcmkKpatch.Commands;

/// <summary>pcmk-kpatch report: what past rollouts did, from any node. Changes nothing.</summary>
internal sealed class ReportCommand(IHost host, IKernel kernel)
{
    public static Subcommand Define(Services services)
    {
        var run = Subcommand.Word("RUN", "The id of one run (default: the last rollout)");
        var since = Subcommand.Text(
            "--since", "TIME", "All rollouts that ended since TIME: 2026-12-01, 2026-12-01T06:00 or 3d");
        var cve = Subcommand.Text("--cve", "ID", "Only say whether each node has the fix for this CVE or advisory");
        var json = Subcommand.Json();
        var html = Subcommand.Text("--html", Subcommand.File, "Write a page for a browser; - is standard output");
        var command = new Subcommand(
            CommandGroup.Everyday, "report", "what past rollouts did on each node", [since, cve, json, html, run],
            parsed =>
            {
                if (parsed.GetValue(cve) is { } id)
                    return new CveCommand(services, id.Trim()).Execute(parsed.GetValue(json));
                var command = new ReportCommand(services.Host, services.Kernel);
                var report = command.Read(parsed.GetValue(run), parsed.GetValue(since));
                if (report is null)
                    return Exit.NotDone;
                if (parsed.GetValue(html) is { } file)
                    PageFile.Write(file, ReportPage.Of(report));
                else if (parsed.GetValue(json))
                    Terminal.PrintJson(report, CommandJson.Default.RolloutReport);
                else
                    Console.Out.Write(ReportText.Of(report, isDetailed: parsed.GetValue(run) is not null));
                return Exit.NothingToDo;
            })
        {
            Description = "Shows what rollouts did on every node: patches, CVEs, times, moved resources and failures. "
                + "Exit code 1 means that there is no record of that rollout. With --cve, exit code 2 means that it "
                + "is open on a node, and 1 that this is unknown.",
            Example = "pcmk-kpatch report --since 30d --html /root/patches.html",
        };
        return command.Alone(since, run).Alone(json, html).Alone(cve, since, run, html);
    }

    // Returns null after it has printed why there is no report.
    private RolloutReport? Read(string? run, string? begin)
    {
        string? error = null;
        var now = DateTimeOffset.UtcNow;
        var since = begin is null ? null : TypedTime.Past(begin, now, TimeZoneInfo.Local, out error);
        if (error is not null)
        {
            Terminal.Warn(error);
            return null;
        }

        var known = KnownRuns.Read(host, ReadNewestPatch, now);
        var builder = new ReportBuilder(known, PatchChangelog.ReadCves, now);
        var (report, missing) = (run, since) switch
        {
            ({ } id, _) => (builder.Run(id), $"no run {id} is known on this node; see pcmk-kpatch report --since 30d"),
            (_, { } from) => (builder.Since(from), "no rollout is known since then"),
            _ => (builder.Last(), "no rollout is known: none has ended yet"),
        };
        if (report is not null)
            return report;
        foreach (var note in known.Notes)
            Terminal.Warn(note);
        Terminal.Warn(missing);
        return null;
    }

    private PatchModule? ReadNewestPatch()
    {
        var policy = host.ReadPolicy() ?? Parameters.Defaults;
        var choice = new Selection(policy, kernel, new Candidates()).Choose(kernel.Read().Release);
        return choice is PatchChoice.Found(var module) ? module : null;
    }
}
