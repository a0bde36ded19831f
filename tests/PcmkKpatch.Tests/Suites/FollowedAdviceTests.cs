using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;
using PcmkKpatch.Tests.Simulation.Laws;

namespace PcmkKpatch.Tests.Suites;

/// <summary>Law 18, and what "status" says after a failure.</summary>
public sealed class FollowedAdviceTests
{
    private static readonly InstalledPackage s_newApp = SimPackages.Package("app", "2");

    [Test]
    public void after_any_failed_load_the_advice_of_any_node_is_enough(
        [Values] LoadOutcome load, [Values(0, 1)] int node)
    {
        var world = Story.PatchingA(load).UntilEnded().World;

        AdviceIsEnough.Require(world, world.Nodes[node]);
    }

    [Test]
    public void an_update_that_breaks_the_database_is_taken_back(
        [Values(Harm.Die, Harm.Warn)] Harm harm, [Values(0, 1)] int node)
    {
        var world = BreakDatabase(harm).World;

        AdviceIsEnough.Require(world, world.Nodes[node]);

        Assert.That(world.Nodes.Where(one => one.Packages.Installed.Contains(s_newApp)), Is.Empty);
    }

    [Test]
    public void a_dead_node_is_brought_back_before_an_undo()
    {
        var story = BreakDatabase(Harm.Die, nodes: 3);
        var (parked, dead) = (story.World[story.Token.Node], story.World.Nodes[^1]);
        dead = dead == parked ? story.A : dead;
        dead.StaysDown = true;
        dead.PowerOff("it breaks");
        story.World.Run(TimeSpan.FromMinutes(3));

        Assert.That(KindsOn(story, parked), Is.EqualTo([typeof(Step.Start)]));
        Assert.That(AdviceOn(story, parked).WhatToDo, Does.Contain("dnf history undo").And.Not.Contain("--undo"));
    }

    [Test]
    public void a_halt_is_still_one_after_our_properties_were_deleted([Values(0, 1)] int node)
    {
        var story = Story.PatchingA(LoadOutcome.Refuse).UntilEnded();
        var reason = story.A.Disk.Last!.Reason;
        story.World.Admin.Configure("runs a role", all => all with { Token = null, Histories = all.Histories.Clear() });
        var here = story.World.Nodes[node];

        var advice = AdviceOn(story, here);

        Assert.That(advice.Summary, Does.StartWith($"halted by {story.A}").And.Contain(node == 0 ? reason : ""));
        Assert.That(advice.Steps[0], node == 0 ? Is.TypeOf<Step.Look>() : Is.EqualTo(new Step.AskOn(story.A.Name)));
        AdviceIsEnough.Require(story.World, here);
    }

    [Test]
    public void after_resume_a_quarantine_needs_no_action([Values(LoadOutcome.PanicSoon, LoadOutcome.PanicLate)]
        LoadOutcome load)
    {
        var story = new Story();
        story.A.NextLoad = load;
        story.Until(() => story.A.Disk.Quarantined.Count > 0, "the patch is quarantined").UntilEnded();
        Assert.That(AdviceOn(story, story.B).WhatToDo, Does.Contain("pcmk-kpatch resume"));

        story.World.Admin.Resume();
        story.World.Run(TimeSpan.FromMinutes(2));

        var nodes = story.World.Nodes;
        Assert.That(nodes.Select(node => AdviceOn(story, node).WhatToDo), Has.All.Null);
        Assert.That(nodes.Select(node => AdviceOn(story, node).Summary), Has.All.Contain("quarantined"));
        Assert.That(nodes.Select(node => node.Runtime.Action), Has.All.Null);
    }

    [Test]
    public void a_reboot_is_not_called_a_patch()
    {
        var story = Story.WithNewKernel();
        story.UntilPhase(story.A, Phase.Drain).World.Run(TimeSpan.FromMilliseconds(300));

        Assert.That(AdviceOn(story, story.B).Summary, Does.StartWith($"{story.A} is being rebooted"));
    }

    [Test]
    public void a_command_that_is_refused_is_caught() => Caught(new Step.Resume(), "is refused");

    [Test]
    public void advice_that_does_not_help_is_caught() => Caught(new Step.Look("wait"), "does not end whole");

    [Test]
    public void a_node_that_has_lost_the_journal_of_its_update_is_told_how_to_return()
    {
        var story = UpdateTests.Requested();
        story.A.Packages.NextOutcome = TransactionOutcome.Killed;
        story.UntilEnded().A.Disk.LoseJournal(damaged: false);
        story.World.Run(TimeSpan.FromMinutes(2));

        AdviceIsEnough.Require(story.World, story.A);
    }

    [Test]
    public void a_parked_node_without_the_update_is_not_sent_to_the_undo_again_and_again()
    {
        var story = UpdateTests.Requested(new() { Policy = Timing.Policy with { HealthCheck = "/healthy" } });
        story.UntilPhase(story.A, Phase.Drain).A.PowerOff("a power cut");
        story.A.HealthCheckFailure = "exit code 1";
        Assert.That(story.UntilEnded().Token.State, Is.EqualTo(TokenState.Parked));
        story.A.HealthCheckFailure = null;

        AdviceIsEnough.Require(story.World, story.B);
    }

    [Test]
    public void an_older_kernel_after_a_patch_is_caught() =>
        Caught(new Step.BootFormerKernel("nodea"), "no new kernel");

    private static void Caught(Step planted, string how)
    {
        var story = Story.PatchingA(LoadOutcome.StallForGood).UntilEnded();
        Assert.That(story.Token.State, Is.EqualTo(TokenState.Parked));

        var breach = Assert.Throws<LawViolatedException>(
            () => AdviceIsEnough.Require(story.World, story.B, _ => new("planted", planted)))!;

        Assert.That((breach.Law, breach.How.Contains(how)), Is.EqualTo((nameof(AdviceIsEnough), true)), breach.How);
    }

    private static Advice AdviceOn(Story story, SimNode node) => Adviser.Advise(SimStatus.Read(story.World, node)!);

    private static IEnumerable<Type> KindsOn(Story story, SimNode node) =>
        AdviceOn(story, node).Steps.Select(step => step.GetType());

    private static Story BreakDatabase(Harm harm, int nodes = 2)
    {
        var story = UpdateTests.Requested(new() { Nodes = nodes, Policy = Parameters.Defaults });
        var after = story.World.Policy.Soak / 2;
        new BadChange(story.World, node => node.Packages.Installed.Contains(s_newApp), "db", harm, after).Begin();
        return story.Until(() => story.Token.Failure is not null, "it fails", TimeSpan.FromHours(1)).UntilEnded();
    }
}
