using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Published;

/// <summary>
/// The published agent on a remote node, with files in the place of the kernel's: it reports what is due, but starts no
/// run. A remote node may have no tool of Pacemaker except attrd_updater.
/// </summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class RemoteAgentTests : IDisposable
{
    private const string Reason = "ocf-exit-reason:you must act: run pcmk-kpatch status\n";
    private const string Due = "kpatch_1_2 must be loaded by hand, because no run starts on a remote or guest node";
    private readonly Sandbox _box = new();
    private readonly BuiltModule _module = new(
        "kpatch-1-2.ko", "name=kpatch_1_2", "livepatch=Y", "vermagic=5.14.0-1 SMP ");

    public RemoteAgentTests()
    {
        foreach (var tool in (string[])
                [
                    "crm_mon",
                    "cibadmin",
                    "crm_attribute",
                    "crm_node",
                    "crmadmin",
                    "crm_simulate",
                    "corosync-cmapctl",
                    "insmod",
                ])
            _box.Without(tool);
        _box.Tool("attrd_updater", "echo \"$*\" >>/run/attributes");
        _box.Mounts = Sandbox.KernelFiles("5.14.0-1");
    }

    public void Dispose()
    {
        _module.Dispose();
        _box.Dispose();
    }

    [Test]
    public void the_agent_starts_no_worker_on_a_remote_node()
    {
        foreach (var action in (string[])["validate-all", "start", "monitor", "stop", "stop"])
            Assert.That(Act(action), Is.EqualTo((0, "")), action);
        Assert.That(Act("monitor").ExitCode, Is.EqualTo((int)ExitCode.NotRunning));
        Assert.That(_box.Started(), Is.Empty);
    }

    [Test]
    public void a_due_patch_on_a_remote_node_is_reported_but_not_loaded()
    {
        Install();
        Assert.That(Act("start"), Is.EqualTo((0, "")));
        for (var twice = 0; twice < 2; twice++)
            Assert.That(Act("monitor"), Is.EqualTo(((int)ExitCode.Degraded, Reason)));
        Assert.That(
            Published(),
            Does.Contain($"--name kpatch-state --update action-required: {Due}\n")
                .And.Contain("--name kpatch-patch --update none\n")
                .And.Contain("--name kpatch-kernel --update 5.14.0-1\n"));
        Assert.That(_box.Started(), Is.Empty);
    }

    [Test]
    public void a_missing_patch_on_a_remote_node_is_reported()
    {
        Assert.That(Act("start", ("OCF_RESKEY_patch", "/nowhere.ko")).ExitCode, Is.Zero);
        var (code, said) = Act("monitor", ("OCF_RESKEY_patch", "/nowhere.ko"));
        Assert.That(code, Is.EqualTo((int)ExitCode.Degraded), said);
        Assert.That(Published(), Does.Contain("--update action-required patch.missing: "));
        Assert.That(_box.Started(), Is.Empty);
    }

    // A node loses its attributes with its connection. The agent only notices that the cluster probes it again.
    [Test]
    public void a_probe_publishes_all_attributes_again()
    {
        Act("start");
        Published();
        Act("monitor");
        Assert.That(Published(), Is.Empty);
        Assert.That(_box.Probe(("PCMK_service", "pacemaker-remoted")).ExitCode, Is.Zero);
        Assert.That(Published(), Does.Contain("kpatch-kernel").And.Contain("kpatch-patch").And.Contain("kpatch-state"));
    }

    [Test]
    public void bad_parameters_are_refused_on_a_remote_node() =>
        Assert.That(Act("start", ("OCF_RESKEY_soak", "never")).ExitCode, Is.EqualTo((int)ExitCode.BadParameters));

    [Test]
    public void a_start_by_hand_on_a_remote_node_fails_with_the_reason()
    {
        Install();
        _box.Tool("pacemaker-remoted", "exit 1");
        var answer = _box.Act("start", ("PCMK_service", "crm_resource"));
        Assert.That(
            (answer.ExitCode, answer.Errors.Contains("(cluster.remote)")),
            Is.EqualTo(((int)ExitCode.Generic, true)),
            answer.ToString());
        Assert.That(_box.Started(), Is.Empty);
        Assert.That(File.Exists(_box.Runtime("parameters")), Is.False);
    }

    private void Install()
    {
        Directory.CreateDirectory(_box.Library("kpatch/5.14.0-1"));
        File.Copy(_module.Path, _box.Library("kpatch/5.14.0-1/kpatch-1-2.ko"));
    }

    private (int ExitCode, string Errors) Act(string action, params (string Name, string Value)[] more)
    {
        var answer = _box.Act(action, [("PCMK_service", "pacemaker-remoted"), .. more]);
        return (answer.ExitCode, answer.Errors);
    }

    // The calls of attrd_updater since the last call of this method.
    private string Published()
    {
        var file = Path.Combine(Path.GetDirectoryName(_box.Runtime(""))!, "..", "attributes");
        var text = File.Exists(file) ? File.ReadAllText(file) : "";
        File.Delete(file);
        return text;
    }
}
