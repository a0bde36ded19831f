using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>Laws 12 and 16 with a database that a client writes to. The primary is on the first node.</summary>
public sealed partial class DataTests
{
    private static readonly Policy s_policy = Parameters.Defaults with { Order = "nodeb,nodea,nodec" };

    [Test]
    public void a_stale_copy_stays_in_standby_until_the_primary_is_back([Values(Phase.Load, Phase.Soak)] Phase phase)
    {
        var story = LosePrimary(Begin(), phase);

        story.World.Run(TimeSpan.FromHours(1));
        Assert.That((story.InOurStandby(story.B), story.B.Running.Count), Is.EqualTo((true, 0)));
        story.A.StaysDown = false;
        story.A.Boot();
        story.Until(() => story.A.Carries("db") && story.B.Running.ContainsKey("db"), "both run it");

        Assert.That(Lost(story), Is.EqualTo(TimeSpan.Zero));
    }

    [Test]
    public void you_are_notified_at_once_and_can_accept_the_loss()
    {
        var story = LosePrimary(Begin(), Phase.Soak);

        story.World.Run(TimeSpan.FromSeconds(15));
        var notice = story.B.Worker.Notices.Single(one => one.Event == Event.ActionRequired);
        Assert.That(notice.Why, Does.Contain("(replica.stale)").And.EndWith(": pcs node unstandby nodeb"));
        story.World.Admin.StandbyOff(story.B);
        story.Until(() => story.B.Carries("db"), "it is promoted");

        Assert.That(Lost(story), Is.GreaterThan(TimeSpan.Zero));
    }

    [Test]
    public void an_abort_does_not_accept_the_loss()
    {
        var story = LosePrimary(Begin(), Phase.Soak);

        story.World.Admin.Abort(story.B);
        story.World.Run(TimeSpan.FromMinutes(30));

        Assert.That((story.InOurStandby(story.B), Lost(story)), Is.EqualTo((true, TimeSpan.Zero)));
    }

    [Test]
    public void gates_can_accept_the_loss_beforehand()
    {
        var story = LosePrimary(Begin(policy: s_policy with { Gates = "replica.stale=off" }), Phase.Soak);

        story.Until(() => story.B.Carries("db"), "it is promoted", TimeSpan.FromSeconds(15));
    }

    [Test]
    public void the_standby_is_set_again_if_the_primary_had_crashed_unnoticed_when_it_ended()
    {
        var story = LosePrimary(Begin(), Phase.Unstandby);

        story.World.Run(TimeSpan.FromMinutes(30));

        Assert.That((story.InOurStandby(story.B), Lost(story)), Is.EqualTo((true, TimeSpan.Zero)));
    }

    [Test]
    public void a_parked_node_does_not_advise_an_abort_that_would_lose_writes()
    {
        var story = Begin();
        story.B.NextLoad = LoadOutcome.WarnInSoak;
        story.UntilPhase(story.B, Phase.Parked).A.StaysDown = true;

        story.A.PowerOff("panic");
        story.UntilReported(story.B, "(replica.stale)");

        Assert.That(story.B.Worker.LastMessage, Does.Not.Contain("abort"));
    }

    [Test]
    public void with_a_second_replica_the_node_returns_when_that_is_promoted()
    {
        var story = LosePrimary(Begin(nodes: 3), Phase.Soak);

        story.Until(() => story.B.Running.ContainsKey("db"), "it returns");

        Assert.That((story.World.Nodes[2].Carries("db"), Lost(story)), Is.EqualTo((true, TimeSpan.Zero)));
        Assert.That(story.B.Worker.Notices.Select(notice => notice.Event), Has.None.EqualTo(Event.ActionRequired));
    }

    [Test]
    public void a_drain_waits_for_a_late_election_and_ends_if_none_comes(
        [Values] bool isElected, [Values("", "db")] string stranded)
    {
        var story = Begin(policy: s_policy with { AllowStranded = stranded });
        story.OnlyPatch(story.A).World.Admin.EditToken(Token.FreeFor(story.A.Name).Text);
        var resources = story.World.Cluster.Resources;
        resources.DatabaseAgent = SimResources.Mariadb;
        resources.NotElected.Add(story.B);
        story.UntilReported(story.A, "has chosen the next primary").World.Run(TimeSpan.FromMinutes(1));

        if (isElected)
            resources.NotElected.Clear();
        story.World.Cluster.Changed(story.B.Partition!);
        story.UntilFirstRunEnded();

        story.ExpectEnd(isElected ? Verdict.Patched : Verdict.DrainFailed, TokenState.Free);
        Assert.That(((isElected ? story.B : story.A).Carries("db"), Lost(story)), Is.EqualTo((true, TimeSpan.Zero)));
    }

    // The first node has it.
    private static Story LosePrimary(Story story, Phase phase)
    {
        story.A.StaysDown = true;
        story.AtPhase(story.B, phase, _ => story.A.PowerOff("panic"));
        return story.Until(() => !story.A.PoweredOn, "it crashes");
    }

    private static TimeSpan Lost(Story story) => story.World.Cluster.Resources.LostWrites;

    private static Story Begin(int nodes = 2, Policy? policy = null)
    {
        var story = new Story(new WorldOptions { Nodes = nodes, Policy = policy ?? s_policy });
        story.World.Cluster.Resources.DatabaseAgent = SimResources.Mysql;
        return story;
    }
}
