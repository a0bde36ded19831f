namespace PcmkKpatch.Updates;

/// <summary>What the packages, advisories and CVEs that you have named stand for. dnf decides that.</summary>
internal sealed class DnfChoice(DnfSession dnf, UpdateRequest request)
{
    private readonly DnfMatches _matches = dnf.Match(Narrow(new(), request));

    /// <summary>The question, only for what the request names.</summary>
    public static ResolveQuestion Narrow(ResolveQuestion question, UpdateRequest request) => question with
    {
        Upgrade = request.Kind == UpdateKind.Security ? UpgradeScope.Security : UpgradeScope.All,
        Names = request.Packages,
        Advisories = request.Advisories,
        Cves = request.Cves,
    };

    /// <summary>Null if dnf knows all that you have named, and a node has each of those packages.</summary>
    /// <param name="installed">The names of the packages of all nodes.</param>
    public Issue? FindUnknown(IReadOnlySet<string> installed)
    {
        List<string> names = [.. request.Packages.Where(word => !_matches.Names[word].Any(installed.Contains))];
        if (names.Count > 0)
            return Catalogue.UpdateNoMatch.With(names, "no node has such a package");
        List<string> ids = [.. request.Advisories.Concat(request.Cves).Except(_matches.Known)];
        return ids.Count > 0 ? Catalogue.UpdateNoMatch.With(ids, "no repository has such an advisory") : null;
    }

    /// <summary>You have chosen a live patch for that kernel.</summary>
    public bool HasPatch(DnfKernels kernels, string release) =>
        kernels.FindPatches(release).Any(patch => _matches.Kernels.Contains(patch.Id));

    /// <summary>Our own choice if you have chosen that kernel, too. Otherwise the newest of yours.</summary>
    /// <returns>Empty if you have chosen none that is newer, so that each node keeps its own.</returns>
    public string ChooseKernel(DnfKernels kernels, string own, string oldestRunning)
    {
        bool IsChosen(string release) => _matches.Kernels.Any(package => package.IsFromKernel(release)
            && (package.Name == InstalledPackage.Kernel || package.Name == kernels.CoreName));
        var offers = kernels.Offers;
        var chosen = offers.Kernels.Concat(offers.InstalledKernels).Select(kernel => kernel.Release).Where(IsChosen);
        var release = IsChosen(own) ? own : chosen.Except(offers.Obstacles.Keys).Max(KernelRelease.Order);
        // With an advisory or a CVE, each kernel that has the fix is chosen.
        var isFixed = request.Packages.Count == 0 && IsChosen(oldestRunning);
        return release is not null && !isFixed && KernelRelease.IsNewer(release, than: oldestRunning) ? release : "";
    }
}
