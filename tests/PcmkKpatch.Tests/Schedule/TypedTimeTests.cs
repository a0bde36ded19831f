using System.Globalization;
using NUnit.Framework;

namespace PcmkKpatch.Tests.Schedule;

public sealed class TypedTimeTests
{
    private static readonly DateTimeOffset s_now = At("2026-03-01T22:15:20Z");
    private static readonly TimeZoneInfo s_zone = TimeZoneInfo.FindSystemTimeZoneById("Europe/Berlin");

    [TestCase("2026-02-01", "2026-01-31T23:00Z")]
    [TestCase("2026-02-01T06:00", "2026-02-01T05:00Z")]
    [TestCase("2026-02-01T06:00:30Z", "2026-02-01T06:00:30Z")]
    [TestCase(
        "2025-10-26T02:30",
        "2025-10-26T00:30Z",
        TestName = "a time that occurs twice means the first one")]
    [TestCase("2h", "2026-03-01T20:15:20Z", TestName = "a duration means so long ago")]
    [TestCase("3d", "2026-02-26T22:15:20Z")]
    [TestCase("0s", "2026-03-01T22:15:20Z")]
    [TestCase("now", "2026-03-01T22:15:20Z")]
    [TestCase("-2h", "2026-03-01T20:15:20Z")]
    [TestCase("2 hours ago", "2026-03-01T20:15:20Z")]
    [TestCase("yesterday", "2026-02-27T23:00Z")]
    [TestCase("Friday", "2026-02-26T23:00Z")]
    [TestCase("06:00", "2026-03-01T05:00Z")]
    [TestCase("epoch", "1970-01-01T00:00Z")]
    [TestCase("99-12-31", "1999-12-30T23:00Z")]
    public void a_past_time_or_duration_is_accepted(string typed, string moment)
    {
        Assert.That(Past(typed, out var error), Is.EqualTo(At(moment)), error);
        Assert.That(error, Is.Null);
    }

    [TestCase("2026-03-02", "is in the future; write an earlier time, for example 2026-12-01")]
    [TestCase("9999-12-31", "is in the future")]
    [TestCase("formerly", "is not a valid date; write for example 2026-12-01")]
    [TestCase("", "is not a valid time")]
    [TestCase("+2h", "is in the future")]
    public void any_other_input_is_refused(string typed, string expected)
    {
        Assert.That(Past(typed, out var error), Is.Null);
        Assert.That(error, Does.StartWith($"\"{typed}\" {expected}"));
    }

    [TestCase("2026-12-01", "2026-11-30T23:00Z")]
    [TestCase("2026-07-01", "2026-06-30T22:00Z", TestName = "in summer")]
    [TestCase("2026-12-01T06:00", "2026-12-01T05:00Z")]
    [TestCase("2026-12-01T06:00:00", "2026-12-01T05:00Z")]
    [TestCase("2026-12-01T06:00:01", "2026-12-01T05:01Z", TestName = "to the full minute")]
    [TestCase("2026-12-01T06:00Z", "2026-12-01T06:00Z")]
    [TestCase("2026-12-01T06:00:30Z", "2026-12-01T06:01Z")]
    [TestCase("2026-12-01T06:00-05:00", "2026-12-01T11:00Z")]
    [TestCase("2026-12-01T06:00:00+05:30", "2026-12-01T00:30Z")]
    [TestCase("2026-10-25T02:30", "2026-10-25T01:30Z", TestName = "a time that comes twice is over when it came twice")]
    [TestCase("2026-03-29T02:30", "2026-03-29T01:00Z", TestName = "a time that never comes is the first one after it")]
    [TestCase("2h", "2026-03-02T00:16Z")]
    [TestCase("90min", "2026-03-01T23:46Z")]
    [TestCase("3d", "2026-03-04T22:16Z")]
    [TestCase("+1", "2026-03-01T22:16Z")]
    [TestCase("48hr", "2026-03-03T22:16Z")]
    [TestCase("2036-03-01T00:00Z", "2036-03-01T00:00Z")]
    [TestCase("3 days", "2026-03-04T22:16Z")]
    [TestCase("in 1h30m", "2026-03-01T23:46Z")]
    [TestCase("2w left", "2026-03-15T22:16Z")]
    [TestCase("P3D", "2026-03-04T22:16Z")]
    [TestCase("tomorrow", "2026-03-01T23:00Z")]
    [TestCase("Tomorrow at 6am", "2026-03-02T05:00Z")]
    [TestCase("Sunday", "2026-03-07T23:00Z")]
    [TestCase("Sun 23:30", "2026-03-01T22:30Z")]
    [TestCase("23:30:00", "2026-03-01T22:30Z")]
    [TestCase("20300301", "2030-02-28T23:00Z")]
    [TestCase("01.12.2026", "2026-11-30T23:00Z")]
    [TestCase("1 Dec 2026 6:00 pm", "2026-12-01T17:00Z")]
    [TestCase("2026-12-01Z", "2026-12-01T00:00Z")]
    [TestCase("2026-12-01 24:00", "2026-12-01T23:00Z")]
    [TestCase("2030-03-01 06:00 UTC", "2030-03-01T06:00Z")]
    [TestCase("2030-03-01 06:00 utc+2", "2030-03-01T04:00Z")]
    [TestCase("2030-03-01 06:00 CET", "2030-03-01T05:00Z")]
    [TestCase("2030-03-01 06:00 CEST", "2030-03-01T04:00Z")]
    [TestCase("Fri 2030-03-01 06:00 asia/tokyo", "2030-02-28T21:00Z")]
    [TestCase("Fri Mar  1 06:00:00 UTC 2030", "2030-03-01T06:00Z")]
    [TestCase("Fri, 01 Mar 2030 06:00:00 +0100", "2030-03-01T05:00Z")]
    [TestCase("@1900000020", "2030-03-17T17:47Z")]
    public void a_future_time_or_duration_is_accepted(string typed, string moment)
    {
        Assert.That(Future(typed, out var error), Is.EqualTo(At(moment)), error);
        Assert.That(error, Is.Null);
    }

    [TestCase("")]
    [TestCase("2026-02-30")]
    [TestCase("d")]
    [TestCase("٣d")]
    public void an_invalid_time_is_reported(string typed)
    {
        Assert.That(Future(typed, out var error), Is.Null);
        Assert.That(
            error,
            Does.StartWith($"\"{typed}\"").And.Contain("2026-12-01T06:00"));
    }

    [TestCase("01/02/2030", "is ambiguous: it can mean 2030-01-02 or 2030-02-01")]
    [TestCase("2200", "is ambiguous: it can mean 2200s or the time 22:00")]
    [TestCase("6.30", "is ambiguous: it can mean 6.30s or the time 06:30")]
    [TestCase("90", "is ambiguous: it can mean 90s or 90min")]
    [TestCase("20300230", "is not a valid date")]
    [TestCase("12-24", "has no year")]
    [TestCase("Sat 2030-03-01", "is a Friday")]
    [TestCase("2026-12-01T25:00", "\"25:00\" is no time of day")]
    [TestCase("2026-12-01 06:00 IST", "\"IST\" is no time zone")]
    [TestCase("2026-12-01 06:00 +15", "\"+15\" is no time zone")]
    [TestCase("3 dyas", "\"dyas\" is not a unit of time")]
    [TestCase("1h30", "one of its numbers has no unit")]
    [TestCase("+2h ago", "is not a valid")]
    public void a_refusal_names_its_cause(string typed, string cause)
    {
        Assert.That(Future(typed, out var error), Is.Null);
        Assert.That(error, Does.Contain(cause));
    }

    [TestCase("-2h")]
    [TestCase("06:00")]
    [TestCase("0001-01-01T00:00+14:00")]
    [TestCase("2026-03-01")]
    [TestCase("2026-03-01T22:15:20Z")]
    [TestCase("2026-03-01T23:15")]
    [TestCase("0001-01-01")]
    [TestCase("1969-12-31T23:59Z")]
    [TestCase("0s")]
    public void a_time_in_the_past_is_refused(string typed)
    {
        Assert.That(Future(typed, out var error), Is.Null);
        Assert.That(error, Does.StartWith($"\"{typed}\" is in the past; write a later time"));
    }

    [TestCase("2036-03-02")]
    [TestCase("9999-12-31")]
    [TestCase("9999-12-31T23:59:59")]
    [TestCase("9999-12-31T23:59:59Z")]
    [TestCase("9999-12-31T23:59-12:00")]
    [TestCase("3700d")]
    [TestCase("9999999999d")]
    [TestCase("infinity")]
    public void a_time_in_the_far_future_is_refused(string typed)
    {
        Assert.That(Future(typed, out var error), Is.Null);
        Assert.That(error, Is.EqualTo($"\"{typed}\" is too far away; write an earlier time, or leave it out"));
    }

    [Test]
    public void unprintable_input_is_shown_safely()
    {
        Assert.That(Future("\u001b[2J" + new string('x', 5000), out var error), Is.Null);
        Assert.That(error, Does.StartWith("\"?[2Jx").And.Length.LessThan(200));
    }

    private static DateTimeOffset? Past(string typed, out string? error) =>
        TypedTime.Past(typed, s_now, s_zone, out error);

    private static DateTimeOffset? Future(string typed, out string? error) =>
        TypedTime.Future(typed, s_now, s_zone, out error);

    private static DateTimeOffset At(string moment) => DateTimeOffset.Parse(moment, CultureInfo.InvariantCulture);
}
