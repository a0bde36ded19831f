namespace PcmkKpatch.Packaging;

/// <summary>What dnf would do.</summary>
/// <param name="Arriving">The versions that come.</param>
/// <param name="Leaving">The versions that go away.</param>
/// <param name="Skipped">The updates that it leaves out.</param>
/// <param name="Problem">Why it is impossible, in dnf's words. Null if it is possible.</param>
internal sealed record DnfTransaction(
    IReadOnlyList<DnfArrival> Arriving, IReadOnlyList<InstalledPackage> Leaving, IReadOnlyList<DnfSkip> Skipped,
    PrintedText? Problem = null)
{
    /// <summary>Why it is impossible, for a reason. Null if it is possible.</summary>
    public string? DescribeProblem() => Problem?.KeepError("dnf");

    /// <summary>Each package that changes, sorted by name.</summary>
    public IReadOnlyList<PackageChange> ListChanges()
    {
        var leaving = Leaving.ToList();
        var changes = new List<PackageChange>();
        foreach (var (id, _, isInstallOnly, _) in Arriving)
        {
            // A package may also change between noarch and an architecture.
            var old = isInstallOnly ? null : leaving.Where(one => one.Name == id.Name)
                .Where(one => one.Architecture == id.Architecture || one.Architecture == "noarch"
                    || id.Architecture == "noarch")
                .MaxBy(one => one.Version, RpmVersion.Order);
            leaving.RemoveAll(one => one == old);
            if (old != id)
                changes.Add(new(id.Name, id.Architecture, old?.Version, id.Version));
        }

        changes.AddRange(leaving.Select(old => new PackageChange(old.Name, old.Architecture, old.Version, To: null)));
        return [.. changes.OrderBy(change => change.Name, StringComparer.Ordinal).ThenBy(change => change.To is null)
            .ThenBy(change => change.Architecture, StringComparer.Ordinal)];
    }

    /// <summary>Why this is no update. To solve a conflict, dnf may go back to an older version.</summary>
    public string? FindObstacle() => ListChanges().FirstOrDefault(change =>
        change is { From: { } from, To: { } to } && RpmVersion.Order.Compare(from, to) > 0) is { } older
        ? $"an update never does this: downgrading {older.Describe()}"
        : DescribeProblem();

    /// <summary>What would happen to other packages, for messages. Null if only this one would change.</summary>
    public string? DescribeOthers(string package)
    {
        var others = ListChanges().Where(change => change.Name != package).ToList();
        return others.Count == 0 ? null : string.Join(", ", others.Select(change => change.Describe()));
    }
}
