using NUnit.Framework;

namespace PcmkKpatch.Tests.Checks;

public sealed class FindingListTests
{
    private static readonly ClusterView s_three =
        Views.Cluster with { Nodes = [Views.Node("n1"), Views.Node("n2"), Views.Node("n3")] };

    [Test]
    public void no_issue_follows_from_itself()
    {
        var effects = Causes.All.ToLookup(rule => rule.Cause, rule => rule.Effect);
        foreach (var cause in effects)
        {
            var reached = cause.ToHashSet();
            while (reached.SelectMany(id => effects[id]).Except(reached).ToList() is { Count: > 0 } more)
                reached.UnionWith(more);
            Assert.That(reached, Does.Not.Contain(cause.Key));
        }
    }

    [TestCase("n1", "db web")]
    [TestCase("n1", "db")]
    [TestCase("n1", "db mail", "survivable.stranded")]
    [TestCase("n2", "db", "survivable.stranded")]
    public void a_crash_is_only_named_if_it_strands_more_than_the_drain(string node, string lost, string? id = null) =>
        Show(
            new(Catalogue.DrainStranded.With("n1", (string[])["db", "web"]), "n1"),
            new(Catalogue.SurvivableStranded.With(node, lost.Split(' ').ToList()), node)).Expect("drain.stranded", id);

    [Test]
    public void a_node_without_the_agent_is_one_finding() =>
        Show([.. Silence("n2"), new(Catalogue.NodeWithoutAgent.With("n2", "start it"))]).Expect("node.without-agent");

    [Test]
    public void the_silence_of_another_node_is_not_hidden() =>
        Show([.. Silence("n3"), new(Catalogue.NodeWithoutAgent.With("n2", "start it"))])
            .Expect("plan.unknown", "node.without-agent");

    [Test]
    public void a_disabled_agent_explains_the_silence_of_all_nodes() =>
        Show([.. Silence("n2"), .. Silence("n3"), new(Catalogue.AgentDisabled.With("kpatch"))])
            .Expect("agent.disabled");

    [Test]
    public void a_warning_does_not_hide_an_error() => Show(
        new(Catalogue.DrainUnmanaged.With("db", "n1") with { Severity = Severity.Warning }, "n1"),
        new(Catalogue.SurvivableStranded.With("n1", "db"), "n1")).Expect("survivable.stranded", "drain.unmanaged");

    [TestCase("crm_simulate: exit code 70")]
    [TestCase("corosync-quorumtool -s: exit code 1", "survivable.unknown")]
    public void a_tool_that_fails_is_named_once(string reason, string? id = null) => Show(
        new(Catalogue.DrainForecastUnknown.With("crm_simulate: exit code 70"), "n1"),
        new(Catalogue.SurvivableUnknown.With(reason), "n1")).Expect("drain.forecast-unknown", id);

    [TestCase(true)]
    [TestCase(false, "drain.stranded")]
    public void missing_nodes_only_explain_what_is_stranded_on_the_last_one(bool isLast, string? id = null)
    {
        var view = s_three.With("n2", node => node with { Online = false })
            .With("n3", node => node with { Standby = isLast });
        Finding[] found =
            [new(Catalogue.ClusterMemberOffline.With("n2")), new(Catalogue.DrainStranded.With("n1", "db"), "n1")];

        new FindingList(view.Nodes).WithoutEffects(found, found).Select(finding => finding.Issue)
            .Expect("cluster.member-offline", id);
    }

    [TestCase("schedule.window")]
    [TestCase("kernel.transition", "plan.waiting")]
    public void a_node_that_reports_a_finding_does_not_repeat_it(string reported, string? id = null) => Show(
        new(Catalogue.ScheduleWindow.With("wait")),
        new(Report($"waiting {reported}: no word of (schedule.window) counts"), "n2")).Expect("schedule.window", id);

    [Test]
    public void a_node_that_a_reason_only_mentions_is_not_explained_by_it() => Show(
        new(Catalogue.TokenParked.With("n1", "today", "it has lost n2 at noon")),
        new(Catalogue.FleetSilent.With("n2"), "n2")).Expect("token.parked", "fleet.silent");

    [Test]
    public void each_published_issue_has_its_values_again()
    {
        foreach (var kind in Catalogue.All.Where(kind => !kind.Why.Contains("}{", StringComparison.Ordinal)))
        {
            var issue = kind.With([.. kind.Placeholders.Select(name => name.ToUpperInvariant())]);

            var read = NodeFindings.Parse(new NodeFindings(DateTimeOffset.UnixEpoch, [issue]).Text)!.Issues.Single();

            Assert.That(read.Values, Is.EqualTo(issue.Values), kind.Id);
        }
    }

    [Test]
    public void what_several_nodes_find_in_themselves_names_each_once()
    {
        var issue = Catalogue.ClockUnsynchronized.With();

        var joined = Show(new(issue, "n3", true), new(issue, "n2", true), new(issue, "n2", true)).Single();

        Assert.That(
            (joined.Why, joined.Remedy, joined.Node),
            Is.EqualTo(($"n2, n3: {issue.Why}", "type this on n2, n3", "n2, n3")));
    }

    [TestCase("n1")]
    [TestCase(null)]
    public void a_finding_of_this_node_or_of_the_cluster_stays_as_it_is(string? node) => Assert.That(
        Show(new Finding(Catalogue.FencingDisabled.With(), node)), Is.EqualTo([Catalogue.FencingDisabled.With()]));

    [Test]
    public void findings_that_only_differ_in_their_node_are_one()
    {
        var joined = Show(
            new(Catalogue.ClusterMemberOffline.With("n2")), new(Catalogue.ClusterMemberOffline.With("n3"))).Single();

        Assert.That(joined.Why, Does.Match("n2.*n3"));
        Assert.That(joined.Remedy, Does.Match("pcs cluster start n2.*n3"));
    }

    [Test]
    public void a_joined_finding_has_the_command_for_each_node()
    {
        static Finding Of(string node) =>
            new(Catalogue.FencingNoDevice.With(node) with { Command = $"fix {node}" }, node);

        Assert.That(Show(Of("n2"), Of("n3")).Single().Command, Is.EqualTo("fix n2; fix n3"));
    }

    private static Issue Report(string state) => PublishedWork.WithRemedy(
        Catalogue.PlanWaiting.With("n2", state), Views.Node("n2").Publishing((AttributeNames.State, state)));

    private static Finding[] Silence(string node) =>
    [
        new(Catalogue.PlanUnknown.With(node, "it is silent"), node),
        new(Catalogue.FleetUnknown.With("kernel", node)),
        new(Catalogue.FleetProductUnknown.With(node)),
    ];

    private static IReadOnlyList<Issue> Show(params Finding[] found)
    {
        var list = new FindingList(s_three.Nodes);
        return list.Join(list.WithoutEffects(found, found), "n1");
    }
}
