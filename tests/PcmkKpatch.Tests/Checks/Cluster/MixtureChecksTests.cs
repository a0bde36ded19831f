using NUnit.Framework;

namespace PcmkKpatch.Tests.Checks;

public sealed class MixtureChecksTests
{
    // The feature sets of Debian 12 and 13. For a node with Debian 11, the others report "<3.15.1", and it reports none
    // itself.
    [TestCase("3.16.2", "3.20.0", "3.20.0", true)]
    [TestCase("<3.15.1", "3.16.2", "3.16.2", true)]
    [TestCase("3.16.2", "3.16.2", "3.20.0", false, Description = "another one of its kind can be the DC")]
    [TestCase("3.20.0", "3.16.2", "3.16.2", false, Description = "a newer one may always join")]
    [TestCase("3.16.2", "3.16.2", "3.16.2", false)]
    [TestCase("3.19.0", "3.19.6", "3.19.6", true, Description = "2.1.7 among 2.1.9")]
    [TestCase("3.20.0", "3.20.1", "3.20.1", true, Description = "3.0.0 among 3.0.1")]
    [TestCase("3.20.1", "3.20.0", "3.20.1", false)]
    [TestCase("3.9.0", "3.16.2", "3.16.2", true, Description = "numbers, not texts")]
    [TestCase("3.16.2", "3.20.0", null, false, Description = "one does not say")]
    [TestCase(null, "3.20.0", "3.20.0", false)]
    [TestCase("soon", "3.20.0", "3.20.0", false)]
    [TestCase("3", "3.20.0", "3.20.0", false)]
    public void the_last_node_with_the_oldest_release_could_not_rejoin(
        string? own, string? one, string? other, bool isReported) =>
        MixtureChecks.Check("a", Of(With("a", own), With("b", one), With("c", other)))
            .Expect(isReported ? "fleet.oldest-alone" : null);

    [TestCase("pacemaker 2.0.5 corosync 3.1.2", "pacemaker 2.1.5 corosync 3.1.7", true)]
    [TestCase("pacemaker 2.0.5 corosync 3.1.2", "pacemaker 2.0.5 corosync 3.1.7", false)]
    [TestCase("pacemaker 2.1.5-rc1 corosync 3.1.2", "pacemaker 2.1.10-1 corosync 3.1.2", true)]
    [TestCase("pacemaker 2.0.5 corosync 3.1.2", "cluster 9.9.9", false)]
    [TestCase("pacemaker 2.0.5 corosync 3.1.2", "pacemaker", false)]
    public void without_a_feature_set_the_installed_version_is_used(string own, string other, bool isReported) =>
        Assert.That(MixtureChecks.Check("a", Of(Saying("a", own), Saying("b", other))).Any(), Is.EqualTo(isReported));

    [Test]
    public void offline_nodes_do_not_count()
    {
        var older = With("c", "3.16.2");

        Assert.That(MixtureChecks.Check("a", Of(With("a", "3.16.2"), With("b", "3.20.0"), older)), Is.Empty);
        Assert.That(
            MixtureChecks.Check("a", Of(With("a", "3.16.2"), With("b", "3.20.0"), older with { Online = false }))
                .Count(),
            Is.EqualTo(1));
        Assert.That(
            MixtureChecks.Check("a", Of(With("a", "3.16.2"), With("b", "3.20.0"), older with { IsMember = false }))
                .Count(),
            Is.EqualTo(1));
        Assert.That(
            MixtureChecks.Check("a", Of(With("a", "3.16.2"), older with { IsMember = false })),
            Is.Empty,
            "it is alone");
        Assert.That(
            MixtureChecks.Check("x", Of(With("a", "3.16.2"), With("b", "3.20.0"))), Is.Empty, "nothing is known of it");
    }

    [Test]
    public void the_third_number_also_counts_on_two_nodes() =>
        MixtureChecks.Check("a", Of(With("a", "3.20.0"), With("b", "3.20.1"))).Expect("fleet.oldest-alone");

    private static ClusterView Of(params NodeView[] nodes) => Views.Cluster with { Nodes = nodes };

    private static NodeView With(string name, string? featureSet) => Views.Node(name) with { FeatureSet = featureSet };

    private static NodeView Saying(string name, string version) =>
        Views.Node(name).Publishing((AttributeNames.Version, version));
}
