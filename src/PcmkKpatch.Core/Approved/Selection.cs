namespace PcmkKpatch.Core.Approved;

/// <summary>
/// Which patch, and which approved file, this node is to get: the newest one that is old enough. If none is, the newest
/// one, and the run waits for it. It reads each thing once, so use one of these for one step.
/// </summary>
public sealed class Selection(Policy policy, IKernel kernel, ICandidates candidates)
{
    /// <summary>The file of the parameter approved, which must be set.</summary>
    public Fact<Approval> Current => field ??= candidates.ReadApproved(policy.Approved!);

    public IReadOnlyList<Candidate> Kept => field ??= candidates.ReadKept();

    /// <summary>The approved file that counts now. Null if there is none, or if none is old enough.</summary>
    public Approval? InEffect
    {
        get
        {
            if (policy.Approved is null || Current.OrNull() is not { } current)
                return null;
            var earlier = Kept.Select(kept => kept.Approval).OfType<Approval>()
                .Where(file => file.Since < current.Since && !current.Rejects(file.Patch?.Build ?? ""));
            return earlier.OrderByDescending(file => file.Since).Prepend(current)
                .FirstOrDefault(file => FindEndOfWait(file.Digest, file.Since) is null);
        }
    }

    /// <summary>The worker has something to do for the approved file, or to wait for.</summary>
    public bool IsOpen => policy.Approved is not null && Current.OrNull() is { } current
        && (InEffect?.Digest != current.Digest || !Has(current.Digest, CandidateMark.Followed));

    public static Selection Of(Policy policy, NodePorts ports) => new(policy, ports.Kernel, ports.Candidates);

    public bool Has(string id, CandidateMark mark) => Kept.Any(kept => kept.Id == id && kept.Marks.Contains(mark));

    public PatchChoice Choose(string release)
    {
        if (policy.Approved is not null)
            return ChooseApproved(release);
        var newest = kernel.Choose(policy.Patch, release);
        if (newest is not PatchChoice.Found(var young) || FindWait(young) is null)
            return newest;
        var running = kernel.Read();
        var older = Kept.OrderByDescending(kept => kept.Seen).Select(kept => kept.Patch).OfType<PatchModule>()
            .Where(patch => patch.Release == release && release == running.Release)
            .Where(patch => PatchOrder.Compare(patch.Name, young.Name) < 0 && FindWait(patch) is null)
            .Select(patch => new PatchChoice.Found(patch));
        return older.FirstOrDefault(choice => PatchStates.Check(choice, running) == PatchState.Due) ?? newest;
    }

    /// <summary>Null if that patch is old enough. With approved, only the age of the file counts.</summary>
    public Issue? FindWait(PatchModule patch)
    {
        if (policy.Approved is not null || policy.MinAge == TimeSpan.Zero)
            return null;
        var seen = Kept.FirstOrDefault(kept => kept.Id == patch.BuildId)?.Seen ?? candidates.Now;
        return FindEndOfWait(patch.BuildId, seen) is { } end
            ? Catalogue.ScheduleMinAge.With(patch.Name, TimeText.Utc(end))
            : null;
    }

    /// <summary>Null if that file is old enough.</summary>
    public Issue? FindWait(Approval file) => FindEndOfWait(file.Digest, file.Since) is { } end
        ? Catalogue.ScheduleMinAge.With($"the approved file, with {file},", TimeText.Utc(end))
        : null;

    /// <summary>The file may have changed since the run chose its patch.</summary>
    public IEnumerable<Issue> CheckApproved(PatchModule patch)
    {
        if (policy.Approved is null)
            return [];
        if (!Current.IsKnown(out var current, out var why))
            return [Catalogue.ApprovedUnreadable.With(policy.Approved, why)];
        // An update that has begun is finished with the patch of its own file.
        var files = Kept.Select(kept => kept.Approval).Append(current);
        return files.Any(file => file?.Patch?.Build == patch.BuildId) && !current.Rejects(patch.BuildId)
            ? []
            : [Catalogue.ApprovedOther.With(patch.Name, policy.Approved)];
    }

    private DateTimeOffset? FindEndOfWait(string id, DateTimeOffset since) =>
        policy.MinAge == TimeSpan.Zero || candidates.Now - since >= policy.MinAge || Has(id, CandidateMark.Expedited)
            ? null
            : since + policy.MinAge;

    private PatchChoice ChooseApproved(string release)
    {
        if (!Current.IsKnown(out var current, out var why))
            return new PatchChoice.Unusable(Catalogue.ApprovedUnreadable.With(policy.Approved!, why));
        if ((InEffect ?? current) is not { Patch: { } wanted } file || file.Kernel != release)
            return new PatchChoice.None();
        PatchChoice? IfWanted(PatchChoice choice) =>
            choice is PatchChoice.Found(var module) && module.IsBuild(wanted.Build) ? choice : null;
        if (candidates.FindInstalled(wanted.Build, release) is { } installed)
            return kernel.Choose(Parameters.PatchOf(installed.Path), release);
        if (Parameters.PatchPath(policy.Patch, release) is not null
            && IfWanted(kernel.Choose(policy.Patch, release)) is { } named)
            return named;
        var running = kernel.Read();
        bool Covers(LivePatch patch) =>
            patch.BuildId == wanted.Build || PatchOrder.Compare(patch.Name, wanted.Name) > 0;
        if (running.Release == release && running.Patches.Any(patch => patch.InForce && Covers(patch)))
            return new PatchChoice.None();
        var offered = wanted.Package is { } package ? kernel.Choose(Parameters.PatchIn(package), release) : null;
        return (offered is null ? null : offered as PatchChoice.Unusable ?? IfWanted(offered))
            ?? new PatchChoice.Unusable(Catalogue.ApprovedPatchMissing.With(wanted.Name, wanted.Build));
    }
}

public static class Selections
{
    /// <summary>The patch that this node is to get for that kernel.</summary>
    public static PatchChoice ChoosePatch(this NodePorts ports, Policy policy, string release) =>
        Selection.Of(policy, ports).Choose(release);
}
