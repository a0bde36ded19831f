using System.Text.RegularExpressions;

namespace PcmkKpatch.Core;

/// <summary>The reader of what a program has printed for a terminal.</summary>
public static partial class PrintedText
{
    /// <summary>The last line with text. A carriage return also ends one, as in a progress report.</summary>
    public static string FindLastLine(string text)
    {
        for (var rest = text.AsSpan(); !rest.IsEmpty;)
        {
            var start = rest.LastIndexOfAny('\n', '\r') + 1;
            if (Show(rest[start..].ToString()) is { Length: > 0 } line)
                return line;
            rest = rest[..Math.Max(0, start - 1)];
        }

        return "";
    }

    /// <summary>What a terminal shows of one line: no colours, no title, and nothing that was erased.</summary>
    public static string Show(string line)
    {
        var shown = new List<char>();
        foreach (var sign in line.Contains('\e', StringComparison.Ordinal) ? Escape().Replace(line, ToControl) : line)
        {
            if (sign == '\r')
                shown.Clear();
            else if (sign == '\b' && shown.Count > 0)
                shown.RemoveAt(shown.Count - 1);
            else if (sign == '\t' || !char.IsControl(sign))
                shown.Add(sign == '\t' ? ' ' : sign);
        }

        return new string([.. shown]).Trim();
    }

    // This one moves the cursor to a column, in practice to the first.
    private static string ToControl(Match escape) => escape.Value is ['\e', '[', .., 'G'] ? "\r" : "";

    // ECMA-48: a control sequence, a command for the terminal's window, or a short escape sequence.
    [GeneratedRegex(@"\e(?:\[[0-?]*[ -/]*[@-~]|\][^\a\e]*|[ -/]*[0-~])")]
    private static partial Regex Escape();
}
