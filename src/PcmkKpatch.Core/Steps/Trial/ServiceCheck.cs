namespace PcmkKpatch.Core.Steps;

/// <summary>
/// Do the services of this node still work at the end of a soak? One may have died or hung since its last monitor, and
/// the next one may be minutes away. So its monitor is run by hand. If that does not tell, the cluster's own monitor
/// decides. The cluster only records a monitor that fails, so silence for its interval and timeout is a success.
/// </summary>
internal sealed class ServiceCheck(NodePorts ports, Func<Moment> clock)
{
    private static readonly TimeSpan s_longestByHand = TimeSpan.FromSeconds(30);

    // Until the cluster has counted the failure of a monitor.
    private static readonly TimeSpan s_untilCounted = TimeSpan.FromSeconds(5);

    /// <param name="policy">The agent's parameters.</param>
    /// <param name="failingBefore">These services do not count.</param>
    /// <returns>What is wrong with a service, or how long the cluster still needs to notice that.</returns>
    public (string? Problem, TimeSpan Wait) Run(Policy policy, IReadOnlyList<string> failingBefore)
    {
        var (began, wait) = (clock().Uptime, TimeSpan.Zero);
        TimeSpan Spent() => clock().Uptime - began;
        var instances = ReadInstances().Where(one => !failingBefore.Contains(one.Service));
        foreach (var (service, resource) in instances.OrderByDescending(one => WaitFor(one.Resource, policy)))
        {
            // The cluster has monitored this one and all others meanwhile.
            if (WaitFor(resource, policy) <= Spent())
                break;
            var (isProved, problem) = MonitorByHand(resource, policy, s_longestByHand - Spent());
            // You may have stopped or moved it meanwhile.
            if (problem is not null && ReadInstances().Any(one => one.Resource.Id == resource.Id))
                return ($"{service} {problem}", TimeSpan.Zero);
            if (!isProved && resource.MonitorInterval is not null && wait == TimeSpan.Zero)
                wait = WaitFor(resource, policy);
        }

        return (null, wait > Spent() ? wait - Spent() : TimeSpan.Zero);
    }

    /// <summary>After this time, the cluster has counted the failure of any of these that is dead or hangs.</summary>
    public TimeSpan FindMonitorTime(ServiceLoad carried, Policy policy) => carried.Instances
        .Where(one => one.Resource.MonitorInterval is not null).Select(one => WaitFor(one.Resource, policy))
        .DefaultIfEmpty().Max();

    /// <summary>The longest time that <see cref="Run"/> may take, without the wait for the cluster.</summary>
    public static TimeSpan Longest(Policy policy) => s_longestByHand + policy.ConfirmTimeout;

    private (bool IsProved, string? Problem) MonitorByHand(ResourceView resource, Policy policy, TimeSpan timeLeft)
    {
        var monitor = ports.Forecast.Monitor(resource.Id);
        // If the cluster will not notice a hang, the monitor by hand gets its whole timeout.
        var isAlone = !(resource.MonitorInterval < policy.ConfirmTimeout) && monitor.Timeout < policy.ConfirmTimeout;
        var limit = isAlone || monitor.Timeout < timeLeft ? monitor.Timeout : timeLeft;
        if (limit <= TimeSpan.Zero || monitor.HasRules || !AgentProfile.Of(resource).CanBeMonitoredByHand)
            return (false, null);
        var began = clock().Uptime;
        return ports.Trials.Monitor(resource, limit) switch
        {
            true => (true, null),
            false => (false, "has died"),
            null when isAlone && clock().Uptime - began >= limit => (false, "does not answer its monitor"),
            null => (false, null),
        };
    }

    private TimeSpan WaitFor(ResourceView resource, Policy policy)
    {
        var interval = resource.MonitorInterval < policy.ConfirmTimeout ? resource.MonitorInterval : null;
        return interval + ports.Forecast.Monitor(resource.Id).Timeout + s_untilCounted ?? policy.ConfirmTimeout;
    }

    // Not while an operation is in progress, and not what you have taken over.
    private IEnumerable<(string Service, ResourceView Resource)> ReadInstances() =>
        new ServiceLoad(ports.Cluster.Read(asksDc: false), [ports.Host.Node]).Instances.Where(one =>
            one.Resource is { Managed: true, Disabled: false, Role: "Started" or "Promoted" or "Unpromoted" });
}
