using System.Text.Json.Serialization;

namespace PcmkKpatch.Commands;

/// <summary>The output of "pcmk-kpatch plan --json". Names are stable; new ones can be added.</summary>
internal sealed record PlanReport
{
    public const string Ready = "ready";
    public const string IsRefused = "refused";
    public const string NothingDue = "nothing due";

    /// <summary>ready, refused or nothing due.</summary>
    public string Outcome { get; init; } = "";

    public string Summary { get; init; } = "";

    /// <summary>This node's name; null if the cluster does not answer.</summary>
    public string? LocalNode { get; init; }

    /// <summary>The agent is started on this node.</summary>
    public bool AgentStarted { get; init; }

    /// <summary>
    /// The nodes on which something is or may be due, in their likely order. All that can be patched if it is certain
    /// for none of them. Held nodes are left out, unless all are held.
    /// </summary>
    public IReadOnlyList<string> Order { get; init; } = [];

    /// <summary>The value of the parameter "order"; empty if no node is named.</summary>
    public string OrderParameter { get; init; } = "";

    /// <summary>
    /// How often the rollout interrupts each service, in this order; null if that was not simulated. If some runs are
    /// only estimated, a note says so.
    /// </summary>
    public IReadOnlyList<ServiceInterruptions>? Interruptions { get; init; }

    /// <summary>Whether and where the patch is tried under load; null if the cluster does not answer.</summary>
    public PlanTrial? Trial { get; init; }

    public required PlanTime When { get; init; }

    /// <summary>The next three windows of each parameter that has some.</summary>
    public IReadOnlyList<PlanWindows> Windows { get; init; } = [];

    /// <summary>How long the run of one node takes.</summary>
    public long EstimatedSeconds { get; init; }

    /// <summary>The estimate follows from earlier runs or rehearsals, and not only from the parameters.</summary>
    public bool EstimatedByHistory { get; init; }

    /// <summary>run, rehearsal or parameters.</summary>
    public string EstimatedFrom { get; init; } = "";

    public long EstimatedSecondsOfAll { get; init; }

    /// <summary>What the loss of this node would mean for quorum; null if that is not known.</summary>
    public string? Quorum { get; init; }

    /// <summary>Whether the reboot of each node into a newer kernel can wait.</summary>
    public IReadOnlyList<RebootStatus> Reboots { get; init; } = [];

    /// <summary>The requested update, or null.</summary>
    public UpdateStatus? Update { get; init; }

    /// <summary>What differs between the nodes.</summary>
    public IReadOnlyList<PlanDrift> Drifts { get; init; } = [];

    /// <summary>What prevents a run on any node.</summary>
    public IReadOnlyList<Issue> Refused { get; init; } = [];

    /// <summary>The warnings that every run would give.</summary>
    public IReadOnlyList<Issue> Warnings { get; init; } = [];

    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>All nodes. Those that can be patched come first.</summary>
    public required IReadOnlyList<NodePlan> Nodes { get; init; }

    /// <summary>The cluster for which the plan was made.</summary>
    [JsonIgnore]
    public ClusterView? View { get; init; }

    /// <summary>The refusals or the warnings: first those of the cluster, then those of each node.</summary>
    public IEnumerable<Finding> FindAll(GateLevel level)
    {
        var isRefusal = level == GateLevel.Refuse;
        var ofNodes = Nodes.SelectMany(
            node => (isRefusal ? node.Refused : node.Warnings).Select(issue => new Finding(issue, node.Name)));
        return (isRefusal ? Refused : Warnings).Select(issue => new Finding(issue)).Concat(ofNodes);
    }

    /// <summary>The same as you read them: each once, with its nodes.</summary>
    public IReadOnlyList<Issue> Join(GateLevel level) =>
        new FindingList(View?.Nodes ?? []).Join(FindAll(level), localNode: null);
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

/// <param name="Parameter">window or reboot_window.</param>
/// <param name="Starts">When the next ones open, apart from a blackout. One that is open is left out.</param>
/// <param name="Summary">The same in the time zone of the windows.</param>
internal sealed record PlanWindows(string Parameter, IReadOnlyList<DateTimeOffset> Starts, string Summary)
{
    public static IEnumerable<PlanWindows> Of(Policy policy, DateTimeOffset now) =>
        from timetable in ((Timetable[])[policy.Timetable(), policy.Timetable(true)]).DistinctBy(one => one.Parameter)
        let starts = timetable.ListOpenings(now).Select(one => one.Start).Where(start => start > now).Take(3).ToList()
        where !timetable.Windows.AreNone && starts.Count > 0
        let dates = string.Join(", ", starts.Select(timetable.DescribeLocally))
        select new PlanWindows(timetable.Parameter, starts, $"{dates} ({timetable.Zone.Id})");
}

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

    /// <summary>The id of the update that is due before that reboot, or null.</summary>
    public string? Update { get; init; }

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
