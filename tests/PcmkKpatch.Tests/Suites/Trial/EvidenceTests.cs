using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>Law 8: a trial needs evidence that a service works, and that it has worked before.</summary>
public sealed class EvidenceTests
{
    // The trial ends after soak.
    private static readonly Policy s_policy = Parameters.Defaults with
    {
        Order = Timing.Policy.Order,
        Probation = Parameters.Defaults.Soak,
    };

    private static readonly TimeSpan s_long = TimeSpan.FromHours(1);

    [TestCase(30, 90, true)]
    [TestCase(60, 700, true)]
    [TestCase(3600, 90, true)]
    [TestCase(30, 90, false)]
    public void a_service_that_hangs_fails_the_trial(int interval, int timeout, bool hasAgent)
    {
        var story = Begin();
        var resources = story.World.Cluster.Resources;
        resources.MonitorInterval = TimeSpan.FromSeconds(interval);
        resources.MonitorTimeout = TimeSpan.FromSeconds(timeout);
        if (!hasAgent)
            story.AtPhase(story.B, Phase.Gate, world => world.Admin.Pin(SimResources.Agent, story.B));
        _ = new BadChange(story.World, node => !node.PatchIsDue(), "app", Harm.Hang, s_policy.Soak * 0.9).Begin();

        story.Until(() => story.B.Disk.Last is not null, "the second run ends", s_long);

        Assert.That((story.B.Disk.Last!.Verdict, story.B.PatchIsDue()), Is.EqualTo((Verdict.TrialFailed, true)));
    }

    [Test]
    public void a_service_that_keeps_failing_is_named_before_any_drain()
    {
        var (story, fault) = WithFailingService(s_policy);

        story.World.Run(s_long);
        Assert.That(story.World.Laws.Marks, Does.Not.ContainKey("phase Standby"));
        Assert.That(NodeState.Parse(story.A.StateAttribute!).Cause, Is.EqualTo("service.failing"));
        fault.End();

        story.Until(() => Simulation.Laws.Ending.AllPatched(story.World), "its fail count has become old", s_long);
        Assert.That(story.B.Restarts["app"], Is.Positive);
    }

    [Test]
    public void if_gates_accepts_it_its_failures_park_no_node(
        [Values(2, 3)] int nodes, [Values] DrainMode drain, [Values(1, 10)] int minutes)
    {
        var policy = s_policy with
        {
            Gates = "service.failing=warn",
            Drain = drain,
            Probation = TimeSpan.FromMinutes(minutes),
        };
        var (story, _) = WithFailingService(policy, nodes);

        story.Until(() => Simulation.Laws.Ending.AllPatched(story.World), "all are patched", s_long);

        Assert.That(story.World.Laws.Marks, Does.Not.ContainKey("phase Parked"));
    }

    [Test]
    public void then_the_failure_of_another_service_still_counts()
    {
        var (story, _) = WithFailingService(s_policy with { Gates = "service.failing=warn" });
        _ = new BadChange(story.World, node => !node.PatchIsDue(), "vip", Harm.Die, s_policy.Soak / 2).Begin();

        story.Until(() => story.Token.State == TokenState.Parked, "the first node is parked", s_long);

        Assert.That((story.Token.Node, story.B.PatchIsDue()), Is.EqualTo((story.A.Name, true)));
    }

    private static Story Begin(Policy? policy = null, int nodes = 2) =>
        new(new WorldOptions { Nodes = nodes, Policy = policy ?? s_policy });

    // It dies 20 seconds after each start, on any node.
    private static (Story Story, BadChange Fault) WithFailingService(Policy policy, int nodes = 2)
    {
        var story = Begin(policy, nodes);
        story.World.Admin.Hold(node: null);
        var fault = new BadChange(story.World, _ => true, "app", Harm.Die, TimeSpan.FromSeconds(20)).Begin();
        story.World.Run(TimeSpan.FromMinutes(2));
        story.World.Admin.ClearHold(node: null);
        return (story, fault);
    }
}
