namespace PcmkKpatch.Tests.Simulation;

/// <summary>Something that can go wrong at a port call.</summary>
/// <param name="Name">What happens.</param>
/// <param name="Change">Changes the world. Null if only the call itself fails.</param>
/// <param name="CallFault">What happens to the call itself, after the change. Null if nothing does.</param>
internal sealed record Incident(
    string Name, Action<World, PortCall, Random>? Change = null, Func<Random, Fault>? CallFault = null);

/// <summary>
/// Random faults for a limited time. The kinds of faults are drawn too: some worlds have only one kind, others all.
/// </summary>
internal sealed class Chaos : IFaults
{
    private static readonly IReadOnlyList<Incident> s_usual =
    [
        new("worker killed before a call's effect", CallFault: _ => Fault.CrashBefore),
        new("worker killed after a call's effect", CallFault: _ => Fault.CrashAfter),
        new("tool failed, nothing done", CallFault: _ => Fault.FailBefore),
        new("tool failed, though done", CallFault: _ => Fault.FailAfter),
        new("power cut before a call's effect", CallFault: _ => Fault.PowerOffBefore),
        new("power cut after a call's effect", CallFault: _ => Fault.PowerOffAfter),
        .. NodeIncidents.All,
        .. ClusterIncidents.All,
        .. AdministratorActions.All,
    ];

    /// <summary>Everything that can go wrong.</summary>
    public static readonly IReadOnlyList<Incident> All =
    [
        .. s_usual,
        .. AdministratorActions.WithSharedStorage,
        .. NodeIncidents.WithSharedStorage,
    ];

    private readonly Random _random;
    private readonly List<Incident> _kinds = [];
    private readonly int _oneIn;
    private int _left;

    public Chaos(Random random, bool shared = false)
    {
        _random = random;
        _oneIn = random.Next(20, 300);
        _left = random.Next(1, random.Next(2) == 0 ? 6 : 30);
        var oneOf = random.Next(4) == 0 ? 6 : 2;
        foreach (var kind in shared ? All : s_usual)
        {
            if (random.Next(oneOf) == 0)
                _kinds.Add(kind);
        }
    }

    /// <summary>The first node that reaches this phase loses its power. For one that is too rare for chance.</summary>
    public Phase? CutsPowerIn { get; set; }

    /// <summary>Adds a kind that was not drawn with the others.</summary>
    public void Add(Incident kind) => _kinds.Add(kind);

    public Fault At(World world, PortCall call)
    {
        if (CutsPowerIn is { } phase && call.Node.Disk.Journal?.Phase == phase)
        {
            CutsPowerIn = null;
            return Fault.PowerOffBefore;
        }

        if (_left == 0 || _kinds.Count == 0 || _random.Next(_oneIn) != 0)
            return Fault.None;
        _left--;
        var kind = _kinds[_random.Next(_kinds.Count)];
        world.Laws.Mark($"fault: {kind.Name}");
        world.Trace.Note(world.Now, call.Node.Name, "fault:", kind.Name);
        kind.Change?.Invoke(world, call, _random);
        return kind.CallFault?.Invoke(_random) ?? Fault.None;
    }

    /// <summary>
    /// Ends all faults: the network works, all nodes run, and administrators have undone their changes. Their standby
    /// remains, and so does everything that the program itself must end or report.
    /// </summary>
    public static void Stop(World world)
    {
        world.Faults = new NoFaults();
        world.Cluster.Membership.FencingFails = false;
        world.Cluster.Membership.Heal();
        world.Admin.RepairResources();
        foreach (var node in world.Nodes)
        {
            node.ClusterDisabled = node.StaysDown = false;
            node.SharedNotMounted = false;
            node.FailingTool = null;
            node.LagsSince = null;
            node.MountedByHand.ToList().ForEach(name => world.Admin.Unmount(node, name));
            if (!node.PoweredOn)
                node.BootLater(TimeSpan.FromSeconds(1));
            else if (node.Partition is null)
                node.After(Timing.ClusterStart, () => world.Cluster.Membership.Join(node));
        }

        bool HaveAllJoined() =>
            world.Nodes.TrueForAll(n => n is { Joined: true, IsStopping: false, Partition.QuorumByCib: true });
        // A node that is half updated stays out. Without it, the other one of two may have no quorum for any change.
        if (!world.RunUntil(HaveAllJoined, TimeSpan.FromMinutes(3))
            && !world.Cluster.Partitions.Any(partition => partition.QuorumByCib))
        {
            world.Admin.Updates.Help();
            world.RunUntil(HaveAllJoined, TimeSpan.FromMinutes(3));
        }

        world.Admin.UndoConfiguration();
        if (world.Cluster.TokenNow.State == TokenState.Unreadable)
            world.Admin.EditToken(Token.Free.Text);
        world.Admin.RepairResources();
    }
}

/// <summary>Draws random durations and nodes.</summary>
internal static class RandomTimes
{
    public static TimeSpan Seconds(this Random random, double least, double most) =>
        TimeSpan.FromMilliseconds(random.Next((int)(least * 1000), (int)(most * 1000)));

    public static SimNode NodeOf(this Random random, World world) => world.Nodes[random.Next(world.Nodes.Count)];
}
