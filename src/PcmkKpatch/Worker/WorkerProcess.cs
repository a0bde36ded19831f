namespace PcmkKpatch.Worker;

/// <summary>This process as a systemd service, and the files in /run through which it talks to the agent.</summary>
internal sealed class WorkerProcess(NodePorts ports, Func<PacemakerForecast> beginForecast, FirstReleaseUpgrade upgrade)
    : IWorkerProcess, INotifier
{
    public Moment Now => new(DateTimeOffset.UtcNow, TimeSpan.FromMilliseconds(Environment.TickCount64));

    public string NameOfNode => ports.Host.NameOfNode();

    public bool IsReplaced => ThisProcess.IsReplaced;

    public long LastStart => File.GetLastWriteTimeUtc(Paths.StartedBy).Ticks;

    public NoticeLog Sent => SentNotices.Log;

    // All checks of a step share one forecast. The next step sees the cluster as it is then.
    public StepResult Tick()
    {
        upgrade.Continue();
        using var forecast = beginForecast();
        return new RolloutWorker(ports with { Forecast = forecast }, ThisHost.Now).Tick();
    }

    public void NoteShutdown() => new RolloutWorker(ports, ThisHost.Now).NoteShutdown();

    public StoredCib ReadCib() => CibOnDisk.Read();

    public void EndDebugStart() => WorkerUnit.NoteStartedBy(WorkerUnit.ByTheCluster);

    public void ContinueDebugStart(string startedBy) => WorkerUnit.NoteStartedBy(startedBy);

    // Only once, also if it fails: the notice and "status" report the node in any case.
    public void RequestProbe() => _ = Attempt.Run(() =>
    {
        if (FailedAction.Exists)
            return;
        // A node that is parked at its boot has not joined yet.
        CibWriter.RequireMembership();
        FailedAction.Note();
        if (ClusterQuery.ReadConfig().Agents is [var agent])
            FailedAction.Probe(agent.Id);
    });

    public bool MayClusterRun() => SystemdUnits.MayClusterRun();

    public bool IsShuttingDown() => SystemdUnits.IsShuttingDown();

    public string? ReadJob() => SystemdUnits.ReadJob(WorkerUnit.Name);

    public NotifyFailure? Send(Notice notice) => Notifier.Send(ports.Host, notice);

    public void RequireAction(RequiredAction action) => ActionRequiredFile.Write(action);

    public void ClearRequiredAction() => ActionRequiredFile.Clear();
}
