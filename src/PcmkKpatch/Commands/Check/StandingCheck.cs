namespace PcmkKpatch.Commands;

/// <summary>
/// The part of the self-check that is about what the cluster remembers. It also runs in standby, because just that node
/// misses an update.
/// </summary>
internal sealed class StandingCheck(NodePorts ports)
{
    private readonly KernelView _running = ports.Kernel.Read();
    private readonly CrashLog _crashes = new(new BootNotes(), ports, ThisHost.Now);
    private UpdateLog _log = UpdateLog.Empty;
    private Inventory? _inventory;
    private Approval? _baseline;
    private List<InstalledPackage> _behind = [];
    private IReadOnlyList<PackageFix> _leftOpen = [];

    /// <summary>The packages of this node. Null if rpm does not manage them.</summary>
    public static Inventory? ReadInventory(KernelView running) =>
        Rpm.ReadLastChange() is not null && Fact.Try(Rpm.ReadInventory).OrNull() is { } inventory
            ? inventory with { PatchCves = ReadPatchCves(running) }
            : null;

    /// <summary>Does all that needs no dnf. What fails is only logged, and the next self-check repeats it.</summary>
    public void Begin()
    {
        Try("the crashes of this node were not noted", _crashes.NoteThisBoot);
        Try("the log of updates was not compared", () => _log = new UpdateMemory(ports, ThisHost.Now).Refresh());
        Try("the packages of this node were not published", () =>
        {
            _inventory = ReadInventory(_running);
            StoredMemory.Publish(_inventory);
        });
        Try("the baseline was not read", () =>
        {
            if (_log.Baseline is not { } id || _inventory is null || ports.Memory.ReadBaseline(id) is not { } baseline)
                return;
            (_baseline, _behind) = (baseline, [.. baseline.FindBehind(_inventory.Packages)]);
            ports.Memory.KeepBaseline(id, baseline);
        });
    }

    /// <summary>What you exclude does not count. Does not throw.</summary>
    public void Ask(DnfSession dnf) => _ = Attempt.Run(() =>
    {
        if (_behind.Count > 0)
            _behind = DnfUpdate.ListAllowed(dnf, _behind, BadChanges.None).Allowed;
        if (_inventory is not null && _log.TakenBack is { Count: > 0 } bad)
            _leftOpen = FindLeftOpen(dnf, bad, Approval.FindTested(_inventory.Packages, _running.Release));
    });

    /// <summary>Comes after dnf has answered.</summary>
    public void Publish(Policy? policy) => Try("it was not published how this node stands", () =>
    {
        var patched = _running.NamesInForce.SelectMany(name => _inventory?.PatchCves.GetValueOrDefault(name) ?? []);
        var hasOlderKernel = _baseline is not null && _baseline.ChooseKernel(_running.Release) != _running.Release;
        // An exclusion that hides the packages of that kernel holds the kernel, too.
        var lacksKernel = hasOlderKernel && _inventory!.Packages.Any(one => one.IsFromKernel(_baseline!.Kernel));
        var open = _leftOpen.SelectMany(fix => fix.Cves.Except(patched), (fix, cve) => (cve, fix.Package.Name));
        var standing = new NodeStanding
        {
            Baseline = _baseline is null ? null : _log.Baseline,
            Behind = _behind.Count + (lacksKernel ? 1 : 0),
            LeftOpen = [.. open.Distinct()],
            Crashes = _crashes.FindRepeated(),
        };
        NodeAttributes.PublishPrivately(AttributeNames.Standing, standing.Text);
        var watch = LateFailures.ReadWatch();
        if (watch is not null)
            SystemdRun.StartWatch();
        if (policy is not null && standing.Crashes is { } crashes)
            Announce(crashes, watch, policy);
    });

    private static Dictionary<string, IReadOnlyList<string>> ReadPatchCves(KernelView running) =>
        running.NamesInForce.ToDictionary(
            name => name, name => Fact.Try(() => Changelogs.ReadPatch(running.Release, name)).OrNull() ?? []);

    // If a newer version has the fix as well, the next update installs that one.
    private static List<PackageFix> FindLeftOpen(
        DnfSession dnf, IReadOnlyList<InstalledPackage> versions, IReadOnlyList<InstalledPackage> installed)
    {
        string NameOf(string name) => InstalledPackage.IsOfKernel(name) ? InstalledPackage.Kernel : name;
        var bad = versions.ToLookup(one => NameOf(one.Name), one => one.Version);
        var affected = installed.Where(one => bad.Contains(NameOf(one.Name))).ToList();
        var hidden = affected.SelectMany(one => bad[NameOf(one.Name)], (one, newer) => one with { Version = newer });
        var others = dnf.FindUpgrades(new() { Upgrade = UpgradeScope.All, Hide = [.. hidden] }, affected)
            .ToLookup(one => one.Id.Name, one => one.Id.Version);
        bool IsIn(IEnumerable<string> newer, PackageFix fix) =>
            newer.Any(version => RpmVersion.Order.Compare(version, fix.Package.Version) >= 0);
        return
        [
            .. (dnf.ListFixes(affected) ?? []).Where(fix => fix.Severity >= CveSeverity.Important
                    && IsIn(bad[NameOf(fix.Package.Name)], fix) && !IsIn(others[fix.Package.Name], fix))
                .Select(fix => fix with { Package = fix.Package with { Name = NameOf(fix.Package.Name) } }),
        ];
    }

    private static void Try(string otherwise, Action action)
    {
        if (Attempt.Run(action) is { } failure)
            Terminal.Warn($"{otherwise}: {failure}");
    }

    private void Announce(RepeatedCrash crashes, ChangeWatch? watch, Policy policy)
    {
        var node = ports.Host.Node;
        var what = watch?.Precedes(node, crashes) == true ? watch.Name : string.Join(", ", crashes.Patches);
        if (what.Length == 0 || ports.Halts.ReadResumed().Contains(crashes.Id))
            return;
        var why = RequiredAction.Of(Catalogue.ChangeCrashing.With(node, what)).ToString();
        var notice = new Notice(Event.ChangeFailing, node, why) { RememberedAs = "crashes", Problem = crashes.Id };
        SelfCheckCommand.Announce(notice, policy);
    }
}
