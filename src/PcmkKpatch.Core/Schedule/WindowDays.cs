using System.Globalization;
using System.Text.RegularExpressions;

namespace PcmkKpatch.Core.Schedule;

/// <summary>The days on which a window begins: one day of the week, in all weeks or only on some dates.</summary>
internal sealed partial record WindowDays(DayOfWeek Weekday)
{
    /// <summary>The date of a calendar event of systemd, such as *-01,07-15..21 or *-*~07/1.</summary>
    private const string DatePattern = @"\*-(?<months>\*|[0-9][0-9,./]*)(?<side>[-~])(?<days>\*|[0-9][0-9,./]*)"
        + @"(?<=[0-9*])(?![0-9:])";

    private const string OrdinalPattern = @"\b(?:first|second|third|fourth|last|1st|2nd|3rd|4th)\b";

    private static readonly string[] s_ordinals = ["first", "second", "third", "fourth"];

    /// <summary>Null for all.</summary>
    private IReadOnlyList<int>? Months { get; init; }

    /// <summary>The days of the month. Null for all.</summary>
    private IReadOnlyList<int>? Numbers { get; init; }

    /// <summary>The number 1 is the last day of the month.</summary>
    private bool CountsFromEnd { get; init; }

    /// <summary>The window begins that many days after the date.</summary>
    private int Shift { get; init; }

    public bool IsWeekly => Months is null && Numbers is null;

    public bool Contain(DateOnly day) => day.DayOfWeek == Weekday && HasDate(day.AddDays(-Shift));

    /// <summary>The same text, in which no number of a date can be taken for a time.</summary>
    public static string HideNumbers(string text) => Numbered().Replace(text, date => new string('#', date.Length));

    /// <summary>Reads "Mon..Fri", "second Sat", "Sat after the second Tue" or "Sat *-*-12..18".</summary>
    /// <param name="text">The days.</param>
    /// <param name="plain">The same as the documents write it.</param>
    /// <param name="problem">What is wrong with it; null if nothing is.</param>
    public static IReadOnlyList<WindowDays>? Read(string text, out string plain, out string? problem)
    {
        if (Ordinal().IsMatch(text))
            return ReadWords(text, out plain, out problem);
        var date = Date().Match(text);
        var names = text.Remove(date.Index, date.Length).Trim(' ', ',');
        var weekdays = Weekdays.Read(date.Success && names.Length == 0 ? "daily" : names, out plain, out problem);
        if (weekdays is null || !date.Success || date.Value == "*-*-*")
            return weekdays?.Select(day => new WindowDays(day)).ToList();
        var isFromEnd = date.Groups["side"].Value == "~";
        var dates = new WindowDays(DayOfWeek.Sunday)
        {
            Months = ReadNumbers(date.Groups["months"].Value, 12, isFromEnd: false),
            Numbers = ReadNumbers(date.Groups["days"].Value, isFromEnd ? 28 : 31, isFromEnd),
            CountsFromEnd = isFromEnd,
        };
        plain = $"{plain} {date.Value}";
        var exists = Enumerable.Range(0, 366).Any(day => dates.HasDate(new DateOnly(Dates.AnyYear, 1, 1).AddDays(day)));
        problem = exists ? null : $"{AdminText.Quote(date.Value)} is no date of any year";
        return exists ? [.. weekdays.Select(day => dates with { Weekday = day })] : null;
    }

    private bool HasDate(DateOnly date) => Months?.Contains(date.Month) != false
        && Numbers?.Contains(CountsFromEnd ? DateTime.DaysInMonth(date.Year, date.Month) + 1 - date.Day : date.Day)
            != false;

    private static List<WindowDays>? ReadWords(string text, out string plain, out string? problem)
    {
        var parts = Words().Match(text);
        var (own, after) = (parts.Groups["day"].Value, parts.Groups["after"]);
        (plain, problem) = ("", null);
        // The second Sunday may come six days before the second Saturday.
        if (Weekdays.Find(own) is not { } counted
            || (after.Success ? Weekdays.Find(after.Value) : counted) is not { } weekday)
        {
            problem = $"{AdminText.Quote(text)} is not one day such as \"second Sat\" or \"Sat after the second Tue\"";
            return null;
        }

        // The last one of a month is in week -1.
        List<int> weeks = [.. parts.Groups["ordinal"].Captures.Select(word => char.IsAsciiDigit(word.Value[0])
            ? word.Value[0] - '1'
            : Array.IndexOf(s_ordinals, word.Value.ToLowerInvariant()))];
        var isQuarterly = parts.Groups["quarter"].Success;
        plain = (after.Success ? $"{Weekdays.Write(weekday)} after the " : "")
            + string.Join(" and ", weeks.Select(week => week < 0 ? "last" : s_ordinals[week]))
            + $" {Weekdays.Write(counted)}{(isQuarterly ? " of each quarter" : "")}";
        return weeks.ConvertAll(week => new WindowDays(weekday)
        {
            Months = isQuarterly ? [.. Enumerable.Sequence(week < 0 ? 3 : 1, 12, 3)] : null,
            Numbers = [.. Enumerable.Range((7 * Math.Max(week, 0)) + 1, 7)],
            CountsFromEnd = week < 0,
            Shift = after.Success ? ((weekday - counted + 6) % 7) + 1 : 0,
        });
    }

    // Empty if a part is wrong. A repetition without an end continues until the month ends.
    private static List<int>? ReadNumbers(string text, int most, bool isFromEnd)
    {
        if (text == "*")
            return null;
        List<int> numbers = [];
        foreach (var parts in text.Split(',').Select(item => Repetition().Match(item)))
        {
            int? Number(string name) => parts.Groups[name] is { Success: true } group
                ? int.Parse(group.ValueSpan, CultureInfo.InvariantCulture)
                : null;
            var (first, last, step) = (Number("first") ?? 0, Number("last"), Number("step"));
            if (first < 1 || last < first || (last ?? first) > most || step == 0)
                return [];
            numbers.AddRange((last, step) switch
            {
                (null, null) => [first],
                (null, { } each) when isFromEnd => Enumerable.Sequence(first, 1, -each),
                _ => Enumerable.Sequence(first, last ?? most, step ?? 1),
            });
        }

        return numbers;
    }

    [GeneratedRegex(DatePattern)]
    private static partial Regex Date();

    [GeneratedRegex(OrdinalPattern, RegexOptions.IgnoreCase)]
    private static partial Regex Ordinal();

    [GeneratedRegex(DatePattern + "|" + OrdinalPattern, RegexOptions.IgnoreCase)]
    private static partial Regex Numbered();

    [GeneratedRegex(@"^(?<first>[0-9]{1,2})(?:\.\.(?<last>[0-9]{1,2}))?(?:/(?<step>[0-9]{1,2}))?$")]
    private static partial Regex Repetition();

    // "Every second Saturday" is left out, because it also means every other one.
    [GeneratedRegex(
        @"^(?:on )?(?:the )?(?:(?<after>[a-z]+\.?) after (?:the )?)?"
        + "(?:(?<ordinal>" + OrdinalPattern + @")(?: ?[,&] ?| )(?:and )?)+(?<day>[a-z]+\.?)"
        + "(?: (?:of|in) (?:the |each |every |a )?(?:month|(?<quarter>quarter)))?$",
        RegexOptions.IgnoreCase)]
    private static partial Regex Words();
}
