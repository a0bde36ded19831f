namespace PcmkKpatch.Core.Service;

/// <summary>What the agent remembers until it has found no ban on its node.</summary>
/// <param name="SeenAt">The uptime at which it first found one. Null if it only has a reason to ask.</param>
public sealed record BanNote(TimeSpan? SeenAt);

/// <summary>What a run of another node may have left behind.</summary>
/// <param name="IsHolderOffline">The node that has the token has left the cluster.</param>
/// <param name="Bans">The bans on this node.</param>
public sealed record RunTraces(bool IsHolderOffline, IReadOnlyList<Ban> Bans);

/// <summary>
/// No ban of ours outlives its writer (law 5). A ban only matters on a node that may run services, and the agent runs
/// there. So each agent lifts those of its own node, without a worker, which may be the one that hangs.
/// </summary>
public sealed class BanWatch(IAgentNode node, IPublisher publisher)
{
    /// <summary>
    /// The writer lifts its bans as soon as the cluster is idle. But it sets them a moment before its standby, and the
    /// cluster is idle in between.
    /// </summary>
    public static readonly TimeSpan LongestWhileIdle = TimeSpan.FromMinutes(1);

    /// <summary>The cluster may never get idle. A service needs less time to stop.</summary>
    public static readonly TimeSpan Longest = TimeSpan.FromMinutes(15);

    /// <summary>
    /// Lifts the bans that their writer has left. Only the holder of the token sets any. So this starts a tool while
    /// another node has it, and once after that. Does not throw.
    /// </summary>
    /// <returns>True if another node has the token, and is offline without a reboot.</returns>
    public bool LiftLeft(Token? token)
    {
        var holder = token is { State: TokenState.Held or TokenState.Parked, IsReboot: false }
            && token.Node != node.Host.Node ? token.Node : null;
        var note = node.BanNote;
        if (holder is null && note is null)
            return false;
        // The token may be gone before the next monitor.
        node.BanNote = note ??= new(SeenAt: null);
        if (node.ReadTraces(holder) is not { } traces)
            return false;
        if (traces.Bans.Count == 0)
        {
            node.BanNote = holder is null ? null : new(SeenAt: null);
            return traces.IsHolderOffline;
        }

        var seenAt = note.SeenAt ?? node.Uptime;
        node.BanNote = new(seenAt);
        if (holder is null || traces.IsHolderOffline || IsOverdue(node.Uptime - seenAt))
            Lift(traces.Bans);
        return traces.IsHolderOffline;
    }

    private bool IsOverdue(TimeSpan age) =>
        age >= Longest || (age >= LongestWhileIdle && Fact.IsTrue(publisher.IsIdle));

    private void Lift(IReadOnlyList<Ban> bans)
    {
        var what = $"a run of another node has left fail counts that keep {string.Join(", ", bans)}";
        node.Warn(Attempt.Run(() => node.Lift(bans)) is { } failure
            ? $"{what}. They were not deleted: {failure}"
            : $"{what}. They are deleted now");
    }
}
