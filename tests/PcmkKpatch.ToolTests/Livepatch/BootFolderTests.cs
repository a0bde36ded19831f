using PcmkKpatch.Tests.Kernel;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Livepatch;

/// <summary>The patches that are loaded at boot, in folders of the test, with the real systemctl.</summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class BootFolderTests
{
    private const string Release = "5.14.0-1";
    private const string Folder = "/var/lib/kpatch/" + Release;
    private readonly BootFolder _boot = new();

    [Test]
    public void a_patch_is_staged_and_committed_unchanged_and_readable_for_all() => OnANode(module =>
    {
        Assert.That(_boot.Read(module), Has.Property("HasModule").False.And.Property("Staged").False);
        Assert.That(_boot.Stage(module), Is.Null);
        Assert.That(
            _boot.Read(module),
            Has.Property("HasModule").False.And.Property("Staged").True.And.Property("Modules").Empty,
            "nothing would load it yet");

        _boot.Commit(module);

        var file = $"{Folder}/kpatch-1-1.ko";
        Assert.That(_boot.Read(module), Has.Property("HasModule").True.And.Property("Staged").False);
        Assert.That(File.ReadAllBytes(file), Is.EqualTo(File.ReadAllBytes(module.Path)));
        Assert.That(
            File.GetUnixFileMode(file),
            Is.EqualTo(Files.ForAll));
        Assert.That(Directory.GetFiles(Folder), Is.EqualTo(new[] { file }));
    });

    [Test]
    public void a_file_of_the_same_name_with_other_content_does_not_count() => OnANode(module =>
    {
        Directory.CreateDirectory(Folder);
        File.WriteAllText($"{Folder}/kpatch-1-1.ko", "half a mod");

        Assert.That(_boot.Read(module).HasModule, Is.False);
        _boot.Stage(module);
        _boot.Commit(module);
        Assert.That(_boot.Read(module).HasModule, Is.True);
    });

    [Test]
    public void a_patch_that_was_deleted_meanwhile_is_reported() => OnANode(module =>
    {
        File.Delete(module.Path);

        Assert.That(_boot.Read(module), Has.Property("HasModule").False.And.Property("Staged").False);
        Assert.That(_boot.Stage(module), Does.Contain(module.Path));
    });

    [Test]
    public void an_older_patch_is_found_and_can_be_removed() => OnANode(module =>
    {
        Directory.CreateDirectory(Folder);
        File.WriteAllText($"{Folder}/kpatch-1-0.ko", "old");

        Assert.That(_boot.Read(module).Modules, Is.EqualTo(new[] { $"{Folder}/kpatch-1-0.ko" }));
        _boot.Remove($"{Folder}/kpatch-1-0.ko");
        Assert.That(_boot.Read(module).Modules, Is.Empty);
    });

    [Test]
    public void a_build_is_removed_for_every_kernel_and_nothing_else_is() => OnANode(_ =>
    {
        const string Other = "/var/lib/kpatch/5.14.0-2";
        Directory.CreateDirectory(Folder);
        Directory.CreateDirectory(Other);
        var bad = new ModuleFile { Notes = ModuleFile.BuildIdNote([0xAB, 0x02]) }.Bytes();
        File.WriteAllBytes($"{Folder}/kpatch-1-2.ko", bad);
        File.WriteAllBytes($"{Other}/renamed.ko", bad);
        File.WriteAllBytes($"{Folder}/kpatch-1-1.ko", new ModuleFile().Bytes());
        File.WriteAllText($"{Other}/damaged.ko", "half a mod");

        Assert.That(_boot.RemoveBuilds(["ab02"]), Is.Null);

        Assert.That(
            Directory.GetFiles(Folder, "*.ko").Concat(Directory.GetFiles(Other, "*.ko")),
            Is.EqualTo(new[] { $"{Folder}/kpatch-1-1.ko", $"{Other}/damaged.ko" }));
    });

    [Test]
    public void a_removed_build_is_restored_when_it_is_allowed_again() => OnANode(_ =>
    {
        const string Copy = $"{Folder}/kpatch-1-9.ko";
        Directory.CreateDirectory(Folder);
        File.WriteAllBytes(Copy, new ModuleFile { Notes = ModuleFile.BuildIdNote([0xAB, 0x02]) }.Bytes());
        Assert.That(_boot.RemoveBuilds(["ab02"]), Is.Null);

        Assert.That(_boot.RestoreBuilds(["ab01", "ab02"]), Is.Null);
        Assert.That(File.Exists(Copy), Is.False);

        Assert.That(_boot.RestoreBuilds(["ab01"]), Is.Null);
        Assert.That(Directory.GetFiles(Folder), Is.EqualTo(new[] { Copy }));
    });

    // RHEL's packages put the patch into /usr/lib/kpatch, and a copy into /var/lib/kpatch.
    [TestCase(false)]
    [TestCase(true)]
    public void a_removed_build_is_deleted_if_its_package_was_removed_since(bool isRemoved) => MountNamespace.Run(() =>
    {
        const string Copy = $"{Folder}/kpatch-1-9.ko";
        const string Packaged = $"{PatchFolders.OfPackages}/{Release}/kpatch-1-9.ko";
        foreach (var file in new[] { Copy, Packaged })
        {
            Directory.CreateDirectory(Path.GetDirectoryName(file)!);
            File.WriteAllBytes(file, new ModuleFile { Notes = ModuleFile.BuildIdNote([0xAB, 0x02]) }.Bytes());
        }

        Assert.That(_boot.RemoveBuilds(["ab02"]), Is.Null);
        if (isRemoved)
            File.Delete(Packaged);

        Assert.That(_boot.RestoreBuilds([]), Is.Null);
        Assert.That(Directory.GetFiles(Folder), Is.EqualTo(isRemoved ? [] : new[] { Copy }));
    }, "/var/lib", "/usr/lib");

    // The boot loads 1-10 before 1-9.
    [Test]
    public void a_removed_build_is_set_aside_if_a_newer_patch_was_installed_since() => OnANode(_ =>
    {
        const string Newer = $"{Folder}/kpatch-1-10.ko";
        Directory.CreateDirectory(Folder);
        File.WriteAllBytes(
            $"{Folder}/kpatch-1-9.ko", new ModuleFile { Notes = ModuleFile.BuildIdNote([0xAB, 0x02]) }.Bytes());
        Assert.That(_boot.RemoveBuilds(["ab02"]), Is.Null);
        File.WriteAllBytes(Newer, new ModuleFile().Bytes());

        Assert.That(_boot.RestoreBuilds([]), Is.Null);
        Assert.That(Directory.GetFiles(Folder), Is.EquivalentTo([Newer, $"{Folder}/kpatch-1-9.ko.superseded"]));
    });

    [Test]
    public void a_file_that_cannot_be_read_may_be_the_build_that_is_to_be_removed() => OnANode(_ =>
    {
        Assert.That(_boot.RemoveBuilds(["ab02"]), Is.Null, "there is no folder yet");
        Assert.That(Shell.Script($"mkdir -p {Folder} && mkfifo {Folder}/pipe.ko", []).ExitCode, Is.Zero);
        Assert.That(_boot.RemoveBuilds(["ab02"]), Does.Contain($"{Folder}/pipe.ko"));
    });

    [Test]
    public void a_full_disk_is_reported_and_no_partial_file_is_left() => OnANode(module =>
    {
        Directory.CreateDirectory("/var/lib/kpatch");
        Assert.That(
            Shell.Script("mount --no-mtab -t tmpfs -o size=8k full /var/lib/kpatch && mkdir " + Folder, []).ExitCode,
            Is.Zero);

        Assert.That(_boot.Stage(module), Does.Contain("No space left on device"));

        Assert.That(Directory.GetFiles(Folder), Is.Empty);
        Assert.That(_boot.Read(module), Has.Property("Staged").False.And.Property("HasModule").False);
    });

    [Test]
    public void a_copy_that_cannot_be_renamed_is_reported_and_stays_staged() => OnANode(module =>
    {
        Assert.That(_boot.Stage(module), Is.Null);
        Directory.CreateDirectory($"{Folder}/kpatch-1-1.ko/in-the-way");

        Assert.That(_boot.Commit(module), Does.Contain($"{Folder}/kpatch-1-1.ko"));

        Assert.That(_boot.Read(module), Has.Property("Staged").True.And.Property("HasModule").False);
    });

    [Test]
    public void a_patch_is_enabled_without_the_service([Values] bool isMasked) => OnANode(module =>
    {
        if (isMasked)
            File.CreateSymbolicLink("/etc/systemd/system/kpatch.service", "/dev/null");
        Assert.That(_boot.Read(module).IsEnabled, Is.False);

        Assert.That(_boot.Enable(module), Is.Null);

        Assert.That((_boot.Read(module).IsEnabled, BootFolder.IsServiceEnabled()), Is.EqualTo((true, false)));
        Assert.That(_boot.Read(module with { BuildId = "ef" }).IsEnabled, Is.False);
    });

    [Test]
    public void the_service_is_enabled_for_good_if_there_is_one() => OnANode(module =>
    {
        File.WriteAllText(
            "/etc/systemd/system/kpatch.service",
            "[Service]\nExecStart=/bin/true\n[Install]\nWantedBy=multi-user.target\n");
        Assert.That(BootFolder.IsServiceEnabled(), Is.False);

        _boot.Enable(module);

        Assert.That(BootFolder.IsServiceEnabled(), Is.True);
        Assert.That(File.Exists("/etc/systemd/system/multi-user.target.wants/kpatch.service"), Is.True);
    });

    private static void OnANode(Action<PatchModule> test) => MountNamespace.Run(() =>
    {
        var path = "/var/lib/kpatch-1-1.ko";
        var content = new byte[100_000];
        new Random(1).NextBytes(content);
        File.WriteAllBytes(path, content);
        test(new PatchModule(path, "kpatch_1_1", "abcd", Release, true));
    }, "/var/lib", "/etc/systemd");
}
