using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Host;

/// <summary>A real volume, real mount namespaces, and the real Filesystem agent.</summary>
[Category("Long")]
public sealed class VolumeHoldersTests
{
    private const string Private = "unshare --mount --propagation private";
    private const string Slave = "unshare --mount --propagation slave";
    private const string Id = "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef";

    // As on a node, all mounts are shared.
    private const string Mount =
        """
        set -e
        mount --make-shared /run
        truncate --size 8M /run/image
        mkfs.ext4 -q /run/image
        mkdir '/run/my data' /run/data /run/other
        mount -o loop /run/image /run/data
        mkdir /run/data/folder
        findmnt --noheadings --output SOURCE /run/data
        """;

    private const string Stop =
        """
        export OCF_ROOT=/usr/lib/ocf OCF_RESKEY_device=$1 OCF_RESKEY_directory=/run/data OCF_RESKEY_fstype=ext4
        mkdir /run/resource-agents
        OCF_RESKEY_force_unmount=$2 OCF_RESKEY_CRM_meta_timeout=4000 OCF_RESKEY_fast_stop=no \
            $OCF_ROOT/resource.d/heartbeat/Filesystem stop >/dev/null 2>&1
        """;

    private readonly List<string> _processes = [];
    private string _device = "";

    [TestCase("", "true", false)]
    [TestCase("", "cd /run/data", false)]
    [TestCase("", "mount --bind /run/data/folder /run/other", false)]
    [TestCase(Private, "true", true)]
    [TestCase(Private, "umount /run/data", false)]
    [TestCase(Private, "mount --bind /run/data/folder '/run/my data' && umount /run/data", true)]
    [TestCase(Slave, "true", false)]
    [TestCase(Slave, "cd /run/data", false)]
    [TestCase(Slave, "mount --make-rshared /", false)]
    [TestCase(Slave, "mount --rbind /run /mnt", false)]
    [TestCase(Slave, "mount --bind /run/data /mnt", true)]
    [TestCase(Slave, "mount -t tmpfs tmpfs /run/data/folder", true)]
    [Category("Gate")]
    public void a_volume_counts_as_held_if_it_outlives_the_stop_of_the_agent(string space, string work, bool isHeld) =>
        WithVolume(() =>
        {
            Start(space, work);

            Assert.That(Read(), Has.Count.EqualTo(isHeld ? 1 : 0));
            Assert.That(OutlivesStop("true"), Is.EqualTo(isHeld));
        });

    [Test]
    public void an_unmount_is_passed_on_through_several_namespaces() => WithVolume(() =>
    {
        var outer = Start(Slave, "mount --make-rshared /");
        Start($"nsenter --target {outer} --mount {Slave}", "true");

        Assert.That(Read(), Is.Empty);
        Assert.That(OutlivesStop("true"), Is.False);
    });

    [TestCase("/system.slice/pacemaker.service", null)]
    [TestCase("/system.slice/system-tomcat.slice/tomcat@shop.service", null)]
    [TestCase("/system.slice/backup.service", "systemctl stop backup.service")]
    [TestCase("/user.slice/user-0.slice/session-3.scope", "kill")]
    public void a_namespace_does_not_count_if_the_cluster_ends_it(string group, string? command) => WithVolume(() =>
    {
        PutInGroup(Start(Private, "true"), group);

        var holders = Read(new ManagedItem("shop", ManagedKind.Service, "tomcat"));

        Assert.That(holders.SingleOrDefault()?.Command, command is null ? Is.Null : Does.StartWith(command));
    });

    [TestCase("podman", $"/machine.slice/libpod-{Id}.scope/container", "web-bundle-podman-0", false)]
    [TestCase("podman", $"/machine.slice/libpod-{Id}.scope/container", "backup", true)]
    [TestCase("docker", $"/system.slice/docker-{Id}.scope", "/web-bundle-podman-0", false)]
    [TestCase("docker", $"/docker/{Id}", "/backup", true)]
    public void only_a_container_of_the_cluster_may_hold_it(string tool, string group, string name, bool isHeld) =>
        WithVolume(() =>
        {
            Shell.WriteProgram($"/usr/sbin/{tool}", $"echo {name}");
            PutInGroup(Start(Private, "true"), group);

            var holders = Read(new ManagedItem("web", ManagedKind.Container, "web-bundle-podman-0"));

            Assert.That(holders.SingleOrDefault()?.Command, Is.EqualTo(isHeld ? $"{tool} stop {Id[..12]}" : null));
        });

    [Test]
    public void an_open_file_counts_if_the_agent_may_not_kill([Values] bool mayKill) => WithVolume(() =>
    {
        PutInGroup(Start("", "exec 3>/run/data/file"), "/system.slice/backup.service");

        var holders = mayKill ? Read() : Read(new ManagedItem("data", ManagedKind.PointWithoutKill, "/run/data"));

        Assert.That(holders, Has.Count.EqualTo(mayKill ? 0 : 1));
        Assert.That(OutlivesStop(mayKill ? "safe" : "false"), Is.EqualTo(!mayKill));
    });

    [Test]
    public void a_process_that_has_opened_the_device_holds_it() => WithVolume(() =>
    {
        PutInGroup(Start("", $"exec 3<{_device}"), "/system.slice/backup.service");

        Assert.That(Read().Single().Who, Is.EqualTo("backup.service"));
    });

    // Like tgtd, whose LUN is a resource.
    [Test]
    public void a_volume_of_the_group_may_be_open_if_a_resource_frees_it([Values] bool isFreed) => WithVolume(() =>
    {
        Run("mount --bind /dev /mnt; mount -t tmpfs none /dev; cp -a /mnt/null /dev; mkdir /dev/vg; : >/dev/vg/lun");
        PutInGroup(Start("", "exec 3</dev/vg/lun"), "/system.slice/tgtd.service");

        var holders = Read(
            new("group", ManagedKind.VolumeGroup, "vg"),
            new("lun", ManagedKind.UsedDevice, isFreed ? "/dev/vg/lun" : "/dev/vg/other"));

        Assert.That(holders, Has.Count.EqualTo(isFreed ? 0 : 1));
    });

    [Test]
    public void a_mounted_image_on_the_volume_holds_it() => WithVolume(() =>
    {
        Run("cd /run/data && truncate --size 2M image && mkfs.ext2 -q image && mount -o loop image /run/other");

        Assert.That(Read().Single().Command, Is.EqualTo("umount /run/other"));
        Assert.That(OutlivesStop("true"), Is.True);
    });

    private static IReadOnlyList<VolumeHolder> Read(params ManagedItem[] more) =>
        new VolumeHolders([new("data", ManagedKind.MountPoint, "/run/data/"), .. more], host: "thread-self").Read();

    // The kernel has this folder as long as the file system is mounted anywhere.
    private bool OutlivesStop(string forceUnmount)
    {
        Shell.Script(Stop, _device, forceUnmount);
        return Directory.Exists($"/sys/fs/ext4/{Path.GetFileName(_device)}");
    }

    private string Start(string space, string work)
    {
        const string Script =
            """
            rm -f /tmp/ready.$$; mkfifo /tmp/ready.$$
            $1 sh -c "$2; echo \$? >/tmp/ready.$$; exec sleep 120" >/dev/null 2>&1 &
            echo $!; read -r code </tmp/ready.$$; rm /tmp/ready.$$; exit $code
            """;
        _processes.Add(Run(Script, space, work));
        return _processes[^1];
    }

    // The test must not change the control groups of this machine.
    private static void PutInGroup(string process, string group) =>
        Run("echo \"0::$2\" >/run/group && mount --bind /run/group /proc/$1/cgroup", process, group);

    private void WithVolume(Action test) => MountNamespace.Run(() =>
    {
        _processes.Clear();
        _device = Run(Mount);
        try
        {
            test();
        }
        finally
        {
            Shell.Script("for id; do grep -qs '^sleep$' /proc/$id/comm && kill $id; done", [.. _processes]);
        }
    }, "/usr/sbin");

    private static string Run(string script, params string[] arguments)
    {
        var answer = Shell.Script(script, arguments);
        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
        return answer.Output.Trim();
    }
}
