using NUnit.Framework;

namespace PcmkKpatch.Tests.Input;

/// <summary>A name in a parameter is matched if its meaning is clear, and reported if it is not.</summary>
public sealed class NameMatchTests
{
    private static readonly ClusterView s_view = Views.Cluster with
    {
        Resources =
        [
            Views.Resource("ip", on: null) with { Group = "shop" },
            Views.Resource("web", on: null) with { Group = "shop" },
            Views.Resource("db", on: null) with { IsClone = true, CloneId = "db-clone" },
            Views.Resource("vip", on: null) with { IsClone = true, CloneId = "vips", UniqueInstance = "vip:0" },
            Views.Resource("vip", on: null) with { IsClone = true, CloneId = "vips", UniqueInstance = "vip:1" },
            Views.Resource("mq", on: null) with { Bundle = "queue" },
        ],
    };

    [TestCase("", "ip web db vip:0 vip:1 queue")]
    [TestCase("shop", "db vip:0 vip:1 queue")]
    [TestCase("WEB db-clone vips queue", "ip")]
    [TestCase("shop,db,vip:1,mq", "vip:0")]
    [TestCase("*", "")]
    public void allow_stranded_covers_all_that_a_group_clone_or_bundle_contains(string names, string down)
    {
        var config = ConfigWith("allow_stranded", names);

        var outages = Availability.Of(s_view).FindDown(config.Policy.OrNull()!.Stranded());

        Assert.That(string.Join(' ', outages), Is.EqualTo(down));
        Assert.That(ParameterChecks.CheckMatches(config, s_view), Is.Empty);
    }

    [TestCase("allow_stranded", "web,shopp", "shopp", "did you mean shop?")]
    [TestCase("allow_stranded", "nothing", "nothing", "pcs resource")]
    [TestCase("order", "A,elsewhere", "elsewhere", "crm_node -l")]
    public void check_reports_a_name_that_matches_nothing(string parameter, string value, string name, string hint)
    {
        var issues = FleetSetupChecks.Check(s_view, ConfigWith(parameter, value), "0.2.0");

        var issue = issues.Single(issue => issue.Id == "agent.name-unknown");
        Assert.That(issue.Why, Does.Contain(parameter).And.Contain($"\"{name}\""));
        Assert.That(issue.Remedy, Does.Contain(hint));
    }

    [Test]
    public void check_reports_each_program_that_cannot_be_started()
    {
        var policy = Parameters.Defaults with { HealthCheck = "/good", Notify = "/gone" };

        var issue = ParameterChecks.CheckPrograms(policy, path => path == "/gone" ? "/gone does not exist" : null)
            .Single();

        Assert.That(issue.Id, Is.EqualTo("agent.program"));
        Assert.That(issue.Why, Does.Contain("notify").And.Contain("/gone does not exist"));
    }

    private static ClusterConfig ConfigWith(string name, string value) => Views.Config with
    {
        Agents = [new() { Id = "kpatch", Parameters = new Dictionary<string, string> { [name] = value } }],
    };
}
