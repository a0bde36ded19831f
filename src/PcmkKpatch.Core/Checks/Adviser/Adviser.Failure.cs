namespace PcmkKpatch.Core.Checks;

/// <summary>A run has failed: its node is parked, the rollout is halted, or its patch is quarantined.</summary>
public sealed partial class Adviser
{
    private const string ReplacePatch = "If the patch is the cause, replace or remove it on all nodes, or the next "
        + "node loads it";

    private static readonly Step.Update s_undo = new("take the update back", UpdateKind.Undo);

    /// <summary>What to do with a parked node. A reboot is the usual way out, but not always safe or useful.</summary>
    /// <param name="token">The token of the parked node.</param>
    /// <param name="requested">The update that the other nodes are still to get. Null if there is none.</param>
    /// <param name="view">The cluster. Null if the advice must not change with it, as in a notice.</param>
    /// <param name="votes">Null if they were not read.</param>
    public static IReadOnlyList<Step> ListStepsForParked(
        Token token, UpdateKind? requested, ClusterView? view = null, VotesView? votes = null)
    {
        var (node, failure) = (token.Node, token.Failure!);
        if (failure.Suspect == Suspect.HalfUpdate)
            return [.. ListStepsToComplete(view), new Step.Repair(node)];
        var isUpdated = token.Use == TokenUse.Update;
        if (isUpdated && requested is UpdateKind.Hook or UpdateKind.HookAndReboot)
            return [new Step.Cancel($"leave {node} parked, and withdraw the update for the other nodes")];
        if (isUpdated && requested is not null)
            return ListStepsToUndo(s_undo, view, votes);
        if (FindWhyNoReboot(node, failure, view) is { } first)
            return [first with { Words = $"do not reboot {node} yet, because that is not safe. {first.Words}" }];
        var when = view is null ? "when all other nodes are online, " : "";
        var reboot = new Step.Reboot(
            $"{when}reboot {node}. It then returns to service by itself", node, IsHere: view?.LocalNode == node);
        if (failure.StartsSameKernel)
            return [new Step.BootFormerKernel(node), reboot with { Words = "reboot it" }];
        if (!isUpdated || failure.Suspect == Suspect.Hook)
            return [reboot];
        var otherwise = reboot with { Words = $"otherwise, {reboot.Words}" };
        return [s_undo with { Words = $"if a package from dnf is the cause, {s_undo.Words}", Instead = otherwise }];
    }

    // A tool has replaced the halted token. This one was made from what the nodes remember, which has no boot id.
    private static bool WasLost(Token halted) => halted.Boot.Length == 0;

    // If the undo would be refused, it is only shown after you have taken the step that lets it begin.
    private static List<Step> ListStepsToUndo(Step undo, ClusterView? view, VotesView? votes)
    {
        if (view is null || !ClusterChecks.CheckForUndo(view, () => votes).Any())
            return [undo];
        var byHand = new Step.Look("when it is back, \"status\" shows the undo. If it stays away, no node can leave "
            + "for that, so go back by hand: find the number of the update in \"dnf history\", and give it to "
            + $"\"dnf history undo\". See \"Take it back by hand\" in {Manual}/update.md");
        return ListStepsToComplete(view).ConvertAll(step => step is Step.Start ? step with { Instead = byHand } : step);
    }

    // A repair is refused before that.
    private static List<Step> ListStepsToComplete(ClusterView? view)
    {
        if (view is null || ClusterChecks.Check(view).FirstOrDefault() is not { } issue)
            return [];
        var down = view.Nodes.Where(node => node is { IsMember: true, Online: false, Pending: false, Unclean: false });
        return issue.Id == Catalogue.ClusterMemberOffline.Id
            ? [.. down.Select(node => BringBack(node.Name))]
            : [FollowRemedy(issue) with { Words = $"first fix that {issue.Why}: {issue.Remedy}" }];
    }

    // What to do before a reboot. Null if nothing is known to be in its way.
    private static Step? FindWhyNoReboot(string node, Failure failure, ClusterView? view)
    {
        if (view is not null && ClusterChecks.Check(view).FirstOrDefault() is { } issue)
            return FollowRemedy(issue) with { Words = $"First fix that {issue.Why}: {issue.Remedy}" };
        if (failure.KeepsServices && view?.ActiveOn(node) is not [])
        {
            var words = "First let another node run its services, and clean up their failures. To see them: "
                + "crm_mon -1rf";
            return new Step.Look(words) { Instead = new Step.Standby(node) };
        }

        // The view shows that an issue of the cluster has passed.
        if (failure.RollbackRefusedBy is not { } id
            || (view is not null && id.StartsWith("cluster.", StringComparison.Ordinal)))
            return null;
        // Root types what is shown, so the words come from the catalogue.
        var kind = Catalogue.Find(id);
        var remedy = id.StartsWith("reboot.", StringComparison.Ordinal)
            ? IssueKind.Complete(kind.Command ?? kind.Remedy, node)
            : IssueKind.Complete(kind.Remedy);
        var how = remedy is null ? $". To see how, run on {node}: pcmk-kpatch check" : $": {remedy}";
        return new Step.Fix($"First fix what has prevented its rollback{how}", id, node)
        {
            Instead = new Step.Reboot($"only after that, reboot {node}", node, IsHere: view?.LocalNode == node),
        };
    }

    // What to look at after a run with this verdict. Null if there is nothing to fix.
    private static string? DescribeSearch(Verdict? verdict, string node, bool hasPatch) => verdict switch
    {
        Verdict.Aborted => null,
        Verdict.LoadRefused => $"on {node}, see why the kernel does not have the patch: journalctl -k -b. "
            + ReplacePatch,
        Verdict.Unhealthy or Verdict.TrialFailed or Verdict.ReversalStalled =>
            $"on {node}, see what went wrong: journalctl -b -p warning" + (hasPatch ? $". {ReplacePatch}" : ""),
        Verdict.Stalled => "see which tasks did not leave the old code: pcmk-kpatch report. Stop them, or wait until "
            + "the node is less busy",
        Verdict.NodeDown or Verdict.RebootFailed =>
            $"on {node}, see how its last boot ended, {Catalogue.WhereCrashesAre}",
        Verdict.ResourcesMissing => "see which resources did not return, and fix that: crm_mon -1rf",
        Verdict.DrainFailed => "see which resources did not move, and fix that: pcmk-kpatch report",
        Verdict.NotPersisted => $"on {node}, see why the patch is not loaded at boot: pcmk-kpatch check",
        Verdict.UpdateFailed => $"on {node}, see what was reported, and fix that: pcmk-kpatch report",
        Verdict.HookFailed => $"on {node}, see the calls of the hook: journalctl -u pcmk-kpatch-run. Do by hand what "
            + "it could not do",
        Verdict.JournalLost => $"on {node}, check the disk: df -h /var/lib/pcmk-kpatch",
        _ => "see what has happened, and fix its cause: pcmk-kpatch report",
    };

    // The worker also notices if a service that is down needs the parked node. What it publishes only decides which of
    // two texts is shown; see WhyOf.
    private Advice AboutParkedNode(Token token, NodeView holder)
    {
        var node = token.Node;
        var outage = _seen.Outage.OrNull();
        var own = node == View.LocalNode ? _seen.Here.ActionRequired : null;
        var issue = own?.IssueId ?? (_seen.Reports.Of(node)?.Doing as Activity.Running)?.Issue;
        if (outage is null && issue != Catalogue.ClusterOutage.Id)
        {
            // Any other issue of a parked node keeps it from its undo.
            var steps = ListStepsForParked(token, _seen.Update?.Kind, View, _seen.Votes);
            // An undo has found nothing to take back there.
            var isTried = _seen.Log.Last is { Kind: UpdateKind.Undo } undo && undo.Ended >= token.Time
                && undo.Done.Contains(node);
            if (isTried && steps is [Step.Update { Instead: Step.Reboot reboot }])
                steps = [reboot with { Words = $"it does not have the update, so reboot {node}" }];
            return AboutUndo(token, issue is null ? null : NodeState.Parse(own?.Why ?? holder.State))
                ?? new($"{node} is parked: {token.Reason}", steps);
        }

        var services = outage is null ? "" : $": {string.Join(", ", outage.Services)}";
        return new(
            $"{node} is parked: {NodeState.Outage}{services}. It is parked because: {token.Reason}",
            new Step.Abort($"only {node} can run them. To start them on its kernel as it is, run on {node}", node));
    }

    private Advice AboutHalt(Token token)
    {
        var steps = ListStepsToContinue(token);
        if (token.WasTakenFromNode && View.Node(token.Node) is { Online: false })
            return new($"halted, and {token.Node} is down: {token.Reason}", [BringBack(token.Node), .. steps]);
        var reason = WasLost(token) ? _seen.FindRun(token.Node, token.Run)?.Reason : null;
        if (steps.Contains(s_undo))
            steps = ListStepsToUndo(s_undo, View, _seen.Votes);
        else if (View.Node(token.FailedNode!) is { Online: false } failed)
            steps.Insert(0, new Step.Start(failed.Name));
        // The reason of a node that has crashed with its patch says what follows from that.
        var run = _seen.FindRun(token.Node, token.Run);
        var build = run?.Verdict == Verdict.NodeDown.Word() ? run.Build : null;
        return new($"halted by {token.Node}: {reason ?? token.Reason}", steps)
        {
            Quarantine = _seen.Quarantines.FirstOrDefault(bad => (bad.Node, bad.Build) == (token.Node, build)),
        };
    }

    private List<Step> ListStepsToContinue(Token token)
    {
        var (failure, run, update) = (token.Failure!, _seen.FindRun(token.Node, token.Run), _seen.Update);
        var verdict = failure.Verdict == Verdict.Undecided
            ? EnumText.Parse<Verdict>(run?.Verdict ?? "")
            : failure.Verdict;
        if (token.IsFailedRehearsal)
            return [new Step.RehearseAgain()];
        // The history does not say which node has failed in a trial.
        if (WasLost(token) && verdict is null or Verdict.TrialFailed
            && token.Node != View.LocalNode && View.Node(token.Node) is { Online: true })
            return [new Step.AskOn(token.Node)];
        if (update is { IsUndo: true } && update.Id != run?.Update)
            return [new Step.Resume("let the undo begin")];
        if (_seen.Quarantines.Any(bad => run?.Build is not { } build || build == bad.Build))
            return [new Step.Resume("no node loads the quarantined patch again, so let the rollout continue")];
        var isOpen = update is not null
            && (run is null ? failure.Suspect is Suspect.Packages or Suspect.Hook : update.Id == run.Update);
        var mayUndo = isOpen
            ? update is { IsUndo: false, AsksForHook: false } && (run is not null || update.Done.Count > 0)
            : run is { IsUndo: false, Updated: > 0 };
        if (mayUndo && verdict is Verdict.Unhealthy or Verdict.TrialFailed)
            return [s_undo];
        // With "resume" alone, a node would be drained for the same again.
        if (isOpen && verdict is Verdict.RebootFailed or Verdict.Unhealthy or Verdict.TrialFailed)
        {
            var file = new Step.Look("first give all nodes an approved file without this update, or they request it "
                + "again");
            var cancel = new Step.Cancel("withdraw the update, so that no node gets it again");
            List<Step> steps = [cancel, new Step.Resume()];
            return update!.Kind == UpdateKind.Approved ? [file, .. steps] : steps;
        }

        // A service may not start on an updated node.
        var isUndoOffered = mayUndo && ListStepsToComplete(View) is []
            && (verdict == Verdict.ResourcesMissing || (verdict == Verdict.DrainFailed && update?.Done.Count > 0));
        var resume = new Step.Resume { Instead = isUndoOffered ? s_undo with { Words = $"or {s_undo.Words}" } : null };
        var hasPatch = run?.Patch is not null || failure.Suspect == Suspect.Patch;
        return DescribeSearch(verdict, failure.Node, hasPatch) is { } words ? [new Step.Look(words), resume] : [resume];
    }

    private Advice? AboutNewQuarantine() => _seen.AreQuarantinesAcknowledged ? null : AboutQuarantine();

    // The vendor's next patch may take weeks. So after "resume", this is only a fact.
    private Advice? AboutQuarantine() => _seen.Quarantines is [var first, ..]
        ? new($"{first.ToIssue().Why}, so that patch is quarantined{DescribeCarriers(first)}", FindStepForQuarantine())
        {
            IsOptional = _seen.AreQuarantinesAcknowledged,
            Quarantine = first,
        }
        : null;

    // Only a reboot takes it out of a kernel.
    private string DescribeCarriers(Quarantine bad)
    {
        var reports = _seen.Reports;
        var nodes = View.Nodes.Select(node => node.Name)
            .Where(node => reports.Of(node)?.Has.Patches.Contains(bad.Patch) == true).ToList();
        return nodes.Count == 0 ? "" : $". It is in force on {string.Join(", ", nodes)} until the next reboot";
    }

    private Step FindStepForQuarantine()
    {
        var members = View.Nodes.Where(node => node.IsMember).ToList();
        var lacking = members.Count(node => !_seen.Quarantines.All(bad => HasSuccessor(node, bad)));
        // The versions that you have taken back must stay bad.
        var clear = new Step.ClearQuarantine
        {
            Patches = _seen.Log.TakenBack.Count == 0 ? [] : [.. _seen.Quarantines.Select(bad => bad.Patch).Distinct()],
        };
        if (lacking == 0)
            return clear;
        if (lacking < members.Count
            || (_seen.InstalledPatch is { } patch && _seen.Quarantines.All(bad => IsNewer(patch, bad))))
        {
            const string Words = "a newer patch is installed. When all nodes have it in force, end the quarantine";
            return clear with { Words = Words };
        }

        const string Inspect = "whether this one was the cause, and what to do if not: pcmk-kpatch quarantine";
        static Step.Fix Install(string when) =>
            new($"{when}install a newer patch on all nodes. To see {Inspect}", Catalogue.PatchQuarantined.Id, null);
        if (_seen.AreQuarantinesAcknowledged)
            return Install("nothing now. When your vendor has one, ");
        // Without a token, "resume" would also allow the first rollout.
        return Install("") with { Instead = Token is null ? null : new Step.Resume("to wait for that patch") };
    }

    private bool HasSuccessor(NodeView node, Quarantine bad) => (node.Published(AttributeNames.Patch) ?? "").Split(' ')
        .Any(name => PatchOrder.Compare(name, bad.Patch) > 0
            || (_seen.InstalledPatch is { } patch && name == patch.Name && IsNewer(patch, bad)));

    // "release" does not know the name of the patch that it quarantines, but a run with that build does.
    private bool IsNewer(PatchModule patch, Quarantine bad)
    {
        var run = _seen.Histories.SelectMany(history => history.Runs).FirstOrDefault(one => one.Build == bad.Build);
        return !patch.IsBuild(bad.Build) && PatchOrder.Compare(patch.Name, run?.Patch ?? bad.Patch) > 0;
    }
}
