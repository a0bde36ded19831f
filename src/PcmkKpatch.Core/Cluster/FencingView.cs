namespace PcmkKpatch.Core.Cluster;

/// <summary>Whether the cluster could fence this node now, and which nodes were fenced lately.</summary>
public sealed record FencingView
{
    /// <summary>This node.</summary>
    public required string Node { get; init; }

    /// <summary>The cluster property stonith-enabled; null if it is not known.</summary>
    public required bool? Enabled { get; init; }

    /// <summary>
    /// The properties that turn fencing off. Since Pacemaker 3.0.2, fencing-enabled overrides stonith-enabled.
    /// </summary>
    public IReadOnlyList<string> DisabledBy { get; init; } = [];

    /// <summary>The fence devices; null if they are not known.</summary>
    public required IReadOnlyList<FenceDevice>? Devices { get; init; }

    /// <summary>
    /// The fencing levels of this node, each with its devices. Any level is enough, but all its devices must succeed.
    /// Empty if there are none: then any device is enough.
    /// </summary>
    public IReadOnlyList<IReadOnlyList<string>> Levels { get; init; } = [];

    /// <summary>
    /// A node that loses the cluster is reset by its own watchdog (sbd without a device); null if not known.
    /// </summary>
    public required bool? Watchdog { get; init; }

    /// <summary>The fencing history of all nodes, the newest first; null if it is not known.</summary>
    public required IReadOnlyList<FenceEvent>? History { get; init; }

    /// <summary>What could not be read, one sentence each.</summary>
    public IReadOnlyList<string> Unknown { get; init; } = [];

    /// <summary>The last completed attempt to fence this node, or null.</summary>
    public FenceEvent? LastOfThisNode
    {
        get
        {
            bool IsOfThisNode(FenceEvent e) => string.Equals(e.Target, Node, StringComparison.OrdinalIgnoreCase);
            var attempts = History?.Where(e => e.Result != FenceResult.Pending && e.IsolatesNode && IsOfThisNode(e));
            return attempts?.MaxBy(e => e.Completed);
        }
    }
}

/// <summary>A fence device of the cluster.</summary>
/// <param name="Id">The id of its resource.</param>
/// <param name="CanFence">It can fence this node; null if that is not known.</param>
/// <param name="Works">It is started without a failed operation, and a node other than this one can use it.</param>
public sealed record FenceDevice(string Id, bool? CanFence, bool Works)
{
    /// <summary>Its agent, if that cannot isolate a node that hangs. Otherwise null.</summary>
    public string? UnfitAgent { get; init; }

    /// <summary>If it has no list of nodes: the one node for which it seems to be meant. Otherwise null.</summary>
    public string? MeantFor { get; init; }
}

/// <summary>One attempt to fence a node, from the history of Pacemaker's fencer.</summary>
/// <param name="Result">The result.</param>
/// <param name="Target">The node to fence.</param>
/// <param name="Action">reboot, off, or on for unfencing.</param>
/// <param name="Completed">The end, by the clock of the node that requested it; null while pending.</param>
/// <param name="Reason">Why it failed, if Pacemaker says so.</param>
public sealed record FenceEvent(
    FenceResult Result,
    string Target,
    string Action,
    DateTimeOffset? Completed,
    string? Reason = null)
{
    /// <summary>False for unfencing, which gives a node its access back.</summary>
    public bool IsolatesNode => Action != "on";
}

public enum FenceResult
{
    Pending,
    Succeeded,
    Failed,
}

/// <summary>The votes in this node's partition, as corosync counts them.</summary>
public sealed record VotesView
{
    /// <summary>All present votes, including those of the quorum device.</summary>
    public required int Total { get; init; }

    /// <summary>The votes that are needed for quorum. With two_node it is 1.</summary>
    public required int Quorum { get; init; }

    /// <summary>This node's votes.</summary>
    public required int Own { get; init; }

    /// <summary>The votes that the quorum device gives to this partition; null without such a device.</summary>
    public int? Device { get; init; }

    /// <summary>The address of a node to which the quorum device gives no vote. Null if there is none.</summary>
    public string? NodeWithoutDevice { get; init; }

    /// <summary>
    /// The expected votes that neither a node nor a quorum device casts. 0 if corosync knows a quorum device, and with
    /// two_node, which excludes one.
    /// </summary>
    public int Absent { get; init; }

    /// <summary>
    /// With two_node, sbd does not trust the quorum of a node that is left alone. Without a disk, it then resets that
    /// node: sbd_cpg_membership_health_update() in its src/sbd-cluster.c.
    /// </summary>
    public bool IsLastNodeReset { get; init; }

    /// <summary>two_node: the surviving node of two keeps quorum.</summary>
    public bool TwoNode { get; init; }

    /// <summary>wait_for_all: after a start there is no quorum until all nodes were seen once.</summary>
    public bool WaitForAll { get; init; }

    /// <summary>auto_tie_breaker: one half of the nodes may keep quorum, and corosync decides which.</summary>
    public bool AutoTieBreaker { get; init; }

    /// <summary>
    /// The votes that every other node counts if this one is lost. Each of them counts the votes of the quorum device
    /// only if it gets them itself: see calculate_quorum() in corosync's votequorum.c.
    /// </summary>
    public int WithoutThisNode => Total - Own - (NodeWithoutDevice is null ? 0 : Device ?? 0);

    /// <summary>All nodes are there, so the absent votes are those of a quorum device that runs on no node.</summary>
    public bool IsDeviceStopped(ClusterView? view) =>
        Absent > 0 && view?.Nodes.All(node => node.Online || !node.IsMember) == true;

    /// <summary>False if the numbers contradict each other.</summary>
    public bool IsPlausible => Quorum > 0 && Own >= 0 && (Device ?? 0) >= 0 && Own + (Device ?? 0) <= Total;
}

/// <summary>
/// How long the cluster needs to notice and fence a dead node. The recovery of its file systems comes after that.
/// </summary>
public sealed record LossTimes
{
    // Pacemaker's default of stonith-timeout.
    private const string DefaultTimeout = "60s";
    private static readonly TimeSpan s_longest = TimeSpan.FromDays(1);

    /// <summary>Until the other nodes notice the loss.</summary>
    public required Fact<TimeSpan> DetectionTime { get; init; }

    /// <summary>The longest time of one fencing attempt.</summary>
    public required Fact<TimeSpan> FencingTime { get; init; }

    /// <summary>Calculates the longest time of one fencing attempt.</summary>
    /// <param name="timeouts">The configured time limits: the cluster's stonith-timeout, and the devices'
    /// pcmk_reboot_timeout and pcmk_off_timeout.</param>
    /// <param name="delays">The configured delays before an attempt: pcmk_delay_base and pcmk_delay_max. Values for
    /// single nodes look like n1:5s;n2:10s.</param>
    public static Fact<TimeSpan> Fence(IEnumerable<string> timeouts, IEnumerable<string> delays)
    {
        var timeout = Longest([.. timeouts.DefaultIfEmpty(DefaultTimeout)]);
        if (!timeout.IsKnown(out var longestTimeout, out _))
            return timeout;
        var singleDelays = delays
            .SelectMany(text => text.Contains(':', StringComparison.Ordinal) ? text.Split(';', ' ', '\t', ',') : [text])
            .Select(part => part.Split(':')[^1]);
        var delay = Longest([.. singleDelays.Where(text => text.Length > 0)]);
        return delay.IsKnown(out var longestDelay, out _) ? Fact.Known(longestDelay + longestTimeout) : delay;
    }

    private static Fact<TimeSpan> Longest(IReadOnlyList<string> texts)
    {
        var times = texts.Select(text => TimeText.ParseDuration(text, s_longest)).ToList();
        var invalid = times.IndexOf(null);
        return invalid >= 0
            ? Fact.Unknown<TimeSpan>($"{texts[invalid]} is not a valid time")
            : Fact.Known(times.Max() ?? TimeSpan.Zero);
    }
}
