using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;
using PcmkKpatch.Tests.Suites;

namespace PcmkKpatch.Tests.Checks;

public sealed class ParameterChecksTests
{
    private const string Window = "Sat 03:00-04:00";

    [TestCase("Window", "window")]
    [TestCase("WINDOW", "window")]
    [TestCase("windows", "window")]
    [TestCase("widnow", "window")]
    [TestCase("maintenance_window", "window")]
    [TestCase("time_zone", "timezone")]
    [TestCase("Health-Check", "health_check")]
    [TestCase("drain-timeout", "drain_timeout")]
    [TestCase("drain_timout", "drain_timeout")]
    [TestCase("gate", "gates")]
    public void an_unknown_parameter_is_refused_with_the_nearest_name(string name, string nearest)
    {
        var issue = ParameterChecks.CheckNames(With((name, "x"))).Expect("agent.parameter-unknown")[0];

        Assert.That(issue.Why, Does.Contain($" {name},").And.EndWith($" {nearest}"));
        Assert.That(GateLevels.Parse($"{issue.Id}=off", out _), Is.Null);
    }

    // If it only removed the parameter, the rollout would start at once.
    [Test]
    public void the_command_moves_the_value_to_the_right_name() => Assert.That(
        ParameterChecks.CheckNames(With(("Window", Window))).Single().Command,
        Is.EqualTo($"pcs resource update kpatch Window= window='{Window}'"));

    [Test]
    public void the_command_does_not_guess_and_does_not_overwrite()
    {
        var agent = With(("password", "secret"), ("Soak", "1s"), ("soak", "5min"));

        Assert.That(
            ParameterChecks.CheckNames(agent).Select(issue => issue.Command),
            Is.EqualTo((string[])["pcs resource update kpatch password=", "pcs resource update kpatch Soak="]));
    }

    [TestCase("trace_ra", null)]
    [TestCase("OCF_CHECK_LEVEL", null)]
    [TestCase("CRM_meta_timeout", null)]
    [TestCase("max_failures", "warning agent.parameter-former")]
    [TestCase("target-role", "warning agent.meta-misplaced")]
    [TestCase("interleave", "warning agent.meta-misplaced")]
    public void the_names_of_pacemaker_refuse_nothing(string name, string? finding)
    {
        Assert.That(ParameterChecks.CheckNames(With((name, "1"))), Is.Empty);
        ParameterChecks.Check(With((name, "1"))).Expect(finding);
    }

    [TestCase("window", Window, "kpatch-clone", "agent.parameter-misplaced")]
    [TestCase("Blackout", "2030-12-24", "kpatch", "agent.parameter-misplaced")]
    [TestCase("notify", "/usr/local/bin/tell", "kpatch-clone", "agent.parameter-misplaced")]
    [TestCase("notify", "true", "kpatch-clone", null)]
    [TestCase("ordered", "true", "kpatch-clone", null)]
    [TestCase("owner", "anna", "kpatch", null)]
    [TestCase("soak", "5min", "kpatch", null, Description = "the parameter has that value")]
    [TestCase("order", "1", "", null, Description = "a default of all resources")]
    public void a_parameter_among_the_meta_attributes_is_refused(string name, string value, string owner, string? id)
    {
        var agent = With(("soak", "5min")) with { Meta = new Dictionary<string, Meta> { [name] = new(value, owner) } };

        ParameterChecks.CheckNames(agent).Expect(id);
    }

    [Test]
    public void no_run_starts_before_the_name_is_corrected()
    {
        var agent = With(("Window", Window));
        var story = Configured(() => agent);
        story.World.Run(TimeSpan.FromMinutes(3));

        Assert.That(story.World.Nodes.Select(node => node.Disk.Last), Is.All.Null);
        Assert.That(
            story.World.Nodes.Select(node => NodeState.Parse(node.StateAttribute!).Cause),
            Is.All.EqualTo("agent.parameter-unknown"));

        agent = With();
        story.UntilAllPatched();
    }

    [Test]
    public void no_run_starts_if_the_names_cannot_be_read()
    {
        var story = Configured(() => throw new ToolFailedException("cibadmin", 1, "sorry"));

        story.UntilReported(story.A, "(agent.unknown)");
        Assert.That(story.Token.State, Is.EqualTo(TokenState.Free));
    }

    private static Story Configured(Func<AgentDefinition> agent) => new(new WorldOptions
    {
        WrapPorts = (ports, _) => ports with { Forecast = new WithAgent(ports.Forecast, agent) },
    });

    private static AgentDefinition With(params (string Name, string Value)[] parameters) =>
        new() { Id = "kpatch", Parameters = parameters.ToDictionary() };

    private sealed class WithAgent(IImpactForecast inner, Func<AgentDefinition> agent) : ForwardingForecast(inner)
    {
        public override ClusterConfig Config() => base.Config() with { Agents = [agent()] };
    }
}
