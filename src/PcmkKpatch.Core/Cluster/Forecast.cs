using System.Text.Json.Serialization;

namespace PcmkKpatch.Core.Cluster;

/// <summary>A resource that stops on one node and starts on another. Both are the same if it is restarted.</summary>
public sealed record Move(string Resource, string From, string To);

/// <summary>A resource and the node on which something happens to it.</summary>
public sealed record ResourcePlacement(string Resource, string Node);

/// <summary>
/// What Pacemaker's scheduler would do if a node was drained or lost. This program's own agent is left out: on a
/// drained node it stops and needs no other node.
/// </summary>
public sealed record Forecast
{
    /// <summary>The node that is drained or lost.</summary>
    public required string Node { get; init; }

    /// <summary>Resources that stop on the node and start on another one.</summary>
    public required IReadOnlyList<Move> Moves { get; init; }

    /// <summary>Resources that migrate to another node without a stop, from this node or another one.</summary>
    public required IReadOnlyList<Move> Migrations { get; init; }

    /// <summary>
    /// Resources that would stop and start nowhere. Some may be on other nodes, if they depend on a resource that stops
    /// here, or on guest nodes that stop, too. There they can be instances of clones that still run elsewhere. Fence
    /// devices are left out: a stopped one still fences, because "started" only says which node monitors it, and
    /// FencingChecks makes sure that one works.
    /// </summary>
    public required IReadOnlyList<ResourcePlacement> Stops { get; init; }

    /// <summary>
    /// The ids among <see cref="Stops"/> that could run elsewhere if another node had enough capacity.
    /// </summary>
    public IReadOnlyList<string> LackingCapacity { get; init; } = [];

    /// <summary>Clones whose instance on the node stops and is not replaced. Every drain does this.</summary>
    public required IReadOnlyList<string> StopsOfClones { get; init; }

    /// <summary>Resources that would be promoted, and where.</summary>
    public required IReadOnlyList<ResourcePlacement> Promotions { get; init; }

    /// <summary>Resources that would be demoted, and where.</summary>
    public required IReadOnlyList<ResourcePlacement> Demotions { get; init; }

    /// <summary>Nodes that would be fenced.</summary>
    public required IReadOnlyList<string> Fences { get; init; }

    /// <summary>Resources that would restart on another node, or move between other nodes.</summary>
    public required IReadOnlyList<Move> OtherMoves { get; init; }

    /// <summary>
    /// What the scheduler is about to do anyway. None of it is in the other lists. If this is not empty the forecast is
    /// unreliable, because resources are about to move.
    /// </summary>
    public required IReadOnlyList<string> Pending { get; init; }

    /// <summary>What this forecast does to the resources, as actions of the scheduler.</summary>
    public IEnumerable<PlannedAction> ListActions()
    {
        var moves = Moves.Concat(Migrations).Concat(OtherMoves).ToList();
        return
        [
            .. Demotions.Select(demotion => new PlannedAction("demote", demotion.Resource, demotion.Node)),
            .. Stops.Select(stop => new PlannedAction("stop", stop.Resource, stop.Node)),
            .. StopsOfClones.Select(clone => new PlannedAction("stop", clone, Node)),
            .. moves.Select(move => new PlannedAction("stop", move.Resource, move.From)),
            .. moves.Select(move => new PlannedAction("start", move.Resource, move.To)),
            .. Promotions.Select(promotion => new PlannedAction("promote", promotion.Resource, promotion.Node)),
        ];
    }

    /// <summary>The whole drain, if this is its first transition.</summary>
    /// <param name="transitions">The actions of all its transitions.</param>
    public Forecast FollowedBy(IReadOnlyList<IReadOnlyList<PlannedAction>> transitions) => transitions.Count < 2
        ? this
        : OfDrain(Node, [], [.. transitions.SelectMany(actions => actions)]) with
        {
            LackingCapacity = LackingCapacity,
            Pending = Pending,
        };

    /// <summary>Predicts a drain.</summary>
    /// <param name="node">The node.</param>
    /// <param name="anyway">The actions that are planned without the drain.</param>
    /// <param name="drained">The actions that are planned with the node in standby.</param>
    public static Forecast OfDrain(
        string node, IReadOnlyList<PlannedAction> anyway, IReadOnlyList<PlannedAction> drained)
    {
        var caused = drained.Except(anyway).ToList();
        var (moves, unmatched) = MatchStopsWithStarts(caused);
        var stranded = unmatched.FindAll(stop => !stop.IsFenceDevice);
        bool IsCloneInstance(PlannedAction stop) => stop.IsClone && stop.Node == node;
        var stops = stranded.Where(stop => !IsCloneInstance(stop));
        return new Forecast
        {
            Node = node,
            Moves = [.. moves.Where(m => !m.IsLive && IsFrom(m.Move, node)).Select(m => m.Move)],
            Migrations = [.. moves.Where(m => m.IsLive).Select(m => m.Move)],
            Stops = [.. stops.Select(stop => new ResourcePlacement(stop.Resource, stop.Node))],
            StopsOfClones = [.. stranded.Where(IsCloneInstance).Select(s => s.Resource)],
            Promotions = Find("promote", caused),
            Demotions = Find("demote", caused),
            Fences = [.. caused.Where(a => a.Operation == PlannedAction.Fence).Select(a => a.Node).Distinct()],
            OtherMoves = [.. moves.Where(m => !m.IsLive && !IsFrom(m.Move, node)).Select(m => m.Move)],
            Pending = StillPlanned(anyway),
        };
    }

    /// <summary>
    /// Predicts the loss of a node. The scheduler plans no stops on a lost node, so they are taken from the plan for a
    /// drain.
    /// </summary>
    /// <param name="node">The node.</param>
    /// <param name="anyway">The actions that are planned now.</param>
    /// <param name="drained">The actions that are planned with the node in standby.</param>
    /// <param name="lost">The actions that are planned after the node was fenced.</param>
    public static Forecast OfLoss(
        string node,
        IReadOnlyList<PlannedAction> anyway,
        IReadOnlyList<PlannedAction> drained,
        IReadOnlyList<PlannedAction> lost)
    {
        var stopsOnNode = drained.Where(a => a.Node == node && a.Operation is "stop" or "demote");
        return OfDrain(node, anyway, [.. stopsOnNode, .. lost]);
    }

    private static (List<(Move Move, bool IsLive)> Moves, List<PlannedAction> Stranded) MatchStopsWithStarts(
        List<PlannedAction> actions)
    {
        static bool IsRestart(PlannedAction stop, PlannedAction start) =>
            start.Resource == stop.Resource && start.Node == stop.Node;

        var starts = actions.Where(a => a.Operation is "start" or "migrate_from").ToList();
        var moves = new List<(Move, bool)>();
        var stranded = new List<PlannedAction>();
        // Match restarts first: an instance that stops for good must not take the start of one that restarts.
        var stops = actions.Where(a => a is { Operation: "stop", IsOurs: false });
        foreach (var stop in stops.OrderByDescending(stop => starts.Any(start => IsRestart(stop, start))))
        {
            var match = starts.Find(start => IsRestart(stop, start))
                ?? starts.Find(start => start.Resource == stop.Resource);
            if (match is null)
            {
                stranded.Add(stop);
                continue;
            }

            starts.Remove(match);
            moves.Add((new Move(stop.Resource, stop.Node, match.Node), match.Operation == "migrate_from"));
        }

        return (moves, stranded);
    }

    private static bool IsFrom(Move move, string node) => move.From == node && move.To != node;

    private static ResourcePlacement[] Find(string operation, IEnumerable<PlannedAction> actions) =>
        [.. actions.Where(a => a.Operation == operation).Select(a => new ResourcePlacement(a.Resource, a.Node))];

    // These move nothing, and may be in every plan although the DC is idle. After a parameter changed, the old fail
    // count is cleared until the failed operation leaves the history (seen with Pacemaker 2.1.5). If a stopped resource
    // keeps a group from starting, the group's monitors are planned all the same (2.1.5, 3.0.0). Probes are monitors,
    // too, but the DC is busy until they have ended.
    private static IReadOnlyList<string> StillPlanned(IReadOnlyList<PlannedAction> anyway) =>
        [.. anyway.Where(a => a.Operation is not ("clear_failcount" or "monitor")).Select(a => a.ToString())];
}

/// <summary>One action in the scheduler's plan.</summary>
/// <param name="Operation">start, stop, promote, demote, migrate_to, migrate_from, monitor … or fence.</param>
/// <param name="Resource">The resource's id, with the instance number if the clone is globally unique. Empty if the
/// action concerns the node itself.</param>
/// <param name="Node">The node on which the action runs, or which is fenced.</param>
/// <param name="IsClone">The resource is an instance of a clone.</param>
/// <param name="IsOurs">The resource is this program's own agent.</param>
/// <param name="IsFenceDevice">The resource is a fence device.</param>
public sealed record PlannedAction(
    string Operation, string Resource, string Node, bool IsClone = false, bool IsOurs = false,
    bool IsFenceDevice = false)
{
    public const string Fence = "fence";

    public override string ToString() =>
        Resource.Length > 0 ? $"{Operation} {Resource} on {Node}" : $"{Operation} {Node}";
}

/// <summary>
/// A location constraint that is left over from a command such as "pcs resource move" or "pcs resource ban".
/// </summary>
/// <param name="Id">The constraint's id. It begins with cli-ban-, cli-prefer- or cli-standby-.</param>
/// <param name="Resource">The resource, group or clone.</param>
/// <param name="Node">The node; empty if the constraint's rule is not understood.</param>
/// <param name="Until">When it expires; null if it does not, or if that is not understood.</param>
public sealed record MoveConstraint(string Id, string Resource, string Node, DateTimeOffset? Until)
{
    /// <summary>The constraint keeps the resource on the node, rather than away from it.</summary>
    public bool IsPreference => Id.StartsWith("cli-prefer-", StringComparison.Ordinal);
}

/// <summary>A clone that starts after another one, although it lacks interleave=true.</summary>
/// <param name="First">The clone that starts first.</param>
/// <param name="Then">The clone that lacks interleave=true.</param>
/// <param name="IsAfterPromotion">It waits until the first one is promoted, and not only started.</param>
public sealed record CloneOrder(CloneMembers First, CloneMembers Then, bool IsAfterPromotion = false);

/// <summary>A clone or a bundle, and what is in it.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Resources">
/// The ids of the clone's resources. Empty for a bundle, because <see cref="ResourceView.Bundle"/> names it.
/// </param>
public sealed record CloneMembers(string Id, IReadOnlyList<string> Resources);

/// <summary>How often a resource failed on a node, as the cluster counts it.</summary>
/// <param name="Resource">The resource's id without a clone's instance number.</param>
/// <param name="Node">The node.</param>
/// <param name="Count">The fail count; 1000000 is INFINITY.</param>
/// <param name="Threshold">The resource's migration-threshold; 0 if there is none.</param>
public sealed record FailCount(string Resource, string Node, int Count, int Threshold)
{
    /// <summary>The cluster no longer runs the resource on that node.</summary>
    [JsonIgnore]
    public bool IsThresholdReached => Threshold > 0 && Count >= Threshold;
}

/// <summary>When an operation of a resource has last failed on a node, by the clock of the DC.</summary>
public sealed record LastFailure(string Resource, string Node, string Operation, DateTimeOffset At);

/// <summary>How the monitor of a resource is configured.</summary>
/// <param name="Timeout">The longest timeout, if it has several monitors.</param>
/// <param name="HasRules">A rule may set its parameters. A monitor by hand ignores a rule for one node.</param>
public sealed record MonitorSettings(TimeSpan Timeout, bool HasRules);
