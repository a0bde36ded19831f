using PcmkKpatch.Tests;

namespace PcmkKpatch.ToolTests.Documents;

/// <summary>An administrator must be able to read the whole manual in an evening.</summary>
public sealed class SizeTests
{
    [Test]
    public void the_manual_has_at_most_15000_words() => Assert.That(
        Sources.Documents().Sum(page => page.Text.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries).Length),
        Is.LessThanOrEqualTo(15_000));

    [TestCase("README.md")]
    [TestCase("docs/getting-started.md")]
    [TestCase("docs/update.md")]
    public void the_first_pages_need_no_words_of_the_design(string page) =>
        Assert.That(Sources.Text(page), Does.Not.Match(@"(?i)\b(token|probation|phase|verdict)"));
}
