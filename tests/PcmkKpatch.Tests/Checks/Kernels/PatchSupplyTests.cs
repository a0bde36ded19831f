using NUnit.Framework;
using static PcmkKpatch.Tests.Checks.Vendor;

namespace PcmkKpatch.Tests.Checks;

/// <summary>Have the live patches for a kernel ended?</summary>
public sealed class PatchSupplyTests
{
    private static readonly KernelOffers s_nextMinor =
        Offers.And(Build(OfNextMinor, 20)).And(Patch(OfNextMinor, 0, 20));

    private static readonly RebootView s_unpatched =
        View.With(Fix(Running, CveSeverity.Low, 200, 9)) with { OfPatches = Fact.Known<IReadOnlyList<string>>([]) };

    [Test]
    public void patches_last_for_a_year_from_the_first_package()
    {
        Assert.That((Supply(Offers).End, Supply(Offers).WhyEnded), Is.EqualTo((Ago(200).AddYears(1), (string?)null)));
        Assert.That(Check(Offers), Is.Empty);
        Check(Aged(first: 340, last: 80)).Expect("note kernel.patches-ending");
        Check(Aged(first: 400, last: 91)).Expect("warning kernel.patches-ended");
    }

    [Test]
    public void a_recent_patch_outweighs_the_year() => Assert.That(Check(Aged(first: 500, last: 10)), Is.Empty);

    [Test]
    public void old_metadata_cannot_show_that_no_patch_has_come() =>
        Assert.That(Supply(Aged(first: 400, last: 200) with { Date = Ago(190) }).WhyEnded, Is.Null);

    [Test]
    public void the_next_minor_release_ends_them_and_its_kernel_is_named()
    {
        var issue = Check(s_nextMinor).Single();

        Assert.That(issue.Id, Is.EqualTo("kernel.patches-ended"));
        Assert.That(issue.Command, Is.EqualTo("pcmk-kpatch update"));
        Assert.That(issue.Why, Does.Contain("EUS").And.EndWith(OfNextMinor));
    }

    [Test]
    public void patches_long_after_the_next_minor_release_show_that_the_node_has_eus() =>
        Assert.That(Check(Offers.And(Build(OfNextMinor, 150))), Is.Empty);

    [Test]
    public void they_have_ended_if_only_newer_kernels_get_any() =>
        Check(Aged(first: 200, last: 120).And(Patch(Next, 1, 10))).Expect("warning kernel.patches-ended");

    [Test]
    public void an_empty_package_promises_nothing_after_the_end() =>
        Check(Offers with { Patches = [Patch(Running, 0, 400)] }).Expect("warning kernel.patches-ended");

    [TestCase(Next, 400, true)]
    [TestCase("5.14.0-570.12.1.el9_6.x86_64", 100, true)]
    [TestCase("5.14.0-570.12.1.el9_6.x86_64", 400, false)]
    [TestCase("5.14.0-570.39.1.el9_6.ppc64le", 10, false)]
    public void a_kernel_without_patches_is_told_the_one_to_install(string other, int age, bool isNamed)
    {
        var offers = Offers with { Kernels = [Build(Running, 200), Build(other, age)] };

        var issue = Check(offers with { Patches = [Patch(other, 1, age)] }).Single();

        Assert.That(issue.Id, Is.EqualTo("kernel.no-patches"));
        Assert.That(issue.Command, Is.EqualTo("pcmk-kpatch update"));
        Assert.That(issue.Why.EndsWith(other), Is.EqualTo(isNamed));
    }

    [Test]
    public void an_estimated_end_is_no_reason_to_reboot_but_you_are_told()
    {
        var need = View.With(s_nextMinor).Check();

        Assert.That((need.Answer, need.HaveEnded), Is.EqualTo((RebootAnswer.Unknown, true)));
        var notice = RebootChecks.FindNotices(need, "a", Running).Single();
        Assert.That(notice.Event, Is.EqualTo(Event.PatchesEnded));
        Assert.That((need.KernelToInstall, notice.Why.EndsWith("pcmk-kpatch update")), Is.EqualTo((OfNextMinor, true)));
        var published = RebootNeed.Parse(need.TextOf(View.Running), Running, View.Running.InForce)!;
        Assert.That(published with { Cves = need.Cves }, Is.EqualTo(need));
    }

    [Test]
    public void after_the_end_no_patch_is_waited_for()
    {
        var need = View.With(s_nextMinor).With(Fix(Next, CveSeverity.Important, 1, 2)).Check();

        Assert.That((need.Answer, need.HaveEnded), Is.EqualTo((RebootAnswer.Reboot, true)));
        Assert.That(KernelUpdateChecks.CheckCves(need, View.Severities), Is.Empty, "the end has its own finding");
    }

    [Test]
    public void your_date_overrides_the_estimate()
    {
        var yours = Fact.Known(EndOfLife.Parse($"kernel {Running} 2027-01-31", out _)!);

        var need = (View.With(Aged(first: 400, last: 91)) with { EndOfLife = yours }).Check();

        Assert.That((need.Answer, need.HaveEnded), Is.EqualTo((RebootAnswer.Wait, false)));
        Assert.That(need.End, Is.EqualTo(new DateOnly(2027, 1, 31)));
    }

    private static KernelOffers Aged(int first, int last) =>
        Offers with { Patches = [Patch(Running, 0, first), Patch(Running, 2, last)] };

    private static PatchSupply Supply(KernelOffers offers) => new(Running, offers, Today);

    private static List<Issue> Check(KernelOffers offers)
    {
        var own = offers.Patches.Where(patch => patch.Kernel == Running);
        var view = new KernelsView
        {
            Running = Fact.Known(View.Running),
            Next = Fact.Known(Running),
            Installed = Fact.Known<IReadOnlyList<string>>([Running]),
            Offered = Fact.Known<IReadOnlyList<OfferedPatch>?>(
                [.. own.Select(patch => new OfferedPatch(patch.Name, IsEmpty: patch.Module is null))]),
            Supply = Supply(offers),
            ChooseKernel = () => new KernelChoice(s_unpatched.With(offers), Today).Choose(),
        };
        return [.. KernelUpdateChecks.Check(view, GateLevels.Default)];
    }
}
