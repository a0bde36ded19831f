namespace PcmkKpatch.Core.Steps;

/// <summary>
/// Keeps the patch of a run, and the patches that the node had before it. If the run fails and the node boots its old
/// kernel, it gets those back (law 13).
/// </summary>
public sealed class PatchKeeper(NodePorts ports)
{
    private static readonly TimeSpan s_poll = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Copies the patches that are in force. Every node does this when it checks itself, because the package of the
    /// next patch deletes their files before the next run begins.
    /// </summary>
    public IReadOnlyList<FormerPatch> KeepPatchesInForce(Policy policy, KernelView kernel)
    {
        var newest = kernel.InForce.Split(' ');
        List<FormerPatch> patches =
        [
            .. kernel.Patches.Where(patch => patch is { InForce: true, BuildId: not null })
                .Where(patch => newest.Contains(patch.Name))
                .Select(patch => new FormerPatch(patch.Name, patch.BuildId!))
                .OrderBy(patch => patch.Name, StringComparer.Ordinal),
        ];
        foreach (var patch in patches.Where(patch => ports.Copies.Find(patch.BuildId) is null))
        {
            if (FindOriginal(patch, policy, kernel.Release) is { } module)
                _ = ports.Copies.Keep(module);
        }

        return patches;
    }

    /// <summary>Before the drain: copies all that the run needs, and notes what the node has now.</summary>
    /// <returns>False if the file of its patch is gone, or is another build now.</returns>
    public bool PrepareRun(Run run, KernelView kernel)
    {
        var patch = run.Work.Patch;
        // A package is only installed on the drained node.
        if (patch is { Package: null } && !ports.Copies.Keep(patch))
            return false;
        var before = run.Policy.Persist == Persist.No ? [] : KeepPatchesInForce(run.Policy, kernel);
        var build = patch?.BuildId ?? "";
        ports.Copies.WriteFallback(before.Count == 0
            ? null
            : new Fallback(run.Boot, kernel.Release, before, build, run.Policy.Loader, run.Policy.TransitionTimeout));
        ports.Copies.DeleteExcept([build, .. before.Select(former => former.BuildId)]);
        return true;
    }

    /// <summary>An undo has taken back the patch in force. So the next boot gets the one of this run instead.</summary>
    public void FallBackToOwnPatch(Run run)
    {
        var (patch, policy) = (run.Work.Patch, run.Policy);
        ports.Copies.WriteFallback(patch is null || policy.Persist == Persist.No || !ports.Copies.Keep(patch)
            ? null
            : new Fallback(
                run.Boot, patch.Release, [new(patch.Name, patch.BuildId)], Replacement: "", policy.Loader,
                policy.TransitionTimeout));
    }

    /// <summary>The run has succeeded. If this cannot be noted, the next boot notices it.</summary>
    public void NoteSuccess() => _ = Fact.Try(() =>
    {
        if (ports.Copies.ReadFallback() is { State: FallbackState.Needed } fallback)
            ports.Copies.WriteFallback(fallback with { State = FallbackState.Replaced });
        return true;
    });

    /// <summary>
    /// At boot, if kpatch.service is missing or disabled: loads the patches that a run has persisted. Like that
    /// service, it loads nothing while a patch is on probation (law 7). If a load fails, that patch is due again.
    /// </summary>
    /// <param name="sleep">Waits for that time.</param>
    /// <returns>What it has done, for the log. It does not throw, because the former patch may be needed.</returns>
    public IReadOnlyList<string> LoadPersisted(Action<TimeSpan> sleep)
    {
        List<string> done = [];
        var failure = Attempt.Run(() =>
        {
            var kernel = ports.Kernel.Read();
            if (kernel.Patches.Count > 0 || ports.Probation.Read() is not null)
                return;
            List<string> bad = [.. ports.Probation.ReadQuarantined(), .. ports.Holds.ReadLastKnownQuarantines()];
            foreach (var module in ports.Boot.FindLeftToUs(kernel.Release).Where(one => !bad.Contains(one.BuildId)))
            {
                var why = Load(module, Loader.Kernel, Parameters.Defaults.TransitionTimeout, sleep);
                done.Add(why is null ? $"{module.Name} is in force again" : $"{module.Name} was not loaded: {why}");
            }
        });
        return failure is null ? done : [.. done, $"the patch for this boot was not loaded: {failure}"];
    }

    /// <summary>
    /// At boot, after that and before the cluster starts: loads the patches that the node had before a run that failed.
    /// It never replaces a patch in force, and it only tries once.
    /// </summary>
    /// <param name="sleep">Waits for that time.</param>
    /// <returns>What it has done, for the log. Null if there was nothing to do.</returns>
    public string? RestoreAtBoot(Action<TimeSpan> sleep)
    {
        var kernel = ports.Kernel.Read();
        if (ports.Copies.ReadFallback() is not { Problem: null } fallback || fallback.Release != kernel.Release
            || fallback.Boot == ports.Host.BootId)
            return null;
        if (kernel.Patches.Count > 0)
        {
            NoteSuccess();
            return null;
        }

        var crashed = ports.Probation.Read()?.BuildId;
        List<string?> bad = [crashed, .. ports.Probation.ReadQuarantined(), .. ports.Holds.ReadLastKnownQuarantines()];
        var isNeeded = fallback.State == FallbackState.Needed || fallback.Replacement == crashed
            || (fallback.State == FallbackState.Replaced && bad.Contains(fallback.Replacement));
        var patches = fallback.Patches.Where(patch => !bad.Contains(patch.BuildId)).ToList();
        return isNeeded && patches.Count > 0
            ? Restore(fallback with { Boot = ports.Host.BootId }, patches, sleep)
            : null;
    }

    /// <summary>Why the last boot did not restore the patches. Null if there is nothing to report.</summary>
    /// <param name="readNode">Gives the name of this node. The cluster may not know it yet.</param>
    public Notice? FindFailure(Func<string> readNode) => ports.Copies.ReadFallback() is { Problem: { } problem }
        ? new Notice(Event.PatchNotRestored, readNode(), problem)
        {
            Run = ports.Journal.Read().Run ?? ports.Journal.ReadLast(),
        }
        : null;

    /// <summary>You were notified of <see cref="FindFailure"/>.</summary>
    public void ForgetFailure() => ports.Copies.WriteFallback(null);

    private PatchModule? FindOriginal(FormerPatch patch, Policy policy, string release)
    {
        if (ports.Copies.FindInstalled(patch.BuildId, release) is { } installed)
            return installed;
        return Parameters.PatchPath(policy.Patch, release) is not null
            && ports.Kernel.Choose(policy.Patch, release) is PatchChoice.Found { Module: var named }
            && named.IsBuild(patch.BuildId) ? named : null;
    }

    private string Restore(Fallback fallback, List<FormerPatch> patches, Action<TimeSpan> sleep)
    {
        var names = string.Join(", ", patches.Select(patch => patch.Name));
        string Failure(string why) => $"this node had {names} before its last run, but is without it now: {why}";
        // If the load crashes the node, the next boot must not repeat it.
        ports.Copies.WriteFallback(fallback with { Problem = Failure("it was interrupted when it loaded it at boot") });
        if (patches.Select(patch => Load(patch, fallback, sleep)).FirstOrDefault(why => why is not null) is { } why)
        {
            ports.Copies.WriteFallback(fallback with { Problem = Failure(why) });
            return Failure(why);
        }

        // If they cannot be persisted again, each boot has to come here.
        var isAtBoot = Fact.Try(() => HandOver(patches)).IsKnown(out var isDone, out _) && isDone;
        ports.Copies.WriteFallback(fallback with { State = isAtBoot ? FallbackState.Restored : FallbackState.Needed });
        return $"{names} is in force again, as before the last run";
    }

    private string? Load(FormerPatch patch, Fallback fallback, Action<TimeSpan> sleep) =>
        ports.Copies.Find(patch.BuildId) is { } module
            ? Load(module, fallback.Loader, fallback.TransitionTimeout, sleep)
            : "its file was gone before pcmk-kpatch could copy it";

    // Null if the patch is in force, otherwise why not.
    private string? Load(PatchModule module, Loader loader, TimeSpan limit, Action<TimeSpan> sleep)
    {
        var answer = ports.Kernel.Load(module, loader);
        var loaded = WaitForTransition(module.Name, limit, sleep);
        if (loaded is { InForce: true })
            return null;
        var why = answer.Words.Length > 0
            ? answer.Words
            : "its patch transition did not end, or the kernel does not have it";
        if (loaded is { Enabled: true })
            ports.Kernel.Disable(module.Name);
        if (WaitForTransition(module.Name, limit, sleep) is not null)
            return $"{why}. It could not be reversed: reboot this node";
        // A module that is left over would prevent the next run.
        if (ports.Kernel.Read().Modules.Contains(module.Name))
            ports.Kernel.Remove(module.Name);
        return why;
    }

    // Returns the patch as it is then. Null if the kernel does not have it.
    private LivePatch? WaitForTransition(string name, TimeSpan limit, Action<TimeSpan> sleep)
    {
        for (var waited = TimeSpan.Zero; ; waited += s_poll)
        {
            var patch = ports.Kernel.Read().Patch(name);
            if (patch is null or { InForce: true } || waited >= limit)
                return patch;
            sleep(s_poll);
        }
    }

    // From the next boot on, they are loaded like any persisted patch. So "kpatch uninstall" works as always.
    private bool HandOver(List<FormerPatch> patches)
    {
        if (ports.Probation.Read() is { } crashed && ports.Boot.RemoveBuilds([crashed.BuildId]) is not null)
            return false;
        var modules = patches.ConvertAll(patch => ports.Copies.Find(patch.BuildId)!);
        var names = modules.ConvertAll(module => Path.GetFileName(module.Path));
        return modules.TrueForAll(module =>
        {
            var boot = ports.Boot.Read(module);
            return boot.Modules.All(path => names.Contains(Path.GetFileName(path)))
                && (boot.HasModule || (ports.Boot.Stage(module) ?? ports.Boot.Commit(module)) is null)
                && (boot.IsEnabled || ports.Boot.Enable(module) is null);
        });
    }
}
