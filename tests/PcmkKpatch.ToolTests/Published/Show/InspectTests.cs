using System.Text.Json;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Published;

/// <summary>
/// "inspect" of the published binary, with files in the place of the kernel's. The unit tests of PatchChecks have all
/// reasons to refuse a patch, and RealModuleTests has all kinds of wrong files.
/// </summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class InspectTests : IDisposable
{
    private readonly Sandbox _box = new();
    private readonly BuiltModule _module = new(
        "kpatch-1-2.ko",
        "name=kpatch_1_2",
        "livepatch=Y",
        "vermagic=5.14.0-1 SMP ",
        "depends=nfs,sunrpc",
        "description=fixes a hole");

    // patch NAME ENABLED TRANSITION FILE: adds a patch that the kernel has, with the build id of that file.
    public InspectTests() => _box.Mounts = Sandbox.KernelFiles("5.14.0-1")
        + """
        mkdir -p "$fake/sys/module/nfs"
        patch() {
            mkdir -p "$fake/sys/kernel/livepatch/$1" "$fake/sys/module/$1/notes"
            echo "$2" >"$fake/sys/kernel/livepatch/$1/enabled"
            echo "$3" >"$fake/sys/kernel/livepatch/$1/transition"
            objcopy -O binary --only-section=.note.gnu.build-id --set-section-flags .note.gnu.build-id=alloc \
                "$4" "$fake/sys/module/$1/notes/.note.gnu.build-id"
        }

        """;

    public void Dispose()
    {
        _module.Dispose();
        _box.Dispose();
    }

    [Test]
    public void inspect_shows_the_details_of_a_loadable_patch()
    {
        _module.AppendSignature();
        var answer = Inspect();
        Assert.That((answer.ExitCode, answer.Errors), Is.EqualTo((0, "")), answer.ToString());
        foreach (var line in (string[])
                [
                    "Module      kpatch_1_2\n",
                    "fixes a hole\n",
                    "Kernel      5.14.0-1, which runs here\n",
                    "Live patch  yes\n",
                    "Signed      yes\n",
                    "Depends     nfs, sunrpc; not loaded here: sunrpc\n",
                    "Here        not loaded\n",
                    "Quarantine  no\n",
                ])
            Assert.That(answer.Output, Does.Contain(line));
        Assert.That(answer.Output, Does.Match("Build id    [0-9a-f]{40}\n").And.Not.Contain("Refused"));
        Assert.That(_box.Left(), Is.Empty);
    }

    [TestCase("patch kpatch_1_2 1 0 \"$module\"", 0, "in force")]
    [TestCase("patch kpatch_1_2 1 1 \"$module\"", 2, "in its patch transition")]
    [TestCase("patch kpatch_1_2 0 1 \"$module\"", 2, "being taken back")]
    [TestCase("patch kpatch_1_2 1 0 /bin/true", 2, "another build with that name is loaded")]
    [TestCase("mkdir \"$fake/sys/module/kpatch_1_2\"", 2, "loaded without effect")]
    [TestCase("patch kpatch_1_1 1 0 /bin/true", 0, "not loaded")]
    [TestCase("patch kpatch_1_10 1 0 /bin/true", 2, "not loaded: the newer kpatch_1_10 is in force")]
    public void inspect_shows_whether_the_patch_is_loaded(string kernel, int exitCode, string here)
    {
        var answer = Inspect(kernel);
        Assert.That(answer.ExitCode, Is.EqualTo(exitCode), answer.ToString());
        Assert.That(answer.Output, Does.Contain($"Here        {here}\n"));
    }

    [TestCase(
        "echo 5.14.0-2 >\"$fake/sysctl/osrelease\"; echo 0 >\"$fake/sysctl/ftrace_enabled\"; chmod o+w \"$module\"",
        "patch.kernel", "kernel.ftrace", "patch.changeable")]
    [TestCase("echo many >\"$fake/sysctl/tainted\"", "kernel.unknown")]
    [TestCase("truncate -s -1 \"$module\"", "patch.damaged")]
    public void inspect_shows_each_refusal_with_its_remedy(string kernel, params string[] ids)
    {
        var answer = Inspect(kernel, "--json");
        Assert.That((answer.ExitCode, answer.Errors), Is.EqualTo((2, "")), answer.ToString());
        using var report = JsonDocument.Parse(answer.Output);
        var refused = report.RootElement.GetProperty("refused").EnumerateArray().ToList();
        Assert.That(refused.Select(r => r.GetProperty("id").GetString()), Is.EquivalentTo(ids));
        Assert.That(refused.Select(r => r.GetProperty("remedy").GetString()), Has.All.Not.Empty);
        Assert.That(report.RootElement.GetProperty("would_be_loaded").GetBoolean(), Is.False);
    }

    [Test]
    public void inspect_shows_that_the_patch_is_quarantined()
    {
        _box.Quarantine("kpatch_1_2", _module.BuildId);
        var answer = Inspect();
        Assert.That(answer.ExitCode, Is.EqualTo(2), answer.ToString());
        Assert.That(
            answer.Output,
            Does.Contain("Quarantine  this node failed soon after it had loaded the patch\n")
                .And.Contain("(patch.quarantined)\n  To do     "));
    }

    [Test]
    public void inspect_without_root_shows_everything_but_the_quarantine()
    {
        _box.Mounts += "chmod -R a+rX \"$fake\"";
        Directory.CreateDirectory(_box.State(""));
        var answer = _box.Run([
            "setpriv",
            "--reuid=nobody",
            "--regid=nogroup",
            "--clear-groups",
            _box.Program,
            "inspect",
            _module.Path,
        ]);
        Assert.That((answer.ExitCode, answer.Errors), Is.EqualTo((0, "")), answer.ToString());
        Assert.That(
            answer.Output,
            Does.Contain("Here        not loaded\n").And.Contain("Quarantine  not known: try again as root\n"));
    }

    [Test]
    public void inspect_accepts_a_path_relative_to_the_current_directory()
    {
        _box.Mounts += $"cd {Path.GetDirectoryName(_module.Path)}";
        var answer = _box.Verb("inspect", "kpatch-1-2.ko");
        Assert.That(answer.Output, Does.Contain($"File        {_module.Path}\n"));
    }

    // Runs a script before, in which $module is the file.
    private Answer Inspect(string kernel = ":", params string[] options)
    {
        _box.Mounts += $"module={_module.Path}; {kernel}";
        return _box.Verb(["inspect", .. options, _module.Path]);
    }
}
