namespace PcmkKpatch.ToolTests.Livepatch;

/// <summary>GRUB's menu. The folder Golden/boot has what update-grub wrote in a machine of the kernel lab.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class GrubMenuTests
{
    internal const string DebianOld = "6.1.0-50-amd64";
    internal const string DebianNew = "6.12.117+deb13-amd64";
    private const string Disk = "a4b7905f-e03d-499c-a499-ce2895257e4d";
    private const string Submenu = $"gnulinux-advanced-{Disk}>gnulinux-";

    internal static string DebianConfig => File.ReadAllText(
        Path.Combine(TestContext.CurrentContext.TestDirectory, "Golden", "boot", "debian12.grub.cfg"));

    /// <summary>Without variables, and without other files.</summary>
    internal static GrubMenu Parse(string config) =>
        new GrubScript(new Dictionary<string, string>(), _ => null, () => []).Parse(config);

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
        Assert.That(Debian().InitramfsOf(DebianOld, Nowhere).Single(), Is.EqualTo($"/boot/initrd.img-{DebianOld}"));
        var without = Parse($"menuentry 'Linux' {{\n linux /vmlinuz-{DebianOld}\n}}");
        Assert.That(() => without.InitramfsOf(DebianOld, Nowhere), Throws.TypeOf<FormatException>());
    }

    [Test]
    public void quotes_in_a_title_do_not_hide_the_entries_after_it()
    {
        var menu = Parse(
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

    private static bool Nowhere(string path) => false;

    private static GrubMenu Debian(string setting = "0") =>
        Parse(DebianConfig.Replace("${saved_entry}", setting, StringComparison.Ordinal));
}
