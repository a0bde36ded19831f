using System.Text.RegularExpressions;

namespace PcmkKpatch.Core.Schedule;

/// <summary>One window. Start and end count from the midnight with which its day begins.</summary>
internal readonly record struct Window(WindowDays Days, TimeSpan Start, TimeSpan End);

/// <summary>Reads the parameters "window" and "reboot_window".</summary>
internal sealed partial class WindowReader
{
    private const string Example = "\"Sat,Sun 22:00-04:00; Mon..Fri 01:30-03:00\", \"daily 22:00-02:00\" or "
        + "\"second Sat 22:00-04:00\"";

    private readonly List<string> _plain = [];

    // A part that has only days, and one that has only times. They may belong to another part.
    private string? _onlyDays;
    private string? _onlyTimes;
    private bool _hasDays;

    public List<Window> Windows { get; } = [];

    /// <summary>The windows as the documents write them.</summary>
    public string Plain => string.Join("; ", _plain);

    /// <returns>What is wrong with which part, and what to write; null if the text is valid.</returns>
    public string? Read(string text) => Lists.Read(text, ";\n", Example, part => ReadPart(part) ?? CheckDays());

    private string? CheckDays() => _onlyTimes is not null && _hasDays
        ? $"{AdminText.Quote(_onlyTimes)} does not name the days, but another window does"
        : null;

    private string? ReadPart(string part)
    {
        var ranges = TimeRange().Matches(WindowDays.HideNumbers(part));
        if (ranges.Count == 0)
            return ReadWholeDays(part);
        if (ranges.FirstOrDefault(range => MayBeDays(range, ranges)) is { } numbers)
        {
            return $"{AdminText.Quote(numbers.Value)} is ambiguous: it can mean days or times. Name the days, and "
                + "write each time with a colon";
        }

        if (_onlyDays is not null)
            return $"{AdminText.Quote(_onlyDays)} is ambiguous: it can mean whole days, or the time that follows";
        var after = part[(ranges[^1].Index + ranges[^1].Length)..].Trim(' ', ',');
        var days = FindDays(part[..ranges[0].Index]);
        if (after.Length > 0 && (days is not null || WindowDays.Read(after, out _, out _) is null))
        {
            return TimeZones.Find(after) is { } zone
                ? $"the time zone has a parameter of its own: timezone={zone.Id}"
                : $"{AdminText.Quote(after)} does not belong to the window before it";
        }

        days ??= FindDays(after);
        _hasDays |= days is not null;
        _onlyTimes ??= days is null ? part : null;
        return ReadRanges(part, ranges, days, hasDaysAtEnd: after.Length > 0);
    }

    // Times without days belong to the days before them: "Sat 01:00-03:00, 22:00-23:00, Sun 01:00-03:00".
    private string? ReadRanges(string part, MatchCollection ranges, string? days, bool hasDaysAtEnd)
    {
        var isInherited = days is null || hasDaysAtEnd;
        for (var i = 0; i < ranges.Count; i++)
        {
            var between = i == 0 ? "" : part[(ranges[i - 1].Index + ranges[i - 1].Length)..ranges[i].Index];
            if (FindDays(between) is { } next)
            {
                if (isInherited)
                    return $"{AdminText.Quote(part)} is ambiguous: name the days before each time";
                days = next;
            }

            if (ReadRange(days ?? "daily", ranges[i]) is { } problem)
                return problem;
        }

        return null;
    }

    // 1-7 is also the first week of a month, and 1-5 Monday to Friday. Beside a range with a colon, any numbers are.
    private static bool MayBeDays(Match range, MatchCollection all)
    {
        static bool IsOnlyNumbers(Match one) =>
            $"{one.Groups["start"]}{one.Groups["end"]}".All(sign => sign == '.' || char.IsAsciiDigit(sign));
        var (from, until) = (range.Groups["start"].Value, range.Groups["end"].Value);
        if (!IsOnlyNumbers(range))
            return false;
        if (from.Length <= 2 && until.Length <= 2)
            return all.Count > 1 || string.CompareOrdinal(from.PadLeft(2, '0'), until.PadLeft(2, '0')) < 0;
        return !all.All(IsOnlyNumbers);
    }

    private string? ReadWholeDays(string part)
    {
        if (WindowDays.HideNumbers(part).Any(char.IsDigit))
            return $"{AdminText.Quote(part)} has no start and end such as 22:00-04:00";
        _onlyDays ??= part;
        _hasDays = true;
        return Add(FindDays(part) ?? part, TimeSpan.Zero, ClockTimes.EndOfDay);
    }

    private string? ReadRange(string days, Match range)
    {
        var (from, until) = (range.Groups["start"].Value, range.Groups["end"].Value);
        if (ClockTimes.Read(from) is not { Days: 0 } start)
            return $"{AdminText.Quote(from)} is not a time from 00:00 to 23:59";
        if (ClockTimes.Read(until) is not { } end)
            return $"{AdminText.Quote(until)} is not a time from 00:00 to 24:00";
        var lastDay = range.Groups["day"];
        if (!lastDay.Success)
            return ClockTimes.CheckRange(from, until) ?? Add(days, start, end);
        if (WindowDays.Read(days, out var plain, out _) is not [var first]
            || Weekdays.Find(lastDay.Value) is not { } last)
            return $"{AdminText.Quote($"{days} {range.Value}")} must begin on one day and end on one day";
        var length = TimeSpan.FromDays((last - first.Weekday + 7) % 7) + end - start;
        if (length <= TimeSpan.Zero)
            return $"the window on {plain} ends before it begins";
        if (length <= ClockTimes.EndOfDay)
            return Add(days, start, end);
        if (first.IsWeekly)
            return AddSpan(first.Weekday, start, last, end);
        Windows.Add(new(first, start, start + length));
        _plain.Add($"{plain} {ClockTimes.Write(start)}-{Weekdays.Write(last)} {ClockTimes.Write(end)}");
        return null;
    }

    // "Fri 22:00-Mon 04:00" becomes one window for each day, because windows that touch each other count as one.
    private string? AddSpan(DayOfWeek first, TimeSpan start, DayOfWeek last, TimeSpan end)
    {
        List<string> days = [.. Weekdays.Between(first, last).Select(Weekdays.Write)];
        _ = Add(days[0], start, ClockTimes.EndOfDay);
        if (days.Count > 2)
            _ = Add(string.Join(',', days[1..^1]), TimeSpan.Zero, ClockTimes.EndOfDay);
        return end > TimeSpan.Zero ? Add(days[^1], TimeSpan.Zero, end) : null;
    }

    private string? Add(string names, TimeSpan start, TimeSpan end)
    {
        if (WindowDays.Read(names, out var plain, out var problem) is not { } days)
            return problem;
        Windows.AddRange(days.Select(day => new Window(day, start, end > start ? end : end + ClockTimes.EndOfDay)));
        _plain.Add($"{plain} {ClockTimes.Write(start)}-{ClockTimes.Write(end)}");
        return null;
    }

    // Null if the text has nothing but what may stand around days.
    private static string? FindDays(string text)
    {
        var days = Filler().Replace(text, "").Trim(' ', ',', ':');
        return days.Length > 0 ? days : null;
    }

    [GeneratedRegex(
        "(?<![0-9])(?<start>" + ClockTimes.Pattern + @")(?: ?(?:-|\.\.) ?| (?:to|until|till) )"
        + "(?:(?<day>[a-z]{2,9}) (?=[0-9nm]))?(?<end>" + ClockTimes.Pattern + ")",
        RegexOptions.IgnoreCase)]
    private static partial Regex TimeRange();

    [GeneratedRegex(@"^[ ,]*and\b|\bfrom\b", RegexOptions.IgnoreCase)]
    private static partial Regex Filler();
}
