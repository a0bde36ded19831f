using System.Globalization;
using NUnit.Framework;

namespace PcmkKpatch.Tests.Schedule;

public sealed class WindowsTests
{
    private const string Utc = "UTC";
    private const string Berlin = "Europe/Berlin";
    private const string NewYork = "America/New_York";
    private const string LordHowe = "Australia/Lord_Howe";
    private const string Never = "9999-12-31T23:59:59.9999999Z";

    private static readonly (string Name, string Text, string Zone, string Start, string End)[] s_windows =
    [
        // An ordinary week: 2026-03-07 is a Saturday.
        ("Sat 22:00-23:00", "Sat 22:00-23:00", Utc, "2026-03-07T22:00Z", "2026-03-07T23:00Z"),
        ("over midnight", "Sat 22:00-04:00", Utc, "2026-03-07T22:00Z", "2026-03-08T04:00Z"),
        ("until midnight, as the next day's 00:00", "Sat 22:00-00:00", Utc, "2026-03-07T22:00Z", "2026-03-08T00:00Z"),
        ("until midnight, as 24:00", "Sat 22:00-24:00", Utc, "2026-03-07T22:00Z", "2026-03-08T00:00Z"),
        ("a whole day", "Sat 00:00-24:00", Utc, "2026-03-07T00:00Z", "2026-03-08T00:00Z"),
        ("a day from one evening to the next", "Sat 22:00-22:00", Utc, "2026-03-07T22:00Z", "2026-03-08T22:00Z"),
        ("in the zone's time", "Sat 22:00-04:00", Berlin, "2026-03-07T21:00Z", "2026-03-08T03:00Z"),
        ("windows that overlap are one",
            "Sat 22:00-02:00; Sun 01:00-05:00", Utc, "2026-03-07T22:00Z", "2026-03-08T05:00Z"),
        ("windows that touch are one, in whichever order",
            "Sun 00:00-05:00; Sat 22:00-24:00", Utc, "2026-03-07T22:00Z", "2026-03-08T05:00Z"),
        ("one window within another",
            "Sat 20:00-23:00; Sat 21:00-22:00", Utc, "2026-03-07T20:00Z", "2026-03-07T23:00Z"),
        ("a range over the week's end", "Fri..Mon 00:00-24:00", Utc, "2026-03-06T00:00Z", "2026-03-10T00:00Z"),
        ("blanks and small letters do not matter",
            "Mon, sat , WED 10:00 - 11:00", Utc, "2026-03-07T10:00Z", "2026-03-07T11:00Z"),
        ("a range of one day", "Sat..Sat 10:00-11:00", Utc, "2026-03-07T10:00Z", "2026-03-07T11:00Z"),
        ("daily 10:00-11:00", "daily 10:00-11:00", Utc, "2026-03-07T10:00Z", "2026-03-07T11:00Z"),
        // Berlin, 2026-03-29: 02:00 becomes 03:00 at 01:00Z.
        ("Berlin: over midnight into spring", "Sat 22:00-04:00", Berlin, "2026-03-28T21:00Z", "2026-03-29T02:00Z"),
        ("Berlin: a start that does not exist", "Sun 02:30-05:00", Berlin, "2026-03-29T01:00Z", "2026-03-29T03:00Z"),
        ("Berlin: an end that does not exist", "Sat 22:00-02:30", Berlin, "2026-03-28T21:00Z", "2026-03-29T01:00Z"),
        ("Berlin: the end at which the gap begins",
            "Sat 22:00-02:00", Berlin, "2026-03-28T21:00Z", "2026-03-29T01:00Z"),
        ("Berlin: the start with which the gap ends",
            "Sun 03:00-04:00", Berlin, "2026-03-29T01:00Z", "2026-03-29T02:00Z"),
        ("Berlin: the pause falls into the gap",
            "Sat 22:00-02:10; Sun 02:50-04:00", Berlin, "2026-03-28T21:00Z", "2026-03-29T02:00Z"),
        // Berlin, 2026-10-25: 03:00 becomes 02:00 at 01:00Z.
        ("Berlin: over midnight into autumn", "Sat 22:00-04:00", Berlin, "2026-10-24T20:00Z", "2026-10-25T03:00Z"),
        ("Berlin: an end that comes twice", "Sat 22:00-02:30", Berlin, "2026-10-24T20:00Z", "2026-10-25T01:30Z"),
        ("Berlin: a start that comes twice", "Sun 02:30-04:00", Berlin, "2026-10-25T00:30Z", "2026-10-25T03:00Z"),
        ("Berlin: both come twice", "Sun 02:15-02:45", Berlin, "2026-10-25T00:15Z", "2026-10-25T01:45Z"),
        // New York, 2026-03-08: 02:00 becomes 03:00 at 07:00Z; 2026-11-01: 02:00 becomes 01:00 at 06:00Z.
        ("New York: an end that does not exist", "Sat 23:00-02:30", NewYork, "2026-03-08T04:00Z", "2026-03-08T07:00Z"),
        ("New York: a start that does not exist", "Sun 02:00-06:00", NewYork, "2026-03-08T07:00Z", "2026-03-08T10:00Z"),
        ("New York: an end that comes twice", "Sat 23:00-01:30", NewYork, "2026-11-01T03:00Z", "2026-11-01T06:30Z"),
        ("New York: a start that comes twice", "Sun 01:30-03:00", NewYork, "2026-11-01T05:30Z", "2026-11-01T08:00Z"),
        // Lord Howe changes by half an hour: on 2026-10-04, 02:00 becomes 02:30 at 15:30Z of the day before, and on
        // 2026-04-05, 02:00 becomes 01:30 at 15:00Z of the day before.
        ("Lord Howe: an end that does not exist",
            "Sat 23:00-02:15", LordHowe, "2026-10-03T12:30Z", "2026-10-03T15:30Z"),
        ("Lord Howe: a start that does not exist",
            "Sun 02:15-03:00", LordHowe, "2026-10-03T15:30Z", "2026-10-03T16:00Z"),
        ("Lord Howe: an end that comes twice", "Sat 23:00-01:45", LordHowe, "2026-04-04T12:00Z", "2026-04-04T15:15Z"),
        ("Lord Howe: a start that comes twice", "Sun 01:45-03:00", LordHowe, "2026-04-04T14:45Z", "2026-04-04T16:30Z"),
        // Santiago changes at midnight: on 2026-04-05, 00:00 becomes 23:00 at 03:00Z, and on 2026-09-06, 00:00 becomes
        // 01:00 at 04:00Z.
        ("Santiago: set back at midnight",
            "Sat 22:00-24:00", "America/Santiago", "2026-04-05T01:00Z", "2026-04-05T04:00Z"),
        ("Santiago: set forward at midnight",
            "Sun 00:00-03:00", "America/Santiago", "2026-09-06T04:00Z", "2026-09-06T06:00Z"),
        // Samoa went over the date line: the 30th of December 2011 did not exist there.
        ("Apia: the day of the end does not exist",
            "Thu 22:00-04:00", "Pacific/Apia", "2011-12-30T08:00Z", "2011-12-30T10:00Z"),
    ];

    [TestCaseSource(nameof(s_windows))]
    public void a_window_is_open_from_its_start_until_just_before_its_end(
        (string Name, string Text, string Zone, string Start, string End) window)
    {
        var (_, text, zone, start, end) = window;
        var (from, until) = (At(start), At(end));
        using (Assert.EnterMultipleScope())
        {
            Assert.That(Open(text, zone, from.AddTicks(-1)), Is.Null, "just before");
            Assert.That(Open(text, zone, from), Is.EqualTo(until), "at its start");
            Assert.That(Open(text, zone, until.AddTicks(-1)), Is.EqualTo(until), "just before its end");
            Assert.That(Open(text, zone, until), Is.Null, "at its end");
            Assert.That(Of(text).NextOpening(from.AddHours(-1), Zone(zone)), Is.EqualTo(from), "shown in messages");
        }
    }

    [TestCase("")]
    [TestCase("  ")]
    [TestCase("daily 00:00-24:00", TestName = "all days")]
    [TestCase("daily 06:00-06:00", TestName = "from each morning to the next")]
    [TestCase(
        "Mon..Fri 00:00-24:00; Sat,Sun 00:00-12:00; Sat..Sun 12:00-24:00", TestName = "pieces that cover everything")]
    public void a_window_that_covers_the_whole_week_never_closes(string text) =>
        Assert.That(Open(text, Berlin, At("2026-03-28T12:00Z")), Is.EqualTo(At(Never)));

    [Test]
    public void a_gap_that_daylight_saving_skips_closes_the_window_a_week_later()
    {
        const string Text = "Mon..Sat 00:00-24:00; Sun 00:00-02:00; Sun 03:00-24:00";

        Assert.That(Open(Text, Berlin, At("2026-03-22T02:00Z")), Is.EqualTo(At("2026-04-05T00:00Z")), "14 days on end");
        Assert.That(Open(Text, Berlin, At("2026-04-05T00:00Z")), Is.Null);
    }

    [Test]
    public void a_window_inside_the_skipped_hour_does_not_open_that_day()
    {
        Assert.That(Open("Sun 02:15-02:45", Berlin, At("2026-03-29T01:00Z")), Is.Null);
        Assert.That(
            Of("Sun 02:15-02:45").NextOpening(At("2026-03-28T12:00Z"), Zone(Berlin)),
            Is.EqualTo(At("2026-04-05T00:15Z")));
    }

    [Test]
    public void inside_a_window_the_next_opening_is_now() =>
        Assert.That(
            Of("Sat 22:00-04:00").NextOpening(At("2026-03-07T23:12:34Z"), TimeZoneInfo.Utc),
            Is.EqualTo(At("2026-03-07T23:12:34Z")));

    [TestCase("Sat 22:00", "\"Sat 22:00\" has no start and end")]
    [TestCase("Sat 22:00-", "has no start and end")]
    [TestCase("Sat 22:00-02:00-04:00", "does not belong to the window")]
    [TestCase("Sat 24:00-04:00", "\"24:00\" is not a time from 00:00 to 23:59")]
    [TestCase("Sat 25:00-04:00", "\"25:00\" is not a time")]
    [TestCase("Sat 22:60-04:00", "\"22:60\" is not a time")]
    [TestCase("Sat 22:00-24:01", "\"24:01\" is not a time")]
    [TestCase("Sat 22:00-04:00 UTC", "timezone=UTC")]
    [TestCase("Sat 2\u0662:00-04:00", "\"2\u0662\" is not a day", TestName = "digits of another script")]
    [TestCase("Sat -1:00-04:00", "is not a day")]
    [TestCase("Mon.Fri 22:00-04:00", "\"Mon.Fri\" is not a day")]
    [TestCase("Mon...Fri 22:00-04:00", "\"Mon...Fri\" is not a day")]
    [TestCase("Mon..Wed..Fri 22:00-04:00", "\"Mon..Wed..Fri\" is not a day")]
    [TestCase("..Fri 22:00-04:00", "\"..Fri\" is not a day")]
    [TestCase("Mon.. 22:00-04:00", "\"Mon..\" is not a day")]
    [TestCase("weekly 22:00-04:00", "\"weekly\" is not a day")]
    [TestCase(";", "nothing but separators")]
    [TestCase("Sun 1-7 02:00-04:00", "\"1-7\" is ambiguous: it can mean days or times")]
    [TestCase("Sun 01..07 02:00-04:00", "\"01..07\" is ambiguous")]
    [TestCase("1-5 02:00-04:00", "\"1-5\" is ambiguous")]
    [TestCase("02:00-04:00 6-0", "\"6-0\" is ambiguous")]
    [TestCase("Sun 15-21", "\"15-21\" is ambiguous")]
    [TestCase("01.05-07.05 10pm-4am", "\"01.05-07.05\" is ambiguous")]
    [TestCase("Sat 9-5", "\"9-5\" is ambiguous")]
    [TestCase("Sat 10-4am", "\"10-4am\" is ambiguous")]
    [TestCase("Sat 10pm-11:30", "is ambiguous")]
    [TestCase("Sat 13pm-4am", "\"13pm\" is not a time")]
    [TestCase("Sat; Sun 22:00-04:00", "\"Sat\" is ambiguous")]
    [TestCase("Sat 01:00-03:00; 22:00-23:00", "\"22:00-23:00\" does not name the days")]
    [TestCase("22:00-23:00; Sat 01:00-03:00", "\"22:00-23:00\" does not name the days")]
    [TestCase("22:00-23:00 Sat, 01:00-03:00 Sun", "name the days before each time")]
    [TestCase("Sat,Sun 22:00-Mon 04:00", "must begin on one day")]
    [TestCase("Sat 22:00-Sat 04:00", "ends before it begins")]
    [TestCase("S 22:00-04:00", "\"S\" is not a day")]
    [TestCase("daily except Sun 22:00-04:00", "\"except\" is not a day")]
    [TestCase("\u001b[2J", "a control character")]
    [TestCase("\u202e 22:00-04:00", "\"?\" is not a day", TestName = "text that runs the other way")]
    public void a_malformed_value_is_reported_with_an_example(string text, string problem)
    {
        Assert.That(Windows.Parse(text, out var error), Is.Null);
        Assert.That(
            error,
            Does.Contain(problem).And.Contains("write for example \"Sat,Sun 22:00-04:00; Mon..Fri 01:30-03:00\""));
    }

    [Test]
    public void a_long_value_is_refused()
    {
        Assert.That(Windows.Parse(string.Join(';', Enumerable.Repeat("Sat 22:00-04:00", 300)), out var error), Is.Null);
        Assert.That(error, Is.EqualTo("it is longer than 4000 characters"));
    }

    private static DateTimeOffset? Open(string text, string zone, DateTimeOffset now) => Of(text).Open(now, Zone(zone));

    private static Windows Of(string text)
    {
        var windows = Windows.Parse(text, out var error);
        Assert.That(error, Is.Null);
        return windows!;
    }

    private static TimeZoneInfo Zone(string name) => TimeZoneInfo.FindSystemTimeZoneById(name);

    private static DateTimeOffset At(string text) => DateTimeOffset.Parse(text, CultureInfo.InvariantCulture);
}
