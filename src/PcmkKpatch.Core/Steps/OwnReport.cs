namespace PcmkKpatch.Core.Steps;

/// <summary>Makes the report of this node from its kernel and from the records of its own runs.</summary>
internal static class OwnReport
{
    /// <summary>
    /// Comes before a run changes its node. So the next node knows of the change, even if this one can publish nothing
    /// afterwards (law 12).
    /// </summary>
    /// <param name="ports">The node.</param>
    /// <param name="run">The run.</param>
    /// <param name="replaced">The parked run that an undo takes over. It has no record yet.</param>
    /// <exception cref="ToolFailedException">The node must not be changed yet.</exception>
    public static void AnnounceChange(NodePorts ports, Run run, params Run[] replaced)
    {
        if (FindChange(run) is not { } change || ports.Reports.ReadSent()?.Getting == change)
            return;
        List<Run> ended = [.. replaced, .. ports.Reports.ReadOwnRuns()];
        var report = Of(ports, ended, run) with { Getting = change };
        ports.Reports.Publish(report with { Due = KindOf(run.Work), Doing = new Activity.Running(run.Phase) });
    }

    /// <summary>All but what is due, and what the node is doing.</summary>
    /// <param name="ports">The node.</param>
    /// <param name="ended">The runs that have ended, the newest first.</param>
    /// <param name="current">The run in the journal, or null.</param>
    public static NodeReport Of(NodePorts ports, IReadOnlyList<Run> ended, Run? current)
    {
        var kernel = ports.Kernel.Read();
        current = current is { Phase: not Phase.Acquire, Rehearsal: null, IsReleaseRetry: false } ? current : null;
        List<Run> runs = current is null ? [.. ended] : [current, .. ended];
        var changed = runs.Find(run => run.Verdict.IsSuccess() || MayHaveLeftChange(run, kernel));
        var updates = runs.Where(run => run.Update is { IsInstalled: true }).Select(run => run.Work).ToList();
        var update = updates.FirstOrDefault();
        var has = new Possession(kernel.Release, [], update?.Update!.Id, update?.IsUndo == true);
        // The journal of that update was lost, or its record was deleted.
        if (ports.Reports.ReadKept()?.Has is { Update: { } id } kept && current?.Update is not { IsInstalled: true }
            && !updates.Exists(work => work.Update!.Id == id))
            has = kept;
        var isChanging = current?.Phase is (> Phase.Gate and <= Phase.Rollback) or Phase.Parked;
        return new NodeReport(has)
        {
            Getting = isChanging ? FindChange(current!) : null,
            IsSoakOwed = changed?.Verdict.IsSuccess() == false,
            Tried = changed?.Verdict.IsSuccess() == true ? PassedTrial.Of(changed.Trial) : null,
            Had = updates.Find(work => !work.IsUndo)?.PatchesBefore ?? [],
            Returned = runs.Find(run => run.Ended is not null)?.Ended,
        }.With(kernel);
    }

    /// <summary>A patch for the running kernel is only chosen at the gate, so no work means a patch.</summary>
    public static DueKinds KindOf(Work work) => work switch
    {
        { Update: not null } => DueKinds.Update,
        { LeavesCluster: true } => DueKinds.Reboot,
        _ => DueKinds.Patch,
    };

    public static DueKinds KindsOf(IEnumerable<DueTask> due) =>
        due.Aggregate(DueKinds.None, (kinds, task) => kinds | KindOf(task));

    private static DueKinds KindOf(DueTask task) =>
        task.Unusable?.Id == Catalogue.UpdatePreparing.Id || task.Unusable?.Id == Catalogue.UpdateRefused.Id
            ? DueKinds.Update
            : KindOf(task.Work);

    // After a reboot, the run chooses its patch again.
    private static TrialSubject? FindChange(Run run) =>
        run is { Rehearsal: null, IsHandover: false } && TrialSubject.Of(run.Work) is { } planned
            ? planned with { Patch = run.Patch?.Name ?? planned.Patch }
            : null;

    private static bool MayHaveLeftChange(Run run, KernelView kernel) => run.Verdict == Verdict.JournalLost
        || run.Work.IsRebootRequested || run.Update is { IsInstalled: true }
        || (run is { HasReachedKernel: true, Patch: { } patch } && kernel.Patch(patch.Name) is not null);
}
