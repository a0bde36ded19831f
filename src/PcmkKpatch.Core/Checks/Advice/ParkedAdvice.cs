namespace PcmkKpatch.Core.Checks;

/// <summary>
/// What to do with a parked node: one command, which is safe where you read it. A reboot is the usual way out, but not
/// always safe or useful.
/// </summary>
public static class ParkedAdvice
{
    public const string HowToUndo = "take the update back: pcmk-kpatch update --undo";

    /// <param name="token">The token of the parked node.</param>
    /// <param name="view">The cluster. Null if the advice must not change with it, as in a notice.</param>
    /// <param name="requested">The update that the other nodes are still to get. Null if there is none.</param>
    public static string Find(Token token, ClusterView? view = null, UpdateKind? requested = UpdateKind.All)
    {
        var (node, failure) = (token.Node, token.Failure!);
        if (failure.Suspect == Suspect.HalfUpdate)
            return $"fix that cause, and repeat the update. On {node}: pcmk-kpatch update --repair";
        var isUpdated = token.Use == TokenUse.Update;
        if (isUpdated && requested is UpdateKind.Hook or UpdateKind.HookAndReboot)
            return $"leave {node} parked, and withdraw the update for the other nodes: pcmk-kpatch update --cancel";
        if (isUpdated && requested is not null)
            return HowToUndo;
        if (FindObstacle(node, failure, view) is { } obstacle)
            return $"do not reboot {node} yet, because that is not safe. {obstacle}";
        if (failure.StartsSameKernel)
        {
            return $"make the former kernel of {node} the default with grubby, or choose it at the console. Then "
                + $"reboot it: {HowToReboot(node, view)}";
        }

        var when = view is null ? "when all other nodes are online, " : "";
        var first = isUpdated ? $"if a package from dnf is the cause, {HowToUndo}. Otherwise, " : "";
        return $"{first}{when}reboot {node}. It then returns to service by itself: {HowToReboot(node, view)}";
    }

    // On another node, the plain command would reboot the one that has the services.
    private static string HowToReboot(string node, ClusterView? view) =>
        view?.LocalNode == node ? "systemctl reboot" : $"ssh {node.AsWord()} systemctl reboot";

    // What to do before a reboot. Null if nothing is known to be in its way.
    private static string? FindObstacle(string node, Failure failure, ClusterView? view)
    {
        if (view is not null && ClusterChecks.Check(view).FirstOrDefault() is { } issue)
            return $"First fix that {issue.Why}: {issue.Remedy}";
        if (failure.KeepsServices && view?.ActiveOn(node) is not [])
        {
            return "First let another node run its services, and clean up their failures. If they do not leave then, "
                + "put it in standby. To see them: crm_mon -1rf";
        }

        // Root types what is shown, so the words come from the catalogue.
        if (failure.RollbackRefusedBy is not { } id)
            return null;
        // The view shows that this has passed.
        if (view is not null && id.StartsWith("cluster.", StringComparison.Ordinal))
            return null;
        var kind = Catalogue.Find(id);
        var remedy = id.StartsWith("reboot.", StringComparison.Ordinal)
            ? (kind.Command ?? kind.Remedy).Replace("{node}", node, StringComparison.Ordinal)
            : kind.Remedy;
        var isComplete = remedy.Length > 0 && !remedy.Contains('{', StringComparison.Ordinal);
        return "First fix what has prevented its rollback"
            + (isComplete ? $": {remedy}" : $". To see how, run on {node}: pcmk-kpatch check")
            + $". After that, reboot {node}";
    }
}
