namespace PcmkKpatch.Tests.Simulation;

/// <summary>
/// Which nodes can reach each other, and what follows for quorum, for the CIB and for fencing. Changes are noticed
/// late: a lost node after the token timeout or at the next write, and a lost DC after an election.
/// </summary>
internal sealed class SimMembership(World world, SimCluster cluster)
{
    private readonly Dictionary<SimNode, int> _sides = [];

    public bool IsSplit => _sides.Count > 0;

    /// <summary>The fence device fails. Each fence is tried again later.</summary>
    public bool FencingFails { get; set; }

    /// <summary>The world starts with a complete cluster.</summary>
    public void FormAtOnce()
    {
        var whole = new Partition(new Cib()) { Dc = world.Nodes[0], QuorumByMembership = true, QuorumByCib = true };
        foreach (var node in world.Nodes)
        {
            whole.Members.Add(node);
            whole.MemberStates[node] = MemberState.Online;
            node.Partition = whole;
            node.Joined = node.SawAll = true;
        }

        cluster.Resources.StartAll(whole);
        cluster.Changed(whole);
    }

    /// <summary>The node starts the cluster software.</summary>
    public void Join(SimNode node)
    {
        if (node.Partition is not null || node.Packages.IsClusterBlocked)
            return;
        world.Laws.Joining(node);
        var mine = node.CibOnDisk ?? new Cib();
        var partition = cluster.Partitions.FirstOrDefault(p => SameSide(p.Members[0], node)) ?? new Partition(mine);
        KeepHighestEpoch(partition, mine);
        // The maintenance mode has ended too early. The other nodes may have started the same resources since.
        if (node.Running.Count > 0 && !partition.Cib.Configuration.Maintenance)
            StopResources(node);
        partition.Cib.SetTransient(node.Name, null);
        partition.Members.Add(node);
        partition.Failed.Clear();
        node.Partition = partition;
        node.Joined = false;
        node.CibBeforeJoin = partition.Members.Count > 1 ? mine.OnDisk() : null;
        FinishJoinLater(node);
        Notice(partition);
    }

    /// <summary>The DC resigns, as if its controller was restarted. Its partition elects another one.</summary>
    public void DropDc(Partition partition)
    {
        world.Trace.Note(world.Now, "cluster", "has no DC any more:", partition.Dc);
        partition.Dc = null;
        Notice(partition);
    }

    /// <summary>A stop failed on this node, so the DC must fence it.</summary>
    public void StopFailed(Partition partition, SimNode node)
    {
        node.StopFailed = true;
        if (partition.Dc is not null)
            UpdateCib(partition);
    }

    /// <summary>The node went down, but nobody has noticed yet.</summary>
    public void Lost(SimNode node)
    {
        if (node.Partition is not { } partition)
            return;
        Leave(node, partition);
        NoticeLater(partition);
    }

    /// <summary>
    /// The administrator stops the cluster software on this node cleanly. Until its last resource has stopped, the node
    /// is online, and the DC is busy.
    /// </summary>
    /// <param name="node">The node.</param>
    /// <param name="isCorosyncLeft">Only Pacemaker is stopped.</param>
    /// <param name="then">What follows when it has stopped.</param>
    public void StopStack(SimNode node, bool isCorosyncLeft = false, Action? then = null)
    {
        if (node.Partition is not { } partition || node.IsStopping)
            return;
        world.Trace.Note(world.Now, node.Name, "cluster is being stopped");
        node.MountedByHand.Clear(); // The administrator first unmounts what would prevent the stop.
        node.AfterStop = () =>
        {
            LeaveCleanly(node, isCorosyncLeft);
            then?.Invoke();
        };
        cluster.Changed(partition);
    }

    /// <summary>
    /// The cluster software is restarted while the cluster is in maintenance mode. The resources keep running, and our
    /// agent is only probed.
    /// </summary>
    public void RestartInMaintenance(SimNode node, TimeSpan after)
    {
        if (node.Partition is not { Cib.Configuration.Maintenance: true })
            return;
        LeaveCleanly(node, keepsResources: true);
        node.After(after, () => Join(node));
    }

    /// <summary>The cluster software has stopped on this node.</summary>
    public void LeaveCleanly(SimNode node, bool isCorosyncLeft = false, bool keepsResources = false)
    {
        if (node.Partition is not { } partition)
            return;
        world.Trace.Note(world.Now, node.Name, "cluster stopped");
        if (!keepsResources)
            StopResources(node);
        Leave(node, partition);
        if (partition.Gone)
            return;
        partition.MemberStates[node] = isCorosyncLeft ? MemberState.WithoutPacemaker : MemberState.Down;
        partition.Cib.SetTransient(node.Name, null);
        Notice(partition);
    }

    /// <summary>The network splits: these nodes on one side, all others on the other.</summary>
    public void Split(IReadOnlyCollection<SimNode> side)
    {
        if (IsSplit || side.Count == 0 || side.Count == world.Nodes.Count)
            return;
        world.Trace.Note(world.Now, "network", "splits:", string.Join(",", side));
        foreach (var node in world.Nodes)
            _sides[node] = side.Contains(node) ? 1 : 0;
        foreach (var partition in cluster.Partitions.ToList())
        {
            var leaving = partition.Members.Where(side.Contains).ToList();
            if (leaving.Count == 0 || leaving.Count == partition.Members.Count)
                continue;
            var other = new Partition(partition.Cib.Clone())
            {
                Dc = partition.Dc,
                QuorumByCib = partition.QuorumByCib,
                QuorumByMembership = partition.QuorumByMembership,
            };
            foreach (var (node, belief) in partition.MemberStates)
                other.MemberStates[node] = belief;
            foreach (var node in leaving)
            {
                partition.Members.Remove(node);
                other.Members.Add(node);
                node.Partition = other;
            }

            NoticeLater(partition);
            NoticeLater(other);
        }
    }

    /// <summary>
    /// The network works again. The partitions merge, and the configuration with the highest epoch wins.
    /// </summary>
    public void Heal()
    {
        if (!IsSplit)
            return;
        _sides.Clear();
        var partitions = cluster
            .Partitions.OrderByDescending(p => p.Cib.Epoch)
            .ThenByDescending(p => p.Members.Count)
            .ToList();
        world.Trace.Note(
            world.Now, "network", "heals:", string.Join(" | ", partitions.Select(p => $"{p.Cib.Epoch} {p.Cib.Token}")));
        if (partitions.Count < 2)
            return;
        var winner = partitions[0];
        if (partitions.Exists(p => p.Cib.Token != winner.Cib.Token))
            world.Laws.Mark("token lost in a partition");
        foreach (var loser in partitions.Skip(1))
        {
            foreach (var node in loser.Members.ToList())
            {
                // The attribute daemon of each node knows the attributes of its own node best.
                winner.Cib.SetTransient(node.Name, loser.Cib.Transient.GetValueOrDefault(node.Name));
                node.CibBeforeJoin = null;
                winner.Members.Add(node);
                node.Partition = winner;
                node.Joined = false;
                FinishJoinLater(node);
            }

            foreach (var node in world.Nodes.Where(n =>
                    IsStopped(loser.StateOf(n)) && winner.StateOf(n) == MemberState.Unclean
                ))
                winner.MemberStates[node] = MemberState.Down;
            loser.Gone = true;
        }

        Notice(winner);
    }

    /// <summary>A write reveals a change of the membership at once.</summary>
    public void NoticeNow(Partition partition)
    {
        if (partition.NoticePending)
            Notice(partition);
    }

    private void NoticeLater(Partition partition)
    {
        if (partition.Gone)
            return;
        partition.NoticePending = true;
        var membership = ++partition.Membership;
        world.After(Timing.TokenTimeout, () =>
        {
            if (!partition.Gone && partition.Membership == membership && partition.NoticePending)
                Notice(partition);
        });
    }

    private void Notice(Partition partition)
    {
        partition.NoticePending = false;
        if (partition.Members.Count == world.Nodes.Count)
            partition.Members.ForEach(n => n.SawAll = true);
        partition.QuorumByMembership = IsQuorate(partition);
        partition.InquorateSince = partition.QuorumByMembership ? null : partition.InquorateSince ?? world.Now;
        var membership = ++partition.Membership;
        if (partition.Dc is { } dc && partition.Members.Contains(dc))
        {
            UpdateCib(partition);
            return;
        }

        partition.WithoutDcSince ??= world.Now;
        cluster.Changed(partition);
        world.After(Timing.Election, () =>
        {
            if (!partition.Gone && partition.Membership == membership)
                UpdateCib(partition);
        });
    }

    // The DC writes the new membership to the CIB, and fences lost nodes.
    private void UpdateCib(Partition partition)
    {
        if (partition.Dc is null || !partition.Members.Contains(partition.Dc))
            partition.Dc = partition.Members.FindLast(n => n.Joined) ?? partition.Members[0];
        partition.QuorumByCib = partition.QuorumByMembership;
        partition.WithoutDcSince = null;
        partition.NotWholeSince =
            partition.Members.Count == world.Nodes.Count ? null : partition.NotWholeSince ?? world.Now;
        foreach (var node in world.Nodes)
        {
            if (partition.Members.Contains(node))
            {
                partition.MemberStates[node] = node switch
                {
                    { StopFailed: true } => MemberState.Unclean,
                    { Joined: true } => MemberState.Online,
                    _ => MemberState.Pending,
                };
                if (node.StopFailed && partition.QuorumByCib)
                    FenceLater(partition, node);
            }
            else if (!IsStopped(partition.StateOf(node)))
            {
                partition.MemberStates[node] = MemberState.Unclean;
                partition.Cib.SetTransient(node.Name, null);
                if (partition.QuorumByCib)
                    FenceLater(partition, node);
            }
        }

        cluster.Changed(partition);
    }

    private void FenceLater(Partition partition, SimNode target) => world.After(Timing.Fencing, () =>
        {
            if (partition.Gone
                || !partition.QuorumByCib
                || partition.StateOf(target) != MemberState.Unclean
                || (partition.Members.Contains(target) && !target.StopFailed))
                return;
            if (FencingFails)
            {
                world.Trace.Note(world.Now, target.Name, "is not fenced: the device fails");
                FenceLater(partition, target);
                return;
            }

            world.Trace.Note(world.Now, target.Name, "is fenced by", partition.Dc);
            target.LastFenced = world.MomentOn(partition.Dc ?? target).Wall;
            target.PowerOff("fenced");
            target.BootLater(Timing.Reboot);
            partition.MemberStates[target] = MemberState.Down;
            target.Running.Clear();
            cluster.Changed(partition);
        });

    // The node may be in another partition by then.
    private void FinishJoinLater(SimNode node) => node.After(Timing.Join, () =>
    {
        if (node.Partition is not { } partition || node.Joined)
            return;
        // A DC lets no older release join. Then Pacemaker stops there.
        var oldOnes = partition.Members.Count(member => member.HasOldPacemaker);
        if (node.HasOldPacemaker && oldOnes == 1 && partition.Members.Count > 1)
        {
            StopStack(node);
            return;
        }

        if (node.CibBeforeJoin is { } own)
            KeepHighestEpoch(partition, own);
        node.Joined = true;
        node.CibBeforeJoin = null;
        Notice(partition);
        node.Agent.Probe();
    });

    private static void KeepHighestEpoch(Partition partition, Cib ofNode)
    {
        if (ofNode.Epoch > partition.Cib.Epoch)
            partition.Cib = ofNode.Replacing(partition.Cib);
    }

    private static void StopResources(SimNode node)
    {
        node.Running.Clear();
        node.Agent.Stop();
    }

    private void Leave(SimNode node, Partition partition)
    {
        node.CibOnDisk = partition.Cib.OnDisk();
        node.Partition = null;
        node.Joined = false;
        node.CibBeforeJoin = null;
        node.StopFailed = false;
        node.AfterStop = null;
        node.PatchesBeforeRestart = node.PatchAttribute;
        node.StateAttribute = node.PatchAttribute = node.RehearsedAttribute = null;
        node.HasLostAttributes = false;
        node.TrialMessage = node.Packages.List = "";
        node.PublishedHalt = null;
        node.Report.Attribute = null;
        node.KeptAway.Clear();
        partition.Members.Remove(node);
        partition.Gone = partition.Members.Count == 0;
    }

    private static bool IsStopped(MemberState state) => state is MemberState.Down or MemberState.WithoutPacemaker;

    private bool IsQuorate(Partition partition) =>
        partition.Members.Count * 2 > world.Nodes.Count
        || (world.Nodes.Count == 2 && partition.Members.Exists(n => n.SawAll));

    private bool SameSide(SimNode left, SimNode right) =>
        _sides.GetValueOrDefault(left) == _sides.GetValueOrDefault(right);
}
