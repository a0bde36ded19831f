namespace PcmkKpatch.Core.Service;

/// <summary>
/// A node was lost in a rollout, and a service has not come back. The notices of the run only name the node, and it may
/// wait for minutes before it ends. So this names the services, once for each run.
/// </summary>
internal sealed class OutageWatch(NodePorts ports, IWorkerProcess process, NoticeLog sent)
{
    // A usual failover takes less.
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(45);
    private static readonly TimeSpan s_poll = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan s_recently = TimeSpan.FromHours(1);

    private TimeSpan? _askedAt;
    private TimeSpan? _downSince;

    /// <summary>Null if there is nothing new. Does not throw.</summary>
    public Notice? Find(StepResult step, Token? token)
    {
        var now = process.Now.Uptime;
        if (step.Run is not { } run || !IsWatched(run, token) || IsSaidBy(step))
        {
            (_askedAt, _downSince) = (null, null);
            return null;
        }

        _askedAt ??= now;
        if (now - _askedAt < s_poll)
            return null;
        _askedAt = now;
        var notice = new Notice(Event.ActionRequired, process.NameOfNode, "")
        {
            RememberedAs = "outage",
            Problem = token?.Run is { Length: > 0 } id ? id : run.Id,
        };
        return !sent.WasSent(notice) && Fact.Try(() => Check(run.Policy, token, now)).OrNull() is { } issue
            ? notice with { Why = RequiredAction.Of(issue).ToString() }
            : null;
    }

    // A node that waits for its turn leaves this to the one that has the token, until the agent finds that one down.
    private bool IsWatched(Run run, Token? token) => run.Phase == Phase.Acquire
        ? token is { State: TokenState.Halted or TokenState.Parked }
            || (token is { State: TokenState.Held } && sent.WasSent(AgentCycle.DescribeLostRun(token)))
        : run.Update is not { IsAway: true };

    // The run knows better what helps.
    private static bool IsSaidBy(StepResult step) =>
        step.Run!.NeededFor.Length > 0 || step.Action?.IssueId == Catalogue.ReplicaStale.Id;

    private Issue? Check(Policy policy, Token? token, TimeSpan now)
    {
        ClusterView Read() => ports.Cluster.Read(asksDc: false);
        bool WasLost(NodeView node) => (node.IsLost && !(token?.IsReboot == true && token.Node == node.Name))
            || process.Now.Wall - node.LastFenced < s_recently;
        var view = Read();
        var isDown = view is { QuorumByMembership: true, Local.HasJoined: true } && view.Nodes.Any(WasLost)
            && Availability.Of(view).FindDown(policy.Stranded()).Count > 0;
        _downSince = isDown ? _downSince ?? now : null;
        return now - _downSince >= s_patience ? Outages.Read(view, Read, ports.Forecast, policy).ToIssue() : null;
    }
}
