using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;
using NetArchTest.Rules;
using NUnit.Framework;

namespace PcmkKpatch.Tests;

/// <summary>The rules of CONTRIBUTING.md that a machine can check.</summary>
public sealed class StructureTests
{
    private const int LongestLine = 120;
    private const int LongestMethod = 50;
    private const int LongestProse = 100;

    // Each folder of the core may only use those before it. So every folder can be understood without the later ones.
    private static readonly string[] s_folders =
    [
        "Cluster", "Protocol", "Kernel", "Schedule", "Configuration", "Runs", "History", "Notices", "Ports", "Checks",
        "Approved", "Updates", "Steps", "Changes", "Rollout", "Service", "Metrics", "LiveStatus",
    ];

    // Each lists something of all folders: their ports, their checks, and the work that they make due.
    private static readonly string[] s_lists = ["NodePorts", "Preflight", "DueWork"];

    // It knows the earlier releases, and may use every folder. Only these types of the core ask it, in one line each.
    private const string Stored = "Stored";
    private static readonly string[] s_hooks =
    [
        "Metadata", "NodeFindings", "NodeReports", "NodeState", "ParameterChecks", "ParameterReader", "Preflight",
        "ReturnSteps", "Token", "WorkerPublishing",
    ];

    // The folder of each change, its record, and its owners.
    private static readonly Dictionary<string, string[]> s_changes = new()
    {
        ["Hook"] = [nameof(RunHook), "HookWorkSteps"],
        ["Packages"] = [nameof(InstallPackages), "PackageSteps"],
        ["Reboot"] = [nameof(BootKernel), "RebootSteps"],
        ["Patch"] = [nameof(LoadPatch), "PatchSteps", "PersistSteps"],
    };

    private static readonly IReadOnlyList<SyntaxTree> s_code =
    [
        .. new[] { "src", "tests", "bench" }
            .SelectMany(folder => Directory.EnumerateFiles(Sources.Path(folder), "*.cs", SearchOption.AllDirectories))
            .Where(file => !file.Split('/').Intersect(["obj", "bin"]).Any())
            .Select(file => CSharpSyntaxTree.ParseText(
                File.ReadAllText(file), path: Path.GetRelativePath(Sources.Path(), file))),
    ];

    [Test]
    public void a_folder_only_uses_those_before_it()
    {
        var violations = new List<string>();
        for (var i = 0; i < s_folders.Length; i++)
        {
            var result = Types.InAssembly(typeof(Catalogue).Assembly)
                .That().ResideInNamespace($"PcmkKpatch.Core.{s_folders[i]}")
                .ShouldNot().HaveDependencyOnAny([.. s_folders[(i + 1)..].Select(later => $"PcmkKpatch.Core.{later}")])
                .GetResult();
            violations.AddRange((result.FailingTypeNames ?? []).Where(name => !s_lists.Contains(name.Split('.')[^1])));
        }

        Assert.That(violations, Is.Empty);
    }

    [Test]
    public void every_folder_of_the_core_is_checked()
    {
        var folders = typeof(Catalogue).Assembly.GetTypes()
            .Select(type => type.Namespace ?? "")
            .Where(name => name.StartsWith("PcmkKpatch.Core.", StringComparison.Ordinal))
            .Select(name => name.Split('.')[2]);

        Assert.That(folders.Distinct(), Is.EquivalentTo(s_folders.Append(Stored)));
    }

    [Test]
    public void only_the_hooks_use_the_folder_for_earlier_releases()
    {
        const string Folder = $"PcmkKpatch.Core.{Stored}";
        var users = Types.InAssembly(typeof(Catalogue).Assembly)
            .That().DoNotResideInNamespace(Folder).And().HaveDependencyOn(Folder).GetTypes();

        Assert.That(users.Select(type => (type.DeclaringType ?? type).Name).Distinct(), Is.EquivalentTo(s_hooks));
    }

    // Not "health", "unload" and "yes": Pacemaker, kpatch and other parameters have these words too.
    [Test]
    public void only_the_folder_for_earlier_releases_knows_their_names()
    {
        string[] inAnyText =
        [
            "fence_quiet", "max_failures", "max_skew", "quarantine_scope", "write_probe", "drain=health",
            "rollback=unload", "persist=yes", "order=fewest", "kernel.kprobes",
        ];
        bool IsFormer(string text) => text == "fewest" || inAnyText.Any(text.Contains);
        var knowing = s_code
            .Where(tree => tree.FilePath.StartsWith("src/") && !tree.FilePath.Contains($"/{Stored}/"))
            .SelectMany(tree => tree.GetRoot().DescendantTokens())
            .Where(token => !token.IsKind(SyntaxKind.IdentifierToken) && IsFormer(token.ValueText));

        Assert.That(knowing.Select(token => Where(token.Parent!)), Is.Empty);
    }

    // ProgramOutputs only finds the references that it has made itself, and the trial's messages are a format.
    [TestCase("src/", "ProgramOutputs.cs", "TrialMessages.cs")]
    [TestCase("tests/PcmkKpatch.Tests/Simulation/")]
    public void no_code_searches_a_sentence(string top, params string[] exempt)
    {
        string[] searches = ["Contains", "StartsWith", "EndsWith", "IndexOf", "LastIndexOf", "Split", "Replace"];
        string[] sentences = ["why", "reason", "message", "remedy", "summary", "whattodo", "detail", "hint"];
        bool IsSentence(SyntaxNode? value) => value?.GetLastToken().ValueText is { } name
            && sentences.Any(word => name.StartsWith(word, StringComparison.OrdinalIgnoreCase)
                && !name.Equals($"{word}s", StringComparison.OrdinalIgnoreCase));
        static SyntaxNode? FindValue(SimpleNameSyntax method) => method.Parent switch
        {
            MemberAccessExpressionSyntax { Expression: PostfixUnaryExpressionSyntax known } => known.Operand,
            MemberAccessExpressionSyntax access => access.Expression,
            _ => method.FirstAncestorOrSelf<ConditionalAccessExpressionSyntax>()?.Expression,
        };
        var searching = s_code
            .Where(tree => tree.FilePath.StartsWith(top) && !tree.FilePath.Contains($"/{Stored}/"))
            .Where(tree => !exempt.Contains(Path.GetFileName(tree.FilePath)))
            .SelectMany(tree => tree.GetRoot().DescendantNodes().OfType<SimpleNameSyntax>())
            .Where(method => searches.Contains(method.Identifier.Text) && IsSentence(FindValue(method)));

        Assert.That(searching.Select(Where), Is.Empty);
    }

    // Departure only estimates a time. And a node that is lost has no report any more.
    [Test]
    public void a_run_decides_nothing_by_the_history() => Assert.That(
        s_code.Where(tree => tree.FilePath.Split('/') is ["src", _, "Steps" or "Changes" or "Rollout", ..]
                or [.., "TrialPlanner.cs"])
            .Where(tree => tree.GetRoot().DescendantTokens()
                .Any(token => token.Text is nameof(NodeHistory) or nameof(ITrials.ReadHistories)))
            .Select(tree => Path.GetFileName(tree.FilePath)),
        Is.EquivalentTo((string[])["Departure.cs", "LostNodes.cs"]));

    [Test]
    public void what_any_work_needs_names_no_change()
    {
        var names = s_changes.Values.SelectMany(own => own);
        var naming = FindUses(names, "Steps").Concat(FindUses(names, "Checks")).Concat(FindUses(names, "Rollout"));

        Assert.That(naming.Where(place => !s_lists.Append("PhaseTable").Any(place.Contains)), Is.Empty);
    }

    [Test]
    public void no_change_names_another() => Assert.That(
        s_changes.SelectMany(change => FindUses(
            s_changes.Values.SelectMany(own => own).Except(change.Value), $"Changes/{change.Key}")),
        Is.Empty);

    [Test]
    public void each_change_has_its_folder()
    {
        var changes = typeof(Change).Assembly.GetTypes()
            .Where(type => type.IsSealed && type.IsSubclassOf(typeof(Change)));
        var folders = Directory.GetDirectories(Sources.Path("src", "PcmkKpatch.Core", "Changes"));

        Assert.That(changes.Select(type => type.Name), Is.EquivalentTo(s_changes.Values.Select(own => own[0])));
        Assert.That(folders.Select(Path.GetFileName), Is.EquivalentTo(s_changes.Keys));
    }

    [Test]
    public void the_run_is_one_class() => Assert.That(
        Nodes<ClassDeclarationSyntax>().Where(type => type.Identifier.Text == "NodeRun").Select(Where).ToList(),
        Has.Count.EqualTo(1));

    [TestCase("src/", 25)]
    [TestCase("tests/", 35)]
    public void no_folder_is_a_long_flat_list(string top, int mostFiles) => Assert.That(
        s_code.Select(tree => Path.GetDirectoryName(tree.FilePath)!).Where(folder => folder.StartsWith(top))
            .CountBy(folder => folder).Where(folder => folder.Value > mostFiles),
        Is.Empty);

    [Test]
    public void each_phase_has_its_row_in_the_table() =>
        Assert.That(PhaseTable.Phases, Is.EqualTo(Enum.GetValues<Phase>()));

    // The text of a file or an answer is not broken.
    [Test]
    public void lines_are_short() => Assert.That(
        s_code.SelectMany(tree => tree.GetText().Lines
            .Where(line => line.Span.Length > LongestLine && !BeginsWithText(tree, line.Start))
            .Select(line => $"{tree.FilePath}:{line.LineNumber + 1}")),
        Is.Empty);

    [Test]
    public void methods_are_short() => Assert.That(
        Nodes<BaseMethodDeclarationSyntax>().Where(method => LinesOf(method) > LongestMethod).Select(Where), Is.Empty);

    [Test]
    public void no_conditional_expression_is_nested_in_another() => Assert.That(
        Nodes<ConditionalExpressionSyntax>()
            .Where(inner => WithoutParentheses(inner.Parent) is ConditionalExpressionSyntax)
            .Select(Where),
        Is.Empty);

    [TestCase("README.md")]
    [TestCase("CONTRIBUTING.md")]
    [TestCase("docs/design.md")]
    public void prose_fits_into_a_narrow_window(string page) => Assert.That(
        File.ReadLines(Sources.Path(page)).Where(line => line.Length > LongestProse && line[0] is not ('|' or ' ')),
        Is.Empty);

    private static IEnumerable<string> FindUses(IEnumerable<string> names, string folder) =>
        s_code.Where(tree => tree.FilePath.StartsWith($"src/PcmkKpatch.Core/{folder}"))
            .SelectMany(tree => tree.GetRoot().DescendantNodes().OfType<IdentifierNameSyntax>())
            .Where(name => names.Contains(name.Identifier.Text) && !IsCalled(name)).Select(Where);

    // A port may have a method with the name of a change.
    private static bool IsCalled(SyntaxNode name) =>
        name.Parent is MemberAccessExpressionSyntax { Parent: InvocationExpressionSyntax } call && call.Name == name;

    private static IEnumerable<T> Nodes<T>()
        where T : SyntaxNode => s_code.SelectMany(tree => tree.GetRoot().DescendantNodes().OfType<T>());

    private static bool BeginsWithText(SyntaxTree tree, int position)
    {
        var parent = tree.GetRoot().FindToken(position).Parent;
        return parent is LiteralExpressionSyntax
            || parent?.FirstAncestorOrSelf<InterpolatedStringExpressionSyntax>() is not null;
    }

    // Without the attributes: a test may have many cases.
    private static int LinesOf(BaseMethodDeclarationSyntax method)
    {
        var lines = method.SyntaxTree.GetLineSpan(TextSpan.FromBounds(method.ParameterList.SpanStart, method.Span.End));
        return lines.EndLinePosition.Line - lines.StartLinePosition.Line + 1;
    }

    private static SyntaxNode? WithoutParentheses(SyntaxNode? node) =>
        node is ParenthesizedExpressionSyntax ? WithoutParentheses(node.Parent) : node;

    private static string Where(SyntaxNode node) =>
        $"{node.SyntaxTree.FilePath}:{node.SyntaxTree.GetLineSpan(node.Span).StartLinePosition.Line + 1}";
}
