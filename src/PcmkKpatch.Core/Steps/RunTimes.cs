namespace PcmkKpatch.Core.Steps;

/// <summary>How long a run has been where it is. All deadlines are measured since boot.</summary>
internal static class RunTimes
{
    /// <summary>After this time, a wait may take long. The DC is asked less often then.</summary>
    public static readonly TimeSpan ShortWait = TimeSpan.FromSeconds(10);

    /// <summary>A write of our standby may reach the CIB this long after its tool was killed.</summary>
    public static readonly TimeSpan WriteLag = TimeSpan.FromSeconds(10);

    public static TimeSpan TimeInPhase(this Run run, Moment now) => now.Uptime - run.PhaseSince;

    /// <summary>Zero if the run does not wait: see <see cref="Run.WaitingSince"/>.</summary>
    public static TimeSpan TimeWaited(this Run run, Moment now) => now.Uptime - (run.WaitingSince ?? now.Uptime);

    public static Run Waiting(this Run run, Moment now) => run with { WaitingSince = run.WaitingSince ?? now.Uptime };
}
