using System.Diagnostics;

namespace PcmkKpatch.Pacemaker;

/// <summary>How much may be simulated from now on: a number of simulations, and more while there is time.</summary>
internal sealed class SimulationBudget(int count, TimeSpan time)
{
    // With up to nine members, "plan" takes as long as 15 simulations, or a second. Its other tools need as long as
    // five.
    private const int Members = 9;
    private const int Simulations = 15;
    private const int Reserve = 5;

    // A small cluster gets the same answer however busy this node is.
    private const int LargestSmallCib = 128 * 1024;
    private const int SimulationsIfSmall = 20;

    private static readonly TimeSpan s_leastTime = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_mostTime = TimeSpan.FromMinutes(1);

    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private int _taken;

    public static SimulationBudget Unlimited => new(int.MaxValue, TimeSpan.Zero);

    /// <summary>
    /// When the simulation that was taken last must end. To carry out a drain may take 20 times as long as to plan it.
    /// Null if it is one of the fixed number.
    /// </summary>
    public TimeSpan? Deadline =>
        _taken <= count ? null : TimeSpan.FromTicks(Math.Max(0, (time - _clock.Elapsed).Ticks));

    /// <summary>What is left for "plan".</summary>
    /// <param name="done">How long each of its simulations has taken until now.</param>
    /// <param name="atOnce">How many of them ran at the same time.</param>
    /// <param name="members">How many members the cluster has.</param>
    /// <param name="size">The size of the CIB in bytes.</param>
    public static SimulationBudget OfPlan(IReadOnlyList<TimeSpan> done, int atOnce, int members, int size)
    {
        var ofOne = done.DefaultIfEmpty().Min().Ticks;
        var allowed = ofOne * Simulations * Math.Max(members, Members) / Members;
        var time = Math.Clamp(allowed, s_leastTime.Ticks, s_mostTime.Ticks) - (Reserve * ofOne);
        var isSmall = size <= LargestSmallCib && done.Count < Simulations;
        var count = isSmall ? SimulationsIfSmall - done.Count : 0;
        return new(count, TimeSpan.FromTicks(time - (done.Sum(one => one.Ticks) / atOnce)));
    }

    public bool TryTake() => _taken++ < count || _clock.Elapsed < time;
}
