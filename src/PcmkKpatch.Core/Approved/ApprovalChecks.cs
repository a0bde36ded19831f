namespace PcmkKpatch.Core.Approved;

/// <summary>Has this cluster run something successfully, so that "approve" may print it?</summary>
public static class ApprovalChecks
{
    /// <param name="view">The cluster.</param>
    /// <param name="token">The token, or null.</param>
    /// <param name="histories">The last runs of all nodes.</param>
    /// <param name="request">The requested update, or null.</param>
    public static IEnumerable<Issue> Check(
        ClusterView view, Token? token, IEnumerable<NodeHistory> histories, UpdateRequest? request)
    {
        var members = view.Nodes.Where(node => node.IsMember).ToList();
        if (token is { State: not TokenState.Free })
            yield return Catalogue.ApproveUnfinished.With($"the token is {token.State.Word()} by {token.Node}");
        else if (request is { IsRefused: false })
            yield return Catalogue.ApproveUnfinished.With("an update is requested");
        var lastRuns = histories.Where(history => members.Exists(node => node.Name == history.Node))
            .Select(history => (history.Node, Run: history.Runs.FirstOrDefault(run => !run.IsPostponed)));
        foreach (var (node, run) in lastRuns.Where(last => last.Run is { IsGood: false }))
            yield return Catalogue.ApproveUnfinished.With($"the last run of {node} has ended as {run!.Verdict}");
        foreach (var node in members.Where(node => !node.HasJoined))
            yield return Catalogue.ApproveUnfinished.With($"{node.Name} is not online");
        foreach (var drift in DriftChecks.Find(view))
            yield return drift;
    }

    /// <summary>
    /// A trial only sees the first minutes of a service, and not every service has one. So each must run now, must not
    /// have failed, and must have had soak since the last run.
    /// </summary>
    public static IEnumerable<Issue> CheckServices(
        ClusterView view, IEnumerable<NodeHistory> histories, Policy policy, DateTimeOffset now)
    {
        var members = view.Nodes.Where(node => node.IsMember).Select(node => node.Name).ToList();
        var load = new ServiceLoad(view, members);
        var last = histories.SelectMany(history => history.Runs).Where(run => run.IsGood).MaxBy(run => run.Ended);
        var isTried = last?.Trial?.Load == ServiceLoad.Digest(load.List());
        if (load.FindFailure(before: []) is var (node, services))
            yield return Catalogue.ApproveFailed.With(services, node);
        else if (Availability.Of(view).FindDown(mayStop: []) is { Count: > 0 } down)
            yield return Catalogue.ApproveDown.With(down);
        else if (!isTried && last?.Ended + policy.Soak is { } end && now < end)
            yield return Catalogue.ApproveEarly.With(TimeText.Utc(end));
    }

    /// <summary>Since when all nodes have had their kernel, patch and packages. Null if one has not said so.</summary>
    public static DateTimeOffset? FindSince(ClusterView view)
    {
        var times = view.Nodes.Where(node => node.IsMember).SelectMany(
            _ => (string[])[FirstSeen.Kernel, FirstSeen.Patch, FirstSeen.Packages],
            (node, what) => FirstSeen.SinceIn(node[AttributeNames.Since], what)).ToList();
        return times.Contains(null) ? null : times.Max();
    }
}
