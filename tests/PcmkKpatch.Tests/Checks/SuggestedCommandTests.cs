using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using NUnit.Framework;

namespace PcmkKpatch.Tests.Checks;

/// <summary>Every name in a command that we suggest is quoted.</summary>
public sealed class SuggestedCommandTests
{
    // After these, the name of a program is the subject of a sentence.
    private static readonly string[] s_verbs =
        ["would", "has", "on", "is", "was", "does", "offers", "cannot", "wrote", "says", "loads", "lists"];

    [Test]
    public void a_command_outside_of_the_catalogue_quotes_its_values()
    {
        var unquoted =
            from file in Directory.EnumerateFiles(Sources.Path("src"), "*.cs", SearchOption.AllDirectories)
            where !file.Contains("/obj/", StringComparison.Ordinal)
            from hole in CSharpSyntaxTree.ParseText(File.ReadAllText(file)).GetRoot().DescendantNodes()
                .OfType<InterpolationSyntax>()
            where IsInCommand(hole) && hole.FormatClause is null && !IsSafe(hole.Expression.ToString())
            select $"{Path.GetFileName(file)}: {hole.Parent}";

        Assert.That(unquoted.Distinct(), Is.Empty, "write {name.AsWord()}");
    }

    [Test]
    public void the_catalogue_quotes_a_value_in_a_command_and_nowhere_else()
    {
        var kind = new IssueKind("a.b", "{node} holds {all}", "look at {node}, then run: pcs node standby {all}")
        {
            Command = "pcmk-kpatch hold {node}",
        };

        var issue = kind.With("db {all}", (string[])["it's", "b"]);

        Assert.That(issue.Why, Is.EqualTo("db {all} holds it's, b"));
        Assert.That(issue.Remedy, Is.EqualTo(@"look at db {all}, then run: pcs node standby 'it'\''s' b"));
        Assert.That(issue.Command, Is.EqualTo("pcmk-kpatch hold 'db {all}'"));
    }

    [Test]
    public void each_command_of_the_catalogue_is_recognised() => Assert.That(
        Catalogue.All.Select(kind => kind.Command).OfType<string>()
            .Where(command => command[0] != '{' && !ShellText.EndsInCommand(command.Split('{')[0])),
        Is.Empty);

    private static bool IsInCommand(InterpolationSyntax hole)
    {
        var text = (InterpolatedStringExpressionSyntax)hole.Parent!;
        var before = string.Concat(text.Contents.TakeWhile(part => part != hole)
            .Select(part => part is InterpolatedStringTextSyntax plain ? plain.TextToken.ValueText : "x"));
        var words = before.Split(' ');
        var isProse = words.Zip(words.Skip(1))
            .Any(two => ShellText.IsProgram(two.First) && s_verbs.Contains(two.Second));
        return ShellText.EndsInCommand(before) && !isProse && !text.ToString().Contains('\n');
    }

    // A constant is ours.
    private static bool IsSafe(string value) => value.Contains(".AsWord", StringComparison.Ordinal)
        || (char.IsUpper(value[0]) && !value.StartsWith("View", StringComparison.Ordinal) && !value.Contains('('));
}
