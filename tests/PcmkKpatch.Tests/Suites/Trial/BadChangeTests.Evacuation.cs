using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>Law 10: the services leave a node that has failed in service.</summary>
public sealed partial class BadChangeTests
{
    [Test]
    public void a_node_keeps_its_services_until_another_one_can_run_them_all()
    {
        var (story, bad) = Begin(nodes: 2, Change.Patch, "app", Harm.Warn, seconds: 20, s_drained);
        story.UntilPhase(story.B, Phase.Trial);
        story.World.Admin.Configure("pins db", c => c with { Bans = [("db", "nodeb")] });

        story.Until(() => story.Token.Reason.Contains("(drain.stranded)"), "it says why they stay", s_long);
        story.World.Run(TimeSpan.FromMinutes(5));
        Assert.That((story.A.Carries("db"), story.B.Carries("app")), Is.EqualTo((true, true)));
        story.World.Admin.UndoConfiguration();

        ExpectRefuge(story, bad, "app", isParked: true);
    }

    [Test]
    public void a_node_with_a_full_disk_says_why_its_services_stay_and_they_leave_when_it_can_write()
    {
        var (story, bad) = Begin(nodes: 2, Change.Patch, "app", Harm.Warn, seconds: 20, s_drained);
        story.UntilPhase(story.B, Phase.Trial);
        story.World.Admin.Configure("pins db", c => c with { Bans = [("db", "nodeb")] });
        story.AtPhase(story.A, Phase.Parked, _ => story.A.FailingTool = ("Journal.Write", TimeSpan.MaxValue));

        story.Until(() => story.A.Worker.LastMessage.Contains("(drain.stranded)"), "it says why they stay", s_long);
        story.World.Run(TimeSpan.FromMinutes(5));
        Assert.That(story.A.Disk.Journal!.WhyServicesStay, Is.Empty);
        Assert.That(story.A.Runtime.RequiredAction, Does.Contain("(drain.stranded)"));
        story.A.FailingTool = default;
        story.World.Admin.UndoConfiguration();

        ExpectRefuge(story, bad, "app", isParked: true);
    }

    [Test]
    public void a_failed_node_takes_a_service_back_until_you_have_fixed_why_it_does_not_start_elsewhere()
    {
        var story = FailEvacuation();
        Assert.That((story.A.Carries("vip"), story.Token.State), Is.EqualTo((true, TokenState.Parked)));

        story.World.Admin.RepairResources();

        story.Until(() => story.B.Carries("vip") && story.A.Running.Count == 0, "it leaves", TimeSpan.FromMinutes(2));
    }

    [Test]
    public void a_ban_that_ends_an_evacuation_only_postpones_it_until_you_have_lifted_the_ban([Values] bool failsHere)
    {
        var (story, bad) = Begin(nodes: 2, Change.Patch, "app", Harm.Warn, seconds: 20);
        story.When(
            call => call.Node.Disk.Journal is { Evacuation: Evacuation.Begun, Phase: Phase.Drain },
            world =>
            {
                world.Admin.Pin("db", story.A);
                if (failsHere)
                    story.A.Restarts["app"] = 1;
            });
        story.Until(() => story.Token.Reason.Contains("db did not start"), "its drain fails", s_long);
        story.World.Run(s_long);
        Assert.That((story.A.Carries("db"), story.A.Disk.Journal!.FailedEvacuations), Is.EqualTo((true, 1)));

        story.World.Admin.UndoConfiguration();

        ExpectRefuge(story, bad, "app", isParked: true);
    }

    [Test]
    public void a_failure_timeout_repeats_a_failed_evacuation_ever_more_rarely()
    {
        var story = FailEvacuation();
        var partition = story.A.Partition!;

        for (var minutes = 0; minutes < 120; minutes += 2)
        {
            partition.Failed.Clear();
            story.World.Cluster.Changed(partition);
            story.World.Run(TimeSpan.FromMinutes(2));
        }

        // The first try, one at once, and then after 15, 30 and 60 minutes.
        Assert.That(story.A.Disk.Journal!.FailedEvacuations, Is.EqualTo(5));
    }

    private static Story FailEvacuation()
    {
        var (story, _) = Begin(nodes: 2, Change.Patch, "app", Harm.Warn, seconds: 20);
        story.AtPhase(story.A, Phase.Drain, _ => story.AtPhase(story.A, Phase.Parked, world =>
        {
            world.Cluster.Resources.WillNotStart.Add(("vip", story.B));
            story.B.Running.Remove("vip");
            story.A.Running["vip"] = "Started";
        }));
        story.Until(() => story.Token.Reason.Contains("vip did not start"), "it says why", s_long);
        story.World.Run(TimeSpan.FromSeconds(5));
        return story;
    }

    [Test]
    public void a_failed_evacuation_is_only_repeated_after_the_members_have_changed([Values(2, 3)] int nodes)
    {
        var (story, _) = Begin(nodes, Change.Patch, "app", Harm.Warn, seconds: 20);
        var (world, resources) = (story.World, story.World.Cluster.Resources);
        story.When(call => call.Node.Disk.Journal?.Evacuation is Evacuation.Due, _ => resources.WillNotStop.Add("db"));
        story.Until(() => story.Token.Reason.Contains("not drained after"), "its drain fails", s_long);
        var failed = world[story.Token.Node];
        story.Until(() => !story.InOurStandby(failed), "it is taken back");
        resources.WillNotStop.Clear();
        var since = failed.Disk.Journal!.PhaseSince;

        world.Run(s_long);
        Assert.That((failed.Disk.Journal!.PhaseSince, story.InOurStandby(failed)), Is.EqualTo((since, false)));

        world.Nodes.FindLast(node => node != failed)!.Reboot();
        story.Until(() => story.InOurStandby(failed) && failed.Running.Count == 0, "its services leave", s_long);
    }

    [Test]
    public void an_evacuation_that_a_lost_node_has_ended_is_repeated()
    {
        var (story, _) = Begin(nodes: 3, Change.Patch, "app", Harm.Warn, seconds: 20);
        var (world, resources) = (story.World, story.World.Cluster.Resources);
        story.When(call => call.Node.Disk.Journal?.Evacuation is Evacuation.Due, _ => resources.WillNotStop.Add("db"));
        SimNode? FindDraining() =>
            world.Nodes.Find(node => node.Disk.Journal is { Phase: Phase.Drain, Evacuation: Evacuation.Begun });
        story.Until(() => FindDraining() is not null, "its drain begins", s_long);
        var failed = FindDraining()!;

        world.Nodes.FindLast(node => node != failed)!.Reboot();
        story.Until(() => failed.Disk.Journal!.WhyServicesStay.Contains("was lost"), "its drain ends");
        resources.WillNotStop.Clear();

        story.Until(() => story.InOurStandby(failed) && failed.Running.Count == 0, "its services leave", s_long);
        Assert.That(failed.Disk.Journal!.FailedEvacuations, Is.Zero);
    }

    [Test]
    public void you_may_end_the_standby_of_a_failed_node_while_its_services_leave()
    {
        var (story, _) = Begin(nodes: 2, Change.Patch, "app", Harm.Warn, seconds: 20);
        story.When(
            call => call.Node.Disk.Journal is { Phase: Phase.Drain, Evacuation: Evacuation.Begun },
            world => world.Admin.StandbyOff(story.A));

        story.Until(() => story.A.Disk.Last?.Verdict == Verdict.Unhealthy, "it has returned", s_long);

        Assert.That((story.InOurStandby(story.A), story.Token.State), Is.EqualTo((false, TokenState.Halted)));
    }

    // The run that waited has halted the rollout, and then the failed node.
    [Test]
    public void one_resume_ends_both_halts_of_a_failed_trial()
    {
        var (story, bad) = Begin(nodes: 2, Change.Patch, "app", Harm.Die, seconds: 20);
        story.Until(() => story.Token.State == TokenState.Parked && story.InOurStandby(story.A), "it parks", s_long);
        bad.End();
        story.World.Admin.Abort(story.A);
        story.World.Run(TimeSpan.FromMinutes(2));
        story.B.Worker.Terminate("stop");

        story.World.Admin.Resume();
        story.World.Admin.RepairResources();

        story.Until(() => story.Token.IsHeldOn(story.B.Name), "the rollout continues", 2 * s_long);
    }

    [Test]
    public void an_abort_of_an_evacuation_waits_for_a_standby_that_is_written_late()
    {
        var policy = Timing.Policy with { Drain = DrainMode.None };
        var story = new Story(new WorldOptions { Policy = policy, StandbyLag = TimeSpan.FromSeconds(3) });
        story.A.NextLoad = LoadOutcome.WarnInSoak;
        story.UntilReported(story.A, "putting nodea in standby");

        story.World.Admin.Abort(story.A);

        story.UntilEnded().ExpectEnd(Verdict.Unhealthy, TokenState.Halted);
        Assert.That(story.InOurStandby(story.A), Is.False);
    }

    [TestCase(Phase.Standby)]
    [TestCase(Phase.Confirm)]
    public void no_service_is_kept_away_for_good_if_the_cluster_never_gets_idle(Phase phase)
    {
        var (story, _) = Begin(nodes: 3, Change.Patch, "app", Harm.Die, seconds: 20);
        story.When(
            call => call.Node.Disk.Journal is { Steering: Steering.On } run && run.Phase == phase,
            (_, call) =>
            {
                call.Node.FailingTool = ("Cluster.Read", story.World.Now + TimeSpan.FromMinutes(40));
                return Fault.None;
            });

        story.World.Run(s_long);

        Assert.That(story.World.Nodes.SelectMany(node => node.KeptAway), Is.Empty);
        Assert.That(story.Token.State, Is.EqualTo(TokenState.Parked));
    }

    [Test]
    public void no_service_is_kept_away_for_good_if_the_journal_is_lost()
    {
        var (story, _) = Begin(nodes: 4, Change.Patch, "app", Harm.Die, seconds: 20);
        var nodes = story.World.Nodes;
        story.Until(() => nodes.Exists(node => node.KeptAway.Count > 0), "a service is kept away", s_long);

        nodes.Single(node => node.Disk.Journal is { Steering: Steering.On }).Disk.LoseJournal(damaged: true);
        story.World.Run(s_long);

        Assert.That(nodes.SelectMany(node => node.KeptAway), Is.Empty);
    }

    [Test]
    public void services_also_leave_a_failed_node_if_all_others_have_the_patch([Values] bool hasLostRecords)
    {
        var policy = s_policy with { Drain = hasLostRecords ? DrainMode.Standby : DrainMode.None };
        var (story, _) = Begin(nodes: 2, Change.Patch, "app", Harm.Warn, seconds: 20, policy);
        if (hasLostRecords)
            story.AtPhase(story.B, Phase.Trial, _ => story.A.Disk.Last = null);

        story.World.Run(s_long);

        Assert.That((hasLostRecords ? story.A : story.B).Running, Is.Empty);
    }
}
