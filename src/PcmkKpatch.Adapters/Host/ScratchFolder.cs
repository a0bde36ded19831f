using System.Globalization;

namespace PcmkKpatch.Host;

/// <summary>
/// A temporary folder for root. Disposing deletes it with its content. If a process was killed, the next new folder or
/// the next boot removes what it left.
/// </summary>
internal sealed class ScratchFolder : IDisposable
{
    private readonly string _path;

    /// <exception cref="ToolFailedException">The folder cannot be created.</exception>
    public ScratchFolder()
    {
        _path = $"{Paths.Scratch}{Environment.ProcessId}-{Guid.NewGuid():N}";
        try
        {
            RootOnly.CreateFolder(Paths.Runtime);
            var folders = Directory.GetDirectories(Paths.Runtime, Path.GetFileName(Paths.Scratch) + "*");
            foreach (var leftover in folders.Where(IsLeftover))
                Remove(leftover);
            RootOnly.CreateFolder(_path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new ToolFailedException(_path, null, e.Message);
        }
    }

    /// <summary>The path of a file in this folder.</summary>
    public string At(string name) => Path.Combine(_path, name);

    /// <exception cref="ToolFailedException">The folder cannot be deleted.</exception>
    public void Dispose() => Remove(_path);

    private static void Remove(string folder)
    {
        try
        {
            Directory.Delete(folder, recursive: true);
        }
        catch (DirectoryNotFoundException)
        {
            // Another process removed it at the same moment.
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new ToolFailedException(folder, null, e.Message);
        }
    }

    private static bool IsLeftover(string folder)
    {
        var owner = folder[Paths.Scratch.Length..].Split('-')[0];
        var isProcess = int.TryParse(owner, NumberStyles.None, CultureInfo.InvariantCulture, out var process);
        return !isProcess || !Directory.Exists($"/proc/{process}");
    }
}
