using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Pacemaker;

/// <summary>The checks of a node with a replicated database, with the real crm_mon, cibadmin and scheduler.</summary>
internal sealed class DatabaseTests
{
    private const string Register = "name=\"AUTOMATED_REGISTER\" value=\"false\"";

    [Test]
    public void a_hana_primary_that_would_not_return_is_refused(
        [Values("heartbeat\" type=\"SAPHana", "suse\" type=\"SAPHanaController")] string agent)
    {
        using var cib = new CibFile("hana-no-register").Replace("heartbeat\" type=\"SAPHana", agent);
        BringToRest(cib);

        Assert.That(Ids("oak"), Is.EqualTo("hana.no-register hana.takeover"));
        Assert.That(Ids("elm"), Is.Empty);
    }

    [TestCase("name=\"AUTOMATED_REGISTER\" value=\"true\"", "hana.takeover")]
    [TestCase("name=\"automated_register\" value=\"true\"", "hana.no-register hana.takeover")]
    public void only_the_parameter_of_the_agent_lets_the_primary_return(string parameter, string ids)
    {
        using var cib = new CibFile("hana-no-register").Replace(Register, parameter);
        BringToRest(cib);

        Assert.That(Ids("oak"), Is.EqualTo(ids));
    }

    [Test]
    public void no_node_of_a_hana_scale_out_system_is_drained()
    {
        using var cib = new CibFile("hana-scale-out");
        BringToRest(cib);

        Assert.That(((string[])["east1", "east2", "west1", "west2"]).Select(Ids), Has.All.StartWith("hana.scale-out"));
        Assert.That(Ids("judge"), Is.Empty);

        cib.Publish("east1", ("hana_xyz_site", "E"));
        cib.Publish("east2", ("hana_xyz_site", "E"));
        cib.Publish("west2", ("hana_xyz_site", "W"));
        Assert.That(Ids("east2"), Is.EqualTo("hana.scale-out hana.no-register hana.takeover"));
        Assert.That(Ids("west2"), Is.EqualTo("hana.scale-out"));
    }

    [Test]
    public void a_replica_that_is_behind_is_named_as_the_cause()
    {
        using var cib = new CibFile("replica-behind");
        BringToRest(cib);

        var issues = Check("oak");

        Assert.That(issues.Select(issue => issue.Id), Does.Contain("drain.stranded"));
        Assert.That(issues.Select(issue => issue.Why), Has.All.Contain("is behind, and cannot be promoted on elm"));
        Assert.That(issues.Select(issue => issue.Remedy), Has.None.Contain("allow_stranded"));
        Assert.That(Ids("elm"), Is.Empty);
    }

    private static void BringToRest(CibFile cib)
    {
        // An instance is only promoted after it has started.
        for (var transition = 0; transition < 2; transition++)
        {
            var answer = Shell.Run("crm_simulate", ["-Q", "-S", "-x", cib.Path, "-O", cib.Path]);
            Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
        }
    }

    private static string Ids(string node) => string.Join(' ', Check(node).Select(issue => issue.Id));

    // Fencing and votes need a running cluster.
    private static List<Issue> Check(string node)
    {
        List<Issue> issues = [];
        MountNamespace.Run(() =>
        {
            Shell.WriteProgram("/usr/sbin/stonith_admin", "exit 1");
            Shell.WriteProgram("/usr/sbin/corosync-quorumtool", "exit 1");
            using var forecast = new PacemakerForecast();
            var ports = new NodePorts(
                null!, null!, null!, forecast, null!, null!, null!, null!, null!, null!, null!, null!, null!, null!,
                null!, null!, null!, null!, null!, null!, null!, null!);
            var preflight = new Preflight(ports, Parameters.Defaults, node, ThisHost.Now())
            {
                Cluster = PacemakerCluster.View(forecast.Mon(), node, quorumByMembership: true, isDcIdle: true),
                Holds = new([], []),
            };
            issues.AddRange(preflight.Find(Scope.Node));
        }, "/usr/sbin");
        issues.RemoveAll(issue => issue.Id == "fencing.unknown"
            || issue.Why.Contains("corosync-quorumtool", StringComparison.Ordinal));
        return issues;
    }
}
