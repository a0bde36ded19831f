namespace PcmkKpatch.Tests.Simulation;

internal enum ResourceKind
{
    Clone,
    Promotable,
    Primitive,
}

// Fences: the node that this device fences, and on which it must not run. Null if this is not a fence device.
internal sealed record SimResource(string Id, ResourceKind Kind, string? Fences = null)
{
    public bool MayRunOn(SimNode node) => node.Name != Fences;
}

/// <summary>One action of the DC.</summary>
internal sealed record GraphAction(SimNode Node, SimResource Resource, string? Role);

/// <summary>
/// Decides what runs where, one action at a time. A small scheduler, which only has to behave like the real one.
/// </summary>
internal sealed partial class SimResources(World world)
{
    /// <summary>The clone of our own agent.</summary>
    public const string Agent = "kpatch";

    /// <summary>The lock daemon (DLM), if the world has a shared file system.</summary>
    public const string LockDaemon = "dlm";

    /// <summary>The shared file system.</summary>
    public const string FileSystem = "fs";

    /// <summary>The role of a resource during its live migration.</summary>
    public const string Migrating = "Migrating";

    /// <summary>The role of a lock daemon that has missed the signal to stop.</summary>
    public const string Stopping = "Stopping";

    public static readonly IReadOnlyList<SimResource> All =
    [
        new(Agent, ResourceKind.Clone),
        new("db", ResourceKind.Promotable),
        new("vip", ResourceKind.Primitive),
        new("app", ResourceKind.Primitive),
    ];

    private static readonly IReadOnlyList<SimResource> s_withShared =
    [
        All[0],
        new(LockDaemon, ResourceKind.Clone),
        new(FileSystem, ResourceKind.Clone),
        .. All.Skip(1),
    ];

    private readonly Dictionary<SimNode, TimeSpan> _stopTimeouts = [];
    private int _failedPromotions;

    public IReadOnlyList<SimResource> Configured =>
        field ??= [.. world.Options.Shared ? s_withShared : All, .. FenceDevices];

    private IEnumerable<SimResource> FenceDevices =>
        world.Options.FencePerNode
            ? world.Nodes.Select(n => new SimResource($"fence-{n}", ResourceKind.Primitive, n.Name)) : [];

    /// <summary>Resources that fail to start: on one node, or on all nodes if it is null.</summary>
    public List<(string Id, SimNode? Node)> WillNotStart { get; } = [];

    /// <summary>
    /// Nodes on which the next promotion fails, once for each entry. The DC starts the instance again, and tries again.
    /// </summary>
    public List<SimNode> PromotionWillFail { get; } = [];

    /// <summary>Resources whose stop never ends.</summary>
    public List<string> WillNotStop { get; } = [];

    /// <summary>Resources whose next stop fails, so that their node is fenced.</summary>
    public List<string> StopWillFail { get; } = [];

    /// <summary>How long a live migration of "vip" takes. Zero: it is stopped, and started elsewhere.</summary>
    public TimeSpan MigrationTime { get; set; }

    /// <summary>The lock daemon misses the signal to stop. It only ends if it is woken before the timeout.</summary>
    public bool LockDaemonMissesSignal { get; set; }

    /// <summary>The DC waits for the end of an action.</summary>
    public static bool IsPending(string role) => role is Migrating or Stopping;

    /// <summary>A monitor fails with migration-threshold=1: the resource stops, and never starts there again.</summary>
    public void Fail(SimNode node, string id)
    {
        node.Running.Remove(id);
        CountFatal(node.Partition!, node, id, "monitor");
        world.Cluster.Changed(node.Partition!);
    }

    public void StartAll(Partition partition)
    {
        while (Next(partition) is { } action)
            Do(partition, action);
    }

    /// <summary>The next action of the DC. Null if there is none, or if it must not act.</summary>
    public GraphAction? Next(Partition partition)
    {
        if (partition.Dc is not { } dc || !partition.Members.Contains(dc))
            return null;
        return Stop(partition) ?? (partition.MemberStates.ContainsValue(MemberState.Unclean) ? null : Start(partition));
    }

    public void Do(Partition partition, GraphAction action)
    {
        var (node, resource, role) = action;
        world.Trace.Note(world.Now, node.Name, role is null ? "stops" : "starts", resource.Id);
        world.Laws.ResourceChanges(node, resource.Id, role);
        if (role is null && (StopWillFail.Remove(resource.Id) || IsKeptByLocks(node, resource)))
        {
            world.Cluster.Membership.StopFailed(partition, node);
            return;
        }

        if (role is null && resource.Id == LockDaemon && LockDaemonMissesSignal)
        {
            MissSignal(node);
            return;
        }

        if (role is null && CanMigrate(partition, resource))
        {
            Migrate(node, resource.Id);
            return;
        }

        if (role is null)
        {
            node.Running.Remove(resource.Id);
        }
        else if (role == "Promoted" && PromotionWillFail.Remove(node))
        {
            _failedPromotions++;
            node.Running.Remove(resource.Id);
        }
        else if (WillNotStart.Exists(fails => fails.Id == resource.Id && (fails.Node ?? node) == node))
        {
            // The cluster tries other nodes, but not this one again.
            CountFatal(partition, node, resource.Id, "start");
            return;
        }
        else
        {
            Run(node, resource, role);
        }

        if (resource.Id != Agent)
            return;
        if (role is null)
            node.Agent.Stop();
        else
            node.Agent.Start();
    }

    private void Run(SimNode node, SimResource resource, string role)
    {
        if (resource.Kind == ResourceKind.Promotable)
            NoteData(node, role);
        if (role == "Promoted" || !node.Running.ContainsKey(resource.Id))
            node.Starts[resource.Id] = node.Starts.GetValueOrDefault(resource.Id) + 1;
        node.Running[resource.Id] = role;
        node.Dead.Remove(resource.Id);
        node.PromotedAt = role == "Promoted" ? world.Now : node.PromotedAt;
        if (role == "Promoted" || resource is { Kind: ResourceKind.Primitive, Fences: null })
            node.Kernel.ServiceStarts(resource.Id);
    }

    private bool CanMigrate(Partition partition, SimResource resource) =>
        MigrationTime > TimeSpan.Zero && resource.Id == "vip" && IsWanted(partition, resource)
        && partition.Members.Exists(other => MayStart(partition, other, resource));

    // The resource runs on its old node until the end. If that node is in service again by then, Pacemaker may stop the
    // resource on both nodes, and start it again: pcmk__primitive_create_actions() in
    // lib/pacemaker/pcmk_sched_primitive.c. Here, it always does.
    private void Migrate(SimNode node, string id)
    {
        node.Running[id] = Migrating;
        node.After(MigrationTime, () =>
        {
            if (node.Running.GetValueOrDefault(id) != Migrating)
                return;
            node.Running.Remove(id);
            if (node.Partition is not { } partition)
                return;
            if (MayRun(partition, node))
                world.Laws.Mark("live migration cut off");
            world.Cluster.Changed(partition);
        });
    }

    /// <summary>The DC must still stop something there before the node can leave the cluster.</summary>
    public bool HasToStop(Partition partition, SimNode node) => !partition.Cib.InMaintenance(node.Name)
        && Configured.Any(r => node.Running.ContainsKey(r.Id) && IsManaged(partition, r));

    public List<ResourceView> View(Partition partition)
    {
        var views = new List<ResourceView>();
        foreach (var resource in Configured)
        {
            if (partition.Cib.Configuration.Deleted.Contains(resource.Id)
                && !world.Nodes.Exists(n => n.Running.ContainsKey(resource.Id)))
                continue;
            foreach (var node in world.Nodes)
            {
                if (partition.StateOf(node) != MemberState.Down && node.Running.TryGetValue(resource.Id, out var role))
                    views.Add(Instance(partition, resource, role, [node.Name]));
                else if (resource.Kind != ResourceKind.Primitive)
                    views.Add(Instance(partition, resource, "Stopped", []));
            }

            if (views.Count == 0 || views[^1].Id != resource.Id)
                views.Add(Instance(partition, resource, "Stopped", []));
        }

        return views;
    }

    private GraphAction? Stop(Partition partition)
    {
        foreach (var node in partition.Members)
        {
            if (node.Running.Count == 0 || node.StopFailed || partition.Cib.InMaintenance(node.Name))
                continue;
            foreach (var resource in Configured.Where(r => IsManaged(partition, r)))
            {
                if (node.Running.TryGetValue(resource.Id, out var role)
                    && !IsPending(role)
                    && !IsNeeded(node, resource)
                    && (!MayStay(partition, node, resource) || (FindHome(partition, resource) ?? node) != node)
                    && !WillNotStop.Contains(resource.Id))
                    return new GraphAction(node, resource, null);
                if (role == "Promoted" && !MayPromote(partition, resource))
                    return new GraphAction(node, resource, "Unpromoted");
            }
        }

        return null;
    }

    private GraphAction? Start(Partition partition)
    {
        foreach (var resource in Configured)
        {
            if (!IsWanted(partition, resource) || !IsManaged(partition, resource)
                || StillStarting.Contains(resource.Id))
                continue;
            var action =
                resource.Kind == ResourceKind.Primitive
                    ? StartOnce(partition, resource)
                    : StartEverywhere(partition, resource);
            if (action is not null)
                return action;
        }

        return null;
    }

    private GraphAction? StartEverywhere(Partition partition, SimResource resource)
    {
        var role = resource.Kind == ResourceKind.Promotable ? "Unpromoted" : "Started";
        foreach (var node in partition.Members)
        {
            if (MayStart(partition, node, resource)
                && !node.Running.ContainsKey(resource.Id)
                && (resource.Id != FileSystem || node.Running.GetValueOrDefault(LockDaemon) == "Started"))
                return new GraphAction(node, resource, role);
        }

        if (!MayPromote(partition, resource)
            || world.Nodes.Any(n =>
                partition.StateOf(n) != MemberState.Down && n.Running.GetValueOrDefault(resource.Id) == "Promoted"))
            return null;
        var best = partition.Members.Find(
            n => MayStart(partition, n, resource) && n.Running.ContainsKey(resource.Id) && !NotElected.Contains(n));
        return best is null ? null : new GraphAction(best, resource, "Promoted");
    }

    private GraphAction? StartOnce(Partition partition, SimResource resource)
    {
        if (world.Nodes.Any(n => partition.StateOf(n) != MemberState.Down && n.Running.ContainsKey(resource.Id)))
            return null;
        // The node with the fewest resources.
        var best = FindHome(partition, resource)
            ?? partition.Members.Where(n => MayStart(partition, n, resource)).MinBy(n => n.Running.Count);
        return best is null ? null : new GraphAction(best, resource, "Started");
    }

    private static bool MayRun(Partition partition, SimNode node) =>
        partition.QuorumByCib
        && node is { Joined: true, IsStopping: false }
        && partition.StateOf(node) == MemberState.Online
        && !partition.Cib.InStandby(node.Name);

    public static bool MayStart(Partition partition, SimNode node) =>
        MayRun(partition, node) && !partition.Cib.InMaintenance(node.Name);

    public static bool MayStart(Partition partition, SimNode node, SimResource resource) =>
        MayStart(partition, node) && IsAllowed(partition, node, resource)
        && !partition.Failed.Contains((resource.Id, node));

    private static bool MayStay(Partition partition, SimNode node, SimResource resource) =>
        MayRun(partition, node) && IsWanted(partition, resource) && IsAllowed(partition, node, resource);

    public static bool IsAllowed(Partition partition, SimNode node, SimResource resource) =>
        resource.MayRunOn(node) && !node.KeptAway.Contains(resource.Id)
        && !partition.Cib.Configuration.Bans.Contains((resource.Id, node.Name));

    public static bool MayPromote(Partition partition, SimResource resource) =>
        resource.Kind == ResourceKind.Promotable && !partition.Cib.Configuration.Unpromoted.Contains(resource.Id);

    /// <summary>The services that the DC starts if it finds a node for them.</summary>
    public IEnumerable<SimResource> FindWanted(Partition partition) =>
        Configured.Where(r => r.Id != Agent && r.Fences is null && IsWanted(partition, r) && IsManaged(partition, r));

    /// <summary>
    /// The services that no other node runs or can start, and that this node could start if it were not in standby.
    /// </summary>
    public IEnumerable<string> OnlyStartsOn(Partition partition, SimNode node)
    {
        if (!CouldStart(partition, node))
            yield break;
        bool IsUsable(SimNode other) => partition.StateOf(other) == MemberState.Online;
        foreach (var resource in FindWanted(partition))
        {
            var isDown = MayPromote(partition, resource)
                ? !world.Nodes.Exists(n => IsUsable(n) && n.Running.GetValueOrDefault(resource.Id) == "Promoted")
                : !world.Nodes.Exists(n => IsUsable(n) && n.Running.ContainsKey(resource.Id));
            if (isDown && IsAllowed(partition, node, resource) && !partition.Failed.Contains((resource.Id, node))
                && !partition.Members.Exists(other => MayStart(partition, other, resource)))
                yield return resource.Id;
        }
    }

    /// <summary>The node could start resources if it were not in standby.</summary>
    public static bool CouldStart(Partition partition, SimNode node) =>
        partition.QuorumByCib && node is { Joined: true, IsStopping: false }
        && partition.StateOf(node) == MemberState.Online && !partition.Cib.InMaintenance(node.Name);

    // The file system must stop first.
    private static bool IsNeeded(SimNode node, SimResource resource) =>
        resource.Id == LockDaemon && node.Running.ContainsKey(FileSystem);

    // The daemon cannot stop before the last lockspace is gone. At its timeout, the stop has failed.
    private bool IsKeptByLocks(SimNode node, SimResource resource)
    {
        if (resource.Id != LockDaemon || node.MountedByHand.Count == 0)
            return false;
        world.Laws.Mark("fenced for a lockspace");
        return true;
    }

    private static bool IsWanted(Partition partition, SimResource resource) =>
        !partition.Cib.Configuration.Disabled.Contains(resource.Id)
        && !partition.Cib.Configuration.Deleted.Contains(resource.Id)
        && (partition.Cib.IsTicketGranted || !partition.Cib.Configuration.NeedTicket.Contains(resource.Id));

    private static bool IsManaged(Partition partition, SimResource resource) =>
        !partition.Cib.Configuration.Unmanaged.Contains(resource.Id);

    private ResourceView Instance(Partition partition, SimResource resource, string role, string[] nodes) =>
        new()
        {
            Id = resource.Id,
            Role = role,
            Active = nodes.Length > 0,
            Managed =
                IsManaged(partition, resource)
                && !partition.Cib.Configuration.Maintenance
                && !nodes.Any(partition.Cib.InMaintenance),
            // crm_mon no longer shows the failure if the resource runs on another node.
            Failed = nodes.Length == 0 && partition.Failed.Any(failed => failed.Id == resource.Id),
            FailCount = partition.Failed.Count(failed => failed.Id == resource.Id)
                + (resource.Kind == ResourceKind.Promotable ? _failedPromotions : 0),
            Blocked = false,
            MonitorInterval = MonitorInterval,
            IsClone = resource.Kind != ResourceKind.Primitive,
            IsKeptUnpromoted = partition.Cib.Configuration.Unpromoted.Contains(resource.Id),
            Disabled = partition.Cib.Configuration.Disabled.Contains(resource.Id),
            Agent = resource.Id switch
            {
                Agent => "ocf:pcmk:kpatch",
                // As Pacemaker 2.0 writes it. The kernel lab has the newer form.
                LockDaemon => "ocf::pacemaker:controld",
                FileSystem => "ocf:heartbeat:Filesystem",
                "db" => DatabaseAgent,
                _ when resource.Fences is not null => "stonith:fence_lab",
                _ => "ocf:pacemaker:Dummy",
            },
            Nodes = nodes,
        };
}
