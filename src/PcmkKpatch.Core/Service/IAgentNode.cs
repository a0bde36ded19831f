namespace PcmkKpatch.Core.Service;

/// <summary>
/// What the agent reads and starts on its node. A monitor must be fast, so each member is only asked if its answer
/// matters. And a file that cannot be read does not hide an earlier reason to start the worker.
/// </summary>
public interface IAgentNode
{
    /// <summary>The name of this node, and its boot.</summary>
    IHost Host { get; }

    DateTimeOffset Now { get; }

    TimeSpan Uptime { get; }

    bool IsWorkerRunning { get; }

    /// <summary>A run has not ended, or its journal is damaged.</summary>
    bool HasJournal { get; }

    /// <summary>A run has ended on this node.</summary>
    bool HasRuns { get; }

    /// <summary>An older version has left files, which a worker must convert.</summary>
    bool HasOldFiles { get; }

    /// <summary>Since the agent was started, or got other parameters.</summary>
    TimeSpan TimeSinceStart { get; }

    /// <summary>Very long if a self-check was asked for since.</summary>
    TimeSpan TimeSinceSelfCheck { get; }

    /// <summary>Since then, the packages of this node have changed, or the updates or quarantines in the CIB.</summary>
    bool HasNewsForSelfCheck { get; }

    /// <summary>The agent has answered "degraded", and that was not cleaned up yet.</summary>
    bool WasDegraded { get; }

    /// <summary>It lasts until the next boot. Null if there is no reason to ask for bans. Does not throw.</summary>
    BanNote? BanNote { get; set; }

    /// <summary>Does not throw.</summary>
    StoredCib ReadCib();

    KernelView ReadKernel();

    (KernelView Kernel, IReadOnlyList<DueTask> Due) ReadDue(Policy policy);

    IReadOnlyList<Run> ReadRehearsals();

    PatchProbation? ReadProbation();

    /// <summary>It is time to ask dnf about that kernel again.</summary>
    bool IsPackageQueryDue(string release);

    /// <summary>See <see cref="Selection.IsOpen"/>.</summary>
    bool IsApprovalOpen(Policy policy);

    void ForgetPackageQuery();

    /// <summary>Starts one tool. Null if it does not answer soon.</summary>
    /// <param name="holder">The other node that has the token, or null.</param>
    RunTraces? ReadTraces(string? holder);

    void Lift(IReadOnlyList<Ban> bans);

    /// <summary>Starts a tool. Empty if it does not answer soon.</summary>
    IReadOnlyDictionary<string, string> ReadTrialMessages();

    /// <summary>How the worker that is running hangs. Null if it makes progress.</summary>
    string? FindStuckWorker();

    /// <summary>Why you must act, according to the worker. Null if you need not.</summary>
    RequiredAction? ReadRequiredAction();

    void ClearRequiredAction();

    void StartWorker(bool isByHand);

    /// <summary>Tells the worker that is running that you have typed debug-start.</summary>
    void NoteDebugStart();

    /// <summary>From now on, no run begins.</summary>
    /// <returns>True if a worker is running.</returns>
    bool NoteStop();

    void StartSelfCheck();

    /// <summary>Has the cluster forget the failed actions of the agent on this node, in the background.</summary>
    void StartCleanup();

    /// <summary>Announces a lasting problem once. Does not throw.</summary>
    void Announce(Notice notice, Policy policy);

    void Warn(string warning);
}
