using System.Text.RegularExpressions;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Published;

/// <summary>
/// "status --watch" of the published binary, with and without a terminal (script(1) makes one), on a CIB in a file.
/// </summary>
[Category("Long")]
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed partial class WatchTests : IDisposable
{
    private readonly Sandbox _box = new("three-nodes");
    private readonly TempFolder _folder = new();

    // No node has published anything.
    public WatchTests() => _box.Tool("attrd_updater", "exit 78");

    public void Dispose()
    {
        _box.Dispose();
        _folder.Dispose();
    }

    [TestCase("INT")]
    [TestCase("TERM")]
    [TestCase("HUP")]
    public void without_a_terminal_each_line_is_printed_once_as_plain_text(string signal)
    {
        var answer = Watch("""wait_for 'n3: '; sleep 2""", signal);

        // No agent is configured in this cluster.
        Assert.That((answer.ExitCode, answer.Errors), Is.EqualTo((2, "")), answer.ToString());
        Assert.That(answer.Output, Does.Not.Match("[\u0000-\u0009\u000b-\u001f]"));
        var lines = answer.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.That(lines, Is.All.Match(@"^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ "));
        var texts = lines.Select(line => line.Split(' ', 2)[1]).ToList();
        foreach (var what in (string[])["Rollout: ", "To do: ", "n1: ", "n2: ", "n3: "])
            Assert.That(texts.Count(text => text.StartsWith(what, StringComparison.Ordinal)), Is.EqualTo(1), what);
    }

    [Test]
    [Category("Gate")]
    public void each_change_is_printed_as_a_new_line()
    {
        const string Halted = "halted node=n2 run=r1 boot=b since=2026-01-31T22:15:00Z for=run build= by= why=%1B%5B2J";
        var token = $"<nvpair id=\"pcmk-kpatch-token\" name=\"pcmk-kpatch-token\" value=\"{Halted}\"/>";
        var set = $"<cluster_property_set id=\"pcmk-kpatch-properties\">{token}</cluster_property_set>";
        var answer = Watch(
            $"""
            wait_for 'n3: '
            cibadmin --modify --allow-create -o crm_config --xml-text '{set}'
            wait_for 'Since: '
            """);

        Assert.That(answer.ExitCode, Is.EqualTo(2), answer.ToString());
        Assert.That(
            answer.Output,
            Does.Match("n3: .*\n(?s:.*)Z Rollout: halted by n2: \\?\\[2J\n")
                .And.Match("Z To do: .*pcmk-kpatch resume\n")
                .And.Match(@"Z Since: \S+ \S+ UTC\n"));
        Assert.That(answer.Output, Does.Not.Contain("\e"));
    }

    [Test]
    public void the_watch_ends_if_its_output_pipe_closes()
    {
        var answer = Ask(
            [],
            "sh",
            "-c",
            "{ (\"$1\" status --watch 1; echo $? >\"$2\") | head -n 1 >/dev/null; } & i=0; until [ -s \"$2\" ]; "
                + "do cibadmin --modify -o crm_config --xml-text '"
                + "<cluster_property_set id=\"pcmk-kpatch-properties\"><nvpair "
                + "id=\"pcmk-kpatch-token\" name=\"pcmk-kpatch-token\" value=\"halted node=n'$((i=i+1))' run=r boot=b "
                + "since=x for=run build= by= why=y\"/></cluster_property_set>' --allow-create; sleep 1; done",
            "sh",
            _box.Program,
            _folder.At("code"));

        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
        Assert.That(File.ReadAllText(_folder.At("code")), Is.EqualTo("1\n"));
    }

    [TestCase("INT", true)]
    [TestCase("TERM", false)]
    public void the_watch_uses_the_alternate_screen_and_restores_the_terminal(string signal, bool colour)
    {
        _box.Cib.Token = "halted node=n2 run=r1 boot=b since=2026-01-31T22:15:00Z for=run build= by= why=x";
        var shown = Terminal(
            colour ? [("TERM", "xterm")] : [("TERM", "xterm"), ("NO_COLOR", "1")],
            "stty cols 60 rows 20; ", drawings: 2, signal);

        Assert.That(shown, Does.Contain("\e[?1049h\e[?25l").And.Match("\e\\[\\?25h\e\\[\\?1049l(\\^C)?code 2\r\n"));
        Assert.That(shown.Contains("\e[31m", StringComparison.Ordinal), Is.EqualTo(colour));
        var screens = shown.Split("\e[H")[1..];
        Assert.That(screens, Has.Length.GreaterThanOrEqualTo(2), "it was drawn again");
        foreach (var line in screens[0].Split("\e[J")[0].Split("\r\n"))
        {
            // After a full line, this would erase its last letter.
            Assert.That(line.LastIndexOf("\e[K", StringComparison.Ordinal), Is.LessThanOrEqualTo(0));
            // The terminal itself makes two of the end of a line.
            Assert.That(Escapes().Replace(line, "").TrimEnd('\r').Length, Is.LessThanOrEqualTo(60));
        }
    }

    [TestCase("xterm", "", true)]
    [TestCase("xterm", "1", false)]
    [TestCase("dumb", "", false)]
    public void status_has_colours_and_the_width_of_its_terminal(string term, string noColour, bool colour)
    {
        var shown = Ask(
            [("TERM", term), ("NO_COLOR", noColour), ("SHELL", "/bin/sh")],
            "script", "--quiet", "--command", $"stty cols 60 rows 20; {_box.Program} status", "/dev/null").Output;

        Assert.That(shown.Contains("\e[31mRollout", StringComparison.Ordinal), Is.EqualTo(colour), shown);
        Assert.That(Escapes().Replace(shown, "").Split("\r\n").Max(line => line.Length), Is.InRange(50, 60), shown);
        Assert.That(Ask([("TERM", term)], _box.Program, "status").Output, Does.Not.Contain("\e"));
    }

    [TestCase("dumb")]
    [TestCase("")]
    public void a_dumb_terminal_gets_plain_lines(string term)
    {
        var shown = Terminal([("TERM", term)], "", drawings: 0);

        Assert.That(shown, Does.Not.Contain("\e").And.Contain("Z Rollout: ").And.Contain("code 2\r\n"));
    }

    [TestCase("")]
    [TestCase("wait_for 'n3: '; rm UP; ")]
    public void the_watch_fails_if_the_cluster_does_not_answer_at_the_end(string before)
    {
        ClusterAnswersIfUp();
        if (before.Length > 0)
            File.WriteAllText(_folder.At("up"), "");

        // Some reads later, there is still no answer.
        var answer = Watch($"{before.Replace("UP", _folder.At("up"))}wait_for 'Problem: '; sleep 3");

        Assert.That(answer.ExitCode, Is.EqualTo(1), answer.ToString());
        Assert.That(answer.Output, Does.Not.Contain("Problem: gone"));
    }

    [Test]
    public void the_watch_waits_for_a_cluster_that_does_not_answer()
    {
        ClusterAnswersIfUp();
        var answer = Watch($"wait_for 'Problem: '; touch {_folder.At("up")}; wait_for 'n3: '");

        Assert.That(answer.ExitCode, Is.EqualTo(2), answer.ToString());
        Assert.That(
            answer.Output, Does.Match("Z Problem: crm_mon.*\n(?s:.*)Z Problem: gone\n(?s:.*)Z n3: "));
    }

    // crm_mon only finds the cluster while the file "up" exists.
    private void ClusterAnswersIfUp()
    {
        _box.Tool("crm_mon", $"test -e {_folder.At("up")} || exit 102; exec /usr/sbin/crm_mon.real \"$@\"");
        _box.Mounts = "cp -P \"$box/real/crm_mon\" \"$box/tools/crm_mon.real\"";
    }

    // Follows the status while the script runs. wait_for TEXT waits until that text was printed. A shell without job
    // control has SIGINT ignored in the background.
    private Answer Watch(string script, string signal = "INT")
    {
        var output = _folder.At("output");
        var program = $$"""
            wait_for() { for i in $(seq 600); do ! grep -qs "$1" {{output}} || return 0; sleep 0.2; done; }
            env --default-signal=INT "$1" status --watch 1 >{{output}} & watch=$!
            {{script}}
            kill -s {{signal}} $watch; wait $watch; code=$?; cat {{output}}; exit $code
            """;
        return Ask([], "bash", "-c", program, "bash", _box.Program);
    }

    // The same on a terminal, until the screen was drawn that often, or until the last line of the first report.
    private string Terminal((string, string)[] environment, string before, int drawings, string signal = "INT")
    {
        var (output, process) = (_folder.At("typescript"), _folder.At("process"));
        var isEnough = drawings == 0
            ? $"grep -q '^20.*n3: ' {output}"
            : $"[ $(grep -ao \"$(printf '\\033')\\[H\" {output} | wc -l) -ge {drawings} ]";
        var command = $"{before}(for i in $(seq 600); do ! {{ {isEnough}; }} || break; sleep 0.2; done; "
            + $"kill -s {signal} $(cat {process})) & "
            + $"sh -c 'echo $$ >{process}; exec {_box.Program} status --watch 1'; echo code $?";
        var answer = Ask(
            [.. environment, ("SHELL", "/bin/sh")],
            "script", "--quiet", "--return", "--flush", "--command", command, output);
        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
        return answer.Output;
    }

    // If the tests run in the background, SIGINT and SIGHUP may be ignored, and every process inherits that.
    private Answer Ask((string, string)[] environment, params string[] command) => _box.Run(
        ["env", "--default-signal=INT,HUP", .. command],
        [.. environment, ("PATH", "/usr/sbin:/usr/bin:/bin")]);

    [GeneratedRegex("\e\\[[0-9;?]*[A-Za-z]")]
    private static partial Regex Escapes();
}
