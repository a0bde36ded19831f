namespace PcmkKpatch.Updates;

/// <summary>What an update would do on this node, according to its repositories.</summary>
/// <param name="Transaction">The packages.</param>
/// <param name="Skipped">The updates that it leaves out.</param>
/// <param name="Kernel">The release of the kernel that runs afterwards.</param>
internal sealed record UpdatePreview(DnfTransaction Transaction, IReadOnlyList<SkippedPackage> Skipped, string Kernel)
{
    public IReadOnlyList<PackageChange> Changes { get; } = Transaction.ListChanges();

    /// <summary>What dnf was asked. Null if it was given exact versions.</summary>
    public ResolveQuestion? Question { get; init; }

    public bool ChangesPatch => Changes.Any(change => InstalledPackage.IsLivePatch(change.Name));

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
    private readonly BadChanges _bad;
    private readonly KernelOffers _offers;

    /// <param name="dnf">The view.</param>
    /// <param name="node">This node, for messages.</param>
    /// <param name="running">Its kernel.</param>
    /// <param name="withPatch">The update also has the package with the live patch for its kernel.</param>
    /// <param name="bad">What it skips.</param>
    public DnfUpdate(DnfSession dnf, string node, KernelView running, bool withPatch, BadChanges bad)
    {
        (_dnf, _node, _running, _withPatch, _bad) = (dnf, node, running.Release, withPatch, bad);
        Kernels = dnf.ListKernels(running.Release);
        _offers = bad.Restrict(Kernels.Offers);
        var view = RebootReader.Read(running, Fact.Known<KernelOffers?>(_offers), isPatchDue: false);
        // Without your lists, the kernel might be the wrong one.
        if (view.Severities.Unknown is { } ofSeverities)
            throw new UpdateRefusedException(Catalogue.CveSeveritiesUnknown.With(ofSeverities));
        if (view.EndOfLife.Unknown is { } ofDates)
            throw new UpdateRefusedException(Catalogue.EndOfLifeUnknown.With(ofDates));
        Choice = new KernelChoice(view with { InstallsPatches = withPatch }, DateOnly.FromDateTime(DateTime.UtcNow));
    }

    public KernelChoice Choice { get; }

    public DnfKernels Kernels { get; }

    public DnfForecast Forecast => new(_dnf, Kernels);

    /// <summary>Why this node cannot be updated at all. Null if it can.</summary>
    public static string? FindObstacle()
    {
        if (Dnf.Tools.FirstOrDefault(tool => Tool.Find(tool) is null) is { } missing)
            return $"{missing} is not installed";
        return (Rpm.FindWhyUnused() ?? Fact.Try(DnfSession.FindInterpreter).Unknown) is { } why
            ? $"dnf 4 does not manage its packages: {why}"
            : Dnf.FindWhyReadOnly();
    }

    /// <param name="request">Any request but an undo. If its kernel is empty, this node keeps its own.</param>
    /// <param name="file">The approved file that it names, or the baseline of a catch-up. Null if it has none.</param>
    /// <exception cref="UpdateRefusedException">It is impossible, or it cannot be known what is needed.</exception>
    public UpdatePreview Preview(UpdateRequest request, Approval? file)
    {
        if (request.Kind is UpdateKind.Approved or UpdateKind.CatchUp)
            return Preview(request.Kind == UpdateKind.CatchUp ? file!.ChooseKernel(_running) : request.Kernel, file!);
        // With an approved file, only the packages change that it does not name.
        if (file is not null)
        {
            var unlisted = Pin(_running, patch: null) with { Keep = file.ListNames() };
            return Upgrade(DnfChoice.Narrow(unlisted, request), _running, leftOut: []);
        }

        var kernel = request.Kernel.Length > 0 ? request.Kernel : _running;
        if (!request.IsChosen)
        {
            var skipped = FindSkippedKernel(kernel, isSecurityOnly: request.Kind == UpdateKind.Security);
            return Upgrade(DnfChoice.Narrow(Pin(kernel, FindPatch(kernel)), request), kernel, skipped);
        }

        // A change board gets no live patch that it has not approved, unless the new kernel needs one.
        var withPatch = request.Kernel.Length > 0 || new DnfChoice(_dnf, request).HasPatch(Kernels, kernel);
        return Upgrade(DnfChoice.Narrow(Pin(kernel, withPatch ? FindPatch(kernel) : null), request), kernel, []);
    }

    /// <summary>What another node lacks of that file.</summary>
    public IReadOnlyList<PackageChange> FindBehind(Approval file, IReadOnlyList<InstalledPackage> there, string running)
    {
        var parts = Kernels.FindParts(file.Kernel).Select(part => part.Id).ToHashSet();
        var coming = ListAllowed(_dnf, file.FindBehind(there), _bad).Allowed;
        if ((coming.Count > 0 || file.ChooseKernel(running) != running) && FindPatch(file, there) is { } patch)
            coming.Add(patch);
        var own = there.ToLookup(one => (one.Name, one.Architecture), one => one.Version);
        string? FindOld(InstalledPackage one) => own[(one.Name, one.Architecture)].Max(RpmVersion.Order);
        return coming.ConvertAll(one => PackageChange.Of(one, parts.Contains(one) ? null : FindOld(one)));
    }

    private UpdatePreview Upgrade(ResolveQuestion question, string kernel, IEnumerable<SkippedPackage> leftOut)
    {
        var takenBack = FindTakenBack(question);
        question = question with { Hide = [.. question.Hide, .. _bad.Versions] };
        var found = _dnf.Resolve(question);
        if (found.Problem is not null)
        {
            // A package may need a kernel that we leave out. Any other conflict also stops "dnf upgrade".
            var patches = question.Hide.Where(package => InstalledPackage.IsLivePatch(package.Name));
            var plain = question with { Hide = [.. patches], Install = [], InstallIfPossible = [], Keep = [] };
            RequirePossible(_dnf.Resolve(plain));
            found = _dnf.Resolve(question with { MaySkip = true });
        }

        RequirePossible(found);
        var ofDnf = found.Skipped.ExceptBy(question.Hide, skip => skip.Id).Select(skip => new SkippedPackage(
            skip.Id.Name, skip.Id.Version,
            skip.Reason?.KeepAfter("dnf cannot install it", $"dnf:{skip.Id.Name}") ?? $"{DnfKernels.Held} it"));
        List<SkippedPackage> skipped = [.. ofDnf, .. leftOut, .. takenBack, .. FindDoubts(found, question)];
        return new(found, [.. skipped.Distinct().OrderBy(skip => skip.Name, StringComparer.Ordinal)], kernel)
        {
            Question = question,
        };
    }

    // The bad versions that the update would install otherwise. The kernel has a line of its own.
    private List<SkippedPackage> FindTakenBack(ResolveQuestion question)
    {
        var names = _bad.Versions.Select(bad => bad.Name).Where(name => name != InstalledPackage.Kernel).ToHashSet();
        var own = names.Count == 0 ? [] : Rpm.ReadInstalled().Where(package => names.Contains(package.Name));
        return
        [
            .. _dnf.FindUpgrades(question, [.. own]).Select(one => one.Id).Intersect(_bad.Versions)
                .Select(bad => new SkippedPackage(bad.Name, bad.Version, BadChanges.TakenBack)),
        ];
    }

    /// <summary>Exactly the versions of that file, also of what they need. Your exclusions hold.</summary>
    /// <exception cref="FormatException">One cannot be had, or needs a package that is not in the file.</exception>
    private UpdatePreview Preview(string kernel, Approval approved)
    {
        if (kernel != _running && (kernel != approved.Kernel || KernelRelease.IsNewer(_running, than: kernel)))
            throw new FormatException($"this node runs {_running}, but another one is to run {kernel}");
        var installed = Rpm.ReadInstalled();
        var (wanted, skipped) = ListAllowed(_dnf, approved.FindBehind(installed), _bad);
        if (_bad.HasKernel(kernel))
        {
            kernel = _running;
        }
        else if (_offers.Obstacles.GetValueOrDefault(kernel)?.Contains(DnfKernels.Held) == true)
        {
            var version = Kernels.FindVersion(kernel)!;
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
        if (kernel == approved.Kernel && FindPatch(approved, installed) is { } patch)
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

    /// <summary>These packages, and apart from them those that are bad, or that an exclusion or a lock hides.</summary>
    public static (List<InstalledPackage> Allowed, List<SkippedPackage> Skipped) ListAllowed(
        DnfSession dnf, IReadOnlyList<InstalledPackage> packages, BadChanges bad)
    {
        var hidden = dnf.LookUp(packages).Hidden.ToHashSet();
        string? FindWhyNot(InstalledPackage one) =>
            hidden.Contains(one) ? $"{DnfKernels.Held} it" : bad.FindWhyNot(one);
        var byAnswer = packages.ToLookup(one => FindWhyNot(one) is null);
        return (
            [.. byAnswer[true]],
            [.. byAnswer[false].Select(one => new SkippedPackage(one.Name, one.Version, FindWhyNot(one)!))]);
    }

    /// <summary>Why this node must not change to that kernel with the patch of that update. Null if it may.</summary>
    public string? FindWhyNot(string kernel, PreparedUpdate prepared) => Choice.FindWhyNot(
        kernel, (prepared.Patch ?? (PatchFolders.Newest(kernel) as PatchChoice.Found)?.Module)?.Name);

    // Null if the newest one is installed.
    private InstalledPackage? FindPatch(string kernel) => _withPatch
        && Kernels.FindPatches(kernel)
            .Where(one => one.IsInstalled || (one.IsAllowed && _bad.FindWhyNot(one.Id) is null))
            .OrderBy(one => one.Id.Version, RpmVersion.Order).ThenBy(one => one.IsInstalled).LastOrDefault()
            is { IsInstalled: false } newest ? newest.Id : null;

    // Null if the file has none, if the node has it already, or if it is bad.
    private InstalledPackage? FindPatch(Approval file, IReadOnlyList<InstalledPackage> installed) =>
        file.Patch?.Package is { } text && PackageId.Parse(text).Package is var patch && _bad.FindWhyNot(patch) is null
        && !installed.Any(own => own.Name == patch.Name && RpmVersion.Order.Compare(own.Version, patch.Version) >= 0)
            ? patch
            : null;

    private ResolveQuestion Pin(string kernel, InstalledPackage? patch)
    {
        var obstacle = kernel != _running && Kernels.FindVersion(kernel) is null
            ? "no repository has it"
            : _offers.Obstacles.GetValueOrDefault(kernel);
        if (obstacle is not null && kernel != _running)
            throw new UpdateRefusedException(Catalogue.UpdateKernel.With(_node, kernel, obstacle));
        var question = Kernels.Pin(kernel);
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
        if (KernelRelease.IsNewer(newest, than: kernel) && Kernels.FindVersion(newest) is { } version)
            yield return new(Kernels.CoreName, version, why);
    }

    // An empty answer only means something if the repositories could have given another one.
    private IEnumerable<SkippedPackage> FindDoubts(DnfTransaction found, ResolveQuestion question)
    {
        UpdateRefusedException Unknown(string why) => new(Catalogue.UpdateUnknown.With(_node, why));
        var (isEmpty, isSecurityOnly) = (found.Arriving.Count == 0, question.Upgrade == UpgradeScope.Security);
        if (Kernels.Unavailable.Count > 0 && (isEmpty || Kernels.Offers.Kernels.Count == 0))
            throw Unknown($"these repositories do not answer: {string.Join(", ", Kernels.Unavailable)}");
        var silent = Kernels.Unavailable.Select(name => new SkippedPackage(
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
