using NUnit.Framework;
using static PcmkKpatch.Tests.Checks.Vendor;

namespace PcmkKpatch.Tests.Checks;

/// <summary>Can the reboot wait, according to dnf's advisories?</summary>
public sealed class AdvisoryTests
{
    private static readonly RebootView s_important = View.With(Fix(Next, CveSeverity.Important, 45, 2, 3));
    private static readonly RebootView s_unpatched = View with { Running = View.Running with { Patches = [] } };

    [Test]
    public void moderate_advisories_can_wait_and_the_answer_names_its_source()
    {
        var need = View.Check();

        Assert.That((need.Answer, need.Open, need.NextStep), Is.EqualTo((RebootAnswer.Wait, 1, (string?)null)));
        Assert.That((need.Source, need.SourceDate), Is.EqualTo(("dnf", Ago(1))));
        Assert.That(need.Sentence, Does.Contain("(source: dnf's metadata of 2026-02-28)").And.EndWith(Cve(9)));
        Assert.That(Events(need), Is.Empty);
    }

    [Test]
    public void the_newest_kernel_of_a_living_repository_needs_no_reboot()
    {
        var offers = Offers with { Kernels = [Build(Running, 20)] };
        var need = (View.With(offers).With([]) with { Newer = Fact.Known<string?>(null) }).Check();

        Assert.That((need.Answer, need.Open, need.IsWorthShowing), Is.EqualTo((RebootAnswer.Wait, 0, false)));
    }

    [Test]
    public void an_important_advisory_that_no_patch_touches_needs_a_reboot()
    {
        var need = s_important.Check();

        Assert.That((need.Answer, need.Advice), Is.EqualTo((RebootAnswer.Reboot, RebootAdvice.Reboot)));
        Assert.That(need.Why, Does.StartWith("RHSA-2026:45 is important"));
        Assert.That(Events(need), Is.EqualTo((string[])["reboot-advised"]));
        KernelUpdateChecks.CheckCves(need, View.Severities).Expect("warning kernel.cves-open");
    }

    [Test]
    public void a_kernel_that_is_not_installed_yet_is_named_with_its_command()
    {
        var need = (View.With(Fix(Next, CveSeverity.Important, 45, 2), Fix(Next, CveSeverity.Important, 44, 1)) with
        {
            Newer = Fact.Known<string?>(null),
        }).Check();

        Assert.That((need.Answer, need.KernelToInstall), Is.EqualTo((RebootAnswer.Reboot, Next)));
        Assert.That(need.NextStep, Does.EndWith("pcmk-kpatch update"));
    }

    [Test]
    public void no_reboot_is_asked_for_into_a_kernel_that_lacks_the_fix()
    {
        var need = View.With(
            Fix(Next, CveSeverity.Low, 45, 9), Fix(Latest, CveSeverity.Critical, 40, 2)).Check();

        Assert.That((need.Answer, need.Advice), Is.EqualTo((RebootAnswer.Unknown, RebootAdvice.InstallKernel)));
        Assert.That(need.Cves, Is.EqualTo((string[])[Cve(2), Cve(9)]));
    }

    [TestCase(30, RebootAnswer.Unknown)]
    [TestCase(31, RebootAnswer.Reboot)]
    public void a_live_patch_is_expected_for_a_month(int age, RebootAnswer answer)
    {
        var need = View.With(Fix(Next, CveSeverity.Important, age, 2)).Check();

        Assert.That(need.Answer, Is.EqualTo(answer));
        Assert.That(need.Why.Contains("until 2026-03-01", StringComparison.Ordinal), Is.EqualTo(age == 30));
    }

    [Test]
    public void a_patch_that_may_fix_it_comes_first()
    {
        RebootView[] views =
        [
            s_important with { IsPatchDue = true },
            s_important.With(Offers.And(Patch(Running, 10, 2))),
            s_important with { OfPatches = Fact.Unknown<IReadOnlyList<string>>("no package") },
        ];

        Assert.That(
            views.Select(view => view.Check()).Select(need => (need.Answer, need.Advice, need.HasSevereCves)),
            Is.EqualTo(((RebootAdvice[])[RebootAdvice.None, RebootAdvice.InstallPatch, RebootAdvice.AskVendor])
                .Select(advice => (RebootAnswer.Unknown, advice, false))));
    }

    [Test]
    public void an_advisory_whose_cves_are_all_fixed_does_not_count()
    {
        var need = View.With(Fix(Running, CveSeverity.Low, 190, 5), Fix(Next, CveSeverity.Critical, 45, 1, 5))
            .Check();

        Assert.That((need.Answer, need.Open), Is.EqualTo((RebootAnswer.Wait, 0)));
    }

    // The patch may fix the very CVE that made the advisory important.
    [Test]
    public void an_advisory_that_is_partly_fixed_is_unknown_with_a_notice()
    {
        var need = View.With(Fix(Next, CveSeverity.Important, 45, 1, 2)).Check();

        Assert.That((need.Answer, need.Advice), Is.EqualTo((RebootAnswer.Unknown, RebootAdvice.RateCves)));
        Assert.That(need.Cves, Is.EqualTo((string[])[Cve(2)]));
        Assert.That(Events(need), Is.EqualTo((string[])["reboot-advised"]));
    }

    [TestCase(CveSeverity.Important, new[] { 1, 2 }, "CVE-2026-1002 low", RebootAnswer.Wait)]
    [TestCase(CveSeverity.Important, new[] { 1, 2 }, "others moderate", RebootAnswer.Wait)]
    [TestCase(CveSeverity.Important, new[] { 1, 2 }, "CVE-2026-1002 important", RebootAnswer.Reboot)]
    [TestCase(CveSeverity.Important, new[] { 2 }, "CVE-2026-1002 low", RebootAnswer.Wait)]
    [TestCase(CveSeverity.Important, new[] { 2, 3 }, "CVE-2026-1002 low", RebootAnswer.Unknown)]
    [TestCase(CveSeverity.Important, new[] { 2, 3 }, "others moderate", RebootAnswer.Unknown)]
    [TestCase(CveSeverity.Moderate, new[] { 2 }, "CVE-2026-1002 critical", RebootAnswer.Reboot)]
    [TestCase(CveSeverity.Low, new int[0], "", RebootAnswer.Wait)]
    [TestCase(CveSeverity.Critical, new int[0], "others low", RebootAnswer.Unknown)]
    [TestCase(null, new[] { 2 }, "", RebootAnswer.Unknown)]
    [TestCase(null, new[] { 2 }, "others low", RebootAnswer.Wait)]
    public void your_list_overrides_the_advisory(CveSeverity? severity, int[] cves, string list, RebootAnswer answer)
    {
        var yours = Fact.Known(CveSeverities.Parse($"{CveSeverities.Head}\n{list}", out _)!);

        var need = (View.With(Fix(Next, severity, 45, cves)) with { Severities = yours }).Check();

        Assert.That(need.Answer, Is.EqualTo(answer), need.Why);
    }

    [Test]
    public void without_evidence_the_answer_is_unknown_with_the_command_that_provides_it()
    {
        var view = View with { Newer = Fact.Known<string?>(null) };
        RebootView[] views =
        [
            view with { Offers = Fact.Unknown<KernelOffers?>("no cache") },
            view.With(new KernelOffers([], [], Date: null)),
            view.With(Offers with { Date = Ago(31) }),
            s_important.With(Offers with { Date = Ago(31) }),
            view.With(Offers with { Kernels = [Build(Running, 91)] }).With([]),
            view.With([]),
            View.With([]),
            View.With(Offers.And(Build(Latest, 3))),
        ];

        var needs = views.Select(one => one.Check()).ToList();
        Assert.That(needs.Select(need => need.Answer), Is.All.EqualTo(RebootAnswer.Unknown));
        Assert.That(needs.Select(need => need.NextStep), Is.All.Contain("dnf makecache"));
        Assert.That(needs.Select(need => need.IsWorthShowing), Is.All.True);
    }

    [TestCase(Next, RebootAnswer.Wait)]
    [TestCase(OfNextMinor, RebootAnswer.Unknown)]
    public void a_changelog_only_covers_its_own_minor_release(string installed, RebootAnswer answer)
    {
        var changelog = Fact.Known(new PackageCves("kernel-core", Ago(5), [Cve(1)]));
        var view = View.With([]) with { Newer = Fact.Known<string?>(installed), OfNewer = changelog };

        Assert.That((view with { OfRunning = changelog }).Check().Answer, Is.EqualTo(answer));
    }

    [Test]
    public void a_kernel_without_live_patches_needs_the_reboot_into_an_installed_one()
    {
        var offers = Offers with { Patches = [Patch(Next, 0, 50)] };
        var need = s_unpatched.With(offers).Check();
        Assert.That((need.Answer, need.Advice), Is.EqualTo((RebootAnswer.Reboot, RebootAdvice.Reboot)));
        Assert.That(Events(need), Is.EqualTo((string[])["reboot-advised"]));

        RebootView[] others =
        [
            s_unpatched.With(offers) with { Newer = Fact.Known<string?>(null) },
            s_unpatched.With(offers with { Date = Ago(31) }),
            s_unpatched.With(new KernelOffers([], [], Today)),
            // You build your own patches.
            s_unpatched.With(offers) with { IsPatchDue = true },
            View.With(offers),
        ];
        Assert.That(others.Select(view => view.Check().Answer), Has.None.EqualTo(RebootAnswer.Reboot));
    }

    [Test]
    public void an_unreadable_list_is_reported() =>
        KernelUpdateChecks.CheckCves(need: null, Fact.Unknown<CveSeverities>("line 2"))
            .Expect("warning cve-severities.unknown");

    private static IEnumerable<string> Events(RebootNeed need) =>
        RebootChecks.FindNotices(need, "a", Running).Select(notice => notice.Event.Name);
}
