namespace PcmkKpatch.Host;

/// <summary>
/// What "pcmk-kpatch self-check" found out for the other nodes, and for a run that reboots this one. Reading it takes
/// seconds, so it is kept in a file, and the agent or the worker publishes it. The file has plain lines, because the
/// agent reads it in every monitor.
/// </summary>
/// <param name="Packages">The text of the <see cref="PackageSet"/>. Null if it could not be read.</param>
/// <param name="NextKernel">The kernel that this node starts at its next boot. Null if it is unknown.</param>
/// <param name="WhyNoPatches">
/// Why no live patch for that kernel is known. Null if there are some, or if dnf is not installed.
/// </param>
/// <param name="Reboot">The text of the <see cref="RebootNeed"/>. Null if the kernel could not be read.</param>
internal sealed record NodeFacts(string? Packages, string? NextKernel, string? WhyNoPatches, string? Reboot)
{
    private const string PackagesKey = "packages";
    private const string NextKernelKey = "next-kernel";
    private const string WhyNoPatchesKey = "no-patches";
    private const string RebootKey = "reboot";
    private const string DifferenceKey = "packages-differ";
    private const string SecurityKey = "security";
    private const string ApprovedKey = "approved";

    /// <summary>The text of the <see cref="SecurityUpdates"/>. Null if they are unknown.</summary>
    public string? Security { get; init; }

    /// <summary>The digest of the approved file, and what this node lacks of it. Null if it lacks nothing.</summary>
    public string? Approved { get; init; }

    /// <summary>The nodes have different packages. Null if that is unknown.</summary>
    public bool? HaveDifferentPackages { get; init; }

    /// <summary>Null if this node has not checked itself since its boot.</summary>
    public static NodeFacts? Read()
    {
        var facts = Files.ReadPairs(Paths.Facts);
        string? Find(string key) => facts.GetValueOrDefault(key) is { Length: > 0 } value ? value : null;
        return facts.Count == 0
            ? null
            : new NodeFacts(Find(PackagesKey), Find(NextKernelKey), Find(WhyNoPatchesKey), Find(RebootKey))
            {
                HaveDifferentPackages = Find(DifferenceKey) is { } differ ? differ == bool.TrueString : null,
                Security = Find(SecurityKey),
                Approved = Find(ApprovedKey),
            };
    }

    public void Write() => Files.WritePairs(Paths.Facts, new Dictionary<string, string>
    {
        [PackagesKey] = Packages ?? "",
        [NextKernelKey] = NextKernel ?? "",
        [WhyNoPatchesKey] = WhyNoPatches ?? "",
        [RebootKey] = Reboot ?? "",
        [DifferenceKey] = HaveDifferentPackages?.ToString() ?? "",
        [SecurityKey] = Security ?? "",
        [ApprovedKey] = Approved ?? "",
    });
}

/// <summary>Lists the packages of this node.</summary>
internal static class PackageList
{
    private const string RpmFormat = "installed|%{name}|%{evr}|%{arch}\n";
    private const string DpkgFormat = "${db:Status-Status}|${Package}|${Version}|${Architecture}\n";
    private const string DpkgStatus = "/var/lib/dpkg/status";

    /// <exception cref="ToolFailedException">Neither dpkg nor rpm can list them.</exception>
    public static PackageSet Read(string newestKernel)
    {
        if (ReadFromDpkg() is { Count: > 0 } packages)
            return PackageSet.Of(PackageSet.Dpkg, packages, newestKernel);
        var installed = Parse(Tool.Run("rpm", ["-q", "-a", "--queryformat", RpmFormat]));
        return installed.Count > 0
            ? PackageSet.Of(PackageSet.Rpm, installed, newestKernel)
            : throw new ToolFailedException("rpm -q -a", 0, "it lists no packages");
    }

    /// <summary>False if dpkg manages that kernel.</summary>
    public static bool IsFromRpm(string release) => KernelRelease.Parse(release)?.Minor is not null || !UsesDpkg();

    /// <summary>True if dpkg manages the packages of this node. Reads only as far as the first of them.</summary>
    public static bool UsesDpkg() => Tool.Find("dpkg-query") is not null && File.Exists(DpkgStatus)
        && File.ReadLines(DpkgStatus).Any(line => line.StartsWith("Status: ", StringComparison.Ordinal)
            && line.EndsWith(" installed", StringComparison.Ordinal));

    // dpkg and rpm can both be installed, but only one of them has packages. dpkg comes first, because on Debian rpm
    // would create a database.
    private static List<InstalledPackage> ReadFromDpkg() => Tool.Find("dpkg-query") is null
        ? []
        : Parse(Tool.TryRun("dpkg-query", ["--show", $"--showformat={DpkgFormat}"]).Output);

    // dpkg also lists packages that were removed, but left configuration files.
    private static List<InstalledPackage> Parse(string output) =>
    [
        .. output.Split('\n').Select(line => line.Split('|'))
            .Where(words => words is ["installed", _, _, _])
            .Select(words => new InstalledPackage(words[1], words[2], words[3])),
    ];
}
