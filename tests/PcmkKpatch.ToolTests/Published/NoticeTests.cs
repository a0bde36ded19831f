using System.Text.Json;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Published;

/// <summary>
/// What the published binary writes to the real journal, and how it asks systemd to run the notify program. In the node
/// lab, systemd runs it.
/// </summary>
[Category("Long")]
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class NoticeTests : IDisposable
{
    private const string Program = "/var/lib/tell the team";
    private readonly Sandbox _box = new("three-nodes");

    public NoticeTests() => _box.Tool("attrd_updater", "exit 0");

    public void Dispose() => _box.Dispose();

    [Test]
    public void the_last_message_of_the_worker_is_in_the_journal_of_its_unit()
    {
        Halted("no room");

        // As systemd starts it, with its standard error in the journal.
        var said = InJournal(
            ["env", "JOURNAL_STREAM=8:1", _box.Program, "run"],
            "journalctl -q --no-pager -o cat -u 'pcmk-kpatch-*'");

        Assert.That(
            (said.Output, said.Errors), Is.EqualTo(("n1: the agent is stopped on this node\n", "")));
    }

    [Test]
    public void a_worker_started_by_hand_also_writes_to_standard_error()
    {
        Halted("no room");

        var said = InJournal([_box.Program, "run"], "journalctl -q --no-pager -o cat -u 'pcmk-kpatch-*'");

        const string Message = "n1: the agent is stopped on this node\n";
        Assert.That((said.Output, said.Errors), Is.EqualTo((Message, Message)));
    }

    [Test]
    public void the_worker_writes_to_standard_error_without_a_journal()
    {
        Halted("no room");

        var said = _box.Verb("run");

        Assert.That(
            (said.ExitCode, said.Output, said.Errors),
            Is.EqualTo((0, "", "<6>n1: the agent is stopped on this node\n")));
    }

    [Test]
    [Category("Gate")]
    public void a_resume_is_logged_with_its_user_and_sent_to_the_notify_program()
    {
        Halted("no room\u001b[2J");
        Want(Program, "chmod 755");

        var said = InJournal(
            ["env", "SUDO_USER=anna", _box.Program, "resume"],
            "journalctl -q --no-pager -o json -t pcmk-kpatch");

        Assert.That(said.Errors, Is.Empty);
        var entry = JsonElement.Parse(said.Output.Split('\n').First(line => line.StartsWith('{')));
        string Field(string name) => entry.GetProperty(name).GetString()!;
        using (Assert.EnterMultipleScope())
        {
            Assert.That(Field("MESSAGE_ID"), Is.EqualTo("9cf5704a82764d4991abb9b2b37c58b0"));
            Assert.That(
                (Field("PCMK_KPATCH_EVENT"), Field("PCMK_KPATCH_BY"), Field("PCMK_KPATCH_NODE"), Field("PRIORITY")),
                Is.EqualTo(("rollout-resumed", "anna", "n1", "5")));
            Assert.That(
                Field("PCMK_KPATCH_WHY"),
                Is.EqualTo("the rollout may continue; it was halted since 2026-01-31T22:15:00Z: no room?[2J"));
        }

        var started = _box.Started().Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.That(
            started,
            Is.SupersetOf(
                (string[])
                    [
                        "--no-block",
                        "--collect",
                        "--property=RuntimeMaxSec=30",
                        "--property=TimeoutStopSec=5",
                        "--setenv=PCMK_KPATCH_EVENT=rollout-resumed",
                        "--setenv=PCMK_KPATCH_NODE=n1",
                        "--setenv=PCMK_KPATCH_BY=anna",
                        "--setenv=PCMK_KPATCH_WHY=the rollout may continue; it was halted since "
                            + "2026-01-31T22:15:00Z: no room?[2J",
                        "--setenv=LC_ALL=C.UTF-8",
                    ]));
        Assert.That(
            started,
            Has.Exactly(1).Match("^--unit=pcmk-kpatch-notify-[0-9a-f]{8}[.]service$").And.Exactly(1)
                .Match("^--setenv=PCMK_KPATCH_WHEN=20[0-9-]+T[0-9:]+Z$"));
        Assert.That(
            started[^4..], Is.EqualTo((string[])["nice", "-n", "0", Program]), "SELinux may refuse it to systemd");
    }

    [Test]
    public void the_path_of_the_notify_program_may_contain_an_equals_sign()
    {
        Halted("no room");
        Want("/var/lib/team=ops", "echo 'touch /run/pcmk-kpatch/notified' >>");
        // Runs the command behind the options.
        _box.Tool("systemd-run", "while [ \"${1#--}\" != \"$1\" ]; do shift; done; \"$@\"");

        var answer = _box.Verb("resume");

        Assert.That((answer.ExitCode, answer.Errors), Is.EqualTo((0, "")), answer.ToString());
        Assert.That(File.Exists(_box.Runtime("notified")), Is.True);
    }

    [TestCase(":", "No such file or directory")]
    [TestCase("touch", "Permission denied")]
    public void a_notify_program_that_cannot_be_executed_is_reported(string make, string why)
    {
        Halted("no room");
        _box.Lay(_box.Runtime("parameters"), $"patch=installed\nnotify={Program}\n");
        _box.Mounts = $"{make} '{Program}'";

        var answer = _box.Verb("resume");

        Assert.That((answer.ExitCode, _box.Started()), Is.EqualTo((0, "")), answer.ToString());
        Assert.That(answer.Errors, Does.StartWith($"pcmk-kpatch: notify: {Program} not run: {why}"));
    }

    // The agent reports it at each monitor until it counts as announced.
    [Test]
    public void an_overdue_run_is_in_the_journal_once_if_the_notify_program_is_missing()
    {
        const string Monitor = "\"$0\" monitor; \"$0\" monitor";
        var token = Token.Held("n2", "run-1", "boot", DateTimeOffset.UtcNow.AddDays(-30)).Text;
        _box.Lay(_box.Runtime("parameters"), "");
        _box.Lay(
            _box.Library("pacemaker/cib/cib.xml"),
            $"<cib><crm_config><nvpair id=\"pcmk-kpatch-token\" value=\"{token}\"/></crm_config><nodes></nodes></cib>");

        var said = InJournal(
            [
                "env", "OCF_RESKEY_CRM_meta_interval=30000", "OCF_RESKEY_CRM_meta_on_node=n1",
                "OCF_RESKEY_notify=/no/such", "sh", "-c", Monitor, _box.Agent,
            ],
            "journalctl -q --no-pager -o cat PCMK_KPATCH_EVENT=action-required");

        Assert.That(said.Output.Split('\n'), Has.Exactly(1).StartsWith("n2: "), said.ToString());
    }

    [Test]
    [Category("Gate")]
    public void an_unsafe_notify_program_is_not_run_and_the_command_succeeds()
    {
        Halted("no room");
        Want(Program, "chmod 777");

        var answer = _box.Verb("resume");

        Assert.That((answer.ExitCode, _box.Started()), Is.EqualTo((0, "")), answer.ToString());
        Assert.That(
            answer.Errors,
            Does.Match($"^pcmk-kpatch: notify: {Program} not run: {Program} can be changed by others than root.*\n$"));
    }

    [Test]
    public void a_command_succeeds_if_systemd_cannot_run_the_notify_program()
    {
        Halted("no room");
        Want(Program, "chmod 755");
        _box.Tool("systemd-run", "echo 'Failed to connect to bus' >&2; exit 1");

        var answer = _box.Verb("resume");

        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
        Assert.That(
            answer.Errors,
            Does.StartWith($"pcmk-kpatch: notify: {Program} not run: Failed to connect to bus"));
    }

    [Test]
    public void the_worker_notifies_you_only_once_if_run_is_full()
    {
        Halted("no room");
        Want(Program, "chmod 755");
        _box.Mounts +=
            $"""

            mount -t tmpfs -o size=8k full /run/pcmk-kpatch
            printf 'patch=/no/such/patch.ko\nnotify={Program}\n' >/run/pcmk-kpatch/parameters
            cat /dev/zero >/run/pcmk-kpatch/ballast || :
            """;

        // The worker tries again every two seconds.
        _box.RunWorkerUntil("[ -e /run/pcmk-kpatch/action-required ] && sleep 5");

        Assert.That(_box.Started().Split('\n'), Has.Exactly(1).StartsWith("--setenv=PCMK_KPATCH_EVENT="));
    }

    // Law 11: nobody has allowed a rollout.
    [Test]
    public void a_debug_start_that_was_refused_does_not_begin_later()
    {
        _box.Lay(_box.Runtime("parameters"), "patch=/no/such/patch.ko\n");
        _box.Lay(_box.Runtime("started-by"), "anna, with debug-start");

        _box.RunWorkerUntil("[ -e /run/pcmk-kpatch/action-required ]");

        Assert.That(File.ReadAllText(_box.Runtime("started-by")), Is.EqualTo("the agent"));
    }

    [Test]
    public void a_debug_start_is_not_answered_by_a_step_that_began_before_it()
    {
        _box.Lay(_box.Runtime("parameters"), "patch=/no/such/patch.ko\n");
        _box.Lay(_box.Runtime("started-by"), "the agent");
        // The debug-start comes when the run is in the journal, so during the step that is refused.
        _box.Tool("cibadmin", $"""
            cd /run/pcmk-kpatch
            if [ -e /var/lib/pcmk-kpatch/run.journal ] && mkdir typed 2>/dev/null; then
                printf 'anna, with debug-start' >started-by
            elif [ -e action-required ] && grep -q anna started-by; then
                touch too-early
            fi
            exec {_box.RealTool("cibadmin")} "$@"
            """);

        _box.RunWorkerUntil("[ -e /run/pcmk-kpatch/typed ] && grep -q 'the agent' /run/pcmk-kpatch/started-by");

        Assert.That(File.Exists(_box.Runtime("too-early")), Is.False);
    }

    // While the window is closed, the worker takes a step only every 30 seconds.
    [Test]
    public void a_worker_that_waits_for_its_window_answers_a_debug_start_at_once()
    {
        _box.Lay(_box.Runtime("parameters"), $"patch=/no/such/patch.ko\nwindow={Sandbox.ClosedWindow}\n");
        _box.Lay(_box.Runtime("started-by"), "the agent");

        _box.RunWorkerUntil("""
            [ -e /run/pcmk-kpatch/action-required ] && {
                printf 'anna, with debug-start' >/run/pcmk-kpatch/started-by
                timeout 15 sh -c 'until grep -q "the agent" /run/pcmk-kpatch/started-by; do sleep 0.1; done' || :
            }
            """);

        Assert.That(File.ReadAllText(_box.Runtime("started-by")), Is.EqualTo("the agent"));
    }

    // At boot, the worker starts before the agent. So the node has no parameters yet.
    [Test]
    public void a_quarantine_after_the_run_is_sent_to_the_notify_program_of_that_run()
    {
        Halted("no room");
        Create(Program, "chmod 755");
        var last = Runs.Full with { Policy = Parameters.Defaults with { Notify = Program } };
        _box.Lay(_box.State("last.json"), Runs.Json(last));
        _box.Lay(
            _box.State("probation"),
            JsonSerializer.Serialize(new PatchProbation("b", "kpatch_1", "abc1"), Records.Default.PatchProbation));

        var answer = _box.Verb("run");

        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
        Assert.That(
            _box.Started().Split('\n'),
            Is.SupersetOf(
                (string[])
                    [
                        "--setenv=PCMK_KPATCH_EVENT=patch-quarantined",
                        $"--setenv=PCMK_KPATCH_RUN={last.Id}",
                        Program,
                    ]));
    }

    // As on a drained node: the standby has stopped the agent.
    [Test]
    public void the_notify_program_is_known_even_if_the_journal_cannot_be_read()
    {
        Halted("no room");
        Want(Program, "chmod 755");
        _box.Lay(_box.State("run.journal/is a folder"), "");
        _box.Act("stop");

        var answer = _box.Verb("resume");

        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
        Assert.That(_box.Started().Split('\n'), Has.Member(Program));
    }

    // With patch=package, a worker runs every hour. The agent would report the other node after each one.
    [Test]
    public void a_worker_forgets_only_its_own_problems()
    {
        Halted("no room");
        const string Other = "overdue-run n2 has had the token for a day\n";
        _box.Lay(_box.Runtime("announced"), $"action-required it is damaged\n{Other}worker-stuck it hangs\n");

        _box.Verb("run");

        Assert.That(File.ReadAllText(_box.Runtime("announced")), Is.EqualTo(Other));
    }

    private void Halted(string why) => _box.Cib.Token = Token
        .Halted("n1", "run-1", "boot", new DateTimeOffset(2026, 1, 31, 22, 15, 0, TimeSpan.Zero), why).Text;

    private void Want(string program, string make)
    {
        _box.Lay(_box.Runtime("parameters"), $"patch=installed\nnotify={program}\n");
        Create(program, make);
    }

    private void Create(string program, string make) =>
        _box.Mounts = $"echo '#!/bin/sh' >'{program}'; chmod 755 '{program}'; {make} '{program}'";

    // The command with the real journald beside it; then what is asked of that.
    private Answer InJournal(string[] command, string ask)
    {
        _box.Mounts += $"; mount -t tmpfs log /var/log\n{RealJournal.Begin}\nexport journald";
        return _box.Run(["sh", "-c", $"\"$@\" >/dev/null; journalctl --sync; {ask}; kill $journald", "sh", .. command]);
    }
}
