using System.Net.Sockets;
using PcmkKpatch.ToolTests.Livepatch;

namespace PcmkKpatch.ToolTests.Host;

/// <summary>
/// Distributed locks, read from copies of the kernel's files. They have the format of Linux 6.1 with GFS2. The kernel
/// lab has a real kernel.
/// </summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class LockspacesTests : IDisposable
{
    private const int Backlog = 5;
    private const string MountInfo = "proc/self/mountinfo";

    private const string Usual =
        """
        22 27 0:20 / /sys rw,nosuid,nodev,noexec,relatime shared:7 - sysfs sysfs rw
        27 1 254:1 / / rw,relatime shared:1 - ext4 /dev/vda1 rw,errors=remount-ro
        35 22 0:7 / /sys/kernel/debug rw,nosuid shared:13 - debugfs debugfs rw
        41 27 0:37 / /proc/fs/nfsd rw - nfsd nfsd rw

        """;

    private readonly FakeKernel _files = new();

    private LockspaceView Seen => new Lockspaces(_files.Root).Read();

    public void Dispose() => _files.Dispose();

    [Test]
    public void a_machine_without_DLM_has_no_lockspaces_and_nothing_else_is_read()
    {
        Assert.That(Seen, Is.SameAs(LockspaceView.None));
        Directory.CreateDirectory(_files.At("sys/kernel/dlm"));
        Assert.That(Seen, Is.SameAs(LockspaceView.None), "the modules stay loaded when the last lockspace is gone");
    }

    [Test]
    public async Task waking_the_daemon_connects_to_it_and_sends_nothing()
    {
        var name = Guid.NewGuid().ToString();
        using var daemon = Listen(name);

        new Lockspaces(_files.Root, name).WakeDaemon();

        using var connection = daemon.Accept();
        // If another test starts a process meanwhile, that has a copy of the socket until its exec.
        var received = await connection.ReceiveAsync(new byte[1]).WaitAsync(TimeSpan.FromMinutes(2));
        Assert.That(received, Is.Zero);
    }

    [Test]
    public async Task waking_does_not_wait_for_a_daemon_that_is_gone_or_accepts_nothing()
    {
        var name = Guid.NewGuid().ToString();
        var lockspaces = new Lockspaces(_files.Root, name);
        lockspaces.WakeDaemon();
        using var daemon = Listen(name);

        var waking = Task.Run(() =>
        {
            for (var i = 0; i < 10 * Backlog; i++)
                lockspaces.WakeDaemon();
        });

        await waking.WaitAsync(TimeSpan.FromMinutes(2));
    }

    // Like setup_listener() in dlm_controld/main.c.
    private static Socket Listen(string name)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified) { Blocking = false };
        socket.Bind(new UnixDomainSocketEndPoint($"\0{name}"));
        socket.Listen(Backlog);
        return socket;
    }

    [Test]
    public void every_lockspace_and_every_mount_that_uses_one_is_found()
    {
        Lockspace("fs", "shared data", "lvm_global");
        Gfs2("hacluster:fs", "254:16");
        Gfs2("hacluster:shared data", "253:4");
        Gfs2("alone", "7:0");
        _files.Lay(
            MountInfo,
            Usual
                + "50 27 254:16 / /mnt rw,noatime shared:30 - gfs2 /dev/vdb rw\n51 27 254:16 /web "
                + "/srv/web\\040pages rw - gfs2 /dev/vdb rw\n"
                + "52 27 253:4 / /data rw master:3 propagate_from:2 - gfs2 /dev/mapper/vg\\134data rw\n53 27 7:0 / "
                + "/alone rw - gfs2 /dev/loop0 rw,lockproto=lock_nolock\n");
        var seen = Seen;
        Assert.That(seen.Lockspaces, Is.EqualTo((string[])["fs", "lvm_global", "shared data"]));
        Assert.That(
            seen.Mounts,
            Is.EqualTo(
                (SharedMount[])
                    [
                        new("gfs2", "/dev/vdb", "254:16", "/mnt", "fs"),
                        new("gfs2", "/dev/vdb", "254:16", "/srv/web pages", "fs"),
                        new("gfs2", "/dev/mapper/vg\\data", "253:4", "/data", "shared data"),
                    ]));
        Assert.That(
            seen.Uses().Select(use => use.Key),
            Is.EqualTo((string[])["fs /mnt", "fs /srv/web pages", "shared data /data", "lvm_global"]));
    }

    [Test]
    public void an_ocfs2_file_system_is_found_with_its_lockspace()
    {
        Lockspace("0123456789ABCDEF0123456789ABCDEF");
        _files.Lay(
            MountInfo,
            Usual + "50 27 254:16 / /mnt rw - ocfs2 /dev/vdb rw,_netdev,heartbeat=none,cluster_stack=pcmk\n");
        Assert.That(
            Seen.Uses().Select(use => use.ToString()), Is.EqualTo((string[])["ocfs2 (ocfs2 of /dev/vdb on /mnt)"]));
    }

    [Test]
    public void active_volumes_are_read_if_LVM_has_a_lockspace()
    {
        Device("dm-0", "vg--one-data", "LVM-Zq3WlV");
        Device("dm-1", "vg--one-data1", "part1-LVM-Zq3WlV");
        Device("dm-2", "vg--one-crypt", "CRYPT-LUKS2-0f7c-vg--one-crypt");
        Device("dm-3", "vg--one-lun1", "mpath-36001405");
        Directory.CreateDirectory(_files.At("sys/block/vda"));
        Directory.CreateDirectory(_files.At("sys/block/dm-4"));
        _files.Lay(MountInfo, Usual);
        Lockspace("mine");
        Assert.That(Seen.Volumes, Is.Empty);
        Lockspace("lvm_vg-one");
        Assert.That(Seen.Volumes, Is.EqualTo((string[])["vg--one-data"]));
    }

    [Test]
    public void a_mount_with_an_unknown_lockspace_is_a_failure()
    {
        Lockspace("fs");
        _files.Lay(MountInfo, Usual + "50 27 254:16 / /mnt rw - gfs2 /dev/vdb rw\n");
        Assert.That(Failure(), Does.Contain("the file system /dev/vdb on /mnt is missing"));
        Gfs2("hacluster:fs", "254:32");
        Assert.That(Failure(), Does.Contain("the file system /dev/vdb on /mnt is missing"));
    }

    [TestCase("50 27 254:16 / /mnt rw gfs2 /dev/vdb rw\n")]
    [TestCase("50 27 254:16 / /mnt rw -\n")]
    [TestCase("50 27 254:16 / /mnt rw - gfs2 /dev/vdb\n")]
    [TestCase("- - - - -\n")]
    [TestCase("50\n")]
    [TestCase("nothing\0")]
    public void unexpected_mount_lines_are_a_failure(string line)
    {
        Lockspace("fs");
        _files.Lay(MountInfo, Usual + line);
        Assert.That(Failure(), Does.Contain("has an unexpected line"));
    }

    [Test]
    public void unreadable_mounts_are_a_failure()
    {
        Lockspace("fs");
        Assert.That(Failure(), Does.Contain("mountinfo"), "the file is not there");
        Directory.CreateDirectory(_files.At(MountInfo));
        Assert.That(Failure(), Does.Contain("mountinfo"), "it is no file");
    }

    [Test]
    public void a_file_in_place_of_the_lockspace_folder_is_a_failure()
    {
        _files.Lay("sys/kernel/dlm", "");
        Assert.That(Failure(), Does.Contain("sys/kernel/dlm"));
    }

    private string Failure() => Assert.Throws<ToolFailedException>(() => Console.WriteLine(Seen))!.Message;

    private void Lockspace(params string[] names)
    {
        foreach (var name in names)
            _files.Lay($"sys/kernel/dlm/{name}/control", "");
    }

    private void Gfs2(string table, string device) => _files.Lay($"sys/fs/gfs2/{table}/id", device + "\n");

    private void Device(string block, string name, string uuid)
    {
        _files.Lay($"sys/block/{block}/dm/name", name + "\n");
        _files.Lay($"sys/block/{block}/dm/uuid", uuid + "\n");
    }
}
