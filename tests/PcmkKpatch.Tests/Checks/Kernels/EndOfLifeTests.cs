using NUnit.Framework;

namespace PcmkKpatch.Tests.Checks;

public sealed class EndOfLifeTests
{
    private const string Table =
        """
        end-of-life 1
        # from the vendor's page
        kernel 5.14.0-1 2027-05-31
        patch kpatch-1-1 2027-03-15  # the first
        """;

    private static readonly ClusterView s_view = Views.Cluster with
    {
        Nodes =
        [
            Views.Node("a").Publishing(("kpatch-kernel", "5.14.0-1"), ("kpatch-patch", "kpatch_0_9 kpatch_1_1")),
            Views.Node("b").Publishing(("kpatch-kernel", "5.14.0-2"), ("kpatch-patch", "none")),
            Views.Node("c"),
        ],
    };

    [TestCase("2027-02-12", new string[0])]
    [TestCase("2027-02-13", new[] { "note patch.end-of-life" })]
    [TestCase("2027-03-15", new[] { "note patch.end-of-life" })]
    [TestCase("2027-03-16", new[] { "warning patch.end-of-life" })]
    [TestCase("2027-05-31", new[] { "note kernel.end-of-life", "warning patch.end-of-life" })]
    [TestCase("2027-06-01", new[] { "warning kernel.end-of-life", "warning patch.end-of-life" })]
    public void software_past_its_end_of_life_is_reported_for_every_node(string today, string[] expected)
    {
        var findings = Check(Table, today);

        findings.Expect(expected);
        Assert.That(findings.Select(f => f.Node), Is.All.EqualTo("a"));
    }

    [Test]
    public void without_a_table_there_are_no_issues() =>
        Assert.That(EndOfLife.Check(Fact.Known(EndOfLife.Empty), s_view, DateOnly.MaxValue), Is.Empty);

    [Test]
    public void an_unreadable_table_is_unknown() =>
        EndOfLife.Check(Fact.Unknown<EndOfLife>("line 1: oops"), s_view, DateOnly.MaxValue)
            .Expect("warning end-of-life.unknown");

    [TestCase("", "it is empty")]
    [TestCase("# nothing\n", "it is empty")]
    [TestCase("end-of-life 2\n", "line 1: ")]
    [TestCase("kernal 5.14.0-1 2027-05-31\n", "line 1: ")]
    [TestCase("end-of-life 1\nkernel 5.14.0-1\n", "line 2: ")]
    [TestCase("end-of-life 1\nmodule x 2027-05-31\n", "line 2: ")]
    [TestCase("end-of-life 1\n\nkernel 5.14.0-1 01/02/2027\n", "line 3: \"01/02/2027\"")]
    [TestCase("end-of-life 1\nkernel 5.14.0-1 2027-02-30\n", "line 2: \"2027-02-30\"")]
    [TestCase("end-of-life 1\npatch a-b 2027-02-03\npatch a_b 2027-02-04\n", "line 3: \"a_b\"")]
    [TestCase("patch,the first one,2027-05-31", "line 1: \"the first one\" is no patch")]
    [TestCase("kernel,2020-04-30,2027-05-31", "line 1: \"2020-04-30\" is no kernel")]
    [TestCase("kernel newest 2027-05-31", "line 1: \"newest\" is no kernel")]
    [TestCase("kernel,5.14.0-1,2020-04-30,2099-05-31", "line 1: the end can be 2020-04-30 or 2099-05-31")]
    [TestCase("kernel 5.14.0-1 30 Apr 2020 until 31 May 2099", "line 1: the end can be 2020-04-30 or 2099-05-31")]
    [TestCase("Kind,Name,Released,End\nkernel,5.14.0-1,2020-04-30", "line 2: ")]
    [TestCase("Kind Name Released End\nkernel 5.14.0-1 2020-04-30", "line 2: it has 3 values, but there are 4")]
    [TestCase("Kind,Name,End of support,End of EUS", "line 1: the column \"end\" can be")]
    public void a_malformed_table_is_rejected_completely(string text, string why)
    {
        Assert.That(EndOfLife.Parse(text, out var error), Is.Null);
        Assert.That(error, Does.StartWith(why));
    }

    [TestCase("kernel 5.14.0-427.13.1.el9_4.x86_64 2027-05-31", true)]
    [TestCase("kernel 5.14.0-427.13.1.el9_4 2027-05-31", true)]
    [TestCase("kernel 5.14.0-427.13.1.el9_4 2027-05-31T00:00:00Z", true)]
    [TestCase("kernel,5.14.0-427.13.1.el9_4,2027-05-31T23:59:59.000-05:00", true)]
    [TestCase("kernel,5.14.0-427.13.1.el9_4,2027-05-31 00:00:00 UTC", true)]
    [TestCase("kernel,5.14.0-427.13.1.el9_4,5/31/2027 12:00:00 AM", true)]
    [TestCase("kernel 5.14.0-427.13.1 2027-05-31\nkernel 5.14.0-427.13.1 2027-05-31", true)]
    [TestCase("kernel 5.14.0-427.13.1 2020-01-01\nkernel 5.14.0-427.13.1.el9_4 2027-05-31", true)]
    [TestCase("Kind;Name;Last day\r\n\"Kernel\";\"kernel-core-5.14.0-427.13.1.el9_4\";2027-05-31\r\n", true)]
    [TestCase("kernel 5.14.0-427.13.1.el9_4 May 31, 2027", true)]
    [TestCase("kernel,5.14.0-427.13.1.el9_4,2027-05-31,asked the vendor", true)]
    [TestCase("kernel,5.14.0-427.13.1.el9_4,31 May 2027,old one", true)]
    [TestCase("kernel /boot/vmlinuz-5.14.0-427.13.1.EL9_4.X86_64 31 May 2027 old one", true)]
    [TestCase("Kind,Name,Released,End\nkernel,5.14.0-427.13.1.el9_4,2020-04-30,2027-05-31", true)]
    [TestCase("End date;Release date;Type;Name\n\"May 31, 2027\";2020-04-30;kernel;5.14.0-427.13.1", true)]
    [TestCase("Type,Kernel,Date\nkernel,5.14.0-427.13.1,2027-05-31", true)]
    [TestCase("Kind Name End\nkernel 5.14.0-427.13.1 31 May 2027", true)]
    [TestCase("kernel 5.14.0-427.13 2027-05-31", false)]
    [TestCase("kernel 5.14.0-427.13.1.el9_4.ppc64le 2027-05-31", false)]
    public void a_kernel_is_found_if_its_name_is_clear_and_reported_if_not(string table, bool isFound)
    {
        const string Release = "5.14.0-427.13.1.el9_4.x86_64";
        var ends = EndOfLife.Parse(table, out var error);
        Assert.That(error, Is.Null);
        var view = Views.Cluster with { Nodes = [Views.Node("a").Publishing(("kpatch-kernel", Release))] };

        Assert.That(ends!.OfKernel(Release), Is.EqualTo(isFound ? new DateOnly(2027, 5, 31) : null));
        EndOfLife.Check(Fact.Known(ends), view, new(2026, 1, 1)).Expect(isFound ? null : "warning end-of-life.unused");
    }

    [TestCase("kpatch-5_14_0-362_8_1-1-3.ko")]
    [TestCase("kpatch-patch-5_14_0-362_8_1-1-3.el9_3.x86_64")]
    public void a_patch_is_found_by_its_file_or_package(string name) => Assert.That(
        EndOfLife.Parse($"patch {name} 2027-05-31", out _)!.OfPatch("kpatch_5_14_0_362_8_1_1_3"), Is.Not.Null);

    [Test]
    public void a_line_for_a_former_kernel_is_only_a_note() =>
        Check($"{Table}\nkernel 4.18.0-1 2020-01-31", "2026-01-01").Expect("note end-of-life.unused");

    private static List<Issue> Check(string table, string today)
    {
        var read = EndOfLife.Parse(table, out var error);
        Assert.That(error, Is.Null);
        return [.. EndOfLife.Check(Fact.Known(read!), s_view, DateOnly.Parse(today, null))];
    }
}
