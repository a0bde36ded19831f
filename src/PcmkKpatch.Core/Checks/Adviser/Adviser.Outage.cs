namespace PcmkKpatch.Core.Checks;

/// <summary>Services that are down. They come first, whatever the token says (law 8).</summary>
public sealed partial class Adviser
{
    private static Advice PutFirst(string why, IEnumerable<Step> steps, Advice advice)
    {
        var later = advice.WhatToDo is null ? [] : advice.Steps;
        var first = steps.Where(step => step.Command is null || later.All(other => other.Command != step.Command));
        return advice with
        {
            Summary = $"{why}; {advice.Summary}",
            Steps = [.. first, .. later],
            IsOptional = false,
            IsUnknown = false,
            IsOnlyOfServices = later.Count == 0,
        };
    }

    // Every other advice might end the standby without a word about the writes that are lost then.
    private Advice? AboutStaleReplica()
    {
        if (_seen.StaleCopy is not { } issue)
            return null;
        Step step = View.Nodes.FirstOrDefault(node => node is { IsMember: true, Online: false }) is { } lost
            ? new Step.Start(lost.Name)
            : new Step.Look("see why it is down, and fix that: crm_mon -1rf");
        var loss = FollowRemedy(issue) with { Words = $"that should {issue.Remedy}" };
        return new(issue + _seen.Down?.OrNull()?.DescribeNewestData(), step with { Instead = loss });
    }

    // A parked node has a text of its own, which also says why it is parked.
    private Advice? AboutNeededNode()
    {
        if (_seen.Outage.OrNull() is not var (node, services) || Token?.State == TokenState.Parked)
            return null;
        var step = Token?.IsHeldOn(node) == true
            ? new Step.Unstandby(node, $"{node} returns by itself, unless its kernel is being changed. If it does not")
            : new Step.Unstandby(node);
        return new($"{string.Join(", ", services)} is down, and only starts if the standby of {node} ends", step);
    }

    // What is said about the rollout stays, because a service may be down for days.
    private Advice WithOutage(Advice advice)
    {
        if (_seen.LeftBans is { } bans)
            return PutFirst(bans.Why, [Step.Of(bans)], advice);
        if (_seen.Outage.OrNull() is not null || _seen.Down is not { } down)
            return advice;
        // Such a node only knows what it has seen last.
        var isOutside = View is not { QuorumByMembership: true, Local: { Online: true, Pending: false } };
        if (!down.IsKnown(out var outages, out var why) || (isOutside && outages.Stuck.Count > 0))
        {
            var reason = why ?? $"{View.LocalNode} is not in the cluster";
            var unknown = new Step.Look($"unknown, because a service may be down: {reason}");
            return advice.WhatToDo is not null || advice.IsUnknown
                ? advice
                : advice with { IsUnknown = true, Steps = [unknown] };
        }

        return outages.ToIssue() is { } issue
            ? PutFirst(issue.Why, advice.ExplainsOutage ? [] : outages.ListSteps(), advice)
            : advice;
    }

    // A change may kill a service long after its trial. While the cluster recovers it, it counts as moving.
    private Advice? AboutFailedService() =>
        _seen.Down?.OrNull() is not { Stuck.Count: > 0 } && ServicesStatus.Of(_seen).Failed is [var service, ..]
            ? new($"no node is being {Done}, but {service} has failed", new Step.Look("see why: crm_mon -1rf"))
            : null;
}
