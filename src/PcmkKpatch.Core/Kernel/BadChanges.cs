namespace PcmkKpatch.Core.Kernel;

/// <summary>
/// What no node may get (law 7): the patches that have crashed one, and the versions that you have taken back. A run,
/// dnf's trigger and dnf's plan all ask this.
/// </summary>
/// <param name="Patches">The quarantines.</param>
/// <param name="Versions">A kernel is among them as the package "kernel".</param>
public sealed record BadChanges(IReadOnlyList<Quarantine> Patches, IReadOnlyList<InstalledPackage> Versions)
{
    /// <summary>Why an update skips a version.</summary>
    public const string TakenBack = "you have taken it back; see pcmk-kpatch quarantine";

    public static BadChanges None { get; } = new([], []);

    /// <summary>Null if that version may be installed.</summary>
    public string? FindWhyNot(InstalledPackage package)
    {
        var isOfBadKernel = InstalledPackage.IsOfKernel(package.Name)
            && Versions.Any(bad => bad.Name == InstalledPackage.Kernel && package.IsFromKernel(bad.Release));
        if (isOfBadKernel || Versions.Contains(package))
            return TakenBack;
        return InstalledPackage.IsLivePatch(package.Name) && IsQuarantined(PatchPackage.ModuleIn(package.Nevra))
            ? "its patch is quarantined"
            : null;
    }

    public bool HasKernel(string release) => Versions.Contains(InstalledPackage.Of(InstalledPackage.Kernel, release));

    /// <summary>Null if that patch may be loaded.</summary>
    public Issue? Check(PatchModule patch) =>
        Patches.FirstOrDefault(bad => patch.IsBuild(bad.Build))?.ToIssue(patch.Name) ?? Versions
            .Where(bad => InstalledPackage.IsLivePatch(bad.Name) && PatchPackage.ModuleIn(bad.Nevra) == patch.Name)
            .Select(bad => Catalogue.ChangeTakenBack.With(patch.Name, bad.Name)).FirstOrDefault();

    /// <summary>Null if a node may be rebooted into that kernel.</summary>
    public Issue? CheckKernel(string release) =>
        HasKernel(release) ? Catalogue.ChangeTakenBack.With($"kernel {release}", InstalledPackage.Kernel) : null;

    /// <summary>The same offers, in which no bad kernel and no bad live patch can be chosen.</summary>
    public KernelOffers Restrict(KernelOffers offers)
    {
        var obstacles = offers.Obstacles.ToDictionary();
        foreach (var kernel in Versions.Where(bad => bad.Name == InstalledPackage.Kernel))
            obstacles[kernel.Release] = TakenBack;
        bool IsBad(PatchPackage patch) => IsQuarantined(patch.Module) || Versions.Any(bad => bad.Nevra == patch.Name);
        return offers with
        {
            Obstacles = obstacles,
            Patches = [.. offers.Patches.Select(patch => IsBad(patch) ? patch with { IsLocked = true } : patch)],
        };
    }

    private bool IsQuarantined(string? module) => Patches.Any(bad => bad.Patch == module);
}
