namespace PcmkKpatch.Tests.Simulation;

/// <summary>
/// The ports of a simulated node. Every call passes through <see cref="Call{T}"/>, which applies the faults.
/// </summary>
internal sealed partial class SimPorts(World world, SimNode node)
    : ICluster,
        ITokenStore,
        IHoldStore,
        IImpactForecast,
        IKernel,
        IHealth,
        IPackages,
        IBootStore,
        IBootLoader,
        IProbationStore,
        IHost,
        IRehearsalStore,
        ILockspaces,
        ITrials,
        IPatchCopies
{
    private int _runs;
    private TimeSpan _nextRestore;

    /// <summary>No call fails, and none is counted.</summary>
    public bool IsReliable { get; init; }

    public NodePorts All => new(
        this, this, this, this, this, this, this, this, this, this,
        this, this, this, this, this, this, this, this, this, this, this, this, this, this);

    public static NodePorts Of(World world, SimNode node) => new SimPorts(world, node).All;

    string IHost.BootId => node.BootId;

    string IHost.Node => node.Name;

    string IHost.StartedBy => "the agent";

    bool IHost.IsDebugStart => node.Runtime.IsDebugStart;

    // Lost attributes are restored at most once a minute, like PacemakerCluster does it.
    ClusterView ICluster.Read(bool asksDc)
    {
        var view = Call(asksDc ? "Cluster.Read" : "Cluster.ReadNodes", () => world.Cluster.ViewOf(node));
        view = asksDc ? view : view with { IsDcIdle = false };
        if (view.HasLostAttributes && (view.IsDcIdle || !asksDc) && world.Now >= _nextRestore)
        {
            _nextRestore = world.Now + TimeSpan.FromMinutes(1);
            Words("Attributes.Restore", () =>
            {
                world.Cluster.RestoreAttributes(node);
                return null;
            });
        }

        return view;
    }

    Standby ICluster.ReadStandby() => Call("Cluster.ReadStandby", () =>
    {
        world.Laws.ReadingStandby(node);
        return world.Cluster.CibOf(node).StandbyOf(node.Name);
    });

    IReadOnlyList<Downtime> ICluster.ReadDowntimes(DateTimeOffset since) =>
        Call<IReadOnlyList<Downtime>>("Cluster.ReadDowntimes", () => [new("vip", TimeSpan.FromSeconds(2))]);

    void ICluster.SetStandby() => Call("Cluster.SetStandby", () =>
    {
        world.Laws.StandbyAsked(node, set: true);
        node.WatchDrain();
        world.Cluster.WriteStandby(node, Standby.OurValue);
    });

    void ICluster.ClearStandby() => Call("Cluster.ClearStandby", () =>
    {
        world.Laws.StandbyAsked(node, set: false);
        world.Cluster.WriteStandby(node, null);
    });

    void ICluster.BumpCibVersion() => Call("Cluster.BumpCibVersion", () => world.Cluster.BumpCibVersion(node));

    Token? ITokenStore.Read() =>
        Call("Token.Read", () => world.Blur.Of(world.Cluster.CibOf(node).Stored.Token, node));

    bool ITokenStore.Swap(Token? from, Token? to) => Call("Token.Swap", () => world.Cluster.SwapToken(node, from, to));

    bool ITokenStore.Release(Token? from, Token? to, Run ended) => Call("Token.Swap", () =>
    {
        if (!world.Cluster.SwapToken(node, from, to))
            return false;
        if (ended.Rehearsal is null && from is not null && to is not null)
            world.Cluster.AddHistory(node, ended);
        return true;
    });

    IReadOnlyCollection<string> IHoldStore.ReadLastKnownQuarantines() =>
        [.. node.CibSeenOnDisk?.Quarantines.Select(one => one.Build) ?? []];

    void IHoldStore.Quarantine(Quarantine quarantine) =>
        Call("Holds.Quarantine", () => world.Cluster.Publish(node, quarantine));

    HoldsView IHoldStore.ReadAll() => Call("Holds.Read", () =>
    {
        var cib = world.Cluster.CibOf(node);
        return new HoldsView([.. cib.Configuration.Holds.Values.Select(Hold.Parse)], [.. cib.Quarantines])
        {
            OfVersions = cib.Configuration.Log.TakenBack,
        };
    });

    FencingView IImpactForecast.Fencing(string name) =>
        Call("Forecast.Fencing", () => world.Cluster.Forecast.Fencing(node, name));

    VotesView IImpactForecast.Votes() => Call("Forecast.Votes", () => world.Cluster.Forecast.Votes(node));

    Forecast IImpactForecast.Drain(string name) =>
        Call("Forecast.Drain", () => world.Cluster.Forecast.Without(node, name));

    IEnumerable<Forecast> IImpactForecast.DrainEach(IEnumerable<string> nodes) =>
        nodes.Select(name => Call("Forecast.DrainEach", () => world.Cluster.Forecast.Without(node, name)));

    MoveTimes IImpactForecast.MoveTimes(string name) => Call("Forecast.MoveTimes", () =>
        MoveTimes.Of(world.Cluster.Forecast.Without(node, name), (id, _) => world.Cluster.Resources.TimeoutOf(id)));

    Forecast IImpactForecast.Loss(string name) =>
        Call("Forecast.Loss", () => world.Cluster.Forecast.Without(node, name));

    ReturnForecast IImpactForecast.Return(string name, IReadOnlyDictionary<string, string> attributes) =>
        Call("Forecast.Return", () => world.Cluster.Forecast.Return(node, name, attributes));

    Outlook IImpactForecast.Outlook(string name) =>
        Call("Forecast.Outlook", () => world.Cluster.Forecast.Outlook(node));

    IReadOnlyList<StorageResource> IImpactForecast.StorageResources() =>
        Call("Forecast.StorageResources", () => world.Cluster.Forecast.StorageResources(node));

    // Without DLM in the kernel, nothing is read, so nothing can fail.
    LockspaceView ILockspaces.Read() => world.Options.Shared ? Call("Lockspaces.Read", node.Locks) : LockspaceView.None;

    void ILockspaces.WakeDaemon() => world.Cluster.Resources.WakeLockDaemon(node);

    LossTimes IImpactForecast.LossTimes(string name)
    {
        try
        {
            return Call("Forecast.LossTimes", () => SimForecast.LossTimes);
        }
        catch (ToolFailedException e)
        {
            return new LossTimes
            {
                DetectionTime = Fact.Unknown<TimeSpan>(e.Message),
                FencingTime = Fact.Unknown<TimeSpan>(e.Message),
            };
        }
    }

    ClusterConfig IImpactForecast.Config() => Call("Forecast.Config", () => world.Config);

    IReadOnlyList<MoveConstraint> IImpactForecast.MoveConstraints() =>
        Call<IReadOnlyList<MoveConstraint>>("Forecast.MoveConstraints", () => []);

    IReadOnlyList<CloneOrder> IImpactForecast.CloneOrders() => Call<CloneOrder[]>("Forecast.CloneOrders", () => []);

    IReadOnlyList<FailCount> IImpactForecast.FailCounts() => Call<FailCount[]>("Forecast.FailCounts", () => []);

    IReadOnlyList<string> IImpactForecast.InterruptedByReturn(string name) =>
        Call<string[]>("Forecast.InterruptedByReturn", () => [.. world.Cluster.Resources.FindMovingTo(world[name])]);

    IReadOnlyList<LastFailure> IImpactForecast.LastFailures() =>
        Call<IReadOnlyList<LastFailure>>("Forecast.LastFailures", () => world.Cluster.Resources.ListLastFailures(node));

    // The real one reads the CIB once for each step.
    MonitorSettings IImpactForecast.Monitor(string resource) => new(world.Cluster.Resources.MonitorTimeout, false);

    KernelView IKernel.Read() => Call("Kernel.Read", () => node.Kernel.View());

    PatchTransition IKernel.ReadTransition() =>
        Call("Kernel.ReadTransition", () =>
            node.Kernel.InTransition ? new PatchTransition(1, [new Blocker(1, "init", [])]) : new PatchTransition(0, [])
        );

    PatchChoice IKernel.Choose(string patch, string release) => Call("Kernel.Choose", () =>
    {
        var choice = node.Disk.Choose(patch, release);
        // If a story does not set patch=package, "installed" stands for that, too.
        if (patch == "installed" && Parameters.IsPackage(world.Policy.Patch)
            && choice is PatchChoice.Found { Module.Package: not null })
            return node.Disk.ChoosePersisted(release);
        if (patch[0] != '/' && choice is PatchChoice.Found { Module.Package: not null })
            world.Laws.AsksForPackages(node);
        return choice;
    });

    LoadAnswer IKernel.Load(PatchModule module, Loader loader) => Call("Kernel.Load", () =>
    {
        if (node.IsBooting)
        {
            world.Laws.LoadedAtBoot(node, module);
            return node.Kernel.LoadFormer(module);
        }

        world.Laws.Loading(node, module);
        return node.Kernel.Load(module);
    });

    void IKernel.Disable(string name) => Call("Kernel.Disable", () => node.Kernel.Disable(name));

    void IKernel.Remove(string name) => Call("Kernel.Remove", () => node.Kernel.Remove(name));

    HealthBaseline IHealth.ReadBaseline() => Call("Health.ReadBaseline", node.Kernel.HealthBaseline);

    HealthView IHealth.ReadSince(HealthBaseline mark)
    {
        try
        {
            return Call("Health.ReadSince", () => node.Kernel.HealthSince(mark));
        }
        catch (ToolFailedException e)
        {
            return node.Kernel.HealthSince(mark) with
            {
                KernelLog = [],
                KernelLogSequence = mark.KernelLogSequence,
                Taint = mark.Taint,
                Unknown = [e.Message],
            };
        }
    }

    string? IHealth.RunCheck(string command, Func<bool>? mustEnd) => Words("Health.RunCheck", () =>
        world.RunProgram(node.HealthCheckTime, mustEnd)
            ? node.Hook.Programs.End(command, node.HealthCheckFailure)
            : null);

    string? IPackages.Install(string package, Func<bool>? mustEnd) => Words("Packages.Install", () =>
    {
        world.RunProgram(node.DryRunTime, mustEnd: null);
        return mustEnd?.Invoke() == true ? "simulated: the node must return to service" : node.InstallPackage();
    });

    Policy? IHost.ReadPolicy() => Call("Host.ReadPolicy", () => node.Wanted);

    bool IHost.IsAbortRequested() => Call("Host.IsAbortRequested", () => node.IsAbortRequested);

    long IHost.ReadLastAbort() => node.Aborts;

    string? IHost.ReadWhoAborted() => node.Aborter;

    void IHost.ClearAbort() => Call("Host.ClearAbort", () => node.IsAbortRequested = false);

    string? IHost.RunGateCommand(string command, string release, PatchModule? module) =>
        Words("Host.RunGateCommand", () => node.Hook.Programs.End(command, node.GateCommandFailure));

    // systemd also starts each of these units.
    ClusterStart IHost.ReadClusterStart(IReadOnlyList<ManagedItem> managed, bool mayBeOld) => new(
        Fact.Known(!node.ClusterDisabledAtBoot),
        Fact.Known("default"),
        Fact.Known(false),
        Fact.Known<IReadOnlyList<string>>([.. managed.Where(it => it.Kind == ManagedKind.Unit).Select(it => it.Name)]))
    {
        Steps = [Fact.Known(node.BootObstacles)],
        Delay = node.ClusterDelay,
        MissingModules = Fact.Known(Packages.FindMissingModules()),
    };

    bool IHost.IsClusterDelayed() => world.Now < node.TimerElapsesAt;

    IReadOnlyList<VolumeHolder> IHost.ReadVolumeHolders(IReadOnlyList<ManagedItem> stopped) =>
        Call("Host.ReadVolumeHolders", () => node.VolumeHolders);

    Issue? IHost.FindInhibitor() =>
        node.IsChangingPackages ? Catalogue.RebootInhibited.With(node.Name, "dnf") : null;

    bool IHost.IsKdumpStarting() => world.Now < node.KdumpReadyAt;

    void IHost.Reboot() => Call("Host.Reboot", () =>
    {
        world.Laws.Rebooting(node);
        if (!node.RebootHangs)
            node.Reboot();
    });

    string IHost.NewRunId() => Call("Host.NewRunId", () => $"{node.BootId}.run{++_runs}");

    RehearsalRequest? IRehearsalStore.Read() => Call("Rehearsals.Read", () => world.Cluster.CibOf(node).ParsedRequest);

    // Ports that do not throw return the error as text.
    private string? Words(string port, Func<string?> effect)
    {
        try
        {
            return Call(port, effect);
        }
        catch (ToolFailedException e)
        {
            return e.Message;
        }
    }

    private string Printed(string port, string failure) => node.Hook.Programs.End(port, failure);

    private void Call(string port, Action effect) => Call(port, () =>
    {
        effect();
        return true;
    });

    private T Call<T>(string port, Func<T> effect)
    {
        if (IsReliable)
            return effect();
        var life = node.Worker.Life;
        var call = new PortCall(++world.PortCalls, node, port);
        world.Trace.Note(world.Now, node.Name, port, node.Disk.Journal);
        var fault = world.Faults.At(world, call);
        CheckStillRunning(life);
        if (fault != Fault.None)
            world.Trace.Note(world.Now, node.Name, $"call {call.Index}, fault:", fault);
        switch (fault)
        {
            case Fault.CrashBefore:
                throw new WorkerKilledException();
            case Fault.FailBefore:
                throw new ToolFailedException(port, null, Printed(port, "simulated: failed, nothing done"));
            case Fault.PowerOffBefore:
                node.PowerOff("power cut");
                throw new NodePoweredOffException();
        }

        if (node.FailingTool is { } tool
            && port.StartsWith(tool.Ports, StringComparison.Ordinal)
            && world.Now < tool.Until)
            throw new ToolFailedException(port, 1, Printed(port, "simulated: it fails each time"));
        world.Laws.CheckWorld();
        var answer = effect();
        world.Laws.CheckWorld();
        CheckStillRunning(life);
        switch (fault)
        {
            case Fault.CrashAfter:
                throw new WorkerKilledException();
            case Fault.FailAfter:
                throw new ToolFailedException(port, null, Printed(port, "simulated: failed, though done"));
            case Fault.PowerOffAfter:
                node.PowerOff("power cut");
                throw new NodePoweredOffException();
        }

        return answer;
    }

    // The node may have gone down, and even come back, during the call.
    private void CheckStillRunning(int life)
    {
        if (life != node.Worker.Life)
            throw new NodePoweredOffException();
    }
}
