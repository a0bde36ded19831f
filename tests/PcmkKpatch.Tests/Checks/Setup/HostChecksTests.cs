using NUnit.Framework;

namespace PcmkKpatch.Tests.Checks;

public sealed class HostChecksTests
{
    private static readonly HostView s_well = new()
    {
        Rooms = [new("/var/lib/pcmk-kpatch", Fact.Known(1L << 40))],
        Updaters = Fact.Known<IReadOnlyList<string>>([]),
        ClockIsInStep = Fact.Known(true),
    };

    [Test]
    public void a_healthy_host_has_no_issues() => Assert.That(HostChecks.Check(s_well), Is.Empty);

    [TestCase(64, null)]
    [TestCase(63, "warning disk.space")]
    [TestCase(4, "warning disk.space")]
    [TestCase(3, "error disk.full")]
    [TestCase(0, "error disk.full")]
    public void a_full_disk_is_reported(int mebibytes, string? expected) =>
        HostChecks.Check(s_well with { Rooms = [new("/var/lib/kpatch", Fact.Known((long)mebibytes << 20))] })
            .Expect(expected);

    [Test]
    public void each_automatic_updater_is_reported_with_the_command_that_disables_it()
    {
        var findings = HostChecks
            .Check(
                s_well with
                {
                    Updaters = Fact.Known<IReadOnlyList<string>>([
                        "dnf-automatic.timer",
                        "unattended-upgrades.service",
                    ]),
                })
            .ToList();

        findings.Expect("warning updater.enabled", "warning updater.enabled");
        Assert.That(
            findings.Select(f => f.Command),
            Is.EqualTo(
                (string[])
                    [
                        "systemctl disable --now dnf-automatic.timer",
                        "systemctl disable --now unattended-upgrades.service",
                    ]));
    }

    [Test]
    public void an_unsynchronized_clock_is_reported() =>
        HostChecks.Check(s_well with { ClockIsInStep = Fact.Known(false) }).Expect("warning clock.unsynchronized");

    [Test]
    public void unreadable_values_are_reported_as_unknown()
    {
        var nothing = new HostView
        {
            Rooms = [new("/var", Fact.Unknown<long>("oops"))],
            Updaters = Fact.Unknown<IReadOnlyList<string>>("oops"),
            ClockIsInStep = Fact.Unknown<bool>("oops"),
        };

        HostChecks.Check(nothing)
            .Expect("warning disk.unknown", "warning updater.unknown", "warning clock.unknown");
    }
}
