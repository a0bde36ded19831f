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

    /// <summary>22:00, or 22:00:15 if it has seconds.</summary>
    public static string Write(TimeSpan time) =>
        $"{(int)time.TotalHours:00}:{time.Minutes:00}{(time.Seconds == 0 ? "" : $":{time.Seconds:00}")}";

    [GeneratedRegex(
        @"^(?:(?<hour>[0-9]{1,2})(?::(?<minute>[0-5]?[0-9])(?::(?<second>[0-5]?[0-9])(?:\.[0-9]+)?)?"
        + @"|[.H](?<minute>[0-5][0-9]))?|(?<hour>[0-9]{2})(?<minute>[0-5][0-9])(?<second>[0-5][0-9])?)"
        + @"(?: ?(?<half>[AP])\.?M\.?|H)?$")]
    private static partial Regex Forms();
}
