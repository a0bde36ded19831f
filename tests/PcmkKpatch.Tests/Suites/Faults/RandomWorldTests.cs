using System.Globalization;
using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>
/// Random worlds. If one violates a law, its seed is printed. "make replay SEED=seed" plays it again and prints its
/// trace. "make soak HOURS=2" plays random worlds for two hours.
/// </summary>
public sealed class RandomWorldTests
{
    private const int Worlds = 20_000;
    private const int MostFailures = 10;

    [Test]
    public void the_laws_hold_in_random_worlds_and_every_run_ends()
    {
        var count = new Statistics();

        var fewer = Setting("PCMK_KPATCH_WORLDS");
        PlayAll(Enumerable.Range(1, (int)(fewer ?? Worlds)), count);

        count.Print("random worlds");
        count.PrintMarks();
        // Fewer worlds than usual do not cover everything.
        if (fewer is not null)
            return;
        var phases = Enum.GetNames<Phase>();
        string[] expected =
        [
            .. phases.Select(phase => $"phase {phase}"), .. phases.Select(phase => $"down in {phase}"),
            // After a stalled reversal, an administrator resets the node, so the run ends as node-down.
            .. Enum.GetValues<Verdict>()
                .Where(verdict => verdict is not (Verdict.Undecided or Verdict.ReversalStalled))
                .Select(verdict => $"verdict {verdict}"),
            .. Chaos.All.Append(ClusterIncidents.MaintenanceRestart).Select(kind => $"fault: {kind.Name}"),
            .. Enum.GetNames<DrainMode>().Select(mode => $"load, drained by {mode}"),
            "booted with its former patch",
            "down without a run",
            "load",
            "live migration cut off",
            "lock daemon woken",
            "resumed",
            "token taken away",
            "token overwritten",
            "token lost in a partition",
        ];
        Assert.That(expected.Except(count.Marks), Is.Empty, "these never occurred");
    }

    // The faults are drawn at each call of a port. So a single other step would change all that follows.
    [Test]
    public void no_step_and_no_advice_depends_on_the_words_of_a_reason()
    {
        static string Summarize(World world) =>
            $"{world.Now} {world.PortCalls} {string.Join(", ", world.Laws.Marks.OrderBy(mark => mark.Key))}";
        var seeds = Enumerable.Range(1, (int)(Setting("PCMK_KPATCH_WORLDS") / 10 ?? Worlds / 10));

        var different = seeds.AsParallel().WithDegreeOfParallelism(2).Where(
            seed => Summarize(RandomWorld.Play(seed)) != Summarize(RandomWorld.Play(seed, blursWords: true)));

        Assert.That(different.ToList(), Is.Empty);
    }

    [Test]
    [Explicit("make soak"), Category("Tool")]
    public void soak()
    {
        var count = new Statistics();
        var first = (int)(Setting("PCMK_KPATCH_SEED") ?? Random.Shared.Next(1_000_000, 1_000_000_000));
        var until = DateTime.UtcNow + TimeSpan.FromHours(Setting("PCMK_KPATCH_HOURS") ?? 1);
        TestContext.Progress.WriteLine($"seeds from {first}, until {until:u}");

        PlayAll(Enumerable.Range(first, int.MaxValue - first).TakeWhile(seed => DateTime.UtcNow < until), count);

        count.Print("soak");
        count.PrintMarks();
    }

    [Test]
    [Explicit("make replay"), Category("Tool")]
    public void replay()
    {
        var seed = (int)(
            Setting("PCMK_KPATCH_SEED") ?? throw new AssertionException("which seed? make replay SEED=seed"));
        TestContext.Out.WriteLine(RandomWorld.Play(seed, traceKept: 1_000_000).Trace);
    }

    [TestCase(3)]
    [TestCase(17)]
    [TestCase(4711)]
    public void only_the_same_seed_replays_the_same_trace(int seed)
    {
        var first = Whole(seed);

        Assert.That(Whole(seed), Is.EqualTo(first));
        Assert.That(Whole(seed + 1), Is.Not.EqualTo(first));
    }

    private static string Whole(int seed) => RandomWorld.Play(seed, traceKept: 1_000_000).Trace.ToString();

    private static void PlayAll(IEnumerable<int> seeds, Statistics count)
    {
        var failures = new List<string>();
        var next = seeds.GetEnumerator();
        void PlaySome()
        {
            for (; ; )
            {
                int seed;
                lock (failures)
                {
                    if (failures.Count >= MostFailures || !next.MoveNext())
                        return;
                    seed = next.Current;
                }

                try
                {
                    var world = RandomWorld.Play(seed);
                    lock (failures)
                        count.Add(world);
                }
                // Print the seed of any other error too.
                catch (Exception e)
                {
                    TestContext.Progress.WriteLine($"make replay SEED={seed}: {e.Message.Split('\n')[0]}");
                    lock (failures)
                        failures.Add($"make replay SEED={seed}: {e}");
                }
            }
        }

        Parallel.Invoke(new ParallelOptions { MaxDegreeOfParallelism = 2 }, PlaySome, PlaySome);
        Assert.That(failures, Is.Empty, () => string.Join("\n\n", failures));
    }

    private static double? Setting(string name) =>
        Environment.GetEnvironmentVariable(name) is { Length: > 0 } text
            ? double.Parse(text, CultureInfo.InvariantCulture)
            : null;
}
