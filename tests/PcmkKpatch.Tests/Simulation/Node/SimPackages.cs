namespace PcmkKpatch.Tests.Simulation;

/// <summary>What becomes of the next transaction on a node.</summary>
public enum TransactionOutcome
{
    Complete,

    /// <summary>dnf ends with an error before it has changed anything.</summary>
    FailsAtOnce,

    /// <summary>A %pre scriptlet fails. dnf installs the other packages, and ends with an error.</summary>
    PreFails,

    /// <summary>A %post scriptlet fails. dnf only prints that.</summary>
    PostFails,

    /// <summary>dnf leaves a package out without a word.</summary>
    SkipsOne,

    /// <summary>dnf leaves the old versions behind without a word.</summary>
    LeavesOld,

    /// <summary>dnf is killed after half of its time.</summary>
    Killed,
}

/// <summary>The packages of a node, its repository, and the two units that download and install an update.</summary>
internal sealed class SimPackages(World world, SimNode node)
{
    private static readonly TimeSpan s_download = TimeSpan.FromSeconds(3);
    private readonly Dictionary<string, Transaction> _attempts = [];
    private (int Boot, TimeSpan Until)? _preparation;
    private (int Boot, string Attempt)? _running;

    /// <summary>The RPM database.</summary>
    public HashSet<InstalledPackage> Installed { get; } = [Package("app", "1"), Package("lib", "1")];

    /// <summary>The newest version of each package in its repository.</summary>
    public Dictionary<string, string> Offered { get; } = new() { ["app"] = "2", ["lib"] = "2" };

    /// <summary>The names that dnf.conf excludes.</summary>
    public HashSet<string> Excluded { get; } = [];

    /// <summary>The live patch in its repository for the kernel of a request.</summary>
    public PatchModule? OfferedPatch { get; set; }

    public Dictionary<string, PreparedUpdate> Prepared { get; } = [];

    /// <summary>What the other nodes have prepared.</summary>
    public Dictionary<(string Id, string Node), PreparedUpdate> Copies { get; } = [];

    /// <summary>The private attribute with all that it has prepared.</summary>
    public PreparedUpdate? Record { get; set; }

    /// <summary>The copy on its disk.</summary>
    public UpdateLog Log { get; set; } = UpdateLog.Empty;

    public Dictionary<string, Approval> Baselines { get; } = [];

    public bool HasFolder { get; set; }

    /// <summary>The files in that folder.</summary>
    public IReadOnlyList<InstalledPackage> Downloaded { get; set; } = [];

    /// <summary>Why the download and the test fail. Null if they do not.</summary>
    public string? Obstacle { get; set; }

    public TransactionOutcome NextOutcome { get; set; }

    public TimeSpan TransactionTime { get; set; } = TimeSpan.FromSeconds(4);

    /// <summary>systemd reports success, but the unit ends before it has done anything.</summary>
    public bool UnitFails { get; set; }

    /// <summary>The file that keeps the cluster from starting.</summary>
    public bool IsClusterBlocked { get; set; }

    public bool IsRepairRequested { get; set; }

    /// <summary>The updates for which the program has noted that they need a repair.</summary>
    public HashSet<string> Unrepaired { get; } = [];

    /// <summary>The packages whose scriptlet has failed, and has not run again.</summary>
    public HashSet<InstalledPackage> Unfinished { get; } = [];

    /// <summary>A transaction has begun to change files, and none has completed since.</summary>
    public bool IsHalfUpdated { get; set; }

    /// <summary>The last update that was installed completely, and the boot in which that happened.</summary>
    public (string Id, int Boot)? Completed { get; private set; }

    /// <summary>The private attribute with the versions that it is about to install.</summary>
    public string List { get; set; } = "";

    /// <summary>What the console shows.</summary>
    public string? Console { get; set; }

    public bool IsPreparing => _preparation is var (boot, until) && boot == node.BootCount && world.Now < until;

    /// <summary>A module that is in use, and that no other kernel has.</summary>
    public (string Name, bool IsNeeded)? MissingModule { get; set; }

    /// <summary>Why the kernel of the update would now open a CVE again.</summary>
    public Fact<string?> KernelRating { get; set; } = Fact.Known<string?>(null);

    public MissingModules? FindMissingModules() =>
        MissingModule is var (name, isNeeded) && node.Disk.Boot.NextKernel is { } next && next != SimKernel.Release
            ? new(next, [name], isNeeded)
            : null;

    /// <summary>The node is out of the cluster, and its worker has said that you must act.</summary>
    public bool IsWaitingForYou => node.Runtime.RequiredAction is not null && !IsRepairRequested
        && (!node.IsAbortRequested || node.Disk.Journal?.Phase is Phase.Repair)
        && (node.Disk.Journal?.Phase is Phase.Repair or Phase.Join || (node.Disk.Journal is null && IsClusterBlocked));

    public bool IsInstalling => node.PoweredOn && _running?.Boot == node.BootCount;

    public static InstalledPackage Package(string name, string version) => new(name, version, "x86_64");

    public static InstalledPackage PackageOf(PatchModule patch) =>
        Package(patch.Release == SimKernel.Release ? "kpatch-patch-362" : "kpatch-patch-427", patch.Name[^1..]);

    public void Prepare()
    {
        DeleteDownloads();
        HasFolder = true;
        if (node.Partition?.Cib.ParsedUpdate is not { } request || Prepared.ContainsKey(request.Id))
            return;
        Prepared[request.Id] = new PreparedUpdate(request.Id) { Problem = "the download was interrupted" };
        var preparation = _preparation = (node.BootCount, world.Now + s_download);
        node.After(s_download - Timing.Tick, () =>
        {
            if (_preparation == preparation)
                Download(request);
        });
    }

    public void DeleteDownloads() => (_preparation, HasFolder, Downloaded) = (null, false, []);

    public SimPackages Fetch(PreparedUpdate prepared)
    {
        (HasFolder, Downloaded) = (true, prepared.ListArriving());
        return this;
    }

    /// <summary>What dnf would do with the downloaded files. It also goes back to an older version.</summary>
    public IReadOnlyList<PackageChange> Test() =>
    [
        .. Downloaded.Except(Installed).Select(file => new PackageChange(
            file.Name, file.Architecture, file.Name == "kernel" ? null : Find(file.Name)?.Version, file.Version)),
    ];

    public void Start(string attempt, PreparedUpdate prepared, bool isRepair)
    {
        (IsRepairRequested, Console) = (false, null);
        if (IsInstalling || _attempts.ContainsKey(attempt) || !IsClusterBlocked || UnitFails)
            return;
        world.Laws.Installing(node, prepared);
        _attempts[attempt] = new(TransactionState.Interrupted);
        _running = (node.BootCount, attempt);
        if (!prepared.ListArriving().Except(Downloaded).Any())
            Install(attempt, prepared, isRepair);
        else if (Obstacle is { } why)
            node.After(s_download, () => End(attempt, new(TransactionState.Ended, $"exit code 1: {why}")));
        else
            node.After(s_download, () => Fetch(prepared).Install(attempt, prepared, isRepair));
    }

    private void Install(string attempt, PreparedUpdate prepared, bool isRepair)
    {
        var (outcome, files) = (NextOutcome, isRepair ? Downloaded : [.. Downloaded.Except(Installed)]);
        if (outcome == TransactionOutcome.FailsAtOnce)
        {
            End(attempt, new(TransactionState.Ended, "Error: Transaction test error"));
            return;
        }

        IsHalfUpdated = true;
        var skipped = outcome is TransactionOutcome.PreFails or TransactionOutcome.SkipsOne ? 1 : 0;
        List<InstalledPackage> arriving = [.. files.Skip(skipped)];
        node.After(TransactionTime / 2, () => Unpack(attempt, arriving, prepared, outcome));
        if (outcome != TransactionOutcome.Killed)
            node.After(TransactionTime, () => Finish(attempt, arriving, prepared, outcome));
    }

    /// <summary>The hook installs what the repository has, as apt does.</summary>
    public void StartHook(string attempt, HookCall call)
    {
        if (!IsInstalling && !_attempts.ContainsKey(attempt) && IsClusterBlocked && !UnitFails)
            node.Hook.Begin(call);
        Downloaded = [.. Offered.Select(offer => Package(offer.Key, offer.Value))];
        // A hook checks its own work.
        if (NextOutcome is TransactionOutcome.SkipsOne or TransactionOutcome.LeavesOld)
            NextOutcome = TransactionOutcome.PreFails;
        Start(attempt, new PreparedUpdate(node.Disk.Journal?.Update?.Id ?? "") { Changes = Test() }, isRepair: true);
    }

    public Transaction Read(string attempt) => IsInstalling
        ? new(TransactionState.Running)
        : _attempts.GetValueOrDefault(attempt) ?? new(TransactionState.NotStarted);

    private InstalledPackage? Find(string name) => Installed.FirstOrDefault(package => package.Name == name);

    /// <summary>What this node knows about that update.</summary>
    public PastUpdate ReadPast(string id) =>
        new(PastUpdate.FindRecords(id, Log, ReadRecords), PastUpdate.TakesPatchBack(world.Policy));

    public IReadOnlyDictionary<string, PreparedUpdate> ReadRecords(string id)
    {
        var records = Copies.Where(copy => copy.Key.Id == id).ToDictionary(copy => copy.Key.Node, copy => copy.Value);
        if (Prepared.GetValueOrDefault(id) is { Problem: null } own)
            records[node.Name] = own;
        return records;
    }

    /// <summary>Its own copy, or that of another member.</summary>
    public Approval? FindBaseline(string? id) => (node.Partition?.Members ?? []).Prepend(node)
        .Select(member => member.Packages.Baselines.GetValueOrDefault(id ?? "")).FirstOrDefault(one => one is not null);

    /// <summary>What its next self-check publishes.</summary>
    public NodeStanding ReadStanding(string? id) => FindBaseline(id) is { } baseline
        ? new()
        {
            Baseline = id,
            Behind = baseline.FindBehind(Installed).Count(one => !Excluded.Contains(one.Name))
                + (baseline.ChooseKernel(node.Kernel.Running) == node.Kernel.Running ? 0 : 1),
        }
        : new();

    private IReadOnlyList<PackageChange> ListWayBack(UpdateRequest undo) =>
        ReadPast(undo.Undoes).Choose(node.Name, undo.Packages, [.. Installed]).Wanted;

    private string ChooseKernel(UpdateRequest request) => request switch
    {
        { IsUndo: true } => ReadPast(request.Undoes).ChooseKernel(node.Name, request.Packages, node.Kernel.Running),
        { Kind: UpdateKind.CatchUp } => FindBaseline(Log.Baseline)!.ChooseKernel(node.Kernel.Running),
        { Kernel: "" } => node.Kernel.Running,
        _ => request.Kernel,
    };

    private List<InstalledPackage> ListFiles(UpdateRequest request)
    {
        if (request.IsUndo)
            return [.. ListWayBack(request).Select(back => back.New).OfType<InstalledPackage>()];
        var newer = Offered.Where(offer => Find(offer.Key) is { } old
            && string.CompareOrdinal(offer.Value, old.Version) > 0);
        var approved = request.Kind == UpdateKind.CatchUp
            ? FindBaseline(Log.Baseline)
            : node.Candidates.Kept.Find(kept => kept.Id == request.Digest)?.Approval;
        List<InstalledPackage> files =
            [.. approved?.FindBehind(Installed) ?? newer.Select(offer => Package(offer.Key, offer.Value))];
        if (ChooseKernel(request) != node.Kernel.Running)
            files.Add(Package("kernel", request.Kernel));
        if (OfferedPatch is { } patch)
            files.Add(PackageOf(patch));
        return files.FindAll(file => !Excluded.Contains(file.Name) && !Log.TakenBack.Contains(file));
    }

    private void Download(UpdateRequest request)
    {
        Downloaded = [.. ListFiles(request).Except(Installed)];
        var patch = Downloaded.FirstOrDefault(file => InstalledPackage.IsLivePatch(file.Name)) switch
        {
            null => null,
            var former when request.IsUndo => SimDisk.Packaged(int.Parse(former.Version)),
            _ => OfferedPatch,
        };
        var wayBack = request.IsUndo ? ListWayBack(request) : [];
        var isPatchLeaving = wayBack.Any(back => InstalledPackage.IsLivePatch(back.Name));
        var prepared = new PreparedUpdate(request.Id)
        {
            IsUndo = request.IsUndo,
            Running = node.Kernel.Running,
            Kernel = ChooseKernel(request),
            InForce = node.Kernel.View().InForce,
            LeavingPatch = isPatchLeaving ? Prepared[request.Undoes].Patch!.BuildId : null,
        };
        Prepared[request.Id] = Obstacle is null
            ? prepared with { Changes = [.. Test(), .. wayBack.Where(back => back.To is null)], Patch = patch }
            : prepared with { Problem = Obstacle };
    }

    // rpm first installs all new versions, and then removes the old ones.
    private void Unpack(string attempt, List<InstalledPackage> files, PreparedUpdate update, TransactionOutcome outcome)
    {
        Installed.UnionWith(files);
        if (files.Find(file => file.Name == "kernel") is { } kernel)
            node.Disk.Boot.SetDefault(kernel.Version);
        if (update.Patch is { } patch && files.Exists(file => InstalledPackage.IsLivePatch(file.Name)))
        {
            if (patch.Release == SimKernel.Release)
                node.Disk.Installed = patch with { Package = null };
            else
                node.Disk.InstalledForNewer = patch with { Package = null };
        }

        if (outcome == TransactionOutcome.Killed)
            End(attempt, new(TransactionState.Interrupted));
    }

    private void Finish(string attempt, List<InstalledPackage> files, PreparedUpdate update, TransactionOutcome outcome)
    {
        if (outcome != TransactionOutcome.LeavesOld)
        {
            Installed.RemoveWhere(old =>
                old.Name != "kernel" && files.Exists(file => file.Name == old.Name && file != old));
        }

        Installed.ExceptWith(update.ListRemoved());
        node.Disk.Boot.ForgetBuild(update.LeavingPatch ?? "");
        if (update is { LeavingPatch: not null, Patch: null })
            node.Disk.Installed = null;
        if (update.ListArriving().All(Installed.Contains) && !update.Changes.Any(one => Installed.Contains(one.Old!)))
            (IsHalfUpdated, Completed) = (false, (update.Id, node.BootCount));
        node.HasOldPacemaker = node.HasOldPacemaker && !Installed.Contains(Package("pacemaker", "2"));
        if (outcome == TransactionOutcome.PostFails)
            Unfinished.UnionWith(files.Take(1));
        else
            Unfinished.ExceptWith(files);
        var isError = outcome is TransactionOutcome.PreFails or TransactionOutcome.PostFails;
        End(attempt, new(TransactionState.Ended, isError ? "Error in a scriptlet in rpm package app" : null));
    }

    private void End(string attempt, Transaction result)
    {
        world.Trace.Note(world.Now, node.Name, "dnf ends:", result);
        (_attempts[attempt], _running) = (result, null);
    }
}
