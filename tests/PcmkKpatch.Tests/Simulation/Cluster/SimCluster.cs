namespace PcmkKpatch.Tests.Simulation;

/// <summary>
/// The cluster software on all nodes, as its tools show it: CIB, attributes and transitions. Membership is in <see
/// cref="SimMembership"/>.
/// </summary>
internal sealed partial class SimCluster
{
    private readonly World _world;
    private readonly Dictionary<SimNode, (long Version, ClusterView View)> _views = [];
    private readonly Dictionary<SimNode, TimeSpan> _standbyBusyUntil = [];
    private readonly Dictionary<SimNode, OldCopy> _oldCopies = [];
    private long _version;

    public SimCluster(World world)
    {
        _world = world;
        Resources = new SimResources(world);
        Membership = new SimMembership(world, this);
        Forecast = new SimForecast(world);
    }

    public SimResources Resources { get; }

    public SimMembership Membership { get; }

    public SimForecast Forecast { get; }

    public IEnumerable<Partition> Partitions =>
        _world.Nodes.Where(n => n.Partition is not null).Select(n => n.Partition!).Distinct();

    /// <summary>The token in the largest partition.</summary>
    public Token TokenNow => Partitions.MaxBy(p => p.Members.Count)?.Cib.ParsedToken ?? Cib.NoToken;

    /// <summary>Something changed that a view shows.</summary>
    public void Changed(Partition partition)
    {
        _version++;
        if (!partition.Gone
            && partition.Members.Find(n => n.IsStopping && !Resources.HasToStop(partition, n)) is { } stopped)
            stopped.AfterStop!();
        if (partition.Gone || partition.GraphRuns || Resources.Next(partition) is null)
            return;
        partition.GraphRuns = true;
        _world.After(Timing.Action, () =>
        {
            partition.GraphRuns = false;
            if (!partition.Gone && Resources.Next(partition) is { } action)
                Resources.Do(partition, action);
            Changed(partition);
        });
    }

    /// <summary>The CIB as the tools of this node read it. This copy may be outdated.</summary>
    public Cib CibOf(SimNode node)
    {
        var partition = PartitionOf(node, "cibadmin");
        return node.CibBeforeJoin ?? OldCopyOf(node)?.Cib ?? partition.Cib;
    }

    /// <summary>
    /// Changes by others reach this node's copy of the CIB only after a while. A write by the node itself updates it.
    /// </summary>
    public void DelayCib(SimNode node, TimeSpan time)
    {
        if (node.Partition is { } partition && node.CibBeforeJoin is null)
            _oldCopies[node] = new OldCopy(
                partition.Cib.Clone(), ViewOf(node), partition, _world.Now, _world.Now + time);
    }

    /// <summary>The age of this node's copy of the CIB.</summary>
    public TimeSpan AsOf(SimNode node) => OldCopyOf(node)?.Since ?? _world.Now;

    public ClusterView ViewOf(SimNode node)
    {
        var partition = PartitionOf(node, "crm_mon");
        if (node.CibBeforeJoin is not null)
            return ViewBeforeJoin(node, partition);
        if (OldCopyOf(node) is { } old)
            return old.View with { QuorumByMembership = partition.QuorumByMembership };
        // A DC that has just died does not answer, although no other node has noticed that yet.
        if (_views.TryGetValue(node, out var known) && known.Version == _version)
            return known.View.IsDcIdle && !HasDc(partition) ? known.View with { IsDcIdle = false } : known.View;
        var view = new ClusterView
        {
            LocalNode = node.Name,
            Dc = partition.Dc?.Name,
            QuorumByCib = partition.QuorumByCib,
            QuorumByMembership = partition.QuorumByMembership,
            Maintenance = partition.Cib.Configuration.Maintenance,
            StopAllResources = false,
            FencingEnabled = true,
            IsDcIdle = IsDcIdle(partition),
            Nodes = [.. _world.Nodes.Select(n => NodeView(partition, n))],
            Resources = Resources.View(partition),
            Failures = Resources.ListFailures(partition),
        }.WithoutOldAttributes();
        _views[node] = (_version, view);
        return view;
    }

    /// <summary>There is a DC, and it has nothing to do.</summary>
    public bool IsDcIdle(Partition partition) =>
        HasDc(partition) && !partition.GraphRuns && !partition.Members.Exists(n => n.IsStopping)
        && !partition.MemberStates.ContainsValue(MemberState.Pending) && Resources.Next(partition) is null
        && !partition.Members.Exists(n => n.Running.Values.Any(SimResources.IsPending));

    private static bool HasDc(Partition partition) => partition.Dc is { } dc && partition.Members.Contains(dc);

    public bool SwapToken(SimNode node, Token? from, Token? to)
    {
        var partition = BeginWrite(node, "cibadmin");
        _oldCopies.Remove(node);
        if ((node.CibBeforeJoin ?? partition.Cib).Token != from?.Text)
            return false;
        // Nothing is written.
        if (from is null && to is null)
            return true;
        if (node.CibBeforeJoin is { } own)
            own.SetToken(to?.Text, to?.Failure?.ToText(to.Run));
        else
            OverwriteToken(node, to);
        return true;
    }

    /// <summary>Writes the token without comparing it first, as a planted mistake does.</summary>
    public void OverwriteToken(SimNode node, Token? to)
    {
        var partition = PartitionOf(node, "cibadmin");
        _world.Laws.TokenChanges(node, partition, to ?? Cib.NoToken);
        WriteToken(partition, to?.Text, to?.Failure?.ToText(to.Run));
    }

    public void WriteToken(Partition partition, string? text, string? failure = null)
    {
        _world.Trace.Note(_world.Now, "cib", "token:", text ?? "deleted");
        Write(partition, cib => cib.SetToken(text, failure));
    }

    /// <summary>A tool on this node changes the CIB. Before the node has joined, that is its own copy.</summary>
    public void WriteOn(SimNode node, Action<Cib> change)
    {
        if (node.CibBeforeJoin is { } own)
            change(own);
        else
            Write(node.Partition!, change);
    }

    public void Write(Partition partition, Action<Cib> change)
    {
        // A write goes through corosync's ring. If the ring is broken, it is formed again first.
        Membership.NoticeNow(partition);
        change(partition.Cib);
        Changed(partition);
    }

    /// <summary>
    /// The program sets or deletes the standby of its node. The write may arrive late if the tool was killed.
    /// </summary>
    public void WriteStandby(SimNode node, string? value)
    {
        BeginWrite(node, "crm_attribute");
        var (boot, run) = (node.BootCount, node.Disk.Journal?.Id);
        void Write()
        {
            if (node.BootCount != boot || !node.PoweredOn || node.Partition is null)
                return;
            // By then, the journal may contain another run.
            _world.Laws.StandbyLands(node, run);
            SetPermanent(node, node, value, Writer.Program);
        }

        // The writes of one node keep their order.
        var due = _standbyBusyUntil.GetValueOrDefault(node);
        due = due > _world.Now + _world.Options.StandbyLag ? due : _world.Now + _world.Options.StandbyLag;
        _standbyBusyUntil[node] = due;
        if (due <= _world.Now)
            Write();
        else
            _world.After(due - _world.Now, Write);
    }

    public void BumpCibVersion(SimNode node) => BeginWrite(node, "cibadmin").Cib.HasManyUpdates = true;

    public void AttributesChanged(SimNode node)
    {
        if (node.Partition is { } partition)
            Changed(partition);
    }

    public static bool HasJoined(SimNode node) => PartitionOf(node, "cibadmin") is not null && node.Joined;

    /// <summary>The node publishes what it is doing.</summary>
    public void PublishState(SimNode node, string state)
    {
        BeginAttributeWrite(node);
        _world.Laws.StatePublished(node, state);
        node.StateAttribute = state;
        node.Published = null;
        AttributesChanged(node);
    }

    /// <summary>The node publishes what it is doing and everything else.</summary>
    public void PublishAll(SimNode node, (string State, string? Rehearsed) values, string patches)
    {
        BeginAttributeWrite(node);
        (node.Published, node.SinceAttribute) = (values, node.Disk.FirstSeen.Text);
        (node.StateAttribute, node.RehearsedAttribute) = values;
        // The agent writes nothing that it remembers to have published.
        if (patches != node.PatchesBeforeRestart)
            node.PatchAttribute = patches;
        AttributesChanged(node);
    }

    /// <summary>The controller of a node died, so the DC deletes the node's attributes from the CIB.</summary>
    public void LoseAttributes(SimNode node)
    {
        node.HasLostAttributes = true;
        AttributesChanged(node);
    }

    /// <summary>The attribute daemons write the attributes of all nodes in this node's partition again.</summary>
    public void RestoreAttributes(SimNode node)
    {
        foreach (var member in node.Partition?.Members ?? [])
            member.HasLostAttributes = false;
        AttributesChanged(node);
    }

    /// <summary>A write of this node's standby is pending.</summary>
    public bool StandbyBusy(SimNode node) => _standbyBusyUntil.GetValueOrDefault(node) > _world.Now;

    public void SetTransient(SimNode node, string? value, Writer by)
    {
        var partition = node.Partition!;
        Membership.NoticeNow(partition);
        _world.Laws.TransientChanges(node, partition, value, by);
        _world.Trace.Note(_world.Now, node.Name, $"transient standby by {by}:", value ?? "none");
        Write(partition, cib => cib.SetTransient(node.Name, value));
    }

    public void SetPermanent(SimNode by, SimNode node, string? value, Writer writer)
    {
        var partition = PartitionOf(by, "crm_standby");
        _oldCopies.Remove(by);
        node.IsStandbyRestored = false;
        _world.Laws.PermanentChanges(node, value, writer);
        _world.Trace.Note(_world.Now, node.Name, $"permanent standby by {writer}:", value ?? "none");
        Write(partition, cib => cib.SetPermanent(node.Name, value));
    }

    // attrd asks nobody whether it may write.
    private void BeginAttributeWrite(SimNode node)
    {
        PartitionOf(node, "attrd_updater");
        _world.Laws.WritesAttribute(node);
    }

    // The adapter reads the membership, and the real Membership decides.
    private Partition BeginWrite(SimNode node, string tool)
    {
        var partition = PartitionOf(node, tool);
        if (FindWhyNoWrite(node) is { } why)
            throw new ToolFailedException(tool, null, why);
        _world.Laws.WritesToCib(node);
        return partition;
    }

    private static string? FindWhyNoWrite(SimNode node) => node.WritesBeforeJoin
        ? null
        : new Core.Cluster.Membership(node.Name, node.Joined, node.Partition!.QuorumByMembership).FindWhyNoWrite();

    private static Partition PartitionOf(SimNode node, string tool) =>
        node.Partition ?? throw new ToolFailedException(tool, 102, "no cluster on this node");

    private OldCopy? OldCopyOf(SimNode node)
    {
        if (!_oldCopies.TryGetValue(node, out var copy))
            return null;
        if (copy.Until > _world.Now && copy.Partition == node.Partition)
            return copy;
        _oldCopies.Remove(node);
        return null;
    }

    // The CIB comes from its disk and has no status section. Its quorum is the last one known.
    private ClusterView ViewBeforeJoin(SimNode node, Partition partition) =>
        new()
        {
            LocalNode = node.Name,
            Dc = null,
            QuorumByCib = true,
            QuorumByMembership = partition.QuorumByMembership,
            Maintenance = node.CibBeforeJoin!.Configuration.Maintenance,
            StopAllResources = false,
            IsDcIdle = false,
            Nodes =
            [
                .. _world.Nodes.Select(n => new NodeView
                {
                    Name = n.Name,
                    IsMember = true,
                    Online = false,
                    Standby = false,
                    Maintenance = false,
                    Pending = false,
                    Unclean = true,
                }),
            ],
            Resources = [],
        };

    private sealed record OldCopy(Cib Cib, ClusterView View, Partition Partition, TimeSpan Since, TimeSpan Until);

    private static Dictionary<string, string> AttributesOf(SimNode node) => new()
    {
        [SimForecast.Score] = node.Running.ContainsKey("db") ? "10" : "",
        [AttributeNames.State] = node.ShownState,
        [AttributeNames.Kernel] = node.PatchAttribute is null ? "" : node.Kernel.Running,
        [AttributeNames.NextKernel] = node.PatchAttribute is null ? "" : node.Disk.Boot.NextKernel,
        [AttributeNames.Reboot] = node.RebootText ?? "",
        [AttributeNames.Patch] = node.PatchAttribute ?? "",
        [AttributeNames.Since] = node.PatchAttribute is null ? "" : node.SinceAttribute,
        [AttributeNames.Product] = node.PatchAttribute is null ? "" : node.Version,
        [AttributeNames.Rehearsal] = node.RehearsedAttribute ?? "",
    };

    private static NodeView NodeView(Partition partition, SimNode node)
    {
        var belief = partition.StateOf(node);
        var isPending = belief is MemberState.Pending or MemberState.WithoutPacemaker;
        return new NodeView
        {
            Name = node.Name,
            IsMember = true,
            // A member is online even if it has not joined yet, or must be fenced because of a failed stop.
            Online = isPending || belief == MemberState.Online
                || (belief == MemberState.Unclean && node.StopFailed && partition.Members.Contains(node)),
            Standby = isPending || partition.Cib.InStandby(node.Name),
            Maintenance = partition.Cib.Configuration.MaintenanceNodes.Contains(node.Name),
            Pending = isPending,
            ShuttingDown = node.IsStopping && partition.Members.Contains(node),
            Unclean = belief == MemberState.Unclean,
            LastFenced = node.LastFenced,
            FeatureSet = node.HasOldPacemaker ? "3.13.0" : "3.16.2",
            Attributes = belief == MemberState.Online && !node.HasLostAttributes ? AttributesOf(node) : [],
        };
    }
}
