using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Livepatch;

/// <summary>Our own copies of patches, with real module files.</summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class PatchCopiesTests : IDisposable
{
    private readonly BuiltModule _file = new(
        "kpatch-1-1.ko", "name=kpatch_1_1", "livepatch=Y", "vermagic=5.14.0-1 SMP ");

    private readonly PatchCopies _copies = new();

    private PatchModule Module => field ??= ((PatchChoice.Found)SysKernel.Open(_file.Path)).Module;

    public void Dispose() => _file.Dispose();

    [Test]
    public void a_copy_keeps_its_name_and_outlives_the_original() => OnANode(() =>
    {
        var content = File.ReadAllBytes(Module.Path);

        Assert.That(_copies.Keep(Module));
        File.Delete(Module.Path);

        var copy = _copies.Find(Module.BuildId)!;
        Assert.That(Path.GetFileName(copy.Path), Is.EqualTo("kpatch-1-1.ko"));
        Assert.That(File.ReadAllBytes(copy.Path), Is.EqualTo(content));
        Assert.That(_copies.Keep(Module), Is.False, "the original is gone");
    });

    [Test]
    public void a_file_that_is_another_build_now_is_not_copied() => OnANode(() =>
    {
        using var other = new BuiltModule("other.ko", "name=other", "livepatch=Y", "vermagic=5.14.0-1 SMP ");
        File.Copy(other.Path, Module.Path, overwrite: true);

        Assert.That(_copies.Keep(Module), Is.False);
        Assert.That(Directory.GetFiles(Paths.Patches, "*", SearchOption.AllDirectories), Is.Empty);
    });

    [Test]
    public void a_patch_that_you_have_signed_since_is_copied_again() => OnANode(() =>
    {
        _copies.Keep(Module);
        _file.AppendSignature();

        _copies.Keep(Module);

        Assert.That(_copies.Find(Module.BuildId)!.IsSigned);
    });

    [Test]
    public void a_copy_that_others_could_have_changed_is_not_used() => OnANode(() =>
    {
        _copies.Keep(Module);

        File.SetUnixFileMode(_copies.Find(Module.BuildId)!.Path, Files.ForAll | UnixFileMode.OtherWrite);

        Assert.That(_copies.Find(Module.BuildId), Is.Null);
    });

    [Test]
    public void only_the_named_builds_stay() => OnANode(() =>
    {
        _copies.Keep(Module);

        _copies.DeleteExcept([Module.BuildId, ""]);
        Assert.That(_copies.Find(Module.BuildId), Is.Not.Null);
        _copies.DeleteExcept(["../.."]);
        Assert.That(Directory.GetFileSystemEntries(Paths.Patches), Is.Empty);
    });

    [Test]
    public void an_installed_patch_is_found_by_its_build() => OnANode(() =>
    {
        const string Installed = "/var/lib/kpatch/5.14.0-1/kpatch_1_1.ko";
        Directory.CreateDirectory(Path.GetDirectoryName(Installed)!);
        File.Copy(Module.Path, Installed);

        Assert.That(_copies.FindInstalled(Module.BuildId, Module.Release)?.Path, Is.EqualTo(Installed));
        Assert.That(_copies.FindInstalled("abcd", Module.Release), Is.Null);
    });

    [TestCase("")]
    [TestCase("null")]
    [TestCase("{\"format\": 1}")]
    public void a_fallback_that_cannot_be_read_is_an_error(string text) => OnANode(() =>
    {
        Paths.Prepare();
        File.WriteAllText(Paths.Fallback, text);

        Assert.That(_copies.ReadFallback, Throws.TypeOf<ToolFailedException>());
    });

    private static void OnANode(Action test) => MountNamespace.Run(test, "/var/lib");
}
