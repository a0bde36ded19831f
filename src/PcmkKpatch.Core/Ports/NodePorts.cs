namespace PcmkKpatch.Core.Ports;

/// <summary>
/// Everything that a run reads or changes outside of itself. Every call may throw <see cref="ToolFailedException"/>
/// if it does not say otherwise: then the effect may have happened or not. So every change can be repeated.
/// </summary>
public sealed record NodePorts(
    ICluster Cluster,
    ITokenStore Tokens,
    IHoldStore Holds,
    IImpactForecast Forecast,
    IKernel Kernel,
    IHealth Health,
    IPackages Packages,
    IBootStore Boot,
    IBootLoader BootLoader,
    IProbationStore Probation,
    IJournal Journal,
    IHost Host,
    IRehearsalStore Rehearsals,
    ILockspaces Lockspaces,
    ITrials Trials,
    IPatchCopies Copies);

public interface ICluster
{
    /// <param name="asksDc">
    /// Also ask the DC whether it is idle. It logs each question, so a node that may wait for days does not ask.
    /// </param>
    ClusterView Read(bool asksDc = true);

    /// <summary>The standby attributes of this node.</summary>
    Standby ReadStandby();

    /// <summary>Puts this node in our standby. Read it back to see whether it worked.</summary>
    void SetStandby();

    /// <summary>Ends the permanent standby of this node. The caller has made sure that it is ours.</summary>
    void ClearStandby();

    /// <summary>
    /// Makes the cluster's CIB newer than the one that this node will have after a reboot or a crash. A later change
    /// of the configuration undoes that, unless the node has left by then.
    /// </summary>
    void BumpCibVersion();

    /// <summary>How long each resource was down that has moved to another node since then.</summary>
    IReadOnlyList<Downtime> ReadDowntimes(DateTimeOffset since);
}

/// <summary>The one token of the cluster. The node that has it may change itself.</summary>
public interface ITokenStore
{
    /// <summary>Null if there is none. Then no rollout is allowed.</summary>
    Token? Read();

    /// <summary>Replaces the token in one atomic step. Null stands for no token.</summary>
    /// <returns>
    /// False if the cluster had another token than <paramref name="from"/>. Then nothing was changed.
    /// </returns>
    bool Swap(Token? from, Token? to);

    /// <summary>
    /// The same at the end of a run. It also publishes the run, unless it is a rehearsal, in the same change: the DC
    /// sleeps for a second after each one.
    /// </summary>
    bool Release(Token? from, Token? to, Run ended) => Swap(from, to);
}

public interface IHoldStore
{
    HoldsView ReadAll();

    /// <summary>
    /// The build ids that were quarantined when this node last saw the cluster. This also works at boot, and does not
    /// throw.
    /// </summary>
    IReadOnlyCollection<string> ReadLastKnownQuarantines();

    /// <summary>Quarantines a patch that has crashed another node, unless that crash is known already.</summary>
    void Quarantine(Quarantine quarantine);
}

public interface IRehearsalStore
{
    /// <summary>The requested rehearsal. Null if there is none.</summary>
    RehearsalRequest? Read();
}

/// <summary>Predicts the effect of draining or losing a node, and what else matters for that.</summary>
public interface IImpactForecast
{
    /// <summary>How that node would be fenced, and which nodes were fenced recently.</summary>
    FencingView Fencing(string node);

    /// <summary>The votes in the membership of this node.</summary>
    VotesView Votes();

    /// <summary>Starts to predict the drain and the loss of that node. Does not wait, and does not throw.</summary>
    void Prepare(string node) { }

    Forecast Drain(string node);

    /// <summary>
    /// The effect of draining each of these nodes alone, one after the other. It ends early if the simulations take
    /// too long together, and is empty if there is no time for two nodes.
    /// </summary>
    IEnumerable<Forecast> DrainEach(IEnumerable<string> nodes);

    Forecast Loss(string node);

    /// <summary>What the scheduler plans now, and what it would plan if that node was not in standby.</summary>
    /// <param name="node">The drained node.</param>
    /// <param name="attributes">
    /// The attributes that it had before its drain. Agents delete them when they stop, for example promotion scores,
    /// and set them again after their start. Without them, the scheduler would only plan the first step.
    /// </param>
    ReturnForecast Return(string node, IReadOnlyDictionary<string, string> attributes);

    /// <summary>How this agent, and what it depends on, is configured in the CIB.</summary>
    ClusterConfig Config();

    /// <summary>The constraints that "pcs resource move" and "ban" left behind.</summary>
    IReadOnlyList<MoveConstraint> MoveConstraints();

    /// <summary>The clones that restart on all nodes when another clone starts on one of them.</summary>
    IReadOnlyList<CloneOrder> CloneOrders();

    IReadOnlyList<FailCount> FailCounts();

    /// <summary>The resources that lock storage together with other nodes.</summary>
    IReadOnlyList<StorageResource> StorageResources();

    /// <summary>How long it takes until the cluster has removed that node after a crash. Does not throw.</summary>
    LossTimes LossTimes(string node);
}

/// <summary>The running kernel and the patch files of this node.</summary>
public interface IKernel
{
    KernelView Read();

    /// <summary>How far the current patch transition is.</summary>
    PatchTransition ReadTransition();

    /// <summary>The patch that the parameter "patch" means for the kernel with that release.</summary>
    PatchChoice Choose(string patch, string release);

    /// <summary>Loads the module. This takes as long as the loader does.</summary>
    LoadAnswer Load(PatchModule module, Loader loader);

    /// <summary>
    /// Writes 0 to the patch's file "enabled". This reverses an unfinished transition, or removes a complete patch.
    /// </summary>
    void Disable(string name);

    /// <summary>Removes a module that is not in force any more. It is no error if it does not exist.</summary>
    void Remove(string name);
}

/// <summary>What the loader reported. A run only believes the kernel.</summary>
/// <param name="Words">Its error message. Empty if it reported success.</param>
/// <param name="Stalled">The loader waited for the patch transition, gave up and reversed it.</param>
public sealed record LoadAnswer(string Words, bool Stalled = false)
{
    /// <summary>What blocked the patch transition while the loader waited.</summary>
    public PatchTransition? Blocked { get; init; }
}

/// <summary>The node's health: its kernel, systemd and corosync, and your own check.</summary>
public interface IHealth
{
    /// <summary>The values with which <see cref="ReadSince"/> compares.</summary>
    HealthBaseline ReadBaseline();

    /// <summary>What has changed since. Does not throw: what cannot be read is listed as unknown.</summary>
    HealthView ReadSince(HealthBaseline baseline);

    /// <summary>Runs your own health_check. Does not throw.</summary>
    /// <param name="program">The program.</param>
    /// <param name="mustEnd">Is asked every few seconds. If it returns true, the program is killed.</param>
    /// <returns>Null if the node is healthy, or if the check had to end. Otherwise what is wrong.</returns>
    string? RunCheck(string program, Func<bool>? mustEnd = null);
}

/// <summary>The package manager, for patch=package.</summary>
public interface IPackages
{
    /// <summary>
    /// Installs the package alone, and without its scriptlets, because they would load the patch at once. It was
    /// downloaded before. Does not throw.
    /// </summary>
    /// <param name="package">The package.</param>
    /// <param name="mustEnd">Is asked right before the installation. If it returns true, nothing is installed.</param>
    /// <returns>Null if it is installed, otherwise why not.</returns>
    string? Install(string package, Func<bool>? mustEnd = null);
}

/// <summary>
/// What kpatch.service loads at boot: every module in /var/lib/kpatch/KERNEL. A change is on the disk when the call
/// returns. It does not throw, but returns what went wrong, or null.
/// </summary>
public interface IBootStore
{
    BootView Read(PatchModule module);

    /// <summary>
    /// Copies the module beside the others under a name that nothing loads. So the last step needs no free space.
    /// </summary>
    string? Stage(PatchModule module);

    /// <summary>Deletes a module that was replaced in the kernel.</summary>
    string? Remove(string path);

    /// <summary>Renames an older module, so that it is not loaded at boot any more.</summary>
    string? SetAside(string path);

    /// <summary>
    /// Renames all copies of these builds, so that they are not loaded. This includes those for another kernel: a node
    /// that crashed may start another one.
    /// </summary>
    string? RemoveBuilds(IReadOnlyCollection<string> builds);

    /// <summary>
    /// Gives the copies that <see cref="RemoveBuilds"/> has renamed their names back, except those of these builds. If
    /// a newer patch was installed since, the copy is set aside.
    /// </summary>
    string? RestoreBuilds(IReadOnlyCollection<string> except);

    /// <summary>Gives the copy its final name, in one atomic step.</summary>
    string? Commit(PatchModule module);

    /// <summary>Enables kpatch.service.</summary>
    string? Enable();
}

/// <summary>What would be loaded at boot, from the view of one module.</summary>
/// <param name="ServiceInstalled">kpatch.service exists.</param>
/// <param name="ServiceEnabled">systemd starts it at boot.</param>
/// <param name="Modules">The paths of all modules that it would load.</param>
/// <param name="Staged">A complete copy of this module waits for its final name.</param>
/// <param name="HasModule">This module is among them, byte for byte.</param>
public sealed record BootView(
    bool ServiceInstalled, bool ServiceEnabled, IReadOnlyList<string> Modules, bool Staged, bool HasModule);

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

    /// <summary>Who requested the abort. Null if that is unknown. Does not throw.</summary>
    string? ReadWhoAborted();

    void ClearAbort();

    /// <summary>Runs your own gate_command. Does not throw.</summary>
    /// <param name="command">The program.</param>
    /// <param name="release">The running kernel.</param>
    /// <param name="module">The patch that would be loaded. Null in a rehearsal.</param>
    /// <returns>Null if the run may begin, otherwise the reason.</returns>
    string? RunGateCommand(string command, string release, PatchModule? module);

    /// <summary>How the cluster software starts on this node. Does not throw.</summary>
    /// <param name="units">The systemd units that only the cluster may start.</param>
    ClusterStart ReadClusterStart(IReadOnlyList<string> units);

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

/// <summary>What this node's kernel locks together with other nodes (DLM).</summary>
public interface ILockspaces
{
    /// <summary>Empty if the kernel has no DLM.</summary>
    LockspaceView Read();

    /// <summary>Lets dlm_controld act on a signal that it has missed. Never waits, and never fails.</summary>
    void WakeDaemon();
}
