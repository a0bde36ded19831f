namespace PcmkKpatch.Core.Checks;

/// <summary>May a run start at this time?</summary>
public static class ScheduleChecks
{
    // A refused node keeps its place in the order. So even a short delay must grow until the other nodes have had their
    // turn. Otherwise refused nodes pass the token to each other, and the nodes after them never get it.
    private static readonly TimeSpan s_timeForOthers = TimeSpan.FromMinutes(5);

    private static readonly string[] s_timetable =
    [
        Catalogue.ScheduleWindow.Id, Catalogue.ScheduleBlackout.Id, Catalogue.ScheduleTimeLeft.Id,
        Catalogue.ScheduleTooShort.Id, Catalogue.ScheduleRange.Id,
    ];

    /// <summary>The last run on this node failed, and it is too early for the next one.</summary>
    /// <param name="last">The last run on this node.</param>
    /// <param name="module">The patch that is due. Null if only a reboot is.</param>
    /// <param name="policy">The agent's parameters.</param>
    /// <param name="now">This moment.</param>
    public static IEnumerable<Issue> CheckRetryDelay(Run? last, PatchModule? module, Policy policy, Moment now)
    {
        // An end in the future was written before the clock was set back. And if you changed a parameter, you do not
        // want to wait because of a run with the old ones.
        if (last is not { Ended: { } ended } || ended > now.Wall || last.Policy != policy)
            yield break;
        var times = CountFailures(last);
        // A new build starts with one retry_delay again.
        if (last.Patch is { } before && module?.IsBuild(before.BuildId) == false)
            times = Math.Min(times, 1);
        var end = ended + FindDelay(last.Verdict, times, policy);
        if (times == 0 || now.Wall >= end)
            yield break;
        var runs = times == 1 ? "the last run" : $"the last {times} runs";
        yield return Catalogue.SchedulePostponed.With(runs, last.Reason, TimeText.Utc(end)) with
        {
            Cause = last.RefusedBy,
        };
    }

    /// <summary>The records of the last runs cannot be read, so it is unknown whether the node must wait.</summary>
    /// <param name="unreadable">What cannot be read, and why. Null if everything can.</param>
    public static IEnumerable<Issue> CheckRecords(string? unreadable) =>
        unreadable is null ? [] : [Catalogue.ScheduleRecordUnknown.With(unreadable)];

    /// <summary>A property that cannot be read may say that the patch has crashed a node.</summary>
    public static IEnumerable<Issue> CheckProperties(HoldsView stored) =>
        stored.Unreadable.Select(name => Catalogue.RecordUnreadable.With(name));

    /// <summary>The windows, the blackout, and the end of a request.</summary>
    /// <param name="timetable">When runs may start.</param>
    /// <param name="estimate">How long a run may take.</param>
    /// <param name="now">This moment.</param>
    public static IEnumerable<Issue> CheckTimetable(Timetable timetable, TimeSpan estimate, Moment now)
    {
        var closes = timetable.Open(now.Wall);
        if (closes is { } open && open - now.Wall >= timetable.FindRoom(estimate, open))
            yield break;
        // In the night in which the clocks are set back, a window may be an hour longer. Do not wait a year for that.
        var withEqualNights = timetable.Ends is null ? timetable with { Zone = TimeZoneInfo.Utc } : timetable;
        if (withEqualNights.NextOpening(now.Wall, estimate) is null
            || timetable.NextOpening(now.Wall, estimate) is not { } next)
        {
            yield return DescribeTooShort(timetable, estimate, now.Wall);
            yield break;
        }

        var remedy = $"wait until {timetable.Describe(next)}, or change the parameters {timetable.Parameter} and "
            + "blackout";
        if (timetable.Blackout.Covers(now.Wall, timetable.Zone) is { } end)
            yield return Catalogue.ScheduleBlackout.With(timetable.Describe(end), remedy);
        if (timetable.Windows.Open(now.Wall, timetable.Zone) is null)
            yield return Catalogue.ScheduleWindow.With(remedy);
        if (closes is { } closing && DescribeRoom(timetable, estimate, closing) is var (what, duration))
            yield return Catalogue.ScheduleTimeLeft.With(what, duration, timetable.Describe(closing), remedy);
    }

    /// <summary>The timetable has no room for such a run from then on.</summary>
    public static Issue DescribeTooShort(Timetable timetable, TimeSpan estimate, DateTimeOffset from)
    {
        var next = timetable.ListOpenings(from).FirstOrDefault((from, timetable.Ends ?? DateTimeOffset.MaxValue));
        var (what, duration) = DescribeRoom(timetable, estimate, next.Item2);
        return timetable.Ends is { } end
            ? Catalogue.ScheduleRange.With(what, duration, timetable.Describe(end))
            : Catalogue.ScheduleTooShort.With(what, duration, timetable.Parameter);
    }

    /// <summary>An update waits for its time, and an undo for the node that has failed.</summary>
    public static IEnumerable<Issue> CheckRequest(UpdateRequest request, string node, Policy policy, Moment now)
    {
        if (request.At > now.Wall)
            yield return Catalogue.ScheduleUpdate.With(policy.Timetable().Describe(request.At.Value));
        if (request.Failure?.Node is { } failed && failed != node && request.IsOpenOn(failed))
            yield return Catalogue.UpdateFailedFirst.With(failed);
    }

    /// <summary>True if <see cref="CheckTimetable"/> finds issues with this id.</summary>
    public static bool IsOfTimetable(string id) => s_timetable.Contains(id);

    /// <summary>The holds that concern the node. Its own comes first: it stays if that of all nodes ends.</summary>
    public static IEnumerable<Issue> CheckHolds(IEnumerable<Hold> holds, string node, Moment now)
    {
        var inForce = holds.Where(hold => hold.AppliesTo(node) && hold.InForce(now.Wall));
        foreach (var hold in inForce.OrderBy(hold => hold.Node is null))
        {
            if (hold.IsUnreadable)
            {
                yield return Catalogue.ScheduleHoldUnknown.With(hold.Text);
                continue;
            }

            var end = hold.Until is { } until ? $" until {TimeText.Utc(until)}" : "";
            var reason = hold.Reason.Length > 0 ? $": {hold.Reason}" : "";
            var person = hold.By ?? "an unknown user";
            yield return hold.Node is null
                ? Catalogue.ScheduleHoldAll.With(person, end + reason)
                : Catalogue.ScheduleHold.With(person, hold.Node, end + reason);
        }
    }

    private static (string What, string Duration) DescribeRoom(
        Timetable timetable, TimeSpan estimate, DateTimeOffset end)
    {
        var room = timetable.FindRoom(estimate, end);
        return (room > estimate ? "the update of all nodes" : "a run", $"{Math.Ceiling(room.TotalMinutes)} minutes");
    }

    private static TimeSpan FindDelay(Verdict verdict, int times, Policy policy)
    {
        var delay = policy.RetryAfter(times);
        if (verdict != Verdict.Refused)
            return delay;
        // What made a check refuse may end at any time, and checking again costs little.
        var longest = Enumerable.Max([4 * policy.RetryDelay, s_timeForOthers]);
        return delay < longest ? delay : longest;
    }

    private static int CountFailures(Run last)
    {
        // The rollout was halted, and you have resumed it since.
        if (last.FailedDrains >= Run.MostFailedDrains)
            return 0;
        return last.DelaysNextRun ? Math.Max(last.TimesPostponed, 1) : 0;
    }
}
