using System.Text.RegularExpressions;

namespace PcmkKpatch.Commands;

/// <summary>pcmk-kpatch check --explain: what an issue means. pcmk-kpatch-issues(7) has the same entries.</summary>
internal static partial class IssueEntry
{
    private const int Indent = 9;

    /// <param name="typed">An id. Null for the list of all.</param>
    public static int Print(string? typed)
    {
        if (typed is null)
        {
            foreach (var kind in Catalogue.All)
                Terminal.Print($"{kind.Id,-30} {Fill(kind.Why)}");
            return Exit.NothingToDo;
        }

        // A message has its id in parentheses.
        var (name, ids) = (typed.Trim('(', ')', ' '), Catalogue.All.Select(kind => kind.Id).ToList());
        if (Names.Find(name, ids) is not { } id)
        {
            var hint = Names.FindNearest(name, ids) is { } near ? $"Did you mean {near}? " : "";
            return Terminal.Refuse($"no issue has the id {name}. {hint}For the list: pcmk-kpatch check --explain");
        }

        Terminal.Print(id);
        foreach (var (head, text) in Of(Catalogue.Find(id)))
            TerminalText.WriteWrapped(Console.Out, head, head == "More" ? text : Fill(text), Indent);
        return Exit.NothingToDo;
    }

    /// <summary>The parts of the entry, each with its head. A real message has names in the place of braces.</summary>
    public static IEnumerable<(string Head, string Text)> Of(IssueKind kind)
    {
        yield return ("Says", kind.Why);
        yield return ("Effect", DescribeEffect(kind));
        if (kind.Remedy.Length > 0)
            yield return ("To do", kind.Remedy);
        if (kind.Command is not null)
            yield return ("Type", kind.Command);
        foreach (var paragraph in Explanations.Find(kind.Id))
            yield return ("More", paragraph);
    }

    // As in a manual: a name is in capitals. What stands for a part of a sentence has no name.
    private static string Fill(string text) => text is "{remedy}" or "{command}"
        ? "see the message"
        : Placeholder().Replace(text, found => found.Groups[1].Value switch
        {
            "reason" or "why" or "remedy" or "command" or "problem" or "what" or "text" or "hint" => "…",
            var name => name.ToUpperInvariant(),
        });

    [GeneratedRegex(@"\{(\w+)\}")]
    private static partial Regex Placeholder();

    private static string DescribeEffect(IssueKind kind)
    {
        var effect = kind switch
        {
            { Severity: Severity.Note } => "it is only a note",
            { Level: GateLevel.Off } => "it is ignored",
            { Severity: Severity.Warning } or { Level: GateLevel.Warn } => "it is a warning",
            { IsNormal: true } => "the run waits, which is normal",
            _ => "it refuses the run or the command that it is about",
        };
        return kind.IsSettable ? $"{effect}. The parameter gates can set it to refuse, warn or off" : effect;
    }
}
