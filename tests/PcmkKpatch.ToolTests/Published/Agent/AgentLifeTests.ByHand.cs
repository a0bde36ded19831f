using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Published;

/// <summary>pcs resource debug-start.</summary>
internal sealed partial class AgentLifeTests
{
    [Test]
    public void debug_start_makes_a_waiting_worker_continue()
    {
        _box.Act("start");
        _box.Started();
        using (new FileStream(_box.Runtime("lock"), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None))
            _box.Act("start", ("PCMK_service", "crm_resource"), ("OCF_RESKEY_CRM_meta_timeout", "3000"));
        Assert.That(File.ReadAllText(_box.Runtime("started-by")), Does.EndWith(", with debug-start"));
        Assert.That(_box.Started(), Is.Empty);
    }

    // Law 11. The worker may be in the middle of a step, so it may not notice the stop.
    [Test]
    public void debug_stop_ends_a_debug_start_that_still_waits()
    {
        _box.Act("start");
        using (new FileStream(_box.Runtime("lock"), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None))
        {
            _box.Act("start", ("PCMK_service", "crm_resource"), ("OCF_RESKEY_CRM_meta_timeout", "3000"));
            _box.Act("stop");
            _box.Act("start");
        }

        Assert.That(File.ReadAllText(_box.Runtime("started-by")), Is.EqualTo("the agent"));
    }

    // Otherwise the run would begin when the window opens, although you have disabled the agent.
    [TestCase(false)]
    [TestCase(true)]
    public void a_debug_start_that_fails_leaves_the_agent_as_it_was(bool wasStarted)
    {
        if (wasStarted)
            _box.Act("start");
        _box.Tool("systemctl", "echo 'no window is open' >/run/pcmk-kpatch/action-required");

        var answer = _box.Act("start", ("PCMK_service", "crm_resource"), ("OCF_RESKEY_CRM_meta_timeout", "60000"));

        Assert.That(answer.ExitCode, Is.EqualTo((int)ExitCode.Generic), answer.ToString());
        Assert.That(answer.Errors, Does.Contain("ocf-exit-reason:no window is open"));
        Assert.That(File.Exists(_box.Runtime("parameters")), Is.EqualTo(wasStarted));
    }

    [Test]
    public void a_debug_start_that_fails_also_ends_an_earlier_one()
    {
        (string, string)[] byHand = [("PCMK_service", "crm_resource"), ("OCF_RESKEY_CRM_meta_timeout", "60000")];
        Assert.That(_box.Act("start", byHand).ExitCode, Is.Zero);
        _box.Tool("systemctl", "echo 'no window is open' >/run/pcmk-kpatch/action-required");

        Assert.That(_box.Act("start", byHand).ExitCode, Is.EqualTo((int)ExitCode.Generic));
        Assert.That(File.Exists(_box.Runtime("parameters")), Is.False);
    }

    [Test]
    public void a_debug_start_that_fails_does_not_stop_an_agent_that_the_cluster_has_started_meanwhile()
    {
        // The agent that it starts calls it again.
        _box.Tool(
            "systemctl",
            $"""
            [ ! -e /run/pcmk-kpatch/once ] || exit 0
            touch /run/pcmk-kpatch/once
            PCMK_service=pacemaker-execd {_box.Agent} start
            echo 'taken away' >/run/pcmk-kpatch/action-required
            """);

        var answer = _box.Act("start", ("PCMK_service", "crm_resource"), ("OCF_RESKEY_CRM_meta_timeout", "60000"));

        Assert.That(answer.ExitCode, Is.EqualTo((int)ExitCode.Generic), answer.ToString());
        Assert.That(answer.Errors, Does.Contain("ocf-exit-reason:taken away"));
        Assert.That(File.Exists(_box.Runtime("parameters")), Is.True);
    }

    [Test]
    public void debug_start_shows_the_progress_until_the_worker_ends()
    {
        _box.Lay(_box.Runtime("progress"), "n1: the run before\n");
        _box.Tool("attrd_updater", "exit 0");
        _box.Tool("systemctl", "echo 'n1: drain' >>/run/pcmk-kpatch/progress");
        var answer = _box.Act("start", ("PCMK_service", "crm_resource"), ("OCF_RESKEY_CRM_meta_timeout", "60000"));
        Assert.That((answer.ExitCode, answer.Output, answer.Errors), Is.EqualTo((0, "", "n1: drain\n")),
            answer.ToString());
    }

    [Test]
    public void debug_start_returns_before_its_timeout_and_the_worker_continues()
    {
        _box.Lay(_box.State("run.journal"), "a run that takes longer");
        // As on a slow node: the agent waits 15 s for this tool before it starts the worker.
        _box.Tool("systemd-run", "sleep 60");
        // Like Pacemaker, timeout counts from the start of the agent. If it has to kill it, it exits with 124.
        var answer = _box.Run(
            ["timeout", "28", _box.Agent, "start"],
            ("PCMK_service", "crm_resource"), ("OCF_RESKEY_CRM_meta_timeout", "17000"));
        Assert.That(answer.ExitCode, Is.Zero);
        Assert.That(answer.Errors, Does.Contain("The run continues"));
    }

    [Test]
    public void debug_start_fails_with_the_reason_of_the_failed_run()
    {
        _box.Act("start");
        _box.Lay(_box.State("ended"), Runs.Json(FailedRun(DateTimeOffset.UnixEpoch)));
        // The run ends as soon as the worker is started.
        _box.Tool(
            "systemctl",
            "cd /var/lib/pcmk-kpatch; sed \"s/1970-01-01T00:00:00/$(date -u +%FT%T.%7N)/\" ended >last.json");
        var answer = _box.Act("start", ("PCMK_service", "crm_resource"), ("OCF_RESKEY_CRM_meta_timeout", "60000"));
        Assert.That(answer.ExitCode, Is.EqualTo((int)ExitCode.Generic), answer.ToString());
        Assert.That(answer.Errors, Does.EndWith("ocf-exit-reason:oops (D)\n"));
    }

    [Test]
    public void debug_start_does_not_report_an_old_run_after_the_clock_was_set_back()
    {
        _box.Act("start");
        new JournalFile(_box.State("")).Close(FailedRun(DateTimeOffset.UtcNow.AddHours(1)));
        var answer = _box.Act("start", ("PCMK_service", "crm_resource"), ("OCF_RESKEY_CRM_meta_timeout", "60000"));
        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
    }

    private static Run FailedRun(DateTimeOffset ended) =>
        Runs.Full with { Verdict = Verdict.Unhealthy, Reason = "oops (D)", Ended = ended };

    [Test]
    public void the_agent_has_its_node_checked_at_each_start_and_every_hour()
    {
        _box.Act("start");
        Assert.That(_box.ChecksItself(), Is.True);
        _box.Act("monitor");
        Assert.That(_box.ChecksItself(), Is.False);
        File.SetLastWriteTimeUtc(_box.Runtime("self-checked"), DateTime.UtcNow.AddMinutes(-61));
        _box.Act("monitor");
        Assert.That(_box.ChecksItself(), Is.True);
        _box.Act("stop");
        _box.Act("start");
        Assert.That(_box.ChecksItself(), Is.True);
    }
}
