using NUnit.Framework;

namespace PcmkKpatch.Tests.Kernel;

public sealed class FixedCvesTests
{
    private const string Patch = "kpatch_5_14_0_362_8_1_1_3";

    // The format of kpatch-patch packages. The newest entry comes first.
    private const string Changelog =
        """
        * Thu Jan 11 2024 A Person <a@b.c> [1-3.el9_3]
        - kernel: netfilter: use after free [2253986] {CVE-2023-6817}
        - kernel: smb: two at once {CVE-2023-6606 CVE-2023-6610}

        * Fri Dec 01 2023 A Person <a@b.c> [1-2.el9_3]
        - kernel: again {CVE-2023-6817}
        - kernel: nvmet {CVE-2023-5178}

        * Wed Nov 08 2023 A Person <a@b.c> [0-0.el9_3]
        - An empty patch to subscribe to kpatch stream for kernel-5.14.0-362.8.1.el9_3 [2248475]
        """;

    [Test]
    public void cves_fixed_since_the_previous_version_are_listed()
    {
        var fixedNow = FixedCves.Of(Changelog, Patch, ["kpatch_5_14_0_362_8_1_1_2"]);
        Assert.That(fixedNow.Ids, Is.EqualTo((string[])["CVE-2023-6817", "CVE-2023-6606", "CVE-2023-6610"]));
        Assert.That(fixedNow.After, Is.EqualTo("1-2"));
    }

    [Test]
    public void the_version_of_the_package_may_change_too()
    {
        var changelog = $"* Thu Feb 01 2024 A Person <a@b.c> [2-4.el9_3]\n- {{CVE-2024-1086}}\n\n{Changelog}";

        var fixedNow = FixedCves.Of(changelog, "kpatch_5_14_0_362_8_1_2_4", [Patch]);

        Assert.That(fixedNow.Ids, Is.EqualTo((string[])["CVE-2024-1086"]));
    }

    [TestCase]
    [TestCase("kpatch_5_14_0_284_30_1_1_2", TestName = "of another kernel")]
    [TestCase("kpatch_5_14_0_362_8_1_1_1", TestName = "not in the changelog")]
    [TestCase("livepatch_fix")]
    [TestCase("_")]
    [TestCase("kpatch_5_14_0_362_8_1_1_")]
    public void without_a_known_previous_version_all_cves_are_listed(params string[] before)
    {
        var fixedNow = FixedCves.Of(Changelog, Patch, before);
        Assert.That(
            fixedNow.Ids, Is.EqualTo((string[])["CVE-2023-6817", "CVE-2023-6606", "CVE-2023-6610", "CVE-2023-5178"]));
        Assert.That(fixedNow.After, Is.Null);
    }

    [Test]
    public void a_version_does_not_match_a_longer_one_with_the_same_start() =>
        Assert.That(
            FixedCves.Of("* d a <b> 1-21.el9\n- CVE-2024-0001\n* d a <b> 1-2.el9\n- CVE-2023-0001", "k_1_22", ["k_1_2"])
                .Ids,
            Is.EqualTo((string[])["CVE-2024-0001"]));

    [Test]
    public void an_older_version_has_none_of_the_newer_entries()
    {
        Assert.That(
            FixedCves.UpTo(Changelog, "kpatch_5_14_0_362_8_1_1_2"),
            Is.EqualTo((string[])["CVE-2023-6817", "CVE-2023-5178"]));
        Assert.That(FixedCves.UpTo(Changelog, "kpatch_5_14_0_362_8_1_1_4"), Is.Null);
        Assert.That(FixedCves.UpTo(Changelog, "livepatch_fix"), Is.Null);
    }

    [TestCase("")]
    [TestCase("* ")]
    [TestCase("CVE-")]
    [TestCase("CVE-2024")]
    [TestCase("CVE-2024-")]
    [TestCase("CVE-2024-123")]
    [TestCase("CVE-24-12345")]
    [TestCase("CVE-2024-12345678901234567890")]
    [TestCase("cve-2024-12345")]
    public void text_that_is_not_a_cve_is_ignored(string changelog) =>
        Assert.That(FixedCves.Of(changelog, Patch, ["kpatch_5_14_0_362_8_1_1_2"]).Ids, Is.Empty);

    [Test]
    public void the_changelog_of_a_kernel_is_read_completely() =>
        Assert.That(
            FixedCves.Of(string.Join('\n', Enumerable.Range(10000, 5000).Select(i => $"- CVE-2024-{i}")), Patch, [])
                .Ids,
            Has.Count.EqualTo(5000));
}
