namespace PcmkKpatch.Core.Steps;

/// <summary>
/// Law 7 for a node that crashes on probation. It quarantines its patch when it is back, but it may never come back. So
/// the nodes that are still to get that patch do it.
/// </summary>
internal static class LostNodes
{
    // A waiting node looks far more often. After that, a quarantine that you clear stays cleared.
    private static readonly TimeSpan s_recently = TimeSpan.FromMinutes(5);

    /// <param name="checks">The checks of a run that waits.</param>
    public static void QuarantinePatches(Preflight checks)
    {
        // Such a node has been back, and is away for an update or a reboot.
        bool HasReturned(NodeView node) =>
            checks.Token?.IsHeldOn(node.Name) == true && checks.Token.Time > node.LastFenced;
        var fenced = checks.Cluster.Nodes.Where(node =>
            node.IsLost && (checks.Now.Wall - node.LastFenced)?.Duration() < s_recently && !HasReturned(node)).ToList();
        if (fenced.Count == 0 || !checks.Cluster.QuorumByMembership)
            return;
        var crashes =
            from node in fenced
            join history in checks.Ports.Trials.ReadHistories() on node.Name equals history.Node
            from run in history.Runs.Where(run => !run.HasChangedNothing).Take(1)
            where run is { IsGood: true, Patch: not null, Build: not null }
            where node.LastFenced > run.Ended && node.LastFenced - run.Ended < checks.Policy.Probation
            where !checks.Holds.OfPatches.Any(known => known.Build == run.Build)
            // Only the node knows the id of its boot. That of its run is unique, too.
            select new Quarantine(node.Name, run.Id, run.Patch!, run.Build!, checks.Now.Wall);
        foreach (var crash in crashes)
            checks.Ports.Holds.Quarantine(crash);
    }
}
