namespace PcmkKpatch.Core.LiveStatus;

/// <summary>What "status" mentions in one line if nothing more urgent is to be said.</summary>
public static class StatusNotes
{
    // Long enough for the first look after a weekend. Your constraints may want all services on one node.
    private static readonly TimeSpan s_afterRollout = TimeSpan.FromDays(7);

    /// <summary>Whether nodes need a newer kernel. "plan" has the reasons. Null if there is nothing to tell.</summary>
    public static (string Text, bool IsAdvice)? DescribeReboot(ClusterView view, IReadOnlyList<LiveNode> rows)
    {
        // A node answers within minutes after its agent has started, and after it has got a patch.
        var needs = view.Nodes.Where(node => node.IsMember && node.Published(AttributeNames.Reboot) is not null)
            .Select(node => (Node: node, Need: RebootNeed.Of(node)))
            .Where(one => one.Need is { IsOutdated: false, IsWorthShowing: true })
            .ToLookup(one => one.Need.Answer);
        RebootAnswer[] byUrgency = [RebootAnswer.Reboot, RebootAnswer.Unknown, RebootAnswer.Wait];
        if (byUrgency.Select(answer => needs[answer].ToList()).FirstOrDefault(all => all.Count > 0) is not { } worst)
            return null;
        var nodes = LiveNode.Join(worst.ConvertAll(one => one.Node.Name), rows);
        var open = worst.Max(one => one.Need.Open) switch
        {
            null or 0 => "",
            1 => " (1 open CVE)",
            var count => $" ({count} open CVEs)",
        };
        var next = worst.TrueForAll(one => DoesUpdateHelp(one.Node, one.Need))
            ? "To get the new kernel: pcmk-kpatch update"
            : "See why: pcmk-kpatch plan";
        return worst[0].Need.Answer switch
        {
            RebootAnswer.Wait => ($"can wait on {nodes}{open}", false),
            RebootAnswer.Reboot => ($"needed on {nodes}{open}. {next}", true),
            _ => ($"may be needed on {nodes}{open}. {next}", true),
        };
    }

    /// <summary>Null if no node lacks a critical update.</summary>
    public static string? DescribeCritical(ClusterView view, IReadOnlyList<LiveNode> rows)
    {
        var counts = view.Nodes.Select(node => (node.Name, Count: SecurityUpdates.Of(node)?.Critical ?? 0))
            .Where(node => node.Count > 0).ToList();
        if (counts.Count == 0)
            return null;
        var most = counts.Max(node => node.Count);
        return $"{(most == 1 ? "a critical update is" : $"{most} critical updates are")} pending on "
            + $"{LiveNode.Join(counts.ConvertAll(node => node.Name), rows)}. To see it: pcmk-kpatch update --security";
    }

    /// <summary>The important CVEs that stay open because of an undo. Null if there are none.</summary>
    public static string? DescribeLeftOpen(Situation seen)
    {
        var bad = seen.Log.TakenBack.Select(package => package.Name).ToHashSet();
        var open = seen.Standings.Values.SelectMany(standing => standing.LeftOpen)
            .Where(one => bad.Contains(one.Package) && InstalledPackage.IsName(one.Package)).ToList();
        if (open.Count == 0)
            return null;
        var cves = open.Select(one => one.Cve).Distinct().Order(StringComparer.Ordinal);
        var packages = open.Select(one => one.Package).Distinct().Order(StringComparer.Ordinal);
        return $"{string.Join(", ", cves)}, because you have taken the fix back. To let the next update install it: "
            + $"pcmk-kpatch quarantine --clear {packages.AsWords()}";
    }

    /// <summary>The last rollout has left all services on one node. Null if it has not.</summary>
    public static string? DescribeImbalance(Situation seen)
    {
        var services = ServiceMap.Of(seen.View);
        var nodes = seen.View.Nodes.Where(node => node.IsInService).Select(node => node.Name).ToList();
        var hasMoved = seen.Histories.SelectMany(history => history.Runs)
            .Any(run => run.Drain.Moved.Count > 0 && seen.Now - run.Ended < s_afterRollout);
        return hasMoved && nodes.Count > 1 && nodes.FindAll(node => services.On(node).Count > 0) is [var only]
            && services.On(only).Count > 1
            ? $"all services run on {only}. See their preferred nodes: pcs resource relocate show"
            : null;
    }

    // The command needs dnf.
    private static bool DoesUpdateHelp(NodeView node, RebootNeed need) =>
        PackageSet.Parse(node.Published(AttributeNames.Packages))?.Manager != PackageSet.Dpkg
        && need is { Advice: RebootAdvice.RateCves or RebootAdvice.Reboot }
            or { Advice: RebootAdvice.InstallKernel, KernelToInstall: not null };
}
