using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Host;

/// <summary>Each step from the boot loader to Pacemaker. test_boot.py asks a real systemd.</summary>
[Category("Long")]
public sealed class BootPathTests
{
    private const string Config = "/boot/grub/grub.cfg";
    private const string Initramfs = $"/boot/initrd.img-{BootNode.Kernel}";
    private const string Gone = "UUID=00000000-1111-2222-3333-444444444444";
    private const string Timer = "TimersMonotonic={ OnBootUSec=3min 6s ; next_elapse=3min 6s }";

    [TestCase("true", "")]
    [TestCase($": >{Config}", "reboot.loader")]
    [TestCase($"rm {Config}", "reboot.loader")]
    [TestCase($"sed -i '$d' {Config}", "reboot.loader")]
    [TestCase($"sed -i '/menuentry/,$d' {Config}", "reboot.loader")]
    [TestCase($"sed -i s/timeout=5/timeout=-1/ {Config}", "reboot.loader")]
    [TestCase($"sed -i 's/quiet/single/' {Config}", "reboot.changed")]
    [TestCase($"sed -i 's/quiet/rd.break=mount/' {Config}", "reboot.changed")]
    [TestCase($"sed -i 's/quiet/fips=1/' {Config}", "reboot.changed")]
    [TestCase($"sed -i 's/quiet/nocluster/' {Config}", "reboot.changed")]
    [TestCase("echo BOOT_IMAGE=old net.ifnames=0 >/run/cmdline", "reboot.changed")]
    [TestCase("echo BOOT_IMAGE=old rd.break rd.lvm.lv=rhel/gone >/run/cmdline", "")]
    [TestCase($"sed -i 's/quiet/fips=1/' {Config}; echo BOOT_IMAGE=old fips=1 >/run/cmdline", "")]
    [TestCase($"sed -i 's/quiet/audit=1 transparent_hugepage=never/' {Config}", "")]
    [TestCase($"sed -i 's/quiet/rd.shell=0 rd.emergency=reboot/' {Config}", "")]
    [TestCase($"sed -i 's/quiet/systemd.unit=rescue.target/' {Config}", "reboot.changed reboot.cluster-blocked")]
    [TestCase($"sed -i 's/quiet/root={Gone}/' {Config}", "reboot.changed reboot.mount")]
    [TestCase($"sed -i 's,quiet,rd.lvm.lv=rhel/swap,' {Config}", "reboot.mount")]
    [TestCase($"sed -i '1i set superusers=root' {Config}", "reboot.passphrase")]
    [TestCase($"sed -i -e '1i set superusers=root' -e 's/--id/--unrestricted --id/' {Config}", "")]
    [TestCase($"sed -i '1i cryptomount -u 12ab' {Config}", "reboot.passphrase")]
    [TestCase($"sed -i -e '/menuentry/d' -e 's/^}}/boot/' {Config}", "")]
    [TestCase("grub-editenv - set next_entry=other", "reboot.unknown")]
    [TestCase($"rm /boot/vmlinuz-{BootNode.Kernel}", "reboot.kernel-incomplete")]
    [TestCase($"rm {Initramfs}", "reboot.kernel-incomplete")]
    [TestCase($"truncate --size 100K {Initramfs}", "reboot.kernel-incomplete")]
    [Category("Gate")]
    public void the_loader_must_start_a_kernel_without_a_question(string change, string ids) => BootNode.Run(node =>
    {
        node.Do(change);
        node.Expect(ids);
    });

    [TestCase("UUID=$uuid /new/folder ext4 defaults 0 2", "")]
    [TestCase("$disk /srv/my\\134040data auto", "")]
    [TestCase("tmpfs /tmp tmpfs defaults\\nserver:/home /home nfs defaults\\n/none /mnt none bind", "")]
    [TestCase($"{Gone} /data ext4 nofail 0 2\\n/dev/sdz1 /mnt ext4 noauto 0 2", "")]
    [TestCase($"{Gone} /data ext4 defaults 0 2", "reboot.mount")]
    [TestCase("/dev/sdz1 /data ext4 defaults 0 2", "reboot.mount")]
    [TestCase("/swapfile none swap sw 0 0", "reboot.mount")]
    [TestCase("UUID=$uuid /data xfs defaults 0 2", "reboot.mount")]
    [TestCase("UUID=$uuid /data ext4 defaults # the data", "")]
    [TestCase($"{Gone} /data ext4 defaults 0 # the data", "reboot.mount")]
    [TestCase("UUID=$uuid /data ext4 defaults, nofail 0 2", "reboot.unknown")]
    public void each_disk_that_fstab_needs_must_be_there(string lines, string ids) => BootNode.Run(node =>
    {
        node.AddDisk();
        node.Do($"mkfs.ext4 -q -U $uuid $disk; printf \"{lines}\\n\" >/etc/fstab");
        node.Expect(ids);
    });

    [TestCase("server:/db /srv/db/ nfs nofail", "reboot.managed")]
    [TestCase("server:/db /srv/db nfs noauto,x-systemd.automount", "reboot.managed")]
    [TestCase("server:/db /srv/db nfs noauto", "")]
    [TestCase("/srv/db/logs /var/log/db none bind", "reboot.managed")]
    [TestCase("UUID=$uuid /mnt ext4 nofail", "reboot.managed")]
    [TestCase("/dev/mapper/my--vg-logs /mnt xfs nofail", "reboot.managed")]
    [TestCase("/dev/mapper/my--vg--2-logs /mnt xfs nofail", "")]
    public void fstab_must_not_mount_what_the_cluster_mounts(string line, string ids) => BootNode.Run(node =>
    {
        node.Managed.Add(new("db", ManagedKind.MountPoint, "/srv/db"));
        node.Managed.Add(new("db", ManagedKind.Device, node.AddDisk()));
        node.Managed.Add(new("group", ManagedKind.VolumeGroup, "my-vg"));
        node.Do($"mkfs.ext4 -q -U $uuid $disk; echo \"{line}\" >/etc/fstab");
        node.Expect(ids);
    });

    [TestCase("none luks", "true", "reboot.passphrase")]
    [TestCase("", "true", "reboot.passphrase")]
    [TestCase("none noauto", "true", "")]
    [TestCase("none nofail", "true", "")]
    [TestCase("/etc/key", "true", "")]
    [TestCase("/etc/key", "rm /etc/key", "reboot.passphrase")]
    [TestCase("/etc/key", "echo other >/etc/key", "reboot.passphrase")]
    [TestCase("/dev/urandom swap", "true", "")]
    [TestCase("-", "install -D /etc/key /etc/cryptsetup-keys.d/data.key", "")]
    [TestCase("- tpm2-device=auto", "true", "reboot.passphrase")]
    [TestCase("- tpm2-device=auto", "token systemd-tpm2", "")]
    [TestCase("- tpm2-device=auto", "token systemd-tpm2 true", "reboot.passphrase")]
    [TestCase("none _netdev", "token clevis; touch /usr/sbin/clevis", "")]
    [TestCase("none _netdev", "token clevis", "reboot.passphrase")]
    public void an_encrypted_disk_must_be_unlocked_without_you(string rest, string change, string ids) =>
        BootNode.Run(node =>
        {
            node.AddDisk();
            node.Do($$"""
                token() {
                    tpm='"tpm2-pcrs":[7],"tpm2-blob":"AAAA","tpm2-policy-hash":"00"'
                    printf '{"type":"%s","keyslots":["0"],%s,"tpm2-pin":%s}' $1 $tpm ${2:-false} |
                        cryptsetup token import $disk
                }
                echo key >/etc/key
                cryptsetup luksFormat -q --pbkdf pbkdf2 --pbkdf-force-iterations 1000 --uuid $uuid $disk /etc/key
                echo "data UUID=$uuid {{rest}}" >/etc/crypttab
                {{change}}
                """);
            node.Expect(ids);
        });

    [TestCase("", "", "reboot.managed")]
    [TestCase("--setautoactivation n", "", "")]
    [TestCase("--systemid n2", "", "")]
    [TestCase("", "auto_activation_volume_list = [ \"rhel\" ]", "")]
    [TestCase("", "volume_list = [ \"rhel\", \"shared/db\" ]", "reboot.managed")]
    public void lvm_must_not_activate_a_group_of_the_cluster(string options, string setting, string ids) =>
        BootNode.Run(node =>
        {
            node.AddDisk();
            node.Managed.Add(new("group", ManagedKind.VolumeGroup, "shared"));
            node.Do(
                $$"""
                echo "devices { filter = [ \"a|^$disk$|\", \"r|.*|\" ] }" >>/etc/lvm/lvm.conf
                echo "activation { $1 }" >>/etc/lvm/lvm.conf
                lvm vgcreate {{options}} shared $disk
                """,
                setting);
            node.Expect(ids);
        });

    [TestCase("httpd.service", "/usr/sbin/httpd", "httpd", "reboot.managed")]
    [TestCase("shop.service", "/usr/sbin/httpd", "httpd", "reboot.managed")]
    [TestCase("postgresql-16.service", "/usr/pgsql-16/bin/start", "postgresql", "reboot.managed")]
    [TestCase("postgresql@15-main.service", "/usr/bin/pg_ctlcluster", "postgresql", "reboot.managed")]
    [TestCase("postgresql.service", "/bin/true", "postgresql", "")]
    [TestCase("httpd-exporter.service", "/usr/bin/exporter", "httpd", "")]
    public void systemd_must_not_start_the_service_of_an_agent(string unit, string program, string name, string ids) =>
        BootNode.Run(node =>
        {
            node.Managed.Add(new("web", ManagedKind.Service, name));
            node.Unit("multi-user.target", $"Wants=pacemaker.service {unit}");
            node.Unit(unit, "UnitFileState=enabled", $"ExecStart={{ path={program} ; argv[]={program} }}");
            node.Expect(ids);
        });

    [TestCase(Timer, "")]
    [TestCase("TimersCalendar={ OnCalendar=*-*-01 00:00:00 ; next_elapse=n/a }", "reboot.cluster-disabled")]
    public void a_timer_that_counts_from_the_boot_starts_the_cluster(string timer, string ids) => BootNode.Run(node =>
    {
        WithTimer(node, timer);
        node.Expect(ids);
    });

    [TestCase("Wants=corosync-qdevice.service", "")]
    [TestCase("Wants=", "reboot.qdevice-disabled")]
    public void pacemaker_may_pull_in_the_quorum_device(string wants, string ids) => BootNode.Run(node =>
    {
        WithTimer(node, Timer);
        node.Unit("pacemaker.service", "UnitFileState=disabled", wants);
        node.Unit("corosync-qdevice.service", "UnitFileState=disabled");
        node.Do("echo active >/run/units/corosync-qdevice.service.active");

        node.Expect(ids);
        Assert.That(BootPath.Read([]).Delay, Is.EqualTo(TimeSpan.FromSeconds(186 + 60)));
    });

    [Test]
    public void libvirt_must_not_start_a_machine_of_the_cluster() => BootNode.Run(node =>
    {
        node.Managed.Add(new("guest", ManagedKind.Machine, "/srv/my guest.xml"));
        node.Expect("");
        node.Do("install -D /dev/null '/etc/libvirt/qemu/autostart/my guest.xml'");
        node.Expect("reboot.managed");
        Assert.That(node.Check()[0].Remedy, Does.EndWith("virsh autostart --disable 'my guest'"));
    });

    [TestCase("/dev/null", "")]
    [TestCase("/dev/null;/dev/zero;/dev/gone", "")]
    [TestCase("/dev/gone", "reboot.cluster-blocked")]
    [TestCase("/dev/null;/dev/gone;/dev/lost", "reboot.cluster-blocked")]
    public void sbd_must_find_enough_of_its_disks(string disks, string ids) => BootNode.Run(node =>
    {
        node.Unit("sbd.service", "UnitFileState=enabled");
        node.Do($"echo 'SBD_DEVICE=\"{disks}\"' >/etc/default/sbd");
        node.Expect(ids);
    });

    [Test]
    public void fstab_must_not_mount_a_device_that_any_agent_names() => BootNode.Run(node =>
    {
        node.Managed.Add(new("target", ManagedKind.UsedDevice, node.AddDisk()));
        node.Expect("");
        node.Do("mkfs.ext4 -q -U $uuid $disk; echo UUID=$uuid /mnt ext4 nofail >/etc/fstab");
        node.Expect("reboot.managed");
    });

    // As in Azure's guide.
    private static void WithTimer(BootNode node, string timer)
    {
        node.Unit("multi-user.target", "Wants=pacemaker.timer");
        node.Unit("pacemaker.timer", "UnitFileState=enabled", "Triggers=pacemaker.service", "AccuracyUSec=1min", timer);
        node.Unit("pacemaker.service", "UnitFileState=disabled", "Requires=corosync.service");
    }
}
