namespace PcmkKpatch.Core.Metrics;

/// <summary>
/// The metrics of this node for Prometheus, with its naming conventions: times in seconds, moments in seconds since
/// 1970, texts as labels of an _info metric that is always 1, and a state as 1 for the current value and 0 for all
/// others. Each explains itself.
/// </summary>
public static class MetricsText
{
    public static string Of(MetricsView view)
    {
        var text = new PrometheusText();
        text.Gauge("build_info", "The version of pcmk-kpatch on this node.", new Sample(1, ("version", view.Version)));
        text.Gauge("collected_timestamp_seconds", "When these metrics were collected, in seconds since 1970.", view.At);
        text.Gauge("unknown", "Whether this could not be read, so that its metrics are missing.", Unknowns(view));
        AddKernel(text, view);
        AddAgent(text, view);
        AddCurrentRun(text, view.Journal.Run);
        AddLastRun(text, view.Last.OrNull());
        text.Gauge(
            "cluster_info",
            "The name of this node's cluster.",
            view.ClusterName is { } name ? [new Sample(1, ("name", name))] : []);
        text.Gauge(
            "cluster_up",
            "Whether the cluster answers on this node. If not, the cluster's metrics are missing.",
            view.Cluster.IsKnown(out var cluster, out _));
        if (cluster is not null)
            ClusterMetrics.Add(text, cluster);
        return text.ToString();
    }

    private static IEnumerable<Sample> Unknowns(MetricsView view)
    {
        (string What, bool IsKnown)[] all =
        [
            ("kernel", view.Kernel.IsKnown(out _, out _)),
            ("installed_kernels", view.Installed.IsKnown(out _, out _)),
            ("end_of_life", view.EndOfLife.IsKnown(out _, out _)),
            ("parameters", view.Policy.IsKnown(out _, out _)),
            ("patch", view.PatchState.IsKnown(out _, out _)),
            ("journal", view.Journal.Damaged is null),
            ("last_run", view.Last.IsKnown(out _, out _)),
            ("quarantine", view.Quarantined.IsKnown(out _, out _)),
        ];
        return all.Select(value => Sample.Of(!value.IsKnown, ("what", value.What)));
    }

    private static void AddKernel(PrometheusText text, MetricsView view)
    {
        if (!view.Kernel.IsKnown(out var kernel, out _))
            return;
        var inForce = kernel.Patches.Where(patch => patch.InForce).ToList();
        text.Gauge("kernel_info", "The running kernel of this node.", new Sample(1, ("release", kernel.Release)));
        text.Gauge(
            "patch_info",
            "A live patch that is in force in this node's kernel.",
            inForce.Select(patch => new Sample(1, ("patch", patch.Name), ("build_id", patch.BuildId ?? ""))));
        text.Gauge("patches_in_force", "The number of live patches in force in this node's kernel.", inForce.Count);
        text.Gauge(
            "patch_transition_running",
            "Whether a patch transition is in progress in this node's kernel.",
            kernel.Patches.Any(patch => patch.InTransition));

        var ends = view.EndOfLife.IsKnown(out var table, out _) ? Ends(table, kernel).ToList() : [];
        text.Gauge(
            "end_of_life_timestamp_seconds",
            "When the vendor's support for this node's kernel or patch ends, in seconds since 1970.",
            ends.Select(end => Sample.Of(end.Over, ("kind", end.Kind), ("name", end.Name))));
        var isOver = ends.Any(end => end.Kind == "kernel" && end.Over <= view.At);
        text.Gauge(
            "reboot_due",
            "Whether a newer kernel is installed, or the support for this one is over. It may wait: see node_reboot.",
            RebootDue(view, kernel, isOver));
    }

    private static IEnumerable<(string Kind, string Name, DateTimeOffset Over)> Ends(EndOfLife table, KernelView kernel)
    {
        // The last day is still supported.
        static DateTimeOffset After(DateOnly lastDay) => new(lastDay.AddDays(1), TimeOnly.MinValue, TimeSpan.Zero);
        if (table.OfKernel(kernel.Release) is { } end)
            yield return ("kernel", kernel.Release, After(end));
        foreach (var patch in kernel.Patches.Where(patch => patch.InForce))
        {
            if (table.OfPatch(patch.Name) is { } last)
                yield return ("patch", patch.Name, After(last));
        }
    }

    private static IEnumerable<Sample> RebootDue(MetricsView view, KernelView kernel, bool isOver)
    {
        if (view.Installed.IsKnown(out var installed, out _))
        {
            var newer = KernelUpdateChecks.FindNewer(kernel.Release, installed);
            yield return Sample.Of(newer is not null, ("reason", "newer_kernel_installed"));
        }

        if (view.EndOfLife.IsKnown(out _, out _))
            yield return Sample.Of(isOver, ("reason", "end_of_life"));
    }

    private static void AddAgent(PrometheusText text, MetricsView view)
    {
        bool? isStarted = view.Policy.IsKnown(out var policy, out _) ? policy is not null : null;
        var state = view.PatchState.IsKnown(out var known, out _) ? known : null;
        bool? isDue = state is null ? null : state == PatchState.Due;
        bool? isUnusable = state is null ? null : state == PatchState.Unusable;
        text.Gauge("agent_started", "Whether the agent is started on this node.", isStarted);
        text.Gauge("patch_due", "Whether a live patch must be loaded on this node.", isDue);
        text.Gauge(
            "patch_unusable",
            "Whether the configured live patch cannot be used; see pcmk-kpatch status on this node.",
            isUnusable);
        text.Gauge("worker_running", "Whether a worker is running on this node.", view.WorkerRunning);
        text.Gauge("worker_stuck", "Whether the worker on this node is stopped or hangs.", view.WorkerStuck);
        text.Gauge(
            "quarantined_patches",
            "The number of live patches that are quarantined because this node crashed with them.",
            view.Quarantined.IsKnown(out var count, out _) ? count : (double?)null);
        text.Gauge(
            "action_required",
            "Whether you must act; see pcmk-kpatch status on this node.",
            view.IsActionUnknown ? (bool?)null : view.ActionRequired is not null);
        if (view.ActionRequired is { } why)
            text.Gauge("action_required_info", "Why you must act.", new Sample(1, ("reason", why)));
    }

    private static void AddCurrentRun(PrometheusText text, Run? run)
    {
        text.Gauge(
            "run_phase",
            "The phase of this node's current run: 1 for that phase, 0 for all others.",
            Enum.GetValues<Phase>().Select(phase => Sample.Of(run?.Phase == phase, ("phase", phase.Word()))));
        if (run is null)
            return;
        text.Gauge("run_info", "This node's current run.", new Sample(
            1,
            ("run", run.Id),
            ("patch", run.Patch?.Name ?? ""),
            ("rehearsal", run.Rehearsal is null ? "false" : "true")));
        text.Gauge(
            "run_start_timestamp_seconds", "When this node's current run started, in seconds since 1970.", run.Started);
    }

    private static void AddLastRun(PrometheusText text, Run? last)
    {
        if (last is null)
            return;
        var withToken = last.Ended - last.TokenTaken;
        text.Gauge("last_run_info", "The last run that ended on this node, and its verdict.", new Sample(
            1, ("run", last.Id), ("verdict", last.Verdict.Word()), ("patch", last.Patch?.Name ?? "")));
        text.Gauge(
            "last_run_success",
            "Whether the last run on this node succeeded, or only waits for a trial.",
            last.Verdict.IsSuccess() || last.Verdict == Verdict.Deferred);
        text.Gauge(
            "last_run_start_timestamp_seconds", "When the last run started, in seconds since 1970.", last.Started);
        text.Gauge("last_run_end_timestamp_seconds", "When the last run ended, in seconds since 1970.", last.Ended);
        text.Gauge(
            "last_run_duration_seconds",
            "How long the last run held the rollout token.",
            withToken >= TimeSpan.Zero ? withToken?.TotalSeconds : null);
        text.Gauge(
            "last_run_phase_duration_seconds",
            "How long the last run was in each phase. In acquire it waited for the token.",
            PhaseTimes(last));
    }

    // By the system clock. If it was set during the run, no time is negative.
    private static IEnumerable<Sample> PhaseTimes(Run last)
    {
        if (last.Ended is not { } ended)
            return [];
        var ends = last.Timeline.Skip(1).Select(next => next.At).Append(ended);
        return last.Timeline
            .Zip(ends, (start, end) => (start.Phase, Seconds: (end - start.At).TotalSeconds))
            .GroupBy(part => part.Phase, part => part.Seconds)
            .Select(phase => new Sample(Math.Max(0, phase.Sum()), ("phase", phase.Key.Word())));
    }
}

/// <summary>The metrics of the cluster, as this node sees it. During a partition the nodes may disagree.</summary>
internal static class ClusterMetrics
{
    private const string Absent = "absent";

    public static void Add(PrometheusText text, ClusterMetricsView cluster)
    {
        var view = cluster.View;
        text.Gauge(
            "cluster_quorum",
            "Whether the cluster has quorum, as seen from this node.",
            view.QuorumByCib && view.QuorumByMembership);
        text.Gauge("drained", "Whether a run has put this node in standby.", cluster.Drained);
        text.Gauge("holds", "The number of holds that prevent runs, as seen from this node.", cluster.Holds.Count);
        AddToken(text, cluster.Token, cluster.TokenOverdue);
        UpdateMetrics.Add(text, cluster);
        AddDrift(text, view);
        AddNodes(text, view.Nodes);
    }

    private static void AddToken(PrometheusText text, Token? token, bool overdue)
    {
        var state = token?.State.Word() ?? Absent;
        var states = Enum.GetValues<TokenState>().Select(known => known.Word()).Append(Absent);
        text.Gauge(
            "token_state",
            "The state of the rollout token, as seen from this node: 1 for that state, 0 for all others.",
            states.Select(name => Sample.Of(name == state, ("state", name))));
        if (token is { State: TokenState.Held or TokenState.Parked or TokenState.Halted })
        {
            text.Gauge(
                "token_info",
                "Who holds the rollout token or halted the rollout, and why, as seen from this node.",
                new Sample(1, ("state", state), ("node", token.Node), ("run", token.Run), ("reason", token.Reason)));
        }

        text.Gauge(
            "token_since_timestamp_seconds",
            "Since when the token has had this state, in seconds since 1970.",
            token is null ? null : CibText.Moment(token.Since));
        text.Gauge(
            "token_overdue", "Whether a run has held the rollout token for longer than any run should take.", overdue);
    }

    private static void AddDrift(PrometheusText text, ClusterView view)
    {
        var drifts = DriftChecks.Find(view).ToList();
        (string Kind, string Id)[] kinds =
        [
            ("kernel", Catalogue.FleetKernelDrift.Id),
            ("patch", Catalogue.FleetPatchDrift.Id),
            ("version", Catalogue.FleetVersionDrift.Id),
            ("packages", Catalogue.FleetPackageDrift.Id),
            ("unknown", Catalogue.FleetUnknown.Id),
        ];
        text.Gauge(
            "drift",
            "Whether the nodes have different software. Kind unknown: some nodes do not say what they have.",
            kinds.Select(kind => Sample.Of(drifts.Exists(drift => drift.Id == kind.Id), ("kind", kind.Kind))));
        var known =
            from kind in kinds
            let since = drifts.Where(drift => drift.Id == kind.Id).Min(drift => drift.Since)
            where since is not null
            select Sample.Of(since.Value, ("kind", kind.Kind));
        text.Gauge(
            "drift_since_timestamp_seconds",
            "Since when, at the latest, the nodes have had different software, in seconds since 1970.",
            known);
    }

    private static void AddNodes(PrometheusText text, IReadOnlyList<NodeView> nodes)
    {
        text.Gauge(
            "node_online",
            "Whether a node is online, as seen from this node.",
            nodes.Select(node => Sample.Of(node.Online, ("node", node.Name))));
        text.Gauge(
            "node_standby",
            "Whether a node is in standby, as seen from this node.",
            nodes.Select(node => Sample.Of(node.Standby, ("node", node.Name))));
        var online = nodes.Where(node => node.Online).ToList();
        text.Gauge(
            "node_info",
            "The kernel and the live patches that a node has published, as seen from this node.",
            online.Where(node => node[AttributeNames.Patch].Length > 0).Select(node => new Sample(
                1,
                ("node", node.Name),
                ("kernel", node[AttributeNames.Kernel]),
                ("patch", node[AttributeNames.Patch]))));
        text.Gauge(
            "node_state_info",
            "The state that a node has published, in one word, as seen from this node.",
            online.Where(node => node.State.Length > 0).Select(node => new Sample(
                1, ("node", node.Name), ("state", NodeState.Parse(node.State).Word))));
        RebootMetrics.Add(text, online.Where(node => node.IsMember));
    }
}

/// <summary>What the metrics are made from.</summary>
public sealed record MetricsView
{
    /// <summary>The version of this program.</summary>
    public required string Version { get; init; }

    /// <summary>When it was read.</summary>
    public required DateTimeOffset At { get; init; }

    public required Fact<KernelView> Kernel { get; init; }

    /// <summary>The releases of the installed kernels.</summary>
    public required Fact<IReadOnlyList<string>> Installed { get; init; }

    /// <summary>The administrator's table of support dates.</summary>
    public required Fact<EndOfLife> EndOfLife { get; init; }

    /// <summary>The parameters of the agent; null if it is not started on this node.</summary>
    public required Fact<Policy?> Policy { get; init; }

    /// <summary>Whether the wanted patch must be loaded; null if the agent is not started.</summary>
    public required Fact<PatchState?> PatchState { get; init; }

    public required bool WorkerRunning { get; init; }

    public required bool WorkerStuck { get; init; }

    public required JournalEntry Journal { get; init; }

    /// <summary>The last run that ended on this node; null if there is none.</summary>
    public required Fact<Run?> Last { get; init; }

    /// <summary>The number of patches that are quarantined because this node crashed.</summary>
    public required Fact<int> Quarantined { get; init; }

    /// <summary>Why an administrator must act; null if nobody must.</summary>
    public required string? ActionRequired { get; init; }

    /// <summary>The node that is in its run cannot be asked.</summary>
    public bool IsActionUnknown { get; init; }

    /// <summary>It is also known while the cluster is down. Null if it has none.</summary>
    public string? ClusterName { get; init; }

    public required Fact<ClusterMetricsView> Cluster { get; init; }
}

/// <summary>The cluster's part of the metrics.</summary>
/// <param name="View">The cluster.</param>
/// <param name="Token">The token; null if there is none.</param>
/// <param name="TokenOverdue">The token was taken longer ago than any run should take.</param>
/// <param name="Drained">A run has put this node in standby.</param>
/// <param name="Holds">The holds in force.</param>
public sealed record ClusterMetricsView(
    ClusterView View, Token? Token, bool TokenOverdue, bool Drained, IReadOnlyList<Hold> Holds)
{
    /// <summary>The requested update, or null.</summary>
    public UpdateRequest? Update { get; init; }

    /// <inheritdoc cref="Situation.Behind"/>
    public IReadOnlyList<string> Behind { get; init; } = [];

    /// <summary>The newest <see cref="NodeHistory.LastUpdate"/> of all nodes, or null.</summary>
    public DateTimeOffset? LastUpdate { get; init; }
}
