using System.Globalization;
using NUnit.Framework;

namespace PcmkKpatch.Tests.Checks;

public sealed class ScheduleChecksTests
{
    private static readonly DateTimeOffset s_ended = new(2026, 3, 1, 22, 0, 0, TimeSpan.Zero);
    private static readonly TimeSpan s_delay = Parameters.Defaults.RetryDelay;

    [Test]
    public void a_property_that_cannot_be_read_prevents_a_run() => ScheduleChecks
        .CheckProperties(new HoldsView([], []) { Unreadable = ["pcmk-kpatch-quarantine-abc1-b"] })
        .Expect("record.unreadable");

    [Test]
    public void only_a_refusal_or_a_failed_drain_delays_the_next_run([Values] Verdict verdict) =>
        Assert.That(
            Delay(Last(verdict), TimeSpan.Zero)?.Id,
            Is.EqualTo(verdict is Verdict.Refused or Verdict.DrainFailed ? "schedule.postponed" : null));

    [TestCase(Verdict.DrainFailed, 0, 1)]
    [TestCase(Verdict.DrainFailed, 1, 1)]
    [TestCase(Verdict.DrainFailed, 2, 2)]
    [TestCase(Verdict.DrainFailed, 3, 4)]
    [TestCase(Verdict.DrainFailed, 7, 64)]
    [TestCase(Verdict.DrainFailed, 8, 96, TestName = "a day at most")]
    [TestCase(Verdict.DrainFailed, 5000, 96, TestName = "a day at most, however often")]
    [TestCase(Verdict.Refused, 1, 1)]
    [TestCase(Verdict.Refused, 2, 2)]
    [TestCase(Verdict.Refused, 3, 4)]
    [TestCase(Verdict.Refused, 4, 4)]
    [TestCase(Verdict.Refused, 5000, 4)]
    public void each_failure_doubles_the_delay_up_to_a_limit(Verdict verdict, int times, int delays)
    {
        var last = Last(verdict) with { TimesPostponed = times, Patch = Views.Module };
        Assert.That(Delay(last, (delays * s_delay) - TimeSpan.FromSeconds(1))?.Id, Is.EqualTo("schedule.postponed"));
        Assert.That(Delay(last, delays * s_delay), Is.Null);
    }

    [Test]
    public void the_number_of_runs_and_the_next_start_are_shown()
    {
        var last = Last(Verdict.Refused) with { Reason = "no" };
        Assert.That(
            Delay(last, TimeSpan.Zero)?.Why,
            Does.Contain("the last run ").And.Contain("2026-03-01 22:15:00 UTC"));
        Assert.That(
            Delay(last with { TimesPostponed = 5 }, TimeSpan.Zero)?.Why,
            Does.Contain("the last 5 runs ").And.Contain("2026-03-01 23:00:00 UTC"));
    }

    [Test]
    public void another_build_resets_the_delay()
    {
        var last = Last(Verdict.DrainFailed) with
        {
            TimesPostponed = 5,
            Patch = Views.Module with { BuildId = "0123" },
        };
        Assert.That(Delay(last, s_delay - TimeSpan.FromSeconds(1)), Is.Not.Null);
        Assert.That(Delay(last, s_delay), Is.Null);
    }

    [Test]
    public void a_changed_parameter_resets_the_delay() =>
        Assert.That(
            Delay(
                Last(Verdict.Refused) with
                {
                    TimesPostponed = 5,
                    Policy = Parameters.Defaults with { AllowStranded = "report" },
                },
                TimeSpan.Zero),
            Is.Null);

    [Test]
    public void a_hold_or_a_window_does_not_delay_the_next_run() =>
        Assert.That(Delay(Last(Verdict.Refused) with { RefusedBy = "schedule.hold" }, TimeSpan.Zero), Is.Null);

    [Test]
    public void an_end_in_the_future_is_ignored() =>
        Assert.That(Delay(Last(Verdict.Refused), TimeSpan.FromSeconds(-1)), Is.Null);

    [Test]
    public void a_node_without_a_last_run_may_start() =>
        Assert.That(
            ScheduleChecks.CheckRetryDelay(
                null, Views.Module, Parameters.Defaults, new Moment(s_ended, TimeSpan.Zero)),
            Is.Empty);

    // 2026-12-19 is a Saturday. A run may take 25 minutes.
    [TestCase("", "", "2026-12-19T12:00Z")]
    [TestCase("Sat 22:00-04:00", "12-24..12-26", "2026-12-19T21:00Z")]
    [TestCase("Sat 22:00-04:00", "12-24..12-26", "2026-12-20T02:35Z", TestName = "just time enough")]
    public void an_open_window_with_enough_time_has_no_issue(string window, string blackout, string now) =>
        Assert.That(OutOfHours(window, blackout, now), Is.Empty);

    [TestCase(
        "Sat 22:00-04:00",
        "",
        "2026-12-19T20:00Z",
        "schedule.window", "2026-12-19 21:00 UTC (Sat 2026-12-19 22:00 Europe/Berlin)")]
    [TestCase(
        "Sat 22:00-04:00",
        "",
        "2026-12-20T02:36Z",
        "schedule.time-left", "2026-12-26 21:00 UTC (Sat 2026-12-26 22:00 Europe/Berlin)")]
    [TestCase(
        "",
        "12-24..12-26",
        "2026-12-23T22:36Z",
        "schedule.time-left", "2026-12-26 23:00 UTC (Sun 2026-12-27 00:00 Europe/Berlin)")]
    [TestCase(
        "daily 23:00-03:00",
        "12-24..12-26",
        "2026-12-24T22:30Z",
        "schedule.blackout", "2026-12-26 23:00 UTC (Sun 2026-12-27 00:00 Europe/Berlin)")]
    public void too_little_time_is_reported_with_the_next_opening(
        string window, string blackout, string now, string id, string opening)
    {
        var refusal = OutOfHours(window, blackout, now).Single();

        Assert.That(refusal.Id, Is.EqualTo(id));
        Assert.That(refusal.Remedy, Does.Contain($"wait until {opening}"));
        Assert.That(refusal.Kind.ActionRequired, Is.False);
    }

    [Test]
    public void a_blackout_and_a_closed_window_are_both_reported() =>
        OutOfHours("Sat 22:00-04:00", "12-24..12-26", "2026-12-24T12:00Z")
            .Expect("schedule.blackout", "schedule.window");

    [TestCase("daily 22:00-22:24", "")]
    [TestCase("Sat 22:00-04:00", "2026-12-01..2998-12-31")]
    [TestCase("Sun 02:00-02:24", "", TestName = "except in the night in which the clocks are set back")]
    public void you_must_act_if_no_window_has_room_for_a_run(string window, string blackout)
    {
        var refusals = OutOfHours(window, blackout, "2026-12-24T21:00Z");

        refusals.Expect("schedule.too-short");
        Assert.That(refusals[0].Kind.ActionRequired, Is.True);
    }

    [Test]
    public void a_hold_applies_to_its_node_or_to_all_until_it_ends()
    {
        Hold[] holds = [Hold.Of("a", s_ended.AddHours(1), "firmware", "anna"), Hold.Of(null, null, "", null)];

        var issues = ScheduleChecks.CheckHolds(holds, "a", At(s_ended)).ToList();
        issues.Expect("schedule.hold", "schedule.hold-all");
        Assert.That(issues[0].Why, Is.EqualTo("anna has put a on hold until 2026-03-01 23:00:00 UTC: firmware"));
        Assert.That(issues[1].Why, Is.EqualTo("an unknown user has put all nodes on hold"));
        Assert.That(ScheduleChecks.CheckHolds(holds[..1], "b", At(s_ended)), Is.Empty);
        Assert.That(ScheduleChecks.CheckHolds(holds[..1], "a", At(s_ended.AddHours(1))), Is.Empty);
        Assert.That(ScheduleChecks.CheckHolds([], "a", At(s_ended)), Is.Empty);
    }

    // A node publishes the first reason. If only the hold of all nodes ends, it still does not take part.
    [Test]
    public void the_hold_of_the_node_comes_before_the_one_of_all_nodes()
    {
        Hold[] holds = [Hold.Of(null, null, "", "anna"), Hold.Of("a", null, "", "anna")];

        ScheduleChecks.CheckHolds(holds, "a", At(s_ended)).ToList().Expect("schedule.hold", "schedule.hold-all");
    }

    [Test]
    public void an_unreadable_hold_applies_to_every_node()
    {
        var refusal = ScheduleChecks.CheckHolds([Hold.Parse("hold v2 node=b")], "a", At(s_ended)).Single();

        Assert.That(refusal.Id, Is.EqualTo("schedule.hold-unknown"));
    }

    [Test]
    public void an_unreadable_record_needs_an_administrator()
    {
        Assert.That(ScheduleChecks.CheckRecords(null), Is.Empty);
        var refusal = ScheduleChecks
            .CheckRecords("/last.json cannot be read: a newer pcmk-kpatch wrote it (format 2): upgrade this node")
            .Single();

        Assert.That((refusal.Id, refusal.Kind.ActionRequired), Is.EqualTo(("schedule.record-unknown", true)));
        Assert.That(refusal.Why, Does.Contain("/last.json"));
    }

    private static List<Issue> OutOfHours(string window, string blackout, string now)
    {
        var timetable = new Timetable(
            Windows.Parse(window, out _)!,
            Blackout.Parse(blackout, out _)!,
            TimeZoneInfo.FindSystemTimeZoneById("Europe/Berlin"));
        return
        [
            .. ScheduleChecks.CheckTimetable(
                timetable, TimeSpan.FromMinutes(25), At(DateTimeOffset.Parse(now, CultureInfo.InvariantCulture))),
        ];
    }

    private static Moment At(DateTimeOffset wall) => new(wall, TimeSpan.Zero);

    private static Issue? Delay(Run last, TimeSpan later) =>
        ScheduleChecks
            .CheckRetryDelay(last, Views.Module, Parameters.Defaults, new Moment(s_ended + later, TimeSpan.Zero))
            .SingleOrDefault();

    private static Run Last(Verdict verdict) => Views.Run with { Ended = s_ended, Verdict = verdict };
}
