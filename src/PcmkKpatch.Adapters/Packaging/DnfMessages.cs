using System.Text.Json.Serialization;

namespace PcmkKpatch.Packaging;

/// <summary>A question to ask-dnf.py.</summary>
/// <param name="Ask">The method that answers it.</param>
internal record DnfQuestion(string Ask);

/// <param name="Running">The release of the running kernel.</param>
/// <param name="Core">The name of its package, if none says that it has it.</param>
/// <param name="Modules">The kernel modules that are loaded.</param>
/// <param name="Since">
/// The oldest version of the other parts of a kernel that matters. If the release does not tell that, it is null, and
/// the releases are read from what the packages provide.
/// </param>
internal sealed record ListQuestion(string Running, string Core, IReadOnlyList<string> Modules, string? Since)
    : DnfQuestion("list_kernels");

/// <summary>Which updates a transaction has.</summary>
internal enum UpgradeScope
{
    [JsonStringEnumMemberName("none")]
    None,

    [JsonStringEnumMemberName("all")]
    All,

    [JsonStringEnumMemberName("security")]
    Security,
}

/// <summary>A transaction for dnf's solver. Only one with updates installs weak dependencies.</summary>
internal sealed record ResolveQuestion() : DnfQuestion("resolve")
{
    public UpgradeScope Upgrade { get; init; }

    /// <summary>The updates are only of these packages, as in "dnf upgrade PACKAGE". Empty for all.</summary>
    public IReadOnlyList<string> Names { get; init; } = [];

    /// <summary>With one of these, or of the CVEs, an update counts as with "--advisory" and "--cve".</summary>
    public IReadOnlyList<string> Advisories { get; init; } = [];

    public IReadOnlyList<string> Cves { get; init; } = [];

    /// <summary>For "find_upgrades": the packages of a node, which need not be this one.</summary>
    public IReadOnlyList<InstalledPackage> Packages { get; init; } = [];

    public IReadOnlyList<InstalledPackage> Install { get; init; } = [];

    public IReadOnlyList<InstalledPackage> InstallIfPossible { get; init; } = [];

    public IReadOnlyList<string> Files { get; init; } = [];

    /// <summary>The solver does not see these in the repositories. It still sees what is installed.</summary>
    public IReadOnlyList<InstalledPackage> Hide { get; init; } = [];

    /// <summary>Nor does it see any version of the packages with these names.</summary>
    public IReadOnlyList<string> Keep { get; init; } = [];

    /// <summary>It sees nothing but these in the repositories. Null for no such limit.</summary>
    public IReadOnlyList<InstalledPackage>? Only { get; init; }

    /// <summary>These are removed, if they are installed.</summary>
    public IReadOnlyList<InstalledPackage> Remove { get; init; } = [];

    /// <summary>These, and no others, are removed if they are in the way.</summary>
    public IReadOnlyList<InstalledPackage> MayRemove { get; init; } = [];

    /// <summary>As --nobest.</summary>
    public bool MaySkip { get; init; }
}

internal sealed record PackagesQuestion(string Ask, IReadOnlyList<InstalledPackage> Packages) : DnfQuestion(Ask);

internal sealed record DownloadQuestion(IReadOnlyList<InstalledPackage> Packages, string Folder)
    : DnfQuestion("download");

internal sealed record AdvisoriesQuestion(IReadOnlyList<string> Ids) : DnfQuestion("find_advisories");

/// <param name="Names">The names of the packages that each of your words stands for.</param>
/// <param name="Known">The advisories and CVEs that a repository has.</param>
/// <param name="Kernels">The chosen versions of the kernel's packages, and of live patches.</param>
internal sealed record DnfMatches(
    IReadOnlyDictionary<string, IReadOnlyList<string>> Names, IReadOnlyList<string> Known,
    IReadOnlyList<InstalledPackage> Kernels);

internal sealed record DnfUpgrades(IReadOnlyList<DnfArrival> Upgrades);

/// <summary>What comes instead of an answer. The script ends after it.</summary>
/// <param name="Error">dnf's message.</param>
/// <param name="LockedBy">The process that holds one of dnf's locks.</param>
internal sealed record DnfFailure(PrintedText Error, int? LockedBy);

/// <summary>A package in a repository, or an installed one.</summary>
/// <param name="Id">Its name, version and architecture.</param>
/// <param name="Built">When it was built, in seconds since 1970.</param>
/// <param name="Repository">Where it is.</param>
/// <param name="Releases">The kernels that it has, or that its live patch is for.</param>
/// <param name="Modules">The loaded modules that it has.</param>
/// <param name="IsAllowed">No exclusion and no version lock hides it. For a live patch, only a lock counts.</param>
/// <param name="IsInUpdates">"dnf upgrade" sees it.</param>
/// <param name="Fits">The versions of the kernels that have what its modules require. Null if it does not say.</param>
internal sealed record DnfPackage(
    InstalledPackage Id, long Built, string Repository, IReadOnlyList<string> Releases, IReadOnlyList<string> Modules,
    bool IsAllowed, bool IsInUpdates, IReadOnlyList<string>? Fits = null)
{
    [JsonIgnore]
    public bool IsInstalled => Repository == "@System";
}

/// <summary>An advisory, once for each of its packages.</summary>
internal sealed record DnfAdvisory(
    InstalledPackage Id, string Advisory, bool IsSecurity, string Severity, long Updated,
    IReadOnlyList<string> References)
{
    public CveSeverity? ParseSeverity() => EnumText.Parse<CveSeverity>(Severity.ToLowerInvariant());

    public PackageFix ToFix() => new(Id, PlainText.Clean(Advisory, 40), ParseSeverity(), ListCves());

    public IReadOnlyList<string> ListCves() =>
        [.. References.Where(reference => CveText.FindAll(reference) is [var id] && id == reference).Distinct()];
}

/// <param name="HasAdvisories">Some advisory is about one of the packages, in any version.</param>
/// <param name="Fixes">The security advisories about newer versions.</param>
internal sealed record DnfFixes(bool HasAdvisories, IReadOnlyList<DnfAdvisory> Fixes);

/// <param name="Offered">The packages that a repository has.</param>
/// <param name="Hidden">Those of them that an exclusion or a version lock hides.</param>
internal sealed record DnfOffers(IReadOnlyList<InstalledPackage> Offered, IReadOnlyList<InstalledPackage> Hidden);

/// <param name="Name">Its id.</param>
/// <param name="Answers">False if dnf goes on without it, because of skip_if_unavailable.</param>
/// <param name="Made">When it made its metadata, in seconds since 1970.</param>
/// <param name="Checked">When dnf last asked it for newer metadata.</param>
internal sealed record DnfRepository(string Name, bool Answers, long Made, long Checked);

/// <param name="Core">The package that has the kernels of the running kind.</param>
/// <param name="Kernels">The packages whose names begin with "kernel".</param>
/// <param name="Patches">Every version of every package with live patches.</param>
/// <param name="Drivers">Every version of the other packages that have a loaded module.</param>
/// <param name="Advisories">Those about the kernels of the running kind, and about live patches.</param>
/// <param name="Repositories">The enabled ones.</param>
internal sealed record DnfList(
    string Core, IReadOnlyList<DnfPackage> Kernels, IReadOnlyList<DnfPackage> Patches,
    IReadOnlyList<DnfPackage> Drivers, IReadOnlyList<DnfAdvisory> Advisories,
    IReadOnlyList<DnfRepository> Repositories);

internal sealed record DnfUpgrade(InstalledPackage Id, string Repository);

/// <param name="WithPackages">The repositories that have any version of a package that is installed here.</param>
/// <param name="WithAdvisories">Those that have an advisory about such a package.</param>
/// <param name="Upgrades">The newest version of each package that has an update.</param>
internal sealed record DnfSources(
    IReadOnlyList<string> WithPackages, IReadOnlyList<string> WithAdvisories, IReadOnlyList<DnfUpgrade> Upgrades);

/// <param name="Id">The package.</param>
/// <param name="Bytes">The size of its file.</param>
/// <param name="IsInstallOnly">It is installed beside its other versions, as a kernel is.</param>
/// <param name="IsDependency">It only comes because another package requires or recommends it.</param>
internal sealed record DnfArrival(InstalledPackage Id, long Bytes, bool IsInstallOnly, bool IsDependency);

/// <param name="Id">The newest version, which is not installed.</param>
/// <param name="Reason">The solver's words. Null if an exclusion or a version lock hides it.</param>
internal sealed record DnfSkip(InstalledPackage Id, PrintedText? Reason);

/// <param name="Id">The package.</param>
/// <param name="Name">Its file in the folder of the question.</param>
/// <param name="Distrust">What is wrong with its signature. Empty if nothing is.</param>
internal sealed record DnfFile(InstalledPackage Id, string Name, PrintedText Distrust);

internal sealed record DnfFiles(IReadOnlyList<DnfFile> Files);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, UseStringEnumConverter = true,
    RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(DnfQuestion))]
[JsonSerializable(typeof(ListQuestion))]
[JsonSerializable(typeof(ResolveQuestion))]
[JsonSerializable(typeof(PackagesQuestion))]
[JsonSerializable(typeof(DownloadQuestion))]
[JsonSerializable(typeof(AdvisoriesQuestion))]
[JsonSerializable(typeof(DnfMatches))]
[JsonSerializable(typeof(DnfUpgrades))]
[JsonSerializable(typeof(DnfFixes))]
[JsonSerializable(typeof(DnfOffers))]
[JsonSerializable(typeof(DnfFailure))]
[JsonSerializable(typeof(DnfList))]
[JsonSerializable(typeof(DnfSources))]
[JsonSerializable(typeof(DnfTransaction))]
[JsonSerializable(typeof(DnfFiles))]
internal sealed partial class DnfJson : JsonSerializerContext;
