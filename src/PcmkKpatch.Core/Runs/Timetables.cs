namespace PcmkKpatch.Core.Runs;

/// <summary>Which timetable holds for which work.</summary>
public static class Timetables
{
    /// <summary>An undo may be urgent, so it does not wait for reboot_window.</summary>
    /// <param name="policy">The agent's parameters.</param>
    /// <param name="work">What the run does.</param>
    /// <param name="request">The request of the cluster, or null. It only counts if the work is for it.</param>
    /// <param name="estimate">How long a run of this node may take.</param>
    public static Timetable TimetableFor(
        this Policy policy, Work work, UpdateRequest? request = null, TimeSpan estimate = default)
    {
        var timetable = policy.Timetable(ofReboots: work.LeavesCluster && !work.IsUndo);
        if (request is null || request.Id != work.Update?.Id)
            return timetable;
        var others = request.HasBegun || request.IsUndo ? 0 : Math.Max(request.Open.Count - 1, 0);
        return timetable with
        {
            // The nodes must not stay different. But without a window, no later time is allowed for the rest.
            Ends = request.HasBegun && !timetable.Windows.AreNone ? null : request.Until,
            OfOthers = others * (estimate + policy.Soak + policy.Pause),
        };
    }
}
