namespace PcmkKpatch.Commands;

/// <summary>What the self-check knows without dnf.</summary>
internal sealed record HostFindings(KpatchView Kpatch, IReadOnlyList<Issue> Quarantined, IReadOnlyList<Issue> Others);

/// <summary>Finds what only this node can check: its kernel, files and services.</summary>
internal static class SelfCheck
{
    // dnf needs seconds, and so does rpm for a changelog. So a process asks them once.
    private static Task<Fact<DnfKernels?>>? s_metadata;
    private static RebootView? s_view;

    /// <summary>More questions for dnf. They must be set before its metadata is read.</summary>
    public static Action<DnfSession>? AskMore { get; set; }

    /// <summary>Has dnf's metadata read while this process does something else.</summary>
    public static void LoadMetadata(string release) =>
        s_metadata ??= Task.Run(() => Fact.Try(() => RebootReader.ReadCache(release, AskMore)));

    /// <summary>Downloads the metadata if dnf has none.</summary>
    public static void FillMetadata(string release)
    {
        if (ReadMetadata(release).IsMissing && Attempt.Run(Dnf.FillCache) is null)
            s_metadata = null;
    }

    /// <summary>What the answer about a reboot, and the kernel of an update, follow from.</summary>
    public static RebootView ReadRebootView(NodePorts ports, Policy policy, KernelView running)
    {
        var isPatchDue = PatchStates.Check(ports.ChoosePatch(policy, running.Release), running) == PatchState.Due;
        var offers = Fact.Try(() =>
            RequireMetadata(running.Release)?.Offers is { } all ? StoredMemory.ReadBadChanges().Restrict(all) : null);
        return s_view ??= RebootReader.Read(running, offers, isPatchDue) with
        {
            InstallsPatches = PrepareUpdateCommand.WantsPatch(policy),
        };
    }

    /// <summary>Reads what needs no dnf, so it can be done while dnf loads.</summary>
    public static HostFindings ReadHost(NodePorts ports, Policy policy)
    {
        var triggers = Fact.Try(RpmTriggers.Read);
        var kpatch = new KpatchView
        {
            Triggers = triggers,
            Utility = Fact.Try(KpatchUtility.Version),
            Service = Fact.Try(() => SystemdUnits.Read("kpatch.service")),
            InUpdates = Fact.Known<string?>(null),
        };
        var others = HostChecks.Check(HostReader.Read()).Concat(AdminProgram.CheckFiles(policy));
        return new(kpatch, [.. FindQuarantined(ports)], [.. others, .. CheckCibOnDisk(), .. CheckBoot(ports, policy)]);
    }

    /// <param name="ports">This node.</param>
    /// <param name="policy">The agent's parameters.</param>
    /// <param name="host">What <see cref="ReadHost"/> returned.</param>
    /// <param name="next">What <see cref="ReadNextView"/> returned.</param>
    public static IEnumerable<Issue> Find(NodePorts ports, Policy policy, HostFindings host, Fact<NextKernelView> next)
    {
        var running = Fact.Try(ports.Kernel.Read);
        var kernels = new KernelsView
        {
            Running = running,
            Next = ReadNextKernel(ports),
            Installed = Fact.Try(InstalledKernels.Read),
            Offered = Fact.Try(() => ReadOffers(running, policy)),
            Supply = running.OrNull() is { } known ? ReadSupply(known.Release) : null,
            ChooseKernel = () => Fact.Try(() => ChooseKernel(ports, policy)).OrNull(),
        };
        var lacking = Fact.Try(() => Reminder.Find(ports, policy, FindOffered(ports))).OrNull();
        // With the triggers, no package loads its patch.
        var kpatch = host.Kpatch.Triggers.IsKnown(out var state, out _) && state == Triggers.Working
            ? host.Kpatch
            : host.Kpatch with { InUpdates = Fact.Try(() => FindInUpdates(running.OrNull())) };
        // Without a boot loader, there is nothing to fix.
        var hasNextKernel = BootLoader.IsInstalled || policy.Reboot != KernelReboot.No;
        return KpatchChecks.Check(kpatch, policy)
            .Concat(host.Quarantined)
            .Concat(lacking is null ? [] : [lacking])
            .Concat(KernelUpdateChecks.Check(kernels, policy.Levels(policy.Drain)))
            .Concat(KernelUpdateChecks.CheckCves(ReadLastNeed(running.OrNull()), SupportFile.ReadSeverities()))
            .Concat(running.IsKnown(out var kernel, out _) && hasNextKernel
                ? NextKernelChecks.Check(kernel.Release, kernels.Offered, next, policy)
                : [])
            .Concat(host.Others);
    }

    // This only looks, because "check" changes nothing. If the cluster cannot be read, other checks report that.
    private static IEnumerable<Issue> FindQuarantined(NodePorts ports)
    {
        var builds = Fact.Try(ports.Holds.ReadAll).OrNull()?.OfPatches.Select(one => one.Build).ToList();
        if (builds is not { Count: > 0 })
            return [];
        var found = Fact.Try(() => string.Join(", ", BootFolder.FindBuilds(builds)));
        var reason = found.IsKnown(out var files, out var unknown) ? files : unknown;
        return reason.Length > 0 ? [Catalogue.KpatchQuarantined.With(reason)] : [];
    }

    // Only an update would be refused, and this cluster may never get one. But it is not just "ready".
    private static List<Issue> CheckBoot(NodePorts ports, Policy policy) => Fact.Try(() =>
    {
        var levels = policy.Levels(policy.Drain);
        var issues = BootLoader.IsInstalled
            ? RebootSafety.CheckNewKernel(ports.BootLoader, ports.Kernel.Read().Release, ports.Host.NameOfNode())
            : [];
        return issues.Where(issue => levels.LevelOf(issue) != GateLevel.Off)
            .Select(issue => issue with { Severity = Severity.Warning }).ToList();
    }).OrNull() ?? [];

    // If the CIB cannot be read, other checks report that.
    private static IEnumerable<Issue> CheckCibOnDisk() =>
        Fact.IsTrue(CibOnDisk.IsOutdated) ? [Catalogue.NodeCibOutdated.With()] : [];

    /// <summary>The kernel that the next boot starts, and its live patches. dnf needs seconds for them.</summary>
    public static Fact<NextKernelView> ReadNextView(NodePorts ports, Policy policy) =>
        Fact.Try(() => ReadNextKernel(ports).IsKnown(out var release, out var unknown)
            ? new NextKernelView(
                release, SupportFile.Find(release),
                Fact.Try(() => ReadOffers(release, ports.Kernel.Read().Release, policy)))
            : throw new FormatException(unknown));

    /// <summary>
    /// The kernel that the next boot starts. While a run checks a new kernel, the old one is still the default, but not
    /// for long.
    /// </summary>
    public static Fact<string> ReadNextKernel(NodePorts ports) =>
        ports.Journal.Read().Run?.Work.Find<BootKernel>() is { DefaultKernel: DefaultKernel.Old } planned
            && IsRunning(ports, planned.To)
            ? Fact.Known(planned.To)
            : ports.BootLoader.ReadNextKernel();

    private static bool IsRunning(NodePorts ports, string release) =>
        Fact.Try(ports.Kernel.Read).OrNull()?.Release == release;

    /// <summary>What would refuse the patch that is due here. Empty if none is.</summary>
    public static IEnumerable<Issue> FindInPatch(NodePorts ports, Policy policy)
    {
        var kernel = ports.Kernel.Read();
        if (DueWork.Find(reboot: null, ports.ChoosePatch(policy, kernel.Release), kernel) is not [var task])
            return [];
        if (task.Unusable is { } unusable)
            return [unusable];
        var preflight = new Preflight(ports, policy, ports.Host.Node, ThisHost.Now()) { Kernel = kernel }.For(task);
        var levels = preflight.Levels;
        return preflight.Find(Scope.Patch, Stage.Gate).Where(issue => levels.LevelOf(issue) != GateLevel.Off);
    }

    /// <summary>The package with a newer patch than those in force. Null if dnf offers none, or does not say.</summary>
    public static string? FindOffered(NodePorts ports)
    {
        var running = ports.Kernel.Read();
        return ReadSupply(running.Release)?.FindNewerPatch(running);
    }

    private static Fact<DnfKernels?> ReadMetadata(string release)
    {
        LoadMetadata(release);
        return s_metadata!.GetAwaiter().GetResult();
    }

    private static DnfKernels? RequireMetadata(string release) =>
        ReadMetadata(release).IsKnown(out var kernels, out var unknown) ? kernels : throw new FormatException(unknown);

    // Old metadata may lack the very kernel.
    private static UpdateKernel? ChooseKernel(NodePorts ports, Policy policy)
    {
        var view = ReadRebootView(ports, policy, ports.Kernel.Read());
        var today = DateOnly.FromDateTime(DateTime.UtcNow);
        return view.Offers.OrNull()?.IsCurrent(today) == true ? new KernelChoice(view, today).Choose() : null;
    }

    private static string? FindInUpdates(KernelView? running) =>
        running is null ? null : RequireMetadata(running.Release)?.FindPatchInUpdates();

    private static IReadOnlyList<OfferedPatch>? ReadOffers(Fact<KernelView> running, Policy policy)
    {
        if (!running.IsKnown(out var kernel, out var reason))
            throw new ToolFailedException("dnf", null, $"not asked: {reason}");
        return ReadOffers(kernel.Release, kernel.Release, policy);
    }

    private static IReadOnlyList<OfferedPatch>? ReadOffers(string release, string running, Policy policy)
    {
        if (RequireMetadata(running)?.Offers is not { } offers)
            return null;
        // The cached metadata is too old then.
        if (Packages.LastingProblem(policy.Patch, release) is { } problem)
            throw new FormatException(problem);
        var packages = offers.Patches.Where(patch => patch.Kernel == release);
        return [.. packages.Select(package => new OfferedPatch(package.Name, IsEmpty: package.Module is null))];
    }

    private static PatchSupply? ReadSupply(string release)
    {
        var isEndKnown = SupportFile.ReadEndOfLife().OrNull()?.OfKernel(release) is not null;
        return ReadMetadata(release).OrNull()?.Offers is { } offers
            ? new PatchSupply(release, offers, DateOnly.FromDateTime(DateTime.UtcNow), isEndKnown)
            : null;
    }

    // To find it again would take "check" several seconds.
    private static RebootNeed? ReadLastNeed(KernelView? running) =>
        running is not null && NodeFacts.Read()?.Reboot is { } text
            ? RebootNeed.Parse(text, running.Release, running.InForce)
            : null;
}
