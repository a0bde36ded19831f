namespace PcmkKpatch.Core.Protocol;

/// <summary>How a run ended, or will end.</summary>
/// <remarks>"make reference" writes these sentences to pcmk-kpatch(8).</remarks>
public enum Verdict
{
    /// <summary>The run has not failed or succeeded yet.</summary>
    Undecided,

    /// <summary>The patch is in force and the node is healthy.</summary>
    Patched,

    /// <summary>The node has its new kernel or packages, and is healthy. No live patch was loaded.</summary>
    Rebooted,

    /// <summary>A check refused the run before the kernel was changed.</summary>
    Refused,

    /// <summary>The agent was stopped on the node before anything was changed.</summary>
    AgentStopped,

    /// <summary>
    /// The node was not drained in time, or a service did not start on another node. After three such runs in a row the
    /// rollout halts.
    /// </summary>
    DrainFailed,

    /// <summary>
    /// A changed node crashed, became unhealthy or lost a service in its trial under load. This node is
    /// unchanged.
    /// </summary>
    TrialFailed,

    /// <summary>The package that contains the patch could not be installed; the kernel is unchanged.</summary>
    InstallFailed,

    /// <summary>The node did not reboot, or not into the new kernel.</summary>
    RebootFailed,

    /// <summary>The patch could not be loaded, or was removed or replaced after the load.</summary>
    LoadRefused,

    /// <summary>The kernel could not switch all tasks to the patched code in time, so the patch was removed.</summary>
    Stalled,

    /// <summary>The kernel could not switch all tasks in time, neither to the patched code nor back.</summary>
    ReversalStalled,

    /// <summary>The node became unhealthy after the patch was loaded.</summary>
    Unhealthy,

    /// <summary>The patch is in force, but could not be set up to be loaded at boot.</summary>
    NotPersisted,

    /// <summary>The node crashed, was fenced, or was rebooted after the load.</summary>
    NodeDown,

    /// <summary>The node returned to service, but not all resources became active again in time.</summary>
    ResourcesMissing,

    /// <summary>The token was changed, or the standby was ended, from outside the run.</summary>
    TakenAway,

    /// <summary>An administrator aborted the run.</summary>
    Aborted,

    /// <summary>The run's journal was lost or damaged before the run ended.</summary>
    JournalLost,

    /// <summary>The rehearsal succeeded; no patch was loaded.</summary>
    Rehearsed,

    /// <summary>The rehearsal or the update was cancelled while this node took part in it.</summary>
    Cancelled,

    /// <summary>The packages of an update were not installed, or only in part, or a scriptlet failed.</summary>
    UpdateFailed,

    /// <summary>A call of the hook failed, or did not end in time.</summary>
    HookFailed,

    /// <summary>The hook has done its work on request, and the node is healthy. It was not rebooted.</summary>
    Maintained,

    /// <summary>
    /// The node is unchanged, and waits in service for the trial under load. It may have handed its services over.
    /// </summary>
    Deferred,
}

/// <summary>What follows from a verdict.</summary>
public static class Verdicts
{
    /// <summary>True if the node is now as it should be.</summary>
    public static bool IsSuccess(this Verdict verdict) =>
        verdict is Verdict.Patched or Verdict.Rebooted or Verdict.Maintained;

    /// <summary>True if the run ended without a problem, also if it was a rehearsal.</summary>
    public static bool IsSuccessOrRehearsed(this Verdict verdict) =>
        verdict.IsSuccess() || verdict == Verdict.Rehearsed;

    /// <summary>
    /// True if no node starts another run until an administrator resumes the rollout. Only failures before the kernel
    /// was changed, which a later run may not have, do not halt it.
    /// </summary>
    public static bool Halts(this Verdict verdict) => !verdict.IsSuccessOrRehearsed() && verdict != Verdict.Deferred
        && verdict is not (Verdict.Refused or Verdict.AgentStopped or Verdict.DrainFailed or Verdict.Cancelled);

    /// <summary>
    /// True if the node waits for retry_delay before it tries again. It does not wait after the agent was stopped: that
    /// also happens when a parameter changes, and the agent starts again when the administrator wants it to.
    /// </summary>
    public static bool DelaysNextRun(this Verdict verdict) => verdict is Verdict.Refused or Verdict.DrainFailed;
}
