namespace PcmkKpatch.Core.Checks;

/// <summary>
/// Law 16: a primary is only drained with evidence that a replica has its data. <see cref="AgentProfile"/> says where
/// that is found. Your gate_command counts if there is none, but never against what the database or its agent says.
/// </summary>
/// <param name="ports">The ports of the node that asks.</param>
/// <param name="view">The cluster.</param>
/// <param name="node">The node on which everything is stopped.</param>
/// <param name="policy">The agent's parameters.</param>
/// <param name="now">The time.</param>
public sealed class ReplicaEvidence(NodePorts ports, ClusterView view, string node, Policy policy, DateTimeOffset now)
{
    private const string ShowResources = "crm_mon -1rf";

    // SAP's ERS copies the locks after its start, and its agent does not say when it has finished. And any replica
    // needs a moment after the run of its node: you are not notified of that.
    private static readonly TimeSpan s_timeToCopy = TimeSpan.FromMinutes(2);

    /// <summary>The node runs a primary, and your gate_command may be the evidence.</summary>
    public bool MayRestOnGateCommand => policy.GateCommand is not null && FindPrimaries().Any();

    private IReplicas Replicas => ports.Forecast.Replicas;

    public IEnumerable<Issue> Check() => FindPrimaries().Select(Check).Concat(FindEnqueueServers().Select(CheckErs))
        .OfType<Issue>().Where(issue => policy.GateCommand is null || issue.Id != Catalogue.ReplicaUnknown.Id);

    // One instance of each resource whose primary needs the node.
    private IEnumerable<ResourceView> FindPrimaries() =>
        from resource in view.Resources
        where resource.Active && AgentProfile.Of(resource).HoldsData
        group resource by resource.Id into instances
        where instances.Any(IsPrimary)
        let here = instances.Where(instance => instance.Nodes.Any(IsHere)).ToList()
        where here.Exists(IsPrimary) || (here.Count > 0 && IsPartOfPrimary([.. instances]))
        select here[0];

    private static bool IsPrimary(ResourceView instance) => instance.Role is "Promoted" or "Promoting";

    private bool IsPartOfPrimary(List<ResourceView> instances) =>
        AgentProfile.Of(instances[0]).IsPartOfPrimary(node, instances, FindReplicas(instances[0].Id), view, Replicas);

    private Issue? Check(ResourceView primary)
    {
        var replicas = FindReplicas(primary.Id);
        var profile = AgentProfile.Of(primary);
        if (profile is SapInstanceProfile)
            return CheckErs(primary, replicas, ShowResources);
        if (!profile.IsKnown)
            return Catalogue.ReplicaUnknown.With(node, primary.Id, $"its agent {primary.Agent} is not known to us");
        replicas = replicas.FindAll(profile.HasOwnCopy);
        if (replicas.Count == 0)
            return Catalogue.ReplicaBehind.With(node, primary.Id, "no replica runs on another node", ShowResources);
        var states = replicas.DistinctBy(one => one.Node.Name).ToDictionary(one => one.Node.Name, profile.Read);
        var (why, isToolMissing) = AskTool(profile, primary, states);
        var successors = FindSuccessors(primary, profile, states);
        if (successors.FindAll(name => states[name] == ReplicaState.Behind) is { Count: > 0 } behind)
            return DescribeBehind(primary, profile, behind);
        // Another node asks its database itself, and publishes if it waits.
        if (node != view.LocalNode || successors.TrueForAll(name => states[name] == ReplicaState.CaughtUp))
            return null;
        var unknown = Catalogue.ReplicaUnknown.With(node, primary.Id, why);
        return isToolMissing && profile.PackageOfTool is { } package
            ? Catalogue.WithoutTool(unknown, package)
            : unknown;
    }

    // What the tool shows replaces what the agent has published. Returns why a state may still be unknown.
    private (string Why, bool IsMissing) AskTool(
        AgentProfile profile, ResourceView primary, Dictionary<string, ReplicaState> states)
    {
        if (profile.Tool is not { } tool || !primary.Nodes.Contains(view.LocalNode))
            return ("it cannot be asked in its container or virtual machine", false);
        List<NodeView> possible = [.. view.Nodes.Where(other => states.ContainsKey(other.Name))
            .Where(other => states[other.Name] != ReplicaState.Behind)];
        var answer = Fact.Try(() => possible.Count > 0 ? Replicas.Ask(tool, primary.Id, possible) : []);
        foreach (var (replica, state) in possible.Zip(answer.OrNull() ?? []))
            states[replica.Name] = state == ReplicaState.Unknown ? states[replica.Name] : state;
        return (answer.Unknown ?? "its tool does not show how far the replica is", answer.IsMissing);
    }

    // The replicas that may become the primary. Some agents let the cluster promote one that is behind, although
    // another one is not. An agent that elects takes the one with the newest data.
    private List<string> FindSuccessors(
        ResourceView primary, AgentProfile profile, Dictionary<string, ReplicaState> states)
    {
        List<string> all = [.. states.Keys];
        if (states.Values.Distinct().Count() == 1)
            return all;
        var best = states.ContainsValue(ReplicaState.CaughtUp) ? ReplicaState.CaughtUp : ReplicaState.Unknown;
        var promoted = profile.ElectsLate(primary, view) ? [] : ports.Forecast.Drain(node).Promotions
            .Where(promotion => promotion.Resource.Split(':')[0] == primary.Id).Select(promotion => promotion.Node);
        return all.Intersect(promoted).ToList() is { Count: > 0 } chosen
            ? chosen
            : all.FindAll(name => states[name] == best);
    }

    private Issue DescribeBehind(ResourceView primary, AgentProfile profile, List<string> behind)
    {
        if (behind.Find(name => HasJustReturned(name, ports, view, now)) is { } returned)
            return Catalogue.ReplicaStarting.With(node, primary.Id, returned);
        var reason = $"its replica on {string.Join(", ", behind)} has not caught up";
        return Catalogue.ReplicaBehind.With(node, primary.Id, reason, profile.Command);
    }

    // It only chooses the words: the node is not drained either way.
    internal static bool HasJustReturned(string node, NodePorts ports, ClusterView view, DateTimeOffset now) =>
        Fact.IsTrue(() => (now - ports.ReadReports(view).Of(node)?.Returned)?.Duration() < s_timeToCopy);

    private IEnumerable<SapInstance> FindSapInstances() =>
        SapInstanceProfile.FindAll(view).Select(resource => SapInstance.Read(resource, Replicas));

    private IEnumerable<SapInstance> FindEnqueueServers() => FindSapInstances()
        .Where(server => server is { HoldsLocks: true, Resource.Active: true } && server.Resource.Nodes.Any(IsHere));

    // Null also if the system has no ERS.
    private Issue? CheckErs(SapInstance server)
    {
        var all = FindSapInstances().Where(ers => ers.IsErs && ers.Sid == server.Sid)
            .Select(ers => ers.Resource).ToList();
        if (all.Count == 0)
            return null;
        var whole = all[0].Group ?? all[0].Id;
        var command = all[0].Nodes.Any(IsHere) ? $"pcs resource move {whole.AsWord()}" : ShowResources;
        return CheckErs(server.Resource, [.. all.SelectMany(ers => FindReplicas(ers.Id))], command);
    }

    private Issue? CheckErs(ResourceView server, List<Replica> replicas, string command)
    {
        if (replicas.Count == 0)
            return Catalogue.ReplicaBehind.With(node, server.Id, "its ERS runs on no other node", command);
        var young = replicas.Find(ers => now - Replicas.ReadStart(ers.Instance.Id, ers.Node.Name) < s_timeToCopy);
        return young is null ? null : Catalogue.ReplicaStarting.With(node, server.Id, young.Node.Name);
    }

    // The instances that stay when the node is drained.
    private List<Replica> FindReplicas(string resource) =>
    [
        .. from instance in view.Resources
           where instance is { Active: true, Failed: false, Role: "Promoted" or "Unpromoted" or "Started" }
           where instance.Id == resource
           from other in instance.Nodes.Where(name => !IsHere(name)).Select(view.Node).OfType<NodeView>()
           where other is { Online: true, Unclean: false, Standby: false, ShuttingDown: false }
           select new Replica(instance, other, view, ports.Forecast),
    ];

    private bool IsHere(string name) => view.LeavesWith(name, node);
}
