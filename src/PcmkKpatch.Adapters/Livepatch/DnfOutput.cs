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
           select new PatchPackage(kernel, package.ToString(), ModuleOf(package), entry.Built),
    ];

    // kpatch-patch-5_14_0-362_8_1-1-3.el9_3 has the module kpatch_5_14_0_362_8_1_1_3.
    private static string? ModuleOf(PackageId package)
    {
        var name = package.Name.Replace("kpatch-patch-", "kpatch-", StringComparison.Ordinal);
        var release = package.Release.Split(".el")[0];
        return package.IsEmpty ? null : $"{name}_{package.Version}_{release}".Replace('-', '_').Replace('.', '_');
    }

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
}
