namespace PcmkKpatch.Packaging;

/// <summary>
/// Reads a package file without installing it. RHEL 8 to 10 have rpm, rpm2cpio and cpio on every node.
/// </summary>
internal static class PackageFile
{
    /// <summary>The kernel modules in it, also compressed ones.</summary>
    public static IReadOnlyList<string> Modules(string file)
    {
        var paths = Tool.Run("rpm", ["-q", "-p", "-l", file])
            .Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        return [.. paths.Where(path => path[0] == '/' && PatchFolders.IsModule(path))];
    }

    /// <summary>Reads one of its modules. Its path stays the one that it has when it is installed.</summary>
    public static PatchChoice ReadModule(string file, string path)
    {
        using var scratch = new ScratchFolder();
        using var module = Files.Open(Extract(file, path, scratch));
        return ModuleReader.Read(module, path);
    }

    /// <summary>Extracts one of its files into that folder, and returns where it is.</summary>
    public static string Extract(string file, string path, ScratchFolder folder)
    {
        var (archive, target) = (folder.At("archive"), folder.At(Path.GetFileName(path)));
        Write(archive, "rpm2cpio", file);
        Write(target, "cpio", "--quiet", "--extract", "--to-stdout", $"--file={archive}", $".{path}");
        return target;
    }

    private static void Write(string target, string tool, params string[] arguments)
    {
        if (Tool.TryRun(tool, arguments, outputFile: target) is { ExitCode: not 0 } answer)
            throw Tool.Failed(tool, arguments, answer);
    }
}

/// <summary>The security flaws that a patch fixes, from the changelog of its package.</summary>
internal static class PatchChangelog
{
    private static readonly TimeSpan s_deadline = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Reads them from rpm. Returns null if there is no rpm, or if the package is not installed and no package owns the
    /// file.
    /// </summary>
    /// <param name="patch">The patch.</param>
    /// <param name="file">The file of its module; null if it is unknown.</param>
    public static FixedCves? ReadCves(RolledPatch patch, string? file)
    {
        if (Tool.Find("rpm") is null)
            return null;
        string? changelog = null;
        // The name may come from the CIB, which can contain anything.
        if (patch.Package is { } package && InstalledPackage.IsName(package))
            changelog = Query(package);
        if (changelog is null && file is ['/', ..])
            changelog = Query("-f", file);
        return changelog is null ? null : FixedCves.Of(changelog, patch.Name, patch.From);
    }

    // Returns null if rpm fails. The report is useful without it.
    private static string? Query(params string[] package) =>
        Fact.Try(() => Tool.Run("rpm", ["-q", "--changelog", .. package], s_deadline)).OrNull();
}
