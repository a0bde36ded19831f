using PcmkKpatch.ToolTests.Support;
using static PcmkKpatch.ToolTests.Livepatch.BootLoaderTests;

namespace PcmkKpatch.ToolTests.Published;

/// <summary>grubby 8.40, and the tools of GRUB 2.02 (RHEL 8), 2.06 (RHEL 9) and 2.12 (RHEL 10).</summary>
internal sealed partial class ToolContractTests
{
    private const string NoEnvironment = "grep: /boot/grub2/grubenv: No such file or directory\n";

    private static IEnumerable<TestCaseData> DefaultKernels =>
    [
        Row("a saved entry", new(0, $"/boot/vmlinuz-{Old}\n"), Old),
        // Then it answers with the first entry, which GRUB would start, too. The same if the saved entry was removed.
        Row("no saved entry", new(0, $"/boot/vmlinuz-{New}\n", NoEnvironment), New),
        Row("an empty menu", new(0, "\n"), null),
        Row("an empty menu, and /boot is a file system", new(0, "/boot\n"), null),
        Row("not installed correctly", new(1, "", "Grubby is not installed correctly.\n"), null),
    ];

    // Without GRUB's tools, as on s390x, nothing else is asked.
    [TestCaseSource(nameof(DefaultKernels))]
    public void grubby_knows_the_next_kernel_or_it_is_unknown(Reply reply, string? kernel) => WithTools(() =>
    {
        Install("grubby", reply);
        Assert.That(new BootLoader().ReadNextKernel().OrNull(), Is.EqualTo(kernel));
    });

    [Test]
    public void a_kernel_that_grubby_does_not_find_cannot_become_the_default() => WithTools(() =>
    {
        const string Error = "The param /boot/vmlinuz-5.14.0-1 is incorrect";
        const string Answer = $"[ $1 != --default-kernel ] || exec echo /boot/vmlinuz-{Old}";
        Shell.WriteProgram("/usr/sbin/grubby", $"{Answer}; echo '{Error}' >&2; exit 1");
        Assert.That(new BootLoader().SetDefault("5.14.0-1").Shown, Does.Contain(Error));
    });

    // grubby answers with the saved entry in all these cases.
    [TestCase("GRUB_DEFAULT=saved", Old)]
    [TestCase("GRUB_DEFAULT=\"saved\" ", Old)]
    [TestCase("GRUB_DEFAULT=saved # note", Old)]
    [TestCase("mine=sav; echo hello; GRUB_DEFAULT=${mine}ed", Old)]
    [TestCase("GRUB_DEFAULT=saved\nexport GRUB_DEFAULT=0", New)]
    [TestCase("GRUB_DEFAULT='saved", null)]
    [TestCase("GRUB_DEFAULT=0", New)]
    [TestCase("GRUB_TIMEOUT=5", New)]
    [TestCase("GRUB_DEFAULT=removed", null)]
    public void the_saved_entry_counts_only_if_grub_reads_it(string setting, string? kernel) => OnRhel("xfs", () =>
    {
        File.WriteAllText("/etc/default/grub", $"{setting}\n");
        File.WriteAllText("/boot/grub2/grubenv", $"saved_entry={Machine}-{Old}\n");
        Assert.That(new BootLoader().ReadNextKernel().OrNull(), Is.EqualTo(kernel));
    });

    // As in images of RHEL 8.4 and 8.5.
    [Test]
    public void without_a_setting_grubs_own_configuration_says_whether_the_saved_entry_counts() => OnRhel("xfs", () =>
    {
        File.WriteAllText("/etc/default/grub", "GRUB_TIMEOUT=5\n");
        File.WriteAllText("/boot/grub2/grub.cfg", "else\n   set default=\"${saved_entry}\"\nfi\n");
        File.WriteAllText("/boot/grub2/grubenv", $"saved_entry={Machine}-{Old}\n");
        Assert.That(new BootLoader().ReadNextKernel().OrNull(), Is.EqualTo(Old));
        Assert.That(new BootLoader().SetDefault(New), Is.Null);
        Assert.That(new BootLoader().ReadNextKernel().OrNull(), Is.EqualTo(New));
    });

    private static IEnumerable<TestCaseData> GrubEnvironments =>
    [
        Row("an entry for one boot", new(0, $"saved_entry={Machine}-{New}\nnext_entry={Machine}-{Old}\n"), Old),
        Row("GRUB has started that entry", new(0, "next_entry=\n"), New),
        // The tool creates a missing file.
        Row("no variables", new(0), New),
        Row("that entry was removed", new(0, $"next_entry={Machine}-5.14.0-1\n"), null),
        Row("a damaged file", GrubError("invalid environment block"), null),
        Row("an unreadable file", GrubError("cannot read `/boot/grub2/grubenv': Input/output error"), null),
        Row("no file, read-only", GrubError("cannot open `/boot/grub2/grubenv.new': Read-only file system"), null),
    ];

    [TestCaseSource(nameof(GrubEnvironments))]
    public void the_next_kernel_is_unknown_if_grubs_environment_is(Reply reply, string? kernel) => OnRhel("xfs", () =>
    {
        Install("grub2-editenv", reply);
        Assert.That(new BootLoader().ReadNextKernel().OrNull(), Is.EqualTo(kernel));
    });

    [TestCase("environment block too small")]
    [TestCase("cannot open `/boot/grub2/grubenv': Read-only file system")]
    [TestCase("cannot write to `/boot/grub2/grubenv': No space left on device")]
    [TestCase("cannot sync `/boot/grub2/grubenv': Input/output error")]
    public void a_failure_to_change_grubs_environment_is_reported(string error) => OnRhel("xfs", () =>
    {
        Shell.WriteProgram("/usr/sbin/grub2-editenv", $"[ $2 = set ] || exit 0; {GrubError(error).Script}");
        Assert.That(new BootLoader().TryOnce(New, Old).Shown, Does.Contain(error));
        Assert.That(new BootLoader().SetDefault(Old).Shown, Does.Contain(error));
    });

    [Test]
    public void a_kernel_is_not_tried_once_if_grub_may_be_unable_to_clear_the_entry() => OnRhel("xfs", () =>
    {
        Install("grub2-probe", GrubError("cannot find a GRUB drive for /dev/vda1.  Check your device.map"));
        Assert.That(new BootLoader().TryOnce(New, Old).Shown, Does.Contain("cannot find a GRUB drive"));
        Assert.That(File.ReadAllText("/boot/grub2/grubenv"), Is.Empty);
    });

    private static Reply GrubError(string why) => new(1, "", $"grub2: error: {why}.\n");
}
