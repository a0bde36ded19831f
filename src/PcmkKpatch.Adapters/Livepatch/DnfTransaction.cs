using System.Globalization;

namespace PcmkKpatch.Livepatch;

/// <summary>One package in a transaction.</summary>
/// <param name="Section">
/// The heading in dnf's table, for example Installing, Upgrading or Removing dependent packages. "Replacing" for a
/// package that another one makes obsolete.
/// </param>
/// <param name="Package">The package's name.</param>
internal sealed record DnfChange(string Section, string Package)
{
    /// <summary>Empty if the row cannot be read.</summary>
    public string Architecture { get; init; } = "";

    /// <summary>With its release, and with its epoch unless that is 0. Empty if the row cannot be read.</summary>
    public string Version { get; init; } = "";

    /// <summary>The size of its file, as exact as the table shows it.</summary>
    public long Bytes { get; init; }

    public bool IsArriving => Section.Split(' ')[0] is "Installing" or "Upgrading";

    public bool IsSkipped => Section.StartsWith("Skipping", StringComparison.Ordinal);

    /// <summary>Reads a row: name, architecture, version, repository, and a size such as "6.1 k".</summary>
    public static DnfChange OfRow(string section, IReadOnlyList<string> words)
    {
        var isNumber = double.TryParse(words.ElementAtOrDefault(4), CultureInfo.InvariantCulture, out var size);
        var power = words.ElementAtOrDefault(5) switch { "k" => 1, "M" => 2, "G" => 3, _ => 0 };
        return new(section, words[0])
        {
            Architecture = isNumber ? words[1] : "",
            Version = isNumber ? words[2] : "",
            Bytes = (long)(size * Math.Pow(1024, power)),
        };
    }

    /// <summary>Reads "replacing NAME.ARCHITECTURE VERSION".</summary>
    public static DnfChange OfReplaced(string package, string version) => new("Replacing", package)
    {
        Architecture = Path.GetExtension(package).TrimStart('.'),
        Version = version,
    };
}

/// <summary>
/// What dnf would do. This is read from the table that dnf prints in the C locale before it asks, because dnf 4 has no
/// output for programs. Unknown content of the table counts as a change, so a table in another format is refused and
/// never taken for a small one.
/// </summary>
/// <param name="Changes">Each package that would change; empty if there is nothing to do.</param>
internal sealed record DnfTransaction(IReadOnlyList<DnfChange> Changes)
{
    /// <summary>The packages that would be installed or upgraded, in their new versions.</summary>
    public IEnumerable<InstalledPackage> Arriving => Changes.Where(change => change.IsArriving)
        .Select(change => new InstalledPackage(change.Package, change.Version, change.Architecture));

    /// <summary>This package would be installed or upgraded, and no other package would change.</summary>
    public bool IsAlone(string package) =>
        Changes is [{ Section: "Installing" or "Upgrading" } only] && only.Package == package;

    /// <summary>The installed version of this package is newer.</summary>
    public bool IsDowngrade(string package) => Changes is [{ Section: "Downgrading" } only] && only.Package == package;

    /// <summary>What would happen to other packages, for messages.</summary>
    public string Others(string package)
    {
        var others = Changes
            .Where(change => change.Package != package || change.Section is not ("Installing" or "Upgrading"))
            .GroupBy(change => change.Section, change => change.Package)
            .Select(section => $"{section.Key.ToLowerInvariant()} {string.Join(", ", section)}")
            .ToList();
        return others.Count > 0 ? string.Join("; ", others) : $"dnf's table does not contain {package}";
    }

    /// <summary>Reads dnf's output.</summary>
    public static DnfTransaction Parse(string output)
    {
        // The table begins after its second rule.
        var table = output.Split('\n').Select(line => line.TrimEnd())
            .SkipWhile(line => !IsRule(line)).Skip(1)
            .SkipWhile(line => !IsRule(line)).Skip(1)
            .TakeWhile(line => line != "Transaction Summary");
        var rows = new List<(string Section, List<string> Words)>();
        var section = "";
        foreach (var line in table.Where(line => line.Length > 0))
        {
            List<string> words = [.. line.Split(' ', StringSplitOptions.RemoveEmptyEntries)];
            if (line[0] != ' ')
                section = line.StartsWith('(') ? section : line.TrimEnd(':');
            else if (line[1] != ' ' || words[0] == "replacing" || rows.Count == 0)
                rows.Add((line[1] == ' ' ? "" : section, words));
            // It continues the line before, because a name was too long for its column.
            else
                rows[^1].Words.AddRange(words);
        }

        return new DnfTransaction([.. rows.Select(row => row is ("", ["replacing", var old, .. var rest])
            ? DnfChange.OfReplaced(old, rest.FirstOrDefault(""))
            : DnfChange.OfRow(row.Section, row.Words))]);
    }

    private static bool IsRule(string line) => line.Length > 20 && line.All(c => c == '=');
}
