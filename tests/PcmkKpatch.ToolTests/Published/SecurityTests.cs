using System.Text.RegularExpressions;
using PcmkKpatch.Tests;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Published;

/// <summary>What docs/security.md claims, as far as no other test is about it.</summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class SecurityTests : IDisposable
{
    private const UnixFileMode Others =
        UnixFileMode.GroupRead
        | UnixFileMode.GroupWrite
        | UnixFileMode.GroupExecute
        | UnixFileMode.OtherRead
        | UnixFileMode.OtherWrite
        | UnixFileMode.OtherExecute;
    private readonly Sandbox _box = new();

    public void Dispose() => _box.Dispose();

    [Test]
    public void only_root_can_access_our_files()
    {
        _box.Act("start");
        _box.RunWorkerUntil("[ -e /run/pcmk-kpatch/progress ]");
        string[] folders = [_box.State(""), _box.Runtime("")];
        var files = folders
            .SelectMany(folder => Directory.GetFileSystemEntries(folder, "*", SearchOption.AllDirectories))
            .ToList();
        Assert.That(files.Select(Path.GetFileName), Is.SupersetOf((string[])["parameters", "lock", "progress"]));
        foreach (var file in folders.Concat(files))
            Assert.That(File.GetUnixFileMode(file) & Others, Is.EqualTo(UnixFileMode.None), file);
    }

    [TestCase("mkdir /run/pcmk-kpatch; chown nobody /run/pcmk-kpatch")]
    [TestCase("mkdir /run/elsewhere; ln -s elsewhere /run/pcmk-kpatch")]
    public void a_runtime_folder_that_root_does_not_own_is_refused(string lay)
    {
        _box.Mounts = $"rm -rf /run/pcmk-kpatch /run/elsewhere; {lay}";
        foreach (var answer in (Answer[])[_box.Act("start"), _box.Verb("run")])
        {
            Assert.That(answer.ExitCode, Is.EqualTo(1), answer.ToString());
            Assert.That(answer.Errors, Does.Contain("/run/pcmk-kpatch: is not a folder that root owns"));
        }
    }

    // Any user can lock a file that they can read.
    [TestCase("/proc/sys/kernel/osrelease")]
    [TestCase("/proc/uptime")]
    public void a_file_that_another_user_has_locked_can_still_be_read(string file)
    {
        // Lock only a copy, because other tests read the real file.
        _box.Mounts = $"cat {file} >/run/copy; mount --bind /run/copy {file}";
        _box.Act("start");
        // While there is a worker, the monitor also reads the clock.
        var answer = _box.Run(["flock", "/run/pcmk-kpatch/lock", "flock", file, _box.Agent, "monitor"]);
        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
    }

    // RootOnlyTests have the other ways in which a program can be unsafe.
    [TestCase("health_check")]
    [TestCase("gate_command")]
    [TestCase("notify")]
    public void a_program_that_other_users_can_change_is_refused(string parameter)
    {
        _box.Mounts = "echo '#!/bin/sh' >/var/lib/check; chmod 777 /var/lib/check";
        var answer = _box.Act("validate-all", ($"OCF_RESKEY_{parameter}", "/var/lib/check"));
        Assert.That(answer.ExitCode, Is.EqualTo((int)ExitCode.Permission), answer.ToString());
        Assert.That(
            answer.Errors,
            Does.Contain($"{parameter} is run as root, and /var/lib/check can be changed by others than root"));
    }

    [Test]
    public void an_overlong_parameter_is_refused_with_a_short_message()
    {
        string[] parameters = ["patch", "health_check", "gate_command", "notify"];
        var value = "/" + new string('a', 5000);
        var answer = _box.Act("validate-all", [.. parameters.Select(name => ($"OCF_RESKEY_{name}", value))]);
        Assert.That(answer.ExitCode, Is.EqualTo((int)ExitCode.BadParameters), answer.ToString());
        foreach (var parameter in parameters)
            Assert.That(answer.Errors, Does.Contain($"{parameter}=/aaa"));
        Assert.That(answer.Errors, Has.Length.LessThan(1600));
    }

    // Whatever gives a unit mounts of its own can keep a file system mounted that a resource's stop is to unmount.
    // And the worker loads modules, reads the kernel's log, and writes to /sys.
    [Test]
    public void the_worker_unit_is_hardened_only_with_harmless_options()
    {
        var unit = File.ReadAllLines(Sources.Path("rpm/dist/usr/lib/systemd/system/pcmk-kpatch-run.service.in"));
        Assert.That(
            unit, Is.SupersetOf((string[])["NoNewPrivileges=yes", "RestrictRealtime=yes", "LockPersonality=yes"]));
        const string Harmful =
            "^(Private|ProtectSystem|ProtectHome|ProtectKernel|ProtectControl|ProtectClock|ReadOnly|Inaccessible|Root|Mount"
            + "|.*CAP_SYS_MODULE|.*CAP_SYSLOG|.*CAP_SYS_ADMIN)";
        Assert.That(unit, Has.None.Match(Harmful));
    }

    [Test]
    public void the_unit_of_a_deep_check_is_confined_like_the_worker()
    {
        static IEnumerable<string> ReadLimits(string name) => File
            .ReadLines(Sources.Path($"rpm/dist/usr/lib/systemd/system/pcmk-kpatch-{name}.service.in"))
            .SkipWhile(line => line != "NoNewPrivileges=yes").TakeWhile(line => line.Length > 0);

        Assert.That(ReadLimits("prove"), Is.Not.Empty.And.EqualTo(ReadLimits("run")));
    }

    // dnf is a library of Python. Only a constant may ask it.
    [Test]
    public void no_source_calls_a_shell_or_passes_a_value_to_an_interpreter()
    {
        const string Constant = "(?s)(?<=const string Ask =.*)\"-c\", Ask\\]";
        string Read(string file) => Path.GetFileName(file) is "Dnf.cs"
            ? Regex.Replace(File.ReadAllText(file), Constant, "")
            : File.ReadAllText(file);
        foreach (var file in Directory
                .EnumerateFiles(Sources.Path("src"), "*.cs", SearchOption.AllDirectories)
                .Where(f => !f.Contains("/obj/") && !f.Contains("/bin/")))
            Assert.That(
                Regex.Matches(Read(file), "\"(/bin/|/usr/bin/)?(ba|da)?sh\"|UseShellExecute|\"-c\""),
                Is.Empty,
                file);
    }

    [TestCase("../../../etc/cron.d/x")]
    [TestCase("--installroot=/tmp")]
    [TestCase("kpatch-patch;id")]
    [TestCase("kpatch patch")]
    [TestCase("")]
    public void an_invalid_package_name_from_a_repository_is_refused(string name) =>
        Assert.That(
            () => PackageId.Of(new(name, "1-1.el9", "x86_64")),
            Throws.Exception.With.Message.Contains("invalid package name"));
}
