using NUnit.Framework;

namespace PcmkKpatch.Tests.Runs;

public sealed class RolloutHistoryTests
{
    private static readonly DateTimeOffset s_day = new(2026, 1, 31, 0, 0, 0, TimeSpan.Zero);

    // A run of ten minutes.
    private static PastRun Ended(
        string node, string? build, double hour, string verdict = "patched", string? id = null) =>
        new(
            node,
            new RunSummary
            {
                Id = id ?? $"{node}@{hour}",
                Verdict = verdict,
                Began = s_day.AddHours(hour),
                Ended = s_day.AddHours(hour).AddMinutes(10),
                Build = build,
                Patch = build is null ? null : $"kpatch_{build}",
            });

    private static Run Record(
        string id, double hour, Verdict verdict = Verdict.Patched, string build = "b1", string node = "n1") =>
        Views.Run with
        {
            Id = id,
            Node = node,
            Started = s_day.AddHours(hour - 1),
            TokenTaken = s_day.AddHours(hour),
            Ended = s_day.AddHours(hour).AddMinutes(10),
            Patch = new PatchModule("/k.ko", $"kpatch_{build}", build, "5.14.0", true),
            Verdict = verdict,
            Timeline =
            [
                new(Phase.Acquire, s_day.AddHours(hour - 1)),
                new(Phase.Gate, s_day.AddHours(hour)),
                new(Phase.Standby, s_day.AddHours(hour).AddSeconds(1)),
                new(Phase.Drain, s_day.AddHours(hour).AddSeconds(3)),
                new(Phase.Unstandby, s_day.AddHours(hour).AddMinutes(5)),
                new(Phase.Confirm, s_day.AddHours(hour).AddMinutes(6)),
            ],
        };

    private static string Grouped(params PastRun[] runs) =>
        string.Join(
            " | ",
            RolloutHistory.Group(runs).Select(rollout => string.Join(' ', rollout.Runs.Select(run => run.Summary.Id))));

    [Test]
    public void without_runs_there_is_no_rollout() => Assert.That(RolloutHistory.Group([]), Is.Empty);

    [Test]
    public void the_runs_of_one_build_are_one_rollout_in_order_of_their_start() =>
        Assert.That(
            Grouped(Ended("n2", "b1", 2), Ended("n1", "b1", 1), Ended("n3", "b1", 3)), Is.EqualTo("n1@1 n2@2 n3@3"));

    [Test]
    public void everyone_who_started_a_run_is_named_once()
    {
        PastRun By(string node, string? by)
        {
            var run = Ended(node, "b1", 1);
            return run with { Summary = run.Summary with { StartedBy = by } };
        }

        PastRun[] runs =
            [By("n1", "the agent"), By("n2", null), By("n3", "anna, with debug-start"), By("n4", "the agent")];
        Assert.That(
            RolloutHistory.Group(runs).Single().StartedBy,
            Is.EqualTo((string[])["the agent", "anna, with debug-start"]));
    }

    [Test]
    public void a_build_that_continues_after_a_week_belongs_to_the_same_rollout() =>
        Assert.That(
            Grouped(
                Ended("n1", "b1", 1), Ended("n2", "b1", 2, "stalled"), Ended("n2", "b1", 170), Ended("n3", "b1", 171)),
            Is.EqualTo("n1@1 n2@2 n2@170 n3@171"));

    [Test]
    public void nodes_with_different_kernels_have_different_builds_in_one_rollout() =>
        Assert.That(
            Grouped(Ended("n1", "b1", 1), Ended("n2", "b2", 2), Ended("n3", "b1", 3)), Is.EqualTo("n1@1 n2@2 n3@3"));

    [Test]
    public void the_next_patch_of_a_node_starts_a_new_rollout() =>
        Assert.That(
            Grouped(Ended("n1", "b1", 1), Ended("n2", "b1", 2), Ended("n1", "b2", 3), Ended("n2", "b2", 4)),
            Is.EqualTo("n1@1 n2@2 | n1@3 n2@4"));

    [Test]
    public void another_build_on_another_node_after_a_day_starts_a_new_rollout()
    {
        Assert.That(
            Grouped(Ended("n1", "b1", 0), Ended("n2", "b2", 24)), Is.EqualTo("n1@0 n2@24"), "a day after its end");
        Assert.That(Grouped(Ended("n1", "b1", 0), Ended("n2", "b2", 24.2)), Is.EqualTo("n1@0 | n2@24.2"));
    }

    [Test]
    public void a_build_of_an_earlier_rollout_does_not_join_a_later_one() =>
        Assert.That(
            Grouped(Ended("n1", "b1", 1), Ended("n1", "b2", 2), Ended("n1", "b1", 3)),
            Is.EqualTo("n1@1 | n1@2 | n1@3"));

    [Test]
    public void a_run_without_a_patch_belongs_to_the_nearest_rollout() =>
        Assert.That(
            Grouped(
                Ended("n1", null, 0.5, "refused"),
                Ended("n1", "b1", 1),
                Ended("n2", null, 2, "journal-lost"),
                Ended("n2", null, 40, "node-down")),
            Is.EqualTo("n1@0.5 n1@1 n2@2 | n2@40"));

    [Test]
    public void the_next_patch_of_a_kernel_starts_a_new_rollout_even_on_a_node_that_has_missed_the_last_one()
    {
        Run[] runs = [Record("a", 1), Record("b", 2, build: "b2", node: "n2"), Record("c", 3, build: "b2")];

        Assert.That(Grouped([.. runs.Select(run => PastRun.Of(run, s_day))]), Is.EqualTo("a | b c"));
    }

    [Test]
    public void a_reboot_without_a_patch_after_a_success_starts_a_new_rollout() =>
        Assert.That(
            Grouped(
                Ended("n1", "b1", 1),
                Ended("n2", "b1", 2),
                Ended("n1", null, 3, "rebooted"),
                Ended("n2", null, 4, "rebooted"),
                Ended("n1", "b2", 5)),
            Is.EqualTo("n1@1 n2@2 | n1@3 n2@4 | n1@5"));

    [TestCase(TokenUse.Run, true, "under way")]
    [TestCase(TokenUse.Run, false, "unfinished")]
    [TestCase(TokenUse.Reboot, false, "under way")]
    [TestCase(TokenUse.Rehearsal, true, null)]
    public void the_token_stands_for_a_run_that_has_not_ended(TokenUse use, bool isOnline, string? word)
    {
        var token = Token.Held("n1", "a", "boot", s_day, use);

        Assert.That(PastRun.Of(token, Views.Node("n1") with { Online = isOnline }, s_day)?.Word, Is.EqualTo(word));
    }

    [Test]
    public void a_halted_token_only_stands_for_a_run_if_you_took_it_from_its_node()
    {
        var released = Token.Released(Token.Held("n1", "a", "boot", s_day), "anna", "it is off", s_day);

        Assert.That(new PastRollout([PastRun.Of(released, null, s_day)!]).Outcome, Is.EqualTo("failed"));
        Assert.That(PastRun.Of(Token.Halted("n1", "a", "boot", s_day, "why"), null, s_day), Is.Null);
    }

    [Test]
    public void an_old_token_does_not_hide_the_end_of_its_run()
    {
        var ofToken = PastRun.Of(Token.Held("n1", "a", "boot", s_day), Views.Node("n1"), s_day)!;

        Assert.That(RolloutHistory.Each([ofToken, Ended("n1", "b1", 1, id: "a")]).Single().Word, Is.EqualTo("patched"));
    }

    [Test]
    public void runs_with_the_same_start_have_a_fixed_order() =>
        Assert.That(
            Grouped(Ended("n2", "b1", 1), Ended("n1", "b1", 1)),
            Is.EqualTo(Grouped(Ended("n1", "b1", 1), Ended("n2", "b1", 1))));

    [Test]
    public void a_run_is_listed_once_with_its_complete_record()
    {
        var record = PastRun.Of(Record("a", 1), s_day);
        var runs = RolloutHistory.Each([Ended("n1", "b1", 1, id: "a"), record, Ended("n2", "b1", 1, id: "a")]);
        Assert.That(
            runs.Select(run => (run.Node, run.Record is not null)),
            Is.EqualTo(((string, bool)[])[("n1", true), ("n2", false)]));
    }

    [Test]
    public void an_ended_run_is_not_open_even_if_its_journal_still_exists()
    {
        var runs = RolloutHistory.Each([
            PastRun.Of(Record("a", 1) with { Ended = null }, s_day),
            PastRun.Of(Record("a", 1), s_day),
        ]);
        Assert.That(runs.Single().IsOpen, Is.False);
    }

    [Test]
    public void of_several_refused_runs_only_the_last_counts() =>
        Assert.That(
            Grouped(
                Ended("n1", "b1", 1, "refused"),
                Ended("n2", "b1", 1.5, "refused"),
                Ended("n1", "b1", 2, "drain-failed"),
                Ended("n1", "b1", 3),
                Ended("n1", "b1", 4, "refused"),
                Ended("n1", "b2", 5, "refused")),
            Is.EqualTo("n2@1.5 n1@2 n1@3 n1@4 | n1@5"));

    [TestCase("patched", "patched", "patched")]
    [TestCase("patched", "refused", "postponed")]
    [TestCase("refused", "stalled", "failed")]
    [TestCase("patched", "admired", "failed", TestName = "a verdict of a later version is no good one")]
    public void the_result_of_a_rollout_follows_from_its_nodes(string first, string second, string outcome) =>
        Assert.That(
            new PastRollout([Ended("n1", "b1", 1, first), Ended("n2", "b1", 2, second)]).Outcome, Is.EqualTo(outcome));

    [Test]
    public void the_last_run_of_a_node_counts()
    {
        var rollout = new PastRollout([Ended("n1", "b1", 1, "stalled"), Ended("n2", "b1", 2), Ended("n1", "b1", 3)]);
        Assert.That((rollout.Outcome, rollout.Summary), Is.EqualTo(("patched", "kpatch_b1: patched on n1, n2")));
        Assert.That(
            rollout.Sentence,
            Is.EqualTo("kpatch_b1: patched on n1, n2; began 2026-01-31 01:00:00 UTC, took 2 h 10 min"));
    }

    [Test]
    public void the_result_of_each_node_is_shown()
    {
        var rollout = new PastRollout([
            Ended("n1", "b1", 1),
            Ended("n2", "b2", 2, "stalled"),
            Ended("n3", "b1", 3, "refused"),
            Ended("n4", "b1", 4),
        ]);
        Assert.That(
            rollout.Summary, Is.EqualTo("kpatch_b1, kpatch_b2: patched on n1, n4; stalled on n2; refused on n3"));
        Assert.That(
            rollout.Patches.Select(patch => (patch.Name, string.Join(' ', patch.Nodes))),
            Is.EqualTo(((string, string)[])[("kpatch_b1", "n1 n3 n4"), ("kpatch_b2", "n2")]));
        Assert.That(new PastRollout([Ended("n1", null, 1, "journal-lost")]).Summary, Is.EqualTo("journal-lost on n1"));
        Assert.That(
            new PastRollout([Ended("n1", null, 1, "rebooted"), Ended("n2", null, 2, "rebooted")]).Summary,
            Is.EqualTo("rebooted into a new kernel: n1, n2"));
    }

    [TestCase(false, "update: done on n1; unchanged after a failed trial: n2")]
    [TestCase(true, "undo of an update: done on n1; unchanged after a failed trial: n2")]
    public void an_update_is_called_an_update_although_it_has_loaded_a_patch(bool isUndo, string summary)
    {
        PastRun[] runs = [Ended("n1", "b1", 1, "patched"), Ended("n2", null, 2, "trial-failed")];

        var updates = runs.Select(run => run with { Summary = run.Summary with { Update = "u1", IsUndo = isUndo } });

        Assert.That(new PastRollout([.. updates]).Summary, Is.EqualTo(summary));
    }

    [Test]
    public void an_unfinished_run_is_shown_with_its_phases_so_far()
    {
        var now = s_day.AddHours(1).AddMinutes(3);
        var run = PastRun.Of(Record("a", 1, Verdict.Undecided) with { Ended = null, Phase = Phase.Drain }, now);
        Assert.That(
            (run.IsUnderWay, run.Word, run.Took, new PastRollout([run]).Outcome),
            Is.EqualTo((true, "under way", TimeSpan.FromMinutes(3), "under way")));

        var parked = PastRun.Of(
            Record("a", 1, Verdict.ReversalStalled) with { Ended = null, Phase = Phase.Parked },
            now);
        Assert.That(
            (parked.IsUnderWay, parked.Word, new PastRollout([parked]).Outcome),
            Is.EqualTo((false, "parked, reversal-stalled", "failed")));
    }

    [Test]
    public void the_duration_of_each_phase_and_of_the_drain_is_shown()
    {
        var run = PastRun.Of(Record("a", 1), s_day);
        Assert.That(
            run.Phases.Select(phase => (phase.Name, phase.Took.TotalSeconds)),
            Is.EqualTo(
                ((string, double)[])[("gate", 1), ("standby", 2), ("drain", 297), ("unstandby", 60), ("confirm", 240)])
        );
        Assert.That(
            (run.Away, run.Waited),
            Is.EqualTo(((TimeSpan?)TimeSpan.FromSeconds(359), (TimeSpan?)TimeSpan.FromHours(1))));

        var stuck = PastRun.Of(
            Record("a", 1) with { Timeline = [new(Phase.Standby, s_day.AddHours(1).AddSeconds(30))] },
            s_day);
        Assert.That(
            stuck.Away, Is.EqualTo(TimeSpan.FromSeconds(570)), "a node that never returned was away until the end");
        Assert.That(
            (Ended("n1", "b", 1).Away, Ended("n1", "b", 1).Waited),
            Is.EqualTo(((TimeSpan?)null, (TimeSpan?)null)),
            "unknown without a timeline");
    }

    [Test]
    public void a_changed_clock_causes_no_impossible_durations()
    {
        var at = s_day.AddHours(1);
        var run = PastRun.Of(
            Record("a", 1) with
            {
                Timeline =
                [
                    new(Phase.Standby, at.AddMinutes(8)),
                    new(Phase.Drain, at.AddMinutes(2)),
                    new(Phase.Unstandby, at.AddMinutes(1)),
                    new(Phase.Confirm, at.AddMinutes(50)),
                ],
                Ended = at.AddMinutes(5),
            },
            s_day);
        Assert.That(run.Phases.Select(phase => phase.Took.TotalMinutes), Is.EqualTo((double[])[0, 0, 4, 0]));
        Assert.That((run.Away, run.Took), Is.EqualTo(((TimeSpan?)TimeSpan.Zero, TimeSpan.FromMinutes(5))));
    }

    [Test]
    public void published_histories_form_a_rollout()
    {
        var histories = ((string[])["n1", "n2"]).Select(
            (node, i) => NodeHistory.Parse(NodeHistory.Text(node, [Record(node, i, node: node)]))!);
        var rollout = RolloutHistory.Group(histories.SelectMany(PastRun.Of)).Single();
        Assert.That(
            (rollout.Summary, rollout.LastOfEach[1].Away),
            Is.EqualTo(("kpatch_b1: patched on n1, n2", (TimeSpan?)TimeSpan.FromSeconds(359))));
    }
}
