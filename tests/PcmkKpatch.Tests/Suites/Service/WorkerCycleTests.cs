using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>What the worker's process does around its steps, with the product's own times.</summary>
public sealed class WorkerCycleTests
{
    private static readonly WorldOptions s_real = new() { Times = WorkerTimes.Default, PublishingMayFail = true };

    [Test]
    public void a_worker_whose_tool_keeps_failing_tries_less_often_and_tells_you_once()
    {
        var story = PatchingUntil(Phase.Load);
        var tries = new List<TimeSpan>();
        story.A.FailingTool = ("Kernel.Read", story.World.Now + TimeSpan.FromSeconds(65));
        story.When(call => call.Port == "Kernel.Read" && call.Node == story.A && Note(tries, story), _ => { });

        story.Until(() => tries.Count == 8, "it has tried eight times");

        Assert.That(tries.Zip(tries.Skip(1), (a, b) => (b - a).TotalSeconds), Is.EqualTo([1, 2, 4, 8, 15, 15, 15]));
        Assert.That(story.A.Worker.Notices.Count(notice => notice.Event == Event.WorkerBlocked), Is.EqualTo(1));
        Assert.That(NodeState.Parse(story.A.Progress).IsRunBlocked, Is.True, story.A.Progress);
        story.UntilEnded();
        Assert.That((story.A.Runtime.RequiredAction, story.A.Progress), Is.EqualTo(((string?)null, "")));
    }

    [Test]
    public void a_run_ends_although_nothing_can_be_published()
    {
        var story = PatchingUntil(Phase.Drain);
        story.A.FailingTool = ("Publisher.", TimeSpan.MaxValue);

        story.UntilFirstRunEnded().ExpectEnd(Verdict.Patched, TokenState.Free);
    }

    [TestCase(false, TestName = "a_result_that_was_not_published_is_published_in_your_standby")]
    [TestCase(true, TestName = "the_next_worker_publishes_a_result_that_was_lost")]
    public void a_result_that_was_not_published_is_published_later(bool isKilled)
    {
        var story = PatchingUntil(Phase.Confirm);
        story.A.FailingTool = ("Publisher.", TimeSpan.MaxValue);
        story.UntilFirstRunEnded();
        story.World.Admin.StandbyOn(story.A);
        story.World.RunUntil(() => false, TimeSpan.FromMinutes(3));
        Assert.That(NodeState.Parse(story.A.StateAttribute!).RunPhase, Is.Not.Null);

        story.A.FailingTool = null;
        if (isKilled)
            story.When(call => call.Port == "Publisher.ReadState" && call.Node == story.A, (_, _) => Fault.CrashBefore);

        story.Until(() => story.A.StateAttribute == Verdict.Patched.Word(), "the result is published");
        story.Until(() => !story.A.Worker.Runs, "the worker has ended");
    }

    [Test]
    public void a_run_continues_although_the_next_worker_cannot_read_what_happened_at_boot()
    {
        var story = PatchingUntil(Phase.Soak);
        story.When(call => call.Port == "Copies.ReadFallback" && call.Node == story.A, (_, _) => Fault.FailBefore);

        story.A.Worker.Terminate(job: null);

        story.UntilFirstRunEnded().ExpectEnd(Verdict.Patched, TokenState.Free);
    }

    [Test]
    public void an_upgraded_worker_finishes_its_run_but_begins_no_other()
    {
        var story = PatchingUntil(Phase.Drain);
        var life = story.A.Worker.Life;
        story.A.Worker.IsReplaced = true;
        story.UntilFirstRunEnded();
        Assert.That((story.A.Disk.Last!.Verdict, story.A.Worker.Life), Is.EqualTo((Verdict.Patched, life)));

        story.World.Admin.Hold(story.A);
        story.A.Disk.Installed = SimDisk.Patch(2);
        story.UntilReported(story.A, "schedule.hold");
        life = story.A.Worker.Life;
        story.A.Worker.IsReplaced = true;
        story.Until(() => story.A.Worker.Life > life, "the agent starts the new program");
    }

    [Test]
    public void an_upgraded_worker_that_fails_lets_the_new_program_try()
    {
        var story = PatchingUntil(Phase.Soak);
        var life = story.A.Worker.Life;
        story.A.Worker.IsReplaced = true;
        story.When(call => call.Port == "Token.Read" && call.Node == story.A, (_, _) => Fault.FailBefore);

        story.Until(() => story.A.Worker.Life > life, "systemd starts the new program");

        Assert.That(story.InOurStandby(story.A), Is.True, "the agent is stopped, so it cannot have done that");
        story.UntilFirstRunEnded().ExpectEnd(Verdict.Patched, TokenState.Free);
    }

    [Test]
    public void a_run_continues_after_a_plain_kill()
    {
        var story = PatchingUntil(Phase.Soak);

        story.A.Worker.Terminate(job: null);

        story.UntilFirstRunEnded().ExpectEnd(Verdict.Patched, TokenState.Free);
    }

    [TestCase("stop", 1)]
    [TestCase("restart", 0)]
    public void you_are_told_if_nothing_starts_the_worker_of_a_drained_node_again(string job, int notices)
    {
        var story = PatchingUntil(Phase.Soak);

        story.A.Worker.Terminate(job);

        Assert.That(story.A.Worker.Notices.Count(notice => notice.Event == Event.ActionRequired), Is.EqualTo(notices));
    }

    [Test]
    public void a_waiting_worker_ends_when_you_stop_the_cluster()
    {
        var story = Patching();
        story.World.Admin.Hold(story.A);
        story.UntilReported(story.A, "schedule.hold");

        story.World.Cluster.Membership.LeaveCleanly(story.A);

        story.Until(() => !story.A.Worker.Runs, "it ends");
        Assert.That(story.A.Worker.Notices, Is.Empty);
    }

    [Test]
    public void a_worker_that_is_done_continues_if_our_standby_has_come_back()
    {
        var story = Patching();
        CibConfiguration? old = null;
        story.AtPhase(story.A, Phase.Drain, _ => old = story.A.Partition!.Cib.Configuration);
        story.UntilPhase(story.A, Phase.Soak);
        var life = story.A.Worker.Life;
        story.When(
            call => call.Node == story.A && call.Port == "Journal.Close",
            world => world.Admin.Push(old! with { Token = Token.Free.Text }));

        story.Until(() => story.A.Disk.Last?.Verdict == Verdict.JournalLost, "it ends that standby");

        Assert.That((story.InOurStandby(story.A), story.A.Worker.Life), Is.EqualTo((false, life)));
    }

    [Test]
    public void a_debug_start_during_a_step_is_not_answered_with_the_result_of_that_step()
    {
        var story = Patching();
        story.World.Admin.EditToken(null);
        story.UntilReported(story.A, "token.missing");
        story.A.Disk.Unknown = "damaged";
        story.When(call => call.Port == "Journal.FindUnreadable" && call.Node == story.A, world =>
        {
            story.A.Agent.StartByHand();
            world.After(TimeSpan.Zero, () => story.A.Disk.Unknown = null);
        });

        story.UntilFirstRunEnded();

        var run = story.A.Disk.Last!;
        Assert.That((run.Verdict, run.HasPrivateToken), Is.EqualTo((Verdict.Patched, true)));
        Assert.That(story.A.Worker.Notices.Select(notice => notice.Event), Has.None.EqualTo(Event.ActionRequired));
    }

    [Test]
    public void notices_that_systemd_did_not_take_are_sent_later_in_their_order()
    {
        var story = Patching();
        story.A.Worker.NotifyFailure = new NotifyFailure("systemd does not answer", MayPass: true);
        story.UntilFirstRunEnded().World.Run(TimeSpan.FromSeconds(20));

        story.A.Worker.NotifyFailure = null;
        story.UntilEnded();

        Assert.That(
            story.A.Worker.Notices.Select(notice => notice.Event).Take(4),
            Is.EqualTo([Event.RunStarted, Event.NodeDrained, Event.PatchInForce, Event.NodePatched]));
    }

    [Test]
    public void a_notify_program_that_can_never_run_is_not_tried_again()
    {
        var story = Patching();
        story.A.Worker.NotifyFailure = new NotifyFailure("others may change it", MayPass: false);
        story.UntilFirstRunEnded();

        story.A.Worker.NotifyFailure = null;
        story.UntilEnded();

        Assert.That(story.A.Worker.Notices, Is.Empty);
    }

    [Test]
    public void a_worker_that_keeps_crashing_tells_you_once()
    {
        var story = Patching();

        story.A.Worker.NewCycle().ReportCrash("the worker keeps crashing");
        story.A.Worker.NewCycle().ReportCrash("the worker keeps crashing");

        Assert.That(story.A.Worker.Notices.Single().Why, Is.EqualTo(story.A.Runtime.RequiredAction));
    }

    private static Story Patching()
    {
        var story = new Story(s_real);
        return story.OnlyPatch(story.A);
    }

    private static Story PatchingUntil(Phase phase)
    {
        var story = Patching();
        return story.UntilPhase(story.A, phase);
    }

    private static bool Note(List<TimeSpan> times, Story story)
    {
        times.Add(story.World.Now);
        return false;
    }
}
