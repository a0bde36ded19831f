using NUnit.Framework;

namespace PcmkKpatch.Tests.Runs;

public sealed class NodeSummariesTests
{
    private static readonly DateTimeOffset s_day = new(2026, 1, 31, 0, 0, 0, TimeSpan.Zero);
    private static readonly Dictionary<string, string> s_none = [];

    private static Run Ended(int day, Verdict verdict = Verdict.Patched, int? build = null, string node = "n1") =>
        Views.Run with
        {
            Id = $"{day}",
            Node = node,
            Started = s_day.AddDays(day),
            TokenTaken = s_day.AddDays(day),
            Ended = s_day.AddDays(day).AddMinutes(10),
            Patch = new PatchModule("/k.ko", "kpatch", $"b{build ?? day}", "5.14.0", true),
            Verdict = verdict,
            Timeline = [new(Phase.Standby, s_day.AddDays(day))],
            DrainRecord = new() { Downtimes = [new("db", TimeSpan.FromSeconds(1))] },
        };

    // What n1 has published after its run of that day, if it had one on each day.
    private static string After(int day) =>
        NodeHistory.Text("n1", Enumerable.Range(1, day).Reverse().Select(n => Ended(n)));

    private static NodeSummaries Seen(params string[] published) => published.Aggregate(
        new NodeSummaries("n1"), (known, text) => NodeSummaries.Parse(known.With([text]).Text)!);

    private static string Show(NodeSummaries summaries) =>
        string.Join(' ', summaries.Runs.Select(run => (run.FollowsGap ? "? " : "") + run.Summary.Id));

    [TestCase(new[] { 1, 2, 3, 4, 5 }, "1 2 3 4 5")]
    [TestCase(new[] { 2, 4, 6 }, "1 2 3 4 5 6")]
    [TestCase(new[] { 6, 2, 4, 4, 1 }, "1 2 3 4 5 6")]
    [TestCase(new[] { 1, 6 }, "1 ? 4 5 6")]
    [TestCase(new[] { 1, 4 }, "1 ? 2 3 4")]
    [TestCase(new[] { 5 }, "? 3 4 5")]
    public void there_is_a_gap_if_a_run_was_never_seen_with_the_one_before(int[] days, string expected) =>
        Assert.That(Show(Seen([.. days.Select(After)])), Is.EqualTo(expected));

    [Test]
    public void the_oldest_runs_make_room_and_leave_a_gap()
    {
        var runs = new NodeSummaries("n1").With(Enumerable.Range(1, 203).Select(After)).With([After(5)]).Runs.ToList();

        Assert.That((runs.Count, runs[0].Summary.Id), Is.EqualTo((NodeSummaries.MostRuns, "4")));
        Assert.That(runs.Where(run => run.FollowsGap), Is.EqualTo(runs.Take(1)));
    }

    [Test]
    public void of_runs_in_a_row_that_were_postponed_only_the_last_one_is_kept()
    {
        string Refused(int day) => NodeHistory.Text("n1", [Ended(day, Verdict.Refused, 2), Ended(1)]);

        Assert.That(Show(Seen(Refused(2), Refused(3), Refused(4), Refused(2))), Is.EqualTo("1 4"));
    }

    [Test]
    public void a_run_keeps_its_details_and_gets_its_last_verdict()
    {
        var bare = After(1)[..After(1).IndexOf(" moved=", StringComparison.Ordinal)];
        var again = NodeHistory.Text("n1", [Ended(1, Verdict.Aborted) with { Ended = s_day.AddDays(1.5) }]);

        Assert.That(Seen(After(1), bare).Text, Is.EqualTo(Seen(After(1)).Text));
        Assert.That(Seen(bare, After(1)).Text, Is.EqualTo(Seen(After(1)).Text));
        Assert.That(Seen(again, After(1)).Runs.Single().Summary.Verdict, Is.EqualTo("aborted"));
    }

    [Test]
    public void words_of_a_later_version_are_kept_and_other_texts_are_ignored()
    {
        var seen = Seen($"{After(1)} later=1", "history v2 node=n1 run=2", NodeHistory.Text("n2", [Ended(3)]));

        Assert.That((Show(seen), seen.Text.Contains(" later=1\n", StringComparison.Ordinal)), Is.EqualTo(("1", true)));
    }

    [Test]
    public void a_damaged_run_leaves_a_gap()
    {
        static string Damage(string text) => text.Replace("run=2 verdict", "run=2 x", StringComparison.Ordinal);

        Assert.That(Show(NodeSummaries.Parse(Damage(Seen(After(2), After(3)).Text))!), Is.EqualTo("1 ? 3"));
        Assert.That(Show(Seen(After(1), Damage(After(3)))), Is.EqualTo("1 ? 3"));
    }

    [TestCase("", false)]
    [TestCase("summaries v1 \n", false)]
    [TestCase("summaries v12 node=n1\n", true)]
    public void another_text_is_not_read(string text, bool isNewer) => Assert.That(
        (NodeSummaries.Parse(text), NodeSummaries.IsOfNewerVersion(text)), Is.EqualTo(((NodeSummaries?)null, isNewer)));

    [TestCase(Verdict.Patched, "", "a run", "more runs", "")]
    [TestCase(Verdict.Stalled, "more runs", "a run", "more runs", "")]
    public void a_gap_is_marked_at_each_rollout_that_may_lack_a_run(Verdict first, params string[] unknown)
    {
        int[] days = [1, 3, 5, 6];
        var own = days.Select(day => PastRun.Of(Ended(day, node: "n2"), s_day));

        var runs = Seen(NodeHistory.Text("n1", [Ended(1, first)]), After(7)).Runs.Concat(own);

        Assert.That(FindUnknown(runs, s_none).Take(4), Is.EqualTo(unknown));
    }

    [Test]
    public void the_own_records_of_a_node_close_its_gap()
    {
        var own = Enumerable.Range(1, 5).Select(day => PastRun.Of(Ended(day), s_day));

        Assert.That(new MissingRuns(Seen(After(5)).Runs.Concat(own), s_none).Gaps, Is.Empty);
    }

    [Test]
    public void a_silent_node_is_marked_at_the_rollouts_after_its_last_success()
    {
        var runs = Seen(After(2)).Runs.Append(PastRun.Of(Ended(5, node: "n2"), s_day));

        Assert.That(FindUnknown(runs, new() { ["n1"] = "it is offline" }), Is.EqualTo(["", "", "a run"]));
    }

    [TestCase(11, false, false)]
    [TestCase(13, false, true)]
    [TestCase(1, true, true)]
    public void a_summary_without_all_downtimes_is_marked(int services, bool isOfFirstRelease, bool isMarked)
    {
        var downtimes = Enumerable.Range(0, services).Select(i => new Downtime($"db{i}", TimeSpan.FromSeconds(1)));
        var run = Ended(1) with { DrainRecord = new() { Downtimes = [.. downtimes] } };
        var words = NodeHistory.Text("n1", [run]).Split(' ')
            .Where(word => !isOfFirstRelease || word.Split('=')[0] is not ("down" or "again"));

        Assert.That(MissingRuns.FindIn(Seen(string.Join(' ', words)).Runs.Single()) is not null, Is.EqualTo(isMarked));
        Assert.That(MissingRuns.FindIn(PastRun.Of(run, s_day)), Is.Null, "its node has the whole record");
    }

    private static IEnumerable<string> FindUnknown(IEnumerable<PastRun> runs, Dictionary<string, string> silent)
    {
        var missing = new MissingRuns(runs, silent);
        return RolloutHistory.Group(runs).Select(
            rollout => string.Concat(missing.Find(rollout).Select(part => part.Why.Split(" had ")[1].Split(',')[0])));
    }
}
