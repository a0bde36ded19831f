using System.Text.RegularExpressions;
using PcmkKpatch.Tests;

namespace PcmkKpatch.ToolTests.Documents;

/// <summary>docs/reference.md and the manual pages, against the program. "make reference" writes two of them.</summary>
public sealed partial class ReferenceTests
{
    [Test]
    public void reference_md_matches_the_program() => Matches(Reference.Page(), Sources.Path("docs", "reference.md"));

    [Test]
    public void the_manual_page_matches_the_program() =>
        Matches(ManualPage.Text(), Sources.Path("rpm/dist/usr/share/man/man8/pcmk-kpatch.8.in"));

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
