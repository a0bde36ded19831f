namespace PcmkKpatch.Core;

/// <summary>
/// A list with one entry in each line, as you type it or as a spreadsheet saves it. Spaces, commas, semicolons and bars
/// separate the words, quotes do not count, and a # starts a comment. Titles above the first entry are skipped.
/// </summary>
internal static class ListFile
{
    private const string Separators = ",;|=\"'\u201c\u201d\ufeff\u200b";

    /// <param name="text">The file's content.</param>
    /// <param name="head">The line that names the format and its number. It may be missing.</param>
    /// <param name="isEntry">The words look like an entry, maybe a wrong one, and not like a title.</param>
    /// <param name="add">Takes the words of an entry. Returns what is wrong with them, or null.</param>
    /// <returns>What is wrong in which line; null if the file is valid.</returns>
    public static string? Read(string text, string head, Func<string[], bool> isEntry, Func<string[], string?> add)
    {
        var format = head.Split(' ');
        var (number, hasHead, hasEntry) = (0, false, false);
        foreach (var line in text.AsSpan().EnumerateLines())
        {
            number++;
            var words = Split(line);
            if (words.Length == 0)
                continue;
            if (words is [var name, [>= '0' and <= '9', ..] version] && Is(name, format[0]))
            {
                if (version != format[1])
                    return $"line {number}: this version does not know the file's format; it knows: {head}";
                hasHead = true;
                continue;
            }

            hasEntry |= isEntry(words);
            if (hasEntry && add(words) is { } problem)
                return $"line {number}: {problem}";
        }

        return hasHead || hasEntry ? null : "it is empty, or no line is an entry; see FILES in: man 8 pcmk-kpatch";
    }

    /// <summary>Letter case does not count.</summary>
    public static bool Is(string word, string keyword) => word.Equals(keyword, StringComparison.OrdinalIgnoreCase);

    private static string[] Split(ReadOnlySpan<char> line)
    {
        var comment = line.IndexOf('#');
        var plain = (comment < 0 ? line : line[..comment]).ToArray();
        for (var i = 0; i < plain.Length; i++)
        {
            if (Separators.Contains(plain[i], StringComparison.Ordinal))
                plain[i] = ' ';
            // Web pages have hyphens that do not break, and word processors make dashes.
            else if (plain[i] is >= '\u2010' and <= '\u2015')
                plain[i] = '-';
        }

        var words = new string(plain).Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        return [.. words.Select(word => word.TrimEnd(':')).Where(word => word.Length > 0)];
    }
}
