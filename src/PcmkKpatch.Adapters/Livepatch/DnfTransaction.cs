namespace PcmkKpatch.Livepatch;

/// <summary>One package in a transaction.</summary>
/// <param name="Section">
/// The heading in dnf's table, for example Installing, Upgrading or Removing dependent packages. "Replacing" for a
/// package that another one makes obsolete.
/// </param>
/// <param name="Package">The package's name.</param>
internal sealed record DnfChange(string Section, string Package);

/// <summary>
/// What dnf would do. This is read from the table that dnf prints in the C locale before it asks, because dnf 4 has no
/// output for programs. Unknown content of the table counts as a change, so a table in another format is refused and
/// never taken for a small one.
/// </summary>
/// <param name="Changes">Each package that would change; empty if there is nothing to do.</param>
internal sealed record DnfTransaction(IReadOnlyList<DnfChange> Changes)
{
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
        var changes = new List<DnfChange>();
        var section = "";
        foreach (var line in table.Where(line => line.Length > 0))
        {
            var words = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
            if (line[0] != ' ')
                section = line.TrimEnd(':');
            else if (line.Length > 1 && line[1] != ' ')
                changes.Add(new DnfChange(section, words[0]));
            else if (words is ["replacing", var old, ..])
                changes.Add(new DnfChange("Replacing", old));
            // Anything else continues the line before, because a name was too long for its column.
        }

        return new DnfTransaction(changes);
    }

    private static bool IsRule(string line) => line.Length > 20 && line.All(c => c == '=');
}
