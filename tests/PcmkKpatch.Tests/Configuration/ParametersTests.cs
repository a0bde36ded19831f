using NUnit.Framework;

namespace PcmkKpatch.Tests.Configuration;

public sealed class ParametersTests
{
    [Test]
    public void without_parameters_the_defaults_apply() => Assert.That(Parameters.Defaults, Is.EqualTo(new Policy
    {
        Patch = "installed",
        DrainTimeout = TimeSpan.FromMinutes(10),
        TransitionTimeout = TimeSpan.FromSeconds(60),
        DrainTimeoutGrows = true,
        ConfirmTimeout = TimeSpan.FromMinutes(10),
        ConfirmTimeoutGrows = true,
        RetryDelay = TimeSpan.FromMinutes(15),
        Loader = Loader.Auto,
        Soak = TimeSpan.FromSeconds(60),
        HealthCheck = null,
        Rollback = Rollback.None,
        Persist = Persist.Auto,
        Probation = TimeSpan.FromMinutes(10),
        Window = "",
        Blackout = "",
        TimeZone = "",
        Order = "",
        AllowStranded = "",
        Gates = "",
        GateCommand = null,
        Notify = null,
        Pause = TimeSpan.Zero,
    }));

    [TestCase("1", 1)]
    [TestCase("90", 90)]
    [TestCase("90s", 90)]
    [TestCase("90sec", 90)]
    [TestCase("2m", 120)]
    [TestCase("2min", 120)]
    [TestCase("3h", 10800)]
    [TestCase("24h", 86400)]
    [TestCase("24hr", 86400)]
    [TestCase("86400", 86400)]
    [TestCase("007s", 7)]
    public void durations_accept_the_units_of_pacemaker(string text, int seconds)
    {
        var expected = TimeSpan.FromSeconds(seconds);
        using (Assert.EnterMultipleScope())
        {
            Assert.That(With("drain_timeout", text)?.DrainTimeout, Is.EqualTo(expected));
            Assert.That(With("transition_timeout", text)?.TransitionTimeout, Is.EqualTo(expected));
            Assert.That(With("confirm_timeout", text)?.ConfirmTimeout, Is.EqualTo(expected));
            Assert.That(With("retry_delay", text)?.RetryDelay, Is.EqualTo(expected));
            Assert.That(With("soak", text)?.Soak, Is.EqualTo(expected));
            Assert.That(With("probation", text)?.Probation, Is.EqualTo(expected));
            Assert.That(With("pause", text)?.Pause, Is.EqualTo(expected));
        }
    }

    [TestCase("soak")]
    [TestCase("probation")]
    [TestCase("pause")]
    public void optional_waits_may_be_zero(string parameter) => Assert.That(With(parameter, "0"), Is.Not.Null);

    [TestCase("drain_timeout")]
    [TestCase("transition_timeout")]
    [TestCase("confirm_timeout")]
    [TestCase("retry_delay")]
    public void a_timeout_of_zero_is_refused(string parameter) => ExpectError(parameter, "0", "1s");

    [TestCase("-1")]
    [TestCase("25h")]
    [TestCase("2d")]
    [TestCase("1h30")]
    [TestCase("1:30")]
    [TestCase("1,500s")]
    [TestCase("5 mango")]
    [TestCase("P5M")]
    [TestCase("86401")]
    [TestCase("999999999h")]
    [TestCase("9999999999")]
    [TestCase("99999999999999999999999999")]
    [TestCase("s")]
    [TestCase("min")]
    [TestCase("١s")]
    [TestCase("1s\0")]
    public void an_invalid_duration_is_reported(string text)
    {
        var durations = Parameters.All.Where(p => char.IsAsciiDigit(p.Default.FirstOrDefault()));
        foreach (var parameter in durations.Where(p => p.Name != "min_age"))
            ExpectError(parameter.Name, text, "10min");
    }

    [Test]
    public void min_age_may_be_up_to_a_year([Values("366d", "5 mango", "-1")] string wrong)
    {
        Assert.That(Parameters.Parse(name => name == "min_age" ? "1 week" : null, out _)?.MinAge.Days, Is.EqualTo(7));
        ExpectError("min_age", wrong, "to 365d");
    }

    [Test]
    public void an_empty_value_means_the_default() =>
        Assert.That(Parameters.Parse(_ => "", out _), Is.EqualTo(Parameters.Defaults));

    [Test]
    public void all_errors_are_reported_at_once()
    {
        Parameters.Parse(_ => "?\0", out var errors);

        Assert.That(errors, Has.Count.EqualTo(Parameters.All.Count));
    }

    [Test]
    public void every_choice_has_a_word()
    {
        using (Assert.EnterMultipleScope())
        {
            ExpectWords("loader", policy => policy.Loader);
            ExpectWords("rollback", policy => policy.Rollback);
            ExpectWords("persist", policy => policy.Persist);
            ExpectWords("drain", policy => policy.Drain);
            ExpectWords("reboot", policy => policy.Reboot);
        }
    }

    [TestCase("loader", "insmod", "auto, kpatch, kernel")]
    [TestCase("loader", "0", "auto, kpatch, kernel")]
    [TestCase("rollback", "true", "none, reboot")]
    [TestCase("persist", "always", "auto, no")]
    public void an_unknown_word_is_refused_with_the_valid_ones(string parameter, string text, string words) =>
        ExpectError(parameter, text, words);

    [TestCase("window", "Sat,Sun 22:00-04:00; Mon..Fri 01:30-03:00")]
    [TestCase("window", "daily 22:00-02:00")]
    [TestCase("blackout", "2026-12-24..2027-01-02, 2026-11-27")]
    [TestCase("blackout", "12-24..12-26")]
    [TestCase("timezone", "Europe/Berlin")]
    [TestCase("timezone", "UTC")]
    [TestCase("order", "node3,node1")]
    [TestCase("order", "node3,node1")]
    [TestCase("order", "node3, node1.site")]
    [TestCase("allow_stranded", "report,mail")]
    [TestCase("allow_stranded", "*")]
    [TestCase("gates", "fencing.disabled=warn, drain.failcount=refuse")]
    public void a_valid_list_is_accepted(string parameter, string text) =>
        Assert.That(With(parameter, text), Is.Not.Null);

    [TestCase("window", "Sun 22:00", "daily 22:00-02:00")]
    [TestCase("blackout", "12-32", "12-24..12-26")]
    [TestCase("blackout", "2026-12-26..2026-12-24", "12-24..12-26")]
    [TestCase("timezone", "Moon/Tycho", "Europe/Berlin")]
    [TestCase("timezone", " ", "Europe/Berlin")]
    [TestCase("timezone", "../../../etc/passwd", "Europe/Berlin")]
    [TestCase("order", "node1,node1", "node3,node1")]
    [TestCase("allow_stranded", ",", "report,mail")]
    [TestCase("gates", "fencing.disabled=maybe", "fencing.disabled=warn")]
    public void a_malformed_list_is_reported_with_an_example(string parameter, string text, string example) =>
        ExpectError(parameter, text, example);

    [Test]
    public void a_time_zone_cannot_be_used_to_read_other_files() =>
        Assert.That(With("timezone", new string('x', 100)), Is.Null);

    [Test]
    public void a_line_break_cannot_inject_another_parameter()
    {
        foreach (var parameter in Parameters.All)
        {
            foreach (var lineBreak in (string[])["\n", "\r\n", "\r", "\0", "\v", "\u0085"])
            {
                var text = $"{Good(parameter.Name)}{lineBreak}rollback=reboot";
                string? Value(string name) => name == parameter.Name ? text : null;

                // In a list of names, it only separates two of them.
                if (parameter.Name is "order" or "allow_stranded" && lineBreak is "\n" or "\r\n" or "\r")
                {
                    var read = Parameters.FromText(Parameters.Text(Value), out _);
                    Assert.That(read, Is.EqualTo(With(parameter.Name, $"{Good(parameter.Name)},rollback=reboot")));
                    Assert.That(read!.Rollback, Is.EqualTo(Rollback.None));
                    continue;
                }

                Assert.That(Parameters.Parse(Value, out var errors), Is.Null, text);
                Assert.That(errors.Single(), Does.StartWith($"{parameter.Name}={text}: "));
            }
        }
    }

    [Test]
    public void every_accepted_value_reaches_the_worker_unchanged()
    {
        string[] hostile =
        [
            "=", "rollback=reboot", "a=b", ";", "%", "%k", "#", "\"", "'", "\\n", "\\", "$(reboot)", "`reboot`", "<",
            "&amp;", "\u2028rollback=reboot", "\u202e", "é", "=rollback=reboot=",
        ];
        var taken = new HashSet<string>();
        foreach (var parameter in Parameters.All)
        {
            var good = Good(parameter.Name);
            foreach (var text in hostile.SelectMany(what => new[] { what, good + what, what + good, $"{good},{what}" }))
            {
                if (With(parameter.Name, text) is not { } policy)
                    continue;
                var written = Parameters.Text(name => name == parameter.Name ? text : null);
                Assert.That(Parameters.FromText(written, out var errors), Is.EqualTo(policy), text);
                Assert.That(errors, Is.Empty);
                if (!text.Contains(';'))
                    taken.Add(parameter.Name);
            }
        }

        Assert.That(
            taken,
            Is.EquivalentTo((string[])["patch", "health_check", "order", "allow_stranded", "gate_command", "notify"]),
            "the others have a grammar of their own");
    }

    [Test]
    public void parameters_of_another_version_keep_known_values_and_use_defaults_for_the_rest() =>
        Assert.That(
            Parameters.FromText("patch=installed\nsoak=5s\nmoon=full\n", out _),
            Is.EqualTo(Parameters.Defaults with { Soak = TimeSpan.FromSeconds(5) }));

    [Test]
    public void a_parameter_that_is_written_twice_is_refused()
    {
        Assert.That(Parameters.FromText("soak=5s\nsoak=6s\n", out var errors), Is.Null);
        Assert.That(errors.Single(), Does.StartWith("soak "));
    }

    [Test]
    public void the_description_of_gates_lists_all_settable_issues()
    {
        var description = Parameters.All.Single(p => p.Name == "gates").Description;

        Assert.That(
            Catalogue.All.Where(kind => kind.IsSettable).Select(kind => kind.Id),
            Has.All.Matches<string>(id => description.Contains(id!, StringComparison.Ordinal)));
    }

    [Test]
    public void parameters_written_for_the_worker_can_be_parsed()
    {
        static string? Value(string name) => name switch
        {
            "patch" => "/srv/a=b.ko",
            "loader" => "kernel",
            "soak" => "0",
            "health_check" => "/opt/x=y",
            "rollback" => "reboot",
            "persist" => "no",
            "probation" => "90min",
            "retry_delay" => "7s",
            "window" => "Sat,Sun 22:00-04:00; Mon..Fri 01:30-03:00",
            "blackout" => "2026-12-24..2027-01-02, 11-27",
            "timezone" => "Europe/Berlin",
            "order" => "node3,node=1",
            "allow_stranded" => "report,mail=x",
            "gates" => "fencing.disabled=warn, drain.failcount=refuse",
            "gate_command" => "/opt/y=z",
            "notify" => "/opt/z=z",
            "pause" => "2h",
            _ => null,
        };
        var expected = Parameters.Defaults with
        {
            Patch = "/srv/a=b.ko",
            Loader = Loader.Kernel,
            Soak = TimeSpan.Zero,
            HealthCheck = "/opt/x=y",
            Rollback = Rollback.Reboot,
            Persist = Persist.No,
            Probation = TimeSpan.FromMinutes(90),
            RetryDelay = TimeSpan.FromSeconds(7),
            Window = "Sat,Sun 22:00-04:00; Mon..Fri 01:30-03:00",
            Blackout = "2026-12-24..2027-01-02, 11-27",
            TimeZone = "Europe/Berlin",
            Order = "node3,node=1",
            AllowStranded = "report,mail=x",
            Gates = "fencing.disabled=warn, drain.failcount=refuse",
            GateCommand = "/opt/y=z",
            Notify = "/opt/z=z",
            Pause = TimeSpan.FromHours(2),
        };

        Assert.That(Parameters.FromText(Parameters.Text(Value), out var errors), Is.EqualTo(expected));
        Assert.That(errors, Is.Empty);
    }

    [Test]
    public void the_text_for_the_worker_has_the_defaults_too() =>
        Assert.That(Parameters.Text(_ => ""), Does.Contain("patch=installed\n").And.Contain("soak=60s\n"));

    private static void ExpectWords<T>(string parameter, Func<Policy, T> read)
        where T : struct, Enum
    {
        foreach (var choice in Enum.GetValues<T>())
            Assert.That(read(With(parameter, choice.Word())!), Is.EqualTo(choice));
    }

    private static void ExpectError(string parameter, string text, string part)
    {
        Assert.That(Parameters.Parse(name => name == parameter ? text : null, out var errors), Is.Null);
        Assert.That(errors.Single(), Does.StartWith($"{parameter}={text}: ").And.Contain(part));
    }

    // A valid value that is not the default.
    private static string Good(string parameter) => parameter switch
    {
        "patch" => "/srv/patch.ko",
        "health_check" => "/usr/local/sbin/well",
        "window" => "daily 22:00-02:00",
        "blackout" => "12-24",
        "timezone" => "UTC",
        "order" => "node1",
        "allow_stranded" => "web",
        "gates" => "fencing.disabled=warn",
        "gate_command" => "/usr/local/sbin/may-i",
        "notify" => "/usr/local/sbin/tell",
        _ => Parameters.All.Single(p => p.Name == parameter).Default,
    };

    private static Policy? With(string parameter, string text) =>
        Parameters.Parse(name => name == parameter ? text : null, out _);
}
