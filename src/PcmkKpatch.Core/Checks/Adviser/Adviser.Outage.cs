namespace PcmkKpatch.Core.Checks;

/// <summary>Services that are down. They come first, whatever the token says (law 8).</summary>
public sealed partial class Adviser
{
    // Every other advice might end the standby without a word about the writes that are lost then.
    private Advice? AboutStaleReplica()
    {
        if (seen.StaleCopy is not { } issue)
            return null;
        var lost = View.Nodes.FirstOrDefault(node => node is { IsMember: true, Online: false });
        var how = lost is null ? "see why it is down, and fix that: crm_mon -1rf" : Outages.HowToStart(lost.Name);
        return new(issue + seen.Down?.OrNull()?.DescribeNewestData(), $"{how}. That should {issue.Remedy}");
    }

    // A parked node has a text of its own, which also says why it is parked.
    private Advice? AboutNeededNode()
    {
        if (seen.Outage.OrNull() is not var (node, services) || Token?.State == TokenState.Parked)
            return null;
        var whatToDo = Token?.IsHeldOn(node) == true
            ? $"{node} returns by itself, unless its kernel is being changed. "
                + $"If it does not: pcs node unstandby {node.AsWord()}"
            : $"end the standby: pcs node unstandby {node.AsWord()}";
        return new($"{string.Join(", ", services)} is down, and only starts if the standby of {node} ends", whatToDo);
    }

    // What is said about the rollout stays, because a service may be down for days.
    private Advice WithOutage(Advice advice)
    {
        if (seen.LeftBans is { } bans)
            return PutFirst(bans with { Remedy = $"{bans.Remedy}: {bans.Command}" }, advice);
        if (seen.Outage.OrNull() is not null || seen.Down is not { } down)
            return advice;
        // Such a node only knows what it has seen last.
        var isOutside = View is not { QuorumByMembership: true, Local: { Online: true, Pending: false } };
        if (!down.IsKnown(out var outages, out var why) || (isOutside && outages.Stuck.Count > 0))
        {
            var reason = why ?? $"{View.LocalNode} is not in the cluster";
            return advice.WhatToDo is not null || advice.IsUnknown
                ? advice
                : advice with { IsUnknown = true, Hint = $"unknown, because a service may be down: {reason}" };
        }

        return outages.ToIssue(saidElsewhere: advice.WhatToDo ?? "") is { } issue ? PutFirst(issue, advice) : advice;
    }

    private static Advice PutFirst(Issue issue, Advice advice)
    {
        string?[] steps = [issue.Remedy, advice.WhatToDo];
        return new($"{issue.Why}; {advice.Summary}", string.Join(". Then ", steps.Where(step => step?.Length > 0)))
        {
            IsOnlyOfServices = advice.WhatToDo is null,
        };
    }

    // A change may kill a service long after its trial. While the cluster recovers it, it counts as moving.
    private Advice? AboutFailedService() =>
        seen.Down?.OrNull() is not { Stuck.Count: > 0 } && ServicesStatus.Of(seen).Failed is [var service, ..]
            ? new($"no node is being patched, but {service} has failed", "see why: crm_mon -1rf")
            : null;
}
