namespace PcmkKpatch.Core.Checks;

/// <summary>A folder that a run writes to.</summary>
/// <param name="Folder">The folder.</param>
/// <param name="Free">How many bytes root can still write there.</param>
public sealed record Room(string Folder, Fact<long> Free);

/// <summary>This node's free space, what else installs packages on it, and its clock.</summary>
public sealed record HostView
{
    public required IReadOnlyList<Room> Rooms { get; init; }

    /// <summary>The enabled systemd units that install packages automatically.</summary>
    public required Fact<IReadOnlyList<string>> Updaters { get; init; }

    public required Fact<bool> ClockIsInStep { get; init; }
}

/// <summary>
/// Does this node have enough free space, does nothing else update it, and is its clock synchronized?
/// </summary>
public static class HostChecks
{
    // The journal with its copy takes less than 1 MiB, and the copy of a patch some tens of MiB.
    private const long NeededMebibytes = 64;
    private const long LeastMebibytes = 4;

    public static IEnumerable<Issue> Check(HostView view)
    {
        foreach (var issue in CheckRooms(view.Rooms))
            yield return issue;
        if (!view.Updaters.IsKnown(out var units, out var reason))
            yield return Catalogue.UpdaterUnknown.With(reason);
        foreach (var unit in units ?? [])
            yield return Catalogue.UpdaterEnabled.With(unit);
        if (!view.ClockIsInStep.IsKnown(out var isInStep, out var whyUnknown))
            yield return Catalogue.ClockUnknown.With(whyUnknown);
        else if (!isInStep)
            yield return Catalogue.ClockUnsynchronized.With();
    }

    public static IEnumerable<Issue> CheckRooms(IEnumerable<Room> rooms)
    {
        foreach (var (folder, space) in rooms)
        {
            if (!space.IsKnown(out var bytes, out var unknown))
                yield return Catalogue.DiskUnknown.With(folder, unknown);
            else if (bytes >> 20 < LeastMebibytes)
                yield return Catalogue.DiskFull.With(bytes >> 20, folder);
            else if (bytes >> 20 < NeededMebibytes)
                yield return Catalogue.DiskSpace.With(bytes >> 20, folder, NeededMebibytes);
        }
    }
}
