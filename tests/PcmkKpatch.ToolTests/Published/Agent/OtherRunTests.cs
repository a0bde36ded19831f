using System.Xml.Linq;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Published;

/// <summary>
/// What "status" and the agent's monitor say about the run of another node, with the real crm_mon, cibadmin and
/// scheduler. This is n1, and n2 has the token.
/// </summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Category("Long")]
internal sealed class OtherRunTests : IDisposable
{
    private readonly Sandbox _box = new("forecast");

    public OtherRunTests()
    {
        _box.Cib.Token = Token.Held("n2", "run-1", "boot", DateTimeOffset.UtcNow).Text;
        _box.Dc("S_IDLE");
        _box.Mounts = Sandbox.KernelFiles("5.14.0-1");
    }

    public void Dispose() => _box.Dispose();

    [Test]
    [Category("Gate")]
    public void status_names_a_service_that_only_starts_without_our_standby()
    {
        Drain("n1");

        Says("pinned is down, and only starts if the standby of n1 ends", "pcs node unstandby n1");
    }

    [Test]
    public void status_names_a_service_that_our_drain_has_stopped_before_the_maintenance_mode()
    {
        Drain("n1");
        _box.Cib.SetProperty("maintenance-mode", "true");

        Says("pinned is down; ", "pcs property set maintenance-mode=false");
    }

    [TestCase("held")]
    [TestCase("free")]
    [TestCase(null)]
    public void no_command_says_that_all_is_well_while_a_service_cannot_start(string? token)
    {
        if (token != "held")
            _box.Cib.Token = token;
        Ban("pinned", "n1", "start_0");

        Says("pinned is down; ", "pcs resource cleanup pinned");
        Assert.That(_box.Verb("check").Output, Does.Contain("cluster.outage"));
        Assert.That(_box.Verb("metrics").Output, Does.Contain("\npcmk_kpatch_action_required 1\n"));
    }

    [Test]
    public void a_service_that_is_about_to_start_needs_no_command()
    {
        Ban("pinned", "n1", "start_0");
        _box.Cib.Publish("n1", ("fail-count-pinned#start_0", null));

        var answer = _box.Verb("status");

        Assert.That((answer.ExitCode, answer.Output.Split('\n')[0]), Is.EqualTo((0, "Services pinned is down")));
    }

    [Test]
    public void status_and_check_name_a_fail_count_that_a_run_has_left()
    {
        Ban("pinned", "n1", "kpatch_0");

        Says("a run has left fail counts that keep pinned off n1; ", "'fail-count-pinned#kpatch_0' --delete");
        Assert.That(_box.Verb("check").Output, Does.Contain("cluster.banned"));
    }

    [TestCase("held", "")]
    [TestCase("parked", "")]
    [TestCase("none", "")]
    [TestCase("held", "gates=replica.stale=off")]
    public void status_names_the_loss_if_a_stale_replica_is_in_our_standby(string token, string gates)
    {
        _box.Cib.Replace("provider=\"pacemaker\" type=\"Stateful\"", "provider=\"heartbeat\" type=\"redis\"");
        _box.Cib.Configure(gates).SetProperty("db_REPL_INFO", "n3");
        var parked = Token.Parked("n2", "run-1", "boot", DateTimeOffset.UtcNow, "oops");
        if (token != "held")
            _box.Cib.Token = token == "none" ? null : parked.Text;
        Ban("db", "n1", "start_0");
        Drain("n2");
        Simulate("--node-down", "n3");

        var answer = _box.Verb("status", "--json");

        Assert.That(answer.ExitCode, Is.EqualTo(2), answer.ToString());
        Assert.That(answer.Output.Contains("(replica.stale); n3 has the newest data"), Is.EqualTo(gates.Length == 0));
        Assert.That(answer.Output, Does.Not.Contain("abort"));
    }

    [TestCase("runs", false)]
    [TestCase("is down", true)]
    [TestCase("has lost the token", true)]
    public void a_monitor_lifts_the_bans_on_its_node_unless_their_writer(string writer, bool lifts)
    {
        Ban("web", "n1", "kpatch_0");
        Ban("web", "n1", "monitor_10000");
        Ban("web", "n3", "kpatch_0");
        var calls = _box.Library("attrd-calls");
        _box.Tool("attrd_updater", $"case $* in *fail-count*) echo \"$@\" >>{calls};; esac");
        _box.Lay(calls, "");
        _box.Act("start");
        Monitor();
        if (writer == "is down")
            Simulate("--node-down", "n2");
        else if (writer != "runs")
            _box.Cib.Token = null;

        Monitor();

        const string Deletion = "--node=n1 --name=fail-count-web#kpatch_0 --delete\n";
        Assert.That(File.ReadAllText(calls), Is.EqualTo(lifts ? Deletion : ""));
    }

    [Test]
    public void status_says_that_the_run_of_another_node_cannot_continue()
    {
        var failure = new ToolFailedException("run.journal", null, "Read-only file system");
        Publishes(AttributeNames.Progress, NodeState.OfFailure(Runs.InPhase(Phase.Soak), failure, true).ToString());

        Says("n2: cannot continue: run.journal: Read-only file system", "pcmk-kpatch status");
    }

    [Test]
    public void status_says_what_the_node_waits_for_in_the_trial()
    {
        Publishes(AttributeNames.Progress, "trial: waiting until n1 has carried db with kpatch_1 for 60 s");

        var answer = _box.Verb("status");

        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
        Assert.That(answer.Output, Does.Contain("\nRollout  n2 is not patched yet: waiting until n1 has carried db"));
    }

    [Test]
    public void status_does_not_say_that_a_node_is_patched_in_its_handover()
    {
        Publishes(AttributeNames.Progress, "confirm handover: waiting until the replicas have caught up");

        Assert.That(_box.Verb("status").Output, Does.Contain("\nRollout  n2 hands its services over"));
    }

    [Test]
    public void a_monitor_notifies_once_if_the_node_is_down_during_its_run([Values] bool isDown)
    {
        if (isDown)
            Simulate("--node-down", "n2");
        _box.Act("start");
        _box.Started();

        var notices = Monitor(("OCF_RESKEY_notify", "/usr/bin/true")) + Monitor(("OCF_RESKEY_notify", "/usr/bin/true"));

        Assert.That(notices.Split('\n').Count(line => line.Contains("(token.down)")), Is.EqualTo(isDown ? 1 : 0));
    }

    [TestCase("run-1", "n1", true)]
    [TestCase("run-1", "n3", false)]
    [TestCase("run-0", "n1", false)]
    public void a_monitor_starts_the_worker_if_that_run_asks_this_node(string run, string node, bool starts)
    {
        _box.Mounts += "p=/sys/kernel/livepatch/p; mkdir -p $p; echo 1 >$p/enabled; echo 0 >$p/transition";
        Publishes(AttributeNames.Trial, new TrialQuestion(run, "1", [node], new("5.14.0-1", "p"), false).Text);
        _box.Act("start");
        _box.Started();

        Assert.That(Monitor().Contains("pcmk-kpatch-run.service"), Is.EqualTo(starts));
    }

    // Returns what it has started.
    private string Monitor(params (string Name, string Value)[] environment)
    {
        _box.Lay(_box.Library("pacemaker/cib/cib.xml"), _box.Cib.Text);
        _box.Act("monitor", [("OCF_RESKEY_CRM_meta_on_node", "n1"), .. environment]);
        return _box.Started();
    }

    private void Publishes(string name, string value) => _box.Tool(
        "attrd_updater", $"case $* in *{name}) echo 'name=\"{name}\" host=\"n2\" value=\"{value}\"';; esac");

    private void Says(string summary, string remedy)
    {
        var answer = _box.Verb("status");
        Assert.That(answer.ExitCode, Is.EqualTo(2), answer.ToString());
        Assert.That(answer.Output.Replace("\n         ", " "), Does.Contain($"\nRollout  {summary}"));
        Assert.That(answer.Output, Does.Match($"\nTo do    (?s:.*)\n +{remedy}\n"));
    }

    private void Ban(string resource, string node, string operation)
    {
        _box.Cib.Publish(node, ($"fail-count-{resource}#{operation}", "INFINITY"));
        Simulate();
    }

    private void Drain(string node)
    {
        var document = _box.Cib.Xml;
        document.Descendants("node").Single(one => (string?)one.Attribute("uname") == node).Add(XElement.Parse(
            "<instance_attributes id=\"ours\"><nvpair id=\"y\" name=\"standby\" value=\"y\"/></instance_attributes>"));
        document.Save(_box.Cib.Path);
        Simulate();
    }

    private void Simulate(params string[] events)
    {
        var answer = Shell.Run("crm_simulate", ["-Q", "-S", "-x", _box.Cib.Path, "-O", _box.Cib.Path, .. events]);
        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
    }
}
