namespace PcmkKpatch.Tests.Simulation.Laws;

/// <summary>
/// Law 5. A fail count of ours ends even if its writer is lost, hangs, or no longer has the token. The time only counts
/// while the banned node could run services, and Pacemaker monitors our agent there.
/// </summary>
internal sealed class BansEnd(World world) : Law(world)
{
    private static readonly TimeSpan s_withoutWriter = 3 * Timing.Monitor;
    private static readonly TimeSpan s_whileIdle = BanWatch.LongestWhileIdle + s_withoutWriter;
    private static readonly TimeSpan s_atAll = BanWatch.Longest + s_withoutWriter;
    private readonly Dictionary<(SimNode Node, TimeSpan Limit), TimeSpan> _since = [];

    public override void TimePasses(TimeSpan until)
    {
        foreach (var node in World.Nodes)
        {
            var isBanned = node.KeptAway.Count > 0 && IsMonitored(node);
            if (!isBanned && _since.Count == 0)
                continue;
            Check(node, until, s_withoutWriter, isBanned && !HasWriter(node), "although its writer is gone");
            Check(node, until, s_whileIdle, isBanned && World.Cluster.IsDcIdle(node.Partition!), "in an idle cluster");
            Check(node, until, s_atAll, isBanned, "for good");
        }
    }

    private void Check(SimNode node, TimeSpan until, TimeSpan limit, bool isSo, string how)
    {
        if (!isSo)
            _since.Remove((node, limit));
        else if (!_since.TryAdd((node, limit), World.Now) && until - _since[(node, limit)] > limit)
            Violated($"{string.Join(", ", node.KeptAway)} is kept away from {node} {how}");
    }

    private static bool IsMonitored(SimNode node) => node.Partition is { QuorumByMembership: true } partition
        && SimResources.MayStart(partition, node) && node.Running.ContainsKey(SimResources.Agent);

    // A ban has no name on it. So if another node has the token by now, it counts as the writer.
    private bool HasWriter(SimNode node) =>
        node.StoredCib.Token is { State: TokenState.Held or TokenState.Parked } token
        && World.Nodes.Find(holder => holder.Name == token.Node && holder != node) is { } holder
        && node.Partition!.StateOf(holder) is not (MemberState.Down or MemberState.Unclean);
}
