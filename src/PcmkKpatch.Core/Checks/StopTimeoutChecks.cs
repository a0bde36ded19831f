namespace PcmkKpatch.Core.Checks;

/// <summary>May a resource take longer to stop than a drain may take? Then the drain is taken back meanwhile.</summary>
public static class StopTimeoutChecks
{
    /// <param name="timeouts">The stop timeout of each resource, as it stands in the CIB.</param>
    /// <param name="view">The cluster.</param>
    /// <param name="policy">The agent's parameters.</param>
    public static IEnumerable<Issue> Check(
        IEnumerable<(string Resource, string Timeout)> timeouts, ClusterView view, Policy policy)
    {
        if (policy is { Drain: DrainMode.None, Reboot: KernelReboot.No })
            yield break;
        var active = view.Resources.Where(r => r is { Active: true, IsOurs: false, IsFenceDevice: false })
            .Select(resource => resource.Id).ToHashSet();
        var slow = timeouts.Where(stop => active.Contains(stop.Resource))
            .Select(stop => (stop.Resource, Time: TimeText.ParseDuration(stop.Timeout, TimeSpan.FromDays(30))))
            .Where(stop => stop.Time > policy.DrainTimeout).ToList();
        if (slow.Count == 0)
            yield break;
        var longest = slow.Max(stop => stop.Time!.Value);
        // Other resources may stop before it, and start after it. The parameter allows a day.
        var minutes = Math.Min(Math.Ceiling((longest + policy.DrainTimeout).TotalMinutes), 24 * 60);
        yield return Catalogue.DrainStopTimeout.With(
            slow.ConvertAll(stop => stop.Resource), longest, policy.DrainTimeout, minutes);
    }
}
