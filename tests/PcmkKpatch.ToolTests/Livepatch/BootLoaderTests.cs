using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Livepatch;

/// <summary>
/// GRUB's menu. The folder Golden/boot has what update-grub wrote in a machine of the kernel lab, and what the script
/// grubby prints for menus like those of RHEL 8, 9 and 10.
/// </summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class BootLoaderTests
{
    internal const string Old = "5.14.0-427.13.1.el9_4.x86_64";
    internal const string New = "5.14.0-427.68.2.el9_4.x86_64";
    internal const string Machine = "5cf83cd1296b4ba88f9fc7e574b990f8";
    private const string DebianOld = "6.1.0-50-amd64";
    private const string DebianNew = "6.12.117+deb13-amd64";
    private const string Disk = "a4b7905f-e03d-499c-a499-ce2895257e4d";
    private const string Submenu = $"gnulinux-advanced-{Disk}>gnulinux-";

    private readonly BootLoader _loader = new();

    [TestCase("el8", "0", "4.18.0-477.27.1.el8_8.x86_64")]
    [TestCase("el8", "1", "4.18.0-477.10.1.el8_8.x86_64")]
    [TestCase("el9", $"{Machine}-{Old}", Old)]
    [TestCase("el9", $"Red Hat Enterprise Linux ({New}) 9.4 (Plow)", New)]
    [TestCase("el10", "1c1aa1c3d9b04d4aa1e4e4b3e0d8e1f6-6.12.0-55.9.1.el10_0.x86_64", "6.12.0-55.9.1.el10_0.x86_64")]
    public void grubby_knows_the_kernel_of_an_entry(string release, string entry, string kernel)
    {
        var menu = GrubMenu.ParseGrubby(Golden($"{release}.grubby.txt"), "saved");
        Assert.That(menu.ReleaseOf(entry), Is.EqualTo(kernel));
    }

    // boom adds such entries. GRUB sorts them by their ids, so one can be before the usual entry.
    [Test]
    public void a_snapshot_of_the_system_is_not_chosen_for_its_kernel()
    {
        var snapshot = $"index=0\nkernel=\"/boot/vmlinuz-{Old}\"\nid=\"{Machine}-9f1b2c3-{Old}\"\n";
        var usual = $"index=1\nkernel=\"/boot/vmlinuz-{Old}\"\nid=\"{Machine}-{Old}\"\n";
        Assert.That(GrubMenu.ParseGrubby(snapshot + usual, "saved").EntryFor(Old), Is.EqualTo($"{Machine}-{Old}"));
    }

    // grubby-deprecated of RHEL 8 and 9 prints this for a grub.cfg that does not read /boot/loader/entries.
    [Test]
    public void an_entry_without_an_id_is_named_by_its_title()
    {
        var menu = GrubMenu.ParseGrubby($"index=0\nkernel=/boot/vmlinuz-{Old}\ntitle=Linux\n", "saved");
        Assert.That(menu.EntryFor(Old), Is.EqualTo("Linux"));
    }

    [TestCase("0", DebianNew)]
    [TestCase("Debian GNU/Linux", DebianNew)]
    [TestCase("1>2", DebianOld)]
    [TestCase($"1>gnulinux-{DebianOld}-advanced-{Disk}", DebianOld)]
    [TestCase($"{Submenu}{DebianOld}-advanced-{Disk}", DebianOld)]
    [TestCase($"Advanced options for Debian GNU/Linux>Debian GNU/Linux, with Linux {DebianOld}", DebianOld)]
    public void an_entry_of_debian_can_be_in_a_submenu(string entry, string kernel) =>
        Assert.That(Debian().ReleaseOf(entry), Is.EqualTo(kernel));

    [TestCase("2")]
    [TestCase("1")]
    [TestCase("1>4")]
    [TestCase("0>0")]
    [TestCase($"gnulinux-{DebianOld}-advanced-{Disk}")]
    [TestCase("${entry}")]
    [TestCase("")]
    public void an_entry_that_is_missing_or_starts_no_kernel_is_an_error(string entry) =>
        Assert.That(() => Debian().ReleaseOf(entry), Throws.TypeOf<FormatException>());

    [TestCase("0", "", DebianNew)]
    [TestCase("1>2", "0", DebianOld)]
    [TestCase("${saved_entry}", "", DebianNew)]
    [TestCase("${saved_entry}", "1>2", DebianOld)]
    public void the_default_is_in_the_configuration_or_saved(string setting, string saved, string kernel) =>
        Assert.That(Debian(setting).DefaultRelease(saved), Is.EqualTo(kernel));

    // GRUB does the same.
    [TestCase($"{Submenu}6.1.0-49-amd64-advanced-{Disk}")]
    [TestCase("removed>0")]
    [TestCase("removed")]
    public void if_the_saved_entry_was_removed_the_first_one_is_the_default(string saved) =>
        Assert.That(Debian("${saved_entry}").DefaultRelease(saved), Is.EqualTo(DebianNew));

    [Test]
    public void an_entry_is_named_so_that_it_stays_valid_when_other_kernels_are_installed()
    {
        Assert.That(Debian().EntryFor(DebianNew), Is.EqualTo($"{Submenu}{DebianNew}-advanced-{Disk}"));
        Assert.That(Debian().EntryFor(DebianOld), Is.EqualTo($"{Submenu}{DebianOld}-advanced-{Disk}"));
        Assert.That(() => Debian().EntryFor("6.1.0-4"), Throws.TypeOf<FormatException>());
    }

    [Test]
    public void the_default_can_be_changed_only_if_grub_reads_the_saved_entry()
    {
        Assert.That(
            Debian("${saved_entry}").ChangesForDefault(DebianOld),
            Is.EqualTo(new[] { $"saved_entry={Submenu}{DebianOld}-advanced-{Disk}" }));
        Assert.That(Debian("0").ChangesForDefault(DebianNew), Is.Empty, "it is the default already");
        Assert.That(
            () => Debian("0").ChangesForDefault(DebianOld),
            Throws.TypeOf<FormatException>().With.Message.Contains("GRUB_DEFAULT=saved"));
    }

    [Test]
    public void the_initramfs_of_a_kernel_is_in_its_entry()
    {
        var rhel = GrubMenu.ParseGrubby(Golden("el9.grubby.txt"), "saved");
        Assert.That(rhel.InitramfsOf(New, Nowhere), Is.EqualTo((string[])[$"/boot/initramfs-{New}.img"]));
        Assert.That(Debian().InitramfsOf(DebianOld, Nowhere).Single(), Is.EqualTo($"/boot/initrd.img-{DebianOld}"));
        var without = GrubMenu.ParseConfig($"menuentry 'Linux' {{\n linux /vmlinuz-{DebianOld}\n}}");
        Assert.That(() => without.InitramfsOf(DebianOld, Nowhere), Throws.TypeOf<FormatException>());
    }

    [Test]
    public void quotes_in_a_title_do_not_hide_the_entries_after_it()
    {
        var menu = GrubMenu.ParseConfig(
            """
            menuentry 'Configuration de l'\''UEFI' $menuentry_id_option 'uefi' {
            	fwsetup
            }
            menuentry "Linux \"new\"" --id 'linux' {
            	linux	/vmlinuz-6.12.117+deb13-amd64.efi.signed root=/dev/vda1
            }
            """);

        Assert.That(menu.ReleaseOf("1"), Is.EqualTo(DebianNew));
        Assert.That(menu.ReleaseOf("Linux \"new\""), Is.EqualTo(DebianNew));
        Assert.That(() => menu.ReleaseOf("Configuration de l'UEFI"), Throws.Exception.With.Message.Contains("release"));
    }

    [TestCase("/boot/vmlinuz-5.14.0-1.x86_64", "5.14.0-1.x86_64")]
    [TestCase("/vmlinuz-5.14.0-1.x86_64", "5.14.0-1.x86_64")]
    [TestCase("/boot/vmlinuz-6.1.0-50-amd64.efi.signed", DebianOld)]
    public void the_release_is_in_the_name_of_the_file(string path, string release) =>
        Assert.That(GrubMenu.ReleaseIn(path), Is.EqualTo(release));

    [TestCase("")]
    [TestCase("/boot")]
    [TestCase("/boot/vmlinuz")]
    [TestCase("/boot/vmlinuz-")]
    public void a_name_without_a_release_is_an_error(string path) =>
        Assert.That(() => GrubMenu.ReleaseIn(path), Throws.TypeOf<FormatException>());

    [Test]
    public void without_a_boot_loader_the_next_kernel_is_unknown()
    {
        Assert.That(_loader.ReadNextKernel().Unknown, Does.Contain("grubby"));
        Assert.That(_loader.TryOnce(New, Old), Does.Contain("GRUB"));
        Assert.That(_loader.SetDefault(New), Does.Contain("grubby"));
    }

    [Test]
    public void a_kernel_is_tried_once_and_then_becomes_the_default() => OnRhel(fileSystem: "xfs", () =>
    {
        Assert.That(_loader.SetDefault(Old), Is.Null);
        Assert.That(NextKernel(), Is.EqualTo(Old));

        Assert.That(_loader.TryOnce(New, Old), Is.Null);
        Assert.That(NextKernel(), Is.EqualTo(New));
        Assert.That(
            File.ReadAllLines("/boot/grub2/grubenv"),
            Is.SupersetOf(new[] { $"saved_entry={Machine}-{Old}", $"next_entry={Machine}-{New}" }));

        // An entry for the next boot that is still there must not win.
        Assert.That(_loader.SetDefault(New), Is.Null);
        Assert.That(NextKernel(), Is.EqualTo(New));
        Assert.That(File.ReadAllText("/boot/grub2/grubenv"), Does.Not.Contain($"next_entry={Machine}"));
    });

    // Some cloud images have no saved entry.
    [Test]
    public void if_the_newest_kernel_was_the_default_it_stays_like_that() => OnRhel(fileSystem: "xfs", () =>
    {
        Assert.That(NextKernel(), Is.EqualTo(New));
        Assert.That(_loader.TryOnce(New, Old), Is.Null);
        Assert.That(_loader.TryOnce(New, Old), Is.Null, "the worker was killed after the first try");
        Assert.That(_loader.SetDefault(New), Is.Null);

        Assert.That(File.ReadAllLines("/boot/grub2/grubenv"), Has.One.EqualTo("saved_entry=0"));
        Assert.That(NextKernel(), Is.EqualTo(New));
    });

    // Without a saved entry, the first one was the default, which starts the new kernel.
    [Test]
    public void the_old_kernel_can_become_the_default_after_a_try() => OnRhel(fileSystem: "xfs", () =>
    {
        Assert.That(_loader.TryOnce(New, Old), Is.Null);
        Assert.That(_loader.SetDefault(Old), Is.Null);

        Assert.That(NextKernel(), Is.EqualTo(Old));
    });

    // SLES has no grubby, and removes old kernels at boot.
    [Test]
    public void the_newest_kernel_stays_the_default_if_the_old_one_is_removed_after_a_try()
    {
        var menu = Golden("debian12.grub.cfg");
        OnRhel(fileSystem: "xfs", () =>
        {
            File.Delete("/usr/sbin/grubby");
            File.WriteAllText("/boot/grub2/grub.cfg", menu);
            Assert.That(_loader.TryOnce(DebianNew, DebianOld), Is.Null);

            // GRUB has started the new kernel.
            File.AppendAllText("/boot/grub2/grubenv", "next_entry=\n");
            var changed = menu.Replace(DebianOld, "6.1.0-49-amd64", StringComparison.Ordinal);
            File.WriteAllText("/boot/grub2/grub.cfg", changed);
            Assert.That(NextKernel(), Is.EqualTo(DebianNew));

            Assert.That(_loader.SetDefault(DebianNew), Is.Null);
            Assert.That(File.ReadAllLines("/boot/grub2/grubenv"), Has.One.EqualTo("saved_entry=0"));
        });
    }

    // "grubby --add-kernel --copy-default --args" creates such an entry.
    [Test]
    public void an_entry_with_your_own_arguments_is_tried_and_stays_the_default() => OnRhel(fileSystem: "xfs", () =>
    {
        const string Own = $"{Machine}-{New}.0~custom";
        File.AppendAllText("/boot/menu", $"index=3\nkernel=\"/boot/vmlinuz-{New}\"\nid=\"{Own}\"\n");
        File.WriteAllText("/boot/grub2/grubenv", $"saved_entry={Own}\n");

        Assert.That(_loader.TryOnce(New, Old), Is.Null);
        Assert.That(_loader.TryOnce(New, Old), Is.Null, "the worker was killed after the first try");
        Assert.That(File.ReadAllLines("/boot/grub2/grubenv"), Has.One.EqualTo($"next_entry={Own}"));

        Assert.That(_loader.SetDefault(New), Is.Null);
        Assert.That(File.ReadAllLines("/boot/grub2/grubenv"), Has.One.EqualTo($"saved_entry={Own}"));
    });

    [Test]
    public void the_default_cannot_be_changed_if_grub_ignores_the_saved_entry() => OnRhel(fileSystem: "xfs", () =>
    {
        File.WriteAllText("/etc/default/grub", "GRUB_DEFAULT=0\n");
        Assert.That(_loader.TryOnce(New, Old), Does.Contain("GRUB_DEFAULT=saved"));
        Assert.That(_loader.SetDefault(Old), Does.Contain("GRUB_DEFAULT=saved"));
        Assert.That(File.ReadAllText("/boot/grub2/grubenv"), Is.Empty);
    });

    [TestCase("btrfs", "")]
    [TestCase("xfs", "lvm")]
    [TestCase("ext2", "diskfilter mdraid1x")]
    public void nothing_changes_if_grub_cannot_clear_the_entry_for_one_boot(string fileSystem, string layers) =>
        OnRhel(fileSystem, layers: layers, test: () =>
        {
            _loader.SetDefault(New);
            var before = File.ReadAllText("/boot/grub2/grubenv");

            Assert.That(_loader.TryOnce(New, Old), Does.Contain(layers.Length > 0 ? layers : fileSystem));

            Assert.That(File.ReadAllText("/boot/grub2/grubenv"), Is.EqualTo(before));
        });

    [TestCase("/boot/efi/grubenv", true)]
    [TestCase("/run/grubenv", false)]
    public void with_a_bios_grub_cannot_read_a_link_to_another_file_system(string target, bool isRead) =>
        OnRhel(fileSystem: "xfs", () =>
        {
            const string Link = "/boot/grub2/grubenv";
            Run("test ! -e /sys/firmware/efi || mount --no-mtab -t tmpfs none /sys/firmware");
            Run($"mkdir -p /boot/efi && echo saved_entry={Machine}-{Old} >{target} && ln -sf {target} {Link}");
            if (!isRead)
            {
                var remedy = $"rm {Link} && cp {target} {Link}";
                Assert.That(NextKernel(), Does.EndWith(remedy));
                Assert.That(_loader.TryOnce(New, Old), Does.EndWith(remedy));
                Assert.That(_loader.SetDefault(New), Does.EndWith(remedy));
                Run(remedy);
            }

            Assert.That(NextKernel(), Is.EqualTo(Old));
        });

    [Test]
    public void a_kernel_is_incomplete_if_boot_was_full() => OnRhel(fileSystem: "xfs", () =>
    {
        var (initramfs, modules) = ($"/boot/initramfs-{New}.img", $"/lib/modules/{New}");
        Directory.CreateDirectory(modules);
        File.WriteAllText($"{modules}/vmlinuz", "kernel");
        File.WriteAllText($"/boot/vmlinuz-{New}", "kernel");
        Assert.That(_loader.CheckFiles(New), Does.Contain(initramfs));

        File.WriteAllText(initramfs, "");
        Assert.That(_loader.CheckFiles(New), Does.Contain(initramfs));

        File.WriteAllText(initramfs, "initramfs");
        Assert.That(_loader.CheckFiles(New), Is.Null);

        File.WriteAllText($"/boot/vmlinuz-{New}", "ker");
        Assert.That(_loader.CheckFiles(New), Does.Contain($"/boot/vmlinuz-{New}"));
    });

    [Test]
    public void a_kernel_without_an_entry_is_refused() => OnRhel(fileSystem: "xfs", () =>
    {
        Assert.That(_loader.TryOnce("5.14.0-1", Old), Does.Contain("5.14.0-1"));
        Assert.That(_loader.TryOnce(New, "5.14.0-1"), Does.Contain("5.14.0-1"));
        Assert.That(_loader.CheckFiles("5.14.0-1"), Does.Contain("5.14.0-1"));
        Assert.That(_loader.SetDefault("5.14.0-1"), Does.Contain("5.14.0-1"));
    });

    private string? NextKernel()
    {
        _loader.ReadNextKernel().IsKnown(out var release, out var unknown);
        return release ?? unknown;
    }

    private static void Run(string script)
    {
        var answer = Shell.Script(script);
        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
    }

    private static bool Nowhere(string path) => false;

    private static GrubMenu Debian(string setting = "0") => GrubMenu.ParseConfig(
        Golden("debian12.grub.cfg").Replace("${saved_entry}", setting, StringComparison.Ordinal));

    private static string Golden(string file) =>
        File.ReadAllText(Path.Combine(TestContext.CurrentContext.TestDirectory, "Golden", "boot", file));

    // Debian has no package of grubby. These scripts keep GRUB's environment in a plain file.
    internal static void OnRhel(string fileSystem, Action test, string layers = "")
    {
        var menu = Golden("el9.grubby.txt");
        MountNamespace.Run(() =>
        {
            Directory.CreateDirectory("/boot/grub2");
            File.WriteAllText("/boot/grub2/grubenv", "");
            File.WriteAllText("/boot/menu", menu);
            File.WriteAllText("/etc/default/grub", "GRUB_DEFAULT=saved\n");
            Shell.WriteProgram(
                "/usr/sbin/grub2-probe", $"[ $1 = --target=fs ] && echo {fileSystem} || echo '{layers}'");
            Shell.WriteProgram(
                "/usr/sbin/grub2-editenv",
                """
                env=/boot/grub2/grubenv
                [ "$1 $2" = "- list" ] && exec cat $env
                [ "$1 $2" = "- set" ] || exit 1
                shift 2
                for change; do
                    sed -i "/^${change%%=*}=/d" $env
                    echo "$change" >>$env
                done
                """);
            Shell.WriteProgram(
                "/usr/sbin/grubby",
                $$"""
                entry={{Machine}}-
                case $1 in
                --info=ALL) cat /boot/menu ;;
                --default-kernel)
                    saved=$(sed -n "s,^saved_entry=,,p" /boot/grub2/grubenv)
                    case $saved in
                    "" | 0) sed -n 's/^kernel="\(.*\)"$/\1/p' /boot/menu | head -n 1 ;;
                    *) echo "/boot/vmlinuz-${saved#$entry}" ;;
                    esac ;;
                *) exit 1 ;;
                esac
                """);
            test();
        }, "/usr/sbin", "/usr/lib", "/boot", "/etc/default");
    }
}
