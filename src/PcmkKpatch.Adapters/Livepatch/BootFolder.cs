namespace PcmkKpatch.Livepatch;

/// <summary>
/// /var/lib/kpatch/KERNEL, from where kpatch.service loads every *.ko at boot. Without that service, our own unit loads
/// those that a run has enabled. This does not use "kpatch install", because that copies in place: a full disk or a
/// power cut would leave half a module there.
/// </summary>
internal sealed class BootFolder : IBootStore
{
    private const string Root = "/var/lib/kpatch";
    private const string Service = "kpatch.service";

    // A patch that must not be loaded is renamed to X.ko.quarantined, or to X.ko.local.quarantined if it is not from a
    // package.
    private const string Quarantined = ".quarantined";
    private const string WithoutPackage = ".local";

    // A patch that is older than another one, but was not replaced in the kernel. It is never deleted (law 13).
    private const string Superseded = ".superseded";

    private static readonly TimeSpan s_deadline = TimeSpan.FromSeconds(60);

    public BootView Read(PatchModule module)
    {
        var file = FileOf(module);
        var folder = Path.GetDirectoryName(file)!;
        try
        {
            return new BootView(
                IsEnabled: File.Exists(MarkOf(module)),
                Modules: Directory.Exists(folder)
                    ? [.. Directory.EnumerateFiles(folder, "*.ko").Order(StringComparer.Ordinal)]
                    : [],
                Staged: IsCopy(module, StagedOf(module)),
                HasModule: IsCopy(module, file));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new ToolFailedException(folder, null, e.Message);
        }
    }

    /// <summary>The copies of these builds that would be loaded at boot.</summary>
    /// <exception cref="IOException">A file cannot be read, so it may be one of them.</exception>
    public static IEnumerable<string> FindBuilds(IReadOnlyCollection<string> builds)
    {
        foreach (var file in FindFiles("*.ko"))
        {
            // The kernel does not load a damaged file. But one that could not be read may be the patch.
            var choice = SysKernel.Open(file, out var content);
            if (content?.BuildId is { } build && builds.Contains(build))
                yield return file;
            else if (choice is PatchChoice.Unusable unusable && unusable.Why.Id == Catalogue.PatchUnreadable.Id)
                throw new IOException(unusable.Why.Why);
        }
    }

    /// <summary>Every boot starts kpatch.service.</summary>
    public static bool IsServiceEnabled()
    {
        string[] arguments = ["is-enabled", Service];
        var answer = Tool.TryRun("systemctl", arguments, s_deadline);
        if (answer.Output.Trim() is { Length: > 0 } state)
            return state == "enabled";
        // Before systemd 253, only the error message says that there is no such unit. Without the unit's name, it can
        // also mean that systemd's socket is missing.
        return answer.Errors.Contains($"{Service}: No such file or directory")
            ? false
            : throw Tool.Failed("systemctl", arguments, answer);
    }

    public string? Stage(PatchModule module) => Attempt.Run(() =>
    {
        Directory.CreateDirectory(Path.GetDirectoryName(FileOf(module))!);
        Files.Copy(module.Path, StagedOf(module), Files.ForAll);
    });

    public string? Remove(string path) => Attempt.Run(() => Files.Delete(path));

    public string? SetAside(string path) => Attempt.Run(() => Files.Rename(path, path + Superseded));

    public string? RemoveBuilds(IReadOnlyCollection<string> builds) => Attempt.Run(() =>
    {
        foreach (var file in FindBuilds(builds))
            Files.Rename(file, file + (IsPackaged(file, file) ? "" : WithoutPackage) + Quarantined);
    });

    public string? RestoreBuilds(IReadOnlyCollection<string> except) => Attempt.Run(() =>
    {
        foreach (var file in FindFiles($"*.ko*{Quarantined}"))
        {
            _ = SysKernel.Open(file, out var content);
            if (content?.BuildId is not { } build || except.Contains(build))
                continue;
            var name = file[..^Quarantined.Length];
            var isLocal = name.EndsWith(WithoutPackage, StringComparison.Ordinal);
            var original = isLocal ? name[..^WithoutPackage.Length] : name;
            // If you have removed the package since, you do not want the patch any more.
            if (!(isLocal || IsPackaged(original, file)))
                Files.Delete(file);
            else
                Files.Rename(file, IsReplaced(original) ? original + Superseded : original);
        }
    });

    public string? Commit(PatchModule module) => Attempt.Run(() =>
    {
        // The label should be kpatch_var_lib_t. With the policy as shipped, the folder's own label already gives that.
        // Set it before the rename, which keeps the label, because a copy with its final name counts as done.
        if (Tool.Find("restorecon") is not null)
            Tool.Run("restorecon", [StagedOf(module)], s_deadline);
        Files.Rename(StagedOf(module), FileOf(module));
    });

    public string? Enable(PatchModule module) => Attempt.Run(() =>
    {
        // That service still loads the patch after pcmk-kpatch was removed. If it stays disabled, our unit does it.
        _ = Fact.Try(() => Tool.TryRun("systemctl", ["enable", Service], s_deadline));
        RootOnly.CreateFolder(Paths.State);
        RootOnly.CreateFolder(Paths.Persisted);
        Posix.SyncFolder(Paths.State);
        Files.WriteDurably(MarkOf(module), []);
    });

    // You may keep other patches in the same folder. And a file that others could have changed is never loaded.
    public IReadOnlyList<PatchModule> FindLeftToUs(string release)
    {
        var folder = $"{Root}/{release}";
        if ((IsServiceEnabled() && Tool.Find("kpatch") is not null) || !Directory.Exists(folder))
            return [];
        return
        [
            .. Directory.GetFiles(folder, "*.ko").Order(StringComparer.Ordinal)
                .Where(file => RootOnly.Problem(file) is null).Select(SysKernel.Open).OfType<PatchChoice.Found>()
                .Select(found => found.Module).Where(module => File.Exists(MarkOf(module)))
                .DistinctBy(module => module.BuildId),
        ];
    }

    // The build id comes from a module file, which may contain anything. Only hexadecimal digits go into the name.
    private static string MarkOf(PatchModule module) =>
        $"{Paths.Persisted}/build-{string.Concat(module.BuildId.Where(char.IsAsciiHexDigit).Take(64))}";

    private static string FileOf(PatchModule module) => $"{Root}/{module.Release}/{Path.GetFileName(module.Path)}";

    // kpatch.service only loads *.ko.
    private static string StagedOf(PatchModule module) => FileOf(module) + ".new";

    private static IEnumerable<string> FindFiles(string pattern) => Directory.Exists(Root)
        ? Directory.GetDirectories(Root).SelectMany(folder => Directory.GetFiles(folder, pattern))
        : [];

    // The boot loads 1-10 before 1-9, so an older patch would replace a newer one.
    private static bool IsReplaced(string path)
    {
        static string NameOf(string file) => Path.GetFileNameWithoutExtension(file);
        var installed = PatchFolders.Of(Path.GetFileName(Path.GetDirectoryName(path)!))
            .Where(Directory.Exists).SelectMany(folder => Directory.GetFiles(folder, "*.ko"));
        return File.Exists(path) || installed.Any(file => PatchOrder.Compare(NameOf(file), NameOf(path)) > 0);
    }

    // A package installs the module in its own folder. What is loaded at boot is a copy with the same name.
    private static bool IsPackaged(string original, string copy)
    {
        var release = Path.GetFileName(Path.GetDirectoryName(original)!);
        return AreEqual(Path.Combine(PatchFolders.OfPackages, release, Path.GetFileName(original)), copy);
    }

    // If the patch itself was removed, nothing can be a copy of it. Then copying it fails and says so.
    private static bool IsCopy(PatchModule module, string path) => path == module.Path || AreEqual(path, module.Path);

    private static bool AreEqual(string path, string other) =>
        File.Exists(path) && File.Exists(other) && Files.AreEqual(path, other);
}

/// <summary>
/// The folders with installed patches: RHEL's packages use the first one, "kpatch install" the second one.
/// </summary>
internal static class PatchFolders
{
    /// <summary>It has a folder for each kernel.</summary>
    public const string OfPackages = "/usr/lib/kpatch";

    private static readonly string[] s_folders = [OfPackages, "/var/lib/kpatch"];
    private static readonly string[] s_endings = [".ko", ".ko.xz", ".ko.gz", ".ko.zst"];

    /// <summary>Both folders for that kernel.</summary>
    public static IEnumerable<string> Of(string release) => s_folders.Select(folder => Path.Combine(folder, release));

    /// <summary>
    /// The newest patch for that kernel. If a file cannot be used, that is the answer: it is not skipped.
    /// </summary>
    public static PatchChoice Newest(string release) => Newest(release, s_folders);

    /// <summary>The same in these folders. If two patches have the same name, the first folder's counts.</summary>
    public static PatchChoice Newest(string release, IReadOnlyList<string> folders)
    {
        var modules = new List<PatchModule>();
        foreach (var folder in folders.Select(folder => Path.Combine(folder, release)).Where(Directory.Exists))
        {
            foreach (var file in Directory.EnumerateFiles(folder).Where(IsModule).Order(StringComparer.Ordinal))
            {
                var choice = SysKernel.Open(file);
                if (choice is PatchChoice.Found found)
                    modules.Add(found.Module);
                else if (!WasJustRemoved(file, choice))
                    return choice;
            }
        }

        return PatchOrder.Newest(modules);
    }

    // For example by a package manager. A link that leads nowhere stays, and is an error.
    private static bool WasJustRemoved(string file, PatchChoice choice) =>
        choice is PatchChoice.Unusable unusable && unusable.Why.Id == Catalogue.PatchMissing.Id
        && new FileInfo(file).LinkTarget is null;

    /// <summary>
    /// Includes compressed modules, because they are reported. Everything else is ignored, for example incomplete
    /// copies, or what a package manager left behind.
    /// </summary>
    public static bool IsModule(string path) =>
        s_endings.Any(ending => path.EndsWith(ending, StringComparison.Ordinal));
}

/// <summary>
/// The installed kernels. RHEL's packages put a kernel next to its modules, Debian's put it into /boot.
/// </summary>
internal static class InstalledKernels
{
    private const string Modules = "/lib/modules";
    private const string Boot = "/boot";
    private const string Prefix = "vmlinuz-";

    /// <summary>Their releases.</summary>
    public static IReadOnlyList<string> Read()
    {
        var besideModules = (Directory.Exists(Modules) ? Directory.GetDirectories(Modules) : [])
            .Where(folder => File.Exists($"{folder}/vmlinuz"))
            .Select(folder => Path.GetFileName(folder));
        var inBoot = (Directory.Exists(Boot) ? Directory.GetFiles(Boot, $"{Prefix}*") : [])
            .Select(file => Path.GetFileName(file)[Prefix.Length..]);
        return [.. besideModules.Union(inBoot)];
    }
}

/// <summary>
/// The kernels that vendors support: from the administrator's file, or from the list in this program if there is no
/// such file.
/// </summary>
internal static class SupportFile
{
    private const string Own = "supported-kernels";

    private static readonly Lazy<SupportTable> s_own = new(() =>
    {
        using var stream = typeof(SupportFile).Assembly.GetManifestResourceStream(Own)!;
        using var reader = new StreamReader(stream);
        return SupportTable.Parse(reader.ReadToEnd(), out var error)
            ?? throw new InvalidOperationException($"{Own}: {error}");
    });

    /// <summary>
    /// What the list says about a kernel. If the file cannot be used, that is unknown for every kernel.
    /// </summary>
    public static KernelSupport Find(string release)
    {
        var table = Files.ReadTable<SupportTable>(Paths.SupportedKernels, SupportTable.Parse)
            ?? Fact.Known(s_own.Value);
        return table.IsKnown(out var known, out var error)
            ? known.Find(release)
            : new KernelSupport(SupportState.Unknown, error);
    }

    /// <summary>Your dates on which support ends.</summary>
    public static Fact<EndOfLife> ReadEndOfLife() =>
        Files.ReadTable<EndOfLife>(Paths.EndOfLife, EndOfLife.Parse) ?? Fact.Known(EndOfLife.Empty);

    /// <summary>Your severities of CVEs.</summary>
    public static Fact<CveSeverities> ReadSeverities() =>
        Files.ReadTable<CveSeverities>(Paths.CveSeverities, CveSeverities.Parse) ?? Fact.Known(CveSeverities.Empty);
}
