namespace PcmkKpatch.Core.Updates;

/// <summary>
/// The baseline is what each node should have after the last finished update. It has the form of an approved file, and
/// a catch-up installs it like one.
/// </summary>
public static class Baselines
{
    /// <summary>
    /// The baseline after an update. It has the oldest version that one of its nodes has, so none of them is behind.
    /// But it never falls below the former one: a node may have taken part without catching up.
    /// </summary>
    /// <param name="former">The baseline before, or null.</param>
    /// <param name="nodes">What each of its nodes has afterwards.</param>
    public static Approval Advance(Approval? former, IReadOnlyList<Approval> nodes)
    {
        var common = FindCommon(nodes);
        if (former is null)
            return common;
        var newer = KernelRelease.IsNewer(former.Kernel, than: common.Kernel) ? former : common;
        return common with
        {
            Kernel = newer.Kernel,
            Patch = newer.Patch,
            Packages = [.. Group([former, common]).Select(same => same.MaxBy(one => one.Version, RpmVersion.Order)!)],
        };
    }

    /// <summary>The baseline after an undo: each bad version is replaced by that of the former baseline.</summary>
    /// <param name="baseline">The baseline so far.</param>
    /// <param name="versions">The bad versions.</param>
    /// <param name="former">The baseline before the update, or null.</param>
    /// <param name="nodes">What each node of the undo has afterwards.</param>
    public static Approval TakeBack(
        Approval baseline, IReadOnlyList<InstalledPackage> versions, Approval? former, IReadOnlyList<Approval> nodes)
    {
        var bad = new BadChanges([], versions);
        List<Approval> good = [.. new[] { former, nodes.Count > 0 ? FindCommon(nodes) : null }.OfType<Approval>()];
        var replacements = Group(good).ToDictionary(same => same.Key, same => same.First());
        var packages = baseline.Packages.Select(one =>
            bad.FindWhyNot(one) is null ? one : replacements.GetValueOrDefault((one.Name, one.Architecture)));
        var isBad = bad.HasKernel(baseline.Kernel) || versions.Any(one => one.Nevra == baseline.Patch?.Package);
        var kernel = isBad ? good.FirstOrDefault(baseline) : baseline;
        return kernel with { Since = baseline.Since, Packages = [.. packages.OfType<InstalledPackage>()] };
    }

    /// <summary>The versions that an undo has removed, without the packages that only came for another one.</summary>
    /// <param name="undo">What each node has prepared for it.</param>
    /// <param name="done">The nodes that have gone back.</param>
    /// <param name="update">What each node had prepared for the update.</param>
    public static IReadOnlyList<InstalledPackage> FindGone(
        IReadOnlyDictionary<string, PreparedUpdate> undo, IReadOnlyList<string> done,
        IReadOnlyDictionary<string, PreparedUpdate> update)
    {
        var records = done.Select(undo.GetValueOrDefault).OfType<PreparedUpdate>().ToList();
        var kernels = records.Where(record => record.Running != record.Kernel)
            .Select(record => InstalledPackage.Of(InstalledPackage.Kernel, record.Running));
        var packages = records.SelectMany(record => record.Changes).Select(back => back.Old).OfType<InstalledPackage>();
        return [.. kernels.Union(packages).Except(update.Values.SelectMany(record => record.Dependencies))];
    }

    /// <summary>A node may only have caught up with a version that the others have had all along.</summary>
    /// <param name="gone">What an undo has removed.</param>
    /// <param name="good">The former baseline, and what the nodes have afterwards.</param>
    public static IReadOnlyList<InstalledPackage> FindBad(
        IReadOnlyList<InstalledPackage> gone, IReadOnlyList<Approval> good)
    {
        var kernels = good.Select(one => InstalledPackage.Of(InstalledPackage.Kernel, one.Kernel));
        var packages = good.SelectMany(one => one.Packages).Where(one => one.Name != InstalledPackage.Kernel);
        var patches = good.Select(one => one.Patch?.Package).ToList();
        return [.. gone.Except(kernels.Concat(packages)).Where(bad => !patches.Contains(bad.Nevra))];
    }

    /// <summary>No update would offer that version any more.</summary>
    public static bool HasNewer(Approval baseline, InstalledPackage bad) => bad.Name == InstalledPackage.Kernel
        ? KernelRelease.IsNewer(baseline.Kernel, than: bad.Release)
        : baseline.Packages.Any(one => one.Name == bad.Name && RpmVersion.Order.Compare(one.Version, bad.Version) > 0);

    /// <summary>The live patch in force, if one of these packages has it.</summary>
    public static ApprovedPatch? FindPatch(KernelView kernel, IEnumerable<InstalledPackage> installed) =>
        kernel.Patch(kernel.InForce) is { BuildId: { } build } patch
        && installed.FirstOrDefault(one => PatchPackage.ModuleIn(one.Nevra) == patch.Name) is { } package
            ? new(patch.Name, build, package.Nevra)
            : null;

    private static Approval FindCommon(IReadOnlyList<Approval> nodes)
    {
        var oldest = nodes.MinBy(node => node.Kernel, KernelRelease.Order)!;
        return oldest with
        {
            Patch = nodes.FirstOrDefault(node => node.Kernel == oldest.Kernel && node.Patch is not null)?.Patch,
            Packages = [.. Group(nodes).Select(same => same.MinBy(one => one.Version, RpmVersion.Order)!)],
        };
    }

    private static IEnumerable<IGrouping<(string, string), InstalledPackage>> Group(IEnumerable<Approval> all) =>
        all.SelectMany(one => one.Packages).GroupBy(package => (package.Name, package.Architecture));
}
