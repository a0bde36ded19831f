using System.Text.RegularExpressions;

namespace PcmkKpatch.Core.Kernel;

/// <summary>The order of the versions of packages, such as 1:2.1.9~rc1-1.el9, as rpm has it.</summary>
public sealed partial class RpmVersion : IComparer<string>
{
    public static RpmVersion Order { get; } = new();

    public int Compare(string? x, string? y) =>
        Split(x ?? "").Zip(Split(y ?? ""), ComparePart).FirstOrDefault(order => order != 0);

    // Epoch, version and release.
    private static string[] Split(string text)
    {
        var (colon, hyphen) = (text.IndexOf(':', StringComparison.Ordinal), text.LastIndexOf('-'));
        var end = hyphen > colon ? hyphen : text.Length;
        return [colon < 0 ? "0" : text[..colon], text[(colon + 1)..end], text[end..]];
    }

    private static int ComparePart(string left, string right)
    {
        static IEnumerable<string> Runs(string part) => Run().Matches(part).Select(match => match.Value).Append("");
        return Runs(left).Zip(Runs(right), CompareRun).FirstOrDefault(order => order != 0);
    }

    private static int CompareRun(string left, string right)
    {
        // A tilde marks what comes before a version, and a caret what comes right after it.
        static int Rank(string run) => run switch
        {
            "~" => 0,
            "" => 1,
            "^" => 2,
            _ => char.IsAsciiDigit(run[0]) ? 4 : 3,
        };
        if (Rank(left) != Rank(right))
            return Rank(left) - Rank(right);
        var (ours, theirs) = (left.TrimStart('0'), right.TrimStart('0'));
        return Rank(left) == 4 && ours.Length != theirs.Length
            ? ours.Length - theirs.Length
            : string.CompareOrdinal(ours, theirs);
    }

    [GeneratedRegex("[0-9]+|[A-Za-z]+|[~^]")]
    private static partial Regex Run();
}
