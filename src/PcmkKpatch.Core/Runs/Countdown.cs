namespace PcmkKpatch.Core.Runs;

/// <summary>
/// A wait of a run whose end is known, such as its soak. It is a part of the node's report, so every node can
/// show how far it is, although the report does not change.
/// </summary>
/// <param name="Length">The whole wait.</param>
/// <param name="End">When it ends, by the clock of its node.</param>
public sealed record Countdown(TimeSpan Length, DateTimeOffset End)
{
    /// <summary>The wait in which the run is; null if it is in none.</summary>
    public static Countdown? Of(Run run, Moment now)
    {
        var (length, since) = run switch
        {
            { Phase: Phase.Soak } => (run.Policy.Soak, run.PhaseSince),
            { Phase: Phase.Pause } when run.SoakLeft > run.Policy.Pause => (run.SoakLeft, run.PhaseSince),
            { Phase: Phase.Pause } => (run.Policy.Pause, run.PhaseSince),
            { Phase: Phase.Trial, Trial.Step: TrialStep.Carrying } => (run.Policy.Soak, run.Trial.Since),
            _ => default,
        };
        return length > TimeSpan.Zero ? new(length, now.Wall + (since + length - now.Uptime)) : null;
    }

    /// <summary>Never less than nothing, or more than all, even if the clocks of the nodes differ.</summary>
    public TimeSpan TimeLeft(DateTimeOffset now) => TimeSpan.FromTicks(Math.Clamp((End - now).Ticks, 0, Length.Ticks));
}
