namespace PcmkKpatch.Tests.Simulation;

/// <summary>What an administrator does about updates of the packages.</summary>
internal sealed class SimUpdates(World world)
{
    private readonly Dictionary<string, UpdateRequest> _placed = [];
    private int _requests;
    private string? _lastUpdate;

    /// <summary>The request in the largest partition.</summary>
    public UpdateRequest? Request => Largest?.Cib.ParsedUpdate;

    /// <summary>The hook has made the last update, so dnf cannot take it back.</summary>
    public bool WasByHook { get; private set; }

    private Partition? Largest => world.Cluster.Partitions.MaxBy(partition => partition.Members.Count);

    /// <summary>The nodes that the next request leaves out, as the command does with those in standby.</summary>
    public List<SimNode> LeftOut { get; } = [];

    public IEnumerable<SimNode> LeftOutOf(string id) =>
        world.Nodes.Where(node => _placed.GetValueOrDefault(id)?.Nodes.Contains(node.Name) == false);

    /// <summary>The requests that you have withdrawn, or that a node has finished.</summary>
    public HashSet<string> Ended { get; } = [];

    public string UndoneBy(string id) => _placed[id].Undoes;

    /// <summary>The repositories get a newer kernel with its live patch, and no other patch is due.</summary>
    public void OfferNewKernel()
    {
        foreach (var node in world.Nodes)
        {
            node.Disk.Installed = node.Disk.InstalledForNewer = null;
            node.Packages.OfferedPatch = SimDisk.Packaged(1, SimKernel.NewerRelease);
        }
    }

    /// <summary>pcmk-kpatch update --yes.</summary>
    public void Place(
        string kernel = SimKernel.NewerRelease, UpdateKind kind = default, TimeSpan? after = null,
        TimeSpan? lasts = null)
    {
        var request = CreateRequest(kernel, kind);
        (_lastUpdate, WasByHook) = (request.Id, request.AsksForHook);
        Write(request with { At = request.Since + after, Until = request.Since + after + lasts });
    }

    /// <summary>pcmk-kpatch update --monthly --yes, without a new kernel.</summary>
    public void Place(MonthlyUpdate.Due due) => Write(CreateRequest(SimKernel.Release, UpdateKind.All) with
    {
        At = due.Start,
        Until = due.End,
        Purpose = due.Purpose,
        By = MonthlyUpdate.Timer,
    });

    /// <summary>pcmk-kpatch update --undo --yes.</summary>
    public void Undo(params string[] packages)
    {
        var id = _lastUpdate ?? Request!.Id;
        var token = world.Cluster.TokenNow;
        var failed = token.State == TokenState.Parked ? token.Node : token.FailedNode;
        var kernel = world.Nodes[0].Packages.ReadPast(id).FindKernels(packages)?.Former ?? "";
        Write(CreateRequest(kernel, UpdateKind.Undo) with
        {
            Undoes = id,
            Packages = packages,
            Failure = failed is null ? null : new(failed, token.Run),
        });
    }

    /// <summary>The same, unless the command would refuse. Then it is typed again after a while, that often.</summary>
    public void UndoIfPossible(int tries)
    {
        var token = world.Cluster.TokenNow;
        var hasUpdate = world.Nodes.Exists(node => node.Packages.Completed?.Id == _lastUpdate);
        var isWhole = world.Nodes.TrueForAll(node => node.Joined && node.Partition == Largest);
        if (hasUpdate && isWhole && OperatorRules.FindWhyNoUndo(token) is null)
            Undo();
        else if (tries > 1)
            world.After(TimeSpan.FromSeconds(7), () => UndoIfPossible(tries - 1));
    }

    /// <summary>pcmk-kpatch update --catch-up --yes. Returns why it refuses, or null.</summary>
    public string? CatchUp()
    {
        var baseline = Largest?.Members[0].Packages.FindBaseline(Largest.Cib.Configuration.Log.Baseline);
        if (baseline is not null)
            Place(baseline.Kernel, UpdateKind.CatchUp);
        return baseline is null ? "there is no baseline" : null;
    }

    /// <summary>All nodes have just noted that they are ready.</summary>
    public void MarkReady() => Write(Request! with { Ready = Request.Nodes });

    /// <summary>pcmk-kpatch update --cancel.</summary>
    public void Cancel() => Write(null);

    /// <summary>pcmk-kpatch quarantine --clear, for the versions.</summary>
    public void Allow(SimNode here) =>
        new UpdateMemory(new SimPorts(world, here) { IsReliable = true }.All, () => world.MomentOn(here))
            .Allow(_ => true);

    /// <summary>pcmk-kpatch update --repair. Returns why it refuses, or null.</summary>
    public string? Repair(SimNode node)
    {
        var software = new SimPorts(world, node) { IsReliable = true }.All.Software;
        if (OperatorRules.FindWhyNoRepair(node.Disk.Journal, software.ReadState, () => node.StoredCib.Token) is { } why)
            return why;
        world.Trace.Note(world.Now, "admin", "repairs the update on", node);
        node.Packages.IsRepairRequested = true;
        node.Worker.Start();
        return null;
    }

    /// <summary>Does what the messages ask for.</summary>
    public void Help()
    {
        foreach (var node in world.Nodes)
        {
            node.Packages.NextOutcome = TransactionOutcome.Complete;
            if (node.Disk.Journal is null && node.Packages.IsClusterBlocked)
                RepairByHand(node);
            else
                _ = Repair(node);
        }

        var isStale = world.Nodes.Exists(node => node.Disk.Last?.RefusedBy == Catalogue.UpdateChanged.Id);
        if (Request is { Kind: UpdateKind.Approved, IsRefused: true })
            Cancel();
        else if (Request is { IsUndo: true } undo && (undo.IsRefused || isStale))
            Undo([.. undo.Packages]);
        else if (Request is { } request && (request.IsRefused || isStale))
            Place(request.AsksForHook ? "" : request.Kernel, request.Kind);
    }

    /// <summary>dnf remove --duplicates, and then what lets the cluster start.</summary>
    public void RepairByHand(SimNode node)
    {
        var packages = node.Packages;
        packages.Installed.RemoveWhere(old => old.Name != "kernel" && old.Version == "1"
            && packages.Installed.Contains(old with { Version = "2" }));
        packages.IsHalfUpdated = packages.IsClusterBlocked = false;
        world.Cluster.Membership.Join(node);
    }

    private UpdateRequest CreateRequest(string kernel, UpdateKind kind) => new()
    {
        Kind = kind,
        Id = $"update{++_requests}",
        Kernel = kernel,
        Nodes = [.. world.Nodes.Except(LeftOut).Select(node => node.Name)],
        By = "anna",
        Since = world.MomentOn(world.Nodes[0]).Wall,
    };

    private void Write(UpdateRequest? request)
    {
        world.Trace.Note(world.Now, "admin", "update:", request?.Text ?? "cancelled");
        if (request is not null)
            _placed[request.Id] = request;
        LeftOut.Clear();
        if (Largest is not { } partition)
            return;
        var (earlier, here) = (partition.Cib.ParsedUpdate, partition.Members.Find(node => node.Joined));
        world.Cluster.Write(partition, cib => cib.Configuration = cib.Configuration with { Update = request });
        if (earlier is null || earlier.Id == request?.Id || here is null || !partition.QuorumByCib)
            return;
        var memory = new UpdateMemory(new SimPorts(world, here) { IsReliable = true }.All, () => world.MomentOn(here));
        if (Attempt.Run(() => memory.NoteEnd(earlier, "anna")) is null)
            Ended.Add(earlier.Id);
    }
}
