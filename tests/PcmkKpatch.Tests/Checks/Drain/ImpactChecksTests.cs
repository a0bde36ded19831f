using NUnit.Framework;

namespace PcmkKpatch.Tests.Checks;

public sealed class ImpactChecksTests
{
    private static readonly Forecast s_quiet = Forecast.OfDrain("a", [], []);

    private static readonly ClusterView s_view = Views.Cluster with
    {
        Resources =
        [
            Views.Resource("lock", "a"),
            Views.Resource("lock", "b"),
            Views.Resource("single", "a"),
            Views.Resource("db", "a", "Promoted"),
            Views.Resource("db", "b", "Unpromoted"),
        ],
    };

    private static readonly ClusterView s_alone = s_view.With("b", node => node with { Standby = true });

    [Test]
    public void a_drain_is_refused_if_all_other_nodes_are_in_standby()
    {
        var refusal = ImpactChecks.CheckOthers("a", s_alone, []).Expect("fleet.standby")[0];

        Assert.That(refusal.Remedy, Does.StartWith("pcs node unstandby b. "));
    }

    [Test]
    public void no_other_node_is_needed_if_no_service_must_move()
    {
        ResourceView[] resources =
        [
            Views.Agent("a"),
            Views.Resource("fence", "a") with { Agent = "stonith:fence_ipmilan" },
            Views.Resource("web", "a"),
            Views.Resource("shop-podman-0", "a") with { Bundle = "shop" },
            Views.Resource("mail", null),
        ];

        ImpactChecks.CheckOthers("a", s_alone with { Resources = resources }, ["web", "shop"]).Expect();
    }

    [Test]
    public void only_other_members_count_that_are_in_standby()
    {
        NodeView[] single = [Views.Node("a"), Views.Node("far") with { IsMember = false, Standby = true }];

        ImpactChecks.CheckOthers("a", s_view, []).Expect();
        ImpactChecks.CheckOthers("a", s_alone.With("b", node => node with { Pending = true }), []).Expect();
        ImpactChecks.CheckOthers("a", s_view with { Nodes = single }, []).Expect();
    }

    [Test]
    public void a_drain_that_only_moves_resources_passes() => Expect([], s_quiet with
    {
        Moves = [new("web", "a", "b")],
        Migrations = [new("vm", "a", "b")],
        StopsOfClones = ["lock", "lock:0"],
        OtherMoves = [new("follower", "b", "b")],
        Demotions = [new("db", "a")],
        Promotions = [new("db", "b")],
    });

    [Test]
    public void a_drain_that_would_fence_is_refused_with_the_nodes()
    {
        var refusal = Expect(["drain.forecast-fence"], s_quiet with { Fences = ["a"] })[0];

        Assert.That(refusal.Why, Does.EndWith("fence a"));
    }

    [Test]
    public void a_resource_that_cannot_run_elsewhere_is_refused_by_name()
    {
        var refusal = Expect(["drain.stranded"], s_quiet with { Stops = [new("web", "a"), new("follower", "b")] })[0];

        Assert.That(refusal.Why, Does.EndWith(": web, follower"));
    }

    // The address only starts after the database.
    [TestCase("b", 1_000_000, "drain.failed-elsewhere")]
    [TestCase("b", 1, "drain.stranded")]
    [TestCase("a", 1_000_000, "drain.stranded")]
    public void a_failure_on_another_node_is_not_reported_as_a_constraint_problem(string node, int count, string id)
    {
        var forecast = s_quiet with { Stops = [new("db", "a"), new("address", "a")] };
        FailCount[] failures = [new("db", node, count, 1_000_000), new("other", "b", 1_000_000, 1_000_000)];

        CheckDrain(forecast, s_view, [], failures).Expect(id);
    }

    [Test]
    public void missing_capacity_is_not_reported_as_a_constraint_problem()
    {
        var forecast = s_quiet with { Stops = [new("web", "a"), new("pinned", "a")], LackingCapacity = ["web"] };
        var refusals = Expect(["drain.capacity", "drain.stranded"], forecast);

        Assert.That(refusals[0].Why, Does.Contain("web").And.Not.Contain("pinned"));
        Assert.That(refusals[0].Remedy, Does.Contain("utilization").And.Not.Contain("constraint"));
        Assert.That(refusals[1].Why, Does.Contain("pinned").And.Not.Contain("web"));
        Assert.That(
            ImpactChecks.CheckLoss(forecast, s_view, ["pinned"]).Single().Id, Is.EqualTo("survivable.capacity"));
        Assert.That(CheckDrain(forecast, s_view, ["web", "pinned"]), Is.Empty);
    }

    [TestCase("web")]
    [TestCase("web:1")]
    public void a_resource_in_allow_stranded_passes(string resource) =>
        Assert.That(CheckDrain(s_quiet with { Stops = [new(resource, "a")] }, s_view, ["web"]), Is.Empty);

    // If no other instance runs, the service is gone. This holds for every kind of clone.
    [TestCase("single")]
    [TestCase("unknown")]
    public void the_last_instance_of_a_clone_is_stranded_like_any_resource(string clone) =>
        Expect(["drain.stranded"], s_quiet with { StopsOfClones = [clone] });

    // The virtual machine "vm" runs the guest node, and cannot leave node a.
    [TestCase("a b guest", false, null)]
    [TestCase("a b guest", true, null)]
    [TestCase("a guest", false, "drain.stranded")]
    [TestCase("a guest", true, "drain.capacity")]
    public void a_clone_may_stop_on_a_guest_node_if_another_instance_runs(string nodes, bool lacksCapacity, string? id)
    {
        var forecast = s_quiet with
        {
            Stops = [new("vm", "a"), new("guest", "a"), new("web", "guest")],
            StopsOfClones = ["web"],
            LackingCapacity = lacksCapacity ? ["vm", "guest", "web"] : [],
        };
        var view = s_view with { Resources = [.. On("web", nodes).Select(web => web with { IsClone = true })] };

        CheckDrain(forecast, view, ["vm", "guest"]).Expect(id);
    }

    [Test]
    public void a_promoted_instance_needs_another_promoted_one()
    {
        var demoted = s_quiet with { Demotions = [new("db", "a")], StopsOfClones = ["db"] };
        var refusal = Expect(["drain.stranded"], demoted)[0];

        Assert.That(refusal.Why, Does.EndWith(": db (as promoted)"));
        Assert.That(
            CheckDrain(
                demoted,
                s_view with
                {
                    Resources = [Views.Resource("db", "a", "Promoted"), Views.Resource("db", "b", "Promoted")],
                },
                []),
            Is.Empty);
        Assert.That(CheckDrain(demoted, s_view, ["db"]), Is.Empty);
    }

    [Test]
    public void a_demotion_on_another_node_is_refused_if_no_primary_is_left()
    {
        var demoted = s_quiet with { Demotions = [new("db", "b")] };
        var view = s_view with { Resources = [Views.Resource("db", "b", "Promoted")] };

        Expect([], demoted);
        Assert.That(CheckDrain(demoted, view, []).Expect("drain.stranded")[0].Why, Does.EndWith(": db (as promoted)"));
    }

    [Test]
    public void each_instance_of_a_unique_clone_is_a_service()
    {
        ResourceView Door(int number, string on) =>
            Views.Resource("door", on) with { IsClone = true, UniqueInstance = $"door:{number}" };
        var view = s_view with { Resources = [Door(0, "a"), Door(1, "b")] };
        var stopped = s_quiet with { StopsOfClones = ["door:0"] };

        Assert.That(CheckDrain(stopped, view, []).Expect("drain.stranded")[0].Why, Does.EndWith(": door:0"));
        Assert.That(ServiceMap.Of(view).FindInterrupted(stopped), Is.EqualTo(["door:0"]));
        CheckDrain(stopped, view, ["door"]).Expect();
        CheckDrain(s_quiet with { Moves = [new("door:0", "a", "b")] }, view, []).Expect();
    }

    // The scheduler lists the parts of a replica separately: its resource, its container and its connection.
    [Test]
    public void a_stopped_bundle_replica_is_fine_if_another_one_runs()
    {
        ResourceView Part(string id, string agent, string on) =>
            Views.Resource(id, on) with { Bundle = "shop", Agent = agent };
        ClusterView view = s_view with
        {
            Resources =
            [
                Part("till", "ocf:x:till", "shop-0"),
                Part("shop-podman-0", "ocf:x:podman", "a"),
                Part("shop-0", "ocf:x:remote", "a"),
                Part("till", "ocf:x:till", "shop-1"),
                Part("shop-podman-1", "ocf:x:podman", "b"),
                Part("shop-1", "ocf:x:remote", "b"),
            ],
        };
        ResourcePlacement[] replica = [new("till", "shop-0"), new("shop-podman-0", "a"), new("shop-0", "a")];
        ResourcePlacement[] both = [.. replica, new("till", "shop-1"), new("shop-podman-1", "b"), new("shop-1", "b")];

        Assert.That(CheckDrain(s_quiet with { Stops = replica }, view, []), Is.Empty);
        Assert.That(ImpactChecks.CheckLoss(s_quiet with { Stops = replica }, view, []), Is.Empty);
        Assert.That(
            CheckDrain(s_quiet with { Stops = both }, view, []).Single().Why,
            Does.EndWith(": shop"));
        Assert.That(CheckDrain(s_quiet with { Stops = both }, view, ["shop"]), Is.Empty);
        Assert.That(
            CheckDrain(
                s_quiet with { Stops = replica },
                view with { Resources = [.. view.Resources.Where(r => r.Id != "till" || r.Nodes[0] == "shop-0")] },
                []).Single().Why,
            Does.EndWith(": shop"), "a container without its service is useless");
        var demoted = s_quiet with { Stops = replica, Demotions = [new("till", "shop-0")] };
        Assert.That(CheckDrain(demoted, view, []).Single().Why, Does.Contain("shop"));
        Assert.That(CheckDrain(demoted with { Promotions = [new("till", "shop-1")] }, view, []), Is.Empty);
    }

    [Test]
    public void a_busy_cluster_is_refused_with_its_pending_actions()
    {
        var refusal = Expect(
            ["drain.forecast-busy"],
            s_quiet with { Pending = [.. Enumerable.Range(1, 6).Select(i => $"start r{i} on b")] })[0];

        Assert.That(refusal.Why, Does.EndWith(": start r1 on b, start r2 on b, start r3 on b, start r4 on b …"));
    }

    [Test]
    public void all_issues_are_reported() =>
        Expect(
            ["drain.forecast-busy", "drain.forecast-fence", "drain.stranded"],
            s_quiet with
            {
                Pending = ["fence c"],
                Fences = ["b"],
                Stops = [new("web", "a")],
            });

    [Test]
    public void a_node_passes_if_all_resources_survive_its_loss() =>
        Assert.That(
            ImpactChecks.CheckLoss(
                s_quiet with { Moves = [new("web", "a", "b")], StopsOfClones = ["lock"] },
                s_view,
                []),
            Is.Empty);

    [Test]
    public void a_node_is_refused_if_its_loss_would_strand_a_resource()
    {
        var refusal = ImpactChecks.CheckLoss(s_quiet with { Stops = [new("web", "a")] }, s_view, []).Single();

        Assert.That(refusal.Id, Is.EqualTo("survivable.stranded"));
        Assert.That(refusal.Why, Does.EndWith(": web"));
    }

    // "store" starts after "lock". With interleave=true, it only runs where "lock" runs.
    [TestCase("a b", "a b", "drain.interleave")]
    [TestCase("a b", "b", "drain.interleave")]
    [TestCase("a b", "a", null, Description = "it runs on no other node")]
    [TestCase("b", "b", null, Description = "no lock starts when the node returns")]
    [TestCase("a", "a b", null, Description = "it would stop on b")]
    [TestCase("a b", "a b guest", null, Description = "it would stop on the guest")]
    public void a_clone_that_restarts_when_the_node_returns_is_refused(string locks, string stores, string? id)
    {
        ResourceView[] resources = [.. On("lock", locks), .. On("store", stores)];
        var unmanaged = resources.Select(resource => resource with { Managed = false });

        CheckReturn(resources).Expect(id);
        CheckReturn([.. unmanaged]).Expect();
    }

    [TestCase("Promoted", "drain.interleave")]
    [TestCase("Unpromoted", null)]
    public void a_clone_that_waits_for_a_promotion_restarts_if_the_node_is_promoted_again(string role, string? id) =>
        CheckReturn(
            [Views.Resource("lock", "a", role), Views.Resource("lock", "b", "Promoted"), .. On("store", "b")],
            isAfterPromotion: true).Expect(id);

    [TestCase("lock-clone", "store")]
    [TestCase("store-clone", "lock")]
    public void a_bundle_counts_as_a_clone_on_the_nodes_of_its_containers(string bundle, string other)
    {
        var members = On("container", "a b").Append(Views.Resource("content", "guest"));

        CheckReturn([.. members.Select(member => member with { Bundle = bundle }), .. On(other, "a b")])
            .Expect("drain.interleave");
    }

    private static IEnumerable<ResourceView> On(string resource, string nodes) =>
        nodes.Split(' ').Select(node => Views.Resource(resource, node));

    private static IEnumerable<Issue> CheckReturn(ResourceView[] resources, bool isAfterPromotion = false)
    {
        var (first, then) = (new CloneMembers("lock-clone", ["lock"]), new CloneMembers("store-clone", ["store"]));
        CloneOrder[] orders = [new(first, then, isAfterPromotion), new(first, then, isAfterPromotion)];
        var guest = Views.Node("guest") with { IsMember = false, GuestOf = "container" };
        var view = Views.Cluster with { Nodes = [.. Views.Cluster.Nodes, guest], Resources = resources };
        return ImpactChecks.CheckReturn("a", view, orders);
    }

    private static IEnumerable<Issue> CheckDrain(
        Forecast forecast, ClusterView view, string[] mayStop, params FailCount[] failures) =>
        ImpactChecks.CheckDrain(forecast, view, mayStop, () => failures);

    private static List<Issue> Expect(string[] ids, Forecast forecast) =>
        CheckDrain(forecast, s_view, []).Expect(ids);
}
