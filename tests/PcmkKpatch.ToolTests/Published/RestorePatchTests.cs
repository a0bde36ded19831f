using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Published;

/// <summary>"restore-patch" in the place of kpatch.service. Its insmod changes the files of a fake kernel.</summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class RestorePatchTests : IDisposable
{
    private const string Copy = "kpatch/5.14.0-1/kpatch-1-2.ko";
    private readonly Sandbox _box = new();
    private readonly BuiltModule _module = new(
        "kpatch-1-2.ko", "name=kpatch_1_2", "livepatch=Y", "vermagic=5.14.0-1 SMP ");

    public RestorePatchTests()
    {
        _box.Mounts = Sandbox.KernelFiles("5.14.0-1");
        _box.Tool("insmod", """
            echo "$1" >>/var/lib/loaded
            mkdir /sys/module/kpatch_1_2 /sys/kernel/livepatch/kpatch_1_2
            cd /sys/kernel/livepatch/kpatch_1_2 && echo 1 >enabled && echo 0 >transition
            """);
        _box.Lay(_box.Library(Copy), "");
        File.WriteAllBytes(_box.Library(Copy), File.ReadAllBytes(_module.Path));
        _box.Lay(Mark, "");
    }

    private string Mark => _box.State($"persisted/build-{_module.BuildId}");

    public void Dispose()
    {
        _box.Dispose();
        _module.Dispose();
    }

    // The last one has the unit, but not the utility that it runs.
    [TestCase("not-found", false)]
    [TestCase("disabled", true)]
    [TestCase("masked", true)]
    [TestCase("enabled", false)]
    public void the_persisted_patch_is_loaded_once(string service, bool hasUtility)
    {
        SetService(service, hasUtility);

        Assert.That(Restore(), Is.EqualTo([$"/var/lib/{Copy}"]));
        Assert.That(Restore(), Has.Length.EqualTo(1));
    }

    [Test]
    public void what_kpatch_service_has_tried_is_not_tried_again()
    {
        SetService("enabled", hasUtility: true);

        Assert.That(Restore(), Is.Empty);
    }

    [Test]
    public void a_patch_that_no_run_has_persisted_is_not_loaded()
    {
        File.Delete(Mark);

        Assert.That(Restore(), Is.Empty);
    }

    [Test]
    public void a_quarantined_patch_is_not_loaded()
    {
        _box.Quarantine("kpatch_1_2", _module.BuildId);

        Assert.That(Restore(), Is.Empty);
    }

    [Test]
    public void nothing_is_loaded_after_a_crash_on_probation([Values] bool isDamaged)
    {
        _box.Quarantine("kpatch_1_2", _module.BuildId);
        File.Move(_box.State($"quarantine/{_module.BuildId}.json"), _box.State("probation"));
        if (isDamaged)
            File.WriteAllText(_box.State("probation"), "{");

        Assert.That(Restore(), Is.Empty);
    }

    [Test]
    public void a_patch_that_others_can_change_is_not_loaded()
    {
        File.SetUnixFileMode(_box.Library(Copy), (UnixFileMode)0b110_110_110);

        Assert.That(Restore(), Is.Empty);
    }

    private void SetService(string state, bool hasUtility)
    {
        _box.Tool("systemctl", $"echo {state}");
        if (hasUtility)
            _box.Tool("kpatch", "exit 1");
    }

    // Returns the files that insmod has got until now.
    private string[] Restore()
    {
        var answer = _box.Verb("restore-patch");
        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
        return File.Exists(_box.Library("loaded")) ? File.ReadAllLines(_box.Library("loaded")) : [];
    }
}
