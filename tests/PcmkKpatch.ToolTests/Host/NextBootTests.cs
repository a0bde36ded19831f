using PcmkKpatch.ToolTests.Support;
using static PcmkKpatch.ToolTests.Support.RhelBoot;

namespace PcmkKpatch.ToolTests.Host;

/// <summary>What has changed on a RHEL node since its last boot, and what SELinux does.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class NextBootTests
{
    private const string Ours = "scontext=system_u:system_r:unconfined_service_t:s0";
    private const string Denied = "type=AVC msg=audit(1.0:1): avc:  denied  { module_load } for  pid=1";

    // vfat is mounted, and the network card has a driver. No device is attached to the USB ports.
    private const string Modules =
        """
        cd $1
        mkdir -p proc etc/modprobe.d sys/module/e1000/drivers/pci:e1000/0000:00:03.0
        mkdir -p sys/module/uas/drivers/usb:uas/module
        printf '%s Live 0x0\n' 'vfat 1 1 -' 'fat 1 1 vfat,' 'e1000 1 0 -' 'uas 1 0 -' 'usb_storage 1 1 uas,' \
            'sctp 1 4 -' >proc/modules
        echo '/dev/sda1 /boot/efi vfat rw 0 0' >proc/mounts
        echo "$2" >etc/modprobe.d/hardening.conf
        """;

    [TestCase("install vfat /bin/true", true)]
    [TestCase("install fat /bin/false", true)]
    [TestCase("blacklist vfat", true)]
    [TestCase("blacklist e1000", true)]
    [TestCase("install sctp /bin/true", true)]
    [TestCase("blacklist sctp", false)]
    [TestCase("install usb-storage /bin/true", false)]
    [TestCase("install cramfs /bin/true", false)]
    [TestCase("# install vfat /bin/true", false)]
    [TestCase("install vfat /sbin/modprobe --ignore-install vfat", false)]
    public void a_new_rule_must_not_forbid_a_module_that_is_in_use(string rule, bool isRefused)
    {
        using var root = new TempFolder();
        Do(Modules, root.Path, rule);
        var rules = new ModuleRules($"{root.Path}/");

        Assert.That(rules.Check(DateTimeOffset.UtcNow.AddHours(-1)).Any(), Is.EqualTo(isRefused));
        Assert.That(rules.Check(DateTimeOffset.UtcNow.AddHours(1)), Is.Empty, "the last boot has had the rule");
    }

    [TestCase("true", null)]
    [TestCase("grub2-editenv - set 'kernelopts=ro selinux=0 rd.iscsi.password=secret'", "rd.iscsi.password")]
    [TestCase($"sed -i 's/tuned_params=\"/&isolcpus=1/' {Config}", "isolcpus")]
    [TestCase($"sed -i '/^options/i\\\\' {Entries}/{NewEntry}.conf", "selinux")]
    public void the_arguments_are_compared_with_their_variables_filled_in(string change, string? names) => Run(() =>
    {
        Do(change);
        var grub = GrubFiles.Find()!;

        var found = KernelArguments.Check(grub.Menu.FindNext(grub.Variables).Arguments, new([])).SingleOrDefault();

        Assert.That(found?.Reason.Split(": ")[^1], Is.EqualTo(names));
    });

    [TestCase("true", false)]
    [TestCase("grub2-editenv - set grub_users=root", false)]
    [TestCase("echo GRUB2_PASSWORD=hash >/boot/grub2/user.cfg", false)]
    [TestCase("echo GRUB2_PASSWORD=hash >/boot/grub2/user.cfg; grub2-editenv - set grub_users=root", true)]
    public void a_password_of_grub_only_counts_if_the_entry_names_users(string change, bool isAsked) => Run(() =>
    {
        Do(change);
        var grub = GrubFiles.Find()!;
        Assert.That(grub.Menu.CheckQuestions(grub.Menu.FindNext(grub.Variables)).Any(), Is.EqualTo(isAsked));
    });

    [TestCase(1, "disabled", false)]
    [TestCase(1, "enforcing", true)]
    [TestCase(0, "enforcing", true)]
    public void autorelabel_only_counts_with_selinux(int answer, string setting, bool isRelabelled) => Run(() =>
    {
        Shell.WriteProgram("/usr/sbin/selinuxenabled", $"exit {answer}");
        Do($"""
            mount --no-mtab -t tmpfs none /sys/fs
            mkdir -p /sys/fs/selinux /etc/selinux
            echo SELINUX={setting} >/etc/selinux/config
            echo BOOT_IMAGE=old >/run/cmdline
            """);
        Assert.That(ThisHost.MayRelabel(), Is.EqualTo(isRelabelled));
    });

    [TestCase($"{Denied} comm=\"insmod\" {Ours} tclass=system permissive=0", 1)]
    [TestCase($"{Denied} comm=\"insmod\" {Ours} tclass=system permissive=1", 0)]
    [TestCase($"{Denied} comm=\"httpd\" scontext=system_u:system_r:httpd_t:s0 tclass=file permissive=0", 0)]
    [TestCase($"{Denied} name=\"pcmk-kpatch\" scontext=system_u:system_r:init_t:s0 tclass=file permissive=0", 1)]
    [TestCase("type=FANOTIFY msg=audit(1.0:2): resp=2 fan_type=1", 1)]
    [TestCase("type=FANOTIFY msg=audit(1.0:2): resp=1 fan_type=1", 0)]
    public void only_a_denial_that_may_be_ours_counts(string record, int count) =>
        Assert.That(Denials.Count(record, "unconfined_service_t"), Is.EqualTo(count));
}
