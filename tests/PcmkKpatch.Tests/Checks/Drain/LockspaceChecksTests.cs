using NUnit.Framework;

namespace PcmkKpatch.Tests.Checks;

public sealed class LockspaceChecksTests
{
    private static readonly SharedMount s_data = new("gfs2", "/dev/mapper/vg-data", "253:4", "/data", "data");
    private static readonly SharedMount s_hand = new("gfs2", "/dev/vdb", "252:16", "/mnt", "fs");
    private static readonly LockspaceView s_managed = new() { Lockspaces = ["data"], Mounts = [s_data] };
    private static readonly LockspaceView s_both = new() { Lockspaces = ["data", "fs"], Mounts = [s_data, s_hand] };
    private static readonly ClusterView s_view = Views.Cluster with
    {
        Resources =
        [
            Views.Resource("data-fs", "a"),
            Views.Resource("data-fs", "b"),
            Views.Resource("lvmlockd", "a"),
            Views.Resource("vg", "a"),
        ],
    };
    private static readonly StorageResource s_user = new("data-fs", StorageResourceKind.FileSystem, ["/data"]);
    private static readonly StorageResource s_daemon = new("lvmlockd", StorageResourceKind.LockDaemon, []);
    private static readonly StorageResource s_group = new("vg", StorageResourceKind.VolumeGroup, ["shared-vg"]);

    [Test]
    public void without_lockspaces_nothing_else_is_read([Values] DrainMode mode, [Values] Rollback rollback)
    {
        var storage = new FakeStorage { Seen = LockspaceView.None, Failing = nameof(IImpactForecast.StorageResources) };

        Assert.That(
            LockspaceChecks.Check(
                storage,
                storage,
                () => throw new AssertionException("the cluster is asked"),
                Parameters.Defaults with { Rollback = rollback },
                mode),
            Is.Empty);
        Assert.That(Left(storage, mode), Is.Empty);
    }

    [Test]
    public void a_mount_managed_by_the_cluster_does_not_prevent_a_drain() =>
        Assert.That(Check(new FakeStorage()), Is.Empty);

    [Test]
    public void a_mount_by_hand_is_refused_with_the_command_that_fixes_it()
    {
        var refusal = Check(new FakeStorage { Seen = s_both }).Single();

        Assert.That(refusal.Id, Is.EqualTo("dlm.unmanaged"));
        Assert.That(refusal.Why, Does.Contain("fs (gfs2 of /dev/vdb on /mnt)"));
        Assert.That(refusal.Remedy, Does.StartWith("umount /mnt. "));
    }

    [TestCase("/data/")]
    [TestCase("/elsewhere", "/data")]
    public void a_trailing_slash_and_rules_for_other_nodes_do_not_matter(params string[] directories) =>
        Assert.That(Check(new FakeStorage { Users = [s_user with { Names = directories }] }), Is.Empty);

    [TestCase("/dat")]
    [TestCase("/data/below")]
    [TestCase("")]
    [TestCase("/")]
    public void a_resource_for_another_directory_does_not_count(string directory) =>
        Check(new FakeStorage { Users = [s_user with { Names = [directory] }] }).Expect("dlm.unmanaged");

    [Test]
    public void only_a_managed_resource_that_is_active_on_this_node_counts()
    {
        ResourceView[] others =
        [
            Views.Resource("data-fs", "b"),
            Views.Resource("data-fs", null),
            Views.Resource("data-fs", "a") with { Managed = false },
            Views.Resource("other", "a"),
        ];
        foreach (var other in others)
            Assert.That(
                Check(new FakeStorage(), view: s_view with { Resources = [other] }).Select(r => r.Id),
                Is.EqualTo((string[])["dlm.unmanaged"]),
                other.ToString());
    }

    [Test]
    public void a_second_mount_by_hand_keeps_the_lockspace_in_use() =>
        Assert.That(
            Check(new FakeStorage { Seen = s_managed with { Mounts = [s_data, s_data with { Point = "/copy" }] } })
                .Single()
                .Remedy,
            Does.StartWith("umount /copy"));

    [Test]
    public void a_lockspace_without_a_mount_is_unmanaged()
    {
        var refusal = Check(new FakeStorage { Seen = s_managed with { Lockspaces = ["data", "mine"] } }).Single();

        Assert.That(refusal.Id, Is.EqualTo("dlm.unmanaged"));
        Assert.That(refusal.Why, Does.Contain("the lockspace mine "));
        Assert.That(refusal.Remedy, Does.Contain("dlm_tool lockdebug mine").And.Contain("findmnt"));
    }

    private static readonly LockspaceView s_lvm = new()
    {
        Lockspaces = ["lvm_global", "lvm_shared-vg"],
        Volumes = ["shared--vg-data"],
    };

    [Test]
    public void lvmlockd_manages_its_own_lockspaces_and_those_of_activated_groups()
    {
        Assert.That(Check(new FakeStorage { Seen = s_lvm, Users = [s_daemon, s_group] }), Is.Empty);
        var remedies = Check(new FakeStorage { Seen = s_lvm, Users = [] }).Select(issue => issue.Remedy).ToList();
        Assert.That(remedies, Has.Count.EqualTo(2));
        Assert.That(remedies[0], Does.StartWith("lvmlockctl --stop-lockspaces"));
        Assert.That(remedies[1], Does.StartWith("vgchange --activate n shared-vg && vgchange --lockstop shared-vg"));
        // The daemon is unmanaged.
        Check(new FakeStorage { Seen = s_lvm, Users = [s_group] }).Expect("dlm.unmanaged", "dlm.unmanaged");
        // A volume is active by hand.
        Check(new FakeStorage { Seen = s_lvm, Users = [s_daemon, s_group with { Names = ["other"] }] })
            .Expect("dlm.unmanaged");
        Check(new FakeStorage { Seen = new LockspaceView { Lockspaces = ["lvmx"] }, Users = [s_daemon] })
            .Expect("dlm.unmanaged");
    }

    [TestCase("other-data", true)]
    [TestCase("shared--vg--two-data", true)]
    [TestCase("shared--vg-data", false)]
    public void a_group_without_active_volumes_stops_with_the_daemon(string volume, bool goes) =>
        Check(new FakeStorage { Seen = s_lvm with { Volumes = [volume] }, Users = [s_daemon] })
            .Expect(goes ? null : "dlm.unmanaged");

    // With lvname, a resource only deactivates that volume.
    [TestCase("shared--vg-other", "shared-vg/other")]
    [TestCase("shared--vg-data--2", "shared-vg/data-2")]
    [TestCase("shared--vg-data-real", null)]
    [TestCase("shared--vg-data_rimage_0", null)]
    [TestCase("shared--vg--two-data", null)]
    public void a_second_active_volume_needs_a_resource_too(string second, string? unmanaged)
    {
        var seen = s_lvm with { Volumes = [.. s_lvm.Volumes, second] };
        var issues = Check(new FakeStorage { Seen = seen, Users = [s_daemon, s_group with { Volumes = ["data"] }] });

        issues.Expect(unmanaged is null ? null : "dlm.unmanaged");
        Assert.That(issues.Select(i => i.Remedy), Has.All.StartsWith($"lvchange --activate n {unmanaged}. Or create"));
        Assert.That(Check(new FakeStorage { Seen = seen, Users = [s_daemon, s_group] }), Is.Empty, "without lvname");
    }

    [Test]
    public void a_snapshot_is_deactivated_with_its_volume()
    {
        var seen = s_lvm with { Volumes = [.. s_lvm.Volumes, "shared--vg-backup", "shared--vg-backup-cow"] };

        Check(new FakeStorage { Seen = seen, Users = [s_daemon, s_group with { Volumes = ["data"] }] }).Expect();
    }

    private const string Volume = "0123456789ABCDEF0123456789abcdef";
    private static readonly SharedMount s_ocfs2 = new("ocfs2", "/dev/vdc", "252:32", "/data", null);

    [Test]
    public void an_ocfs2_lockspace_belongs_to_the_mounted_file_system()
    {
        var seen = new LockspaceView { Lockspaces = [Volume], Mounts = [s_ocfs2] };
        Assert.That(Check(new FakeStorage { Seen = seen }), Is.Empty);
        Assert.That(
            Check(new FakeStorage { Seen = seen, Users = [] }).Single().Why,
            Does.Contain("ocfs2 (ocfs2 of /dev/vdc on /data)"));
        Assert.That(
            Check(new FakeStorage { Seen = seen with { Lockspaces = [Volume, Volume[1..] + "0"] } })
                .Select(r => r.Remedy),
            Has.All.StartsWith("see what uses it: dlm_tool lockdebug "),
            "one more than there are volumes mounted");
        // No id of a volume.
        Check(new FakeStorage { Seen = seen with { Lockspaces = [Volume[1..]] } }).Expect("dlm.unmanaged");
    }

    [TestCase(nameof(ILockspaces.Read))]
    [TestCase(nameof(IImpactForecast.StorageResources))]
    public void unreadable_lockspaces_are_refused(string failing)
    {
        var refusal = Check(new FakeStorage { Failing = failing }).Single();

        Assert.That(refusal.Id, Is.EqualTo("dlm.unknown"));
        Assert.That(refusal.Why, Does.EndWith("/sys/kernel/dlm: sorry"));
        var storage = new FakeStorage();
        static ClusterView CrmMonFails() => throw new ToolFailedException("crm_mon", 102, "sorry");
        LockspaceChecks.Check(storage, storage, CrmMonFails, Parameters.Defaults, DrainMode.Standby)
            .Expect("dlm.unknown");
        Left(new FakeStorage { Failing = nameof(ILockspaces.Read) }, DrainMode.Standby).Expect("dlm.unknown");
    }

    [Test]
    public void without_a_drain_other_nodes_would_wait_for_every_lockspace()
    {
        var both = new FakeStorage { Seen = s_both, Failing = nameof(IImpactForecast.StorageResources) };
        var refusal = Check(both, DrainMode.None).Single();

        Assert.That(refusal.Id, Is.EqualTo("dlm.drain"));
        Assert.That(
            refusal.Why, Does.StartWith("data (gfs2 of /dev/mapper/vg-data on /data), fs (gfs2 of /dev/vdb on /mnt)"));
        Assert.That(refusal.Why, Does.Contain("6.64 s").And.Contain("75 s"));
        var many = new LockspaceView { Lockspaces = ["a", "b", "c", "d", "e"] };
        Assert.That(
            Check(new FakeStorage { Seen = many }, DrainMode.None).Single().Why, Does.StartWith("a, b, c, d, e:"));
    }

    [Test]
    public void an_unknown_waiting_time_is_not_guessed()
    {
        var storage = new FakeStorage
        {
            Times = new()
            {
                DetectionTime = Fact.Unknown<TimeSpan>("corosync-cmapctl: not installed on this node"),
                FencingTime = Fact.Unknown<TimeSpan>("no device is configured for a"),
            },
        };

        Assert.That(
            Check(storage, DrainMode.None).Single().Why,
            Does.Contain("(corosync-cmapctl: not installed on this node)")
                .And.Contain("(no device is configured for a)"));
    }

    [Test]
    public void before_a_possible_reboot_unmanaged_lockspaces_are_refused_as_before_a_drain()
    {
        var policy = Parameters.Defaults with { Rollback = Rollback.Reboot };

        Check(new FakeStorage { Seen = s_both }, DrainMode.None, policy).Expect("dlm.drain", "dlm.unmanaged");
        Check(new FakeStorage(), DrainMode.None, policy).Expect("dlm.drain");
    }

    [Test]
    public void during_a_drain_all_lockspaces_must_go_and_new_ones_are_reported_first()
    {
        Left(new FakeStorage(), DrainMode.Standby, "data /data").Expect("drain.lockspace");
        var both = new FakeStorage { Seen = s_both, Failing = nameof(IImpactForecast.StorageResources) };
        Left(both, DrainMode.Standby, "data /data").Expect("dlm.unmanaged", "drain.lockspace");
        Assert.That(Left(new FakeStorage { Seen = s_both }, DrainMode.None), Is.Empty);
    }

    /// <summary>
    /// Observed with a GFS2 under load: umount(2) removes the mount first, and returns when the lockspace is gone.
    /// </summary>
    [Test]
    public void a_lockspace_may_outlive_its_mount_while_the_file_system_stops()
    {
        var stopped = s_view with { Resources = [Views.Resource("data-fs", "b")] };
        var storage = new FakeStorage { Seen = new LockspaceView { Lockspaces = ["data"] } };

        Left(storage, DrainMode.Standby, "data /data").Expect("drain.lockspace");
        // The stop has ended, but the lockspace remains: it is mounted elsewhere too, or the cluster never managed it.
        LockspaceChecks.CheckRemaining(storage, storage, stopped, DrainMode.Standby, ["data /data"])
            .Expect("dlm.unmanaged");
        Left(storage, DrainMode.Standby, "other /data").Expect("dlm.unmanaged");
        Left(storage with { Failing = nameof(IImpactForecast.StorageResources) }, DrainMode.Standby, "data /data")
            .Expect("dlm.unknown");
    }

    [Test]
    public void an_ocfs2_lockspace_is_recognized_during_unmount_by_its_name()
    {
        var storage = new FakeStorage
        {
            Seen = new LockspaceView { Lockspaces = ["0123456789ABCDEF0123456789ABCDEF"] },
        };

        Left(storage, DrainMode.Standby, "ocfs2 /data").Expect("drain.lockspace");
        Left(storage with { Seen = new LockspaceView { Lockspaces = ["mine"] } }, DrainMode.Standby, "ocfs2 /data")
            .Expect("dlm.unmanaged");
    }

    [Test]
    public void a_lockspace_in_use_is_named_with_the_command_that_releases_it()
    {
        var storage = new FakeStorage { Seen = new LockspaceView { Lockspaces = ["data", "mine"], Mounts = [s_data] } };
        var left = LockspaceChecks.CheckRemaining(storage, storage, s_view, DrainMode.Standby, ["data /data", "mine"]);

        left.Expect("drain.lockspace", "drain.lockspace");
        Assert.That(left[0].Remedy, Does.EndWith("umount /data"));
        Assert.That(left[1].Remedy, Does.EndWith("dlm_tool lockdebug mine"));
    }

    private static IReadOnlyList<Issue> Check(
        FakeStorage storage,
        DrainMode mode = DrainMode.Standby,
        Policy? policy = null,
        ClusterView? view = null
    ) => LockspaceChecks.Check(storage, storage, () => view ?? s_view, policy ?? Parameters.Defaults, mode);

    private static IReadOnlyList<Issue> Left(FakeStorage storage, DrainMode mode, params string[] before) =>
        LockspaceChecks.CheckRemaining(storage, storage, s_view, mode, before);

    /// <summary>
    /// Answers with what a test sets, by default one file system of the cluster. One call can fail. Any other call is
    /// an error.
    /// </summary>
    private sealed record FakeStorage : ILockspaces, IImpactForecast
    {
        public IReplicas Replicas => throw new NotSupportedException();

        public string Failing { get; init; } = "";

        public LockspaceView Seen { get; init; } = s_managed;

        public IReadOnlyList<StorageResource> Users { get; init; } = [s_user];

        public LockspaceView Read() => Failing == nameof(Read) ? throw Sorry() : Seen;

        public void WakeDaemon() => throw new AssertionException(nameof(WakeDaemon));

        public ReturnForecast Return(string node, IReadOnlyDictionary<string, string> attributes) =>
            throw new AssertionException("no gate asks for this");

        public Outlook Outlook(string node) => throw new AssertionException("no gate asks for this");

        public IReadOnlyList<StorageResource> StorageResources() =>
            Failing == nameof(StorageResources) ? throw Sorry() : Users;

        public LossTimes Times { get; init; } =
            new()
            {
                DetectionTime = Fact.Known(TimeSpan.FromMilliseconds(6640)),
                FencingTime = Fact.Known(TimeSpan.FromSeconds(75)),
            };

        public LossTimes LossTimes(string node) => node == "a" ? Times : throw new AssertionException(node);

        public FencingView Fencing(string node) => throw new AssertionException(nameof(Fencing));

        public VotesView Votes() => throw new AssertionException(nameof(Votes));

        public Forecast Drain(string node) => throw new AssertionException(nameof(Drain));

        public IEnumerable<Forecast> DrainEach(IEnumerable<string> nodes) =>
            throw new AssertionException(nameof(DrainEach));

        public MoveTimes MoveTimes(string node) => new(default, default);

        public Forecast Loss(string node) => throw new AssertionException(nameof(Loss));

        public IReadOnlyList<MoveConstraint> MoveConstraints() => throw new AssertionException(nameof(MoveConstraints));

        public ClusterConfig Config() => throw new AssertionException(nameof(Config));

        public IReadOnlyList<CloneOrder> CloneOrders() => throw new AssertionException(nameof(CloneOrders));

        public IReadOnlyList<FailCount> FailCounts() => throw new AssertionException(nameof(FailCounts));

        public IReadOnlyList<string> InterruptedByReturn(string node) => [];

        public IReadOnlyList<LastFailure> LastFailures() => [];

        public MonitorSettings Monitor(string resource) => throw new NotSupportedException();

        private static ToolFailedException Sorry() => new("/sys/kernel/dlm", null, "sorry");
    }
}
