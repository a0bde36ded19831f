using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Published;

/// <summary>
/// A worker that hangs is noticed by the time of its lock file. The node lab stops a real one.
/// </summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class StuckWorkerTests : IDisposable
{
    private readonly Sandbox _box = new();

    public void Dispose() => _box.Dispose();

    [Test]
    public void the_monitor_reports_a_late_heartbeat_each_time_and_notifies_you_once()
    {
        (string, string) notify = ("OCF_RESKEY_notify", "/usr/bin/true");
        _box.Act("start", notify);
        using var held = Hold(due: -90);
        for (var twice = 0; twice < 2; twice++)
        {
            var late = _box.Act("monitor", notify);
            Assert.That(late.ExitCode, Is.EqualTo((int)ExitCode.Degraded), late.ToString());
        }

        Assert.That(_box.Started().Split('\n'), Has.One.EqualTo("--setenv=PCMK_KPATCH_EVENT=worker-stuck"));
        Promise(due: 30);
        Assert.That(_box.Act("monitor").ExitCode, Is.Zero);
    }

    [Test]
    public void the_heartbeat_of_an_ended_worker_is_ignored()
    {
        _box.Act("start");
        Hold(due: -90).Dispose();
        Assert.That(_box.Act("monitor").ExitCode, Is.Zero);
    }

    [Test]
    public void an_abort_does_not_wait_for_a_hung_worker()
    {
        _box.Act("start");
        new JournalFile(_box.State("")).Write(Runs.InPhase(Phase.Drain));
        using var held = Hold(due: -90);
        var answer = _box.Verb("abort");
        Assert.That((answer.ExitCode, answer.Output), Is.EqualTo((1, "")), answer.ToString());
        Assert.That(answer.Errors, Does.Contain("the worker hangs").And.Contain("as soon as the worker continues"));
        Assert.That(File.ReadAllText(_box.State("abort")), Is.EqualTo("root"));
    }

    // A tool may take longer than a worker may be silent: its time counts.
    [Test]
    public void the_worker_heartbeat_allows_for_the_timeout_of_a_tool()
    {
        const int Deadline = 30;
        _box.Lay(_box.Runtime("parameters"), "patch=installed\n");
        // The worker is killed while it waits for its first tool.
        _box.Tool("cibadmin", "kill -KILL $PPID");
        _box.Tool("crm_node", "kill -KILL $PPID");
        var began = Uptime();
        _box.Verb("run");
        var due = (File.GetLastWriteTimeUtc(_box.Runtime("lock")) - DateTime.UnixEpoch).TotalSeconds;
        Assert.That(due - began, Is.InRange(Deadline + 60, Deadline + 90));
        Assert.That(
            File.ReadAllText(_box.Runtime("lock")), Does.Match("^[1-9][0-9]*\n$"), "the worker's process, for people");
    }

    private FileStream Hold(int due)
    {
        var held = new FileStream(_box.Runtime("lock"), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        Promise(due);
        return held;
    }

    private void Promise(int due) =>
        File.SetLastWriteTimeUtc(_box.Runtime("lock"), DateTime.UnixEpoch.AddSeconds(Uptime() + due));

    private static double Uptime() => ThisHost.Now().Uptime.TotalSeconds;
}
