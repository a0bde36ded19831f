namespace PcmkKpatch.Packaging;

/// <summary>A package in exactly one version. Its text is what rpm and dnf call a NEVRA.</summary>
internal sealed record PackageId(string Name, string Epoch, string Version, string Release, string Arch)
{
    /// <summary>
    /// kpatch-patch-…-0-0 has no patch. It only exists so that later patches are offered as upgrades.
    /// </summary>
    public bool IsEmpty => Version == "0" && (Release == "0" || Release.StartsWith("0.", StringComparison.Ordinal));

    /// <summary>The same as rpm and dnf list it.</summary>
    public InstalledPackage Package => new(Name, $"{(Epoch == "0" ? "" : Epoch + ":")}{Version}-{Release}", Arch);

    /// <exception cref="ToolFailedException">rpm does not allow that name or version.</exception>
    public static PackageId Of(InstalledPackage package)
    {
        // A repository's list is not signed as its packages are, and this text becomes an argument and a file name.
        var text = $"{package.Name}-{package.Version}.{package.Architecture}";
        return InstalledPackage.IsName(text)
            ? Parse(text)
            : throw new ToolFailedException(
                "dnf", null, new PrintedText(text).KeepAfter("invalid package name", "dnf"));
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

    public override string ToString() => $"{Name}-{Package.Version}.{Arch}";
}
