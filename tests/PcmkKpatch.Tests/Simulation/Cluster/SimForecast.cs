namespace PcmkKpatch.Tests.Simulation;

/// <summary>What the scheduler, the fencer and corosync forecast for a drain or a loss of a node.</summary>
internal sealed class SimForecast(World world)
{
    /// <summary>The attribute with the promotion score. A node has it while the database runs there.</summary>
    public const string Score = "master-db";

    public FencingView Fencing(SimNode here, string node)
    {
        _ = Partition(here);
        return new FencingView
        {
            Node = node,
            Enabled = true,
            Devices = [new FenceDevice("fencing", CanFence: true, Works: !world.Cluster.Membership.FencingFails)],
            Watchdog = false,
            History = [],
        };
    }

    public VotesView Votes(SimNode here)
    {
        var two = world.Nodes.Count == 2;
        return new VotesView
        {
            Total = Partition(here).Members.Count,
            Quorum = two ? 1 : (world.Nodes.Count / 2) + 1,
            Own = 1,
            TwoNode = two,
            WaitForAll = two,
        };
    }

    public IReadOnlyList<StorageResource> StorageResources(SimNode here)
    {
        _ = Partition(here);
        return world.Options.Shared
            ? [new StorageResource(SimResources.FileSystem, StorageResourceKind.FileSystem, [SimNode.SharedPoint])]
            : [];
    }

    public static LossTimes LossTimes { get; } =
        new() { DetectionTime = Fact.Known(Timing.TokenTimeout), FencingTime = Fact.Known(Timing.Fencing) };

    public Forecast Without(SimNode here, string name)
    {
        var partition = Partition(here);
        var node = world[name];
        var others = partition.Members.Where(n => n != node && SimResources.MayStart(partition, n)).ToList();
        var running = world
            .Cluster.Resources.Configured.Where(r => r.Id != SimResources.Agent && node.Running.ContainsKey(r.Id))
            .ToList();
        var primitives = running.Where(r => r.Kind == ResourceKind.Primitive).ToList();
        IEnumerable<SimNode> Targets(SimResource r) => others.Where(n => SimResources.IsAllowed(partition, n, r));
        var stranded = primitives.Where(r => !Targets(r).Any()).ToList();
        var promoted = running.Where(r => node.Running[r.Id] == "Promoted").ToList();
        return new Forecast
        {
            Node = name,
            Moves = [.. primitives.Except(stranded).Select(r => new Move(r.Id, name, Targets(r).First().Name))],
            Migrations = [],
            Stops = [.. stranded.Where(r => r.Fences is null).Select(r => new ResourcePlacement(r.Id, name))],
            StopsOfClones = [.. running.Except(primitives).Select(r => r.Id)],
            Promotions =
                [.. promoted.SelectMany(r => Targets(r).Take(1).Select(n => new ResourcePlacement(r.Id, n.Name)))],
            Demotions = [.. promoted.Select(r => new ResourcePlacement(r.Id, name))],
            Fences = [],
            OtherMoves = [],
            Pending = world.Cluster.Resources.Next(partition) is null ? [] : ["an action of the DC"],
        };
    }

    public ReturnForecast Return(SimNode here, string name, IReadOnlyDictionary<string, string> attributes)
    {
        var (partition, node) = (Partition(here), world[name]);
        List<SimNode> inService = [.. partition.Members.Where(n => SimResources.MayStart(partition, n))];
        List<SimNode> returned = SimResources.CouldStart(partition, node) ? [.. inService, node] : inService;
        // An instance that has stopped has no promotion score.
        bool IsElected(SimNode n) => !world.Cluster.Resources.NotElected.Contains(n);
        bool HasScore(SimNode n) =>
            IsElected(n) && (n != node || n.Running.ContainsKey("db") || attributes.ContainsKey(Score));
        return new([.. PlanStarts(partition, inService, IsElected)], [.. PlanStarts(partition, returned, HasScore)]);
    }

    public Outlook Outlook(SimNode here)
    {
        var partition = Partition(here);
        var (cib, configured) = (partition.Cib, partition.Cib.Configuration);
        var stopped = configured.Disabled.Concat(cib.IsTicketGranted ? [] : configured.NeedTicket);
        return new(
            [.. PlanStarts(partition, partition.Members.FindAll(n => SimResources.MayStart(partition, n)), _ => true)],
            [.. stopped.Select(id => new Outage(id)), .. configured.Unpromoted.Select(id => new Outage(id, true))]);
    }

    // What starts or is promoted on one of these nodes, because it runs nowhere or has no primary.
    private IEnumerable<PlannedAction> PlanStarts(Partition partition, List<SimNode> nodes, Predicate<SimNode> hasScore)
    {
        var usable = world.Nodes.FindAll(n => partition.StateOf(n) == MemberState.Online);
        foreach (var resource in world.Cluster.Resources.FindWanted(partition))
        {
            var able = nodes.FindAll(n =>
                SimResources.IsAllowed(partition, n, resource) && !partition.Failed.Contains((resource.Id, n)));
            var roles = usable.Select(n => n.Running.GetValueOrDefault(resource.Id)).OfType<string>().ToList();
            if (roles.Count == 0 && able.Count > 0)
                yield return new PlannedAction("start", resource.Id, able[0].Name);
            if (SimResources.MayPromote(partition, resource) && !roles.Contains("Promoted")
                && able.Find(hasScore) is { } primary)
                yield return new PlannedAction("promote", resource.Id, primary.Name);
        }
    }

    private static Partition Partition(SimNode here) =>
        here.Partition ?? throw new ToolFailedException("crm_simulate", 102, "simulated: the cluster is not there");
}
