namespace PcmkKpatch.Core.Schedule;

/// <summary>
/// The windows in which runs may take place, in the time of a time zone. Without any window it is always open. A
/// window belongs to the day on which it begins, and continues after midnight if its end is not after its start.
/// Daylight saving time: if the clocks skip the start or end, it is the first instant after the gap. If the clocks show
/// it twice, the window starts at the first time and ends at the second.
/// </summary>
public sealed class Windows
{
    // Weekly windows that cover the whole week never close. All others close within two weeks, not one, because
    // daylight saving time may skip exactly the time between two windows.
    private const int DaysOfWeekly = 35;
    private const int LongestWindow = 7;

    private readonly IReadOnlyList<Window> _windows;
    private readonly string _text;

    private Windows(WindowReader read) => (_windows, _text) = ([.. read.Windows.OrderBy(w => w.Start)], read.Plain);

    /// <summary>Always open.</summary>
    public static Windows None => new(new WindowReader());

    public bool AreNone => _windows.Count == 0;

    private int DaysLookedAt => _windows.All(window => window.Days.IsWeekly) ? DaysOfWeekly : Timetable.DaysLookedAt;

    /// <summary>Reads the parameter "window", for example: Sat,Sun 22:00-04:00; Mon..Fri 01:30-03:00.</summary>
    /// <param name="text">The parameter. Empty for no windows.</param>
    /// <param name="error">What is wrong with which part, and what to write; null if the text is valid.</param>
    public static Windows? Parse(string text, out string? error)
    {
        var reader = new WindowReader();
        error = reader.Read(text);
        return error is null ? new Windows(reader) : null;
    }

    /// <summary>The parameter in its plain form.</summary>
    public override string ToString() => _text;

    /// <summary>
    /// When the current window ends, together with others that touch or overlap it. MaxValue if that never happens;
    /// null if no window is open.
    /// </summary>
    public DateTimeOffset? Open(DateTimeOffset now, TimeZoneInfo zone)
    {
        if (AreNone)
            return DateTimeOffset.MaxValue;
        var end = Interval.EndOf(From(now, zone), now);
        return end - now > TimeSpan.FromDays(DaysLookedAt - 7) ? DateTimeOffset.MaxValue : end;
    }

    /// <summary>The earliest time from now on at which a window is open.</summary>
    public DateTimeOffset? NextOpening(DateTimeOffset now, TimeZoneInfo zone) =>
        Open(now, zone) is not null ? now : Interval.NextStart(From(now, zone), now);

    private IEnumerable<Interval> From(DateTimeOffset now, TimeZoneInfo zone)
    {
        // One more day, because midnight may have been repeated.
        var today = LocalTime.Date(now, zone);
        return from ahead in Enumerable.Sequence(-LongestWindow - 1, DaysLookedAt, 1)
               from window in _windows
               where window.Days.Contain(today.AddDays(ahead))
               let day = today.AddDays(ahead).ToDateTime(TimeOnly.MinValue)
               let interval = Interval.Of(day + window.Start, day + window.End, zone)
               where interval.Start < interval.End
               select interval;
    }
}

/// <summary>The days on which no run may take place: whole days in the time of a time zone.</summary>
public sealed class Blackout
{
    private readonly IReadOnlyList<Days> _days;

    private Blackout(IReadOnlyList<Days> days) => _days = days;

    /// <summary>Reads the parameter "blackout", for example: 2026-12-24..2027-01-02, 2026-11-27, 05-01.</summary>
    /// <param name="text">The parameter. Empty for no days.</param>
    /// <param name="error">What is wrong with which part, and what to write; null if the text is valid.</param>
    public static Blackout? Parse(string text, out string? error)
    {
        var days = new List<Days>();
        error = BlackoutReader.Read(text, days);
        return error is null ? new Blackout(days) : null;
    }

    /// <summary>The parameter in the form that every release reads.</summary>
    public override string ToString() => string.Join(", ", _days);

    /// <summary>
    /// When the current blackout ends, together with those that follow it without a gap; null if there is none now.
    /// </summary>
    public DateTimeOffset? Covers(DateTimeOffset now, TimeZoneInfo zone) => Interval.EndOf(From(now, zone), now);

    /// <summary>
    /// When the next blackout begins; null if none does within two years. Only valid if there is none now.
    /// </summary>
    internal DateTimeOffset? Next(DateTimeOffset now, TimeZoneInfo zone) => Interval.NextStart(From(now, zone), now);

    private IEnumerable<Interval> From(DateTimeOffset now, TimeZoneInfo zone)
    {
        if (_days.Count == 0)
            yield break;
        // Begin a day earlier, because yesterday continues today if midnight is repeated.
        var day = LocalTime.Date(now, zone).AddDays(-1);
        for (var last = day.AddDays(Timetable.DaysLookedAt); day <= last;)
        {
            var next = day.AddDays(1);
            if (_days.FirstOrDefault(days => days.Contain(day)) is { } covering)
            {
                next = covering.After(day);
                yield return Interval.Of(day.ToDateTime(TimeOnly.MinValue), next.ToDateTime(TimeOnly.MinValue), zone);
            }

            day = next;
        }
    }
}

/// <summary>The time from one instant until just before another.</summary>
internal readonly record struct Interval(DateTimeOffset Start, DateTimeOffset End)
{
    /// <summary>
    /// From the first time that the clocks show the start until the last time that they show the end. Empty if daylight
    /// saving time skips both.
    /// </summary>
    public static Interval Of(DateTime start, DateTime end, TimeZoneInfo zone) =>
        new(LocalTime.First(start, zone), LocalTime.Last(end, zone));

    /// <summary>
    /// When the current interval ends, together with others that touch or overlap it; null if there is none now.
    /// </summary>
    /// <param name="intervals">Sorted by start.</param>
    /// <param name="now">The current time.</param>
    public static DateTimeOffset? EndOf(IEnumerable<Interval> intervals, DateTimeOffset now)
    {
        DateTimeOffset? end = null;
        foreach (var interval in intervals)
        {
            if (interval.Start > (end ?? now))
                break;
            if (interval.End > (end ?? now))
                end = interval.End;
        }

        return end;
    }

    /// <summary>When the next interval begins; null if there is none.</summary>
    /// <param name="intervals">Sorted by start.</param>
    /// <param name="now">The current time.</param>
    public static DateTimeOffset? NextStart(IEnumerable<Interval> intervals, DateTimeOffset now) =>
        intervals.Where(i => i.Start > now).Select(i => (DateTimeOffset?)i.Start).FirstOrDefault();
}

/// <summary>
/// When the clocks of a time zone show a time: once, twice if they are set back over it, or never if they are set
/// forward over it.
/// </summary>
internal static class LocalTime
{
    public static DateOnly Date(DateTimeOffset instant, TimeZoneInfo zone) =>
        DateOnly.FromDateTime(TimeZoneInfo.ConvertTime(instant, zone).DateTime);

    /// <summary>
    /// The first instant at which the clocks show that time. If they skip it, the first instant after the gap.
    /// </summary>
    public static DateTimeOffset First(DateTime local, TimeZoneInfo zone) => Instants(local, zone).First;

    /// <summary>
    /// The last instant at which the clocks show that time. If they skip it, the first instant after the gap.
    /// </summary>
    public static DateTimeOffset Last(DateTime local, TimeZoneInfo zone) => Instants(local, zone).Last;

    private static (DateTimeOffset First, DateTimeOffset Last) Instants(DateTime local, TimeZoneInfo zone)
    {
        // No time zone differs from UTC by a whole day. So any change of the offset at this time lies between these
        // two.
        var utc = new DateTimeOffset(local, TimeSpan.Zero);
        var (before, after) = (zone.GetUtcOffset(utc.AddDays(-1)), zone.GetUtcOffset(utc.AddDays(1)));
        var (early, late) = (utc - before, utc - after);
        var (showsEarly, showsLate) = (zone.GetUtcOffset(early) == before, zone.GetUtcOffset(late) == after);
        if (showsEarly || showsLate)
            return (showsEarly ? early : late, showsLate ? late : early);

        // The clocks skip this time. Search for the instant of the change.
        var (beforeChange, afterChange) = (late, early);
        while (afterChange - beforeChange > TimeSpan.FromTicks(1))
        {
            var middle = beforeChange + ((afterChange - beforeChange) / 2);
            if (zone.GetUtcOffset(middle) == before)
                beforeChange = middle;
            else
                afterChange = middle;
        }

        return (afterChange, afterChange);
    }
}
