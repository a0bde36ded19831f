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

    [TestCase("SOK", "hana.takeover")]
    [TestCase("SFAIL", "hana.takeover replica.behind")]
    public void a_report_of_hana_counts_before_the_agent_has_changed_the_score(string report, string ids)
    {
        using var cib = new CibFile("hana-no-register").Replace(Register, Register.Replace("false", "true"));
        BringToRest(cib);
        cib.Publish("elm", ("hana_xyz_site", "B"));

        cib.SetProperty("hana_xyz_site_srHook_B", report);

        Assert.That(Ids("oak"), Is.EqualTo(ids));
    }

    [Test]
    public void the_node_of_ascs_waits_two_minutes_after_the_start_of_ers([Values("start", "monitor")] string operation)
    {
        static string Instance(string id, string name) =>
            $"""<primitive id="{id}" class="ocf" provider="heartbeat" type="SAPInstance">"""
            + $"""<instance_attributes id="{id}-p"><nvpair id="{id}-n" name="InstanceName" value="{name}"/>"""
            + "</instance_attributes></primitive>";
        using var cib = new CibFile("hana-no-register")
            .Replace("heartbeat\" type=\"SAPHana", "pacemaker\" type=\"Stateful")
            .Add("configuration/resources", Instance("ascs", "RH1_ASCS00_ascs"))
            .Add("configuration/resources", Instance("ers", "RH1_ERS10_ers"))
            .Add("configuration/constraints", """<rsc_location id="a" rsc="ascs" node="oak" score="500"/>""")
            .Add("configuration/constraints", """<rsc_location id="e" rsc="ers" node="elm" score="500"/>""");
        BringToRest(cib);
        string IdsAfter(int seconds)
        {
            var document = cib.Xml;
            var started = document.Descendants("lrm_rsc_op").Single(op =>
                op.Attribute("id")!.Value == "ers_last_0" && op.Attribute("rc-code")!.Value == "0");
            started.SetAttributeValue("operation", operation);
            started.SetAttributeValue("last-rc-change", DateTimeOffset.UtcNow.ToUnixTimeSeconds() - seconds);
            document.Save(cib.Path);
            return Ids("oak");
        }

        Assert.That((IdsAfter(60), Ids("elm"), IdsAfter(125)), Is.EqualTo(("replica.starting", "", "")));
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
                new Trials(), null!, null!, null!, null!, null!, null!, null!, new ReportExchange(), null!);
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
