using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>Which notices a rollout sends, and how often.</summary>
public sealed class RolloutNoticeTests
{
    private static readonly Event[] s_good =
    [
        Event.RunStarted,
        Event.NodeDrained,
        Event.PatchInForce,
        Event.NodePatched,
    ];

    [Test]
    public void a_handover_has_notices_of_its_own()
    {
        var story = new Story(new WorldOptions { Nodes = 2 }).UntilEnded();

        Event[] handover = [Event.RunStarted, Event.NodeDrained, Event.RunDeferred];
        Assert.That(EventsOf(story.B), Is.EqualTo([.. handover, .. s_good, Event.RolloutFinished]));
    }

    [Test]
    public void a_successful_rollout_sends_all_its_notices()
    {
        var story = new Story(Timing.Policy with { Probation = Timing.Policy.Soak });

        story.UntilEnded();

        var last = story.World.Nodes.MaxBy(node => node.Disk.Last!.Ended)!;
        foreach (var node in story.World.Nodes)
            Assert.That(
                EventsOf(node), Is.EqualTo(node == last ? [.. s_good, Event.RolloutFinished] : s_good), node.Name);
        Assert.That(
            last.Worker.Notices.Select(notice => (notice.Node, notice.Run?.Id)).Distinct(),
            Is.EqualTo(new[] { (last.Name, last.Disk.Last!.Id) }));
    }

    [Test]
    public void without_a_drain_no_drain_notice_is_sent()
    {
        var story = new Story(Timing.Policy with { Drain = DrainMode.None });

        story.UntilEnded();

        Assert.That(
            EventsOf(story.A),
            Is.SupersetOf(new[] { Event.RunStarted, Event.PatchInForce, Event.NodePatched })
                .And.Not.Contains(Event.NodeDrained));
    }

    [Test]
    public void the_rollout_is_not_complete_if_a_node_lacks_the_patch()
    {
        var story = Story.PatchingA();
        story.UntilEnded();

        Assert.That(EventsOf(story.A), Is.EqualTo(s_good));
    }

    [Test]
    public void only_the_node_with_the_failed_load_reports_that_the_rollout_is_halted()
    {
        var story = new Story();
        story.World.Nodes.ForEach(node => node.NextLoad = LoadOutcome.Refuse);

        story.UntilEnded();
        story.World.Run(TimeSpan.FromMinutes(10));

        var failed = story.World[story.Token.Node];
        Assert.That(EventsOf(failed).SkipLast(1), Is.EqualTo(new[] { Event.RunStarted, Event.NodeDrained }));
        Assert.That(
            failed.Worker.Notices[^1],
            Has.Property(nameof(Notice.Why)).Contains("Invalid module format").And.Property(nameof(Notice.Event))
                .EqualTo(Event.RolloutHalted));
        Assert.That(story.World.Nodes.Where(node => node != failed).SelectMany(EventsOf), Is.Empty);
    }

    [Test]
    public void a_parked_node_is_reported_once_and_the_halt_when_you_abort()
    {
        var story = Story.PatchingA(LoadOutcome.WarnInSoak);
        story.Until(
            () => story.A.Disk.Journal?.Phase == Phase.Parked && story.Token.State == TokenState.Parked,
            "it is parked");
        story.World.Run(TimeSpan.FromMinutes(10));
        story.World.Admin.Abort(story.A);

        story.UntilEnded();

        Assert.That(
            EventsOf(story.A),
            Is.EqualTo(
                new[] { Event.RunStarted, Event.NodeDrained, Event.PatchInForce, Event.NodeParked, Event.RolloutHalted }
            ));
    }

    [Test]
    public void a_crash_during_the_load_is_reported_when_the_node_is_back()
    {
        var story = Story.PatchingA(LoadOutcome.PanicInLoad);

        story.UntilEnded();

        // In the end, the patch is due again and refused because of its quarantine, which needs an administrator.
        Assert.That(
            EventsOf(story.A),
            Is.EqualTo(
                new[]
                {
                    Event.RunStarted,
                    Event.NodeDrained,
                    Event.NodeCrashed,
                    Event.PatchQuarantined,
                    Event.RolloutHalted,
                    Event.ActionRequired,
                }));
    }

    [Test]
    public void a_repeated_refusal_is_reported_once()
    {
        var story = Story.PatchingA(policy: Timing.Policy with { GateCommand = "/usr/local/sbin/may-i" });
        story.A.GateCommandFailure = "exit code 1: the backup is running";

        Assert.That(story.World.RunUntil(() => story.A.Disk.Last?.TimesPostponed > 2, TimeSpan.FromHours(3)), Is.True);

        Assert.That(EventsOf(story.A), Is.EqualTo(new[] { Event.RunPostponed }));
    }

    // A reboot may take 30 minutes, so it can only start in the first minutes of each window.
    [Test]
    public void a_problem_is_not_reported_again_each_time_the_window_opens()
    {
        var policy = Timing.Policy with
        {
            Reboot = KernelReboot.Needed,
            TimeZone = "UTC",
            Window = "Sun 02:10-02:43; Sun 02:50-03:23",
        };
        var story = Story.WithNewKernel(new WorldOptions { Policy = policy });
        story.World.Nodes.ForEach(node => (node.Disk.Installed, node.RebootAnswer) = (null, RebootAnswer.Unknown));

        story.World.Run(TimeSpan.FromHours(1));

        Assert.That(story.A.Worker.LastMessage, Does.Contain("(reboot.need-unknown)"));
        Assert.That(story.World.Nodes.Select(EventsOf), Is.All.EqualTo(new[] { Event.ActionRequired }));
    }

    // The patch may be the reason why the reboot can wait.
    [Test]
    public void you_are_not_asked_about_a_reboot_while_the_patch_waits_for_its_window()
    {
        var policy = Timing.Policy with
        {
            Reboot = KernelReboot.Needed,
            TimeZone = "UTC",
            Window = "Sat 22:00-23:00",
        };
        var story = Story.WithNewKernel(new WorldOptions { Policy = policy });
        story.World.Nodes.ForEach(node => node.RebootAnswer = RebootAnswer.Unknown);

        story.World.Run(TimeSpan.FromMinutes(10));

        Assert.That(story.A.Worker.LastMessage, Does.Contain("(schedule.window)"));
        Assert.That(story.World.Nodes.SelectMany(EventsOf), Is.Empty);
    }

    // You have fixed it, and it is back before the window opens.
    [Test]
    public void a_problem_that_comes_back_is_reported_again()
    {
        var story = Story.PatchingA(policy: Timing.Policy with { TimeZone = "UTC", Window = "Sat 22:00-23:00" });
        foreach (var standby in new[] { "off", null, "off" })
        {
            story.World.Cluster.SetTransient(story.A, standby, Writer.Administrator);
            story.World.Run(TimeSpan.FromMinutes(1));
        }

        Assert.That(EventsOf(story.A), Is.EqualTo(new[] { Event.ActionRequired, Event.ActionRequired }));
    }

    [Test]
    public void an_unusable_patch_needs_an_administrator()
    {
        var story = Story.PatchingA();
        story.A.Disk.Unusable = new Issue("patch.unreadable", "it is no module", "look at it");
        story.World.Run(TimeSpan.FromMinutes(10));

        Assert.That(EventsOf(story.A), Is.EqualTo(new[] { Event.ActionRequired }));
    }

    [Test]
    public void a_rehearsal_sends_its_own_notices()
    {
        var story = RehearsalWorld.RequestedOnA();

        story.Until(() => story.A.Disk.HasRehearsed(RehearsalWorld.First), "it went through it");

        Assert.That(EventsOf(story.A), Is.EqualTo(new[] { Event.RunStarted, Event.NodeDrained, Event.NodeRehearsed }));
        Assert.That(
            story.A.Worker.Notices,
            Has.All.Property(nameof(Notice.Run)).Property(nameof(Run.Rehearsal)).Property(nameof(RehearsalNotes.Id))
                .EqualTo(RehearsalWorld.First));
    }

    // The notice says that the node tries again, and that is not so.
    [Test]
    public void a_cancelled_rehearsal_is_no_postponed_run()
    {
        var story = RehearsalWorld.RequestedOnA();
        story.AtPhase(story.A, Phase.Drain, world => world.Admin.CancelRehearsal());

        story.UntilEnded();

        Assert.That(EventsOf(story.A), Is.EqualTo(new[] { Event.RunStarted }));
    }

    [Test]
    public void the_notice_about_a_refused_rehearsal_says_where_its_results_are()
    {
        var options = new WorldOptions { Policy = Timing.Policy with { HealthCheck = "/check" } };
        var story = RehearsalWorld.RequestedOnA(options);
        story.AtPhase(story.A, Phase.Gate, _ => story.A.HealthCheckFailure = "disk full");

        story.Until(() => story.A.Disk.HasRehearsed(RehearsalWorld.First), "it ends");

        var notice = story.A.Worker.Notices.Single();
        Assert.That(notice.Event, Is.EqualTo(Event.RunPostponed));
        Assert.That(notice.Why, Does.EndWith("in nodea:output (health.check); see pcmk-kpatch rehearse --follow"));
    }

    [Test]
    public void a_repeated_release_is_not_reported_again()
    {
        var story = Story.PatchingA();
        CibConfiguration? old = null;
        story.AtPhase(story.A, Phase.Drain, _ => old = story.A.Partition!.Cib.Configuration);
        story.Until(() => story.A.Disk.Last is not null && story.Token.State == TokenState.Free, "it is patched");
        story.World.Admin.Push(old!);

        story.UntilEnded();

        Assert.That(EventsOf(story.A), Is.EqualTo(s_good));
    }

    private static List<Event> EventsOf(SimNode node) => [.. node.Worker.Notices.Select(notice => notice.Event)];
}
