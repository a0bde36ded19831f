using System.Text.RegularExpressions;
using PcmkKpatch.Tests;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Documents;

/// <summary>docs/reference.md and the manual pages, against the program. "make reference" writes them.</summary>
public sealed partial class ReferenceTests
{
    [Test]
    public void reference_md_matches_the_program() => Matches(Reference.Page(), Sources.Path("docs", "reference.md"));

    [Test]
    public void the_manual_page_matches_the_program() =>
        Matches(ManualPage.Text(), Sources.Path("rpm/dist/usr/share/man/man8/pcmk-kpatch.8.in"));

    [Test]
    public void the_manual_page_of_the_issues_matches_the_program() =>
        Matches(ManualPage.OfIssues(), Sources.Path("rpm/dist/usr/share/man/man7/pcmk-kpatch-issues.7.in"));

    [Test]
    public void each_explanation_is_about_an_issue_or_a_command() => Assert.That(
        Explanations.Names.Except(Catalogue.All.Select(kind => kind.Id))
            .Except(ProgramHelp.Root.Subcommands.Select(command => command.Name)),
        Is.Empty);

    [Test]
    public void the_manual_page_of_the_agent_has_its_exit_codes() =>
        Assert.That(
            ExitCodeRow().Matches(Sources.Text("rpm", "metadata-to-man"))
                .Select(row => (row.Groups[1].Value, row.Groups[2].Value + ".")),
            Is.EqualTo(Enum.GetValues<ExitCode>().Select(code => ($"{(int)code}", Reference.SummaryOf(code)))));

    private static void Matches(string page, string file)
    {
        if (Sources.Refresh)
            File.WriteAllText(file, page);

        Assert.That(page, Is.EqualTo(File.ReadAllText(file)), "to update the page: make reference");
    }

    [GeneratedRegex("""^    \("(\d+)", "([^"]+)"\),$""", RegexOptions.Multiline)]
    private static partial Regex ExitCodeRow();
}
