using System.Globalization;
using NUnit.Framework;

namespace PcmkKpatch.Tests.Schedule;

public sealed class BlackoutTests
{
    private const string Utc = "UTC";

    private static readonly (string Name, string Text, string Zone, string Start, string End)[] s_blackouts =
    [
        ("a day", "2026-11-27", Utc, "2026-11-27T00:00Z", "2026-11-28T00:00Z"),
        ("in the zone's time", "2026-11-27", "Europe/Berlin", "2026-11-26T23:00Z", "2026-11-27T23:00Z"),
        ("a range over the year's end", "2026-12-24..2027-01-02", Utc, "2026-12-24T00:00Z", "2027-01-03T00:00Z"),
        ("a range of one day", "2026-12-24 .. 2026-12-24", Utc, "2026-12-24T00:00Z", "2026-12-25T00:00Z"),
        ("days that touch are one", "2026-12-24,2026-12-25", Utc, "2026-12-24T00:00Z", "2026-12-26T00:00Z"),
        ("ranges that overlap are one",
            "2026-12-26..2026-12-31, 2026-12-24..2026-12-28", Utc, "2026-12-24T00:00Z", "2027-01-01T00:00Z"),
        ("every year", "12-24..12-26", Utc, "2026-12-24T00:00Z", "2026-12-27T00:00Z"),
        ("every year, and in a far one", "12-24..12-26", Utc, "2199-12-24T00:00Z", "2199-12-27T00:00Z"),
        ("every year, over its end", "12-24..01-02", Utc, "2026-12-24T00:00Z", "2027-01-03T00:00Z"),
        ("every year, its last and its first day", "12-31, 01-01", Utc, "2026-12-31T00:00Z", "2027-01-02T00:00Z"),
        ("every year, and longer in one",
            "12-24..12-31, 2027-01-01..2027-01-06", Utc, "2026-12-24T00:00Z", "2027-01-07T00:00Z"),
        ("the leap day", "02-29", Utc, "2028-02-29T00:00Z", "2028-03-01T00:00Z"),
        ("over a leap day that is not there", "02-28..03-01", Utc, "2027-02-28T00:00Z", "2027-03-02T00:00Z"),
        ("a thousand years", "2026-01-01..2999-12-31", Utc, "2026-01-01T00:00Z", "3000-01-01T00:00Z"),
        ("all the year but a month", "02-01..12-31", Utc, "2026-02-01T00:00Z", "2027-01-01T00:00Z"),
        ("Berlin: a day of 23 hours", "2026-03-29", "Europe/Berlin", "2026-03-28T23:00Z", "2026-03-29T22:00Z"),
        ("Berlin: a day of 25 hours", "2026-10-25", "Europe/Berlin", "2026-10-24T22:00Z", "2026-10-25T23:00Z"),
        ("Lord Howe: a day of 23 hours and a half",
            "2026-10-04", "Australia/Lord_Howe", "2026-10-03T13:30Z", "2026-10-04T13:00Z"),
        ("Santiago: a midnight that does not exist",
            "2026-09-06", "America/Santiago", "2026-09-06T04:00Z", "2026-09-07T03:00Z"),
        ("Santiago: a day that is set back at its end",
            "2026-04-04", "America/Santiago", "2026-04-04T03:00Z", "2026-04-05T04:00Z"),
        // On 2026-10-25, the Azores set their clocks from 01:00 back to 00:00 at 01:00Z. So midnight comes at 00:00Z,
        // and again an hour later.
        ("Azores: until the last midnight", "2026-10-24", "Atlantic/Azores", "2026-10-24T00:00Z", "2026-10-25T01:00Z"),
        ("Azores: from the first midnight", "2026-10-25", "Atlantic/Azores", "2026-10-25T00:00Z", "2026-10-26T01:00Z"),
    ];

    [TestCaseSource(nameof(s_blackouts))]
    public void a_blackout_covers_whole_days(
        (string Name, string Text, string Zone, string Start, string End) blackout)
    {
        var (_, text, zone, start, end) = blackout;
        var (from, until) = (At(start), At(end));
        using (Assert.EnterMultipleScope())
        {
            Assert.That(Covers(text, zone, from.AddTicks(-1)), Is.Null, "just before");
            Assert.That(Covers(text, zone, from), Is.EqualTo(until), "at its start");
            Assert.That(Covers(text, zone, until.AddTicks(-1)), Is.EqualTo(until), "just before its end");
            Assert.That(Covers(text, zone, until), Is.Null, "at its end");
        }
    }

    [TestCase("")]
    [TestCase(" ")]
    public void an_empty_blackout_covers_nothing(string text) =>
        Assert.That(Covers(text, "UTC", At("2026-12-24T12:00Z")), Is.Null);

    [TestCase("christmas", "\"christmas\" is not a valid date")]
    [TestCase("2026-13-01", "\"2026-13-01\" is not a valid date")]
    [TestCase("2026-02-29", "\"2026-02-29\" is not a valid date")]
    [TestCase("02-30", "\"02-30\" is not a valid date")]
    [TestCase("0026-12-24", "\"0026-12-24\" is not a valid date")]
    [TestCase("1999-12-31", "\"1999-12-31\" is not a valid date")]
    [TestCase("3000-01-01", "\"3000-01-01\" is not a valid date")]
    [TestCase("2026-12", "\"2026-12\" is not a valid date")]
    [TestCase("2026-12-24T00:00", "\"2026-12-24T00:00\" is not a valid date")]
    [TestCase("202\u0666-12-24", "is not a valid date", TestName = "digits of another script")]
    [TestCase("2026-12-24..", "\"\" is not a valid date")]
    [TestCase("..2026-12-24", "\"\" is not a valid date")]
    [TestCase("2026-12-24...2026-12-26", "\"2026-12-24.\" is not a valid date")]
    [TestCase("2026-12-24..2026-12-25..2026-12-26", "is not a valid date")]
    [TestCase("2026-12-24..12-26", "only one date of \"2026-12-24..12-26\" has a year")]
    [TestCase("12-24..2026-12-26", "has a year")]
    [TestCase("2026-12-26..2026-12-24", "\"2026-12-26..2026-12-24\" ends before it begins")]
    [TestCase(",", "nothing but separators")]
    [TestCase("01/02/2030", "is ambiguous: it can mean 2030-01-02 or 2030-02-01")]
    [TestCase("12/24..01/06", "is ambiguous: it can mean 01-06 or 06-01")]
    [TestCase("24-12-26", "its year does not have four digits")]
    [TestCase("2026-12-24..23", "\"23\" is not a valid date")]
    [TestCase("2026-12-24\0", "a control character")]
    [TestCase("01-01..12-31", "it covers every day of the year")]
    [TestCase("07-01..06-30", "it covers every day of the year")]
    [TestCase("03-01..02-28", "it covers every day of the year")]
    [TestCase("01-01..06-30, 07-01..12-31", "it covers every day of the year")]
    public void a_malformed_value_is_reported_with_an_example(string text, string problem)
    {
        Assert.That(Blackout.Parse(text, out var error), Is.Null);
        Assert.That(
            error, Does.Contain(problem).And.Contains("write for example \"2026-12-24..2027-01-02, 2026-11-27\""));
    }

    [Test]
    public void a_long_value_is_refused()
    {
        Assert.That(Blackout.Parse(new string('1', 4001), out var error), Is.Null);
        Assert.That(error, Is.EqualTo("it is longer than 4000 characters"));
    }

    private static DateTimeOffset? Covers(string text, string zone, DateTimeOffset now) =>
        Of(text).Covers(now, TimeZoneInfo.FindSystemTimeZoneById(zone));

    private static Blackout Of(string text)
    {
        var blackout = Blackout.Parse(text, out var error);
        Assert.That(error, Is.Null);
        return blackout!;
    }

    private static DateTimeOffset At(string text) => DateTimeOffset.Parse(text, CultureInfo.InvariantCulture);
}
