namespace PcmkKpatch.Core.Schedule;

/// <summary>
/// Where each service runs. A service is a resource or a group that is no clone, an instance of a unique clone, or the
/// promoted role of a clone. Its users notice each stop and each demotion. A live migration interrupts nothing. What is
/// active on several nodes, such as a database with several primaries, is no service here, because a drain stops only
/// one of its copies.
/// </summary>
public sealed class ServiceMap
{
    private readonly Dictionary<string, ResourceView> _resources;
    private readonly Dictionary<string, string> _nodes;
    private readonly Dictionary<string, Guest> _guests;

    private ServiceMap(
        Dictionary<string, ResourceView> resources, Dictionary<string, string> nodes,
        Dictionary<string, Guest> guests) => (_resources, _nodes, _guests) = (resources, nodes, guests);

    public static ServiceMap Of(ClusterView view)
    {
        // A guest node stops with the node that runs its container or virtual machine.
        var guests = view.Nodes.Where(node => node.GuestOf is not null).ToDictionary(
            node => node.Name, node => new Guest(node.GuestOf!, FindHost(node, view)), StringComparer.Ordinal);
        var active = view.Resources.Where(resource => resource.Active && resource.Nodes.Count > 0)
            .Select(resource => (Service: NameOf(resource, resource.Promoted), resource.Agent, resource.Nodes))
            .Where(copy => copy.Service is not null).ToList();
        // Users notice nothing if one of several copies stops. The resources of one bundle differ in their agents.
        var redundant = active.GroupBy(copy => (copy.Service, copy.Agent))
            .Where(copies => copies.SelectMany(copy => copy.Nodes).DistinctBy(node => HostOf(node, guests)).Count() > 1)
            .Select(copies => copies.Key.Service).ToHashSet();
        var nodes = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var copy in active.Where(copy => !redundant.Contains(copy.Service)))
            nodes[copy.Service!] = copy.Nodes[0];
        var resources = view.Resources.DistinctBy(IdOf)
            .Where(resource => !redundant.Contains(NameOf(resource, isPromoted: true)));
        return new ServiceMap(resources.ToDictionary(IdOf), nodes, guests);
    }

    /// <summary>The services that run on that node.</summary>
    public IReadOnlyList<string> On(string node)
    {
        var services = _nodes.Where(service => HostOf(service.Value, _guests) == node);
        return [.. services.Select(service => service.Key).Order(StringComparer.Ordinal)];
    }

    /// <summary>The nodes, the one with the fewest services first.</summary>
    /// <param name="nodes">The nodes.</param>
    /// <param name="isIdleLast">The other way round: without a drain, the last node is the refuge (law 12).</param>
    public IReadOnlyList<string> Sort(IEnumerable<string> nodes, bool isIdleLast = false) =>
    [
        .. nodes.Distinct().OrderBy(node => isIdleLast ? -On(node).Count : On(node).Count)
            .ThenBy(node => node, StringComparer.Ordinal),
    ];

    /// <summary>The services that this plan interrupts.</summary>
    public IReadOnlyList<string> FindInterrupted(Forecast plan)
    {
        var stopped = plan.Moves.Select(move => move.Resource).Concat(plan.Stops.Select(stop => stop.Resource))
            .Concat(plan.StopsOfClones).Select(resource => Find(resource, isPromoted: false));
        var restarted = plan.OtherMoves.Select(move => FindRestarted(move.Resource));
        var demoted = plan.Demotions.Select(demotion => Find(demotion.Resource, isPromoted: true));
        return [.. stopped.Concat(restarted).Concat(demoted).OfType<string>().Distinct().Order(StringComparer.Ordinal)];
    }

    // Without interleave=true, a clone restarts on every node if another one changes before it. So it is down, too. If
    // it has a promoted role, its demotion counts.
    private string? FindRestarted(string resource) => Find(resource, isPromoted: false)
        ?? (Find(resource, isPromoted: true) is { } clone && !_nodes.ContainsKey(clone) ? clone : null);

    /// <summary>The map after the plan was carried out.</summary>
    public ServiceMap After(Forecast plan)
    {
        var nodes = new Dictionary<string, string>(_nodes, StringComparer.Ordinal);
        foreach (var (service, node) in FindStarts(plan))
            nodes[service] = node;
        return new ServiceMap(_resources, nodes, MoveGuests(plan));
    }

    /// <summary>The services that start, arrive or are promoted somewhere, each with its new node.</summary>
    public IEnumerable<(string Service, string Node)> FindArrivals(Forecast plan)
    {
        var guests = MoveGuests(plan);
        return FindStarts(plan).Select(start => (start.Service, HostOf(start.Node, guests))).Distinct();
    }

    // The node may be a guest.
    private IEnumerable<(string Service, string Node)> FindStarts(Forecast plan)
    {
        var arrived = FindMoves(plan).Select(move => (Service: Find(move.Resource, isPromoted: false), Node: move.To));
        var promoted = plan.Promotions
            .Select(promotion => (Service: Find(promotion.Resource, isPromoted: true), promotion.Node));
        return arrived.Concat(promoted).Where(arrival => arrival.Service is not null)
            .Select(arrival => (arrival.Service!, arrival.Node));
    }

    private static IEnumerable<Move> FindMoves(Forecast plan) =>
        plan.Moves.Concat(plan.OtherMoves).Concat(plan.Migrations);

    // A guest moves with its container or virtual machine.
    private Dictionary<string, Guest> MoveGuests(Forecast plan)
    {
        var moves = FindMoves(plan).ToLookup(move => move.Resource, move => move.To);
        return _guests.ToDictionary(
            guest => guest.Key,
            guest => guest.Value with { Host = moves[guest.Value.Resource].LastOrDefault(guest.Value.Host) },
            StringComparer.Ordinal);
    }

    private static string HostOf(string node, Dictionary<string, Guest> guests) =>
        guests.TryGetValue(node, out var guest) ? guest.Host : node;

    private static string FindHost(NodeView guest, ClusterView view) =>
        view.Resources.Where(resource => resource.Id == guest.GuestOf).SelectMany(resource => resource.Nodes)
            .FirstOrDefault(guest.Name);

    private string? Find(string resource, bool isPromoted) =>
        _resources.TryGetValue(resource, out var known) || _resources.TryGetValue(resource.Split(':')[0], out known)
            ? NameOf(known, isPromoted)
            : null;

    private static string IdOf(ResourceView resource) => resource.UniqueInstance ?? resource.Id;

    /// <summary>The service to which a resource belongs; null if users notice nothing when it stops.</summary>
    /// <param name="resource">The resource.</param>
    /// <param name="isPromoted">It is about the promoted role, if the resource is a clone.</param>
    public static string? NameOf(ResourceView resource, bool isPromoted)
    {
        // The connection to a remote or guest node is no service.
        var isConnection = resource.Agent.EndsWith(":pacemaker:remote", StringComparison.Ordinal);
        if (resource.IsOurs || resource.IsFenceDevice || isConnection)
            return null;
        if (resource.UniqueInstance is { } instance)
            return instance;
        // A clone inside a bundle is not shown as one, but has its roles.
        if (resource.IsClone || resource.Role is "Promoted" or "Unpromoted")
            return isPromoted ? resource.Id : null;
        return resource.Bundle ?? resource.Group ?? resource.Id;
    }

    // A guest node: the resource that runs it, and the node on which that is active.
    private sealed record Guest(string Resource, string Host);
}
