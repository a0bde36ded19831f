namespace PcmkKpatch.Core.Kernel;

/// <summary>
/// A kernel release, as uname -r prints it, in parts that can be compared: 5.14.0-362.8.1.el9_3.x86_64 has the numbers
/// 5.14.0-362.8.1 and the rest .el9_3.x86_64.
/// </summary>
public sealed class KernelRelease
{
    private const int LongestNumber = 9;
    private readonly string _text;

    private KernelRelease(string text, string rest) => (_text, Rest) = (text, rest);

    /// <summary>Sorts releases of one kind, the oldest first.</summary>
    public static IComparer<string> Order { get; } =
        Comparer<string>.Create((one, other) => IsNewer(one, than: other).CompareTo(IsNewer(other, than: one)));

    /// <summary>What follows the numbers: ".el9_3.x86_64", "-amd64".</summary>
    public string Rest { get; }

    /// <summary>
    /// The letters of <see cref="Rest"/>. A kernel can only replace another one of the same kind. Debian's own release
    /// does not count: 6.1.0-50-amd64, 6.12.117+deb13-amd64 and 6.1.0-0.deb11.50-amd64 are of one kind.
    /// </summary>
    public string Kind
    {
        get
        {
            // In Red Hat's names, a + comes later: .el9_5.x86_64+rt-debug.
            var hasDebianRelease = Rest.StartsWith('+') || Rest.StartsWith(".deb", StringComparison.Ordinal);
            var variant = hasDebianRelease ? Rest[(Rest.IndexOf('-', StringComparison.Ordinal) + 1)..] : Rest;
            return string.Concat(variant.Where(char.IsAsciiLetter));
        }
    }

    /// <summary>
    /// The last part of a Red Hat release, with the kernel's variant if there is one: x86_64, x86_64+rt.
    /// </summary>
    public string Architecture => Rest[(Rest.LastIndexOf('.') + 1)..];

    /// <summary>The minor release of RHEL or a rebuild, such as el9_3. Null for other distributions.</summary>
    public string? Minor => Array.Find(Rest.Split('.'), part => part is ['e', 'l', >= '0' and <= '9', ..]);

    /// <summary>Reads a release; null if it does not begin with a number.</summary>
    public static KernelRelease? Parse(string text)
    {
        var at = 0;
        while (true)
        {
            var afterDigits = text.AsSpan(at).IndexOfAnyExceptInRange('0', '9');
            var digits = afterDigits >= 0 ? afterDigits : text.Length - at;
            if (digits is 0 or > LongestNumber)
                return null;
            at += digits;
            var isLast = at + 1 >= text.Length || text[at] is not ('.' or '-') || !char.IsAsciiDigit(text[at + 1]);
            if (isLast)
                return new KernelRelease(text, text[at..]);
            at++;
        }
    }

    /// <summary>It is a release, and has no character that means something to a shell.</summary>
    public static bool IsPlain(string text) =>
        Parse(text) is not null && text.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '-' or '_' or '+');

    /// <summary>True if the kernel belongs to that distribution: "el9" for ".el9.x86_64" and ".el9_3.x86_64".</summary>
    public bool IsOf(string distribution) =>
        Rest.StartsWith($".{distribution}", StringComparison.Ordinal)
        && (Rest.Length == distribution.Length + 1 || Rest[distribution.Length + 1] is '.' or '_');

    /// <summary>
    /// True if a kernel is newer than another one of the same kind. False if a release has an unknown form.
    /// </summary>
    public static bool IsNewer(string release, string than) =>
        Parse(release) is { } candidate && Parse(than) is { } other
        && candidate.IsNewerThan(other) && (candidate.Rest == other.Rest || candidate.Kind == other.Kind);

    /// <summary>
    /// The first kernel of a minor release may only be called el8. But all its kernels share the number after the
    /// hyphen: 4.18.0-513.el8 and 4.18.0-513.5.1.el8_9.
    /// </summary>
    public static bool IsSameMinor(string one, string other) =>
        Parse(one)?.Minor == Parse(other)?.Minor || BaseOf(one) == BaseOf(other);

    /// <summary>
    /// Compares the version, and then what follows its hyphen, as rpm does. So a rebuild is newer: el9_3.0.1 follows
    /// el9_3. For the names of Debian's kernels, dpkg has the same order: +deb13+1 follows +deb13.
    /// </summary>
    public bool IsNewerThan(KernelRelease other)
    {
        var (ours, theirs) = (_text.Split('-', 2), other._text.Split('-', 2));
        var order = Compare(ours[0], theirs[0]);
        return (order != 0 ? order : Compare(ours is [_, var a] ? a : "", theirs is [_, var b] ? b : "")) > 0;
    }

    /// <summary>What all kernels of its minor release begin with: 4.18.0-513.</summary>
    public static string BaseOf(string release) =>
        release.Split('-', 2) is [var version, var build] ? $"{version}-{build.Split('.')[0]}" : release;

    // rpmvercmp(): runs of digits and of letters are compared in turn. Digits are newer than letters, and both are
    // newer than nothing.
    private static int Compare(ReadOnlySpan<char> left, ReadOnlySpan<char> right)
    {
        while (true)
        {
            var ours = TakeRun(ref left);
            var theirs = TakeRun(ref right);
            if (ours.IsEmpty || theirs.IsEmpty)
                return ours.Length - theirs.Length;
            var isNumber = char.IsAsciiDigit(ours[0]);
            if (isNumber != char.IsAsciiDigit(theirs[0]))
                return isNumber ? 1 : -1;
            ours = ours.TrimStart('0');
            theirs = theirs.TrimStart('0');
            var order = isNumber && ours.Length != theirs.Length
                ? ours.Length - theirs.Length
                : ours.SequenceCompareTo(theirs);
            if (order != 0)
                return order;
        }
    }

    private static ReadOnlySpan<char> TakeRun(scoped ref ReadOnlySpan<char> text)
    {
        var start = 0;
        while (start < text.Length && !char.IsAsciiLetterOrDigit(text[start]))
            start++;
        var end = start;
        while (end < text.Length && char.IsAsciiLetterOrDigit(text[end])
            && char.IsAsciiDigit(text[end]) == char.IsAsciiDigit(text[start]))
            end++;
        var run = text[start..end];
        text = text[end..];
        return run;
    }
}
