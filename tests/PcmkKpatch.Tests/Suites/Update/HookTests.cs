using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>Your own program around a drain, and a rollout in which it does the work.</summary>
public sealed class HookTests
{
    private const string All = "before-drain drained before-return after-return";

    internal static WorldOptions Options { get; } = new() { Policy = Timing.Policy with { Hook = SimHook.Path } };

    [Test]
    public void each_node_gets_four_calls_with_the_default_parameters([Values] DrainMode drain)
    {
        var story = new Story(Parameters.Defaults with { Hook = SimHook.Path, Drain = drain }).UntilEnded();

        Assert.That(story.World.Nodes.SelectMany(CallsOfEachRun), Is.All.EqualTo(All));
        Assert.That(story.World.Nodes.Select(node => CallsOfEachRun(node).Count()), Is.All.Positive);
        var first = story.World.Nodes.MinBy(node => node.Disk.Last!.Ended)!;
        Assert.That(first.Hook.Calls.Select(call => call.Variables["PCMK_KPATCH_VERDICT"]),
            Is.EqualTo(["undecided", "undecided", "patched", "patched"]));
        Assert.That(first.Hook.Calls[0].Variables["PCMK_KPATCH_PATCH"], Is.EqualTo(first.Disk.Last!.Patch!.Name));
        Assert.That(first.Worker.Notices.Count(notice => notice.Event == Event.RunStarted), Is.EqualTo(1));
    }

    [Test]
    public void the_hook_is_told_what_the_run_is_for()
    {
        var rehearsal = new Story(Options).OnlyPatch(null!);
        rehearsal.World.Admin.Rehearse();
        var reboot = Story.WithNewKernel(new() { Policy = Options.Policy with { Reboot = KernelReboot.Yes } });
        Story[] stories = [new(Options), rehearsal, reboot, UpdateTests.Requested(Options)];

        var tasks = stories.Select(story => story.UntilEnded().A.Hook.Calls[0].Variables["PCMK_KPATCH_TASK"]);

        Assert.That(tasks, Is.EqualTo(["patch", "rehearsal", "reboot", "update"]));
    }

    [TestCase(Phase.BeforeDrain, "before-drain after-return", false)]
    [TestCase(Phase.Drained, All, false)]
    [TestCase(Phase.BeforeReturn, All, true)]
    [TestCase(Phase.AfterReturn, All, true)]
    public void a_call_that_fails_halts_the_rollout_and_the_node_returns(Phase phase, string calls, bool isLoaded)
    {
        var story = Troubled(phase);
        story.A.Hook.Failure = "exit code 3";

        story.UntilEnded().ExpectEnd(Verdict.HookFailed, TokenState.Halted);

        Assert.That((CallsOf(story.A), story.InOurStandby(story.A)), Is.EqualTo((calls, false)));
        Assert.That(story.A.Disk.Last!.HasReachedKernel, Is.EqualTo(isLoaded));
        Assert.That(story.Token.Reason, Does.Contain($"{phase.Word()} has failed: exit code 3"));
    }

    [Test]
    public void a_call_ends_at_drain_timeout(
        [Values(Phase.BeforeDrain, Phase.Drained, Phase.BeforeReturn, Phase.AfterReturn)] Phase phase)
    {
        var story = Troubled(phase);
        story.A.Hook.Time = TimeSpan.FromDays(1);

        story.UntilEnded().ExpectEnd(Verdict.HookFailed, TokenState.Halted);

        var shown = story.A.Hook.Programs.Outputs.Show(story.A.Worker.Notices[^1].Why);
        Assert.That(shown, Does.Contain(SimPrograms.Secret));
    }

    [Test]
    public void a_call_is_not_repeated_after_its_time()
    {
        var story = Troubled(Phase.Drained);
        story.A.Hook.Time = TimeSpan.FromDays(1);
        story.When(
            call => call.Port == "Host.RunHook" && story.A.Disk.Journal!.Phase == Phase.Drained,
            (_, _) => Fault.CrashAfter);

        story.UntilEnded().ExpectEnd(Verdict.HookFailed, TokenState.Halted);

        Assert.That(CallsOf(story.A), Is.EqualTo(All));
    }

    [TestCase(Phase.Drained, Verdict.Refused)]
    [TestCase(Phase.BeforeReturn, Verdict.Patched)]
    public void a_call_gives_way_if_the_node_is_needed(Phase phase, Verdict verdict)
    {
        var story = Troubled(phase, nodes: 2);
        story.A.Hook.Time = Options.Policy.DrainTimeout;
        var (began, returned) = (TimeSpan.Zero, (Run?)null);
        story.A.Hook.Effect = () =>
        {
            began = story.World.Now;
            story.B.PowerOff("power cut");
        };

        story.AtPhase(story.A, Phase.Unstandby, world =>
        {
            returned = story.A.Disk.Journal;
            Assert.That(world.Now - began, Is.LessThan(story.A.Hook.Time));
        });
        story.Until(() => returned is not null, "it returns");

        Assert.That(returned!.Verdict, Is.EqualTo(verdict));
    }

    [Test]
    public void an_abort_ends_the_first_call_but_not_the_last()
    {
        var story = Troubled(Phase.BeforeDrain);
        (story.A.Hook.Time, story.A.Hook.Effect) = (TimeSpan.FromSeconds(10), () => story.World.Admin.Abort(story.A));

        story.UntilEnded().ExpectEnd(Verdict.Aborted, TokenState.Halted);

        Assert.That(CallsOf(story.A), Is.EqualTo("before-drain after-return"));
    }

    [Test]
    public void after_an_abort_the_call_on_the_drained_node_is_not_made()
    {
        var story = Troubled(Phase.Drained);

        story.AtPhase(story.A, Phase.Drained, world => world.Admin.Abort(story.A)).UntilEnded();

        Assert.That(CallsOf(story.A), Is.EqualTo("before-drain before-return after-return"));
    }

    [Test]
    public void the_gate_is_asked_again_after_the_first_call()
    {
        var story = Troubled(Phase.BeforeDrain);
        story.A.Hook.Effect = () => story.World.Admin.Hold(story.A);

        story.UntilFirstRunEnded();

        Assert.That((story.A.Disk.Last!.RefusedBy, CallsOf(story.A)),
            Is.EqualTo(("schedule.hold", "before-drain after-return")));
    }

    [Test]
    public void the_last_calls_come_after_a_crash()
    {
        var story = Story.PatchingA(LoadOutcome.PanicInLoad, Options.Policy).UntilEnded();

        Assert.That(CallsOf(story.A), Is.EqualTo(All));
        Assert.That(story.A.Hook.Calls[^1].Variables["PCMK_KPATCH_VERDICT"], Is.EqualTo("node-down"));
    }

    [Test]
    public void a_hook_that_crashes_its_node_does_not_do_that_for_ever()
    {
        var story = Troubled(Phase.BeforeReturn);
        story.A.Hook.Effect = () => story.A.PowerOff("the hook");

        story.UntilEnded().ExpectEnd(Verdict.NodeDown, TokenState.Halted);

        Assert.That(story.A.BootCount, Is.EqualTo(1 + HookCalls.MostBoots));
    }

    [Test]
    public void a_kernel_that_warns_during_the_call_before_the_return_parks_its_node()
    {
        var story = Troubled(Phase.BeforeReturn);
        story.A.Hook.Effect = story.A.Kernel.Warn;

        story.UntilEnded();

        Assert.That((story.Token.State, story.InOurStandby(story.A)), Is.EqualTo((TokenState.Parked, true)));
    }

    [Test]
    public void you_are_notified_before_the_run_has_waited_for_what_the_hook_could_not_prepare()
    {
        var story = Troubled(Phase.BeforeReturn);
        story.A.Hook.Failure = "exit code 1";

        story.Until(() => story.A.Runtime.RequiredAction?.Contains("exit code 1") == true, "you are needed");

        Assert.That(story.A.Disk.Journal!.Phase, Is.EqualTo(Phase.Confirm));
    }

    [TestCase(UpdateKind.Hook, Verdict.Maintained, 1)]
    [TestCase(UpdateKind.HookAndReboot, Verdict.Rebooted, 2)]
    public void on_request_the_hook_works_on_each_node_outside_the_cluster(UpdateKind kind, Verdict verdict, int boots)
    {
        var story = Requested(kind, Parameters.Defaults with { Hook = SimHook.Path }).UntilEnded();

        var nodes = story.World.Nodes;
        Assert.That(nodes.Select(node => (node.Disk.Last!.Verdict, node.BootCount)), Is.All.EqualTo((verdict, boots)));
        Assert.That(nodes.SelectMany(CallsOfEachRun), Is.All.EqualTo(All));
        Assert.That(TasksOf(nodes.MinBy(node => node.Disk.Last!.Ended)!), Is.EqualTo(["request"]));
        Assert.That(nodes.Select(TasksOf), Has.Some.EqualTo((string[])["rehearsal", "request"]));
        Assert.That(story.World.Admin.Updates.Request, Is.Null);
        Assert.That(nodes.Count(node => node.Disk.Last!.Trial is { IsTried: true }), Is.EqualTo(2));
    }

    [Test]
    public void a_kernel_that_the_hook_installs_is_booted_and_tried_under_load()
    {
        var story = Requested(UpdateKind.HookAndReboot, Options.Policy);
        story.World.Nodes.ForEach(node => node.Packages.Offered["kernel"] = SimKernel.NewerRelease);

        story.UntilEnded();

        Assert.That(story.World.Nodes.Select(node => node.Kernel.Running), Is.All.EqualTo(SimKernel.NewerRelease));
        var runs = story.World.Nodes.SelectMany(node => node.Disk.History).Where(run => run.Update is not null);
        Assert.That(runs.Select(run => run.Trial?.Subject.Kernel), Has.Some.EqualTo(SimKernel.NewerRelease));
    }

    [Test]
    public void a_kernel_that_only_later_nodes_get_from_the_hook_is_tried_too()
    {
        var story = Requested(UpdateKind.HookAndReboot, Options.Policy with { Order = "nodea,nodeb,nodec" });
        story.World.Nodes[1..].ForEach(node => node.Packages.Offered["kernel"] = SimKernel.NewerRelease);

        story.UntilEnded();

        var runs = story.World.Nodes.Select(node => node.Disk.Results.Single(run => run.Update is not null))
            .Select(run => (run.Node, run.Work.Kernel, run.Trial?.Subject.Kernel));
        Assert.That(runs, Is.EqualTo(new (string, string, string?)[]
        {
            ("nodea", SimKernel.Release, null),
            ("nodeb", SimKernel.NewerRelease, SimKernel.Release),
            ("nodec", SimKernel.NewerRelease, SimKernel.NewerRelease),
        }));
    }

    [Test]
    public void after_a_failed_call_on_request_the_node_stays_out_until_you_have_it_repeated()
    {
        var story = Requested(UpdateKind.Hook, Options.Policy);
        story.A.Packages.NextOutcome = TransactionOutcome.PostFails;

        story.UntilEnded();
        Assert.That((story.A.Partition, story.A.Disk.Journal!.Phase), Is.EqualTo(((Partition?)null, Phase.Repair)));
        story.World.Admin.Updates.Help();
        story.UntilEnded();

        Assert.That(story.World.Nodes.Select(node => node.Disk.Last!.Verdict), Is.All.EqualTo(Verdict.Maintained));
    }

    [Test]
    public void the_order_holds_although_the_first_node_has_not_published_yet_that_it_waits()
    {
        var story = Requested(UpdateKind.Hook, Options.Policy with { Order = "nodec" });
        var first = story.World["nodec"];
        story.World.Admin.Updates.MarkReady();

        story.Until(() => story.Token.State == TokenState.Held, "a node begins");

        Assert.That(story.Token.Node, Is.EqualTo(first.Name));
    }

    // The world begins at 02:00.
    [Test]
    public void a_short_run_of_the_hook_does_not_let_an_update_start_before_its_window_closes()
    {
        var story = Requested(UpdateKind.Hook, Options.Policy with { Window = "Sun 02:00-02:45", TimeZone = "UTC" });
        story.UntilEnded().World.Run(TimeSpan.FromMinutes(20));
        story.World.Nodes.ForEach(node => node.Packages.Offered["app"] = "3");

        story.World.Admin.Updates.Place(SimKernel.Release);
        story.World.Run(TimeSpan.FromMinutes(5));

        Assert.That(story.World.Nodes.Select(node => node.Disk.Last!.Verdict), Is.All.EqualTo(Verdict.Maintained));
        Assert.That(story.A.Worker.LastMessage, Does.Contain(Catalogue.ScheduleTimeLeft.Id));
    }

    [Test]
    public void a_request_without_a_hook_is_refused()
    {
        var story = Requested(UpdateKind.Hook, Timing.Policy);

        story.Until(() => story.World.Admin.Updates.Request!.IsRefused, "a node refuses");

        Assert.That(story.World.Admin.Updates.Request!.Reason, Does.Contain("(update.no-hook)"));
    }

    private static IEnumerable<string> CallsOfEachRun(SimNode node) => node.Hook.Calls
        .GroupBy(call => call.Variables["PCMK_KPATCH_RUN"], call => call.Argument).Select(run => string.Join(' ', run));

    private static IEnumerable<string> TasksOf(SimNode node) =>
        node.Hook.Calls.Select(call => call.Variables["PCMK_KPATCH_TASK"]).Distinct();

    private static string CallsOf(SimNode node) => string.Join(' ', node.Hook.Calls.Select(call => call.Argument));

    private static Story Troubled(Phase phase, int nodes = 3)
    {
        var story = new Story(Options with { Nodes = nodes });
        story.OnlyPatch(story.A).A.Hook.Troubled = phase;
        return story;
    }

    private static Story Requested(UpdateKind kind, Policy policy)
    {
        var story = new Story(policy);
        story.World.Nodes.ForEach(node => node.Disk.Installed = null);
        story.World.Admin.Updates.Place("", kind);
        return story;
    }
}
