using NUnit.Framework;

namespace PcmkKpatch.Tests.Checks;

public sealed class BaselineTests
{
    private static readonly ClusterView s_before = With(
        Views.Resource("vip", "a"),
        Views.Resource("web", "a"),
        Views.Resource("web", "b"),
        Views.Resource("db", "a", "Promoted"),
        Views.Resource("db", "b", "Unpromoted"),
        Views.Resource("spare", null));

    [Test]
    public void nothing_is_missing_in_an_equal_view() => Assert.That(Missing(s_before), Is.Empty);

    [Test]
    public void a_resource_that_runs_on_another_node_is_not_missing() => Assert.That(
        Missing(Instead("vip", Views.Resource("vip", "b"))), Is.Empty);

    [Test]
    public void a_resource_that_stopped_is_missing() => Assert.That(
        Missing(Instead("vip", Views.Resource("vip", null))), Is.EqualTo(new[] { "vip is down" }));

    [Test]
    public void a_stopped_clone_instance_is_missing() =>
        Assert.That(
            Missing(Instead("web", Views.Resource("web", null), Views.Resource("web", "b"))),
            Is.EqualTo(new[] { "web is active 1 of 2 times" }));

    // pcs resource ban web-clone b
    [TestCase(false)]
    [TestCase(true)]
    public void a_clone_instance_that_stopped_on_another_node_is_only_missing_if_it_failed(bool hasFailed)
    {
        var stopped = Views.Resource("web", null) with { FailCount = hasFailed ? 1 : 0 };

        Assert.That(
            Missing(Instead("web", Views.Resource("web", "a"), stopped)), hasFailed ? Is.Not.Empty : Is.Empty);
    }

    [Test]
    public void a_clone_with_a_lower_clone_max_is_not_missing() => Assert.That(
        Missing(Instead("web", Views.Resource("web", "b"))), Is.Empty);

    [Test]
    public void a_lost_promotion_is_missing() =>
        Assert.That(
            Missing(Instead("db", Views.Resource("db", "a", "Unpromoted"), Views.Resource("db", "b", "Unpromoted"))),
            Is.EqualTo(new[] { "db is promoted 0 of 1 times" }));

    // Two instances of a database. After the run, the other one is promoted.
    [TestCase("100", "100", true)]
    [TestCase("100", "1000", true)]
    [TestCase("100", "10", false)]
    [TestCase("100", "-INFINITY", false)]
    [TestCase("100", null, false)]
    [TestCase("INFINITY", "100", false)]
    [TestCase("10", "INFINITY", true)]
    [TestCase(null, null, true)]
    [TestCase("?", "-1000", true)]
    public void a_replica_that_has_not_caught_up_is_missing(string? before, string? after, bool isBack)
    {
        static NodeView Scored(string name, string? score) =>
            score is null ? Views.Node(name) : Views.Node(name).Publishing(("master-db", score));
        var then = s_before with { Nodes = [Scored("a", "150"), Scored("b", before)] };
        var now = Instead("db", Views.Resource("db", "a", "Unpromoted"), Views.Resource("db", "b", "Promoted")) with
        {
            Nodes = [Scored("a", after), Scored("b", "150")],
        };

        Assert.That(
            Baseline.Missing(Baseline.Of(then), now),
            isBack ? Is.Empty : Has.One.StartsWith("db has not caught up on every node"));
    }

    // PostgreSQL on three nodes. Node b was drained, and its replica has started again.
    [TestCase("STREAMING|ASYNC", "STREAMING|POTENTIAL", "STREAMING|ASYNC", true)]
    [TestCase("STREAMING|ASYNC", "CATCHUP|ASYNC", "STREAMING|ASYNC", false)]
    [TestCase("DISCONNECT", "STREAMING|ASYNC", "DISCONNECT", true)]
    [TestCase("DISCONNECT", "DISCONNECT", "DISCONNECT", false)]
    [TestCase("CATCHUP|ASYNC", "DISCONNECT", "STREAMING|ASYNC", false)]
    public void a_postgresql_replica_that_streamed_before_must_stream_again(
        string ofCBefore, string ofB, string ofC, bool isBack)
    {
        ClusterView Replicating(string toB, string toC) => With(
            Views.Resource("db", "a", "Promoted") with { Agent = "ocf:heartbeat:pgsql" },
            Views.Resource("db", "b", "Unpromoted") with { Agent = "ocf:heartbeat:pgsql" },
            Views.Resource("db", "c", "Unpromoted") with { Agent = "ocf:heartbeat:pgsql" }) with
        {
            Nodes =
            [
                Views.Node("a").Publishing(("db-data-status", "LATEST")),
                Views.Node("b").Publishing(("db-data-status", toB)),
                Views.Node("c").Publishing(("db-data-status", toC)),
            ],
        };

        Assert.That(
            Baseline.Missing(Baseline.Of(Replicating("STREAMING|SYNC", ofCBefore)), Replicating(ofB, ofC)),
            isBack ? Is.Empty : Has.One.StartsWith("db has not caught up on every node"));
    }

    // DRBD with two primaries. Node a has returned, and copies the data from b. Without a monitor, its score never
    // rises again.
    [TestCase("10000", true, true)]
    [TestCase("10", true, false)]
    [TestCase("10", false, true)]
    public void one_of_several_promoted_instances_must_catch_up_too_if_it_is_monitored(
        string score, bool isMonitored, bool isBack)
    {
        ResourceView Promoted(string node) =>
            Views.Resource("db", node, "Promoted") with { HasPromotedMonitor = isMonitored };
        ClusterView Scored(string ofA) => With(Promoted("a"), Promoted("b")) with
        {
            Nodes =
            [
                Views.Node("a").Publishing(("master-db", ofA)), Views.Node("b").Publishing(("master-db", "10000")),
            ],
        };

        Assert.That(
            Baseline.Missing(Baseline.Of(Scored("10000")), Scored(score)),
            isBack ? Is.Empty : Has.One.StartsWith("db has not caught up on every node"));
    }

    [Test]
    public void the_score_of_redis_does_not_count()
    {
        static ClusterView Scored(string score) => With(
            Views.Resource("db", "a", "Promoted") with { Agent = "ocf:heartbeat:redis" },
            Views.Resource("db", "b", "Unpromoted") with { Agent = "ocf:heartbeat:redis" }) with
        {
            Nodes = [Views.Node("b").Publishing(("master-db", score))],
        };
        Assert.That(Baseline.Missing(Baseline.Of(Scored("15")), Scored("11")), Is.Empty);
    }

    [Test]
    public void the_nodes_of_promoted_instances_are_known() =>
        Assert.That(
            Baseline.Of(With(Views.Resource("db", "a", "Unpromoted"), Views.Resource("db", "b", "Promoted")))["db"]
                .PromotedNodes,
            Is.EqualTo(new[] { "b" }));

    [Test]
    public void a_promotion_that_moved_is_not_missing() =>
        Assert.That(
            Missing(Instead("db", Views.Resource("db", "a", "Unpromoted"), Views.Resource("db", "b", "Promoted"))),
            Is.Empty);

    [Test]
    public void a_resource_that_failed_since_the_baseline_is_missing() =>
        Assert.That(
            Missing(Instead("vip", Views.Resource("vip", "b") with { Failed = true })),
            Is.EqualTo(new[] { "vip is failed or blocked" }));

    [Test]
    public void a_resource_that_failed_before_the_baseline_is_not_missing()
    {
        var before = Baseline.Of(Instead("vip", Views.Resource("vip", "a") with { Failed = true }));

        Assert.That(
            Baseline.Missing(before, Instead("vip", Views.Resource("vip", "a") with { Blocked = true })), Is.Empty);
    }

    [Test]
    public void a_resource_that_the_administrator_disabled_is_not_missing()
    {
        using (Assert.EnterMultipleScope())
        {
            Assert.That(Missing(Instead("vip")), Is.Empty, "deleted");
            Assert.That(
                Missing(Instead("vip", Views.Resource("vip", null) with { Disabled = true })), Is.Empty, "disabled");
            Assert.That(
                Missing(Instead("vip", Views.Resource("vip", null) with { Managed = false })), Is.Empty, "unmanaged");
        }
    }

    [Test]
    public void an_instance_that_the_administrator_disabled_elsewhere_is_not_missing()
    {
        var failed = Views.Resource("web", null) with { FailCount = 1 };
        var stopped = Instead("web", Views.Resource("web", "a"), failed);
        using (Assert.EnterMultipleScope())
        {
            Assert.That(Missing(stopped.With("b", n => n with { Standby = true })), Is.Empty, "in standby");
            Assert.That(Missing(stopped.With("b", n => n with { Maintenance = true })), Is.Empty, "in maintenance");
            Assert.That(Missing(stopped.With("b", n => n with { Online = false })), Is.Empty, "offline");
            Assert.That(Missing(stopped with { Nodes = [Views.Node("a")] }), Is.Empty, "removed from the cluster");
            Assert.That(
                Missing(stopped.With("c", n => n with { Standby = true })), Is.Not.Empty, "where there was none");
            var both = Instead("web", Views.Resource("web", null), Views.Resource("web", null));
            Assert.That(Missing(both.With("b", n => n with { Standby = true })), Is.Not.Empty, "here, too");
        }
    }

    // You removed the package from the other node, or a constraint keeps the agent off it.
    [Test]
    public void our_own_agent_is_never_missing() => Assert.That(
        Baseline.Missing(Baseline.Of(With(Views.Agent("a"), Views.Agent("b"))), With(Views.Agent("a"))), Is.Empty);

    [Test]
    public void a_stale_instance_on_another_node_does_not_replace_a_missing_one()
    {
        var here = Instead("web", Views.Resource("web", null), Views.Resource("web", "b"));
        var moved = Instead("vip", Views.Resource("vip", "b"));
        using (Assert.EnterMultipleScope())
        {
            Assert.That(Missing(here.With("b", n => n with { Online = false })), Is.Not.Empty, "not fenced yet");
            Assert.That(Missing(here.With("b", n => n with { Maintenance = true })), Is.Not.Empty, "maintenance");
            Assert.That(Missing(moved.With("b", n => n with { Maintenance = true })), Is.Empty, "moved there");
        }
    }

    [Test]
    public void a_resource_that_was_added_later_does_not_matter() => Assert.That(
        Missing(s_before with { Resources = [.. s_before.Resources, Views.Resource("new", null)] }), Is.Empty);

    [Test]
    public void active_resources_are_listed_once_and_sorted()
    {
        var view = With(
            Views.Resource("web", "a"),
            Views.Resource("db", "a"),
            Views.Resource("web", "a"),
            Views.Resource("vip", "b"),
            Views.Resource("off", null));

        Assert.That(view.ActiveOn("a"), Is.EqualTo(new[] { "db", "web" }));
    }

    private static ClusterView With(params ResourceView[] resources) => Views.Cluster with { Resources = resources };

    private static ClusterView Instead(string id, params ResourceView[] resources) =>
        s_before with { Resources = [.. s_before.Resources.Where(r => r.Id != id), .. resources] };

    private static IReadOnlyList<string> Missing(ClusterView now) => Baseline.Missing(Baseline.Of(s_before), now);
}
