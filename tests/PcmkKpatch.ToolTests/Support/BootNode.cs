namespace PcmkKpatch.ToolTests.Support;

/// <summary>
/// A healthy Debian node in a mount namespace, with the real tools of GRUB, cryptsetup, LVM and util-linux. Its disks
/// are loop devices. systemd does not run here, so the files in /run/units are its answers.
/// </summary>
internal sealed class BootNode
{
    public const string Kernel = "6.1.0-50-amd64";

    private const string Install =
        """
        set -e
        tools=$PCMK_KPATCH_BOOT_TOOLS
        for name in grub-editenv grub-script-check cryptsetup lvm lsinitramfs unmkinitramfs; do
            printf '#!/bin/sh\nLD_LIBRARY_PATH=%s exec %s "$@"\n' "$tools/usr/lib/x86_64-linux-gnu" \
                "$(ls $tools/usr/*bin/$name)" >/usr/sbin/$name
        done
        printf '#!/bin/sh\nexec lvm vgs "$@"\n' >/usr/sbin/vgs
        printf '#!/bin/sh\nexec lvm lvmconfig "$@"\n' >/usr/sbin/lvmconfig
        cd /usr/sbin
        chmod +x grub-* cryptsetup lvm vgs lvmconfig lsinitramfs unmkinitramfs
        mkdir -p /boot/grub /run/units /run/systemd/system /etc/lvm
        echo 'global { activation = 0 }' >/etc/lvm/lvm.conf
        grub-editenv - create
        echo kernel >/boot/vmlinuz-$1
        echo /usr/bin/bash | cpio --create --format=newc --quiet | gzip -1 >/boot/initrd.img-$1
        cat >/boot/grub/grub.cfg <<end
        load_env
        if [ "\${next_entry}" ] ; then
          set default="\${next_entry}"
        else
          set default="0"
        fi
        if [ "\${recordfail}" = 1 ] ; then
          set timeout=-1
        else
          set timeout=5
        fi
        menuentry 'Debian' --id debian {
          linux /boot/vmlinuz-$1 ro quiet
          initrd /boot/initrd.img-$1
        }
        end
        echo "BOOT_IMAGE=/boot/vmlinuz-$1 ro quiet" >/run/cmdline
        mount --no-mtab --bind /run/cmdline /proc/cmdline
        """;

    private const string Systemctl =
        """
        case $1 in
        get-default) exec cat /run/units/default ;;
        is-active) exec cat /run/units/$2.active 2>/dev/null ;;
        esac
        shift
        for unit; do
            case $unit in --*) continue ;; *.*) ;; *) unit=$unit.service ;; esac
            printf "$gap"; gap='\n'
            printf 'Id=%s\nNames=%s\n' "$unit" "$unit"
            cat "/run/units/$unit" 2>/dev/null || echo LoadState=not-found
        done
        """;

    private readonly List<string> _disks = [];

    // Each namespace sees all loop devices, so findfs would also find the disk of another test run by its UUID.
    private readonly Guid _uuid = Guid.NewGuid();

    /// <summary>What the cluster manages.</summary>
    public List<ManagedItem> Managed { get; } = [];

    public static void Run(Action<BootNode> test) => MountNamespace.Run(() =>
    {
        var node = new BootNode();
        node.Do(Install, Kernel);
        Shell.WriteProgram("/usr/sbin/systemctl", Systemctl);
        node.Do("cd /run/units; echo inactive | tee sbd.service.active >corosync-qdevice.service.active");
        File.WriteAllText("/run/units/default", "multi-user.target\n");
        node.Unit("multi-user.target", "Wants=pacemaker.service");
        node.Unit("pacemaker.service", "UnitFileState=enabled", "Requires=corosync.service");
        node.Unit("corosync.service", "UnitFileState=disabled");
        try
        {
            test(node);
        }
        finally
        {
            node._disks.ForEach(disk => Shell.Run("losetup", ["--detach", disk]));
        }
    }, "/usr/sbin", "/etc", "/boot");

    /// <summary>The issues that a reboot would have.</summary>
    public List<Issue> Check() =>
        [.. RebootSafety.CheckClusterStart(BootPath.Read(Managed), "n1").DistinctBy(issue => issue.Why)];

    /// <summary>Requires exactly these ids, separated by spaces.</summary>
    public void Expect(string ids)
    {
        var issues = Check();
        Assert.That(string.Join(' ', issues.Select(issue => issue.Id)), Is.EqualTo(ids), string.Join('\n', issues));
    }

    /// <summary>Sets what systemd says about a unit.</summary>
    public void Unit(string name, params string[] properties) => File.WriteAllLines(
        $"/run/units/{name}",
        properties.Any(one => one.StartsWith("LoadState", StringComparison.Ordinal))
            ? properties
            : ["LoadState=loaded", .. properties]);

    /// <summary>Attaches an empty disk, and returns its path. In scripts, the last one is $disk.</summary>
    public string AddDisk()
    {
        _disks.Add(Do("file=$(mktemp -p /run) && truncate --size 20M $file && losetup --find --show $file"));
        return _disks[^1];
    }

    /// <summary>Runs a script that must succeed. $uuid is a UUID for the disk.</summary>
    public string Do(string script, params string[] arguments)
    {
        var answer = Shell.Script($"set -e; disk={_disks.LastOrDefault()} uuid={_uuid}\n{script}", arguments);
        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
        return answer.Output.Trim();
    }
}
