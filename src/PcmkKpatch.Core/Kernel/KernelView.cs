namespace PcmkKpatch.Core.Kernel;

/// <summary>The running kernel at one moment, read from its own files.</summary>
public sealed record KernelView
{
    /// <summary>The kernel's release, as uname -r prints it.</summary>
    public required string Release { get; init; }

    /// <summary>The kernel supports live patching: /sys/kernel/livepatch exists.</summary>
    public required bool CanLivePatch { get; init; }

    /// <summary>The live patches in /sys/kernel/livepatch.</summary>
    public required IReadOnlyList<LivePatch> Patches { get; init; }

    /// <summary>All loaded modules. This includes replaced live patches, which stay loaded without effect.</summary>
    public required IReadOnlySet<string> Modules { get; init; }

    /// <summary>The taint mask, /proc/sys/kernel/tainted.</summary>
    public required ulong Taint { get; init; }

    /// <summary>kernel.ftrace_enabled. Without ftrace a live patch has no effect.</summary>
    public bool FtraceEnabled { get; init; } = true;

    /// <summary>kernel.modules_disabled: no module can be loaded until the next boot.</summary>
    public bool ModulesDisabled { get; init; }

    /// <summary>"lockdown" or "module.sig_enforce" if this kernel only loads signed modules; otherwise null.</summary>
    public string? SignatureRequiredBy { get; init; }

    /// <summary>Why SELinux prevents this process from loading a patch; null if it does not.</summary>
    public Issue? Selinux { get; init; }

    /// <summary>Whether the vendor supports live patching this kernel in a cluster.</summary>
    public KernelSupport Support { get; init; } = KernelSupport.NotChecked;

    /// <summary>
    /// The names of the patches in force, or "none", as a node publishes them. Of each family only the newest: some
    /// vendor patches (RHEL 8.5 and later 8.x) do not replace older ones. Those stay in force until the next boot and
    /// make no difference.
    /// </summary>
    public string InForce => NamesInForce is { Count: > 0 } names ? string.Join(' ', names) : "none";

    public IReadOnlyList<string> NamesInForce =>
        PatchOrder.NewestOfEach(Patches.Where(patch => patch.InForce).Select(patch => patch.Name));

    /// <summary>The names of all patches in force, also of those that a newer one covers.</summary>
    public IReadOnlyList<string> ListInForce() =>
        [.. Patches.Where(patch => patch.InForce).Select(patch => patch.Name).Order(StringComparer.Ordinal)];

    public LivePatch? Patch(string name) => Patches.FirstOrDefault(patch => patch.Name == name);

    /// <summary>True if exactly this build is in force for every task.</summary>
    public bool HasInForce(PatchModule module) =>
        Patch(module.Name) is { InForce: true } patch && module.IsBuild(patch.BuildId);
}

/// <summary>One directory in /sys/kernel/livepatch.</summary>
/// <param name="Name">The module's name.</param>
/// <param name="Enabled">The file "enabled": the state that the patch has, or is changing to.</param>
/// <param name="InTransition">A patch transition is in progress: some tasks still run the other code.</param>
/// <param name="BuildId">The loaded module's build id in hexadecimal; null if the kernel does not show one.</param>
public sealed record LivePatch(string Name, bool Enabled, bool InTransition, string? BuildId)
{
    /// <summary>
    /// The patched objects (vmlinux or modules), and whether the patch is in force there. Empty before Linux 6.1.
    /// </summary>
    public IReadOnlyDictionary<string, bool> Objects { get; init; } = new Dictionary<string, bool>();

    /// <summary>The patch is in force for every task.</summary>
    public bool InForce => Enabled && !InTransition;

    /// <summary>Loaded objects that are not patched. (A module that is loaded later is patched then.)</summary>
    public IReadOnlyList<string> WithoutEffect(IReadOnlySet<string> modules)
    {
        var unpatched = Objects.Where(o => !o.Value).Select(o => o.Key);
        return [.. unpatched.Where(name => name == "vmlinux" || modules.Contains(name)).Order(StringComparer.Ordinal)];
    }
}

/// <summary>Whether the wanted patch must be loaded.</summary>
public enum PatchState
{
    /// <summary>There is no patch for this kernel.</summary>
    NothingInstalled,

    /// <summary>The patch is in force.</summary>
    InForce,

    /// <summary>A newer patch of the same family is in force. It stays.</summary>
    NewerInForce,

    /// <summary>The patch must be loaded.</summary>
    Due,

    /// <summary>There is a patch that cannot be used. An administrator must act.</summary>
    Unusable,
}

public static class PatchStates
{
    public static PatchState Check(PatchChoice choice, KernelView kernel)
    {
        if (choice is not PatchChoice.Found { Module: var module })
            return choice is PatchChoice.None ? PatchState.NothingInstalled : PatchState.Unusable;
        if (kernel.HasInForce(module))
            return PatchState.InForce;
        var hasNewer = kernel.Patches.Any(patch => patch.InForce && PatchOrder.Compare(patch.Name, module.Name) > 0);
        return hasNewer ? PatchState.NewerInForce : PatchState.Due;
    }
}

/// <summary>
/// The progress of a patch transition: each task must switch to the new code before the patch is in force.
/// </summary>
/// <param name="TasksToGo">The number of tasks that have not switched yet.</param>
/// <param name="Blockers">Some of them.</param>
public sealed record PatchTransition(int TasksToGo, IReadOnlyList<Blocker> Blockers)
{
    private const int MostNames = 3;
    private const int MostStackLines = 8;

    public string Summary
    {
        get
        {
            if (TasksToGo == 0)
                return "all tasks have switched, and the kernel has not finished yet";
            var count = TasksToGo.ToString();
            var tasks = TasksToGo == 1 ? "task has" : "tasks have";
            var names = string.Join(", ", Blockers.Take(MostNames));
            var more = TasksToGo > MostNames ? " …" : "";
            return $"{count} {tasks} not switched: {names}{more}";
        }
    }

    /// <summary>The blockers with their stacks, one line each.</summary>
    public IReadOnlyList<string> Evidence =>
        [.. Blockers.Select(blocker => $"not switched: {blocker} in {StackOf(blocker)}")];

    private static string StackOf(Blocker blocker) => blocker.Stack.Count > 0
        ? string.Join(" < ", blocker.Stack.Take(MostStackLines))
        : "user space, or unknown";
}

/// <summary>A task that has not switched to the new code, or back to the old one.</summary>
/// <param name="Id">The process or thread id.</param>
/// <param name="Command">The name in /proc/ID/comm.</param>
/// <param name="Stack">The kernel stack, innermost function first; empty if the kernel does not show it.</param>
public sealed record Blocker(int Id, string Command, IReadOnlyList<string> Stack)
{
    public override string ToString() => $"{Command}[{Id}]";
}
