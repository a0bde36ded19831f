namespace PcmkKpatch.Core.Ports;

/// <summary>How the nodes talk about an update of their packages.</summary>
public interface IUpdates
{
    /// <summary>The requested update. Null if there is none.</summary>
    UpdateRequest? Read();

    /// <summary>Replaces the request in one atomic step. Null stands for no request.</summary>
    /// <returns>False if the cluster had another one than <paramref name="from"/>. Then nothing was changed.</returns>
    bool Swap(UpdateRequest? from, UpdateRequest? to);

    /// <summary>The <see cref="UpdateList"/> of that node. Empty if it has published none since it joined.</summary>
    string ReadList(string node);

    /// <summary>What that node has prepared, in full. Null if it has not published that.</summary>
    PreparedUpdate? ReadRecord(string node);

    /// <summary>Replaces the record of this node, and then its list. Null deletes both.</summary>
    void Publish(PreparedUpdate? prepared);

    /// <summary>Tells you that this node has placed or withdrawn a request. Does not throw.</summary>
    void Announce(Notice notice, Policy policy);
}

/// <summary>
/// Downloads and installs the packages of an update on this node. Both happen in systemd units of their own, so they
/// continue if the worker is killed.
/// </summary>
public interface IUpdater
{
    /// <summary>The folder for the packages exists.</summary>
    bool HasDownloads();

    bool IsPreparing();

    /// <summary>Deletes earlier downloads. Then it begins to download and test the request, and returns.</summary>
    void Prepare();

    /// <summary>Null if nothing was begun for that request. Until all is ready, it has a problem.</summary>
    PreparedUpdate? ReadPrepared(string id);

    /// <summary>Replaces what this node has prepared.</summary>
    void WritePrepared(PreparedUpdate prepared);

    /// <summary>Keeps what another node has prepared.</summary>
    void KeepCopy(string node, PreparedUpdate prepared);

    /// <summary>Ends a preparation, and deletes the downloads.</summary>
    void DeleteDownloads();

    /// <summary>Reads the RPM database.</summary>
    IReadOnlyList<InstalledPackage> ReadInstalled();

    /// <summary>
    /// Downloads the files again that are gone. Then it tests their transaction, and the room on the disks.
    /// </summary>
    /// <returns>What it would do, or why it is impossible.</returns>
    Fact<IReadOnlyList<PackageChange>> Test(PreparedUpdate prepared);

    /// <summary>
    /// Rates the kernel of an update again, with the live patches that are in force now (law 13). It takes seconds.
    /// </summary>
    /// <returns>Why this node must not change to it. Null if it may.</returns>
    Fact<string?> RateKernel(string release, PreparedUpdate prepared, KernelView running, string node);

    /// <summary>Starts the transaction, and returns. It first fetches what it lacks. Nothing ever kills it.</summary>
    /// <param name="attempt">Its name. No attempt runs twice.</param>
    /// <param name="prepared">The packages.</param>
    /// <param name="isRepair">Installs all of them once more, whatever the RPM database says.</param>
    void StartTransaction(string attempt, PreparedUpdate prepared, bool isRepair);

    /// <summary>The same for a call of your hook, which then counts as the transaction.</summary>
    void StartHook(string attempt, HookCall call);

    /// <param name="attempt">What was started.</param>
    /// <param name="hook">The call, if it was your hook. Then an error only has its exit code (law 17).</param>
    Transaction ReadTransaction(string attempt, HookCall? hook);

    /// <summary>A transaction of that update has gone wrong, and none has completed since.</summary>
    bool NeedsRepair(string id);

    void NoteNeedsRepair(string id, bool isNeeded);

    /// <summary>You have typed "update --repair", and no transaction was started since.</summary>
    bool IsRepairRequested();
}

/// <summary>Corosync and Pacemaker on this node, while its packages are changed.</summary>
public interface IClusterSoftware
{
    ClusterState ReadState();

    /// <summary>They cannot be started, not even at boot.</summary>
    bool IsBlocked();

    /// <summary>Blocks them, requests their orderly stop, and returns.</summary>
    void BlockAndStop();

    /// <summary>They start again at the next boot.</summary>
    void Unblock();

    /// <summary>Unblocks them, requests their start, and returns.</summary>
    void UnblockAndStart();

    /// <summary>Shows why they stay blocked, on the console and at each login. Does not throw.</summary>
    void Explain(string text);
}
