namespace PcmkKpatch.Packaging;

/// <summary>What rpm says about installed packages and about files.</summary>
internal static class Rpm
{
    private const string Format = "package|%{name}|%{evr}|%{arch}|%{installtime}\n";
    private static readonly TimeSpan s_deadline = TimeSpan.FromMinutes(5);

    /// <exception cref="ToolFailedException">The database cannot be read, or is empty.</exception>
    public static IReadOnlyList<InstalledPackage> ReadInstalled() => ReadInventory().Packages;

    /// <inheritdoc cref="ReadInstalled"/>
    public static Inventory ReadInventory() => QueryTimes(["--all"]) is { Count: > 0 } packages
        ? new(packages)
        : throw new ToolFailedException("rpm --query --all", 0, "it lists no packages");

    /// <summary>When the database was last written, without a process. Null if there is none.</summary>
    public static DateTime? ReadLastChange()
    {
        // RHEL 8 has the second one. pcmk-kpatch-wake.path watches both.
        foreach (var path in (ReadOnlySpan<string>)["/var/lib/rpm/rpmdb.sqlite", "/var/lib/rpm/Packages"])
        {
            if (new FileInfo(path) is { Exists: true } file)
                return file.LastWriteTimeUtc;
        }

        return null;
    }

    /// <summary>Why rpm does not manage this node. Null if it does. To list all packages takes much longer.</summary>
    public static string? FindWhyUnused() =>
        Fact.Try(() => Query(["rpm"])).Unknown is null ? null : Fact.Try(ReadInstalled).Unknown;

    /// <summary>The package that has installed this file, in its exact version. Null if none has.</summary>
    public static string? FindOwner(string path) =>
        Fact.Try(() => Query(["--file", path])).OrNull() is [var owner] ? PackageId.Of(owner).ToString() : null;

    /// <summary>Exactly this version is installed.</summary>
    public static bool IsInstalled(InstalledPackage package) => Query(["--all", package.Name]).Contains(package);

    /// <summary>Those of these files whose digests are right. Their signatures were checked at the download.</summary>
    public static IReadOnlySet<string> FindIntact(IReadOnlyList<string> files)
    {
        string[] check = ["--checksig", "--nosignature", "--define", "_pkgverify_level digest"];
        var lines = files.Count == 0 ? "" : Tool.TryRun("rpm", [.. check, .. files], s_deadline).Output;
        return lines.Split('\n').Select(line => line.Split(": ")).Where(words => words is [_, "digests OK"])
            .Select(words => words[0]).ToHashSet();
    }

    private static List<InstalledPackage> Query(string[] what) => [.. QueryTimes(what).Keys];

    // dnf has checked the signatures at the download, and they take most of the time.
    private static Dictionary<InstalledPackage, DateTimeOffset> QueryTimes(string[] what)
    {
        string[] query = ["--query", "--nosignature", "--nodigest", "--queryformat", Format];
        var answer = Tool.TryRun("rpm", [.. query, .. what], s_deadline);
        if (answer.ExitCode != 0)
            throw Tool.Failed("rpm", ["--query", what[0]], answer);
        var times = new Dictionary<InstalledPackage, DateTimeOffset>();
        foreach (var line in answer.Output.Split('\n'))
        {
            if (line.Split('|') is ["package", var name, var version, var architecture, var time])
            {
                _ = uint.TryParse(time, out var seconds);
                times[new(name, WithoutZero(version), architecture)] = DateTimeOffset.FromUnixTimeSeconds(seconds);
            }
        }

        return times;
    }

    // dnf prints no epoch of 0.
    private static string WithoutZero(string version) => version is ['0', ':', .. var rest] ? rest : version;
}
