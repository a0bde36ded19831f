using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Published;

/// <summary>
/// The exit codes and reasons of the published agent. ocf-tester calls its actions in the usual order, and the unit
/// tests of Parameters have all wrong values.
/// </summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class AgentTests : IDisposable
{
    private const string Reason = "ocf-exit-reason:";
    private const string Nothing =
        "mkdir -p $box/empty; mount --bind $box/empty /usr/sbin; mount --bind $box/empty /usr/bin";
    private static readonly string[] s_careful = ["start", "monitor", "validate-all"];
    private readonly Sandbox _box = new();

    public void Dispose() => _box.Dispose();

    [Test]
    public void an_unknown_action_is_unimplemented()
    {
        string[] actions =
        [
            "promote", "demote", "notify", "migrate_to", "reload", "reload-agent", "status", "START", "start ", "run",
            "--help", "",
        ];
        const string Script = "\"$0\"; echo \"$?\"; for action; do \"$0\" \"$action\"; echo \"$?\"; done";
        var answer = _box.Run(["sh", "-c", Script, _box.Agent, .. actions]);
        Assert.That(
            answer.Output.TrimEnd().Split('\n'),
            Has.Length.EqualTo(actions.Length + 1).And.All.EqualTo($"{(int)ExitCode.Unimplemented}"));
        Assert.That(_box.Left(), Is.Empty);
    }

    [TestCaseSource(nameof(s_careful))]
    public void start_monitor_and_validate_all_report_every_bad_parameter(string action)
    {
        var answer = _box.Act(action, ("OCF_RESKEY_patch", "x\a\ny"), ("OCF_RESKEY_retry_delay", "soon"));
        Assert.That(answer.ExitCode, Is.EqualTo((int)ExitCode.BadParameters), answer.ToString());
        Assert.That(ReasonOf(answer), Does.StartWith("patch=x? y: ").And.Contain("; retry_delay=soon: "));
        Assert.That(_box.Left(), Is.Empty);
        Assert.That(_box.Started(), Is.Empty);
    }

    [Test]
    public void valid_parameters_are_accepted()
    {
        var answer = _box.Act(
            "validate-all",
            ("OCF_RESKEY_patch", "/usr/lib/kpatch/%k/with space and 'quotes', 100%%.ko"),
            ("OCF_RESKEY_drain_timeout", "24h"),
            ("OCF_RESKEY_retry_delay", ""));
        Assert.That((answer.ExitCode, answer.Output, answer.Errors), Is.EqualTo((0, "", "")), answer.ToString());
    }

    [TestCaseSource(nameof(s_careful))]
    public void the_agent_reports_that_it_needs_root(string action)
    {
        var answer = _box.Run(["setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups", _box.Agent, action]);
        Assert.That(answer.ExitCode, Is.EqualTo((int)ExitCode.Permission), answer.ToString());
        Assert.That(ReasonOf(answer), Does.Contain("root"));
    }

    [TestCase("validate-all")]
    [TestCase("start")]
    public void missing_tools_are_reported_by_name(string action)
    {
        _box.Mounts = Nothing;
        var answer = _box.Act(action);
        Assert.That(answer.ExitCode, Is.EqualTo((int)ExitCode.NotInstalled), answer.ToString());
        Assert.That(
            ReasonOf(answer),
            Does.Contain(
                ": crm_mon, cibadmin, crm_attribute, crm_node, crmadmin, attrd_updater, systemctl, systemd-run, "
                    + "corosync-cmapctl; "));
        Assert.That(_box.Left(), Is.Empty);
    }

    [Test]
    public void a_missing_insmod_is_reported_by_name()
    {
        _box.Without("insmod");
        _box.Mounts = "mkdir $box/empty; mount --bind $box/empty /usr/bin";
        var answer = _box.Act("validate-all");
        Assert.That(answer.ExitCode, Is.EqualTo((int)ExitCode.NotInstalled), answer.ToString());
        Assert.That(ReasonOf(answer), Does.Contain("insmod"));
    }

    // A probe runs on nodes where the agent is not meant to run, and before anything is installed there.
    [TestCase(":")]
    [TestCase(Nothing)]
    public void a_monitor_before_start_says_not_running_and_changes_nothing(string mounts)
    {
        _box.Mounts = mounts;
        Assert.That(_box.Probe().ExitCode, Is.EqualTo((int)ExitCode.NotRunning));
        Assert.That(_box.Left(), Is.Empty);
    }

    private static string ReasonOf(Answer answer) =>
        answer.Errors.Split('\n', StringSplitOptions.RemoveEmptyEntries) is [.., var last]
        && last.StartsWith(Reason, StringComparison.Ordinal)
            ? last[Reason.Length..]
            : throw new AssertionException($"no exit reason: {answer}");
}
