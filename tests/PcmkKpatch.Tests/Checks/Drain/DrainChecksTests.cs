using NUnit.Framework;

namespace PcmkKpatch.Tests.Checks;

public sealed class DrainChecksTests
{
    private static readonly ClusterView s_drained = Views.Cluster with
    {
        Nodes = [Views.Node("a") with { Standby = true }, Views.Node("b")],
        Resources = [Views.Resource("vip", "b"), Views.Resource("web", null)],
    };

    [Test]
    public void a_drained_node_passes() => Assert.That(DrainChecks.Check(s_drained, DrainMode.Standby), Is.Empty);

    [Test]
    public void a_node_that_is_not_in_standby_is_refused() =>
        Expect("drain.standby", s_drained with { Nodes = [Views.Node("a")] });

    [Test]
    public void a_node_that_is_offline_is_refused() =>
        Expect("drain.offline", s_drained with { Nodes = [Views.Node("a") with { Online = false }] });

    [Test]
    public void an_unknown_node_is_refused() => Expect("drain.offline", s_drained with { LocalNode = "elsewhere" });

    [Test]
    public void a_cluster_that_is_still_moving_resources_is_refused() =>
        Expect("drain.cluster-busy", s_drained with { IsDcIdle = false });

    [Test]
    public void an_active_resource_is_refused_by_name()
    {
        var refusal = Expect(
            "drain.active",
            s_drained with { Resources = [Views.Resource("vip", "a")], IsDcIdle = false });

        Assert.That(refusal.Why, Does.EndWith(": vip"));
    }

    [Test]
    public void a_long_list_of_active_resources_is_shortened()
    {
        var refusal = Expect(
            "drain.active",
            s_drained with { Resources = [.. Enumerable.Range(1, 6).Select(i => Views.Resource($"r{i}", "a"))] });

        Assert.That(refusal.Why, Does.EndWith(": r1, r2, r3, r4 …"));
    }

    [Test]
    public void in_standby_no_resource_may_stay_active() =>
        Expect("drain.active", s_drained with { Resources = [Views.Agent("a")] });

    [Test]
    public void without_a_drain_the_dc_must_be_idle()
    {
        var view = Views.Cluster with { Resources = [Views.Agent("a"), Views.Resource("vip", "a")] };

        Assert.That(DrainChecks.Check(view, DrainMode.None), Is.Empty);
        Expect("drain.cluster-busy", view with { IsDcIdle = false }, DrainMode.None);
        Expect("drain.offline", view with { Nodes = [Views.Node("a") with { Online = false }] }, DrainMode.None);
    }

    private static Issue Expect(string id, ClusterView view, DrainMode mode = DrainMode.Standby) =>
        DrainChecks.Check(view, mode).Expect(id)[0];
}
