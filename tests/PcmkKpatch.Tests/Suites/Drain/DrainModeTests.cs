using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>The parameter drain: by standby, or not at all.</summary>
public sealed class DrainModeTests
{
    private static Policy By(DrainMode drain) => Timing.Policy with { Drain = drain };

    [Test]
    public void with_drain_none_a_rollout_moves_no_resource()
    {
        var story = new Story(By(DrainMode.None));
        var before = Running(story);
        story.When(
            call => call.Port is "Cluster.SetStandby" or "Cluster.ClearStandby" or "Forecast.Drain",
            (_, call) => Fail($"{call.Port} is called"));

        story.UntilAllPatched();

        Assert.That(Running(story), Is.EqualTo(before));
        Assert.That(
            story.World.Laws.Marks.Keys,
            Does.Not.Contain("phase Standby").And.Not.Contain("phase Drain").And.Not.Contain("phase Unstandby"));
        Assert.That(story.World.Laws.Marks["load, drained by None"], Is.EqualTo(3));
    }

    [Test]
    public void a_node_with_an_unmanaged_resource_is_not_drained_whatever_gates_says()
    {
        var policy = Timing.Policy with { Gates = "drain.unmanaged=warn" };
        var story = new Story(policy);
        var busy = story.World.Nodes.Find(node => node.Running.ContainsKey("vip"))!;
        story.OnlyPatch(busy).World.Admin.Unmanage("vip");

        story.Until(() => busy.Disk.Last is not null, "it gives up");

        Assert.That(busy.Disk.Last!.Reason, Does.Contain("drain.unmanaged"));
        Assert.That(story.World.Laws.Marks.Keys, Does.Not.Contain("phase Standby"));
        story.World.Admin.Manage("vip");
        story.UntilAllPatched();
    }

    // Most resources stop soon, and then the load must not wait.
    [Test]
    public void a_drain_is_checked_more_often_at_first()
    {
        var story = Story.PatchingA();
        story.World.Cluster.Resources.WillNotStop.Add("db");
        var checks = new List<TimeSpan>();
        story.When(
            call =>
            {
                if (call is { Port: "Cluster.Read", Node.Disk.Journal.Phase: Phase.Drain })
                    checks.Add(story.World.Now);
                return false;
            },
            _ => { });

        story.UntilPhase(story.A, Phase.Drain).World.Run(TimeSpan.FromSeconds(5));

        Assert.That(checks[1] - checks[0], Is.EqualTo(TimeSpan.FromMilliseconds(100)));
        Assert.That(checks[^1] - checks[^2], Is.EqualTo(TimeSpan.FromMilliseconds(250)));
    }

    [Test]
    public void a_package_is_installed_without_a_drain()
    {
        var story = Story.PatchingA(policy: By(DrainMode.None));
        story.A.Disk.Installed = SimDisk.Packaged(1);

        story.UntilAllPatched();

        Assert.That(story.World.Laws.Marks.Keys, Does.Contain("phase Install").And.Not.Contain("phase Standby"));
    }

    [Test]
    public void without_a_drain_the_load_waits_until_the_dc_is_idle()
    {
        var story = new Story(By(DrainMode.None));
        story.World.Cluster.Resources.WillNotStart.Add(("vip", null));
        story.OnlyPatch(story.A).AtPhase(story.A, Phase.Load, world => world.Admin.StandbyOn(story.B));

        story.UntilPhase(story.A, Phase.Load)
            .UntilReported(story.A, "moving resources");
        story.Until(() => story.A.Disk.Last is { Verdict: Verdict.Patched }, "then it continues");
    }

    [Test]
    public void a_cluster_that_is_never_idle_postpones_the_run()
    {
        var story = Story.PatchingA(policy: By(DrainMode.None));
        story.AtPhase(story.A, Phase.Load, world =>
        {
            world.Admin.StandbyOn(story.B);
            world.Faults = new Restless();
        });

        story.UntilFirstRunEnded();
        Assert.That(story.A.Disk.Last!.Verdict, Is.EqualTo(Verdict.Refused));
        Assert.That(story.A.Disk.Last.Reason, Does.Contain("drain.cluster-busy"));
        Assert.That(story.World.Laws.Marks.Keys, Does.Not.Contain("load"));
    }

    [Test]
    public void the_services_leave_an_unhealthy_node()
    {
        var story = Story.PatchingA(LoadOutcome.WarnInSoak, By(DrainMode.None));

        story.UntilEnded().ExpectParked();

        story.World.Admin.Abort(story.A);
        story.UntilEnded();
        Assert.That(story.A.Disk.Last, Has.Property(nameof(Run.Verdict)).EqualTo(Verdict.Unhealthy));
        Assert.That(story.Token.State, Is.EqualTo(TokenState.Halted));
        Assert.That(story.InOurStandby(story.A), Is.False);
    }

    [Test]
    public void a_node_that_crashed_without_a_drain_returns_without_the_patch()
    {
        var story = Story.PatchingA(LoadOutcome.PanicInLoad, By(DrainMode.None));

        story.UntilEnded();

        Assert.That(story.A.Disk.Last?.Verdict, Is.EqualTo(Verdict.NodeDown));
        Assert.That(story.A.Disk.Quarantined, Is.EqualTo(new[] { story.A.Disk.Installed!.BuildId }));
        Assert.That(story.World.Laws.Marks.Keys, Does.Not.Contain("phase Unstandby"));
    }

    [Test]
    public void an_abort_without_a_drain_only_changes_the_token()
    {
        var story = Story.PatchingA(policy: By(DrainMode.None));
        story.AtPhase(story.A, Phase.Load, world => world.Admin.Abort(story.A));

        story.UntilEnded();

        Assert.That(story.A.Disk.Last?.Verdict, Is.EqualTo(Verdict.Aborted));
        Assert.That(story.World.Laws.Marks.Keys, Does.Not.Contain("load").And.Not.Contain("phase Unstandby"));
    }

    [Test]
    public void a_run_keeps_its_drain_mode_if_the_parameter_changes([Values] DrainMode before, [Values] DrainMode after)
    {
        var story = Story.PatchingA(policy: By(before));
        story.UntilPhase(story.A, Phase.Soak);
        story.World.Admin.ChangeParameters(story.World.Policy with { Drain = after });

        story.UntilEnded();

        Assert.That(story.A.Disk.Last, Has.Property(nameof(Run.Verdict)).EqualTo(Verdict.Patched));
        Assert.That(story.A.Disk.Last!.Policy.Drain, Is.EqualTo(before));
        Assert.That(story.A.Partition!.Cib.StandbyOf(story.A.Name), Is.EqualTo(new Standby(null, null)));
    }

    [Test]
    public void the_administrators_standby_counts_as_a_drain_in_every_mode([Values] DrainMode drain)
    {
        var story = new Story(By(drain));
        story.InAdministratorsStandby(story.A);
        // The agent does not run there. An administrator starts the worker by hand.
        story.A.Wanted = story.World.Options.Policy;
        story.A.Worker.Start();
        story.When(
            call => call.Node == story.A && call.Port is "Cluster.SetStandby" or "Cluster.ClearStandby",
            (_, call) => Fail($"{call.Port} is called"));

        story.UntilFirstRunEnded();

        Assert.That(story.A.Disk.Last?.Verdict, Is.EqualTo(Verdict.Patched));
        Assert.That(story.A.Partition!.Cib.Configuration.Standby[story.A.Name], Is.EqualTo("on"));
        Assert.That(story.A.Disk.Last!.Drain, Is.EqualTo(DrainMode.Standby));
    }

    [Test]
    public void a_standby_that_reappears_is_cleared_before_the_token_is_released([Values] DrainMode drain)
    {
        var story = Story.PatchingA(policy: By(drain));
        story.AtPhase(story.A, Phase.Confirm, world =>
            world.Cluster.SetPermanent(story.A, story.A, Standby.OurValue, Writer.Cluster));

        story.UntilEnded();

        Assert.That(story.A.Partition!.Cib.StandbyOf(story.A.Name).IsOurs, Is.False);
        Assert.That(story.A.Disk.Last?.Verdict, Is.EqualTo(Verdict.Patched));
    }

    [TestCase(Phase.Drain)]
    [TestCase(Phase.Soak)]
    public void after_a_lost_journal_our_standby_is_cleared_in_every_drain_mode(Phase phase)
    {
        var story = Story.PatchingA(policy: By(DrainMode.Standby));
        story.UntilPhase(story.A, phase);
        story.World.Policy = story.World.Policy with { Drain = DrainMode.None };
        story.A.Wanted = story.World.Policy;
        story.A.Disk.LoseJournal(damaged: false);

        story.UntilEnded();
        if (phase == Phase.Soak)
        {
            Assert.That(story.A.Disk.Journal?.Phase, Is.EqualTo(Phase.Parked));
            Assert.That(story.A.Worker.LastMessage, Does.Not.Contain("drain=none"), "the drain mode is unknown");
            story.World.Admin.Abort(story.A);
            story.UntilEnded();
        }

        Assert.That(story.A.Disk.Last?.Verdict, Is.EqualTo(Verdict.JournalLost));
        Assert.That(story.InOurStandby(story.A), Is.False);
    }

    [Test]
    public void our_standby_without_a_token_and_a_journal_is_cleared()
    {
        var story = new Story();
        story.World.Nodes.ForEach(n => n.Disk.Installed = null);
        story.World.Laws.StandbyLands(story.A, "lost");
        story.World.Laws.TokenTakenAway(
            Token.Held(story.A.Name, "lost", story.A.BootId, story.World.MomentOn(story.A).Wall));
        story.World.Cluster.SetPermanent(story.A, story.A, Standby.OurValue, Writer.Cluster);
        story.A.Worker.Start();

        story.UntilEnded();

        Assert.That(story.A.Disk.Last?.Verdict, Is.EqualTo(Verdict.JournalLost));
        Assert.That(story.InOurStandby(story.A), Is.False);
    }

    [Test]
    public void a_failing_health_check_prevents_the_load_without_a_drain()
    {
        var story = Story.PatchingA(policy: By(DrainMode.None) with { HealthCheck = "/usr/bin/check" });
        story.A.Disk.Installed = SimDisk.Packaged(1);
        story.AtPhase(story.A, Phase.Install, _ => story.A.HealthCheckFailure = "no");

        story.UntilEnded();

        Assert.That(story.A.Disk.Last?.Verdict, Is.EqualTo(Verdict.LoadRefused));
        Assert.That(story.A.Disk.Last?.Reason, Does.Contain("/usr/bin/check: no"));
    }

    [Test]
    public void a_failing_health_check_at_the_end_parks_the_node()
    {
        var story = Story.PatchingA(policy: By(DrainMode.None) with { HealthCheck = "/usr/bin/check" });
        story.AtPhase(story.A, Phase.Confirm, _ => story.A.HealthCheckFailure = "no");

        story.UntilEnded().ExpectParked();
    }

    private static Fault Fail(string why)
    {
        Assert.Fail(why);
        return Fault.None;
    }

    // Where each resource runs, and in which role.
    private static List<string> Running(Story story) =>
    [
        .. story.World.Nodes.SelectMany(node => node.Running.Select(active => $"{node}: {active.Key}={active.Value}"))
            .Order(StringComparer.Ordinal),
    ];

    // The cluster moves resources again and again while a run is about to load.
    private sealed class Restless : IFaults
    {
        public Fault At(World world, PortCall call)
        {
            if (call.Port != "Cluster.Read" || call.Node.Disk.Journal?.Phase != Phase.Load)
                return Fault.None;
            if (world.Nodes[1].Partition!.Cib.InStandby(world.Nodes[1].Name))
                world.Admin.StandbyOff(world.Nodes[1]);
            else
                world.Admin.StandbyOn(world.Nodes[1]);
            return Fault.None;
        }
    }
}
