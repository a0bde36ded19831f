using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;
using PcmkKpatch.Tests.Simulation.Laws;

namespace PcmkKpatch.Tests.Suites;

/// <summary>Clusters with a shared file system. Some of its mounts are made by hand.</summary>
public sealed class LockspaceTests
{
    private const string Fenced = "fenced for a lockspace";
    private const string Woken = "lock daemon woken";
    private const string Connected = "connected to the lock daemon";

    private static WorldOptions Shared(Policy? policy = null) =>
        new() { Shared = true, Policy = policy ?? Timing.Policy };

    private static readonly Policy s_undrained = Timing.Policy with
    {
        Drain = DrainMode.None,
        Gates = "dlm.drain=warn",
    };

    private static string MountDuringDrain(Story story)
    {
        // The lock daemon does not stop before the file system.
        story.World.Cluster.Resources.WillNotStop.Add(SimResources.FileSystem);
        story.OnlyPatch(story.A).UntilPhase(story.A, Phase.Drain);
        var active = story.A.Running.Count;
        story.Until(() => story.A.Running.Count < active, "its resources are stopping");
        return story.World.Admin.Mount(story.A)!;
    }

    // The action runs when the lock daemon has missed the signal to stop, before the run notices that.
    private static Story MissSignal(Action<Story> then)
    {
        var story = new Story(Shared());
        story.World.Cluster.Resources.LockDaemonMissesSignal = true;
        return story.OnlyPatch(story.A).When(
            call => call.Node == story.A && story.A.Running.ContainsValue(SimResources.Stopping),
            _ => then(story));
    }

    [Test]
    public void a_cluster_with_a_shared_file_system_is_patched()
    {
        var story = new Story(Shared());
        story.When(
            call => call.Port == "Kernel.Load",
            (_, call) =>
                call.Node.Locks().IsEmpty
                    ? Fault.None
                    : throw new AssertionException($"{call.Node} loads with {SimResources.FileSystem} mounted"));

        story.UntilAllPatched();

        Assert.That(story.World.Nodes.TrueForAll(n => n.Running.ContainsKey(SimResources.FileSystem)), Is.True);
        Assert.That(story.World.Laws.Marks.Keys, Does.Not.Contain(Fenced));
    }

    [Test]
    public void a_file_system_mounted_by_hand_delays_the_drain()
    {
        var story = new Story(Shared());
        var name = story.World.Admin.Mount(story.A)!;

        story.UntilFirstRunEnded();
        Assert.That(story.A.Disk.Last!.Verdict, Is.EqualTo(Verdict.Refused));
        Assert.That(story.A.Disk.Last.Reason, Does.Contain($"/mnt/{name}").And.EndsWith("(dlm.unmanaged)"));
        story.Until(
            () => story.World.Nodes.Where(n => n != story.A).All(n => !n.PatchIsDue() && n.Disk.Journal is null),
            "the others are patched");
        Assert.That(story.World.Laws.Marks.Keys, Does.Not.Contain(Fenced));

        story.World.Admin.Unmount(story.A, name);
        story.UntilAllPatched();
    }

    [Test]
    public void a_file_system_mounted_by_hand_after_the_gate_prevents_the_standby()
    {
        var story = new Story(Shared());
        story.OnlyPatch(story.A).AtPhase(story.A, Phase.Standby, world => world.Admin.Mount(story.A));
        story.UntilFirstRunEnded();

        Assert.That(story.A.Disk.Last!.Reason, Does.Contain("(dlm.unmanaged)"));
        story.ExpectEnd(Verdict.Refused, TokenState.Free);
        Assert.That(story.World.Laws.Marks.Keys, Does.Not.Contain(Fenced).And.Not.Contain("phase Drain"));
    }

    [Test]
    public void a_file_system_mounted_by_hand_during_the_drain_ends_it_and_a_warning_is_sent()
    {
        var story = new Story(Shared());
        var name = MountDuringDrain(story);

        story.UntilReported(story.A, "returns to service");
        Assert.That(
            story.A.Worker.LastMessage,
            Does.Contain($"umount /mnt/{name}")
                .And.EndWith("pgrep -f '/controld stop$' && killall -TERM dlm_controld"));
        story.Until(() => !story.InOurStandby(story.A), "its standby is gone");
        story.World.Cluster.Resources.WillNotStop.Clear();
        story.UntilFirstRunEnded();

        Assert.That(story.A.Disk.Last!.Verdict, Is.EqualTo(Verdict.Refused));
        Assert.That(story.World.Laws.Marks.Keys, Does.Not.Contain(Fenced).And.Not.Contain("load"));

        story.World.Admin.Unmount(story.A, name);
        story.UntilAllPatched();
    }

    [Test]
    public void if_that_is_too_late_the_node_is_fenced_and_its_run_ends_as_after_a_crash()
    {
        var story = new Story(Shared());
        story.OnlyPatch(story.A)
            .When(
                call =>
                    call.Node == story.A
                    && story.A.Disk.Journal?.Phase == Phase.Drain
                    && !story.A.Running.ContainsKey(SimResources.FileSystem),
                world =>
                {
                    world.Admin.Mount(story.A);
                    world.Faults = new Unreadable(story.A, Phase.Drain);
                });

        story.UntilEnded();

        Assert.That(story.World.Laws.Marks.Keys, Does.Contain(Fenced).And.Not.Contain("load"));
        story.ExpectEnd(Verdict.NodeDown, TokenState.Halted);
    }

    [Test]
    public void a_lock_daemon_that_misses_the_signal_to_stop_is_woken()
    {
        var story = MissSignal(_ => { });

        story.UntilFirstRunEnded();

        story.ExpectEnd(Verdict.Patched, TokenState.Free);
        Assert.That(story.World.Laws.Marks.Keys, Does.Contain(Connected).And.Contain(Woken));
        Assert.That(story.A.BootCount, Is.EqualTo(1));
    }

    [Test]
    public void the_run_does_not_connect_to_the_lock_daemon_without_a_pending_stop()
    {
        var story = new Story(Shared());

        story.OnlyPatch(story.A).UntilFirstRunEnded();

        story.ExpectEnd(Verdict.Patched, TokenState.Free);
        Assert.That(story.World.Laws.Marks.Keys, Does.Not.Contain(Connected));
    }

    [Test]
    public void the_lock_daemon_is_also_woken_if_the_drain_has_ended_early()
    {
        var story = MissSignal(missed =>
        {
            missed.World.Faults = new Unreadable(missed.A, Phase.Drain);
            missed.A.IsAbortRequested = true;
        });

        story.UntilFirstRunEnded();

        story.ExpectEnd(Verdict.Aborted, TokenState.Halted);
        Assert.That(story.World.Laws.Marks.Keys, Does.Contain(Woken));
        Assert.That(story.A.BootCount, Is.EqualTo(1));
    }

    [Test]
    public void the_lock_daemon_is_not_woken_while_a_lockspace_is_in_use()
    {
        var story = MissSignal(missed => missed.World.Admin.Mount(missed.A));

        story.UntilReported(story.A, "returns to service");
        Assert.That(story.World.Laws.Marks.Keys, Does.Not.Contain(Woken));
        story.World.Admin.Unmount(story.A, story.A.MountedByHand[0]);
        story.UntilFirstRunEnded();

        story.ExpectEnd(Verdict.Refused, TokenState.Free);
        Assert.That(story.A.BootCount, Is.EqualTo(1));
    }

    [Test]
    public void the_lock_daemon_is_not_woken_while_the_lockspaces_are_unknown()
    {
        var story = MissSignal(missed => missed.A.FailingTool = ("Lockspaces", TimeSpan.MaxValue));

        story.Until(() => story.A.BootCount == 2, "its node was fenced");

        Assert.That(story.World.Laws.Marks.Keys, Does.Contain("fenced for a missed signal").And.Not.Contain(Woken));
    }

    [Test]
    public void after_a_crash_the_run_no_longer_asks_you_to_unmount_the_file_system()
    {
        var story = new Story(Shared());
        MountDuringDrain(story);
        story.UntilReported(story.A, "returns to service");

        story.A.PowerOff("power cut");
        story.World.Cluster.Resources.WillNotStop.Clear();
        story.A.Worker.Messages.Clear();
        story.UntilFirstRunEnded();

        Assert.That(story.A.Worker.Messages, Has.None.Contain("killall"));
        story.ExpectEnd(Verdict.NodeDown, TokenState.Halted);
    }

    [Test]
    public void without_a_drain_a_shared_file_system_prevents_the_load_unless_gates_allows_it()
    {
        var story = new Story(Shared(Timing.Policy with { Drain = DrainMode.None }));
        story.OnlyPatch(story.A).UntilFirstRunEnded();
        Assert.That(story.A.Disk.Last!.Reason, Does.EndWith("(dlm.drain)"));
        Assert.That(story.World.Laws.Marks.Keys, Does.Not.Contain("load"));

        story.World.Admin.ChangeParameters(s_undrained);
        story.Until(
            () =>
                story.A.Worker.LastMessage.Contains("warning: shared (gfs2", StringComparison.Ordinal)
                || Ending.AllPatched(story.World),
            "it begins");
        story.UntilAllPatched();
        Assert.That(story.World.Laws.Marks["load, drained by None"], Is.EqualTo(1));
    }

    [Test]
    public void a_node_with_a_file_system_mounted_by_hand_is_not_rebooted()
    {
        var story = new Story(Shared(s_undrained with { Rollback = Rollback.Reboot }));
        story.OnlyPatch(story.A).A.NextLoad = LoadOutcome.WarnInSoak;
        story.UntilPhase(story.A, Phase.Soak).World.Admin.Mount(story.A);

        story.UntilEnded();

        Assert.That(story.A.Disk.Journal?.Phase, Is.EqualTo(Phase.Parked));
        Assert.That(story.A.Worker.LastMessage, Does.Contain("(dlm.unmanaged)"));
        Assert.That(story.A.BootCount, Is.EqualTo(1));
    }

    [Test]
    public void a_node_that_was_not_drained_is_rebooted_if_the_cluster_can_stop_everything()
    {
        var story = new Story(Shared(s_undrained with { Rollback = Rollback.Reboot }));
        story.OnlyPatch(story.A).A.NextLoad = LoadOutcome.WarnInSoak;

        story.UntilFirstRunEnded();

        Assert.That(story.A.Disk.Last!.Reason, Does.EndWith("; rebooted without the patch"));
    }

    [Test]
    public void unreadable_lockspaces_before_the_reboot_of_an_unhealthy_node_are_read_again()
    {
        var story = new Story(Shared(s_undrained with { Rollback = Rollback.Reboot }));
        story.OnlyPatch(story.A).A.NextLoad = LoadOutcome.WarnInSoak;
        story.When(
            call => call.Port == "Lockspaces.Read" && call.Node.Disk.Journal?.Phase == Phase.Rollback,
            (_, _) => Fault.FailBefore);

        story.UntilFirstRunEnded();

        Assert.That(story.A.Disk.Last!.Reason, Does.EndWith("; rebooted without the patch"));
    }

    [Test]
    public void unreadable_lockspaces_before_the_standby_end_the_run_after_a_while()
    {
        var story = new Story(Shared());
        story.OnlyPatch(story.A).World.Faults = new Unreadable(story.A, Phase.Standby);
        story.UntilFirstRunEnded();

        Assert.That(story.A.Disk.Last!.Verdict, Is.EqualTo(Verdict.Refused));
        Assert.That(story.A.Disk.Last.Reason, Does.EndWith("(dlm.unknown)"));
        Assert.That(story.World.Laws.Marks.Keys, Does.Not.Contain("phase Drain"));
    }

    [Test]
    public void unreadable_lockspaces_during_the_drain_are_read_again_until_the_timeout()
    {
        var story = new Story(Shared());
        story.OnlyPatch(story.A).World.Faults = new Unreadable(story.A, Phase.Drain);
        story.UntilFirstRunEnded();

        Assert.That(story.A.Disk.Last!.Verdict, Is.EqualTo(Verdict.DrainFailed));
        Assert.That(story.A.Disk.Last.Reason, Does.Contain("Lockspaces.Read"));
    }

    private sealed class Unreadable(SimNode node, Phase phase) : IFaults
    {
        public Fault At(World world, PortCall call) =>
            call.Node == node && call.Port == "Lockspaces.Read" && node.Disk.Journal?.Phase == phase
                ? Fault.FailBefore
                : Fault.None;
    }
}
