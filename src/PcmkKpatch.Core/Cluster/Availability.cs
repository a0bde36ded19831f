namespace PcmkKpatch.Core.Cluster;

/// <summary>A service that runs nowhere, or that has no primary.</summary>
/// <param name="Service">A resource, an anonymous clone, an instance of a unique clone, or a bundle.</param>
/// <param name="IsOfPrimary">It is about the promoted role.</param>
public sealed record Outage(string Service, bool IsOfPrimary = false)
{
    /// <summary>Stands for every resource in allow_stranded.</summary>
    public const string Everything = "*";

    private const int MostNamed = 8;

    /// <summary>The service without an instance number.</summary>
    public string Resource => Service.Split(':')[0];

    /// <summary>For example "db, web are down".</summary>
    public static string Describe(IReadOnlyList<Outage> down) =>
        $"{string.Join(", ", down.Take(MostNamed))}{(down.Count > MostNamed ? " …" : "")} "
        + (down.Count == 1 ? "is down" : "are down");

    /// <summary>The parameter allow_stranded names this service.</summary>
    /// <param name="mayStop">What <see cref="ResourceNames.Resolve"/> made of it.</param>
    public bool IsAllowedBy(IReadOnlyCollection<string> mayStop) =>
        mayStop.Contains(Everything) || mayStop.Contains(Service) || mayStop.Contains(Resource);

    public override string ToString() => IsOfPrimary ? $"{Service} (as promoted)" : Service;
}

/// <summary>What the scheduler plans for a drained node.</summary>
/// <param name="WithStandby">The actions that are planned now.</param>
/// <param name="WithoutStandby">The actions that would be planned if our standby ended.</param>
public sealed record ReturnForecast(
    IReadOnlyList<PlannedAction> WithStandby, IReadOnlyList<PlannedAction> WithoutStandby);

/// <summary>
/// Which services are up: now, or after the scheduler has carried out a plan. This is the only answer to "is a service
/// down?" (law 10). It has no rules about what may run where, because only the scheduler knows them. Fence devices and
/// our own agent are no services: a stopped fence device still fences.
/// </summary>
public sealed class Availability
{
    // By the name under which the scheduler plans their actions.
    private readonly Dictionary<string, Part> _parts;
    private readonly List<Copy> _copies;
    private readonly ClusterView _view;

    private Availability(Dictionary<string, Part> parts, List<Copy> copies, ClusterView view) =>
        (_parts, _copies, _view) = (parts, copies, view);

    public static Availability Of(ClusterView view)
    {
        var lost = view.Nodes.Where(node => !node.Online || node.Unclean).Select(node => node.Name).ToHashSet();
        var counted = view.Resources.Where(r => r is { IsFenceDevice: false, IsOurs: false, Disabled: false })
            .ToLookup(r => r.UniqueInstance ?? r.Id);
        var copies =
            from instances in counted
            from instance in instances.Where(r => r.Active)
            from node in instance.Nodes.Where(node => !lost.Contains(node))
            select new Copy(instances.Key, node, instance.Promoted);
        return new(counted.ToDictionary(instances => instances.Key, Part.Of), [.. copies], view);
    }

    /// <summary>
    /// The services that run nowhere, or have no primary. If this is empty, no node is needed, and nothing has to be
    /// simulated. You may have wanted that, so only the scheduler knows whether it is a problem.
    /// </summary>
    public IReadOnlyList<Outage> FindDown(IReadOnlyCollection<string> mayStop)
    {
        var mayHavePrimary = _parts.Values.Where(part => part.MayBePromotable).Select(part => part.Service);
        var all = _parts.Values.Select(part => new Outage(part.Service))
            .Concat(mayHavePrimary.Select(service => new Outage(service, IsOfPrimary: true)));
        return Select(all.Distinct().Except(FindUp()), mayStop);
    }

    /// <summary>The outages that end with this plan, or with a promotion that has begun.</summary>
    public IReadOnlyList<Outage> FindComing(IReadOnlyList<PlannedAction> plan)
    {
        var begun = _view.Resources.Where(resource => resource.Role == "Promoting").SelectMany(
            one => one.Nodes, (one, node) => new PlannedAction("promote", one.UniqueInstance ?? one.Id, node));
        return After(plan.Concat(begun)).FindUp();
    }

    /// <summary>The services that are up now, but would not be after this drain or loss of a node.</summary>
    public IReadOnlyList<Outage> FindStranded(Forecast forecast, IReadOnlyCollection<string> mayStop)
    {
        var plan = forecast.ListActions().ToList();
        var before = Before(plan);
        return Select(before.FindUp().Except(before.After(plan).FindUp()), mayStop);
    }

    /// <summary>The services that are down, and that the scheduler would only bring up without our standby.</summary>
    public IReadOnlyList<Outage> FindNeeded(ReturnForecast forecast, IReadOnlyCollection<string> mayStop) =>
        Select(After(forecast.WithoutStandby).FindUp().Except(FindUp()).Except(After(forecast.WithStandby).FindUp()),
            mayStop);

    // If a service runs nowhere, it goes without saying that it has no primary.
    private IReadOnlyList<Outage> Select(IEnumerable<Outage> outages, IReadOnlyCollection<string> mayStop)
    {
        var allowed = ResourceNames.Resolve(mayStop, _view);
        return
        [
            .. outages.Where(outage => !outage.IsAllowedBy(allowed)).GroupBy(outage => outage.Service)
                .Select(ofService => ofService.MinBy(outage => outage.IsOfPrimary)!),
        ];
    }

    // The outages that do not exist. A bundle is up if a container, and each kind of resource in it, runs somewhere.
    private List<Outage> FindUp()
    {
        var running = _copies.Select(copy => _parts[copy.Resource]).Select(part => (part.Service, part.Agent))
            .ToHashSet();
        var started = _parts.Values.GroupBy(part => part.Service)
            .Where(parts => parts.All(part => running.Contains((part.Service, part.Agent))));
        var promoted = _copies.Where(copy => copy.IsPromoted).Select(copy => _parts[copy.Resource].Service);
        return
        [
            .. started.Select(parts => new Outage(parts.Key)),
            .. promoted.Distinct().Select(service => new Outage(service, IsOfPrimary: true)),
        ];
    }

    // The scheduler has read the cluster at another moment. What it stops was active there, whatever the view says.
    private Availability Before(IEnumerable<PlannedAction> plan)
    {
        var (parts, copies) = (new Dictionary<string, Part>(_parts), _copies.ToList());
        var known = _copies.ToHashSet();
        foreach (var action in plan.Where(action => action.Operation is "stop" or "demote"))
        {
            var copy = new Copy(FindName(action.Resource), action.Node, IsPromoted: action.Operation == "demote");
            if (known.Contains(copy) || known.Contains(copy with { IsPromoted = true }))
                continue;
            parts.TryAdd(copy.Resource, new Part(copy.Resource, Agent: "", MayBePromotable: false, IsSingle: false));
            if (parts[copy.Resource].IsSingle)
                copies.RemoveAll(other => other.Resource == copy.Resource);
            copies.Add(copy);
        }

        return new(parts, copies, _view);
    }

    // A resource that restarts is up again in the end, so the order of the actions in the plan does not matter.
    private Availability After(IEnumerable<PlannedAction> plan)
    {
        var actions = plan.Select(action => action with { Resource = FindName(action.Resource) })
            .Where(action => _parts.ContainsKey(action.Resource)).ToLookup(action => action.Operation);
        HashSet<(string, string)> Places(string operation) =>
            [.. actions[operation].Select(action => (action.Resource, action.Node))];
        var (stopped, demoted) = (Places("stop"), Places("demote"));
        var left = _copies.Where(copy => !stopped.Contains((copy.Resource, copy.Node)))
            .Select(copy => demoted.Contains((copy.Resource, copy.Node)) ? copy with { IsPromoted = false } : copy);
        var added = actions["start"].Concat(actions["migrate_from"]).Concat(actions["promote"])
            .Select(action => new Copy(action.Resource, action.Node, IsPromoted: action.Operation == "promote"));
        return new(_parts, [.. left, .. added], _view);
    }

    // "db:1" is an instance of "db", unless the clone is unique.
    private string FindName(string resource) => _parts.ContainsKey(resource) ? resource : resource.Split(':')[0];

    // A resource, or all instances of an anonymous clone. Only a bundle has several.
    private sealed record Part(string Service, string Agent, bool MayBePromotable, bool IsSingle)
    {
        public static Part Of(IGrouping<string, ResourceView> instances) => new(
            instances.First().Bundle ?? instances.Key,
            instances.First().Agent,
            instances.Any(instance => instance.Role is "Promoted" or "Unpromoted" or "Promoting" or "Demoting"),
            IsSingle: instances.Count() == 1);
    }

    private sealed record Copy(string Resource, string Node, bool IsPromoted);
}
