namespace PcmkKpatch.Commands;

/// <summary>Finds what only this node can check: its kernel, files and services.</summary>
internal static class SelfCheck
{
    // dnf needs seconds, so a process asks it once.
    private static Fact<KernelOffers?>? s_metadata;

    /// <summary>What dnf's metadata says about the kernels of the running kind, and about all live patches.</summary>
    /// <param name="release">The running kernel.</param>
    /// <param name="mayDownload">If dnf has no metadata, it downloads it.</param>
    public static Fact<KernelOffers?> ReadMetadata(string release, bool mayDownload = false)
    {
        s_metadata ??= FactReader.Try(() => RebootReader.ReadOffers(release));
        if (mayDownload && DnfCache.IsEmpty(s_metadata.Unknown) && Attempt.Run(DnfCache.Fill) is null)
            s_metadata = FactReader.Try(() => RebootReader.ReadOffers(release));
        return s_metadata;
    }

    /// <param name="ports">This node.</param>
    /// <param name="policy">The agent's parameters.</param>
    /// <param name="next">What <see cref="ReadNextView"/> returned.</param>
    public static IEnumerable<Issue> Find(NodePorts ports, Policy policy, Fact<NextKernelView> next)
    {
        var running = FactReader.Try(ports.Kernel.Read);
        var kernels = new KernelsView
        {
            Running = running,
            Next = ReadNextKernel(ports),
            Installed = FactReader.Try(InstalledKernels.Read),
            Offered = FactReader.Try(() => ReadOffers(running, policy)),
            Supply = running.OrNull() is { } known ? ReadSupply(known.Release) : null,
            IsPatchMissing = IsPatchMissing(ports, policy, running.OrNull()),
        };
        var triggers = FactReader.Try(RpmTriggers.Read);
        var kpatch = new KpatchView
        {
            Triggers = triggers,
            Utility = FactReader.Try(KpatchUtility.Version),
            Service = FactReader.Try(() => SystemdUnits.Read("kpatch.service")),
            // With the triggers, "dnf update" is safe.
            InUpdates = FactReader.Try(() => triggers.IsKnown(out var state, out _) && state == Triggers.Working
                ? null
                : FindInUpdates(running.OrNull())),
        };
        // Without a boot loader, there is nothing to fix.
        var hasNextKernel = BootLoader.IsInstalled || policy.Reboot != KernelReboot.No;
        return KpatchChecks.Check(kpatch, policy)
            .Concat(FindQuarantined(ports))
            .Concat(KernelUpdateChecks.Check(kernels, policy.Levels(policy.Drain)))
            .Concat(KernelUpdateChecks.CheckCves(ReadLastNeed(running.OrNull()), SupportFile.ReadSeverities()))
            .Concat(running.IsKnown(out var kernel, out _) && hasNextKernel
                ? NextKernelChecks.Check(kernel.Release, kernels.Offered, next, policy)
                : [])
            .Concat(HostChecks.Check(HostReader.Read(), triggers))
            .Concat(AdminProgram.CheckFiles(policy))
            .Concat(CheckCibOnDisk());
    }

    // This only looks, because "check" changes nothing. If the cluster cannot be read, other checks report that.
    private static IEnumerable<Issue> FindQuarantined(NodePorts ports)
    {
        var builds = FactReader.Try(ports.Holds.ReadAll).OrNull()?.OfPatches.Select(one => one.Build).ToList();
        if (builds is not { Count: > 0 })
            return [];
        var found = FactReader.Try(() => string.Join(", ", BootFolder.FindBuilds(builds)));
        var reason = found.IsKnown(out var files, out var unknown) ? files : unknown;
        return reason.Length > 0 ? [Catalogue.KpatchQuarantined.With(reason)] : [];
    }

    // If the CIB cannot be read, other checks report that.
    private static IEnumerable<Issue> CheckCibOnDisk() =>
        FactReader.IsTrue(CibOnDisk.IsOutdated) ? [Catalogue.NodeCibOutdated.With()] : [];

    /// <summary>The kernel that the next boot starts, and its live patches. dnf needs seconds for them.</summary>
    public static Fact<NextKernelView> ReadNextView(NodePorts ports, Policy policy) =>
        FactReader.Try(() => ReadNextKernel(ports).IsKnown(out var release, out var unknown)
            ? new NextKernelView(
                release, SupportFile.Find(release),
                FactReader.Try(() => ReadOffers(release, ports.Kernel.Read().Release, policy)))
            : throw new FormatException(unknown));

    /// <summary>
    /// The kernel that the next boot starts. While a run checks a new kernel, the old one is still the default, but not
    /// for long.
    /// </summary>
    public static Fact<string> ReadNextKernel(NodePorts ports) =>
        ports.Journal.Read().Run?.NewKernel is { DefaultKernel: DefaultKernel.Old } planned
            && IsRunning(ports, planned.To)
            ? Fact.Known(planned.To)
            : ports.BootLoader.ReadNextKernel();

    private static bool IsRunning(NodePorts ports, string release) =>
        FactReader.Try(ports.Kernel.Read).OrNull()?.Release == release;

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

    // With patch=package, the agent installs the patch.
    private static bool IsPatchMissing(NodePorts ports, Policy policy, KernelView? running) =>
        running is { } kernel && !Parameters.IsPackage(policy.Patch)
        && FactReader.Try(() => ports.ChoosePatch(policy, kernel.Release)).OrNull() is PatchChoice.None;

    private static string? FindInUpdates(KernelView? running) =>
        running is null || Tool.Find("dnf") is null ? null : Dnf.FindInUpdates(running.Release);

    private static IReadOnlyList<OfferedPatch>? ReadOffers(Fact<KernelView> running, Policy policy)
    {
        if (!running.IsKnown(out var kernel, out var reason))
            throw new ToolFailedException("dnf", null, $"not asked: {reason}");
        return ReadOffers(kernel.Release, kernel.Release, policy);
    }

    private static IReadOnlyList<OfferedPatch>? ReadOffers(string release, string running, Policy policy)
    {
        if (!ReadMetadata(running).IsKnown(out var offers, out var unknown))
            throw new FormatException(unknown);
        if (offers is null)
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
        return ReadMetadata(release).OrNull() is { } offers
            ? new PatchSupply(release, offers, DateOnly.FromDateTime(DateTime.UtcNow), isEndKnown)
            : null;
    }

    // To find it again would take "check" several seconds.
    private static RebootNeed? ReadLastNeed(KernelView? running) =>
        running is not null && NodeFacts.Read()?.Reboot is { } text
            ? RebootNeed.Parse(text, running.Release, running.InForce)
            : null;
}

/// <summary>
/// pcmk-kpatch self-check: finds what takes too long for the agent, and has it published. The agent starts it, so that
/// "check" and "status" cover all nodes from one of them. It also keeps patches that crashed other nodes from being
/// loaded at boot, and copies the patch in force.
/// </summary>
internal static class SelfCheckCommand
{
    public static Subcommand Define(Services services) => new(
        CommandGroup.Internal, "self-check", "publish what this node finds in itself", [],
        _ => services.Preview((ports, _) => Execute(ports)))
    {
        Description = "Checks this node and publishes the result for pcmk-kpatch check. The agent runs it every hour.",
        Example = "pcmk-kpatch self-check",
    };

    private static int Execute(NodePorts ports)
    {
        // This comes first, because dnf is slow, and this node may crash soon, too. If a patch is still loaded at boot
        // after this, it is one of the findings.
        var probation = Probation.Of(ports, ThisHost.Now);
        if (FactReader.Try(() => probation.ApplyQuarantines(ports.Holds)).OrNull() is { } failure)
            Terminal.Warn(failure);
        if (ports.Host.ReadPolicy() is not { } policy)
            return Exit.NothingToDo;
        if (policy.Persist != Persist.No
            && Attempt.Run(() => new PatchKeeper(ports).KeepPatchesInForce(policy, ports.Kernel.Read())) is { } notKept)
            Terminal.Warn($"the patch in force could not be copied: {notKept}");
        var reboot = FactReader.Try(() => CheckReboot(ports, policy)).OrNull();
        var next = SelfCheck.ReadNextView(ports, policy);
        var facts = ReadFacts(ports, next, reboot);
        facts.Write();
        // After a rollout, you look at "status". The agent would only publish it in its next monitor.
        if (reboot is not null && Attempt.Run(() => NodePublisher.PublishReboot(reboot)) is { } notPublished)
            Terminal.Warn($"whether the reboot can wait was not published yet: {notPublished}");
        var inPatch = FactReader.Try(() => SelfCheck.FindInPatch(ports, policy).ToList());
        var ofRun = FactReader.Try(
            () => new Preflight(ports, policy, ports.Host.Node, ThisHost.Now()).FindToPublish().ToList());
        var issues = SelfCheck.Find(ports, policy, next).Concat(inPatch.OrNull() ?? []).Concat(ofRun.OrNull() ?? []);
        var findings = new NodeFindings(DateTimeOffset.UtcNow, [.. issues]);
        NodeAttributes.PublishPrivately(AttributeNames.Findings, findings.Text);
        var view = ports.Cluster.Read();
        (facts with { HaveDifferentPackages = DriftChecks.HaveDifferentPackages(view) }).Write();
        ReportOldDifferences(policy, view);
        if (view is { HasLostAttributes: true, IsDcIdle: true })
            PacemakerCluster.RestoreAttributes();
        ReportLastingProblem(ports, policy);
        new FirstReleaseUpgrade(ports, Terminal.Warn).UpdateQuarantines(view);
        return Exit.NothingToDo;
    }

    // Returns the text to publish.
    private static string CheckReboot(NodePorts ports, Policy policy)
    {
        var running = ports.Kernel.Read();
        var choice = ports.ChoosePatch(policy, running.Release);
        var isPatchDue = PatchStates.Check(choice, running) == PatchState.Due;
        var view = RebootReader.Read(running, SelfCheck.ReadMetadata(running.Release, mayDownload: true), isPatchDue);
        var need = RebootNeed.Check(view, DateOnly.FromDateTime(DateTime.UtcNow));
        foreach (var notice in RebootChecks.FindNotices(need, ports.Host.NameOfNode(), running.Release))
            Announce(notice, policy);
        return need.TextOf(running);
    }

    private static NodeFacts ReadFacts(NodePorts ports, Fact<NextKernelView> next, string? reboot)
    {
        var packages = FactReader.Try(() =>
        {
            var running = ports.Kernel.Read().Release;
            var newest = KernelUpdateChecks.FindNewer(running, InstalledKernels.Read()) ?? running;
            return PackageList.Read(newest).Text;
        });
        var whyNoPatches = next.IsKnown(out var kernel, out _) ? NextKernelChecks.FindWhyNoPatches(kernel) : null;
        return new NodeFacts(packages.OrNull(), kernel?.Release, whyNoPatches, reboot);
    }

    // During a rollout, the nodes always differ for some time.
    private static void ReportOldDifferences(Policy policy, ClusterView view)
    {
        var old = DriftChecks.IsReporter(view) ? DriftChecks.Check(view, DateTimeOffset.UtcNow).ToList() : [];
        if (old.Count == 0)
        {
            SentNotices.Log.Reset(Event.NodesDiffer);
            return;
        }

        var notice = new Notice(Event.NodesDiffer, view.LocalNode, string.Join("; ", old.Select(issue => issue.Why)))
        {
            // The versions may change every few days.
            Problem = string.Join(' ', old.Select(issue => issue.Id)),
        };
        Announce(notice, policy);
    }

    // The last answer of dnf stays valid. So while dnf fails, the node seems to have the newest patch.
    private static void ReportLastingProblem(NodePorts ports, Policy policy)
    {
        if (Packages.LastingProblem(policy.Patch, ports.Kernel.Read().Release) is not { } problem)
            return;
        var why = $"{problem}, so newer patches are not found";
        Announce(new Notice(Event.ActionRequired, ports.Host.Node, why) { RememberedAs = "dnf-fails" }, policy);
    }

    private static void Announce(Notice notice, Policy policy)
    {
        if (Notifier.Announce(notice, policy.Notify) is { } failure)
            Terminal.Warn($"notify: {failure.Why}");
    }
}
