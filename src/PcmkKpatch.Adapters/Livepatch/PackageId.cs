namespace PcmkKpatch.Livepatch;

/// <summary>A package in exactly one version. Its text is what rpm and dnf call a NEVRA.</summary>
internal sealed record PackageId(string Name, string Epoch, string Version, string Release, string Arch)
{
    /// <summary>
    /// The format in which rpm and dnf print a package for us. The first word and the bars tell such a line from the
    /// output of plugins.
    /// </summary>
    public const string Format = Mark + "|%{name}|%{epoch}|%{version}|%{release}|%{arch}\n";

    private const string Mark = "package";

    /// <summary>
    /// kpatch-patch-…-0-0 has no patch. It only exists so that later patches are offered as upgrades.
    /// </summary>
    public bool IsEmpty => Version == "0" && (Release == "0" || Release.StartsWith("0.", StringComparison.Ordinal));

    /// <summary>Finds the packages in what rpm or dnf printed in <see cref="Format"/>, each once.</summary>
    public static IReadOnlyList<PackageId> ParseAll(string output)
    {
        var lines = output.Split('\n').Select(line => line.Trim().Split('|'));
        return [.. lines.Where(words => words.Length == 6 && words[0] == Mark).Select(FromWords).Distinct()];
    }

    /// <summary>Parses the text of a package.</summary>
    /// <exception cref="FormatException">It is not the text of a package.</exception>
    public static PackageId Parse(string text)
    {
        var arch = text.LastIndexOf('.');
        var release = arch > 0 ? text.LastIndexOf('-', arch) : -1;
        var version = release > 0 ? text.LastIndexOf('-', release - 1) : -1;
        if (version <= 0)
            throw new FormatException($"{text} is not a package name with version, release and architecture");
        var words = text[(version + 1)..release].Split(':');
        return new PackageId(
            Name: text[..version],
            Epoch: words.Length > 1 ? words[0] : "0",
            Version: words[^1],
            Release: text[(release + 1)..arch],
            Arch: text[(arch + 1)..]);
    }

    /// <summary>
    /// Checks that a text has only characters that package names have, and cannot be taken for an option.
    /// </summary>
    public static bool IsName(string text) => text.Length > 0 && char.IsAsciiLetterOrDigit(text[0])
        && text.All(c => char.IsAsciiLetterOrDigit(c) || "._+-~^:".Contains(c, StringComparison.Ordinal));

    public override string ToString() => $"{Name}-{(Epoch == "0" ? "" : Epoch + ":")}{Version}-{Release}.{Arch}";

    // A repository's list is not signed as its packages are, and a name from it becomes an argument of dnf and a file
    // name.
    private static PackageId FromWords(string[] words)
    {
        var epoch = words[2] is "(none)" or "" ? "0" : words[2];
        var package = new PackageId(words[1], epoch, words[3], words[4], words[5]);
        var text = package.ToString();
        return IsName(text)
            ? package
            : throw new ToolFailedException(
                "dnf", 0, $"it printed an invalid package name: {PlainText.Clean(text, 100)}");
    }
}
