using NUnit.Framework;

namespace PcmkKpatch.Tests.Checks;

public sealed class AgentChecksTests
{
    private static readonly AgentDefinition s_well = new()
    {
        Id = "kpatch",
        Wrapping = Wrapping.Clone,
        Wrapper = "kpatch-clone",
        Operations =
        [
            new OperationDefinition { Name = "start", Interval = "0s", Timeout = "60s" },
            new OperationDefinition { Name = "stop", Interval = "0s", Timeout = "1min" },
            new OperationDefinition { Name = "monitor", Interval = "30s", Timeout = "60s" },
        ],
    };

    [Test]
    public void in_maintenance_mode_no_agent_is_missing()
    {
        Assert.That(AgentChecks.FindMissing(Views.Cluster), Is.Not.Empty);
        Assert.That(AgentChecks.FindMissing(Views.Cluster with { Maintenance = true }), Is.Empty);
    }

    [Test]
    public void a_correct_setup_has_no_issues() => Assert.That(Check(s_well), Is.Empty);

    [Test]
    public void the_agent_must_be_configured_exactly_once()
    {
        Assert.That(
            Findings(Config()).Single().Command,
            Is.EqualTo("pcs resource create kpatch ocf:pcmk:kpatch clone"));
        Assert.That(
            Findings(Config(s_well, s_well with { Id = "other" })).Single().Command,
            Is.EqualTo("pcs resource delete other"));
        AgentChecks.Check(Fact.Unknown<ClusterConfig>("oops"), Views.Cluster).Expect("warning agent.unknown");
    }

    [TestCase("kpatch", "b", null)]
    [TestCase("other", "b", "agent.several")]
    [TestCase("other", null, null)]
    public void only_one_resource_with_this_agent_may_be_started(string second, string? node, string? id)
    {
        var other = Views.Resource(second, node) with { Agent = "ocf:pcmk:kpatch" };
        var view = Views.Cluster with { Resources = [Views.Agent("a"), other, Views.Resource("web", "a")] };

        AgentChecks.CheckStarted(view).Expect(id);
    }

    [TestCase(Wrapping.None, "", "agent.not-cloned", "pcs resource clone kpatch")]
    [TestCase(Wrapping.Group, "g", "agent.in-group", "pcs resource group remove g kpatch && pcs resource clone kpatch")]
    [TestCase(Wrapping.Master, "m", "agent.master", "pcs resource unclone kpatch && pcs resource clone kpatch")]
    public void the_agent_must_be_a_clone(Wrapping wrapping, string wrapper, string id, string command)
    {
        var finding = Check(s_well with { Wrapping = wrapping, Wrapper = wrapper }).Single();

        var severity = wrapping == Wrapping.None ? Severity.Warning : Severity.Error;
        Assert.That((finding.Id, finding.Severity, finding.Command), Is.EqualTo((id, severity, command)));
    }

    [TestCase(
        "globally-unique",
        "true",
        "kpatch-clone",
        "error agent.globally-unique",
        "pcs resource meta kpatch-clone globally-unique=")]
    [TestCase(
        "globally-unique", "Yes", "kpatch", "error agent.globally-unique", "pcs resource meta kpatch globally-unique=")]
    [TestCase("globally-unique", "false", "kpatch-clone", null, null)]
    [TestCase(
        "promotable", "true", "kpatch-clone", "error agent.promotable", "pcs resource meta kpatch-clone promotable=")]
    [TestCase(
        "clone-max", "1", "kpatch-clone", "warning agent.clone-max", "pcs resource meta kpatch-clone clone-max=")]
    [TestCase(
        "clone-max", "many", "kpatch-clone", "warning agent.clone-max", "pcs resource meta kpatch-clone clone-max=")]
    [TestCase("clone-max", "2", "kpatch-clone", null, null)]
    [TestCase(
        "clone-node-max",
        "2",
        "kpatch-clone",
        "error agent.clone-node-max",
        "pcs resource meta kpatch-clone clone-node-max=")]
    [TestCase("clone-node-max", "1", "kpatch-clone", null, null)]
    [TestCase("target-role", "Stopped", "kpatch-clone", "note agent.disabled", "pcs resource enable kpatch-clone")]
    [TestCase("target-role", "Started", "kpatch-clone", null, null)]
    [TestCase("is-managed", "false", "kpatch", "warning agent.unmanaged", "pcs resource manage kpatch-clone")]
    [TestCase("is-managed", "true", "kpatch", null, null)]
    [TestCase("maintenance", "true", "kpatch", "warning agent.maintenance", "pcs resource meta kpatch maintenance=")]
    [TestCase(
        "migration-threshold",
        "1",
        "kpatch",
        "warning agent.migration-threshold",
        "pcs resource meta kpatch failure-timeout=10min")]
    [TestCase("migration-threshold", "INFINITY", "kpatch", null, null)]
    [TestCase("migration-threshold", "5000", "", null, null)]
    [TestCase(
        "failure-timeout",
        "10s",
        "kpatch",
        "warning agent.failure-timeout",
        "pcs resource meta kpatch failure-timeout=10min")]
    [TestCase("failure-timeout", "10min", "kpatch", null, null)]
    [TestCase("failure-timeout", "10 days", "kpatch", "warning agent.unknown", null)]
    public void harmful_meta_attributes_are_reported(
        string name, string value, string owner, string? expected, string? command)
    {
        var findings = Check(With((name, value, owner)));

        findings.Expect(expected);
        Assert.That(findings.Select(f => f.Command), Is.All.EqualTo(command));
    }

    [Test]
    public void a_resource_default_is_named_as_the_source() =>
        Assert.That(
            Check(With(("globally-unique", "true", ""))).Single().Command,
            Is.EqualTo("pcs resource defaults update globally-unique="));

    [Test]
    public void a_failure_timeout_makes_old_failures_harmless() =>
        Assert.That(
            Check(With(("migration-threshold", "3", "kpatch"), ("failure-timeout", "10min", "kpatch"))), Is.Empty);

    [Test]
    public void if_the_nodes_are_unknown_a_clone_max_is_still_reported() =>
        AgentChecks.Check(Fact.Known(Config(With(("clone-max", "9", "kpatch-clone")))), null)
            .Expect("warning agent.clone-max");

    // Without the constraint, the cluster would start an agent that is not installed.
    [Test]
    public void the_constraint_of_a_removed_package_is_not_to_be_deleted_by_hand()
    {
        var kept = new KeptAway("pcmk-kpatch-removed-a", "kpatch-clone", "a");
        var finding = Findings(Config(s_well) with { KeptAway = [kept] }).Single();

        Assert.That((finding.Id, finding.Command), Is.EqualTo(("agent.removed", (string?)null)));
    }

    [TestCase("kpatch-clone", "b", true)]
    [TestCase("kpatch", "a", true)]
    [TestCase("web", "b", false)]
    [TestCase("kpatch-clone", "far", false)]
    public void a_constraint_that_bans_the_agent_from_a_member_is_reported(
        string resource, string node, bool isReported)
    {
        var findings = Findings(Config(s_well) with { KeptAway = [new("never", resource, node)] });

        findings.Expect(isReported ? "warning agent.kept-away" : null);
        Assert.That(findings.Select(f => f.Command), Is.All.EqualTo("pcs constraint delete never"));
    }

    [Test]
    public void an_opt_in_cluster_needs_a_constraint_for_each_node()
    {
        var config = Config(s_well) with
        {
            Properties = new Dictionary<string, string> { ["symmetric-cluster"] = "false" },
        };
        var finding = Findings(config).Single();

        Assert.That((finding.Id, finding.Severity), Is.EqualTo(("agent.opt-in", Severity.Warning)));
        Assert.That(finding.Command, Does.Match("^pcs constraint location kpatch-clone prefers a b"));
    }

    [Test]
    public void constructs_that_are_not_evaluated_are_unknown() =>
        Findings(Config(s_well) with { NotFollowed = ["the template of kpatch"] }).Expect("warning agent.unknown");

    [TestCase("soak", "never", "error agent.parameter", "pcs resource update kpatch soak=")]
    [TestCase("sok", "5s", "error agent.parameter-unknown", "pcs resource update kpatch sok= soak=5s")]
    [TestCase("soak", "5s", null, null)]
    public void invalid_parameters_are_reported(string name, string value, string? expected, string? command)
    {
        var findings = Check(s_well with { Parameters = new Dictionary<string, string> { [name] = value } });

        findings.Expect(expected);
        Assert.That(findings.Select(f => f.Command), Is.All.EqualTo(command));
    }

    [TestCase("30", null)]
    [TestCase("5min", null)]
    [TestCase("1h", "warning agent.interval-long")]
    [TestCase("1s", "warning agent.interval-short")]
    [TestCase("often", "warning agent.operation-unknown")]
    [TestCase("0", "warning agent.no-monitor")]
    public void the_monitor_needs_an_interval(string interval, string? expected) =>
        Check(Monitor(o => o with { Interval = interval })).Expect(expected);

    [Test]
    public void a_missing_or_disabled_monitor_is_reported()
    {
        var without = s_well with { Operations = [.. s_well.Operations.Take(2)] };
        Assert.That(
            Check(without).The("agent.no-monitor").Command,
            Is.EqualTo("pcs resource op add kpatch monitor interval=30s timeout=60s"));
        const string On = "pcs resource update kpatch op monitor interval=30s timeout=60s";
        Assert.That(Check(Monitor(o => o with { Enabled = false })).Single().Command, Is.EqualTo(On));
        // The scheduler only reads this option from the operation itself.
        var defaults = new Dictionary<string, string> { ["enabled"] = "false" };
        Assert.That(Findings(Config(s_well) with { OperationDefaults = defaults }), Is.Empty);
    }

    [TestCase("60s", null)]
    [TestCase("2min", null)]
    [TestCase("59", "warning agent.timeout")]
    [TestCase("", "warning agent.timeout")]
    [TestCase("PT1M", "warning agent.operation-unknown")]
    public void operation_timeouts_must_not_be_below_the_metadata(string timeout, string? expected) =>
        Check(Monitor(o => o with { Timeout = timeout })).Expect(expected);

    [Test]
    public void without_operations_the_defaults_apply()
    {
        var bare = s_well with { Operations = [s_well.Operations[2]] };
        Assert.That(
            Check(bare).Select(f => f.Command),
            Is.EqualTo(
                (string[])
                    [
                        "pcs resource update kpatch op start timeout=60s",
                        "pcs resource update kpatch op stop timeout=60s",
                    ]));
        Assert.That(
            Findings(Config(bare) with { OperationDefaults = new Dictionary<string, string> { ["timeout"] = "90s" } }),
            Is.Empty);
    }

    [TestCase("fence", true)]
    [TestCase("standby", true)]
    [TestCase("block", true)]
    [TestCase("restart", false)]
    [TestCase("ignore", false)]
    public void a_monitor_timeout_must_not_restart_or_fence(string follows, bool isReported)
    {
        var findings = Check(Monitor(o => o with { OnFail = follows, Interval = "20s" }));

        findings.Expect(isReported ? "error agent.on-fail" : null);
        Assert.That(
            findings.Select(f => f.Command),
            Is.All.EqualTo("pcs resource update kpatch op monitor interval=20s timeout=60s"));
    }

    [Test]
    public void on_fail_of_stop_is_not_checked()
    {
        var defaults = new Dictionary<string, string> { ["on-fail"] = "block" };
        Assert.That(
            Findings(Config(s_well) with { OperationDefaults = defaults }).Select(f => f.Command),
            Is.EqualTo(
                (string[])
                    [
                        "pcs resource update kpatch op start timeout=60s on-fail=restart",
                        "pcs resource update kpatch op monitor interval=30s timeout=60s on-fail=restart",
                    ]));
    }

    // pcs replaces the whole operation by what you type.
    [Test]
    public void the_command_sets_the_complete_operation()
    {
        var findings = Check(Monitor(o => o with { Interval = "1h", Timeout = "10s", OnFail = "fence" }));

        findings.Expect("warning agent.interval-long", "warning agent.timeout", "error agent.on-fail");
        Assert.That(
            findings.Select(f => f.Command),
            Is.All.EqualTo("pcs resource update kpatch op monitor interval=30s timeout=60s"));
        Assert.That(
            Check(Monitor(o => o with { Interval = "10s", Timeout = "10s", OnFail = "ignore" })).Single().Command,
            Is.EqualTo("pcs resource update kpatch op monitor interval=10s timeout=60s on-fail=ignore"));
        Assert.That(
            Check(Monitor(o => o with { Interval = "1h", Timeout = "5min" })).Single().Command,
            Is.EqualTo("pcs resource update kpatch op monitor interval=30s timeout=5min"));
    }

    [Test]
    public void parameters_are_only_read_from_a_single_valid_agent()
    {
        var wrong = s_well with { Parameters = new Dictionary<string, string> { ["soak"] = "soon" } };
        var byRule = s_well with { ParametersNotFollowed = "a rule" };

        Assert.That(
            Config(s_well).Policy.IsKnown(out var policy, out _) && policy.Soak == Parameters.Defaults.Soak, Is.True);
        foreach (var unknown in (ClusterConfig[])[Config(), Config(wrong), Config(byRule), Config(s_well, s_well)])
            Assert.That(
                unknown.Policy.IsKnown(out _, out var why) ? "known" : why, Is.Not.Empty.And.Not.EqualTo("known"));
    }

    private static AgentDefinition With(params (string Name, string Value, string Owner)[] meta) =>
        s_well with { Meta = meta.ToDictionary(m => m.Name, m => new Meta(m.Value, m.Owner)) };

    private static AgentDefinition Monitor(Func<OperationDefinition, OperationDefinition> change) =>
        s_well with { Operations = [s_well.Operations[0], s_well.Operations[1], change(s_well.Operations[2])] };

    private static ClusterConfig Config(params AgentDefinition[] agents) => Views.Config with { Agents = agents };

    private static List<Issue> Check(AgentDefinition agent) => Findings(Config(agent));

    private static List<Issue> Findings(ClusterConfig config) =>
        [.. AgentChecks.Check(Fact.Known(config), Views.Cluster)];
}
