namespace PcmkKpatch.Updates;

/// <summary>Gets this node ready for a request: downloads its packages, and tests their transaction.</summary>
/// <param name="node">This node, for messages.</param>
/// <param name="approved">The file that the request names, or the baseline of a catch-up, if this node has it.</param>
/// <param name="past">The update that the request takes back, if it is an undo.</param>
internal sealed class UpdateDownload(string node, Approval? approved = null, PastUpdate? past = null)
{
    /// <summary>What the update skips.</summary>
    public BadChanges Bad { get; init; } = BadChanges.None;

    /// <summary>Does not throw: what goes wrong is the problem of the result.</summary>
    /// <param name="request">The request.</param>
    /// <param name="running">The running kernel.</param>
    /// <param name="withPatch">Also the package with the live patch.</param>
    public PreparedUpdate Prepare(UpdateRequest request, KernelView running, bool withPatch) =>
        Fact.Try(() => request.IsUndo ? PrepareUndo(request, running) : PrepareUpdate(request, running, withPatch))
            .IsKnown(out var prepared, out var problem)
            ? prepared
            : new PreparedUpdate(request.Id) { Problem = problem };

    private PreparedUpdate PrepareUpdate(UpdateRequest request, KernelView running, bool withPatch)
    {
        if (approved is null && request.Digest.Length > 0)
            throw new FormatException("its approved file differs");
        if (approved is null && request.Kind == UpdateKind.CatchUp)
            throw new FormatException("it does not know the versions of the last update");
        // A node that is level need not even reach its repositories.
        if (request.Kind == UpdateKind.CatchUp && !approved!.IsAhead(running.Release, Rpm.ReadInstalled))
            return new(request.Id) { Running = running.Release, Kernel = running.Release, InForce = running.InForce };
        DnfUpdate? update = null;
        IReadOnlyList<SecurityFix> fixes = [];
        var prepared = Download(request, running, dnf =>
        {
            update = new DnfUpdate(dnf, node, running, withPatch, Bad);
            var preview = update.Preview(request, approved);
            fixes = update.Forecast.FindFixes(preview.Changes, running.Release, preview.Kernel);
            return preview;
        });
        // Another node has chosen the kernel, and this one may have another kernel or live patch.
        return update!.FindWhyNot(prepared.Kernel, prepared) is { } why
            ? throw new UpdateRefusedException(Catalogue.UpdateKernel.With(node, prepared.Kernel, why))
            : prepared with { Fixes = fixes };
    }

    private PreparedUpdate PrepareUndo(UpdateRequest request, KernelView running)
    {
        var kernel = past!.ChooseKernel(node, request.Packages, running.Release);
        if (kernel != running.Release && !KernelRelease.IsSameMinor(kernel, running.Release))
            throw new UpdateRefusedException(Catalogue.UndoMinor.With($"kernel {running.Release} -> {kernel}"));
        if (kernel != running.Release && new BootLoader().CheckFiles(kernel) is { } problem)
            throw new UpdateRefusedException(Catalogue.RebootKernelIncomplete.With(node, kernel, problem));
        var prepared = Download(request, running, dnf =>
        {
            var undo = new DnfUndo(dnf, node, isWhole: request.Packages.Count == 0);
            return undo.Preview(undo.KeepAllowed(past.Choose(node, request.Packages, Rpm.ReadInstalled())), kernel);
        });
        return prepared.Changes.Any(change => InstalledPackage.IsLivePatch(change.Name))
            ? prepared with { LeavingPatch = past.Records[node].Patch!.BuildId }
            : prepared;
    }

    private static PreparedUpdate Download(
        UpdateRequest request, KernelView running, Func<DnfSession, UpdatePreview> plan)
    {
        var preview = PlanAndDownload(plan);
        List<InstalledPackage> wanted = [.. preview.Transaction.Arriving.Select(package => package.Id)];
        var prepared = new PreparedUpdate(request.Id)
        {
            IsUndo = request.IsUndo,
            Running = running.Release,
            Kernel = preview.Kernel,
            Changes = preview.Changes,
            Skipped = preview.Skipped,
            Dependencies =
            [
                .. preview.Transaction.Arriving.Where(one => one is { IsDependency: true, IsInstallOnly: false })
                    .Select(one => one.Id)
                    .Intersect(preview.Changes.Where(change => change.From is null).Select(change => change.New!)),
            ],
            InForce = running.InForce,
            Patch = wanted.Where(one => InstalledPackage.IsLivePatch(one.Name))
                .Select(one => ReadPatch(one, DownloadFolder.PathOf(one))).FirstOrDefault(),
        };
        prepared = prepared with { Changes = DownloadFolder.Test(prepared) };
        // dnf may skip a package and succeed. And the list is what the node is verified with.
        return wanted.Except(prepared.ListArriving()).FirstOrDefault() is { } lost
            ? throw new FormatException($"dnf would not install {lost.Name} {lost.Version}")
            : prepared;
    }

    private static UpdatePreview PlanAndDownload(Func<DnfSession, UpdatePreview> plan)
    {
        using var dnf = new DnfSession(DnfView.Current, DnfUpdate.Deadline);
        var preview = plan(dnf);
        DownloadFolder.Download(dnf, [.. preview.Transaction.Arriving.Select(package => package.Id)], preview.Bytes);
        return preview;
    }

    /// <summary>The live patch in the file of that package. Null if the package is still empty.</summary>
    public static PatchModule? ReadPatch(InstalledPackage package, string file)
    {
        var name = PackageId.Of(package).ToString();
        var modules = PackageFile.Modules(file);
        if (modules is not [var path])
            return modules.Count == 0 ? null : throw new FormatException($"{name} holds more than one kernel module");
        return PackageFile.ReadModule(file, path) is var choice && choice is PatchChoice.Found found
            ? found.Module with { Package = name }
            : throw new FormatException($"{name}: {(choice as PatchChoice.Unusable)?.Why}");
    }
}
