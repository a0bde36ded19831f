using NUnit.Framework;

namespace PcmkKpatch.Tests.Checks;

/// <summary>The answer from changelogs, if there are no advisories, and how it is published.</summary>
public sealed class RebootNeedTests
{
    private const string Newer = "5.14.0-2";
    private static readonly DateOnly s_today = new(2026, 3, 1);

    // The newer kernel fixes 1 to 4. The running one already has 1, and the live patch has 2.
    private static readonly RebootView s_view = new()
    {
        Running = Views.Kernel,
        Newer = Fact.Known<string?>(Newer),
        Offers = Fact.Known<KernelOffers?>(null),
        OfNewer = Package("kernel-core-5.14.0-2", 4, 3, 2, 1),
        OfRunning = Package("kernel-core-5.14.0-1", 1),
        OfPatches = Fact.Known<IReadOnlyList<string>>([Cve(2)]),
        IsPatchDue = false,
        EndOfLife = Fact.Known(EndOfLife.Empty),
        Severities = Severities("others low"),
    };

    [Test]
    public void moderate_cves_can_wait()
    {
        var need = RebootNeed.Check(s_view, s_today);
        Assert.That((need.Answer, need.Open, need.Newer), Is.EqualTo((RebootAnswer.Wait, 2, Newer)));
        Assert.That(need.Cves, Is.EqualTo((string[])[Cve(4), Cve(3)]));
        Assert.That((need.Source, need.SourceDate), Is.EqualTo(("kernel-core-5.14.0-2", new DateOnly(2026, 2, 1))));
    }

    [Test]
    public void one_important_cve_needs_a_reboot_and_is_named_first()
    {
        var table = Severities($"{Cve(3)} important\nothers low");
        var need = RebootNeed.Check(s_view with { Severities = table }, s_today);
        Assert.That(need.Answer, Is.EqualTo(RebootAnswer.Reboot));
        Assert.That(need.Cves, Is.EqualTo((string[])[Cve(3), Cve(4)]));
        Assert.That(need.Why, Does.Contain($"{Cve(3)} is important"));
    }

    [Test]
    public void an_important_cve_that_is_fixed_already_does_not_count()
    {
        var table = Severities($"{Cve(1)} critical\n{Cve(2)} critical\nothers low");
        Assert.That(Answer(s_view with { Severities = table }), Is.EqualTo(RebootAnswer.Wait));
    }

    [Test]
    public void without_severities_only_an_empty_list_can_wait()
    {
        Assert.That(Answer(s_view with { Severities = Severities("") }), Is.EqualTo(RebootAnswer.Unknown));
        Assert.That(Answer(s_view with { Severities = Severities($"{Cve(3)} low") }), Is.EqualTo(RebootAnswer.Unknown));

        var view = s_view with { Severities = Severities(""), OfRunning = Package("old", 4, 3, 1) };
        var need = RebootNeed.Check(view, s_today);
        Assert.That((need.Answer, need.Open), Is.EqualTo((RebootAnswer.Wait, 0)));
        Assert.That(need.Why, Does.EndWith("(source: the changelog of kernel-core-5.14.0-2 of 2026-02-01)"));
    }

    [Test]
    public void what_is_not_known_is_never_a_yes()
    {
        var important = s_view with { Severities = Severities("others important") };
        Assert.That(Answer(important), Is.EqualTo(RebootAnswer.Reboot));
        RebootView[] unknown =
        [
            important with { Newer = Fact.Unknown<string?>("x") },
            important with { OfNewer = Fact.Unknown<PackageCves>("x") },
            important with { OfNewer = Package("without names") },
            important with { OfRunning = Fact.Unknown<PackageCves>("x") },
            important with { OfPatches = Fact.Unknown<IReadOnlyList<string>>("x") },
            important with { Severities = Fact.Unknown<CveSeverities>("x") },
            important with { IsPatchDue = true },
            s_view with { EndOfLife = Fact.Unknown<EndOfLife>("x") },
        ];
        Assert.That(unknown.Select(Answer), Is.All.EqualTo(RebootAnswer.Unknown));
    }

    [Test]
    public void an_old_changelog_does_not_prove_that_the_reboot_can_wait() =>
        Assert.That(RebootNeed.Check(s_view, s_today.AddYears(1)).Answer, Is.EqualTo(RebootAnswer.Unknown));

    [Test]
    public void without_dnf_and_a_newer_kernel_there_is_no_evidence_and_nothing_to_show()
    {
        var need = RebootNeed.Check(s_view with { Newer = Fact.Known<string?>(null) }, s_today);

        Assert.That((need.Answer, need.Open), Is.EqualTo((RebootAnswer.Unknown, (int?)null)));
        Assert.That(need.IsWorthShowing, Is.False);
        Assert.That(RebootNeed.Check(s_view, s_today).IsWorthShowing);
    }

    [Test]
    public void a_kernel_without_live_patches_needs_a_reboot_if_a_newer_one_is_installed()
    {
        var support = new KernelSupport(SupportState.Unsupported, "RHEL 9: too old");
        var view = s_view with { Running = Views.Kernel with { Support = support } };

        Assert.That(Answer(view), Is.EqualTo(RebootAnswer.Reboot));
        Assert.That(Answer(view with { Newer = Fact.Known<string?>(null) }), Is.EqualTo(RebootAnswer.Unknown));
    }

    [Test]
    public void the_last_day_of_support_is_the_last_day_to_wait()
    {
        var ends = EndOfLife.Parse($"end-of-life 1\nkernel {Views.Kernel.Release} 2026-03-01", out _)!;
        var view = s_view with { EndOfLife = Fact.Known(ends) };
        Assert.That(RebootNeed.Check(view, s_today).Answer, Is.EqualTo(RebootAnswer.Wait));
        Assert.That(RebootNeed.Check(view, s_today.AddDays(1)).Answer, Is.EqualTo(RebootAnswer.Reboot));
    }

    [Test]
    public void a_published_answer_can_be_read_on_every_node()
    {
        var need = RebootNeed.Check(s_view, s_today);
        var read = RebootNeed.Of(Publishing(need.TextOf(Views.Kernel)));
        Assert.That(read.Cves, Is.EqualTo(need.Cves));
        Assert.That(read with { Cves = need.Cves }, Is.EqualTo(need));
    }

    [Test]
    public void an_answer_about_another_kernel_or_patch_does_not_count()
    {
        var text = RebootNeed.Check(s_view, s_today).TextOf(Views.Kernel);
        Assert.That(RebootNeed.Of(Publishing(text, kernel: Newer)).Answer, Is.EqualTo(RebootAnswer.Unknown));
        Assert.That(RebootNeed.Of(Publishing(text, patch: "kpatch_1_1")).Answer, Is.EqualTo(RebootAnswer.Unknown));
        Assert.That(RebootNeed.Of(Publishing(text) with { Online = false }).Answer, Is.EqualTo(RebootAnswer.Unknown));
    }

    // Root types the next step, and other users can write the attribute.
    [TestCase("advice=install-kernel install=5.14.0-2", "5.14.0-2")]
    [TestCase("advice=install-kernel install=5.14.0-2%3Breboot", null)]
    [TestCase("advice=of-a-later-version", null)]
    public void only_a_plain_release_is_read_and_none_becomes_part_of_a_command(string words, string? release)
    {
        var need = RebootNeed.Of(Publishing($"reboot kernel=5.14.0-1 patch=none {words} why=x"));

        Assert.That((need.Answer, need.KernelToInstall), Is.EqualTo((RebootAnswer.Reboot, release)));
        Assert.That(need.NextStep ?? "", Does.Not.Contain("5.14.0-2"));
    }

    [Test]
    public void each_advice_has_its_words() => Assert.That(
        Enum.GetValues<RebootAdvice>().Where(advice => Catalogue.Describe(advice, kernel: null) is null),
        Is.EqualTo((RebootAdvice[])[RebootAdvice.None]));

    [TestCase("")]
    [TestCase("wait")]
    [TestCase("later kernel=5.14.0-1 patch=none why=x")]
    [TestCase("1 kernel=5.14.0-1 patch=none why=x")]
    public void an_unreadable_answer_is_unknown(string text) =>
        Assert.That(RebootNeed.Of(Publishing(text)).Answer, Is.EqualTo(RebootAnswer.Unknown));

    // The node checks it again soon after each change. Nobody has to decide before that.
    [TestCase("none", 1, "reboot.need-unchecked")]
    [TestCase("none", 11, "reboot.need-unknown")]
    [TestCase("kpatch_1_1", 1, "reboot.need-unknown")]
    public void you_are_only_asked_if_the_node_cannot_find_out(string checkedPatch, int minutes, string id)
    {
        var now = new DateTimeOffset(2026, 3, 1, 12, 0, 0, TimeSpan.Zero);
        var need = new RebootNeed(RebootAnswer.Unknown, "no changelog");
        var text = need.TextOf(Views.Kernel).Replace("patch=none", $"patch={checkedPatch}", StringComparison.Ordinal);
        var since = new FirstSeen().With(FirstSeen.Patch, "kpatch_1_1", now.AddMinutes(-minutes)).Text;
        var node = Publishing(text, patch: "kpatch_1_1").Publishing((AttributeNames.Since, since));
        var view = Views.Cluster with { Nodes = [node] };
        var policy = Parameters.Defaults with { Reboot = KernelReboot.Needed };
        RebootChecks.CheckNeed(policy, view, now).Expect(id);
        Assert.That(Catalogue.IsProblem(id), Is.EqualTo(id == "reboot.need-unknown"));
    }

    private static RebootAnswer Answer(RebootView view) => RebootNeed.Check(view, s_today).Answer;

    private static string Cve(int number) => $"CVE-2026-{1000 + number}";

    private static Fact<PackageCves> Package(string name, params int[] cves) =>
        Fact.Known(new PackageCves(name, new DateOnly(2026, 2, 1), [.. cves.Select(Cve)]));

    private static Fact<CveSeverities> Severities(string lines) =>
        Fact.Known(CveSeverities.Parse($"{CveSeverities.Head}\n{lines}", out _)!);

    private static NodeView Publishing(string text, string kernel = "5.14.0-1", string patch = "none") =>
        Views.Node("a").Publishing(
            (AttributeNames.Kernel, kernel), (AttributeNames.Patch, patch), (AttributeNames.Reboot, text));
}
