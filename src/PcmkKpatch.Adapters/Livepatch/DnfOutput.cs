using System.Globalization;

namespace PcmkKpatch.Livepatch;

/// <summary>What dnf 4 prints about kernels and their live patches. Lines of plugins are skipped.</summary>
internal static class DnfOutput
{
    private const string Built = "built|";
    private const string Format = PackageId.Format + Built + "%{buildtime}|%{repoid}\n";
    private const string PatchFor = "kpatch-patch = ";

    /// <summary>The arguments that list every version of every package with live patches.</summary>
    public static IReadOnlyList<string> PatchQuery { get; } =
        ["repoquery", "--whatprovides", "kpatch-patch", "--qf", Format + "%{provides}\n"];

    public static IReadOnlyList<PatchPackage> ParsePatches(string output) =>
    [
        .. from entry in ParseEntries(output)
           let package = entry.Package
           from provided in entry.Provides
           // A package names its kernel twice: with and without the architecture.
           where provided.StartsWith(PatchFor, StringComparison.Ordinal)
               && provided.EndsWith($".{package.Arch}", StringComparison.Ordinal)
           let kernel = provided[PatchFor.Length..]
           where PackageId.IsName(kernel)
           let module = package.IsEmpty ? null : PatchPackage.ModuleIn((package with { Epoch = "0" }).ToString())
           select new PatchPackage(kernel, package.ToString(), module, entry.Built),
    ];

    /// <summary>The arguments that list every version of the package.</summary>
    public static IReadOnlyList<string> KernelQuery(KernelPackage package) =>
        ["repoquery", "--qf", Format, package.Name];

    /// <summary>The kernels, each with its repository.</summary>
    public static IReadOnlyList<(OfferedKernel Kernel, string Repository)> ParseKernels(
        string output, KernelPackage package) =>
    [
        .. from entry in ParseEntries(output)
           let release = package.FindRelease(entry.Package.ToString())
           where release is not null
           select (new OfferedKernel(release, entry.Built), entry.Repository),
    ];

    /// <summary>When dnf last asked for newer metadata. Null if that was in this second, or never.</summary>
    public static DateOnly? ParseLastCheck(string errors) => errors.Split('\n')
        .Where(line => line.StartsWith("Last metadata expiration check: ", StringComparison.Ordinal))
        .Min(line => ParseTime(line.Split(" ago on ")[^1]));

    /// <summary>When a repository made its metadata. "updateinfo --verbose" prints that, but repoquery not.</summary>
    public static DateOnly? ParseMade(string output, string? repository) => output.Split('\n')
        .Select(line => line.Split(": using metadata from "))
        .Where(words => words.Length == 2 && words[0] == repository).Max(words => ParseTime(words[1]));

    /// <summary>
    /// Reads the lines of "updateinfo list --all --verbose" about that package. They look like this: "i RHSA-2024:0461
    /// Important/Sec. kernel-core-5.14.0-362.18.1.el9_3.x86_64 2024-01-25 08:01:13".
    /// </summary>
    /// <param name="output">The output.</param>
    /// <param name="withCves">The same with --with-cve, where each reference stands in the place of the id.</param>
    /// <param name="package">The package.</param>
    public static IReadOnlyList<Advisory> ParseAdvisories(string output, string withCves, KernelPackage package)
    {
        var cves = ParseRows(withCves, package).Where(row => CveText.FindAll(row.Id) is [var id] && id == row.Id)
            .ToLookup(row => row with { Id = "" }, row => row.Id);
        return
        [
            .. ParseRows(output, package).Select(row => new Advisory(
                PlainText.Clean(row.Id, 40), row.Kernel, ParseDay(row.Time), [.. cves[row with { Id = "" }]])
            {
                IsSecurity = row.Type.EndsWith("/Sec.", StringComparison.Ordinal),
                Severity = row.Type.Split('/') is [var word, _] && Enum.TryParse<CveSeverity>(word, out var severity)
                    ? severity
                    : null,
            }),
        ];
    }

    // Most lines are about other packages, because --with-cve adds all of them.
    private static List<Row> ParseRows(string output, KernelPackage package)
    {
        var rows = new List<Row>();
        foreach (var line in output.AsSpan().EnumerateLines())
        {
            if (line is ['i' or ' ', ' ', .. var rest] && rest.Contains(package.Name, StringComparison.Ordinal)
                && rest.ToString().Split(' ', StringSplitOptions.RemoveEmptyEntries)
                    is [var id, var type, var name, var day, var time]
                && package.FindRelease(name) is { } kernel)
                rows.Add(new Row(id, type, kernel, $"{day} {time}"));
        }

        return rows;
    }

    // "Mon Jan  4 20:41:04 2027."
    private static DateOnly? ParseTime(string text) => DateTime.TryParseExact(
        text.TrimEnd('.'), "ddd MMM d HH:mm:ss yyyy", CultureInfo.InvariantCulture, DateTimeStyles.AllowInnerWhite,
        out var time) ? DateOnly.FromDateTime(time) : null;

    private static List<Entry> ParseEntries(string output)
    {
        var entries = new List<Entry>();
        var previous = "";
        foreach (var line in output.Split('\n'))
        {
            if (line.StartsWith(Built, StringComparison.Ordinal) && PackageId.ParseAll(previous) is [var package])
                entries.Add(new Entry(package, ParseDay(line[Built.Length..]), line.Split('|')[^1], []));
            else if (entries.Count > 0)
                entries[^1].Provides.Add(line);
            previous = line;
        }

        return entries;
    }

    // dnf prints no time if the metadata has none. That is as good as a very old one.
    private static DateOnly ParseDay(string time) =>
        DateOnly.TryParseExact(time.Split(' ')[0], "yyyy-MM-dd", CultureInfo.InvariantCulture, default, out var day)
            ? day
            : DateOnly.FromDateTime(DateTime.UnixEpoch);

    private sealed record Entry(PackageId Package, DateOnly Built, string Repository, List<string> Provides);

    private sealed record Row(string Id, string Type, string Kernel, string Time);
}

/// <summary>The package that has the kernels of one kind: 5.14.0-427.el9.x86_64+rt is in kernel-rt-core.</summary>
internal sealed class KernelPackage
{
    private readonly string _architecture;
    private readonly string _variant;

    /// <param name="release">Any kernel of that kind.</param>
    public KernelPackage(string release)
    {
        var parts = release[(release.LastIndexOf('.') + 1)..].Split('+', 2);
        (_architecture, _variant) = (parts[0], parts is [_, var variant] ? $"+{variant}" : "");
        // The real-time kernel up to RHEL 9.2, and Oracle's own, have no variant after a +.
        var family = release.Contains(".rt", StringComparison.Ordinal) ? "-rt" : "";
        if (release.Contains("uek.", StringComparison.Ordinal))
            family = "-uek";
        Name = $"kernel{family}{_variant.Replace('+', '-').Replace('_', '-')}-core";
    }

    public string Name { get; }

    /// <summary>The release of the kernel in a package. Null if that is another package or architecture.</summary>
    public string? FindRelease(string package)
    {
        if (!package.StartsWith($"{Name}-", StringComparison.Ordinal)
            || !package.EndsWith($".{_architecture}", StringComparison.Ordinal))
            return null;
        // It may begin with an epoch.
        var release = package[(Name.Length + 1)..].Split(':')[^1] + _variant;
        return KernelRelease.IsPlain(release) ? release : null;
    }
}
