namespace PcmkKpatch.Packaging;

/// <summary>The kernels of the running kind that dnf knows, with their packages, live patches and advisories.</summary>
internal sealed class DnfKernels
{
    /// <summary>The start of a reason.</summary>
    public const string Held = "an exclusion or a version lock of dnf hides";

    // A kernel needs these if the running one has them.
    private static readonly string[] s_neededParts = ["-modules", "-modules-core", "-modules-extra", "-uki-virt"];

    private readonly string _running;
    private readonly DnfList _list;
    private readonly KernelPackage _kind;
    private readonly ILookup<string, DnfPackage> _cores;
    private readonly ILookup<string, DnfPackage> _byVersion;
    private readonly ILookup<string, DnfPackage> _patches;

    public DnfKernels(string running, DnfList list)
    {
        (_running, _list, _kind) = (running, list, new KernelPackage(running));
        _cores = list.Kernels.Where(package => package.Id.Name == list.Core)
            .Select(package => (Release: _kind.FindRelease(package), package)).Where(one => one.Release is not null)
            .ToLookup(one => one.Release!, one => one.package);
        _byVersion = list.Kernels.ToLookup(package => package.Id.Version);
        // A package names its kernel twice: with and without the architecture.
        _patches = list.Patches.SelectMany(package => package.Releases.Select(kernel => (kernel, package)))
            .Where(one => KernelRelease.IsPlain(one.kernel) && (!_kind.IsNamedLikeRelease
                || one.kernel.EndsWith($".{one.package.Id.Architecture}", StringComparison.Ordinal)))
            .ToLookup(one => one.kernel, one => one.package);
    }

    /// <summary>The repositories that dnf goes on without, because skip_if_unavailable lets it.</summary>
    public IReadOnlyList<string> Unavailable =>
        [.. _list.Repositories.Where(one => !one.Answers).Select(one => one.Name)];

    public string CoreName => _list.Core;

    public KernelOffers Offers => field ??= new KernelOffers(
        ListKernels(isInstalled: false), ListPatches(isInstalled: false), FindDate())
    {
        Advisories = ListAdvisories(),
        InstalledKernels = ListKernels(isInstalled: true),
        InstalledPatches = ListPatches(isInstalled: true),
        Obstacles = _cores.Select(kernel => (kernel.Key, Why: FindObstacle(kernel.Key)))
            .Where(one => one.Why is not null).ToDictionary(one => one.Key, one => one.Why!),
    };

    /// <summary>Every version of the packages with live patches for that kernel, also the installed ones.</summary>
    public IEnumerable<DnfPackage> FindPatches(string release) => _patches[release];

    /// <summary>The installed package with live patches for the running kernel, if "dnf upgrade" updates it.</summary>
    public string? FindPatchInUpdates() => _patches[_running].GroupBy(one => one.Id.Name).FirstOrDefault(versions =>
        versions.Any(one => one.IsInstalled) && versions.Any(one => !one.IsInstalled && one.IsInUpdates))?.Key;

    /// <summary>The version of the packages of that kernel. Null if none has it.</summary>
    public string? FindVersion(string release) => _cores[release].FirstOrDefault()?.Id.Version;

    /// <summary>What dnf must install and must not see, so that this node gets that kernel and no newer one.</summary>
    public ResolveQuestion Pin(string release)
    {
        var newer = _cores.Where(kernel => KernelRelease.IsNewer(kernel.Key, than: release))
            .SelectMany(kernel => _byVersion[kernel.First().Id.Version]);
        var version = FindVersion(release);
        var unfit = _list.Drivers.Where(driver => version is not null && driver.Fits?.Contains(version) == false);
        var parts = ListParts(release).Where(part => part.Own is { IsInstalled: false }).ToList();
        return new ResolveQuestion
        {
            // This also keeps kernel-tools and kernel-headers at the version of the kernel.
            Hide = [.. newer.Concat(unfit).Concat(_list.Patches).Where(one => !one.IsInstalled).Select(one => one.Id)],
            Install =
            [
                .. parts.Where(part => part.IsNeeded).Select(part => part.Own!.Id),
                .. ListDrivers(release).Select(driver => driver.Fitting).OfType<DnfPackage>()
                    .Where(driver => !driver.IsInstalled).Select(driver => driver.Id),
            ],
            InstallIfPossible = [.. parts.Where(part => !part.IsNeeded).Select(part => part.Own!.Id)],
        };
    }

    private string? FindObstacle(string release)
    {
        if (release == _running)
            return null;
        // Whoever holds the kernel does not want an older one either.
        if (KernelRelease.IsNewer(_running, than: release) && _cores.SelectMany(one => one).Any(one => !one.IsAllowed
            && (one.IsInstalled || KernelRelease.IsNewer(_kind.FindRelease(one)!, than: _running))))
            return $"{Held} other kernels";
        foreach (var (name, own, _) in ListParts(release).Where(part => part.IsNeeded))
        {
            if (own is null)
                return $"no repository has its {name}";
            if (own is { IsInstalled: false, IsAllowed: false })
                return $"{Held} {(name == _list.Core ? "it" : $"its {name}")}";
        }

        if (ListDrivers(release).FirstOrDefault(driver => driver.Fitting is null).Installed is { } unfit)
            return $"{string.Join(", ", unfit.Modules)} is in use, and no version of {unfit.Id.Name} fits that kernel";
        // Another minor release always renames or merges some modules.
        var missing = FindParts(_running).SelectMany(part => part.Modules)
            .Except(FindParts(release).SelectMany(part => part.Modules)).ToList();
        return missing.Count > 0 && KernelRelease.IsSameMinor(release, _running)
            ? $"it lacks a module that is in use: {string.Join(", ", missing)}"
            : null;
    }

    /// <summary>The packages of which each kernel has its own, such as kernel-core, but not kernel-tools.</summary>
    public IEnumerable<DnfPackage> FindParts(string release) => _cores[release].FirstOrDefault()?.Id is { } core
        ? _byVersion[core.Version].Where(one => one.Id.Architecture == core.Architecture && IsPart(one.Id.Name))
        : [];

    private string Family => _list.Core.Replace("-core", "", StringComparison.Ordinal);

    private bool IsPart(string name) => name.StartsWith(Family, StringComparison.Ordinal)
        && name[Family.Length..].Split('-') is [""] or ["", "core" or "modules" or "uki" or "devel" or "debuginfo", ..]
        && !name.EndsWith("-matched", StringComparison.Ordinal);

    // That kernel gets the parts that the running one has, and those into which a loaded module has moved.
    private IEnumerable<(string Name, DnfPackage? Own, bool IsNeeded)> ListParts(string release)
    {
        if (release == _running)
            return [];
        var own = FindParts(release).ToLookup(part => part.Id.Name);
        var withModules = own.Where(same => same.Any(part => part.Modules.Count > 0)).Select(same => same.Key).ToList();
        var names = FindParts(_running).Where(part => part.IsInstalled).Select(part => part.Id.Name);
        return names.Prepend(_list.Core).Union(withModules).Select(name => (
            name,
            own[name].MaxBy(part => (part.IsInstalled, part.IsAllowed)),
            name == _list.Core || withModules.Contains(name) || s_neededParts.Contains(name[Family.Length..])));
    }

    // Each package of another vendor that has a loaded module, with the best version for that kernel.
    private IEnumerable<(DnfPackage Installed, DnfPackage? Fitting)> ListDrivers(string release) =>
        from installed in _list.Drivers
        where installed is { IsInstalled: true, Fits: not null } && release != _running
        let fitting = _list.Drivers.Where(one => (one.IsInstalled || one.IsAllowed)
            && one.Fits?.Contains(FindVersion(release)) == true && !installed.Modules.Except(one.Modules).Any())
        select (installed, fitting.OrderBy(one => (one.IsInstalled, one.Id.Name == installed.Id.Name))
            .ThenBy(one => one.Id.Version, RpmVersion.Order).LastOrDefault());

    private List<OfferedKernel> ListKernels(bool isInstalled) =>
    [
        .. from kernel in _cores
           let package = kernel.FirstOrDefault(one => one.IsInstalled == isInstalled)
           where package is not null
           select new OfferedKernel(kernel.Key, DayOf(package.Built)),
    ];

    private List<PatchPackage> ListPatches(bool isInstalled)
    {
        var advisories = _list.Advisories.ToLookup(advisory => (advisory.Id.Name, advisory.Id.Architecture));
        return
        [
            .. from kernel in _patches
               from package in kernel.Where(one => one.IsInstalled == isInstalled).DistinctBy(one => one.Id)
               let id = PackageId.Of(package.Id)
               let module = id.IsEmpty ? null : PatchPackage.ModuleIn((id with { Epoch = "0" }).ToString())
               let fixes = advisories[(id.Name, id.Arch)]
                   .Where(advisory => RpmVersion.Order.Compare(advisory.Id.Version, package.Id.Version) <= 0)
               select new PatchPackage(kernel.Key, id.ToString(), module, DayOf(package.Built))
               {
                   Cves = [.. fixes.SelectMany(fix => fix.ListCves()).Distinct()],
                   IsLocked = !package.IsAllowed,
               },
        ];
    }

    private List<Advisory> ListAdvisories() =>
    [
        .. from advisory in _list.Advisories.Where(one => one.Id.Name == _list.Core)
               .DistinctBy(one => (one.Advisory, one.Id))
           let known = _byVersion[advisory.Id.Version].FirstOrDefault(package => package.Id == advisory.Id)
           // A repository may have an advisory without its packages.
           let release = _kind.FindRelease(known ?? new DnfPackage(advisory.Id, 0, "", [], [], false, false))
           where release is not null
           select new Advisory(
               PlainText.Clean(advisory.Advisory, 40), release, DayOf(advisory.Updated), advisory.ListCves())
           {
               IsSecurity = advisory.IsSecurity,
               Severity = advisory.ParseSeverity(),
           },
    ];

    // A frozen copy of a repository stays old, however often dnf asks it.
    private DateOnly? FindDate()
    {
        var answering = _list.Repositories.Where(one => one.Answers).ToList();
        var newest = _cores.SelectMany(one => one).Where(one => !one.IsInstalled).MaxBy(one => one.Built);
        if (answering.Find(one => one.Name == newest?.Repository) is { } own)
            return DayOf(own.Made > 0 ? Math.Min(own.Made, own.Checked) : own.Checked);
        return answering.Count == 0 ? null : DayOf(answering.Max(one => one.Checked));
    }

    private static DateOnly DayOf(long seconds) =>
        DateOnly.FromDateTime(DateTime.UnixEpoch.AddSeconds(Math.Clamp(seconds, 0, uint.MaxValue)));
}
