using NUnit.Framework;

namespace PcmkKpatch.Tests.Checks;

public sealed class DriftChecksTests
{
    private static readonly DateTimeOffset s_midnight = new(2026, 3, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly ClusterView s_same = Of(Node("a"), Node("b"), Node("c"));

    [Test]
    public void equal_nodes_have_no_drift() => Assert.That(DriftChecks.Find(s_same), Is.Empty);

    [Test]
    public void different_kernels_are_reported_with_their_nodes() =>
        Expect(
            Of(Node("b"), Node("a"), Node("c", kernel: "5.14.0-2")),
            (Catalogue.FleetKernelDrift.Id, "5.14.0-1 on a, b; 5.14.0-2 on c"));

    [Test]
    public void patches_are_only_compared_between_nodes_with_the_same_kernel()
    {
        Expect(Of(Node("a"), Node("b", patch: "none")), (Catalogue.FleetPatchDrift.Id, "kpatch_1_1 on a; none on b"));
        Expect(
            Of(Node("a"), Node("b", kernel: "5.14.0-2", patch: "kpatch_2_1")),
            (Catalogue.FleetKernelDrift.Id, "5.14.0-1 on a; 5.14.0-2 on b"));
    }

    [Test]
    public void different_versions_of_pacemaker_are_reported()
    {
        Expect(
            Of(Node("a") with { FeatureSet = "3.16.2" }, Node("b") with { FeatureSet = "3.19.0" }),
            (Catalogue.FleetVersionDrift.Id, "feature set 3.16.2 on a; feature set 3.19.0 on b"));
        Expect(Of(Node("a") with { FeatureSet = "3.16.2" }, Node("b") with { FeatureSet = "3.16.2" }));
    }

    [Test]
    public void a_node_that_publishes_nothing_is_unknown()
    {
        Expect(Of(Node("a"), Node("b"), Views.Node("c")), (Catalogue.FleetUnknown.Id, " of c cannot be determined"));
        Expect(Of(Node("a"), Node("b", kernel: " ")), (Catalogue.FleetUnknown.Id, " of b cannot be determined"));
        Expect(Of(Node("a"), Node("b", patch: "")), (Catalogue.FleetUnknown.Id, " of b cannot be determined"));
        Expect(
            Of(Node("a") with { FeatureSet = "3.16.2" }, Node("b")),
            (Catalogue.FleetUnknown.Id, " of b cannot be determined"));
    }

    [Test]
    public void old_values_of_offline_nodes_do_not_count()
    {
        var other = Node("c", kernel: "5.14.0-2", patch: "none") with { FeatureSet = "3.19.0" };

        Expect(Of(Node("a"), Node("b"), other with { Online = false }));
        Expect(Of(Node("a"), Node("b"), other with { Pending = true }));
        Expect(Of(Node("a"), Node("b"), other with { IsMember = false }));
    }

    [Test]
    public void published_versions_are_compared_too()
    {
        static NodeView With(string name, string? version) =>
            version is null ? Node(name) : Node(name).Publishing((AttributeNames.Version, version));
        Expect(Of(With("a", "pacemaker 2.1.5 corosync 3.1.7"), With("b", "pacemaker 2.1.5 corosync 3.1.7")));
        Expect(
            Of(With("a", "pacemaker 2.1.5 corosync 3.1.7"), With("b", "pacemaker 2.1.5 corosync 3.1.8")),
            (Catalogue.FleetVersionDrift.Id, "corosync 3.1.7 on a; pacemaker 2.1.5 corosync 3.1.8 on b"));
        Expect(
            Of(With("a", "pacemaker 2.1.5 corosync 3.1.7"), With("b", null)),
            (Catalogue.FleetUnknown.Id, " of b cannot be determined"));
    }

    // a and b have the old patch, c has had the new one since 03:00, and d since 05:00. So they have differed since
    // 03:00.
    [Test]
    public void drift_begins_when_the_second_value_appears()
    {
        var view = Of(
            Since("a", "kpatch_1_1", 1),
            Since("b", "kpatch_1_1", 7),
            Since("c", "kpatch_1_2", 3),
            Since("d", "kpatch_1_2", 5));
        Assert.That(DriftChecks.Find(view).Single().Since, Is.EqualTo(s_midnight.AddHours(3)));
        Assert.That(DriftChecks.Find(view).Single().Why, Does.Contain("since 2026-03-01 03:00 UTC"));
        Assert.That(
            DriftChecks.Find(Of(Since("a", "none", 1), Since("b", "kpatch_1_1", 3), Since("c", "kpatch_1_2", 6)))
                .Single()
                .Since,
            Is.EqualTo(s_midnight.AddHours(6)),
            "three values: since the third appeared");
        Assert.That(
            DriftChecks.Find(Of(Since("a", "none", 1), Since("b", "kpatch_1_1", 3), Node("c", patch: "none")))
                .Single()
                .Since,
            Is.EqualTo(s_midnight.AddHours(3)),
            "a node without a time counts from another node with the same value");
    }

    [Test]
    public void only_drift_that_lasts_too_long_is_reported()
    {
        var view = Of(Since("a", "none", 1), Since("b", "kpatch_1_1", 3));
        const int Week = 7 * 24;
        Assert.That(Check(view, 3 + Week), Is.Empty);
        Check(view, 4 + Week).Expect("fleet.patch-drift");
        Assert.That(Check(view, 1), Is.Empty, "another node's clock may be ahead");
        Assert.That(Check(s_same, 5000), Is.Empty);
    }

    [Test]
    public void each_kind_of_drift_has_its_own_id_and_remedy()
    {
        static NodeView Old(NodeView node) =>
            node.Publishing((
                AttributeNames.Since,
                "kernel=2026-01-01T00:00:00Z patch=2026-01-01T00:00:00Z version=2026-01-01T00:00:00Z"));
        var view = Of(
            Old(Node("a") with { FeatureSet = "1" }),
            Old(Node("b", patch: "none") with { FeatureSet = "2" }),
            Old(Node("c", kernel: "5.14.0-2") with { FeatureSet = "1" }));
        var refusals = DriftChecks.Check(view, s_midnight).ToList();
        refusals.Expect("fleet.kernel-drift", "fleet.patch-drift", "fleet.version-drift");
        Assert.That(refusals.Select(r => r.Remedy), Is.Unique.And.All.Not.Empty);
    }

    [TestCase("")]
    [TestCase("patch=")]
    [TestCase("patch=yesterday")]
    [TestCase("kernel=2026-01-01T00:00:00Z")]
    public void drift_without_a_known_start_is_only_shown(string since)
    {
        var view = Of(Since("a", "none", 1), Node("b").Publishing((AttributeNames.Since, since)));
        Assert.That(Check(view, 5000), Is.Empty);
        Assert.That(
            DriftChecks.Find(view).Select(drift => drift.Id), Is.EqualTo((string[])["fleet.patch-drift"]));
    }

    [Test]
    public void different_packages_are_reported_with_a_command_that_compares_two_nodes()
    {
        static NodeView With(string name, string packages) =>
            Node(name).Publishing((AttributeNames.Packages, packages));
        Expect(Of(With("a", "rpm=1 corosync=3.1.7"), With("b", "rpm=1 corosync=3.1.7")));
        Expect(Of(With("a", "rpm=1 corosync=3.1.7"), Node("b")), (Catalogue.FleetUnknown.Id, "packages of b"));

        var view = Of(
            With("a", "rpm=1 corosync=3.1.7"), With("b", "rpm=1 corosync=3.1.7"), With("c", "rpm=2 corosync=3.1.8"));
        Expect(
            view,
            (Catalogue.FleetPackageDrift.Id, "corosync 3.1.7 on a, b; corosync 3.1.8 on c"));
        Expect(
            Of(With("a", "rpm=ad68bce7"), With("b", "rpm=ff00ff00")),
            (Catalogue.FleetPackageDrift.Id, "one set on a; another set on b"));
        string? CommandOn(string node) => DriftChecks.Find(view with { LocalNode = node }).Single().Command;
        Assert.That(CommandOn("b"), Is.EqualTo("diff <(rpm -qa | sort) <(ssh c rpm -qa | sort)"));
        Assert.That(CommandOn("c"), Is.EqualTo("diff <(rpm -qa | sort) <(ssh a rpm -qa | sort)"));
        Assert.That(CommandOn("elsewhere"), Is.EqualTo("diff <(ssh a rpm -qa | sort) <(ssh c rpm -qa | sort)"));
    }

    [Test]
    public void different_packages_cause_a_warning_after_a_week()
    {
        static NodeView With(string name, string packages, int hour)
        {
            var since = new FirstSeen().With(FirstSeen.Packages, packages, s_midnight.AddHours(hour)).Text;
            return Node(name).Publishing((AttributeNames.Packages, packages), (AttributeNames.Since, since));
        }

        var view = Of(With("a", "dpkg=1", 0), With("b", "dpkg=2", 5));
        Assert.That(Check(view, 5 + (7 * 24)), Is.Empty);
        Check(view, 6 + (7 * 24)).Expect("fleet.package-drift");
        var level = GateLevels.Default.LevelOf(Catalogue.FleetPackageDrift.With("", "", ""));
        Assert.That(level, Is.EqualTo(GateLevel.Warn));
    }

    // a is updated every few days, b never is.
    [Test]
    public void packages_are_different_since_a_node_has_noted_it()
    {
        static NodeView With(string name, string packages, int hour, int noted)
        {
            var since = new FirstSeen().With(FirstSeen.Packages, packages, s_midnight.AddHours(hour))
                .With(FirstSeen.Difference, "packages", s_midnight.AddHours(noted)).Text;
            return Node(name).Publishing((AttributeNames.Packages, packages), (AttributeNames.Since, since));
        }

        var view = Of(With("a", "dpkg=1", hour: 150, noted: 2), With("b", "dpkg=2", hour: 0, noted: 1));
        Assert.That(Check(view, 1 + (7 * 24)), Is.Empty);
        Check(view, 2 + (7 * 24)).Expect("fleet.package-drift");
        Assert.That(DriftChecks.Find(view).Single().Why, Does.Contain("since 2026-03-01 01:00 UTC"));
    }

    // A node in standby publishes nothing.
    [TestCase("a", "dpkg=1", true, false)]
    [TestCase("a", "dpkg=2", true, true)]
    [TestCase("a", "", true, false)]
    [TestCase("a", "dpkg=2", false, false)]
    [TestCase("c", "", true, null)]
    public void only_packages_that_are_published_can_differ(
        string localNode, string packages, bool isOnline, bool? expected)
    {
        static NodeView With(string name, string packages) =>
            Node(name).Publishing((AttributeNames.Packages, packages));
        var view = Of(With("a", "dpkg=1"), With("b", "dpkg=1"), With("c", packages) with { Online = isOnline });

        Assert.That(DriftChecks.HaveDifferentPackages(view with { LocalNode = localNode }), Is.EqualTo(expected));
    }

    [Test]
    public void one_node_reports_for_all()
    {
        static bool IsReporter(string node) =>
            DriftChecks.IsReporter(Of(Views.Node("a"), Node("c"), Node("b")) with { LocalNode = node });
        Assert.That(IsReporter("a"), Is.False, "its agent is stopped");
        Assert.That(IsReporter("b"));
        Assert.That(IsReporter("c"), Is.False);
    }

    private static IEnumerable<Issue> Check(ClusterView view, int hour) =>
        DriftChecks.Check(view, s_midnight.AddHours(hour));

    private static NodeView Since(string name, string patch, int hour) =>
        Node(name, patch: patch).Publishing(
            (AttributeNames.Since, new FirstSeen().With(FirstSeen.Patch, patch, s_midnight.AddHours(hour)).Text));

    private static void Expect(ClusterView view, params (string Id, string Difference)[] expected)
    {
        var drifts = DriftChecks.Find(view).ToList();
        Assert.That(drifts.Select(drift => drift.Id), Is.EqualTo(expected.Select(drift => drift.Id)));
        foreach (var (drift, (_, difference)) in drifts.Zip(expected))
            Assert.That(drift.Why, Does.Contain(difference));
    }

    private static ClusterView Of(params NodeView[] nodes) => Views.Cluster with { Nodes = nodes };

    private static NodeView Node(string name, string kernel = "5.14.0-1", string patch = "kpatch_1_1") =>
        Views.Node(name).Publishing((AttributeNames.Kernel, kernel), (AttributeNames.Patch, patch));
}
