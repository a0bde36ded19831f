namespace PcmkKpatch.Tests.Suites;

// Ports that forward every call. A planted mistake overrides the call that it gets wrong.

internal class ForwardingCluster(ICluster inner) : ICluster
{
    public IReadOnlyList<Downtime> ReadDowntimes(DateTimeOffset since) => inner.ReadDowntimes(since);

    public virtual ClusterView Read(bool asksDc = true) => inner.Read(asksDc);

    public void BumpCibVersion() => inner.BumpCibVersion();

    public virtual Standby ReadStandby() => inner.ReadStandby();

    public virtual void SetStandby() => inner.SetStandby();

    public virtual void ClearStandby() => inner.ClearStandby();
}

internal class ForwardingToken(ITokenStore inner) : ITokenStore
{
    public virtual Token? Read() => inner.Read();

    public virtual bool Swap(Token? from, Token? to) => inner.Swap(from, to);
}

internal class ForwardingForecast(IImpactForecast inner) : IImpactForecast
{
    public virtual IReplicas Replicas => inner.Replicas;

    public FencingView Fencing(string node) => inner.Fencing(node);

    public virtual VotesView Votes() => inner.Votes();

    public virtual Forecast Drain(string node) => inner.Drain(node);

    public IEnumerable<Forecast> DrainEach(IEnumerable<string> nodes) => inner.DrainEach(nodes);

    public virtual MoveTimes MoveTimes(string node) => inner.MoveTimes(node);

    public virtual Forecast Loss(string node) => inner.Loss(node);

    public virtual ReturnForecast Return(string node, IReadOnlyDictionary<string, string> attributes) =>
        inner.Return(node, attributes);

    public Outlook Outlook(string node) => inner.Outlook(node);

    public virtual ClusterConfig Config() => inner.Config();

    public IReadOnlyList<MoveConstraint> MoveConstraints() => inner.MoveConstraints();

    public virtual IReadOnlyList<CloneOrder> CloneOrders() => inner.CloneOrders();

    public IReadOnlyList<FailCount> FailCounts() => inner.FailCounts();

    public virtual IReadOnlyList<string> InterruptedByReturn(string node) => inner.InterruptedByReturn(node);

    public IReadOnlyList<LastFailure> LastFailures() => inner.LastFailures();

    public virtual MonitorSettings Monitor(string resource) => inner.Monitor(resource);

    public IReadOnlyList<StorageResource> StorageResources() => inner.StorageResources();

    public LossTimes LossTimes(string node) => inner.LossTimes(node);
}

internal class ForwardingRehearsals(IRehearsalStore inner) : IRehearsalStore
{
    public virtual RehearsalRequest? Read() => inner.Read();
}

internal class ForwardingLockspaces(ILockspaces inner) : ILockspaces
{
    public virtual LockspaceView Read() => inner.Read();

    public virtual void WakeDaemon() => inner.WakeDaemon();
}

internal class ForwardingKernel(IKernel inner) : IKernel
{
    public virtual KernelView Read() => inner.Read();

    public virtual PatchChoice Choose(string patch, string release) => inner.Choose(patch, release);

    public virtual PatchTransition ReadTransition() => inner.ReadTransition();

    public virtual LoadAnswer Load(PatchModule module, Loader loader) => inner.Load(module, loader);

    public virtual void Disable(string name) => inner.Disable(name);

    public virtual void Remove(string name) => inner.Remove(name);
}

internal class ForwardingHealth(IHealth inner) : IHealth
{
    public virtual HealthBaseline ReadBaseline() => inner.ReadBaseline();

    public virtual HealthView ReadSince(HealthBaseline mark) => inner.ReadSince(mark);

    public virtual string? RunCheck(string command, Func<bool>? mustEnd = null) => inner.RunCheck(command, mustEnd);
}

internal class ForwardingBootStore(IBootStore inner) : IBootStore
{
    public virtual BootView Read(PatchModule module) => inner.Read(module);

    public virtual string? Stage(PatchModule module) => inner.Stage(module);

    public virtual string? Remove(string path) => inner.Remove(path);

    public virtual string? SetAside(string path) => inner.SetAside(path);

    public virtual string? RemoveBuilds(IReadOnlyCollection<string> builds) => inner.RemoveBuilds(builds);

    public virtual string? RestoreBuilds(IReadOnlyCollection<string> except) => inner.RestoreBuilds(except);

    public virtual string? Commit(PatchModule module) => inner.Commit(module);

    public virtual string? Enable(PatchModule module) => inner.Enable(module);

    public IReadOnlyList<PatchModule> FindLeftToUs(string release) => inner.FindLeftToUs(release);
}

internal class ForwardingCopies(IPatchCopies inner) : IPatchCopies
{
    public virtual bool Keep(PatchModule module) => inner.Keep(module);

    public PatchModule? Find(string build) => inner.Find(build);

    public PatchModule? FindInstalled(string build, string release) => inner.FindInstalled(build, release);

    public void DeleteExcept(IReadOnlyCollection<string> builds) => inner.DeleteExcept(builds);

    public Fallback? ReadFallback() => inner.ReadFallback();

    public virtual void WriteFallback(Fallback? fallback) => inner.WriteFallback(fallback);
}

internal class ForwardingProbation(IProbationStore inner) : IProbationStore
{
    public virtual PatchProbation? Read() => inner.Read();

    public virtual void Start(PatchProbation probation) => inner.Start(probation);

    public virtual void SetEnd(PatchProbation probation, TimeSpan duration, TimeSpan uptime, bool awaitsTrial) =>
        inner.SetEnd(probation, duration, uptime, awaitsTrial);

    public virtual void Clear() => inner.Clear();

    public virtual void Quarantine(PatchProbation probation) => inner.Quarantine(probation);

    public virtual IReadOnlyList<PatchProbation> TakeNewlyQuarantined() => inner.TakeNewlyQuarantined();

    public virtual IReadOnlyCollection<string> ReadQuarantined() => inner.ReadQuarantined();
}

internal class ForwardingJournal(IJournal inner) : IJournal
{
    public virtual JournalEntry Read() => inner.Read();

    public virtual void Keep(Run ended) => inner.Keep(ended);

    public virtual void Write(Run run) => inner.Write(run);

    public virtual void Close(Run? run) => inner.Close(run);

    public virtual Run? ReadLast() => inner.ReadLast();

    public virtual IReadOnlyList<Run> ReadRehearsals() => inner.ReadRehearsals();

    public virtual string? FindUnreadable() => inner.FindUnreadable();
}

internal class ForwardingHost(IHost inner) : IHost
{
    public virtual string BootId => inner.BootId;

    public virtual string StartedBy => inner.StartedBy;

    public virtual bool IsDebugStart => inner.IsDebugStart;

    public virtual string Node => inner.Node;

    public virtual Policy? ReadPolicy() => inner.ReadPolicy();

    public virtual bool IsAbortRequested() => inner.IsAbortRequested();

    public virtual string? ReadWhoAborted() => inner.ReadWhoAborted();

    public long ReadLastAbort() => inner.ReadLastAbort();

    public virtual void ClearAbort() => inner.ClearAbort();

    public virtual string? RunGateCommand(string command, string release, PatchModule? module) =>
        inner.RunGateCommand(command, release, module);

    public HookAnswer RunHook(HookCall call, TimeSpan limit, Func<bool>? mustEnd) =>
        inner.RunHook(call, limit, mustEnd);

    public virtual ClusterStart ReadClusterStart(IReadOnlyList<ManagedItem> managed, bool mayBeOld) =>
        inner.ReadClusterStart(managed, mayBeOld);

    public virtual bool IsClusterDelayed() => inner.IsClusterDelayed();

    public virtual IReadOnlyList<VolumeHolder> ReadVolumeHolders(IReadOnlyList<ManagedItem> stopped) =>
        inner.ReadVolumeHolders(stopped);

    public virtual Issue? FindInhibitor() => inner.FindInhibitor();

    public virtual bool IsKdumpStarting() => inner.IsKdumpStarting();

    public virtual void Reboot() => inner.Reboot();

    public virtual string NewRunId() => inner.NewRunId();
}

/// <summary>auto_tie_breaker: one of two nodes loses quorum when the other one is away.</summary>
internal sealed class TieBreaker(IImpactForecast inner) : ForwardingForecast(inner)
{
    public override VotesView Votes() =>
        base.Votes() with { Quorum = 2, TwoNode = false, WaitForAll = false, AutoTieBreaker = true };
}
