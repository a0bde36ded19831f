namespace PcmkKpatch.Commands;

/// <summary>
/// Watches the services for a day after the last run of a change. It is a process of its own, because a monitor that
/// asked the cluster would be several times slower.
/// </summary>
internal static class LateFailures
{
    private static readonly TimeSpan s_poll = TimeSpan.FromSeconds(30);

    /// <summary>From the CIB on this node's disk. Null if there is nothing to watch.</summary>
    public static ChangeWatch? ReadWatch() => ChangeWatch.Of(
        CibOnDisk.ReadValues(CibAdmin.HistoryPrefix).Select(NodeHistory.Parse).OfType<NodeHistory>(),
        DateTimeOffset.UtcNow);

    /// <summary>After an upgrade of the package, the next self-check starts the new program.</summary>
    public static int Watch(Services services)
    {
        for (Thread.Sleep(s_poll); !ThisProcess.IsReplaced && ReadWatch() is { } watch; Thread.Sleep(s_poll))
        {
            // The cluster may be stopped on this node. Then another one reports.
            _ = Attempt.Run(() => Check(services, watch));
        }

        return Exit.NothingToDo;
    }

    private static void Check(Services services, ChangeWatch watch)
    {
        if (CibOnDisk.Read().Token is { State: not TokenState.Free }
            || services.Cluster.Read(asksDc: false) is not { Failures.Count: > 0 } view || !watch.IsReporter(view))
            return;
        var seen = StatusQuery.Begin(services.Host)();
        if (seen.FailingService is null || Adviser.FindLateFailure(seen) is not { } advice)
            return;
        var why = new RequiredAction(advice.Summary, advice.WhatToDo).ToString();
        var notice = new Notice(Event.ChangeFailing, view.LocalNode, why) { Problem = watch.Last.Id };
        SelfCheckCommand.Announce(notice, seen.Policy);
    }
}
