namespace PcmkKpatch.Core.Ports;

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
/// <param name="Words">Why it has failed, without the path of the file. Empty if it reported success.</param>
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

/// <summary>The package manager, and what it has brought.</summary>
public interface IPackages
{
    /// <summary>When this node got the patch, or downloaded its package. Null if unknown. Does not throw.</summary>
    DateTimeOffset? ReadArrival(PatchModule patch);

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
/// What is loaded at boot: the modules in /var/lib/kpatch/KERNEL. A change is on the disk when the call returns. It
/// does not throw, but returns what went wrong, or null.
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

    /// <summary>Notes that this build may be loaded at boot, and enables kpatch.service if there is one.</summary>
    string? Enable(PatchModule module);

    /// <summary>
    /// The modules for that kernel that were enabled. Empty if kpatch.service loads them, whether it succeeds or not.
    /// </summary>
    IReadOnlyList<PatchModule> FindLeftToUs(string release);
}

/// <summary>What would be loaded at boot, from the view of one module.</summary>
/// <param name="IsEnabled">This build may be loaded at boot.</param>
/// <param name="Modules">The paths of all modules that would be loaded.</param>
/// <param name="Staged">A complete copy of this module waits for its final name.</param>
/// <param name="HasModule">This module is among them, byte for byte.</param>
public sealed record BootView(bool IsEnabled, IReadOnlyList<string> Modules, bool Staged, bool HasModule);

/// <summary>What this node's kernel locks together with other nodes (DLM).</summary>
public interface ILockspaces
{
    /// <summary>Empty if the kernel has no DLM.</summary>
    LockspaceView Read();

    /// <summary>Lets dlm_controld act on a signal that it has missed. Never waits, and never fails.</summary>
    void WakeDaemon();
}
