using System.Globalization;
using System.Text.RegularExpressions;

namespace PcmkKpatch.Core;

/// <summary>The reader of dates.</summary>
public static partial class Dates
{
    /// <summary>Stands for every year. It is a leap year, so that 02-29 is valid.</summary>
    public const int AnyYear = 2000;

    private const int LongestDate = 60;
    private const string Month = "(?<name>[a-z]{3,9})\\.?";
    private const string Day = "(?<day>[0-9]{1,2})(?:st|nd|rd|th|\\.)?";
    private const string Year = "(?<year>[0-9]{4})";

    private static readonly string[] s_months = DateTimeFormatInfo.InvariantInfo.MonthNames[..12];

    /// <summary>
    /// Reads the dates of ISO 8601, as Pacemaker does: 2030-03-01, 20300301, 2030-060, 2030-W09-5. Also 2030/3/1,
    /// 1.3.2030, "1 Mar 2030" and "March 1, 2030", and 03/31/2030 if only one of its numbers can be the month. The name
    /// of its weekday may come first, as in systemd.
    /// </summary>
    /// <returns>Null if it is no date, or an ambiguous one. Then <paramref name="problem"/> says why.</returns>
    public static DateOnly? Read(string text, out string? problem)
    {
        var day = Read(text, out var isYearly, out problem);
        if (day is not null && isYearly)
            problem = $"{AdminText.Quote(text)} has no year";
        return problem is null ? day : null;
    }

    /// <summary>The same, or a day of every year, in <see cref="AnyYear"/>: 12-24, *-12-24, "Dec 24".</summary>
    public static DateOnly? Read(string text, out bool isYearly, out string? problem)
    {
        var clean = AdminText.Normalize(text);
        var words = clean.Split([' ', ','], 2, StringSplitOptions.TrimEntries);
        var weekday = words.Length == 2 ? Weekdays.Find(words[0]) : null;
        var date = weekday is null ? clean : words[1];
        var match = Forms().Match(date.Length <= LongestDate ? date : "");
        isYearly = !match.Groups["year"].Success;
        List<DateOnly> days = match.Success ? [.. FindMeanings(match).OfType<DateOnly>().Distinct()] : [];
        var why = days switch
        {
            [] when ShortYear().IsMatch(date) => "is ambiguous, because its year does not have four digits",
            [] => "is not a valid date",
            [var one, var other] => $"is ambiguous: it can mean {Write(one, isYearly)} or {Write(other, isYearly)}",
            _ when weekday is not null && isYearly => "has a weekday, but no year",
            [var day] when weekday is not null && day.DayOfWeek != weekday => $"is a {day.DayOfWeek}",
            _ => null,
        };
        problem = why is null ? null : $"{AdminText.Quote(text)} {why}";
        return why is null ? days[0] : null;
    }

    /// <summary>Exports write a day as a moment: 2030-05-31T00:00:00Z. They mean the day as it is written.</summary>
    public static string WithoutTime(string text) => TimeOfDay().Replace(text, "");

    /// <summary>2030-03-01, or 03-01 for every year.</summary>
    public static string Write(DateOnly day, bool isYearly = false) => day.ToString(isYearly ? "MM-dd" : "yyyy-MM-dd");

    private static DateOnly?[] FindMeanings(Match match)
    {
        int? Number(string name) => match.Groups[name] is { Success: true } group
            ? int.Parse(group.ValueSpan, CultureInfo.InvariantCulture)
            : null;
        var (year, day) = (Number("year") ?? AnyYear, Number("day") ?? 0);
        // The last week of a year may end in the next one.
        if (year is 0 || (year == DateOnly.MaxValue.Year && Number("week") is not null))
            return [];
        if (Number("week") is { } week)
        {
            var exists = week >= 1 && week <= ISOWeek.GetWeeksInYear(year);
            return exists ? [DateOnly.FromDateTime(ISOWeek.ToDateTime(year, week, (DayOfWeek)(day % 7)))] : [];
        }

        if (Number("ordinal") is { } ordinal)
        {
            var exists = ordinal >= 1 && ordinal <= new DateOnly(year, 12, 31).DayOfYear;
            return exists ? [new DateOnly(year, 1, 1).AddDays(ordinal - 1)] : [];
        }

        if (Number("either") is { } either)
            return [Create(year, either, day), Create(year, day, either)];
        var name = match.Groups["name"].Value;
        var named = Array.FindIndex(s_months, month => month.StartsWith(name, StringComparison.OrdinalIgnoreCase));
        return [Create(year, Number("month") ?? (named + 1), day)];
    }

    private static DateOnly? Create(int year, int month, int day) =>
        month is >= 1 and <= 12 && day >= 1 && day <= DateTime.DaysInMonth(year, month) ? new(year, month, day) : null;

    // With points, the day comes first in every country. With slashes or hyphens before a year, it may be either.
    [GeneratedRegex(
        "^(?:" + Year + "(?<by>[-/.])(?<month>[0-9]{1,2})\\k<by>(?<day>[0-9]{1,2})"
        + "|" + Year + "(?<month>[0-9]{2})(?<day>[0-9]{2})"
        + "|" + Year + "-?(?<ordinal>[0-9]{3})"
        + "|" + Year + "-?W(?<week>[0-9]{2})-?(?<day>[1-7])"
        + "|(?:[-*]-)?(?<month>[0-9]{1,2})-(?<day>[0-9]{1,2})"
        + "|(?<day>[0-9]{1,2})\\. ?(?<month>[0-9]{1,2})\\.(?: ?" + Year + ")?"
        + "|(?<either>[0-9]{1,2})(?:/(?<day>[0-9]{1,2})(?:/" + Year + ")?|-(?<day>[0-9]{1,2})-" + Year + ")"
        + "|(?:" + Day + "[ -]?" + Month + "|" + Month + " ?" + Day + ")(?:(?:, ?|[ -])" + Year + ")?"
        + "|" + Year + "[ -]" + Month + "[ -]" + Day + ")$",
        RegexOptions.IgnoreCase)]
    private static partial Regex Forms();

    [GeneratedRegex("^[0-9]{1,2}[-/. ](?:[0-9]{1,2}|[A-Za-z]{3,9})[-/. ][0-9]{2}$")]
    private static partial Regex ShortYear();

    [GeneratedRegex(
        "(?<=[0-9])[T ][0-9]{1,2}(?::[0-9]{2}){1,2}(?:[.,][0-9]{1,9})?(?: ?[AP]M)?(?: ?(?:Z|UTC|[-+][0-9:]{2,5}))?$",
        RegexOptions.IgnoreCase)]
    private static partial Regex TimeOfDay();
}
