using System.Text;
using System.Text.Json;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Published;

/// <summary>"quarantine" of the published binary, and the files behind it.</summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class QuarantineTests : IDisposable
{
    private const string Id = CibAdmin.QuarantinePrefix + "abc1-b";
    private readonly Sandbox _box = new("three-nodes");

    public void Dispose() => _box.Dispose();

    [TestCase]
    [TestCase("--clear")]
    public void without_a_quarantine_nothing_is_listed_or_changed(params string[] options)
    {
        var answer = _box.Verb(["quarantine", .. options]);
        Assert.That(
            (answer.ExitCode, answer.Output, answer.Errors), Is.EqualTo((0, "no patch is quarantined\n", "")));
        Assert.That(_box.Left(), Is.Empty);
    }

    // This is n1. Another node deletes the value when it has ended its own quarantine.
    [TestCase("n1", null)]
    [TestCase("n2", Quarantine.Cleared)]
    public void a_quarantined_patch_is_listed_until_you_clear_it_on_any_node(string node, string? left)
    {
        Crash(node);
        const string Line = "kpatch_1 (build abc1): ";
        Assert.That(_box.Verb("quarantine").Output, Does.StartWith($"{Line}{node} crashed with it, noted 2026-01-31"));
        Assert.That(_box.Verb("quarantine", "--clear").Output, Does.StartWith(Line).And.Contain("can be loaded again"));
        Assert.That(_box.Verb("quarantine").Output, Is.EqualTo("no patch is quarantined\n"));
        Assert.That(_box.Cib.Value(Id), Is.EqualTo(left));
        Assert.That(File.Exists(_box.State("quarantine/abc1.json")), Is.EqualTo(node != "n1"));
    }

    [TestCase("")]
    [TestCase("{")]
    [TestCase("{}")]
    [TestCase("null")]
    [TestCase("[]")]
    [TestCase("\0\0\0\0")]
    [TestCase("{\"format\":1,\"boot\":\"b\",\"patch\":\"p\"}")]
    [TestCase("{\"format\":1,\"boot\":\"b\",\"patch\":\"p\",\"build_id\":null,\"ends_at\":null}")]
    public void an_unreadable_record_is_an_error(string text) => Assert.That(
        () => AgentRecords.ReadProbation(Encoding.UTF8.GetBytes(text)), Throws.InstanceOf<JsonException>());

    [Test]
    public void clearing_on_a_read_only_disk_fails_and_deletes_nothing()
    {
        Crash("n1");
        _box.Mounts = "mount -o remount,bind,ro /var/lib";
        var answer = _box.Verb("quarantine", "--clear");
        Assert.That(answer.ExitCode, Is.EqualTo(1), answer.ToString());
        Assert.That(answer.Errors, Does.Contain("Read-only file system"));
        Assert.That(answer.Output, Does.Not.Contain("can be loaded again"));
        Assert.That(_box.Cib.Value(Id), Does.Contain("build=abc1"));
    }

    // The disk was too full to note the beginning of the probation. A worker would start the probation later.
    [TestCase("\"$0\" end-probation", false)]
    [TestCase("touch /run/pcmk-kpatch/lock; flock /run/pcmk-kpatch/lock \"$0\" end-probation", true)]
    public void an_orderly_shutdown_clears_a_patch_unless_a_worker_takes_care_of_it(string command, bool stays)
    {
        var boot = File.ReadAllText("/proc/sys/kernel/random/boot_id").Trim();
        _box.Lay(
            _box.State("probation"),
            JsonSerializer.Serialize(new PatchProbation(boot, "kpatch_1", "abc1"), Records.Default.PatchProbation));
        Directory.CreateDirectory(_box.Runtime(""));
        var answer = _box.Run(["sh", "-c", command, _box.Program]);
        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
        Assert.That(File.Exists(_box.State("probation")), Is.EqualTo(stays));
    }

    private void Crash(string node)
    {
        var night = new DateTimeOffset(2026, 1, 31, 22, 15, 0, TimeSpan.Zero);
        _box.Quarantine("kpatch_1", "abc1");
        _box.Cib.SetProperty(Id, new Quarantine(node, "b", "kpatch_1", "abc1", night).Text);
    }
}
