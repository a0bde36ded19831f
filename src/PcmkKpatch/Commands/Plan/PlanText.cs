namespace PcmkKpatch.Commands;

/// <summary>A plan as text.</summary>
internal static class PlanText
{
    /// <summary>Prints what is known without a simulation.</summary>
    public static void PrintKnown(PlanReport report)
    {
        // A cluster with bundles has dozens of guests.
        var guests = report.Nodes.Where(node => report.View?.Node(node.Name)?.GuestOf is not null).ToList();
        var listed = guests.Count > 1 ? report.Nodes.Except(guests) : report.Nodes;
        foreach (var node in listed.OrderBy(node => node.NotPatched is not null))
            Terminal.Print(Head(node));
        if (guests.Count > 1)
        {
            Terminal.Print($"{guests.Count} guest nodes: not patched: a container uses its host's kernel, and a "
                + "virtual machine must be patched by hand");
        }

        if (report.Nodes.Count > 0)
            Terminal.Print("");
        Print("When", report.When.Summary);
        foreach (var windows in report.Windows)
            Print(windows.Parameter == "window" ? "Windows" : "Reboots", windows.Summary);
        if (report.Quorum is not null)
            Print("Quorum", report.Quorum);
        foreach (var reboot in RebootStatus.Describe(report.Reboots))
            Print("Kernel", reboot);
        Console.Out.Flush();
    }

    /// <summary>Prints the rest.</summary>
    public static void PrintForecast(PlanReport report)
    {
        Print("Plan", report.Summary);
        foreach (var (head, text) in report.Update?.Lines() ?? [])
            Print(head, text);
        PrintIssues("Refused", report.Join(GateLevel.Refuse));
        PrintIssues("Warning", report.Join(GateLevel.Warn));
        PrintRollout(report);
        foreach (var note in report.Notes)
            Print("Note", note);
        foreach (var node in report.Nodes.Where(node => node is { NotPatched: null, IsSimulated: true }))
            PrintNode(node);
    }

    public static void PrintRollout(PlanReport report)
    {
        if (report.Order.Count > 0)
            Print("Order", $"{string.Join(", ", report.Order)} (likely)");
        Print("Expect", report.Interruptions switch
        {
            null => "it is not known how often services are interrupted",
            [] => "no service is interrupted",
            var services => $"{Count(services.Sum(service => service.Times))}: {string.Join(", ", services)}",
        });

        foreach (var (head, text) in report.Trial?.Lines() ?? [])
            Print(head, text);
        Print("Takes", DescribeTime(report));
    }

    public static string DescribeTime(PlanReport report)
    {
        var source = report.EstimatedByHistory ? $"the last {report.EstimatedFrom}" : "the parameters";
        var nodes = report.Order.Count;
        var all = nodes > 1 ? $"; {Time(report.EstimatedSecondsOfAll)} for all {nodes}" : "";
        if (nodes == 1 && report.Trial is { Seconds: > 0 })
            all = $"; {Time(report.EstimatedSecondsOfAll)} with the trial";
        return $"about {Time(report.EstimatedSeconds)} a node, estimated from {source}{all}";
    }

    private static void PrintNode(NodePlan node)
    {
        const string Indent = "  ";
        Terminal.Print("");
        Terminal.Print($"{node.Name}:");
        var drain = node.DrainedBy == DrainMode.None
            ? "none: every resource stays where it is, and is down for a while if the node crashes"
            : Words(node.Drain);
        Print("Drain", drain, Indent);
        if (node.Reboot is { } reboot)
            Print("Reboot", $"{Words(reboot)}; if the node is unhealthy after the load (rollback=reboot)", Indent);
        // Nobody demotes what runs on a node that has crashed.
        var demoted = node.Crash?.Demotions.Where(demotion => demotion.Node != node.Name).ToList();
        Print("Crash", Words(node.Crash is null ? null : node.Crash with { Demotions = demoted! }), Indent);
    }

    private static void PrintIssues(string head, IEnumerable<Issue> issues)
    {
        foreach (var (first, text) in issues.SelectMany(issue => issue.Lines(head)))
            Print(first, text);
    }

    private static void Print(string head, string value, string indent = "") =>
        Terminal.Print($"{indent}{head,-8} {value}");

    private static string Head(NodePlan node)
    {
        var patch = node.Patch switch
        {
            null => "the patch in force is not known",
            "none" => "no patch in force",
            var names => $"{names} in force",
        };
        if (node.NotPatched is not null)
        {
            var kernel = node.Kernel is null ? "" : $" (kernel {node.Kernel}, {patch})";
            return $"{node.Name}: not patched: {node.NotPatched}{kernel}";
        }

        var due = node.Due switch
        {
            true when node.Update is not null => "the requested update is due",
            true when node.NewKernel is { } kernel => $"a reboot into {kernel} is due",
            true => $"{node.DuePatch ?? "a patch"} is due",
            false => "no patch is due",
            null => "it is not known whether a patch is due",
        };
        var here = node.ReadNow ? " (this node)" : "";
        var state = node.ReadNow || node.State is null ? "" : $" (state: {NodeState.Parse(node.State).InWords()})";
        return $"{node.Name}{here}: kernel {node.Kernel ?? "unknown"}, {patch}; {due}{state}";
    }

    private static string Words(Forecast? forecast)
    {
        if (forecast is null)
            return "not known";
        var words = Effects(forecast).ToList();
        return words.Count == 0 ? "nothing moves" : string.Join("; ", words);
    }

    private static IEnumerable<string> Effects(Forecast forecast)
    {
        foreach (var target in forecast.Moves.GroupBy(move => move.To))
            yield return $"{Ids(target.Select(move => move.Resource))} to {target.Key}";
        foreach (var target in forecast.Migrations.GroupBy(move => move.To))
            yield return $"{Ids(target.Select(move => move.Resource))} to {target.Key} without a stop";
        foreach (var demotion in forecast.Demotions)
            yield return $"{demotion.Resource} demoted on {demotion.Node}";
        foreach (var promotion in forecast.Promotions)
            yield return $"{promotion.Resource} promoted on {promotion.Node}";
        foreach (var move in forecast.OtherMoves)
        {
            yield return move.From == move.To
                ? $"{move.Resource} restarted on {move.To}"
                : $"{move.Resource} from {move.From} to {move.To}";
        }

        foreach (var stop in forecast.Stops)
        {
            yield return stop.Node == forecast.Node
                ? $"{stop.Resource} runs nowhere"
                : $"{stop.Resource} stops on {stop.Node}";
        }

        if (forecast.StopsOfClones.Count > 0)
            yield return $"its instances of {Ids(forecast.StopsOfClones)} stop";
        foreach (var node in forecast.Fences)
            yield return $"{node} is fenced";
    }

    public static string Count(int times) => times == 1 ? "1 interruption" : $"{times} interruptions";

    private static string Ids(IEnumerable<string> ids) => string.Join(", ", ids);

    private static string Time(long seconds) => seconds < 180 ? $"{seconds} s" : $"{(seconds + 30) / 60} min";
}
