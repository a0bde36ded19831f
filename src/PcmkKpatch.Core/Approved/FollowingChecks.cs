namespace PcmkKpatch.Core.Approved;

/// <summary>May this node do anything, if the cluster follows an approved file?</summary>
internal sealed class FollowingChecks(NodePorts ports, Policy policy)
{
    // You may still be copying the file to the nodes.
    private static readonly TimeSpan s_timeToCopy = TimeSpan.FromMinutes(15);

    private ICandidates Candidates => ports.Candidates;

    /// <summary>Why no patch is loaded and no node is rebooted for now. Null if the approved file allows it.</summary>
    public Issue? FindObstacle(Func<ClusterView> readCluster)
    {
        var selection = Selection.Of(policy, ports);
        if (policy.Approved is null || selection.Current.OrNull() is not { } current)
            return null;
        if (FindDifference(selection, current, readCluster()) is { } difference)
            return difference;
        if (selection.InEffect is not { } file)
            return selection.FindWait(current);
        var isBehind = !selection.Has(file.Digest, CandidateMark.Followed);
        return isBehind || ports.Updates.Read() is { Kind: UpdateKind.Approved }
            ? Catalogue.ApprovedPending.With("the nodes first get its kernel and its packages")
            : null;
    }

    /// <summary>What the worker waits for while nothing else is due. Null if it has nothing to wait for.</summary>
    public Issue? FindWait()
    {
        var selection = Selection.Of(policy, ports);
        return selection.IsOpen
            ? FindObstacle(() => ports.Cluster.Read(asksDc: false)) ?? selection.FindWait(selection.Current.OrNull()!)
            : null;
    }

    /// <summary>The checks of a reboot. An update for the approved file has only to wait for equal files.</summary>
    public IEnumerable<Issue> CheckReboot(Work work, Func<ClusterView> readCluster)
    {
        var selection = Selection.Of(policy, ports);
        if (policy.Approved is null || !work.IsPredictable || work.IsUndo)
            return [];
        if (!selection.Current.IsKnown(out var current, out var why))
            return [Catalogue.ApprovedUnreadable.With(policy.Approved, why)];
        Issue? issue = work.Update is not null
            ? FindDifference(selection, current, readCluster())
            : FindObstacle(readCluster) ?? (selection.InEffect!.Kernel == work.Kernel
                ? null
                : Catalogue.ApprovedOther.With($"kernel {work.Kernel}", policy.Approved));
        return issue is null ? [] : [issue];
    }

    /// <summary>
    /// A newer file lets an update finish, so that the nodes do not stay different. One that takes it back does not.
    /// </summary>
    public IEnumerable<Issue> CheckStillApproved(Work work)
    {
        if (policy.Approved is not { } path || work.Update is not { IsInstalled: false } update
            || ports.Updates.Read() is not { Kind: UpdateKind.Approved } request
            || Candidates.ReadApproved(path).OrNull() is not { } current || current.Digest == request.Digest)
            yield break;
        var arriving = ports.Updater.ReadPrepared(update.Id)?.ListArriving() ?? [];
        var names = current.FindUntested(arriving.Where(one => !InstalledPackage.IsOfKernel(one.Name))).ToList();
        if (work.ChangesKernel && KernelRelease.IsNewer(work.Kernel!, than: current.Kernel))
            names.Insert(0, $"kernel {work.Kernel}");
        if (names.Count > 0)
            yield return Catalogue.ApprovedTakenBack.With(path, names);
    }

    /// <summary>What a node publishes.</summary>
    public static string DescribeFiles(Selection selection) =>
        $"{selection.Current.OrNull()?.Digest ?? "unreadable"} {selection.InEffect?.Digest ?? "none"}";

    /// <summary>Null if all nodes follow the same file.</summary>
    public Issue? FindDifference(Selection selection, Approval current, ClusterView view)
    {
        var (own, all) = (DescribeFiles(selection), Candidates.ReadDigests());
        // A reboot deletes what a node has published, and it only says it again for a file that is new to it. So once
        // the nodes have agreed on this file, silence is no difference.
        bool Differs(string node) => all.GetValueOrDefault(node, "") is var theirs && theirs != own
            && (theirs.Length > 0 || selection.IsOpen);
        List<string> others = [.. FindParticipants(view).Where(node => node != view.LocalNode && Differs(node))];
        if (others.Count == 0)
            return null;
        var isNew = selection.Kept.All(kept => kept.Id != current.Digest || Candidates.Now - kept.Seen < s_timeToCopy);
        // The nodes do not notice at the same moment that a file is old enough.
        var differing = others.FindAll(node =>
            all.GetValueOrDefault(node, "").Split(' ')[0] is { Length: > 0 } theirs && theirs != current.Digest);
        return isNew || differing.Count == 0
            ? Catalogue.ApprovedPending.With($"{string.Join(", ", others)} must first follow the same file")
            : Catalogue.ApprovedDiffers.With(differing, policy.Approved!, view.LocalNode);
    }

    /// <summary>A node that is down counts, so that nothing begins without it. So does one that joins.</summary>
    public IEnumerable<string> FindParticipants(ClusterView view)
    {
        var withAgent = view.FindNodesWithAgent();
        return view.Nodes.Where(node => node.IsMember && (!node.Standby || node.Pending)).Select(node => node.Name)
            .Where(node => withAgent.Contains(node) || AgentChecks.FindKeptAway(ports.Forecast.Config(), node) is null);
    }
}
