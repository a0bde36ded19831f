namespace PcmkKpatch.Core.Service;

/// <summary>Must the agent start the worker? It only asks that while none is running.</summary>
internal static class WorkerStart
{
    /// <param name="node">The node.</param>
    /// <param name="seen">What the monitor has read already.</param>
    public static bool IsNeeded(IAgentNode node, MonitorView seen) =>
        // A run has not ended.
        node.HasJournal
        || node.HasOldFiles || seen.Cib.HasOldProperties
        || seen.Due.Count > 0
        || seen.Cib.Update?.IsOpenOn(node.Host.Node) == true
        // Only the worker asks dnf, because that takes longer than an operation may.
        || (seen.Policy.Approved is null
            ? Parameters.IsPackage(seen.Policy.Patch) && node.IsPackageQueryDue(seen.Kernel.Release)
            : node.IsApprovalOpen(seen.Policy))
        // The worker deletes its file, unless the patch still waits for its trial under load.
        || (node.ReadProbation() is { } probation && !(probation.EndsAt > node.Uptime))
        // This node holds the token but has no run. That happens if an old CIB was pushed from a file. All other nodes
        // would wait for this one, so the worker gives the token back.
        || seen.Cib.Token?.IsHeldOn(node.Host.Node) == true
        || IsAskedForTrial(node, seen)
        // It has failed in that trial, so the worker parks it.
        || seen.Cib.Token?.HasFailedInTrial(node.Host.Node) == true
        || (seen.Rehearsals is { } done
            && RehearsalNotes.IsWanted(seen.Cib.Rehearsal!, node.Host.Node, done, node.Now));

    /// <summary>
    /// If an old CIB is pushed from a file, our standby can come back without a run. It keeps the agent stopped here.
    /// </summary>
    public static bool IsNeededWithoutAgent(IAgentNode node) => node.ReadCib().InOurStandby.Contains(node.Host.Node);

    // The run of another node waits for a trial under load on this one. Only the worker can answer it.
    private static bool IsAskedForTrial(IAgentNode node, MonitorView seen) =>
        seen.Cib.Token is { State: TokenState.Held, IsRehearsal: false } held
        && (TrialWatch.MayBeAsked(seen.Policy, seen.Kernel) || seen.Cib.Update is not null)
        && TrialQuestion.Find(node.Host.Node, held, node.ReadTrialMessages()) is not null;
}

/// <summary>What each monitor reads.</summary>
/// <param name="Policy">The agent's parameters.</param>
/// <param name="Cib">The CIB on this node's disk.</param>
/// <param name="Kernel">The running kernel.</param>
/// <param name="Due">What is due.</param>
/// <param name="Rehearsals">The last rehearsals of this node. Null if none is requested, or if a worker runs.</param>
internal sealed record MonitorView(
    Policy Policy, StoredCib Cib, KernelView Kernel, IReadOnlyList<DueTask> Due, IReadOnlyList<Run>? Rehearsals);
