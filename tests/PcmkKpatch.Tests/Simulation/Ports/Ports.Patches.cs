namespace PcmkKpatch.Tests.Simulation;

/// <summary>The ports for what is loaded at boot, for the probation, and for the copies of patches.</summary>
internal sealed partial class SimPorts
{
    private int _timers;

    DateTimeOffset? IPackages.ReadArrival(PatchModule patch) => node.Disk.Arrival;

    BootView IBootStore.Read(PatchModule module) => Call("Boot.Read", () => node.Disk.Boot.Read(module));

    string? IBootStore.Stage(PatchModule module) => Words("Boot.Stage", () =>
        node.Disk.HasFile(module) ? node.Disk.Boot.Stage(SimDisk.OriginalOf(module)) : $"{module.Path}: no such file");

    string? IBootStore.Remove(string path) => Words("Boot.Remove", () =>
    {
        world.Laws.DeletesPatch(node, path);
        return node.Disk.Boot.Remove(path);
    });

    string? IBootStore.SetAside(string path) => Words("Boot.Remove", () => node.Disk.Boot.Remove(path));

    string? IBootStore.RemoveBuilds(IReadOnlyCollection<string> builds) => Words("Boot.RemoveBuilds", () =>
    {
        node.Disk.Boot.RemoveBuilds(builds);
        return null;
    });

    string? IBootStore.RestoreBuilds(IReadOnlyCollection<string> except) => Words("Boot.RestoreBuilds", () =>
    {
        node.Disk.Boot.RestoreBuilds(except);
        return null;
    });

    string? IBootStore.Commit(PatchModule module) => Words("Boot.Commit", () =>
    {
        if (node.Disk.Boot.Commit(SimDisk.OriginalOf(module)) is { } failure)
            return failure;
        if (!node.IsBooting)
            world.Laws.Persisted(node, module);
        return null;
    });

    string? IBootStore.Enable(PatchModule module) => Words("Boot.Enable", () => node.Disk.Boot.Enable(module));

    IReadOnlyList<PatchModule> IBootStore.FindLeftToUs(string release) =>
        Call("Boot.FindLeftToUs", () => node.Disk.Boot.FindLeftToUs(release));

    PatchProbation? IProbationStore.Read() => Call("Probation.Read", () => node.Disk.Probation);

    void IProbationStore.Start(PatchProbation probation) =>
        Call("Probation.Start", () => node.Disk.Probation = probation);

    void IProbationStore.SetEnd(PatchProbation probation, TimeSpan duration, TimeSpan uptime, bool awaitsTrial) =>
        Call("Probation.SetEnd", () =>
        {
            node.Disk.Probation = probation with { EndsAt = uptime + duration };
            world.Laws.OnProbation(node, awaitsTrial ? TimeSpan.MaxValue : world.Now + duration);
            // There is only one timer.
            var timer = ++_timers;
            node.After(duration, () =>
            {
                if (timer == _timers && !awaitsTrial)
                    node.Disk.EndProbation(probation.Boot);
            });
        });

    void IProbationStore.Clear() => Call("Probation.Clear", () =>
    {
        if (node.Disk.Probation?.EndsAt <= world.MomentOn(node).Uptime && node.Disk.Probation.Boot == node.BootId)
            world.Laws.OnProbation(node, world.Now);
        node.Disk.Probation = null;
    });

    void IProbationStore.Quarantine(PatchProbation probation) => Call("Probation.Quarantine", () =>
    {
        if (!node.Disk.Quarantined.Contains(probation.BuildId))
            node.Disk.Quarantined.Add(probation.BuildId);
        node.Disk.Crashes[probation.BuildId] = probation;
        node.Worker.NewlyQuarantined.Add(probation);
    });

    IReadOnlyList<PatchProbation> IProbationStore.TakeNewlyQuarantined()
    {
        PatchProbation[] taken = [.. node.Worker.NewlyQuarantined.DistinctBy(patch => patch.BuildId)];
        node.Worker.NewlyQuarantined.Clear();
        return taken;
    }

    IReadOnlyCollection<string> IProbationStore.ReadQuarantined() =>
        Call("Probation.ReadQuarantined", () => node.Disk.Quarantined.ToArray());

    bool IPatchCopies.Keep(PatchModule module) => Call("Copies.Keep", () => node.Disk.Keep(module));

    PatchModule? IPatchCopies.Find(string build) =>
        Call("Copies.Find", () => node.Disk.Copies.GetValueOrDefault(build));

    PatchModule? IPatchCopies.FindInstalled(string build, string release) =>
        Call("Copies.FindInstalled", () => node.Disk.Files.FirstOrDefault(module => module.IsBuild(build)));

    void IPatchCopies.DeleteExcept(IReadOnlyCollection<string> builds) => Call("Copies.DeleteExcept", () =>
        node.Disk.Copies.Keys.Except(builds).ToList().ForEach(build => node.Disk.Copies.Remove(build)));

    Fallback? IPatchCopies.ReadFallback() => Call("Copies.ReadFallback", () => node.Disk.Fallback);

    void IPatchCopies.WriteFallback(Fallback? fallback) =>
        Call("Copies.WriteFallback", () => node.Disk.Fallback = fallback);
}
