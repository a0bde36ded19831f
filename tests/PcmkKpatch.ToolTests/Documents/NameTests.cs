using System.Text.RegularExpressions;
using PcmkKpatch.Tests;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Documents;

/// <summary>
/// The documents may only name parameters, commands, gates, attributes and files that exist, and must have all
/// attributes and files.
/// </summary>
public sealed partial class NameTests
{
    private const string Explained = "src/PcmkKpatch/Commands/explanations.txt";

    private static readonly string[] s_reserved = ["op", "meta", "clone"];

    private static readonly IReadOnlyList<(string Name, string Text)> s_texts =
        [.. Sources.Documents(), (Explained, Sources.Text(Explained))];

    private static readonly IReadOnlyList<(string Name, string Text)> s_forDevelopers =
    [
        .. Directory.EnumerateFiles(Sources.Path("docs", "dev"), "*.md").Append(Sources.Path("CONTRIBUTING.md"))
            .Select(file => (Path.GetRelativePath(Sources.Path(), file), File.ReadAllText(file))),
    ];

    [Test]
    public void parameters_in_the_documents_exist_and_have_valid_values()
    {
        var wrong = new List<string>();
        foreach (var (page, setting) in s_texts.SelectMany(text =>
                Setting()
                    .Matches(text.Text)
                    .SelectMany(m => Word().Matches(m.Groups[1].Value).Select(w => (text.Name, w.Value)))))
        {
            var (name, value) = (
                setting.Split('=')[0],
                setting[(setting.IndexOf('=', StringComparison.Ordinal) + 1)..].Trim('\'').TrimEnd(';', ',', '.'));
            // A message of the reference gets a number there.
            value = value.Replace("{minutes}", "1", StringComparison.Ordinal);
            if (s_reserved.Contains(name) || value is "VALUE" or "…" or "PATH")
                continue;
            if (Parameters.All.All(p => p.Name != name))
                wrong.Add($"{page}: {setting}: no such parameter");
            else if (Parameters.Parse(asked => asked == name ? value : null, out var errors) is null)
                wrong.Add($"{page}: {setting}: {string.Join("; ", errors)}");
        }

        Assert.That(wrong, Is.Empty);
    }

    [Test]
    public void commands_in_the_documents_exist_with_their_options()
    {
        var commands = ProgramHelp.Root.Subcommands.ToDictionary(
            command => command.Name, command => command.Options.Select(option => option.Name).ToList());
        var wrong = new List<string>();
        foreach (var (page, command) in s_texts.SelectMany(text =>
                Call().Matches(text.Text).Select(m => (text.Name, m.Value))))
        {
            var words = command.Split(' ', StringSplitOptions.RemoveEmptyEntries);
            var known = commands.GetValueOrDefault(words[1]);
            var asked = words.Where(word => word.StartsWith("--", StringComparison.Ordinal));
            if (known is null)
                wrong.Add($"{page}: {command}: no such command");
            else if (asked.Except(known.Append("--help")).FirstOrDefault() is { } option)
                wrong.Add($"{page}: {command}: {words[1]} has no {option}");
        }

        Assert.That(wrong, Is.Empty);
    }

    [Test]
    public void gates_and_findings_in_the_documents_exist()
    {
        var known = Catalogue.All.Select(kind => kind.Id).ToHashSet();
        var families = known.Select(id => id.Split('.')[0]).ToHashSet();
        var unknown = s_texts
            .SelectMany(text => GateId().Matches(text.Text).Select(m => (text.Name, Id: m.Groups[1].Value)))
            .Where(name => families.Contains(name.Id.Split('.')[0]) && !known.Contains(name.Id) && !IsFile(name.Id));

        Assert.That(
            unknown.Select(name => $"{name.Name}: {name.Id}"), Is.Empty, "no gate and no finding has this name");
    }

    // Documents and units look like ids.
    private static bool IsFile(string name) => name.Split('.')[1] is "md" or "service";

    [Test]
    public void every_attribute_and_file_is_in_state_md()
    {
        var page = Sources.Text("docs", "dev", "state.md");

        Assert.That(
            Reference.Constants(typeof(AttributeNames))
                .Select(a => a.Value)
                .Where(name => !page.Contains($"`{name}`", StringComparison.Ordinal)),
            Is.Empty);
        Assert.That(
            Reference.Constants(typeof(Paths))
                .Select(f => Path.GetFileName(f.Value))
                .Where(name => name.Length > 0)
                .Where(name => !Regex.IsMatch(page, $"`([^`]*/)?{Regex.Escape(name)}[/`*]")),
            Is.Empty);
    }

    [Test]
    public void links_between_documents_are_valid()
    {
        var wrong = new List<string>();
        foreach (var (page, text) in Sources.Documents().Concat(s_forDevelopers))
        {
            var folder = Path.GetDirectoryName(Sources.Path(page))!;
            foreach (Match link in Link().Matches(text))
            {
                var parts = link.Groups[1].Value.Split('#');
                var file = parts[0].Length == 0 ? Sources.Path(page) : Path.Combine(folder, parts[0]);
                var target = File.Exists(file) ? File.ReadAllText(file) : null;
                if (target is null && !Directory.Exists(Path.Combine(folder, parts[0])))
                    wrong.Add($"{page}: {link.Groups[1].Value}: no such file");
                else if (parts.Length > 1 && !Anchors(target!).Contains(parts[1]))
                    wrong.Add($"{page}: {link.Groups[1].Value}: no such heading");
                else if (LeavesDocs(page, file))
                    wrong.Add($"{page}: {link.Groups[1].Value}: not in docs");
            }
        }

        Assert.That(wrong, Is.Empty);
    }

    // "make install" copies only the files that are directly in docs, so any other link would lead nowhere.
    private static bool LeavesDocs(string page, string file) =>
        Path.GetDirectoryName(page) == "docs" && Path.GetDirectoryName(file) != Path.GetFullPath(Sources.Path("docs"));

    [Test]
    public void source_files_named_in_the_documents_exist()
    {
        string[] folders = [Sources.Path("src"), Sources.Path("tests")];
        var files = folders.SelectMany(folder => Directory.EnumerateFiles(folder, "*.cs", SearchOption.AllDirectories))
            .Select(Path.GetFileName).ToHashSet();
        var named = Sources.Documents().Concat(s_forDevelopers)
            .SelectMany(page => SourceFile().Matches(page.Text).Select(m => (page.Name, File: m.Groups[1].Value)));

        Assert.That(named.Where(name => !files.Contains(name.File)), Is.Empty);
    }

    // As the usual renderers make them of a heading.
    private static HashSet<string> Anchors(string text) =>
        [
            .. Heading()
                .Matches(text)
                .Select(m => NoAnchor().Replace(m.Groups[1].Value.ToLowerInvariant(), "").Trim().Replace(' ', '-')),
        ];

    [GeneratedRegex(@"pcs resource update kpatch ((?:\w+=(?:'[^']*'|[^\s`)]*) ?)+)")]
    private static partial Regex Setting();

    [GeneratedRegex(@"\w+=(?:'[^']*'|\S*)")]
    private static partial Regex Word();

    [GeneratedRegex(@"(?<=[`#] ?|: )pcmk-kpatch [a-z][a-z-]*(?: (?:--[a-z-]+|\[?NODE\]?))*")]
    private static partial Regex Call();

    [GeneratedRegex(@"[`(]([a-z]+\.[a-z]+(?:-[a-z]+)*)[`)]")]
    private static partial Regex GateId();

    [GeneratedRegex(@"\]\(((?!https?:)[^)\s]+)\)")]
    private static partial Regex Link();

    [GeneratedRegex(@"`(?:[^`\s]*/)?([\w.]+\.cs)`")]
    private static partial Regex SourceFile();

    [GeneratedRegex("^#+ (.*)$", RegexOptions.Multiline)]
    private static partial Regex Heading();

    [GeneratedRegex(@"[^\w\- ]")]
    private static partial Regex NoAnchor();
}
