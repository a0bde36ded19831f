using System.Text;

namespace PcmkKpatch.Core.LiveStatus;

/// <summary>
/// Breaks advice into lines so that its commands can be copied: each has a line of its own, without a full stop.
/// <see cref="ShellText"/> says what a command is.
/// </summary>
public static class StepText
{
    private const string Indent = "  ";
    private const string Continued = " \\";

    /// <summary>The lines. Only a word that is longer than the width makes one wider.</summary>
    public static IReadOnlyList<string> Wrap(string advice, int width)
    {
        var words = SplitWords(advice);
        List<string> lines = [];
        List<string> prose = [];
        var depth = 0;
        for (var i = 0; i < words.Count;)
        {
            var isCommand = ShellText.IsProgram(words[i].TrimEnd('.', ';', ',', ')'))
                && (i == 0 || words[i - 1][^1] == ':');
            var part = words.GetRange(i, isCommand ? CountCommand(words, i) : 1);
            i += part.Count;
            // In parentheses it stays in its sentence, but is not broken.
            if (isCommand && depth == 0)
            {
                lines.AddRange(Fill(prose, width));
                prose.Clear();
                part[^1] = part[^1].TrimEnd('.', ';', ',');
                lines.AddRange(WrapCommand(part, width));
                continue;
            }

            prose.Add(string.Join(' ', part));
            depth = Math.Max(0, depth + Depth(prose[^1]));
        }

        lines.AddRange(Fill(prose, width));
        return lines;
    }

    // It ends with its sentence, or before a remark in parentheses.
    private static int CountCommand(List<string> words, int first)
    {
        var (last, depth) = (first, 0);
        for (; last + 1 < words.Count; last++)
        {
            var (word, next) = (words[last], words[last + 1]);
            depth += Depth(word);
            var endsSentence = word[^1] is '.' or ',' || (word[^1] == ';' && !ShellText.IsProgram(next));
            if (depth < 0 || (depth == 0 && (endsSentence || next[0] == '(')))
                break;
        }

        return last - first + 1;
    }

    private static IEnumerable<string> WrapCommand(List<string> words, int width)
    {
        var whole = Indent + string.Join(' ', words);
        if (whole.Length <= width)
            return [whole];
        var lines = Fill(words, width - (2 * Indent.Length) - Continued.Length);
        return lines.Select((line, i) =>
            Indent + (i > 0 ? Indent : "") + line + (i + 1 < lines.Count ? Continued : ""));
    }

    private static List<string> Fill(List<string> words, int width)
    {
        List<string> lines = [];
        foreach (var word in words)
        {
            if (lines.Count > 0 && lines[^1].Length + 1 + word.Length <= width)
                lines[^1] += $" {word}";
            else
                lines.Add(word);
        }

        return lines;
    }

    // As the shell does it: a space in quotes belongs to its word. An apostrophe in a word is no quote.
    private static List<string> SplitWords(string text)
    {
        List<string> words = [];
        var word = new StringBuilder();
        char? quote = null;
        foreach (var character in text + " ")
        {
            if (character == ' ' && quote is null)
            {
                words.Add(word.ToString());
                word.Clear();
                continue;
            }

            if (character == quote)
                quote = null;
            else if (character is '"' or '\'' && MayOpenQuote(word))
                quote ??= character;
            word.Append(character);
        }

        // A quote that is never closed.
        words.AddRange(word.ToString().Split(' '));
        return words.FindAll(one => one.Length > 0);
    }

    // A quoted name may be part of a word, and goes on after an apostrophe of its own: 'it'\''s'.
    private static bool MayOpenQuote(StringBuilder word) =>
        word.Length == 0 || word[^1] is '=' or '/' or '-' or '\'';

    // Parentheses in a quoted name do not count.
    private static int Depth(string word)
    {
        var parts = word.Split('\'');
        var outside = parts.Length > 2 ? parts[0] + parts[^1] : word;
        return outside.Count('(') - outside.Count(')');
    }
}
