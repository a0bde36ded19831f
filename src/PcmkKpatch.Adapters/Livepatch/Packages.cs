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
    private const string VersionLocked = "\"dnf versionlock\" does not allow it";

    // The worker asks dnf again after the first two, the agent starts a worker for that after the last two.
    private static readonly TimeSpan s_answerLasts = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan s_failureLasts = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_agentsAnswerLasts = TimeSpan.FromHours(1);
    private static readonly TimeSpan s_agentsFailureLasts = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan s_longestFailure = TimeSpan.FromDays(7);
    private static readonly TimeSpan s_queryDeadline = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan s_downloadDeadline = TimeSpan.FromMinutes(10);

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

    /// <summary>The worker should ask for the newest package: dnf's last answer is old, or about another one.</summary>
    public bool IsQueryDue(string release) =>
        Last(release) is not { Wanted: null } known || IsOld(known, s_agentsAnswerLasts, s_agentsFailureLasts);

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
            if (Rpm.IsInstalled(id.Package))
                return null;
            var file = FileOf(id);
            // The file may have been deleted since it was downloaded.
            if (!File.Exists(file) && Ask(DnfView.WithoutExclusions, dnf => Download(dnf, id)) is { } refusal)
                return refusal.Why;
            var transaction = Ask(DnfView.Files, dnf => dnf.Resolve(new ResolveQuestion { Files = [file] }));
            if (transaction.DescribeProblem() is { } why)
                return why;
            if (transaction.DescribeOthers(id.Name) is { } others)
                return $"it would no longer be installed alone: {others}";
            // Until here, dnf and rpm have only read, but they are not killed either. On RHEL 8, that can damage the
            // database of packages: https://github.com/NethServer/dev/issues/5440.
            if (mustEnd is not null && Fact.IsTrue(mustEnd))
                return "this node must return to service first";
            Dnf.InstallPatch(file);
            return Rpm.IsInstalled(id.Package) ? null : "dnf says that it is installed, but rpm says that it is not";
        }
        catch (Exception e) when (Failures.IsOfReading(e))
        {
            return e.Message;
        }
    }

    /// <summary>Extracts the module of a package that was downloaded, and returns its file.</summary>
    public static string Extract(PatchModule patch, ScratchFolder folder) =>
        PackageFile.Extract(FileOf(patch.Package!), patch.Path, folder);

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
            var answer = Ask(DnfView.WithoutExclusions, dnf => ReadOffer(dnf, release, wanted, before));
            return answer with { Answered = uptime() };
        }
        catch (Exception e) when (Failures.IsOfReading(e))
        {
            log.NoPackageNews(e.Message);
            // The old answer stays valid, because a downloaded package needs no repository.
            var last = before ?? new PackageAnswer(release) { Answered = uptime() };
            return last with { Failed = uptime(), Problem = e.Message };
        }
    }

    private static T Ask<T>(DnfView view, Func<DnfSession, T> ask)
    {
        using var dnf = new DnfSession(view, s_queryDeadline, waitsForLocks: false);
        return ask(dnf);
    }

    private static PackageAnswer ReadOffer(DnfSession dnf, string release, string? wanted, PackageAnswer? before)
    {
        var answer = new PackageAnswer(release);
        var kernels = dnf.ListKernels(release);
        var all = kernels.FindPatches(release).ToList();
        List<PackageId> offers =
        [
            .. all.Where(one => !one.IsInstalled).GroupBy(one => one.Id.Name)
                .Select(versions => PackageId.Of(versions.MaxBy(one => one.Id.Version, RpmVersion.Order)!.Id)),
        ];
        if (offers.Count == 0 && kernels.Unavailable.Count > 0)
        {
            var silent = string.Join(", ", kernels.Unavailable);
            throw new ToolFailedException("dnf", null, $"nothing found, but not every repository answers: {silent}");
        }

        if (wanted is not null)
            offers = [PackageId.Parse(wanted)];
        if (offers.Count > 1)
            return answer with { Issue = Catalogue.PatchAmbiguousPackage.With(release, offers) };
        if (offers is not [{ IsEmpty: false } package])
            return answer;
        var installed = all.Find(one => one.IsInstalled && one.Id.Name == package.Name)?.Id;
        if (installed == package.Package)
        {
            ClearDownloads();
            return answer with { Installed = package.ToString() };
        }

        if (installed is not null && RpmVersion.Order.Compare(installed.Version, package.Package.Version) > 0)
            return answer;
        if (!all.Exists(one => one.Id == package.Package && !one.IsAllowed))
            return Prepare(dnf, answer, package, before?.Module);
        // If you have locked the installed version, you want that patch. But the empty package has none.
        var isWanted = installed is not null && PatchFolders.Newest(release) is not PatchChoice.None
            && !all.Exists(one => one.IsAllowed && RpmVersion.Order.Compare(one.Id.Version, installed.Version) > 0);
        return isWanted ? answer : answer with { Issue = Catalogue.PatchTransaction.With(package, VersionLocked) };
    }

    // Checks that the package can be installed alone, downloads it and reads its module.
    private static PackageAnswer Prepare(DnfSession dnf, PackageAnswer answer, PackageId package, PatchModule? known)
    {
        // The node would be drained when dnf notices it.
        if (Dnf.FindWhyReadOnly() is { } readOnly)
            return answer with { Issue = Catalogue.PatchTransaction.With(package, readOnly) };
        var transaction = dnf.Resolve(new ResolveQuestion { Install = [package.Package] });
        if (transaction.DescribeProblem() is { } why)
            return answer with { Issue = Catalogue.PatchTransaction.With(package, why) };
        if (transaction.DescribeOthers(package.Name) is { } others)
            return answer with { Issue = Catalogue.PatchNotAlone.With(package, others) };
        if (known?.Package == package.ToString() && File.Exists(FileOf(package)))
            return answer with { Module = known };
        return Download(dnf, package) is { } refusal ? answer with { Issue = refusal } : ReadModule(answer, package);
    }

    // An older package is deleted only afterwards, because a run may need it if the download fails.
    private static Issue? Download(DnfSession dnf, PackageId package)
    {
        RootOnly.CreateFolder(Paths.Packages);
        var places = new Dictionary<InstalledPackage, string> { [package.Package] = FileOf(package) };
        if (dnf.Download(places, s_downloadDeadline) is { } distrust)
        {
            ClearDownloads();
            return Catalogue.PatchSignature.With(package, distrust);
        }

        foreach (var path in Directory.GetFiles(Paths.Packages, "*.rpm").Where(path => path != FileOf(package)))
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

        return PackageFile.ReadModule(file, path) switch
        {
            PatchChoice.Found found => answer with { Module = found.Module with { Package = package.ToString() } },
            PatchChoice.Unusable bad => answer with { Issue = bad.Why with { Why = $"{package}: {bad.Why.Why}" } },
            PatchChoice.None => throw new InvalidOperationException($"{path}: neither read nor refused"),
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
