using Microsoft.Extensions.Logging;

namespace PcmkKpatch.Ocf;

/// <summary>This node, as an operation of the agent sees it. Nearly all of that is in small files.</summary>
internal sealed class AgentNode(IHost host, SysKernel sys, ILogger log) : IAgentNode
{
    // An operation has little time, and the next monitor asks again.
    private static readonly TimeSpan s_deadline = TimeSpan.FromSeconds(3);

    public IHost Host => host;

    public DateTimeOffset Now => DateTimeOffset.UtcNow;

    public TimeSpan Uptime => ThisHost.Now().Uptime;

    public bool IsWorkerRunning => WorkerLock.IsHeld();

    public bool HasJournal => File.Exists(Paths.Journal);

    public bool HasRuns => File.Exists(Paths.Last);

    public bool HasOldFiles => FirstReleaseFiles.AreLeft;

    public TimeSpan TimeSinceStart => AgeOf(Paths.Parameters);

    public TimeSpan TimeSinceSelfCheck => AgeOf(Paths.SelfChecked);

    public bool HasNewsForSelfCheck =>
        Files.ReadIfThere(Paths.SelfChecked, Files.ReadSmall) is { } seen && seen != ReadWhatToCheck();

    public bool WasDegraded => FailedAction.Exists;

    public BanNote? BanNote { get => BanNoteFile.Read(); set => BanNoteFile.Write(value); }

    private static string ByHand => $"{Caller.Name}{WorkerUnit.ByHand}";

    public StoredCib ReadCib() => CibOnDisk.Read();

    public KernelView ReadKernel() => sys.ReadBriefly();

    // To ask the boot loader would take longer than all the rest.
    public (KernelView Kernel, IReadOnlyList<DueTask> Due) ReadDue(Policy policy)
    {
        var kernel = sys.ReadBriefly();
        var choice = new Selection(policy, sys, new Candidates()).Choose(kernel.Release);
        var facts = policy.Reboot == KernelReboot.No ? null : NodeFacts.Read();
        var reboot = DueWork.FindReboot(policy, kernel.Release, facts?.NextKernel, facts?.Reboot);
        return (kernel, DueWork.Find(reboot, choice, kernel));
    }

    public bool IsApprovalOpen(Policy policy) => new Selection(policy, sys, new Candidates()).IsOpen;

    public IReadOnlyList<Run> ReadRehearsals() => new EndedRuns().Rehearsals();

    public PatchProbation? ReadProbation() => new ProbationStore().Read();

    public bool IsPackageQueryDue(string release) => new Packages(log, () => Uptime).IsQueryDue(release);

    public void ForgetPackageQuery() => File.Delete(Paths.Package);

    public RunTraces? ReadTraces(string? holder) =>
        Fact.Try(() => Bans.ReadTraces(host.Node, holder, s_deadline)).OrNull();

    public void Lift(IReadOnlyList<Ban> bans) => Bans.Lift(bans, s_deadline);

    public IReadOnlyDictionary<string, string> ReadTrialMessages() =>
        Fact.Try(() => NodeAttributes.Read(AttributeNames.Trial, s_deadline)).OrNull()
            ?? new Dictionary<string, string>();

    public string? FindStuckWorker() => Heartbeat.FindStuckWorker() is { } stuck
        ? $"{stuck.What} (process {stuck.Process?.ToString() ?? "unknown"})"
        : null;

    public RequiredAction? ReadRequiredAction() => ActionRequiredFile.Read();

    public void ClearRequiredAction() => ActionRequiredFile.Clear();

    public void StartWorker(bool isByHand)
    {
        try
        {
            WorkerUnit.Start(isByHand ? ByHand : WorkerUnit.ByTheCluster);
        }
        catch (ToolFailedException e) when (!isByHand)
        {
            log.WorkerNotStarted(e.Message);
            throw;
        }
    }

    public void NoteDebugStart() => WorkerUnit.NoteStartedBy(ByHand);

    public bool NoteStop() => WorkerUnit.NoteAgentStopped();

    public void StartSelfCheck()
    {
        Files.Write(Paths.SelfChecked, ReadWhatToCheck());
        // The one that is running may have missed it.
        if (!SystemdRun.StartSelfCheck())
            Files.Write(Paths.SelfChecked, "");
    }

    public void StartCleanup()
    {
        if (OcfEnvironment.Resource is { } resource)
            SystemdRun.StartCleanup(resource);
    }

    public void Announce(Notice notice, Policy policy)
    {
        if (Notifier.Announce(notice, policy.Notify) is { } failure)
            log.NotNotified(notice.Node, failure.Why);
    }

    public void Warn(string warning) => log.Warn(warning);

    private static string ReadWhatToCheck() => $"{Rpm.ReadLastChange()?.Ticks} {CibOnDisk.ReadMemoryDigest()}";

    // The clock may have been set back.
    private static TimeSpan AgeOf(string file) => (DateTime.UtcNow - File.GetLastWriteTimeUtc(file)).Duration();
}
