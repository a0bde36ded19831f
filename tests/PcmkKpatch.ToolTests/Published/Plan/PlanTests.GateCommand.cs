using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Published;

/// <summary>The gate command in the plan. HealthReaderTests has the ways in which such a program can fail.</summary>
internal sealed partial class PlanTests
{
    [TestCase("exit 0", null)]
    [TestCase(
        "env | grep -v -e ^PWD= -e ^SHLVL= -e ^_= | sort | tr '\\n' ' ' ; exit 1",
        "CIB_file=CIB LC_ALL=C.UTF-8 PATH=/usr/sbin:/usr/bin:/sbin:/bin PCMK_KPATCH_BUILD=[0-9a-f]{40} "
            + "PCMK_KPATCH_KERNEL=5.14.0-1 PCMK_KPATCH_NODE=n1 PCMK_KPATCH_PATCH=kpatch_1_2")]
    public void the_gate_command_gets_the_node_and_patch_and_can_refuse_a_run(
        string script, string? says)
    {
        Want(Parameters + "gate_command=/var/lib/may-i\n");
        Shell.WriteProgram(_box.Library("may-i"), script);
        using var report = Json();
        var refusals = Node(report.RootElement, "n1")
            .GetProperty("refused")
            .EnumerateArray()
            .Where(r => Text(r, "id") == "gate.command")
            .Select(r => Text(r, "why"))
            .ToList();
        if (says is null)
        {
            Assert.That(refusals, Is.Empty);
            return;
        }

        Assert.That(refusals.Single(), Does.Match("^/var/lib/may-i does not allow a run: exit code 1: .message 1 of "));
        says = says.Replace("=CIB ", $"={_cib.Path} ", StringComparison.Ordinal);
        foreach (var text in (string[])[Plan().Output, _box.Verb("check").Output])
        {
            var words = text.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries);
            Assert.That(string.Join(' ', words), Does.Match($"does not allow a run: exit code 1: {says}"));
        }

        Assert.That(File.Exists(_box.State("output")), Is.False);
    }

    // Law 17.
    [Test]
    public void what_it_prints_in_a_run_only_reaches_status()
    {
        const string Output = "may-i printed: hunter2";
        Want(Parameters + "gate_command=/var/lib/may-i\nnotify=/usr/bin/true\norder=n1,n2,n3\n");
        Says("n3", "due");
        _box.Mounts += "mkdir -p $fake/sysctl/random; echo boot1 >$fake/sysctl/random/boot_id";
        _box.Tool("attrd_updater", "case $* in *--query*) exit 78;; esac");
        _box.Tool("systemctl", "[ $1 = list-units ]");
        _box.Tool("journalctl", "true");
        Shell.WriteProgram(_box.Library("may-i"), "echo hunter2; exit 4");

        var worker = _box.RunWorkerUntil("grep -qE 'run-postponed|cannot continue' /run/pcmk-kpatch/[ap]*");

        Assert.That(_box.Started(), Does.Contain("see may-i in ").And.Not.Contain("hunter2"), worker.Errors);
        Assert.That(_box.Verb("status").Output, Does.Contain($"Output   n1: {Output}\n"));
        string[] shared = [_cib.Text, worker.Errors, File.ReadAllText(_box.State("last.json"))];
        Assert.That(shared, Has.All.Contains("gate.command"));
        Assert.That(shared, Has.None.Contains("hunter2"));
        Assert.That(_box.Verb("status", "--json").Output, Does.Contain("refused").And.Not.Contain("hunter2"));
        Assert.That(_box.Verb("metrics").Output, Does.Contain("pcmk_kpatch_").And.Not.Contain("hunter2"));
    }

    [Test]
    public void a_missing_or_world_writable_gate_command_refuses_the_run()
    {
        Want(Parameters + "gate_command=/var/lib/may-i\n");
        Assert.That(
            Plan().Output,
            Does.Contain("/var/lib/may-i does not allow a run: ")
                .And.Contain("not installed on this node (gate.command)"));
        Shell.WriteProgram(_box.Library("may-i"), "touch /var/lib/was-run");
        File.SetUnixFileMode(_box.Library("may-i"), (UnixFileMode)0b111_111_111);
        Assert.That(
            Plan().Output,
            Does.Contain("not run: /var/lib/may-i can be changed by others than root (mode 777) (gate.command)"));
        Assert.That(File.Exists(_box.Library("was-run")), Is.False);
    }
}
