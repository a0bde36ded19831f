namespace PcmkKpatch.Core.Steps;

/// <summary>How often this node has failed with the same task, including the run that ends.</summary>
internal sealed class RetryCounts(IJournal journal)
{
    /// <summary>How many runs in a row drained this node for nothing. A refusal at the gate does not count.</summary>
    public int CountFailedDrains(Run run)
    {
        if (run.IsReleaseRetry || run.FailedDrains > 0 || !run.Verdict.DelaysNextRun())
            return run.FailedDrains;
        var wasDrained = run is { DrainSince: not null, Drain: DrainMode.Standby, FoundInStandby: false };
        var last = journal.ReadLast();
        var startsAnew = last is null || IsNewTask(last, run) || last.FailedDrains >= Run.MostFailedDrains;
        return (startsAnew ? 0 : last!.FailedDrains) + (wasDrained ? 1 : 0);
    }

    /// <summary>How many runs in a row were postponed. A success, a halt and a new patch reset the count.</summary>
    public int CountTimesPostponed(Run run)
    {
        var last = journal.ReadLast();
        // This run has ended before, and only releases its token once more. Or it was killed at its very end.
        if (last?.Id == run.Id)
            return last.TimesPostponed;
        if (run.Verdict.IsSuccess() || run.Verdict.Halts() || run.FailedDrains >= Run.MostFailedDrains)
            return 0;
        var before = last is null || IsNewTask(last, run) ? 0 : last.TimesPostponed;
        return before + (run.DelaysNextRun ? 1 : 0);
    }

    private static bool IsNewTask(Run last, Run run) =>
        last.Policy != run.Policy || (last.Patch is { } patch && run.Patch?.IsBuild(patch.BuildId) == false);
}
