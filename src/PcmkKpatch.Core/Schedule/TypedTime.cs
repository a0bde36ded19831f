using System.Text.RegularExpressions;

namespace PcmkKpatch.Core.Schedule;

/// <summary>
/// Reads a moment that an administrator types: a timestamp of systemd.time(7), one of ISO 8601, one that this program
/// has printed, or a duration from now.
/// </summary>
public sealed partial class TypedTime
{
    private const string Examples = "2026-12-01, 2026-12-01T06:00, \"2026-12-01 06:00 UTC\", 90min or \"3 days\"";
    private const int MostYears = 10;
    private const int LongestText = 200;

    private static readonly TimeSpan s_century = TimeSpan.FromDays(36525);
    private static readonly DateTimeOffset s_anyDay = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly DateTimeOffset _now;
    private readonly TimeZoneInfo _zone;

    // Whether a duration counts forward (1) or back (-1), if it does not say.
    private readonly int _sign;
    private string? _problem;

    private TypedTime(DateTimeOffset now, TimeZoneInfo zone, int sign) => (_now, _zone, _sign) = (now, zone, sign);

    /// <summary>Reads a moment in the past. A duration means that long ago.</summary>
    /// <param name="text">The text. A date without a time is the midnight at its beginning.</param>
    /// <param name="now">The current time.</param>
    /// <param name="zone">The time zone of a time that names none. If its clocks show the time twice, the first one
    /// counts.</param>
    /// <param name="error">What is wrong, and what to write; null if the text is valid.</param>
    public static DateTimeOffset? Past(string text, DateTimeOffset now, TimeZoneInfo zone, out string? error)
    {
        var typed = new TypedTime(now, zone, -1).Read(text, out error);
        if (typed > now)
            error = $"{AdminText.Quote(text)} is in the future; write an earlier time, for example {Examples}";
        return error is null ? typed : null;
    }

    /// <summary>
    /// Reads a moment in the future, rounded up to a minute. If the clocks show the time twice, the second one counts.
    /// </summary>
    public static DateTimeOffset? Future(string text, DateTimeOffset now, TimeZoneInfo zone, out string? error)
    {
        var typed = Read(text, now, zone, out error);
        if (typed <= now)
            error = $"{AdminText.Quote(text)} is in the past; write a later time, for example {Examples}";
        else if (typed > now.AddYears(MostYears))
            error = $"{AdminText.Quote(text)} is too far away; write an earlier time, or leave it out";
        return error is null ? RoundUp(typed!.Value) : null;
    }

    /// <summary>Reads any moment. A duration counts from now on.</summary>
    public static DateTimeOffset? Read(string text, DateTimeOffset now, TimeZoneInfo zone, out string? error) =>
        new TypedTime(now, zone, 1).Read(text, out error);

    /// <summary>
    /// Reads a moment from a file, which must mean the same on each node and each day. A date alone begins at midnight,
    /// UTC.
    /// </summary>
    public static DateTimeOffset? Fixed(string text, out string? error)
    {
        var moment = Read(text, s_anyDay, TimeZoneInfo.Utc, out error);
        var elsewhere = Read(text, s_anyDay, CreateZone(TimeSpan.FromHours(1)), out _);
        var lacksZone = moment != elsewhere && (text.Contains(':', StringComparison.Ordinal) || moment?.Hour != 0);
        var why = moment switch
        {
            null => error!.Split("; write for example")[0],
            { Year: >= 3000 } => $"{AdminText.Quote(text)} is too far away",
            _ when moment != Read(text, s_anyDay.AddYears(1), TimeZoneInfo.Utc, out _) =>
                $"{AdminText.Quote(text)} means another time on each day",
            _ when lacksZone => $"{AdminText.Quote(text)} can mean UTC or local time",
            _ => null,
        };
        error = why is null ? null : $"write a time such as 2027-01-31T22:15:00Z: {why}";
        return why is null ? moment!.Value.ToUniversalTime() : null;
    }

    private static TimeZoneInfo CreateZone(TimeSpan offset) =>
        TimeZoneInfo.CreateCustomTimeZone("offset", offset, null, null);

    // The end is shown to the minute. The hold must not expire before the minute that is shown.
    private static DateTimeOffset RoundUp(DateTimeOffset moment)
    {
        var rest = moment.UtcTicks % TimeSpan.TicksPerMinute;
        return rest == 0 ? moment : moment.AddTicks(TimeSpan.TicksPerMinute - rest);
    }

    private DateTimeOffset? Read(string text, out string? error)
    {
        // We print the local time in parentheses after the one in UTC.
        var clean = text.Length <= LongestText ? AdminText.Normalize(text).Split(" (")[0] : "";
        var moment = clean.ToUpperInvariant() switch
        {
            "" => null,
            "NOW" => _now,
            "EPOCH" => DateTimeOffset.UnixEpoch,
            ['@', .. var seconds] => Add(DateTimeOffset.UnixEpoch, 1, seconds),
            _ when clean.Contains(':', StringComparison.Ordinal) => ReadTimestamp(clean),
            _ when Number().IsMatch(clean) => ReadNumber(clean),
            _ => ReadDuration(clean) ?? ReadTimestamp(clean),
        };
        var cause = _problem ?? $"{AdminText.Quote(text)} is not a valid time";
        error = moment is null ? $"{cause}; write for example {Examples}" : null;
        return moment;
    }

    // Only a date is clear, such as 20300301.
    private DateTimeOffset? ReadNumber(string text)
    {
        if (text is ['2', '0', _, _, _, _, _, _])
            return ReadTimestamp(text);
        var other = ClockTimes.Read(text) is { } time ? $"the time {ClockTimes.Write(time)}" : $"{text}min";
        _problem = $"{AdminText.Quote(text)} is ambiguous: it can mean {text}s or {other}";
        return null;
    }

    private DateTimeOffset? ReadDuration(string text)
    {
        var parts = Relative().Match(text);
        var (forward, back) = (parts.Groups["forward"].Success, parts.Groups["back"].Success);
        var sign = (forward, back) switch
        {
            (true, false) => 1,
            (false, true) => -1,
            _ => _sign,
        };
        return forward && back ? null : Add(_now, sign, parts.Groups["duration"].Value);
    }

    private DateTimeOffset? Add(DateTimeOffset from, int sign, string text)
    {
        if (Durations.Read(text, out _problem) is not { } duration)
            return null;
        return from + (sign * (duration < s_century ? duration : s_century));
    }

    private DateTimeOffset? ReadTimestamp(string text)
    {
        var parts = Timestamp().Match(text);
        if (FindRangeOrOffset(text, parts) is { } ambiguous)
        {
            _problem = ambiguous;
            return null;
        }

        var (time, name) = (parts.Groups["time"], parts.Groups["zone"]);
        var zone = name.Success ? FindZone(name.Value) : _zone;
        var sinceMidnight = time.Success ? ClockTimes.Read(time.Value) : TimeSpan.Zero;
        if (zone is null || sinceMidnight is null)
        {
            _problem = zone is null
                ? $"{AdminText.Quote(name.Value)} is no time zone that this node knows, and no offset such as +01:00"
                : $"{AdminText.Quote(time.Value)} is no time of day";
            return null;
        }

        var date = $"{parts.Groups["date"].Value} {parts.Groups["year"].Value}".Trim(' ', ',');
        if (ReadDay(date, sinceMidnight.Value, zone) is not { } day)
            return null;
        // So far away the time zone does not matter, and its rules may not cover the time.
        var midnight = new DateTimeOffset(day, TimeOnly.MinValue, TimeSpan.Zero);
        return (midnight - _now).Duration() > s_century ? midnight : FindInstant(day, sinceMidnight.Value, zone);
    }

    private DateTimeOffset FindInstant(DateOnly day, TimeSpan time, TimeZoneInfo zone)
    {
        var local = day.ToDateTime(TimeOnly.MinValue) + time;
        return _sign > 0 ? LocalTime.Last(local, zone) : LocalTime.First(local, zone);
    }

    private DateOnly? ReadDay(string text, TimeSpan time, TimeZoneInfo zone)
    {
        var today = LocalTime.Date(_now, zone);
        if (Weekdays.Find(text) is { } weekday)
        {
            return Enumerable.Range(0, 8).Select(days => today.AddDays(_sign * days))
                .First(day => day.DayOfWeek == weekday && (FindInstant(day, time, zone) > _now) == (_sign > 0));
        }

        // systemd reads a year with two digits as strptime(3) does.
        var date = ShortYear().Replace(text, year => (int.Parse(year.Value) < 69 ? "20" : "19") + year.Value);
        var day = text.ToUpperInvariant() switch
        {
            "" or "TODAY" => today,
            "TOMORROW" => today.AddDays(1),
            "YESTERDAY" => today.AddDays(-1),
            _ => (DateOnly?)null,
        };
        if (day is not null)
            return day;
        day = Dates.Read(date, out var problem);
        // For "3 dyas" and "1h30", the reader of durations has the better words.
        if (_problem is null || !LikeDuration().IsMatch(text))
            _problem = problem;
        return day;
    }

    private TimeZoneInfo? FindZone(string name)
    {
        if (Offset().Match(name) is { Success: true } parts)
        {
            var offset = ClockTimes.Read(parts.Groups["size"].Success ? parts.Groups["size"].Value : "0");
            var isWest = parts.Groups["west"].Success;
            return offset is { TotalHours: <= 14 } size ? CreateZone(isWest ? -size : size) : null;
        }

        // Like systemd, know the abbreviations of this node's zone. CEST is summer time on any day.
        var isSummer = name.Equals(_zone.DaylightName, StringComparison.OrdinalIgnoreCase);
        var isWinter = name.Equals(_zone.StandardName, StringComparison.OrdinalIgnoreCase);
        var offsets = Enumerable.Range(0, 12).Select(_now.AddMonths)
            .Where(moment => _zone.IsDaylightSavingTime(moment) ? isSummer : isWinter).Select(_zone.GetUtcOffset);
        return offsets.Select(CreateZone).FirstOrDefault() ?? TimeZones.Find(name);
    }

    [GeneratedRegex(
        @"^(?:(?<forward>\+|in )|(?<back>-))?(?<duration>.*?)(?:(?<forward> left)|(?<back> ago))?$",
        RegexOptions.IgnoreCase)]
    private static partial Regex Relative();

    // Without a colon, am or pm, a number is only a time after a T or a whole date. date(1) prints the year last.
    [GeneratedRegex(
        @"^(?<date>.*?)(?:(?:(?:^|(?<=[0-9]))T|(?<=[0-9]{4}-[0-9]{2}-[0-9]{2}|[0-9]{8}) "
        + @"|(?:^| (?:at )?)(?=[0-9]{1,2}(?::| ?[ap]\.?m\b)|noon|midnight))(?<time>" + ClockTimes.Pattern + ")"
        + @"(?: ?(?<zone>[-+][0-9:]+|[a-z][-+:/\w]*))?(?: (?<year>[0-9]{4}))?"
        + @"|(?:(?<=[0-9])(?<zone>Z)| (?<zone>UTC|GMT|[a-z]+/[-+/\w]+))?)$",
        RegexOptions.IgnoreCase)]
    private static partial Regex Timestamp();

    [GeneratedRegex(
        @"^(?:Z|(?:UTC|GMT)?(?:(?:\+|(?<west>-))(?<size>[0-9]{1,2}(?::[0-9]{2})?|[0-9]{4}))?)$",
        RegexOptions.IgnoreCase)]
    private static partial Regex Offset();

    [GeneratedRegex(@"^[0-9]+(?:\.[0-9]+)?$")]
    private static partial Regex Number();

    [GeneratedRegex("^[0-9]+ ?(?!jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]", RegexOptions.IgnoreCase)]
    private static partial Regex LikeDuration();

    [GeneratedRegex("(?<=^| )[0-9]{2}(?=-[0-9]{1,2}-[0-9]{1,2}$)")]
    private static partial Regex ShortYear();
}
