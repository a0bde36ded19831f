using NUnit.Framework;

namespace PcmkKpatch.Tests;

/// <summary>How far a cluster is behind.</summary>
public sealed class SecurityUpdatesTests
{
    private static readonly PackageFix[] s_fixes =
    [
        Fix("samba", "RHSA-1", CveSeverity.Critical, "CVE-1"),
        Fix("samba-libs", "RHSA-1", CveSeverity.Critical, "CVE-1"),
        Fix("kernel-core", "RHSA-2", CveSeverity.Important, "CVE-2"),
        Fix("kernel-core", "RHSA-3", CveSeverity.Important, "CVE-2", "CVE-3"),
        Fix("vim", "RHSA-4", CveSeverity.Low, "CVE-4"),
        Fix("other", "X-5", severity: null),
    ];

    [Test]
    public void each_advisory_counts_once_unless_the_live_patch_has_all_its_fixes() => Assert.That(
        SecurityUpdates.Of(s_fixes, patched: ["CVE-2"], approved: null).ToAttribute(),
        Is.EqualTo("critical=1 important=1 moderate=0 low=1 unrated=1 unlisted="));

    [Test]
    public void severe_ones_are_named_if_the_approved_file_lacks_their_package() => Assert.That(
        SecurityUpdates.Of(s_fixes, patched: [], approved: ["samba-libs"]).Unlisted, Is.EqualTo(["samba"]));

    [Test]
    public void the_cluster_is_as_far_behind_as_its_worst_node_and_unknown_if_one_does_not_say()
    {
        static NodeView Say(NodeView node, SecurityUpdates what) =>
            node.Publishing((AttributeNames.Security, what.ToAttribute()));
        var three = Views.Cluster with { Nodes = [.. Views.Cluster.Nodes, Views.Cluster.Nodes[0] with { Name = "c" }] };
        var two = three.With("a", node => Say(node, new(1, 0, 0, 0, 0)))
            .With("b", node => Say(node, new(0, 2, 0, 0, 0) { Unlisted = ["samba"] }));

        var all = SecurityUpdates.OfAll(two.With("c", node => Say(node, new(0, 1, 3, 0, 0))).Nodes);

        Assert.That(all?.ToAttribute(), Is.EqualTo("critical=1 important=2 moderate=3 low=0 unrated=0 unlisted=samba"));
        Assert.That(SecurityUpdates.OfAll(two.Nodes), Is.Null);
        var withStandby = two.With("c", node => node with { Standby = true });
        Assert.That(SecurityUpdates.OfAll(withStandby.Nodes)?.Critical, Is.EqualTo(1));
    }

    private static PackageFix Fix(string name, string id, CveSeverity? severity, params string[] cves) =>
        new(new(name, "2-1", "x86_64"), id, severity, cves);
}
