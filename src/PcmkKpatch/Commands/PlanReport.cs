namespace PcmkKpatch.Commands;

/// <summary>The output of "pcmk-kpatch plan --json". Names are stable; new ones can be added.</summary>
internal sealed record PlanReport
{
    public const string Ready = "ready";
    public const string IsRefused = "refused";
    public const string NothingDue = "nothing due";

    /// <summary>ready, refused or nothing due.</summary>
    public required string Outcome { get; init; }

    public required string Summary { get; init; }

    /// <summary>This node's name; null if the cluster does not answer.</summary>
    public string? LocalNode { get; init; }

    /// <summary>The agent is started on this node.</summary>
    public required bool AgentStarted { get; init; }

    /// <summary>
    /// The nodes on which something is or may be due, in their likely order. All that can be patched if it is certain
    /// for none of them. Held nodes are left out, unless all are held.
    /// </summary>
    public required IReadOnlyList<string> Order { get; init; }

    /// <summary>The value of the parameter "order"; empty if no node is named.</summary>
    public string OrderParameter { get; init; } = "";

    /// <summary>
    /// How often the rollout interrupts each service, in this order; null if that was not simulated. If only some runs
    /// were, a note says so.
    /// </summary>
    public required IReadOnlyList<ServiceInterruptions>? Interruptions { get; init; }

    /// <summary>Whether and where the patch is tried under load; null if the cluster does not answer.</summary>
    public PlanTrial? Trial { get; init; }

    public required PlanTime When { get; init; }

    /// <summary>How long the run of one node takes.</summary>
    public required long EstimatedSeconds { get; init; }

    /// <summary>
    /// The estimate is the time of this node's last good run. Otherwise it follows from the parameters.
    /// </summary>
    public required bool EstimatedByHistory { get; init; }

    public required long EstimatedSecondsOfAll { get; init; }

    /// <summary>What the loss of this node would mean for quorum; null if that is not known.</summary>
    public string? Quorum { get; init; }

    /// <summary>Whether the reboot of each node into a newer kernel can wait.</summary>
    public IReadOnlyList<RebootStatus> Reboots { get; init; } = [];

    /// <summary>What differs between the nodes.</summary>
    public IReadOnlyList<PlanDrift> Drifts { get; init; } = [];

    /// <summary>What prevents a run on any node.</summary>
    public required IReadOnlyList<Issue> Refused { get; init; }

    /// <summary>The warnings that every run would give.</summary>
    public required IReadOnlyList<Issue> Warnings { get; init; }

    public required IReadOnlyList<string> Notes { get; init; }

    /// <summary>All nodes. Those that can be patched come first.</summary>
    public required IReadOnlyList<NodePlan> Nodes { get; init; }
}

/// <param name="Service">A resource or a group, or the promoted role of a clone.</param>
/// <param name="Times">How often it stops or is demoted.</param>
internal sealed record ServiceInterruptions(string Service, int Times)
{
    public override string ToString() => $"{Times} of {Service}";
}

/// <param name="Id">The id of the issue.</param>
/// <param name="Since">Since when the nodes differ, at the latest, in UTC; null if that is unknown.</param>
internal sealed record PlanDrift(string Id, string Why, DateTime? Since)
{
    public static PlanDrift Of(Issue drift) => new(drift.Id, drift.Why, drift.Since?.UtcDateTime);
}

/// <summary>When the parameters "window" and "blackout" allow runs.</summary>
/// <param name="Now">A run of the estimated length can begin now.</param>
/// <param name="Until">Until when runs are allowed; null if they are not, or if nothing ends that.</param>
/// <param name="Next">When the next run can begin; null if it can begin now, or not within two years.</param>
/// <param name="Summary">The same as a sentence.</param>
internal sealed record PlanTime(bool Now, DateTimeOffset? Until, DateTimeOffset? Next, string Summary);

internal sealed record NodePlan
{
    public required string Name { get; init; }

    /// <summary>Why no run can begin there; null if one can. Then most of the following is null or empty.</summary>
    public string? NotPatched { get; init; }

    /// <summary>The running kernel, or null if the node did not publish it.</summary>
    public string? Kernel { get; init; }

    /// <summary>The live patches in force, "none", or null if the node did not publish it.</summary>
    public string? Patch { get; init; }

    /// <summary>Kernel, patch and files were read just now. Otherwise they are what the node published last.</summary>
    public bool ReadNow { get; init; }

    /// <summary>The state that the node publishes, or null.</summary>
    public string? State { get; init; }

    /// <summary>A patch or a reboot is due; null if that is not known.</summary>
    public bool? Due { get; init; }

    /// <summary>The module name of the patch that is due; null if that is not known here.</summary>
    public string? DuePatch { get; init; }

    /// <summary>The newer kernel into which the node would be rebooted; null if that is not due or not known.</summary>
    public string? NewKernel { get; init; }

    /// <summary>What prevents a run on this node, but not on all nodes.</summary>
    public IReadOnlyList<Issue> Refused { get; init; } = [];

    public IReadOnlyList<Issue> Warnings { get; init; } = [];

    public DrainMode DrainedBy { get; init; }

    /// <summary>False if the cluster is so large that the drain of this node was not simulated.</summary>
    public bool IsSimulated { get; init; } = true;

    /// <summary>What the drain would move and stop; null if that is not known or there is no drain.</summary>
    public Forecast? Drain { get; init; }

    /// <summary>
    /// With drain=none and rollback=reboot: what that reboot would move and stop; null if that is not known.
    /// </summary>
    public Forecast? Reboot { get; init; }

    /// <summary>What happens if the node crashes in its run and is fenced; null if that is not known.</summary>
    public Forecast? Crash { get; init; }
}

/// <summary>A plan as text.</summary>
internal static class PlanText
{
    public static void Print(PlanReport report)
    {
        PrintRollout(report);
        PrintRefusals("Refused", report.Refused);
        PrintRefusals("Warning", report.Warnings);
        foreach (var note in report.Notes)
            Print("Note", note);
        foreach (var node in report.Nodes)
        {
            Terminal.Print("");
            Terminal.Print(Head(node));
            if (node.NotPatched is null)
                PrintNode(node);
        }
    }

    private static void PrintRollout(PlanReport report)
    {
        Print("Plan", report.Summary);
        if (report.Order.Count > 0)
            Print("Order", $"{string.Join(", ", report.Order)} (likely)");
        Print("Expect", report.Interruptions switch
        {
            null => "it is not known how often services are interrupted",
            [] => "no service is interrupted",
            var services => $"{Count(services.Sum(service => service.Times))}: {string.Join(", ", services)}",
        });

        if (report.Trial is { } trial)
            Print("Trial", trial.Summary);
        Print("When", report.When.Summary);
        var source = report.EstimatedByHistory ? "as this node's last good run" : "estimated from the parameters";
        var nodes = report.Order.Count;
        var all = nodes > 1 ? $"; {Minutes(report.EstimatedSecondsOfAll)} for all {nodes}" : "";
        Print("Takes", $"about {Minutes(report.EstimatedSeconds)} a node, {source}{all}");
        if (report.Quorum is not null)
            Print("Quorum", report.Quorum);
        foreach (var reboot in RebootStatus.Describe(report.Reboots))
            Print("Kernel", reboot);
    }

    private static void PrintNode(NodePlan node)
    {
        const string Indent = "  ";
        PrintRefusals("Refused", node.Refused, Indent);
        PrintRefusals("Warning", node.Warnings, Indent);
        if (!node.IsSimulated)
            return;
        var drain = node.DrainedBy == DrainMode.None
            ? "none: every resource stays where it is, and is down for a while if the node crashes"
            : Words(node.Drain);
        Print("Drain", drain, Indent);
        if (node.Reboot is { } reboot)
            Print("Reboot", $"{Words(reboot)}; if the node is unhealthy after the load (rollback=reboot)", Indent);
        Print("Crash", Words(node.Crash), Indent);
    }

    private static void PrintRefusals(string head, IEnumerable<Issue> refusals, string indent = "")
    {
        foreach (var (first, text) in refusals.SelectMany(refusal => refusal.Lines(head)))
            Print(first, text, indent);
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
            true when node.NewKernel is { } kernel => $"a reboot into {kernel} is due",
            true => $"{node.DuePatch ?? "a patch"} is due",
            false => "no patch is due",
            null => "it is not known whether a patch is due",
        };
        var here = node.ReadNow ? " (this node)" : "";
        var state = node.ReadNow || node.State is null ? "" : $" (state: {node.State})";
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

    private static string Minutes(long seconds) => $"{(seconds + 59) / 60} min";
}
