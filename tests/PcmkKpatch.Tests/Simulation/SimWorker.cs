using PcmkKpatch.Tests.Simulation.Laws;

namespace PcmkKpatch.Tests.Simulation;

/// <summary>
/// The worker's process on a node: the program's loop around the real RolloutWorker, and systemd around that.
/// </summary>
internal sealed class SimWorker(World world, SimNode node)
{
    private readonly Dictionary<Event, string> _announced = [];
    private RolloutWorker? _machine;
    private int _stepsWithoutWait;

    /// <summary>Counts the starts of the process, so that nothing of an earlier one continues.</summary>
    public int Life { get; private set; }

    public bool Runs { get; private set; }

    public bool InTick { get; private set; }

    public string LastMessage { get; private set; } = "";

    /// <summary>Everything that it has reported.</summary>
    public HashSet<string> Messages { get; } = [];

    /// <summary>
    /// The notices that were sent. As in the program, a lasting one is only sent again if its reason changed, or if the
    /// problem was over.
    /// </summary>
    public List<Notice> Notices { get; } = [];

    /// <summary>What this process has quarantined, and not reported yet.</summary>
    public List<PatchProbation> NewlyQuarantined { get; } = [];

    public void Start()
    {
        if (Runs || !node.PoweredOn)
            return;
        Runs = true;
        Life++;
        Wake(Life, Timing.Tick);
    }

    /// <summary>"pcmk-kpatch restore-patch", in a unit of its own that only starts if there is a fallback.</summary>
    public void RestorePatch()
    {
        if (node.Disk.Fallback is null)
            return;
        try
        {
            var result = new PatchKeeper(Ports).RestoreAtBoot(world.RunDuringCall);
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
        if (!Runs || InTick)
            return;
        _machine ??= Machine();
        try
        {
            _machine.NoteShutdown();
        }
        catch (Exception e) when (e is ToolFailedException or WorkerKilledException or NodePoweredOffException)
        {
            // Then the next boot takes it for a crash.
        }
    }

    /// <summary>"pcmk-kpatch self-check", in a process of its own.</summary>
    public void CheckNode()
    {
        _machine ??= Machine();
        try
        {
            var began = world.Now;
            var hasQuarantines = node.Disk.Boot.HasQuarantined
                || node.Partition?.Cib.Configuration.Quarantines.IsEmpty == false;
            // During a slow call, the worker may have persisted the patch.
            var probation = Probation.Of(Ports, () => world.MomentOn(node));
            if (hasQuarantines && probation.ApplyQuarantines(Ports.Holds) is null && world.Now == began)
                world.Laws.SelfChecked(node);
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

    private void Wake(int life, TimeSpan delay) => world.After(delay, () =>
    {
        if (life != Life || !Runs)
            return;
        // An earlier process that ended inside a slow port call is still being unwound.
        if (InTick)
            Wake(life, Timing.Tick);
        else
            Tick(life);
    });

    private void Tick(int life)
    {
        _machine ??= Machine();
        InTick = true;
        world.Laws.TickBegins(node);
        try
        {
            ReportPatchNotRestored();
            var next = _machine.Tick();
            _stepsWithoutWait = next.After == TimeSpan.Zero ? _stepsWithoutWait + 1 : 0;
            Ending.RequireNoBusyLoop(world, node, _stepsWithoutWait);
            node.IsDebugStart &= !next.EndsDebugStart;
            LastMessage = next.Message;
            Messages.Add(next.Message);
            Notify(next);
            var isPublished = Publish(next);
            if (next.After is { } after)
                Wait(life, world.Now + TimeUntilNextTick(after), node.CibSeenOnDisk?.ParsedToken);
            else if (isPublished)
                End(life, next);
            else
                PublishLater(life, next, world.Now + Timing.LongestWaitToPublish);
        }
        catch (ToolFailedException e)
        {
            LastMessage = e.Message;
            world.Trace.Note(world.Now, node.Name, "tool failed:", e.Message);
            if (node.Disk.Journal is null or { Phase: Phase.Acquire } && node.Wanted is not null)
                world.Cluster.PublishIfIdle(node, NodeState.OfFailure(e, isReported: false).ToString());
            Wake(life, Timing.AfterToolFailed);
        }
        catch (WorkerKilledException)
        {
            world.Trace.Note(world.Now, node.Name, "worker killed");
            world.Laws.WorkerKilled(node);
            Die();
            node.After(Timing.WorkerRestart, Start);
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

    private void End(int life, StepResult last)
    {
        if (last.IsTrialExpected)
            Wake(life, Timing.Tick);
        else
            Runs = false;
    }

    private void ReportPatchNotRestored()
    {
        var keeper = new PatchKeeper(Ports);
        if (node.Disk.Fallback?.Problem is not null && keeper.FindFailure(() => node.Name) is { } failure)
        {
            Notices.Add(failure);
            keeper.ForgetFailure();
        }
    }

    // Port calls take no time here. Real tools do, so a real worker cannot poll as often as it asks for.
    private static TimeSpan TimeUntilNextTick(TimeSpan wait)
    {
        var least = wait == TimeSpan.Zero ? Timing.Tick : Timing.Poll;
        return wait > least ? wait : least;
    }

    // As WorkerReporter does it.
    private void Notify(StepResult step)
    {
        foreach (var notice in StepNotices.Find(step))
        {
            if (notice.Event.Lasts && _announced.GetValueOrDefault(notice.Event) == notice.Why)
                continue;
            Notices.Add(notice);
            _announced[notice.Event] = notice.Why;
        }

        if (step.IsProblemOver)
            _announced.Remove(Event.ActionRequired);
    }

    // It ends early if the token changes.
    private void Wait(int life, TimeSpan until, Token? token)
    {
        var left = until - world.Now;
        if (left <= Timing.Look)
            Wake(life, left);
        else
            world.After(Timing.Look, () => WaitLonger(life, until, token));
    }

    private void WaitLonger(int life, TimeSpan until, Token? token)
    {
        if (life == Life && node.CibSeenOnDisk?.ParsedToken != token)
            Wake(life, TimeSpan.Zero);
        else if (life == Life && Runs)
            Wait(life, until, token);
    }

    private void PublishLater(int life, StepResult step, TimeSpan until) => world.After(Timing.PauseToPublish, () =>
    {
        if (life != Life || !Runs)
            return;
        if (Publish(step) || world.Now > until)
            End(life, step);
        else
            PublishLater(life, step, until);
    });

    // As WorkerLoop does it.
    private bool Publish(StepResult step)
    {
        var isInRun = step.Run is { Phase: not Phase.Acquire };
        if (!isInRun || step.After is null)
            world.Cluster.UpdateQuarantines(node);
        if (step.State?.ToAttribute() is not { } state || (!isInRun && node.Wanted is null))
            return true;
        var isPublished = !step.MayPublishAll || world.Cluster.PublishIfIdle(node, state);
        if (isInRun)
            world.Cluster.PublishState(node, state);
        return isPublished;
    }

    private RolloutWorker Machine() => new(Ports, () => world.MomentOn(node));

    public NodePorts Ports => field ??= world.Options.WrapPorts(SimPorts.Of(world, node), node);
}
