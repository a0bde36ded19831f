using PcmkKpatch.Tests.Simulation.Laws;

namespace PcmkKpatch.Tests.Simulation;

/// <summary>The process of the real <see cref="WorkerCycle"/> on a node, and systemd around it.</summary>
internal sealed class SimWorker(World world, SimNode node) : IWorkerProcess, INotifier, IWorkerLog
{
    private WorkerCycle? _cycle;
    private int _stepsWithoutWait;
    private bool _isShuttingDown;
    private string? _job;

    /// <summary>Counts the starts of the process, so that nothing of an earlier one continues.</summary>
    public int Life { get; private set; }

    public bool Runs { get; private set; }

    public bool InTick { get; private set; }

    /// <summary>The package was upgraded since this process started.</summary>
    public bool IsReplaced { get; set; }

    /// <summary>Why systemd does not start the notify program. Null if it does.</summary>
    public NotifyFailure? NotifyFailure { get; set; }

    public string LastMessage { get; private set; } = "";

    /// <summary>Everything that it has reported.</summary>
    public HashSet<string> Messages { get; } = [];

    /// <summary>The notices that were sent.</summary>
    public List<Notice> Notices { get; } = [];

    /// <summary>What this process has quarantined, and not reported yet.</summary>
    public List<PatchProbation> NewlyQuarantined { get; } = [];

    /// <summary>The ports of its runs.</summary>
    public NodePorts Ports => field ??= world.Options.WrapPorts(SimPorts.Of(world, node), node);

    public Moment Now => world.MomentOn(node);

    string IWorkerProcess.NameOfNode => node.Name;

    long IWorkerProcess.LastStart => node.Runtime.Starts;

    NoticeLog INotifier.Sent => node.Runtime.Sent;

    public void Start()
    {
        if (Runs || !node.PoweredOn)
            return;
        (Runs, IsReplaced, _cycle) = (true, false, null);
        NewlyQuarantined.Clear();
        Life++;
        Wake(Life, Timing.Tick);
    }

    /// <summary>"pcmk-kpatch restore-patch", in a unit of its own that only starts if it may have work.</summary>
    public void RestorePatch()
    {
        if (node.Disk is { Fallback: null, Boot.Persisted.Count: 0 })
            return;
        try
        {
            var keeper = new PatchKeeper(Ports);
            foreach (var line in keeper.LoadPersisted(world.RunDuringCall))
                world.Trace.Note(world.Now, node.Name, "at boot:", line);
            var result = keeper.RestoreAtBoot(world.RunDuringCall);
            world.Trace.Note(world.Now, node.Name, "at boot:", result);
        }
        catch (Exception e) when (e is ToolFailedException or WorkerKilledException or NodePoweredOffException)
        {
            world.Laws.RestoreFailed(node);
        }
    }

    /// <summary>systemd stops it, because the node is shut down. If a call hangs, it is killed.</summary>
    public void ShutDown()
    {
        _isShuttingDown = true;
        Terminate("stop");
        _isShuttingDown = false;
    }

    /// <summary>It gets SIGTERM between two steps.</summary>
    /// <param name="job">What systemd is doing to its unit. Null for a plain kill.</param>
    public void Terminate(string? job)
    {
        if (!Runs || InTick)
            return;
        _job = job;
        var cycle = _cycle ?? NewCycle();
        try
        {
            cycle.Stop();
            End(isRestarted: cycle.NeedsRestart && job is null);
        }
        catch (Exception e) when (e is WorkerKilledException or NodePoweredOffException)
        {
            End(isRestarted: job is null);
        }
    }

    /// <summary>"pcmk-kpatch self-check", in a process of its own.</summary>
    public void CheckNode()
    {
        if (node.KeptAway.Count > 0)
            node.Runtime.BanNote ??= new(SeenAt: null);
        try
        {
            var began = world.Now;
            var hasQuarantines = node.Disk.Boot.HasQuarantined
                || node.Partition?.Cib.Configuration.Quarantines.IsEmpty == false;
            // During a slow call, the worker may have persisted the patch.
            if (hasQuarantines && Probation.Of(Ports, () => Now).ApplyQuarantines(Ports.Holds) is null
                && world.Now == began)
                world.Laws.SelfChecked(node);
            if (node.Packages.Log.Entries.Count + node.Partition?.Cib.Configuration.Log.Entries.Count > 0
                && new UpdateMemory(Ports, () => Now).Refresh().Baseline is { } id
                && node.Packages.FindBaseline(id) is { } baseline)
                node.Packages.Baselines[id] = baseline;
            var kernel = node.Kernel.View();
            if (node.Wanted is { Persist: Persist.Auto } policy
                && kernel.Patches.Any(patch => !node.Disk.Copies.ContainsKey(patch.BuildId!)))
                new PatchKeeper(Ports).KeepPatchesInForce(policy, kernel);
        }
        catch (Exception e) when (e is ToolFailedException or WorkerKilledException or NodePoweredOffException)
        {
            // The next check does it.
        }
    }

    /// <summary>The process is gone, and nothing restarts it.</summary>
    public void Die()
    {
        Runs = false;
        Life++;
    }

    public WorkerCycle NewCycle()
    {
        var own = new SimPorts(world, node) { IsReliable = !world.Options.PublishingMayFail };
        return new WorkerCycle(own.All, new WorkerPorts(this, own, own, this, this), world.Options.Times);
    }

    StepResult IWorkerProcess.Tick()
    {
        world.Laws.TickBegins(node);
        var step = new RolloutWorker(Ports, () => Now).Tick();
        LastMessage = step.Message;
        Messages.Add(step.Message);
        return step;
    }

    void IWorkerProcess.NoteShutdown() => new RolloutWorker(Ports, () => Now).NoteShutdown();

    StoredCib IWorkerProcess.ReadCib() => world.Blur.Of(node.StoredCib, node);

    void IWorkerProcess.RequestProbe() => node.Agent.ProbeIfParked();

    void IWorkerProcess.EndDebugStart() => node.Runtime.NoteStart(isByHand: false);

    void IWorkerProcess.ContinueDebugStart(string startedBy) => node.Runtime.NoteStart(isByHand: true);

    // At boot, systemd has the start of the cluster in its queue.
    bool IWorkerProcess.MayClusterRun() => node.Partition is not null || Now.Uptime <= Timing.ClusterStart;

    bool IWorkerProcess.IsShuttingDown() => _isShuttingDown;

    string? IWorkerProcess.ReadJob() => _job;

    NotifyFailure? INotifier.Send(Notice notice)
    {
        if (NotifyFailure is null)
            Notices.Add(notice);
        return NotifyFailure;
    }

    void INotifier.RequireAction(RequiredAction action) => node.Runtime.Action = action;

    void INotifier.ClearRequiredAction() => node.Runtime.Action = null;

    void IWorkerLog.Step(StepResult step, Notice? notice) => Log("says:", step.Message);

    void IWorkerLog.Announce(Notice notice) => Log("announces:", notice.Why);

    void IWorkerLog.Found(string evidence) => Log("found:", evidence);

    void IWorkerLog.CannotContinue(string why, TimeSpan pause) => Log("tool failed:", LastMessage = why);

    void IWorkerLog.NotPublished(string why) => Log("not published:", why);

    void IWorkerLog.NotNotified(Notice notice, string why) => Log("not notified:", why);

    void IWorkerLog.Replaced() => Log("ends:", "the program was upgraded");

    private void Log(string what, string detail) => world.Trace.Note(world.Now, node.Name, what, detail);

    private void Wake(int life, TimeSpan delay) => world.After(delay, () =>
    {
        if (life != Life || !Runs)
            return;
        // An earlier process that ended inside a slow port call is still being unwound.
        if (InTick)
            Wake(life, Timing.Tick);
        else
            Advance(life);
    });

    private void Advance(int life)
    {
        InTick = true;
        try
        {
            if (_cycle is null)
                (_cycle = NewCycle()).Begin();
            var wait = _cycle.Advance();
            _stepsWithoutWait = wait == TimeSpan.Zero ? _stepsWithoutWait + 1 : 0;
            Ending.RequireNoBusyLoop(world, node, _stepsWithoutWait);
            if (wait is { } time)
                Wait(life, world.Now + TimeUntilNextTick(time));
            else
                End(_cycle.NeedsRestart);
        }
        catch (WorkerKilledException)
        {
            world.Trace.Note(world.Now, node.Name, "worker killed");
            world.Laws.WorkerKilled(node);
            End(isRestarted: true);
        }
        catch (NodePoweredOffException)
        {
            // The next boot starts another one.
        }
        finally
        {
            InTick = false;
        }
    }

    private void End(bool isRestarted)
    {
        Runs = false;
        if (!isRestarted)
            return;
        Die();
        node.After(Timing.WorkerRestart, Start);
    }

    // Port calls take no time here. Real tools do, so a real worker cannot poll as often as it asks for.
    private static TimeSpan TimeUntilNextTick(TimeSpan wait)
    {
        var least = wait == TimeSpan.Zero ? Timing.Tick : Timing.Poll;
        return wait > least ? wait : least;
    }

    private void Wait(int life, TimeSpan until)
    {
        var (left, poll) = (until - world.Now, world.Options.Times.NewsPoll);
        if (left <= poll)
            Wake(life, left);
        else
            world.After(poll, () => WaitLonger(life, until));
    }

    private void WaitLonger(int life, TimeSpan until)
    {
        if (life != Life || !Runs)
            return;
        if (_cycle!.HasNews())
            Wake(life, TimeSpan.Zero);
        else
            Wait(life, until);
    }
}
