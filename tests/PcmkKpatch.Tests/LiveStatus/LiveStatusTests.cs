using NUnit.Framework;

namespace PcmkKpatch.Tests.LiveStatus;

public sealed class LiveStatusTests
{
    private static readonly DateTimeOffset s_now = new(2026, 11, 27, 5, 30, 0, TimeSpan.Zero);

    [TestCase(0, "0 s")]
    [TestCase(89.2, "90 s")]
    [TestCase(90, "2 min")]
    [TestCase(3600, "60 min")]
    [TestCase(5400, "1.5 h")]
    [TestCase(-5, "0 s")]
    public void the_remaining_time_is_rounded(double seconds, string said) => Assert.That(
        new CompletionEstimate(1, 2, TimeSpan.FromSeconds(seconds)).Describe(s_now), Does.EndWith($" UTC, in {said}"));

    [Test]
    public void the_estimate_adds_the_rest_of_this_run_and_all_later_runs()
    {
        var view = Cluster(("a", "drain"), ("b", "waiting token.held"), ("c", "due"), ("d", "patched"));
        var token = Token.Held("a", "r", "b", s_now.AddSeconds(-60));
        var expected = CompletionEstimate.Of(
            view, token, [History(540), History(100), History(90)], Waits(pause: 20), s_now)!;

        Assert.That(expected, Is.EqualTo(new CompletionEstimate(1, 4, TimeSpan.FromSeconds(120 - 60 + (2 * 121)))));
        Assert.That(expected.Describe(s_now), Is.EqualTo("1 of 4 nodes done; end at about 05:35 UTC, in 6 min"));
    }

    [Test]
    public void a_live_patch_does_not_tell_how_long_a_reboot_takes() => Assert.That(
        CompletionEstimate.Of(
            Cluster(("a", "drain")), Token.Held("a", "r", "b", s_now), [History(60)], Waits(), s_now,
            work: Work.OfAnyReboot)!.Left,
        Is.Null);

    [Test]
    public void only_nodes_with_a_known_result_count_as_done()
    {
        var view = Cluster(("a", "drain"), ("b", "patched"), ("failed", "stalled: a task"), ("standby", ""));
        var token = Token.Held("a", "r", "b", s_now);
        var estimate = CompletionEstimate.Of(view, token, [], Waits(), s_now);

        Assert.That(estimate, Is.EqualTo(new CompletionEstimate(1, 3, null)));
    }

    [Test]
    public void a_run_that_takes_longer_than_usual_may_end_at_any_time()
    {
        var view = Cluster(("a", "drain"), ("b", "patched"));

        Assert.That(
            CompletionEstimate
                .Of(view, Token.Held("a", "r", "b", s_now.AddHours(-1)), [History(60)], Waits(), s_now)!
                .Left,
            Is.EqualTo(TimeSpan.Zero));
        Assert.That(
            CompletionEstimate
                .Of(view, Token.Held("a", "r", "b", s_now.AddHours(1)), [History(60)], Waits(), s_now)!
                .Left,
            Is.EqualTo(TimeSpan.FromMinutes(1)),
            "a holder whose clock is ahead");
    }

    [Test]
    public void without_a_successful_run_the_estimate_is_unknown()
    {
        var expected = CompletionEstimate.Of(
            Cluster(("a", "load"), ("b", "due")), Token.Held("a", "r", "b", s_now), [], Waits(), s_now)!;

        Assert.That(
            expected.Describe(s_now),
            Is.EqualTo("0 of 2 nodes done"));
    }

    [Test]
    public void the_estimate_uses_the_last_successful_run_of_each_node_without_its_pause()
    {
        var paused = new NodeHistory(
            "a",
            [
                Summary(9) with { Verdict = "stalled" },
                WithPhases(("load", 1), ("pause", 30), ("persist", 90)),
                Summary(5),
            ]);
        TimeSpan? Left(params NodeHistory[] histories) =>
            CompletionEstimate
                .Of(Cluster(("a", "drain")), Token.Held("a", "r", "b", s_now), histories, Waits(), s_now)!
                .Left;

        Assert.That(Left(paused), Is.EqualTo(TimeSpan.FromSeconds(40)));
        Assert.That(Left(new NodeHistory("a", [WithPhases(("pause", 70))])), Is.EqualTo(TimeSpan.FromSeconds(70)));
        Assert.That(
            Left(new NodeHistory("a", [WithPhases(("pause", 700))])),
            Is.EqualTo(TimeSpan.FromSeconds(100)),
            "a pause that begins after the end is ignored");
        Assert.That(
            Left(new NodeHistory("a", [Summary(100) with { Verdict = "refused" }]), new NodeHistory("b", [])), Is.Null);
    }

    [TestCase("drain", "due", 0, 100 + 60 + 101)]
    [TestCase("trial", "patched", 90, 50 + 60)]
    [TestCase("soak", "patched", 90, 50)]
    public void the_estimate_counts_todays_soak_and_the_trial(string state, string other, int passed, int left)
    {
        NodeHistory[] histories = [new("a", [WithPhases(("load", 0), ("soak", 40))])];
        var token = Token.Held("a", "r", "b", s_now.AddSeconds(-passed));
        var countdown = state == "drain" ? null : new Countdown(TimeSpan.FromSeconds(60), s_now.AddSeconds(50));

        var estimate = CompletionEstimate.Of(
            Cluster(("a", state), ("b", other)), token, histories, Waits(60), s_now, countdown: countdown);

        Assert.That(estimate!.Left, Is.EqualTo(TimeSpan.FromSeconds(left)));
    }

    // A run takes 100 s, and the probation 600 s.
    [TestCase("drain", "due", 100 + 600 + 101)]
    [TestCase("confirm handover: waiting", "patched", 600 + 100)]
    [TestCase("waiting trial.probation: a stays", "patched", 250 + 100)]
    [TestCase("waiting trial.probation: a stays", "waiting trial.probation: a stays", 250 + 100 + 600 + 101)]
    public void the_estimate_counts_the_wait_for_the_probation(string state, string other, int left)
    {
        NodeHistory[] histories = [new("a", [WithPhases(("load", 0), ("soak", 40))])];
        var isWaiting = NodeState.Parse(state).IsWaitingForTrial;
        var token = isWaiting ? Token.Free : Token.Held("a", "r", "b", s_now);
        var policy = Waits(60) with { Probation = TimeSpan.FromMinutes(10) };
        DateTimeOffset? end = isWaiting ? s_now.AddSeconds(250) : null;

        var view = Cluster(("a", state), ("b", other));
        var estimate = CompletionEstimate.Of(view, token, histories, policy, s_now, end);

        Assert.That(estimate!.Left, Is.EqualTo(TimeSpan.FromSeconds(left)));
    }

    [Test]
    public void without_a_rollout_there_is_no_estimate()
    {
        var view = Cluster(("a", "due"));

        foreach (var token in (Token?[])
                [
                    null,
                    Token.Free,
                    Token.Halted("a", "r", "b", s_now, "why"),
                    Token.Parked("a", "r", "b", s_now, "why"),
                    Token.Held("a", "r", "b", s_now, TokenUse.Rehearsal),
                ])
            Assert.That(CompletionEstimate.Of(view, token, [History(60)], Waits(), s_now), Is.Null);
    }

    [TestCase("drain", true, Tone.Busy)]
    [TestCase("patched", true, Tone.Good)]
    [TestCase("idle", true, Tone.Plain)]
    [TestCase("refused gate.command: no", true, Tone.Plain)]
    [TestCase("stalled: tasks", true, Tone.Bad)]
    [TestCase("action-required: look", true, Tone.Bad)]
    [TestCase("parked: look", true, Tone.Bad)]
    [TestCase("patched", false, Tone.Bad)]
    public void the_activity_of_a_node_is_described(string state, bool online, Tone tone)
    {
        var node = Node("a", state) with { Online = online };

        Assert.That(LiveNode.Of(node, "b", Token.Free).Tone, Is.EqualTo(tone));
    }

    [Test]
    public void an_offline_node_shows_nothing_and_a_remote_one_why_it_is_never_patched()
    {
        var away = LiveNode.Of(Node("a", "patched") with { Online = false, Unclean = true }, "b", Token.Free);
        var joining = Views.Node("b") with { Standby = true, Pending = true };
        var remote = LiveNode.Of(Views.Node("r") with { IsMember = false }, "b", Token.Free);

        Assert.That((away.Cluster, away.Patch, away.State), Is.EqualTo(("unclean", "unknown", "unknown")));
        Assert.That(LiveNode.Availability(joining), Is.EqualTo("joining"));
        Assert.That($"{remote.State}: {remote.Detail}", Does.StartWith("not patched: it is a remote node"));
    }

    [TestCase("drain: still active here: db", "draining", "still active here: db")]
    [TestCase("unstandby rehearsal", "returning", "")]
    [TestCase("patched", "done", "")]
    [TestCase("refused gate.command: no", "waiting", "no")]
    [TestCase("a-later-phase: it works", "a-later-phase", "it works")]
    [TestCase("pause: watching (60 s, until 2026-11-27T05:31:00Z)", "pause", "watching")]
    [TestCase("waiting schedule.window: no window is open", "waiting", "no window is open")]
    [TestCase("waiting token.held: another node comes first", "waiting", "")]
    [TestCase("action-required token.parked: b has been parked", "waiting", "")]
    [TestCase("action-required patch.quarantined-elsewhere: b failed", "waiting", "")]
    public void a_row_has_one_word_and_the_rest_is_a_detail(string published, string state, string detail)
    {
        var row = LiveNode.Of(Node("a", published), "a", Token.Free);

        Assert.That((row.State, row.Detail), Is.EqualTo((state, detail)));
    }

    [TestCase(-100, 60)]
    [TestCase(15, 45)]
    [TestCase(100, 0)]
    public void a_countdown_is_read_back_and_stays_within_its_length(int passed, int left)
    {
        var countdown = new Countdown(TimeSpan.FromSeconds(60), s_now.AddSeconds(60));

        var text = Core.Stored.OlderNodes.AppendCountdown("a (b)", countdown);
        Assert.That(Core.Stored.OlderNodes.SplitCountdown(text), Is.EqualTo(("a (b)", countdown)));
        Assert.That(countdown.TimeLeft(s_now.AddSeconds(passed)), Is.EqualTo(TimeSpan.FromSeconds(left)));
    }

    [TestCase("")]
    [TestCase("refused (gate.command)")]
    [TestCase("a (0 s, until 2026-11-27T05:31:00Z)")]
    [TestCase("a (99999999999 s, until 2026-11-27T05:31:00Z)")]
    [TestCase("a (60 s, until noon)")]
    public void other_text_has_no_countdown(string text) =>
        Assert.That(Core.Stored.OlderNodes.SplitCountdown(text), Is.EqualTo((text, (Countdown?)null)));

    // Any member of the group haclient can write the state of a node.
    [Test]
    public void what_to_do_is_never_read_from_the_state_of_a_node() => Assert.That(
        LiveNode.Of(Node("a", "action-required: oops. To do: run evil"), "b", Token.Free).Detail, Is.EqualTo("oops"));

    [Test]
    public void the_polling_interval_depends_on_the_cost_of_reading()
    {
        var budget = new PollBudget(0.02, TimeSpan.FromSeconds(2));
        Assert.That(budget.TimeToWait(TimeSpan.Zero), Is.EqualTo(TimeSpan.Zero));

        budget.Charge(TimeSpan.FromSeconds(1), TimeSpan.FromMilliseconds(10));
        Assert.That(
            budget.TimeToWait(TimeSpan.FromSeconds(1)),
            Is.EqualTo(TimeSpan.FromSeconds(2)),
            "never more often than asked for");

        budget.Charge(TimeSpan.FromSeconds(3), TimeSpan.FromMilliseconds(100));
        Assert.That(
            budget.TimeToWait(TimeSpan.FromSeconds(3)),
            Is.EqualTo(TimeSpan.FromSeconds(2)),
            "a tenth of a second is a fiftieth of five");
        Assert.That(budget.TimeToWait(TimeSpan.FromSeconds(6)), Is.EqualTo(TimeSpan.Zero));
    }

    private static Policy Waits(int soak = 0, int pause = 0) =>
        Parameters.Defaults with
        {
            Soak = TimeSpan.FromSeconds(soak),
            Pause = TimeSpan.FromSeconds(pause),
            Probation = TimeSpan.Zero,
        };

    private static NodeHistory History(int seconds) => new("a", [Summary(seconds)]);

    private static RunSummary WithPhases(params (string Name, int After)[] phases) => Summary(100) with
    {
        Phases = PhaseTime.Between(
            [.. phases.Select(phase => (phase.Name, TimeSpan.FromSeconds(phase.After)))], TimeSpan.FromSeconds(100)),
    };

    private static RunSummary Summary(int seconds) =>
        new()
        {
            Id = "r",
            Verdict = "patched",
            Began = s_now.AddDays(-1),
            Ended = s_now.AddDays(-1).AddSeconds(seconds),
        };

    private static ClusterView Cluster(params (string Name, string State)[] nodes) =>
        Views.Cluster with { Nodes = [.. nodes.Select(n => Node(n.Name, n.State))] };

    private static NodeView Node(string name, string state) =>
        Views.Node(name).Publishing((AttributeNames.State, state));
}
