namespace PcmkKpatch.Updates;

/// <summary>What rpm says about installed packages and about files.</summary>
internal static class Rpm
{
    private const string Format = "package|%{name}|%{evr}|%{arch}\n";
    private static readonly TimeSpan s_deadline = TimeSpan.FromMinutes(5);

    public static bool IsLivePatch(string name) => name.StartsWith("kpatch-patch", StringComparison.Ordinal);

    /// <exception cref="ToolFailedException">The database cannot be read, or is empty.</exception>
    public static IReadOnlyList<InstalledPackage> ReadInstalled() => Query(["--all"]) is { Count: > 0 } packages
        ? packages
        : throw new ToolFailedException("rpm --query --all", 0, "it lists no packages");

    /// <summary>The package that has installed this file, in its exact version. Null if none has.</summary>
    public static string? FindOwner(string path) =>
        PackageId.ParseAll(Tool.TryRun("rpm", ["--query", "--queryformat", PackageId.Format, "--file", path]).Output)
            is [var owner] ? owner.ToString() : null;

    /// <summary>The package in each file.</summary>
    public static IReadOnlyList<(string Path, InstalledPackage Package)> ReadFiles(IReadOnlyList<string> files)
    {
        var packages = files.Count == 0 ? [] : Query(["--package", "--nomanifest", .. files]);
        return packages.Count == files.Count
            ? [.. files.Zip(packages)]
            : throw new ToolFailedException("rpm --query --package", 0, "it did not read each file");
    }

    // dnf has checked the signatures at the download, and they take most of the time.
    private static List<InstalledPackage> Query(string[] what)
    {
        string[] query = ["--query", "--nosignature", "--nodigest", "--queryformat", Format];
        var answer = Tool.TryRun("rpm", [.. query, .. what], s_deadline);
        if (answer.ExitCode != 0)
            throw Tool.Failed("rpm", ["--query", what[0]], answer);
        return
        [
            .. answer.Output.Split('\n').Select(line => line.Split('|')).Where(words => words is ["package", _, _, _])
                .Select(words => new InstalledPackage(words[1], WithoutZero(words[2]), words[3])),
        ];
    }

    // dnf prints no epoch of 0.
    private static string WithoutZero(string version) => version is ['0', ':', .. var rest] ? rest : version;
}
