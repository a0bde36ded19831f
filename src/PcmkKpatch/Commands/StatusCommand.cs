using System.CommandLine;

namespace PcmkKpatch.Commands;

/// <summary>pcmk-kpatch status: the rollout as this node sees it. Changes nothing.</summary>
internal sealed class StatusCommand(IKernel kernel, IHost host)
{
    private static readonly string[] s_columns = ["NODE", "CLUSTER", "KERNEL", "PATCH IN FORCE", "STATE"];

    public static Subcommand Define(Services services)
    {
        var json = Subcommand.Json();
        var watch = new Option<int?>("--watch")
        {
            Description = "Show it live until Ctrl-C, and look again every SECONDS (default: 2)",
            HelpName = "SECONDS",
            Arity = ArgumentArity.ZeroOrOne,
        };
        watch.Validators.Add(result =>
        {
            var word = result.Tokens.SingleOrDefault()?.Value;
            if (word is not null && !(int.TryParse(word, out var seconds) && seconds is >= 1 and <= 3600))
                result.AddError($"'{word}' is not a number of seconds from 1 to 3600");
        });
        var command = new Subcommand(
            CommandGroup.Look, "status", "every node, the rollout, and what to do next", [json, watch],
            parsed =>
            {
                if (parsed.GetResult(watch) is null)
                    return new StatusCommand(services.Kernel, services.Host).Execute(parsed.GetValue(json));
                var every = TimeSpan.FromSeconds(parsed.GetValue(watch) ?? 2);
                return new WatchCommand(new Watcher(services.Kernel, services.Host, every)).Execute();
            })
        {
            Description = "Shows whether a rollout is under way, what you should do next, and every node with its "
                + "kernel and patch. Exit code 2 means that you must act.",
            Example = "pcmk-kpatch status --watch",
        };
        return command.Alone(watch, json);
    }

    public int Execute(bool json)
    {
        // The cluster's tools run while the kernel is read.
        var query = StatusQuery.Begin(host);
        var running = kernel.Read();
        var report = Report(query(), running);
        if (json)
            Terminal.PrintJson(report, CommandJson.Default.StatusReport);
        else
            PrintText(report);
        return report.WhatToDo is null ? Exit.NothingToDo : Exit.ActionRequired;
    }

    public static StatusReport Report(StatusQuery query, KernelView kernel)
    {
        var (cluster, here) = (query.Cluster, query.Here);
        var view = cluster.View;
        var advice = query.Explain();
        var stored = query.FindStoredProblems().Where(problem => problem != advice)
            .Select(problem => NodeState.JoinRemedy(problem.Summary, problem.WhatToDo!));
        return new StatusReport
        {
            LocalNode = view.LocalNode,
            Dc = view.Dc,
            Quorum = view.QuorumByCib && view.QuorumByMembership,
            Token = TokenStatus.Of(cluster.Token),
            Holds = [.. cluster.Holds.Select(HoldStatus.Of)],
            Drifts = [.. DriftChecks.Find(view).Select(drift => drift with { Severity = Severity.Warning })],
            Reboots = RebootStatus.Of(view.Nodes),
            LocalRun = here.Journal.Run is { } run ? RunStatus.Of(run, here.WorkerAlive) : null,
            WorkerStuck = here.Stuck?.Why,
            JournalDamaged = here.Journal.Damaged,
            Quarantined = [.. cluster.Quarantines.Select(one => one.Patch).Distinct()],
            Warnings = [.. stored, .. Warnings(query.Wanted, kernel.Release, view)],
            Summary = advice.Summary,
            WhatToDo = advice.WhatToDo,
            Nodes = [.. view.Nodes.Select(node => Node(node, view.LocalNode, kernel))],
            Rehearsal = cluster.Rehearsal is { } request
                ? RehearsalStatus.Of(request, view, DateTimeOffset.UtcNow)
                : null,
            LastRollout = LastRolloutStatus.Of(cluster.Histories),
        };
    }

    private static IEnumerable<string> Warnings(Policy? wanted, string release, ClusterView view)
    {
        if (VersionChecks.DescribeOlder(view) is { } older)
            yield return NodeState.JoinRemedy(older.ToString(), older.Remedy);
        if (wanted is { } policy && Parameters.IsPackage(policy.Patch) && Packages.Problem(release) is { } problem)
            yield return $"the newest patch package is not known: {problem}";
    }

    private static NodeStatus Node(NodeView node, string local, KernelView kernel)
    {
        var isHere = node.Name == local;
        return new NodeStatus
        {
            Name = node.Name,
            Online = node.Online,
            Standby = node.Standby,
            Availability = LiveNode.Availability(node),
            Kernel = isHere ? kernel.Release : node.Published(AttributeNames.Kernel),
            Patch = isHere ? kernel.InForce : node.Published(AttributeNames.Patch),
            State = node.Published(AttributeNames.State),
            NotPatched = node.WhyNotPatched,
            ReadNow = isHere,
            Unhealthy = node.Unhealthy,
        };
    }

    private static void PrintText(StatusReport report)
    {
        foreach (var line in Head(report))
            Terminal.Print($"{line.Word,-8} {line.Text}");
        Terminal.Print("");
        string[] heads = ["  " + s_columns[0], .. s_columns[1..]];
        string[][] rows = [heads, .. report.Nodes.Select(node => Row(node, report.LocalNode))];
        var widths = s_columns.Select((_, column) => rows.Max(row => row[column].Length)).ToArray();
        foreach (var row in rows)
            Terminal.Print(string.Join("  ", row.Select((cell, column) => cell.PadRight(widths[column]))).TrimEnd());
    }

    private static string[] Row(NodeStatus node, string local) =>
    [
        (node.Name == local ? "* " : "  ") + node.Name,
        node.Availability,
        node.Kernel ?? "unknown",
        node.Patch ?? "unknown",
        node.NotPatched is { } why ? $"not patched: {why}" : NodeState.SplitRemedy(node.State ?? "unknown").Why,
    ];

    /// <summary>The lines above the table of nodes.</summary>
    public static IEnumerable<LiveLine> Head(StatusReport report)
    {
        var tone = report.WhatToDo is null ? Tone.Plain : Tone.Bad;
        yield return new("Rollout", report.Summary, tone) { IsWrapped = true };
        if (report.WhatToDo is { } remedy)
            yield return new("To do", remedy, tone) { IsWrapped = true };
        yield return new("Cluster", $"DC {report.Dc ?? "none"}, {(report.Quorum ? "quorum" : "NO QUORUM")}");
        yield return new("Token", report.Token.ToString());
        foreach (var hold in report.Holds)
            yield return new("Held", hold.ToString());
        foreach (var drift in report.Drifts)
        {
            var comparison = drift.Command is { } command ? $". To compare them: {command}" : "";
            yield return new("Differs", drift.Why + comparison);
        }

        foreach (var reboot in RebootStatus.Describe(report.Reboots))
            yield return new("Kernel", reboot);
        if (report.Rehearsal is { } rehearsal)
            yield return new("Rehearse", rehearsal.ToString());
        if (report.LastRollout is { } last)
            yield return new("Last", last.Summary);
        if (report.JournalDamaged is { } damaged)
            yield return new("Journal", damaged);
        if (report.Quarantined.Count > 0)
        {
            var theyWere = report.Quarantined.Count == 1 ? "it was" : "they were";
            yield return new("Refused", $"{string.Join(", ", report.Quarantined)}: a node crashed while {theyWere} on "
                + "probation; see pcmk-kpatch quarantine");
        }

        foreach (var warning in report.Warnings)
            yield return new("Warning", warning);
    }
}
