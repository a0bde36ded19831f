namespace PcmkKpatch.Updates;

/// <summary>Gets this node ready for a request: downloads its packages, and tests their transaction.</summary>
/// <param name="folder">The empty folder for the packages.</param>
/// <param name="approved">The file that the request names, if it names one and this node has it.</param>
internal sealed class UpdateDownload(string folder, Approval? approved = null)
{
    // Pacemaker stores the CIB on the same file system, and never writes it again after a failure.
    private const long Reserve = 64L << 20;

    /// <summary>Does not throw: what goes wrong is the problem of the result.</summary>
    /// <param name="request">The request.</param>
    /// <param name="running">The release of the running kernel.</param>
    /// <param name="withPatch">Also the package with the live patch.</param>
    public PreparedUpdate Prepare(UpdateRequest request, string running, bool withPatch) =>
        FactReader.Try(() => Download(request, running, withPatch)).IsKnown(out var prepared, out var problem)
            ? prepared
            : new PreparedUpdate(request.Id) { Problem = problem };

    private PreparedUpdate Download(UpdateRequest request, string running, bool withPatch)
    {
        var dnf = new DnfUpdate();
        var preview = request.Kind == UpdateKind.Approved
            ? dnf.Preview(running, request.Kernel, approved ?? throw new FormatException("its approved file differs"))
            : dnf.Preview(running, request.Kernel, request.Kind == UpdateKind.Security, withPatch);
        List<InstalledPackage> wanted = [.. preview.Changes.Select(change => change.New).OfType<InstalledPackage>()];
        if (wanted.Count > 0)
        {
            KernelPackages.RequireRoom(folder, preview.Bytes + Reserve);
            DnfUpdate.Download(wanted, folder);
        }

        var files = Rpm.ReadFiles(Updater.ListFiles(folder));
        var changes = dnf.Test([.. files.Select(file => file.Path)]);
        // dnf may skip a package and succeed. And the list is what the node is verified with.
        var listed = changes.Select(change => change.New).ToHashSet();
        if (wanted.Concat(files.Select(file => file.Package)).FirstOrDefault(one => !listed.Contains(one)) is { } lost)
            throw new FormatException($"dnf would not install {lost.Name} {lost.Version}");
        var patch = files.Where(file => Rpm.IsLivePatch(file.Package.Name)).Select(ReadPatch).FirstOrDefault();
        return new PreparedUpdate(request.Id) { Changes = changes, Patch = patch };
    }

    // Null if the package is still empty.
    private PatchModule? ReadPatch((string Path, InstalledPackage Package) file)
    {
        var name = $"{file.Package.Name}-{file.Package.Version}.{file.Package.Architecture}";
        var modules = PackageFile.Modules(file.Path);
        if (modules is not [var path])
            return modules.Count == 0 ? null : throw new FormatException($"{name} holds more than one kernel module");
        var archive = Path.Combine(folder, "archive");
        using var module = new MemoryStream(PackageFile.Extract(file.Path, path, archive));
        File.Delete(archive);
        return ModuleReader.Read(module, path) is var choice && choice is PatchChoice.Found found
            ? found.Module with { Package = name }
            : throw new FormatException($"{name}: {(choice as PatchChoice.Unusable)?.Why}");
    }
}
