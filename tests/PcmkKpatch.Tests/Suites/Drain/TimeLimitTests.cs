using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>The time limits of a run hold even if a tool keeps failing.</summary>
public sealed class TimeLimitTests
{
    [TestCase(2, Phase.Drain)]
    [TestCase(3, Phase.Drain)]
    [TestCase(3, Phase.Confirm)]
    public void by_default_a_database_may_take_as_long_as_its_own_timeouts_allow(int nodes, Phase phase)
    {
        var story = WithSlowDatabase(nodes, Parameters.Defaults);
        var resources = story.World.Cluster.Resources;
        var stuck = phase == Phase.Drain ? resources.WillNotStop : resources.StillStarting;
        story.AtPhase(story.A, phase == Phase.Drain ? Phase.Gate : Phase.Soak, _ => stuck.Add("db"));
        story.UntilPhase(story.A, phase).World.Run(TimeSpan.FromMinutes(100));
        Assert.That(story.A.Disk.Journal?.Phase, Is.EqualTo(phase));

        stuck.Clear();
        story.World.Cluster.Changed(story.A.Partition!);

        story.UntilFirstRunEnded().ExpectEnd(Verdict.Patched, TokenState.Free);
        Assert.That(story.B.Agent.Notices, Is.Empty, "no node reports the run as overdue");
    }

    [Test]
    public void a_limit_that_you_set_holds_even_if_it_is_the_default()
    {
        var text = Parameters.Text(name => name == "drain_timeout" ? "10min" : null);
        var story = WithSlowDatabase(nodes: 2, Parameters.FromText(text, out _)!);
        story.World.Cluster.Resources.WillNotStop.Add("db");

        story.Until(() => story.A.Disk.Last is not null, "the drain is taken back", TimeSpan.FromMinutes(12));

        story.ExpectEnd(Verdict.DrainFailed, TokenState.Free);
        Assert.That(story.A.Disk.Last!.Policy.ConfirmTimeoutGrows);
    }

    private static Story WithSlowDatabase(int nodes, Policy policy)
    {
        var story = new Story(new WorldOptions { Nodes = nodes, Policy = policy });
        story.OnlyPatch(story.A).World.Cluster.Resources.Slow.Add("db");
        return story;
    }

    // Resources were created since the token was taken, and the disk is full.
    [Test]
    public void a_record_that_cannot_be_written_at_the_gate_releases_the_token()
    {
        var story = Story.PatchingA();
        story.AtPhase(story.A, Phase.Gate, _ => story.A.Disk.JournalCapacity = 0);

        story.UntilFirstRunEnded();

        story.ExpectEnd(Verdict.Refused, TokenState.Free);
        story.UntilEnded();
    }

    [TestCase(Phase.Gate, "Cluster.ReadStandby", Verdict.Refused)]
    [TestCase(Phase.Gate, "Token.Read", Verdict.Refused)]
    [TestCase(Phase.Gate, "Cluster.Read", Verdict.Refused)]
    [TestCase(Phase.Standby, "Cluster.ReadStandby", Verdict.DrainFailed)]
    [TestCase(Phase.Standby, "Cluster.ReadNodes", Verdict.DrainFailed)]
    [TestCase(Phase.Drain, "Cluster.Read", Verdict.DrainFailed)]
    [TestCase(Phase.Drain, "Token.Read", Verdict.DrainFailed)]
    [TestCase(Phase.Load, "Cluster.Read", Verdict.Refused)]
    [TestCase(Phase.Load, "Token.Read", Verdict.Refused)]
    [TestCase(Phase.Load, "Probation.Read", Verdict.Patched)]
    [TestCase(Phase.Soak, "Token.Read", Verdict.Patched)]
    [TestCase(Phase.Confirm, "Cluster.Read", Verdict.ResourcesMissing)]
    [TestCase(Phase.Pause, "Token.Read", Verdict.Patched)]
    [TestCase(Phase.Persist, "Boot.Read", Verdict.NotPersisted)]
    public void a_phase_ends_at_its_limit_if_its_tools_keep_failing(Phase phase, string port, Verdict verdict)
    {
        var policy = Timing.Policy with { Pause = TimeSpan.FromSeconds(20) };
        var story = new Story(new WorldOptions { Policy = policy, Faults = new FailsIn(phase, port) });
        story.OnlyPatch(story.A);

        story.UntilFirstRunEnded();

        Assert.That(story.A.Disk.Last!.Verdict, Is.EqualTo(verdict), story.A.Disk.Last.Reason);
        Assert.That(story.InOurStandby(story.A), Is.False);
    }

    // The return to service and the release have no limit, because the run cannot end without them. Not listed: phases
    // that ask no tool of the cluster, and those that may wait forever (Acquire, Parked).
    [TestCase(Phase.Gate, Phase.Release, Verdict.Refused)]
    [TestCase(Phase.Standby, Phase.Unstandby, Verdict.DrainFailed)]
    [TestCase(Phase.Drain, Phase.Unstandby, Verdict.DrainFailed)]
    [TestCase(Phase.Reboot, Phase.Unstandby, Verdict.Refused)]
    [TestCase(Phase.Rejoin, Phase.Unstandby, Verdict.RebootFailed)]
    [TestCase(Phase.Install, Phase.Unstandby, Verdict.InstallFailed)]
    [TestCase(Phase.Load, Phase.Unstandby, Verdict.Refused)]
    [TestCase(Phase.Soak, Phase.Unstandby, Verdict.Patched)]
    [TestCase(Phase.Unstandby, Phase.Unstandby, Verdict.Patched)]
    [TestCase(Phase.Confirm, Phase.Release, Verdict.ResourcesMissing)]
    [TestCase(Phase.Pause, Phase.Release, Verdict.Patched)]
    [TestCase(Phase.Release, Phase.Release, Verdict.Patched)]
    public void a_phase_ends_at_its_limit_if_no_tool_of_the_cluster_works(Phase phase, Phase last, Verdict verdict)
    {
        var policy = Timing.Policy with { Pause = TimeSpan.FromSeconds(20), Reboot = KernelReboot.Yes };
        var story = new Story(new WorldOptions { Policy = policy, Faults = new ClusterFailsFrom(phase) });
        story.OnlyPatch(story.A).A.Disk.Installed = SimDisk.Packaged(1);
        if (phase is Phase.Reboot or Phase.Rejoin)
            story.World.Nodes.ForEach(node => node.Disk.Boot.DefaultKernel = SimKernel.NewerRelease);

        // The installation has the longest limit: 11 minutes.
        story.World.Run(TimeSpan.FromMinutes(13));

        var run = story.A.Disk.Journal;
        Assert.That((run?.Phase, run?.Verdict), Is.EqualTo((last, verdict)), story.A.Worker.LastMessage);
        story.World.Faults = new NoFaults();
        story.UntilFirstRunEnded().UntilEnded();
    }

    // For example, the worker was stopped for a while.
    [Test]
    public void a_tool_that_fails_only_once_does_not_end_an_overdue_phase()
    {
        var story = Story.PatchingA();
        story.When(
            call => call.Port == "Cluster.Read" && story.A.Disk.Journal?.Phase == Phase.Confirm,
            (world, _) =>
            {
                world.RunDuringCall(Timing.Policy.ConfirmTimeout + TimeSpan.FromSeconds(1));
                return Fault.FailBefore;
            });

        story.UntilFirstRunEnded();

        Assert.That(story.A.Disk.Last!.Verdict, Is.EqualTo(Verdict.Patched), story.A.Disk.Last.Reason);
    }

    // The disk with the journal has turned read-only.
    [TestCase(Phase.Standby)]
    [TestCase(Phase.Drain)]
    [TestCase(Phase.Soak)]
    public void a_node_returns_to_service_even_if_that_cannot_be_journalled(Phase phase)
    {
        var story = Story.PatchingA();
        story.AtPhase(story.A, phase, _ => story.A.FailingTool = ("Journal.Write", TimeSpan.MaxValue));
        story.Until(() => story.InOurStandby(story.A), "it is in standby");

        story.Until(() => !story.InOurStandby(story.A) && story.A.Running.Count > 0, "it is back in service");

        story.A.FailingTool = null;
        story.UntilFirstRunEnded().UntilEnded();
    }

    [Test]
    public void an_unhealthy_node_stays_drained_if_the_token_is_unreadable()
    {
        var story = new Story(new WorldOptions { Faults = new FailsIn(Phase.Soak, "Token.Read") });
        story.OnlyPatch(story.A).A.NextLoad = LoadOutcome.WarnInSoak;

        story.UntilEnded();

        var run = story.A.Disk.Journal;
        Assert.That((run?.Phase, run?.Verdict), Is.EqualTo((Phase.Parked, Verdict.Unhealthy)));
    }

    [TestCase(Phase.Soak)]
    [TestCase(Phase.Pause)]
    public void a_health_check_that_fails_while_the_token_is_unreadable_counts(Phase phase)
    {
        var policy = Timing.Policy with { Pause = TimeSpan.FromSeconds(20), HealthCheck = "/check" };
        var story = new Story(new WorldOptions { Policy = policy, Faults = new FailsIn(phase, "Token.Read") });
        story.OnlyPatch(story.A).UntilPhase(story.A, phase);
        story.A.HealthCheckFailure = "disk full";

        story.UntilEnded();

        Assert.That((story.A.Disk.Journal ?? story.A.Disk.Last)!.Verdict, Is.EqualTo(Verdict.Unhealthy));
    }

    // For example, you stop the cluster for a while. Then systemd answers too slowly, once.
    [TestCase(Phase.Soak)]
    [TestCase(Phase.Pause)]
    public void health_that_is_unreadable_once_after_the_limit_of_a_phase_is_read_again(Phase phase)
    {
        var story = Story.PatchingA(policy: Timing.Policy with { Pause = TimeSpan.FromSeconds(20) });
        story.UntilPhase(story.A, phase).A.FailingTool = ("Token.Read", TimeSpan.MaxValue);
        story.When(call => call.Port == "Health.ReadSince", (_, _) =>
        {
            story.A.FailingTool = null;
            return Fault.FailBefore;
        });

        story.UntilFirstRunEnded();

        Assert.That(story.A.Disk.Last!.Verdict, Is.EqualTo(Verdict.Patched), story.A.Disk.Last.Reason);
    }

    [Test]
    public void a_patch_replaced_while_the_token_is_unreadable_is_not_reported_as_in_force()
    {
        var story = new Story(new WorldOptions { Faults = new FailsIn(Phase.Soak, "Token.Read") });
        story.OnlyPatch(story.A).UntilPhase(story.A, Phase.Soak);
        story.A.Kernel.LoadAtBoot(SimDisk.Patch(2));

        story.UntilEnded();

        Assert.That(story.A.Disk.Last?.Verdict, Is.EqualTo(Verdict.LoadRefused));
    }

    [Test]
    public void an_installation_has_a_time_limit()
    {
        var story = new Story(new WorldOptions { Faults = new FailsIn(Phase.Install, "Token.Read") });
        story.OnlyPatch(story.A).A.Disk.Installed = SimDisk.Packaged(1);
        story.UntilPhase(story.A, Phase.Install).World.Run(TimeSpan.FromMinutes(8));

        story.UntilFirstRunEnded();

        Assert.That(story.A.Disk.Last!.Verdict, Is.EqualTo(Verdict.InstallFailed));
    }

    [Test]
    public void a_rehearsal_has_a_time_limit()
    {
        var story = RehearsalWorld.RequestedOnA(new WorldOptions { Faults = new FailsIn(Phase.Verify, "Token.Read") });

        story.Until(() => story.A.Disk.HasRehearsed(RehearsalWorld.First), "it ends");

        Assert.That(RehearsalWorld.Ended(story.A).Verdict, Is.EqualTo(Verdict.Refused));
    }

    [Test]
    public void a_node_that_crashed_meanwhile_is_not_waited_for()
    {
        var story = Story.PatchingA();
        story.UntilPhase(story.A, Phase.Soak);
        story.B.ClusterDisabled = true;
        story.B.PowerOff("power cut");

        story.UntilFirstRunEnded();

        Assert.That(story.A.Disk.Last!.Verdict, Is.EqualTo(Verdict.Patched), story.A.Disk.Last.Reason);
    }

    // The drain takes 20 of 30 seconds. Then SELinux would not allow the load.
    [Test]
    public void the_drain_and_the_checks_before_the_load_share_one_time_limit()
    {
        var story = new Story();
        story.World.Cluster.Resources.WillNotStop.Add("db");
        story.OnlyPatch(story.A)
            .AtPhase(story.A, Phase.Load, _ =>
                story.A.Kernel.Selinux = new Issue("kernel.selinux", "denied", "allow it"))
            .Until(() => story.InOurStandby(story.A), "it is in standby");
        var since = story.World.Now;
        story.World.After(TimeSpan.FromSeconds(20), story.World.Admin.RepairResources);

        story.Until(() => !story.InOurStandby(story.A), "it returns to service");

        var limit = Timing.Policy.DrainTimeout + TimeSpan.FromSeconds(2);
        Assert.That(story.World.Now - since, Is.LessThan(limit));
        Assert.That((story.A.Disk.Journal ?? story.A.Disk.Last)!.Reason, Does.Contain("(kernel.selinux)"));
    }

    // Otherwise Pacemaker might restart a virtual machine that is migrating.
    [Test]
    public void a_live_migration_may_take_longer_than_drain_timeout()
    {
        var story = Story.PatchingA();
        story.World.Cluster.Resources.MigrationTime = 2 * Timing.Policy.DrainTimeout;

        story.UntilFirstRunEnded();

        story.ExpectEnd(Verdict.Patched, TokenState.Free);
    }

    // Only in the first run of the node, so that the next one can end.
    [Test]
    public void a_slow_gate_takes_no_time_from_the_drain()
    {
        var story = new Story();
        story.When(call => call.Port == "Forecast.FailCounts", world => world.RunDuringCall(TimeSpan.FromMinutes(20)));
        story.World.RunUntil(() => story.A.Disk.Last is not null, TimeSpan.FromMinutes(30));

        Assert.That(story.A.Disk.Last!.Verdict, Is.EqualTo(Verdict.Patched));
    }

    private sealed class FailsIn(Phase phase, string port) : IFaults
    {
        public Fault At(World world, PortCall call) =>
            call.Port == port && call.Node.Disk.Last is null && call.Node.Disk.Journal?.Phase == phase
                ? Fault.FailBefore
                : Fault.None;
    }

    // From the beginning of this phase on, for good.
    private sealed class ClusterFailsFrom(Phase phase) : IFaults
    {
        private static readonly string[] s_ports = ["Cluster.", "Token.", "Holds.", "Forecast.", "Rehearsals."];
        private bool _hasBegun;

        public Fault At(World world, PortCall call)
        {
            _hasBegun |= call.Node.Disk.Journal?.Phase == phase;
            return _hasBegun && s_ports.Any(port => call.Port.StartsWith(port, StringComparison.Ordinal))
                ? Fault.FailBefore
                : Fault.None;
        }
    }
}
