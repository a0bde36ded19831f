using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>Law 16 in whole rollouts. The primary is on the first node.</summary>
public sealed class ReplicaTests
{
    private const string Unknown = "ocf:acme:ledger";

    private static readonly TimeSpan s_long = TimeSpan.FromMinutes(30);

    [Test]
    public void the_primary_waits_without_the_token_and_the_others_are_patched(
        [Values(2, 3)] int nodes, [Values("", "nodea")] string order)
    {
        var policy = Parameters.Defaults with { Order = order };
        var story = Lagging(new(new WorldOptions { Nodes = nodes, Policy = policy }));

        story.World.Run(s_long);

        ExpectWaiting(story, "replica.behind");
        Assert.That(story.World.Nodes.Where(node => node.PatchIsDue()), Is.EqualTo((SimNode[])[story.A]));
        CatchUp(story).UntilAllPatched();
    }

    [Test]
    public void the_others_go_on_if_the_token_names_the_primary()
    {
        var story = Lagging(new Story());
        story.World.Admin.EditToken(Token.FreeFor(story.A.Name).Text);

        story.Until(() => !story.B.PatchIsDue(), "another one is patched", TimeSpan.FromSeconds(55));
    }

    [Test]
    public void a_reboot_an_update_and_a_rehearsal_wait_too([Values("reboot", "update", "rehearsal")] string task)
    {
        var story = Lagging(task == "reboot" ? Story.WithNewKernel() : new Story());
        story.World.Nodes.ForEach(node => node.Disk.Installed = null);
        if (task == "update")
            story.World.Admin.Updates.Place(SimKernel.Release);
        else if (task == "rehearsal")
            story.World.Admin.Rehearse([.. story.World.Nodes]);

        story.World.Run(TimeSpan.FromMinutes(10));

        ExpectWaiting(story, "replica.behind");
        CatchUp(story).Until(() => story.InOurStandby(story.A), "it is drained");
    }

    [Test]
    public void a_replica_that_falls_behind_after_the_token_was_taken_prevents_the_standby(
        [Values(Phase.Gate, Phase.BeforeDrain, Phase.Standby)] Phase phase)
    {
        var story = WithAgent(Story.PatchingA(policy: Timing.Policy with { Hook = SimHook.Path }), SimResources.Mysql);

        story.AtPhase(story.A, phase, _ => Lagging(story)).UntilFirstRunEnded();

        story.ExpectEnd(Verdict.Refused, TokenState.Free);
        Assert.That((story.A.Disk.Last!.RefusedBy, story.A.Carries("db")), Is.EqualTo(("replica.behind", true)));
    }

    [Test]
    public void only_the_replica_that_would_be_promoted_must_have_the_data([Values(1, 2)] int lagging)
    {
        var story = WithAgent(Story.PatchingA(), SimResources.Mysql);
        story.World.Nodes[lagging].LagsSince = TimeSpan.Zero;

        story.World.Run(TimeSpan.FromMinutes(5));

        Assert.That(story.A.PatchIsDue(), Is.EqualTo(lagging == 1));
    }

    [Test]
    public void you_are_not_notified_of_a_replica_that_catches_up_after_its_run()
    {
        var policy = Timing.Policy with { Order = "nodeb" };
        var story = WithAgent(new(new WorldOptions { Nodes = 2, Policy = policy }), SimResources.Mysql);
        story.AtPhase(story.B, Phase.Soak, _ => Lagging(story)).UntilReported(story.A, "(replica.starting)");
        story.World.Run(TimeSpan.FromMinutes(1));

        CatchUp(story).UntilAllPatched();

        Assert.That(story.A.Worker.Notices.Select(notice => notice.Event), Has.None.EqualTo(Event.ActionRequired));
    }

    [Test]
    public void an_unknown_agent_waits_until_there_is_a_gate_command()
    {
        var story = WithAgent(new Story(), Unknown);
        story.World.Run(s_long);
        ExpectWaiting(story, "replica.unknown");

        story.World.Admin.ChangeParameters(Timing.Policy with { GateCommand = "/gate" });

        story.UntilAllPatched();
    }

    [Test]
    public void the_gate_command_is_asked_again_before_the_standby()
    {
        var story = WithAgent(Story.PatchingA(policy: Timing.Policy with { GateCommand = "/gate" }), Unknown);

        story.AtPhase(story.A, Phase.Standby, _ => story.A.GateCommandFailure = "behind").UntilFirstRunEnded();

        Assert.That((story.A.Disk.Last!.RefusedBy, story.A.Carries("db")), Is.EqualTo(("gate.command", true)));
    }

    [TestCase("nothing", Verdict.Patched)]
    [TestCase("abort", Verdict.Aborted)]
    [TestCase("loss", Verdict.Refused)]
    [TestCase("mount", Verdict.Refused)]
    public void what_happens_while_the_database_answers_counts(string what, Verdict verdict)
    {
        var story = WithAgent(new Story(new WorldOptions { Shared = true }), SimResources.Mysql);
        story.OnlyPatch(story.A).When(
            call => call.Port == "Replicas.Ask" && story.A.Disk.Journal?.Phase == Phase.Standby,
            world =>
            {
                if (what == "abort")
                    world.Admin.Abort(story.A);
                else if (what == "loss")
                    world.Nodes[2].PowerOff("for the story");
                else if (what == "mount")
                    story.A.MountedByHand.Add("backup");
                world.Run(TimeSpan.FromSeconds(14));
            });

        story.UntilFirstRunEnded();

        Assert.That(story.A.Disk.Last!.Verdict, Is.EqualTo(verdict), story.A.Disk.Last.Reason);
        Assert.That(story.A.Carries("db"), Is.EqualTo(verdict != Verdict.Patched));
    }

    [Test]
    public void a_failed_node_keeps_its_primary_until_a_replica_has_caught_up([Values] Rollback rollback)
    {
        var policy = Timing.Policy with { Drain = DrainMode.None, Rollback = rollback };
        var story = WithAgent(Story.PatchingA(LoadOutcome.WarnInSoak, policy), SimResources.Mysql);
        story.AtPhase(story.A, Phase.Load, _ => Lagging(story));

        story.Until(() => story.Token.State == TokenState.Parked, "it is parked").World.Run(s_long);

        Assert.That(story.Token.Reason, Does.Contain("(replica.behind)"));
        Assert.That((story.A.Carries("db"), story.A.BootCount), Is.EqualTo((true, 1)));
        CatchUp(story).Until(() => story.B.Carries("db"), "the primary leaves");
    }

    [Test]
    public void without_a_drain_no_replica_is_needed() =>
        Lagging(new Story(Timing.Policy with { Drain = DrainMode.None })).UntilAllPatched();

    private static Story WithAgent(Story story, string agent)
    {
        story.World.Cluster.Resources.DatabaseAgent = agent;
        return story;
    }

    private static Story Lagging(Story story)
    {
        story.World.Nodes.ForEach(node => node.LagsSince = story.World.Now);
        return WithAgent(story, SimResources.Mysql);
    }

    private static Story CatchUp(Story story)
    {
        story.World.Nodes.ForEach(node => node.LagsSince = null);
        return story;
    }

    private static void ExpectWaiting(Story story, string id)
    {
        var state = NodeState.Parse(story.A.StateAttribute!);
        Assert.That((state.ActionRequired, state.Cause), Is.EqualTo((true, id)), story.A.StateAttribute);
        Assert.That((story.A.Carries("db"), story.A.Disk.Last), Is.EqualTo((true, (Run?)null)));
        Assert.That(story.A.Worker.Notices.Count(notice => notice.Event == Event.ActionRequired), Is.EqualTo(1));
    }
}
