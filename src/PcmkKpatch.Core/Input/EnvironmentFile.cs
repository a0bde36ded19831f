using System.Text;

namespace PcmkKpatch.Core;

/// <summary>
/// Reads a file as systemd's EnvironmentFile= does, see systemd.exec(5). That is how sbd and Pacemaker get their
/// settings. Unlike in a shell, spaces may stand around the "=", a comment needs a line of its own, and "export" is
/// unknown.
/// </summary>
public static class EnvironmentFile
{
    /// <summary>The last value of the variable. Null if there is none.</summary>
    /// <exception cref="FormatException">It depends on the version of systemd.</exception>
    public static string? Find(string text, string name)
    {
        // Before systemd 254, a backslash at the end of a comment made the next line a comment, too.
        var value = Find(text, name, commentsContinue: false);
        return value == Find(text, name, commentsContinue: true)
            ? value
            : throw new FormatException(
                $"{name} follows a comment that ends with a backslash. Only some versions of systemd read it then. "
                    + "Remove the backslash");
    }

    private static string? Find(ReadOnlySpan<char> rest, string name, bool commentsContinue)
    {
        string? last = null;
        while (!(rest = rest.TrimStart(" \t\r\n")).IsEmpty)
        {
            if (rest[0] is '#' or ';')
            {
                rest = SkipComment(rest, commentsContinue);
                continue;
            }

            var length = rest[1..].IndexOfAny("=\r\n") + 1;
            if (length == 0)
                break;
            var isWanted = rest[..length].TrimEnd(" \t").SequenceEqual(name);
            var isAssignment = rest[length] == '=';
            rest = rest[(length + 1)..];
            if (isAssignment && ReadValue(ref rest) is var value && isWanted)
                last = value;
        }

        return last;
    }

    private static ReadOnlySpan<char> SkipComment(ReadOnlySpan<char> rest, bool continues)
    {
        var at = 0;
        while (at < rest.Length && rest[at] is not ('\r' or '\n'))
            at += continues && rest[at] == '\\' ? 2 : 1;
        return rest[Math.Min(at, rest.Length)..];
    }

    // Quotes only count before the first character that has none.
    private static string ReadValue(ref ReadOnlySpan<char> rest)
    {
        var value = new StringBuilder();
        while ((rest = rest.TrimStart(" \t")) is ['"' or '\'', ..])
            rest = ReadQuoted(rest[1..], rest[0], value);
        var (at, length) = (0, value.Length);
        for (; at < rest.Length && rest[at] is not ('\r' or '\n'); at++)
        {
            var isEscaped = rest[at] == '\\';
            if (!isEscaped || (++at < rest.Length && rest[at] is not ('\r' or '\n')))
                value.Append(rest[at]);
            if (isEscaped || rest[at] is not (' ' or '\t'))
                length = value.Length;
        }

        rest = rest[Math.Min(at, rest.Length)..];
        return value.ToString(0, length);
    }

    private static ReadOnlySpan<char> ReadQuoted(ReadOnlySpan<char> rest, char quote, StringBuilder value)
    {
        var at = 0;
        for (; at < rest.Length && rest[at] != quote; at++)
        {
            var isEscaped = quote == '"' && rest[at..] is ['\\'] or ['\\', '"' or '\\' or '`' or '$' or '\n', ..];
            if (!isEscaped || (++at < rest.Length && rest[at] != '\n'))
                value.Append(rest[at]);
        }

        return rest[Math.Min(at + 1, rest.Length)..];
    }
}
