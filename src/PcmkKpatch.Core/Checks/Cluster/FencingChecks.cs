namespace PcmkKpatch.Core.Checks;

/// <summary>
/// If this node hung while it loads the patch, would the cluster isolate it? And is the cluster already busy with a
/// failed node?
/// </summary>
public static class FencingChecks
{
    // No run begins for this long after a fence. You can change that: gates=fencing.recent=off.
    private static readonly TimeSpan s_quietAfterFence = TimeSpan.FromMinutes(10);

    public static IEnumerable<Issue> Check(FencingView view, DateTimeOffset now)
    {
        // Several questions go to the same tool, so the first failure stands for all.
        foreach (var reason in view.Unknown.Count > 0 ? view.Unknown.Take(1) : FindGaps(view))
            yield return Catalogue.FencingUnknown.With(view.Node, reason);
        if (view.Enabled == false)
        {
            var remedy = Catalogue.HowToEnableFencing(view.DisabledBy);
            yield return Catalogue.FencingDisabled.With() with { Remedy = remedy };
            yield break;
        }

        foreach (var issue in CheckDevices(view).Concat(CheckHistory(view.History ?? [], now)))
            yield return issue;
    }

    private static IEnumerable<string> FindGaps(FencingView view)
    {
        if (view.Enabled is null)
            yield return "the cluster does not say whether fencing is enabled";
        if (view.Devices is null)
            yield return "the fence devices could not be read";
        if (view.History is null)
            yield return "the fence history could not be read";
    }

    private static IEnumerable<Issue> CheckDevices(FencingView view)
    {
        if (view.Devices is not { } devices)
            yield break;
        // Without fencing levels, each device is a level of its own.
        var ids = view.Levels.Count > 0 ? view.Levels : [.. devices.Select(device => (string[])[device.Id])];
        var levels = ids.Select(level => level.Select(id => Find(id, devices)).ToList()).ToList();
        var suitable = levels.FindAll(level => level.TrueForAll(device => device.CanFence == true));
        if (suitable.Exists(level => level.TrueForAll(device => device.Works)) || view.Watchdog == true)
        {
            if (view.LastOfThisNode is { Result: FenceResult.Failed } last)
                yield return Catalogue.FencingLastFailed.With(view.Node, Describe(last));
            yield break;
        }

        // A device that is known to be able, but has failed, must not be hidden behind another one.
        var candidate = levels.Find(level => level.TrueForAll(device => device is { CanFence: not false, Works: true }))
            ?.Find(device => device.CanFence is null);
        if (candidate is not null && suitable.Count == 0)
        {
            var unknown = Catalogue.FencingUnknown.With(view.Node, $"{candidate.Id} does not name its nodes");
            var remedy = HowToNameAll(devices, view.Node)
                ?? $"name them: pcs stonith update {candidate.Id.AsWord()} pcmk_host_list=…";
            yield return unknown with { Remedy = remedy };
        }
        else if (view.Watchdog is null)
        {
            yield return Catalogue.FencingUnknown.With(view.Node, "no device works, and its watchdog may or may not");
        }
        else if (suitable.Count == 0)
        {
            var issue = Catalogue.FencingNoDevice.With(view.Node);
            var unfit = string.Join(", ", devices.Select(device => device.UnfitAgent).OfType<string>().Distinct());
            yield return unfit.Length == 0 ? issue : issue.Reword("", $": {unfit} does not count");
        }
        else
        {
            var failed = suitable.SelectMany(level => level).Where(device => !device.Works).Select(device => device.Id);
            var issue = Catalogue.FencingDeviceFailed.With(view.Node, failed.Distinct());
            yield return candidate is null ? issue : WithCandidate(issue, candidate.Id, view);
        }
    }

    // With a device for each node, this node's fencer only has the devices for the others. If those do not name their
    // nodes, it may take them for its own.
    private static Issue WithCandidate(Issue failed, string device, FencingView view)
    {
        var naming = HowToNameAll(view.Devices!, view.Node) ?? $"if {device} fences {view.Node}: "
            + $"pcs stonith update {device.AsWord()} pcmk_host_list={view.Node.AsWord()}. "
            + "Name the nodes of the other devices, too";
        return failed with
        {
            Why = $"{device} does not name its nodes (pcmk_host_list). Without it, {failed.Why}",
            Remedy = $"{naming}. Otherwise {failed.Remedy}",
        };
    }

    // One command for the devices of all nodes. Null if none seems to be meant for this one.
    private static string? HowToNameAll(IReadOnlyList<FenceDevice> devices, string node)
    {
        var commands = devices.Where(device => device is { MeantFor: not null, UnfitAgent: null })
            .Select(device => $"pcs stonith update {device.Id.AsWord()} pcmk_host_list={device.MeantFor!.AsWord()}");
        return devices.Any(device => device.MeantFor == node)
            ? $"if each device fences the node that is named here: {string.Join(" && ", commands)}"
            : null;
    }

    // A level may name a device that does not exist.
    private static FenceDevice Find(string id, IReadOnlyList<FenceDevice> devices) =>
        devices.FirstOrDefault(device => device.Id == id) ?? new FenceDevice(id, CanFence: false, Works: false);

    private static IEnumerable<Issue> CheckHistory(IReadOnlyList<FenceEvent> history, DateTimeOffset now)
    {
        if (history.FirstOrDefault(fence => fence.Result == FenceResult.Pending) is { } pending)
            yield return Catalogue.FencingPending.With(pending.Target, pending.Action);
        // An end in the future was written by another clock, or before this one was set back.
        var recent = history
            .Where(fence => fence.IsolatesNode && fence.Completed <= now && now - fence.Completed < s_quietAfterFence)
            .MaxBy(fence => fence.Completed);
        if (recent is not null)
        {
            var minutes = s_quietAfterFence.TotalMinutes;
            yield return Catalogue.FencingRecent.With(recent.Target, Describe(recent), minutes);
        }
    }

    private static string Describe(FenceEvent fence)
    {
        var time = $"at {TimeText.Utc(fence.Completed!.Value)}";
        return string.IsNullOrEmpty(fence.Reason) ? time : $"{time}: {fence.Reason}";
    }
}

/// <summary>If this node crashed or rebooted now, would the others keep quorum, and stay up?</summary>
public static class QuorumChecks
{
    /// <param name="votes">Null if they are unknown.</param>
    /// <param name="view">The cluster. Null if it is unknown.</param>
    public static IEnumerable<Issue> Check(VotesView? votes, ClusterView? view = null)
    {
        if (votes is not { IsPlausible: true })
        {
            yield return Catalogue.SurvivableUnknown.With("the votes could not be read");
            yield break;
        }

        var issue = Catalogue.SurvivableQuorum.With(Describe(votes));
        if (votes.IsLastNodeReset)
            yield return issue with { Remedy = Catalogue.HowToKeepLastNode };
        else if (votes.WithoutThisNode >= votes.Quorum)
            yield break;
        else if (votes.IsDeviceStopped(view) || votes.NodeWithoutDevice is not null)
            yield return issue with { Remedy = Catalogue.HowToStartQuorumDevice };
        else
            yield return issue;
    }

    /// <summary>
    /// The same with the votes of corosync. In a cluster of one node, no other node can lose quorum. The votes do not
    /// tell that: with two_node, a single vote means that the other node is missing.
    /// </summary>
    public static IEnumerable<Issue> Check(IImpactForecast forecast, ClusterView view)
    {
        if (view.Nodes.Count(node => node.IsMember) == 1)
            return [];
        return Fact.Try(forecast.Votes).IsKnown(out var votes, out var reason)
            ? Check(votes, view)
            : [Catalogue.SurvivableUnknown.With(reason)];
    }

    /// <summary>What the loss of this node means for quorum, in a sentence.</summary>
    public static string Describe(VotesView votes) =>
        $"without this node, {votes.WithoutThisNode} of {votes.Total} votes remain; quorum requires {votes.Quorum}"
        + DescribeDevice(votes) + DescribeOptions(votes);

    private static string DescribeDevice(VotesView votes) => votes switch
    {
        { Device: null, Absent: > 0 } => $"; corosync expects {votes.Total + votes.Absent}",
        { Device: null } => "",
        { NodeWithoutDevice: { } node } =>
            $"; the quorum device gives no vote to {node}; see there: corosync-qdevice-tool -s",
        _ => $"; {votes.Device} of them must come from the quorum device",
    };

    private static string DescribeOptions(VotesView votes) => votes switch
    {
        { IsLastNodeReset: true } => "; but sbd resets the other node, because it relies on no disk (two_node)",
        { TwoNode: true, WaitForAll: true } =>
            "; the other node keeps quorum (two_node), but not if it is restarted alone (wait_for_all)",
        { TwoNode: true } => "; the other node keeps quorum (two_node)",
        { AutoTieBreaker: true } when votes.WithoutThisNode < votes.Quorum =>
            "; auto_tie_breaker may help, but that is not certain",
        _ => "",
    };
}
