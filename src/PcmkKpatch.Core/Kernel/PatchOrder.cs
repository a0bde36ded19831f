namespace PcmkKpatch.Core.Kernel;

/// <summary>
/// Finds the newest of several patches. Cumulative patches for one kernel differ only in their version and release
/// numbers: kpatch-5_14_0-362_8_1-1-9.ko, …-1-10.ko. They are compared as numbers, so 10 comes after 9.
/// </summary>
public static class PatchOrder
{
    /// <summary>Compares the names of two patches.</summary>
    /// <returns>Less than, equal to or greater than 0; null if they are of different families and have no
    /// order.</returns>
    public static int? Compare(string left, string right)
    {
        var (first, second) = (PatchName.Parse(left), PatchName.Parse(right));
        if (first.Family != second.Family)
            return null;
        for (var i = 0; i < Math.Min(first.Version.Count, second.Version.Count); i++)
        {
            if (CompareNumbers(first.Version[i], second.Version[i]) is not 0 and var order)
                return order;
        }

        return first.Version.Count.CompareTo(second.Version.Count);
    }

    /// <summary>The newest module. If two have the same name, the first one wins.</summary>
    public static PatchChoice Newest(IReadOnlyList<PatchModule> modules)
    {
        if (modules.Count == 0)
            return new PatchChoice.None();
        var newest = modules[0];
        foreach (var module in modules.Skip(1))
        {
            var order = Compare(module.Name, newest.Name);
            if (order is null)
                return new PatchChoice.Unusable(Catalogue.PatchAmbiguous.With(newest.Path, module.Path));

            if (order > 0)
                newest = module;
        }

        return new PatchChoice.Found(newest);
    }

    /// <summary>The newest patch of each family, sorted by name.</summary>
    public static IReadOnlyList<string> NewestOfEach(IEnumerable<string> names)
    {
        var newest = new List<string>();
        foreach (var name in names)
        {
            var same = newest.FindIndex(other => Compare(name, other) is not null);
            if (same < 0)
                newest.Add(name);
            else if (Compare(name, newest[same]) > 0)
                newest[same] = name;
        }

        newest.Sort(StringComparer.Ordinal);
        return newest;
    }

    // They may have any length.
    private static int CompareNumbers(string left, string right)
    {
        var (first, second) = (left.TrimStart('0'), right.TrimStart('0'));
        return first.Length != second.Length ? first.Length - second.Length : string.CompareOrdinal(first, second);
    }
}

/// <summary>
/// The name of a patch, split into what it patches and its version. Many numbers are no version: those of
/// livepatch-CVE-2030-1111, livepatch-bz2056875 and livepatch-ipv6 say what is fixed. If in doubt, a number belongs to
/// the family, because a patch that is taken for an old version is never loaded.
/// </summary>
/// <param name="Family">The name, with # in the place of the version.</param>
/// <param name="Version">The numbers of the version, as digits.</param>
internal sealed record PatchName(string Family, IReadOnlyList<string> Version)
{
    private const string Mark = "#";

    private enum Position
    {
        /// <summary>A version may begin here.</summary>
        AfterWord,

        /// <summary>A number here says what is fixed.</summary>
        AfterLabel,

        InVersion,

        InDate,
    }

    public static PatchName Parse(string name)
    {
        // The kernel replaces - by _, so both count as the same.
        var words = name.Split('-', '_');
        var (family, version) = (new List<string>(), new List<string>());
        var position = Position.AfterWord;
        for (var i = 0; i < words.Length; i++)
        {
            var digits = WithoutPrefix(words[i]);
            var isInVersion = position is Position.InVersion or Position.InDate;
            position = Advance(position, digits, next: i + 1 < words.Length ? words[i + 1] : "");
            if (position is Position.AfterWord or Position.AfterLabel)
            {
                family.Add(words[i]);
                continue;
            }

            version.Add(digits);
            if (!isInVersion)
                family.Add(Mark);
        }

        // livepatch-CVE-2030-1111-v2 follows livepatch-CVE-2030-1111.
        if (family is [.., var last, Mark] && IsNumber(last))
            family.RemoveAt(family.Count - 1);
        return new PatchName(string.Join('_', family), version);
    }

    // A version begins with a small number or a date. Bug trackers have numbers of up to seven digits.
    private static Position Advance(Position position, string word, string next) => position switch
    {
        _ when !IsNumber(word) => IsLabel(word) ? Position.AfterLabel : Position.AfterWord,
        Position.InDate => Position.InDate,
        Position.InVersion => word.Length is >= 5 and <= 7 && !IsDate(word) ? Position.AfterWord : Position.InVersion,
        Position.AfterWord when word.Length <= 3 => Position.InVersion,
        Position.AfterWord when IsDate(word) || (IsYear(word) && IsNumber(next) && next.Length <= 2) => Position.InDate,
        // CVEs and advisories have a year and a number.
        _ => IsYear(word) ? Position.AfterLabel : Position.AfterWord,
    };

    // "v2" is a version, but "ext4" is not.
    private static string WithoutPrefix(string word)
    {
        var start = word.AsSpan().IndexOfAnyInRange('0', '9');
        var isVersion = start > 0 && word[..start].ToUpperInvariant() is "V" or "VER" or "VERSION" or "R" or "REV";
        return isVersion && IsNumber(word[start..]) ? word[start..] : word;
    }

    private static bool IsLabel(string word) => word.ToUpperInvariant()
        is "CVE" or "BUG" or "BZ" or "RHBZ" or "BSC" or "ISSUE" or "TICKET" or "CASE" or "JIRA" or "PR" or "PART";

    private static bool IsNumber(string word) => word.Length > 0 && !word.AsSpan().ContainsAnyExceptInRange('0', '9');

    private static bool IsYear(string number) => number is ['2', '0', _, _] or ['1', '9', '9', _];

    // 202601, 20260115, or the same with a time.
    private static bool IsDate(string number) => number.Length % 2 == 0
        && number is ['2', '0', _, _, '0', not '0', ..] or ['2', '0', _, _, '1', <= '2', ..];
}
