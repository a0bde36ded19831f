namespace PcmkKpatch.Core.Checks;

/// <summary>
/// Law 8: a failure only counts against a change if the service was healthy before it. And what an agent does by design
/// at a move is no failure.
/// </summary>
/// <param name="view">The cluster.</param>
/// <param name="forecast">Has the times of the failures. It is only asked if the cluster counts any.</param>
public sealed class ServiceFailures(ClusterView view, IImpactForecast forecast)
{
    private static readonly TimeSpan s_shortestHealth = TimeSpan.FromMinutes(10);

    /// <summary>A service must have been healthy for as long as a failure would count against a change.</summary>
    public IEnumerable<Issue> Check(Policy policy, DateTimeOffset now) =>
        from failure in FindRecent(policy, now).OrderByDescending(failure => failure.At).DistinctBy(one => one.Resource)
        select Catalogue.ServiceFailing.With(
            failure.Resource, failure.Node, TimeText.Utc(failure.At), TimeText.Utc(failure.At + HealthyFor(policy)));

    /// <summary>The services of those issues.</summary>
    public IEnumerable<string> FindFailing(Policy policy, DateTimeOffset now) =>
        FindRecent(policy, now).Select(failure => NameOf(failure.Resource)!);

    /// <summary>One of these nodes on which services have failed in this run, and those. Or null.</summary>
    public (string Node, string Services)? FindInRun(Run run, IReadOnlyCollection<string> nodes)
    {
        if (run.FailureBaseline is not { } before)
            return null;
        var excused = view.Failures.Except(before).Where(failure =>
            run.FailingBefore.Contains(NameOf(failure.Resource)) || IsFirstAfterMove(failure, before));
        return new ServiceLoad(view, nodes).FindFailure([.. before, .. excused]);
    }

    /// <summary>How often each service has failed on those nodes on which it last did so after that time.</summary>
    public IEnumerable<(string Service, long Count)> CountSince(IReadOnlyDictionary<string, DateTimeOffset> nodes) =>
        from count in view.Failures
        where NameOf(count.Resource) is not null && nodes.ContainsKey(count.Node)
            && FindLast(count).Any(failure => failure.At >= nodes[count.Node] && !IsCausedByMove(failure))
        group (long)count.Count by NameOf(count.Resource)! into counts
        select (counts.Key, counts.Sum());

    private static TimeSpan HealthyFor(Policy policy) =>
        Enumerable.Max([s_shortestHealth, policy.Soak, policy.Probation]);

    // The time is by the clock of the DC, so it may lie in the future.
    private IEnumerable<LastFailure> FindRecent(Policy policy, DateTimeOffset now) =>
        from count in view.Failures
        where NameOf(count.Resource) is not null
        from failure in FindLast(count)
        where (now - failure.At).Duration() < HealthyFor(policy) && !IsCausedByMove(failure)
        select failure;

    private bool IsFirstAfterMove(FailCount count, IReadOnlyList<FailCount> before)
    {
        var earlier = before.Where(one => one.Resource == count.Resource && one.Node == count.Node);
        return count.Count == earlier.Sum(one => one.Count) + 1
            && FindLast(count).MaxBy(failure => failure.At) is { } last && IsCausedByMove(last);
    }

    private IEnumerable<LastFailure> FindLast(FailCount count) =>
        forecast.LastFailures().Where(failure => failure.Resource == count.Resource && failure.Node == count.Node);

    private bool IsCausedByMove(LastFailure failure) => Find(failure.Resource) is { } resource
        && AgentProfile.Of(resource)
            .IsCausedByMove(resource, failure.Node, failure.Operation, failure.At, view, forecast.Replicas);

    private string? NameOf(string id) =>
        Find(id) is { Disabled: false } resource ? ServiceMap.NameOf(resource, isPromoted: true) : null;

    private ResourceView? Find(string id) => view.Resources.FirstOrDefault(resource => resource.Id == id);
}
