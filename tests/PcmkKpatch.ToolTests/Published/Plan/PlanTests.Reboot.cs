namespace PcmkKpatch.ToolTests.Published;

/// <summary>A reboot and a patch are due on this node, but a check refuses the reboot.</summary>
internal sealed partial class PlanTests
{
    [Test]
    public void the_patch_is_planned_if_the_reboot_is_refused()
    {
        HaveRefusedReboot();

        using var report = Json("--node", "n1");

        var node = Node(report.RootElement, "n1");
        var warnings = node.GetProperty("warnings").EnumerateArray().Select(issue => Text(issue, "id"));
        Assert.That(Text(report.RootElement, "outcome"), Is.EqualTo("ready"));
        Assert.That((Text(node, "due_patch"), Text(node, "new_kernel")), Is.EqualTo(("kpatch_1_2", (string?)null)));
        Assert.That(warnings, Does.Contain("reboot.kernel-incomplete"));
    }

    [Test]
    public void a_refused_reboot_is_planned_if_no_patch_is_due()
    {
        HaveRefusedReboot();
        Directory.Delete(_box.Library("kpatch/5.14.0-1"), recursive: true);

        Assert.That(Ids(Json("--node", "n1"), 1), Does.Contain("reboot.kernel-incomplete"));
    }

    [Test]
    public void check_reports_a_refused_reboot_as_an_error()
    {
        HaveRefusedReboot();

        Assert.That(_box.Verb("check").Output, Does.Match(@"\nError .*(\n {9}.*)*reboot\.kernel-incomplete"));
    }

    // The files of the new kernel are missing.
    private void HaveRefusedReboot()
    {
        _box.HaveGrub("menuentry new { linux /vmlinuz-5.14.0-2; initrd /missing.img; }");
        Want(Parameters + "reboot=yes\n");
    }
}
