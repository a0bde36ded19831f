namespace PcmkKpatch.Updates;

/// <summary>What an update would do on this node, according to its repositories.</summary>
/// <param name="Transaction">The packages.</param>
/// <param name="Skipped">The updates that it leaves out.</param>
/// <param name="Kernel">The release of the kernel that runs afterwards.</param>
internal sealed record UpdatePreview(DnfTransaction Transaction, IReadOnlyList<SkippedPackage> Skipped, string Kernel)
{
    public IReadOnlyList<PackageChange> Changes { get; } = Transaction.ListChanges();

    /// <summary>How large their files are.</summary>
    public long Bytes => Transaction.Arriving.Sum(package => package.Bytes);
}

/// <summary>An update that cannot be planned, for a reason that you can fix.</summary>
internal sealed class UpdateRefusedException(Issue issue) : FormatException($"{issue}; {issue.Command ?? issue.Remedy}")
{
    public Issue Issue { get; } = issue;
}

/// <summary>
/// Plans an update in one view of dnf. It is "dnf upgrade" with your settings, except that we choose the kernel and
/// its live patch.
/// </summary>
internal sealed class DnfUpdate
{
    /// <summary>dnf's locks are waited for, because nothing is drained meanwhile.</summary>
    public static readonly TimeSpan Deadline = TimeSpan.FromMinutes(30);

    private readonly DnfSession _dnf;
    private readonly string _node;
    private readonly string _running;
    private readonly bool _withPatch;
    private readonly DnfKernels _kernels;

    /// <param name="dnf">The view.</param>
    /// <param name="node">This node, for messages.</param>
    /// <param name="running">Its kernel.</param>
    /// <param name="withPatch">The update also has the package with the live patch for its kernel.</param>
    public DnfUpdate(DnfSession dnf, string node, KernelView running, bool withPatch)
    {
        (_dnf, _node, _running, _withPatch) = (dnf, node, running.Release, withPatch);
        _kernels = dnf.ListKernels(running.Release);
        var view = RebootReader.Read(running, Fact.Known<KernelOffers?>(_kernels.Offers), isPatchDue: false);
        // Without your lists, the kernel might be the wrong one.
        if (view.Severities.Unknown is { } ofSeverities)
            throw new UpdateRefusedException(Catalogue.CveSeveritiesUnknown.With(ofSeverities));
        if (view.EndOfLife.Unknown is { } ofDates)
            throw new UpdateRefusedException(Catalogue.EndOfLifeUnknown.With(ofDates));
        Choice = new KernelChoice(view with { InstallsPatches = withPatch }, DateOnly.FromDateTime(DateTime.UtcNow));
    }

    public KernelChoice Choice { get; }

    /// <summary>Why this node cannot be updated at all. Null if it can.</summary>
    public static string? FindObstacle()
    {
        if (Dnf.Tools.FirstOrDefault(tool => Tool.Find(tool) is null) is { } missing)
            return $"{missing} is not installed";
        return (Rpm.FindWhyUnused() ?? Fact.Try(DnfSession.FindInterpreter).Unknown) is { } why
            ? $"dnf 4 does not manage its packages: {why}"
            : Dnf.FindWhyReadOnly();
    }

    /// <param name="kernel">The kernel after the update.</param>
    /// <param name="isSecurityOnly">Only security updates.</param>
    /// <exception cref="UpdateRefusedException">It is impossible, or it cannot be known what is needed.</exception>
    public UpdatePreview Preview(string kernel, bool isSecurityOnly) => Upgrade(
        Pin(kernel, FindPatch(kernel)) with { Upgrade = isSecurityOnly ? UpgradeScope.Security : UpgradeScope.All },
        kernel,
        FindSkippedKernel(kernel, isSecurityOnly));

    /// <summary>The security updates of the packages that this file does not name. The kernel stays.</summary>
    public UpdatePreview PreviewUnlisted(Approval approved) => Upgrade(
        Pin(_running, patch: null) with { Upgrade = UpgradeScope.Security, Keep = approved.ListNames() }, _running, []);

    private UpdatePreview Upgrade(ResolveQuestion question, string kernel, IEnumerable<SkippedPackage> leftOut)
    {
        var found = _dnf.Resolve(question);
        if (found.Problem is not null)
        {
            // A package may need a kernel that we leave out. Any other conflict also stops "dnf upgrade".
            var patches = question.Hide.Where(package => InstalledPackage.IsLivePatch(package.Name));
            RequirePossible(_dnf.Resolve(new ResolveQuestion { Upgrade = question.Upgrade, Hide = [.. patches] }));
            found = _dnf.Resolve(question with { MaySkip = true });
        }

        RequirePossible(found);
        var ofDnf = found.Skipped.ExceptBy(question.Hide, skip => skip.Id).Select(skip => new SkippedPackage(
            skip.Id.Name, skip.Id.Version,
            skip.Reason?.KeepAfter("dnf cannot install it", $"dnf:{skip.Id.Name}") ?? $"{DnfKernels.Held} it"));
        List<SkippedPackage> skipped = [.. ofDnf, .. leftOut, .. FindDoubts(found, question)];
        return new(found, [.. skipped.Distinct().OrderBy(skip => skip.Name, StringComparer.Ordinal)], kernel);
    }

    /// <summary>Exactly the versions of that file, also of what they need. Your exclusions hold.</summary>
    /// <exception cref="FormatException">One cannot be had, or needs a package that is not in the file.</exception>
    public UpdatePreview Preview(string kernel, Approval approved)
    {
        if (kernel != _running && (kernel != approved.Kernel || KernelRelease.IsNewer(_running, than: kernel)))
            throw new FormatException($"this node runs {_running}, but another one is to run {kernel}");
        var installed = Rpm.ReadInstalled();
        var (wanted, skipped) = ListAllowed(_dnf, approved.FindBehind(installed));
        if (_kernels.Offers.Obstacles.GetValueOrDefault(kernel)?.Contains(DnfKernels.Held) == true)
        {
            var version = _kernels.FindVersion(kernel)!;
            skipped.AddRange(wanted.Where(part => part.Version == version)
                .Select(part => new SkippedPackage(part.Name, version, $"{DnfKernels.Held} its kernel")));
            wanted.RemoveAll(part => part.Version == version);
            kernel = _running;
        }

        // The file knows which version of a driver was tested.
        var names = wanted.ConvertAll(package => package.Name);
        wanted.AddRange(Pin(kernel, patch: null).Install.ExceptBy(names, package => package.Name));
        // Without anything else, the patch needs no update, and no reboot.
        if (wanted.Count == 0 && kernel == _running)
            return new(new DnfTransaction([], [], []), skipped, kernel);
        var patch = approved.Patch?.Package is { } text ? PackageId.Parse(text).Package : null;
        bool HasPatch(InstalledPackage own) =>
            own.Name == patch.Name && RpmVersion.Order.Compare(own.Version, patch.Version) >= 0;
        if (kernel == approved.Kernel && patch is not null && !installed.Any(HasPatch))
            wanted.Add(patch);
        while (true)
        {
            var found = ResolveExactly(wanted, installed);
            var others = found.Arriving.Select(one => one.Id).Except(approved.Packages).Except(wanted).ToList();
            if (others.Count == 0)
                return new(found, skipped, kernel);
            // dnf takes the newest version of what is needed.
            wanted.AddRange([.. others.Select(one => approved.Packages.Except(wanted).FirstOrDefault(tested =>
                    (tested.Name, tested.Architecture) == (one.Name, one.Architecture))
                ?? throw new FormatException($"dnf would install {PackageId.Of(one)}, which is not approved"))]);
        }
    }

    /// <summary>These packages, and apart from them those that an exclusion or a version lock hides.</summary>
    public static (List<InstalledPackage> Allowed, List<SkippedPackage> Skipped) ListAllowed(
        DnfSession dnf, IReadOnlyList<InstalledPackage> packages)
    {
        var hidden = dnf.LookUp(packages).Hidden;
        return (
            [.. packages.Except(hidden)],
            [.. hidden.Select(one => new SkippedPackage(one.Name, one.Version, $"{DnfKernels.Held} it"))]);
    }

    /// <summary>Why this node must not change to that kernel with the patch of that update. Null if it may.</summary>
    public string? FindWhyNot(string kernel, PreparedUpdate prepared) => Choice.FindWhyNot(
        kernel, (prepared.Patch ?? (PatchFolders.Newest(kernel) as PatchChoice.Found)?.Module)?.Name);

    // Null if the newest one is installed.
    private InstalledPackage? FindPatch(string kernel) => _withPatch
        && _kernels.FindPatches(kernel).Where(one => one.IsAllowed || one.IsInstalled)
            .OrderBy(one => one.Id.Version, RpmVersion.Order).ThenBy(one => one.IsInstalled).LastOrDefault()
            is { IsInstalled: false } newest ? newest.Id : null;

    private ResolveQuestion Pin(string kernel, InstalledPackage? patch)
    {
        var obstacle = kernel != _running && _kernels.FindVersion(kernel) is null
            ? "no repository has it"
            : _kernels.Offers.Obstacles.GetValueOrDefault(kernel);
        if (obstacle is not null)
            throw new UpdateRefusedException(Catalogue.UpdateKernel.With(_node, kernel, obstacle));
        var question = _kernels.Pin(kernel);
        return patch is null
            ? question
            : question with { Install = [.. question.Install, patch], Hide = [.. question.Hide.Except([patch])] };
    }

    // dnf's words stay on this node, so the names of what cannot be had come from our own list.
    private DnfTransaction ResolveExactly(List<InstalledPackage> wanted, IEnumerable<InstalledPackage> installed)
    {
        var found = _dnf.Resolve(new ResolveQuestion { Install = wanted });
        if (found.FindObstacle() is not { } why)
            return found;
        var missing = wanted.Except(installed).Except(_dnf.LookUp(wanted).Offered).Select(PackageId.Of).ToList();
        throw new UpdateRefusedException(Catalogue.UpdateConflict.With(
            _node, missing.Count > 0 ? $"no repository has {string.Join(", ", missing)}" : why));
    }

    private DnfTransaction RequirePossible(DnfTransaction found) => found.FindObstacle() is { } why
        ? throw new UpdateRefusedException(Catalogue.UpdateConflict.With(_node, why))
        : found;

    private IEnumerable<SkippedPackage> FindSkippedKernel(string kernel, bool isSecurityOnly)
    {
        var own = Choice.Choose(isSecurityOnly);
        var (newest, why) = own.LeftOut ?? (own.Release, $"all nodes are to run {kernel}");
        if (KernelRelease.IsNewer(newest, than: kernel) && _kernels.FindVersion(newest) is { } version)
            yield return new(_kernels.CoreName, version, why);
    }

    // An empty answer only means something if the repositories could have given another one.
    private IEnumerable<SkippedPackage> FindDoubts(DnfTransaction found, ResolveQuestion question)
    {
        UpdateRefusedException Unknown(string why) => new(Catalogue.UpdateUnknown.With(_node, why));
        var (isEmpty, isSecurityOnly) = (found.Arriving.Count == 0, question.Upgrade == UpgradeScope.Security);
        if (_kernels.Unavailable.Count > 0 && (isEmpty || _kernels.Offers.Kernels.Count == 0))
            throw Unknown($"these repositories do not answer: {string.Join(", ", _kernels.Unavailable)}");
        var silent = _kernels.Unavailable.Select(name => new SkippedPackage(
            "*", $"from {name}", "that repository does not answer, and skip_if_unavailable lets dnf go on"));
        if (!isEmpty && !isSecurityOnly)
            return silent;
        var sources = _dnf.ListSources();
        if (isEmpty && sources.WithPackages.Count == 0)
            throw Unknown("no enabled repository has any of its packages");
        var unrated = sources.Upgrades.Where(one => isSecurityOnly && !sources.WithAdvisories.Contains(one.Repository))
            .ExceptBy(found.Arriving.Select(one => one.Id), one => one.Id).ToList();
        if (unrated.Count > 0 && sources.WithAdvisories.Count == 0)
            throw Unknown("no repository has advisories that say which updates are about security");
        return silent.Concat(unrated.Select(one => new SkippedPackage(one.Id.Name, one.Id.Version,
            $"{one.Repository} has no advisories, so it is not known whether this is a security update")));
    }
}
