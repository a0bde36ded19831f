namespace PcmkKpatch.Updates;

/// <summary>What an update would do on this node, according to its repositories.</summary>
/// <param name="Changes">The packages.</param>
/// <param name="Bytes">How large their files are.</param>
/// <param name="Skipped">The packages that stay as they are, because their new versions need another kernel.</param>
internal sealed record UpdatePreview(IReadOnlyList<PackageChange> Changes, long Bytes, IReadOnlyList<string> Skipped);

/// <summary>
/// Finds, downloads and tests the packages of an update with dnf 4. It waits for dnf's locks, because nothing is
/// drained meanwhile. Your exclusions and version locks hold, except for live patches. Each question to rpm and to the
/// repositories is asked once, so use one of these for one task.
/// </summary>
internal sealed class DnfUpdate
{
    /// <summary>
    /// Installs exactly the files that follow. No localpkg_gpgcheck, because they have passed the gpgcheck of their
    /// repositories.
    /// </summary>
    public static readonly string[] FromFiles =
    [
        "install", "-y", "--disablerepo=*", "--disableexcludes=all", "--setopt=install_weak_deps=False",
        "--setopt=localpkg_gpgcheck=False",
    ];

    private const string WithExcluded = "--disableexcludes=all";

    // Without a repository, an update would silently lack its packages. The plugin kpatch would add a live patch.
    private static readonly string[] s_fromRepositories =
        ["--setopt=*.skip_if_unavailable=False", "--disableplugin=kpatch"];

    private static readonly string[] s_exactly =
        ["install", "--best", WithExcluded, "--setopt=strict=True", "--setopt=install_weak_deps=False"];

    private static readonly TimeSpan s_queryDeadline = TimeSpan.FromMinutes(30);
    private static readonly TimeSpan s_downloadDeadline = TimeSpan.FromHours(6);

    private string[] _refresh = ["--refresh"];

    private IReadOnlyList<InstalledPackage> Installed => field ??= Rpm.ReadInstalled();

    private IReadOnlyList<PackageId> OfferedKernels =>
        field ??= PackageId.ParseAll(Query(["repoquery", "--qf", PackageId.Format, "kernel*core"]));

    private IReadOnlyList<string> KernelsWithPatches => field ??=
        [.. DnfOutput.ParsePatches(Query([.. DnfOutput.PatchQuery, WithExcluded])).Select(patch => patch.Kernel)];

    /// <summary>Why this node cannot be updated at all. Null if it can.</summary>
    public static string? FindObstacle()
    {
        if (Dnf.Tools.FirstOrDefault(tool => Tool.Find(tool) is null) is { } missing)
            return $"{missing} is not installed";
        if (FactReader.Try(Rpm.ReadInstalled).Unknown is { } why)
            return $"dnf does not manage its packages: {why}";
        return Posix.IsWritable("/usr") ? null : "/usr is read-only (image mode)";
    }

    /// <summary>With only security updates, the kernel only changes if it has one, and never to an older one.</summary>
    public UpdateKernel ChooseKernel(string running, bool isSecurityOnly)
    {
        var own = new KernelPackages(running, Installed);
        var available = own.FindReleases(Installed.Concat(OfferedKernels.Select(ToInstalled)));
        if (isSecurityOnly)
        {
            var fixes = own.FindReleases(Simulate(["upgrade", "--security"]).Arriving)
                .Concat(own.FindReleases(Installed));
            var hasFix = fixes.Any(release => KernelRelease.IsNewer(release, than: running));
            available = available.Where(release => hasFix && KernelRelease.IsNewer(release, than: running));
        }

        return UpdateKernel.Choose(running, available, KernelsWithPatches);
    }

    /// <param name="running">The release of the running kernel.</param>
    /// <param name="kernel">That of the kernel after the update.</param>
    /// <param name="isSecurityOnly">Only security updates.</param>
    /// <param name="withPatch">Also the package with the live patches for that kernel, if there is one.</param>
    public UpdatePreview Preview(string running, string kernel, bool isSecurityOnly, bool withPatch)
    {
        var own = new KernelPackages(running, Installed);
        // This also keeps kernel-tools and kernel-headers at the version of the kernel.
        List<string> tooNew =
        [
            .. own.FindReleases(OfferedKernels.Select(ToInstalled)).Distinct()
                .Where(release => KernelRelease.IsNewer(release, than: kernel))
                .Select(release => $"--exclude=kernel*-{KernelPackages.VersionOf(release)}.*"),
        ];
        string[] scope = isSecurityOnly ? ["--security"] : [];
        string[] skip = tooNew.Count > 0 ? ["--nobest"] : [];
        var upgrade = Simulate(["upgrade", .. scope, .. skip, .. tooNew, "--exclude=kpatch-patch*"]);
        // The kernel may be older than one that is installed, or have no security update.
        List<string> more = [.. own.FindMissing(kernel, upgrade.Arriving)];
        if (withPatch && KernelsWithPatches.Contains(kernel))
            more.Add($"kpatch-patch = {kernel}");
        var rows = upgrade.Changes.Concat(
            more.Count == 0 ? [] : Simulate(["install", "--best", WithExcluded, .. more]).Changes);
        return Describe(new DnfTransaction([.. rows.DistinctBy(row => (row.Package, row.Version, row.Architecture))]));
    }

    /// <summary>Exactly the versions of that file, also of what they need. Your exclusions do not hold.</summary>
    /// <exception cref="ToolFailedException">One cannot be had, or needs a package that is not in the file.</exception>
    public UpdatePreview Preview(string running, string kernel, Approval approved)
    {
        static string Spell(InstalledPackage one) => $"{one.Name}-{one.Version}.{one.Architecture}";
        if (kernel != running && (kernel != approved.Kernel || KernelRelease.IsNewer(running, than: kernel)))
            throw new FormatException($"this node runs {running}, but another one is to run {kernel}");
        List<InstalledPackage> wanted = [.. approved.FindBehind(Installed)];
        List<string> more = [.. new KernelPackages(running, Installed).FindMissing(kernel, wanted)];
        // Without anything else, the patch needs no update, and no reboot.
        if (wanted.Count + more.Count == 0 && kernel == running)
            return Describe(new DnfTransaction([]));
        if (kernel == approved.Kernel && approved.Patch?.Package is { } patch && !HasAtLeast(PackageId.Parse(patch)))
            more.Add(patch);
        while (true)
        {
            string[] names = [.. wanted.Select(Spell), .. more];
            var found = names.Length == 0 ? new DnfTransaction([]) : Simulate([.. s_exactly, .. names]);
            var other = found.Arriving.Except(approved.Packages).Where(one => !more.Contains(Spell(one))).ToList();
            if (other.Count == 0)
                return Describe(found);
            // dnf takes the newest version of what is needed.
            wanted.AddRange(other.Select(one => approved.Packages.Except(wanted).FirstOrDefault(tested =>
                    (tested.Name, tested.Architecture) == (one.Name, one.Architecture))
                ?? throw new FormatException($"dnf would install {Spell(one)}, which is not approved")).ToList());
        }
    }

    private bool HasAtLeast(PackageId package) => Installed.Any(own => own.Name == package.Name
        && RpmVersion.Order.Compare(own.Version, ToInstalled(package).Version) >= 0);

    private UpdatePreview Describe(DnfTransaction all) => new(
        ToChanges(all),
        all.Changes.Where(row => row.IsArriving).Sum(row => row.Bytes),
        [.. all.Changes.Where(row => row.IsSkipped).Select(row => row.Package).Distinct()]);

    /// <summary>Downloads exactly these versions. dnf checks their signatures, as gpgcheck says.</summary>
    public static void Download(IEnumerable<InstalledPackage> packages, string folder)
    {
        // With -y, dnf imports every key that a repository names. Without gpgkey, only the keys count that rpm has.
        string[] arguments =
        [
            "install", "-y", "--downloadonly", $"--destdir={folder}", "--setopt=*.gpgkey=", "--setopt=strict=True",
            "--setopt=install_weak_deps=False", WithExcluded, .. s_fromRepositories,
            .. packages.Select(package => $"{package.Name}-{package.Version}.{package.Architecture}"),
        ];
        var answer = Run(arguments, s_downloadDeadline);
        if (answer.ExitCode != 0)
            throw new ToolFailedException("the download", null, FindCulprit(answer) + Dnf.Reason(answer));
    }

    /// <summary>rpm's own test of the transaction, which includes the room on each file system.</summary>
    /// <exception cref="ToolFailedException">It is impossible.</exception>
    public IReadOnlyList<PackageChange> Test(IReadOnlyList<string> files)
    {
        if (files.Count == 0)
            return [];
        var answer = Run([.. FromFiles, "--setopt=tsflags=test", .. files], s_queryDeadline);
        if (answer.ExitCode != 0)
            throw new ToolFailedException("the test of the transaction", null, Dnf.Reason(answer));
        var changes = ToChanges(DnfTransaction.Parse(answer.Output));
        KernelPackages.RequireRoomToBoot(changes);
        return changes;
    }

    private static InstalledPackage ToInstalled(PackageId package) =>
        new(package.Name, $"{package.Version}-{package.Release}", package.Arch);

    // dnf names a package with a bad signature or checksum in a line before its error.
    private static string FindCulprit(ToolAnswer answer)
    {
        static bool NamesFile(string line) => line.Contains(".rpm", StringComparison.Ordinal)
            || line.StartsWith("Package ", StringComparison.Ordinal);
        var before = answer.Errors.Split('\n').TakeWhile(line => !line.StartsWith("Error:", StringComparison.Ordinal));
        return before.FirstOrDefault(NamesFile) is { } culprit ? $"{PlainText.Clean(culprit, 150)}. " : "";
    }

    private List<PackageChange> ToChanges(DnfTransaction transaction)
    {
        var installed = Installed.ToLookup(package => package.Name, StringComparer.Ordinal);
        // A package may also change between noarch and an architecture.
        string? FindOld(DnfChange row) => installed[row.Package]
            .OrderByDescending(old => old.Architecture == row.Architecture).FirstOrDefault()?.Version;
        var changes = new List<PackageChange>();
        foreach (var row in transaction.Changes.Where(row => !row.IsSkipped))
        {
            if (!PackageId.IsName($"{row.Package}-{row.Version}.{row.Architecture}") || row.Version.Length == 0)
                throw new ToolFailedException("dnf", 0,
                    $"its table cannot be read at {PlainText.Clean(row.Package, 100)}");
            changes.Add(row.Section.Split(' ')[0] switch
            {
                "Installing" => new(row.Package, row.Architecture, From: null, row.Version),
                "Upgrading" => new(row.Package, row.Architecture, FindOld(row), row.Version),
                "Removing" => new(row.Package, row.Architecture, row.Version, To: null),
                "Replacing" => new(Path.ChangeExtension(row.Package, null), row.Architecture, row.Version, To: null),
                _ => throw new ToolFailedException(
                    "dnf", null, $"an update never does this: {row.Section.ToLowerInvariant()} {row.Package}"),
            });
        }

        return [.. changes.Distinct().OrderBy(change => change.Name, StringComparer.Ordinal)];
    }

    private DnfTransaction Simulate(string[] arguments)
    {
        var answer = AskRepositories([.. arguments, "--assumeno"]);
        return answer.ExitCode == 0 || answer.Errors.Contains("Operation aborted", StringComparison.Ordinal)
            ? DnfTransaction.Parse(answer.Output)
            : throw new ToolFailedException($"dnf {arguments[0]}", null, Dnf.Reason(answer));
    }

    private string Query(string[] arguments) => AskRepositories(arguments) is var answer && answer.ExitCode == 0
        ? answer.Output
        : throw new ToolFailedException($"dnf {arguments[0]}", null, Dnf.Reason(answer));

    // Only the first question refreshes the metadata, so that all get their answers from the same.
    private ToolAnswer AskRepositories(string[] arguments)
    {
        var answer = Run([.. arguments, .. s_fromRepositories, .. _refresh], s_queryDeadline);
        _refresh = [];
        return answer;
    }

    // Tool's own message would have all arguments, which may be thousands.
    private static ToolAnswer Run(string[] arguments, TimeSpan deadline)
    {
        try
        {
            return Tool.TryRun("dnf", arguments, deadline);
        }
        catch (ToolFailedException e)
        {
            throw new ToolFailedException($"dnf {arguments[0]}", null, e.Reason);
        }
    }
}
