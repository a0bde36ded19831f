using PcmkKpatch.Tests;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Published;

/// <summary>
/// The published binary without a cluster, and with tools that misbehave. The node lab tests it on a real cluster.
/// </summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Category("Long")]
internal sealed class CommandLineTests : IDisposable
{
    private static readonly string[] s_asNobody = ["setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups"];
    private readonly Sandbox _box = new();

    public void Dispose() => _box.Dispose();

    [TestCase("statsu", "unknown command 'statsu'; did you mean: status")]
    [TestCase("xyzzy", "unknown command 'xyzzy'")]
    [TestCase("status --jsn", "unknown option '--jsn'; did you mean: --json")]
    [TestCase("--json status", "write --json after status")]
    [Category("Gate")]
    public void a_typo_is_reported_with_the_nearest_command(string words, string says)
    {
        var answer = _box.Verb(words.Split(' '));
        Assert.That((answer.ExitCode, answer.Output), Is.EqualTo((1, "")), answer.ToString());
        Assert.That(answer.Errors, Does.Match($"^pcmk-kpatch: {says}\nSee: pcmk-kpatch (status )?--help\n$"));
        Assert.That(_box.Left(), Is.Empty);
    }

    [Test]
    public void without_a_command_the_help_is_printed_to_standard_error()
    {
        var answer = _box.Verb();
        Assert.That((answer.ExitCode, answer.Output, answer.Errors), Is.EqualTo((1, "", _box.Verb("--help").Output)));
    }

    [TestCase("-h")]
    [TestCase("help status")]
    public void the_help_works_without_root(string words)
    {
        var answer = _box.Run([.. s_asNobody, _box.Program, .. words.Split(' ')]);
        Assert.That((answer.ExitCode, answer.Errors), Is.EqualTo((0, "")), answer.ToString());
        Assert.That(answer.Output, Does.Contain(words.Contains("status") ? "pcmk-kpatch status --watch" : "  status "));
    }

    // A message has its id in parentheses, and people copy them too.
    [TestCase("kernel.no-patches")]
    [TestCase("(kernel.no-patches)")]
    public void an_issue_is_explained_without_root_and_without_a_cluster(string typed)
    {
        var answer = _box.Run([.. s_asNobody, _box.Program, "check", "--explain", typed]);
        Assert.That((answer.ExitCode, answer.Errors), Is.EqualTo((0, "")), answer.ToString());
        Assert.That(
            answer.Output,
            Does.StartWith("kernel.no-patches\nSays     no package contains live patches for KERNEL\n")
                .And.Contain("Effect   it is a warning").And.Contain("pcmk-kpatch update"));
        Assert.That(_box.Left(), Is.Empty);
    }

    [TestCase("check", "--explain")]
    [TestCase("check", "--explain", "kpatch.unguarded")]
    public void an_explanation_has_no_braces(params string[] words) =>
        Assert.That(_box.Verb(words).Output, Does.Contain("because …").And.Not.Contain("{"));

    [Test]
    public void without_an_id_all_issues_are_listed() => Assert.That(
        _box.Verb("check", "--explain").Output.TrimEnd('\n').Split('\n').Select(line => line.Split(' ')[0]),
        Is.EqualTo(Catalogue.All.Select(kind => kind.Id)));

    [Test]
    public void a_mistyped_id_is_refused_with_the_nearest_one()
    {
        var answer = _box.Verb("check", "--explain", "kernel.no-patchs");
        Assert.That((answer.ExitCode, answer.Output), Is.EqualTo((1, "")), answer.ToString());
        Assert.That(answer.Errors, Does.Contain("Did you mean kernel.no-patches?"));
    }

    // As bash calls it: the program, the word and the word before.
    [TestCase("pcmk-kpatch re", "rehearse release report resume")]
    [TestCase("pcmk-kpatch quarantine --c", "--clear")]
    [TestCase("pcmk-kpatch report --html /usr/lib/os", "/usr/lib/os-release")]
    [TestCase("pcmk-kpatch inspect /usr/lib/os", "/usr/lib/os-release")]
    public void bash_completes_commands_options_and_files(string line, string expected)
    {
        var completion = Sources.Path("rpm/dist/usr/share/bash-completion/completions/pcmk-kpatch");
        const string Script = """
            . "$1"; COMP_LINE=$3; COMP_POINT=${#3}; COMP_WORDS=($3); COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
            _pcmk_kpatch "$2"; [ ${#COMPREPLY[@]} -gt 0 ] || mapfile -t COMPREPLY < <(compgen -f -- "${COMP_WORDS[-1]}")
            echo "${COMPREPLY[@]}"
            """;
        var answer = _box.Run(["bash", "-c", Script, "bash", completion, _box.Program, line]);
        Assert.That((answer.Output, answer.Errors), Is.EqualTo((expected + "\n", "")));
    }

    [Test]
    public void the_version_option_prints_only_the_version() =>
        Assert.That(_box.Verb("--version").Output, Does.Match(@"^\d+\.\d+\.\d+\n$"));

    [Test]
    public void without_root_a_command_is_refused_and_can_be_copied_into_a_shell()
    {
        string[] command = ["hold", "n1", "--reason", "Anna's new disks"];
        var answer = _box.Run([.. s_asNobody, _box.Program, .. command]);
        Assert.That((answer.ExitCode, answer.Output), Is.EqualTo((1, "")), answer.ToString());
        Assert.That(answer.Errors, Does.StartWith("pcmk-kpatch: only root can do this. Type: sudo pcmk-kpatch "));
        var typed = answer.Errors.Split("sudo pcmk-kpatch ")[^1];
        Assert.That(Shell.Script($"printf '%s\\n' {typed}").Output.TrimEnd('\n').Split('\n'), Is.EqualTo(command));
        Assert.That(_box.Left(), Is.Empty);
    }

    // Every process in the network namespace of a cluster can connect to Pacemaker's sockets. Here, only the first
    // process is still in the namespace of the machine.
    [Test]
    public void the_commands_cannot_reach_a_cluster_of_this_machine()
    {
        const string Script = "readlink /proc/self/ns/net /proc/1/ns/net; stat -c %d /dev/shm /proc/1/root/dev/shm";
        var found = Shell.Script(Script).Output.TrimEnd('\n').Split('\n');
        Assert.That(found, Is.Unique.And.Length.EqualTo(4), "run the tests with: make test");
    }

    [TestCase("status", "--")]
    [TestCase("resume", "--")]
    [TestCase("abort", "--")]
    [TestCase("release", "--")]
    [TestCase("hold", "--")]
    [TestCase("hold", "n1")]
    [TestCase("hold", "--all")]
    [TestCase("rehearse", "--")]
    [TestCase("rehearse", "--follow")]
    [TestCase("rehearse", "--cancel")]
    public void commands_without_a_cluster_fail_and_change_nothing(string verb, string option)
    {
        var answer = _box.Verb(option == "--" ? [verb] : [verb, option]);
        AssertOneSentence(answer, "the cluster is not running on this node. Start it: pcs cluster start$");
        Assert.That(_box.Left(), Is.Empty);
    }

    // ToolContractTests and CrmMonReleaseTests have the other ways in which it can fail.
    [TestCase("echo '<pacemaker-result>'", "does not parse")]
    [TestCase("kill -9 $$", "killed by signal 9")]
    public void status_reports_any_crm_mon_failure_in_one_line(string script, string why)
    {
        _box.Tool("crm_mon", script);
        AssertOneSentence(_box.Verb("status"), why);
        Assert.That(_box.Left(), Is.Empty);
    }

    [Test]
    public void status_reports_a_crm_mon_that_cannot_be_executed()
    {
        _box.Mounts = "rm /usr/sbin/crm_mon; echo x >/usr/sbin/crm_mon; chmod 644 /usr/sbin/crm_mon";
        AssertOneSentence(_box.Verb("status"), "crm_mon");
        _box.Mounts = "chmod 755 /usr/sbin/crm_mon; printf '\\177ELF' >/usr/sbin/crm_mon";
        AssertOneSentence(_box.Verb("status"), "crm_mon");
        _box.Without("crm_mon");
        _box.Mounts = ":";
        AssertOneSentence(_box.Verb("status"), "crm_mon: not installed on this node");
    }

    // The worker never gives up: systemd ends it.
    [Test]
    public void the_worker_retries_without_a_cluster_until_it_is_stopped()
    {
        _box.Lay(_box.Runtime("parameters"), "patch=installed\n");
        // It waits longer each time.
        var answer = _box.RunWorkerUntil("grep -q 'trying again in 2 s' /run/pcmk-kpatch/progress");
        var lines = answer.Errors.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.That(lines, Has.All.Match("^<[346]>"), "every line has its priority for systemd's journal");
        Assert.That(lines, Has.Exactly(1).Match("cannot continue, trying again in 1 s"));
        Assert.That(lines[^1], Does.Contain("the next worker continues from here"));
        Assert.That(File.Exists(_box.State("run.journal")), Is.False, "nothing was begun");
    }

    // The node may be in standby, where only systemd starts the next worker: if the exit code is not 0.
    [Test]
    public void a_worker_whose_steps_fail_ends_after_an_upgrade()
    {
        Directory.CreateDirectory(_box.State(""));
        new JournalFile(_box.State("")).Write(Runs.InPhase(Phase.Drain));
        // The upgrade must not change the program of the other tests.
        _box.Mounts = """
            mount -t tmpfs copy "$box/libexec"
            cp "$product/pcmk-kpatch" "$box/libexec"
            """;
        _box.Tool("crm_node", $"rm -f {_box.Program}; exit 1");

        var answer = _box.Verb("run");

        Assert.That(answer.ExitCode, Is.EqualTo(1), answer.ToString());
        Assert.That(answer.Errors, Does.Contain("the program was upgraded"));
        Assert.That(File.Exists(_box.State("run.journal")), "the new program continues the run");
    }

    // systemd starts the worker again if it fails, but not if it has a job that stops the unit.
    [TestCase("", "active", "", 1, false)]
    [TestCase("restart", "active", "", 0, false)]
    [TestCase("stop", "active", "", 0, true)]
    [TestCase("stop", "inactive", "", 0, false)]
    [TestCase("stop", "active", "7", 0, false)]
    public void a_worker_that_is_stopped_during_its_run_is_started_again_or_reported(
        string job, string cluster, string shutdown, int exitCode, bool isReported) =>
        StopWorkerInDrain(job, cluster, shutdown, exitCode, isReported);

    // The agent still counts as started, but no monitor runs.
    [TestCase("the cluster", false)]
    [TestCase("anna, with debug-start", true)]
    public void a_worker_that_you_started_by_hand_is_reported_if_you_stop_it(string startedBy, bool isReported)
    {
        _box.Lay(_box.Runtime("parameters"), "patch=installed\n");
        _box.Lay(_box.Runtime("started-by"), startedBy);
        StopWorkerInDrain("stop", "active", "", 0, isReported);
    }

    [Test]
    public void a_second_worker_exits_immediately()
    {
        _box.Lay(_box.Runtime("parameters"), "patch=installed\n");
        _box.RunWorkerUntil(
            "grep -q 'trying again' /run/pcmk-kpatch/progress && { \"$1\" run 2>/run/second; echo $? >>/run/second; }");
        // With this exit code, systemd tries again.
        Assert.That(File.ReadAllText(_box.Runtime("../second")), Does.Match("another worker.*\n1\n$"));
    }

    [Test]
    public void an_abort_reports_a_worker_that_cannot_be_started()
    {
        Directory.CreateDirectory(_box.State(""));
        new JournalFile(_box.State("")).Write(Runs.InPhase(Phase.Drain));
        _box.Tool("systemctl", "echo 'Failed to connect to bus' >&2; exit 1");
        AssertOneSentence(_box.Verb("abort"), "systemctl start .*Failed to connect to bus");
        Assert.That(File.Exists(_box.State("abort")), "the next worker will find it");
    }

    [Test]
    public void an_abort_shows_the_progress_until_the_run_ends()
    {
        Directory.CreateDirectory(_box.State(""));
        new JournalFile(_box.State("")).Write(Runs.InPhase(Phase.Drain));
        _box.Tool(
            "systemctl",
            "mkdir -p /run/pcmk-kpatch; echo 'n1: unstandby' >/run/pcmk-kpatch/progress; rm "
                + "/var/lib/pcmk-kpatch/run.journal");
        var answer = _box.Verb("abort");
        Assert.That((answer.ExitCode, answer.Output), Is.EqualTo((0, "n1: unstandby\n")), answer.ToString());
    }

    [TestCase(TokenUse.Run, "To let it continue: pcmk-kpatch resume")]
    [TestCase(TokenUse.Rehearsal, "See how to continue: pcmk-kpatch status")]
    public void an_abort_says_that_the_rollout_is_halted(TokenUse use, string next)
    {
        Directory.CreateDirectory(_box.State(""));
        new JournalFile(_box.State("")).Write(Runs.InPhase(Phase.Drain));
        _box.Tool("systemctl", "rm /var/lib/pcmk-kpatch/run.journal");
        var token = Token.Halted("n1", "run-1", "boot", DateTimeOffset.UtcNow, "anna aborted the run", use).Text;
        _box.Tool("cibadmin", $"echo '<nvpair id=\"pcmk-kpatch-token\" name=\"t\" value=\"{token}\"/>'");
        var answer = _box.Verb("abort");
        Assert.That(
            (answer.ExitCode, answer.Output),
            Is.EqualTo((0, $"The rollout is halted. {next}\n")),
            answer.ToString());
    }

    [Test]
    public void an_abort_that_comes_too_late_says_that_the_rollout_continues()
    {
        Directory.CreateDirectory(_box.State(""));
        new JournalFile(_box.State("")).Write(Runs.InPhase(Phase.Release) with { TokenRelease = TokenRelease.Begun });
        _box.Tool("systemctl", "rm /var/lib/pcmk-kpatch/run.journal");
        _box.Tool("cibadmin", "echo '<nvpair id=\"pcmk-kpatch-token\" name=\"t\" value=\"free\"/>'");
        AssertOneSentence(_box.Verb("abort"), "the rollout continues. To stop it: pcmk-kpatch hold --all$");
    }

    [Test]
    public void an_abort_ends_if_the_run_parks_the_node()
    {
        var run = Runs.InPhase(Phase.Reverse);
        Directory.CreateDirectory(_box.State(""));
        new JournalFile(_box.State("")).Write(run);
        Directory.CreateDirectory(_box.Library("later"));
        new JournalFile(_box.Library("later")).Write(run with { Phase = Phase.Parked, Reason = "it is stuck" });
        _box.Tool("systemctl", "cp /var/lib/later/run.journal /var/lib/pcmk-kpatch; rm /var/lib/pcmk-kpatch/abort");
        var answer = _box.Verb("abort");
        Assert.That((answer.ExitCode, answer.Errors), Is.EqualTo((2, "")), answer.ToString());
        Assert.That(answer.Output, Does.Match("^n1 is parked, .*: it is stuck\n.*: pcmk-kpatch status\n$"));
    }

    private void StopWorkerInDrain(string job, string cluster, string shutdown, int exitCode, bool isReported)
    {
        Directory.CreateDirectory(_box.State(""));
        new JournalFile(_box.State("")).Write(Runs.InPhase(Phase.Drain));
        Directory.CreateDirectory(_box.Runtime("../systemd/system"));
        _box.Tool("systemctl", $"""
            case $1 in
                list-jobs) [ -z "{job}" ] || echo "1234 $4 {job} running" ;;
                is-active) echo {cluster}; echo inactive ;;
                show) echo {shutdown} ;;
            esac
            """);

        _box.RunWorkerUntil("grep -q 'trying again in 1 s' /run/pcmk-kpatch/progress", exitCode);

        Assert.That(File.Exists(_box.Runtime("action-required")), Is.EqualTo(isReported));
    }

    private static void AssertOneSentence(Answer answer, string pattern)
    {
        Assert.That((answer.ExitCode, answer.Output), Is.EqualTo((1, "")), answer.ToString());
        Assert.That(answer.Errors, Does.Match($"^pcmk-kpatch: .*{pattern}").And.Not.Contain("   at "));
        Assert.That(answer.Errors.TrimEnd('\n'), Does.Not.Contain("\n"), "one sentence");
    }
}
