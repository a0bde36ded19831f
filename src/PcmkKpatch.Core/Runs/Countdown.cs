using System.Globalization;

namespace PcmkKpatch.Core.Runs;

/// <summary>
/// A wait of a run whose end is known, such as its soak. It is the end of the progress that the node publishes, so
/// every node can show how far it is, although that text does not change.
/// </summary>
/// <param name="Length">The whole wait.</param>
/// <param name="End">When it ends, by the clock of its node.</param>
public sealed record Countdown(TimeSpan Length, DateTimeOffset End)
{
    private const string Middle = " s, until ";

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

    /// <summary>The text without its countdown, and the countdown if it has one.</summary>
    public static (string Text, Countdown? Countdown) Split(string text)
    {
        var begin = text.LastIndexOf(" (", StringComparison.Ordinal);
        if (begin < 0 || text[(begin + 2)..].TrimEnd(')').Split(Middle) is not [var number, var end]
            || !int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds)
            || seconds == 0 || CibText.Moment(end) is not { } moment)
            return (text, null);
        return (text[..begin], new(TimeSpan.FromSeconds(seconds), moment));
    }

    public string AppendTo(string text) => $"{text} ({Math.Ceiling(Length.TotalSeconds):0}{Middle}{CibText.Of(End)})";

    /// <summary>Never less than nothing, or more than all, even if the clocks of the nodes differ.</summary>
    public TimeSpan TimeLeft(DateTimeOffset now) => TimeSpan.FromTicks(Math.Clamp((End - now).Ticks, 0, Length.Ticks));
}
