using System.Text.RegularExpressions;

namespace PcmkKpatch.Core.Kernel;

/// <summary>The CVE ids in the changelog of a package.</summary>
public static partial class CveText
{
    /// <summary>All ids in the text, each once, in their order. A kernel's changelog has thousands.</summary>
    public static IReadOnlyList<string> FindAll(ReadOnlySpan<char> text)
    {
        var found = new List<string>();
        foreach (var match in Id().EnumerateMatches(text))
            found.Add(text.Slice(match.Index, match.Length).ToString());
        return [.. found.Distinct()];
    }

    [GeneratedRegex("CVE-[0-9]{4}-[0-9]{4,19}(?![0-9])")]
    private static partial Regex Id();
}

/// <summary>The CVEs that a patch fixes, from the changelog of its package.</summary>
/// <param name="Ids">The CVE ids, newest changelog entry first.</param>
/// <param name="After">The version that was in force before, if the list only has the newer entries. Null if it has the
/// whole changelog.</param>
public sealed record FixedCves(IReadOnlyList<string> Ids, string? After)
{
    /// <summary>Reads the ids from a changelog.</summary>
    /// <param name="changelog">The output of rpm -q --changelog: entries with a line "* date author version", newest
    /// first.</param>
    /// <param name="patch">The module's name.</param>
    /// <param name="before">The names of the patches that were in force before.</param>
    public static FixedCves Of(string changelog, string patch, IReadOnlyList<string> before)
    {
        var oldVersion = before.Select(name => VersionOf(name, patch)).FirstOrDefault(version => version is not null);
        var start = oldVersion is null ? -1 : FindEntry(changelog, oldVersion);
        return start < 0
            ? new(CveText.FindAll(changelog), After: null)
            : new(CveText.FindAll(changelog.AsSpan(0, start)), oldVersion);
    }

    /// <summary>The CVEs that a patch fixes, if the changelog may also have newer versions.</summary>
    /// <returns>Null if the changelog does not have the patch.</returns>
    public static IReadOnlyList<string>? UpTo(string changelog, string patch)
    {
        var start = VersionOf(patch, patch) is { } version ? FindEntry(changelog, version) : -1;
        return start < 0 ? null : CveText.FindAll(changelog.AsSpan(start));
    }

    // Where the entry of that version starts; -1 if there is none.
    private static int FindEntry(string changelog, string version)
    {
        var start = 0;
        foreach (var line in changelog.Split('\n'))
        {
            if (line.StartsWith("* ", StringComparison.Ordinal) && IsEntryOf(line, version))
                return start;
            start += line.Length + 1;
        }

        return -1;
    }

    // kpatch_5_14_0_362_8_1_1_2 has version 1, release 2. It must differ from the patch only in these.
    private static string? VersionOf(string name, string patch) =>
        name.Split('_') is [_, .., var version, var release] words && IsNumber(version) && IsNumber(release)
        && words.SkipLast(2).SequenceEqual(patch.Split('_').SkipLast(2))
            ? $"{version}-{release}"
            : null;

    private static bool IsNumber(string word) => word.Length is > 0 and < 9 && word.All(char.IsAsciiDigit);

    // The version stands at the end of the line, sometimes in brackets (Red Hat), followed by the distribution:
    // [1-2.el9].
    private static bool IsEntryOf(string head, string version)
    {
        var last = head.Split(' ', StringSplitOptions.RemoveEmptyEntries)[^1].Trim('[', ']');
        return last == version || last.StartsWith(version + ".", StringComparison.Ordinal);
    }
}

/// <summary>How bad the vendor thinks that a CVE is.</summary>
public enum CveSeverity
{
    Low,
    Moderate,
    Important,
    Critical,
}

/// <summary>Your severities of single CVEs. They override that of an advisory, which is about all its CVEs.</summary>
public sealed class CveSeverities
{
    /// <summary>The line that names the format.</summary>
    public const string Head = "cve-severities 1";

    public const string File = "/etc/pcmk-kpatch/cve-severities";

    private const string Others = "OTHERS";

    private static readonly Dictionary<string, CveSeverity> s_words =
        Enum.GetValues<CveSeverity>().ToDictionary(severity => severity.Word(), StringComparer.OrdinalIgnoreCase);

    private static readonly Table s_table =
        new(Head, [Others, .. s_words.Keys], ["CVE", "id", "name"], ["severity", "impact", "rating"]);

    private readonly Dictionary<string, CveSeverity> _severities;

    private CveSeverities(Dictionary<string, CveSeverity> severities) => _severities = severities;

    public static CveSeverities Empty { get; } = new([]);

    /// <summary>Reads lines like "CVE-2025-21756 important". "others low" is about all that are not listed.</summary>
    /// <returns>Null if any line is wrong. Then <paramref name="error"/> says which, and what to write.</returns>
    public static CveSeverities? Parse(string text, out string? error)
    {
        var severities = new Dictionary<string, CveSeverity>(StringComparer.Ordinal);
        error = s_table.Read(text, cells => Add(cells, severities));
        return error is null ? new CveSeverities(severities) : null;
    }

    /// <summary>The severity of a CVE. Null if the file does not say.</summary>
    public CveSeverity? Find(string cve) =>
        _severities.TryGetValue(cve, out var severity) || _severities.TryGetValue(Others, out severity)
            ? severity
            : null;

    /// <summary>The file has a line for this very CVE.</summary>
    public bool Lists(string cve) => _severities.ContainsKey(cve);

    private static bool IsName(string cell) =>
        Table.Is(cell, Others) || (CveText.FindAll(cell.ToUpperInvariant()) is [var id] && id.Length == cell.Length);

    private static string? Add(string[] cells, Dictionary<string, CveSeverity> severities)
    {
        // Without titles, the two columns may be swapped.
        var (first, second) = (cells.ElementAtOrDefault(0) ?? "", cells.ElementAtOrDefault(1) ?? "");
        var (name, rating) = s_words.ContainsKey(first) ? (second, first) : (first, second);
        if (!IsName(name) || !s_words.TryGetValue(rating, out var severity))
        {
            return $"{AdminText.Quote(string.Join(' ', cells))}: write a CVE or others, then low, moderate, important "
                + "or critical: CVE-2025-21756 important";
        }

        name = name.ToUpperInvariant();
        var remark = cells.ElementAtOrDefault(2) ?? "";
        if (IsName(remark) || s_words.GetValueOrDefault(remark, severity) != severity)
        {
            return $"it can mean {AdminText.Quote(IsName(remark) ? name : rating)} or {AdminText.Quote(remark)}. Write "
                + "one entry in each line, and a # before a remark";
        }

        return severities.TryAdd(name, severity) || severities[name] == severity
            ? null
            : $"{AdminText.Quote(name)} is listed as {severities[name].Word()} and as {severity.Word()}";
    }
}
