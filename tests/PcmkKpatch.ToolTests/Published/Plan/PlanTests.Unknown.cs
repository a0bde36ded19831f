using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Published;

/// <summary>What the plan says if something cannot be determined.</summary>
internal sealed partial class PlanTests
{
    [TestCase("crm_mon", 1, "cluster.unknown")]
    [TestCase("crm_node", 1, "cluster.unknown")]
    [TestCase("crmadmin", 1, "cluster.unknown")]
    [TestCase("cibadmin", 2, "token.unknown")]
    [TestCase("crm_simulate", 2, "drain.forecast-unknown")]
    [TestCase("stonith_admin", 2, "fencing.unknown")]
    [TestCase("corosync-quorumtool", 2, "survivable.unknown")]
    public void a_failing_tool_refuses_the_run_with_one_finding(string tool, int exitCode, string id)
    {
        _box.Tool(tool, "echo '<oops' >&2; exit 70");
        var answer = Plan();
        Assert.That((answer.ExitCode, answer.Errors), Is.EqualTo((exitCode, "")), answer.ToString());
        Assert.That(
            answer.Output.Split('\n').Where(line => line.StartsWith("Refused", StringComparison.Ordinal)),
            Has.Exactly(1).Items.And.All.EndWith($"({id})"));
    }

    [Test]
    public void the_plan_reports_missing_quorum()
    {
        _box.WithoutQuorum();
        var ids = Ids(Json("--node", "n1"), 1);
        Assert.That(ids, Does.Contain("cluster.quorum-membership").And.Not.Contain("cluster.unknown"));
    }

    [Test]
    public void the_plan_does_not_wait_for_a_dc_that_does_not_answer()
    {
        _box.Tool("crmadmin", "exec sleep 20");
        Assert.That(Plan().Output, Does.Contain("still moving resources").And.Not.Contain("(cluster.unknown)"));
    }

    [Test]
    public void an_unreadable_kernel_state_is_reported_as_unknown()
    {
        _box.Mounts = _box.Mounts.Replace("echo 0 >\"$fake/sysctl/tainted\"", "echo many >\"$fake/sysctl/tainted\"");
        Assert.That(Ids(Json("--node", "n1"), 1), Does.Contain("kernel.unknown"));
    }

    [Test]
    public void control_characters_from_other_nodes_are_not_printed()
    {
        Says("n2", "due\nRefused  nothing\u009b2J");
        const string Hostile = "n'3\"; $(reboot) <&> \u202e";
        _cib.Replace("uname=\"n3\"", $"uname=\"{System.Security.SecurityElement.Escape(Hostile)}\"");
        var answer = Plan();
        Assert.That(answer.Errors, Is.Empty);
        Assert.That(
            answer.Output,
            Does.Contain("n'3\"; $(reboot) <&> ?: kernel ").And.Not.Contain("\u202e").And.Not.Contain("\u009b")
                .And.Not.Contain("\nRefused  nothing"));
        using var report = Json();
        Assert.That(Text(Node(report.RootElement, Hostile), "name"), Is.EqualTo(Hostile));
    }

    [Test]
    public void the_plan_runs_each_query_only_once()
    {
        foreach (var tool in (string[])
                ["crm_mon", "crm_simulate", "cibadmin", "crm_node", "crmadmin", "stonith_admin", "corosync-quorumtool"])
        {
            var real = _box.Mounts;
            _box.Mounts =
                real
                + $"\nmv /usr/sbin/{tool} /usr/sbin/{tool}.real; ln -s {tool}.sh /usr/sbin/{tool}.real.sh"
                + $"; printf '#!/bin/sh\\necho {tool} >>/run/asked\\n"
                + $"exec /usr/sbin/{tool}.real \"$@\"\\n' >/usr/sbin/{tool}; chmod 755 /usr/sbin/{tool}";
        }

        var answer = Plan();
        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
        var asked = File.ReadAllLines(Path.Combine(Path.GetDirectoryName(_box.Runtime(""))!, "..", "asked"))
            .CountBy(tool => tool)
            .ToDictionary();
        // The scheduler: as it is, and each node drained and lost. crm_mon: what is where, and what failed. cibadmin:
        // token, holds, rehearsal, all of it.
        Assert.That(asked, Is.EquivalentTo(new Dictionary<string, int>
        {
            ["crm_mon"] = 1,
            // 7 for the nodes alone, 6 for their whole drains, 2 to choose the first one, and 8 for a rollout over the
            // two nodes on which a patch is due.
            ["crm_simulate"] = 23,
            ["cibadmin"] = 5,
            ["crm_node"] = 2,
            ["crmadmin"] = 1,
            ["stonith_admin"] = 4,
            ["corosync-quorumtool"] = 1,
        }));
    }

    // As in the seconds after each pcs resource update.
    [Test]
    public void the_plan_reads_the_parameters_while_the_agent_is_stopped()
    {
        File.Delete(_box.Runtime("parameters"));
        Assert.That(
            Plan().Output,
            Does.Contain("Note     the agent is not started on this node").And.Not.Contain("(drain.stranded)"));
        _cib.Configure($"window={Sandbox.ClosedWindow}\nallow_stranded=pinned\n");
        Assert.That(Ids(Json(), 1), Does.Contain("schedule.window"));
    }

    [Test]
    public void the_plan_uses_parameters_that_were_just_changed()
    {
        _cib.Configure($"window={Sandbox.ClosedWindow}\nallow_stranded=pinned\n");
        Assert.That(Ids(Json(), 1), Does.Contain("schedule.window"));
    }

    [Test]
    public void the_plan_reports_parameters_that_it_cannot_determine()
    {
        const string Set = "<instance_attributes id=\"kpatch-parameters\">";
        const string Condition = "<expression id=\"e\" attribute=\"#uname\" operation=\"defined\"/>";
        _cib.Replace(Set, $"{Set}<rule id=\"r\" score=\"1\">{Condition}</rule>");
        Assert.That(Plan().ExitCode, Is.Zero, "the agent has them");
        File.Delete(_box.Runtime("parameters"));
        Assert.That(Plan().Output, Does.Contain("(plan.parameters-unknown)"));
        _cib.Configure("soak=never\n");
        Assert.That(Plan().Output, Does.Contain("(agent.parameter)").And.Contain("soak=never"));
    }
}
