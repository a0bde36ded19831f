using NUnit.Framework;
using PcmkKpatch.Tests.Checks;
using PcmkKpatch.Tests.Simulation;
using PcmkKpatch.Tests.Simulation.Laws;

namespace PcmkKpatch.Tests.Suites;

/// <summary>What "check" calls an error refuses a run. Its warnings do not.</summary>
public sealed class SetupTests
{
    private static readonly TimeSpan s_long = TimeSpan.FromMinutes(30);

    [TestCase("sbd.stonith-watchdog-timeout", "stonith-watchdog-timeout", "6", "restart")]
    [TestCase("agent.on-fail", "stonith-watchdog-timeout", "10", "fence")]
    [TestCase(null, "no-quorum-policy", "ignore", "restart")]
    public void an_error_in_the_cluster_keeps_all_nodes_waiting_until_it_is_fixed(
        string? id, string property, string value, string onFail)
    {
        var story = new Story(Parameters.Defaults);
        var monitor = new OperationDefinition { Name = "monitor", Interval = "30s", OnFail = onFail };
        story.World.Config = Views.Config with
        {
            Agents = [new() { Id = "kpatch", Wrapping = Wrapping.Clone, Operations = [monitor] }],
            Properties = new Dictionary<string, string> { ["have-watchdog"] = "true", [property] = value },
        };

        if (id is not null)
        {
            story.World.Run(s_long);
            Assert.That(story.World.Nodes.Select(node => node.Disk.Last), Is.All.Null);
            Assert.That(story.A.Worker.Notices.Single().Why, Does.Contain($"({id})"));
            story.World.Config = Views.Config;
        }

        story.Until(() => Ending.AllPatched(story.World), "all are patched", s_long);
    }

    [Test]
    public void an_error_on_one_node_only_keeps_that_node_waiting()
    {
        var story = new Story(Parameters.Defaults);
        story.A.SetupIssues.Add(Catalogue.KpatchDropIn.With("pcmk-kpatch.conf"));
        story.B.SetupIssues.Add(Catalogue.DiskSpace.With(10, "/var", 64));

        story.World.Run(s_long);

        Assert.That(story.World.Nodes.Where(node => node.Disk.Last is null), Is.EqualTo((SimNode[])[story.A]));
        Assert.That(story.A.StateAttribute, Does.StartWith("action-required kpatch.drop-in"));
    }

    [Test]
    public void another_node_refuses_a_request_for_the_errors_that_refuse_its_run()
    {
        Issue[] issues = [Catalogue.DiskFull.With(1, "/var"), Catalogue.DiskSpace.With(10, "/var", 64)];

        PublishedWork.FindInSetup(new NodeFindings(default, issues)).Expect("disk.full");
    }

    [Test]
    public void no_run_starts_before_the_last_node_is_upgraded_from_the_first_version()
    {
        var story = new Story(new WorldOptions { Nodes = 2 });
        story.B.Version = "0.1.0";
        story.World.Cluster.AttributesChanged(story.B);

        story.World.Run(TimeSpan.FromMinutes(5));
        Assert.That(story.A.StateAttribute, Does.Contain("upgrade.nodes-left"));

        story.B.Version = "0.2.0";
        story.World.Cluster.AttributesChanged(story.B);
        story.UntilAllPatched();
    }
}
