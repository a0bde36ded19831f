namespace PcmkKpatch.Core.Checks;

/// <summary>Services that are down, and that Pacemaker would start without our standby of that node.</summary>
public sealed record RunOutage(string Node, IReadOnlyList<Outage> Services);

/// <summary>
/// Finds the services that are down, and why. It does not rely on the worker, which may hang, and it gives the same
/// answer on every node. If no service and no node is down, it starts no process.
/// </summary>
/// <param name="forecast">The scheduler.</param>
/// <param name="readAgain">A service may have started before the scheduler was asked.</param>
/// <param name="isIdle">Asks whether that DC is idle.</param>
public sealed class OutageQuery(IImpactForecast forecast, Func<ClusterView> readAgain, Func<string, bool> isIdle)
{
    public Situation AddTo(Situation seen)
    {
        seen = seen with
        {
            Down = Fact.Try(() => Outages.Read(seen.View, readAgain, forecast, seen.Policy)),
            Votes = seen.View.QuorumByMembership && !seen.View.Nodes.Any(node => node.IsLost)
                ? null
                : Fact.Try(forecast.Votes).OrNull(),
        };
        // If the services come up anyway, no node is needed.
        var outage = seen.Down.OrNull() is { Stuck.Count: 0 } ? seen.Outage : Fact.Try(() => ReadNeeded(seen));
        return seen with { Outage = outage, StaleCopy = FindStale(seen), FailingService = FindFailing(seen) };
    }

    private Issue? FindFailing(Situation seen) => seen.View.Failures.Count == 0 ? null : Fact.Try(() =>
    {
        List<string> down = [.. seen.Down?.OrNull()?.Stuck.Select(outage => outage.Service) ?? []];
        return seen.Watch?.CheckServices(new ServiceFailures(seen.View, forecast), down);
    }).OrNull();

    // Law 10, as the run itself asks it. While the cluster moves services, they are always down for a moment.
    private RunOutage? ReadNeeded(Situation seen)
    {
        var (view, localRun) = (seen.View, seen.Here.Journal.Run);
        var needed = new NeededNode(forecast, seen.Policy);
        if (seen.InOurStandby.Count == 0 || !needed.IsAnythingDown(view) || view.Dc is not { } dc
            || !(view.Nodes.Any(node => node.IsLost) || isIdle(dc)))
            return null;
        foreach (var node in seen.InOurStandby)
        {
            var before = localRun?.Node == node ? localRun.AttributeBaseline : new Dictionary<string, string>();
            if (needed.FindOutages(node, view, before) is { Count: > 0 } outages)
                return new RunOutage(node, outages);
        }

        return null;
    }

    // Only the journal of the drained node can tell that its copy has all writes. So on other nodes, and if that is
    // unknown, each such database without a primary counts.
    private Issue? FindStale(Situation seen)
    {
        var view = seen.View;
        // With allow_stranded, the database is no outage. But the run waits for you all the same.
        var isRunBlocked = seen.RequiredAction is not null || seen.Token?.State == TokenState.Parked
            || view.Nodes.Any(node => NodeState.Parse(node.State).IsRunBlocked);
        // While a primary moves, it is not lost.
        bool IsMoving(string database) => !isRunBlocked && seen.Down?.OrNull()?.IsStuck(database) == false;
        if (seen.InOurStandby is not [var node, ..] || !view.QuorumByMembership
            || StaleReplica.FindWithoutPrimary(view).FirstOrDefault(id => !IsMoving(id)) is not { } database)
            return null;
        if (seen.Here.Journal.Run is { Phase: not Phase.Acquire } run && run.Node == node
            && Fact.Try(() => StaleReplica.Find(run, view, forecast)).IsKnown(out var certain, out _))
            return certain;
        var issue = Catalogue.ReplicaStale.With(database, node);
        return seen.Policy.Levels(DrainMode.Standby).LevelOf(issue) == GateLevel.Refuse ? issue : null;
    }
}
