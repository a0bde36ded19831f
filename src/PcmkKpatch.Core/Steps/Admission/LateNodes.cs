namespace PcmkKpatch.Core.Steps;

/// <summary>
/// The nodes get a patch at different times. A rollout waits a while for the late ones, because it interrupts services
/// least often if it can choose the order among all nodes.
/// </summary>
internal static class LateNodes
{
    private static readonly TimeSpan s_longestWait = TimeSpan.FromMinutes(30);

    /// <summary>For which nodes the run waits. Null if it does not.</summary>
    /// <param name="on">The checks of the task that nothing refuses.</param>
    public static Issue? Find(Preflight on)
    {
        if (on.Patch is not { } patch || on.Ports.Host.IsDebugStart || HasRolloutBegun(on, patch))
            return null;
        var withAgent = on.Cluster.FindNodesWithAgent();
        List<string> late =
        [
            .. TurnOrder.FindUnaware(on.Reports, patch)
                .Where(node => withAgent.Contains(node) && !IsHeld(on, node))
                .Order(StringComparer.Ordinal),
        ];
        // The file knows since when it is here, also after a restart of the worker, the agent or the node. A time in
        // the future is from before the clock was set back.
        if (late.Count == 0 || on.Ports.Packages.ReadArrival(patch) is not { } arrival || arrival > on.Now.Wall)
            return null;
        // This node has tried it already, and the run failed.
        if (on.Ports.Journal.ReadLast()?.Ended > arrival)
            return null;
        var end = arrival + s_longestWait;
        return on.Now.Wall < end ? Catalogue.FleetPatchAwaited.With(late, TimeText.Utc(end)) : null;
    }

    // Only the first node waits. Otherwise each one would add its own half hour.
    private static bool HasRolloutBegun(Preflight on, PatchModule patch) =>
        on.Token?.Next == on.Node || on.Cluster.Nodes.Any(node => HasThisOrNewer(on.Reports.Of(node.Name)?.Has, patch));

    private static bool HasThisOrNewer(Possession? has, PatchModule patch) =>
        has?.Kernel == patch.Release && has.Patches.Any(name => PatchOrder.Compare(name, patch.Name) >= 0);

    private static bool IsHeld(Preflight on, string node) =>
        ScheduleChecks.CheckHolds(on.Holds.OfNodes, node, on.Now).Any();
}
