using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>One node still has 0.1.0. Here it only differs in what it publishes, and in what it ignores.</summary>
public sealed class OlderNodeTests
{
    private const string NewerParameter = "max_failures";

    [TestCase("window")]
    [TestCase("trace_ra")]
    public void a_mixed_cluster_finishes_its_rollout_with_parameters_that_all_know(string name)
    {
        var story = new Story(new WorldOptions { Nodes = 2 });
        story.A.IsOldVersion = true;
        Set(story, name, name == "window" ? "Sun 02:00-04:00" : "1");

        story.UntilAllPatched();

        Assert.That(VersionChecks.DescribeOlder(story.World.Cluster.ViewOf(story.B))?.Why, Does.Contain(story.A.Name));
    }

    [Test]
    public void a_parameter_that_an_older_node_would_ignore_halts_the_rollout_before_anything_is_due()
    {
        var story = HaltedByParameter();

        story.B.Disk.Installed = SimDisk.Patch(1);
        story.World.Admin.Resume(on: story.A);
        Assert.That(story.Token.State, Is.EqualTo(TokenState.Halted), "a new node refuses to resume it");
        story.World.Run(TimeSpan.FromMinutes(5));

        Assert.That(story.Token.Reason, Does.Contain(Catalogue.VersionParameterUnknown.Id));
        Assert.That(story.B.PatchIsDue(), Is.True);
        Assert.That(story.A.Worker.Notices.Single().Event, Is.EqualTo(Event.ActionRequired));
    }

    [Test]
    public void a_spelling_that_an_older_node_cannot_read_halts_the_rollout_and_its_plain_form_is_named()
    {
        var story = Mixed();
        Set(story, "soak", "1 Minute");
        story.Until(() => story.Token.State == TokenState.Halted, "it is halted");

        var ports = story.A.Worker.Ports;
        var issue = VersionChecks.FindIgnoredParameter(story.Token, ports.Cluster, ports.Forecast.Config);
        Assert.That(issue?.Id, Is.EqualTo("version.value-unknown"));
        Assert.That(issue?.Remedy, Does.Contain("pcs resource update kpatch soak=1min"));
    }

    [Test]
    public void it_is_halted_again_if_you_resume_it_on_the_older_node()
    {
        var story = HaltedByParameter();
        story.World.Run(TimeSpan.FromSeconds(5));

        story.World.Admin.Resume(on: story.B);
        Assert.That(story.Token.State, Is.EqualTo(TokenState.Free));
        story.World.Run(TimeSpan.FromSeconds(1));

        Assert.That(story.Token.State, Is.EqualTo(TokenState.Halted));
    }

    [Test]
    public void a_run_does_not_pass_the_token_to_a_node_that_would_ignore_a_parameter()
    {
        var story = Mixed();
        story.AtPhase(story.A, Phase.Soak, _ => Set(story, NewerParameter));

        story.UntilFirstRunEnded().World.Run(TimeSpan.FromMinutes(5));

        story.ExpectEnd(Verdict.Patched, TokenState.Halted);
        Assert.That(story.B.PatchIsDue(), Is.True);
    }

    [Test]
    public void you_can_resume_the_rollout_after_the_last_upgrade()
    {
        var story = HaltedByParameter();
        story.World.Nodes.ForEach(node => node.Disk.Installed = SimDisk.Patch(1));

        story.B.IsOldVersion = false;
        story.World.Cluster.AttributesChanged(story.B);
        story.World.Admin.Resume(on: story.A);

        story.UntilAllPatched();
    }

    [Test]
    public void plan_and_check_name_the_parameter()
    {
        var story = HaltedByParameter();
        var checks = new Preflight(story.A.Worker.Ports, story.World.Policy, story.A.Name, story.A.Worker.Now);

        Assert.That(
            checks.Find(Scope.Cluster).Select(issue => issue.Id), Does.Contain(Catalogue.VersionParameterUnknown.Id));
    }

    // It knows that parameter, and starts no run anyway.
    [Test]
    public void the_rollout_is_not_halted_beside_the_first_release()
    {
        var ports = HaltedByParameter().A.Worker.Ports;
        var token = Core.Compatibility.FirstReleaseToken.Parse("free");

        Assert.That(VersionChecks.FindIgnoredParameter(token, ports.Cluster, ports.Forecast.Config), Is.Null);
        Assert.That(VersionChecks.Check(token, ports.Cluster.Read(), ports.Forecast.Config()), Is.Empty);
    }

    private static Story Mixed()
    {
        var story = new Story(new WorldOptions { Nodes = 2 });
        story.B.IsOldVersion = true;
        return story;
    }

    private static Story HaltedByParameter()
    {
        var story = Mixed();
        story.World.Nodes.ForEach(node => node.Disk.Installed = null);
        story.UntilEnded();
        Set(story, NewerParameter);
        return story.Until(() => story.Token.State == TokenState.Halted, "it is halted");
    }

    private static void Set(Story story, string name, string value = "1")
    {
        var parameters = new Dictionary<string, string> { [name] = value };
        var agent = new AgentDefinition { Id = "kpatch", Parameters = parameters };
        story.World.Config = Views.Config with { Agents = [agent] };
        story.World.Admin.ChangeParameters(story.World.Policy);
    }
}
