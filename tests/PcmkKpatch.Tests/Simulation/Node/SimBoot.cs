namespace PcmkKpatch.Tests.Simulation;

/// <summary>The steps that make a patch load at boot.</summary>
public enum BootStep
{
    Stage,
    Remove,
    Commit,
    Enable,
}

/// <summary>Which kernel the boot loader starts, and which patches are loaded at boot.</summary>
internal sealed class SimBoot
{
    private readonly List<PatchModule> _quarantined = [];
    private PatchModule? _staged;

    public List<PatchModule> Modules { get; } = [];

    /// <summary>Some modules were renamed, because they have crashed a node.</summary>
    public bool HasQuarantined => _quarantined.Count > 0;

    /// <summary>kpatch.service is enabled.</summary>
    public bool Enabled { get; set; }

    /// <summary>The builds that our own unit may load.</summary>
    public HashSet<string> Persisted { get; } = [];

    public bool ServiceInstalled { get; set; } = true;

    /// <summary>This step fails as long as it is set.</summary>
    public BootStep? FailsAt { get; set; }

    /// <summary>The kernel that starts at every boot.</summary>
    public string DefaultKernel { get; set; } = SimKernel.Release;

    /// <summary>The kernel that only the next boot starts. Null if it is the default.</summary>
    public string? KernelOnce { get; set; }

    public string NextKernel => KernelOnce ?? DefaultKernel;

    /// <summary>Why there are no live patches for the newer kernel. Null if there are some.</summary>
    public string? WhyNoPatches { get; set; }

    /// <summary>If false, the product knows nothing about the boot loader.</summary>
    public bool IsGrub { get; set; } = true;

    /// <summary>GRUB can write its environment, so it can try a kernel once.</summary>
    public bool CanTryOnce { get; set; } = true;

    /// <summary>The boot loader takes a kernel.</summary>
    public string TakeKernel()
    {
        var kernel = NextKernel;
        KernelOnce = null;
        return kernel;
    }

    public string? TryOnce(string release, string? afterwards)
    {
        if (!CanTryOnce || !IsGrub)
            return "GRUB cannot write to this file system";
        (DefaultKernel, KernelOnce) = (afterwards ?? DefaultKernel, release);
        return null;
    }

    public string? SetDefault(string release)
    {
        (DefaultKernel, KernelOnce) = (release, null);
        return null;
    }

    public BootView Read(PatchModule module) =>
        new(
            Persisted.Contains(module.BuildId),
            [.. Modules.Where(m => m.Release == module.Release).Select(m => m.Path)],
            Staged: _staged?.BuildId == module.BuildId,
            HasModule: Modules.Exists(m => m.BuildId == module.BuildId));

    public string? Stage(PatchModule module) => Try(BootStep.Stage, () => _staged = module);

    public string? Remove(string path) => Try(BootStep.Remove, () => Modules.RemoveAll(m => m.Path == path));

    /// <summary>Renames the copies of these builds. That needs no free space, so it works on a full disk.</summary>
    public void RemoveBuilds(IReadOnlyCollection<string> builds)
    {
        _quarantined.AddRange(Modules.Where(m => builds.Contains(m.BuildId)));
        Modules.RemoveAll(m => builds.Contains(m.BuildId));
    }

    /// <summary>Its package is gone, so its file is deleted instead of being restored.</summary>
    public void ForgetBuild(string build) => _quarantined.RemoveAll(m => m.BuildId == build);

    public void RestoreBuilds(IReadOnlyCollection<string> except)
    {
        foreach (var module in _quarantined.Where(m => !except.Contains(m.BuildId)).ToList())
        {
            _quarantined.Remove(module);
            if (!Modules.Exists(m => m.Release == module.Release && PatchOrder.Compare(m.Name, module.Name) >= 0))
                Modules.Add(module);
        }
    }

    public string? Commit(PatchModule module) => Try(BootStep.Commit, () =>
    {
        if (_staged is null)
            return;
        Modules.RemoveAll(m => m.Path == module.Path);
        Modules.Add(_staged);
        _staged = null;
    });

    public string? Enable(PatchModule module) => Try(BootStep.Enable, () =>
    {
        Enabled = ServiceInstalled;
        Persisted.Add(module.BuildId);
    });

    public IReadOnlyList<PatchModule> FindLeftToUs(string release) =>
        [.. Modules.Where(m => !Enabled && m.Release == release && Persisted.Contains(m.BuildId))];

    private string? Try(BootStep step, Action effect)
    {
        if (FailsAt == step)
            return $"{step}: No space left on device";
        effect();
        return null;
    }
}
