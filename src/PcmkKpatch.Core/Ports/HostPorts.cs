namespace PcmkKpatch.Core.Ports;

/// <summary>
/// This node's journal: the current run, and the last ones that have ended. A change is on the disk when the call
/// returns.
/// </summary>
public interface IJournal
{
    JournalEntry Read();

    /// <summary>
    /// Writes the current run. If the first write of a run succeeded, a full disk does not make a later one fail.
    /// </summary>
    void Write(Run run);

    /// <summary>
    /// The run has ended: keeps it as the last one, or among the rehearsals, and clears the journal. If a rehearsal
    /// cannot be kept, nothing is cleared, because the node would repeat it again and again.
    /// </summary>
    void Close(Run? run);

    /// <summary>Keeps the record of what a run has done before it begins again. The journal stays as it is.</summary>
    void Keep(Run ended);

    /// <summary>
    /// The last run that has ended and was not a rehearsal. Null if there is none, or if it cannot be read.
    /// </summary>
    Run? ReadLast();

    /// <summary>The last rehearsals, the newest first. Empty if they cannot be read.</summary>
    IReadOnlyList<Run> ReadRehearsals();

    /// <summary>Which records of ended runs cannot be read, and why. Null if all can.</summary>
    string? FindUnreadable();

    /// <summary>The run with that id if it has ended and is still known.</summary>
    Run? FindEnded(string id) =>
        ReadLast() is { } last && last.Id == id ? last : ReadRehearsals().FirstOrDefault(run => run.Id == id);
}

/// <summary>What the journal contains.</summary>
/// <param name="Run">The current run. Null if there is none.</param>
/// <param name="Damaged">Why the journal cannot be read. Null if it can.</param>
public sealed record JournalEntry(Run? Run, string? Damaged = null);

/// <summary>This machine, and what you and the cluster want from this program.</summary>
public interface IHost
{
    string BootId { get; }

    /// <summary>This node's name in the cluster.</summary>
    string Node { get; }

    /// <summary>Who started this worker, as shown to you.</summary>
    string StartedBy { get; }

    /// <summary>You started the agent by hand, with debug-start, and that is not over yet.</summary>
    bool IsDebugStart { get; }

    /// <summary>The agent's parameters. Null if the agent is stopped on this node, so that no run may begin.</summary>
    Policy? ReadPolicy();

    bool IsAbortRequested();

    /// <summary>Changes with each abort that you type, also with a second one. Does not throw.</summary>
    long ReadLastAbort();

    /// <summary>Who requested the abort. Null if that is unknown. Does not throw.</summary>
    string? ReadWhoAborted();

    void ClearAbort();

    /// <summary>Runs your own gate_command. Does not throw.</summary>
    /// <param name="command">The program.</param>
    /// <param name="release">The running kernel.</param>
    /// <param name="module">The patch that would be loaded. Null in a rehearsal.</param>
    /// <returns>Null if the run may begin, otherwise the reason.</returns>
    string? RunGateCommand(string command, string release, PatchModule? module);

    /// <summary>Runs your hook. Does not throw.</summary>
    /// <param name="call">The program, and what it is told.</param>
    /// <param name="limit">After this time, it is killed.</param>
    /// <param name="mustEnd">Is asked every few seconds. If it returns true, the program is killed.</param>
    HookAnswer RunHook(HookCall call, TimeSpan limit, Func<bool>? mustEnd);

    /// <summary>How this node boots, from its boot loader to Pacemaker. Does not throw.</summary>
    /// <param name="managed">What only the cluster may start.</param>
    /// <param name="mayBeOld">The last answer will do if it is recent. A node that waits asks again and again.</param>
    ClusterStart ReadClusterStart(IReadOnlyList<ManagedItem> managed, bool mayBeOld = false);

    /// <summary>The node has booted, and a timer has yet to start Pacemaker. False if that is unknown.</summary>
    bool IsClusterDelayed();

    /// <summary>What would still hold a volume when the cluster has stopped these.</summary>
    IReadOnlyList<VolumeHolder> ReadVolumeHolders(IReadOnlyList<ManagedItem> stopped);

    /// <summary>Why this node must not be rebooted now. Null if nothing prevents it. Does not throw.</summary>
    Issue? FindInhibitor();

    /// <summary>
    /// kdump is being started. Until it is ready, a crash leaves no dump. False if that is unknown. Does not throw.
    /// </summary>
    bool IsKdumpStarting();

    /// <summary>Requests an orderly reboot, and returns.</summary>
    void Reboot();

    /// <summary>A unique id for a new run.</summary>
    string NewRunId();
}
