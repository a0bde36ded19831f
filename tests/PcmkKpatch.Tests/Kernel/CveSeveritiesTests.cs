using NUnit.Framework;

namespace PcmkKpatch.Tests.Kernel;

public sealed class CveSeveritiesTests
{
    [Test]
    public void a_cve_has_its_own_severity_or_that_of_the_others()
    {
        Assert.That(Parse("CVE-2025-21756 important").Find("CVE-2025-1234"), Is.Null);
        var table = Parse("CVE-2025-21756 Important  # vsock\nothers moderate");
        Assert.That(table.Find("CVE-2025-21756"), Is.EqualTo(CveSeverity.Important));
        Assert.That(table.Find("CVE-2025-1234"), Is.EqualTo(CveSeverity.Moderate));
    }

    [TestCase("cve-2025-21756 IMPORTANT")]
    [TestCase("Severity,CVE,Remark\nImportant,CVE-2025-21756,vsock: use after free")]
    [TestCase("CVE-2025-21756, important\r\nCVE-2025-21756: Important\r\n")]
    [TestCase("\ufeffOur list for 2026\r\rCVE;Severity\r\"CVE-2025-21756\";\"important\";;\r;;;\r")]
    [TestCase("cve-severities 1\nCVE\tSeverity\nCVE\u20112025\u201121756\u00a0important")]
    [TestCase("CVE-2025-21756,important,\"low risk behind the firewall\"")]
    [TestCase("CVE-2025-1234,low,\"two\nlines, critical\"\nCVE-2025-21756,important")]
    [TestCase("CVE-2025-1234,low,a 5\" disk\nCVE-2025-21756,important")]
    [TestCase("CVE,Score,Severity\nCVE-2025-21756,7.8,Important")]
    [TestCase("CVE Score Severity\nCVE-2025-21756 7.8 Important")]
    [TestCase("\n\nExported 2026-01-05,,\n,,\nNo.,CVE ID,Ticket,CVE severity\n1,CVE-2025-21756,#12,Important")]
    [TestCase("sep=;\n# it's, \"ours\n\"CVE-2025-21756\";important # was low; critical\n  # end")]
    [TestCase("| CVE | Severity |\n|---|---|\n| CVE-2025-21756 | important |")]
    [TestCase("CVE-2025-1234\t\tlow\n\tCVE-2025-21756 \t important")]
    [TestCase("CVE-2025-1234,low\nCVE-2025-21756 important because of a, b")]
    [TestCase("others important if a CVE has no severity")]
    [TestCase("Our list for 2026\nCVE-2025-21756 important the CVE severity")]
    public void an_ordinary_spelling_means_the_same(string text)
    {
        var table = CveSeverities.Parse(text, out var error);

        Assert.That(error, Is.Null);
        Assert.That(table!.Find("CVE-2025-21756"), Is.EqualTo(CveSeverity.Important));
    }

    [Test]
    public void a_list_of_all_cves_is_read() => Assert.That(
        Parse(string.Join('\n', Enumerable.Range(10_000, 100_000).Select(i => $"CVE-2025-{i} low")))
            .Find("CVE-2025-109999"),
        Is.EqualTo(CveSeverity.Low));

    [TestCase("CVE-2025-21756")]
    [TestCase("CVE-2025-21756 high")]
    [TestCase("CVE-2025-21756 2")]
    [TestCase("CVE-2025-21756 low\nof another table")]
    [TestCase("21756 important")]
    [TestCase("CVE 2025 21756 important")]
    [TestCase("CVE-2025-21756 low CVE-2025-1234 critical")]
    [TestCase("others low\nothers moderate")]
    public void a_malformed_table_is_rejected_completely(string lines)
    {
        Assert.That(CveSeverities.Parse($"cve-severities 1\n{lines}\n", out var error), Is.Null);
        Assert.That(error, Does.StartWith($"line {lines.Split('\n').Length + 1}: "));
    }

    [TestCase("2030-1111 high\nCVE-2025-21756 low", "line 1: \"2030-1111 high\"")]
    [TestCase("CVE20301111,high\nCVE-2025-21756,low", "line 1: ")]
    [TestCase("other low\nCVE-2025-21756 low", "line 1: ")]
    [TestCase("CVE-2025-21756,low,critical", "line 1: it can mean \"low\" or \"critical\"")]
    [TestCase("CVE,Our severity,Their severity", "line 1: the column \"severity\" can be \"Our severity\" or \"Their")]
    [TestCase("# a\nCVE-2025-1234,low,\"b\r\nc\"\r\n\n#\nCVE-2025-21756,high", "line 6: ")]
    [TestCase("CVE-2025-1234,low\nCVE-2025-1235,low,\"open\nCVE-2025-21756,critical\n", "line 2: a quote is not")]
    [TestCase("CVE-2025-1234,low,\"open\nCVE-2025-21756,critical,\"shut\"\n", "line 1: a quote is not closed")]
    public void nothing_is_skipped_or_guessed(string text, string why)
    {
        Assert.That(CveSeverities.Parse(text, out var error), Is.Null);
        Assert.That(error, Does.StartWith(why));
    }

    [TestCase(" ", 9_000)]
    [TestCase(",", 9_000)]
    [TestCase(",", 1_000_000)]
    public void a_row_beyond_the_limit_is_refused(string separator, int length)
    {
        var text = $"others low\nothers low {new string('x', length)}".Replace(" ", separator);

        _ = CveSeverities.Parse(text, out var error);

        Assert.That(error, Does.StartWith("line 2: the row is longer than 8000 characters"));
    }

    [TestCase("\n", 500_001, "it has more than the limit of 500000 lines")]
    [TestCase("a caption\n", 1_001, "line 1001: ")]
    public void too_many_lines_are_refused(string line, int count, string why)
    {
        _ = CveSeverities.Parse(string.Concat(Enumerable.Repeat(line, count)) + "others low", out var error);

        Assert.That(error, Does.StartWith(why));
    }

    private static CveSeverities Parse(string lines)
    {
        var table = CveSeverities.Parse($"cve-severities 1\n{lines}\n", out var error);
        Assert.That(error, Is.Null);
        return table!;
    }
}
