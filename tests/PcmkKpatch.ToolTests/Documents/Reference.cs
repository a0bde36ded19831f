using System.Reflection;
using System.Text;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Documents;

/// <summary>docs/reference.md, made from what the program declares.</summary>
internal static class Reference
{
    // The compiler writes the doc comments beside each assembly.
    private static readonly Dictionary<string, string> s_docs = new[] { "PcmkKpatch.Core", "PcmkKpatch.Adapters" }
        .SelectMany(name => XDocument.Load(Path.Combine(AppContext.BaseDirectory, name + ".xml")).Descendants("member"))
        // The compiler generates some types in every assembly.
        .DistinctBy(member => member.Attribute("name")!.Value)
        .ToDictionary(member => member.Attribute("name")!.Value, Summary, StringComparer.Ordinal);

    public static string Page()
    {
        var page = new StringBuilder();
        page.Append(
            """
            # Reference

            `make reference` writes this page from the program. The rest is on your nodes:

            | for | type |
            |---|---|
            | the whole text about each parameter | `pcs resource describe ocf:pcmk:kpatch` |
            | the options and details of a command | `pcmk-kpatch COMMAND --help`, or `man pcmk-kpatch` |
            | what the id in a message means | `pcmk-kpatch check --explain ID`, or `man pcmk-kpatch-issues` |
            | each metric with its meaning | `pcmk-kpatch metrics` |

            ## Parameters
            | parameter | default | |
            |---|---|---|

            """);
        foreach (var parameter in Parameters.All)
            Row(page, Code(parameter.Name), Code(parameter.Default), parameter.Brief);
        page.Append("\n## Commands\n| command | |\n|---|---|\n");
        foreach (var command in ProgramHelp.Root.Subcommands.OfType<Subcommand>().Where(command => !command.Hidden))
            Row(page, Code(command.Name), command.Summary);
        page.Append("\n## Events\nTheir names never change.\n\n| event | when | level |\n|---|---|---|\n");
        foreach (var (which, summary) in Events())
            Row(page, Code(which.Name), summary.TrimEnd('.'), which.Level.Word());
        return page.ToString();
    }

    /// <summary>The constants of a class, with their values and doc comments.</summary>
    public static IEnumerable<(string Value, string Summary)> Constants(Type type) =>
        type.GetFields(BindingFlags.Public | BindingFlags.Static)
            .Where(field => field.IsLiteral && field.FieldType == typeof(string))
            .Select(field =>
                ((string)field.GetRawConstantValue()!, s_docs.GetValueOrDefault($"F:{type.FullName}.{field.Name}", ""))
            );

    /// <summary>All events, with their doc comments.</summary>
    public static IEnumerable<(Event Event, string Summary)> Events() =>
        typeof(Event).GetFields().Select(field => (
            (Event)field.GetValue(null)!, s_docs.GetValueOrDefault($"F:{typeof(Event).FullName}.{field.Name}", "")));

    /// <summary>The doc comment of a value.</summary>
    public static string SummaryOf<T>(T value)
        where T : struct, Enum => s_docs.GetValueOrDefault($"F:{typeof(T).FullName}.{value}", "");

    private static string Summary(XElement member)
    {
        var summary = member.Element("summary");
        foreach (var reference in summary?.Descendants("see").ToList() ?? [])
            reference.ReplaceWith(reference.Attribute("cref")!.Value.Split('.')[^1]);
        return Regex.Replace(summary?.Value ?? "", @"\s+", " ").Trim();
    }

    private static void Row(StringBuilder page, params string[] cells) =>
        page.Append("| ")
            .AppendJoin(" | ", cells.Select(cell => cell.Replace("|", "\\|", StringComparison.Ordinal)))
            .Append(" |\n");

    private static string Code(string text) => text.Length == 0 ? "" : $"`{text}`";
}
