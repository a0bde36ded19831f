using PcmkKpatch.ToolTests.Livepatch;
using PcmkKpatch.ToolTests.Support;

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
        var menu = GrubMenuTests.Parse($"menuentry a --id=b {{ # mine\nlinux {kernel}\ninitrd {initramfs}\n}}");

        Assert.That(menu.EntryFor("1"), Is.EqualTo("b"));
        Assert.That(menu.InitramfsOf("1", path => path == onDisk).Single(), Is.EqualTo("/boot/mine/initrd"));
    }

    [Test]
    public void a_large_patch_is_copied_and_compared_without_being_read_whole()
    {
        using var folder = new TempFolder();
        var (patch, copy) = (folder.At("patch"), folder.At("copy"));
        using (var file = File.Create(patch))
            file.SetLength(20 << 20);
        var before = GC.GetAllocatedBytesForCurrentThread();

        Files.Copy(patch, copy, Files.ForRoot);

        Assert.That(Files.AreEqual(patch, copy));
        Assert.That(GC.GetAllocatedBytesForCurrentThread() - before, Is.LessThan(1 << 20));
        Shell.Script("printf x | dd of=$1 bs=1 seek=20000000 conv=notrunc", copy);
        Assert.That(Files.AreEqual(patch, copy), Is.False);
    }

    [TestCase("[commands]\napply_updates = Yes\n", true)]
    [TestCase("[commands]\napply_updates = \"true\"\n", true)]
    [TestCase("[commands]\napply_updates = yes\napply_updates = no\n", false)]
    [TestCase("[commands]\nupgrade_type = security\n[email]\napply_updates = yes\n", false)]
    public void dnf_says_whether_its_timer_installs_updates(string settings, bool installs) => MountNamespace.Run(
        () =>
        {
            File.WriteAllText("/etc/dnf/automatic.conf", settings);
            const string Show = "echo LoadState=loaded; [ $2 != dnf-automatic.timer ] || echo UnitFileState=enabled";
            Shell.WriteProgram("/usr/sbin/systemctl", $"[ $1 = show ] || exec echo inactive; {Show}");

            Assert.That(HostReader.Read().Updaters.OrNull(), Has.Count.EqualTo(installs ? 1 : 0));
        },
        "/etc/dnf", "/usr/sbin");

    [TestCase("db 3")]
    [TestCase("it's (a. very) long name, with $HOME; and `id` in it")]
    public void a_suggested_command_keeps_a_name_whole_when_you_paste_it(string name)
    {
        var text = new StringWriter();
        var issue = new IssueKind("a.b", "why", "to end it, run: pcmk-kpatch hold --clear {node}. Then wait");
        TerminalText.WriteWrapped(text, "To do", issue.With(name).Remedy, indent: 9);
        var pasted = string.Join('\n', text.ToString().Split('\n')[1..^2]);

        var answer = Shell.Run("bash", ["-c", $"pcmk-kpatch() {{ printf '%s|' \"$@\"; }}\n{pasted}"]);

        Assert.That(answer.Output, Is.EqualTo($"hold|--clear|{name}|"), text.ToString());
    }
}
