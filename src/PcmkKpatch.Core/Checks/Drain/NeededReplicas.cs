namespace PcmkKpatch.Core.Checks;

/// <summary>
/// Law 10: a service is also down if its clients cannot commit. So a replica that the primary waits for is not drained.
/// Nor is the primary, if its successor would wait for it. Monitors only read, so the cluster would not notice.
/// </summary>
/// <param name="forecast">Has the database's tool.</param>
/// <param name="view">The cluster.</param>
/// <param name="node">The node on which everything is stopped.</param>
/// <param name="policy">The agent's parameters.</param>
public sealed class NeededReplicas(IImpactForecast forecast, ClusterView view, string node, Policy policy)
{
    public IEnumerable<Issue> Check() => view.Resources
        .Where(instance => instance is { Active: true, Role: "Promoted" or "Unpromoted" })
        .Where(instance => instance.Nodes.Any(name => view.LeavesWith(name, node)))
        .DistinctBy(instance => instance.Id).Select(Check).OfType<Issue>();

    private Issue? Check(ResourceView own)
    {
        var profile = AgentProfile.Of(own);
        List<Replica> all =
        [
            .. from instance in view.Resources
               where instance.Active && instance.Id == own.Id
               from host in instance.Nodes.Select(view.Node).OfType<NodeView>()
               select new Replica(instance, host, view, forecast),
        ];
        if (!all.Exists(one => one.Instance.Promoted))
            return null;
        if (!Fact.Try(() => profile.ReadCommitRule(all)).IsKnown(out var rule, out var why))
        {
            var isOurs = node == view.LocalNode && policy.GateCommand is null;
            return isOurs ? Catalogue.WhetherReplicaIsNeeded(node, own.Id, why) : null;
        }

        if (rule.Count == 0)
            return null;
        var connected = all.FindAll(one => one.Instance is { Role: "Unpromoted", Failed: false }
            && rule.Counts(one.Node) && profile.IsConnected(one));
        var staying = connected.Count(one => !view.LeavesWith(one.Node.Name, node));
        // One of the replicas becomes the primary. If none counts, only servers outside of the cluster do.
        var left = own.Promoted ? staying - 1 : staying;
        return left < connected.Count && connected.Count > 0 && left < rule.Count
            ? Catalogue.ReplicaNeeded.With(
                node, own.Id, rule.Count, Math.Max(left, 0), policy.GatesThatAccept(Catalogue.ReplicaNeeded))
            : null;
    }
}
