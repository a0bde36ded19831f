using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;
using PcmkKpatch.Tests.Simulation.Laws;

namespace PcmkKpatch.Tests.Suites;

/// <summary>
/// Two faults in one run, at each pair of its port calls. The second one hits the recovery from the first, or the next
/// run. Every pair of fault kinds occurs at thousands of places, but not at all of them. By default, only every eighth
/// pair is tested, and even fewer by "make test" and "make unit". "make pairs" tests all of them.
/// </summary>
[Category("Long")]
public sealed class FaultPairTests
{
    private static readonly int s_every = 8 * Sample.Every;
    private static readonly Fault[] s_faults =
    [
        Fault.CrashBefore,
        Fault.CrashAfter,
        Fault.FailAfter,
        Fault.PowerOffAfter,
    ];

    [TestCase(LoadOutcome.Accept)]
    [TestCase(LoadOutcome.Stall)]
    public void two_faults_at_any_pair_of_port_calls(LoadOutcome outcome)
    {
        var calls = CallsWithoutFault(outcome);
        var count = new Statistics();
        var broken = new List<string>();
        // Two at a time, because the test machines have two processors.
        Parallel.ForEach(Pairs(calls), new ParallelOptions { MaxDegreeOfParallelism = 2 }, (pair, state) =>
        {
            var (first, second) = pair;
            var one = s_faults[(first + second) % 4];
            var other = s_faults[(first / 4 + 3 * second) % 4];
            var world = WorldOf(outcome, new FaultsAt((first, one), (second, other)));
            try
            {
                Ending.Require(world);
                Ending.RequirePatchedWithHelp(world);
            }
            // Any other error must name the port calls, too.
            catch (Exception e)
            {
                lock (count)
                    broken.Add($"{outcome}, {one} at {first}, {other} at {second}: {e}");
                state.Stop();
            }

            Statistics.AddPair();
            lock (count)
                count.Add(world);
        });
        count.Print($"pairs of {calls} port calls, {outcome}");
        Assert.That(broken, Is.Empty);
    }

    private static IEnumerable<(int First, int Second)> Pairs(int calls)
    {
        var every = Environment.GetEnvironmentVariable("PCMK_KPATCH_PAIRS") == "all" ? 1 : s_every;
        return Enumerable.Range(1, calls)
            .SelectMany(first => Enumerable.Range(first + 1, calls - first).Select(second => (first, second)))
            .Where((_, number) => number % every == 0);
    }

    private static int CallsWithoutFault(LoadOutcome outcome)
    {
        var world = WorldOf(outcome, new NoFaults());
        // Only the run of the first node, because the second one does the same.
        Assert.That(
            world.RunUntil(() => world.Nodes.Exists(node => node.Disk.Last is not null), TimeSpan.FromMinutes(5)),
            Is.True,
            "one run ends");
        return world.PortCalls;
    }

    private static World WorldOf(LoadOutcome outcome, IFaults faults)
    {
        var world = new World(new WorldOptions { Nodes = 2, Faults = faults });
        world.Nodes.ForEach(node => node.NextLoad = outcome);
        return world;
    }
}
