using System.Text.Json.Serialization;

namespace PcmkKpatch.Commands;

/// <summary>The output of "pcmk-kpatch status --json". Names are stable; new ones can be added.</summary>
internal sealed record StatusReport
{
    /// <summary>The name of the cluster, or null.</summary>
    public string? Cluster { get; init; }

    public required string LocalNode { get; init; }

    public required string? Dc { get; init; }

    /// <summary>Both the CIB and the membership say that there is quorum.</summary>
    public required bool Quorum { get; init; }

    public required ServicesStatus Services { get; init; }

    public required TokenStatus Token { get; init; }

    /// <summary>The holds in force.</summary>
    public required IReadOnlyList<HoldStatus> Holds { get; init; }

    /// <summary>What differs between the nodes.</summary>
    public required IReadOnlyList<Issue> Drifts { get; init; }

    /// <summary>Whether the reboot of each node into a newer kernel can wait.</summary>
    public required IReadOnlyList<RebootStatus> Reboots { get; init; }

    /// <summary>This node's unfinished run, or null.</summary>
    public required RunStatus? LocalRun { get; init; }

    /// <summary>Why this node's worker makes no progress, or null.</summary>
    public required string? WorkerStuck { get; init; }

    public required string? JournalDamaged { get; init; }

    /// <summary>The patches that no node loads, because one crashed while they were on probation.</summary>
    public required IReadOnlyList<string> Quarantined { get; init; }

    /// <summary>Settings of this node that can cause trouble.</summary>
    public required IReadOnlyList<string> Warnings { get; init; }

    public required string Summary { get; init; }

    /// <summary>What you must do, or null.</summary>
    public required string? WhatToDo { get; init; }

    /// <inheritdoc cref="Advice.IsUnknown"/>
    public bool IsUnknown { get; init; }

    /// <inheritdoc cref="Advice.Hint"/>
    [JsonIgnore]
    public string? Hint { get; init; }

    public required IReadOnlyList<NodeStatus> Nodes { get; init; }

    /// <summary>The requested rehearsal, or null.</summary>
    public required RehearsalStatus? Rehearsal { get; init; }

    /// <summary>The requested update, or null.</summary>
    public UpdateStatus? Update { get; init; }

    /// <inheritdoc cref="ClusterMetricsView.LastUpdate"/>
    public DateTime? LastUpdate { get; init; }

    /// <inheritdoc cref="Situation.Behind"/>
    public IReadOnlyList<string> Behind { get; init; } = [];

    /// <inheritdoc cref="UpdateLog.TakenBack"/>
    public IReadOnlyList<InstalledPackage> TakenBack { get; init; } = [];

    /// <inheritdoc cref="StatusNotes.DescribeLeftOpen"/>
    public string? LeftOpen { get; init; }

    /// <inheritdoc cref="Core.Kernel.SecurityUpdates.OfAll"/>
    public SecurityUpdates? SecurityUpdates { get; init; }

    /// <summary>What this node lacks of the approved file, or null.</summary>
    public string? Approved { get; init; }

    /// <summary>The last rollout with at least one run that has ended, or null.</summary>
    public required LastRolloutStatus? LastRollout { get; init; }
}

internal sealed record NodeStatus
{
    public required string Name { get; init; }

    public required bool Online { get; init; }

    public required bool Standby { get; init; }

    /// <summary>The running kernel, or null if the node did not publish it.</summary>
    public required string? Kernel { get; init; }

    /// <summary>The live patches in force, "none", or null if the node did not publish it.</summary>
    public required string? Patch { get; init; }

    public required string? State { get; init; }

    /// <summary>Why pcmk-kpatch never patches this node, or null for a full member.</summary>
    public required string? NotPatched { get; init; }

    /// <summary>
    /// Kernel and patch were read from the kernel just now. Otherwise they are what the node published last.
    /// </summary>
    public required bool ReadNow { get; init; }

    /// <summary>Pacemaker moves resources away because of the node's health.</summary>
    public required bool Unhealthy { get; init; }

    /// <summary>The security advisories that it has not installed, or null if that is unknown.</summary>
    public SecurityUpdates? SecurityUpdates { get; init; }
}

/// <param name="State">absent, free, held, parked, halted or unreadable.</param>
/// <param name="Since">Since when, by the holder's clock.</param>
/// <param name="Why">Why it is parked or halted.</param>
internal sealed record TokenStatus(string State, string? Node, string? Run, string? Since, string? Why)
{
    /// <summary>The node that should start next; null if any may.</summary>
    public string? Next { get; init; }

    public static TokenStatus Of(Token? token)
    {
        if (token is null)
            return new("absent", null, null, null, null);
        var state = token.State.Word();
        return new(state, OrNull(token.Node), OrNull(token.Run), OrNull(token.Since), OrNull(token.Reason))
        {
            Next = token.Next,
        };
    }

    private static string? OrNull(string text) => text.Length > 0 ? text : null;
}

/// <param name="Node">The held node; null for all nodes.</param>
/// <param name="Until">The end of the hold in UTC; null if it lasts until you clear it.</param>
/// <param name="Unreadable">The text of a hold that this version cannot read. It holds every node.</param>
internal sealed record HoldStatus(string? Node, DateTime? Until, string? By, string? Reason, string? Unreadable)
{
    public static HoldStatus Of(StoredHold stored)
    {
        var hold = stored.Hold;
        if (hold.IsUnreadable)
            return new(stored.Node, Until: null, By: null, Reason: null, Unreadable: hold.Text);
        var reason = hold.Reason.Length > 0 ? hold.Reason : null;
        return new(stored.Node, hold.Until?.UtcDateTime, hold.By, reason, Unreadable: null);
    }

    public override string ToString()
    {
        if (Unreadable is not null)
            return $"every node, because this version cannot read the hold of {Node ?? "all nodes"}: {Unreadable}";
        var until = Until?.ToString("' until 'yyyy-MM-dd HH:mm 'UTC'");
        var by = By is null ? "" : $" by {By}";
        var reason = Reason is null ? "" : $": {Reason}";
        return $"{Node ?? "every node"}{until}{by}{reason}";
    }
}

/// <param name="Open">The nodes that have not finished it.</param>
/// <param name="Unreadable">The text of a request that this version cannot read, or null.</param>
/// <param name="Stale">The request is too old: no node will begin with it.</param>
internal sealed record RehearsalStatus(
    string? Id, string? By, string? Since, IReadOnlyList<string> Open, string? Unreadable, bool Stale)
{
    public static RehearsalStatus Of(RehearsalRequest request, ClusterView view, DateTimeOffset now)
    {
        if (request.IsUnreadable)
            return new(Id: null, By: null, Since: null, Open: [], Unreadable: request.Text, Stale: false);
        var open = RehearsalOutcome.FindOpen(request, view);
        return new(request.Id, request.By, request.Since, open, Unreadable: null, Stale: request.IsExpired(now));
    }

    public override string ToString()
    {
        if (Unreadable is not null)
            return $"this version cannot read the request for a rehearsal: {Unreadable}";
        if (Stale)
            return $"{Id} by {By} since {Since}; too old to begin. Cancel it: pcmk-kpatch rehearse --cancel";
        return Open.Count > 0
            ? $"{Id} by {By} since {Since}; not finished on: {string.Join(", ", Open)}"
            : $"{Id} by {By} since {Since}; every node has finished it. See the result: pcmk-kpatch rehearse --follow";
    }
}

/// <param name="Outcome">patched, failed or postponed.</param>
/// <param name="Began">When its first run began, by that node's clock.</param>
/// <param name="Seconds">How long it took until its last run ended.</param>
/// <param name="Nodes">How the last run of each node ended.</param>
internal sealed record LastRolloutStatus(
    string Summary, string Outcome, DateTime Began, double Seconds, IReadOnlyDictionary<string, string> Nodes)
{
    public static LastRolloutStatus? Of(IEnumerable<NodeHistory> histories)
    {
        if (RolloutHistory.Group(histories.SelectMany(PastRun.Of)) is not [.., var last])
            return null;
        return new(
            Summary: last.Sentence,
            Outcome: last.Outcome,
            Began: last.Began.UtcDateTime,
            Seconds: last.Took.TotalSeconds,
            Nodes: last.LastOfEach.ToDictionary(run => run.Node, run => run.Word));
    }
}

/// <summary>An unfinished run.</summary>
/// <param name="Phase">The phase that it is in.</param>
/// <param name="Verdict">How it will end, as far as that is known.</param>
internal sealed record RunStatus(string Id, string Phase, string Verdict, string Why, bool WorkerAlive)
{
    public static RunStatus Of(Run run, bool isWorkerAlive) => new(
        run.Id,
        run.Phase.Word(),
        run.Verdict.Word(),
        run.Reason,
        isWorkerAlive);
}

/// <summary>Whether the reboot of a node into a newer kernel can wait.</summary>
/// <param name="Answer">wait, reboot or unknown.</param>
/// <param name="Newer">The newest installed kernel; null if none is newer, or if that is not known.</param>
/// <param name="Open">The number of open CVEs; null if it is not known.</param>
/// <param name="Cves">At most ten of them, the most severe ones first.</param>
/// <param name="Source">dnf, or the package in whose changelog they are.</param>
/// <param name="SourceDate">The date of dnf's metadata, or of the newest entry in that changelog.</param>
/// <param name="PatchesEnded">The live patches for its kernel have ended, or have probably ended.</param>
/// <param name="NextStep">What to do on the node; null if there is nothing to do.</param>
internal sealed record RebootStatus(
    string Node, string Answer, string Why, string? Newer, int? Open, IReadOnlyList<string> Cves, string? Source,
    DateOnly? SourceDate, bool PatchesEnded, string? NextStep)
{
    private RebootNeed Need { get; init; } = new(RebootAnswer.Unknown, Why);

    public static IReadOnlyList<RebootStatus> Of(IEnumerable<NodeView> nodes) =>
        [.. nodes.Where(node => node is { IsMember: true, Online: true }).Select(Of)];

    /// <summary>A line for each node that may need a reboot. Nodes with the same answer share one.</summary>
    public static IEnumerable<string> Describe(IEnumerable<RebootStatus> nodes) => nodes
        .Where(node => node.Need.IsWorthShowing)
        .GroupBy(node => node.Need.Message, node => node.Node, StringComparer.Ordinal)
        .Select(group => $"{string.Join(", ", group)}: {group.Key}");

    public override string ToString() => Need.Sentence;

    private static RebootStatus Of(NodeView node)
    {
        var need = RebootNeed.Of(node);
        return new(
            Node: node.Name,
            Answer: need.Answer.Word(),
            Why: need.Why,
            Newer: need.Newer,
            Open: need.Open,
            Cves: need.Cves,
            Source: need.Source,
            SourceDate: need.SourceDate,
            PatchesEnded: need.HaveEnded,
            NextStep: need.NextStep)
        {
            Need = need,
        };
    }
}
