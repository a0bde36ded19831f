using System.Text.RegularExpressions;
using Sylvan.Data.Csv;

namespace PcmkKpatch.Core;

/// <summary>A row of a file that you wrote.</summary>
/// <param name="Line">The line in which it begins.</param>
/// <param name="Cells">Its cells, or its words if it is typed.</param>
/// <param name="IsTyped">Spaces separate its words, so one value may have several of them.</param>
internal sealed record Row(int Line, string[] Cells, bool IsTyped);

/// <summary>
/// Finds the rows of a file that you have typed, or that a spreadsheet has saved. A # begins a comment.
/// </summary>
internal static partial class Rows
{
    // A row has room for a long remark.
    private const int Longest = 8000;

    // The separator is known after this many characters.
    private const int Sample = 64 * 1024;

    // The values that we read are among the first words. After them, a comma belongs to a remark.
    private const int MostValues = 5;

    /// <exception cref="FormatException">It is beyond a limit, or has a wrong quote.</exception>
    public static IEnumerable<Row> Read(string text, int mostLines)
    {
        if (Math.Max(text.Count('\n'), text.Count('\r')) > mostLines)
            throw new FormatException($"it has more than the limit of {mostLines} lines");
        var separators = AfterFirstCell().Matches(text[..Math.Min(text.Length, Sample)])
            .CountBy(match => match.Groups["separator"].Value[0]).ToList();
        var rows = separators.Count == 0 ? ReadLines(text) : ReadCsv(text, separators.MaxBy(count => count.Value).Key);
        return rows.Where(row => Array.Exists(row.Cells, cell => cell.Any(char.IsLetterOrDigit)));
    }

    public static FormatException Refuse(int line, string why) => new($"line {line}: {why}");

    private static IEnumerable<Row> ReadLines(string text)
    {
        using var reader = new StringReader(text);
        for (var number = 1; reader.ReadLine() is { } line; number++)
            yield return ReadWords(number, line);
    }

    private static IEnumerable<Row> ReadCsv(string text, char separator)
    {
        var line = 1;
        var options = new CsvDataReaderOptions
        {
            HasHeaders = false,
            Delimiter = separator,
            CommentHandler = (Action<string>)(_ => line++),
            BufferSize = 8 * Longest,
        };
        T OrRefuse<T>(Func<T> read)
        {
            try
            {
                return read();
            }
            catch (CsvRecordTooLargeException)
            {
                throw Refuse(line, $"the row is longer than {Longest} characters, or a quote is not closed");
            }
            catch (FormatException)
            {
                throw Refuse(line, "a quote is not closed, or text follows it in its cell");
            }
        }

        using var csv = OrRefuse(() => CsvDataReader.Create(new StringReader(text.ReplaceLineEndings("\n")), options));
        while (OrRefuse(csv.Read))
        {
            var whole = csv.GetRawRecordSpan().TrimEnd('\n').ToString();
            var typed = ReadWords(line, whole);
            string[] cells = [.. Enumerable.Range(0, csv.RowFieldCount).Select(at => Clean(csv.GetString(at)))];
            // You may have added a line by hand, or have aligned your words with tabs and spaces.
            var isTyped = cells.Count(cell => cell.Length > 0) < 2 || typed.Cells.Length == 0
                || (!whole.StartsWith('"') && HasValues(cells.First(cell => cell.Length > 0)));
            yield return isTyped ? typed : new(line, cells, IsTyped: false);
            line += 1 + whole.Count('\n');
        }
    }

    // "el9 5.14.0 x86_64", but neither "CVE ID" nor "RHEL 9" nor "31 May 2027".
    private static bool HasValues(string cell) => cell.Split(' ') is [_, _, ..] words
        && Array.Exists(words, word => word.Any(char.IsDigit) && word.AsSpan().ContainsAny('-', '.', '_'));

    private static Row ReadWords(int number, string line)
    {
        if (line.Length > Longest)
            throw Refuse(number, $"the row is longer than {Longest} characters");
        var words = BetweenWords().Split(Clean(line.Split('#')[0])).Select(Clean)
            .Select((word, at) => at < MostValues ? word.TrimEnd(',', ':') : word);
        return new(number, [.. words.Where(word => word.Length > 0)], IsTyped: true);
    }

    private static string Clean(string cell) => AdminText.Normalize(cell).Trim(' ', '"', '\'', '\u201c', '\u201d');

    // What ends the first cell of a line. A typed line may have a comma, too, but not after its first word.
    [GeneratedRegex(
        """(?<=^|[\r\n])(?>"[^"\r\n]*"|[^\s,;|#]*)(?:[ ]*(?<separator>,)|[^\r\n\t,;|#]*(?<separator>[;|\t]))""")]
    private static partial Regex AfterFirstCell();

    [GeneratedRegex("[ ;|=]|,(?! )")]
    private static partial Regex BetweenWords();
}
