namespace PcmkKpatch.Core.Changes;

/// <summary>A hold, or a similar reason, may keep a patch from a node for a while. But not for good.</summary>
public static class PatchDelay
{
    private static readonly TimeSpan s_longest = TimeSpan.FromDays(14);

    // That long after min_age has ended and a window has opened, the wait is not a planned one any more.
    private static readonly TimeSpan s_week = TimeSpan.FromDays(7);

    /// <summary>Notes since when a patch is due. A newer one that replaces it has waited just as long.</summary>
    public static FirstSeen Note(FirstSeen before, KernelView kernel, bool isDue, DateTimeOffset now) =>
        before.With(FirstSeen.Due, isDue ? $"{kernel.Release} {kernel.InForce}" : null, now);

    /// <summary>With patch=package, an offer counts, too: only a worker takes it, and none may have started.</summary>
    public static bool IsDue(KernelView kernel, PatchChoice patch, string? offered, Policy policy) =>
        DueWork.Find(reboot: null, patch, kernel).Count > 0
        || (offered is not null && Parameters.IsPackage(policy.Patch) && policy.Approved is null);

    /// <param name="seen">What <see cref="Note"/> returned.</param>
    /// <param name="offered">The package with a newer patch that dnf offers. Null if there is none.</param>
    /// <param name="policy">The agent's parameters.</param>
    /// <param name="now">The time.</param>
    public static Issue? Check(FirstSeen seen, string? offered, Policy policy, DateTimeOffset now)
    {
        if (seen[FirstSeen.Due] is { Since: var since })
        {
            var (timetable, ripe) = (policy.Timetable(), since + policy.MinAge);
            var first = timetable.Windows.NextOpening(ripe, timetable.Zone) ?? ripe;
            var isLate = now - since >= s_longest && now - first >= s_week;
            return isLate ? Catalogue.PatchOverdue.With(TimeText.Utc(since)) : null;
        }

        // With any other value, the agent installs the patch, or you have chosen it.
        var isInstalledByYou = policy.Patch == Parameters.Defaults.Patch && policy.Approved is null;
        return offered is not null && isInstalledByYou ? Catalogue.KernelPatchNotInstalled.With(offered) : null;
    }

    /// <summary>What a node has published about that. Null if nothing, or if it has got a patch since.</summary>
    public static Issue? FindPublished(NodeView node, string text)
    {
        if (!node.HasJoined || NodeFindings.Parse(text) is not { Issues: [var issue] } found
            || found.At < FirstSeen.LastChange(node[AttributeNames.Since]))
            return null;
        // You have just installed it.
        var isOver = issue.Id == Catalogue.KernelPatchNotInstalled.Id && NodeState.Parse(node.State).IsDue == true;
        return isOver ? null : issue;
    }
}
