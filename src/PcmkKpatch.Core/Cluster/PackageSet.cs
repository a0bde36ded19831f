using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Serialization;

namespace PcmkKpatch.Core.Cluster;

/// <summary>An installed package.</summary>
public sealed record InstalledPackage(string Name, string Version, string Architecture)
{
    public const string Kernel = "kernel";

    /// <summary>Its version and architecture. For a kernel, that is what uname prints.</summary>
    [JsonIgnore]
    public string Release => $"{Version}.{Architecture}";

    /// <summary>Its name, version and architecture, as rpm prints them.</summary>
    [JsonIgnore]
    public string Nevra => $"{Name}-{Release}";

    /// <param name="name">The package.</param>
    /// <param name="release">See <see cref="Release"/>.</param>
    public static InstalledPackage Of(string name, string release) => release.LastIndexOf('.') is >= 0 and var dot
        ? new(name, release[..dot], release[(dot + 1)..])
        : new(name, release, "");

    /// <summary>It has the version of the kernel with that release.</summary>
    public bool IsFromKernel(string release) => release.Split('+')[0] == Release;

    public static bool IsLivePatch(string name) => name.StartsWith("kpatch-patch", StringComparison.Ordinal);

    /// <summary>The kernel, or a package that is built with it under its name.</summary>
    public static bool IsOfKernel(string name) => name.Split('-')[0] == Kernel;

    /// <summary>The text has only characters that rpm allows in a name or version, and is no option.</summary>
    public static bool IsName(string text) => text is [not ('-' or '.'), ..]
        && text.All(c => char.IsAsciiLetterOrDigit(c) || "._+-~^:%{}".Contains(c, StringComparison.Ordinal));
}

/// <summary>
/// The packages of a node, in a text that is short enough to be published: a digest of all, and the versions of those
/// that matter to a cluster.
/// </summary>
/// <param name="Manager">rpm or dpkg.</param>
/// <param name="Digest">It is equal on two nodes if their packages are.</param>
/// <param name="Versions">The newest kernel, and the packages that matter to a cluster.</param>
public sealed record PackageSet(string Manager, string Digest, IReadOnlyList<(string Name, string Version)> Versions)
{
    public const string Rpm = "rpm";
    public const string Dpkg = "dpkg";

    private const string Kernel = "kernel";
    private const int DigestLength = 8;

    // Old kernels and their live patches stay installed, and their number differs between equal nodes. The newest
    // kernel is listed by itself. rpm also lists the keys of repositories.
    private static readonly string[] s_notCompared =
        [Kernel, "linux-image", "linux-headers", "linux-modules", "kpatch-patch", "gpg-pubkey"];

    private static readonly string[] s_ofClusters =
    [
        "pacemaker", "corosync", "sbd", "pcs", "crmsh", "resource-agents", "fence-agents-common", "fence-agents",
        "dlm", "dlm-controld", "gfs2-utils", "kpatch",
    ];

    /// <summary>The text for the attribute.</summary>
    public string Text
    {
        get
        {
            var versions = Versions.Select(package => $"{package.Name}={CibText.Escape(package.Version)}");
            return string.Join(' ', versions.Prepend($"{Manager}={Digest}"));
        }
    }

    public static PackageSet Of(string manager, IEnumerable<InstalledPackage> packages, string newestKernel)
    {
        var compared = packages.Where(package => !s_notCompared.Any(
            prefix => package.Name.StartsWith(prefix, StringComparison.Ordinal))).ToList();
        var lines = compared.Select(package => $"{package.Name} {package.Version} {package.Architecture}\n");
        var all = string.Concat(lines.Order(StringComparer.Ordinal));
        var digest = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(all)))[..DigestLength];
        var versions =
            from name in s_ofClusters
            let package = compared.Find(package => package.Name == name)
            where package is not null
            select (name, package.Version);
        return new PackageSet(manager, digest, [(Kernel, newestKernel), .. versions]);
    }

    /// <summary>Reads what a node published. Null if this version cannot read it.</summary>
    public static PackageSet? Parse(string? text)
    {
        var words = (text ?? "").Split(' ').Select(word => word.Split('=', 2)).ToList();
        if (words.Exists(word => word.Length != 2 || word[0].Length == 0))
            return null;
        var versions = words.Skip(1).Select(word => (word[0], Uri.UnescapeDataString(word[1])));
        return new PackageSet(words[0][0], words[0][1], [.. versions]);
    }

    /// <summary>The versions that the other sets do not have, such as "corosync 3.1.8-1".</summary>
    /// <param name="others">All sets, in the order in which they are named.</param>
    public string DescribeAgainst(IReadOnlyList<PackageSet> others)
    {
        var different = Versions.Where(package => others.Any(other => !other.Versions.Contains(package)))
            .Select(package => $"{package.Name} {package.Version}").ToList();
        if (different.Count > 0)
            return string.Join(", ", different);
        return others[0].Digest == Digest ? "one set" : "another set";
    }

    /// <summary>A command for bash that shows how the packages of two nodes differ.</summary>
    /// <param name="node">The first node. Null if the command is typed there.</param>
    /// <param name="other">The second node.</param>
    public string WriteComparison(string? node, string other)
    {
        // In dpkg's list, the second letter of a line is "i" if the package is installed.
        var (list, format) = Manager == Dpkg
            ? ("dpkg -l", "awk '/^.i/ {print $2, $3}'")
            : ("rpm -qa", "sort");
        string ListOn(string? name) => (name is null ? "" : $"ssh {name.AsWord()} ") + $"{list} | {format}";
        return "diff " + $"<({ListOn(node)}) <({ListOn(other)})";
    }
}
