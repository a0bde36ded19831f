namespace PcmkKpatch.Core.Updates;

/// <summary>What the RPM database says about the packages of an update (law 9).</summary>
/// <param name="Missing">Their new version is not installed.</param>
/// <param name="Doubled">Both their old and their new version are.</param>
/// <param name="IsUntouched">No package has changed.</param>
public sealed record UpdateResult(
    IReadOnlyList<PackageChange> Missing, IReadOnlyList<PackageChange> Doubled, bool IsUntouched)
{
    /// <summary>Null if the update is complete.</summary>
    public Issue? Problem => this switch
    {
        { Missing.Count: > 0 } => Catalogue.UpdateMissing.With(Missing),
        { Doubled.Count: > 0 } => Catalogue.UpdateDoubled.With(Doubled.Select(change => change.Name).ToList()),
        _ => null,
    };

    public static UpdateResult Of(PreparedUpdate prepared, IReadOnlyList<InstalledPackage> installed)
    {
        var has = installed.ToHashSet();
        var (arrived, missing) = (new List<PackageChange>(), new List<PackageChange>());
        foreach (var change in prepared.Changes.Where(change => change.New is not null))
            (has.Contains(change.New!) ? arrived : missing).Add(change);
        var doubled = arrived.FindAll(change => change.Old is { } old && has.Contains(old));
        var hasAllOld = prepared.Changes.All(change => change.Old is not { } old || has.Contains(old));
        return new UpdateResult(missing, doubled, IsUntouched: arrived.Count == 0 && hasAllOld);
    }
}

/// <summary>Will all nodes have the same versions, and can this one still install them?</summary>
public static class UpdateChecks
{
    /// <summary>
    /// Each version that another node installs must also be on this one afterwards, if it has that package at all.
    /// Each node asks this about all others.
    /// </summary>
    /// <param name="node">This node.</param>
    /// <param name="installed">Its packages now.</param>
    /// <param name="own">What it installs.</param>
    /// <param name="others">What each other node installs.</param>
    public static IEnumerable<Issue> CheckVersions(
        string node, IReadOnlyList<InstalledPackage> installed, PreparedUpdate own,
        IEnumerable<(string Node, IReadOnlyList<(string Name, string Version)> Packages)> others)
    {
        var afterwards = own.ApplyTo(installed)
            .ToLookup(package => package.Name, package => package.Version, StringComparer.Ordinal);
        return others.SelectMany(other => other.Packages
            .Where(theirs => afterwards.Contains(theirs.Name) && !afterwards[theirs.Name].Contains(theirs.Version))
            .Select(theirs => Catalogue.UpdateDiffers.With(
                other.Node, theirs.Name, theirs.Version, node, afterwards[theirs.Name].Distinct().ToList())));
    }

    public static Issue? CheckHook(Policy policy, string node) =>
        policy.Hook is null ? Catalogue.UpdateNoHook.With(node) : null;

    /// <summary>
    /// Days may have passed since the download. The transaction must still install exactly what is missing: dnf would
    /// also go back from a newer version that you have installed since. And a live patch may have closed a CVE since.
    /// </summary>
    public static Issue? CheckTransaction(IUpdater updater, Work work, KernelView running, string node)
    {
        if (updater.ReadPrepared(work.Update!.Id) is not { Problem: null } prepared)
            return Catalogue.UpdateLost.With(node);
        if (work is { IsUndo: false, Kernel: { } kernel } && kernel != running.Release
            && running.InForce != prepared.InForce)
        {
            if (!updater.RateKernel(kernel, prepared, running, node).IsKnown(out var whyNot, out var unknown))
                return Catalogue.UpdateImpossible.With(node, unknown);
            if (whyNot is not null)
                return Catalogue.UpdateKernel.With(node, kernel, whyNot);
        }

        if (!updater.Test(prepared).IsKnown(out var tested, out var why))
            return Catalogue.UpdateImpossible.With(node, why);
        var expected = UpdateResult.Of(prepared, updater.ReadInstalled()).Missing;
        var found = tested.Where(change => change.To is not null).ToList();
        List<string> different = [.. found.Except(expected).Concat(expected.Except(found)).Select(one => one.Name)];
        return different.Count > 0 ? Catalogue.UpdateChanged.With(different.Distinct().ToList(), node) : null;
    }
}
