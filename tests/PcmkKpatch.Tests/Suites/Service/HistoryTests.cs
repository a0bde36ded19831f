using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;
using PcmkKpatch.Tests.Simulation.Laws;

namespace PcmkKpatch.Tests.Suites;

/// <summary>What each node knows of past rollouts from the CIB on its disk, compared with what has happened.</summary>
public sealed class HistoryTests
{
    private const int Rollouts = 6;
    private static readonly Dictionary<string, string> s_none = [];

    [Test]
    public void every_node_knows_every_rollout_and_the_cib_does_not_grow()
    {
        var story = new Story();
        var watchers = story.World.Nodes.ConvertAll(node => new Watcher(story.World, node));
        var sizes = new List<int>();

        for (var patch = 1; patch <= Rollouts; patch++)
        {
            RollOut(story, patch, watchers);
            sizes.Add(story.A.CibSeenOnDisk!.Configuration.Histories.Values.Sum(history => history.Parsed.Runs.Count));
        }

        Assert.That(ReadTruth(story), Has.Count.EqualTo(Rollouts));
        foreach (var watcher in watchers)
        {
            Assert.That(RolloutHistory.Group(watcher.Runs).Select(Show), Is.EqualTo(ReadTruth(story).Select(Show)));
            Assert.That(new MissingRuns(watcher.Runs, s_none).Gaps, Is.Empty);
        }

        Assert.That(sizes[^1], Is.EqualTo(sizes[2]));
    }

    // Each bit of the number says whether the node has seen the CIB during one rollout. It always sees the last one.
    [Test]
    public void whatever_a_node_has_missed_a_rollout_is_either_true_or_marked()
    {
        var story = new Story();
        var watchers = Enumerable.Range(1 << (Rollouts - 1), 1 << (Rollouts - 1))
            .ToDictionary(bits => bits, _ => new Watcher(story.World, story.A));

        for (var patch = 1; patch <= Rollouts; patch++)
        {
            var awake = watchers.Keys.Where(bits => (bits >> (patch - 1)) % 2 == 1);
            RollOut(story, patch, [.. awake.Select(bits => watchers[bits])]);
        }

        var truth = ReadTruth(story).Select(Show).ToList();
        var wrong = (
            from watcher in watchers.Values
            from rollout in RolloutHistory.Group(watcher.Runs)
            where !truth.Contains(Show(rollout))
            select new MissingRuns(watcher.Runs, s_none).Find(rollout)).ToList();
        Assert.That(wrong, Is.Not.Empty.And.All.Not.Empty);
    }

    [Test]
    public void another_node_sees_the_run_of_a_parked_node()
    {
        var story = Story.PatchingA(LoadOutcome.Warn).UntilEnded();

        var run = PastRun.Of(story.Token, Views.Node(story.A.Name), story.World.MomentOn(story.B).Wall)!;

        var real = story.A.Disk.Journal!;
        Assert.That((run.Summary.Id, run.Summary.Build), Is.EqualTo((real.Id, real.Patch!.BuildId)));
        Assert.That(run.Word, Is.EqualTo("parked"));
    }

    private static void RollOut(Story story, int patch, List<Watcher> watchers)
    {
        story.World.Nodes.ForEach(node => node.Disk.Installed = SimDisk.Patch(patch));
        story.Until(
            () =>
            {
                watchers.ForEach(watcher => watcher.Look());
                return Ending.AllPatched(story.World);
            },
            $"all have patch {patch}");
    }

    private static IReadOnlyList<PastRollout> ReadTruth(Story story) => RolloutHistory.Group(
        story.World.Nodes.SelectMany(node => node.Disk.History).Select(run => PastRun.Of(run, run.Started)));

    private static string Show(PastRollout rollout) => string.Join(
        "; ", rollout.Runs.Select(run => $"{run.Node} {run.Summary.Id} {run.Word} {run.Summary.Drain.Moved.Count}"));

    private sealed class Watcher(World world, SimNode node)
    {
        private List<NodeSummaries> _copies = world.Nodes.ConvertAll(other => new NodeSummaries(other.Name));
        private object? _seen;

        public IEnumerable<PastRun> Runs =>
            _copies.SelectMany(copy => copy.Runs).Concat(node.Disk.History.Select(run => PastRun.Of(run, run.Started)));

        public void Look()
        {
            var histories = node.CibSeenOnDisk!.Configuration.Histories;
            if (!ReferenceEquals(histories, _seen))
                _copies = _copies.ConvertAll(copy => copy.With(histories.Values.Select(history => history.Text)));
            _seen = histories;
        }
    }
}
