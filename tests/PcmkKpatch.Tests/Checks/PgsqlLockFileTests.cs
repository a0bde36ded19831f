using NUnit.Framework;

namespace PcmkKpatch.Tests.Checks;

public sealed class PgsqlLockFileTests
{
    [TestCase("ocf:heartbeat:pgsql", null, DrainMode.Standby, 1)]
    [TestCase("ocf:heartbeat:pgsql", "/hook", DrainMode.Standby, 0)]
    [TestCase("ocf:heartbeat:pgsql", null, DrainMode.None, 0)]
    [TestCase("ocf:heartbeat:pgsqlms", null, DrainMode.Standby, 0)]
    public void you_are_warned_if_nobody_would_remove_it(string agent, string? hook, DrainMode drain, int warnings)
    {
        var story = new Suites.Story();
        story.Until(() => story.A.Running.ContainsKey("db"), "the database runs");
        var view = Simulation.SimPorts.Of(story.World, story.A).Cluster.Read();
        view = view with { Resources = [.. view.Resources.Select(resource => resource with { Agent = agent })] };

        var issues = view.Nodes.SelectMany(node =>
            ReplicaChecks.CheckLockFile(node.Name, view, Parameters.Defaults with { Hook = hook }, drain));

        Assert.That(issues.Select(issue => issue.Id), Is.EqualTo(Enumerable.Repeat("pgsql.lock-file", warnings)));
    }
}
