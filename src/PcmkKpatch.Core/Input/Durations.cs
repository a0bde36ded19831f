using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace PcmkKpatch.Core;

/// <summary>The reader of lengths of time.</summary>
public static partial class Durations
{
    private const long Day = TimeSpan.TicksPerDay;

    /// <summary>
    /// Reads what you write: "90", "5 min", "1h30m", "1.5 hours", "PT5M", "00:05:00". The units are those of
    /// systemd.time(7), in any letter case. So "5M" is five minutes, as in Pacemaker, and not five months.
    /// </summary>
    /// <returns>
    /// <see cref="TimeSpan.MaxValue"/> for "infinity", and for what is as good as that. Null if it is no duration.
    /// </returns>
    public static TimeSpan? Read(string text, out string? problem)
    {
        problem = null;
        // Each monitor reads seven durations, and nearly all of them are plain.
        if (IsPlain(text))
            return ReadAsPacemaker(text);
        var clean = AdminText.Normalize(text);
        if (clean.Equals("infinity", StringComparison.OrdinalIgnoreCase))
            return TimeSpan.MaxValue;
        if (Clock().Match(clean) is { Success: true } clock)
            return Sum(clock, [TimeSpan.TicksPerHour, TimeSpan.TicksPerMinute, TimeSpan.TicksPerSecond]);
        if (ReadIso(clean) is { } iso)
            return iso;
        var parts = Parts().Match(clean);
        var units = parts.Groups["unit"].Captures.Select(unit => unit.Value).ToList();
        if (!parts.Success)
            problem = $"{AdminText.Quote(text)} is not a length of time";
        else if (units.Find(unit => FindUnit(unit) is null) is { } unknown)
            problem = $"{AdminText.Quote(unknown)} is not a unit of time";
        else if (units.Count > 1 && units.Contains(""))
            problem = $"{AdminText.Quote(text)} is ambiguous, because one of its numbers has no unit";
        return problem is null ? Sum(parts, units.Select(unit => FindUnit(unit)!.Value)) : null;
    }

    /// <summary>
    /// Reads a time limit of Pacemaker or sbd as they do: crm_get_msec() in lib/common/strings.c. They ignore a
    /// fraction and all but the beginning of the unit, so "1.5h" and "1h30m" are one hour.
    /// </summary>
    /// <returns>Null if they refuse it.</returns>
    public static TimeSpan? ReadAsPacemaker(string text)
    {
        var rest = text.AsSpan().TrimStart();
        var afterDigits = rest.TrimStart("0123456789");
        var digits = rest[..^afterDigits.Length];
        long? unit = afterDigits.TrimStart("0123456789.").TrimStart() switch
        {
            ['m' or 'M', 's' or 'S', ..] => TimeSpan.TicksPerMillisecond,
            ['u' or 'U', 's' or 'S', ..] => TimeSpan.TicksPerMicrosecond,
            [] or ['s' or 'S', ..] => TimeSpan.TicksPerSecond,
            ['m' or 'M', ..] => TimeSpan.TicksPerMinute,
            ['h' or 'H', ..] => TimeSpan.TicksPerHour,
            _ => null,
        };
        return digits.IsEmpty || unit is null ? null : FromTicks(ReadNumber(digits) * unit.Value);
    }

    /// <summary>
    /// The same for an interval or a failure-timeout, which may also be a duration of ISO 8601. A time limit may not.
    /// </summary>
    public static TimeSpan? ReadIntervalAsPacemaker(string text) =>
        text.StartsWith('P') ? ReadIso(text) : ReadAsPacemaker(text);

    /// <summary>A whole number with one of Pacemaker's units, or with none. Every release reads this form.</summary>
    public static bool IsPlain(string text)
    {
        var unit = text.AsSpan().TrimStart("0123456789");
        return text.Length - unit.Length is > 0 and <= 9 && unit is "" or "s" or "sec" or "m" or "min" or "h" or "hr";
    }

    /// <summary>The duration in the largest unit that keeps it whole: "90s", "5min", "2h".</summary>
    public static string Write(TimeSpan time) => time switch
    {
        { Ticks: > 0 } when time.Ticks % TimeSpan.TicksPerHour == 0 => $"{time.Ticks / TimeSpan.TicksPerHour}h",
        { Ticks: > 0 } when time.Ticks % TimeSpan.TicksPerMinute == 0 => $"{time.Ticks / TimeSpan.TicksPerMinute}min",
        _ => $"{time.TotalSeconds:0.#######}s",
    };

    // Pacemaker counts 30 days for a month, and does not insist on the T: crm_time_parse_duration() in its iso8601.c.
    private static TimeSpan? ReadIso(string text)
    {
        if (!Ascii.IsValid(text) || Iso().Match(text) is not { Success: true } parts)
            return null;
        var time = text.IndexOf('T', StringComparison.OrdinalIgnoreCase);
        return Sum(parts, parts.Groups["unit"].Captures.Select(unit => unit.Value switch
        {
            "Y" or "y" => 365 * Day,
            "M" or "m" when time < 0 || unit.Index < time => 30 * Day,
            var letter => FindUnit(letter)!.Value,
        }));
    }

    private static long? FindUnit(string unit) => unit.ToUpperInvariant() switch
    {
        // The sign for micro, and the Greek letter in upper case.
        "US" or "USEC" or "\u00b5S" or "\u039cS" => TimeSpan.TicksPerMicrosecond,
        "MS" or "MSEC" or "MSECS" => TimeSpan.TicksPerMillisecond,
        "" or "S" or "SEC" or "SECS" or "SECOND" or "SECONDS" => TimeSpan.TicksPerSecond,
        "M" or "MIN" or "MINS" or "MINUTE" or "MINUTES" => TimeSpan.TicksPerMinute,
        "H" or "HR" or "HRS" or "HOUR" or "HOURS" => TimeSpan.TicksPerHour,
        "D" or "DAY" or "DAYS" => Day,
        "W" or "WEEK" or "WEEKS" => 7 * Day,
        // A year of systemd has 365.25 days.
        "MONTH" or "MONTHS" => 1461 * Day / 48,
        "Y" or "YEAR" or "YEARS" => 1461 * Day / 4,
        _ => null,
    };

    private static TimeSpan Sum(Match parts, IEnumerable<long> units) => FromTicks(parts.Groups["number"].Captures
        .Zip(units, (number, unit) => ReadNumber(number.Value.Replace(',', '.')) * unit).Sum());

    private static double ReadNumber(ReadOnlySpan<char> digits) =>
        double.Parse(digits, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture);

    private static TimeSpan FromTicks(double ticks) =>
        ticks < long.MaxValue ? TimeSpan.FromTicks((long)Math.Round(ticks)) : TimeSpan.MaxValue;

    // A comma before three digits may separate thousands, so it is no decimal point.
    [GeneratedRegex(
        @"^\+?(?>(?<number>[0-9]+,[0-9]{1,2}(?![0-9])|[0-9]*\.[0-9]+|[0-9]+) ?"
        + @"(?<unit>\p{L}*)(?:,? (?:and )?|(?![.,])))+$")]
    private static partial Regex Parts();

    [GeneratedRegex(@"^P(?:T?(?<number>[0-9]+(?:[.,][0-9]+)?)(?<unit>[YMWDHS]))+$", RegexOptions.IgnoreCase)]
    private static partial Regex Iso();

    [GeneratedRegex("^(?<number>[0-9]+):(?<number>[0-5][0-9]):(?<number>[0-5][0-9])$")]
    private static partial Regex Clock();
}
