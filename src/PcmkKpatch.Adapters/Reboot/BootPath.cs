using System.Collections.Concurrent;

namespace PcmkKpatch.Reboot;

/// <summary>Follows the next boot of this node, from the boot loader to Pacemaker.</summary>
internal static class BootPath
{
    private const string QuorumDevice = "corosync-qdevice.service";
    private const string CorosyncConfig = "/etc/corosync/corosync.conf";
    private const string Autostart = "/etc/libvirt/qemu/autostart";

    // corosync logs each test like a start and a stop of its own. So it tests each version of its files once.
    private static readonly ConcurrentDictionary<DateTime, ToolAnswer> s_corosyncTests = new();

    /// <summary>Does not throw: what cannot be read is unknown.</summary>
    public static ClusterStart Read(IReadOnlyList<ManagedItem> managed)
    {
        var grub = Fact.Try(GrubFiles.Find);
        var config = Fact.Try(() => Require(grub)?.CheckConfig());
        var entry = Fact.Try(() =>
            Require(config) is null && Require(grub) is { } files ? files.Menu.FindNext(files.Variables) : null);
        var arguments = entry.OrNull()?.Arguments ?? [];
        var units = Fact.Try(() => new BootUnits(KernelArguments.FindValue(arguments, "systemd.unit")));
        var (storage, now) = (new ManagedStorage(managed), ThisHost.Now());
        bool Starts(string unit) => SystemdUnits.Read(unit).Enabled || Require(units).Starts(unit);
        bool IsLost(string unit) => SystemdUnits.MayRun(unit) && !Starts(unit);
        Func<IEnumerable<BootObstacle>>[] steps =
        [
            () => Require(config) is { } broken ? [broken] : CheckEntry(Require(grub), Require(entry), storage),
            () => new ModuleRules().Check(now.Wall - now.Uptime),
            () => BootMounts.Check(FindMounts(arguments, units.OrNull()), storage, arguments),
            storage.CheckVolumeGroups,
            () => CheckUnits(Require(units), managed),
            () => CheckMachines(managed).Concat(CheckCorosync()),
            () => Sbd.CheckDisks(Starts),
        ];
        List<string> own = [.. managed.Where(item => item.Kind == ManagedKind.Unit).Select(item => item.Name)];
        return new(
            Fact.Try(() => Starts(BootUnits.Pacemaker)),
            Fact.Try(PacemakerSettings.ReadStartState),
            Fact.Try(() => IsLost(Sbd.Unit)),
            Fact.Try(() => SystemdUnits.FindEnabled(own)))
        {
            Steps = [.. steps.Select(Try)],
            IncompleteKernel = GrubMenu.TryReleaseIn(entry.OrNull()?.Kernel ?? "") is { } next
                && new BootLoader().CheckFiles(next) is { } problem
                ? new(next, problem)
                : null,
            Delay = units.OrNull()?.ClusterDelay ?? TimeSpan.Zero,
            LosesQuorumDevice = Fact.Try(() => IsLost(QuorumDevice)),
            SbdDelay = Fact.Try(() => Sbd.ReadDelay(Starts)),
            MissingModules = Fact.Try(new KernelModules().FindMissingAtNextBoot),
        };
    }

    private static Fact<IReadOnlyList<BootObstacle>> Try(Func<IEnumerable<BootObstacle>> step) =>
        Fact.Try<IReadOnlyList<BootObstacle>>(() => [.. step().Distinct()]);

    private static T Require<T>(Fact<T> fact) =>
        fact.IsKnown(out var value, out var unknown) ? value : throw new FormatException(unknown);

    private static IEnumerable<BootObstacle> CheckEntry(GrubFiles? grub, GrubEntry? entry, ManagedStorage storage) =>
        entry is null ? [] : grub!.Menu.CheckQuestions(entry).Concat(KernelArguments.Check(entry.Arguments, storage));

    private static IEnumerable<BootMount> FindMounts(IReadOnlyList<string> arguments, BootUnits? units) =>
    [
        .. KernelArguments.FindValue(arguments, "root") is { } root and not "/dev/nfs"
            ? [new BootMount("the kernel argument root", root, "/", "", [])]
            : (BootMount[])[],
        .. BootMounts.ReadFstab(),
        .. units?.Mounts ?? [],
    ];

    private static IEnumerable<BootObstacle> CheckUnits(BootUnits units, IReadOnlyList<ManagedItem> managed)
    {
        // If it is not enabled, reboot.cluster-disabled says so.
        if (units.Starts(BootUnits.Pacemaker) || !SystemdUnits.Read(BootUnits.Pacemaker).Enabled)
            return units.CheckRequirements().Concat(units.CheckManaged(managed));
        return
        [
            new(
                Catalogue.RebootClusterBlocked,
                $"the node boots into {units.Target}, which does not lead to it",
                "run: systemctl set-default multi-user.target. And remove the kernel argument systemd.unit, if any"),
        ];
    }

    // libvirt links each machine that it starts by itself.
    private static IEnumerable<BootObstacle> CheckMachines(IReadOnlyList<ManagedItem> managed) =>
        from item in managed
        where item.Kind == ManagedKind.Machine && File.Exists($"{Autostart}/{Path.GetFileName(item.Name)}")
        let name = Path.GetFileNameWithoutExtension(item.Name)
        select new BootObstacle(
            Catalogue.RebootManaged,
            $"libvirt starts the machine {name}, which belongs to {item.Resource}",
            $"run: virsh autostart --disable {name.AsWord()}");

    // A corosync that runs has proven the files that are older than itself.
    private static IEnumerable<BootObstacle> CheckCorosync()
    {
        // The folder changes if the key or the file is deleted or replaced.
        string[] files = [CorosyncConfig, "/etc/corosync/authkey", "/etc/corosync"];
        var changed = files.Max(File.GetLastWriteTimeUtc);
        if (!File.Exists("/run/corosync.pid") || changed < File.GetLastWriteTimeUtc("/run/corosync.pid"))
            yield break;
        if (s_corosyncTests.GetOrAdd(changed, _ => Tool.TryRun("corosync", ["-t"])).ExitCode != 0)
            yield return new(Catalogue.RebootClusterBlocked, $"corosync rejects {CorosyncConfig}", "see: corosync -t");
    }
}
