namespace PcmkKpatch.Livepatch;

/// <summary>
/// The running kernel, the patch files on this node, and the loaders. The kernel is read from its own files, which may
/// disappear at any time (its Documentation/ABI/testing/sysfs-kernel-livepatch).
/// </summary>
/// <param name="root">The folder that holds sys and proc, with its slash.</param>
/// <param name="package">Finds the newest package for a kernel, or the named one. Null: dnf is not asked.</param>
/// <param name="changeable">
/// Says who except root could change a file. Without it, as in a monitor, this is not checked.
/// </param>
internal sealed class SysKernel(
    string root = "/", Func<string, string?, PatchChoice>? package = null, Func<string, string?>? changeable = null)
    : IKernel
{
    private readonly string _livepatch = $"{root}sys/kernel/livepatch";
    private readonly string _modules = $"{root}sys/module";
    private readonly string _sysctl = $"{root}proc/sys/kernel";
    private readonly Selinux _selinux = new(root);

    /// <summary>
    /// Reads only which patches are enabled. The agent's monitor needs no more to say whether a patch is due, and it
    /// runs often.
    /// </summary>
    public KernelView ReadBriefly() => Read(withObjects: false);

    public KernelView Read() => Read(withObjects: true) with
    {
        Modules = FoldersIn(_modules).Select(folder => Path.GetFileName(folder)).ToHashSet(),
        Taint = SysFile.Number($"{_sysctl}/tainted"),
        FtraceEnabled = IsFtraceEnabled(),
        // It does not exist if the kernel cannot load modules at all.
        ModulesDisabled = SysFile.LineIfThere($"{_sysctl}/modules_disabled") == "1",
        SignatureRequiredBy = SignatureRequiredBy(),
        Selinux = _selinux.Denial(),
        Support = SupportFile.Find(SysFile.Line($"{_sysctl}/osrelease")),
    };

    public PatchTransition ReadTransition()
    {
        var patch = ReadBriefly().Patches.FirstOrDefault(patch => patch.InTransition);
        return patch is null ? new PatchTransition(0, []) : TaskStates.Read(root, target: patch.Enabled ? 1 : 0);
    }

    public PatchChoice Choose(string patch, string release)
    {
        var choice = Find(patch, release);
        // A module in a package has no file yet. It is checked after the installation.
        var file = choice is PatchChoice.Found { Module.Package: null } found ? found.Module.Path : null;
        var who = file is null ? null : changeable?.Invoke(file);
        return who is null ? choice : new PatchChoice.Unusable(Catalogue.PatchChangeable.With(who));
    }

    public LoadAnswer Load(PatchModule module, Loader loader)
    {
        try
        {
            if (!_selinux.IsEnforcing)
                return Load(module.Path, loader);
            // SELinux only allows loading a file with the right label, so load a copy.
            using var folder = new ScratchFolder();
            var copy = folder.At(Path.GetFileName(module.Path));
            _selinux.Copy(module.Path, copy);
            return Load(copy, loader);
        }
        catch (ToolFailedException e)
        {
            return new LoadAnswer(e.Message);
        }
    }

    public void Disable(string name)
    {
        var file = $"{_livepatch}/{name}/enabled";
        try
        {
            using var handle = File.OpenHandle(file, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
            RandomAccess.Write(handle, "0"u8, fileOffset: 0);
        }
        catch (Exception e) when (e is IOException && !File.Exists(file))
        {
            // The patch is already gone.
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new ToolFailedException(file, null, e.Message);
        }
    }

    public void Remove(string name) => Kmod.Remove(name);

    /// <summary>Reads a module file without loading it.</summary>
    public static PatchChoice Open(string path) => Open(path, out _);

    /// <summary>The same. Also returns what the file says about itself if it is a module.</summary>
    public static PatchChoice Open(string path, out ModuleContent? content)
    {
        content = null;
        try
        {
            using var file = Files.Open(path);
            return ModuleReader.Read(file, path, out content);
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return new PatchChoice.Unusable(Catalogue.PatchMissing.With(path));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or NotSupportedException)
        {
            return new PatchChoice.Unusable(Catalogue.PatchUnreadable.With(path, e.Message));
        }
    }

    private PatchChoice Find(string patch, string release)
    {
        if (Parameters.PackageOf(patch) is var wanted && (wanted is not null || Parameters.IsPackage(patch)))
            return package?.Invoke(release, wanted) ?? Packages.Known(release);
        return Parameters.PatchPath(patch, release) is { } path ? Open(path) : PatchFolders.Newest(release);
    }

    private LoadAnswer Load(string path, Loader loader)
    {
        var missing = KpatchUtility.Missing;
        if (loader == Loader.Kernel || (loader == Loader.Auto && missing is not null))
            return Kmod.Insert(path);
        if (missing is not null)
            return new LoadAnswer($"loader=kpatch, and {missing} is not installed on this node");
        return KpatchUtility.Load(path, ReadLoadTransition);
    }

    // The tasks that a patch waits for before it is enabled; null if there is no such patch. One that is being disabled
    // does not block a load.
    private PatchTransition? ReadLoadTransition()
    {
        var isLoading = ReadBriefly().Patches.Any(patch => patch is { InTransition: true, Enabled: true });
        return isLoading ? TaskStates.Read(root, target: 1) : null;
    }

    private KernelView Read(bool withObjects) => new()
    {
        Release = SysFile.Line($"{_sysctl}/osrelease"),
        CanLivePatch = Directory.Exists(_livepatch),
        Patches = [.. FoldersIn(_livepatch).Select(folder => ReadPatch(folder, withObjects)).OfType<LivePatch>()],
        Modules = new HashSet<string>(),
        Taint = 0,
    };

    private LivePatch? ReadPatch(string folder, bool withObjects)
    {
        var name = Path.GetFileName(folder);
        try
        {
            var enabled = SysFile.FlagIfThere($"{folder}/enabled");
            var transition = SysFile.FlagIfThere($"{folder}/transition");
            // Since Linux 4.12 there are always both. If one is missing, the patch is just being removed, even if there
            // is a folder with its name again.
            if (enabled is null || transition is null)
                return null;
            return new LivePatch(name, enabled.Value, transition.Value, BuildId(name))
            {
                Objects = withObjects ? ReadObjects(folder) : [],
            };
        }
        catch (ToolFailedException) when (!Directory.Exists(folder))
        {
            // A file that is opened just before it disappears fails with ENODEV.
            return null;
        }
    }

    // Kernels before 6.1 do not say this.
    private static Dictionary<string, bool> ReadObjects(string folder)
    {
        var objects = new Dictionary<string, bool>();
        foreach (var at in FoldersIn(folder))
        {
            if (SysFile.FlagIfThere($"{at}/patched") is { } patched)
                objects.Add(Path.GetFileName(at), patched);
        }

        return objects;
    }

    private string? BuildId(string module)
    {
        var notes = SysFile.BytesIfThere($"{_modules}/{module}/notes/.note.gnu.build-id");
        return notes is null ? null : ModuleReader.BuildIdIn(notes);
    }

    private bool IsFtraceEnabled()
    {
        try
        {
            // The file comes with dynamic ftrace, which live patching needs. If it does not exist, CanLivePatch is
            // false anyway.
            return SysFile.LineIfThere($"{_sysctl}/ftrace_enabled") != "0";
        }
        catch (ToolFailedException)
        {
            // After an error in ftrace, the kernel disables it until the next boot. Then this file cannot be read
            // (ENODEV), see ftrace_enable_sysctl() in its source.
            return false;
        }
    }

    // Why this kernel only loads signed modules; null if it loads any.
    private string? SignatureRequiredBy()
    {
        if (new Lockdown(root).IsOn())
            return "lockdown";
        var isEnforced = SysFile.LineIfThere($"{_modules}/module/parameters/sig_enforce") == "Y";
        return isEnforced ? "module.sig_enforce" : null;
    }

    private static string[] FoldersIn(string folder) => Files.ReadIfThere(folder, Directory.GetDirectories) ?? [];
}

/// <summary>
/// Reads the patch transition regularly while a loader waits for it, and remembers the last tasks that blocked it.
/// </summary>
internal sealed class TransitionWatch : IDisposable
{
    private readonly Func<PatchTransition?> _read;
    private readonly TimeSpan _pause;
    private readonly ManualResetEventSlim _over = new();
    private readonly Thread _thread;
    private PatchTransition? _last;

    /// <summary>Starts reading.</summary>
    /// <param name="read">Returns null if there is no transition.</param>
    /// <param name="pause">The time before each look.</param>
    public TransitionWatch(Func<PatchTransition?> read, TimeSpan pause)
    {
        _read = read;
        _pause = pause;
        _thread = new Thread(Watch) { IsBackground = true };
        _thread.Start();
    }

    /// <summary>
    /// Stops reading. Returns the last tasks that blocked the transition, or null if there were none.
    /// </summary>
    public PatchTransition? End()
    {
        _over.Set();
        _thread.Join();
        return _last;
    }

    public void Dispose()
    {
        End();
        _over.Dispose();
    }

    private void Watch()
    {
        while (!_over.Wait(_pause))
        {
            try
            {
                if (_read() is { TasksToGo: > 0 } blocked)
                    _last = blocked;
            }
            catch (ToolFailedException)
            {
                // The next look may succeed. This is only for messages.
            }
        }
    }
}
