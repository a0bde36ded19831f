namespace PcmkKpatch.Core.Checks;

/// <summary>
/// The services that should run, and that are neither running, moving nor in allow_stranded (law 8). "status", "check",
/// the metrics and the worker's notice all ask this.
/// </summary>
/// <param name="View">The cluster.</param>
/// <param name="Stuck">Those services.</param>
/// <param name="Outlook">What the CIB says about them.</param>
public sealed record Outages(ClusterView View, IReadOnlyList<Outage> Stuck, Outlook Outlook)
{
    /// <summary>If all services run, this starts no process.</summary>
    /// <param name="view">The cluster.</param>
    /// <param name="readAgain">A service may have started before the scheduler was asked.</param>
    /// <param name="forecast">The scheduler.</param>
    /// <param name="policy">The agent's parameters.</param>
    /// <exception cref="ToolFailedException">It is unknown.</exception>
    public static Outages Read(ClusterView view, Func<ClusterView> readAgain, IImpactForecast forecast, Policy policy)
    {
        var down = Availability.Of(view).FindDown(policy.Stranded());
        if (down.Count == 0 || view.StopAllResources)
            return new(view, [], new([], []));
        var outlook = forecast.Outlook(view.LocalNode);
        // Nothing starts without a DC, or before a lost node is fenced.
        var isBlocked = view.Dc is null || view.Nodes.Any(node => node.Unclean);
        var moving = isBlocked ? [] : Availability.Of(view).FindComing(outlook.Planned);
        var stuck = down.Except(moving).Where(outage => !outlook.IsOnPurpose(outage)).ToList();
        if (stuck.Count == 0)
            return new(view, [], outlook);
        var still = Availability.Of(readAgain()).FindDown(policy.Stranded());
        return new(view, [.. stuck.Intersect(still)], outlook);
    }

    /// <summary>Null if there is no outage.</summary>
    public Issue? ToIssue() => Stuck.Count == 0
        ? null
        : Catalogue.ClusterOutage.With(Outage.Describe(Stuck) + DescribeNewestData(), Step.Join(ListSteps()));

    /// <summary>That resource is one of those services, or is in one.</summary>
    public bool IsStuck(string resource) => Stuck.SelectMany(InstancesOf).Any(instance => instance.Id == resource);

    /// <summary>Continues a sentence. Empty if that is not known of any database.</summary>
    public string DescribeNewestData() => string.Concat(
        from outage in Stuck
        let node = FindLastPrimary(outage)
        where node is not null
        select $"; {node} has the newest data of {outage.Service}");

    private IEnumerable<ResourceView> InstancesOf(Outage outage) =>
        View.Resources.Where(resource => (resource.Bundle ?? resource.Id) == outage.Resource);

    private string? FindLastPrimary(Outage outage) => InstancesOf(outage)
        .Select(instance => AgentProfile.Of(instance).FindLastPrimary(instance.Id, Outlook))
        .FirstOrDefault(node => node is not null && View.Node(node) is not null);

    internal List<Step> ListSteps()
    {
        var names = Stuck.Select(outage => outage.Resource).Distinct().ToList();
        var instances = Stuck.SelectMany(InstancesOf).ToList();
        if (View.Nodes.FirstOrDefault(node => node.Unclean) is { } unclean)
            return [new Step.ConfirmOff(unclean.Name)];
        if (instances.Exists(instance => !instance.Managed) || View.Nodes.Any(node => node.Maintenance))
            return [new Step.Look(HowToManage(names))];
        var starts = View.Nodes.Where(node => node is { IsMember: true, Online: false })
            .Select(Step (node) => new Step.Start(node.Name)).ToList();
        var failed = instances.Where(instance => instance.Failed || instance.FailCount > 0)
            .Select(instance => instance.Bundle ?? instance.Id).Distinct().ToList();
        if (failed.Count > 0)
        {
            var hasData = DescribeNewestData().Length > 0;
            var fix = hasData ? "Fix that only on the node that has the newest data" : "Fix that";
            var cleanups = string.Join(" && ", failed.Select(id => $"pcs resource cleanup {id.AsWord()}"));
            return [.. starts, new Step.Look($"see why: crm_mon -1rf. {fix}. Then: {cleanups}")];
        }

        var why = $"see why: crm_resource --why --resource {names[0].AsWord()}. Only if that is what you want: "
            + $"pcs resource disable {names.AsWords()}";
        return starts.Count > 0 ? starts : [new Step.Look(why)];
    }

    private string HowToManage(List<string> resources)
    {
        if (View.Maintenance)
            return "end the maintenance mode: pcs property set maintenance-mode=false";
        var nodes = View.Nodes.Where(node => node.Maintenance).Select(node => node.Name).ToList();
        return nodes.Count > 0
            ? $"end the maintenance mode: pcs node unmaintenance {nodes.AsWords()}"
            : $"let the cluster manage it again: pcs resource manage {resources.AsWords()}";
    }
}
