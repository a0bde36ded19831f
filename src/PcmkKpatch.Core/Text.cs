using System.Globalization;
using System.Text.Json;

namespace PcmkKpatch.Core;

/// <summary>Lengths of time and moments, as administrators write and read them.</summary>
public static class TimeText
{
    /// <summary>Reads a time limit in the CIB, see <see cref="Durations.ReadAsPacemaker"/>.</summary>
    /// <returns>Null if the text is no duration, or is longer than <paramref name="longest"/>.</returns>
    internal static TimeSpan? ParseDuration(string text, TimeSpan longest) =>
        Durations.ReadAsPacemaker(text) is { } time && time <= longest ? time : null;

    /// <summary>
    /// A duration in at most two units: "3.4 s", "2 min 5 s". A negative one, from clocks that differ, is 0.
    /// </summary>
    public static string Duration(TimeSpan time)
    {
        var seconds = Math.Max(0, time.TotalSeconds);
        if (seconds < 10)
            return $"{seconds:0.0} s";
        var whole = (long)Math.Round(seconds);
        return whole switch
        {
            < 120 => InUnits(whole, "s", 0, ""),
            < 2 * 3600 => InUnits(whole / 60, "min", whole % 60, "s"),
            < 2 * 86400 => InUnits(whole / 3600, "h", whole % 3600 / 60, "min"),
            _ => InUnits(whole / 86400, "days", whole % 86400 / 3600, "h"),
        };
    }

    /// <summary>A moment in UTC, to the second.</summary>
    public static string Utc(DateTimeOffset moment) => moment.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss 'UTC'");

    private static string InUnits(long large, string largeUnit, long small, string smallUnit) => small == 0
        ? $"{large} {largeUnit}"
        : $"{large} {largeUnit} {small} {smallUnit}";
}

/// <summary>Values of enums, as administrators read them.</summary>
public static class EnumText
{
    /// <summary>The name in lower case with hyphens, for example "load-refused".</summary>
    public static string Word<T>(this T value)
        where T : struct, Enum => JsonNamingPolicy.KebabCaseLower.ConvertName(value.ToString());

    /// <summary>The value with that word; null if there is none.</summary>
    public static T? Parse<T>(string word)
        where T : struct, Enum
    {
        var name = word.Replace("-", "", StringComparison.Ordinal);
        var isName = Enum.TryParse<T>(name, ignoreCase: true, out var value) && Enum.IsDefined(value);
        return isName && value.Word() == word ? value : null;
    }
}

/// <summary>What administrators write. The readers of its values are in the folder Input.</summary>
internal static class AdminText
{
    /// <summary>
    /// The text with single spaces between its words, and with hyphens for the dashes that a word processor writes.
    /// Web pages and files that were joined have spaces without a width.
    /// </summary>
    public static string Normalize(string text)
    {
        var visible = text.Replace('\ufeff', ' ').Replace('\u200b', ' ');
        return string.Join(' ', visible.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries))
            .Replace('\u2010', '-').Replace('\u2011', '-').Replace('\u2012', '-').Replace('\u2013', '-')
            .Replace('\u2014', '-').Replace('\u2212', '-');
    }

    /// <summary>A part of the text, quoted for an error message.</summary>
    public static string Quote(string part) => $"\"{PlainText.Clean(part, 40)}\"";
}

/// <summary>
/// Text from a file, a tool or the CIB. It may contain anything, and it is shown on terminals, in logs and in the
/// cluster.
/// </summary>
public static class PlainText
{
    /// <summary>The text, cut to that length, with a question mark for each character that cannot be seen.</summary>
    public static string Clean(string text, int longest)
    {
        var clipped = text.Length > longest ? text[..longest] : text;
        return string.Create(clipped.Length, clipped, (plain, from) =>
        {
            for (var i = 0; i < plain.Length; i++)
            {
                // Two characters together may be one sign.
                var start = i > 0 && char.IsSurrogatePair(from, i - 1) ? i - 1 : i;
                plain[i] = IsVisible(CharUnicodeInfo.GetUnicodeCategory(from, start)) ? from[i] : '?';
            }
        });
    }

    /// <summary>The clean text with \u00f6 for "ö", and so on. <see cref="FromAscii"/> reads it.</summary>
    public static string ToAscii(string text) => text.AsSpan().ContainsAnyExceptInRange(' ', '~')
        ? string.Concat(Clean(text, text.Length).Select(sign => sign <= '~' ? $"{sign}" : $"\\u{(int)sign:x4}"))
        : text;

    /// <summary>Restores the signs that <see cref="ToAscii"/> has replaced.</summary>
    public static string FromAscii(string text)
    {
        static string Restore(string part) =>
            part.Length >= 4 && ushort.TryParse(part.AsSpan(0, 4), NumberStyles.AllowHexSpecifier, null, out var code)
            && code > '~'
                ? (char)code + part[4..]
                : $"\\u{part}";
        var parts = text.Split("\\u");
        return parts.Length == 1 ? text : Clean(parts[0] + string.Concat(parts[1..].Select(Restore)), int.MaxValue);
    }

    /// <summary>
    /// Breaks a sentence between words. A word that is too long stays whole, so that it can be copied.
    /// </summary>
    public static IEnumerable<string> Wrap(string sentence, int width)
    {
        var line = "";
        foreach (var word in sentence.Split(' '))
        {
            if (line.Length > 0 && line.Length + 1 + word.Length > width)
            {
                yield return line;
                line = "";
            }

            line += line.Length > 0 ? $" {word}" : word;
        }

        yield return line;
    }

    private static bool IsVisible(UnicodeCategory category) => category is not (
        UnicodeCategory.Control or UnicodeCategory.Format or UnicodeCategory.Surrogate
        or UnicodeCategory.PrivateUse or UnicodeCategory.OtherNotAssigned
        or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator);
}
