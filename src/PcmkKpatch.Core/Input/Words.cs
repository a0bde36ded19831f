namespace PcmkKpatch.Core;

/// <summary>The reader of yes and no.</summary>
public static class Booleans
{
    /// <summary>Reads the words of Pacemaker and of systemd, in any letter case. Null for any other word.</summary>
    public static bool? Read(string text) => text.Trim().ToUpperInvariant() switch
    {
        "YES" or "Y" or "TRUE" or "T" or "ON" or "1" => true,
        "NO" or "N" or "FALSE" or "F" or "OFF" or "0" => false,
        _ => null,
    };
}

/// <summary>Finds the node, resource or issue that you have named.</summary>
public static class Names
{
    // More changes than these make another word, and no misspelling.
    private const int MostEdits = 2;

    /// <summary>That very name, or else the only one that differs in letter case. Null if there is none.</summary>
    public static string? Find(string typed, IEnumerable<string> known) => FindOnly(
        typed, [.. known], name => name.Equals(typed, StringComparison.OrdinalIgnoreCase));

    /// <summary>The same for nodes. One of the two names may also lack its domain.</summary>
    public static string? FindNode(string typed, IEnumerable<string> known)
    {
        // The first number of an address is no host name.
        static bool IsShortFor(string host, string name) =>
            name.StartsWith($"{host}.", StringComparison.OrdinalIgnoreCase) && host.Any(char.IsLetter);
        List<string> names = [.. known];
        return Find(typed, names) ?? FindOnly(typed, names, name => IsShortFor(typed, name) || IsShortFor(name, typed));
    }

    /// <summary>For a message: the name that you may have misspelt. Null if none is near.</summary>
    public static string? FindNearest(string typed, IEnumerable<string> known) => known
        .Where(name => Math.Abs(name.Length - typed.Length) <= MostEdits)
        .Select(name => (Name: name, Edits: Spelling.CountEdits(typed.ToUpperInvariant(), name.ToUpperInvariant())))
        .Where(near => near.Edits <= MostEdits).OrderBy(near => near.Edits).FirstOrDefault().Name;

    private static string? FindOnly(string typed, List<string> known, Func<string, bool> matches)
    {
        if (known.Contains(typed))
            return typed;
        return known.Where(matches).Distinct().ToList() is [var only] ? only : null;
    }
}

/// <summary>The reader of parameters that are lists.</summary>
internal static class Lists
{
    /// <summary>Between names, which contain none of these.</summary>
    public const string BetweenNames = ",; \n";

    /// <summary>Parameters are stored in the run's journal, which has limited space.</summary>
    public const int Longest = 4000;

    /// <summary>The parts of a list. Empty ones, as after a last separator, are left out.</summary>
    /// <param name="text">The list.</param>
    /// <param name="separators">The characters that may stand between two parts.</param>
    public static IReadOnlyList<string> Split(string text, string separators) =>
    [
        .. text.Split([.. separators]).Select(AdminText.Normalize)
            .SelectMany(part => part.Split([.. separators], StringSplitOptions.RemoveEmptyEntries)),
    ];

    /// <summary>Reads a list, one part after the other. An empty list is valid.</summary>
    /// <param name="text">The list.</param>
    /// <param name="separators">The characters that may stand between two parts.</param>
    /// <param name="example">A valid list, for the error message.</param>
    /// <param name="take">Takes one part. Returns what is wrong with it, or null.</param>
    /// <returns>What is wrong with the first invalid part; null if the list is valid.</returns>
    public static string? Read(string text, string separators, string example, Func<string, string?> take)
    {
        if (text.Length > Longest)
            return $"it is longer than {Longest} characters";
        var problem = Split(text, separators) switch
        {
            _ when text.Any(letter => char.IsControl(letter) && letter is not ('\t' or '\r' or '\n')) =>
                "it contains a control character",
            // A template whose variables are empty gives this.
            [] when !string.IsNullOrWhiteSpace(text) => "it has nothing but separators",
            var parts => parts.Select(take).FirstOrDefault(why => why is not null),
        };
        return problem is null ? null : $"{problem}; write for example {example}";
    }
}
