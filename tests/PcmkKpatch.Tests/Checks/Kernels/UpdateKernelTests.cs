using NUnit.Framework;
using static PcmkKpatch.Tests.Checks.Vendor;

namespace PcmkKpatch.Tests.Checks;

/// <summary>Which kernel an update chooses. The patch in force fixes CVE 1.</summary>
public sealed class UpdateKernelTests
{
    private const string Older = "5.14.0-570.12.1.el9_6.x86_64";
    private const CveSeverity Important = CveSeverity.Important;

    // Next has an empty package of live patches, and Latest has none.
    private static readonly KernelOffers s_offers = Offers.And(Build(Latest, 10));
    private static readonly Advisory s_ofNext = Fix(Next, Important, 50, 1);
    private static readonly Advisory s_harmless = Fix(Latest, CveSeverity.Moderate, 10, 9);

    private static readonly RebootView s_view =
        (View with { Newer = Fact.Known<string?>(null) }).With(s_offers).With(s_ofNext, s_harmless);

    // The running kernel has no live patches, but an older one has.
    private static readonly RebootView s_unpatched = (s_view with
    {
        Running = Views.Kernel with { Release = Running, Patches = [] },
        OfPatches = Fact.Known<IReadOnlyList<string>>([]),
    }).With(Offers with { Kernels = [Build(Older, 99), Build(Running, 80)], Patches = [Fixing(Older, 1, 20, 1)] });

    [Test]
    public void without_an_important_cve_it_is_the_newest_kernel_that_gets_live_patches()
    {
        var kernel = Choose(s_view);

        Assert.That((kernel.Release, kernel.LeftOut?.Release), Is.EqualTo((Next, Latest)));
        Assert.That(kernel.Describe(Running), Does.StartWith($"{Next}, instead of {Running}"));
    }

    [Test]
    public void the_newest_kernel_leaves_none_out() =>
        Assert.That(Choose(s_view.With(Offers)), Has.Property("Release").EqualTo(Next).And.Property("LeftOut").Null);

    [TestCase(CveSeverity.Critical, 2)]
    [TestCase(Important, 2)]
    [TestCase(null, 2)]
    [TestCase(Important)]
    public void what_may_be_important_outweighs_live_patches(CveSeverity? severity, params int[] cves)
    {
        var view = s_view.With(s_ofNext, Fix(Latest, severity, 10, cves));

        Assert.That(Choose(view).Release, Is.EqualTo(Latest));
        Assert.That(view.Check().KernelToInstall, Is.EqualTo(Latest), "status advises the same");
    }

    [Test]
    public void a_kernel_counts_together_with_its_live_patch_unless_that_is_not_installed()
    {
        var patch = Fixing(Next, 1, 5, 2);
        var view = s_view.With(s_offers.And(patch)).With(s_ofNext, Fix(Latest, Important, 10, 2));

        Assert.That(Choose(view).Release, Is.EqualTo(Next));
        Assert.That(Choose(view with { InstallsPatches = false }).Release, Is.EqualTo(Latest));
        Assert.That(Choose(view.With(s_offers.And(patch with { IsLocked = true }))).Release, Is.EqualTo(Latest));
    }

    [Test]
    public void your_severities_override_the_advisory() => Assert.That(
        Choose(s_view.With(s_ofNext, Fix(Latest, Important, 10, 2)) with { Severities = Yours("others low") }).Release,
        Is.EqualTo(Next));

    [Test]
    public void a_live_patch_is_not_traded_for_a_kernel_without_its_fix()
    {
        var view = s_view.With(Fix(Next, CveSeverity.Low, 50, 8), Fix(Latest, Important, 10, 1));

        Assert.That(Choose(view).Release, Is.EqualTo(Running));
        Assert.That(new KernelChoice(view, Today).FindWhyNot(Next, patch: null), Does.Contain(Cve(1)));
        Assert.That(new KernelChoice(view, Today).FindWhyNot(Latest, patch: null), Is.Null);
    }

    [Test]
    public void what_only_the_live_patch_fixes_stays_closed_whatever_else_is_open()
    {
        var view = s_view.With(Fix(Next, CveSeverity.Low, 50, 8), Fix(Latest, CveSeverity.Critical, 10, 2));

        var kernel = Choose(view);

        Assert.That((kernel.Release, kernel.Why.Contains(Cve(2))), Is.EqualTo((Running, true)));
        Assert.That(kernel.LeftOut?.Why, Does.Contain(Cve(1)));
        Assert.That(Choose(view with { Severities = Yours($"{Cve(1)} low") }).Release, Is.EqualTo(Latest));
    }

    [Test]
    public void without_advisories_only_a_kernel_that_was_built_after_the_live_patch_has_its_fixes()
    {
        var choice = new KernelChoice(s_view.With([]), Today);

        Assert.That((choice.FindWhyNot(Next, null), choice.FindWhyNot(Latest, null)),
            Is.EqualTo(($"it would open {Cve(1)} again", (string?)null)));
        Assert.That(choice.Choose().LeftOut?.Why, Does.Contain("No advisory"));
    }

    [Test]
    public void a_critical_cve_outweighs_several_important_ones()
    {
        var offers = s_offers.And(Fixing(Next, 1, 5, 2)).And(Fixing(Latest, 1, 5, 3, 4, 5, 6));
        const string Held = "5.14.0-570.50.1.el9_6.x86_64";
        var view = s_view.With(offers)
            .With(s_ofNext, Fix(Held, CveSeverity.Critical, 2, 2), Fix(Held, Important, 1, 3, 4, 5, 6));

        var kernel = Choose(view);

        Assert.That((kernel.Release, kernel.LeftOut?.Why), Is.EqualTo((Next, $"it would leave {Cve(2)} open")));
        Assert.That(kernel.Why, Does.EndWith("and 1 more"));
    }

    [Test]
    public void a_fix_for_an_older_minor_release_does_not_count_for_the_next_one()
    {
        const string Later = "5.14.0-611.9.1.el9_7.x86_64";
        var offers = Offers.And(Build(OfNextMinor, 20)).And(Patch(OfNextMinor, 0, 20)).And(Build(Later, 5));

        Assert.That(Choose(s_view.With(offers).With(s_ofNext, Fix(Later, Important, 5, 1))).Release, Is.EqualTo(Later));
    }

    [Test]
    public void if_all_live_patches_have_ended_it_is_the_newest_kernel()
    {
        var ended = s_view.With(s_offers with { Patches = [Patch(Running, 2, 880)] });
        var yours = Fact.Known(EndOfLife.Parse($"kernel {Running} 2026-01-31\nkernel {Next} 2026-01-31", out _)!);

        Assert.That(Choose(ended).Release, Is.EqualTo(Latest));
        Assert.That(Choose(s_view with { EndOfLife = yours }).Release, Is.EqualTo(Latest));
    }

    [Test]
    public void a_kernel_with_an_obstacle_is_left_out_and_status_says_why()
    {
        var obstacles = new Dictionary<string, string> { [Next] = "locked", [Latest] = "locked" };
        var view = s_view.With(s_offers with { Obstacles = obstacles }).With(s_ofNext, Fix(Latest, Important, 40, 2));

        Assert.That(Choose(view).Describe(Running), Does.StartWith($"{Running}, as now"));
        Assert.That(view.Check().KernelToInstall, Is.Null);
        Assert.That(view.Check().Why, Does.EndWith($"{Latest} out, because locked"));
    }

    [TestCase(Older, CveSeverity.Moderate, 2)]
    [TestCase(Older, Important, 1)]
    [TestCase(Running, Important, 2)]
    public void it_only_goes_back_if_nothing_important_opens_again(string chosen, CveSeverity severity, int cve) =>
        Assert.That(Choose(s_unpatched.With(Fix(Running, severity, 80, cve))).Release, Is.EqualTo(chosen));

    [Test]
    public void it_goes_back_neither_without_an_advisory_nor_to_another_minor_release()
    {
        var choice = new KernelChoice(s_unpatched.With([]), Today);

        Assert.That(choice.Choose().Release, Is.EqualTo(Running));
        Assert.That(choice.FindWhyNot("5.14.0-503.40.1.el9_5.x86_64", patch: null), Does.Contain("minor release"));
        Assert.That(choice.FindWhyNot(Running, patch: null), Is.Null);
    }

    [Test]
    public void a_security_update_needs_a_security_advisory()
    {
        var view = s_unpatched.With(s_offers);
        var ofBugs = Fix(Next, severity: null, 50) with { IsSecurity = false };

        Assert.That(Choose(view.With(ofBugs), isSecurityOnly: true).Release, Is.EqualTo(Running));
        Assert.That(Choose(view.With(Fix(Next, CveSeverity.Low, 50, 2)), true).Release, Is.EqualTo(Next));
    }

    [Test]
    public void it_is_a_kernel_to_which_the_other_nodes_can_change()
    {
        string ChooseWith(RebootView view, string other) =>
            new KernelChoice(view, Today).Choose(others: [other]).Release;

        Assert.That(ChooseWith(s_view, Latest), Is.EqualTo(Next));
        Assert.That(ChooseWith(s_view.With(s_ofNext), Latest), Is.EqualTo(Latest));
        Assert.That(ChooseWith(s_view, OfNextMinor), Is.EqualTo(Next), "none suits it, so that node refuses");
    }

    private static PatchPackage Fixing(string kernel, int number, int daysAgo, params int[] cves) =>
        Patch(kernel, number, daysAgo) with { Cves = [.. cves.Select(Cve)] };

    private static Fact<CveSeverities> Yours(string text) => Fact.Known(CveSeverities.Parse(text, out _)!);

    private static UpdateKernel Choose(RebootView view, bool isSecurityOnly = false) =>
        new KernelChoice(view, Today).Choose(isSecurityOnly);
}
