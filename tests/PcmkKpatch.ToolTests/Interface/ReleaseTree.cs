using System.Runtime.Loader;
using System.Text.RegularExpressions;

namespace PcmkKpatch.ToolTests.Interface;

/// <summary>The interface of any release, from its source tree after "make build".</summary>
internal sealed partial class ReleaseTree(string folder)
{
    /// <summary>All items, sorted.</summary>
    public List<string> Read()
    {
        var programs = new NativePrograms(Path.Combine(folder, "out"));
        var issues = ReadReference("Gates", "Findings of check", "Issues");
        List<string> items =
        [
            .. programs.Read([.. Items.Read("samples"), .. issues.Select(id => $"value gates={id}=off")]),
            .. ReadAssemblies(),
            .. Items.OfMetrics(programs.Print("metrics")),
            .. ReadMetrics(),
            .. FindFiles("rpm", "*.rules.yml").SelectMany(Items.OfRules),
            .. ReadVariables(),
            .. issues.Select(id => $"issue {id}"),
            .. ReadReference("Phases").Select(word => $"phase {word}"),
            .. ReadReference("Verdicts").Select(word => $"verdict {word}"),
        ];
        return [.. items.Where(item => !item.EndsWith(Items.NoData)).Distinct().Order(StringComparer.Ordinal)];
    }

    // The framework and the packages that this test has too are shared, so that their types are the same.
    private List<string> ReadAssemblies()
    {
        var built = Path.Combine(folder, "src/PcmkKpatch/bin/Release/net10.0/linux-x64");
        var context = new AssemblyLoadContext(folder);
        context.Resolving += (_, name) => context.LoadFromAssemblyPath(Path.Combine(built, $"{name.Name}.dll"));
        var files = Directory.GetFiles(built, "PcmkKpatch.*.dll").Append(Path.Combine(built, "pcmk-kpatch.dll"));
        return new ManagedCode([.. files.Select(context.LoadFromAssemblyPath)]).Read();
    }

    // The first column of the tables under these headings. Each release has generated that page from its code.
    private List<string> ReadReference(params string[] headings) =>
    [
        .. File.ReadAllText(Path.Combine(folder, "docs/reference.md")).Split("\n## ")
            .Where(section => headings.Contains(section.Split('\n')[0]))
            .SelectMany(section => Find(FirstColumn(), section)),
    ];

    // Many metrics are only printed during or after a run. The source has their names, and the manual their labels.
    private IEnumerable<string> ReadMetrics()
    {
        var manual = ReadFiles("docs", "*.md");
        foreach (var name in Find(Gauge(), ReadFiles("src/PcmkKpatch.Core/Metrics", "*.cs")))
        {
            yield return $"metric pcmk_kpatch_{name}";
            var labels = Regex.Match(manual, $@"`{name}\{{([a-z_,]+)\}}`").Groups[1].Value;
            foreach (var label in labels.Split(',', StringSplitOptions.RemoveEmptyEntries))
                yield return $"metric pcmk_kpatch_{name} {label}";
        }
    }

    private IEnumerable<string> ReadVariables()
    {
        var ofNotices = Find(NoticeField(), ReadFiles("src", "Notice.cs") + ReadFiles("src", "Notifier.cs"));
        var ofGates = Find(GateVariable(), ReadFiles("src", "ThisHost.cs"));
        return ofNotices.Select(name => $"variable notify PCMK_KPATCH_{name}")
            .Concat(ofGates.Select(name => $"variable gate_command {name}"));
    }

    private IEnumerable<string> FindFiles(string below, string pattern) =>
        Directory.EnumerateFiles(Path.Combine(folder, below), pattern, SearchOption.AllDirectories);

    private string ReadFiles(string below, string pattern) =>
        string.Concat(FindFiles(below, pattern).Select(File.ReadAllText));

    private static IEnumerable<string> Find(Regex pattern, string text) =>
        pattern.Matches(text).Select(match => match.Groups[1].Value);

    [GeneratedRegex(@"^\| `([a-z.-]+)` \|", RegexOptions.Multiline)]
    private static partial Regex FirstColumn();

    [GeneratedRegex(@"\.Gauge\(\s*""([a-z_]+)""")]
    private static partial Regex Gauge();

    [GeneratedRegex(@"\((?:Name: )?""([A-Z]+)"", ")]
    private static partial Regex NoticeField();

    [GeneratedRegex(@"\[""(PCMK_KPATCH_[A-Z]+)""\]")]
    private static partial Regex GateVariable();
}
