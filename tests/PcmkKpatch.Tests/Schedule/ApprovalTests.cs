using NUnit.Framework;

namespace PcmkKpatch.Tests.Schedule;

public sealed class ApprovalTests
{
    private const string Kernel = "5.14.0-427.13.1.el9_4.x86_64";

    private const string Sample = $"""
        pcmk-kpatch-approved 1
        cluster test sap
        since 2027-01-31T22:15:00Z
        kernel {Kernel}
        patch kpatch_2 00112233445566778899aabbccddeeff kpatch-patch-1-2.el9_4.x86_64
        rejected kpatch_1 ffeeddccbbaa99887766554433221100
        package app 1:2~rc1-1 noarch
        package kernel-core 5.14.0-427.13.1.el9_4 x86_64
        package lib 2-1 x86_64
        end

        """;

    private static readonly Approval s_sample = ApprovalReader.Read(Sample).OrNull()!;

    [Test]
    public void it_prints_what_it_has_read() => Assert.That(s_sample.Text, Is.EqualTo(Sample));

    [Test]
    public void it_names_its_packages() => Assert.That(s_sample.ListNames(), Is.EqualTo(["app", "kernel-core", "lib"]));

    [TestCase("\n", "\r\n")]
    [TestCase("\n", "\r")]
    [TestCase("\n", "  # why\n\n")]
    [TestCase(" ", "\t\u00a0")]
    [TestCase("pcmk-kpatch-approved", "\ufeff# ticket 4711\nPCMK-KPATCH-APPROVED")]
    [TestCase("aabbccddeeff", "AABBCCDDEEFF")]
    [TestCase("package lib 2-1", "package lib 0:2-1")]
    [TestCase("cluster", "package lib 2-1 x86_64\ncluster")]
    [TestCase("end\n", "end")]
    [TestCase(" ", ";")]
    [TestCase("2027-01-31T22:15:00Z", "2027-01-31 22:15:00 UTC")]
    [TestCase("2027-01-31T22:15:00Z", "2027-01-31T23:15:00+01:00")]
    [TestCase("2027-01-31T22:15:00Z", "Sun Jan 31 22:15:00 UTC 2027")]
    [TestCase($"kernel {Kernel}", "kernel 5.14.0-427.13.1.el9_4")]
    [TestCase($"kernel {Kernel}", "kernel kernel-core-5.14.0-427.13.1")]
    public void other_spellings_are_the_same_file(string old, string now) => Assert.That(
        ApprovalReader.Read(Sample.Replace(old, now), Kernel).OrNull()?.Digest, Is.EqualTo(s_sample.Digest));

    [TestCase("5.14.0-503.11.1.el9_5", Kernel, "5.14.0-503.11.1.el9_5.x86_64")]
    [TestCase("5.14.0-503.11.1.EL9_5.X86_64", Kernel, "5.14.0-503.11.1.el9_5.x86_64")]
    [TestCase("5.14.0-503.11.1.el9_5", $"{Kernel}+rt", "5.14.0-503.11.1.el9_5.x86_64+rt")]
    [TestCase("6.1.0-51-amd64", "6.1.0-50-amd64", "6.1.0-51-amd64")]
    [TestCase("5.14.0-503.11.1", Kernel, null)]
    [TestCase("5.14.0-503.11.1.el9_5.ppc64le", Kernel, null)]
    [TestCase("6.1.0-51-amd64", Kernel, null)]
    public void another_kernel_is_completed_or_reported(string written, string running, string? kernel)
    {
        var read = ApprovalReader.Read(Sample.Replace($"kernel {Kernel}", $"kernel {written}"), running);

        Assert.That(read.OrNull()?.Kernel, Is.EqualTo(kernel));
        Assert.That(read.Unknown, kernel is null ? Does.StartWith($"line 4: {written} can never match") : Is.Null);
    }

    [Test]
    public void a_line_beyond_the_limit_is_refused() => Assert.That(
        ApprovalReader.Read(Sample.Replace("test sap", string.Concat(Enumerable.Repeat("a ", 7_000_000)))).Unknown,
        Does.StartWith("line 2: the row is longer"));

    [Test]
    public void a_file_that_is_cut_off_anywhere_is_refused_with_a_line() => Assert.That(
        Enumerable.Range(0, Sample.Length - 1).Select(length => ApprovalReader.Read(Sample[..length]).Unknown),
        Is.All.Match("^line [0-9]+: "));

    [TestCase("approved 1", "approved 2", "line 1: this version only knows")]
    [TestCase("2027-01-31T22:15:00Z", "yesterday", "line 3: write a time")]
    [TestCase("2027-01-31T22:15:00Z", "2027-01-31 22:15", "line 3: write a time")]
    [TestCase("2027-01-31T22:15:00Z", "3 days ago", "line 3: write a time")]
    [TestCase("2027-01-31T22:15:00Z", "01/02/2027", "line 3: write a time")]
    [TestCase("2027-01-31T22:15:00Z", "9999-12-31", "line 3: write a time")]
    [TestCase($"kernel {Kernel}", "kernel $(reboot)", "line 4: write: kernel")]
    [TestCase($"kernel {Kernel}\n", "", "line 9: no line before the end begins with \"kernel\"")]
    [TestCase("00112233445566778899aabbccddeeff", "0011", "line 5: write: patch")]
    [TestCase("ffeeddccbbaa99887766554433221100", "", "line 6: write: rejected")]
    [TestCase("ffeeddccbbaa99887766554433221100", "00112233445566778899aabbccddeeff", "line 6: kpatch_2 is both")]
    [TestCase("package lib", "package --nogpgcheck", "line 9: write: package")]
    [TestCase("end\n", "package lib 3-1 x86_64\nend", "line 10: it contradicts the line: package lib 2-1")]
    [TestCase("end\n", "<<<<<<< HEAD\nend", "line 10: a line must begin with")]
    [TestCase("end\n", "end\npackage more 1-1 noarch", "line 11: nothing may follow")]
    public void a_wrong_line_is_named(string old, string now, string problem) =>
        Assert.That(ApprovalReader.Read(Sample.Replace(old, now)).Unknown, Does.StartWith(problem));

    [Test]
    public void it_needs_neither_a_patch_nor_packages()
    {
        var text = $"{Approval.Head}\nsince 2027-01-31\nkernel {Kernel}\npatch None\nend";

        var read = ApprovalReader.Read(text).OrNull()!;

        Assert.That((read.Patch, read.Packages.Count, read.Since.Day), Is.EqualTo(((ApprovedPatch?)null, 0, 31)));
    }

    [Test]
    public void only_what_is_older_is_behind_and_what_is_newer_or_missing_was_not_tested()
    {
        InstalledPackage[] installed =
        [
            new("app", "1:2-1", "noarch"), new("lib", "1-9", "x86_64"), new("lib", "1-9", "i686"),
            new("kernel-core", "5.14.0-70.13.1.el9_0", "x86_64"), new("gpg-pubkey", "1-1", "(none)"),
            new("kernel-core", "5.14.0-427.13.1.el9_4", "x86_64"), new("kpatch-patch-5", "1-1", "x86_64"),
        ];

        Assert.That(s_sample.FindBehind(installed), Is.EqualTo([new InstalledPackage("lib", "2-1", "x86_64")]));
        Assert.That(s_sample.FindUntested(installed), Is.EqualTo(["app", "lib"]));
    }

    [Test]
    public void of_several_kernels_only_the_running_one_was_tested()
    {
        string[] versions = ["5.14.0-70.13.1.el9_0", "5.14.0-427.13.1.el9_4", "5.14.0-503.11.1.el9_5"];

        var tested = Approval.FindTested(versions.Select(one => new InstalledPackage("kernel", one, "x86_64")), Kernel);

        Assert.That(tested.Single().Version, Is.EqualTo(versions[1]));
    }

    [TestCase("1.9-1", "1.10-1")]
    [TestCase("9-1", "1:1-1")]
    [TestCase("1~rc1-1", "1-1")]
    [TestCase("1-1", "1^git1-1")]
    [TestCase("1^git1-1", "1.1-1")]
    [TestCase("1a-1", "1.1-1")]
    [TestCase("1a-1", "1b-1")]
    [TestCase("1-1.el9", "1-1.el9_4")]
    [TestCase("1-9", "1.0-1")]
    public void versions_have_the_order_of_rpm(string older, string newer) => Assert.That(
        (RpmVersion.Order.Compare(older, newer) < 0, RpmVersion.Order.Compare(newer, older) > 0),
        Is.EqualTo((true, true)));
}
