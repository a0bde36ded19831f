namespace PcmkKpatch.Updates;

/// <summary>Gets this node ready for a request: downloads its packages, and tests their transaction.</summary>
/// <param name="node">This node, for messages.</param>
/// <param name="approved">The file that the request names, if it names one and this node has it.</param>
internal sealed class UpdateDownload(string node, Approval? approved = null)
{
    /// <summary>Does not throw: what goes wrong is the problem of the result.</summary>
    /// <param name="request">The request.</param>
    /// <param name="running">The running kernel.</param>
    /// <param name="withPatch">Also the package with the live patch.</param>
    public PreparedUpdate Prepare(UpdateRequest request, KernelView running, bool withPatch) =>
        Fact.Try(() => Download(request, running, withPatch)).IsKnown(out var prepared, out var problem)
            ? prepared
            : new PreparedUpdate(request.Id) { Problem = problem };

    private PreparedUpdate Download(UpdateRequest request, KernelView running, bool withPatch)
    {
        var (update, preview) = PlanAndDownload(request, running, withPatch);
        List<InstalledPackage> wanted = [.. preview.Transaction.Arriving.Select(package => package.Id)];
        var prepared = new PreparedUpdate(request.Id)
        {
            Changes = DownloadFolder.Test(wanted),
            Skipped = preview.Skipped,
            Dependencies =
            [
                .. preview.Transaction.Arriving.Where(one => one is { IsDependency: true, IsInstallOnly: false })
                    .Select(one => one.Id)
                    .Intersect(preview.Changes.Where(change => change.From is null).Select(change => change.New!)),
            ],
            InForce = running.InForce,
            Patch = wanted.Where(package => Rpm.IsLivePatch(package.Name)).Select(ReadPatch).FirstOrDefault(),
        };
        // dnf may skip a package and succeed. And the list is what the node is verified with.
        if (wanted.Except(prepared.ListArriving()).FirstOrDefault() is { } lost)
            throw new FormatException($"dnf would not install {lost.Name} {lost.Version}");
        // Another node has chosen the kernel, and this one may have another kernel or live patch.
        return update.FindWhyNot(request.Kernel, prepared) is { } why
            ? throw new UpdateRefusedException(Catalogue.UpdateKernel.With(node, request.Kernel, why))
            : prepared;
    }

    private (DnfUpdate, UpdatePreview) PlanAndDownload(UpdateRequest request, KernelView running, bool withPatch)
    {
        var isApproved = request.Kind == UpdateKind.Approved;
        using var dnf = new DnfSession(isApproved ? DnfView.WithoutExclusions : DnfView.Current, DnfUpdate.Deadline);
        var update = new DnfUpdate(dnf, node, running, withPatch);
        var preview = isApproved
            ? update.Preview(request.Kernel, approved ?? throw new FormatException("its approved file differs"))
            : update.Preview(request.Kernel, isSecurityOnly: request.Kind == UpdateKind.Security);
        DownloadFolder.Download(dnf, [.. preview.Transaction.Arriving.Select(package => package.Id)], preview.Bytes);
        return (update, preview);
    }

    // Null if the package is still empty.
    private static PatchModule? ReadPatch(InstalledPackage package)
    {
        var (name, file) = (PackageId.Of(package).ToString(), DownloadFolder.PathOf(package));
        var modules = PackageFile.Modules(file);
        if (modules is not [var path])
            return modules.Count == 0 ? null : throw new FormatException($"{name} holds more than one kernel module");
        using var scratch = new ScratchFolder();
        using var module = new MemoryStream(PackageFile.Extract(file, path, scratch.At("archive")));
        return ModuleReader.Read(module, path) is var choice && choice is PatchChoice.Found found
            ? found.Module with { Package = name }
            : throw new FormatException($"{name}: {(choice as PatchChoice.Unusable)?.Why}");
    }
}
