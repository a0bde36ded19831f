namespace PcmkKpatch.Core.Updates;

/// <summary>What the timer does now. It keeps no state, so each node may ask at any time.</summary>
public closed record MonthlyUpdate
{
    /// <summary>It stands for the person in the request.</summary>
    public const string Timer = "pcmk-kpatch-monthly.timer";

    /// <summary>The nodes have twelve hours to get ready, and you have the rest to read about a refusal.</summary>
    private static readonly TimeSpan s_ahead = TimeSpan.FromDays(1);

    private static readonly TimeSpan s_betweenTries = TimeSpan.FromHours(4);

    // A window that is open began at most that long ago.
    private static readonly TimeSpan s_longestWindow = TimeSpan.FromDays(32);

    private MonthlyUpdate()
    {
    }

    /// <param name="policy">The agent's parameters.</param>
    /// <param name="log">The requests that have ended.</param>
    /// <param name="open">The request that has not, or null.</param>
    /// <param name="now">The time.</param>
    public static MonthlyUpdate Decide(Policy policy, UpdateLog log, UpdateRequest? open, DateTimeOffset now)
    {
        if (policy.Approved is not null)
            return new NotNow("the cluster follows its approved file, and requests those updates by itself");
        var timetable = policy.Timetable(ofReboots: true);
        if (timetable.Windows.Open(now, timetable.Zone) == DateTimeOffset.MaxValue)
            return new Refused(Catalogue.UpdateNoWindow.With());
        var estimate = Run.Estimate(policy, last: null, Work.OfAnyReboot);
        var (start, end) = timetable.ListOpenings(now - s_longestWindow)
            .FirstOrDefault(one => one.End - Enumerable.Max([one.Start, now]) >= estimate);
        if (end == default)
            return new Refused(ScheduleChecks.DescribeTooShort(timetable, estimate, now));
        var purpose = $"monthly {LocalTime.Date(start, timetable.Zone):yyyy-MM}";
        var earlier = log.Entries.Where(entry => entry.By == Timer && entry.Purpose == purpose).ToList();
        if (earlier.Exists(entry => entry.IsFinished))
            return new NotNow($"the update \"{purpose}\" is done");
        if (start - now > s_ahead)
            return new NotNow($"it is requested a day before the window of {timetable.Describe(start)}");
        if (open is not null && !(open.IsRefused && open.By == Timer))
            return new NotNow($"there is a request already: {open.DescribeWithOrigin()}");
        // The timer itself withdraws one that a node has refused.
        var withdrawn = earlier.Find(entry =>
            entry.WithdrawnBy == Timer ? now - entry.Ended < s_betweenTries : entry.Requested >= start - s_ahead);
        return withdrawn is null
            ? new Due(start, end, purpose)
            : new NotNow($"the request for this window was withdrawn at {TimeText.Utc(withdrawn.Ended)}");
    }

    /// <summary>It requests an update for that window.</summary>
    public sealed record Due(DateTimeOffset Start, DateTimeOffset End, string Purpose) : MonthlyUpdate;

    public sealed record NotNow(string Why) : MonthlyUpdate;

    public sealed record Refused(Issue Issue) : MonthlyUpdate;
}
