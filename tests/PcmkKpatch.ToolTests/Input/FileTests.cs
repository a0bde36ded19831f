using PcmkKpatch.ToolTests.Support;
using static PcmkKpatch.ToolTests.Livepatch.BootLoaderTests;

namespace PcmkKpatch.ToolTests.Input;

/// <summary>Files that administrators and other programs write.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class FileTests
{
    [Test]
    public void a_file_that_is_too_large_is_refused_before_it_is_read()
    {
        using var folder = new TempFolder();
        using (var file = File.Create(folder.At("large")))
            file.SetLength(1L << 30);
        var before = GC.GetAllocatedBytesForCurrentThread();

        var table = Files.ReadTable<SupportTable>(folder.At("large"), SupportTable.Parse);

        Assert.That(table?.Unknown, Does.Contain(folder.At("large")).And.Contain("16 MiB"));
        Assert.That(() => Files.ReadBytes(folder.At("large")), Throws.TypeOf<IOException>());
        Assert.That(GC.GetAllocatedBytesForCurrentThread() - before, Is.LessThan(Files.LargestText));
    }

    [Test]
    public void a_file_of_the_kernel_is_read_although_it_does_not_know_its_length() =>
        Assert.That(Files.ReadText("/proc/version"), Is.Not.Empty.And.EqualTo(File.ReadAllText("/proc/version")));

    [TestCase("/boot/vmlinuz-1", "/boot/mine/initrd", "/boot/vmlinuz-1")]
    [TestCase("/vmlinuz-1", "/mine/initrd", "/boot/vmlinuz-1")]
    [TestCase("($root)/vmlinuz-1", "($root)/mine/initrd", "/boot/vmlinuz-1")]
    [TestCase("/@/boot/vmlinuz-1", "/@/boot/mine/initrd", "/boot/vmlinuz-1")]
    [TestCase("/mine/vmlinuz-1", "/mine/initrd", "/boot/mine/vmlinuz-1")]
    public void an_initramfs_may_be_in_a_folder_of_its_own(string kernel, string initramfs, string onDisk)
    {
        var menu = GrubMenu.ParseConfig($"menuentry a --id=b {{ # mine\nlinux {kernel}\ninitrd {initramfs}\n}}");

        Assert.That(menu.EntryFor("1"), Is.EqualTo("b"));
        Assert.That(menu.InitramfsOf("1", path => path == onDisk).Single(), Is.EqualTo("/boot/mine/initrd"));
    }

    // grubby shows the files in /boot/loader/entries in both cases.
    [TestCase("", "classic-old")]
    [TestCase("blscfg", $"{Machine}-{Old}")]
    public void without_entry_files_the_names_are_those_of_grubs_own_menu(string line, string id) => OnRhel("xfs", () =>
    {
        File.WriteAllText("/etc/default/grub", "GRUB_DEFAULT=saved\nGRUB_ENABLE_BLSCFG=\"false\"\n");
        File.WriteAllText("/boot/grub2/grub.cfg", $$"""
            set default="${saved_entry}"
            {{line}}
            menuentry 'New' $menuentry_id_option 'classic-new' {
                linux /vmlinuz-{{New}}
            }
            menuentry 'Old' $menuentry_id_option 'classic-old' {
                linux /vmlinuz-{{Old}}
            }
            """);
        var loader = new BootLoader();

        Assert.That(loader.TryOnce(New, afterwards: Old), Is.Null);
        Assert.That(File.ReadAllLines("/boot/grub2/grubenv"), Does.Contain($"saved_entry={id}"));
        Assert.That(loader.ReadNextKernel().OrNull(), Is.EqualTo(New));
        Assert.That(loader.SetDefault(Old), Is.Null);
        Assert.That(loader.ReadNextKernel().OrNull(), Is.EqualTo(Old));
    });

    [TestCase("GRUB_DEFAULT=$(touch /boot/was-run)\n", "GRUB_DEFAULT depends on a command")]
    [TestCase("GRUB_DEFAULT=saved\r\n", "it has the line endings of Windows")]
    public void a_setting_of_grub_that_is_not_clear_is_unknown(string file, string why) => OnRhel("xfs", () =>
    {
        File.WriteAllText("/etc/default/grub", file);

        Assert.That(new BootLoader().ReadNextKernel().Unknown, Does.StartWith($"/etc/default/grub: {why}"));
        Assert.That(File.Exists("/boot/was-run"), Is.False);
    });
}
