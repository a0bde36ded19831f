using NUnit.Framework;

namespace PcmkKpatch.Tests.Input;

/// <summary>An ordinary spelling gives the same result as the plain one.</summary>
public sealed class SpellingTests
{
    [TestCase("soak", "5 min", "5min")]
    [TestCase("soak", " 5 Minutes\n", "5min")]
    [TestCase("soak", "5M", "5min")]
    [TestCase("soak", "PT5M", "5min")]
    [TestCase("soak", "00:05:00", "5min")]
    [TestCase("soak", "300000ms", "5min")]
    [TestCase("soak", "+90", "90s")]
    [TestCase("pause", "1h30m", "90min")]
    [TestCase("pause", "1.5h", "90min")]
    [TestCase("pause", "1,5 h", "90min")]
    [TestCase("pause", "1 hour and 30 minutes", "90min")]
    [TestCase("pause", "P1D", "24h")]
    [TestCase("pause", "0 s", "0s")]
    [TestCase("reboot", "true", "yes")]
    [TestCase("reboot", "Yes", "yes")]
    [TestCase("reboot", "1", "yes")]
    [TestCase("reboot", "OFF", "no")]
    [TestCase("reboot", "never", "no")]
    [TestCase("reboot", " Needed ", "needed")]
    [TestCase("persist", "True", "auto")]
    [TestCase("persist", "f", "no")]
    [TestCase("drain", "false", "none")]
    [TestCase("drain", "on", "standby")]
    [TestCase("rollback", "no", "none")]
    [TestCase("loader", "Kernel", "kernel")]
    [TestCase("patch", "Package", "package")]
    [TestCase("notify", " /opt/tell\n", "/opt/tell")]
    [TestCase("timezone", "europe/berlin", "Europe/Berlin")]
    [TestCase("timezone", "america/new york", "America/New_York")]
    [TestCase("timezone", "AMERICA/PORT-AU-PRINCE", "America/Port-au-Prince")]
    [TestCase("timezone", "Tokyo", "Asia/Tokyo")]
    [TestCase("order", "n3 n1", "n3,n1")]
    [TestCase("order", "n3;\tn1,,n2,\n", "n3,n1,n2")]
    [TestCase("allow_stranded", "report mail,", "report,mail")]
    [TestCase("gates", "Fencing.Disabled = Warn drain.failcount=no;", "fencing.disabled=warn, drain.failcount=off")]
    [TestCase("gates", "fencing.disabled: warn, fencing.disabled=warn", "fencing.disabled=warn")]
    [TestCase("gates", "kernel.kprobes=off fencing.disabled=warn", "fencing.disabled=warn")]
    [TestCase("window", "Mon-Fri 1:30-3:00", "Mon..Fri 01:30-03:00")]
    [TestCase("window", "Saturday 10pm-4am", "Sat 22:00-04:00")]
    [TestCase("window", "Saturdays and Sundays from 10:30 p.m. to midnight", "Sat,Sun 22:30-00:00")]
    [TestCase("window", "Monday to Friday: 12am \u2013 noon", "Mon..Fri 00:00-12:00")]
    [TestCase("window", "Tues Thurs. 2200-0400;", "Tue,Thu 22:00-04:00")]
    [TestCase("window", "Sat,Sun *-*-* 22:00:00..04:00:00", "Sat,Sun 22:00-04:00")]
    [TestCase("window", "weekends 22-4", "Sat..Sun 22:00-04:00")]
    [TestCase("window", "every day 22.00-4.00", "daily 22:00-04:00")]
    [TestCase("window", "22:00-04:00; 12:00-13:00", "daily 22:00-04:00; daily 12:00-13:00")]
    [TestCase("window", "22:00-04:00 on weekdays", "Mon..Fri 22:00-04:00")]
    [TestCase("window", "Fri 22:00-04:00; Sat,Sun", "Fri 22:00-04:00; Sat,Sun 00:00-24:00")]
    [TestCase("window", "Sat 1:00-3:00, 22:00-23:00, Sun 1am-2am", "Sat 01:00-03:00; Sat 22:00-23:00; Sun 01:00-02:00")]
    [TestCase("window", "Sat 22:00-04:00\r\nSun\t22:00-04:00", "Sat 22:00-04:00; Sun 22:00-04:00")]
    [TestCase("window", "Sat 22:00 - Sun 04:00", "Sat 22:00-04:00")]
    [TestCase("window", "Fri 22:00-Mon 04:00", "Fri 22:00-24:00; Sat,Sun 00:00-24:00; Mon 00:00-04:00")]
    [TestCase("blackout", "2026-1-1; 20261224 2026/12/26,", "2026-01-01, 2026-12-24, 2026-12-26")]
    [TestCase("blackout", "24.12.2026-2.1.2027", "2026-12-24..2027-01-02")]
    [TestCase("blackout", "2026-12-24 - 2026-12-26", "2026-12-24..2026-12-26")]
    [TestCase("blackout", "2026-12-24/2026-12-26", "2026-12-24..2026-12-26")]
    [TestCase("blackout", "2026-12-24..26", "2026-12-24..2026-12-26")]
    [TestCase("blackout", "Dec 24, 2026 to January 2nd, 2027", "2026-12-24..2027-01-02")]
    [TestCase("blackout", "Thu, 24 Dec 2026, 12/31/2026, 05/05/2027", "2026-12-24, 2026-12-31, 2027-05-05")]
    [TestCase("blackout", "Dec 24-26, *-05-01, 24.12...6.1., 1 May", "12-24..12-26, 05-01, 12-24..01-06, 05-01")]
    [TestCase("blackout", "2026-358, 2026-W52-5", "2026-12-24, 2026-12-25")]
    [TestCase("soak", "1500ms", "1.5s")]
    [TestCase("window", "Sat 0:00-23:59:59", "Sat 00:00-23:59:59")]
    [TestCase("gates", "reboot.modules-missing=OFF", "reboot.modules-missing=off")]
    public void a_spelling_means_its_plain_form(string name, string typed, string plain)
    {
        Assert.That(Parameters.Respell(name, typed), Is.EqualTo(plain));
        Assert.That(With(name, typed), Is.EqualTo(With(name, plain)));
    }

    [TestCase("soak", "007sec")]
    [TestCase("window", " sat , SUN..mon22:00 - 04:00;Daily 00:00-24:00")]
    [TestCase("blackout", "12-24 .. 12-24,2026-01-01")]
    [TestCase("order", " n3 , n1 ")]
    [TestCase("gates", "fencing.disabled = warn,drain.failcount=off")]
    [TestCase("timezone", "utc")]
    [TestCase("health_check", "/opt/with space ")]
    [TestCase("soak", "")]
    public void what_an_older_release_has_accepted_is_still_read(string name, string value) =>
        Assert.That(With(name, value), Is.Not.Null);

    [TestCase("7")]
    [TestCase(" 1.5")]
    public void a_number_alone_is_no_minimum_age(string number)
    {
        Assert.That(Parameters.Parse(name => name == "min_age" ? number : null, out var errors), Is.Null);
        Assert.That(errors.Single(), Does.Contain($"{number.Trim()}s or {number.Trim()}d"));
    }

    [Test]
    public void the_worker_can_read_a_list_whose_plain_form_is_too_long()
    {
        var typed = string.Join('\n', Enumerable.Repeat("Sa 22-2", 500));

        var stored = Parameters.Text(name => name == "window" ? typed : null);

        Assert.That(Parameters.FromText(stored, out _), Is.Not.Null.And.EqualTo(With("window", typed)));
    }

    [TestCase("node1", "node1 Node1", "node1")]
    [TestCase("NODE1", "node1 node2", "node1")]
    [TestCase("NODE1", "node1 Node1", null)]
    [TestCase("node1", "node1.a node10.a", "node1.a")]
    [TestCase("node1.a", "node1 node2", "node1")]
    [TestCase("node1", "node1.a node1.b", null)]
    [TestCase("10", "10.0.0.1", null)]
    public void a_node_is_found_if_only_one_can_be_meant(string typed, string known, string? found) =>
        Assert.That(Names.FindNode(typed, known.Split(' ')), Is.EqualTo(found));

    [TestCase("0000-01-01")]
    [TestCase("2026-366")]
    [TestCase("2025-W53-1")]
    [TestCase("9999-W52-7")]
    [TestCase("1 Smarch 2026")]
    [TestCase("Thu 12-24")]
    public void a_day_that_does_not_exist_is_refused(string text)
    {
        Assert.That(Dates.Read(text, out var problem), Is.Null);
        Assert.That(problem, Does.StartWith($"\"{text}\" "));
    }

    [TestCase("2 Months", 2 * 30.4375)]
    [TestCase("1y", 365.25)]
    [TestCase("P1Y1M1W", 365 + 30 + 7)]
    public void months_and_years_are_as_long_as_in_systemd_and_in_pacemaker(string text, double days) =>
        Assert.That(Durations.Read(text, out _), Is.EqualTo(TimeSpan.FromDays(days)));

    [TestCase(" 2 Minutes", 120)]
    [TestCase("1h30m", 3600)]
    [TestCase("1.9S", 1)]
    [TestCase("3000ms", 3)]
    [TestCase("3000000usec", 3)]
    [TestCase("1d", null)]
    [TestCase("PT1M", null)]
    public void a_time_limit_in_the_cib_is_read_as_pacemaker_does(string text, double? seconds) =>
        Assert.That(Durations.ReadAsPacemaker(text)?.TotalSeconds, Is.EqualTo(seconds));

    [TestCase("PT1M", 60)]
    [TestCase("1M", 60)]
    [TestCase("Pause", null)]
    public void an_interval_may_also_be_a_duration_of_iso_8601(string text, double? seconds) =>
        Assert.That(Durations.ReadIntervalAsPacemaker(text)?.TotalSeconds, Is.EqualTo(seconds));

    private static Policy? With(string parameter, string text) =>
        Parameters.Parse(name => name == parameter ? text : null, out _);
}
