using System.Text;
using System.Text.RegularExpressions;

namespace PcmkKpatch.Core;

/// <summary>
/// Reads the variables of a file that a shell runs, such as /etc/default/grub, without running it. It follows quotes,
/// comments, "export", "unset" and other variables. What depends on a command or a condition is unknown.
/// </summary>
public sealed partial class ShellFile
{
    // Stands in a value for a part that is unknown. A shell's variable cannot contain it.
    private const char Unknown = '\0';

    private const string EndOfWord = " \t\n;&|()";

    // A variable that contains itself twice doubles with each line.
    private const int LongestValue = 64 * 1024;

    private readonly Dictionary<string, string> _values = new(StringComparer.Ordinal);
    private readonly string _text;
    private int _at;

    // The value of all variables that are not set. Another file may have set them.
    private string _others = "";

    // How many conditions, loops and functions are open.
    private int _depth;

    /// <exception cref="FormatException">A quote is not closed.</exception>
    public ShellFile(string text)
    {
        _text = text;
        var isCertain = true;
        while (_at < text.Length)
        {
            var words = ReadCommand();
            var end = _at < text.Length ? text[_at++] : '\n';
            Apply(words, isCertain);
            // After && or ||, the next command may be on the next line.
            isCertain = end is ';' or '\n' && (isCertain || words.Count > 0);
        }
    }

    /// <summary>The value at the end of the file. Empty if it is not set.</summary>
    /// <exception cref="FormatException">It depends on a command or a condition.</exception>
    public string Find(string name) => FindValue(name).Contains(Unknown, StringComparison.Ordinal)
        ? throw new FormatException($"{name} depends on a command or a condition. Set it plainly in the last line")
        : FindValue(name);

    private string FindValue(string name) => _values.GetValueOrDefault(name, _others);

    private void Apply(List<string> words, bool isCertain)
    {
        // These may stand before another command.
        var keywords = words.TakeWhile(word => word is "if" or "while" or "until" or "for" or "case" or "{" or "then"
            or "elif" or "else" or "do" or "!").ToList();
        _depth += keywords.Count(word => word is "if" or "while" or "until" or "for" or "case" or "{");
        isCertain &= _depth == 0;
        switch (words.Skip(keywords.Count).FirstOrDefault(word => !Assignment().IsMatch(word)))
        {
            case null or "export" or "readonly" or "declare" or "typeset":
                foreach (var pair in words.Select(word => Assignment().Match(word)).Where(pair => pair.Success))
                {
                    var (name, value) = (pair.Groups["name"].Value, pair.Groups["value"].Value);
                    Set(name, pair.Groups["append"].Success ? FindValue(name) + value : value, isCertain);
                }

                break;
            case "unset":
                words.ForEach(name => Set(name, "", isCertain));
                break;
            case "function" when words.Contains("{"):
                _depth++;
                break;
            case "fi" or "done" or "esac" or "}":
                _depth--;
                break;
            case "." or "source" or "eval":
                _values.Clear();
                _others = $"{Unknown}";
                break;
        }
    }

    private void Set(string name, string value, bool isCertain) =>
        _values[name] = isCertain && value.Length <= LongestValue ? value : $"{Unknown}";

    // Up to the character that ends it.
    private List<string> ReadCommand()
    {
        var words = new List<string>();
        while (_at < _text.Length && _text[_at] is not ('\n' or ';' or '&' or '|' or '(' or ')'))
        {
            if (_text[_at] is ' ' or '\t')
                _at++;
            else if (_text.AsSpan(_at).StartsWith("\\\n"))
                _at += 2;
            else if (_text[_at] == '#')
                _at = _text.IndexOf('\n', _at) is >= 0 and var end ? end : _text.Length;
            else
                words.Add(ReadWord(isFirstValue: words.Count == 0 || !Assignment().IsMatch(words[^1])));
        }

        return words;
    }

    // An earlier word of the same command may have changed a variable. So only the first value may use one.
    private string ReadWord(bool isFirstValue)
    {
        var word = new StringBuilder();
        char? quote = null;
        while (_at < _text.Length && (quote is not null || !EndOfWord.Contains(_text[_at], StringComparison.Ordinal)))
        {
            var letter = _text[_at++];
            if (letter == quote)
                quote = null;
            else if (quote is null && letter is '"' or '\'')
                quote = letter;
            else if (quote != '\'' && letter == '\\')
                word.Append(ReadEscaped(isQuoted: quote is not null));
            else if (quote != '\'' && letter is '$' or '`')
                word.Append(ReadExpansion(isFirstValue && word.Length <= LongestValue));
            else
                word.Append(letter);
        }

        return quote is null ? word.ToString() : throw new FormatException($"a quote ({quote}) is not closed");
    }

    private string ReadEscaped(bool isQuoted)
    {
        if (_at == _text.Length || (isQuoted && _text[_at] is not ('$' or '`' or '"' or '\\' or '\n')))
            return "\\";
        return _text[_at++] is var letter and not '\n' ? $"{letter}" : "";
    }

    private string ReadExpansion(bool mayUseVariable)
    {
        var match = Expansion().Match(_text, _at - 1);
        _at += Math.Max(match.Length - 1, 0);
        return mayUseVariable && match.Groups["name"] is { Success: true } name ? FindValue(name.Value) : $"{Unknown}";
    }

    [GeneratedRegex(@"^(?<name>[A-Za-z_]\w*)(?<append>\+)?=(?<value>.*)\z", RegexOptions.Singleline)]
    private static partial Regex Assignment();

    // $name, ${name}, ${…}, `…`, or $(…) with quotes and other parentheses in it.
    [GeneratedRegex(
        """\G(?:\$(?<name>[A-Za-z_][A-Za-z0-9_]*)|\$\{(?<name>[A-Za-z_][A-Za-z0-9_]*)\}|\$\{[^}]*\}|`[^`]*`"""
        + """|\$\((?>'[^']*'|"[^"]*"|\\.|(?<open>\()|(?<-open>\))|[^()])*(?(open)(?!))\))""")]
    private static partial Regex Expansion();
}
