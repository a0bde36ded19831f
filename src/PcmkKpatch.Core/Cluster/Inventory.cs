using System.Globalization;

namespace PcmkKpatch.Core.Cluster;

/// <summary>
/// What the RPM database of a node has. The node publishes it whenever that has changed, so any other node can tell
/// what it lacks.
/// </summary>
/// <param name="Times">When each package was installed.</param>
public sealed record Inventory(IReadOnlyDictionary<InstalledPackage, DateTimeOffset> Times)
{
    private const string Head = "inventory 1";

    public IReadOnlyList<InstalledPackage> Packages => [.. Times.Keys];

    /// <summary>For each live patch that was in force: the CVEs that the changelog of its package names.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<string>> PatchCves { get; init; } =
        new Dictionary<string, IReadOnlyList<string>>();

    public string Text => string.Join('\n', (string[])
    [
        Head,
        .. Times.Select(one => $"package {one.Key.Name} {one.Key.Version} {one.Key.Architecture} "
            + $"{one.Value.ToUnixTimeSeconds()}").Order(StringComparer.Ordinal),
        .. PatchCves.Select(patch => $"patch {patch.Key} {string.Join(' ', patch.Value)}"),
    ]);

    /// <summary>Null if the text is none. Unknown lines are ignored, so a later version may add some.</summary>
    public static Inventory? Parse(string? text)
    {
        if (text?.Split('\n') is not [Head, .. var lines])
            return null;
        var times = new Dictionary<InstalledPackage, DateTimeOffset>();
        var patches = new Dictionary<string, IReadOnlyList<string>>();
        foreach (var words in lines.Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries)))
        {
            if (words is ["package", var name, var version, var architecture, var time]
                && words.All(InstalledPackage.IsName)
                && uint.TryParse(time, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds))
                times[new(name, version, architecture)] = DateTimeOffset.FromUnixTimeSeconds(seconds);
            else if (words is ["patch", var patch, .. var cves])
                patches[patch] = cves;
        }

        return new(times) { PatchCves = patches };
    }
}
