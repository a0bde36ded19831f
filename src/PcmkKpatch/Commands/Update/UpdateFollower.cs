using System.Diagnostics;
using System.Text;

namespace PcmkKpatch.Commands;

/// <summary>Follows a request until all nodes are ready for it. With --wait, until it has ended.</summary>
internal sealed class UpdateFollower(Services services, IUpdates updates, UpdateWish wish)
{
    // The tool would advise you to start the cluster, which must not happen during an update.
    private const string SeeStatus = "see: pcmk-kpatch status";

    private static readonly TimeSpan s_poll = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_slowPoll = TimeSpan.FromSeconds(5);

    // Much of what "status" asks you to fix ends by itself while a node leaves or joins.
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(2);

    // Later, the same command is meant as a new update.
    private static readonly TimeSpan s_resultLasts = TimeSpan.FromHours(1);

    private readonly Dictionary<string, int> _counts = [];
    private readonly Stopwatch _blocked = new();
    private string _said = "";

    private ThisHost Host => services.Host;

    /// <summary>The reboot of this node has ended the same command. Null if there is no result left to tell.</summary>
    public UpdateReport? Continue()
    {
        var lines = wish.Waits ? Files.ReadIfThere(Paths.Awaited, Files.ReadSmall)?.Split('\n') : null;
        var awaited = lines is [var boot, var text, ..] && boot != Host.BootId ? UpdateRequest.Parse(text) : null;
        if (awaited is null || !wish.IsRepeatOf(awaited))
            return null;
        var open = Fact.Try(updates.Read).IsKnown(out var request, out _) ? request : CibOnDisk.Read().Update;
        var ended = CibOnDisk.ReadValues(CibAdmin.HistoryPrefix).Select(NodeHistory.Parse)
            .SelectMany(history => history?.Runs ?? []).Where(run => run.Update == awaited.Id);
        var isRecent = open is null && (ended.Any(run => DateTimeOffset.UtcNow - run.Ended < s_resultLasts)
            || JournalFile.OfThisNode.Read().Run?.Update?.Id == awaited.Id);
        return open?.Id == awaited.Id || isRecent ? Follow(open ?? awaited) : null;
    }

    /// <summary>The cluster does not answer. This node may have left it for this very update.</summary>
    public UpdateReport FollowWithoutCluster(string why)
    {
        var stored = Fact.Try(CibOnDisk.Read).OrNull()?.Update;
        if (stored is null || !wish.IsRepeatOf(stored))
            return new(UpdateEnd.Unknown, why);
        return wish.Waits
            ? Follow(stored)
            : new(UpdateEnd.Unknown, "the update is requested, but the cluster does not answer", SeeStatus);
    }

    public UpdateReport Follow(UpdateRequest request)
    {
        if (wish.Waits)
            Files.WriteDurably(Paths.Awaited, Encoding.UTF8.GetBytes($"{Host.BootId}\n{request.Text}\n"));
        var report = Watch(request);
        if (wish.Waits && report.End != UpdateEnd.Unknown)
            Files.Delete(Paths.Awaited);
        return report;
    }

    private UpdateReport Watch(UpdateRequest seen)
    {
        for (; ; Thread.Sleep(seen.IsAgreed ? s_slowPoll : s_poll))
        {
            // This node may be out of the cluster for its own run.
            var asked = Fact.Try(() => StatusQuery.Begin(Host)());
            if (!asked.IsKnown(out var query, out _))
            {
                if (!wish.Waits || HasLasted(true))
                    return new(UpdateEnd.Unknown, "the cluster does not answer. The update continues", SeeStatus);
                continue;
            }

            var isCurrent = query.View is { QuorumByMembership: true, Local.HasJoined: true };
            if (query.Update is { } request && request.Id == seen.Id && isCurrent)
                seen = request;
            var isGone = isCurrent && query.Update?.Id != seen.Id;
            if (Check(seen, query, isCurrent, isGone) is { } report)
                return report with { Update = isGone || seen.IsRefused ? null : UpdateStatus.Of(seen, query.Policy) };
        }
    }

    // Null if it is too early to say.
    private UpdateReport? Check(UpdateRequest request, Situation query, bool isCurrent, bool isGone)
    {
        if (request.IsRefused)
            return Withdraw(request);
        if (!isGone && isCurrent)
            SayWhoIsReady(request);
        var isWanted = request.Nodes.Any(node => HasWork(request, node, query));
        if (!isWanted && (isGone || request.IsAgreed))
            return new(UpdateEnd.NothingToDo, "No node has anything to change, so none is drained");
        if (!wish.Waits && !isGone)
            return request.IsAgreed ? DescribeAgreed(request, query.Policy) : null;
        var (advice, token) = (Adviser.Advise(query), query.Token);
        var hasFailed = isCurrent && token is { State: TokenState.Halted or TokenState.Parked }
            && (isGone || !request.Answers(token));
        if (isGone && !hasFailed && token is not { State: TokenState.Held })
            return WithOutage(DescribeEnd(request, query), advice);
        // A halt does not keep the nodes from getting ready, and a failure before its time may be fixed by then.
        var isBlocked = advice is { WhatToDo: not null, IsOnlyOfServices: false } && !(request.At > query.Now)
            && IsInTheWay(request, query);
        if (isBlocked && (HasLasted(true) || (hasFailed && (isGone || request.IsAgreed))))
            return new(UpdateEnd.Failed, advice.Summary, advice.WhatToDo);
        _ = HasLasted(isBlocked);
        if (advice.Summary != _said && request.IsAgreed)
            wish.Say(_said = advice.Summary);
        return null;
    }

    // Law 8.
    private static UpdateReport WithOutage(UpdateReport end, Advice advice) => advice.IsOnlyOfServices
        ? new(end.End, $"{end.Summary}. But {advice.Summary}", advice.WhatToDo) { Behind = end.Behind }
        : end;

    private bool HasLasted(bool isBlocked)
    {
        if (isBlocked)
            _blocked.Start();
        else
            _blocked.Reset();
        return _blocked.Elapsed > s_patience;
    }

    // "status" also asks you to fix things that hold up no update.
    private static bool IsInTheWay(UpdateRequest request, Situation query) =>
        query.Token is not { State: TokenState.Free } || query.IsOutside
        || request.Open.Select(query.View.Node).Any(node => node is not { Online: true }
            || NodeState.Parse(node.State) is { ActionRequired: true } or { IsBlocked: true });

    private void SayWhoIsReady(UpdateRequest request)
    {
        foreach (var node in request.Open.Where(node => !_counts.ContainsKey(node) && !request.AsksForHook))
        {
            if (UpdateList.Parse(updates.ReadList(node), request.Id) is not { } packages)
                continue;
            _counts[node] = packages.Count;
            wish.Say(packages.Count == 0
                ? $"{node} has nothing to install"
                : $"{node} has downloaded and tested {PreparedUpdate.Count(packages.Count)}");
        }
    }

    // True if that is not known yet. Without the node's record, only what this command has seen tells.
    private bool HasWork(UpdateRequest request, string node, Situation query)
    {
        var other = node == query.View.LocalNode ? null : node;
        if (Fact.Try(() => new UpdateFolder(Paths.Updates).Read(request.Id, other)).OrNull() is { Problem: null } own)
            return !Work.Of(request, own.Running, own).IsNeedless;
        var kernel = query.View.Node(node)?[AttributeNames.Kernel] ?? "";
        return request.AsksForHook || Work.Of(request, kernel).Kernel != kernel
            || _counts.GetValueOrDefault(node, 1) > 0;
    }

    private static UpdateReport DescribeAgreed(UpdateRequest request, Policy policy)
    {
        var ready = request.AsksForHook ? "are ready" : "agree on the versions";
        var start = UpdateStatus.FindStart(request, policy) is { } time && request.Failure is null
            ? $" It begins at {policy.Timetable().Describe(time)}."
            : "";
        return new(UpdateEnd.Requested,
            $"All nodes {ready}.{start} To follow it: pcmk-kpatch status --watch. {UpdateCommand.HowToCancel}");
    }

    // The last node deletes the request, and so does a withdrawal. So each node must have a run that shows it.
    private UpdateReport DescribeEnd(UpdateRequest request, Situation query)
    {
        var updated = query.Histories
            .Where(history => history.Runs.Any(run => run.Update == request.Id && run.Updated is not null))
            .Select(history => history.Node).ToList();
        var left = request.Open.Except(updated).Where(node => HasWork(request, node, query)).ToList();
        var entry = query.Log.Find(request.Id);
        if (left.Count > 0 && entry?.IsFinished != true)
            return new(UpdateEnd.Withdrawn, $"The request was withdrawn before {string.Join(", ", left)} got it");
        var leftOut = query.View.Nodes.Where(node => node.IsMember).Select(node => node.Name).Except(request.Nodes);
        var done = $"Done on {(leftOut.Any() ? string.Join(", ", request.Nodes) : "all nodes")}: {request.Describe()}";
        return entry is { Behind.Count: > 0 } && Catalogue.FleetBehind.With(entry.Behind) is var behind
            ? new(UpdateEnd.Behind, $"{done}. But {behind.Why}", Step.Of(behind).Words) { Behind = entry.Behind }
            : new(UpdateEnd.Updated, done);
    }

    // You have seen why, so no node has to remind you. One for the approved file would only be placed again.
    private UpdateReport Withdraw(UpdateRequest refused)
    {
        var issue = Catalogue.UpdateRefused.With(refused.RefusedBy, refused.Reason);
        if (refused.Kind != UpdateKind.Approved && updates.Swap(refused, null))
        {
            OperatorAction.Announce(Host, Event.UpdateWithdrawn, $"withdrawn, because {issue.Why}");
            UpdateCommand.NoteWithdrawn(services, refused, wish.By);
        }

        return UpdateReport.Refuse(issue with { Remedy = "fix that, and type this command again" });
    }
}
