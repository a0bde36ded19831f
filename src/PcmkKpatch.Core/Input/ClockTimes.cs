using System.Globalization;
using System.Text.RegularExpressions;

namespace PcmkKpatch.Core;

/// <summary>The reader of times of day.</summary>
public static partial class ClockTimes
{
    /// <summary>What may be a time of day, for patterns that look for one in a longer text.</summary>
    internal const string Pattern = @"(?:[0-9]+(?:[:.h][0-9]+)*(?: ?[ap]\.?m\b(?:\.(?!\.))?|h\b)?|noon|midnight)";

    /// <summary>The time 24:00.</summary>
    public static TimeSpan EndOfDay => TimeSpan.FromDays(1);

    /// <summary>Reads 22:00, 1:30, 22:00:15, 2200, 22.00, 22, 10pm, "10:30 p.m.", noon and midnight.</summary>
    /// <returns>The time since midnight, up to 24:00, without a fraction of a second. Null if it is no time.</returns>
    public static TimeSpan? Read(string text)
    {
        var clean = AdminText.Normalize(text).ToUpperInvariant();
        if (clean is "NOON" or "MIDNIGHT")
            return TimeSpan.FromHours(clean == "NOON" ? 12 : 0);
        if (Forms().Match(clean) is not { Success: true } match)
            return null;
        int Number(string name) =>
            match.Groups[name].Success ? int.Parse(match.Groups[name].ValueSpan, CultureInfo.InvariantCulture) : 0;
        var (hour, half) = (Number("hour"), match.Groups["half"]);
        if (half.Success && hour is 0 or > 12)
            return null;
        if (half.Success)
            hour = (hour % 12) + (half.Value == "P" ? 12 : 0);
        var time = new TimeSpan(hour, Number("minute"), Number("second"));
        return time <= EndOfDay ? time : null;
    }

    /// <summary>Null unless one of the two times may be meant in the afternoon: 9-5, 9:00-5:00, 10-4am.</summary>
    public static string? CheckRange(string from, string until)
    {
        if ((Read(from), Read(until)) is not ({ } start, { } end))
            return null;
        static bool HasHalf(string time) => time.TrimEnd('.')[^1] is 'm' or 'M';
        static bool MayLackHalf(string text, TimeSpan time) =>
            text[0] is >= '1' and <= '9' && !HasHalf(text) && time.TotalHours < 13;
        static TimeSpan Other(TimeSpan time) => TimeSpan.FromHours((time.TotalHours + 12) % 24);
        var (mayStart, mayEnd) = (MayLackHalf(from, start), MayLackHalf(until, end));
        // With two digits for its hour, an end that has minutes is in the form 00:00 to 24:00.
        var mayBeDaytime = mayEnd && end <= start && start.TotalHours < 13 && (until.Length <= 2 || end.Hours < 10);
        var other = (mayStart && HasHalf(until), mayEnd && (HasHalf(from) || mayBeDaytime)) switch
        {
            (true, _) => $"{Write(Other(start))}-{Write(end)}",
            (_, true) => $"{Write(start)}-{Write(Other(end))}",
            _ => null,
        };
        return other is null
            ? null
            : $"{AdminText.Quote($"{from}-{until}")} is ambiguous: it can mean {other} or {Write(start)}-{Write(end)}";
    }

    /// <summary>22:00, or 22:00:15 if it has seconds.</summary>
    public static string Write(TimeSpan time) =>
        $"{(int)time.TotalHours:00}:{time.Minutes:00}{(time.Seconds == 0 ? "" : $":{time.Seconds:00}")}";

    [GeneratedRegex(
        @"^(?:(?<hour>[0-9]{1,2})(?::(?<minute>[0-5]?[0-9])(?::(?<second>[0-5]?[0-9])(?:\.[0-9]+)?)?"
        + @"|[.H](?<minute>[0-5][0-9]))?|(?<hour>[0-9]{2})(?<minute>[0-5][0-9])(?<second>[0-5][0-9])?)"
        + @"(?: ?(?<half>[AP])\.?M\.?|H)?$")]
    private static partial Regex Forms();
}
