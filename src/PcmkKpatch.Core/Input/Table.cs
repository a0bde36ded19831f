namespace PcmkKpatch.Core;

/// <summary>
/// The reader of tables. If a row of titles names all columns, it says which cells count. Otherwise the cells come in
/// the documented order. Captions above the entries are skipped, but no line that may be a wrong entry.
/// </summary>
/// <param name="head">The line that names the format and its number. It may be missing.</param>
/// <param name="keywords">The values of a column that have no digit.</param>
/// <param name="columns">The titles that each column may have.</param>
internal sealed class Table(string head, string[] keywords, params string[][] columns)
{
    private const int LongestPlainNumber = 4;

    // There are fewer CVEs than that.
    private const int MostLines = 500_000;
    private const int LastLineOfCaptions = 1000;

    /// <param name="text">The file's content.</param>
    /// <param name="add">
    /// Takes the cells of an entry. Returns what is wrong with them, or null. Without titles, it gets remarks too.
    /// </param>
    /// <returns>What is wrong in which line; null if the file is valid.</returns>
    public string? Read(string text, Func<string[], string?> add)
    {
        try
        {
            return ReadRows(text, add) ? null : "it is empty, or no line is an entry; see FILES in: man 8 pcmk-kpatch";
        }
        catch (FormatException e)
        {
            return e.Message;
        }
    }

    /// <summary>Letter case does not count.</summary>
    public static bool Is(string word, string keyword) => word.Equals(keyword, StringComparison.OrdinalIgnoreCase);

    private bool ReadRows(string text, Func<string[], string?> add)
    {
        var (hasHead, hasEntry) = (false, false);
        Titles? titles = null;

        // It is a caption if the titles follow it.
        FormatException? doubt = null;
        foreach (var row in Rows.Read(text, MostLines))
        {
            var mayBeCaption = !hasEntry && titles is null && row.Line <= LastLineOfCaptions;
            if (IsHead(row))
            {
                hasHead = true;
            }
            else if (FindTitles(row) is { } found)
            {
                (titles, doubt) = (found, null);
            }
            else if (!mayBeCaption || MayBeEntry(row))
            {
                var problem = add(titles?.Select(row) ?? WithoutComment(row));
                if (problem is not null && !mayBeCaption)
                    throw doubt ?? Rows.Refuse(row.Line, problem);
                doubt ??= problem is null ? null : Rows.Refuse(row.Line, problem);
                hasEntry |= problem is null;
            }
        }

        return doubt is null ? hasHead || hasEntry : throw doubt;
    }

    private bool IsHead(Row row)
    {
        var format = head.Split(' ');
        if (string.Join(' ', WithoutComment(row)).Split(' ') is not [var name, var number] || !Is(name, format[0]))
            return false;
        return number == format[1]
            ? true
            : throw Rows.Refuse(row.Line, $"this version does not know the file's format; it knows: {head}");
    }

    // Neither "Our list for 2026" nor "Type, Kernel, Date" is one.
    private bool MayBeEntry(Row row)
    {
        static bool IsValue(string word) =>
            word.Any(char.IsDigit) && !(word.Length <= LongestPlainNumber && word.All(char.IsDigit));
        var words = string.Join(' ', row.Cells).Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return IsKeyword(words[0]) || IsKeyword(words[^1]) || Array.Exists(words, IsValue);
    }

    private bool IsKeyword(string word) => keywords.Contains(word, StringComparer.OrdinalIgnoreCase);

    private Titles? FindTitles(Row row)
    {
        var first = row.Cells.First(cell => cell.Length > 0);
        if (first.Any(char.IsDigit) || IsKeyword(first) || row.Cells.Any(IsEntryCell))
            return null;
        var places = new List<int[]>();
        // In this order, "CVE severity" is no longer a candidate for the column of CVEs.
        foreach (var titles in columns.Reverse())
        {
            var named = Enumerable.Range(0, row.Cells.Length).Except(places.SelectMany(taken => taken))
                .Where(at => titles.Any(title => HasWords(row.Cells[at], title))).ToArray();
            var exact = Array.FindAll(named, at => titles.Any(title => Is(row.Cells[at], title)));
            places.Insert(0, exact.Length > 0 ? exact : named);
        }

        if (places.Exists(candidates => candidates.Length == 0))
            return null;
        if (places.FindIndex(candidates => candidates.Length > 1) is not (>= 0 and var column))
            return new([.. places.Select(only => only[0])], row.Cells.Length);
        var both = places[column].Take(2).Select(at => AdminText.Quote(row.Cells[at]));
        throw Rows.Refuse(
            row.Line, $"the column \"{columns[column][0]}\" can be {string.Join(" or ", both)}. Rename one of them");
    }

    // A remark in an entry may have the words of all titles.
    private static bool IsEntryCell(string cell) =>
        !cell.Contains(' ', StringComparison.Ordinal) && cell.Count(char.IsDigit) > LongestPlainNumber;

    private static bool HasWords(string cell, string title) =>
        $" {string.Concat(cell.Select(sign => char.IsLetter(sign) ? sign : ' '))} "
            .Contains($" {title} ", StringComparison.OrdinalIgnoreCase);

    private static string[] WithoutComment(Row row)
    {
        var comment = Array.FindIndex(row.Cells, cell => cell.Contains('#', StringComparison.Ordinal));
        var cells = comment < 0 ? row.Cells : row.Cells[..(comment + 1)];
        return [.. cells.Select(BeforeComment).Where(cell => cell.Length > 0)];
    }

    private static string BeforeComment(string cell) => cell.Split('#')[0].TrimEnd();

    /// <param name="Places">The place of each of our columns in a row.</param>
    /// <param name="Count">How many titles there are.</param>
    private sealed record Titles(int[] Places, int Count)
    {
        // A typed value may have several words, and a list may have the separator. Then the titles do not fit. Null if
        // they only repeat the documented order.
        public string[]? Select(Row row)
        {
            var isInOrder = Places.SequenceEqual(Enumerable.Range(0, Places.Length));
            var fits = row.IsTyped ? row.Cells.Length == Count : row.Cells.Skip(Count).All(cell => cell.Length == 0);
            if (fits)
                return [.. Places.Select(at => BeforeComment(row.Cells.ElementAtOrDefault(at) ?? ""))];
            return isInOrder
                ? null
                : throw Rows.Refuse(row.Line, $"it has {row.Cells.Length} values, but there are {Count} titles");
        }
    }
}
