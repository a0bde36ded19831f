using NUnit.Framework;

namespace PcmkKpatch.Tests.Checks;

public sealed class MoveChecksTests
{
    private static readonly Moment s_now = new(new DateTimeOffset(2026, 3, 1, 22, 0, 0, TimeSpan.Zero), TimeSpan.Zero);
    private static readonly ResourceView s_web = Views.Resource("web", "a");

    [Test]
    public void managed_and_healthy_resources_may_move() => Expect([], s_web);

    [Test]
    public void a_blocked_unmanaged_or_orphaned_resource_is_refused_with_one_reason()
    {
        Expect(["drain.blocked"], s_web with { Blocked = true, Managed = false });
        Expect(["drain.orphaned"], s_web with { Orphaned = true, Managed = false });
        Expect(["drain.unmanaged"], s_web with { Managed = false });
    }

    [Test]
    public void each_resource_is_named_once() =>
        Expect(["drain.unmanaged"], s_web with { Managed = false }, s_web with { Managed = false });

    [Test]
    public void resources_that_are_stopped_or_elsewhere_do_not_matter() =>
        Expect(
            [],
            Views.Resource("web", "b") with { Managed = false },
            Views.Resource("db", null) with { Managed = false, Blocked = true });

    [Test]
    public void our_own_agent_must_be_managed_because_a_drain_waits_until_it_has_stopped() =>
        Expect(["drain.unmanaged"], Views.Agent("a") with { Managed = false });

    [Test]
    public void in_maintenance_mode_no_resource_is_reported_as_unmanaged()
    {
        var view = Views.Cluster with { Maintenance = true, Resources = [s_web with { Managed = false }] };

        Assert.That(MoveChecks.Check("a", view, [], [], s_now), Is.Empty);
    }

    [Test]
    public void the_checked_node_counts_not_the_local_one()
    {
        ResourceView[] unmanaged = [s_web with { Managed = false }, Views.Resource("db", "b") with { Managed = false }];
        var view = Views.Cluster with { Resources = unmanaged };

        Assert.That(MoveChecks.Check("b", view, [], [], s_now).Single().Why, Does.StartWith("db "));
    }

    [TestCase("cli-ban-db-on-a", "db", "a", "drain.leftover-constraint", Description = "it could not come back")]
    [TestCase("cli-prefer-db", "db", "a", "drain.leftover-constraint", Description = "it would come back")]
    [TestCase("cli-prefer-web", "web", "b", "drain.leftover-constraint", Description = "it would not come back")]
    [TestCase("cli-ban-db-on-a", "db", "", "drain.leftover-constraint", Description = "it may name any node")]
    [TestCase("cli-ban-web-on-b", "web", "b", null)]
    [TestCase("cli-prefer-db", "db", "b", null)]
    public void a_leftover_move_constraint_is_refused_if_it_matters_on_this_node(
        string id, string resource, string node, string? refusal) =>
        Check([new MoveConstraint(id, resource, node, null)], []).Expect(refusal);

    [TestCase(-1, false)]
    [TestCase(0, false)]
    [TestCase(1, true)]
    public void an_expired_constraint_is_ignored(int seconds, bool refused) =>
        Check([new MoveConstraint("cli-ban-web-on-a", "web", "a", s_now.Wall.AddSeconds(seconds))], [])
            .Expect(refused ? "drain.leftover-constraint" : null);

    [TestCase("b", 3, 3, true)]
    [TestCase("b", 1_000_000, 1_000_000, true)]
    [TestCase("b", 2, 3, false)]
    [TestCase("b", 9, 0, false)]
    [TestCase("a", 3, 3, false)]
    public void a_resource_that_failed_too_often_on_another_node_is_refused(
        string node, int count, int threshold, bool refused) =>
        Check([], [new FailCount("web", node, count, threshold)]).Expect(refused ? "drain.failcount" : null);

    // Pacemaker 2.0 writes it in the second form.
    [TestCase("ocf:pcmk:kpatch", false)]
    [TestCase("ocf::pcmk:kpatch", false)]
    [TestCase("ocf:heartbeat:kpatch", true)]
    [TestCase("", true)]
    public void only_our_own_agent_may_have_failed_on_another_node(string agent, bool refused)
    {
        var view = Views.Cluster with { Resources = [s_web with { Agent = agent }] };

        MoveChecks.Check("a", view, [], [new FailCount("web", "b", 3, 3)], s_now)
            .Expect(refused ? "drain.failcount" : null);
    }

    [Test]
    public void failures_of_resources_that_do_not_run_here_do_not_matter() =>
        Assert.That(Check([], [new FailCount("db", "b", 3, 3)]), Is.Empty);

    private static IEnumerable<Issue> Check(MoveConstraint[] leftOvers, FailCount[] failCounts) =>
        MoveChecks.Check("a", Views.Cluster with { Resources = [s_web] }, leftOvers, failCounts, s_now);

    private static void Expect(string[] ids, params ResourceView[] resources) =>
        MoveChecks.Check("a", Views.Cluster with { Resources = resources }, [], [], s_now).Expect(ids);
}
