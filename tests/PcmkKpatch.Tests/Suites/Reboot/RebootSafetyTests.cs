using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>No reboot of ours takes another node down, or leaves its own node outside of the cluster.</summary>
public sealed class RebootSafetyTests
{
    private static readonly Policy s_rollback =
        Timing.Policy with { Rollback = Rollback.Reboot, Gates = "survivable.quorum=warn" };

    private static readonly Dictionary<string, Func<VotesView, VotesView>> s_dangers = new()
    {
        ["tie breaker"] = votes => votes with { Quorum = 2, TwoNode = false, AutoTieBreaker = true },
        ["sbd without a disk"] = votes => votes with { IsLastNodeReset = true },
        ["no wait_for_all"] = votes => votes with { WaitForAll = false },
    };

    [TestCase("tie breaker", "survivable.quorum")]
    [TestCase("sbd without a disk", "survivable.quorum")]
    [TestCase("no wait_for_all", "reboot.wait-for-all")]
    public void an_unhealthy_node_is_parked_if_its_reboot_endangers_the_other_one(string danger, string id) =>
        ExpectParked(Unhealthy(s_rollback, inner => new Changed(inner) { Change = s_dangers[danger] }), id);

    [Test]
    public void an_unhealthy_node_is_parked_if_it_would_not_come_back()
    {
        var story = Unhealthy(s_rollback, inner => inner);
        story.A.ClusterDisabledAtBoot = true;

        ExpectParked(story, "reboot.cluster-disabled");
    }

    [Test]
    public void a_rehearsal_says_that_no_rollback_is_possible([Values] Rollback rollback)
    {
        var story = new Story(s_rollback with { Rollback = rollback });
        story.A.ClusterDisabledAtBoot = true;
        story.World.Admin.Rehearse();
        story.Until(() => story.A.Disk.Rehearsed.Count > 0, "it has rehearsed");

        var warnings = string.Join('\n', story.A.Disk.Rehearsed[0].Rehearsal!.Warnings);
        var isTold = warnings.Contains("(reboot.no-rollback)", StringComparison.Ordinal);
        Assert.That(isTold, Is.EqualTo(rollback == Rollback.Reboot));
    }

    [Test]
    public void a_node_that_is_not_drained_is_parked_if_its_services_would_be_locked() => ExpectParked(
        Unhealthy(s_rollback with { Drain = DrainMode.None }, inner => new Locked(inner)), "reboot.shutdown-lock");

    [Test]
    public void a_drained_node_has_no_services_that_could_be_locked()
    {
        var story = Unhealthy(s_rollback, inner => new Locked(inner)).UntilEnded();

        Assert.That(story.A.BootCount, Is.EqualTo(2));
    }

    [Test]
    public void a_rollback_waits_until_the_answer_is_known([Values("Forecast.Votes", "Forecast.Config")] string tool)
    {
        var story = Unhealthy(s_rollback with { Drain = DrainMode.None }, inner => inner);
        story.UntilPhase(story.A, Phase.Rollback);
        story.A.FailingTool = (tool, story.World.Now + TimeSpan.FromMinutes(2));
        story.World.Run(TimeSpan.FromSeconds(110));
        Assert.That((story.A.BootCount, story.A.Disk.Journal?.Phase), Is.EqualTo((1, Phase.Rollback)));

        story.Until(() => story.A.BootCount == 2, "it reboots");
    }

    [Test]
    public void a_planned_reboot_asks_again_after_the_drain([Values("tie breaker", "sbd without a disk")] string danger)
    {
        var isDrained = false;
        var story = Story.WithNewKernel(Story.Rebooting with
        {
            Nodes = 2,
            WrapPorts = (ports, _) => ports with
            {
                Forecast = new Changed(ports.Forecast) { Change = now => isDrained ? s_dangers[danger](now) : now },
            },
        });
        story.AtPhase(story.A, Phase.Drain, _ => isDrained = true);
        story.World.RunUntil(() => story.A.Disk.Last is not null, TimeSpan.FromMinutes(20));

        Assert.That(story.A.Disk.Last?.RefusedBy, Is.EqualTo("survivable.quorum"));
        Assert.That(story.A.BootCount, Is.EqualTo(1));
    }

    private static Story Unhealthy(Policy policy, Func<IImpactForecast, IImpactForecast> wrap)
    {
        var story = new Story(new WorldOptions
        {
            Nodes = 2,
            Policy = policy,
            WrapPorts = (ports, _) => ports with { Forecast = wrap(ports.Forecast) },
        });
        story.OnlyPatch(story.A).A.NextLoad = LoadOutcome.WarnInSoak;
        return story;
    }

    private static void ExpectParked(Story story, string id)
    {
        story.Until(() => story.Token.State == TokenState.Parked, "the node is parked");

        Assert.That(story.A.Disk.Journal!.Reason, Does.Contain($"({id})"));
        Assert.That(story.A.BootCount, Is.EqualTo(1));
    }

    private sealed class Changed(IImpactForecast inner) : ForwardingForecast(inner)
    {
        public required Func<VotesView, VotesView> Change { get; init; }

        public override VotesView Votes() => Change(base.Votes());
    }

    private sealed class Locked(IImpactForecast inner) : ForwardingForecast(inner)
    {
        public override ClusterConfig Config() =>
            base.Config() with { Properties = new Dictionary<string, string> { ["shutdown-lock"] = "true" } };
    }
}
