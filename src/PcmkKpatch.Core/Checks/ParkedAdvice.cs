namespace PcmkKpatch.Core.Checks;

/// <summary>What to do with a parked node. A reboot is the usual way out, but not always safe or useful.</summary>
public static class ParkedAdvice
{
    /// <summary>The reason begins with this if the packages of an update are not as they should be.</summary>
    public const string AfterUpdate = "the update has failed: ";

    private const string NotRebooted = "; not rebooted, because ";

    /// <summary>The reason of a run whose rollback this issue prevents.</summary>
    public static string DescribeRefusedRollback(string reason, Issue issue) => $"{reason}{NotRebooted}{issue}";

    /// <param name="node">The parked node.</param>
    /// <param name="reason">Why it is parked.</param>
    /// <param name="view">The cluster. Null if the advice must not change with it, as in a notice.</param>
    public static string Find(string node, string reason, ClusterView? view = null)
    {
        if (reason.StartsWith(AfterUpdate, StringComparison.Ordinal))
        {
            return $"on {node}, fix the cause, and run a failed scriptlet again with dnf reinstall. Then return it to "
                + "service, and let it finish its update: pcmk-kpatch abort && pcmk-kpatch resume";
        }

        var reboot = $"on {node}: systemctl reboot. Only if you trust its kernel, run there instead: pcmk-kpatch abort";
        if (FindObstacle(node, reason, view) is { } obstacle)
            return $"do not reboot {node} yet, because that is not safe. {obstacle}. After that, run {reboot}";
        var look = $"on {node}, see what its kernel has reported: journalctl -k -b";
        if (StartsSameKernel(reason))
            look += ". Make its former kernel the default: grubby --set-default /boot/vmlinuz-RELEASE";
        return view is null
            ? $"{look}. Bring all other nodes online, then run {reboot}"
            : $"{look}. Then run {reboot}";
    }

    // What to do before a reboot. Null if nothing is known to be in its way.
    private static string? FindObstacle(string node, string reason, ClusterView? view)
    {
        if (view is not null && ClusterChecks.Check(view).FirstOrDefault() is { } issue)
            return $"First fix that {issue.Why}: {issue.Remedy}";
        if (!reason.Contains(NotRebooted, StringComparison.Ordinal))
            return null;
        // Only the id is taken from the reason. Root types what is shown, so the words come from the catalogue.
        var id = reason[(reason.LastIndexOf('(') + 1)..].Split(')')[0];
        // The view shows that this has passed.
        if (view is not null && id.StartsWith("cluster.", StringComparison.Ordinal))
            return null;
        var kind = Catalogue.Find(id);
        var remedy = id.StartsWith("reboot.", StringComparison.Ordinal)
            ? (kind.Command ?? kind.Remedy).Replace("{node}", node, StringComparison.Ordinal)
            : kind.Remedy;
        var isComplete = remedy.Length > 0 && !remedy.Contains('{', StringComparison.Ordinal);
        return "First fix what has prevented its rollback"
            + (isComplete ? $": {remedy}" : $". To see how, run on {node}: pcmk-kpatch check");
    }

    // A node that has crashed is only parked if it runs its new kernel again.
    private static bool StartsSameKernel(string reason) =>
        reason.Contains("; rebooted, but it started ", StringComparison.Ordinal)
        || reason.Contains(" crashed in phase ", StringComparison.Ordinal);
}
