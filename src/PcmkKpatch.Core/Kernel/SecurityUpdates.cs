using System.Globalization;

namespace PcmkKpatch.Core.Kernel;

/// <summary>A security advisory about a newer version of a package.</summary>
/// <param name="Package">That version.</param>
/// <param name="Advisory">For example RHSA-2024:0461.</param>
/// <param name="Severity">Null if it has none.</param>
/// <param name="Cves">Its CVEs.</param>
public sealed record PackageFix(
    InstalledPackage Package, string Advisory, CveSeverity? Severity, IReadOnlyList<string> Cves);

/// <summary>How many security advisories a node has not installed, by their severity. It publishes that.</summary>
public sealed record SecurityUpdates(int Critical, int Important, int Moderate, int Low, int Unrated)
{
    private const int MostNamed = 5;

    /// <summary>Some of the packages with an important or critical one that the approved file does not name.</summary>
    public IReadOnlyList<string> Unlisted { get; init; } = [];

    /// <param name="fixes">The advisories about its packages, and about its running kernel.</param>
    /// <param name="patched">The CVEs that its live patches fix. An advisory with no other one does not count.</param>
    /// <param name="approved">The names in the file that the node follows. Null if there is none.</param>
    public static SecurityUpdates Of(
        IEnumerable<PackageFix> fixes, IReadOnlyList<string> patched, IReadOnlyList<string>? approved)
    {
        var open = fixes.Where(fix => fix.Cves.Count == 0 || fix.Cves.Except(patched).Any()).ToList();
        int Count(CveSeverity? severity) =>
            open.Where(fix => fix.Severity == severity).DistinctBy(fix => fix.Advisory).Count();
        var severe = open.Where(fix => fix.Severity >= CveSeverity.Important).Select(fix => fix.Package.Name);
        var unlisted = approved is null ? [] : severe.Except(approved)
            .Where(name => !name.StartsWith("kernel", StringComparison.Ordinal));
        return new(
            Count(CveSeverity.Critical), Count(CveSeverity.Important), Count(CveSeverity.Moderate),
            Count(CveSeverity.Low), Count(null))
        {
            Unlisted = [.. unlisted.Order(StringComparer.Ordinal).Take(MostNamed)],
        };
    }

    /// <summary>What that node has published. Null if it does not know, or has not said.</summary>
    public static SecurityUpdates? Of(NodeView node)
    {
        var words = new CibWords((node.Published(AttributeNames.Security) ?? "").Split(' '));
        int? Count(string key) =>
            int.TryParse(words.Text(key), NumberStyles.None, CultureInfo.InvariantCulture, out var one) ? one : null;
        return (Count("critical"), Count("important"), Count("moderate"), Count("low"), Count("unrated"))
            is ({ } critical, { } important, { } moderate, { } low, { } unrated)
            ? new(critical, important, moderate, low, unrated) { Unlisted = words.List("unlisted") }
            : null;
    }

    /// <summary>For each severity, the most that any of these nodes has. Null if one in service does not say.</summary>
    public static SecurityUpdates? OfAll(IEnumerable<NodeView> nodes)
    {
        var all = nodes.Where(node => node.IsInService || (node.IsMember && Of(node) is not null)).Select(Of).ToList();
        int Most(Func<SecurityUpdates, int> count) => all.Max(one => count(one!));
        return all.Count == 0 || all.Contains(null) ? null : new(
            Most(one => one.Critical), Most(one => one.Important), Most(one => one.Moderate), Most(one => one.Low),
            Most(one => one.Unrated))
        {
            Unlisted = [.. all.SelectMany(one => one!.Unlisted).Distinct()],
        };
    }

    public IEnumerable<(string Severity, int Count)> List() =>
        [("critical", Critical), ("important", Important), ("moderate", Moderate), ("low", Low), ("unrated", Unrated)];

    /// <summary>The value of the attribute.</summary>
    public string ToAttribute() =>
        $"{string.Join(' ', List().Select(one => $"{one.Severity}={one.Count}"))} unlisted={CibText.List(Unlisted)}";
}
