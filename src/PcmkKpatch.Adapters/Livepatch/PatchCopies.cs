using System.Text.Json;

namespace PcmkKpatch.Livepatch;

/// <summary>
/// Our own copies of patch files. Each build has a folder, in which the copy keeps its name: kpatch takes the name of
/// the module from it.
/// </summary>
internal sealed class PatchCopies : IPatchCopies
{
    private const string Incomplete = ".incomplete";

    public bool Keep(PatchModule module) => Guard(() =>
    {
        var folder = FolderOf(module.BuildId);
        var copy = Path.Combine(folder, Path.GetFileName(module.Path));
        if (!File.Exists(module.Path))
            return false;
        // A signature does not change the build id, so compare all of it.
        if (File.Exists(copy) && Files.AreEqual(copy, module.Path))
            return true;
        foreach (var path in (string[])[Paths.State, Paths.Patches, folder])
            RootOnly.CreateFolder(path);
        // The worker and the self-check may both be here. Check the copy, because the original may just be replaced.
        var temporary = $"{copy}.{Environment.ProcessId}{Incomplete}";
        Files.Copy(module.Path, temporary, Files.ForAll);
        if (!IsCopyOf(module, temporary))
        {
            Files.Delete(temporary);
            return false;
        }

        Files.Rename(temporary, copy);
        foreach (var other in FindComplete(folder).Where(file => file != copy))
            Files.Delete(other);
        Posix.SyncFolder(folder);
        Posix.SyncFolder(Paths.Patches);
        return true;
    });

    public PatchModule? Find(string build) => Guard(() => FindBuild(build, FindComplete(FolderOf(build))));

    public PatchModule? FindInstalled(string build, string release) => Guard(() =>
    {
        var folders = PatchFolders.Of(release).Where(Directory.Exists);
        return FindBuild(build, folders.SelectMany(folder => Directory.GetFiles(folder, "*.ko")));
    });

    public void DeleteExcept(IReadOnlyCollection<string> builds) => Guard(() =>
    {
        var all = Directory.Exists(Paths.Patches) ? Directory.GetDirectories(Paths.Patches) : [];
        foreach (var folder in all.Except(builds.Select(FolderOf)))
            Directory.Delete(folder, recursive: true);
        return true;
    });

    public Fallback? ReadFallback() => Guard(() =>
    {
        if (Files.ReadIfThere(Paths.Fallback, Files.ReadBytes) is not { } json)
            return null;
        try
        {
            return JsonSerializer.Deserialize(json, Records.Default.Fallback) is { Format: Fallback.KnownFormat } known
                ? known
                : throw new JsonException("a newer pcmk-kpatch wrote it: upgrade this node");
        }
        catch (JsonException e)
        {
            throw new ToolFailedException(Paths.Fallback, null, $"cannot be read: {e.Message}");
        }
    });

    public void WriteFallback(Fallback? fallback)
    {
        if (fallback is null)
            Files.Delete(Paths.Fallback);
        else
            Files.WriteDurably(Paths.Fallback, JsonSerializer.SerializeToUtf8Bytes(fallback, Records.Default.Fallback));
    }

    // The build id comes from a module file, which may contain anything. Only hexadecimal digits go into the name.
    private static string FolderOf(string build) =>
        Path.Combine(Paths.Patches, "build-" + string.Concat(build.Where(char.IsAsciiHexDigit).Take(64)));

    // A module must have the name of its file, which the copy does not have yet.
    private static bool IsCopyOf(PatchModule module, string temporary)
    {
        using var file = Files.Open(temporary);
        return ModuleReader.Read(file, module.Path) is PatchChoice.Found copy && copy.Module.IsBuild(module.BuildId);
    }

    private static IEnumerable<string> FindComplete(string folder) =>
        (Directory.Exists(folder) ? Directory.GetFiles(folder) : [])
            .Where(file => !file.EndsWith(Incomplete, StringComparison.Ordinal));

    // A file that others could have changed is never loaded.
    private static PatchModule? FindBuild(string build, IEnumerable<string> files) => files
        .Where(file => RootOnly.Problem(file) is null).Select(SysKernel.Open).OfType<PatchChoice.Found>()
        .Select(found => found.Module).FirstOrDefault(module => module.IsBuild(build));

    private static T Guard<T>(Func<T> use)
    {
        try
        {
            return use();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new ToolFailedException(Paths.Patches, null, e.Message);
        }
    }
}
