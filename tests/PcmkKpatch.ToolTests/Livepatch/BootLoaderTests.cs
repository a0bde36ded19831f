using PcmkKpatch.ToolTests.Support;
using static PcmkKpatch.ToolTests.Livepatch.GrubMenuTests;
using static PcmkKpatch.ToolTests.Support.RhelBoot;

namespace PcmkKpatch.ToolTests.Livepatch;

/// <summary>Which kernel GRUB starts, and how we change that.</summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class BootLoaderTests
{
    private const string SaveOld = $"grub2-editenv - set saved_entry={OldEntry}";
    private const string AlwaysFirst = $"sed -i 's/${{saved_entry}}/0/' {Config}";
    private const string OnEfi = "mkdir -p /sys/firmware/efi/efivars /boot/efi/EFI/redhat; cd /boot/efi/EFI";
    private const string OwnMenu = $"menuentry old {{\\n linux /vmlinuz-{Old}\\n initrd /initramfs-{Old}.img\\n}}\\n";
    private const string Stub = $"{OnEfi}; echo 'configfile $prefix/grub.cfg' >redhat/grub.cfg";
    private const string OfFirmware = "8be4df61-93ca-11d2-aa0d-00e098032b8c";

    // The firmware has started \EFI\other\shim.efi.
    private const string StartOther =
        $$"""
        printf '\6\0\0\0\3\0' >/sys/firmware/efi/efivars/BootCurrent-{{OfFirmware}}
        printf %s '....\EFI\other\shim.efi' | iconv -t UTF-16LE >/sys/firmware/efi/efivars/Boot0003-{{OfFirmware}}
        """;

    // What GRUB_ENABLE_BLSCFG=false writes. The files of the entries are still there.
    private const string WithoutEntryFiles =
        $$"""
        sed -i /^blscfg/d {{Config}}
        for release in {{New}} {{Old}}; do
            printf 'menuentry RHEL --id classic-%s {\n linux /vmlinuz-%s\n initrd /initramfs-%s.img\n}\n' \
                $release $release $release >>{{Config}}
        done
        """;

    private readonly BootLoader _loader = new();

    [TestCase("true", New)]
    [TestCase(SaveOld, Old)]
    [TestCase($"grub2-editenv - set 'saved_entry=RHEL ({Old})'", Old)]
    [TestCase("grub2-editenv - set saved_entry=1", Old)]
    [TestCase("grub2-editenv - set saved_entry=removed", New)]
    [TestCase($"{SaveOld} next_entry={NewEntry}", New)]
    [TestCase($"{SaveOld} next_entry=", Old)]
    [TestCase("grub2-editenv - set next_entry=removed", null)]
    [TestCase($"{SaveOld}; rm /boot/grub2/grubenv", New)]
    [TestCase("echo damaged >/boot/grub2/grubenv", null)]
    [TestCase($"{SaveOld}; {AlwaysFirst}", New)]
    [TestCase($"{SaveOld}; sed -i s/load_env/true/ {Config}", New)]
    [TestCase($"mv {Entries}/{OldEntry}.conf {Entries}/9f-{Old}.conf", Old)]
    [TestCase($"{SaveOld} boot_counter=0 boot_success=0", null)]
    [TestCase($"{SaveOld} next_entry={OldEntry}; echo 'set default=0' >/boot/grub2/custom.cfg", New)]
    [TestCase($"echo 'if keystatus; then set default=1; fi' >>{Config}", null)]
    [TestCase($"{WithoutEntryFiles}\n{SaveOld}", New)]
    [TestCase($"{SaveOld}; {Stub}", Old)]
    [TestCase($"{OnEfi}; printf '{OwnMenu}' >redhat/grub.cfg", Old)]
    [TestCase($"{OnEfi}; cp {Config} redhat; {SaveOld}", New)]
    [TestCase($"{OnEfi}; cp {Config} redhat; {SaveOld}; cp /boot/grub2/grubenv redhat", Old)]
    [TestCase($"{Stub}; mkdir other; printf '{OwnMenu}' >other/grub.cfg; echo ID=rhel >/etc/os-release", New)]
    [TestCase($"{Stub}; mkdir other; printf '{OwnMenu}' >other/grub.cfg\n{StartOther}", Old)]
    public void the_next_kernel_follows_from_the_files_that_grub_reads(string change, string? kernel) => Run(() =>
    {
        Do(change);
        Assert.That(_loader.ReadNextKernel().OrNull(), Is.EqualTo(kernel), ReadNextKernel());
    });

    [TestCase("true", "", "")]
    [TestCase(WithoutEntryFiles, "", "")]
    [TestCase(Stub, "", "")]
    [TestCase($"{OnEfi}; cp {Config} redhat", "", "")]
    [TestCase("echo ro selinux=0 crashkernel=1G-4G:192M >/etc/kernel/cmdline", "", "")]
    [TestCase("echo root=UUID=12ab ro selinux=0 >/etc/kernel/cmdline", "reboot.new-kernel", "root")]
    [TestCase($"{OnEfi}; printf '{OwnMenu}' >redhat/grub.cfg", "reboot.new-kernel", "redhat/grub.cfg")]
    [TestCase($"sed -i 's/${{saved_entry}}/1/' {Config}", "reboot.new-kernel", "always")]
    [TestCase($"{AlwaysFirst}; mv {Entries}/{OldEntry}.conf {Entries}/9f-{Old}.conf", "reboot.new-kernel", "always")]
    [TestCase($"rm {Config}; echo ro >/run/cmdline", "reboot.new-kernel", "does not boot with GRUB")]
    [TestCase("echo ro >/run/cmdline", "reboot.new-kernel", "has not started")]
    [TestCase(AlwaysFirst, "reboot.no-way-back", "first entry")]
    [TestCase($"rm {Entries}/{OldEntry}.conf", "reboot.no-way-back", "no entry")]
    [TestCase($"rm /boot/initramfs-{Old}.img", "reboot.no-way-back", "is missing")]
    [TestCase($"sed -i '/save_env next_entry/d' {Config}", "reboot.no-way-back", "next_entry")]
    [TestCase("grub2-editenv - set long=$(printf %0800d 0)", "reboot.no-way-back", "too small")]
    [TestCase("sed -i \"s/''/lvm/\" /usr/sbin/grub2-probe", "reboot.no-way-back", "on lvm")]
    public void before_the_drain_it_is_known_whether_the_old_kernel_returns(string change, string id, string words) =>
        Run(() =>
        {
            Do($"mkdir -p /etc/kernel; {change}");
            var before = File.ReadAllBytes("/boot/grub2/grubenv");

            var found = _loader.CheckNewKernel(Old).SingleOrDefault();

            Assert.That(found?.Kind.Id ?? "", Is.EqualTo(id), found?.Reason.Shown);
            Assert.That(found?.Reason.Shown ?? "", Does.Contain(words));
            Assert.That(File.ReadAllBytes("/boot/grub2/grubenv"), Is.EqualTo(before));
        });

    [Test]
    public void without_a_boot_loader_the_next_kernel_is_unknown()
    {
        Assert.That(_loader.ReadNextKernel().Unknown, Does.Contain("GRUB"));
        Assert.That(_loader.TryOnce(New, Old), Does.Contain("GRUB"));
        Assert.That(_loader.SetDefault(New), Does.Contain("GRUB"));
    }

    [TestCase("true", OldEntry, NewEntry)]
    [TestCase(WithoutEntryFiles, $"classic-{Old}", $"classic-{New}")]
    public void a_kernel_is_tried_once_and_then_is_the_default(string change, string old, string tried) => Run(() =>
    {
        Do(change);
        Assert.That(_loader.SetDefault(Old), Is.Null);
        Assert.That(ReadNextKernel(), Is.EqualTo(Old));

        Assert.That(_loader.TryOnce(New, Old), Is.Null);
        Assert.That(ReadNextKernel(), Is.EqualTo(New));
        Assert.That(ReadVariables(), Is.SupersetOf([$"saved_entry={old}", $"next_entry={tried}"]));

        // An entry for the next boot that is still there must not win.
        Assert.That(_loader.SetDefault(New), Is.Null);
        Assert.That(ReadVariables(), Is.SupersetOf([$"saved_entry={tried}", "next_entry="]));
    });

    // boom adds such entries. GRUB sorts them by their ids, so one can be before the usual entry.
    [Test]
    public void a_snapshot_of_the_system_is_not_chosen_for_its_kernel() => Run(() =>
    {
        Do($"cd {Entries}; cp {OldEntry}.conf {Machine}-9f1b2c3-{Old}.conf");
        Assert.That(GrubFiles.Find()!.Menu.EntryFor(Old), Is.EqualTo(OldEntry));
    });

    // Some cloud images have no saved entry.
    [Test]
    public void if_the_newest_kernel_was_the_default_it_stays_like_that() => Run(() =>
    {
        Assert.That(_loader.TryOnce(New, Old), Is.Null);
        Assert.That(_loader.TryOnce(New, Old), Is.Null, "the worker was killed after the first try");
        Assert.That(_loader.SetDefault(New), Is.Null);

        Assert.That(ReadVariables(), Has.One.EqualTo("saved_entry=0"));
        Assert.That(ReadNextKernel(), Is.EqualTo(New));
    });

    // Without a saved entry, the first one was the default, which starts the new kernel.
    [Test]
    public void the_old_kernel_can_become_the_default_after_a_try() => Run(() =>
    {
        Assert.That(_loader.TryOnce(New, Old), Is.Null);
        Assert.That(_loader.SetDefault(Old), Is.Null);

        Assert.That(ReadNextKernel(), Is.EqualTo(Old));
    });

    // SLES removes old kernels at boot.
    [Test]
    public void the_newest_kernel_stays_the_default_if_the_old_one_is_removed_after_a_try()
    {
        var menu = DebianConfig;
        Run(() =>
        {
            File.WriteAllText(Config, menu);
            Assert.That(_loader.TryOnce(DebianNew, DebianOld), Is.Null);

            // GRUB has started the new kernel.
            Do("grub2-editenv - set next_entry=");
            File.WriteAllText(Config, menu.Replace(DebianOld, "6.1.0-49-amd64", StringComparison.Ordinal));
            Assert.That(ReadNextKernel(), Is.EqualTo(DebianNew));

            Assert.That(_loader.SetDefault(DebianNew), Is.Null);
            Assert.That(ReadVariables(), Has.One.EqualTo("saved_entry=0"));
        });
    }

    // "grubby --add-kernel --copy-default --args" creates such an entry.
    [Test]
    public void an_entry_with_your_own_arguments_is_tried_and_stays_the_default() => Run(() =>
    {
        const string Own = $"{NewEntry}.0~custom";
        Do($"cp {Entries}/{NewEntry}.conf {Entries}/{Own}.conf; grub2-editenv - set saved_entry={Own}");

        Assert.That(_loader.TryOnce(New, Old), Is.Null);
        Assert.That(_loader.TryOnce(New, Old), Is.Null, "the worker was killed after the first try");
        Assert.That(ReadVariables(), Has.One.EqualTo($"next_entry={Own}"));

        Assert.That(_loader.SetDefault(New), Is.Null);
        Assert.That(ReadVariables(), Has.One.EqualTo($"saved_entry={Own}"));
    });

    [Test]
    public void the_default_cannot_be_changed_if_grub_ignores_the_saved_entry() => Run(() =>
    {
        Do(AlwaysFirst);
        Assert.That(_loader.TryOnce(New, Old), Does.Contain("GRUB_DEFAULT=saved"));
        Assert.That(_loader.SetDefault(Old), Does.Contain("GRUB_DEFAULT=saved"));
        Assert.That(ReadVariables(), Is.Empty);
    });

    [TestCase("btrfs", "")]
    [TestCase("xfs", "lvm")]
    [TestCase("ext2", "diskfilter mdraid1x")]
    public void nothing_changes_if_grub_cannot_clear_the_entry_for_one_boot(string fileSystem, string layers) => Run(
        () =>
        {
            Assert.That(_loader.TryOnce(New, Old), Does.Contain(layers.Length > 0 ? layers : fileSystem));
            Assert.That(ReadVariables(), Is.Empty);
        },
        fileSystem, layers);

    [TestCase("/boot/efi/grubenv", true)]
    [TestCase("/run/grubenv", false)]
    public void grub_cannot_read_a_link_to_another_file_system(string target, bool isRead) => Run(() =>
    {
        const string Link = "/boot/grub2/grubenv";
        Do($"{SaveOld}; mkdir -p /boot/efi; mv {Link} {target}; ln -s {target} {Link}");
        if (!isRead)
        {
            var remedy = $"rm {Link} && cp {target} {Link}";
            Assert.That(ReadNextKernel(), Does.EndWith(remedy));
            Assert.That(_loader.TryOnce(New, Old), Does.EndWith(remedy));
            Assert.That(_loader.SetDefault(New), Does.EndWith(remedy));
            Do(remedy);
        }

        Assert.That(ReadNextKernel(), Is.EqualTo(Old));
    });

    [Test]
    public void a_kernel_is_incomplete_if_boot_was_full() => Run(() =>
    {
        var initramfs = $"/boot/initramfs-{New}.img";
        Do($"install -D /boot/vmlinuz-{New} /lib/modules/{New}/vmlinuz; rm {initramfs}");
        Assert.That(_loader.CheckFiles(New), Does.Contain(initramfs));

        File.WriteAllText(initramfs, "");
        Assert.That(_loader.CheckFiles(New), Does.Contain(initramfs));

        File.WriteAllText(initramfs, "initramfs");
        Assert.That(_loader.CheckFiles(New), Is.Null);

        File.WriteAllText($"/boot/vmlinuz-{New}", "ker");
        Assert.That(_loader.CheckFiles(New), Does.Contain($"/boot/vmlinuz-{New}"));
    });

    [Test]
    public void a_kernel_without_an_entry_is_refused() => Run(() =>
    {
        Assert.That(_loader.TryOnce("5.14.0-1", Old), Does.Contain("5.14.0-1"));
        Assert.That(_loader.TryOnce(New, "5.14.0-1"), Does.Contain("5.14.0-1"));
        Assert.That(_loader.CheckFiles("5.14.0-1"), Does.Contain("5.14.0-1"));
        Assert.That(_loader.SetDefault("5.14.0-1"), Does.Contain("5.14.0-1"));
    });
}
