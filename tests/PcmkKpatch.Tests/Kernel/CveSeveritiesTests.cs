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

    private static CveSeverities Parse(string lines)
    {
        var table = CveSeverities.Parse($"cve-severities 1\n{lines}\n", out var error);
        Assert.That(error, Is.Null);
        return table!;
    }
}
