using System.Globalization;
using NUnit.Framework;

namespace PcmkKpatch.Tests.Runs;

public sealed class PolicyTests
{
    private static readonly DateTimeOffset s_taken = new(2026, 3, 1, 22, 0, 0, TimeSpan.Zero);
    private static readonly TimeSpan s_uptime = TimeSpan.FromDays(3);
    private static readonly TimeSpan s_guess = TimeSpan.FromMinutes(12);

    // Only live migrations may take longer than the time limits. Otherwise, the worker was stopped for a while.
    [TestCase(7, 1, 7)]
    [TestCase(95, 60, 95)]
    [TestCase(600, 1, 12)]
    public void the_next_run_is_expected_to_take_as_long_as_the_last_successful_one(int minutes, int drain, int next)
    {
        var last = Last(TimeSpan.FromMinutes(minutes)) with
        {
            DrainRecord = new DrainRecord { DrainTime = TimeSpan.FromMinutes(drain) },
        };

        Assert.That(Estimate(last), Is.EqualTo(TimeSpan.FromMinutes(next)));
    }

    [Test]
    public void waiting_for_the_token_does_not_count() =>
        Assert.That(
            Estimate(Last(TimeSpan.FromMinutes(7)) with { Started = s_taken.AddDays(-3) }),
            Is.EqualTo(TimeSpan.FromMinutes(7)));

    [Test]
    public void without_a_last_run_the_duration_is_estimated_from_soak_and_timeouts()
    {
        Assert.That(Estimate(null), Is.EqualTo(s_guess));
        Assert.That(
            Run.Estimate(
                Parameters.Defaults with { Soak = TimeSpan.FromHours(1), TransitionTimeout = TimeSpan.FromMinutes(2) },
                last: null,
                Work.None),
            Is.EqualTo(TimeSpan.FromMinutes(72)));
    }

    [Test]
    public void a_failed_run_is_not_used_for_the_estimate([Values] Verdict verdict) =>
        Assert.That(
            Estimate(Last(TimeSpan.FromMinutes(7)) with { Verdict = verdict }),
            Is.EqualTo(verdict.IsSuccess() ? TimeSpan.FromMinutes(7) : s_guess));

    [Test]
    public void a_run_that_had_no_token_or_only_released_it_again_is_not_used_for_the_estimate()
    {
        Assert.That(Estimate(Last(TimeSpan.FromMinutes(7)) with { TokenSince = null }), Is.EqualTo(s_guess));
        Assert.That(Estimate(Last(TimeSpan.FromMinutes(7)) with { IsReleaseRetry = true }), Is.EqualTo(s_guess));
    }

    [TestCase(-3)]
    [TestCase(1)]
    [TestCase(400 * 24)]
    public void setting_the_clock_during_a_run_does_not_change_the_estimate(int hours) =>
        Assert.That(
            Estimate(Last(TimeSpan.FromMinutes(7)) with { TokenTaken = s_taken, Ended = s_taken.AddHours(hours) }),
            Is.EqualTo(TimeSpan.FromMinutes(7)));

    // The time since boot begins again with a reboot, so the clock has to do.
    [TestCase(0, 32)]
    [TestCase(-1, 32)]
    [TestCase(55, 55)]
    [TestCase(400 * 24 * 60, 32)]
    public void a_run_with_a_reboot_is_measured_by_the_clock(int minutes, int expected)
    {
        var policy = Parameters.Defaults with { Reboot = KernelReboot.Yes };
        var reboot = new Work(new BootKernel("1", "2"));
        var last = Views.Run.With(reboot) with
        {
            TokenTaken = s_taken,
            Ended = s_taken.AddMinutes(minutes),
            Verdict = Verdict.Patched,
        };

        Assert.That(Run.Estimate(policy, last, reboot), Is.EqualTo(TimeSpan.FromMinutes(expected)));
        Assert.That(Run.Estimate(policy, last, Work.None), Is.EqualTo(s_guess));
    }

    [Test]
    public void the_estimate_is_never_shorter_than_the_soak() =>
        Assert.That(
            Run.Estimate(
                Parameters.Defaults with { Soak = TimeSpan.FromHours(2) }, Last(TimeSpan.FromMinutes(7)), Work.None),
            Is.EqualTo(TimeSpan.FromHours(2)));

    // The node is back in service by then, and no resource moves any more.
    [Test]
    public void a_pause_counts_for_the_token_but_not_for_the_window()
    {
        var policy = Parameters.Defaults with { Pause = TimeSpan.FromHours(8) };
        var last = Last(TimeSpan.FromHours(8) + TimeSpan.FromMinutes(7)) with { PauseTime = TimeSpan.FromHours(8) };

        Assert.That(Run.Estimate(policy, last, Work.None), Is.EqualTo(TimeSpan.FromMinutes(7)));
        Assert.That(Run.Estimate(policy, null, Work.None), Is.EqualTo(s_guess));
        Assert.That(policy.LongestRun, Is.EqualTo(Parameters.Defaults.LongestRun + TimeSpan.FromHours(8)));
    }

    // 22:00 in Berlin is 21:00 UTC in winter and 20:00 UTC in summer. The 24th of December begins there at 23:00 UTC of
    // the day before.
    [TestCase("2026-12-19T20:59Z", false)]
    [TestCase("2026-12-19T21:00Z", true)]
    [TestCase("2026-07-19T19:59Z", false)]
    [TestCase("2026-07-19T20:00Z", true)]
    [TestCase("2026-12-23T22:59Z", true)]
    [TestCase("2026-12-23T23:00Z", false)]
    public void windows_and_blackouts_use_the_time_zone(string now, bool open)
    {
        var policy = Parameters.Defaults with
        {
            Window = "daily 22:00-02:00",
            Blackout = "12-24",
            TimeZone = "Europe/Berlin",
        };

        Assert.That(
            policy.Timetable().Open(DateTimeOffset.Parse(now, CultureInfo.InvariantCulture)),
            open ? Is.Not.Null : Is.Null);
    }

    [Test]
    public void without_a_time_zone_the_nodes_own_is_used()
    {
        var timetable = Parameters.Defaults.Timetable();

        Assert.That(timetable.Zone, Is.EqualTo(TimeZoneInfo.Local));
        Assert.That(
            timetable.Open(s_taken), Is.EqualTo(DateTimeOffset.MaxValue), "and without a window it is always open");
    }

    // As with "timedatectl set-timezone" while a worker waits.
    [Test]
    [NonParallelizable]
    public void a_new_time_zone_of_the_node_is_used_at_once()
    {
        const string Variable = "TZ";
        var before = Environment.GetEnvironmentVariable(Variable);
        var policy = Parameters.Defaults with { Window = "daily 22:00-02:00" };
        Assert.That(policy.Timetable().Zone, Is.EqualTo(TimeZoneInfo.Local));
        try
        {
            Environment.SetEnvironmentVariable(Variable, "Asia/Tokyo");
            Assert.That(policy.Timetable().Zone.BaseUtcOffset, Is.EqualTo(TimeSpan.FromHours(9)));
        }
        finally
        {
            Environment.SetEnvironmentVariable(Variable, before);
            TimeZoneInfo.ClearCachedData();
        }
    }

    [TestCase("", "")]
    [TestCase("web", "web")]
    [TestCase(" web , db ", "web|db")]
    [TestCase("*", "*")]
    public void allow_stranded_is_a_list_of_resources(string text, string ids) =>
        Assert.That(
            (Parameters.Defaults with { AllowStranded = text }).Stranded(),
            Is.EqualTo(ids.Split('|', StringSplitOptions.RemoveEmptyEntries)));

    [TestCase("", GateLevel.Refuse)]
    [TestCase("fencing.disabled=warn", GateLevel.Warn)]
    public void the_levels_follow_the_gates_parameter(string gates, GateLevel level) =>
        Assert.That(LevelOfDisabledFencing(gates), Is.EqualTo(level));

    // The journal was written by a newer version.
    [Test]
    public void unknown_gates_keep_the_default_levels() =>
        Assert.That(LevelOfDisabledFencing("fencing.disabled=off, moon.full=warn"), Is.EqualTo(GateLevel.Refuse));

    private static GateLevel LevelOfDisabledFencing(string gates) =>
        (Parameters.Defaults with { Gates = gates }).Levels(DrainMode.Standby)
            .LevelOf(Catalogue.FencingDisabled.With());

    private static TimeSpan Estimate(Run? last) => Run.Estimate(Parameters.Defaults, last, Work.None);

    private static Run Last(TimeSpan length) =>
        Views.Run with { TokenSince = s_uptime, PhaseSince = s_uptime + length, Verdict = Verdict.Patched };
}
