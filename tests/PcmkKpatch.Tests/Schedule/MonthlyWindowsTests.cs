using System.Globalization;
using NUnit.Framework;

namespace PcmkKpatch.Tests.Schedule;

/// <summary>Windows on days of the month, and typed ranges. OwnersTests compares the dates with systemd.</summary>
public sealed class MonthlyWindowsTests
{
    // A Sunday, at 23:15 in Berlin.
    private static readonly DateTimeOffset s_now = At("2026-03-01T22:15Z");
    private static readonly TimeZoneInfo s_berlin = TimeZoneInfo.FindSystemTimeZoneById("Europe/Berlin");

    [TestCase("second Saturday 22:00-04:00", "second Sat 22:00-04:00", "2026-03-14T22:00Z", "2026-03-15T04:00Z")]
    [TestCase("2nd Sat 10pm-4am", "second Sat 22:00-04:00", "2026-03-14T22:00Z", "2026-03-15T04:00Z")]
    [TestCase("last Sunday", "last Sun 00:00-24:00", "2026-03-29T00:00Z", "2026-03-30T00:00Z")]
    [TestCase("02:00-05:00 on the last Sunday of the month", "last Sun 02:00-05:00", "2026-03-29T02:00Z",
        "2026-03-29T05:00Z")]
    [TestCase("1st, 3rd Tue 01:00-02:00", "first and third Tue 01:00-02:00", "2026-03-03T01:00Z", "2026-03-03T02:00Z")]
    [TestCase("second Sat 18:00 - Mon 04:00", "second Sat 18:00-Mon 04:00", "2026-03-14T18:00Z", "2026-03-16T04:00Z")]
    [TestCase("second Sat 22:00-Sun 04:00", "second Sat 22:00-04:00", "2026-03-14T22:00Z", "2026-03-15T04:00Z")]
    [TestCase("Fri after the last Tue", "Fri after the last Tue 00:00-24:00", "2026-04-03T00:00Z", "2026-04-04T00:00Z")]
    [TestCase("third Sat of each quarter", "third Sat of each quarter 00:00-24:00", "2026-04-18T00:00Z",
        "2026-04-19T00:00Z")]
    [TestCase("Sat *-*-12..18, 22:00-04:00", "Sat *-*-12..18 22:00-04:00", "2026-03-14T22:00Z", "2026-03-15T04:00Z")]
    [TestCase("*-08-*", "daily *-08-* 00:00-24:00", "2026-08-01T00:00Z", "2026-09-01T00:00Z")]
    public void a_window_knows_the_days_of_a_month(string text, string plain, string opens, string closes)
    {
        var windows = Windows.Parse(text, out var error);

        Assert.That((error, $"{windows}", $"{Windows.Parse(plain, out _)}"), Is.EqualTo(((string?)null, plain, plain)));
        Assert.That(windows!.NextOpening(s_now, TimeZoneInfo.Utc), Is.EqualTo(At(opens)));
        Assert.That(windows.Open(At(closes).AddMinutes(-1), TimeZoneInfo.Utc), Is.EqualTo(At(closes)));
    }

    [TestCase("every second Saturday 22:00-04:00", "is not one day")]
    [TestCase("second weekend", "is not one day")]
    [TestCase("second Sat,Sun 22:00-04:00", "is not one day")]
    [TestCase("second 22:00-04:00", "is not one day")]
    [TestCase("fifth Sat", "is not a day")]
    [TestCase("*-02-30 22:00-04:00", "is no date of any year")]
    [TestCase("Sat *-13-01 22:00-04:00", "is no date of any year")]
    [TestCase("Sat *-*-14..08 22:00-04:00", "is no date of any year")]
    [TestCase("Sat *-*-01/0 22:00-04:00", "is no date of any year")]
    [TestCase("Sat *-*-08..14 22:00", "has no start and end")]
    [TestCase("Mon-Fri 9:00-5:00", "it can mean 09:00-17:00 or 09:00-05:00")]
    [TestCase("Mon 09:00-5:30", "it can mean 09:00-17:30 or 09:00-05:30")]
    public void what_is_unclear_is_refused(string text, string problem)
    {
        Assert.That(Windows.Parse(text, out var error), Is.Null);
        Assert.That(error, Does.Contain(problem));
    }

    [TestCase("Sat 22:00-04:00", "2026-03-07T21:00Z", "2026-03-08T03:00Z")]
    [TestCase("Sun 02:00-05:00", "2026-03-08T01:00Z", "2026-03-08T04:00Z")]
    [TestCase("Sun 22:00-04:00", "2026-03-01T21:00Z", "2026-03-02T03:00Z", TestName = "the range that has begun")]
    [TestCase("23:30-02:00", "2026-03-01T22:30Z", "2026-03-02T01:00Z")]
    [TestCase("tomorrow 10pm-4am", "2026-03-02T21:00Z", "2026-03-03T03:00Z")]
    [TestCase("Fri 22:00-Mon 04:00", "2026-02-27T21:00Z", "2026-03-02T03:00Z")]
    [TestCase("Sat 22:00-04:00 UTC", "2026-03-07T22:00Z", "2026-03-08T04:00Z")]
    [TestCase("2026-03-28 22:00..04:00", "2026-03-28T21:00Z", "2026-03-29T02:00Z")]
    [TestCase("2026-03-28 18:00-23:00", "2026-03-28T17:00Z", "2026-03-28T22:00Z")]
    [TestCase("2026-04-04T22:00 to 2026-04-05T04:00", "2026-04-04T20:00Z", "2026-04-05T02:00Z")]
    [TestCase("2026-04-04T22:00-04:00", "2026-04-05T02:00Z", null, TestName = "ISO 8601 has an offset there")]
    [TestCase("2026-04-04 22:00:00-04:00", "2026-04-05T02:00Z", null)]
    [TestCase("2026-04-04 22:00 -04:00", "2026-04-05T02:00Z", null)]
    [TestCase("3d", "2026-03-04T22:15Z", null)]
    public void a_typed_time_may_have_an_end(string text, string from, string? until) => Assert.That(
        TypedTime.FutureRange(text, s_now, s_berlin, out var error),
        Is.EqualTo((At(from), until is null ? (DateTimeOffset?)null : At(until))),
        error);

    [TestCase("2026-04-04 22:00-04:00", "it can mean a range until 04:00 (with --at: 22:00..04:00), or a time zone")]
    [TestCase("Mon 9:00-5:00", "it can mean 09:00-17:00 or 09:00-05:00")]
    [TestCase("02:00-05:00", "is in the past")]
    [TestCase("2026-04-05 22:00..2026-04-04 04:00", "ends before it begins")]
    [TestCase("Sat 22:00-25:00", "is no time of day")]
    public void a_range_that_is_unclear_is_refused(string text, string problem)
    {
        Assert.That(TypedTime.FutureRange(text, s_now, s_berlin, out var error), Is.Null);
        Assert.That(error, Does.Contain(problem));
    }

    [TestCase("Sun 02:00-05:00")]
    [TestCase("2026-04-04 02:00-5")]
    public void a_range_is_not_taken_for_a_moment_in_another_zone(string text)
    {
        Assert.That(TypedTime.Future(text, s_now, s_berlin, out var error), Is.Null);
        Assert.That(error, Does.Contain("is ambiguous"));
    }

    private static DateTimeOffset At(string text) => DateTimeOffset.Parse(text, CultureInfo.InvariantCulture);
}
