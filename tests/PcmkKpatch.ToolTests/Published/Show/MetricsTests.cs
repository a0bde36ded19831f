using System.Text.Json;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Published;

/// <summary>
/// "metrics" of the published binary, with the real crm_mon and cibadmin on a CIB in a file, checked by Prometheus' own
/// promtool.
/// </summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class MetricsTests : IDisposable
{
    private readonly Sandbox _box = new("three-nodes");
    private readonly TempFolder _folder = new();

    public void Dispose()
    {
        _box.Dispose();
        _folder.Dispose();
    }

    [Test]
    public void the_metrics_of_a_cluster_are_valid_for_promtool()
    {
        _box.Cib.Token =
            "halted node=n2 run=r1 boot=b since=2026-01-31T22:15:00Z for=run build= by= why=three%20%22tasks%22%0A%5C";
        _box.Cib.HoldAll("audit");
        var text = Metrics();

        Assert.That(
            text,
            Does.Contain("pcmk_kpatch_cluster_up 1\n").And.Contain("pcmk_kpatch_token_state{state=\"halted\"} 1\n")
                .And.Contain("pcmk_kpatch_holds 1\n"));
        Assert.That(
            text,
            Does.Contain(
                "pcmk_kpatch_token_info{state=\"halted\",node=\"n2\",run=\"r1\",reason=\"three \\\"tasks\\\"?\\\\\"} 1\n"
            ));
        foreach (var node in (string[])["n1", "n2", "n3"])
            Assert.That(text, Does.Contain($"pcmk_kpatch_node_online{{node=\"{node}\"}}"));
        Assert.That(_box.Left(), Is.Empty, "it changes nothing");
    }

    [Test]
    public void the_metrics_show_that_the_cluster_is_down()
    {
        _box.Tool("crm_mon", "echo 'crm_mon: Connection to cluster failed: Connection refused' >&2; exit 102");
        var text = Metrics();

        Assert.That(
            text,
            Does.Contain("pcmk_kpatch_cluster_up 0\n").And.Contain("pcmk_kpatch_kernel_info{release=")
                .And.Not.Contain("pcmk_kpatch_token"));
    }

    [Test]
    public void the_metrics_show_quarantined_patches_and_required_actions()
    {
        _box.Quarantine("kpatch_1_1", "abcd");
        _box.Lay(_box.Runtime("action-required"), "look at \"it\"");
        var text = Metrics();

        Assert.That(
            text,
            Does.Contain("pcmk_kpatch_quarantined_patches 1\n").And.Contain("pcmk_kpatch_action_required 1\n")
                .And.Contain("pcmk_kpatch_action_required_info{reason=\""));
    }

    [Test]
    public void an_unreadable_quarantine_is_unknown_in_the_metrics()
    {
        _box.Lay(_box.State("quarantine/abcd.json"), "{");

        Assert.That(
            Metrics(),
            Does.Contain("pcmk_kpatch_unknown{what=\"quarantine\"} 1\n").And.Contain("pcmk_kpatch_cluster_up 1\n")
                .And.Not.Contain("quarantined_patches"));
    }

    // If a worker is waiting when you change the parameter, dnf's last answer stays.
    [TestCase("package", 1)]
    [TestCase("installed", 0)]
    public void a_lasting_failure_of_dnf_only_counts_with_patch_package(string patch, int unknown)
    {
        var release = File.ReadAllText("/proc/sys/kernel/osrelease").Trim();
        var answer = new PackageAnswer(release) { Answered = TimeSpan.Zero, Failed = TimeSpan.FromDays(8) };
        _box.Lay(_box.Runtime("package"), JsonSerializer.Serialize(answer, Records.Default.PackageAnswer));
        _box.Lay(_box.Runtime("parameters"), $"patch={patch}\n");

        Assert.That(Metrics(), Does.Contain($"pcmk_kpatch_unknown{{what=\"patch\"}} {unknown}\n"));
    }

    [Test]
    public void the_metrics_file_is_replaced_atomically_and_world_readable()
    {
        var (file, other) = (_folder.At("pcmk-kpatch.prom"), _folder.At("other"));
        File.WriteAllText(other, "untouched");
        File.CreateSymbolicLink(file, other);
        var answer = Ask("sh", "-c", "umask 077; exec \"$@\"", "sh", _box.Program, "metrics", "--textfile", file);

        Assert.That((answer.ExitCode, answer.Output, answer.Errors), Is.EqualTo((0, "", "")), answer.ToString());
        Assert.That(File.ReadAllText(other), Is.EqualTo("untouched"), "nothing is written through a link");
        Assert.That(new FileInfo(file).LinkTarget, Is.Null);
        Assert.That(File.GetUnixFileMode(file), Is.EqualTo((UnixFileMode)0b110_100_100));
        Assert.That(File.ReadAllText(file), Does.StartWith("# HELP pcmk_kpatch_").And.EndWith("\n"));
        Assert.That(
            Directory.GetFileSystemEntries(_folder.Path),
            Is.EquivalentTo((string[])[file, other]),
            "nothing is left beside it");
    }

    [TestCase("nowhere/x.prom", "its folder does not exist")]
    [TestCase("", "is a folder")]
    public void a_metrics_file_that_cannot_be_written_is_an_error(string name, string why)
    {
        var answer = Ask(_box.Program, "metrics", "--textfile", _folder.At(name));

        Assert.That((answer.ExitCode, answer.Output), Is.EqualTo((1, "")), answer.ToString());
        Assert.That(answer.Errors, Does.StartWith("pcmk-kpatch: ").And.Contain(why));
        Assert.That(Directory.GetFileSystemEntries(_folder.Path), Is.Empty);
    }

    private string Metrics()
    {
        var answer = Ask(_box.Program, "metrics");
        Assert.That((answer.ExitCode, answer.Errors), Is.EqualTo((0, "")), answer.ToString());
        var file = _folder.At("metrics");
        File.WriteAllText(file, answer.Output);
        var check = Shell.Script("promtool check metrics <\"$1\"", file);
        Assert.That((check.ExitCode, check.Output, check.Errors), Is.EqualTo((0, "", "")), check.ToString());
        return answer.Output;
    }

    private Answer Ask(params string[] command) => _box.Run(command, ("PATH", "/usr/bin:/bin"));
}
