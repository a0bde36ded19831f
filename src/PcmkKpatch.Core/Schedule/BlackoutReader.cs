using System.Text.RegularExpressions;

namespace PcmkKpatch.Core.Schedule;

/// <summary>
/// A range of days, both ends included. A yearly range uses the year <see cref="Dates.AnyYear"/> and may continue after
/// its end.
/// </summary>
internal sealed record Days(DateOnly First, DateOnly Last, bool Yearly)
{
    public bool Contain(DateOnly day)
    {
        var date = Yearly ? new DateOnly(Dates.AnyYear, day.Month, day.Day) : day;
        var continuesAfterNewYear = Last < First;
        return continuesAfterNewYear ? First <= date || date <= Last : First <= date && date <= Last;
    }

    /// <summary>A later day. The range has no gap between the given day and this one.</summary>
    public DateOnly After(DateOnly day) => (Yearly ? day : Last).AddDays(1);

    public override string ToString() =>
        First == Last ? Dates.Write(First, Yearly) : $"{Dates.Write(First, Yearly)}..{Dates.Write(Last, Yearly)}";
}

/// <summary>Reads the parameter "blackout".</summary>
internal static partial class BlackoutReader
{
    private const string Example = "\"2026-12-24..2027-01-02, 2026-11-27\", or for every year \"12-24..12-26\"";
    private const int LongestRange = 130;

    /// <returns>What is wrong with which part, and what to write; null if the text is valid.</returns>
    public static string? Read(string text, List<Days> days)
    {
        var error = Lists.Read(CommaInDate().Replace(text, " "), ",;\n", Example, part => Add(part, days));
        return error is null && CoverEveryYear(days)
            ? $"it covers every day of the year; write for example {Example}"
            : error;
    }

    private static string? Add(string part, List<Days> days)
    {
        if (ReadDays(part, out var problem) is { } one)
        {
            days.Add(one);
            return null;
        }

        // Spaces may separate dates, but they also stand inside of one.
        var words = part.Split(' ').Select(word => ReadDays(word, out _)).ToList();
        if (words.Contains(null))
            return problem;
        days.AddRange(words!);
        return null;
    }

    private static Days? ReadDays(string text, out string? problem)
    {
        if (ReadDay(text, out problem) is { } day)
            return day;
        // A hyphen or a slash may also belong to a date. Then the two sides of it are no dates.
        foreach (Match through in Through().Matches(text.Length <= LongestRange ? text : ""))
        {
            var (from, until) = (text[..through.Index], text[(through.Index + through.Length)..]);
            var isCertain = through.Length > 1;
            var first = ReadDay(from, out var ofFirst);
            var last = ReadDay(until, out var ofLast);
            if (first is not null && (isCertain || from.Any(char.IsLetter)))
                last ??= ReadDayOfSameMonth(first, until);
            if (first is not null && last is not null)
                return Join(text, first, last, out problem);
            if (isCertain)
                problem = ofFirst ?? ofLast;
        }

        return null;
    }

    private static Days? ReadDay(string text, out string? problem)
    {
        if (Dates.Read(text, out var isYearly, out problem) is not { } day)
            return null;
        problem = day.Year is >= 2000 and < 3000 ? null : $"{AdminText.Quote(text)} is not a valid date";
        return problem is null ? new Days(day, day, isYearly) : null;
    }

    // systemd writes 2026-12-24..26.
    private static Days? ReadDayOfSameMonth(Days first, string number)
    {
        var month = Dates.Write(first.First, first.Yearly)[..^2];
        return ReadDay(month + number, out _) is { } last && last.First >= first.First ? last : null;
    }

    private static Days? Join(string text, Days first, Days last, out string? problem)
    {
        problem = null;
        if (first.Yearly != last.Yearly)
            problem = $"only one date of {AdminText.Quote(text)} has a year";
        else if (!first.Yearly && last.Last < first.First)
            problem = $"{AdminText.Quote(text)} ends before it begins";
        return problem is null ? first with { Last = last.Last } : null;
    }

    // A free day only in leap years does not count.
    private static bool CoverEveryYear(List<Days> days)
    {
        var newYear = new DateOnly(2001, 1, 1);
        return Enumerable.Range(0, 365).All(ahead => days.Any(d => d.Yearly && d.Contain(newYear.AddDays(ahead))));
    }

    // Of three points, the first one ends a date such as 24.12.
    [GeneratedRegex(@" ?\.\.(?!\.) ?| - | (?:to|until|through) |[-/]", RegexOptions.IgnoreCase)]
    private static partial Regex Through();

    // "Dec 24, 2026" and "Thu, 24 Dec 2026".
    [GeneratedRegex(
        @"(?<=[a-z]\.? [0-9]{1,2}(?:st|nd|rd|th)?),(?= ?[0-9]{4}(?![-/0-9]|\.[0-9]))"
        + @"|(?<=\b(?:mon|tue|wed|thu|fri|sat|sun)[a-z]{0,6}),",
        RegexOptions.IgnoreCase)]
    private static partial Regex CommaInDate();
}
