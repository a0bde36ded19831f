using NUnit.Framework;

namespace PcmkKpatch.Tests.Checks;

public sealed class ReplicaChecksTests
{
    private static readonly Issue[] s_stranded =
        [Catalogue.DrainStranded.With("a", "db"), Catalogue.SurvivableStranded.With("a", "db")];

    [TestCase("-INFINITY")]
    [TestCase("-1")]
    [TestCase("")]
    [TestCase("-INFINITY", "-1000")]
    public void a_replica_that_is_behind_is_named_as_the_cause(params string[] scores)
    {
        var issues = Explain(Database(scores)).Expect("drain.stranded", "survivable.stranded");

        Assert.That(issues.Select(issue => issue.Why), Has.All.Contain("is behind").And.All.Contain(" r0 ("));
        Assert.That(issues.Select(issue => issue.Remedy), Has.None.Contain("allow_stranded"));
    }

    [TestCase]
    [TestCase("100")]
    [TestCase("-INFINITY", "5")]
    public void without_such_a_replica_the_cause_is_another_one(params string[] scores) =>
        Assert.That(Explain(Database(scores)), Is.EqualTo(s_stranded));

    [Test]
    public void a_database_that_may_stop_is_not_the_cause() =>
        Assert.That(ReplicaChecks.Explain(s_stranded, "a", Database("-1"), ["db"]), Is.EqualTo(s_stranded));

    [Test]
    public void the_replicas_of_a_primary_that_is_chosen_late_are_not_behind()
    {
        var pgsql = Of("pgsql", Database("-INFINITY", "-INFINITY"))
            .With("r0", node => node.Publishing(("db-data-status", "STREAMING|ASYNC")));
        var mariadb = Of("mariadb", Database(""));
        static ClusterView Of(string agent, ClusterView view) => view with
        {
            Resources = [.. view.Resources.Select(resource => resource with { Agent = $"ocf:heartbeat:{agent}" })],
        };

        Assert.That(Explain(pgsql), Is.EqualTo(s_stranded));
        Assert.That(Explain(mariadb), Is.EqualTo(s_stranded));
    }

    [Test]
    public void a_primary_in_a_guest_node_leaves_with_its_host()
    {
        var view = Database("-1");
        view = view with
        {
            Nodes = [.. view.Nodes, Views.Node("guest") with { IsMember = false, GuestOf = "vm" }],
            Resources = [Views.Resource("db", "guest", "Promoted"), view.Resources[1], Views.Resource("vm", "a")],
        };

        Assert.That(Explain(view).Select(issue => issue.Why), Has.All.Contain("is behind"));
    }

    private static IEnumerable<Issue> Explain(ClusterView view) => ReplicaChecks.Explain(s_stranded, "a", view, []);

    // The primary is on a, and each score is that of a replica.
    private static ClusterView Database(params string[] scores) => Views.Cluster with
    {
        Nodes =
            [Views.Node("a"), .. scores.Select((score, at) => Views.Node($"r{at}").Publishing(("master-db", score)))],
        Resources =
        [
            Views.Resource("db", "a", "Promoted"),
            .. scores.Select((_, at) => Views.Resource("db", $"r{at}", "Unpromoted")),
        ],
    };
}
