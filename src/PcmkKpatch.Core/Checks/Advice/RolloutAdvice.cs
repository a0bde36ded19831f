namespace PcmkKpatch.Core.Checks;

/// <summary>How to let a rollout begin or continue. It leaves out the steps that you have taken already.</summary>
/// <param name="View">The cluster.</param>
/// <param name="Token">The token, or null.</param>
/// <param name="Histories">The last runs of each node.</param>
public sealed record RolloutAdvice(ClusterView View, Token? Token, IReadOnlyList<NodeHistory> Histories)
{
    private const string Continue = "pcmk-kpatch resume";
    private const string Resume = $"let the rollout continue: {Continue}";
    private const string Clear = "pcmk-kpatch quarantine --clear";

    private const string ReplacePatch = "If the patch is the cause, replace or remove it on all nodes, or the next "
        + "node loads it";

    /// <summary>The patches that no node loads.</summary>
    public IReadOnlyList<Quarantine> Quarantines { get; init; } = [];

    /// <summary>The patch that a run on this node would choose. Null if that is not known.</summary>
    public PatchModule? Installed { get; init; }

    /// <summary>The requested update, or null.</summary>
    public UpdateRequest? Update { get; init; }

    /// <summary>The run that has halted the rollout. Null if its node has not published it.</summary>
    public RunSummary? HaltingRun => Histories.Where(history => history.Node == Token?.Node)
        .SelectMany(history => history.Runs).FirstOrDefault(run => run.Id == Token!.Run);

    private IEnumerable<NodeView> Members => View.Nodes.Where(node => node.IsMember);

    /// <summary>If there is no token.</summary>
    public string HowToAllow()
    {
        const string Allow = "allow the rollout: pcmk-kpatch resume";
        var lastRuns = Histories.SelectMany(history => history.Runs.Take(1)).ToList();
        if (lastRuns.Exists(run => !run.IsGood && !run.IsPostponed))
            return $"see why an earlier run has failed: pcmk-kpatch report. Then {Allow}";
        var isTried = lastRuns.Exists(run => run.IsGood)
            || Members.All(node => !node.IsInService || RehearsalOutcome.On(node) is { IsGood: true });
        return isTried ? Allow : $"first rehearse it, which moves services: pcmk-kpatch rehearse. Then {Allow}";
    }

    /// <summary>If the rollout is halted.</summary>
    public string HowToContinue()
    {
        if (Token!.IsFailedRehearsal)
            return TokenChecks.HowToRehearseAgain;
        if (Quarantines.Any(bad => HaltingRun?.Build is not { } build || build == bad.Build))
            return $"no node loads the quarantined patch again, so {Resume}";
        var (verdict, node) = (EnumText.Parse<Verdict>(HaltingRun?.Verdict ?? ""), Token.FailedNode!);
        var isChangeBad = verdict is Verdict.RebootFailed or Verdict.Unhealthy or Verdict.TrialFailed;
        var isOpen = Update is not null && Update.Id == HaltingRun?.Update;
        var mayUndo = HaltingRun is { IsUndo: false } run && (isOpen ? !Update!.AsksForHook : run.Updated > 0);
        if (mayUndo && verdict is Verdict.Unhealthy or Verdict.TrialFailed)
            return ParkedAdvice.HowToUndo;
        if (mayUndo && verdict == Verdict.ResourcesMissing)
            return $"{FindFirstStep(verdict, node, hasPatch: false)}. Then {Resume}. Or {ParkedAdvice.HowToUndo}";
        // With "resume" alone, a node would be drained for the same again.
        if (isChangeBad && isOpen)
        {
            var first = Update!.Kind == UpdateKind.Approved
                ? "first give all nodes an approved file without this update, or they request it again. Then "
                : "";
            return $"{first}withdraw the update, so that no node gets it again: pcmk-kpatch update --cancel && "
                + Continue;
        }

        var step = FindFirstStep(verdict, node, hasPatch: HaltingRun?.Patch is not null);
        return step is null ? Resume : $"{step}. Then {Resume}";
    }

    /// <summary>If a patch is quarantined.</summary>
    public string HowToEndQuarantine()
    {
        var lacking = Members.Count(node => !Quarantines.All(bad => HasSuccessor(node, bad)));
        if (lacking == 0)
            return $"all nodes have a newer patch, so end the quarantine: {Clear}";
        if (lacking < Members.Count() || (Installed is { } patch && Quarantines.All(bad => IsNewer(patch, bad))))
            return $"a newer patch is installed. When all nodes have it in force, end the quarantine: {Clear}";
        return "install a newer patch on all nodes. To see whether this one was the cause, and what to do if not: "
            + "pcmk-kpatch quarantine";
    }

    // What to look at after a run with this verdict. Null if there is nothing to fix.
    private static string? FindFirstStep(Verdict? verdict, string node, bool hasPatch) => verdict switch
    {
        Verdict.Aborted => null,
        Verdict.LoadRefused => $"on {node}, see why the kernel does not have the patch: journalctl -k -b. "
            + ReplacePatch,
        Verdict.Unhealthy or Verdict.TrialFailed or Verdict.ReversalStalled =>
            $"on {node}, see what went wrong: journalctl -b -p warning" + (hasPatch ? $". {ReplacePatch}" : ""),
        Verdict.Stalled => "see which tasks did not leave the old code: pcmk-kpatch report. Stop them, or wait until "
            + "the node is less busy",
        Verdict.NodeDown or Verdict.RebootFailed => $"on {node}, see how its last boot ended: journalctl -k -b -1",
        Verdict.ResourcesMissing => "see which resources did not return, and fix that: crm_mon -1rf",
        Verdict.DrainFailed => "see which resources did not move, and fix that: pcmk-kpatch report",
        Verdict.NotPersisted => $"on {node}, see why the patch is not loaded at boot: pcmk-kpatch check",
        Verdict.UpdateFailed => $"on {node}, see what was reported, and fix that: pcmk-kpatch report",
        Verdict.HookFailed => $"on {node}, see the calls of the hook: journalctl -u pcmk-kpatch-run. Do by hand what "
            + "it could not do",
        Verdict.JournalLost => $"on {node}, check the disk: df -h /var/lib/pcmk-kpatch",
        _ => "see what has happened, and fix its cause: pcmk-kpatch report",
    };

    private bool HasSuccessor(NodeView node, Quarantine bad) => (node.Published(AttributeNames.Patch) ?? "").Split(' ')
        .Any(name => PatchOrder.Compare(name, bad.Patch) > 0 || (name == Installed?.Name && IsNewer(Installed, bad)));

    // "release" does not know the name of the patch that it quarantines, but a run with that build does.
    private bool IsNewer(PatchModule patch, Quarantine bad)
    {
        var run = Histories.SelectMany(history => history.Runs).FirstOrDefault(one => one.Build == bad.Build);
        return !patch.IsBuild(bad.Build) && PatchOrder.Compare(patch.Name, run?.Patch ?? bad.Patch) > 0;
    }
}
