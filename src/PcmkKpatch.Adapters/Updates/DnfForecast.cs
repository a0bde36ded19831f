namespace PcmkKpatch.Updates;

/// <summary>What follows from the plan of an update, beyond the packages of this node.</summary>
internal sealed class DnfForecast(DnfSession dnf, DnfKernels kernels)
{
    /// <summary>The security advisories that these changes and that kernel bring.</summary>
    public IReadOnlyList<SecurityFix> FindFixes(IReadOnlyList<PackageChange> changes, string running, string kernel)
    {
        var replaced = changes.Where(change => change.To is not null
            && (change.From is not null || InstalledPackage.IsLivePatch(change.Name))).ToList();
        var arriving = replaced.ToLookup(change => (change.Name, change.Architecture), change => change.To!);
        var before = replaced.Select(change => change.Old ?? new(change.Name, "0-0", change.Architecture));
        var ofPackages = (replaced.Count == 0 ? null : dnf.ListFixes(before))?.Where(fix =>
            arriving[(fix.Package.Name, fix.Package.Architecture)]
                .Any(version => RpmVersion.Order.Compare(fix.Package.Version, version) <= 0));
        var ofKernel = kernels.Offers.Advisories.Where(advisory => advisory.IsSecurity
            && KernelRelease.IsNewer(advisory.Kernel, than: running)
            && !KernelRelease.IsNewer(advisory.Kernel, than: kernel));
        return SecurityFix.Unite(
        [
            .. (ofPackages ?? []).Select(fix => new SecurityFix(fix.Advisory, fix.Severity?.Word(), fix.Cves)),
            .. ofKernel.Select(advisory => new SecurityFix(advisory.Id, advisory.Severity?.Word(), advisory.Cves)),
        ]);
    }

    /// <summary>
    /// What another node will get. If it has the same version as this one, it gets the same. Otherwise it gets the
    /// newest one: only its own dnf can solve that, and may then add a package that it needs.
    /// </summary>
    /// <param name="own">The plan of this node.</param>
    /// <param name="here">The packages of this node.</param>
    /// <param name="there">Those of the other node.</param>
    /// <param name="running">Its kernel.</param>
    public IReadOnlyList<PackageChange> FindChanges(
        UpdatePreview own, IReadOnlyList<InstalledPackage> here, IReadOnlyList<InstalledPackage> there, string running)
    {
        var (has, differing) = (there.ToHashSet(), Approval.FindTested(there, running).Except(here).ToList());
        var former = differing.ToDictionary(one => (one.Name, one.Architecture), one => one.Version);
        var newer = own.Question is { } question ? dnf.FindUpgrades(question, differing) : [];
        var upgrades = newer.Where(one => !one.IsInstallOnly)
            .Select(one => PackageChange.Of(one.Id, former[(one.Id.Name, one.Id.Architecture)]));
        var changes = own.Changes.Where(change => change.Old is { } old && has.Contains(old)).Concat(upgrades).ToList();
        if (changes.Count == 0 && running == own.Kernel && !own.ChangesPatch)
            return [];
        // This node may have the kernel and its live patch already.
        var ofKernel = kernels.FindPatches(own.Kernel).Concat(kernels.FindParts(own.Kernel))
            .Where(one => one.IsInstalled && running != own.Kernel).Select(one => one.Id);
        var added = own.Changes.Where(change => change.From is null).Select(change => change.New!).Union(ofKernel)
            .Except(has).Select(one => PackageChange.Of(one, from: null));
        return [.. changes.Concat(added).DistinctBy(change => change.New ?? change.Old)];
    }
}
