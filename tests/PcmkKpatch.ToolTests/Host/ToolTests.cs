using System.Diagnostics;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Host;

/// <summary>
/// The only place that starts processes, with programs that behave badly. They are installed on this machine, because
/// Tool only looks into fixed folders.
/// </summary>
internal sealed class ToolTests
{
    private static readonly TimeSpan s_late = TimeSpan.FromSeconds(100);
    private TempFolder _folder = null!;

    [SetUp]
    public void Begin() => _folder = new TempFolder();

    [TearDown]
    public void End() => _folder.Dispose();

    [Test]
    public void the_answer_has_the_exit_code_and_both_outputs()
    {
        var answer = Sh("echo out; echo err >&2; exit 7");
        Assert.That((answer.ExitCode, answer.Output, answer.Errors.Shown), Is.EqualTo((7, "out\n", "err")));
        Assert.That(Tool.Run("true", []), Is.Empty);
    }

    [Test]
    public void every_exit_code_up_to_128_comes_through()
    {
        foreach (var code in (int[])[0, 1, 2, 64, 66, 70, 78, 102, 105, 108, 124, 127, 128])
            Assert.That(Sh($"exit {code}").ExitCode, Is.EqualTo(code));
    }

    [Test]
    public void run_fails_for_every_exit_code_except_0_with_the_last_line_of_the_tool()
    {
        var failure = Assert.Throws<ToolFailedException>(
            () => Tool.Run("sh", ["-c", "echo noise; echo first >&2; echo '  the reason  ' >&2; echo >&2; exit 3"]))!;
        Assert.That((failure.ExitCode, failure.Reason.Shown), Is.EqualTo((3, "the reason")));
        Assert.That(failure.Command, Does.StartWith("sh -c "));
        Assert.That(
            Assert.Throws<ToolFailedException>(() => Tool.Run("sh", ["-c", "echo to standard output; exit 3"]))!
                .Reason.Shown,
            Is.EqualTo("to standard output"));
        Assert.That(
            Assert.Throws<ToolFailedException>(() => Tool.Run("sh", ["-c", "exit 3"]))!.Reason,
            Is.EqualTo("no error message"));
    }

    [Test]
    public void a_failure_does_not_show_a_format_of_several_lines()
    {
        string[] arguments = ["-q", "--queryformat", "%{name}\n[%{changelogtext}\n]", "kernel"];
        var failure = Assert.Throws<ToolFailedException>(() => Tool.Run("false", arguments))!;
        Assert.That(failure.Command, Is.EqualTo("false -q --queryformat … kernel"));
    }

    [Test]
    public void a_missing_tool_is_reported_by_name()
    {
        Assert.That(Tool.Find("no-such-tool"), Is.Null);
        var failure = Assert.Throws<ToolFailedException>(() => Tool.TryRun("no-such-tool", ["--option"]))!;
        Assert.That((failure.Command, failure.ExitCode), Is.EqualTo(("no-such-tool", (int?)null)));
        Assert.That(failure.Reason, Does.Contain("not installed"));
    }

    [Test]
    public void tools_are_only_found_in_the_system_folders_whatever_PATH_says()
    {
        var path = Environment.GetEnvironmentVariable("PATH");
        File.WriteAllText(_folder.At("a-tool-of-nobody"), "#!/bin/sh\n");
        File.SetUnixFileMode(_folder.At("a-tool-of-nobody"), UnixFileMode.UserRead | UnixFileMode.UserExecute);
        Environment.SetEnvironmentVariable("PATH", _folder.Path);
        try
        {
            Assert.That(Tool.Find("a-tool-of-nobody"), Is.Null);
            Assert.That(Tool.Find("sh"), Does.StartWith("/usr/bin/").Or.StartWith("/bin/"));
        }
        finally
        {
            Environment.SetEnvironmentVariable("PATH", path);
        }
    }

    [Test]
    public void a_tool_runs_in_the_C_locale_with_the_system_folders_as_PATH()
    {
        Environment.SetEnvironmentVariable("LC_ALL", "de_DE.UTF-8");
        try
        {
            Assert.That(Sh("echo $LC_ALL $PATH").Output, Is.EqualTo("C.UTF-8 /usr/sbin:/usr/bin:/sbin:/bin\n"));
        }
        finally
        {
            Environment.SetEnvironmentVariable("LC_ALL", null);
        }
    }

    [Test]
    public void nothing_else_of_our_environment_or_folder_reaches_a_tool()
    {
        string[] hostile =
        [
            "LD_PRELOAD_NOT",
            "BASH_ENV",
            "PYTHONPATH",
            "HOME",
            "DBUS_SYSTEM_BUS_ADDRESS",
            "http_proxy",
            "OCF_RESKEY_patch",
            "IFS",
        ];
        var (before, folder) = (
            hostile.Append("CIB_file").ToDictionary(name => name, Environment.GetEnvironmentVariable),
            Environment.CurrentDirectory);
        try
        {
            foreach (var name in before.Keys)
                Environment.SetEnvironmentVariable(name, "/tmp/evil");
            Environment.CurrentDirectory = _folder.Path;
            // env does not show variables that the shell sets but does not export.
            Assert.That(Tool.Run("env", []).Split('\n', StringSplitOptions.RemoveEmptyEntries),
                Is.EquivalentTo(["LC_ALL=C.UTF-8", "PATH=/usr/sbin:/usr/bin:/sbin:/bin", "CIB_file=/tmp/evil"]));
            Assert.That(Tool.Run("pwd", []), Is.EqualTo("/\n"));
        }
        finally
        {
            Environment.CurrentDirectory = folder;
            foreach (var (name, value) in before)
                Environment.SetEnvironmentVariable(name, value);
        }
    }

    [Test]
    public void standard_input_is_empty()
    {
        var clock = Stopwatch.StartNew();
        Assert.That(Tool.Run("cat", []), Is.Empty);
        Assert.That(clock.Elapsed, Is.LessThan(s_late));
    }

    [Test]
    public void arguments_arrive_unchanged()
    {
        string[] hostile =
        [
            "",
            "two words",
            "$(id)",
            "`id`",
            "a'b\"c\\d",
            "*",
            "--",
            "-x",
            "new\nline",
            "Müller 東京",
            "a;b|c&d>e<f",
            "%s%n",
        ];
        Assert.That(
            Tool.Run("sh", ["-c", "for a; do printf '[%s]' \"$a\"; done", "sh", .. hostile]),
            Is.EqualTo(string.Concat(hostile.Select(a => $"[{a}]"))));
    }

    [Test]
    public void a_tool_that_is_too_slow_is_killed_with_its_children()
    {
        var failure = RunTooLong(
            3, "sh", "-c",
            $"echo $$ >>{Pids}; sleep 300 & echo $! >>{Pids}; sh -c 'echo $$ >>{Pids}; sleep 301; true'; true");
        Assert.That(failure.ExitCode, Is.Null);
        Assert.That(failure.Reason, Does.Match("^no answer in [0-9]+ s$"));
        AssertGone();
    }

    [Test]
    public void a_tool_that_ignores_signals_is_killed_too()
    {
        RunTooLong(1, "sh", "-c", $"trap '' INT TERM HUP; echo $$ >>{Pids}; while :; do sleep 0.1; done");
        AssertGone();
    }

    [Test]
    public void a_tool_killed_by_a_signal_is_a_failure_that_names_the_signal()
    {
        foreach (var (signal, number) in ((string, int)[])[("KILL", 9), ("SEGV", 11), ("TERM", 15)])
        {
            var failure = Assert.Throws<ToolFailedException>(() => Sh($"kill -{signal} $$"))!;
            Assert.That(failure.Reason, Is.EqualTo($"killed by signal {number}"));
        }
    }

    [TestCase("yes", "")]
    [TestCase("sh", "exec yes >&2")]
    public void a_tool_that_prints_without_end_is_stopped_before_it_fills_the_memory(string tool, string script)
    {
        var clock = Stopwatch.StartNew();
        // Resets the peak memory of this process (proc(5)).
        File.WriteAllText("/proc/self/clear_refs", "5");
        var before = Megabytes("VmHWM");
        var failure = Assert.Throws<ToolFailedException>(
            () => Tool.TryRun(tool, script.Length > 0 ? ["-c", script] : [], s_late))!;
        Assert.That(failure.Reason, Is.EqualTo("more than 64 MiB of output"));
        Assert.That(clock.Elapsed, Is.LessThan(s_late));
        Assert.That(Megabytes("VmHWM") - before, Is.LessThan(600));
        Assert.That(Children(), Is.Empty, "yes is gone");
    }

    [Test]
    public void megabytes_of_output_are_complete_and_do_not_block_the_other_stream() =>
        Assert.That(
            Sh("head -c 3000000 /dev/zero | tr '\\0' e >&2; head -c 3000000 /dev/zero | tr '\\0' o")
                is { ExitCode: 0, Output.Length: 3000000 } answer
                && answer.Errors.Edit(all => $"{all.Length}").Shown == "3000000");

    [Test]
    public void binary_output_is_no_failure() =>
        Assert.That(Sh("head -c 4096 /dev/urandom; printf '\\377\\376\\000end'").Output, Does.EndWith("\0end"));

    // SIGKILL does not end a process that waits inside the kernel for a file system that hangs. This simulates it:
    // another process traces the tool, keeps its output open, and never collects it.
    [Test]
    public void a_tool_that_cannot_be_killed_is_not_waited_for()
    {
        const string Traced = """
            import ctypes, os, sys, time
            ready = os.pipe()
            child = os.getpid()
            tracer = os.fork()
            if tracer == 0:
                os.setsid()
                if os.fork():
                    os._exit(0)
                libc = ctypes.CDLL(None, use_errno=True)
                libc.ptrace.argtypes = [ctypes.c_long, ctypes.c_long, ctypes.c_void_p, ctypes.c_void_p]
                if libc.ptrace(0x4206, child, None, None) == 0:
                    open(sys.argv[1], "w").write(f"{os.getpid()}")
                    os.write(ready[1], b"y")
                    time.sleep(300)
                os.write(ready[1], b"n")
                os._exit(0)
            os.waitpid(tracer, 0)
            if os.read(ready[0], 1) != b"y":
                sys.exit("not traced")
            while True:
                time.sleep(1)
            """;
        var failure = RunTooLong(1, "python3", "-c", Traced, Pids);
        Shell.Script("kill \"$1\"", File.ReadAllText(Pids));
        Assert.That(failure.ExitCode, Is.Null);
        Assert.That(failure.Reason, Does.Match("^no answer in [0-9]+ s, and it cannot be killed$"));
        AssertGone();
        Assert.That(Children, Is.Empty.After(60_000, 50), "its end is taken note of when it comes");
    }

    // A daemon that a tool left keeps the output open. Until it ends, the output may be incomplete.
    [Test]
    public void a_grandchild_that_keeps_the_output_open_makes_the_deadline_count()
    {
        var failure = RunTooLong(1, "sh", "-c", $"sleep 300 & echo $! >>{Pids}; echo said");
        Assert.That(failure.Reason, Does.StartWith("no answer in "));
        Shell.Script("kill \"$1\"", File.ReadAllText(Pids).Trim());
    }

    [Test]
    public void a_tool_that_leaves_a_daemon_with_its_own_output_is_not_waited_for()
    {
        var clock = Stopwatch.StartNew();
        Assert.That(Sh($"sleep 300 >/dev/null 2>&1 & echo $! >>{Pids}; echo said").Output, Is.EqualTo("said\n"));
        Assert.That(clock.Elapsed, Is.LessThan(s_late));
        Shell.Script("kill \"$1\"", File.ReadAllText(Pids).Trim());
    }

    [Test]
    public void a_tool_that_closes_its_output_and_continues_is_waited_for()
    {
        var clock = Stopwatch.StartNew();
        Assert.That(Sh("exec >&- 2>&-; sleep 0.5; exit 9").ExitCode, Is.EqualTo(9));
        Assert.That(clock.Elapsed, Is.GreaterThan(TimeSpan.FromMilliseconds(400)));
    }

    [Test]
    public void hundreds_of_calls_leave_no_process_and_no_open_file_behind()
    {
        Tool.Run("true", []);
        var before = Directory.GetFileSystemEntries("/proc/self/fd").Length;
        for (var i = 0; i < 100; i++)
            Tool.Run("true", []);
        Assert.That(Directory.GetFileSystemEntries("/proc/self/fd"), Has.Length.LessThan(before + 20));
        Assert.That(Children(), Is.Empty);
    }

    // For example, a simulation ends while the worker waits for dnf.
    [Test]
    public void a_tool_in_the_background_does_not_change_when_the_heartbeat_is_due() => MountNamespace.Run(() =>
    {
        RootOnly.CreateFolder(Paths.Runtime);
        using var workerLock = WorkerLock.TryTake()!;
        Heartbeat.Begin(workerLock);
        Heartbeat.Promise(TimeSpan.FromMinutes(3));
        var due = File.GetLastWriteTimeUtc(Paths.Lock);

        BackgroundQuery.Start(() => Tool.Run("true", [])).Await();

        Assert.That(File.GetLastWriteTimeUtc(Paths.Lock), Is.EqualTo(due));
    });

    private string Pids => _folder.At("pids");

    private static ToolAnswer Sh(string script) => Tool.TryRun("sh", ["-c", script]);

    // Runs a tool that does not end. Before its time is over, it must have written the ids of this many processes. On a
    // busy machine, it needs longer for that.
    private ToolFailedException RunTooLong(int processes, string tool, params string[] arguments)
    {
        for (var limit = TimeSpan.FromSeconds(2); limit < s_late; limit *= 2)
        {
            File.Delete(Pids);
            var clock = Stopwatch.StartNew();
            var failure = Assert.Throws<ToolFailedException>(() => Tool.TryRun(tool, arguments, limit))!;
            Assert.That(clock.Elapsed, Is.LessThan(limit + s_late));
            if (File.Exists(Pids) && File.ReadAllLines(Pids).Length == processes)
                return failure;
        }

        throw new AssertionException($"{tool} did not start {processes} processes in time");
    }

    // The child processes that still exist, including zombies.
    private static string[] Children() =>
        [
            .. Directory
                .EnumerateDirectories("/proc")
                .Where(folder => char.IsAsciiDigit(Path.GetFileName(folder)[0]))
                .Select(Stat)
                .Where(stat =>
                    stat.Split(')')[^1].Split(' ') is [_, _, var parent, ..] && parent == $"{Environment.ProcessId}"),
        ];

    private static int Megabytes(string line) =>
        int.Parse(
            File.ReadLines("/proc/self/status")
                .Single(l => l.StartsWith(line, StringComparison.Ordinal))
                .Split(' ', StringSplitOptions.RemoveEmptyEntries)[^2]) / 1024;

    private static string Stat(string folder)
    {
        try
        {
            return File.ReadAllText($"{folder}/stat");
        }
        catch (IOException)
        {
            return "";
        }
    }

    private void AssertGone()
    {
        foreach (var pid in File.ReadAllLines(Pids))
            Assert.That(() => IsRunning(pid), Is.False.After(60_000, 50), $"process {pid} is still there");
    }

    // The state follows the name in parentheses. A zombie is dead.
    private static bool IsRunning(string pid) =>
        Stat($"/proc/{pid}") is { Length: > 0 } stat && !stat.Split(')')[^1].TrimStart().StartsWith('Z');
}
