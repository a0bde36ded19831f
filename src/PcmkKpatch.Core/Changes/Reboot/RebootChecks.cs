namespace PcmkKpatch.Core.Changes;

/// <summary>May this node reboot into its newer kernel?</summary>
public static class RebootChecks
{
    // The next monitor starts the check.
    private static readonly TimeSpan s_timeToCheck = TimeSpan.FromMinutes(10);

    /// <summary>
    /// If the node has already run the new kernel, you have started the old one again, maybe because the new one was
    /// bad.
    /// </summary>
    public static IEnumerable<Issue> CheckFirstTime(BootKernel planned, Run? last, string node)
    {
        if (last?.NewestKernel == planned.To)
            yield return Catalogue.RebootAgain.With(node, planned.To, planned.From);
    }

    /// <summary>All nodes should start the same kernel, so that the rollout ends with equal nodes.</summary>
    public static IEnumerable<Issue> CheckSameKernel(BootKernel planned, ClusterView view)
    {
        // Only a node with the agent publishes its next kernel, and is rebooted.
        var withAgent = view.FindNodesWithAgent();
        var members = view.Nodes.Where(node => node is { IsMember: true, Online: true } && node.Name != view.LocalNode);
        foreach (var node in members.Where(node => withAgent.Contains(node.Name)))
        {
            var published = node[AttributeNames.NextKernel];
            var next = published.Length > 0 ? published : "an unknown kernel";
            var isDone = node[AttributeNames.Kernel] == planned.To;
            if (next != planned.To && !isDone)
                yield return Catalogue.RebootOtherKernel.With(node.Name, next, planned.To);
        }
    }

    /// <summary>
    /// If the new kernel's patch can only be loaded in a later run, the node is drained once more for it.
    /// </summary>
    /// <param name="planned">The reboot.</param>
    /// <param name="choice">The patch for the new kernel.</param>
    /// <param name="policy">The agent's parameters.</param>
    /// <param name="node">The node.</param>
    public static IEnumerable<Issue> CheckPatch(BootKernel planned, PatchChoice choice, Policy policy, string node)
    {
        var reason = choice switch
        {
            PatchChoice.Unusable unusable => unusable.Why.Why,
            PatchChoice.Found { Module: var patch } when patch.Release != planned.To =>
                $"{patch.Path} was built for kernel {patch.Release}",
            // With patch=package, the run installs what dnf offers.
            PatchChoice.None when !Parameters.IsPackage(policy.Patch) => "none is installed",
            _ => null,
        };
        if (reason is not null)
            yield return Catalogue.RebootWithoutPatch.With(node, planned.To, reason);
    }

    /// <summary>What you are told about the answer of a node: each of these once for a kernel.</summary>
    public static IEnumerable<Notice> FindNotices(RebootNeed need, string node, string kernel)
    {
        var why = need.Message;
        if (need.HaveEnded)
            yield return new Notice(Event.PatchesEnded, node, why) { Problem = kernel };
        if (need.HasSevereCves || need is { Answer: RebootAnswer.Reboot, HaveEnded: false })
            yield return new Notice(Event.RebootAdvised, node, why) { Problem = $"{kernel} {need.Answer.Word()}" };
    }

    /// <summary>With reboot=needed, it must be known whether the reboot can wait.</summary>
    public static IEnumerable<Issue> CheckNeed(Policy policy, ClusterView view, DateTimeOffset now)
    {
        if (policy.Reboot != KernelReboot.Needed
            || view.Local is not { } node
            || RebootNeed.Of(node) is not { Answer: RebootAnswer.Unknown } need)
            yield break;
        var changed = FirstSeen.LastChange(node[AttributeNames.Since]);
        // After the cluster was started here, nothing is published yet.
        yield return changed is null || (need.IsOutdated && now - changed < s_timeToCheck)
            ? Catalogue.RebootNeedUnchecked.With(node.Name)
            : Catalogue.RebootNeedUnknown.With(node.Name, need.Why);
    }
}

/// <summary>The kernel that a node starts at its next boot.</summary>
/// <param name="Release">Its release.</param>
/// <param name="Support">Whether the vendor supports live patching it.</param>
/// <param name="Offered">The live patches that dnf offers for it. A known null means that dnf is not installed.</param>
public sealed record NextKernelView(
    string Release, KernelSupport Support, Fact<IReadOnlyList<OfferedPatch>?> Offered);

/// <summary>Would the next boot be a mistake? It may be months after the kernel was installed.</summary>
public static class NextKernelChecks
{
    public static IEnumerable<Issue> Check(
        string running, Fact<IReadOnlyList<OfferedPatch>?> offered, Fact<NextKernelView> next, Policy policy)
    {
        if (!next.IsKnown(out var kernel, out var unknown))
        {
            yield return Catalogue.KernelNextUnknown.With(unknown);
            yield break;
        }

        if (kernel.Release == running)
            yield break;
        // If only the older kernel has live patches, kernel.no-patches tells you to boot it.
        var isAdvised = offered.OrNull() is { Count: 0 } && FindWhyNoPatches(kernel) is null;
        if (!isAdvised && KernelRelease.IsNewer(running, than: kernel.Release))
            yield return Catalogue.KernelNextOlder.With(kernel.Release, running);
        if (FindWhyNoPatches(kernel) is not { } reason)
            yield break;
        var issue = Catalogue.KernelNextWithoutPatches.With(kernel.Release, reason);
        if (policy.Levels(policy.Drain).Weigh(issue) is { } weighed)
            yield return weighed;
    }

    /// <summary>
    /// Why no live patch for the kernel is known. Null if there are some, or if dnf is not installed.
    /// </summary>
    public static string? FindWhyNoPatches(NextKernelView kernel)
    {
        if (kernel.Support.State == SupportState.Unsupported)
            return kernel.Support.Why;
        if (!kernel.Offered.IsKnown(out var offers, out var unknown))
            return unknown;
        return offers is { Count: 0 } ? "no package contains one" : null;
    }
}
