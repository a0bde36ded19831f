using System.Text;

namespace PcmkKpatch.Updates;

/// <summary>The systemd units and the files with which this node downloads and installs an update.</summary>
internal sealed class Updater : IUpdater
{
    public const string PreparationUnit = "pcmk-kpatch-prepare.service";
    private const string TransactionUnit = "pcmk-kpatch-update.service";

    private readonly UpdateFolder _folder = new(Paths.Updates);

    public bool HasDownloads() => Directory.Exists(Paths.Downloads);

    public bool IsPreparing() => SystemdUnits.MayRun(PreparationUnit);

    public void Prepare()
    {
        DeleteDownloads();
        RootOnly.CreateFolder(Paths.Downloads);
        SystemdRun.StartPreparation(PreparationUnit);
    }

    public PreparedUpdate? ReadPrepared(string id) => _folder.Read(id);

    public void WritePrepared(PreparedUpdate prepared) => _folder.Write(prepared);

    public void KeepCopy(string node, PreparedUpdate prepared) => _folder.Write(prepared, node);

    public void DeleteDownloads()
    {
        if (IsPreparing())
            Tool.Run("systemctl", ["stop", PreparationUnit], TimeSpan.FromMinutes(2));
        if (HasDownloads() && Attempt.Run(() => Directory.Delete(Paths.Downloads, recursive: true)) is { } failure)
            throw new ToolFailedException(Paths.Downloads, null, failure);
    }

    public IReadOnlyList<InstalledPackage> ReadInstalled() => Rpm.ReadInstalled();

    public Fact<IReadOnlyList<PackageChange>> Test(PreparedUpdate prepared) => Fact.Try(() =>
    {
        DownloadFolder.Complete(prepared);
        return DownloadFolder.Test(prepared);
    });

    public Fact<string?> RateKernel(string release, PreparedUpdate prepared, KernelView running, string node) =>
        Fact.Try(() =>
        {
            using var dnf = new DnfSession(DnfView.Current, DnfUpdate.Deadline);
            return new DnfUpdate(dnf, node, running, withPatch: true, BadChanges.None).FindWhyNot(release, prepared);
        });

    public void StartTransaction(string attempt, PreparedUpdate prepared, bool isRepair)
    {
        var commands = isRepair ? TransactionScript.ToRepair(prepared) : TransactionScript.ToInstall(prepared);
        var mayLackFiles = isRepair || !prepared.ListArriving().Select(DownloadFolder.PathOf).All(File.Exists);
        Start(attempt, mayLackFiles ? commands.Prepend(TransactionScript.ToFetch(prepared)) : commands);
    }

    public void StartHook(string attempt, HookCall call)
    {
        if (AdminProgram.FindWhyNoHook(call.Program) is { } problem)
            throw new ToolFailedException("the hook", null, problem);
        RootOnly.CreateFolder(Paths.Updates);
        Start(attempt, TransactionScript.ToCall(call));
    }

    private void Start(string attempt, IEnumerable<string> commands)
    {
        var script = TransactionScript.Text(_folder, attempt, commands);
        Files.WriteDurably(Paths.Transaction, Encoding.UTF8.GetBytes(script));
        Files.Delete(Paths.Repair);
        ClusterSoftware.ClearBanners();
        Tool.Run("systemctl", ["start", TransactionUnit]);
    }

    public Transaction ReadTransaction(string attempt, HookCall? hook)
    {
        // In this order, because the files are only complete when the unit has ended.
        var isRunning = SystemdUnits.ReadJob(TransactionUnit) is not null || SystemdUnits.MayRun(TransactionUnit);
        return isRunning ? new(TransactionState.Running) : TransactionScript.ReadResult(_folder, attempt, hook);
    }

    public bool NeedsRepair(string id) => File.Exists(_folder.RepairMarkOf(id));

    public void NoteNeedsRepair(string id, bool isNeeded)
    {
        if (isNeeded)
            Files.WriteDurably(_folder.RepairMarkOf(id), []);
        else
            Files.Delete(_folder.RepairMarkOf(id));
    }

    public bool IsRepairRequested() => File.Exists(Paths.Repair);
}
