using System.CommandLine;
using System.Text;

namespace PcmkKpatch.Commands;

/// <summary>pcmk-kpatch status: the rollout as this node sees it. Changes nothing.</summary>
internal sealed class StatusCommand(IKernel kernel, IHost host)
{
    public static Subcommand Define(Services services)
    {
        var json = Subcommand.Json();
        var watch = new Option<string?>("--watch")
        {
            Description = "Show it live until Ctrl-C, and look again every SECONDS (default: 2)",
            HelpName = "SECONDS",
            Arity = ArgumentArity.ZeroOrOne,
        };
        watch.Validators.Add(result =>
        {
            var word = result.Tokens.SingleOrDefault()?.Value;
            if (word is not null && Durations.Read(word, out _) is not { TotalSeconds: >= 1 and <= 3600 })
                result.AddError($"'{word}' is not a number of seconds from 1 to 3600");
        });
        var command = new Subcommand(
            CommandGroup.Everyday, "status", "every node, the rollout, and what to do next", [json, watch],
            parsed =>
            {
                if (parsed.GetResult(watch) is null)
                    return new StatusCommand(services.Kernel, services.Host).Execute(parsed.GetValue(json));
                var every = Durations.Read(parsed.GetValue(watch) ?? "2", out _)!.Value;
                return new WatchCommand(new Watcher(services.Kernel, services.Host, every)).Execute();
            })
        {
            Description = "Shows whether all services run, whether a rollout is under way, what you should do next, "
                + "and every node with its kernel and patch. Exit code 2 means that you must act, and 1 that this is "
                + "unknown.",
            Example = "pcmk-kpatch status --watch",
        };
        return command.Alone(watch, json);
    }

    public int Execute(bool json)
    {
        // The cluster's tools run while the kernel is read.
        var ask = StatusQuery.Begin(host);
        var running = kernel.Read();
        var query = ask().WithInstalledPatch(kernel, running.Release);
        var report = Report(query, running);
        if (json)
            Terminal.PrintJson(report, CommandJson.Default.StatusReport);
        else
            PrintText(new StatusPage(query, report).View());
        if (report.WhatToDo is not null)
            return Exit.ActionRequired;
        return report.IsUnknown ? Exit.NotDone : Exit.NothingToDo;
    }

    // The lines have no characters of others that could control the terminal.
    private static void PrintText(LiveStatusView view)
    {
        var lines = LiveScreen.Page(view, Screen.Size().Width, Screen.MayColour);
        Posix.WriteToOutput(Encoding.UTF8.GetBytes(string.Concat(lines.Select(line => line + "\n"))));
    }

    public static StatusReport Report(Situation query, KernelView kernel)
    {
        var (view, here) = (query.View, query.Here);
        var advice = Adviser.Advise(query);
        var stored = Adviser.FindStoredProblems(query).Where(problem => problem != advice)
            .Select(problem => new RequiredAction(problem.Summary, problem.WhatToDo!).ToString());
        return new StatusReport
        {
            Cluster = query.Name,
            LocalNode = view.LocalNode,
            Dc = view.Dc,
            Quorum = view.QuorumByCib && view.QuorumByMembership,
            Services = ServicesStatus.Of(query),
            Token = TokenStatus.Of(query.Token),
            Holds = [.. query.Holds.Select(HoldStatus.Of)],
            Drifts = [.. DriftChecks.Find(view).Select(drift => drift with { Severity = Severity.Warning })],
            Reboots = RebootStatus.Of(view.Nodes),
            LocalRun = here.Journal.Run is { } run ? RunStatus.Of(run, here.WorkerAlive) : null,
            WorkerStuck = here.Stuck?.Why,
            JournalDamaged = here.Journal.Damaged,
            Quarantined = [.. query.Quarantines.Select(one => one.Patch).Distinct()],
            Warnings = [.. stored, .. Warnings(query.Wanted, kernel.Release)],
            Summary = advice.Summary,
            WhatToDo = advice.WhatToDo,
            IsUnknown = advice.IsUnknown,
            Hint = advice.Hint,
            Nodes = [.. view.Nodes.Select(node => Node(node, view.LocalNode, kernel))],
            Rehearsal = query.Rehearsal is { } request
                ? RehearsalStatus.Of(request, view, query.Now)
                : null,
            Update = query.Update is { } update ? UpdateStatus.Of(update, query.Policy) : null,
            LastUpdate = query.LastUpdate?.UtcDateTime,
            Behind = query.Behind,
            TakenBack = query.Log.TakenBack,
            LeftOpen = StatusNotes.DescribeLeftOpen(query),
            SecurityUpdates = SecurityUpdates.OfAll(view.Nodes),
            Approved = query.Update is null ? LackingPackages.DescribeApproved(query.Policy) : null,
            LastRollout = LastRolloutStatus.Of(query.Histories),
        };
    }

    private static IEnumerable<string> Warnings(Policy? wanted, string release)
    {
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
            Kernel = isHere ? kernel.Release : node.Published(AttributeNames.Kernel),
            Patch = isHere ? kernel.InForce : node.Published(AttributeNames.Patch),
            State = node.Published(AttributeNames.State),
            NotPatched = node.WhyNotPatched,
            ReadNow = isHere,
            Unhealthy = node.Unhealthy,
            SecurityUpdates = SecurityUpdates.Of(node),
        };
    }
}
