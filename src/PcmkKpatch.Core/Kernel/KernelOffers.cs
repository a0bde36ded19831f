namespace PcmkKpatch.Core.Kernel;

/// <summary>A kernel in a repository.</summary>
/// <param name="Release">As uname -r prints it.</param>
/// <param name="Built">When its package was built.</param>
public sealed record OfferedKernel(string Release, DateOnly Built);

/// <summary>One version of a package with live patches in a repository.</summary>
/// <param name="Kernel">The release of the kernel that it is for.</param>
/// <param name="Name">The package, with its version.</param>
/// <param name="Module">The name of its patch. Null if the package is still empty.</param>
/// <param name="Built">When it was built.</param>
public sealed record PatchPackage(string Kernel, string Name, string? Module, DateOnly Built)
{
    /// <summary>What it fixes according to its advisories, and those of its earlier versions.</summary>
    public IReadOnlyList<string> Cves { get; init; } = [];

    /// <summary>A version lock keeps it from being installed.</summary>
    public bool IsLocked { get; init; }

    /// <summary>kpatch-patch-5_14_0-362_8_1-1-3.el9_3.x86_64 has the module kpatch_5_14_0_362_8_1_1_3.</summary>
    public static string ModuleIn(string package) => package.Split(".el")[0]
        .Replace("kpatch-patch-", "kpatch-", StringComparison.Ordinal).Replace('-', '_').Replace('.', '_');
}

/// <summary>What dnf's metadata says about the kernels of the running kind, and about live patches.</summary>
/// <param name="Kernels">Every version that the repositories still have.</param>
/// <param name="Patches">Every version, for any kernel.</param>
/// <param name="Date">
/// When dnf last asked for newer metadata, or when the repository made it, if that is known and earlier. Null if no
/// repository is enabled.
/// </param>
public sealed record KernelOffers(
    IReadOnlyList<OfferedKernel> Kernels, IReadOnlyList<PatchPackage> Patches, DateOnly? Date)
{
    /// <summary>Metadata that is older than this proves nothing about today.</summary>
    public const int LastsDays = 30;

    /// <summary>Those of all kernels of the running kind.</summary>
    public IReadOnlyList<Advisory> Advisories { get; init; } = [];

    public IReadOnlyList<OfferedKernel> InstalledKernels { get; init; } = [];

    public IReadOnlyList<PatchPackage> InstalledPatches { get; init; } = [];

    /// <summary>The kernels that this node cannot install or run, each with half a sentence that says why.</summary>
    public IReadOnlyDictionary<string, string> Obstacles { get; init; } = new Dictionary<string, string>();

    public bool IsCurrent(DateOnly today) => Date?.AddDays(LastsDays) >= today;

    /// <summary>The newest package with a patch for that kernel that is installed, or can be.</summary>
    public PatchPackage? FindPatch(string kernel) => Patches.Where(patch => !patch.IsLocked).Concat(InstalledPatches)
        .Where(patch => patch.Kernel == kernel && patch.Module is not null)
        .MaxBy(patch => patch.Module!, Comparer<string>.Create((one, other) => PatchOrder.Compare(one, other) ?? 0));

    /// <summary>The packages whose fixes these patches have: their own, and the earlier ones.</summary>
    public IEnumerable<PatchPackage> FindPatches(string kernel, IReadOnlyList<string> modules) =>
        Patches.Concat(InstalledPatches).Where(patch => patch.Kernel == kernel && patch.Module is { } own
            && modules.Any(module => PatchOrder.Compare(module, own) >= 0));

    public IReadOnlyList<string> FindPatchCves(string kernel, IReadOnlyList<string> modules) =>
        [.. FindPatches(kernel, modules).SelectMany(patch => patch.Cves).Distinct()];
}

/// <summary>The CVEs that one version of the kernel fixes, according to its vendor.</summary>
/// <param name="Id">For example RHSA-2024:0461.</param>
/// <param name="Kernel">The release of the kernel.</param>
/// <param name="Date">When it was last changed.</param>
/// <param name="Cves">Its CVEs.</param>
public sealed record Advisory(string Id, string Kernel, DateOnly Date, IReadOnlyList<string> Cves)
{
    /// <summary>It is about security. Other advisories fix bugs or add features, and rarely name a CVE.</summary>
    public bool IsSecurity { get; init; }

    /// <summary>That of its worst CVE. dnf does not know which one that is. Null if it has none.</summary>
    public CveSeverity? Severity { get; init; }
}
