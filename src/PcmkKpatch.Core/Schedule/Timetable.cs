namespace PcmkKpatch.Core.Schedule;

/// <summary>When runs may take place: in the windows, but not in a blackout.</summary>
/// <param name="Windows">The windows.</param>
/// <param name="Blackout">The excluded days.</param>
/// <param name="Zone">The time zone of both.</param>
public sealed record Timetable(Windows Windows, Blackout Blackout, TimeZoneInfo Zone)
{
    /// <summary>How far to look ahead, in days: two years.</summary>
    internal const int DaysLookedAt = 731;

    private static readonly TimeSpan s_week = TimeSpan.FromDays(7);

    /// <summary>The parameter that has the windows.</summary>
    public string Parameter { get; init; } = "window";

    /// <summary>No run takes place after this. Null if there is no such end.</summary>
    public DateTimeOffset? Ends { get; init; }

    /// <summary>
    /// What the other nodes need after the run. It has to fit into the same window, unless the following one comes
    /// within a week.
    /// </summary>
    public TimeSpan OfOthers { get; init; }

    /// <summary>
    /// Until when runs may take place now: the end of the window, or the start of a blackout. MaxValue if neither
    /// comes; null if no run may take place now.
    /// </summary>
    public DateTimeOffset? Open(DateTimeOffset now)
    {
        if (now >= Ends || Blackout.Covers(now, Zone) is not null || Windows.Open(now, Zone) is not { } windowEnd)
            return null;
        return Enumerable.Min([windowEnd, Blackout.Next(now, Zone), Ends]);
    }

    /// <summary>The times in which runs may take place, from now on and for two years.</summary>
    public IEnumerable<(DateTimeOffset Start, DateTimeOffset End)> ListOpenings(DateTimeOffset now)
    {
        var last = Enumerable.Min([now.AddDays(DaysLookedAt), Ends]);
        for (DateTimeOffset? at = now; at < last;)
        {
            var end = Open(at.Value);
            if (end is not null)
                yield return (at.Value, end.Value);
            at = end ?? Blackout.Covers(at.Value, Zone) ?? Windows.NextOpening(at.Value, Zone);
        }
    }

    /// <summary>How much room a run of that length needs in the opening that ends then.</summary>
    public TimeSpan FindRoom(TimeSpan length, DateTimeOffset end) => OfOthers == TimeSpan.Zero
        || end == DateTimeOffset.MaxValue || ListOpenings(end).Take(1).Any(next => next.Start - end <= s_week)
            ? length
            : length + OfOthers;

    /// <summary>
    /// The earliest time from now on at which there is room for a run of that length; null if there is none within two
    /// years.
    /// </summary>
    public DateTimeOffset? NextOpening(DateTimeOffset now, TimeSpan length) => ListOpenings(now)
        .Where(one => one.End - one.Start >= FindRoom(length, one.End))
        .Select(one => (DateTimeOffset?)one.Start).FirstOrDefault();

    /// <summary>The instant in UTC and in the time zone, to the minute.</summary>
    public string Describe(DateTimeOffset instant) =>
        $"{instant.UtcDateTime:yyyy-MM-dd HH:mm} UTC ({DescribeLocally(instant)} {Zone.Id})";

    /// <summary>The instant as the clocks of the time zone show it.</summary>
    public string DescribeLocally(DateTimeOffset instant) =>
        $"{TimeZoneInfo.ConvertTime(instant, Zone):ddd yyyy-MM-dd HH:mm}";
}
