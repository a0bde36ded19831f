using System.Globalization;
using System.Text.Json;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Published;

/// <summary>The published agent with patch=package. Only the worker asks dnf, and none runs here.</summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class PackageAgentTests : IDisposable
{
    private static readonly (string, string) s_package = ("OCF_RESKEY_patch", "package");
    private readonly Sandbox _box = new();

    public void Dispose() => _box.Dispose();

    [Test]
    public void missing_package_tools_are_reported_by_name()
    {
        _box.Mounts = "mkdir -p $box/empty; mount --bind $box/empty /usr/bin";
        foreach (var action in (string[])["validate-all", "start"])
        {
            var answer = _box.Act(action, s_package);
            Assert.That(answer.ExitCode, Is.EqualTo((int)ExitCode.NotInstalled), answer.ToString());
            Assert.That(
                answer.Errors,
                Does.EndWith("patch=package, but not installed on this node: dnf, rpm, rpm2cpio, cpio\n"));
        }

        Assert.That(_box.Left(), Is.Empty);
    }

    [Test]
    public void a_patch_that_is_not_from_a_package_does_not_need_dnf()
    {
        _box.Mounts =
            "mkdir -p $box/bin; cp -a /usr/bin/systemctl /usr/bin/sh /usr/bin/dash $box/bin; mount --bind "
                + "$box/bin /usr/bin";
        Assert.That(_box.Act("validate-all").Errors, Does.Not.Contain("dnf"));
    }

    [Test]
    public void the_monitor_leaves_an_outdated_package_check_to_the_worker()
    {
        _box.Tool("dnf", $"touch {_box.Runtime("dnf-was-called")}");
        _box.Tool("rpm", $"touch {_box.Runtime("dnf-was-called")}");
        Assert.That(_box.Act("start", s_package).ExitCode, Is.Zero);
        Assert.That(_box.Started(), Is.Not.Empty);

        Assert.That(Monitor(null), Is.True, "no answer since the boot");
        Assert.That(Monitor(Look(TimeSpan.FromMinutes(59))), Is.False, "an answer is good for an hour");
        Assert.That(Monitor(Look(TimeSpan.FromMinutes(61))), Is.True, "the answer is old");
        Assert.That(
            Monitor(Look(TimeSpan.FromMinutes(1), kernel: "5.14.0-1.el9.x86_64")),
            Is.True,
            "the answer is about another kernel");
        Assert.That(
            Monitor(Look(TimeSpan.FromMinutes(1), "patch.transaction")),
            Is.True,
            "the worker reports an unusable patch");
        Assert.That(File.Exists(_box.Runtime("dnf-was-called")), Is.False);
    }

    private bool Monitor(string? look)
    {
        if (look is not null)
            _box.Lay(_box.Runtime("package"), look);
        var answer = _box.Act("monitor", s_package);
        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
        return _box.Started().Length > 0;
    }

    private static string Look(TimeSpan age, string? refusal = null, string? kernel = null)
    {
        var uptime = TimeSpan.FromSeconds(
            double.Parse(File.ReadAllText("/proc/uptime").Split(' ')[0], CultureInfo.InvariantCulture));
        var release = kernel ?? File.ReadAllText("/proc/sys/kernel/osrelease").Trim();
        var look = new PackageAnswer(release)
        {
            Answered = uptime - age,
            Issue = refusal is null ? null : new Issue(refusal, "why", "what"),
        };
        return JsonSerializer.Serialize(look, Records.Default.PackageAnswer);
    }
}
