using NUnit.Framework;

namespace PcmkKpatch.Tests.Kernel;

public sealed class PatchOrderTests
{
    [TestCase("kpatch-5_14_0-362_8_1-1-10", "kpatch-5_14_0-362_8_1-1-9", 1, TestName = "10 comes after 9")]
    [TestCase("kpatch-5_14_0-362_8_1-1-9", "kpatch-5_14_0-362_8_1-1-10", -1, TestName = "9 comes before 10")]
    [TestCase(
        "kpatch-5_14_0-362_8_1-2-1",
        "kpatch-5_14_0-362_8_1-1-10",
        1,
        TestName = "the version counts before the release")]
    [TestCase("kpatch_5_14_0_362_8_1_1_9", "kpatch-5_14_0-362_8_1-1-9", 0, TestName = "the kernel makes _ of -")]
    [TestCase("kpatch-1-09", "kpatch-1-9", 0, TestName = "leading zeros do not count")]
    [TestCase("kpatch-1-1-1", "kpatch-1-1", 1, TestName = "more numbers come after fewer")]
    [TestCase(
        "kpatch-1-99999999999999999999999",
        "kpatch-1-100000000000000000000000",
        -1,
        TestName = "numbers of any length")]
    [TestCase("livepatch-20260101", "livepatch-20251231", 1, TestName = "dates")]
    [TestCase("acme-2026-02-01", "acme-2026-01-15", 1, TestName = "dates with separators")]
    [TestCase("acme-20260101-130000", "acme-20260101-120000", 1, TestName = "dates with a time")]
    [TestCase("livepatch-nfs-v10", "livepatch-nfs-v9", 1, TestName = "a version with v")]
    [TestCase("acme-2-el9", "acme-1-el9", 1, TestName = "a word after the version")]
    [TestCase("livepatch-6-150400_2_1", "livepatch-5-150400_2_3", 1, TestName = "a release of SUSE")]
    [TestCase("livepatch-CVE-2030-1111-2", "livepatch-CVE-2030-1111-1", 1, TestName = "versions of the fix for a CVE")]
    [TestCase("livepatch-CVE-2030-1111-v2", "livepatch-CVE-2030-1111", 1, TestName = "a first version has no number")]
    [TestCase("a", "a", 0, TestName = "the same name")]
    [TestCase("", "", 0, TestName = "no name")]
    public void patches_of_one_family_have_an_order(string left, string right, int order)
    {
        Assert.That(Math.Sign(PatchOrder.Compare(left, right)!.Value), Is.EqualTo(order));
        Assert.That(Math.Sign(PatchOrder.Compare(right, left)!.Value), Is.EqualTo(-order));
    }

    [TestCase("kpatch-1-1", "livepatch-1-2")]
    [TestCase("kpatch-1-1", "kpatch-1-a")]
    [TestCase("kpatch-2-fix", "kpatch-1-test")]
    [TestCase("test_a", "test_b")]
    [TestCase("livepatch-CVE-2030-1111", "livepatch-CVE-2030-22222")]
    [TestCase("livepatch_cve_2030_1111", "livepatch_cve_2031_1111")]
    [TestCase("livepatch-cve2030-1111", "livepatch-cve2030-2222")]
    [TestCase("livepatch-CVE-2030-1", "livepatch-CVE-2030-2")]
    [TestCase("livepatch-CVE-2030-1111-1", "livepatch-CVE-2030-2222-2")]
    [TestCase("livepatch-CVE-2030-1111", "livepatch-CVE-2030-1111-2222")]
    [TestCase("livepatch-2030-1111", "livepatch-2030-2222")]
    [TestCase("kpatch-5_14_0-362-CVE-2030-1111", "kpatch-5_14_0-362-CVE-2030-2222")]
    [TestCase("kpatch-5_14_0-362-2056875", "kpatch-5_14_0-362-2056876")]
    [TestCase("livepatch-RHSA-2030-1234", "livepatch-RHSA-2030-1235")]
    [TestCase("livepatch-ALAS-2030-123", "livepatch-ALAS-2030-124")]
    [TestCase("livepatch-RHEL-89111", "livepatch-RHEL-89112")]
    [TestCase("livepatch-bz2056875", "livepatch-bz2056876")]
    [TestCase("livepatch-issue-7", "livepatch-issue-12")]
    [TestCase("livepatch-0001-nfs", "livepatch-0002-nfs")]
    [TestCase("livepatch-ipv4", "livepatch-ipv6")]
    [TestCase("livepatch-mlx4-1", "livepatch-mlx5-2")]
    [TestCase("livepatch-r8152", "livepatch-r8169")]
    [TestCase("livepatch-3a41f07", "livepatch-5a12f99")]
    [TestCase("kpatch-1-1", "kpatch-1-1-hotfix")]
    public void patches_of_different_families_have_no_order(string left, string right)
    {
        Assert.That(PatchOrder.Compare(left, right), Is.Null);
        Assert.That(PatchOrder.Compare(right, left), Is.Null);
    }

    [Test]
    public void the_newest_patch_of_each_family_is_listed_once() =>
        Assert.That(
            PatchOrder.NewestOfEach(["kpatch_1_9", "test_a", "kpatch_1_10", "kpatch_1_2"]),
            Is.EqualTo((string[])["kpatch_1_10", "test_a"]));

    [Test]
    public void the_newest_patch_of_a_family_is_chosen_at_any_position()
    {
        PatchModule[] modules = [Of("kpatch-1-9"), Of("kpatch-1-10"), Of("kpatch-1-2")];

        Assert.That(PatchOrder.Newest(modules), Is.EqualTo(new PatchChoice.Found(modules[1])));
        Assert.That(PatchOrder.Newest([.. modules.Reverse()]), Is.EqualTo(new PatchChoice.Found(modules[1])));
    }

    [Test]
    public void of_two_patches_with_the_same_name_the_first_is_chosen()
    {
        var first = Of("kpatch-1-1") with { Path = "/usr/lib/kpatch/kpatch-1-1.ko" };

        Assert.That(PatchOrder.Newest([first, Of("kpatch-1-1")]), Is.EqualTo(new PatchChoice.Found(first)));
    }

    [Test]
    public void without_patches_nothing_is_chosen_and_nothing_is_wrong() =>
        Assert.That(PatchOrder.Newest([]), Is.EqualTo(new PatchChoice.None()));

    [TestCase("kpatch-1-1", "hotfix")]
    [TestCase("livepatch-CVE-2030-1111", "livepatch-CVE-2030-22222")]
    [TestCase("kpatch-1-1", "kpatch-1-1-nfs", "kpatch-1-2")]
    public void of_unrelated_patches_the_administrator_must_choose_one(params string[] names)
    {
        var choice = PatchOrder.Newest([.. names.Select(Of)]);

        Assert.That((choice as PatchChoice.Unusable)?.Why.Id, Is.EqualTo("patch.ambiguous"));
    }

    [Test]
    public void the_fix_for_a_later_cve_does_not_make_another_one_needless()
    {
        var kernel = Views.Kernel with { Patches = [new LivePatch("livepatch_CVE_2030_22222", true, false, "ff")] };

        Assert.That(
            PatchStates.Check(new PatchChoice.Found(Of("livepatch-CVE-2030-1111")), kernel),
            Is.EqualTo(PatchState.Due));
    }

    private static PatchModule Of(string file) =>
        Views.Module with
        {
            Path = $"/x/{file}.ko",
            Name = file.Replace('-', '_'),
        };
}
