namespace PcmkKpatch.Core.Checks;

/// <summary>No run has failed, but a change has turned out to be bad, or a node has missed one.</summary>
public sealed partial class Adviser
{
    private const string Manual = "/usr/share/pcmk-kpatch/docs";

    // No run is under way, and none has left anything to answer first.
    private bool IsAtRest => Token is null or { State: TokenState.Free };

    /// <summary>What to do about a change that fails after its last run. Null if none does.</summary>
    public static Advice? FindLateFailure(Situation seen) => new Adviser(seen).AboutLateFailure();

    private Advice? AboutLateFailure()
    {
        var watch = _seen.Watch;
        // Any other request must first be withdrawn, and an undo is the answer already.
        if (!IsAtRest || (_seen.Update is { } request && request.Id != watch?.Last.Update))
            return null;
        if (_seen.FailingService is { } failing)
        {
            const string Otherwise = "otherwise, fix the service. Then \"pcs resource cleanup\" ends this advice";
            var back = ListStepsBack(watch!);
            if (back is [Step.Look only])
                back = [only with { Instead = new Step.Fix(Otherwise, failing.Id, null) }];
            return new(failing.Why, back) { ExplainsOutage = true };
        }

        foreach (var (node, crashes) in _seen.FindCrashes().Where(one => !_seen.Resumed.Contains(one.Crashes.Id)))
        {
            var isChanged = watch?.Precedes(node, crashes) == true;
            if (!isChanged && crashes.Patches.Count == 0)
                continue;
            var what = isChanged ? watch!.Name : string.Join(", ", crashes.Patches);
            var other = new Step.Look("if it was a power cut or a fence, \"pcmk-kpatch resume\" ends this advice");
            var steps = isChanged ? ListStepsBack(watch!) : [ToRemovePatch()];
            steps[^1] = steps[^1] with { Instead = steps[^1].Instead ?? other };
            var search = new Step.Look($"on {node}, see how it crashed, {Catalogue.WhereCrashesAre}");
            return new(Catalogue.ChangeCrashing.With(node, what).Why, [search, .. steps]);
        }

        return null;
    }

    private List<Step> ListStepsBack(ChangeWatch watch)
    {
        if (watch.Last.Update is not { } id)
            return [watch.Last.NewKernel is null ? ToRemovePatch() : ToLeaveKernel()];
        return (_seen.Log.Find(id)?.Kind ?? _seen.Update?.Kind) is UpdateKind.Hook or UpdateKind.HookAndReboot
            ? [new Step.Look("if the update is the cause, take back what your hook has done")]
            : ListStepsToUndo(s_undo with { Words = "if the update is the cause, take it back" }, View, _seen.Votes);
    }

    private static Step.Look ToRemovePatch() =>
        new($"if the patch is the cause, follow \"Remove a patch\" in {Manual}/troubleshooting.md");

    private static Step.Look ToLeaveKernel() =>
        new($"if the kernel is the cause, follow \"Reboot by hand\" in {Manual}/update.md");

    // A node that is not in service cannot take part, so "status" only names it.
    private Advice? AboutNodeThatDiffers()
    {
        if (!IsAtRest || _seen.Update is not null || ClusterChecks.Check(View).Any())
            return null;
        var withAgent = View.FindNodesWithAgent();
        if (FindNotTakenBack().Where(withAgent.Contains).ToList() is [_, ..] stale)
            return new($"{string.Join(", ", stale)} still has the update that you have taken back", s_undo);
        return _seen.Behind.Where(withAgent.Contains).ToList() is [_, ..] behind
            ? new(Catalogue.FleetBehind.With(behind).Why, new Step.Update("bring it level", UpdateKind.CatchUp))
            : null;
    }

    private IEnumerable<string> FindNotTakenBack() =>
        _seen.Log.Entries.LastOrDefault(entry => entry.IsFinished) is { TakenBack.Count: > 0 } undo
            ? View.Nodes.Select(node => node.Name).Except(undo.Done)
                .Where(node => _seen.Reports.Of(node)?.Has.Update == undo.Undoes)
            : [];
}
