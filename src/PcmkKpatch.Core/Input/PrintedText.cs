using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;

namespace PcmkKpatch.Core;

/// <summary>
/// What another program has printed. It may have a secret, so it cannot be published (law 17): no message and no JSON
/// gets its content. You can ask it questions, or give it to the ProgramOutputs, which show it to root.
/// </summary>
[JsonConverter(typeof(PrintedTextConverter))]
public sealed partial class PrintedText(string content)
{
    public static PrintedText None { get; } = new("");

    public bool IsEmpty => string.IsNullOrWhiteSpace(Content);

    /// <summary>The last line with text. A carriage return also ends one, as in a progress report.</summary>
    public PrintedText LastLine => Edit(FindLastLine);

    internal string Content { get; } = content;

    public bool Contains(string words) => Content.Contains(words, StringComparison.Ordinal);

    /// <summary>The number that follows these words; null if none does.</summary>
    public int? FindNumberAfter(string words) => Content.Split(words) is [_, var rest, ..]
        && int.TryParse(rest.Split()[0], NumberStyles.None, CultureInfo.InvariantCulture, out var number)
        ? number
        : null;

    /// <summary>A part of it, or more than it. The result cannot be published either.</summary>
    public PrintedText Edit(Func<string, string> edit) => new(edit(Content));

    /// <inheritdoc/>
    public override string ToString() => "(not shown)";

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

/// <summary>Reads a tool's message from its answer in JSON. It is never written again.</summary>
public sealed class PrintedTextConverter : JsonConverter<PrintedText>
{
    /// <inheritdoc/>
    public override PrintedText Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        new(reader.GetString() ?? "");

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, PrintedText value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.ToString());
}
