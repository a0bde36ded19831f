namespace PcmkKpatch.Core;

/// <summary>The reader of the names of time zones.</summary>
public static class TimeZones
{
    private const int LongestName = 100;

    /// <summary>Finds Europe/Berlin by that name in any letter case, or by its city. Null if there is none.</summary>
    public static TimeZoneInfo? Find(string text)
    {
        var name = AdminText.Normalize(text).Replace(' ', '_');
        if (name.Length is 0 or >= LongestName || name.Any(char.IsControl))
            return null;
        // Each monitor asks this, and the list of all zones is read from hundreds of files. It also lacks older names.
        foreach (var guess in GuessFileNames(name))
        {
            if (TimeZoneInfo.TryFindSystemTimeZoneById(guess, out var zone))
                return zone;
        }

        var found = TimeZoneInfo.GetSystemTimeZones(skipSorting: true)
            .Where(zone => $"/{zone.Id}".EndsWith($"/{name}", StringComparison.OrdinalIgnoreCase)).ToList();
        return found is [var only] ? only : null;
    }

    // For example America/New_York, CET, US/Eastern and Etc/UTC.
    private static IEnumerable<string> GuessFileNames(string name)
    {
        yield return name;
        var upper = name.ToUpperInvariant();
        var capitals = string.Concat(name.Select(
            (letter, at) => at > 0 && char.IsLetter(name[at - 1]) ? char.ToLowerInvariant(letter) : upper[at]));
        var area = name.IndexOf('/', StringComparison.Ordinal) + 1;
        yield return capitals;
        yield return upper[..area] + capitals[area..];
        yield return capitals[..area] + upper[area..];
    }
}
