namespace PcmkKpatch.Core.Steps;

/// <summary>
/// Law 7 on this node. A patch is on probation from before its load until some time after its run. If the node boots
/// meanwhile without an orderly shutdown, the patch is quarantined.
/// </summary>
public sealed class Probation(IProbationStore store, IBootStore boot, IKernel kernel, IHost host, Func<Moment> clock)
{
    private static readonly TimeSpan s_longestTryToEnd = TimeSpan.FromMinutes(1);

    public static Probation Of(NodePorts ports, Func<Moment> clock) =>
        new(ports.Probation, ports.Boot, ports.Kernel, ports.Host, clock);

    /// <summary>
    /// Keeps the patches that have crashed a node from being loaded at boot here, until you allow them again. Every
    /// node does this when it checks itself, because at boot it is too early to ask the cluster.
    /// </summary>
    /// <returns>What could not be changed. Null if nothing is left to do.</returns>
    public string? ApplyQuarantines(IHoldStore holds)
    {
        // Read the probation before the quarantine of this node, because the worker may be turning one into the other.
        var mayRestore = store.Read() is null;
        var builds = holds.ReadAll().OfPatches.Select(one => one.Build).ToList();
        var failure = builds.Count == 0 ? null : boot.RemoveBuilds(builds);
        return failure is null && mayRestore
            ? boot.RestoreBuilds(except: [.. builds, .. store.ReadQuarantined()])
            : failure;
    }

    /// <summary>Comes right before the loader.</summary>
    internal void Start(Run run)
    {
        // The node may have crashed during this run's reboot, with an earlier patch on probation. If the disk was full
        // then, its file is still there, and must not be lost.
        if (run.Work.LeavesCluster && store.Read() is { } earlier && earlier.Boot != run.Boot)
            Quarantine(earlier, mayFail: false);
        store.Start(new PatchProbation(run.Boot, run.Patch!.Name, run.Patch.BuildId));
    }

    /// <summary>An earlier try of a step may have come as far as the loader.</summary>
    /// <returns>Null if that cannot be read.</returns>
    internal bool? WasStarted(Run run) => Fact.Try(store.Read).IsKnown(out var probation, out _)
        ? probation is { EndsAt: null } && probation.Boot == run.Boot && run.Patch!.IsBuild(probation.BuildId)
        : null;

    /// <summary>A patch that stays in force stays on probation: if the node crashes soon, it is the suspect.</summary>
    /// <param name="run">The run that ends.</param>
    /// <param name="awaitsTrial">Whether the next node will try the patch under load here.</param>
    internal void SetEnd(Run run, Func<Run, bool> awaitsTrial)
    {
        if (store.Read() is not { } probation || (probation.Boot == run.Boot && probation.EndsAt is not null))
            return;
        // The node crashed with it. This run only repeats the end of an older one, or the disk was full before.
        if (probation.Boot != run.Boot)
        {
            Quarantine(probation, mayFail: false);
            return;
        }

        var isInForce = kernel.Read().Patches.Any(patch => patch.InForce && patch.Name == probation.Patch);
        if (!isInForce || run.Policy.Probation == TimeSpan.Zero)
        {
            store.Clear();
            return;
        }

        try
        {
            store.SetEnd(probation, run.Policy.Probation, clock().Uptime, awaitsTrial(run));
        }
        catch (ToolFailedException) when (run.TimeInPhase(clock()) > s_longestTryToEnd)
        {
            // Other nodes wait for the token. The probation goes on, and the next worker sets its end.
        }
    }

    /// <summary>Without a run: its journal was lost, the node crashed after it, or the time is over.</summary>
    internal void EndIfLeftOver(TrialWatch trials)
    {
        if (store.Read() is not { } probation)
            return;
        if (probation.Boot != host.BootId)
        {
            Quarantine(probation, mayFail: false);
        }
        else if (probation.EndsAt is null)
        {
            // Nobody has validated the patch, so its probation continues even if the parameter asks for none.
            var duration = host.ReadPolicy()?.Probation ?? TimeSpan.Zero;
            duration = duration > TimeSpan.Zero ? duration : Parameters.Defaults.Probation;
            store.SetEnd(probation, duration, clock().Uptime, awaitsTrial: false);
        }
        else if (probation.EndsAt <= clock().Uptime)
        {
            EndIfTried(probation, host.ReadPolicy(), trials);
        }
    }

    /// <summary>The node waits for its next run, which may take weeks.</summary>
    internal void EndIfOver(Policy policy, TrialWatch trials)
    {
        if (store.Read() is { } probation && probation.Boot == host.BootId && probation.EndsAt <= clock().Uptime)
            EndIfTried(probation, policy, trials);
    }

    /// <summary>One of an earlier boot stays: it is all that is left of a crash if the disk was full.</summary>
    internal void EndForShutdown()
    {
        if (store.Read()?.Boot == host.BootId)
            store.Clear();
    }

    /// <summary>The node has booted during a run. A patch that is still on probation may have crashed it.</summary>
    /// <returns>That patch. Null if there is none.</returns>
    internal PatchProbation? QuarantineAfterBoot(Run run)
    {
        var probation = store.Read();
        if (probation is not null)
            Quarantine(probation, mayFail: run.Phase != Phase.Acquire);
        return probation;
    }

    /// <summary>The journal of a run was lost. Quarantines the patch with which that run crashed the node.</summary>
    /// <param name="findCrashedToken">The token of that run, if the node has booted since.</param>
    /// <returns>True if that run has begun a load in this boot, and has not ended.</returns>
    internal bool RecoverWithoutJournal(Func<Token?> findCrashedToken)
    {
        var probation = store.Read();
        // If the disk is new or was restored, only the token says with which patch this node crashed.
        if (probation is null && findCrashedToken() is { } token)
            store.Quarantine(new PatchProbation(token.Boot, "its patch", token.Build));
        if (probation is null || probation.Boot == host.BootId)
            return probation is { EndsAt: null };
        Quarantine(probation, mayFail: true);
        return false;
    }

    // Its time is over. It continues if the patch has not had its trial yet (law 12).
    private void EndIfTried(PatchProbation probation, Policy? policy, TrialWatch trials)
    {
        var running = kernel.Read();
        var subject = new TrialSubject(running.Release, probation.Patch);
        if (policy?.Probation > TimeSpan.Zero && subject.IsIn(running)
            && trials.IsAwaited(subject, policy, isKernelNew: policy.Reboot != KernelReboot.No, onlyFirst: true))
            store.SetEnd(probation, policy.Probation, clock().Uptime, awaitsTrial: true);
        else
            store.Clear();
    }

    // While a patch is on probation, kpatch.service loads nothing. So the probation ends last, when no copy of the
    // patch is left that would be loaded at boot.
    private void Quarantine(PatchProbation probation, bool mayFail)
    {
        try
        {
            store.Quarantine(probation);
            if (boot.RemoveBuilds([probation.BuildId]) is { } failure)
                throw new ToolFailedException(probation.Patch, null, $"it may still be loaded at boot: {failure}");
            store.Clear();
        }
        catch (ToolFailedException) when (mayFail)
        {
            // The node is out of service, and must return even if the disk is full. The patch stays on probation, so it
            // is not loaded here, and the end of the run tries again.
        }
    }
}
