namespace PcmkKpatch.Updates;

/// <summary>Plans in one view of dnf how a node takes an update back. dnf sees only the former versions.</summary>
/// <param name="dnf">The view.</param>
/// <param name="node">This node, for messages.</param>
/// <param name="isWhole">You have named no package. So one may stay, and the others still go back.</param>
internal sealed class DnfUndo(DnfSession dnf, string node, bool isWhole)
{
    /// <summary>The list without what your exclusions and version locks keep.</summary>
    /// <exception cref="UpdateRefusedException">A former version cannot be had.</exception>
    public UndoList KeepAllowed(UndoList list)
    {
        var offers = dnf.LookUp(ListFormer(list.Wanted));
        if (ListFormer(list.Wanted).Except(offers.Offered).Select(PackageId.Of).ToList() is { Count: > 0 } missing)
            throw new UpdateRefusedException(Catalogue.UndoMissing.With(node, missing));
        var held = list.Wanted.Where(back => offers.Hidden.Contains(back.New)).ToList();
        const string Why = $"{DnfKernels.Held} its former version";
        if (held is [var named, ..] && !isWhole)
            throw new UpdateRefusedException(Catalogue.UndoPackage.With(named.Name, Why));
        return list with
        {
            Wanted = [.. list.Wanted.Except(held)],
            Staying = [.. list.Staying, .. held.Select(back => (back, Why))],
        };
    }

    /// <param name="list">What <see cref="KeepAllowed"/> returned.</param>
    /// <param name="kernel">The kernel that runs afterwards.</param>
    /// <exception cref="UpdateRefusedException">It is impossible.</exception>
    public UpdatePreview Preview(UndoList list, string kernel)
    {
        var found = list.Wanted.Count == 0 ? new DnfTransaction([], [], []) : Resolve(list);
        if (found.DescribeProblem() is { } problem)
            throw new UpdateRefusedException(Catalogue.UndoConflict.With(node, problem));
        var needed = list.Wanted.Except(found.ListChanges())
            .Select(back => UndoList.Skip(back, "a package that stays needs it"));
        return new(found, [.. list.ListSkipped(), .. needed], kernel);
    }

    /// <summary>The CVEs that the versions which go away fix, and the former ones do not.</summary>
    /// <param name="changes">The packages.</param>
    /// <param name="kernels">The two kernels. Null if the kernel stays.</param>
    /// <param name="running">The kernel of this node.</param>
    /// <returns>Null if no advisory says anything about them.</returns>
    public IReadOnlyList<string>? FindReopened(
        IReadOnlyList<PackageChange> changes, (string Former, string New)? kernels, string running)
    {
        var leaving = changes.Where(back => back is { From: not null, To: not null })
            .ToDictionary(back => (back.Name, back.Architecture), back => back.From!);
        bool IsLost(PackageFix fix) => leaving.TryGetValue((fix.Package.Name, fix.Package.Architecture), out var from)
            && RpmVersion.Order.Compare(fix.Package.Version, from) <= 0;
        // Tools that are built with the kernel, such as perf, share its advisories.
        var ofPackages = dnf.ListFixes(ListFormer(changes))?.Where(IsLost).SelectMany(fix => fix.Cves);
        var offers = dnf.ListKernels(running).Offers;
        var ofPatch = changes.Where(back => back.To is null && InstalledPackage.IsLivePatch(back.Name))
            .SelectMany(back => offers.Patches.Where(patch => patch.Name == PackageId.Of(back.Old!).ToString()))
            .SelectMany(patch => patch.Cves);
        if (ofPackages is null && (kernels is null || offers.Advisories.Count == 0) && !ofPatch.Any())
            return null;
        List<string> lost = [.. ofPackages ?? [], .. ofPatch];
        if (kernels is var (former, own))
            lost = [.. lost.Concat(FindClosed(offers, own)).Except(FindClosed(offers, former))];
        return [.. lost.Distinct().Order(StringComparer.Ordinal)];
    }

    // This node may not have the new kernel. Then that is taken to have its newest live patch.
    private static IEnumerable<string> FindClosed(KernelOffers offers, string kernel)
    {
        var isInstalled = offers.InstalledKernels.Any(one => one.Release == kernel);
        var patches = (isInstalled ? offers.InstalledPatches : offers.Patches).Where(patch => patch.Kernel == kernel);
        return offers.Advisories.Where(advisory => !KernelRelease.IsNewer(advisory.Kernel, than: kernel))
            .SelectMany(advisory => advisory.Cves).Concat(patches.SelectMany(patch => patch.Cves));
    }

    private DnfTransaction Resolve(UndoList list)
    {
        static List<InstalledPackage> ListBrought(IEnumerable<PackageChange> changes) =>
            [.. changes.Where(back => back.To is null).Select(back => back.Old!)];
        var all = new ResolveQuestion
        {
            Install = ListFormer(list.Wanted),
            Remove = ListBrought(list.Wanted),
            Only = ListFormer(list.Possible),
            MayRemove = ListBrought(list.Possible),
        };
        var found = dnf.Resolve(all);
        if (found.Problem is null || !isWhole)
            return found;
        // Something that you have installed since may need a package that the update has brought.
        var leavingSome = all with { Remove = [] };
        found = dnf.Resolve(leavingSome);
        if (found.Problem is null)
            return found;
        // Other packages may only stay because of those that must. Any other conflict refuses the undo.
        var staying = ListFormer(list.Staying.Select(one => one.Change));
        var withStaying = leavingSome with
        {
            Install = [.. all.Install, .. staying],
            Only = [.. all.Only, .. staying],
            MayRemove = [.. all.MayRemove, .. ListBrought(list.Staying.Select(one => one.Change))],
        };
        return dnf.Resolve(withStaying).Problem is null
            ? dnf.Resolve(leavingSome with { Install = [], InstallIfPossible = all.Install })
            : found;
    }

    private static List<InstalledPackage> ListFormer(IEnumerable<PackageChange> changes) =>
        [.. changes.Select(back => back.New).OfType<InstalledPackage>()];
}
