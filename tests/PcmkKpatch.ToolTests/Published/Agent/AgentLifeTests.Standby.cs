namespace PcmkKpatch.ToolTests.Published;

/// <summary>A node that was left in our standby: an old CIB was pushed from a file, and no run is under way.</summary>
internal sealed partial class AgentLifeTests
{
    [Test]
    public void a_stop_or_probe_starts_the_worker_only_if_our_standby_was_left_here()
    {
        _box.Act("start");
        _box.Started();
        (string Action, string Node, string Value, bool Starts)[] cases =
        [
            ("stop", "n1", "y", true),
            ("monitor", "n1", "y", true),
            ("monitor", "n1", "on", false),
            ("monitor", "n2", "y", false),
        ];
        foreach (var (action, node, value, starts) in cases)
        {
            LayStandby(node, value);
            // Neither of them has an interval.
            _box.Run([_box.Agent, action], ("OCF_RESKEY_CRM_meta_on_node", "n1"));
            Assert.That(_box.Started(), starts ? Does.Contain("run") : Is.Empty, $"{action}: {node} {value}");
        }
    }

    [Test]
    public void only_the_node_that_has_the_problem_is_degraded()
    {
        _box.Act("start");
        (string Token, ExitCode Expected)[] cases =
        [
            ("held node=n2 run=r boot=b since=2126-01-31T22:15:00Z for=run build= by= why=", ExitCode.Success),
            ("free", ExitCode.Success),
            ("parked node=n2 run=r boot=b since=2126-01-31T22:15:00Z for=run build= by= why=stuck", ExitCode.Success),
            ("held node=n2 run=r boot=b since=2026-01-31T22:15:00Z for=run build= by= why=", ExitCode.Success),
            ("held node=n2 run=r boot=b since=2026-01-31T22:15:00Z for=reboot build= by= why=", ExitCode.Success),
            ("halted node=n1 run=r boot=b since=2026-01-31T22:15:00Z for=run build= by= why=x", ExitCode.Degraded),
        ];
        foreach (var (token, expected) in cases)
        {
            LayStandby("n2", "y", token);
            var answer = _box.Act("monitor", ("OCF_RESKEY_CRM_meta_on_node", "n1"));
            Assert.That(answer.ExitCode, Is.EqualTo((int)expected), answer.ToString());
        }
    }

    // What an earlier worker has left does not count.
    [Test]
    public void a_probe_does_not_start_the_agent_if_no_worker_says_that_the_node_is_parked()
    {
        _box.Act("start");
        _box.Act("stop");
        _box.Lay(_box.Runtime("action-required"), "parked: oops");

        Assert.That(_box.Probe().ExitCode, Is.EqualTo((int)ExitCode.NotRunning));
    }

    [Test]
    public void a_problem_that_is_over_is_cleaned_up_but_not_during_a_run()
    {
        const string Fields = "run=r boot=b since=2126-01-31T22:15:00Z for=run build= by= why=";
        string Monitor(string token)
        {
            LayStandby("n2", "off", token);
            _box.Act("monitor", ("OCF_RESKEY_CRM_meta_on_node", "n1"), ("OCF_RESOURCE_INSTANCE", "patches:0"));
            return _box.Started();
        }

        _box.Act("start");
        Assert.That(Monitor($"halted node=n1 {Fields}") + Monitor($"held node=n2 {Fields}"), Does.Not.Contain("clean"));
        Assert.That(Monitor("free"), Does.Match("--setenv=OCF_RESOURCE_INSTANCE=patches\n.*\ncleanup\n"));
    }

    [Test]
    public void a_halted_rollout_is_no_problem_of_a_node_on_which_nothing_is_due()
    {
        _box.Act("start");
        LayStandby("n2", "on", "halted node=n2 run=r boot=b since=2026-01-31T22:15:00Z for=run build= by= why=failed");
        Assert.That(_box.Act("monitor", ("OCF_RESKEY_CRM_meta_on_node", "n1")).ExitCode, Is.Zero);
    }

    [Test]
    public void the_notice_about_a_node_that_does_not_end_its_run_names_that_node_once()
    {
        _box.Act("start");
        _box.Started();
        LayStandby("n2", "y", "held node=n2 run=r boot=b since=2026-01-31T22:15:00Z for=run build= by= why=");
        for (var twice = 0; twice < 2; twice++)
            _box.Act("monitor", ("OCF_RESKEY_CRM_meta_on_node", "n1"), ("OCF_RESKEY_notify", "/usr/bin/true"));

        Assert.That(_box.Started().Split('\n'), Has.One.EqualTo("--setenv=PCMK_KPATCH_NODE=n2"));
        Assert.That(File.ReadAllText(_box.Runtime("announced")), Does.StartWith("overdue-run n2 has been in its"));
    }

    // The worker of this node waits until you act. Only if it waits for the other node, it has reported that.
    [TestCase("n1 has run this kernel before (reboot.again). To do: reboot it by hand", true)]
    [TestCase("n2 has not returned from its reboot since 2026-01-31T22:15:00Z (token.reboot). To do: look", false)]
    public void a_node_that_does_not_return_is_reported_even_if_this_one_waits_for_you(string why, bool isReported)
    {
        _box.Act("start");
        _box.Started();
        _box.Lay(_box.Runtime("action-required"), why);
        LayStandby("n2", "y", "held node=n2 run=r boot=b since=2026-01-31T22:15:00Z for=reboot build= by= why=");
        var answer = _box.Act(
            "monitor", ("OCF_RESKEY_CRM_meta_on_node", "n1"), ("OCF_RESKEY_notify", "/usr/bin/true"));

        Assert.That(answer.ExitCode, Is.EqualTo(isReported ? (int)ExitCode.Degraded : 0), answer.ToString());
        Assert.That(_box.Started(), isReported ? Does.Contain("PCMK_KPATCH_NODE=n2") : Is.Empty);
    }

    // Its own services are starting then, or those of the next node.
    [Test]
    public void a_node_that_returns_from_its_run_checks_itself_a_minute_later([Values("n1", "n2")] string holder)
    {
        var here = ("OCF_RESKEY_CRM_meta_on_node", "n1");
        LayStandby(holder, "y", $"held node={holder} run=r boot=b since=2126-01-31T22:15:00Z for=run build= by= why=");
        _box.Act("start", here);
        _box.Act("monitor", here);
        Assert.That(_box.ChecksItself(), Is.False);

        File.SetLastWriteTimeUtc(_box.Runtime("parameters"), DateTime.UtcNow.AddMinutes(-2));
        _box.Act("monitor", here);
        Assert.That(_box.ChecksItself(), Is.True);
    }

    private void LayStandby(string node, string value, string token = "free") =>
        _box.Lay(
            _box.Library("pacemaker/cib/cib.xml"),
            $"""
            <cib><configuration><crm_config><nvpair id="pcmk-kpatch-token" name="pcmk-kpatch-token" value="{token}"/></crm_config>
            <nodes><node id="1" uname="n0"/><node id="2" uname="{node}"><instance_attributes id="nodes-2">
            <nvpair id="nodes-2-standby" name="standby" value="{value}"/></instance_attributes></node></nodes></configuration></cib>
            """
        );
}
