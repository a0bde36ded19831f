using System.Text.Json;
using Microsoft.Extensions.Logging;
using Mono.Unix.Native;

namespace PcmkKpatch.Livepatch;

/// <summary>
/// patch=package. The package that dnf offers for the running kernel is downloaded and inspected before anything is
/// drained. So every gate checks exactly the module that the package would install, and the drained node needs no
/// network.
/// </summary>
/// <param name="log">Gets queries that fail.</param>
/// <param name="uptime">The time since boot.</param>
internal sealed class Packages(ILogger log, Func<TimeSpan> uptime) : IPackages
{
    // The worker asks dnf again after the first two, the agent starts a worker for that after the last two.
    private static readonly TimeSpan s_answerLasts = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan s_failureLasts = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_agentsAnswerLasts = TimeSpan.FromHours(1);
    private static readonly TimeSpan s_agentsFailureLasts = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan s_longestFailure = TimeSpan.FromDays(7);
    private static readonly string s_newFolder = Path.Combine(Paths.Packages, "new");

    /// <summary>The patch in the wanted package, or the newest. Asks dnf if its last answer is too old.</summary>
    public PatchChoice Find(string release, string? wanted = null)
    {
        var known = Last(release) is { } last && last.Wanted == wanted ? last : null;
        if (known is null || IsOld(known, s_answerLasts, s_failureLasts))
        {
            known = Ask(release, wanted, known) with { Wanted = wanted };
            known.Write(Paths.Package);
        }

        return known.Choice();
    }

    /// <summary>The newest patch for that kernel, as far as it is known without asking dnf.</summary>
    public static PatchChoice Known(string release) => Last(release)?.Choice() ?? PatchFolders.Newest(release);

    /// <summary>dnf's last answer is so old that the worker should ask again.</summary>
    public bool IsQueryDue(string release) =>
        Last(release) is not { } known || IsOld(known, s_agentsAnswerLasts, s_agentsFailureLasts);

    /// <summary>Why dnf did not answer the last time; null if it did.</summary>
    public static string? Problem(string release) => Last(release) is { Failed: not null } known ? known.Problem : null;

    /// <summary>
    /// Since when dnf has failed, in a sentence. Null if it has answered in the last week, or if the parameter patch is
    /// not "package" any more.
    /// </summary>
    public static string? LastingProblem(string patch, string release)
    {
        if (!Parameters.IsPackage(patch) || Last(release) is not { Answered: { } answered, Failed: { } failed })
            return null;
        var now = ThisHost.Now();
        var since = now.Wall - now.Uptime + answered;
        return failed - answered > s_longestFailure ? $"dnf has not answered since {since:yyyy-MM-dd}" : null;
    }

    // The time of the last change of its inode. rpm and "cp -p" set the time of modification to that of the build.
    public DateTimeOffset? ReadArrival(PatchModule patch)
    {
        var file = patch.Package is { } package && !File.Exists(patch.Path) ? FileOf(package) : patch.Path;
        return Syscall.stat(file, out var status) == 0 ? DateTimeOffset.FromUnixTimeSeconds(status.st_ctime) : null;
    }

    public string? Install(string package, Func<bool>? mustEnd = null)
    {
        try
        {
            var id = PackageId.Parse(package);
            if (Dnf.IsInstalled(id))
                return null;
            var file = FileOf(id);
            // The file may have been deleted since it was downloaded.
            if (!File.Exists(file) && Download(id) is { } refusal)
                return refusal.Why;
            if (Dnf.TryFromFile(file, out var why) is not { } transaction)
                return why;
            if (!transaction.IsAlone(id.Name))
                return $"it would no longer be installed alone: {transaction.Others(id.Name)}";
            // Until here, dnf and rpm have only read, but they are not killed either. On RHEL 8, that can damage the
            // database of packages: https://github.com/NethServer/dev/issues/5440.
            if (mustEnd is not null && FactReader.IsTrue(mustEnd))
                return "this node must return to service first";
            Dnf.Install(file);
            return Dnf.IsInstalled(id) ? null : "dnf says that it is installed, but rpm says that it is not";
        }
        catch (Exception e)
            when (e is ToolFailedException or IOException or UnauthorizedAccessException or FormatException)
        {
            return e.Message;
        }
    }

    /// <summary>The module in a package that was downloaded.</summary>
    public static byte[] ReadContent(PatchModule patch)
    {
        using var folder = new ScratchFolder();
        return PackageFile.Extract(FileOf(patch.Package!), patch.Path, folder.At("archive"));
    }

    private static PackageAnswer? Last(string release) =>
        PackageAnswer.Read(Paths.Package) is { } answer && answer.Kernel == release ? answer : null;

    private bool IsOld(PackageAnswer answer, TimeSpan answerLasts, TimeSpan failureLasts) => answer switch
    {
        { Failed: { } failed } => uptime() - failed > failureLasts,
        { Answered: { } answered } => uptime() - answered > answerLasts,
        _ => true,
    };

    private PackageAnswer Ask(string release, string? wanted, PackageAnswer? before)
    {
        try
        {
            return ReadOffer(release, wanted, before) with { Answered = uptime() };
        }
        catch (Exception e) when (Failures.IsOfToolOrFile(e) || e is FormatException)
        {
            log.NoPackageNews(e.Message);
            // The old answer stays valid, because a downloaded package needs no repository.
            var last = before ?? new PackageAnswer(release) { Answered = uptime() };
            return last with { Failed = uptime(), Problem = e.Message };
        }
    }

    private static PackageAnswer ReadOffer(string release, string? wanted, PackageAnswer? before)
    {
        var answer = new PackageAnswer(release);
        // This also refreshes the metadata.
        var offers = Dnf.Offers(release);
        if (wanted is not null)
            offers = [PackageId.Parse(wanted)];
        if (offers.Count == 0)
            return answer;
        if (offers.Count > 1)
            return answer with { Issue = Catalogue.PatchAmbiguousPackage.With(release, offers) };

        var package = offers[0];
        if (package.IsEmpty)
            return answer;
        if (Dnf.IsInstalled(package))
        {
            ClearDownloads();
            return answer with { Installed = package.ToString() };
        }

        return Prepare(answer, package, before?.Module);
    }

    // Checks that the package can be installed alone, downloads it and reads its module. A package that was downloaded
    // before is checked again, because you may have locked its version since.
    private static PackageAnswer Prepare(PackageAnswer answer, PackageId package, PatchModule? known)
    {
        // In image mode, dnf only fails when it really installs something, and the node would be drained by then.
        if (!Posix.IsWritable("/usr"))
            return answer with { Issue = Catalogue.PatchTransaction.With(package, "/usr is read-only (image mode)") };
        if (Dnf.TryFromRepository(package, out var why) is not { } transaction)
        {
            // If you have locked the installed version, you want that patch. But the empty package has none.
            var isWanted = why == Dnf.VersionLocked && PatchFolders.Newest(answer.Kernel) is not PatchChoice.None
                && Dnf.HasNewestAllowed(package.Name);
            return isWanted ? answer : answer with { Issue = Catalogue.PatchTransaction.With(package, why) };
        }

        if (transaction.Changes.Count == 0 || transaction.IsDowngrade(package.Name))
            return answer;
        if (!transaction.IsAlone(package.Name))
        {
            var others = transaction.Others(package.Name);
            return answer with { Issue = Catalogue.PatchNotAlone.With(package, others) };
        }

        if (known?.Package == package.ToString() && File.Exists(FileOf(package)))
            return answer with { Module = known };
        return Download(package) is { } refusal ? answer with { Issue = refusal } : ReadModule(answer, package);
    }

    // Downloads into a folder of its own, and then moves the whole file to its place. An older package is deleted only
    // then, because a run may need it if the download fails.
    private static Issue? Download(PackageId package)
    {
        RootOnly.CreateFolder(Paths.Packages);
        if (Directory.Exists(s_newFolder))
            Directory.Delete(s_newFolder, recursive: true);
        Directory.CreateDirectory(s_newFolder);
        if (Dnf.Download(package, s_newFolder) is { } distrust)
        {
            ClearDownloads();
            return Catalogue.PatchSignature.With(package, distrust);
        }

        if (Directory.GetFiles(s_newFolder, "*.rpm") is not [var file])
            return Catalogue.PatchNotAlone.With(package, "dnf downloaded several packages");
        var older = Directory.GetFiles(Paths.Packages, "*.rpm");
        File.Move(file, FileOf(package), overwrite: true);
        foreach (var path in older.Where(path => path != FileOf(package)))
            File.Delete(path);
        return null;
    }

    private static PackageAnswer ReadModule(PackageAnswer answer, PackageId package)
    {
        PackageAnswer Unusable(string why) => answer with { Issue = Catalogue.PatchPackage.With(package, why) };

        var file = FileOf(package);
        var modules = PackageFile.Modules(file);
        if (modules.Count == 0)
            return Unusable("holds no kernel module");
        if (modules.Count > 1)
            return Unusable($"holds more than one kernel module: {string.Join(", ", modules)}");
        var path = modules[0];
        var folder = $"{PatchFolders.OfPackages}/{answer.Kernel}";
        if (Path.GetDirectoryName(path) != folder)
            return Unusable($"holds {path}, which is not in {folder}");

        using var module = new MemoryStream(PackageFile.Extract(file, path, Path.Combine(s_newFolder, "archive")));
        Directory.Delete(s_newFolder, recursive: true);
        return ModuleReader.Read(module, path) switch
        {
            PatchChoice.Found found => answer with { Module = found.Module with { Package = package.ToString() } },
            PatchChoice.Unusable bad => answer with { Issue = bad.Why with { Why = $"{package}: {bad.Why.Why}" } },
            _ => throw new InvalidOperationException($"{path}: neither read nor refused"),
        };
    }

    private static void ClearDownloads()
    {
        if (Directory.Exists(Paths.Packages))
            Directory.Delete(Paths.Packages, recursive: true);
    }

    private static string FileOf(PackageId package) => FileOf(package.ToString());

    private static string FileOf(string package) => Path.Combine(Paths.Packages, $"{package}.rpm");
}

/// <summary>
/// dnf's last answer. It is kept until the next boot, because asking dnf is slow. Times are since boot.
/// </summary>
/// <param name="Kernel">The kernel release that it is about.</param>
internal sealed record PackageAnswer(string Kernel)
{
    /// <summary>The package that was asked for; null for the newest one.</summary>
    public string? Wanted { get; init; }

    /// <summary>When dnf last answered. If it never did, when it was first asked.</summary>
    public TimeSpan? Answered { get; init; }

    /// <summary>When dnf failed after that; null if it did not.</summary>
    public TimeSpan? Failed { get; init; }

    /// <summary>Why it failed.</summary>
    public string Problem { get; init; } = "";

    /// <summary>
    /// The module in the package that dnf offers and that is not installed; null if the installed patch is right.
    /// </summary>
    public PatchModule? Module { get; init; }

    /// <summary>Why the offered package cannot be used; null if it can.</summary>
    public Issue? Issue { get; init; }

    /// <summary>The newest package, if it is installed; otherwise null.</summary>
    public string? Installed { get; init; }

    /// <summary>The patch to load according to this answer and to what is installed now.</summary>
    public PatchChoice Choice()
    {
        if (Issue is not null)
            return new PatchChoice.Unusable(Issue);
        if (Module is not null)
            return new PatchChoice.Found(Module);
        var installed = PatchFolders.Newest(Kernel);
        if (installed is not PatchChoice.None)
            return installed;
        if (Installed is null)
            return new PatchChoice.None();
        return new PatchChoice.Unusable(Catalogue.PatchGone.With(Installed, Kernel));
    }

    /// <summary>
    /// Reads the last answer. Returns null if there was none since the boot, or if it cannot be parsed.
    /// </summary>
    public static PackageAnswer? Read(string path)
    {
        try
        {
            return Files.ReadIfThere(path, file => AgentRecords.ReadPackageAnswer(File.ReadAllBytes(file)));
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public void Write(string path) =>
        Files.WriteDurably(path, JsonSerializer.SerializeToUtf8Bytes(this, Records.Default.PackageAnswer));
}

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

    /// <summary>Extracts one of its files.</summary>
    /// <param name="archive">A new file for cpio to read, because our tools have no standard input.</param>
    public static byte[] Extract(string file, string path, string archive)
    {
        File.WriteAllBytes(archive, Read("rpm2cpio", file));
        return Read("cpio", "--quiet", "--extract", "--to-stdout", $"--file={archive}", $".{path}");
    }

    private static byte[] Read(string tool, params string[] arguments)
    {
        var answer = Tool.TryRun(tool, arguments);
        return answer.ExitCode == 0 ? answer.Bytes.ToArray() : throw Tool.Failed(tool, arguments, answer);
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
        if (patch.Package is { } package && PackageId.IsName(package))
            changelog = Query(package);
        if (changelog is null && file is ['/', ..])
            changelog = Query("-f", file);
        return changelog is null ? null : FixedCves.Of(changelog, patch.Name, patch.From);
    }

    // Returns null if rpm fails. The report is useful without it.
    private static string? Query(params string[] package) =>
        FactReader.Try(() => Tool.Run("rpm", ["-q", "--changelog", .. package], s_deadline)).OrNull();
}
