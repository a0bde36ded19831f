namespace PcmkKpatch.Core.Checks;

/// <summary>
/// Resources that cannot leave one node mostly have twins on the others, such as the mounts of SAP HANA's sites. So the
/// advice has the list for all nodes, and one command is enough.
/// </summary>
/// <param name="view">The cluster.</param>
/// <param name="policy">The agent's parameters.</param>
/// <param name="predict">The drain or the loss of a node.</param>
internal sealed class PinnedResources(ClusterView view, Policy policy, Func<string, Forecast> predict)
{
    // Instances times nodes. With more, the simulations of all nodes would keep the token for too long.
    private const int MostPlaces = 2000;

    /// <param name="issue">What the forecast for that node has found.</param>
    /// <param name="node">The node.</param>
    public Issue Advise(Issue issue, string node)
    {
        if (issue.Id != Catalogue.DrainStranded.Id && issue.Id != Catalogue.SurvivableStranded.Id)
            return issue;
        var members = view.Nodes.Where(other => other.IsInService).Select(other => other.Name).ToList();
        if (members.Count * view.Resources.Count > MostPlaces || Find(node) is not { Count: > 0 } own)
            return issue;
        var services = own.Concat(members.Except([node]).SelectMany(Find)).ToHashSet();
        var names = services.Select(service => NameOf(service, services)).Order(StringComparer.Ordinal);
        return Catalogue.LettingStop(issue, policy.Stranded().Union(names));
    }

    // A primary is never pinned: its replica is behind, or has failed. Then all that follows it is stranded, too.
    private List<string> Find(string node)
    {
        if (Fact.Try(() => predict(node)).OrNull() is not { } forecast)
            return [];
        var stranded = Availability.Of(view).FindStranded(forecast, policy.Stranded());
        bool MayMoveLater(Outage outage) => outage.IsOfPrimary
            || view.Resources.Any(one => one.Id == outage.Service && (one.Promoted || one.FailCount > 0));
        return stranded.Any(MayMoveLater) ? [] : [.. stranded.Select(outage => outage.Service)];
    }

    // The group, if all of it is stranded.
    private string NameOf(string service, HashSet<string> services) =>
        view.Resources.FirstOrDefault(one => one.Id == service)?.Group is { } group
        && view.Resources.Where(one => one.Group == group).All(one => services.Contains(one.Id))
            ? group
            : service;
}
