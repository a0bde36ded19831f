using PcmkKpatch.ToolTests.Support;
using static PcmkKpatch.ToolTests.Support.RhelBoot;

namespace PcmkKpatch.ToolTests.Published;

/// <summary>The tools of GRUB 2.02 (RHEL 8), 2.06 (RHEL 9) and 2.12 (RHEL 10).</summary>
internal sealed partial class ToolContractTests
{
    private static IEnumerable<TestCaseData> GrubEnvironments =>
    [
        Row("a damaged file", GrubError("invalid environment block"), null),
        Row("an unreadable file", GrubError("cannot read `/boot/grub2/grubenv': Input/output error"), null),
        Row("no file, read-only", GrubError("cannot open `/boot/grub2/grubenv.new': Read-only file system"), null),
    ];

    [TestCaseSource(nameof(GrubEnvironments))]
    public void the_next_kernel_is_unknown_if_grubs_environment_is(Reply reply, string? kernel) => RhelBoot.Run(() =>
    {
        Install("grub2-editenv", reply);
        Assert.That(new BootLoader().ReadNextKernel().OrNull(), Is.EqualTo(kernel));
    });

    [TestCase("environment block too small")]
    [TestCase("cannot open `/boot/grub2/grubenv': Read-only file system")]
    [TestCase("cannot write to `/boot/grub2/grubenv': No space left on device")]
    [TestCase("cannot sync `/boot/grub2/grubenv': Input/output error")]
    public void a_failure_to_change_grubs_environment_is_reported(string error) => RhelBoot.Run(() =>
    {
        Shell.WriteProgram("/usr/sbin/grub2-editenv", $"[ $2 = set ] || exit 0; {GrubError(error).Script}");
        Assert.That(new BootLoader().TryOnce(New, Old).Shown, Does.Contain(error));
        Assert.That(new BootLoader().SetDefault(Old).Shown, Does.Contain(error));
    });

    [Test]
    public void a_kernel_is_not_tried_once_if_grub_may_be_unable_to_clear_the_entry() => RhelBoot.Run(() =>
    {
        Install("grub2-probe", GrubError("cannot find a GRUB drive for /dev/vda1.  Check your device.map"));
        Assert.That(new BootLoader().TryOnce(New, Old).Shown, Does.Contain("cannot find a GRUB drive"));
        Assert.That(ReadVariables(), Is.Empty);
    });

    private static Reply GrubError(string why) => new(1, "", $"grub2: error: {why}.\n");
}
