namespace PcmkKpatch.ToolTests.Livepatch;

/// <summary>Kernels without the file /sys/kernel/security/lockdown.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class LockdownTests : IDisposable
{
    private const string Rhel8 = "4.18.0-305.30.1.el8_4.x86_64";
    private const string Rhel9 = "5.14.0-70.13.1.el9_0.x86_64";
    private const string SecureBoot = "sys/firmware/efi/efivars/SecureBoot-8be4df61-93ca-11d2-aa0d-00e098032b8c";
    private const string Set = "\u0006\0\0\0\u0001";

    private readonly FakeKernel _files = new();

    public LockdownTests()
    {
        File.Delete(_files.At("sys/kernel/security/lockdown"));
        _files.Lay("proc/sys/kernel/osrelease", Rhel8 + "\n");
        _files.Lay("proc/cmdline", "ro quiet\n");
    }

    public void Dispose() => _files.Dispose();

    [TestCase(Rhel8, "ro lockdown quiet", true)]
    [TestCase(Rhel8, "ro lockdown=integrity", true)]
    [TestCase(Rhel8, "ro lockdown=none", true)]
    [TestCase(Rhel8, "ro quiet", false)]
    [TestCase(Rhel8, "lsm=lockdown,yama nolockdown lockdown_x=1", false)]
    [TestCase(Rhel8, "ro -- lockdown", false)]
    [TestCase(Rhel9, "ro lockdown=\"confidentiality\"", true)]
    [TestCase(Rhel9, "ro lockdown=none", false)]
    public void the_command_line_may_require_a_signature(string release, string arguments, bool isRefused)
    {
        _files.Lay("proc/sys/kernel/osrelease", release + "\n");
        _files.Lay("proc/cmdline", arguments + "\n");

        Assert.That(IsUnsignedRefused(), Is.EqualTo(isRefused));
    }

    [TestCase(SecureBoot, Set, true)]
    [TestCase(SecureBoot, "\u0006\0\0\0\0", false)]
    [TestCase("sys/firmware/ipl/secure", "1\n", true)]
    [TestCase("sys/firmware/ipl/secure", "0\n", false)]
    [TestCase("sys/firmware/devicetree/base/ibm,secure-boot", "\0\0\0\u0002", true)]
    [TestCase("sys/firmware/devicetree/base/ibm,secure-boot", "\0\0\0\u0001", false)]
    public void secure_boot_requires_a_signature(string file, string content, bool isRefused)
    {
        _files.Lay(file, content);

        Assert.That(IsUnsignedRefused(), Is.EqualTo(isRefused));
    }

    [Test]
    public void secure_boot_does_not_count_if_shim_validates_nothing()
    {
        _files.Lay(SecureBoot, Set);
        _files.Lay("sys/firmware/efi/efivars/MokSBStateRT-605dab50-e046-4300-abb6-3dd810dd8b23", Set);

        Assert.That(IsUnsignedRefused(), Is.False);
    }

    [TestCase(Rhel8, true)]
    [TestCase(Rhel9, false)]
    public void only_an_old_kernel_has_a_lockdown_that_securityfs_does_not_show(string release, bool isRefused)
    {
        _files.Lay("proc/sys/kernel/osrelease", release + "\n");
        _files.Lay("sys/kernel/security/lsm", "capability,yama,selinux");
        _files.Lay(SecureBoot, Set);

        Assert.That(IsUnsignedRefused(), Is.EqualTo(isRefused));
    }

    [Test]
    public void the_file_counts_if_it_exists()
    {
        _files.Lay("sys/kernel/security/lockdown", "[none] integrity\n");
        _files.Lay(SecureBoot, Set);

        Assert.That(IsUnsignedRefused(), Is.False);
    }

    private bool IsUnsignedRefused() =>
        PatchChecks.CheckTrust(Tests.Views.Module, new SysKernel(_files.Root).Read(), [])
            .Any(issue => issue.Id == "patch.unsigned");
}
