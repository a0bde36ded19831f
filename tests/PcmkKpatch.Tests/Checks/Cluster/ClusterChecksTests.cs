using NUnit.Framework;

namespace PcmkKpatch.Tests.Checks;

public sealed class ClusterChecksTests
{
    private static readonly TestCaseData[] s_troubles =
    [
        Case("cluster.self", v => v with { LocalNode = "elsewhere" }),
        Case("cluster.remote", v => v.With("a", n => n with { IsMember = false })),
        Case("cluster.dc", v => v with { Dc = null }),
        Case("cluster.quorum", v => v with { QuorumByCib = false }),
        Case("cluster.quorum-membership", v => v with { QuorumByMembership = false }),
        Case("cluster.maintenance", v => v with { Maintenance = true }),
        Case("cluster.stop-all", v => v with { StopAllResources = true }),
        Case("cluster.unclean", v => v.With("b", n => n with { Unclean = true, Online = false })),
        Case("cluster.unclean", v => v.With("b", n => n with { Unclean = true })),
        Case("cluster.pending", v => v.With("b", n => n with { Pending = true })),
        Case("cluster.member-offline", v => v.With("b", n => n with { Online = false })),
        Case("cluster.node-maintenance", v => v.With("b", n => n with { Maintenance = true })),
        Case("cluster.node-maintenance", v => v.With("a", n => n with { Maintenance = true })),
    ];

    [Test]
    public void a_complete_cluster_passes() => Assert.That(ClusterChecks.Check(Views.Cluster), Is.Empty);

    [Test]
    public void a_node_in_standby_is_fine() =>
        Assert.That(ClusterChecks.Check(Views.Cluster.With("b", n => n with { Standby = true })), Is.Empty);

    [Test]
    public void an_offline_remote_node_is_fine()
    {
        var remote = Views.Node("r") with { IsMember = false, Online = false };

        Assert.That(ClusterChecks.Check(Views.Cluster with { Nodes = [.. Views.Cluster.Nodes, remote] }), Is.Empty);
    }

    [TestCase(null, "remote node")]
    [TestCase("vm", "guest of vm")]
    public void a_remote_node_is_never_patched_and_the_reason_is_given(string? guestOf, string why)
    {
        var view = Views.Cluster.With("a", n => n with { IsMember = false, GuestOf = guestOf });

        Assert.That(ClusterChecks.Check(view).Single().Why, Does.Contain(why));
        Assert.That(Views.Cluster.Nodes[0].WhyNotPatched, Is.Null);
    }

    [TestCaseSource(nameof(s_troubles))]
    public void each_problem_has_its_own_id(string id, Func<ClusterView, ClusterView> change)
    {
        var refusals = ClusterChecks.Check(change(Views.Cluster)).ToList();

        refusals.Expect(id);
        Assert.That(refusals[0].Why + refusals[0].Remedy, Is.Not.Empty);
        Assert.That(refusals[0].Kind.ActionRequired, Is.False, "a cluster may recover by itself");
    }

    private static TestCaseData Case(string id, Func<ClusterView, ClusterView> change) =>
        new TestCaseData(id, change).SetArgDisplayNames(id);
}
