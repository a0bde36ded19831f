using NUnit.Framework;

namespace PcmkKpatch.Tests.Checks;

public sealed class ClusterSetupChecksTests
{
    private static readonly VotesView s_votes = new() { Total = 3, Quorum = 2, Own = 1 };

    private static readonly ClusterDesign s_well = new()
    {
        Config = Config(),
        Votes = Fact.Known(s_votes),
        TokenTimeout = Fact.Known(TimeSpan.FromSeconds(3)),
        Watchdog = Fact.Unknown<TimeSpan>("there is no sbd"),
    };

    [Test]
    public void a_correct_setup_has_no_issues() => Assert.That(ClusterSetupChecks.Check(s_well), Is.Empty);

    [TestCase(true, "warning quorum.device-stopped")]
    [TestCase(false, null)]
    public void absent_votes_are_no_reason_to_add_a_quorum_device(bool isOnline, string? finding) =>
        ClusterSetupChecks.Check(s_well with
        {
            Votes = Fact.Known(s_votes with { Total = 2, Absent = 1 }),
            Cluster = Views.Cluster.With("b", node => node with { Online = isOnline }),
        }).Expect(finding);

    [Test]
    public void the_timeout_of_a_disk_is_changed_on_the_disk()
    {
        var properties = new Dictionary<string, string> { ["have-watchdog"] = "true" };
        var design = s_well with
        {
            Config = Fact.Known(Views.Config with { Properties = properties }),
            Watchdog = Fact.Known(TimeSpan.FromSeconds(2)),
            SbdDisks = ["/dev/a", "/dev/b"],
        };

        Assert.That(
            ClusterSetupChecks.Check(design).The("sbd.watchdog").Remedy,
            Does.Contain("sbd -d /dev/a -d /dev/b -1 5 -4 10 create").And.Not.Contain("SBD_WATCHDOG_TIMEOUT"));
    }

    [TestCase(2999, true)]
    [TestCase(3000, false)]
    [TestCase(10000, false)]
    public void a_short_token_timeout_is_reported(int milliseconds, bool isReported)
    {
        var design = s_well with { TokenTimeout = Fact.Known(TimeSpan.FromMilliseconds(milliseconds)) };

        ClusterSetupChecks.Check(design).Expect(isReported ? "warning corosync.token" : null);
    }

    // The time of sbd, the time of corosync, and how long the cluster waits.
    [TestCase(5, 3, "", null)]
    [TestCase(5, 3, "0", null)]
    [TestCase(5, 3, "10", null)]
    [TestCase(5, 3, "10s", null)]
    [TestCase(5, 3, "-1", null)]
    [TestCase(5, 3, "9s", "error sbd.stonith-watchdog-timeout")]
    [TestCase(5, 3, "soon", "warning sbd.unknown")]
    [TestCase(4, 3, "10", "warning sbd.watchdog")]
    [TestCase(10, 10, "20", "warning sbd.watchdog")]
    public void the_watchdog_timeouts_must_fit_each_other(int watchdog, int token, string waits, string? expected)
    {
        (string, string)[] properties =
        [
            ("have-watchdog", "true"),
            .. waits.Length > 0 ? [("stonith-watchdog-timeout", waits)] : ((string, string)[])[],
        ];
        var design = s_well with
        {
            Config = Config(properties),
            TokenTimeout = Seconds(token),
            Watchdog = Seconds(watchdog),
        };

        ClusterSetupChecks.Check(design).Expect(expected);
    }

    [Test]
    public void the_commands_set_fitting_watchdog_timeouts(
        [Values("stonith-watchdog-timeout", "fencing-watchdog-timeout")] string name)
    {
        var design = s_well with
        {
            Config = Config(("have-watchdog", "true"), (name, "12")),
            TokenTimeout = Seconds(10),
            Watchdog = Seconds(8),
        };
        var findings = ClusterSetupChecks.Check(design).ToList();

        Assert.That(
            findings.The("sbd.watchdog").Remedy,
            Does.StartWith("set SBD_WATCHDOG_TIMEOUT=12, or at least 35 if there is a quorum device. "));
        Assert.That(
            findings.The("sbd.stonith-watchdog-timeout").Command,
            Is.EqualTo($"pcs property set {name}=16"));
    }

    [Test]
    public void an_unknown_watchdog_timeout_is_only_reported_if_there_is_a_watchdog()
    {
        ClusterSetupChecks.Check(s_well with { Config = Config(("have-watchdog", "true")) })
            .Expect("warning sbd.unknown");
        Assert.That(ClusterSetupChecks.Check(s_well with { Config = Config(("have-watchdog", "false")) }), Is.Empty);
    }

    [Test]
    public void quorum_problems_of_the_design_are_reported()
    {
        void Expect(string? id, VotesView votes) =>
            ClusterSetupChecks.Check(s_well with { Votes = Fact.Known(votes) }).Expect(id);

        Expect("warning quorum.wait-for-all", s_votes with { Total = 2, TwoNode = true, Quorum = 1 });
        Expect(null, s_votes with { Total = 2, TwoNode = true, Quorum = 1, WaitForAll = true });
        Expect("warning quorum.even", s_votes with { Total = 4, Quorum = 3 });
        Expect(null, s_votes with { Total = 4, Quorum = 3, AutoTieBreaker = true });
        Expect(null, s_votes with { Total = 4, Quorum = 3, Device = 1 });
        Assert.That(
            ClusterSetupChecks.Check(s_well with { Config = Config(("no-quorum-policy", "ignore")) }).Single().Command,
            Is.EqualTo("pcs property set no-quorum-policy=stop"));
    }

    [Test]
    public void unreadable_values_are_reported_as_unknown()
    {
        var nothing = new ClusterDesign
        {
            Config = Fact.Unknown<ClusterConfig>("x"),
            Votes = Fact.Unknown<VotesView>("x"),
            TokenTimeout = Fact.Unknown<TimeSpan>("x"),
            Watchdog = Fact.Unknown<TimeSpan>("x"),
        };

        ClusterSetupChecks.Check(nothing).Expect("warning corosync.unknown", "warning quorum.unknown");
    }

    private static Fact<TimeSpan> Seconds(int seconds) => Fact.Known(TimeSpan.FromSeconds(seconds));

    private static Fact<ClusterConfig> Config(params (string Name, string Value)[] properties) =>
        Fact.Known(Views.Config with { Properties = properties.ToDictionary(p => p.Name, p => p.Value) });
}
