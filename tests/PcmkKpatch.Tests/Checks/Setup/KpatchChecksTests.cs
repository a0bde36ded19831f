using NUnit.Framework;

namespace PcmkKpatch.Tests.Checks;

public sealed class KpatchChecksTests
{
    private static readonly UnitView s_unit = new(
        Installed: true,
        Enabled: true,
        ["/usr/lib/systemd/system/kpatch.service.d/pcmk-kpatch.conf"],
        Stale: false);

    private static readonly KpatchView s_well = new()
    {
        Utility = Fact.Known<string?>("0.9.10"),
        Service = Fact.Known(s_unit),
        InUpdates = Fact.Known<string?>(null),
    };

    [Test]
    public void a_correct_setup_has_no_issues() => Assert.That(Check(s_well), Is.Empty);

    [TestCase("0.9.7", true)]
    [TestCase("0.9.11", true)]
    [TestCase("0.9.9-3", true)]
    [TestCase("0.9.6", false)]
    [TestCase("0.9.12", false)]
    [TestCase("0.9", false)]
    [TestCase("1.9.9", false)]
    [TestCase("whatever", false)]
    public void an_untested_version_is_reported(string version, bool known) =>
        Check(s_well with { Utility = Fact.Known<string?>(version) }).Expect(known ? null : "warning kpatch.version");

    [TestCase(Loader.Kpatch, "error kpatch.missing")]
    [TestCase(Loader.Auto, null)]
    [TestCase(Loader.Kernel, null)]
    public void a_missing_utility_matters_if_the_loader_needs_it(Loader loader, string? expected)
    {
        var policy = Parameters.Defaults with { Loader = loader };
        var findings = KpatchChecks.Check(s_well with { Utility = Fact.Known<string?>(null) }, policy).ToList();

        findings.Expect(expected);
        Assert.That(findings.Select(f => f.Command), Is.All.EqualTo("dnf install kpatch"));
    }

    [Test]
    public void a_missing_service_is_accepted() =>
        Check(With(s_unit with { Installed = false, Enabled = false, DropIns = [] })).Expect();

    [Test]
    public void a_masked_or_disabled_service_is_accepted()
    {
        Check(With(s_unit with { Installed = false })).Expect();
        Check(With(s_unit with { Enabled = false })).Expect();
    }

    [Test]
    public void without_our_drop_in_a_bad_patch_would_be_loaded_at_boot()
    {
        var finding = Check(With(s_unit with { DropIns = ["/etc/systemd/system/kpatch.service.d/own.conf"] })).Single();

        Assert.That(
            (finding.Id, finding.Severity, finding.Command),
            Is.EqualTo(("kpatch.drop-in", Severity.Error, "systemctl daemon-reload")));
    }

    [Test]
    public void a_changed_unit_is_not_in_effect_before_daemon_reload() =>
        Assert.That(
            Check(With(s_unit with { Stale = true, DropIns = [] })).Single().Command,
            Is.EqualTo("systemctl daemon-reload"));

    [Test]
    public void a_patch_that_is_not_excluded_from_updates_is_reported() =>
        Check(s_well with { InUpdates = Fact.Known<string?>("kpatch-patch-1") }).Expect("warning kpatch.not-excluded");

    [Test]
    public void with_our_triggers_no_patch_must_be_excluded() => Check(s_well with
    {
        Triggers = Fact.Known(Triggers.Working),
        InUpdates = Fact.Known<string?>("kpatch-patch-1"),
    }).Expect();

    // An exclusion does not stop "dnf install FILE".
    [TestCase(Triggers.Missing)]
    [TestCase(Triggers.Ineffective)]
    public void without_our_triggers_an_exclusion_is_not_enough(Triggers triggers) =>
        Check(s_well with { Triggers = Fact.Known(triggers) }).Expect("warning kpatch.unguarded");

    [Test]
    public void triggers_that_cannot_be_read_do_not_count() => Check(s_well with
    {
        Triggers = Fact.Unknown<Triggers>("oops"),
        InUpdates = Fact.Known<string?>("kpatch-patch-1"),
    }).Expect("warning kpatch.triggers-unknown", "warning kpatch.not-excluded");

    [Test]
    public void unreadable_values_are_reported_as_unknown()
    {
        var nothing = new KpatchView
        {
            Utility = Fact.Unknown<string?>("oops"),
            Service = Fact.Unknown<UnitView>("oops"),
            InUpdates = Fact.Unknown<string?>("oops"),
        };

        Check(nothing).Expect("warning kpatch.unknown", "warning kpatch.service-unknown");
        Assert.That(Check(nothing).Select(f => f.Why), Is.All.Contains("oops"));
    }

    private static KpatchView With(UnitView unit) => s_well with { Service = Fact.Known(unit) };

    private static List<Issue> Check(KpatchView view) =>
        [.. KpatchChecks.Check(view, Parameters.Defaults)];
}
