namespace PcmkKpatch.Core.Steps;

/// <summary>How long a run waits, and has been where it is. All deadlines are measured since boot.</summary>
internal static class RunTimes
{
    /// <summary>After this time, a wait may take long. The DC is asked less often then.</summary>
    public static readonly TimeSpan ShortWait = TimeSpan.FromSeconds(10);

    /// <summary>A write of our standby may reach the CIB this long after its tool was killed.</summary>
    public static readonly TimeSpan WriteLag = TimeSpan.FromSeconds(10);

    public static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    /// <summary>How soon to read again after a change of our own.</summary>
    public static readonly TimeSpan ReadBack = TimeSpan.FromMilliseconds(100);

    /// <summary>How soon to read again if something is in progress.</summary>
    public static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(250);

    /// <summary>How soon to read again if it may take forever.</summary>
    public static readonly TimeSpan IdlePoll = TimeSpan.FromSeconds(2);

    /// <summary>How long the cluster may take to finish moving resources.</summary>
    public static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(60);

    /// <summary>
    /// How long the DC sleeps after each change of a cluster property, up to Pacemaker 2.1.5: do_pe_invoke_callback()
    /// in daemons/controld/controld_schedulerd.c.
    /// </summary>
    public static readonly TimeSpan DcSleep = TimeSpan.FromSeconds(1);

    public static readonly TimeSpan RebootTimeout = TimeSpan.FromMinutes(10);

    /// <summary>How long it may take to prepare the next boot.</summary>
    public static readonly TimeSpan PersistTimeout = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan s_movePoll = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan s_usualMove = TimeSpan.FromSeconds(2);

    public static TimeSpan TimeInPhase(this Run run, Moment now) => now.Uptime - run.PhaseSince;

    /// <summary>Zero if the run does not wait: see <see cref="Run.WaitingSince"/>.</summary>
    public static TimeSpan TimeWaited(this Run run, Moment now) => now.Uptime - (run.WaitingSince ?? now.Uptime);

    public static Run Waiting(this Run run, Moment now) => run with { WaitingSince = run.WaitingSince ?? now.Uptime };

    // While resources move. Most need only a moment. If it takes long, read less often, because the DC logs each
    // question.
    public static TimeSpan PollWhileMoving(TimeSpan waited)
    {
        if (waited < s_usualMove)
            return s_movePoll;
        return waited < ShortWait ? Poll : IdlePoll;
    }

    public static string Seconds(TimeSpan time) => $"{time.TotalSeconds:0} s";

    // What was left of drain_timeout when the run entered its phase.
    public static TimeSpan TimeLeftToDrain(Run run)
    {
        var left = run.DrainLimit - (run.PhaseSince - (run.DrainSince ?? run.PhaseSince));
        return left > TimeSpan.Zero ? left : TimeSpan.Zero;
    }
}
