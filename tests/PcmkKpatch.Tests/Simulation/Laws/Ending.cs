namespace PcmkKpatch.Tests.Simulation.Laws;

/// <summary>
/// Law 6. After the faults have stopped, every run ends: the node is back in service and the token is released, or the
/// node is parked and this was reported. Then administrators do what the program asks for, and every node must be
/// patched.
/// </summary>
internal static class Ending
{
    // A correct worker never takes this many steps without a wait between them.
    private const int MostStepsWithoutWait = 100;

    // With default parameters, a node that was refused several times waits for a day. With any, a rollout waits
    // ten minutes after each failure of a service.
    private static TimeSpan Within(World world)
    {
        var hasDefaults = world.Policy.RetryDelay > TimeSpan.FromMinutes(1);
        return hasDefaults
            ? TimeSpan.FromHours(24) + (2 * world.Policy.LongestRun)
            : TimeSpan.FromMinutes(60 + world.Nodes.Count);
    }

    // Longer than each polling interval, the agent's monitor and the join of a node.
    private static readonly TimeSpan s_stableFor = TimeSpan.FromSeconds(13);

    /// <summary>Requires that all runs end, and that everything they leave behind is reported.</summary>
    public static void Require(World world, TimeSpan? within = null)
    {
        if (!world.RunUntil(() => FindUnfinished(world) is null, within ?? Within(world), s_stableFor))
            throw new LawViolatedException(
                "Ending", FindUnfinished(world) ?? "it does not stay like this", world.Trace.ToString());
    }

    /// <summary>A worker that never waits is stuck in a loop, and keeps the cluster busy with its tools.</summary>
    public static void RequireNoBusyLoop(World world, SimNode node, int stepsWithoutWait)
    {
        if (stepsWithoutWait > MostStepsWithoutWait)
            throw new LawViolatedException(
                "Ending", $"the worker of {node} took {stepsWithoutWait} steps without a wait", world.Trace.ToString());
    }

    /// <summary>
    /// Administrators repair the nodes, abort parked runs and resume the rollout. Then every node must be patched.
    /// </summary>
    public static void RequirePatchedWithHelp(World world)
    {
        foreach (var node in world.Nodes)
        {
            node.NextLoad = LoadOutcome.Accept;
            world.Admin.RepairKernel(node);
        }

        for (var help = 0; help < 3 * world.Nodes.Count; help++)
        {
            if (world.RunUntil(() => AllPatched(world), TimeSpan.FromSeconds(2)))
                return;
            // A node whose resources cannot run elsewhere is not drained.
            world.Nodes.ForEach(world.Admin.StandbyOff);
            foreach (var parked in world.Nodes.Where(n => n.Disk.Journal?.Phase == Phase.Parked))
                world.Admin.ReturnToService(parked);
            world.Admin.Updates.Help();
            world.Admin.Resume();
            Require(world);
            world.Nodes.ForEach(world.Admin.RepairKernel);
        }

        if (AllPatched(world))
            return;
        var left = world.Nodes.Where(node => node.IsAnythingDue()).Select(node => $"{node}: {DescribeWorker(node)}");
        throw new LawViolatedException(
            "Ending",
            $"the rollout does not end after the administrator's help; the token is '{world.Cluster.TokenNow}'; "
                + string.Join("; ", left),
            world.Trace.ToString());
    }

    private static string DescribeWorker(SimNode node) =>
        node.Wanted is null ? "the agent is stopped" : node.Worker.LastMessage;

    public static bool AllPatched(World world) =>
        world.Cluster.TokenNow.State == TokenState.Free
        && world.Nodes.TrueForAll(n => n.PoweredOn && !n.IsAnythingDue() && n.Disk.Journal is null);

    /// <summary>What has not ended yet, or was left behind without a report. Null if nothing.</summary>
    public static string? FindUnfinished(World world)
    {
        var token = world.Cluster.TokenNow;
        // Its update is incomplete, and it has told you. No other node begins while one is missing.
        if (world.Nodes.Exists(node => node.Partition is null && node.Packages.IsWaitingForYou))
            return null;
        if (world.Nodes.Exists(node => KeepsStaleCopy(world, node)))
            return null;
        foreach (var node in world.Nodes)
        {
            if (node.Partition is not { } partition || !node.Joined)
                return $"{node} is not in the cluster";
            var parked = node.Disk.Journal is { Phase: Phase.Parked } run && IsReported(world, token, node, run);
            // It has reported that it can only halt the rollout after another node has released the token.
            var waitsToHalt = WaitsForItsAgent(world, token)
                && node.Disk.Journal is { Phase: Phase.Release, TokenRelease: TokenRelease.WaitsToHalt };
            if (node.Disk.Journal is { Phase: not Phase.Acquire } open && !parked && !waitsToHalt)
                return $"the run of {node} is in phase {open.Phase}; the token says '{token}'";
            // An old configuration that an administrator pushed can bring our standby back, and also replace the token
            // that names the node. If the agent is not active there, "status" reports it on every node.
            var isReported = WaitsForItsAgent(world, token) || (node.IsStandbyRestored && IsWithoutAgent(node));
            if (partition.Cib.StandbyOf(node.Name).IsOurs && !parked && !isReported)
                return $"{node} is left in our standby; the token says '{token}'";
            if (parked && token.IsHeldOn(node.Name) && CouldLoseAllServices(world, node, partition)
                && !WaitsForRoom(node))
                return $"{node} has failed, and keeps its services: {node.Worker.LastMessage}";
            if (node.KeptAway.Count > 0)
                return $"{string.Join(", ", node.KeptAway)} is still kept away from {node}";
            if (node.Disk.Probation is not null && !parked && !AwaitsTrial(world, node))
                return $"a patch is still on probation on {node}";
            if (token is { State: TokenState.Free } && MayRehearse(world, node, partition))
                return $"the token is free, but {node} has not rehearsed: {node.Worker.LastMessage}";
            if (token is { State: TokenState.Free } && MayBePatched(world, node))
                return $"the token is free, but {node} is not patched: {node.Worker.LastMessage}";
            if (token is { State: TokenState.Free } && MayBeUpdated(world, node, partition))
                return $"the token is free, but {node} is not updated: {node.Worker.LastMessage}";
        }

        // Last, because it takes the longest.
        if (!world.Cluster.Partitions.All(world.Cluster.IsDcIdle))
            return "the cluster moves resources";
        return token switch
        {
            _ when WaitsForItsAgent(world, token) => null,
            { State: TokenState.Held } => $"the token is still held: '{token}'",
            { State: TokenState.Parked } when world[token.Node].Disk.Journal?.Phase != Phase.Parked =>
                $"the token is '{token}', but that node is not parked",
            _ => null,
        };
    }

    // Law 16: you have put the nodes with newer data in standby, and this one has told you that it waits.
    private static bool KeepsStaleCopy(World world, SimNode node) =>
        node.Runtime.Action?.IssueId == Catalogue.ReplicaStale.Id
        && world.Nodes.TrueForAll(other => other.Partition?.Cib.InStandby(other.Name) == true);

    // Law 10. With a shared file system, a drain has risks of its own. And nothing shows that a slow stop was fixed.
    private static bool CouldLoseAllServices(World world, SimNode node, Partition partition)
    {
        var here = world.Cluster.Resources.FindWanted(partition).Where(one => node.Carries(one.Id)).ToList();
        return here.Count > 0 && !world.Options.Shared && !partition.Cib.StandbyOf(node.Name).IsPrevented
            && node.Disk.Journal!.Verdict != Verdict.JournalLost && !node.WasSlowToDrain
            && here.TrueForAll(one => partition.Members.Exists(
                other => other != node && SimResources.MayStart(partition, other, one)));
    }

    // The disk is full, and more services run than when the token was taken. No drain begins without its journal.
    private static bool WaitsForRoom(SimNode node) => node.Disk.HasRefusedJournal;

    // Law 12: the probation continues while another node is still to get the patch. Only the agent starts the worker
    // that ends it. A node without the agent publishes nothing, so nobody can know that it has the patch already.
    private static bool AwaitsTrial(World world, SimNode node) =>
        node.Disk.Probation is { EndsAt: not null } probation && probation.Boot == node.BootId
        && world.Nodes.Exists(n => n.Wanted is null || (!n.Kernel.HasInForce(probation.Patch) && MayBeDue(n)));

    private static bool MayBeDue(SimNode node) =>
        node.IsAnythingDue() || NodeState.Parse(node.StateAttribute ?? "").IsDue != false;

    // The token reports a parked run. If an administrator overwrote the token, only the node itself reports it.
    private static bool IsReported(World world, Token token, SimNode node, Run parked) => token.State switch
    {
        _ when WaitsForItsAgent(world, token) => true,
        TokenState.Halted => true,
        TokenState.Parked => token.IsHeldBy(node.Name, parked.Id) || token.Node != node.Name,
        _ => false,
    };

    // A release was undone while the holder is in standby or in maintenance mode. It is repeated by the next start of
    // the agent there, or by "abort" there.
    private static bool WaitsForItsAgent(World world, Token token) =>
        token.State is TokenState.Held or TokenState.Parked && IsWithoutAgent(world[token.Node]);

    private static bool IsWithoutAgent(SimNode node) =>
        node is { Disk.Journal: null or { Phase: Phase.Acquire }, Wanted: null, Worker.Runs: false }
        && node.Partition?.Cib.InStandby(node.Name) == true;

    private static bool MayRehearse(World world, SimNode node, Partition partition) =>
        node.Wanted is not null && !WaitsForReplica(world, node, partition)
        && partition.Cib.ParsedRequest is { } request
        && RehearsalNotes.IsWanted(request, node.Name, node.Disk.Rehearsed, world.MomentOn(node).Wall);

    // Law 16: you have put all other nodes in standby, and this one has told you that it waits.
    private static bool WaitsForReplica(World world, SimNode node, Partition partition) =>
        node.Runtime.Action?.IssueId == Catalogue.ReplicaBehind.Id
        && world.Nodes.TrueForAll(other => other == node || partition.Cib.InStandby(other.Name));

    private static bool MayBeUpdated(World world, SimNode node, Partition partition) =>
        partition.Cib.ParsedUpdate is { IsRefused: false } request && request.IsOpenOn(node.Name)
        && world.Nodes.TrueForAll(other => other is { Wanted: not null, Disk.Quarantined.Count: 0 })
        && !partition.Cib.Quarantines.Any() && node.Runtime.RequiredAction is null;

    // If a run waits for the administrator and says so, it may wait forever.
    private static bool MayBePatched(World world, SimNode node) =>
        node is { Wanted: not null, PatchOnDisk: { } module }
        && node.PatchIsDue()
        && !IsApprovedUpdateRefused(world, node)
        && !IsRefuge(world, node)
        && !world.Nodes.Exists(n => n.Disk.Quarantined.Contains(module.BuildId))
        && !IsQuarantinedByOthers(world, node, module)
        && !node.Kernel.HasLeftOver(module.Name)
        && !node.Kernel.InTransition
        && world.Nodes.Exists(n => n != node && n.Partition is { } partition && !partition.Cib.InStandby(n.Name));

    // Law 12: without a drain, an idle node comes last.
    private static bool IsRefuge(World world, SimNode node)
    {
        static bool IsBusy(SimNode one) => one.Carries("db") || one.Carries("vip") || one.Carries("app");
        return node.Wanted?.Drain == DrainMode.None && !IsBusy(node)
            && world.Nodes.Exists(other => IsBusy(other) && other.PatchIsDue());
    }

    // No node is drained then, and the node that has refused has told you.
    private static bool IsApprovedUpdateRefused(World world, SimNode node) =>
        world.Cluster.CibOf(node).ParsedUpdate is { Kind: UpdateKind.Approved, IsRefused: true } request
        && world[request.RefusedBy].Runtime.RequiredAction is not null;

    // A node was lost in its trial, or its token was released. If it did not really crash with the patch, only the
    // cluster has the quarantine.
    private static bool IsQuarantinedByOthers(World world, SimNode node, PatchModule module) =>
        world.Cluster.CibOf(node).Quarantines.Any(quarantine => quarantine.Build == module.BuildId)
        && (world.Admin.Suspected.Contains(module.BuildId)
            || world.Nodes.Exists(waiting => waiting.Disk.History.Any(run => run.Verdict == Verdict.TrialFailed)));
}
