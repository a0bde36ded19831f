using System.Globalization;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Input;

/// <summary>What systemd or Pacemaker accepts means the same here. Their own tools are asked.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class OwnersTests
{
    private const string Zone = "Europe/Berlin";

    [Test]
    public void a_time_span_of_systemd_means_the_same()
    {
        string[] units =
        [
            "", "us", "usec", "µs", "μs", "ms", "msec", "s", "sec", "second", "seconds", "m", "min", "minute",
            "minutes", "h", "hr", "hour", "hours", "d", "day", "days", "w", "week", "weeks", "month", "months", "y",
            "year", "years",
        ];
        string[] spans =
        [
            .. units.SelectMany(unit => (string[])[$"7{unit}", $" 12 {unit} "]), "1h30m", "2h 30min", "1.5h", ".5s",
            "+5", "1y 12month", "55s500ms", "300ms20s 5day", "1min 30.500000s", "007", "0",
        ];

        var microseconds = Find(@"^ *(?:μs|us): (\d+)$", Run("systemd-analyze", ["timespan", .. spans]));

        Assert.That(
            spans.Select(span => $"{span}: {Durations.Read(span, out _)?.Ticks / TimeSpan.TicksPerMicrosecond}"),
            Is.EqualTo(spans.Zip(microseconds, (span, expected) => $"{span}: {expected}")));
    }

    [TestCase("2030-03-01")]
    [TestCase("2030-3-1 6:5")]
    [TestCase("30-03-01 06:00:30")]
    [TestCase("Fri 2030-03-01 06:00:00 UTC")]
    [TestCase("friday 2030-03-01")]
    [TestCase("2030-03-01 UTC")]
    [TestCase("2030-03-01 06:00:00.5")]
    [TestCase("2030-07-01 06:00:00 CEST")]
    [TestCase("@1900000000")]
    [TestCase("11:12")]
    [TestCase("today")]
    [TestCase("yesterday")]
    [TestCase("tomorrow UTC")]
    [TestCase("+3h30min")]
    [TestCase("3 days left")]
    [TestCase("-5s")]
    [TestCase("11min ago")]
    public void a_timestamp_of_systemd_means_the_same(string text)
    {
        var before = DateTimeOffset.UtcNow;
        var output = Run("systemd-analyze", ["timestamp", "--", text]);
        var after = DateTimeOffset.UtcNow;

        var seconds = long.Parse(Find(@"UNIX seconds: @(\d+)", output).Single(), CultureInfo.InvariantCulture);
        Assert.That(seconds, Is.InRange(ReadMoment(text, before), ReadMoment(text, after)));
    }

    [TestCase("Sat")]
    [TestCase("saturday,SUNDAY")]
    [TestCase("Mon..Fri")]
    [TestCase("Mon-Wed,Friday..Sun")]
    [TestCase("Wed,")]
    [TestCase("Tue *-*-*")]
    [TestCase("*-*-*")]
    public void a_window_opens_when_systemd_would_start_a_timer(string days)
    {
        var now = new DateTimeOffset(2030, 3, 27, 12, 0, 0, TimeSpan.Zero);
        string[] options = ["--iterations=8", $"--base-time=@{now.ToUnixTimeSeconds()}"];
        var expected = Find(@"\(in UTC\): \w+ (.*)$", Run("systemd-analyze", ["calendar", .. options, $"{days} 4:5"]));

        var windows = Windows.Parse($"{days} 4:5-5:00", out var error);

        Assert.That(error, Is.Null);
        Assert.That(expected, Has.Count.EqualTo(8));
        foreach (var start in expected)
        {
            now = windows!.NextOpening(now.AddHours(1), TimeZoneInfo.FindSystemTimeZoneById(Zone))!.Value;
            Assert.That(TimeText.Utc(now), Is.EqualTo(start));
        }
    }

    [TestCase("Sat *-*-01..07", "first Saturday")]
    [TestCase("Sat *-*-08..14", "second Saturday")]
    [TestCase("Sun *-*-22..28", "4th Sun")]
    [TestCase("Sun *-*~07/1", "last Sunday")]
    [TestCase("Sat *-*-12..18", "Saturday after the second Tuesday")]
    [TestCase("Sat *-01,04,07,10-15..21", "third Sat of each quarter")]
    [TestCase("Sun *-03/3~01..07", "last Sun of each quarter")]
    [TestCase("Tue *-*-01..07,15..21", "first and third Tue")]
    [TestCase("Mon..Fri *-*~06/2", null)]
    [TestCase("*-*~01..06/2", null)]
    [TestCase("*-02..11/3-05/10,31", null)]
    public void a_monthly_window_opens_with_systemds_timer_for_ten_years(string days, string? words)
    {
        var first = new DateTimeOffset(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);
        var zone = TimeZoneInfo.FindSystemTimeZoneById(Zone);
        string[] options = ["--iterations=400", $"--base-time=@{first.ToUnixTimeSeconds()}"];
        var output = Run("systemd-analyze", ["calendar", .. options, $"{days} 4:5"]);
        var expected = Find(@"\(in UTC\): \w+ (203.*)$", output);

        Assert.That(expected, Has.Count.InRange(40, 399));
        foreach (var text in ((string?[])[days, words]).OfType<string>())
        {
            var (windows, now) = (Windows.Parse($"{text} 04:05-05:00", out _)!, first);
            var starts = expected.ConvertAll(_ => now = windows.NextOpening(now.AddHours(1), zone)!.Value);
            Assert.That(starts.Select(start => TimeText.Utc(start)), Is.EqualTo(expected), text);
        }
    }

    [TestCase("2030-060 06:00:00")]
    [TestCase("2030-W09-5 06:00:00")]
    [TestCase("20300301T060000Z")]
    [TestCase("2030-03-01T0600")]
    [TestCase("2030-03-01 06")]
    [TestCase("2030-03-01 24:00:00")]
    [TestCase("2030-03-01 06:00:00Z")]
    [TestCase("2030-03-01 06:00:00 +01:00")]
    [TestCase("2030-03-01 6:00 -3")]
    [TestCase("2030-03-01 06:00:00 +0530")]
    public void a_date_of_pacemaker_means_the_same(string text)
    {
        // Without an offset, Pacemaker takes today's. So give it a zone that has only one.
        var output = Run("iso8601", ["--epoch", "--date", text], zone: "UTC");

        var moment = TypedTime.Read(text, DateTimeOffset.UtcNow, TimeZoneInfo.Utc, out var error);

        Assert.That($"{moment?.ToUnixTimeSeconds()}", Is.EqualTo(Find(@"(\d+)$", output).Single()), error);
    }

    [Test]
    public void a_time_in_the_cib_means_what_the_scheduler_makes_of_it()
    {
        string[] usual = ["5", "5s", "5 SEC", " 5m ", "5M", "5 minutes", "5000ms", "5000000us", "2H", "2hr", "010"];
        string[] limits = [.. usual, "1h30m", "1.5h", "5 mango"];
        string[] intervals = [.. usual, "PT5M", "PT1H30M", "P5S"];
        var pairs = limits.Zip(intervals).ToList();

        var planned = PlanMonitors(pairs);

        Assert.That(
            pairs.Select(p => (Durations.ReadAsPacemaker(p.First), Durations.ReadIntervalAsPacemaker(p.Second))),
            Is.EqualTo(planned));
        Assert.That(intervals.Select(text => Durations.Read(text, out _)), Is.EqualTo(planned.Select(p => p.Interval)));
    }

    // The generator reads its files with the same code as EnvironmentFile=, and prints them with the escapes of C.
    [Test]
    public void an_environment_file_has_the_values_that_systemd_reads()
    {
        string[] pieces = [" ", "\t", "'", "\"", "\\", "\n", "\r\n", "=", "a", "b", "ö", "x#", "x;", "\nexport "];
        var random = new Random(1);
        string Write(int number) =>
            $"{random.GetString(" \t", random.Next(2))}V{number}{random.GetString(" \t", random.Next(2))}="
            + string.Concat(random.GetItems(pieces, random.Next(7))) + "z\n";
        var files = Enumerable.Range(0, 300).Select(Write).ToList();
        using var folder = new TempFolder();
        Directory.CreateDirectory(folder.At("environment.d"));
        foreach (var (number, text) in files.Index())
            File.WriteAllText(folder.At($"environment.d/{number}.conf"), text);
        const string Generator = "/usr/lib/systemd/user-environment-generators/30-systemd-environment-d-generator";

        var output = Run("env", [$"XDG_CONFIG_HOME={folder.Path}", Generator]);

        string FindValue(int number) =>
            Find($"^V{number}=\"?(.*?)\"?$", output).Select(Regex.Unescape).SingleOrDefault("");
        Assert.That(
            files.Select((text, number) => EnvironmentFile.Find(text, $"V{number}") ?? ""),
            Is.EqualTo(files.Select((_, number) => FindValue(number))));
    }

    private static List<(TimeSpan? Limit, TimeSpan? Interval)> PlanMonitors(List<(string, string)> operations)
    {
        var resources = operations.Select((operation, number) => $"""
            <primitive id="r{number:00}" class="ocf" provider="pacemaker" type="Dummy"><operations>
            <op id="o{number}" name="monitor" timeout="{operation.Item1}" interval="{operation.Item2}"/>
            </operations></primitive>
            """);
        using var folder = new TempFolder();
        File.WriteAllText(folder.At("cib"), $"""
            <cib validate-with="pacemaker-3.0" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1">
            <configuration><crm_config><cluster_property_set id="s">
            <nvpair id="p" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
            <nodes><node id="1" uname="n1"/></nodes><resources>{string.Concat(resources)}</resources><constraints/>
            </configuration><status/></cib>
            """);
        Run("crm_simulate", ["-x", folder.At("cib"), "--node-up=n1", "--run", "--save-graph", folder.At("graph")]);
        static TimeSpan? Read(XElement meta, string name) => TimeSpan.FromMilliseconds((long)meta.Attribute(name)!);
        return
        [
            .. from meta in XDocument.Load(folder.At("graph")).Descendants("attributes")
               where meta.Attribute("CRM_meta_interval") is not null
               orderby (string?)meta.Parent!.Attribute("operation_key")
               select (Read(meta, "CRM_meta_timeout"), Read(meta, "CRM_meta_interval")),
        ];
    }

    private static long ReadMoment(string text, DateTimeOffset now)
    {
        var zone = TimeZoneInfo.FindSystemTimeZoneById(Zone);
        return TypedTime.Read(text, now, zone, out var error)?.ToUnixTimeSeconds() ?? throw new FormatException(error);
    }

    private static List<string> Find(string pattern, string output) =>
        [.. Regex.Matches(output, pattern, RegexOptions.Multiline).Select(match => match.Groups[1].Value)];

    private static string Run(string tool, string[] arguments, string zone = Zone)
    {
        var environment = new Dictionary<string, string> { ["TZ"] = zone, ["PATH"] = "/usr/sbin:/usr/bin" };
        var answer = Shell.Run(tool, arguments, environment);
        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
        return answer.Output;
    }
}
