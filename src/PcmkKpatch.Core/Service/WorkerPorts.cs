namespace PcmkKpatch.Core.Service;

/// <summary>What the worker's process needs beside the ports of a run.</summary>
public sealed record WorkerPorts(
    IWorkerProcess Process, IPublisher Publisher, IQuarantineRecords Quarantines, INotifier Notifier, IWorkerLog Log);

/// <summary>What the agent and a waiting worker read of the CIB on this node's disk. It may be outdated.</summary>
public sealed record StoredCib(Token? Token, RehearsalRequest? Rehearsal, IReadOnlyList<string> InOurStandby)
{
    /// <summary>It has properties of an older version, which a worker must convert.</summary>
    public bool HasOldProperties { get; init; }

    /// <summary>The requested update. Null if there is none.</summary>
    public UpdateRequest? Update { get; init; }
}

/// <summary>The worker's process, and systemd around it.</summary>
public interface IWorkerProcess
{
    /// <summary>Never fails, unlike the clock of a run, which is in a file.</summary>
    Moment Now { get; }

    /// <summary>The name of this node for messages, even if the cluster does not know it.</summary>
    string NameOfNode { get; }

    /// <summary>The package was upgraded since the process started.</summary>
    bool IsReplaced { get; }

    /// <summary>It changes each time that the agent or you start the worker, or the agent is stopped.</summary>
    long LastStart { get; }

    /// <summary>See <see cref="RolloutWorker.Tick"/>.</summary>
    StepResult Tick();

    /// <summary>See <see cref="RolloutWorker.NoteShutdown"/>.</summary>
    void NoteShutdown();

    /// <summary>Starts no process, and does not throw.</summary>
    StoredCib ReadCib();

    /// <summary>From now on, the worker acts as if the cluster had started it.</summary>
    void EndDebugStart();

    /// <summary>The opposite.</summary>
    /// <param name="startedBy">What <see cref="IHost.StartedBy"/> was.</param>
    void ContinueDebugStart(string startedBy);

    /// <summary>
    /// Has the cluster probe the agent on this node, unless it shows a failed action there already. Does not throw.
    /// </summary>
    void RequestProbe();

    /// <summary>False if the cluster is stopped on this node.</summary>
    bool MayClusterRun();

    bool IsShuttingDown();

    /// <summary>What systemd is doing to the worker's unit, such as "stop". Null if nothing.</summary>
    string? ReadJob();
}

/// <summary>How the worker reaches you. Nothing here throws.</summary>
public interface INotifier
{
    NoticeLog Sent { get; }

    /// <summary>Starts the program in the parameter notify.</summary>
    /// <returns>Null if it was started, or if there is none.</returns>
    NotifyFailure? Send(Notice notice);

    /// <summary>From now on, the agent's monitor says that you must act.</summary>
    void RequireAction(RequiredAction action);

    void ClearRequiredAction();
}

/// <summary>Why the notify program was not started.</summary>
/// <param name="Why">The reason.</param>
/// <param name="MayPass">It may help to try again.</param>
public sealed record NotifyFailure(string Why, bool MayPass);

/// <summary>The lines that the worker writes to systemd's journal.</summary>
public interface IWorkerLog
{
    /// <summary>The line of a step is also the journal entry of its first notice.</summary>
    void Step(StepResult step, Notice? notice);

    void Announce(Notice notice);

    void Found(string evidence);

    void CannotContinue(string why, TimeSpan pause);

    void NotPublished(string why);

    void NotNotified(Notice notice, string why);

    void Replaced();
}
