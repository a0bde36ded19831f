using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;
using PcmkKpatch.Tests.Suites;

namespace PcmkKpatch.Tests.Checks;

public sealed class ManagedItemsTests
{
    private const string FileSystem = "ocf:heartbeat:Filesystem";

    private static readonly ClusterStart s_start = new(
        Fact.Known(true), Fact.Known("default"), Fact.Known(false), Fact.Known<IReadOnlyList<string>>([]));

    [TestCase("systemd:httpd", "", "Unit httpd")]
    [TestCase("lsb:legacy", "", "Unit legacy")]
    [TestCase("stonith:fence_sbd", "", "")]
    [TestCase("", "", "")]
    [TestCase("ocf:heartbeat:nfsserver", "", "Service nfs-server")]
    [TestCase("ocf::heartbeat:nginx", "", "Service nginx")]
    [TestCase("ocf:heartbeat:nfsserver", "nfs_shared_infodir=/a", "Service nfs-server, BindPoint /var/lib/nfs")]
    [TestCase("ocf:linbit:drbd", "", "Service drbd")]
    [TestCase("ocf:pcmk:kpatch", "", "")]
    [TestCase("ocf:heartbeat:rsyslog", "", "")]
    [TestCase("ocf:heartbeat:postfix", "config_dir=/etc/postfix/", "Service postfix")]
    [TestCase("ocf:heartbeat:postfix", "config_dir=/srv/postfix", "")]
    [TestCase(FileSystem, "directory=/srv;device=/dev/sdb", "MountPoint /srv, Device /dev/sdb")]
    [TestCase(FileSystem, "device=-U 12ab;device=--label=data;directory=", "Device UUID=12ab, Device LABEL=data")]
    [TestCase(FileSystem, "directory=/srv;device=/data;options=ro,bind", "BindPoint /srv")]
    [TestCase(FileSystem, "directory=/srv;force_unmount=safe", "MountPoint /srv")]
    [TestCase(FileSystem, "directory=/srv;force_unmount=safe,xargs", "MountPoint /srv")]
    [TestCase("ocf:lustre:Lustre", "target=/dev/sdb;mount=/o", "Service Lustre, UsedDevice /dev/sdb, MountPoint /o")]
    [TestCase("ocf:heartbeat:iSCSILogicalUnit", "path=/dev/data/lun1", "UsedDevice /dev/data/lun1")]
    [TestCase("ocf:heartbeat:exportfs", "directory=/srv", "")]
    [TestCase(FileSystem, "directory=/srv;force_unmount=false", "MountPoint /srv, PointWithoutKill /srv")]
    [TestCase("ocf:heartbeat:LVM-activate", "vgname=data", "VolumeGroup data")]
    [TestCase("ocf:heartbeat:LVM", "volgrpname=data", "VolumeGroup data")]
    [TestCase("ocf:heartbeat:Raid1", "raiddev=/dev/md0", "Device /dev/md0")]
    [TestCase("ocf:heartbeat:mdraid", "md_dev=/dev/md0", "Device /dev/md0")]
    [TestCase("ocf:heartbeat:crypt", "encrypted_dev=12ab;encrypted_dev=/dev/sdb", "Device UUID=12ab, Device /dev/sdb")]
    [TestCase("ocf:heartbeat:VirtualDomain", "config=/srv/vm.xml", "Machine /srv/vm.xml")]
    public void an_agent_and_its_parameters_tell_what_a_resource_manages(string agent, string parameters, string all)
    {
        var items = ManagedItems.Find([Views.Resource("it", "a") with { Agent = agent }], Config(parameters));

        var named = items.Where(item => item.Kind != ManagedKind.Container).Select(item => $"{item.Kind} {item.Name}");
        Assert.That(string.Join(", ", named), Is.EqualTo(all));
    }

    [Test]
    public void what_runs_in_a_bundle_is_not_on_the_node() => Assert.That(
        ManagedItems.Find(
            [Views.Resource("it", "a") with { Agent = "ocf:heartbeat:apache", Bundle = "web" }], Config("")),
        Is.EqualTo([new ManagedItem("it", ManagedKind.Container, "it")]));

    [Test]
    public void each_step_of_the_boot_must_be_known_to_succeed()
    {
        BootObstacle missing = new(Catalogue.RebootMount, "no disk", "correct it");
        var unknown = Fact.Unknown<IReadOnlyList<BootObstacle>>("no systemd");
        var start = s_start with
        {
            Steps = [Fact.Known<IReadOnlyList<BootObstacle>>([missing]), unknown],
            IncompleteKernel = new("5.14.0", "no initramfs"),
        };

        RebootSafety.CheckClusterStart(start, "a").Expect("reboot.mount", "reboot.unknown", "reboot.kernel-incomplete");
    }

    [TestCase(0, "systemctl enable")]
    [TestCase(186, "systemctl add-wants pacemaker.service")]
    public void the_quorum_device_is_not_started_before_the_timer(int seconds, string command)
    {
        var start = s_start with { LosesQuorumDevice = Fact.Known(true), Delay = TimeSpan.FromSeconds(seconds) };

        Assert.That(RebootSafety.CheckClusterStart(start, "a").Single().Remedy, Does.Contain(command));
    }

    [TestCase(DrainMode.Standby, "a", "", "drain.volume-held")]
    [TestCase(DrainMode.Standby, "a", "Host.ReadVolumeHolders", "drain.volume-unknown")]
    [TestCase(DrainMode.Standby, "b", "", null)]
    [TestCase(DrainMode.None, "a", "", null)]
    public void a_held_volume_only_matters_if_the_drain_stops_it(DrainMode drain, string on, string failing, string? id)
    {
        var preflight = WithHeldVolume(on, failing) with { Drain = drain };

        preflight.Find(Scope.ThisNode, Stage.Risk).Expect(id);
    }

    [Test]
    public void a_held_volume_keeps_the_services_on_a_failed_node_and_is_published()
    {
        var preflight = WithHeldVolume("a", failing: "");

        preflight.Find(Scope.ThisNode, Stage.Evacuation).Expect("drain.volume-held");
        preflight.FindToPublish().Expect("drain.volume-held");
    }

    private static Preflight WithHeldVolume(string on, string failing)
    {
        var world = new Story().World;
        var node = world.Nodes[0];
        world.Config = Config("directory=/srv");
        node.VolumeHolders = [new("it", "process 7", "kill 7")];
        node.FailingTool = failing.Length > 0 ? (failing, TimeSpan.MaxValue) : null;
        return new Preflight(SimPorts.Of(world, node), Parameters.Defaults, "a", Now: default)
        {
            Cluster = Views.Cluster with { Resources = [Views.Resource("it", on) with { Agent = FileSystem }] },
        };
    }

    private static ClusterConfig Config(string parameters) => Views.Config with
    {
        ResourceParameters = new Dictionary<string, IReadOnlyList<KeyValuePair<string, string>>>
        {
            ["it"] =
            [
                .. parameters.Split(';', StringSplitOptions.RemoveEmptyEntries).Select(pair => pair.Split('=', 2))
                    .Select(pair => KeyValuePair.Create(pair[0], pair[1])),
            ],
        },
    };
}
