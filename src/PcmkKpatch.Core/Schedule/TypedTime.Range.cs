using System.Text.RegularExpressions;

namespace PcmkKpatch.Core.Schedule;

/// <summary>Ranges of time, and what could be one.</summary>
public sealed partial class TypedTime
{
    private static readonly TimeSpan s_mostWest = TimeSpan.FromHours(12);

    /// <summary>Reads a moment in the future, or a range that is not over, such as "Sat 22:00-04:00".</summary>
    /// <param name="text">The text. A range on a day of the week may be the one that has begun.</param>
    /// <param name="now">The current time.</param>
    /// <param name="zone">The time zone, unless one of the times names another.</param>
    /// <param name="error">What is wrong, and what to write; null if the text is valid.</param>
    public static (DateTimeOffset From, DateTimeOffset? Until)? FutureRange(
        string text, DateTimeOffset now, TimeZoneInfo zone, out string? error)
    {
        var parts = Range().Match(text.Length <= LongestText ? AdminText.Normalize(text) : "");
        var (from, until) = (parts.Groups["from"].Value, parts.Groups["until"].Value);
        var (start, end) = (Timestamp().Match(from), Timestamp().Match(until));
        var (day, hours) = (start.Groups["date"].Value, end.Groups["time"].Value);
        var mayBeOffset = parts.Groups["through"].Value == "-" && (day.Any(char.IsAsciiDigit) || HasSeconds(start))
            && end.Groups["date"].Length == 0 && !(ClockTimes.Read(until) > s_mostWest);
        if (!parts.Success || mayBeOffset)
            return Future(text, now, zone, out error) is { } moment ? (moment, null) : null;
        error = end.Groups["date"].Length == 0 ? ClockTimes.CheckRange(start.Groups["time"].Value, hours) : null;
        if (error is not null)
            return null;
        var named = start.Groups["zone"].Success ? start.Groups["zone"] : end.Groups["zone"];
        zone = (named.Success ? new TypedTime(now, zone, 1).FindZone(named.Value) : null) ?? zone;
        var isWeekly = Weekdays.Find(day.Trim(' ', ',')) is not null;
        var begun = isWeekly ? ReadRange(from, until, now.AddDays(-7), zone, out _) : null;
        var range = begun?.Until > now ? begun : ReadRange(from, until, now, zone, out error);
        if (range?.Until <= range?.From)
            error = $"{AdminText.Quote(text)} ends before it begins";
        else if (range?.Until <= now)
            error = $"{AdminText.Quote(text)} is in the past; name its day, as in \"Sat 22:00-04:00\"";
        else if (range?.Until > now.AddYears(MostYears))
            error = $"{AdminText.Quote(text)} is too far away; write an earlier time";
        return error is null ? (RoundUp(range!.Value.From), RoundUp(range.Value.Until)) : null;
    }

    // The end counts from the start, so a time of day is the next one that the clocks show.
    private static (DateTimeOffset From, DateTimeOffset Until)? ReadRange(
        string from, string until, DateTimeOffset now, TimeZoneInfo zone, out string? error)
    {
        if (Read(from, now, zone, out error) is not { } start || Read(until, start, zone, out error) is not { } end)
            return null;
        var isOvernight = end <= start && Timestamp().Match(until).Groups["date"].Length == 0;
        return (start, isOvernight ? Read($"tomorrow {until}", start, zone, out error) ?? end : end);
    }

    // A program prints an offset after seconds, or in the form of ISO 8601. People write the end of a range there.
    private static string? FindRangeOrOffset(string text, Match parts)
    {
        var (time, zone) = (parts.Groups["time"], parts.Groups["zone"]);
        var isPrinted = HasSeconds(parts) || text[..time.Index] is [.., 'T' or 't'];
        return zone.Value is ['-', .. var end] && zone.Index == time.Index + time.Length && !isPrinted
            ? $"{AdminText.Quote(text)} is ambiguous: it can mean a range until {end} (with --at: {time}..{end}), or a "
                + $"time zone (with a space: {time} {zone})"
            : null;
    }

    private static bool HasSeconds(Match parts) => parts.Groups["time"].Value.Count(sign => sign == ':') > 1;

    [GeneratedRegex(
        @"^(?<from>.+?)(?<through> ?\.\. ?| - | (?:to|until|till) )(?<until>.+)$"
        + @"|^(?<from>.*?(?:[0-9]:[0-9]{2}|[0-9] ?[ap]m|noon|midnight))(?<through>-)(?<until>.+)$",
        RegexOptions.IgnoreCase)]
    private static partial Regex Range();
}
