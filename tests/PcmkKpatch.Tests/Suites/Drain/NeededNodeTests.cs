using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>
/// Law 10: a drained node returns to service if only it can run a service. Two nodes, with default parameters.
/// </summary>
public sealed partial class NeededNodeTests
{
    [Test]
    public void a_drained_node_returns_to_service_if_the_other_node_crashes(
        [Values(Phase.Standby, Phase.Drain, Phase.Load, Phase.Soak)] Phase phase)
    {
        var story = TwoNodes();
        story.AtPhase(story.A, phase, _ => BreaksDown(story.B));
        story.Until(() => !story.B.PoweredOn, "the other node is down");
        var down = story.World.Now;

        story.Until(() => RunsEverything(story.A), "the services are back");

        Assert.That(
            story.World.Now - down, Is.LessThan(Timing.TokenTimeout + Timing.Fencing + TimeSpan.FromSeconds(10)));
        story.UntilFirstRunEnded();
        Assert.That(story.A.Disk.Last!.Verdict.Halts(), Is.False);
        // At the beginning of the load, nobody has noticed the crash yet.
        Assert.That(story.A.PatchIsDue(), Is.EqualTo(phase is Phase.Standby or Phase.Drain));
        Assert.That(story.InOurStandby(story.A), Is.False);
    }

    [Test]
    public void a_node_that_is_needed_late_in_its_soak_returns_when_its_health_can_be_read()
    {
        var story = TwoNodes(soak: TimeSpan.FromMinutes(5));
        story.UntilPhase(story.A, Phase.Soak).World.Run(TimeSpan.FromMinutes(2));
        story.A.FailingTool = ("Health.ReadSince", story.World.Now + TimeSpan.FromSeconds(10));
        BreaksDown(story.B);

        story.Until(() => RunsEverything(story.A), "the services are back");
    }

    // The law finds a node that stays in standby until its health_check has ended.
    [Test]
    public void a_drained_node_returns_to_service_while_its_health_check_runs(
        [Values(Phase.Drain, Phase.Soak)] Phase phase)
    {
        var story = TwoNodes(healthCheck: "/usr/bin/check");
        story.When(call => call.Port == "Health.RunCheck" && story.A.Disk.Journal?.Phase == phase, _ =>
        {
            story.A.HealthCheckTime = TimeSpan.FromMinutes(1);
            BreaksDown(story.B);
        });
        story.Until(() => !story.B.PoweredOn, "the other node is down");

        story.Until(() => RunsEverything(story.A), "the services are back");

        story.UntilFirstRunEnded();
        Assert.That(story.A.Disk.Last!.Verdict.Halts(), Is.False);
    }

    [Test]
    public void no_package_is_installed_on_a_drained_node_if_the_other_node_crashes()
    {
        var story = TwoNodes();
        story.A.Disk.Installed = SimDisk.Packaged(1);
        story.A.DryRunTime = TimeSpan.FromSeconds(10);
        story.When(call => call.Port == "Packages.Install", _ => BreaksDown(story.B));
        story.Until(() => !story.B.PoweredOn, "the other node is down");

        story.Until(() => RunsEverything(story.A), "the services are back");

        Assert.That(story.A.Disk.Installed!.Package, Is.Not.Null);
        story.UntilFirstRunEnded();
        Assert.That(story.A.Disk.Last!.Verdict, Is.EqualTo(Verdict.Refused));
    }

    // Law 5.
    [Test]
    public void no_package_is_installed_after_an_abort()
    {
        var story = TwoNodes();
        story.A.Disk.Installed = SimDisk.Packaged(1);
        story.A.DryRunTime = TimeSpan.FromSeconds(10);
        story.When(call => call.Port == "Packages.Install", world => world.Admin.Abort(story.A));

        story.UntilFirstRunEnded();

        Assert.That(story.A.Disk.Last!.Verdict, Is.EqualTo(Verdict.Aborted));
        Assert.That(story.A.Disk.Installed!.Package, Is.Not.Null);
    }

    // Each look at the cluster starts processes.
    [Test]
    public void a_node_in_service_does_not_watch_the_cluster_while_its_health_check_runs()
    {
        var story = TwoNodes(healthCheck: "/usr/bin/check");
        story.UntilPhase(story.A, Phase.Confirm).A.HealthCheckTime = TimeSpan.FromMinutes(1);
        var isWatched = false;
        story.When(
            call => call.Node == story.A && call.Port == "Cluster.ReadNodes"
                && story.A.Disk.Journal?.Phase == Phase.Confirm,
            _ => isWatched = true);

        story.UntilFirstRunEnded();

        Assert.That(isWatched, Is.False);
    }

    // The law finds a node that stays in standby until the last resource of the other node has stopped.
    [Test]
    public void a_drained_node_returns_to_service_while_the_other_node_is_shutting_down(
        [Values(Phase.Standby, Phase.Drain, Phase.Load, Phase.Soak)] Phase phase)
    {
        var story = TwoNodes();
        story.World.Cluster.Resources.WillNotStop.Add("app");
        story.AtPhase(story.A, phase, world => world.Cluster.Membership.StopStack(story.B));
        story.Until(() => story.B.IsStopping, "the cluster is being stopped on the other node");

        story.World.Run(TimeSpan.FromMinutes(1));
        Assert.That((story.InOurStandby(story.A), story.B.IsStopping), Is.EqualTo((false, true)));

        story.World.Admin.RepairResources();
        story.Until(() => RunsEverything(story.A), "the services are back");
    }

    [Test]
    public void a_parked_node_stays_parked_and_names_the_service_and_the_command([Values] bool isReadOnly)
    {
        var story = TwoNodes();
        story.A.NextLoad = LoadOutcome.Warn;
        story.UntilPhase(story.A, Phase.Parked).World.Run(TimeSpan.FromSeconds(10));
        var repaired = story.World.Now + TimeSpan.FromMinutes(2);
        if (isReadOnly)
            story.A.FailingTool = ("Journal.Write", repaired);
        BreaksDown(story.B);

        story.UntilReported(story.A, "Only nodea can run");

        Assert.That(story.World.Now, Is.LessThan(repaired));
        var shown = NodeState.Parse(story.A.Worker.LastMessage).ToAttribute();
        Assert.That(shown, Does.Contain("parked: services are down. To do: run on nodea: pcmk-kpatch abort"));
        Assert.That(story.A.Worker.LastMessage, Does.Contain("vip"));
        Assert.That(story.InOurStandby(story.A), Is.True);
        story.World.Admin.Abort(story.A);
        story.Until(() => RunsEverything(story.A), "the services are back");
    }

    // The worker is killed right after it has written the token.
    [Test]
    public void a_parked_node_is_reported_once_even_if_the_scheduler_cannot_be_asked()
    {
        var story = TwoNodes();
        story.A.NextLoad = LoadOutcome.Warn;
        story.When(call => call.Port == "Token.Swap" && story.A.Disk.Journal?.Phase == Phase.Parked, (world, _) =>
        {
            story.A.FailingTool = ("Forecast.Return", TimeSpan.MaxValue);
            BreaksDown(story.B);
            world.RunDuringCall(TimeSpan.FromMinutes(1));
            return Fault.CrashAfter;
        });

        story.UntilPhase(story.A, Phase.Parked).World.Run(TimeSpan.FromMinutes(10));

        Assert.That(story.A.Worker.Notices.Count(notice => notice.Event == Event.NodeParked), Is.EqualTo(1));
    }

    [Test]
    public void a_needed_node_that_is_parked_is_not_reported_again_if_the_scheduler_fails_once()
    {
        var story = TwoNodes();
        story.A.NextLoad = LoadOutcome.Warn;
        story.UntilPhase(story.A, Phase.Parked);
        BreaksDown(story.B);
        story.UntilReported(story.A, "Only nodea can run").World.Run(TimeSpan.FromMinutes(1));
        var notices = story.A.Worker.Notices.Count;

        var failures = 0;
        story.When(call => call.Port == "Forecast.Return", (_, _) =>
        {
            failures++;
            return Fault.FailBefore;
        });
        story.World.Run(TimeSpan.FromMinutes(1));

        Assert.That((failures, story.A.Worker.Notices.Count), Is.EqualTo((1, notices)));
    }

    [Test]
    public void a_needed_node_that_is_parked_is_not_reported_again_while_other_resources_move()
    {
        var story = TwoNodes();
        story.A.NextLoad = LoadOutcome.Warn;
        story.UntilPhase(story.A, Phase.Parked);
        story.World.Cluster.Resources.WillNotStart.Add(("vip", story.B));
        story.B.Running.Remove("vip");
        story.World.Cluster.Write(story.B.Partition!, _ => { });
        story.UntilReported(story.A, "Only nodea can run vip");
        var notices = story.A.Worker.Notices.Count;

        story.B.Partition!.GraphRuns = true;
        story.World.Run(TimeSpan.FromMinutes(1));

        Assert.That(story.A.Worker.Notices, Has.Count.EqualTo(notices));
        story.B.Partition.GraphRuns = false;
    }

    [Test]
    public void a_read_only_disk_does_not_keep_a_drained_node_out_of_service()
    {
        var story = TwoNodes();
        story.UntilPhase(story.A, Phase.Drain);
        story.A.FailingTool = ("Journal.Write", TimeSpan.MaxValue);
        BreaksDown(story.B);

        story.Until(() => RunsEverything(story.A), "the services are back");
    }

    // The disk has errors, so it is unknown whether the patch was being loaded.
    [Test]
    public void an_unreadable_probation_does_not_keep_a_drained_node_out_of_service()
    {
        var story = TwoNodes();
        story.AtPhase(story.A, Phase.Load, _ =>
        {
            story.A.FailingTool = ("Probation.", TimeSpan.MaxValue);
            BreaksDown(story.B);
        });
        story.Until(() => !story.B.PoweredOn, "the other node is down");

        story.Until(() => RunsEverything(story.A), "the services are back");

        story.A.FailingTool = null;
        story.UntilFirstRunEnded();
        Assert.That(story.A.Disk.Last!.Verdict, Is.EqualTo(Verdict.LoadRefused));
    }

    [Test]
    public void an_unstandby_by_the_administrator_ends_the_run(
        [Values(Phase.Drain, Phase.Soak, Phase.Parked)] Phase phase)
    {
        var story = TwoNodes();
        story.A.NextLoad = phase == Phase.Parked ? LoadOutcome.Warn : LoadOutcome.Accept;
        story.UntilPhase(story.A, phase);
        story.World.Admin.StandbyOff(story.A);

        story.UntilFirstRunEnded();

        Assert.That(story.A.Disk.Last!.Reason, Does.Contain("the standby of nodea was ended"));
        Assert.That(story.Token.State, Is.EqualTo(TokenState.Halted));
    }

    // The next worker does not know whether the standby may be written once more.
    [Test]
    public void an_unstandby_of_a_parked_node_ends_the_run_even_if_the_worker_was_killed_at_the_standby()
    {
        var story = TwoNodes();
        story.A.NextLoad = LoadOutcome.Warn;
        story.When(call => call.Port == "Cluster.SetStandby", (_, _) => Fault.CrashAfter);
        story.UntilPhase(story.A, Phase.Parked);
        story.World.Admin.StandbyOff(story.A);

        story.UntilFirstRunEnded();

        Assert.That(story.A.Disk.Last!.Reason, Does.Contain("the standby of nodea was ended"));
    }

    [Test]
    public void after_a_crash_the_health_check_must_succeed_before_resources_start()
    {
        var story = TwoNodes(healthCheck: "/usr/bin/check");
        story.UntilPhase(story.A, Phase.Drain);
        story.A.PowerOff("power cut");
        story.A.HealthCheckFailure = "the storage is missing";
        story.UntilReported(story.A, "the storage is missing");
        Assert.That(story.A.Running, Is.Empty);

        story.A.HealthCheckFailure = null;
        story.Until(() => story.A.Running.ContainsKey("db"), "it is back in service");
    }

    // A service has failed on both nodes, so the run asks whether this one could start it.
    [Test]
    public void after_a_crash_an_unhealthy_node_is_parked_even_if_the_scheduler_cannot_be_asked()
    {
        var story = TwoNodes(healthCheck: "/usr/bin/check");
        story.UntilPhase(story.A, Phase.Drain);
        story.A.PowerOff("power cut");
        story.A.HealthCheckFailure = "the storage is missing";
        story.A.FailingTool = ("Forecast.Return", TimeSpan.MaxValue);
        story.UntilReported(story.A, "the storage is missing");
        story.World.Cluster.Resources.WillNotStart.Add(("vip", null));
        story.B.Partition!.Failed.Add(("vip", story.A));
        story.B.Running.Remove("vip");
        story.World.Cluster.Write(story.B.Partition, _ => { });
        story.UntilReported(story.A, "Forecast.Return");

        story.World.RunUntil(() => story.A.Disk.Journal?.Phase == Phase.Parked, TimeSpan.FromHours(1));

        story.UntilReported(story.A, "it stays in standby, because /usr/bin/check: the storage is missing");
        Assert.That((story.Token.State, story.InOurStandby(story.A)), Is.EqualTo((TokenState.Parked, true)));
    }

    [TestCase(false)]
    [TestCase(true)]
    public void after_a_crash_an_abort_returns_the_node_whatever_its_health_check_says(bool isParked)
    {
        var story = TwoNodes(healthCheck: "/usr/bin/check");
        story.UntilPhase(story.A, Phase.Drain);
        story.A.PowerOff("power cut");
        story.A.HealthCheckFailure = "the storage is missing";
        story.UntilReported(story.A, "the storage is missing");
        if (isParked)
            story.World.RunUntil(() => story.A.Disk.Journal?.Phase == Phase.Parked, TimeSpan.FromHours(1));
        story.World.Admin.Abort(story.A);

        story.UntilFirstRunEnded();

        Assert.That(story.A.Running, Is.Not.Empty);
        Assert.That(story.Token.State, Is.EqualTo(TokenState.Halted));
    }

    [Test]
    public void a_full_disk_does_not_keep_a_crashed_node_out_of_service()
    {
        var story = TwoNodes();
        story.A.NextLoad = LoadOutcome.PanicInLoad;
        story.Until(() => !story.A.PoweredOn, "the patch crashes the node");
        story.A.FailingTool = ("Probation.Quarantine", TimeSpan.MaxValue);
        story.Until(() => story.A.Joined, "it is back");
        BreaksDown(story.B);
        story.Until(() => RunsEverything(story.A), "the services are back");

        story.World.Run(TimeSpan.FromMinutes(2));
        Assert.That(story.Token.State, Is.EqualTo(TokenState.Held), "no other node may load the patch");
        story.A.FailingTool = null;
        story.Until(() => story.Token.State == TokenState.Halted, "the run ends");
        Assert.That(story.A.Disk.Quarantined, Has.Count.EqualTo(1));
    }

    // The disk is still full when you reboot the node.
    [Test]
    public void an_orderly_reboot_does_not_make_a_crash_forgotten()
    {
        var story = TwoNodes();
        story.A.NextLoad = LoadOutcome.PanicInLoad;
        story.Until(() => !story.A.PoweredOn, "the patch crashes the node");
        story.A.FailingTool = ("Probation.Quarantine", TimeSpan.MaxValue);
        story.UntilPhase(story.A, Phase.Release).World.Run(TimeSpan.FromMinutes(1));
        story.A.Reboot();
        story.A.FailingTool = null;

        story.Until(() => story.Token.State == TokenState.Halted, "the run ends");
        Assert.That(story.A.Disk.Quarantined, Has.Count.EqualTo(1));
    }

    [Test]
    public void after_a_crash_the_health_check_is_skipped_if_only_this_node_can_run_the_services()
    {
        var story = TwoNodes(healthCheck: "/usr/bin/check");
        story.UntilPhase(story.A, Phase.Drain);
        story.A.PowerOff("power cut");
        story.A.HealthCheckFailure = "the storage is missing";
        story.UntilReported(story.A, "the storage is missing");
        BreaksDown(story.B);

        story.Until(() => RunsEverything(story.A), "the services are back");
    }

    // Only the first node has a patch to load.
    private static Story TwoNodes(string? healthCheck = null, TimeSpan? soak = null)
    {
        var policy = Parameters.Defaults with
        {
            Patch = Timing.Policy.Patch,
            HealthCheck = healthCheck,
            Soak = soak ?? Parameters.Defaults.Soak,
        };
        var story = new Story(new WorldOptions { Nodes = 2, Policy = policy });
        return story.OnlyPatch(story.A);
    }

    private static void BreaksDown(SimNode node)
    {
        node.StaysDown = true;
        node.PowerOff("it breaks down");
    }

    private static bool RunsEverything(SimNode node) =>
        SimResources.All.All(resource => node.Running.ContainsKey(resource.Id));
}
