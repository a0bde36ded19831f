namespace PcmkKpatch.Core.Steps;

/// <summary>
/// Do the services of this node still run at the end of a soak? One may have died since its last monitor, and the next
/// one may be minutes away. So its monitor is run by hand. If that does not tell, the cluster's own monitor decides.
/// </summary>
internal sealed class ServiceCheck(NodePorts ports, Func<Moment> clock)
{
    private static readonly TimeSpan s_longest = TimeSpan.FromSeconds(30);

    // Until the cluster has counted the failure of a monitor.
    private static readonly TimeSpan s_untilCounted = TimeSpan.FromSeconds(5);

    /// <returns>The service that is dead, or how long the cluster still needs to notice that one is.</returns>
    public (string? Dead, TimeSpan Wait) Run(Policy policy)
    {
        var (began, wait) = (clock().Uptime, TimeSpan.Zero);
        TimeSpan Spent() => clock().Uptime - began;
        foreach (var (service, resource) in ReadInstances().OrderByDescending(one => WaitFor(one.Resource, policy)))
        {
            // The cluster has monitored this one and all others meanwhile.
            if (WaitFor(resource, policy) <= Spent())
                break;
            var runs = Spent() < s_longest ? ports.Trials.Monitor(resource, s_longest - Spent()) : null;
            // You may have stopped or moved it meanwhile.
            if (runs == false && ReadInstances().Any(one => one.Resource.Id == resource.Id))
                return (service, TimeSpan.Zero);
            if (runs is null && resource.MonitorInterval is not null && wait == TimeSpan.Zero)
                wait = WaitFor(resource, policy);
        }

        return (null, wait > Spent() ? wait - Spent() : TimeSpan.Zero);
    }

    /// <summary>The longest time that <see cref="Run"/> may take together with its wait.</summary>
    public static TimeSpan Longest(Policy policy) => s_longest + policy.ConfirmTimeout;

    private static TimeSpan WaitFor(ResourceView resource, Policy policy) =>
        resource.MonitorInterval + s_untilCounted is { } time && time < policy.ConfirmTimeout
            ? time
            : policy.ConfirmTimeout;

    // Not while an operation is in progress, and not what you have taken over.
    private IEnumerable<(string Service, ResourceView Resource)> ReadInstances() =>
        new ServiceLoad(ports.Cluster.Read(asksDc: false), [ports.Host.Node]).Instances.Where(one =>
            one.Resource is { Managed: true, Disabled: false, Role: "Started" or "Promoted" or "Unpromoted" });
}
