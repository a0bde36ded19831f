namespace PcmkKpatch.Tests.Simulation.Laws;

/// <summary>
/// A run only puts its node in standby if the parameters ask for it, or did when the run began, or if the node has
/// failed (law 10). It only deletes its own standby, or one of ours that it sees. A run that lost its journal may
/// delete any of ours.
/// </summary>
internal sealed class StandbyIsConfigured(World world) : Law(world)
{
    public override void StandbyAsked(SimNode node, bool set)
    {
        var run = node.Disk.Journal;
        var hasFailed = run is { Evacuation: Evacuation.Begun, Verdict: not Verdict.Undecided };
        var isAllowed = run is { Work.LeavesCluster: true } || hasFailed
            || World.ConfiguredDrains.Contains(DrainMode.Standby);
        if (set && (run is null || run.Drain != DrainMode.Standby || !isAllowed))
            Violated($"{node} puts itself in standby, and its run drains by {run?.Drain}");
        if (!set
            && run is not { Verdict: Verdict.JournalLost }
            && run?.Drain != DrainMode.Standby
            && !World.Cluster.CibOf(node).StandbyOf(node.Name).IsOurs)
            Violated($"{node} deletes a standby that its run, which drains by {run?.Policy.Drain}, has never set");
    }
}
