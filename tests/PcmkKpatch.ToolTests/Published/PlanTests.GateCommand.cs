using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Published;

/// <summary>The gate command in the plan. HealthReaderTests has the ways in which such a program can fail.</summary>
internal sealed partial class PlanTests
{
    [TestCase("exit 0", null)]
    [TestCase(
        "env | grep -v -e ^PWD= -e ^SHLVL= -e ^_= | sort | tr '\\n' ' ' ; exit 1",
        "CIB_file=CIB LC_ALL=C PATH=/usr/sbin:/usr/bin:/sbin:/bin PCMK_KPATCH_BUILD=[0-9a-f]{40} "
            + "PCMK_KPATCH_KERNEL=5.14.0-1 PCMK_KPATCH_NODE=n1 PCMK_KPATCH_PATCH=kpatch_1_2")]
    [Category("Gate")]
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

        Assert.That(refusals.Single(), Does.Match("^/var/lib/may-i does not allow a run: exit code 1$"));
        says = says.Replace("=CIB ", $"={_cib.Path} ", StringComparison.Ordinal);
        foreach (var text in (string[])[Plan().Output, _box.Verb("check").Output])
        {
            var words = text.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries);
            Assert.That(string.Join(' ', words), Does.Match($"Output /var/lib/may-i printed: {says}$"));
        }

        Assert.That(File.Exists(_box.State("output")), Is.False);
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
