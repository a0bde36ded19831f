namespace PcmkKpatch.Tests.Simulation;

/// <summary>The ports for an update of the packages, and for the hook.</summary>
internal sealed partial class SimPorts : IUpdates, IUpdater, IClusterSoftware
{
    private SimPackages Packages => node.Packages;

    UpdateRequest? IUpdates.Read() => Call("Updates.Read", () => world.Cluster.CibOf(node).ParsedUpdate);

    bool IUpdates.Swap(UpdateRequest? from, UpdateRequest? to) =>
        Call("Updates.Swap", () => world.Cluster.SwapUpdate(node, from, to));

    string IUpdates.ReadList(string name) => Call("Updates.ReadList", () =>
        node.Partition?.Members.Find(member => member.Name == name)?.Packages.List ?? "");

    PreparedUpdate? IUpdates.ReadRecord(string name) => Call("Updates.ReadRecord", () =>
        node.Partition?.Members.Find(member => member.Name == name)?.Packages is { List.Length: > 0 } other
            ? other.Record
            : null);

    void IUpdates.Publish(PreparedUpdate? prepared) => Call("Updates.Publish", () =>
    {
        if (node.Partition is null)
            throw new ToolFailedException("attrd_updater", 102, "no cluster on this node");
        (Packages.Record, Packages.List) = (prepared, prepared is null ? "" : UpdateList.Text(prepared));
    });

    void IUpdates.Announce(Notice notice, Policy policy) => node.Worker.Notices.Add(notice);

    bool IUpdater.HasDownloads() => Packages.HasFolder;

    bool IUpdater.IsPreparing() => Call("Updater.IsPreparing", () => Packages.IsPreparing);

    void IUpdater.Prepare() => Call("Updater.Prepare", Packages.Prepare);

    PreparedUpdate? IUpdater.ReadPrepared(string id) =>
        Call("Updater.ReadPrepared", () => Packages.Prepared.GetValueOrDefault(id));

    void IUpdater.WritePrepared(PreparedUpdate prepared) =>
        Call("Updater.WritePrepared", () => Packages.Prepared[prepared.Id] = prepared);

    void IUpdater.KeepCopy(string name, PreparedUpdate prepared) =>
        Call("Updater.KeepCopy", () => Packages.Copies[(prepared.Id, name)] = prepared);

    void IUpdater.DeleteDownloads() => Call("Updater.DeleteDownloads", Packages.DeleteDownloads);

    IReadOnlyList<InstalledPackage> IUpdater.ReadInstalled() =>
        Call<InstalledPackage[]>("Updater.ReadInstalled", () => [.. Packages.Installed]);

    Fact<IReadOnlyList<PackageChange>> IUpdater.Test(PreparedUpdate prepared) =>
        Words("Updater.Test", () => Packages.Obstacle) is { } why
            ? Fact.Unknown<IReadOnlyList<PackageChange>>(why)
            : Fact.Known(Packages.Fetch(prepared).Test());

    Fact<string?> IUpdater.RateKernel(string release, PreparedUpdate prepared, KernelView running, string name) =>
        Words("Updater.RateKernel", () => null) is { } why ? Fact.Unknown<string?>(why) : Packages.KernelRating;

    void IUpdater.StartTransaction(string attempt, PreparedUpdate prepared, bool isRepair) =>
        Call("Updater.StartTransaction", () => Packages.Start(attempt, prepared, isRepair));

    void IUpdater.StartHook(string attempt, HookCall call) =>
        Call("Updater.StartHook", () => Packages.StartHook(attempt, call));

    HookAnswer IHost.RunHook(HookCall call, TimeSpan limit, Func<bool>? mustEnd) =>
        new(Words("Host.RunHook", () => node.Hook.Run(call, limit, mustEnd).Failure));

    Transaction IUpdater.ReadTransaction(string attempt, HookCall? hook)
    {
        var transaction = Call("Updater.ReadTransaction", () => Packages.Read(attempt));
        return transaction with { Error = node.Hook.Programs.End(hook?.ToString() ?? "update", transaction.Error) };
    }

    bool IUpdater.NeedsRepair(string id) => Packages.Unrepaired.Contains(id);

    void IUpdater.NoteNeedsRepair(string id, bool isNeeded) =>
        Call("Updater.NoteNeedsRepair", () => isNeeded ? Packages.Unrepaired.Add(id) : Packages.Unrepaired.Remove(id));

    bool IUpdater.IsRepairRequested() => Packages.IsRepairRequested;

    ClusterState IClusterSoftware.ReadState() => Call("Software.ReadState", () => node switch
    {
        { IsStopping: true } or { IsStarting: true } => ClusterState.InBetween,
        { Partition: null } => ClusterState.Stopped,
        _ => ClusterState.Running,
    });

    bool IClusterSoftware.IsBlocked() => Packages.IsClusterBlocked;

    void IClusterSoftware.BlockAndStop() => Call("Software.BlockAndStop", () =>
    {
        if (node is { Partition: not null, IsStopping: false, Disk.Journal.Phase: Phase.Leave })
            world.Laws.Leaving(node);
        Packages.IsClusterBlocked = true;
        if (node.StopHangs)
            node.IsStarting = true;
        else
            world.Cluster.Membership.StopStack(node);
    });

    void IClusterSoftware.Unblock() => Call("Software.Unblock", () => Packages.IsClusterBlocked = false);

    // systemd finishes a stop that is in progress first.
    void IClusterSoftware.UnblockAndStart() => Call("Software.UnblockAndStart", () =>
    {
        (Packages.IsClusterBlocked, node.IsStarting) = (false, true);
        void Start()
        {
            node.IsStarting = node.IsStopping;
            if (node.IsStopping)
                node.After(Timing.ClusterStart, Start);
            else
                world.Cluster.Membership.Join(node);
        }

        node.After(Timing.ClusterStart, Start);
    });

    void IClusterSoftware.Explain(string text) => Packages.Console = text;
}
