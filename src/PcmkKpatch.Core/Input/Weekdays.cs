using System.Text.RegularExpressions;

namespace PcmkKpatch.Core;

/// <summary>The reader of the days of the week.</summary>
public static partial class Weekdays
{
    private static readonly string[] s_names =
        ["Sundays", "Mondays", "Tuesdays", "Wednesdays", "Thursdays", "Fridays", "Saturdays"];

    /// <summary>Reads the English name of a day, or at least two of its letters. Null for any other word.</summary>
    public static DayOfWeek? Find(string word)
    {
        var letters = word.EndsWith('.') ? word[..^1] : word;
        var day = Array.FindIndex(s_names, name => name.StartsWith(letters, StringComparison.OrdinalIgnoreCase));
        return letters.Length >= 2 && day >= 0 ? (DayOfWeek)day : null;
    }

    /// <summary>Reads a list such as "Mon-Wed, Saturday", "Mon..Fri", "weekends" or "daily".</summary>
    /// <param name="text">The list.</param>
    /// <param name="plain">The same list in the words of systemd: "Mon..Wed,Sat".</param>
    /// <param name="problem">What is wrong with it; null if nothing is.</param>
    public static IReadOnlyList<DayOfWeek>? Read(string text, out string plain, out string? problem)
    {
        var joined = Through().Replace(AdminText.Normalize(text), "..");
        var items = Separator().Split(joined).Where(item => item.Length > 0).Select(ReadItem).ToList();
        plain = string.Join(',', items.Select(item => item.Plain));
        var isValid = items.Count > 0 && items.TrueForAll(item => item.Days is not null);
        problem = isValid
            ? null
            : $"{AdminText.Quote(items.Find(item => item.Days is null).Plain ?? text)} is not a day (Mon, Tue, Wed, "
                + "Thu, Fri, Sat, Sun), a range or daily";
        return isValid ? [.. items.SelectMany(item => item.Days!)] : null;
    }

    /// <summary>The days from the first to the last. They may continue after Sunday.</summary>
    public static IEnumerable<DayOfWeek> Between(DayOfWeek first, DayOfWeek last) =>
        Enumerable.Range((int)first, ((last - first + 7) % 7) + 1).Select(day => (DayOfWeek)(day % 7));

    /// <summary>Its first three letters.</summary>
    public static string Write(DayOfWeek day) => s_names[(int)day][..3];

    private static (IEnumerable<DayOfWeek>? Days, string Plain) ReadItem(string item)
    {
        var word = item.ToUpperInvariant();
        if (word is "DAILY" or "DAY" or "EVERYDAY" or "*")
            return (Between(DayOfWeek.Monday, DayOfWeek.Sunday), "daily");
        var ends = word switch
        {
            "WEEKDAY" or "WEEKDAYS" => ["Mon", "Fri"],
            "WEEKEND" or "WEEKENDS" => ["Sat", "Sun"],
            _ => item.Split(".."),
        };
        if (ends.Length > 2 || Find(ends[0]) is not { } first || Find(ends[^1]) is not { } last)
            return (null, item);
        return (Between(first, last), ends.Length == 1 ? Write(first) : $"{Write(first)}..{Write(last)}");
    }

    [GeneratedRegex(@" ?(?:\.\.|-) ?| (?:to|through|thru|until) ", RegexOptions.IgnoreCase)]
    private static partial Regex Through();

    [GeneratedRegex(@"[ ,/&+]|\b(?:and|every|on)\b", RegexOptions.IgnoreCase)]
    private static partial Regex Separator();
}
