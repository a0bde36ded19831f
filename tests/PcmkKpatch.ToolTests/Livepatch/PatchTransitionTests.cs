using System.Diagnostics;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Livepatch;

/// <summary>The tasks that block a patch transition, and the answers of the kpatch utility.</summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class PatchTransitionTests : IDisposable
{
    private readonly FakeKernel _files = new();

    private PatchTransition Seen => new SysKernel(_files.Root).ReadTransition();

    public void Dispose() => _files.Dispose();

    [TestCase("1", "0", TestName = "{m}, on the way into force")]
    [TestCase("0", "1", TestName = "{m}, on the way back")]
    public void tasks_that_still_run_old_code_are_counted_and_named(string enabled, string behind)
    {
        _files.Patch("kpatch_1_0");
        _files.Patch("kpatch_1_1", enabled, transition: "1");
        _files.Task(7, 7, enabled, "crossed");
        _files.Task(8, 8, behind, "kworker/0:1", "[<0>] worker_thread+0x53/0x3a0\n[<0>] kthread+0xe6/0x110\n");
        _files.Task(9, 9, "-1", "idle");
        _files.Task(
            9, 10, behind, "a daemon's thread",
            "[<ffffffffc0a1b2c3>] nfs4_run_state_manager+0x1/0x2 [nfsv4]\n[<0>] 0xffffffffffffffff\n");
        var seen = Seen;
        Assert.That(seen.TasksToGo, Is.EqualTo(2));
        Assert.That(
            seen.Evidence.Order(),
            Is.EqualTo(
                (string[])
                    [
                        "not switched: a daemon's thread[10] in nfs4_run_state_manager",
                        "not switched: kworker/0:1[8] in worker_thread < kthread",
                    ]));
    }

    [Test]
    public void without_a_patch_transition_no_task_is_counted()
    {
        _files.Patch("kpatch_1_1");
        _files.Task(8, 8, "0");
        Assert.That(Seen.TasksToGo, Is.Zero);
    }

    [Test]
    public void a_kernel_without_task_states_is_no_failure()
    {
        _files.Patch("kpatch_1_1", transition: "1");
        _files.Task(8, 8, state: null);
        _files.Lay("proc/8/status", "Name:\tdaemon\n");
        Assert.That((Seen.TasksToGo, Seen.Blockers.Count), Is.EqualTo((0, 0)));
    }

    [Test]
    public void many_tasks_are_all_counted_and_some_are_named()
    {
        _files.Patch("kpatch_1_1", transition: "1");
        for (var task = 100; task < 250; task++)
            _files.Task(task, task, "0");
        var seen = Seen;
        Assert.That((seen.TasksToGo, seen.Blockers.Count), Is.EqualTo((150, 10)));
    }

    [Test]
    public void a_task_without_a_visible_stack_is_named_too()
    {
        _files.Patch("kpatch_1_1", transition: "1");
        _files.Task(8, 8, "0");
        File.Delete(_files.At("proc/8/task/8/stack"));
        Assert.That(Seen.Evidence, Is.EqualTo((string[])["not switched: daemon[8] in user space, or unknown"]));
    }

    [Test]
    public void tasks_that_hang_are_found_by_their_state()
    {
        _files.Lay("proc/8/task/8/stat", "8 (daemon) S 1 8 8\n");
        _files.Lay("proc/8/task/9/stat", "9 (a) S (b) D 1 8 8\n");
        _files.Lay("proc/10/task/10/stat", "10 (a) D (b) R 1 10 10\n");
        _files.Lay("proc/11/task/11/comm", "ending\n");
        Assert.That(TaskStates.FindBlocked(_files.Root), Is.EqualTo((int[])[9]));
    }

    // On this machine tasks come and go, and there is no patch transition.
    [Test]
    public void tasks_that_end_meanwhile_are_no_problem()
    {
        using var stop = new CancellationTokenSource(TimeSpan.FromSeconds(1));
        while (!stop.IsCancellationRequested)
        {
            using var brief = Process.Start("/bin/true");
            Assert.That(TaskStates.Read("/", target: 1).TasksToGo, Is.Zero);
            brief.WaitForExit();
        }
    }

    [Test]
    public void the_last_blocking_tasks_are_remembered()
    {
        var looks = 0;
        PatchTransition? Read() => ++looks switch
        {
            1 => new PatchTransition(3, []),
            2 => throw new ToolFailedException("/sys", null, "gone"),
            3 => new PatchTransition(2, []),
            4 => new PatchTransition(0, []),
            _ => null,
        };
        using var watch = new TransitionWatch(Read, TimeSpan.FromMilliseconds(1));
        Assert.That(() => Volatile.Read(ref looks), Is.GreaterThan(5).After(60_000, 5));
        Assert.That(watch.End()?.TasksToGo, Is.EqualTo(2));
    }

    [Test]
    public void without_blocking_tasks_the_watch_ends_at_once()
    {
        var clock = Stopwatch.StartNew();
        using var watch = new TransitionWatch(() => null, TimeSpan.FromHours(1));
        Assert.That(watch.End(), Is.Null);
        Assert.That(clock.Elapsed, Is.LessThan(TimeSpan.FromMinutes(2)));
    }

    // The output of kpatch 0.9.10.
    [TestCase(
        0,
        "loading patch module: /x.ko\nwaiting (up to 15 seconds) for patch transition to complete...\ntransition "
            + "complete (2 seconds)\n",
        "",
        true,
        false,
        "")]
    [TestCase(0, "module named kpatch_1_1 already loaded and enabled\n", "", true, false, "")]
    [TestCase(
        1,
        "loading patch module: /x.ko\n",
        "insmod: ERROR: could not insert module /x.ko: Invalid module format\nkpatch: failed to load module /x.ko\n",
        false,
        false,
        "kpatch: Invalid module format: insmod: ERROR: could not insert module /x.ko: Invalid module format; "
            + "failed to load module /x.ko")]
    [TestCase(
        1,
        "loading patch module: /x.ko\n",
        "insmod: ERROR: could not insert module /x.ko: Device or resource busy\nkpatch: retrying...\ninsmod: "
            + "ERROR: could not insert module /x.ko: Device or resource busy\nkpatch: failed to load module /x.ko\n",
        false,
        false,
        "kpatch: Device or resource busy: insmod: ERROR: could not insert module /x.ko: Device or resource busy; "
            + "failed to load module /x.ko")]
    [TestCase(
        1,
        "patch transition has stalled!\nwaiting (up to 60 seconds) for patch transition to complete...\n\n"
            + "Stalled processes:\n8 daemon\nstack:\n[<0>] f+0x1/0x2\nmodule kpatch_1_1 did not complete its "
            + "transition, unloading...\ndisabling patch module: kpatch_1_1\nunloading patch module: kpatch_1_1\n",
        "kpatch: Livepatch process signaling is performed automatically on your system.\nkpatch: Skipping manual "
            + "process signaling.\nkpatch: error: failed to load module kpatch_1_1 (transition stalled)\n",
        false,
        true,
        "kpatch: error: failed to load module kpatch_1_1 (transition stalled)")]
    [TestCase(
        1,
        "module kpatch_1_1 did not complete its transition, unloading...\n",
        "kpatch: transition stalled for kpatch_1_1\n",
        false,
        true,
        "kpatch: transition stalled for kpatch_1_1")]
    [TestCase(
        1,
        "module kpatch_1_1 did not complete its transition, unloading...\n",
        "kpatch: failed to unload module kpatch_1_1 (refcnt)\n",
        false,
        true,
        "kpatch: failed to unload module kpatch_1_1 (refcnt)")]
    [TestCase(
        1,
        "patch transition has stalled!\ntransition complete (3 seconds)\n",
        "something else\n",
        false,
        false,
        "kpatch: something else")]
    [TestCase(1, "", "", false, false, "kpatch: exit code 1, and no error message")]
    // 0.9.2 (RHEL 8.4) does not remove the module of a replaced patch before it loads that patch again.
    [TestCase(
        1,
        "loading patch module: /x.ko\n",
        "insmod: ERROR: could not insert module /x.ko: File exists\nkpatch: failed to load module /x.ko\n",
        false,
        false,
        "kpatch: File exists: insmod: ERROR: could not insert module /x.ko: File exists; failed to load module /x.ko")]
    // 0.9.2 signals the tasks itself, if the kernel has a file for that.
    [TestCase(
        1,
        "patch transition has stalled!\nsignaling stalled process(es):\nmodule kpatch_1_1 did not complete its "
            + "transition, unloading...\n",
        "kpatch: error: failed to load module kpatch_1_1 (transition stalled)\n",
        false,
        true,
        "kpatch: error: failed to load module kpatch_1_1 (transition stalled)")]
    // 0.9.2 and 0.9.4, if the patch is loaded and disabled.
    [TestCase(0, "module already loaded, re-enabling\ntransition complete (1 seconds)\n", "", true, false, "")]
    [TestCase(
        1,
        "module already loaded, re-enabling\nmodule kpatch_1_1 did not complete its transition, disabling...\n",
        "kpatch: error: failed to re-enable module kpatch_1_1 (transition stalled), patch disabled\n",
        false,
        true,
        "kpatch: error: failed to re-enable module kpatch_1_1 (transition stalled), patch disabled")]
    [TestCase(
        1,
        "",
        "kpatch: error: cannot re-enable patch module kpatch_1_1, cannot verify checksum match\n",
        false,
        false,
        "kpatch: error: cannot re-enable patch module kpatch_1_1, cannot verify checksum match")]
    // 0.9.4, if something still uses the module of a replaced patch.
    [TestCase(
        1,
        "waiting (up to 15 seconds) for module refcount...\n",
        "kpatch: failed to unload module kpatch_1_1 (refcnt)\n",
        false,
        false,
        "kpatch: failed to unload module kpatch_1_1 (refcnt)")]
    public void the_answers_of_kpatch_load_are_interpreted(
        int exitCode, string output, string errors, bool accepted, bool stalled, string words)
    {
        var answer = KpatchUtility.Check(new ToolAnswer(exitCode, output, errors));
        Assert.That(
            (answer.Words.Length == 0, answer.Stalled, answer.Words.Shown), Is.EqualTo((accepted, stalled, words)));
    }

    [Test]
    public void only_the_error_number_of_the_kernel_is_in_the_reason() => Assert.That(
        KpatchUtility.Check(new ToolAnswer(1, "", "insmod: hunter2: Invalid parameters")).Words,
        Does.StartWith("kpatch: Invalid parameters: ").And.Not.Contain("hunter2"));

    [Test]
    public void a_long_error_is_cut() =>
        Assert.That(
            KpatchUtility.Check(new ToolAnswer(1, "", new string('x', 100_000))).Words.Shown, Has.Length.LessThan(500));
}
